"""A response and its position in the cluster's total order, for either API.

In the v2 API, the position is the etcd index. In the v3 API, it is the revision.
"""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class OrderedResponse:
    """A response, and what it reveals about the cluster."""

    client: str
    """The name of the client."""
    server: str
    """The URL of the member that responded."""
    called: float
    returned: float
    request: object
    """The request."""
    index: int
    """The etcd index or revision at which the request was applied or rejected."""
    term: int
    """The member's Raft term when it responded, or 0 if the response has none."""
    done: object | None
    """What the request changed; None if it changed nothing."""

"""Requests that real members have served, which a stepped cluster then serves again.

The simulated members start from a snapshot, so a rewind repeats nothing that came before. The
requests and the store are real. The leader and the timing are not.
"""

from dataclasses import dataclass, field

RECORDED_CLIENT = "apiserver"


@dataclass(frozen=True)
class RecordedRequests:
    """A v3 store, and the requests to step through. Each is the JSON of `v3/api.py`."""

    title: str
    snapshot: str = field(repr=False)
    watches: tuple[str, ...]
    requests: tuple[str, ...] = field(repr=False)

"""The oracle: the requests, values and responses that correct clients and servers would produce.

    log          append(x, a)    its retry    append(x, b)
    x must be    "a"             "a"          "ab"

Each check raises `PropertyError` if the student's code has produced something else.
"""

from learnetcd.checks.raft_lab.member import INTERFACE
from learnetcd.checks.raft_lab.retries.model import KEYS, Append, Call, Member
from learnetcd.checks.raft_lab.rules import EXACTLY_ONCE, LINEARIZABILITY, PropertyError


class Oracle:
    """A state machine that executes each committed append exactly once."""

    def __init__(self) -> None:
        self.committed: list[Call | None] = []
        """The request in each committed entry, or None for a new leader's no-op."""
        self.expected = [dict.fromkeys(KEYS, "")]
        """The correct values after each index."""

    def record_commit(self, call: Call | None) -> None:
        """Compute the correct values after an entry. Only an append's first entry changes them."""
        values = dict(self.expected[-1])
        append = call.append if call else None
        if append and append.result is None:
            values[append.key] += append.value
            append.result = values[append.key]
        self.committed.append(call)
        self.expected.append(values)

    def check_values(self, name: str, member: Member) -> None:
        """Check that a server has the correct values for the index that it has applied."""
        for key, value in self.expected[member.applied_index].items():
            if member.values[key] != value:
                detail = f"on {name}, {key} is {member.values[key]!r}, but should be {value!r}."
                raise PropertyError(EXACTLY_ONCE, detail)


def check_request(append: Append, method: str, request: object) -> None:
    """Check that the request from a client's `append` or `retry` has the right key and value."""
    fields = getattr(request, "key", None), getattr(request, "value", None)
    if fields != (append.key, append.value):
        expected = f"a Request with the key {append.key!r} and the value {append.value!r}"
        raise PropertyError(INTERFACE, f"`{method}` returned {request!r}, not {expected}.")


def check_response(append: Append, response: object) -> None:
    """Check that an append is committed, and that the response is its first execution's result."""
    observed = f"{append.client} gets {response!r}"
    if append.result is None:
        raise PropertyError(LINEARIZABILITY, f"{observed}, but its append is not committed.")
    if response != append.result:
        detail = f"{observed}, but its append produced {append.result!r}."
        raise PropertyError(LINEARIZABILITY, detail)

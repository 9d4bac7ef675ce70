"""Explains why a history is not linearizable, with the few requests that contradict each other.

    Linearizability: no order of these requests for /x explains their responses.
      steps 14 to 21: a client writes "17" at S2: OK
      steps 50 to 57: a client writes "31" at S1: OK
      steps 82 to 90: a client reads at S3: "17"

It starts with all requests for the key, and drops each one that the contradiction does not need.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from learnetcd.checks.jepsen_history import Operation, check_each_key, operations_of
from learnetcd.util.linearizability import Linearizable

HistoryRow = tuple[int, str, str, tuple[str, str | None]]
"""An event in the format of `jepsen_history`."""
SHARED_ID = "If two requests have the same ID, one client gets the other's response."


class ViolationError(Exception):
    """The cluster broke one of its guarantees."""


@dataclass
class Call:
    """What a history omits about a request: its member, and its first and last step."""

    member: str
    sent: int
    answered: int | None = None


def find_conflict(history: Sequence[HistoryRow]) -> list[Operation]:
    """The fewest requests for one key that contradict each other; none if it is linearizable."""
    operations = operations_of(history, keyed=True)
    for key, result in check_each_key(operations).items():
        if result.finding is Linearizable.NOT_LINEARIZABLE:
            return _shrink([operation for operation in operations if operation.key == key])
    return []


def describe_conflict(
    conflict: Sequence[Operation], history: Sequence[HistoryRow], calls: dict[object, Call]
) -> str:
    """List the requests in the order of sending. `calls` has them by process."""
    key = conflict[0].key
    heading = f"no order of these requests for {key} explains their responses."
    if len(conflict) == 1:
        heading = _describe_foreign_value(conflict[0], history)
    lines = [f"Linearizability: {heading}"]
    for operation in sorted(conflict, key=lambda operation: operation.called):
        call = calls[operation.process]
        lines.append(
            f"  steps {call.sent} to {call.answered or '…'}: a client {_describe(operation, call)}"
        )
    return "\n".join(lines)


def _describe_foreign_value(read: Operation, history: Sequence[HistoryRow]) -> str:
    """A read is wrong by itself only if nobody wrote its value to its key."""
    problem = f'a read of {read.key} returned "{read.value}", which no client wrote to that key.'
    for _, kind, action, (key, value) in history:
        if (kind, action, value) == ("invoke", "write", read.value):
            return f"{problem}\nIt was written to {key}.\n{SHARED_ID}"
    return problem


def _shrink(conflict: list[Operation]) -> list[Operation]:
    # The reads go first. A write stays while a read returns its value, because without it, that
    # value would seem to come from nowhere.
    for operation in sorted(conflict, key=lambda other: (other.f != "read", -other.called)):
        rest = [other for other in conflict if other is not operation]
        is_read_later = operation.f == "write" and any(
            other.value == operation.value for other in rest
        )
        findings = (result.finding for result in check_each_key(rest).values())
        if not is_read_later and Linearizable.NOT_LINEARIZABLE in findings:
            conflict = rest
    return conflict


def _describe(operation: Operation, call: Call) -> str:
    value = "not found" if operation.value is None else f'"{operation.value}"'
    if operation.f == "read":
        return f"reads at {call.member}: {value}"
    response = "no response" if call.answered is None else "OK"
    action = "deletes it" if operation.value is None else f"writes {value}"
    return f"{action} at {call.member}: {response}"

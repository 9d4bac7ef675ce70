"""Checking whether a history in Jepsen's format is linearizable.

    process   type     f       value
    0         invoke   write   1
    1         invoke   read                  events are listed in the order observed
    0         info     write   1             unknown: it may take effect at any time, or never
    1         ok       read    1

    >>> check_history([(0, "invoke", "write", 1), (1, "invoke", "read", None),
    ...        (0, "info", "write", 1), (1, "ok", "read", 1)])
    <Linearizable.LINEARIZABLE: 'linearizable'>

Jepsen produces these histories, and Knossos, Porcupine and Elle consume them. An event is either a
row with these four columns or a mapping with these keys. Keywords may start with a colon, as in
EDN. A register starts out as None and supports `read`, `write`, `cas` with (old, new), `append` (to
a string) and `delete`. `get` and `put` are aliases for the first two.

    >>> check_history([(0, "invoke", "cas", (None, 1)), (0, "ok", "cas", (None, 1)),
    ...        {":process": 1, ":type": ":invoke", ":f": ":read"},
    ...        {":process": 1, ":type": ":ok", ":f": ":read", ":value": 2}])
    <Linearizable.NOT_LINEARIZABLE: 'not linearizable'>

In a multi-key history, each value is a (key, value) pair, and each key is checked separately:

    >>> check_history([(0, "invoke", "put", ("/x", 1)), (0, "ok", "put", ("/x", 1)),
    ...        (0, "invoke", "get", ("/y", None)), (0, "ok", "get", ("/y", None))], keyed=True)
    <Linearizable.LINEARIZABLE: 'linearizable'>

**Outcomes.** `ok` means that the operation took effect and the client received the response.
`info`, or a missing completion, means that it may have taken effect at any time since, or never; a
`cas` may also have failed. `fail` means that it did not take effect. Checkers disagree about a
failed `cas`. Knossos infers nothing from it, because the network may have lost the request.
Porcupine's etcd model infers that the register held a different value; pass `fail_compares=True`
for that behavior.

    >>> failed = [(0, "invoke", "cas", (None, 1)), (0, "fail", "cas", (None, 1))]
    >>> check_history(failed).value, check_history(failed, fail_compares=True).value
    ('linearizable', 'not linearizable')

Differs: in a history passed to `check_history`, a read of nil means that the key had no value. In
Knossos it matches any value.

Source: Jepsen's and Knossos' histories; Porcupine's models of a register, of etcd and of a map.
"""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any

from learnetcd.errors import UserError
from learnetcd.util.linearizability import (
    DEFAULT_MAX_STEPS,
    IMPOSSIBLE,
    Impossible,
    LinearizabilityResult,
    Linearizable,
    check,
)
from learnetcd.util.text import normalize_newlines

Event = Sequence[Any] | Mapping[str, Any]  # values are whatever a client wrote

COLUMNS = ("process", "type", "f", "value")
FUNCTION_ALIASES = {"get": "read", "put": "write"}
FUNCTIONS = ("read", "write", "cas", "append", "delete")
COMPLETION_TYPES = ("ok", "fail", "info")
NEMESIS = ("nemesis", ":nemesis")
"""Jepsen's name for the process that injects faults; it sends no requests."""


class OperationOutcome(Enum):
    """The outcome of an operation, as far as its client knows."""

    DONE = "done"
    REFUSED = "refused"
    """A `cas` whose comparison failed."""
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Operation:
    """One operation of a process."""

    process: Hashable
    f: str
    """Jepsen's name for the function: one of `FUNCTIONS`."""
    key: Hashable
    """None if there is only one register."""
    value: Hashable
    """The value written, the (old, new) pair of a `cas`, or the value that a read returned."""
    outcome: OperationOutcome
    called: float
    returned: float | None


def check_history(
    events: Iterable[Event],
    *,
    initial: Hashable = None,
    keyed: bool = False,
    fail_compares: bool = False,
    steps: int = DEFAULT_MAX_STEPS,
) -> Linearizable:
    """Check linearizability. The result is `UNKNOWN` if a key takes too many steps."""
    history = operations_of(events, keyed=keyed, fail_compares=fail_compares)
    findings = {result.finding for result in check_each_key(history, initial, steps).values()}
    for worst in (Linearizable.NOT_LINEARIZABLE, Linearizable.UNKNOWN):
        if worst in findings:
            return worst
    return Linearizable.LINEARIZABLE


def check_each_key(
    history: Iterable[Operation], initial: Hashable = None, steps: int = DEFAULT_MAX_STEPS
) -> dict[Hashable, LinearizabilityResult[Operation]]:
    """Return each key's result: a valid order, or the operation that fits into none."""
    by_key: dict[Hashable, list[Operation]] = {}
    for operation in history:
        by_key.setdefault(operation.key, []).append(operation)
    results: dict[Hashable, LinearizabilityResult[Operation]] = {}
    for key, operations in by_key.items():
        unwritten_read = find_unwritten_read(operations, initial)
        if unwritten_read is not None:
            results[key] = LinearizabilityResult(
                Linearizable.NOT_LINEARIZABLE, order=(), stuck=unwritten_read, steps=0
            )
        else:
            results[key] = check(operations, apply_operation, initial, steps)
    return results


def apply_operation(value: Hashable, operation: Operation) -> Hashable | Impossible:
    """The sequential model: return a register's value after an operation."""
    match operation.f, operation.outcome:
        case "read", OperationOutcome.DONE:
            return value if operation.value == value else IMPOSSIBLE
        case "read", _:
            return value
        case "write", _:
            return operation.value
        case "append", _:
            prefix = "" if value is None else value
            return f"{prefix}{operation.value}"
        case "delete", _:
            return None
    assert isinstance(operation.value, tuple), "the value of a cas was parsed as a pair"
    old, new = operation.value
    match operation.outcome:
        case OperationOutcome.DONE:
            return new if value == old else IMPOSSIBLE
        case OperationOutcome.REFUSED:
            return IMPOSSIBLE if value == old else value
        case OperationOutcome.UNKNOWN:
            return new if value == old else value


def find_unwritten_read(operations: Sequence[Operation], initial: Hashable) -> Operation | None:
    """Find an operation that observed a value before any client wrote it.

    No ordering can explain such an operation, and finding it avoids a potentially long search.
    """
    if any(op.f == "append" for op in operations):
        return None  # appends can produce a value that no single operation wrote
    first_written = _first_write_times(operations, initial)
    for op in operations:
        if op.outcome is OperationOutcome.DONE and op.f in ("read", "cas"):
            seen = op.value if op.f == "read" else op.value[0]  # type: ignore[index]  # a pair
            assert op.returned is not None, "it is done"
            if first_written.get(seen, float("inf")) > op.returned:
                return op
    return None


def _first_write_times(operations: Sequence[Operation], initial: Hashable) -> dict[Hashable, float]:
    """Return the earliest time at which the register can have held each value."""
    written = [(initial, float("-inf"))]
    for op in operations:
        match op.f, op.outcome, op.value:
            case "write", _, value:
                written.append((value, op.called))
            case "delete", _, _:
                written.append((None, op.called))
            case "cas", (OperationOutcome.DONE | OperationOutcome.UNKNOWN), (_, new):
                written.append((new, op.called))
    first: dict[Hashable, float] = {}
    for value, moment in written:
        first[value] = min(moment, first.get(value, moment))
    return first


# -- reading events ------------------------------------------------------------------------------


def operations_of(
    events: Iterable[Event], *, keyed: bool = False, fail_compares: bool = False
) -> list[Operation]:
    """Pair invocations with completions. Raise `UserError` for an invalid event."""
    operations: list[Operation] = []
    pending: dict[Hashable, Operation] = {}
    for number, event in enumerate(events):
        if not event:
            continue  # an empty line of a file
        process, kind, f, value = parse_columns(event, number)
        if process in NEMESIS:
            continue
        if kind == "invoke":
            if process in pending:
                raise UserError(
                    f"Event {number}: process {process} invokes an operation before its last one "
                    "completed."
                )
            pending[process] = parse_operation(number, process, f, value, keyed=keyed)
            continue
        if kind not in COMPLETION_TYPES:
            raise UserError(
                f"Event {number}: expected the type invoke, ok, fail or info, not {kind!r}."
            )
        op = pending.pop(process, None)
        if op is None or FUNCTION_ALIASES.get(f, f) != op.f:
            raise UserError(
                f"Event {number}: process {process} completes a {f} that it never invoked."
            )
        if kind == "ok":
            if op.f == "read":
                completion = parse_operation(number, process, f, value, keyed=keyed)
                op = replace(op, value=completion.value)
            operations.append(replace(op, outcome=OperationOutcome.DONE, returned=number))
        elif kind == "info":
            operations.append(op)
        elif op.f == "cas" and fail_compares:
            operations.append(replace(op, outcome=OperationOutcome.REFUSED, returned=number))
    operations += pending.values()
    # A read without a response has no effect and provides no information.
    return [op for op in operations if op.f != "read" or op.outcome is OperationOutcome.DONE]


def parse_columns(event: Event, number: int) -> tuple[Hashable, str, str, Any]:
    """The four columns of an event."""
    row: list[Any]
    if isinstance(event, Mapping):
        named = {
            normalize_newlines(str(name)).strip().removeprefix(":"): value
            for name, value in event.items()
        }
        row = [named.get(name) for name in COLUMNS]
    else:
        row = list(event)
    if len(row) != len(COLUMNS) or not all(isinstance(word, str) for word in row[1:3]):
        raise UserError(f"Event {number}: expected process, type, f and value, not {event!r}.")
    process, kind, f, value = row
    return process, kind.strip().removeprefix(":"), f.strip().removeprefix(":"), value


def parse_operation(
    number: int,
    process: Hashable,
    f: str,
    value: Any,  # noqa: ANN401 (whatever was written)
    *,
    keyed: bool,
) -> Operation:
    """Build the operation that an event invokes, without its outcome."""
    f = FUNCTION_ALIASES.get(f, f)
    key = None
    if f not in FUNCTIONS:
        raise UserError(
            f"Event {number}: unknown operation {f!r}; expected one of {', '.join(FUNCTIONS)}."
        )
    if keyed:
        key, value = parse_pair(value, "(key, value)", number)
    if f == "cas":
        value = parse_pair(value, "(old, new)", number)
    outcome = OperationOutcome.UNKNOWN
    return Operation(process, f, freeze(key), freeze(value), outcome, called=number, returned=None)


def parse_pair(value: object, expected: str, number: int) -> tuple[Any, Any]:
    """Convert any two-element sequence to a pair."""
    if not isinstance(value, tuple | list) or len(value) != 2:
        raise UserError(f"Event {number}: expected the value {expected}, not {value!r}.")
    return value[0], value[1]


def freeze(value: Any) -> Hashable:  # noqa: ANN401 (whatever was written)
    """Make a value immutable by converting lists to tuples."""
    if isinstance(value, list | tuple):
        return tuple(freeze(item) for item in value)
    return value  # type: ignore[no-any-return]  # Python reports unhashable values

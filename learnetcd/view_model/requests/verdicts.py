"""The checker's verdict on each call: the point at which it takes effect, or that it has none.

The checker stops at the first response that fits nowhere. To judge the rest, we set that call aside
and check again. Where the clients' view allows several orders of the writes, the log decides.

A write is *open* if it has no response, so that it may take effect at any later time, or never.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import accumulate

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.key_model import (
    SOME_VALUE,
    KeyAction,
    KeyResponse,
    Present,
    Value,
    apply_action,
)
from learnetcd.util.linearizability import (
    IMPOSSIBLE,
    Impossible,
    Linearizable,
    check,
)
from learnetcd.view_model.requests.history import RECENT, Call, History, StoreKey

MAX_SEARCH_STEPS = 3_000
MARGIN = 0.1
"""The distance, in steps, between a point and the ends of its call."""

UNSEEN = SOME_VALUE
"""The state of a key before the recent calls reveal it."""

State = Value | Present
INITIAL: tuple[State, int] = (UNSEEN, 0)
"""The model's first state: the key's value, and the log index of the latest write to it."""


@fast_dataclass(frozen=True, slots=True, eq=False)
class Point:
    """The instant at which a call takes effect, or the middle of a call that fits nowhere."""

    call: Call
    time: float
    value: State
    """The value of the key after this point."""
    is_valid: bool = True

    @property
    def is_stale(self) -> bool:
        """Whether it is a read that returned the wrong value."""
        return not self.is_valid and self.call.is_read


@fast_dataclass(frozen=True, slots=True, eq=False)
class Operation:
    """What the checker has to place: a call, or a duplicate of it."""

    call: Call
    asked: KeyAction
    told: KeyResponse | None
    called: float
    returned: float | None
    index: int
    """The log index of an applied write; 0 for any other operation."""


def linearization_points(history: History) -> list[Point]:
    """The points in time order. Keys that the checker cannot judge have none."""
    by_key: dict[StoreKey, list[Call]] = {}
    for call in history.calls:
        if call.request:
            by_key.setdefault(call.store_key, []).append(call)
    points: list[Point] = []
    for calls in by_key.values():
        if history.is_judged(calls[0]):
            points += _linearize_calls(calls, is_complete=history.total <= RECENT)
    return sorted(points, key=lambda point: point.time)


def _operations(call: Call) -> Iterator[Operation]:
    """The call itself, and then each duplicate."""
    is_open = call.is_pending or call.has_unknown_outcome
    if call.request is None or (is_open and call.has_written is False):
        return  # even if it is committed, its comparison may have failed
    if call.response is None and (call.is_read or call.is_rejected):
        return  # it has neither changed the key nor revealed its value
    first, *duplicates = (0,) if call.is_read or not call.applied_at else call.applied_at
    end = None if is_open else call.end
    yield Operation(call, call.request, call.response, call.start, end, first)
    for index in duplicates:
        yield Operation(call, call.request, None, call.start, None, index)


class KeyModel:
    """The operations on one key, and the checker's model of it, with writes in log order."""

    def __init__(self, calls: Sequence[Call], *, is_complete: bool) -> None:
        """`is_complete` says that the run has no earlier calls."""
        self.operations: list[Operation] = []
        writes = [call for call in calls if not call.is_read and call.applied_at]
        finished = [call for call in writes if not (call.is_pending or call.has_unknown_outcome)]
        for call in calls:
            for operation in _operations(call):
                # An open write is over by the time that a later entry has been acknowledged.
                ends = [
                    later.end for later in finished if 0 < operation.index < later.applied_at[0]
                ]
                if operation.returned is None and ends and min(ends) > call.start:
                    operation = replace(operation, returned=min(ends))
                self.operations.append(operation)
        self._written: set[State] = set()
        """The values that the key cannot have had at first, because a call writes them."""
        if is_complete:
            requests = (operation.asked for operation in self.operations)
            self._written = {request.value for request in requests if request.method.value == "PUT"}

    def apply(self, state: tuple[State, int], op: Operation) -> tuple[State, int] | Impossible:
        """The value and the latest log index after an operation."""
        value, latest = state
        if 0 < op.index < latest:
            return IMPOSSIBLE
        if isinstance(value, Present):  # still unseen, so take the value from the response
            found = op.told.found if op.told else UNSEEN
            if found in self._written:
                return IMPOSSIBLE
            is_conditional = op.asked.prev_value or op.asked.prev_exist is not None
            if isinstance(found, Present) and (op.told or is_conditional):
                return state  # the operation does not reveal it either
            value = None if isinstance(found, Present) else found
        after = apply_action(value, op.asked, op.told)
        return after if isinstance(after, Impossible) else (after, max(op.index, latest))

    def values(self, order: Sequence[Operation]) -> list[State] | None:
        """The value after each operation, or None if the order is invalid."""
        state = INITIAL
        values = []
        for operation in order:
            after = self.apply(state, operation)
            if isinstance(after, Impossible):
                return None
            state = after
            value, _ = state
            values.append(value)
        return values

    def actual_order(self, found: Sequence[Operation]) -> list[Operation]:
        """Keep an open write only if it was applied or a response needs it, and add missing ones.

        The checker is free to place such a write or not, but the picture must not invent one.
        """
        order = list(found)
        for operation in found:
            if operation.returned is None:
                rest = [other for other in order if other is not operation]
                if self.values(rest) is not None:
                    order = rest
        placed = set(order)
        for operation in sorted(self.operations, key=lambda op: op.index):
            is_missing = operation.returned is None and operation not in placed
            if is_missing and operation.index:
                order = self._with_write(order, operation)
        return order

    def _with_write(self, order: list[Operation], write: Operation) -> list[Operation]:
        """Insert an open write as late as the log and the responses allow, if they do."""
        for position in reversed(range(len(order) + 1)):
            later = order[position:]
            if any(op.returned is not None and op.returned < write.called for op in later):
                break
            extended = [*order[:position], write, *later]
            if self.values(extended):
                return extended
        return order


def _linearize_calls(calls: Sequence[Call], *, is_complete: bool) -> list[Point]:
    model = KeyModel(calls, is_complete=is_complete)
    operations = model.operations
    misfits = []
    while (result := check(operations, model.apply, INITIAL, MAX_SEARCH_STEPS)).stuck:
        misfits.append(result.stuck.call)
        operations = [operation for operation in operations if operation is not result.stuck]
    if result.finding is Linearizable.UNKNOWN:
        return []
    order = model.actual_order(result.order)
    values = model.values(order) or []
    placed = zip(order, _assign_point_times(order), values, strict=True)
    points = [Point(operation.call, time, value) for operation, time, value in placed]
    return [*points, *_violation_points(misfits, points, is_complete=is_complete)]


def _assign_point_times(order: Sequence[Operation]) -> list[float]:
    """Put each point as late as possible, but before the next call if it can be."""
    earliest = list(accumulate((operation.called + MARGIN for operation in order), max))
    times: list[float] = []
    limit = float("inf")
    for operation, low in zip(reversed(order), reversed(earliest), strict=True):
        if operation.returned is not None:
            limit = min(limit, operation.returned - MARGIN)
        times.append(max(low, limit))
        limit = min(limit, operation.called - MARGIN)
    return times[::-1]


def _violation_points(
    misfits: Sequence[Call], points: Sequence[Point], *, is_complete: bool
) -> Iterator[Point]:
    for call in misfits:
        time = call.end - MARGIN
        earlier = [point for point in points if point.time <= time]
        # Of two reads that disagree, either may be the stale one, unless a write decides.
        if is_complete or any(not point.call.is_read for point in earlier):
            value = earlier[-1].value if earlier else None
            yield Point(call, time, value, is_valid=False)

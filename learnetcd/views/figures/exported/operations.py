"""Operations: a client history drawn as bars, with each operation's linearization point.

    c1 put x=1        |--1---|
    c3 put x=2             |-----2--|
    c4 get x: 1                        |--✕--|      2 was there already, and no client wrote 1 again

Each operation takes effect at a single point between its call and its return. The numbered dots
mark these points, in an order that makes every response correct. If no order explains all the
operations, the figure shows the order that explains the most, and crosses out the operation that
doesn't fit.

Calls and returns are evenly spaced from left to right, because only their order matters. An
open-ended bar is an operation that received no response.

For a long history, the figure shows only the end, or the part around the operation that doesn't
fit. A caption gives a v2 key's previous value.

Source: Herlihy and Wing, Linearizability: A Correctness Condition for Concurrent Objects, 1990, §2.
"""

from collections.abc import Iterable, Iterator, Sequence
from textwrap import wrap
from typing import Any, NamedTuple, TypeAlias

from learnetcd.errors import UserError
from learnetcd.etcd.member.request import Method
from learnetcd.stepping.simulator.formatting import request_text
from learnetcd.stepping.simulator.histories.history import Operation, apply_operation
from learnetcd.stepping.simulator.histories.v3_operation import V3Operation
from learnetcd.util.key_model import SOME_VALUE, Value
from learnetcd.util.linearizability import (
    Impossible,
    LinearizabilityResult,
    Linearizable,
)
from learnetcd.util.text import printable
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.exported.v3_operations import describe_v3_operation, explain_v3_misfit
from learnetcd.views.figures.svg import (
    Markup,
    draw_text,
    filled,
    group,
    line,
    outlined,
    picture,
    polygon,
    truncate_to_width,
    width_of,
)

AnyOperation: TypeAlias = Operation | V3Operation

MAX_BARS = 24
"""The maximum number of bars in a figure."""

CONTEXT_OPERATIONS = 8
"""How many linearized operations are shown before the one that doesn't fit."""

POINT_GAP = 0.6
"""The preferred gap between linearization points, as a fraction of the gap between events."""

WIDTH = 520
MARGIN = 20
ROW = 48
TOP = 66
COLUMNS = 60
"""How many small characters fit on one line of the figure."""


def draw_operations(
    key: str, history: Sequence[AnyOperation], verdict: LinearizabilityResult[Any]
) -> Figure:
    """Draw a history, with the verdict of the linearizability check."""
    if not history:
        raise UserError("There are no client operations to check.")
    chart = Chart(key, history, verdict)
    return Figure(svg=chart.svg(), text="\n".join(map(printable, chart.text_lines())) + "\n")


class _Moment(NamedTuple):
    """The call or the return of an operation."""

    time: float
    is_return: bool
    row: int


class Chart:
    """The visible operations, with the positions of their calls, returns and dots.

    A *slot* is the rank of a call or return in time order, and so its horizontal position. Tables
    are keyed by `id(operation)`, so that operations with equal fields stay distinct.
    """

    def __init__(
        self, key: str, history: Sequence[AnyOperation], verdict: LinearizabilityResult[Any]
    ) -> None:
        self.key = key
        self.verdict = verdict
        self.visible = select_operations(history, verdict)
        self.hidden = len(history) - len(self.visible)
        visible_ids = {id(operation) for operation in self.visible}
        self.is_v3 = isinstance(history[0], V3Operation)
        self.values = {} if self.is_v3 else dict(self._linearized_values())
        self.order = [operation for operation in verdict.order if id(operation) in visible_ids]
        self.numbers = {id(operation): position for position, operation in enumerate(self.order, 1)}
        moments = sorted(self._calls_and_returns())
        self.slots = {moment: slot for slot, moment in enumerate(moments)}
        is_open = any(operation.returned is None for operation in self.visible)
        self.last_slot = len(moments) if is_open else len(moments) - 1
        self.linearization_points = self._place_linearization_points()

    def _calls_and_returns(self) -> Iterator[_Moment]:
        """Yield every call and return; at equal times, calls sort first."""
        for row, operation in enumerate(self.visible):
            yield _Moment(operation.called, is_return=False, row=row)
            if operation.returned is not None:
                yield _Moment(operation.returned, is_return=True, row=row)

    def _linearized_values(self) -> Iterator[tuple[int, Value]]:
        """Yield a v2 key's value after each operation in the linearization."""
        value: Value = None
        for operation in self.verdict.order:
            result = apply_operation(value, operation)
            assert not isinstance(result, Impossible), "the order explains its responses"
            value = result
            yield id(operation), value

    def _place_linearization_points(self) -> dict[int, float]:
        """Position each linearization point after the previous one, leaving a gap if possible.

        A point can't be later than `latest`, the earliest return of this or any later operation in
        the order.
        """
        ends = [float(self.last_slot)]
        for operation in reversed(self.order):
            ends.append(min(ends[-1], self.return_slot(operation)))
        slot = 0.0
        points: dict[int, float] = {}
        for operation, latest in zip(self.order, reversed(ends[1:]), strict=True):
            slot = max(slot, self.call_slot(operation))
            unplaced = len(self.order) - len(points)
            slot += min(POINT_GAP, (latest - slot) / (unplaced + 1))
            points[id(operation)] = slot
        return points

    def call_slot(self, one: AnyOperation) -> int:
        """Return the slot of an operation's call."""
        return self.slots[_Moment(one.called, is_return=False, row=self.row_of(one))]

    def return_slot(self, one: AnyOperation) -> int:
        """Return the slot of an operation's return, or the last slot if it never returned."""
        if one.returned is None:
            return self.last_slot
        return self.slots[_Moment(one.returned, is_return=True, row=self.row_of(one))]

    def row_of(self, one: AnyOperation) -> int:
        """Return an operation's row."""
        return next(row for row, other in enumerate(self.visible) if other is one)

    # -- the picture ----------------------------------------------------------------------------

    def svg(self) -> str:
        """Draw a row for each operation."""
        below = [row for text in self.verdict_lines() for row in wrap(text, COLUMNS)]
        bottom = TOP + ROW * len(self.visible) + 22
        summary = truncate_to_width(self.hidden_summary(), WIDTH - 2 * MARGIN, 13)
        return picture(
            WIDTH,
            bottom + 20 * len(below),
            self.title(),
            " ".join(self.verdict_lines()),
            draw_text(MARGIN, 24, truncate_to_width(self.title(), WIDTH - 2 * MARGIN)),
            draw_text(MARGIN, 48, summary, "dim", size=13),
            *map(self._draw_operation_bar, self.visible),
            *(
                draw_text(MARGIN, bottom + 20 * row, text, "dim", size=13)
                for row, text in enumerate(below)
            ),
        )

    def x(self, slot: float) -> float:
        """Return a slot's x coordinate."""
        return MARGIN + 8 + slot * (WIDTH - 2 * MARGIN - 24) / max(1, self.last_slot)

    def _draw_operation_bar(self, operation: AnyOperation) -> Markup:
        """Draw an operation's label and, below it, its bar and outcome."""
        y = TOP + ROW * self.row_of(operation) + 30
        start = self.x(self.call_slot(operation))
        end = self.x(self.return_slot(operation))
        is_open = operation.returned is None
        color = self._bar_color(operation)
        dash = "5 4" if is_open else ""
        ends = [line((start, y - 7), (start, y + 7), color, 2)]
        if is_open:
            ends.append(polygon([(end + 8, y), (end - 2, y - 5), (end - 2, y + 5)], color))
        else:
            ends.append(line((end, y - 7), (end, y + 7), color, 2))
        text = describe_operation(operation)
        anchor = "end" if start > WIDTH / 2 else "start"
        x = end if anchor == "end" else start
        label = truncate_to_width(text, WIDTH - 2 * MARGIN, 13)
        width = width_of(label, 13)
        x = max(x, MARGIN + width) if anchor == "end" else min(x, WIDTH - MARGIN - width)
        return group(
            draw_text(x, y - 21, label, color, at=anchor, size=13),
            line((start, y), (end, y), color, 3, dash),
            *ends,
            self._draw_linearization_marker(operation, y),
            tip=f"{text}, {times_of(operation)}",
            data_operation=operation.client,
        )

    def _bar_color(self, operation: AnyOperation) -> str:
        if operation is self.verdict.stuck:
            return "fault"
        return "ink" if id(operation) in self.numbers else "dim"

    def _draw_linearization_marker(self, operation: AnyOperation, y: float) -> Markup:
        """Draw a numbered dot at the linearization point, or a cross if there can't be one."""
        if operation is self.verdict.stuck:
            middle = self.x((self.call_slot(operation) + self.return_slot(operation)) / 2)
            return draw_text(middle, y, "✕", "fault", at="middle", size=26)
        if id(operation) not in self.numbers:
            return Markup()
        x = self.x(self.linearization_points[id(operation)])
        background = filled("circle", "paper", cx=x, cy=y, r=9)
        ring = outlined("circle", "commit", cx=x, cy=y, r=9)
        number = draw_text(x, y, str(self.numbers[id(operation)]), "commit", at="middle", size=12)
        return Markup(background + ring + number)

    # -- the words ------------------------------------------------------------------------------

    def title(self) -> str:
        """The key and the verdict."""
        return f"The history of {self.key}: {self.verdict.finding.value}"

    def hidden_summary(self) -> str:
        """Summarize the operations that are not shown."""
        if not self.hidden:
            return "requests and responses in time order, from left to right"
        if self.is_v3:
            return f"{len(self.visible)} of {len(self.visible) + self.hidden} operations are shown"
        position = self.verdict.order.index(self.order[0]) if self.order else 0
        state = describe_key_state(self._value_after(position))
        return f"{self.hidden} earlier operations are not shown; after them the key {state}"

    def _value_after(self, count: int) -> Value:
        """Return the key's value after the first `count` operations of the linearization."""
        if count == 0:
            return None
        return self.values[id(self.verdict.order[count - 1])]

    def verdict_lines(self) -> tuple[str, ...]:
        """The conclusion in words."""
        match self.verdict.finding:
            case Linearizable.LINEARIZABLE:
                text = "In the numbered order, every response is correct."
            case Linearizable.UNKNOWN:
                text = (
                    "The search reached its limit, so it is unknown whether the history is "
                    "linearizable."
                )
            case Linearizable.NOT_LINEARIZABLE:
                stuck = self.verdict.stuck
                assert stuck is not None, "a search that failed says where"
                text = (
                    f"✕ {describe_operation(stuck)} fits nowhere. After the others "
                    f"{self._explain_misfit(stuck)}."
                )
        return (text,)

    def _explain_misfit(self, stuck: AnyOperation) -> str:
        if isinstance(stuck, V3Operation):
            return explain_v3_misfit(self.verdict.order, stuck)
        state = describe_key_state(self._value_after(len(self.verdict.order)))
        return f"the key {state}, and no other order explains more of the responses"

    def text_lines(self) -> Iterable[str]:
        """Yield the operations in linearization order, followed by those that weren't placed."""
        yield self.title()
        yield f"  {self.hidden_summary()}"
        for operation in self.order:
            text = f"{describe_operation(operation)}, {times_of(operation)}"
            if not self.is_v3:
                text += f"; then it {describe_key_state(self.values[id(operation)])}"
            yield f"  {self.numbers[id(operation)]:>3}  {text}"
        for operation in self.visible:
            text = f"{describe_operation(operation)}, {times_of(operation)}"
            if operation is self.verdict.stuck:
                yield f"    ✕  {text}: fits nowhere"
            elif id(operation) not in self.numbers:
                yield f"    -  {text}: not placed"
        yield from self.verdict_lines()


def select_operations(
    history: Sequence[AnyOperation], verdict: LinearizabilityResult[Any]
) -> list[AnyOperation]:
    """Select the operations to show, sorted by call time."""
    placed = {id(operation) for operation in verdict.order}
    stuck = verdict.stuck
    if stuck is None:
        visible = list(verdict.order)[-MAX_BARS:]
    else:
        # Operations called after the offending one returned are irrelevant.
        rest = [
            operation
            for operation in history
            if id(operation) not in placed and operation.called <= _return_time(stuck)
        ]
        rest.sort(key=lambda operation: (operation is not stuck, operation.called))
        visible = [*verdict.order[-CONTEXT_OPERATIONS:], *rest[: MAX_BARS - CONTEXT_OPERATIONS]]
    if stuck is None and not visible:
        visible = list(history)[:MAX_BARS]
    return sorted(visible, key=lambda operation: operation.called)


def _return_time(operation: AnyOperation) -> float:
    return float("inf") if operation.returned is None else operation.returned


def describe_operation(one: AnyOperation) -> str:
    """Describe an operation, including its client and response."""
    if isinstance(one, V3Operation):
        return describe_v3_operation(one)
    text = f"{one.client} {request_text(one.asked)}"
    if one.told is None:
        if one.client == "expiry" or one.returned is not None:
            return text
        return f"{text}: no response"
    if one.asked.method is Method.GET:
        return f"{text}: {found_text(one.told.found)}"
    return text if one.told.done else f"{text}: rejected"


def found_text(found: object) -> str:
    """Describe the value in a response."""
    if found is SOME_VALUE:
        return "some value"
    return "not found" if found is None else str(found)


def describe_key_state(value: Value) -> str:
    """Describe a key's value."""
    return "does not exist" if value is None else f"holds {value}"


def times_of(one: AnyOperation) -> str:
    """Describe an operation's call and return times."""
    if isinstance(one, V3Operation):  # its fractions only order the steps
        end = "?" if one.returned is None else int(one.returned)
        return f"from {int(one.called)} to {end}"
    if one.returned is None:
        return f"from {one.called:g} to ?"
    return f"from {one.called:g} to {one.returned:g}"

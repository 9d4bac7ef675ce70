"""The columns of a history: as few as show the order of its requests, points and responses.

A column holds some requests, then at most one point, and then some responses. Two bars therefore
share a column exactly if their calls overlap in time.
"""

from collections.abc import Sequence

from learnetcd.view_model.requests.history import Call
from learnetcd.view_model.requests.verdicts import Point

REQUEST, POINT, RESPONSE = range(3)
"""The kinds of event, in their order within a column. A point is where a call takes effect."""


class Columns:
    """The column of each event. The last column is the present, which only open calls reach."""

    def __init__(self, calls: Sequence[Call], points: Sequence[Point]) -> None:
        """Pack the events from left to right."""
        events = [(call.start, REQUEST, number) for number, call in enumerate(calls)]
        events += [(point.time, POINT, number) for number, point in enumerate(points)]
        for number, call in enumerate(calls):
            if not call.is_pending:
                events.append((call.end, RESPONSE, number))
        column_of: dict[tuple[int, int], int] = {}
        column = -1
        previous = RESPONSE + 1  # so that the first event starts a column
        for _, kind, number in sorted(events):
            if kind < previous or kind == previous == POINT:
                column += 1
            column_of[kind, number] = column
            previous = kind
        self.now = column + 1
        self.bars = {
            call: (column_of[REQUEST, number], column_of.get((RESPONSE, number), self.now))
            for number, call in enumerate(calls)
        }
        """The first and last column of each call."""
        self.points = {point: column_of[POINT, number] for number, point in enumerate(points)}

"""Mark on the grid of keys by revisions what differs between a student's store and etcd's."""

from collections.abc import Iterator
from dataclasses import replace

from learnetcd.tiny.v3.api import KeyValue
from learnetcd.tiny_judge.replay import Outcome
from learnetcd.view_model.model.board import Board, BoardRow, Marker, Text, Tone

type Cell = tuple[str, int]
"""A key and a revision."""


def versions_in(outcome: Outcome) -> list[KeyValue]:
    """What a step has listed, returned or sent, in its order."""
    versions = [*(outcome.history or [])]
    if outcome.response:
        versions += (kv for result in outcome.response.results for kv in result.kvs)
    return versions + [event.kv for events in outcome.events.values() for event in events]


def with_summary(board: Board, text: str, tone: Tone) -> Board:
    """Add a row that says what differs, which the grid may be unable to show."""
    row = BoardRow("difference", "result", notes=(Text(text, tone),))
    return replace(board, rows=(*board.rows, row), description=f"{board.description} {text}.")


def with_marks(board: Board, own: list[KeyValue], other: list[KeyValue], tone: Tone) -> Board:
    """Mark the versions that one list has more or less often than the other, or else elsewhere."""
    rows = {row.id for row in board.rows}
    markers = list(board.markers)
    cells, other_cells = ([(kv.key, kv.mod_revision) for kv in kvs] for kvs in (own, other))
    for (key, revision), label in _labels(cells, other_cells):
        row = f"key {key}"
        if row in rows and str(revision) in board.columns:
            column = board.columns.index(str(revision))
            markers.append(Marker(f"{row} differs at {revision}", row, column, "dot", label, tone))
    return replace(board, markers=tuple(markers))


def _labels(own: list[Cell], other: list[Cell]) -> Iterator[tuple[Cell, str]]:
    for cell in dict.fromkeys([*own, *other]):
        times = own.count(cell)
        if times != other.count(cell):
            yield cell, {0: "left out", 1: "included"}.get(times, f"{times} times")
        elif sorted(own) == sorted(other) and own.index(cell) != other.index(cell):
            yield cell, f"position {own.index(cell) + 1}"

"""What a picture is given, and what it computes."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Mapping
from dataclasses import replace

from learnetcd.etcd.member.member import Member
from learnetcd.stepping.labels import Label, fit_label, width_in_cells
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption
from learnetcd.stepping.stage.model.board import (
    Board,
    BoardArrow,
    BoardRow,
    ColumnBand,
    Line,
    Marker,
    Part,
    Tile,
)
from learnetcd.stepping.stage.model.sentence import MAX_LABEL_WIDTH
from learnetcd.stepping.stage.reasons.requests import request_reason
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class BeatContext:
    """The run at the end of one beat."""

    world: World
    before: World
    """The world at the start of the beat. In the opening beat, it is `world`."""
    steps: tuple[Step, ...]
    """The steps of the beat, with their trace events."""
    earlier: tuple[World, ...]
    """The worlds at the ends of recent beats, oldest first. They still hold what is gone now."""
    client_names: Mapping[int, str]
    """The name of each request's client, by request ID, including requests not yet sent."""
    member: int
    """The member that the scene asks for, as in `picture: disk S2`; otherwise 0."""
    decision_at: Callable[[int], Decision] | None = None
    """The decision of any step up to the world's. Notes leave no trace in a world."""
    background_until: int = 0
    """Unnamed requests up to this ID only set the scene for its named clients."""
    typed_requests: frozenset[int] = frozenset()
    """The IDs of the requests of the typed line that this beat belongs to. They stay in view."""
    typed_since: int = 0
    """The first step of that line; 0 if the beat belongs to none."""
    furthest: Member | None = None
    """The member that has applied the most, even if it has crashed. See `Memory.furthest`."""
    furthest_before: Member | None = None
    """The same at the start of the beat."""
    box: str = ""
    """The one part of a recovery to show, such as `load`; empty for the whole beat."""
    is_lecture: bool = False
    """Whether a class must predict from this picture alone, without a look at any other."""

    def request_caption(self, sentence: str, record: ClientRecord) -> Caption:
        """Give a sentence about a request the reason for that request's state."""
        return Caption(sentence, request_reason(record, self.world, self.steps))


@fast_dataclass(frozen=True, slots=True)
class Picture:
    """One way to show a run."""

    name: str
    """As in a scene's header."""
    title: str
    """What every view calls it: one word, and none that a tab of the pane has."""
    draw: Callable[[BeatContext], Board]
    describe: Callable[[BeatContext], Caption | None]
    """Computes a beat's caption and reason. With None, the beat keeps those about Raft."""
    progress: Callable[[World, int], Hashable]
    """A cheap summary of a world, given the member. A computed beat ends when it changes."""


def build_board(axis: str, columns: Iterable[str], parts: Iterable[Part], state: str = "") -> Board:
    """Sort the parts of a board by kind, and describe it, starting with the sentence `state`.

    A later part replaces one with the same ID. An arrow is left out unless both of its ends exist.
    """
    by_id = {part.id: part for part in parts}
    unique = by_id.values()
    arrows = [part for part in unique if isinstance(part, BoardArrow)]
    board = Board(
        axis=axis,
        columns=tuple(columns),
        rows=tuple(part for part in unique if isinstance(part, BoardRow)),
        tiles=tuple(part for part in unique if isinstance(part, Tile)),
        lines=tuple(part for part in unique if isinstance(part, Line)),
        bands=tuple(part for part in unique if isinstance(part, ColumnBand)),
        markers=tuple(part for part in unique if isinstance(part, Marker)),
        arrows=tuple(arrow for arrow in arrows if arrow.source in by_id and arrow.target in by_id),
    )
    return replace(board, description=f"{state} {describe_rows(board)}".lstrip())


def describe_rows(board: Board) -> str:
    """Read a board out, row by row."""
    return " ".join(_describe_row(board, row) for row in board.rows)


def _describe_row(board: Board, row: BoardRow) -> str:
    tiles = sorted(board.tiles, key=lambda tile: tile.first)
    texts = [_spoken(board, text) for text in row.holds.texts] if row.holds else []
    texts += [_describe_tile(board, tile) for tile in tiles if tile.row == row.id]
    texts += [mark.label for mark in board.markers if mark.row == row.id and mark.label]
    for line in row.texts:
        if line.style == "struck":
            texts.append(f"skipped: {_spoken(board, line.text)}")
        else:
            texts.append(_spoken(board, line.text))
    if row.card and row.card.ring:
        texts.append(f"{row.card.ring.text} on its ring")
    name = ", ".join(filter(None, (row.group, _spoken(board, row.label)))) or "Store"
    contents = ", ".join(texts) or "nothing"
    return f"{name}: {contents}."


def _spoken(board: Board, text: str) -> str:
    """A label at the length that it has in a sentence."""
    is_long = isinstance(text, Label) and width_in_cells(text) > MAX_LABEL_WIDTH
    return fit_label(text, MAX_LABEL_WIDTH, board.labels) if is_long else text


def _describe_tile(board: Board, tile: Tile) -> str:
    text = _spoken(board, tile.text)
    if label := board.columns[tile.first]:
        text += f" at {label}"
    if tile.style == "dashed":
        text += " (gone)"
    return text

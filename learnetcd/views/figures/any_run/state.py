"""Each member's snapshot, log and store, in its lane, before and after a run.

    The logs at the end    x=1      x=1      x=1
                           x=2      x=2
    The stores             x=2      x=2      x=1 (behind)

Long logs lose their common beginning, but never an index at which they differ.
"""

from collections.abc import Collection, Mapping

from learnetcd.util.text import count
from learnetcd.view_model.labels import Label, fit_label, join_labels
from learnetcd.view_model.model import Frame, Member
from learnetcd.view_model.model.stores import StoreRow, Stores
from learnetcd.views.figures.any_run.excerpt import Excerpt
from learnetcd.views.figures.any_run.passes.joining import is_housekeeping
from learnetcd.views.figures.images.colors import DIM, INK, WHITE
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence.cells import (
    CELL_HEIGHT,
    ROW_HEIGHT,
    draw_cell,
    explain_commit_marks,
)
from learnetcd.views.figures.sequence.glosses import Gloss, entry_glosses
from learnetcd.views.figures.sequence.lanes import Lanes
from learnetcd.views.figures.sequence.shapes import SMALL_SIZE, text, width_of
from learnetcd.views.figures.sequence.sheet import CAPTION_LEFT, LEADING, Sheet

MAX_COMMON_ENTRIES = 6
"""Of the entries before the first difference between two logs."""
MAX_CELL_WIDTH = 70


class StatePanel:
    """Writes a frame's state across the lanes."""

    def __init__(
        self, sheet: Sheet, lanes: Lanes, excerpt: Excerpt, *, shows_indexes: bool
    ) -> None:
        self._sheet = sheet
        self._lanes = lanes
        self._excerpt = excerpt
        self._story_has_indexes = shows_indexes
        self._labels: Collection[str] = ()
        """The texts that must stay distinguishable when one of them is shortened."""

    def add_logs(self, when: str, frame: Frame) -> None:
        """Draw the snapshots, and the end of each log."""
        self._labels = frame.labels
        if not self._excerpt.is_played:  # a player's frames only say how far each log is compacted
            self._add_snapshots(frame)
        shows_indexes = self._story_has_indexes or _needs_indexes(frame)
        indexes = self._drawn_indexes(frame, shows_indexes=shows_indexes)
        if not indexes:
            return
        if shows_indexes and indexes[0] > 1:
            when = f"from #{indexes[0]} on"
        self._add_title(f"The logs {when}")
        explain_commit_marks(self._sheet, frame)
        for member in frame.members:
            self._add_log(member, indexes, is_long=frame.last_index > MAX_COMMON_ENTRIES)
        left = self._lanes.x[self._lanes.members[0]] - self._cell_width / 2 - 3
        for index in indexes:
            if shows_indexes:
                at = (left, self._sheet.y + 6)
                self._sheet.shapes.append(text(at, f"#{index}", DIM, size=SMALL_SIZE, anchor="end"))
                self._sheet.glosses.add(Gloss.INDEX)
            self._sheet.y += ROW_HEIGHT

    def add_stores(self, frame: Frame) -> None:
        """Write the keys that differ or are the latest."""
        if self._lanes.has_clients and all(map(_has_no_write, frame.members)):
            self._sheet.add_remark("No log has a write.", self._lanes.middle, DIM)
            return
        stores = frame.stores
        if not stores:
            return
        columns = self._store_columns(stores)
        for row in stores.rows:
            self._add_store_notes(row, columns[row.member])
        title = "The stores"
        if stores.key_count > len(stores.keys):
            title += f" ({len(stores.keys)} of {count(stores.key_count, 'key')})"
        self._add_title(title)
        for line in range(max(map(len, columns.values()), default=0)):
            self._add_line({id_: cells[line] for id_, cells in columns.items() if cells[line:]})

    def _add_snapshots(self, frame: Frame) -> None:
        reaches = {member.id: member.snapshot_index for member in frame.members}
        if any(reaches.values()):
            self._add_title("The snapshots")
            self._add_line({id_: f"up to #{at}" if at else "none" for id_, at in reaches.items()})
            self._sheet.glosses.add(Gloss.INDEX)
            self._sheet.y += 2

    def _drawn_indexes(self, frame: Frame, *, shows_indexes: bool) -> list[int]:
        """Without indexes, nobody misses the no-ops. A table of logs is drawn whole."""
        tiles = (tile for member in frame.members for tile in member.log)
        indexes = sorted({tile.index for tile in tiles}) if shows_indexes else _writes_in(frame)
        if not self._excerpt.starts_at_table:
            while len(indexes) > MAX_COMMON_ENTRIES and _is_common(frame, indexes[0]):
                del indexes[0]
        return indexes

    def _store_columns(self, stores: Stores) -> dict[int, list[str]]:
        """The lines for each member: only one, if all keys fit on it."""
        order = sorted(range(len(stores.keys)), key=stores.keys.__getitem__)
        columns = {row.member: [row.cells[at] for at in order if row.cells] for row in stores.rows}
        self._labels = {cell for cells in columns.values() for cell in cells}
        if any(_width(", ".join(cells)) > self._cell_width for cells in columns.values()):
            return columns
        return {id_: [join_labels(cells)] if cells else [] for id_, cells in columns.items()}

    def _add_store_notes(self, row: StoreRow, cells: list[str]) -> None:
        if row.state == "behind":
            self._sheet.glosses.add(Gloss.BEHIND)
        if notes := ("down",) if row.state == "erased" else row.notes:
            note = f"({', '.join(notes)})"
            if len(cells) == 1 and _width(f"{cells[0]} {note}") <= self._cell_width:
                note = Label(cells.pop(), " ", note)
            cells.append(note)

    @property
    def _cell_width(self) -> float:
        return min(self._lanes.width - 4, MAX_CELL_WIDTH)

    def _add_log(self, member: Member, indexes: list[int], *, is_long: bool) -> None:
        sheet = self._sheet
        described = []
        for row, index in enumerate(indexes):
            y = sheet.y + 6 + row * ROW_HEIGHT
            if tile := member.tile_at(index):
                box = PixelBox(self._lanes.x[member.id], y, self._cell_width, CELL_HEIGHT)
                sheet.shapes.append(draw_cell(box, WHITE, is_marked=tile.state == "committed"))
                words = tile.text
                if tile.is_no_op:  # only its term tells it from another
                    words = f"{words}, term {tile.term}"
                elif is_housekeeping(words):
                    words = "(internal)"
                described.append(self._write(member.id, y, words))
                sheet.glosses.update(entry_glosses(tile.text))
            elif index <= member.snapshot_index:
                described.append(self._write(member.id, y, "in the snapshot", DIM))
            elif is_long and not row and 0 < member.last_index < index:
                described.append(self._write(member.id, y, f"ends at #{member.last_index}", DIM))
        sheet.sentences.append(f"{member.name}: {'; '.join(described) or 'none'}.")

    def _add_title(self, title: str) -> None:
        sheet = self._sheet
        sheet.shapes.append(text((CAPTION_LEFT, sheet.y + 6), title, DIM, anchor="start"))
        sheet.sentences.append(f"{title}:")

    def _add_line(self, cells: Mapping[int, str]) -> None:
        for member, words in cells.items():
            self._write(member, self._sheet.y + 6, words)
            self._sheet.sentences.append(f"{self._lanes.names[member]}: {words}.")
        self._sheet.y += LEADING

    def _write(self, member: int, y: float, words: str, ink: str = INK) -> str:
        """Write as much as fits into a lane, and return all of it."""
        fitted = fit_label(words, self._cell_width, self._labels, _width)
        self._sheet.shapes.append(text((self._lanes.x[member], y), fitted, ink, size=SMALL_SIZE))
        return words


def _writes_in(frame: Frame) -> list[int]:
    """The indexes at which some log has a client's entry."""
    tiles = (tile for member in frame.members for tile in member.log)
    return sorted({tile.index for tile in tiles if not is_housekeeping(tile.text)})


def _needs_indexes(frame: Frame) -> bool:
    """Whether the logs are long or compacted, or one has a no-op where another has a write."""
    writes = _writes_in(frame)
    no_ops = (tile for member in frame.members for tile in member.log if tile.is_no_op)
    has_conflict = any(tile.index in writes for tile in no_ops)
    return has_conflict or frame.first_index > 1 or len(writes) > MAX_COMMON_ENTRIES


def _is_common(frame: Frame, index: int) -> bool:
    """Whether no two logs have different entries there."""
    tiles = (member.tile_at(index) for member in frame.members)
    return len({tile.term for tile in tiles if tile}) == 1


def _has_no_write(member: Member) -> bool:
    return member.reports_log and sum(tile.is_no_op for tile in member.log) == member.last_index


def _width(words: str) -> float:
    return width_of(words, SMALL_SIZE)

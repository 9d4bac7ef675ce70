"""Each member's snapshot, log and store, in its lane, before and after a run."""

from __future__ import annotations

from collections.abc import Mapping

from learnetcd.stepping.labels import Label, fit_label, join_labels
from learnetcd.stepping.stage import Frame
from learnetcd.stepping.stage.model import Member
from learnetcd.stepping.stage.model.stores import Stores
from learnetcd.util.text import count
from learnetcd.views.figures.any_run.editing import is_housekeeping
from learnetcd.views.figures.stage.colors import DIM, INK, WHITE
from learnetcd.views.figures.stage.stage_layout import PixelBox
from learnetcd.views.figures.whole_scene.glosses import Gloss, entry_glosses
from learnetcd.views.figures.whole_scene.lanes import Lanes
from learnetcd.views.figures.whole_scene.log_panels import (
    CELL_HEIGHT,
    ROW_HEIGHT,
    draw_cell,
    explain_commit_marks,
)
from learnetcd.views.figures.whole_scene.shapes import SMALL_SIZE, text, width_of
from learnetcd.views.figures.whole_scene.sheet import CAPTION_LEFT, LEADING, Sheet

MAX_COMMON_ENTRIES = 6
"""Of the entries before the first difference between two logs."""
MAX_CELL_WIDTH = 70


class StatePanel:
    """Draws a frame."""

    def __init__(self, sheet: Sheet, lanes: Lanes, frame: Frame) -> None:
        self._sheet = sheet
        self._lanes = lanes
        self._frame = frame
        self._labels = frame.labels

    def add_snapshots(self) -> None:
        """Write how far each snapshot reaches, if there is any."""
        members = self._frame.members
        if taken := {
            one.id: f"up to #{one.snapshot_index}" for one in members if one.snapshot_index
        }:
            self._add_title("The snapshots")
            self._add_line({one.id: taken.get(one.id, "none") for one in members})
            self._sheet.glosses.add(Gloss.INDEX)
            self._sheet.y += 2

    def add_logs(self, when: str, *, shows_indexes: bool, is_table: bool) -> None:
        """Draw the end of each log. Without indexes, nobody misses the no-ops."""
        frame = self._frame
        tiles = [tile for member in frame.members for tile in member.log]
        indexes = sorted({tile.index for tile in tiles if not is_housekeeping(tile.text)})
        shows_indexes |= any(tile.is_no_op and tile.index in indexes for tile in tiles)
        if shows_indexes or frame.first_index > 1 or len(indexes) > MAX_COMMON_ENTRIES:
            shows_indexes = True
            indexes = sorted({tile.index for tile in tiles})
        while len(indexes) > MAX_COMMON_ENTRIES and not is_table and self._is_common(indexes[0]):
            del indexes[0]
        if not indexes:
            return
        if shows_indexes and indexes[0] > 1:
            when = f"from #{indexes[0]} on"
        self._add_title(f"The logs {when}")
        explain_commit_marks(self._sheet, frame)
        for member in frame.members:
            self._add_log(member, indexes)
        left = self._lanes.x[self._lanes.members[0]] - self._cell_width / 2 - 3
        for index in indexes:
            if shows_indexes:
                at = (left, self._sheet.y + 6)
                self._sheet.shapes.append(text(at, f"#{index}", DIM, size=SMALL_SIZE, anchor="end"))
                self._sheet.glosses.add(Gloss.INDEX)
            self._sheet.y += ROW_HEIGHT

    def add_stores(self, stores: Stores) -> None:
        """Write the keys that differ or are the latest: on one line if they fit."""
        order = sorted(range(len(stores.keys)), key=stores.keys.__getitem__)
        columns = {row.member: [row.cells[at] for at in order if row.cells] for row in stores.rows}
        self._labels = {cell for cells in columns.values() for cell in cells}
        if all(_width(", ".join(cells)) <= self._cell_width for cells in columns.values()):
            columns = {one: [join_labels(cells)] if cells else [] for one, cells in columns.items()}
        for row in stores.rows:
            notes = ("down",) if row.state == "erased" else row.notes
            if notes:
                cells = columns[row.member]
                note = f"({', '.join(notes)})"
                if len(cells) == 1 and _width(f"{cells[0]} {note}") <= self._cell_width:
                    note = Label(cells.pop(), " ", note)
                cells.append(note)
            if row.state == "behind":
                self._sheet.glosses.add(Gloss.BEHIND)
        title = "The stores"
        if stores.key_count > len(order):
            title += f" ({len(order)} of {count(stores.key_count, 'key')})"
        self._add_title(title)
        for line in range(max(map(len, columns.values()), default=0)):
            self._add_line({one: cells[line] for one, cells in columns.items() if cells[line:]})

    @property
    def _cell_width(self) -> float:
        return min(self._lanes.width - 4, MAX_CELL_WIDTH)

    def _is_common(self, index: int) -> bool:
        """Whether no two logs have different entries there."""
        tiles = (member.tile_at(index) for member in self._frame.members)
        return len({tile.term for tile in tiles if tile}) == 1

    def _add_log(self, member: Member, indexes: list[int]) -> None:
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
            elif (
                not row
                and 0 < member.last_index < index
                and self._frame.last_index > MAX_COMMON_ENTRIES
            ):
                described.append(self._write(member.id, y, f"ends at #{member.last_index}", DIM))
        sheet.sentences.append(f"{member.name}: {'; '.join(described) or 'none'}.")

    def _add_title(self, title: str) -> None:
        sheet = self._sheet
        sheet.shapes.append(text((CAPTION_LEFT, sheet.y + 6), title, DIM, anchor="start"))
        sheet.sentences.append(f"{title}:")

    def _add_line(self, cells: Mapping[int, str]) -> None:
        for member, words in cells.items():
            self._write(member, self._sheet.y + 6, words)
            self._sheet.sentences.append(f"{self._frame.name(member)}: {words}.")
        self._sheet.y += LEADING

    def _write(self, member: int, y: float, words: str, ink: str = INK) -> str:
        """Write as much as fits into a lane, and return all of it."""
        fitted = fit_label(words, self._cell_width, self._labels, _width)
        self._sheet.shapes.append(text((self._lanes.x[member], y), fitted, ink, size=SMALL_SIZE))
        return words


def _width(words: str) -> float:
    return width_of(words, SMALL_SIZE)

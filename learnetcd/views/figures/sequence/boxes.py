"""The boxes of a sequence diagram, which hold its notes and the changes of the network."""

from typing import NamedTuple

from learnetcd.view_model.layout.diagram.model import Note
from learnetcd.views.figures.images.colors import (
    COMMITTED,
    ENTRY,
    FAULT,
    INK,
    LEADER,
    ON_LEADER,
    VOTE,
    WHITE,
)
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence.shapes import disk, rectangle, text, width_of
from learnetcd.views.figures.sequence.sheet import Sheet

ROW_HEIGHT = 12.5
BOX_HEIGHT = 10.4
DISK_WIDTH = 8


class Look(NamedTuple):
    """How a box is drawn."""

    ink: str
    fill: str = WHITE
    is_bold: bool = False
    has_disk: bool = False
    dashes: str | None = None

    @property
    def indent(self) -> int:
        """The room for the symbol before its words."""
        return DISK_WIDTH if self.has_disk else 0

    def fits(self, words: str, lane_width: float) -> bool:
        """Whether such a box stays within its lane."""
        return width_of(words) <= lane_width - 7 - self.indent


BY_TONE = {
    "plain": Look(INK),
    "vote": Look(VOTE),
    "entry": Look(ENTRY),
    "committed": Look(COMMITTED),
    "leader": Look(ON_LEADER, LEADER, is_bold=True),
    "fault": Look(WHITE, FAULT, is_bold=True),
}
BY_KIND = {
    "committed": Look(COMMITTED, is_bold=True),
    "confirmed-read": Look(INK),  # not green, because the read may yet be wrong
}


def look_of(note: Note, *, has_disk: bool) -> Look:
    """How a note is drawn."""
    return BY_KIND.get(note.kind, BY_TONE[note.tone])._replace(has_disk=has_disk)


def add_box(sheet: Sheet, x: float, words: str, look: Look) -> PixelBox:
    """Draw a box in the current row, and return its place."""
    width = width_of(words, bold=look.is_bold) + look.indent + 6
    box = sheet.inside(PixelBox(x, sheet.y + ROW_HEIGHT / 2, width, BOX_HEIGHT))
    sheet.shapes.append(rectangle(box, look.fill, look.ink, rx=2, stroke_dasharray=look.dashes))
    sheet.shapes.append(text((box.x + look.indent / 2, box.y), words, look.ink, bold=look.is_bold))
    sheet.obstacles.append(box)
    if look.has_disk:
        sheet.shapes.append(disk((box.x - width / 2 + 5.5, box.y), look.ink))
        sheet.key["written to disk"] = disk((2, 0))
    return box

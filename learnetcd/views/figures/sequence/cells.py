"""The box of a log entry, which has a green edge if its member knows that it is committed."""

from learnetcd.view_model.model import Frame
from learnetcd.views.figures.images.colors import COMMITTED, ENTRY_FILLS, WIRE
from learnetcd.views.figures.images.stage_layout import PixelBox
from learnetcd.views.figures.sequence.shapes import rectangle
from learnetcd.views.figures.sequence.sheet import Sheet
from learnetcd.views.figures.svg import Markup

ROW_HEIGHT = 12.5
CELL_HEIGHT = 10
SAMPLE = PixelBox(0, 0, 10, 7)
"""The size of a box in the key."""
KNOWN_COMMITTED = "the member knows that it is committed"
ONCE_KNOWN = "the member knows, or knew until a crash, that it is committed"


def draw_cell(box: PixelBox, fill: str, *, is_marked: bool) -> Markup:
    """Draw the box, without its text."""
    if is_marked:
        return rectangle(box, fill, COMMITTED, stroke_width=1.5)
    return rectangle(box, fill, WIRE)


def explain_commit_marks(sheet: Sheet, frame: Frame) -> None:
    """Add the marked box of an entry to the key."""
    has_forgotten = any(member.marked_index > member.commit_index for member in frame.members)
    meaning = ONCE_KNOWN if has_forgotten else KNOWN_COMMITTED
    sheet.key[meaning] = draw_cell(SAMPLE, ENTRY_FILLS["committed"], is_marked=True)

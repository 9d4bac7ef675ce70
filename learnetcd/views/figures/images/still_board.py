"""A board that belongs to no run, as an SVG image with its caption."""

from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.board import Board
from learnetcd.views.figures.images.caption import caption as draw_caption
from learnetcd.views.figures.images.stage_still import WIDE, draw_beat, image
from learnetcd.views.figures.svg import element

COLUMN_WIDTH = 78
HEAD_WIDTH = 150
NO_CLUSTER = Frame(0, 0, (), (), (), (), (), (), first_index=0, last_index=0, violation="")


def board_svg(board: Board, caption: str, column_width: int = COLUMN_WIDTH) -> str:
    """Give all columns one width, and then shrink the image, because a notebook would clip it."""
    frame = NO_CLUSTER
    beat = Beat(1, 0, "start", caption, "", "", "", (), 0, frame, frame, frame, (), board=board)
    shapes, layout = draw_beat(beat, max(WIDE, HEAD_WIDTH + column_width * len(board.columns)))
    below, height = draw_caption(caption, layout, 17, frame.marks)
    scale = WIDE / layout.width
    shrunk = element("g", shapes, below, transform=f"scale({scale:.3f})")
    return str(image(WIDE, round(height * scale), caption, shrunk))

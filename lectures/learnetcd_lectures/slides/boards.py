"""The boards of one scene, drawn at one size so that they stay put from slide to slide.

A slide is much wider than it is tall, so the boards get the low rows of a printed figure.
"""

from collections.abc import Sequence

from learnetcd.view_model.model import Beat
from learnetcd.views.figures.images.board_labels import fit_boards
from learnetcd.views.figures.images.board_layout import ON_PAPER, SvgBoardLayout, lay_out_boards
from learnetcd.views.figures.images.board_sprites import board_sprites
from learnetcd.views.figures.images.stage_still import assemble
from learnetcd.views.figures.svg import Markup

WIDTH = 600
"""Before a slide enlarges it. A board is wider if its text needs the room."""


def draw_boards(beats: Sequence[Beat], width: float = WIDTH) -> list[tuple[Markup, SvgBoardLayout]]:
    """Draw the board of each beat that has one."""
    with_board = [beat for beat in beats if beat.board]
    if not with_board:
        return []
    boards = fit_boards([beat.board for beat in beats if beat.board])
    layouts = lay_out_boards(boards, width, ON_PAPER)
    return [
        (assemble(board_sprites(board, layout, beat.after).values()), layout)
        for beat, board, layout in zip(with_board, boards, layouts, strict=True)
    ]

"""Boards in the terminal: what fits, what travels, and the key that shows Raft."""

from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.view_model.model.board import Board
from learnetcd_tui.painters.board import draw_board
from learnetcd_tui.theme import ASCII
from tests.samples.boards import LOST_UPDATE, SAMPLES, open_lost_update, texts_on, with_every_text
from tests.tui.screen_helpers import SMALL, new_app
from tests.tui.terminal_user import use

ROOMS = [(78, 16), (118, 31)]
"""The room for the picture at 80x24 and at 120x40."""


def drawn(
    board: Board, width: int, height: int, before: Board | None = None, progress: float = 1
) -> str:
    lines = draw_board(board, width, height, before, progress)
    assert len(lines) == height
    assert max(line.width for line in lines) <= width
    return "\n".join(line.text for line in lines)


@pytest.mark.parametrize("room", ROOMS)
@pytest.mark.parametrize("name", SAMPLES)
def test_every_text_and_every_arrow_is_visible(name: str, room: tuple[int, int]):
    board = SAMPLES[name]
    screen = drawn(board, *room)
    assert [text for text in texts_on(board) if text not in screen] == []
    assert sum(map(screen.count, "▲▼◀▶")) == len(board.arrows)
    assert screen.translate(ASCII).isascii()


@pytest.mark.parametrize("room", [(20, 7), (40, 9), *ROOMS])
@pytest.mark.parametrize("text", ["界" * 200, "\x1b[2J\n"])
def test_any_text_fits_any_board_size_without_escape_characters(text: str, room: tuple[int, int]):
    for board in [*SAMPLES.values(), Board("revision", (), ())]:
        assert "\x1b" not in drawn(with_every_text(board, text), *room)


def test_small_board_still_shows_the_warning_of_a_card():
    assert "stale since revision 3" in drawn(LOST_UPDATE, 78, 7)


def test_request_is_animated_before_its_value_appears():
    before = replace(LOST_UPDATE, tiles=LOST_UPDATE.tiles[:2], arrows=LOST_UPDATE.arrows[:2])
    screens = [drawn(LOST_UPDATE, 78, 16, before, progress) for progress in (0.3, 0.6, 1)]
    columns = [
        next(line.index("put web") for line in screen.splitlines() if "put web" in line)
        for screen in screens
    ]
    assert columns[0] < columns[1]
    assert [" a,c " in screen for screen in screens] == [False, False, True]


def test_tab_and_the_badge_show_raft_at_the_same_step(tmp_path: Path):
    async def scenario(user):
        await user.type("right", "right")
        store = user.screen
        step = user.app.state.view.beat.last
        assert "tab Cluster" in store
        assert "★ leader" not in store
        await user.type("tab")
        assert "tab Logs" in user.screen
        assert "★ leader" in user.screen
        assert user.app.state.view.beat.last == step
        await user.type("tab", "tab", "tab")
        assert user.screen == store
        await user.click("★○○")
        assert "★ leader" in user.screen

    use(new_app(open_lost_update(tmp_path).session.full()), scenario, SMALL)

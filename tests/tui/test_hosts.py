"""The TUI in an editor's panel, and in terminals that take F1 or promise only eight colors."""

import pytest

from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.terminal_app import TerminalApp
from tests.tui.screen_helpers import ELECTION, new_app
from tests.tui.terminal_user import screen_after, use

PANEL = (132, 12)


def tiny_app():
    return RunApplication(open_run(), animates=False)


@pytest.mark.parametrize(("app", "election"), [(new_app, ELECTION), (tiny_app, ["NNN"])])
def test_a_panel_shows_the_members_the_tally_or_the_logs_and_the_keys(app, election):
    async def scenario(user):
        await user.type("right")
        assert user.screen.count("follower") == 2
        for text in ("1 of 3", "times out, ", "→ next"):
            assert text in user.screen
        await user.type(*election)
        assert "★ leader" in user.screen
        assert user.screen.count("no-op ✓") == 3

        *_, offer = user.screen.splitlines()[0].split()
        await user.type(offer, "enter")
        assert "step forward or back" in user.screen

    use(app(), scenario, PANEL)


def test_the_tiny_edition_starts_with_its_members_in_a_narrow_panel():
    assert screen_after(tiny_app(), size=(80, 12)).count("follower") == 3


def test_the_outline_leaves_room_for_the_marked_line_in_a_narrow_panel():
    async def scenario(user):
        await user.type("NNN", "P", "enter")
        for _ in range(10):  # the last step has a long outline
            await user.type("e")
            assert "▶" in user.screen

    use(tiny_app(), scenario, (67, 11))


def test_the_pane_and_the_prompt_are_usable_in_a_narrow_panel():
    async def scenario(user):
        await user.type("right", "?")
        assert "Raft §5.2" in user.screen
        await user.type("escape", *ELECTION, "$", "put x 1", "enter", "get x", "enter")
        assert "$ put x 1\n OK\n $ get x\n x\n 1\n" in user.screen

    use(new_app(), scenario, (80, 12))


@pytest.mark.parametrize(
    ("variables", "colors"),
    [
        ({}, "256"),
        ({"TERM": "linux"}, "standard"),
        ({"COLORTERM": "truecolor"}, "truecolor"),
        ({"TEXTUAL_COLOR_SYSTEM": "standard"}, "standard"),
    ],
)
def test_an_xterm_gets_at_least_256_colors_unless_the_user_objects(variables, colors, monkeypatch):
    monkeypatch.delenv("COLORTERM", raising=False)
    for name, value in {"TERM": "xterm", **variables}.items():
        monkeypatch.setenv(name, value)
    assert TerminalApp().console.color_system == colors

"""The tiny edition's screen: its outline, its tour, and the way there."""

import re

import pytest
from textual.events import Resize
from textual.widget import Widget

from learnetcd.tiny_stepper.runs.rounds import TOGETHER
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.code import CodeLine, CodeView
from learnetcd.views.controller.run_controller import RunController
from learnetcd.views.controller.run_menu import RunMenu
from learnetcd.views.pages.menu import Menu
from learnetcd.views.pages.places import TINY_EDITION
from learnetcd_tui.app.run_application import RunApplication
from learnetcd_tui.saved_state import Preferences
from learnetcd_tui.tabs.code import draw_code
from learnetcd_tui.tabs.pane import DetailsPane
from tests.support.paths import ROOT
from tests.tui.screen_helpers import ELECTION, SMALL, new_app
from tests.tui.terminal_user import screen_after, use

WAKES = "execute() wakes the client handler"


def test_a_small_screen_shows_the_cluster_with_the_decisive_line():
    async def scenario(user):
        await user.type("right", ".", "??")
        for text in ("vote? ─", "counts votes", "up_to_date = ", "(0, 0) >= (0, 0) is True"):
            assert text in user.screen
        await user.type("NNNP", "enter", "N")
        await user.click("execute() wakes")
        for text in ("★ leader", "x=1 ✓", f"[{WAKES}]", "← wakes the client handler"):
            assert text in user.screen
        await user.type("k", "e")
        assert "[waits in run()]" in user.screen
        await user.type("left")
        assert f"[{WAKES}]" in user.screen

    use(RunApplication(open_run(), animates=False), scenario, SMALL)


def test_the_diagram_has_no_message_before_its_call_and_the_handler_keeps_a_row():
    async def scenario(user):
        await user.type("NNNNP", "enter", "eeeee")
        assert "os.fsync" in user.screen
        assert "client handler  waits in submit()" in user.screen
        assert not user.app.state.history.diagram(5).pending
        await user.type("e")
        assert user.app.state.history.diagram(5).pending

    use(RunApplication(open_run(), animates=False), scenario, SMALL)


@pytest.mark.parametrize("is_tiny", [True, False])
def test_j_gives_the_code_the_whole_height_of_a_small_screen(is_tiny):
    async def scenario(user):
        await user.type("right", "right", "right", "??", "j")
        assert "term 1 " not in user.screen
        assert user.app.pane.widget.size.height >= 19
        await user.type("j")
        assert "term 1 " in user.screen

    use(RunApplication(open_run(), animates=False) if is_tiny else new_app(), scenario, SMALL)


@pytest.mark.parametrize("term", ["task", "await", "nursery", "channel", "fsync"])
def test_the_menus_of_both_editions_define_the_terms_of_the_trio_code(term):
    for menu in (Menu(new_app().controller), RunMenu(RunController(open_run()))):
        assert any(item.text.startswith(f"define {term}: ") for item in menu.find(term))
        assert menu.find(f"what is {term}?")[0].text.startswith(f"define {term}: ")


def test_a_tour_that_was_closed_in_one_edition_is_over_in_both(tmp_path):
    def new_tiny_app():
        preferences = Preferences(tmp_path / "tui.json")
        return RunApplication(open_run(), animates=False, preferences=preferences)

    assert "Tour 1/6" in screen_after(new_tiny_app(), "e", "escape", size=SMALL)
    screen_after(new_tiny_app(), "escape", size=SMALL)
    full = new_app(is_new=True, preferences=Preferences(tmp_path / "tui.json"))
    assert not full.player.tour.is_on
    assert not new_tiny_app().player.tour.is_on


@pytest.mark.parametrize("is_tiny", [True, False])
def test_only_a_wide_window_has_why_above_code_until_it_is_closed_there(is_tiny):
    async def resize(user, width, height):
        await user.pilot.resize_terminal(width, height)
        await user.wait()

    async def scenario(user):
        await user.type("right")
        assert "Why" not in user.screen
        await user.type("?", "escape")
        await resize(user, 160, 45)
        for keys in ([], ["k", "escape"]):
            await user.type(*keys)
            assert user.screen.index("? Why") < user.screen.index("─ Code · ")
        await user.type("escape")
        await resize(user, 180, 50)
        assert "Why" not in user.screen

    use(RunApplication(open_run(), animates=False) if is_tiny else new_app(), scenario, SMALL)


@pytest.mark.parametrize("is_tiny", [True, False])
def test_the_divider_stays_and_the_title_says_whether_a_step_is_repeated(is_tiny):
    async def scenario(user):
        places = set()
        for _ in range(3):
            await user.type("right")
            rows = user.screen.splitlines()
            (place,) = (y for y, row in enumerate(rows) if "─ Code · " in row)
            places.add(place)
            assert (", repeated in tiny/raft.py" in rows[place]) != is_tiny
        assert len(places) == 1
        assert "✓ 2 of 3 votes are a majority" in user.screen

    use(RunApplication(open_run(), animates=False) if is_tiny else new_app(), scenario, (160, 45))


def test_the_menu_cuts_and_restores_the_power_of_all_members():
    async def scenario(user):
        for keys, running in [("/power outage", 0), ("/restore the power", 3), ("z", 0), ("z", 3)]:
            await user.type(keys, *(["enter"] if keys != "z" else []))
            assert sum(member.up for member in user.app.state.frame.members) == running

    use(RunApplication(open_run(), animates=False), scenario, SMALL)


@pytest.mark.parametrize("animates", [True, False])
def test_a_power_outage_is_one_round(animates):
    async def scenario(user):
        for command, kind in [("/power", "crash"), ("/restore the power", "restart")]:
            await user.type(command, "enter")
            assert user.app.state.view.beat.caption == TOGETHER[kind].format(who="S1, S2 and S3")
            assert "Several things" not in user.screen
        await user.type("left")
        assert not any(member.up for member in user.app.state.view.beat.after.members)

    use(RunApplication(open_run(), animates=animates), scenario, SMALL)


@pytest.mark.parametrize("query", ["tiny", "trio", "wal code", "handler", "tasks"])
def test_the_menu_offers_the_tiny_edition_first(query):
    assert Menu(new_app().controller, extra=[TINY_EDITION]).find(query)[0] is TINY_EDITION


@pytest.mark.parametrize("gets_resize_events", [True, False])  # a busy machine loses the first
def test_a_short_pane_leaves_the_rest_to_the_picture(gets_resize_events, monkeypatch):
    def is_enabled(pane, message):
        is_lost = isinstance(message, Resize) and not gets_resize_events
        return not is_lost and Widget.check_message_enabled(pane, message)

    monkeypatch.setattr(DetailsPane, "check_message_enabled", is_enabled)
    screen = screen_after(new_app(), *ELECTION, "k", size=SMALL)
    for text in ("ack 1", "no-op ✓", "no keys"):
        assert text in screen


@pytest.mark.parametrize("width", [40, 78])
def test_wrapped_code_fits_and_loses_nothing(width):
    source = (ROOT / "learnetcd/tiny/member.py").read_text("utf-8").splitlines()
    for text in [*source, f"name = '{'鍵' * 90}'"]:
        code = CodeView("S1", "member.py", (), "run", (CodeLine(0, text),))
        rows = draw_code(code, width).lines
        assert max(row.width for row in rows) <= width
        assert "".join(row.text for row in rows).replace(" ", "") == text.replace(" ", "")


def screen_of(seed, keys, size=(120, 40)):
    """The screen after keys that are separated by spaces. `→3` takes three steps, not rounds."""
    run = open_run(seed=seed)

    async def scenario(user):
        for key in keys.split():
            if key.startswith("→"):
                for _ in range(int(key[1:])):
                    user.app.player.move(run.next)
                user.app.redraw()
                await user.wait()
            else:
                await user.type(key)
        return user.screen

    app = RunApplication(run, animates=False)
    app.pane.open("code")
    return use(app, scenario, size)


def test_an_entry_that_is_committed_before_it_is_saved_has_both_marks():
    screen = screen_of(1154, "→16 3T...C 1|23 enter →7 H →1 1P x=1 enter →2 eeee")
    assert "learns ✓ no-op" in screen
    assert "(no-op)✓" in screen


def test_without_a_diagram_a_commit_shows_the_acknowledgment_that_caused_it():
    keys = "→15 3K →5 1K →2 C 2|13 enter →5 3U →9 H →4 3P name=bob enter →5"
    screen = screen_of(43, keys, SMALL)
    assert re.search("S3 ★ .* ack no-op from S2", screen)


def test_several_entries_that_end_in_a_read_are_named_by_its_index():
    screen = screen_of(1, "→9 2P name=bob enter →8 2T →10 1K →11 G name enter →7 " + "e" * 13)
    assert "learns ✓ up to entry 4" in screen
    assert "The client handler sends its response" in screen

"""Keys and clicks on the real screen; what each act does is held by `test_actions`."""

import asyncio
from dataclasses import replace
from pathlib import Path

import pytest
from sample_views import cut_leader_picture, five_members
from screen_helpers import CHARACTERS, NAMED_KEYS, play, screen_text, still_app
from textual.events import Key, Paste

from learnetcd.controller.controller import ACTIONS, Controller
from learnetcd.controller.keys import KEYS
from learnetcd.controller.lists import LISTS
from learnetcd.session.session import Session
from learnetcd.simulator.language.library import scene_names
from learnetcd_tui.app import Application
from learnetcd_tui.app.commands import PANE_ACTIONS, Commands
from learnetcd_tui.contents import CONTENTS
from learnetcd_tui.pane import Pane
from tests.waiting import eventually


def keys_of(script: str) -> list[str]:
    """`C "1|23" enter` as Textual names the keys; what stands in quotes is typed."""
    keys: list[str] = []
    for word in script.split():
        keys += (
            [NAMED_KEYS.get(c, c) for c in word.strip('"')]
            if word.startswith('"')
            else [NAMED_KEYS.get(word, word)]
        )
    return keys


def press_keys(app: Application, script: str, size: tuple[int, int] = (80, 24)) -> str:
    """Press the keys, and give back the screen."""
    return play(app, *keys_of(script), size=size)


def new_app() -> Application:
    """An application in front of a new cluster."""
    return Application(Controller(Session.open(api="v3")))


# --- the table of keys ---------------------------------------------------------------------------


def test_every_key_has_an_action():
    app_actions = {name.removeprefix("do_") for name in dir(Commands) if name[:3] == "do_"}
    known = {*ACTIONS, *LISTS, *PANE_ACTIONS, *app_actions, "show", ""}
    assert {key.action for key in KEYS} - known == set()
    panes = {name for key in KEYS if key.action == "show" for name in key.argument.split()}
    assert panes <= set(CONTENTS)


def test_no_key_has_two_actions():
    names = [name for key in KEYS for name in key.keys.split(",")]
    assert len(names) == len(set(names))


def test_help_lists_every_key():
    text = press_keys(new_app(), "f1 enter", size=(120, 60))
    for key in KEYS:
        assert key.label in text or key.argument


def test_the_menu_offers_the_actions():
    assert "crash the follower S1" in press_keys(new_app(), 'ctrl+p "crash"', size=(120, 40))


# --- going on ------------------------------------------------------------------------------------


def test_the_screen_at_the_start_shows_timers_and_what_to_press():
    screen = press_keys(new_app(), "")
    assert screen.count("fires in") == 3
    assert "Press n" in screen
    assert "paused" in screen
    assert "safe 20/20" in screen


def test_three_keys_lead_to_the_first_leader_on_the_screen():
    assert "L ◆" in press_keys(new_app(), "n n n")


def test_page_keys_of_a_clicker_step_and_step_back():
    app = new_app()
    press_keys(app, "pagedown pagedown pageup")
    assert app.controller.session.view().length > app.controller.session.view().step > 0


def test_arrow_keys_select_the_next_event():
    app = new_app()
    assert "▸ S1 election timer" in press_keys(app, "down")
    first, second = new_app(), new_app()
    press_keys(first, "enter")
    press_keys(second, "down enter")
    assert first.controller.session.state_lines() != second.controller.session.state_lines()


def test_the_cluster_runs_by_itself_and_pauses():
    async def scenario() -> tuple[int, int]:
        app = new_app()
        app.controller.pace.level = 13
        async with app.run_test(size=(80, 24)) as pilot:
            await pilot.press("space")
            assert "as fast as possible" in screen_text(app)
            await eventually(lambda: app.controller.session.view().step > 20)
            assert "RUNNING" in screen_text(app)
            await pilot.press("space")
            step = app.controller.session.view().step
            app.on_frame()
            await pilot.pause()
            return step, app.controller.session.view().step

    before, after = asyncio.run(scenario())
    assert before == after > 20


def test_the_first_election_begins_within_a_second_and_is_seen_slowly():
    controller = Controller(Session.open())
    controller.do("run")
    frames = [controller.pass_time(0.05) or controller.session.view() for _ in range(60)]
    first = next(n for n, view in enumerate(frames) if view.packets)
    assert first <= 21
    assert sum(1 for view in frames if view.packets) >= 10


def test_the_speed_is_shown_in_milliseconds_per_second():
    assert "1 s = 100 ms" in press_keys(new_app(), "+")
    assert "1 s = 20 ms" in press_keys(new_app(), "-")


# --- prompts, lists, screens ---------------------------------------------------------------------


def test_typed_ahead_keys_are_processed_in_order():
    async def scenario() -> None:
        app = new_app()
        async with app.run_test(size=(80, 24)) as pilot:
            for key in keys_of(
                'S "cup" backspace "t" enter C "1|3" backspace "23" enter f1 escape n'
            ):
                app.post_message(Key(key, CHARACTERS.get(key, key if len(key) == 1 else None)))
            await pilot.pause()
            view = app.controller.session.view()
            assert (view.scene, view.walls) == ("cut-leader", "1|23")
            assert app.controller.session.narration(view.step, view.step)
            assert app.ui.overlay is None

    asyncio.run(scenario())


def test_a_cut_is_typed_and_drawn_as_a_wall():
    assert "cut 1|23 ═" in press_keys(new_app(), 'C "1|23" enter')


def test_a_one_way_cut_is_named_by_its_link():
    assert "S1⇏S3" in press_keys(new_app(), 'C "1>3" enter')


def test_the_prompt_shows_example_input():
    assert "1|23, or one way: 1>3" in press_keys(new_app(), "C")


@pytest.mark.parametrize("key", ["S", "B", "u", "f1", "ctrl+p", "G", "w"])
def test_escape_closes_an_overlay_and_restores_the_keys(key: str):
    app = new_app()
    assert "F1 all keys" in press_keys(app, f"{key} escape n")
    assert app.controller.session.view().step > 0
    assert not app.controller.session.view().clients


def test_a_scene_is_selected_by_a_few_letters():
    assert "cut-leader" in press_keys(new_app(), 'S "cut" enter')


def test_a_disabled_rule_is_shown_on_the_screen():
    assert "off: vote-memory" in press_keys(new_app(), 'O "vote-m" enter')


def test_a_condition_is_typed_or_taken_from_the_examples():
    assert "true at" in press_keys(new_app(), 'u "leader" enter', size=(120, 40))
    assert "true at" in press_keys(new_app(), "u enter", size=(120, 40))


def test_branches_are_compared_with_the_first_difference_marked():
    screen = press_keys(new_app(), 'n n home 1 T B "m" enter', size=(120, 40))
    assert "first differ at step 1" in screen
    assert "≠" in screen
    app = new_app()
    press_keys(app, 'n home 1 T B "m" enter enter')
    assert app.controller.session.view().branch == "main"


def test_a_list_filter_matches_words_in_any_order():
    screen = press_keys(new_app(), 'S "cut" space "leader"')
    assert "cut-leader" in screen
    assert "first-leader" not in screen
    assert f"Scenes ({len(scene_names())})" in press_keys(new_app(), 'S "cut" ctrl+u')
    assert press_keys(new_app(), 'S "cup" backspace "t"') == press_keys(new_app(), 'S "cut"')


def test_enter_in_a_list_without_a_row_picks_nothing():
    app = new_app()
    assert "No matches." in press_keys(app, 'S "nonsense" enter')
    assert app.controller.session.view().scene == ""


def test_a_list_scrolls_to_its_highlighted_row():
    assert "▸ alone" in press_keys(new_app(), "S up")
    assert "▸" in press_keys(new_app(), "S end")
    assert "more line" not in press_keys(new_app(), "S end")
    assert press_keys(new_app(), "S pagedown down pageup up") == press_keys(new_app(), "S")
    assert press_keys(new_app(), "S down left tab") == press_keys(new_app(), "S down")


def test_the_menu_presses_the_key_that_is_picked():
    app = new_app()
    assert "Raft profiles (8)" in press_keys(app, 'ctrl+p "switch" space "prof" enter')
    app = new_app()
    press_keys(app, 'ctrl+p "effect" enter')
    assert app.controller.session.view().step == 1
    assert "put at the selected member: x=1" in press_keys(
        new_app(), "ctrl+p P enter", size=(120, 40)
    )


def test_the_key_help_fits_one_screen_of_120_by_40():
    screen = press_keys(new_app(), "f1 enter", size=(120, 40))
    assert "more line" not in screen
    assert "quit" in screen
    small = press_keys(new_app(), "f1 enter")
    assert "↓" in small
    assert press_keys(new_app(), "f1 enter " + "pagedown " * 9).count("Timeline:") == 1
    assert press_keys(new_app(), "f1 enter " + "pagedown " * 9 + "pageup " * 9) == small


def test_pasted_text_goes_to_the_open_prompt_and_is_otherwise_ignored():
    async def scenario() -> None:
        app = new_app()
        async with app.run_test(size=(80, 24)) as pilot:
            for keys in ("S", "P"):
                await pilot.press(keys)
                app.post_message(Paste("cut\nq leader"))
                await pilot.pause()
                assert "cut q leader▏" in screen_text(app)
                await pilot.press("escape")
            app.post_message(Paste("nn"))
            await pilot.pause()
            assert app.controller.session.view().step == 0

    asyncio.run(scenario())


def test_ctrl_c_quits_from_a_list_and_from_a_prompt():
    for opens in ("S", "f1", "P"):
        app = new_app()
        press_keys(app, f"{opens} ctrl+c")
        assert app.return_code == 0
    assert "save this run?" in press_keys(new_app(), "n S ctrl+q")


def test_a_list_survives_a_terminal_that_becomes_too_small():
    async def scenario() -> None:
        app = new_app()
        async with app.run_test(size=(80, 24)) as pilot:
            await pilot.press("F")
            await pilot.resize_terminal(40, 10)
            await pilot.pause()
            assert "learnetcd needs" in screen_text(app)
            await pilot.resize_terminal(60, 16)
            await pilot.pause()
            assert "Raft profiles (8)" in screen_text(app)

    asyncio.run(scenario())


def test_a_branch_is_compared_with_another_one_never_with_itself():
    other = "Enter switches to main"
    assert other in press_keys(new_app(), "n home 1 T B enter")
    assert "You are on campaign at 0." in press_keys(new_app(), "n home 1 T B down enter")
    assert "You are on main." in press_keys(new_app(), "B enter")


# --- panes and mouse -----------------------------------------------------------------------------


def test_why_brings_its_pane_to_the_front_and_escape_sends_it_back():
    assert "▸WHY" in press_keys(new_app(), "n ?")
    assert "▸NEXT" in press_keys(new_app(), "n ? escape")


def test_the_invariants_are_shown_and_hidden_by_one_key():
    assert "election safety" in press_keys(new_app(), "!")
    assert "▸NEXT" in press_keys(new_app(), "! !")


def test_tab_goes_through_all_panes_and_back():
    there, back = new_app(), new_app()
    press_keys(there, "tab tab", size=(120, 40))
    assert there.ui.focus_state.focus == "explain"
    press_keys(back, "tab tab shift+tab shift+tab", size=(120, 40))
    assert back.ui.focus_state.focus == "next"


def test_arrows_select_an_entry_and_why_explains_it():
    app = Application(Controller(Session.open("cut-leader", api="scene")))
    screen = press_keys(app, "j m right ?")
    assert app.controller.selected is not None
    assert (app.controller.selected.kind, app.controller.selected.index) == ("entry", 1)
    assert "x=1" in screen.split("WHY")[1]


def test_the_logs_scroll_to_the_selected_entry():
    picture = replace(cut_leader_picture(), view=five_members(1000))
    assert "k1000=0" in press_keys(still_app(picture), "j m")
    screen = press_keys(still_app(picture), "j m " + "left " * 8)
    assert "k993=3" in screen
    assert "k1000=0" not in screen


def test_a_click_selects_a_member_a_message_a_step_and_a_key():
    async def scenario() -> None:
        app = new_app()
        async with app.run_test(size=(120, 40)) as pilot:
            await pilot.click("#members", offset=(1, 5))
            assert app.controller.member == 2
            await pilot.press("T")
            await pilot.click("#flight", offset=(10, 1))
            assert app.controller.selected is not None
            assert app.controller.selected.kind == "message"
            await pilot.click("#timeline", offset=(2, 0))
            assert app.controller.session.view().step == 0
            await pilot.click("#footer", offset=(1, 0))
            assert app.controller.session.view().step > 0

    asyncio.run(scenario())


def test_a_click_picks_a_row_and_the_wheel_moves_the_highlight():
    async def scenario() -> None:
        app = new_app()
        async with app.run_test(size=(80, 24)) as pilot:
            await pilot.press("F")
            line = next(y for y, row in enumerate(screen_text(app).split("\n")) if "3.5" in row)
            await pilot.click("#over", offset=(2, line))
            assert app.ui.overlay is not None  # beside the frame is nothing to pick
            await pilot.click("#over", offset=(20, line))
            assert app.controller.session.view().profile == "etcd-3.5"
            assert app.ui.overlay is None
            await pilot.press("F")
            app.on_pane_scrolled(Pane.Scrolled(app.pane_screen.panes[-1], 1))
            await pilot.pause()
            assert "▸      etcd-3.3" in screen_text(app)
            line = next(y for y, row in enumerate(screen_text(app).split("\n")) if "Esc" in row)
            await pilot.click("#over", offset=(10, line))
            assert app.ui.overlay is None
            await pilot.click("#footer", offset=(1, 0))
            assert app.controller.session.view().step > 0

    asyncio.run(scenario())


# --- leaving -------------------------------------------------------------------------------------


def test_an_untouched_run_quits_without_a_prompt():
    app = new_app()
    press_keys(app, "q")
    assert app.return_code == 0


def test_an_unsaved_run_is_offered_to_be_saved(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.chdir(tmp_path)
    app = new_app()
    assert "save this run?" in press_keys(app, "n q")
    assert app.return_code is None
    app = new_app()
    press_keys(app, 'n q "kept" enter')
    assert app.return_code == 0
    assert (tmp_path / "kept").exists()


def test_a_second_ctrl_c_quits_and_saves_the_run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    app = new_app()
    press_keys(app, "n ctrl+c ctrl+c")
    assert app.return_code == 0
    assert app.recovery_file is not None
    assert app.recovery_file.is_file()


# --- what a small screen has room for -------------------------------------------------------------


def test_a_granted_vote_is_visible_on_a_small_screen():
    screen = press_keys(Application(Controller(Session.open("first-leader", api="scene"))), "n .")
    assert "* S1 votes for S2 in term 1" in screen
    assert "it has not" in screen


def test_long_claims_and_error_messages_are_not_truncated():
    screen = press_keys(Application(Controller(Session.open("cut-leader", api="scene"))), "")
    assert "its new entries are later discarded." in " ".join(screen.split())
    screen = press_keys(new_app(), 'Z "foo" enter')
    assert "watch, weather." in " ".join(screen.split())
    assert "F1 all keys" in press_keys(new_app(), 'Z "foo" enter 1')


def test_why_explains_the_latest_request():
    screen = press_keys(
        Application(Controller(Session.open("cut-leader", api="scene"))), '1 G "x" enter ?'
    )
    assert "Request c2 to S1 (get x) is still pending." in screen


def test_long_choices_are_truncated_consistently():
    screen = press_keys(
        Application(Controller(Session.open("cut-leader", api="scene"))),
        'C "1|23" enter P "x=A" enter',
    )
    assert "drop S1→S2 heartbeat " in screen
    assert "drop S1→S2 AppendEntr" in screen
    assert ": cut" not in screen


def test_the_header_summarizes_several_violations():
    controller = Controller(Session.open("fig8", api="scene"))
    controller.do("play")
    screen = press_keys(Application(controller), "end")
    assert "off: own-term   VIOLATED: store consistency and 3 more" in screen


def test_the_invariants_pane_scrolls_to_the_last_one():
    top, bottom = press_keys(new_app(), "!"), press_keys(new_app(), "! " + "down " * 60)
    for phrase in ("All 20 have held after every step.", "more lines"):
        assert phrase in top
        assert phrase not in bottom
    assert "watch completeness" in bottom


def test_scenes_are_grouped_and_searchable_by_topic():
    screen = press_keys(new_app(), "S")
    assert f"Scenes ({len(scene_names())})" in screen
    assert "│  elections " in screen
    assert "fast-clock" in press_keys(new_app(), 'S "clocks"')
    assert press_keys(new_app(), "S pagedown pagedown") != press_keys(new_app(), "S")
    assert "A single member" in press_keys(new_app(), "S enter")


def test_a_partition_is_visible_even_when_rows_are_crowded():
    seven = Application(Controller(Session.open(members=7)))
    screen = press_keys(seven, 'C "1|23" enter')
    assert " cut 1|23 " in screen.splitlines()[1]
    assert "═" not in screen
    small = press_keys(Application(Controller(Session.open())), 'C "1>3" enter', size=(60, 16))
    assert " cut 1>3 " in small.splitlines()[1]
    tall = press_keys(
        Application(Controller(Session.open(members=7))), 'C "1|23" enter', size=(120, 60)
    )
    assert tall.count("═ cut 1|23 ═") == 1


def test_the_help_shows_the_argument_syntax():
    assert "partition the network (1|23, or one way: 1>3)" in press_keys(
        new_app(), "f1 enter", size=(120, 60)
    )


def test_a_message_opens_to_its_cause_and_its_fields():
    screen = press_keys(
        Application(Controller(Session.open("fig8", api="scene"))), "1 T j f down ?"
    )
    assert "sender: S1" in screen
    assert "receiver: S2" in screen
    assert "last_term: 0" in screen
    assert "S1 becomes a candidate" in screen
    assert "picks a new" not in screen


def test_why_marks_the_misconception_about_a_local_read():
    app = Application(Controller(Session.open("cut-leader", api="scene")))
    screen = press_keys(app, 'G x space "serializable" enter j w ?', size=(120, 40))
    assert "~ every member returns" in screen.split("WHY")[1]

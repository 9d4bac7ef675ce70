"""Keys and clicks on the screen. `test_actions` checks what each action does to a cluster."""

import random

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import ACTIONS, NEW_BRANCH, Controller
from learnetcd.views.controller.keys import KEYS
from learnetcd.views.controller.lists import LISTS
from learnetcd_tui.app.commands import Commands
from learnetcd_tui.app.stage_app import COMMON_KEYS
from learnetcd_tui.players.session_player import SessionPlayer
from tests.stepping.stage.beat_lookup import latest_beat
from tests.support.waiting import eventually
from tests.tui.screen_helpers import ELECTION, SMALL, new_app, scene_app
from tests.tui.terminal_user import screen_after, use


def footer(user):
    return user.screen.splitlines()[-1]


def test_every_key_has_exactly_one_action():
    methods = {name.removeprefix("do_") for name in dir(Commands) if name.startswith("do_")}
    names = [name for key in KEYS for name in key.keys.split(",")]
    assert len(names) == len(set(names))
    for key in KEYS:
        is_handled = set(key.keys.split(",")) <= set(COMMON_KEYS) or key.action == "show"
        assert is_handled or key.action in {*ACTIONS, *LISTS, *methods}, key


def test_the_brackets_go_to_the_marks_of_the_timeline():
    async def scenario(user):
        stage = user.app.controller.stage
        marks = [number for number, stop in enumerate(stage.view().stops) if number and stop.label]
        for key, number in ("]", marks[0]), ("]", marks[1]), ("[", marks[0]):
            await user.type(key)
            assert stage.view().number == number

    use(scene_app("cut-leader"), scenario)


def test_a_burst_of_keys_is_neither_lost_nor_misrouted():
    app = new_app()
    burst = ("S", "cup", "backspace", "t-l", "enter", "C", "1|3", "backspace", "23", "enter")
    burst += ("f1", "escape", "P", "K=1", "enter", "$", "put y K", "enter", "escape")
    screen_after(app, *burst, "j", "j", "escape", "2", "K")
    view = app.controller.session.view()
    assert (view.scene, view.walls) == ("cut-leader", "1|23")
    requests = " ".join(client.text for client in view.clients)
    assert "put K=1" in requests
    assert "put y=K" in requests
    assert [member.alive for member in view.members] == [True, False, True]


def test_pasted_text_goes_to_the_open_field_and_is_otherwise_ignored():
    async def scenario(user):
        await user.paste("nn")
        assert user.app.controller.session.view().step == 0
        await user.type(*ELECTION, "P")
        await user.paste("q=[b]K")
        await user.type("enter")
        assert "put q=[b]K" in user.screen

    use(new_app(), scenario)


def test_escape_closes_any_dialog_or_question_and_restores_the_keys():
    async def scenario(user):
        view = user.app.controller.session.view
        for key in ("S", "B", "u", "f1", "ctrl+p", "G", "w", "J", "g", "$"):
            step = view().step
            await user.type(key, "escape", ".")
            assert view().step > step, key
            assert "q quit" in footer(user)
        assert not view().clients

    use(new_app(), scenario, SMALL)


def test_the_arrows_step_from_the_pane_but_move_the_cursor_in_a_field():
    async def scenario(user):
        await user.type(*ELECTION, "d", "j", "left")
        assert user.app.pane.has_focus
        assert user.app.state.view.number == 5
        await user.type("j", "P", "y=1", "left", "2", "enter")
        assert "put y=21" in user.screen

    use(new_app(), scenario)


def test_a_clicker_steps_forward_and_back():
    app = new_app()
    screen_after(app, "pagedown", "pagedown", "pageup")
    assert app.state.view.number == 1


def test_the_footer_follows_the_situation():
    async def scenario(user):
        await user.type(*ELECTION)
        assert "K crash S2" in footer(user)
        await user.type("K")
        assert "U restart S2" in footer(user)
        await user.type("u")
        assert "Run until" in user.screen
        await user.type("escape")
        assert "To restart S2, press Shift-U." in user.screen
        await user.type("p")
        assert "To put, press Shift-P." in user.screen
        await user.type("U", "c", "enter")  # the help has no `c`
        assert "H heal" in footer(user)
        await user.type("h")
        assert "To heal, press Shift-H." in user.screen
        assert "Esc close" in footer(user)
        await user.type("escape", "H", "1", "T", "up")
        assert "Enter deliver  X drop  L hold" in footer(user)

    use(new_app(), scenario, SMALL)


@pytest.mark.parametrize(("fault", "repair"), [("K", "U restart S2"), ("C\r", "H heal")])
def test_the_footer_offers_the_repair_in_every_picture(fault, repair):
    async def scenario(user):
        await user.type(*ELECTION, "P\r", fault)
        for _ in range(4):
            await user.type("tab")
            explanation = "? code" if "[Inside]" in user.screen else "? why"
            assert all(hint in footer(user) for hint in (repair, " tab ", explanation))

    use(new_app(), scenario, SMALL)


def test_a_selected_message_is_delivered_held_dropped_or_explained():
    async def scenario(user):
        await user.type("right", "up", "L")
        assert "‖" in user.screen
        await user.type("L", "?")
        assert "It says that S2's log is empty." in user.screen
        await user.type("enter")
        assert "S3 votes for S2" in user.screen
        await user.type("escape", "up", "up", "X")
        assert "is lost" in user.screen

    use(new_app(), scenario)


def test_the_mouse_acts_on_members_messages_entries_walls_and_the_footer():
    async def scenario(user):
        await user.click("next")
        await user.click("vote?")
        await user.click("drop")
        assert "is lost" in user.screen
        await user.type(*ELECTION)
        await user.click("no-op ✓")
        assert "no-op is committed on S3" in user.screen
        await user.type("escape")
        await user.click(" S1 ─")
        await user.click("crash")
        assert "✕ crashed" in user.screen
        await user.type("C", "3|12", "enter")
        await user.click("╏")
        assert (2, 3) not in user.app.controller.session.view().cuts

    use(new_app(), scenario)


def test_why_explains_the_beat_a_member_a_read_and_a_rejected_command():
    async def scenario(user):
        await user.type("right", "right", "right", "?")
        assert "Raft §5.2" in user.screen
        await user.type("2")
        assert "S2 is the leader" in user.screen
        await user.type("right")
        assert "S2 is the leader" not in user.screen
        await user.type("right", "right", "R", "x", "enter")
        assert user.app.controller.explanation.title[:20] in user.screen
        await user.type("escape", "escape", "/", "restart S1", "enter", "?")
        assert "Nothing happened. S1" in user.screen
        assert not user.app.pane.tab

    use(new_app(), scenario)


def test_a_long_error_message_is_not_truncated():
    app = new_app()
    screen = screen_after(app, "Z", "foo", "enter", size=SMALL)
    assert len(app.controller.notice) > 160
    assert app.controller.notice in " ".join(screen.split())


def test_an_action_after_a_rewind_announces_the_new_branch():
    async def scenario(user):
        await user.type(*ELECTION, "K")
        assert NEW_BRANCH not in user.screen
        await user.type("left", "left", "K")
        assert NEW_BRANCH in user.screen

    use(new_app(), scenario)


def test_closing_a_members_tab_lets_the_keys_act_on_the_leader_again():
    assert "S2 crashes" in screen_after(new_app(), *ELECTION, "d", "1", "right", "escape", "K")


def test_saving_says_what_the_recording_leaves_out(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    app = new_app()
    screen_after(app, "right", "right", "left", "K", "right", "left", "w", "enter")
    step = app.controller.session.view().step
    assert f"only this branch. It opens at its end; `--step {step}`" in app.controller.notice


def test_a_new_cluster_forgets_the_selected_member():
    screen = screen_after(new_app(), "3", "0", "3", "enter", "right", "right", "right", "C")
    assert "Enter to isolate S2" in screen


@pytest.mark.parametrize("seed", range(3))
def test_the_obvious_keys_work_in_any_order(seed):
    keys = [*["right"] * 6, "left", "down", "enter", "escape", "home", "tab"]
    keys += "PKUCHTXIzn.,12?jkdbhi!"

    async def scenario(user):
        rng = random.Random(seed)
        for _ in range(10):
            await user.type(*(key + "\r" if key in "PC" else key for key in rng.choices(keys, k=6)))
            assert user.app.state.view.beat.last == user.app.controller.session.view().step

    use(new_app(Session.open(members=3 + 2 * seed)), scenario, SMALL)


# --- time ----------------------------------------------------------------------------------------


def test_a_key_cuts_an_animation_short():
    app = new_app(animates=True)
    app.player.tick = lambda seconds: False
    screen = screen_after(app, "right", "right", "right", "escape")
    assert latest_beat(app.controller.stage, "elected", 2).caption in screen


def test_play_stops_at_the_end_of_a_scene(monkeypatch):
    monkeypatch.setattr("learnetcd_tui.players.player.READING_S", 0)

    async def scenario(user):
        await user.type("+++", "space")
        await eventually(lambda: "End of the scene" in user.screen)
        assert not user.app.player.is_playing

    use(scene_app("first-leader"), scenario)


def test_a_long_command_from_the_menu_replays_its_main_beats():
    session = Session(new_cluster())
    player = SessionPlayer(Controller(session))
    player.run_command("run 4000 ms")
    kinds = [player.state().view.beat.kind]
    while player.tick(60):
        kinds.append(player.state().view.beat.kind)
    assert kinds.index("timeout") < kinds.index("elected")
    assert player.state().view.beat.last == session.view().step
    assert "←" in player.notice


def test_a_member_that_stops_during_a_typed_command_is_reported():
    player = SessionPlayer(Controller(Session(new_cluster())))
    for line in ("elect S1", "settle", "disk S3 full", "etcdctl put d 1"):
        player.run_line(line)
    assert "S3 stops" in player.notice


def test_the_hint_says_for_two_beats_that_a_run_has_left_its_scene():
    player = SessionPlayer(Controller(Stage.open("v3-lock-lost", api="scene").session))
    player.next()
    player.run_line("put file me")
    hints = []
    for _ in range(3):
        hints.append("has left the scene" in player.state().hint)
        player.next()
    assert hints == [True, True, False]
    player.controller.do("play")
    assert not player.state().view.has_left_scene


@pytest.mark.parametrize("presses", [3, 4, 5, 6, 7])
def test_the_first_write_commits_while_the_third_acknowledgment_is_on_its_way(presses):
    stage = Stage(Session(new_cluster()))
    for _ in range(presses):
        stage.next()
    stage.session.act("put S2 x=1")
    beats = [stage.next().beat for _ in range(7)]
    commit = [beat for beat in beats if beat.kind == "commit"][-1]
    (meter,) = commit.after.meters
    assert (meter.index, meter.yes, meter.reached) == (2, (2, 1), True)
    assert [one.sender for one in commit.after.messages if one.kind == "ack"] == [3]


# --- leaving -------------------------------------------------------------------------------------


@pytest.mark.parametrize("keys", [["q"], ["S", "ctrl+c"], ["f1", "ctrl+c"], ["P", "ctrl+q"]])
def test_an_untouched_run_quits_without_a_question(keys):
    app = new_app()
    screen_after(app, *keys)
    assert app.return_code == 0


def test_an_unsaved_run_is_offered_to_be_saved(tmp_path, monkeypatch):
    async def scenario(user):
        await user.type("n", "K", "S", "ctrl+q")
        assert "save this run?" in user.screen
        await user.type("kept", "enter")

    monkeypatch.chdir(tmp_path)
    app = new_app()
    use(app, scenario)
    assert app.return_code == 0
    assert (tmp_path / "kept").exists()
    assert app.saver.farewell.startswith("Saved: kept")


def test_a_second_ctrl_c_quits_and_saves_the_run(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    app = new_app()
    screen_after(app, "n", "K", "ctrl+c", "ctrl+c")
    assert app.return_code == 0
    assert [path.is_file() for path in app.saver.recovery_files] == [True]


def test_a_run_that_may_hold_secrets_is_not_saved_unasked(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    app = new_app()
    app.saver.recovers = False
    screen_after(app, "n", "K", "ctrl+c", "ctrl+c")
    assert not list(tmp_path.rglob("*.recording"))


def test_ctrl_c_copies_text_that_is_selected():
    async def scenario(user):
        user.app.main_screen.caption.text_select_all()
        await user.type("ctrl+c")
        assert user.app.clipboard.startswith("There is no leader yet.")
        assert user.app.return_code is None

    use(new_app(), scenario)

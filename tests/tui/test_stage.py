"""The stage in the terminal: its pictures, keys, mouse, tour and animation."""

import random
import re
from dataclasses import replace
from pathlib import Path

import pytest
from screen_helpers import CHARACTERS, NAMED_KEYS, assert_looks_like, play, screen_text

from learnetcd.controller.controller import NEW_BRANCH, Controller
from learnetcd.figures.stage.stage_layout import Box, ring
from learnetcd.session.opening import new_cluster
from learnetcd.session.session import Session
from learnetcd.stage import Stage
from learnetcd_tui.app import Application
from learnetcd_tui.guide import Guide, Page
from learnetcd_tui.preferences import Preferences
from learnetcd_tui.stage import tour
from learnetcd_tui.stage.geometry import member_boxes
from learnetcd_tui.stage.network import draw_network
from learnetcd_tui.stage.player import Player
from learnetcd_tui.stage.screen import TEXT_ROWS
from learnetcd_tui.stage.state import StageState, duration_s
from learnetcd_tui.theme import style_of
from tests.tui.test_terminal import COMMAND, Tmux

SIZES = [(80, 24), (120, 40), (200, 60)]
ELECTION = "right right right right right right"


def on_stage(session: Session | None = None, **options) -> Application:
    controller = Controller(session or Session(new_cluster()))
    return Application(controller, stage=True, **{"animates": False} | options)


def press(app: Application, keys: str, size: tuple[int, int] = (80, 24), then=None) -> str:
    return play(app, *(NAMED_KEYS.get(key, key) for key in keys.split()), size=size, then=then)


def state_of(app: Application) -> StageState:
    assert app.ui.picture is not None
    assert app.ui.picture.stage is not None
    return app.ui.picture.stage


def click_on(app: Application, *texts: str):
    async def click(pilot) -> None:
        for text in texts:
            await pilot.pause()
            rows = screen_text(app).splitlines()
            y = next(y for y, row in enumerate(rows) if text in row)
            await pilot.click(offset=(rows[y].index(text) + len(text) // 2, y))

    return click


@pytest.mark.parametrize("size", SIZES)
@pytest.mark.parametrize(("scene", "beats"), [("first-leader", 3), ("one-write", 4)])
def test_the_stage_matches_its_snapshot(scene: str, beats: int, size: tuple[int, int]):
    text = press(on_stage(Stage.open(scene, api="scene").session), "right " * beats, size)
    assert_looks_like(f"stage-{scene}-{size[0]}x{size[1]}", text)


@pytest.mark.parametrize("light", [False, True])
def test_only_the_subjects_are_bold(light: bool):
    view = Stage.open("one-write", api="scene").view()
    state = StageState(replace(view, beat=replace(view.beat, subjects=("member-2",))))
    spans = [span for line in draw_network(state, 60, 20) for span in line.spans]
    bold = [span for span in spans if style_of(span.style, light).bold]
    assert {span.target.member for span in bold} == {2}


def test_why_leaves_the_picture_as_it_is():
    plain, explained = (
        press(on_stage(Stage.open("one-write", api="scene").session), f"right right {keys}")
        for keys in ("", "?")
    )
    picture = slice(24 - 1 - TEXT_ROWS)
    assert plain != explained
    assert plain.splitlines()[picture] == explained.splitlines()[picture]


def test_the_ascii_stage_matches_its_snapshot():
    text = press(
        on_stage(Stage.open("cut-leader", api="scene").session, ascii_only=True), "right " * 9
    )
    assert text.isascii()
    assert_looks_like("stage-ascii", text)


@pytest.mark.parametrize("size", [(60, 16), *SIZES[:2]])
@pytest.mark.parametrize("members", [1, 2, 4, 5, 6, 7])
def test_every_member_is_visible(members: int, size: tuple[int, int]):
    text = press(on_stage(Session.open(members=members)), "right " * 7 + "P enter", size)
    assert (text.count("LEADER"), text.count("follower")) == (1, members - 1)


@pytest.mark.parametrize("presses", [3, 4, 5, 6, 7])
def test_the_first_write_commits_while_the_third_acknowledgment_is_on_its_way(presses: int):
    stage = Stage(Session(new_cluster()))
    for _ in range(presses):
        stage.next()
    stage.session.act("put S2 x=1")
    beats = [stage.next().beat for _ in range(7)]
    commit = [beat for beat in beats if beat.kind == "commit"][-1]
    (meter,) = commit.after.meters
    assert (meter.index, meter.yes, meter.reached) == (2, (2, 1), True)
    assert [one.sender for one in commit.after.messages if one.kind == "ack"] == [3]
    later = [flight.message for beat in beats[beats.index(commit) :] for flight in beat.flights]
    assert len({message.id for message in later if message.kind == "ack"}) == 2


@pytest.mark.parametrize("size", SIZES)
def test_each_timer_shows_the_time_that_is_left(size: tuple[int, int]):
    app = on_stage()
    shown = re.findall(r"(\d\.\d)s", press(app, "", size))
    expected = [member.timer_ms / 1000 for member in state_of(app).frame.members]
    assert sorted(map(float, shown)) == sorted(expected)


@pytest.mark.parametrize("sides", ["12|345", "13|245", "1|23|45"])
def test_a_wall_separates_the_shaded_sides_of_a_partition(sides: str):
    session = Session.open(members=5)
    session.cut(sides)
    lines = draw_network(StageState(Stage(session).view()), 60, 20)
    spans = [span for line in lines for span in line.spans]
    walls = {span.target.link for span in spans if "▒" in span.text}
    assert walls
    assert walls <= session.history.timeline.world.cuts
    shades = {style_of(span.style, False).bgcolor for span in spans if "side" in span.style}
    assert len(shades) == len(sides.split("|"))


def follow_tour(app: Application) -> list[str]:
    """Press the first key that each hint names, and return the kinds of the beats."""
    kinds = []
    while (hint := state_of(app).hint) != tour.FINISHED:
        assert hint.startswith("Tour"), kinds
        assert len(kinds) < 40, hint
        key = hint.lower().partition("press ")[2].split()[0]
        names = {"→.": "→", "p,": "p enter", "shift-k": "K", "↑": "up enter"}.get(key, key)
        for name in names.split():
            app.handle_key(NAMED_KEYS.get(name, name), None)
        kinds.append(state_of(app).view.beat.kind)
    return kinds


README_KEYS = (
    *("→→→", "←", "  ", "??→", "P↵", "→→→→", "$get x↵\x1b", "K", "$get x↵\x1b", "II"),
    *("$put y 2↵\x1b", "?\x1b", "C↵", "1→"),  # and some that a curious user adds
)


@pytest.mark.parametrize("seed", range(8))
def test_the_tour_survives_the_readmes_keys_in_any_order(seed: int):
    groups = list(README_KEYS[:10]) if seed == 0 else random.Random(seed).sample(README_KEYS, 7)
    app = on_stage(is_new=True)

    async def wander(pilot) -> None:
        for key in "".join(groups):
            if app.ui.is_stage_shown and state_of(app).hint == tour.FINISHED:
                return
            name = (NAMED_KEYS | {"\x1b": "escape"}).get(key, key)
            app.handle_key(name, key if key.isascii() else None)
            assert app.ui.player.is_touring, groups
        follow_tour(app)

    press(app, "", then=wander)


@pytest.mark.parametrize("size", SIZES)
def test_the_tour_can_be_followed_by_its_own_instructions(size: tuple[int, int], tmp_path: Path):
    app = on_stage(is_new=True, preferences=Preferences(tmp_path / "tui.json"))
    kinds = []

    async def follow(pilot) -> None:
        kinds.extend(follow_tour(app))
        app.handle_key("right", None)

    press(app, "", size, follow)
    milestones = [kind for kind in kinds if kind in ("elected", "commit", "crash", "restart")]
    assert milestones == ["elected", "commit", "commit", "crash", "elected", "commit", "restart"]
    again = on_stage(is_new=True, preferences=Preferences(tmp_path / "tui.json"))
    assert "Tour" not in press(again, "")


def test_escape_skips_the_tour():
    assert "Tour 1/4" in press(on_stage(is_new=True), "")
    assert tour.SKIPPED in press(on_stage(is_new=True), "escape")
    assert "Tour" not in press(on_stage(is_new=True), "escape right")


@pytest.mark.parametrize("seed", range(3))
def test_the_obvious_keys_work_in_any_order(seed: int):
    keys = [*["right"] * 6, "left", "down", "enter", "escape", "home", "question_mark"]
    keys += [*"PKUCHTXIzn.,12"]
    app, rng = on_stage(Session.open(members=3 + 2 * seed)), random.Random(seed)

    async def mash(pilot) -> None:
        for key in rng.choices(keys, k=80):
            app.handle_key(NAMED_KEYS.get(key, key), CHARACTERS.get(key))
            if app.ui.prompt.key is not None:
                app.handle_key("enter", None)
            if app.ui.is_stage_shown:
                assert state_of(app).view.beat.last == app.controller.session.view().step

    press(app, "", then=mash)


def test_why_explains_the_beat_and_closes_again():
    assert "at most one leader" in press(on_stage(), "right right right ?", (120, 40))
    assert "Raft §" not in press(on_stage(), "right right right ? escape")
    assert "S2 is the leader" in press(on_stage(), f"{ELECTION} 2 ?")


def test_inspect_shows_the_same_step_and_the_choice_is_remembered(tmp_path: Path):
    app = on_stage(preferences=Preferences(tmp_path / "tui.json"))
    assert "t = 1,024 ms" in press(app, "right right right I")
    assert Preferences(tmp_path / "tui.json").get("inspect")
    assert "becomes the leader" in press(on_stage(), "right right right I I")


def test_a_pane_opens_in_inspect_until_escape():
    assert "DISK" in press(on_stage(), f"{ELECTION} d")
    assert "LEADER" in press(on_stage(), f"{ELECTION} d escape")


@pytest.mark.parametrize("content", ["", "[1]", "3", '{"inspect": "x"}', "\xff{"])
def test_corrupt_preferences_are_ignored(content: str, tmp_path: Path):
    (tmp_path / "tui.json").write_text(content, encoding="latin-1")
    assert not Preferences(tmp_path / "tui.json").get("inspect")


@pytest.mark.parametrize("view", ["", "I"])
def test_help_opens_with_one_screen_of_keys(view: str):
    text = press(on_stage(), f"{view} f1")
    assert "deliver one message" in text
    assert "more line" not in text


def test_s_opens_a_scene_with_its_script():
    assert "When is a write safe?" in press(on_stage(), "s down enter")


def test_s_lists_a_few_scenes_and_searches_all():
    screen = press(on_stage(), "s")
    for text in ("v3-lock-lost", "v3-watch-compacted", "tour", "to search the course"):
        assert text in screen
    assert "one-way-cut" not in screen
    app = on_stage()
    press(app, "s o n e w a y c u t enter")
    assert app.controller.session.view().scene == "one-way-cut"


def test_the_mouse_acts_on_members_messages_and_links():
    app = on_stage()
    assert "✕ crashed" in press(app, ELECTION, then=click_on(app, "─ S3 ─", "K crash"))
    assert [member.alive for member in app.controller.session.view().members] == [True, True, False]
    app = on_stage()
    assert "is lost" in press(app, "right", then=click_on(app, "vote?", "X drop"))
    app = on_stage()
    assert "link between S2 and S3 is down" in press(app, "", then=click_on(app, "─" * 18))


def test_a_question_shows_the_cluster_and_hides_the_future():
    text = press(on_stage(Stage.open("split", api="scene").session), "right A")
    assert "next leader?" in text
    assert text.count("candidate") == 3
    assert "S3 leads" not in text
    assert "split" not in text


@pytest.mark.parametrize("size", SIZES[:2])
def test_a_lesson_shares_the_screen_and_turns_pages(size: tuple[int, int]):
    guide = Guide([Page("One", "First page."), Page("Two", "Second page.")])
    text = press(
        on_stage(Stage.open("first-leader", api="scene").session, guide=guide), "pagedown", size
    )
    assert "Second page." in text
    assert text.count("follower") == 3
    assert "S2 leads" not in text


def test_timers_drain_and_then_messages_move():
    view = Stage(Session.open()).next()
    times = [duration_s(view.beat) * part / 10 for part in range(10)]
    states = [StageState(view, elapsed_s=time) for time in times]
    timers = [state.frame.members[1].timer or 0 for state in states[:5]]
    assert timers == sorted(set(timers), reverse=True)
    pictures = {"".join(line.text for line in draw_network(state, 90, 30)) for state in states[6:]}
    assert len(pictures) == 4


def test_a_key_cuts_an_animation_short():
    app = on_stage(animates=True)
    assert "becomes the leader" in press(app, "right right right")


def test_play_stops_at_the_end_of_a_scene():
    app = on_stage(Stage.open("split", api="scene").session)

    async def wait(pilot) -> None:
        for _ in range(20):
            app.ui.tick_stage(10)
            app.draw()

    assert "End of the scene" in press(app, "space", then=wait)
    assert not app.ui.player.is_playing


def test_learnetcd_tui_opens_on_the_stage(tmp_path: Path):
    shell_command = " ".join([*COMMAND[: COMMAND.index("--view")], "; exec cat"])
    terminal = Tmux(
        tmp_path / "socket", 80, 24, shell_command=shell_command, XDG_STATE_HOME=str(tmp_path)
    )
    try:
        terminal.wait_for("Tour 1/4")
        terminal.press("Right", "Right", "Right")
        terminal.wait_for("LEADER")
    finally:
        terminal.kill()


def test_wide_and_control_characters_in_a_value_keep_the_rows_aligned():
    stage = Stage.open("one-write", api="scene")
    stage.session.full().put(2, "鍵", "値値値値\x1b[31m")
    view = stage.view()
    for part in range(10):
        state = StageState(view, elapsed_s=duration_s(view.beat) * part / 10)
        lines = draw_network(state, 47, 16)
        assert {line.width for line in lines} == {47}
        assert not any("\x1b" in line.text for line in lines)


def test_escape_closes_a_pane_in_inspect_and_then_returns_to_the_stage():
    app = on_stage()
    press(app, "I d escape")
    assert not app.ui.is_stage_shown
    app = on_stage()
    press(app, "I d escape escape")
    assert app.ui.is_stage_shown


@pytest.mark.parametrize("view", ["", "I"])
def test_page_down_turns_a_lesson_page_in_both_views(view: str):
    app = on_stage(guide=Guide([Page("One", "First."), Page("Two", "Second.")]))
    press(app, f"{view} pagedown")
    assert (app.ui.guide.position, app.controller.session.view().step) == (1, 0)


def test_an_action_after_a_rewind_announces_the_new_branch():
    assert NEW_BRANCH in press(on_stage(), f"{ELECTION} left left K")
    assert NEW_BRANCH not in press(on_stage(), f"{ELECTION} K")


def test_the_footer_offers_quit_at_80_columns():
    assert "q quit" in press(on_stage(), ELECTION).rstrip().split("\n")[-1]


@pytest.mark.parametrize("count", range(2, 8))
def test_members_are_on_the_same_side_as_in_a_browser(count: int):
    members = tuple(range(1, count + 1))
    boxes = member_boxes(members, 120, 40)
    corners = ring(count, Box(0, 0, 600, 400), 40)
    sides = [(x > corners[0].x + 1) - (x < corners[0].x - 1) for x, *_ in corners]
    assert [(boxes[n].x > boxes[1].x) - (boxes[n].x < boxes[1].x) for n in members] == sides


@pytest.mark.parametrize(
    ("scene", "label"),
    [("dead-member-counts", "not started"), ("one-change-at-a-time", "not added")],
)
def test_a_member_that_takes_no_part_is_labeled(scene: str, label: str):
    assert label in press(on_stage(Stage.open(scene, api="scene").session), "right right right")


def test_a_member_that_has_not_started_cannot_be_selected():
    app = on_stage(Stage.open("grow-from-one", api="scene").session)
    press(app, "right right", then=click_on(app, "not started"))
    assert state_of(app).selected is None


@pytest.mark.parametrize(
    ("keys", "is_said"), [("", True), ("right right right", False), ("r right", False)]
)
def test_the_stage_says_once_that_a_run_has_left_its_scene(keys, is_said):
    app = on_stage(Stage.open("v3-lock-lost", api="scene").session)
    app.controller.stage.next()
    app.controller.prompt.enter("put file me")
    assert ("has left the scene" in press(app, keys)) == is_said
    assert state_of(app).view.has_left_scene == (keys != "r right")


def test_why_leads_on_to_the_code_of_each_beat():
    assert "? show the code" in press(on_stage(), "right ?")
    screen = press(on_stage(), "right ? ? right")
    assert "handle_vote_request" in screen
    assert "✓ one vote per term" in screen
    assert "handle_vote_request" not in press(on_stage(), "right ? ? right escape")


@pytest.mark.parametrize("switch", ["", "tab"])
def test_the_scrubber_tells_a_rewound_crash_from_one_that_has_happened(switch: str):
    crash = f"{ELECTION} P enter right right right K"
    labels = press(on_stage(), f"{crash} {switch}").splitlines()[-2]
    assert " S2 crashes" in labels
    labels = press(on_stage(), f"{crash} left {switch}").splitlines()[-2]
    assert "(S2 crashes)" in labels


def in_menu(text):
    return ["slash", *("space" if letter == " " else letter for letter in text), "enter"]


def test_a_long_command_from_the_menu_replays_its_main_beats():
    session = Session(new_cluster())
    player = Player(Controller(session))
    player.run_command("run 4000 ms")
    kinds = [player.state().view.beat.kind]
    while player.tick(60):
        kinds.append(player.state().view.beat.kind)
    assert kinds.index("timeout") < kinds.index("elected")
    assert player.state().view.beat.last == session.view().step
    assert "←" in player.controller.notice


def test_a_member_that_stops_during_a_typed_command_is_reported():
    player = Player(Controller(Session(new_cluster())))
    for line in ("elect S1", "settle", "disk S3 full", "etcdctl put d 1"):
        player.run_line(line)
    assert "S3 stops" in player.controller.notice


def test_why_after_a_rejected_command_is_about_that_command():
    app = on_stage()
    text = play(app, "right", *in_menu("restart S1"), "question_mark")
    assert "Nothing happened. S1" in text
    assert not state_of(app).shows_why


def test_a_search_for_the_quota_opens_its_incident():
    app = on_stage()
    play(app, *in_menu("quota"))
    assert app.controller.on_call

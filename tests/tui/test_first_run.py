"""The way in: what a newcomer is offered."""

import random
import re
from dataclasses import fields
from pathlib import Path
from pkgutil import resolve_name

import pytest

from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.cli import build_parser
from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import PROFILES, Config
from learnetcd.stepping.simulator.language.library import scene_names
from learnetcd.views.controller.differences import DIFFERENCES
from learnetcd.views.controller.start_here import START_HERE
from learnetcd_lessons.terminal.menu import lessons
from learnetcd_tui.options import (
    LARGE_RECORDING_BYTES,
    has_no_session_options,
    open_session,
)
from learnetcd_tui.players import tour
from learnetcd_tui.saved_state import Preferences
from tests.support.paths import ROOT
from tests.tui.screen_helpers import ELECTION, SMALL, new_app, tiny_app
from tests.tui.terminal_user import screen_after, use
from tests.tui.tourist import follow_tour

COMMON_KEYS = (
    *("right right right", "left", "space space", "? ? right", "P enter", "right " * 4, "K"),
    *("$ get space x enter escape", "I I", "$ put space y space 2 enter escape", "? escape"),
    *("C enter", "1 right"),  # some that a curious user adds
)


def test_the_tour_can_be_followed_by_its_own_instructions_and_comes_only_once(tmp_path: Path):
    def first_run():
        return new_app(is_new=True, preferences=Preferences(tmp_path / "tui.json"))

    async def scenario(user):
        kinds = await follow_tour(user)
        assert "[Inside]" in user.screen
        await user.type("q")
        assert user.app._exit
        return [kind for kind in kinds if kind in ("elected", "commit", "crash", "restart")]

    milestones = use(first_run(), scenario, SMALL)
    assert milestones.count("elected") == 2
    assert milestones[-3:] == ["crash", "elected", "restart"]
    assert "Tour" not in screen_after(first_run())


def test_the_tour_rewinds_asks_why_and_takes_one_press_for_each_no_op():
    async def scenario(user):
        hints = []
        await follow_tour(user, hints)
        assert sum(hint.endswith(tour.NO_OP) for hint in hints) == 2
        for words in ("← to rewind", "? to ask why", "? again for the code"):
            assert sum(words in hint for hint in hints) == 1
        steps = [hint.split()[1] for hint in hints]
        assert steps == sorted(steps)
        number = int(re.search(r"delete line (\d+) of", user.screen)[1])
        line = (FOLDER / "raft.py").read_text("utf-8").splitlines()[number - 1].strip()
        assert f"delete `{line}`" in (ROOT / "README.md").read_text("utf-8")
        await user.type("q")
        assert user.app._exit

    use(tiny_app(is_new=True), scenario, SMALL)


def test_opening_the_code_or_going_back_does_not_return_to_the_third_step():
    async def scenario(user):
        await user.type(*ELECTION, "P", "enter")
        while "rewind" not in user.app.state.hint:
            await user.type("right")
        await user.type("left", "?", "escape", "right")
        for key in ("?", "?", "escape", "left"):
            assert user.app.state.hint.startswith("Tour 4/6")
            await user.type(key)
        assert user.app.state.hint.startswith("Tour 4/6")

    use(tiny_app(is_new=True), scenario, SMALL)


def test_a_wide_window_is_not_told_to_open_the_pane_that_it_shows():
    async def scenario(user):
        hints = []
        await follow_tour(user, hints)
        assert sum("on the right says why" in hint for hint in hints) == 1
        assert not any("press ?" in hint for hint in hints)
        await user.type("P", "enter", "q")
        assert "save this run?" in user.screen

    use(tiny_app(is_new=True), scenario, (160, 45))


def test_the_menu_repeats_the_tour_and_undo_brings_the_run_back():
    async def scenario(user):
        await user.type("escape")
        assert tour.SKIPPED_IN_TINY in user.screen
        await user.type(*ELECTION, "K", "/tour", "enter")
        assert "Tour 1/6" in user.screen
        await user.type("z")
        assert "crashed" in user.screen

    use(tiny_app(is_new=True), scenario, SMALL)


@pytest.mark.parametrize("open_app", [new_app, tiny_app])
@pytest.mark.parametrize("seed", range(4))
def test_the_tour_survives_common_keys_in_any_order(seed: int, open_app):
    groups = COMMON_KEYS[:9] if seed == 0 else random.Random(seed).sample(COMMON_KEYS, 7)
    if open_app is tiny_app:
        groups = [group for group in groups if not group.startswith("$")]

    async def scenario(user):
        for group in groups:
            if user.app.state.hint.startswith(tour.COMPLETE):
                return
            await user.type(*group.split())
            assert user.app.player.tour.is_on, groups
        await follow_tour(user)

    use(open_app(is_new=True), scenario, SMALL)


@pytest.mark.parametrize(
    ("keys", "asks"),
    [
        ("P enter", False),
        ("P enter " * 3, True),
        ("C enter", True),
        ("escape", False),
        ("escape P enter", True),
    ],
)
def test_q_offers_to_save_only_what_goes_beyond_the_tour(keys, asks):
    async def scenario(user):
        await user.type(*ELECTION, *keys.split(), "q")
        assert (user.app.question is not None, user.app._exit) == (asks, not asks)

    use(new_app(is_new=True), scenario, SMALL)


def test_escape_skips_the_tour_and_s_offers_it_again():
    async def scenario(user):
        await user.type("escape")
        assert tour.SKIPPED in user.screen
        await user.type("right")
        assert "Tour" not in user.screen
        await user.type("s", "tour", "enter")
        assert "Tour 1/6" in user.screen

    use(new_app(is_new=True), scenario, SMALL)


@pytest.mark.parametrize("content", ["", "[1]", "3", '{"has_seen_tour": "x"}', "\xff{"])
def test_corrupt_preferences_are_ignored(content: str, tmp_path: Path):
    (tmp_path / "tui.json").write_text(content, encoding="latin-1")
    assert not Preferences(tmp_path / "tui.json").get("has_seen_tour")


def test_the_pane_is_not_remembered_between_launches(tmp_path: Path):
    path = tmp_path / "tui.json"
    path.write_text('{"inspect": true, "has_seen_tour": true}')  # as 0.5.0 left it
    screen_after(new_app(preferences=Preferences(path)), "I", "q")
    screen = screen_after(new_app(preferences=Preferences(path)), "right")
    assert "times out" in screen
    assert "Why" not in screen


def test_s_lists_a_few_scenes_and_searches_all():
    async def scenario(user):
        await user.type("s")
        for text in (*START_HERE, "uses", "tour"):
            assert text in user.screen
        assert "one-way-cut" not in user.screen
        await user.type("down", "enter")
        assert "When is a write safe?" in user.screen
        await user.type("s", "onewaycut", "enter")
        assert user.app.controller.session.view().scene == "one-way-cut"
        await user.type("s", "own cluster", "enter")
        assert user.app.controller.session.view().scene == ""

    use(new_app(), scenario)


@pytest.mark.parametrize(
    ("keys", "scene"),
    [
        (("s", "uses", "enter"), "service-discovery"),
        (("s", "lock"), "v3-lock-lost"),
        (("/", "queue"), "work-queue"),
    ],
)
def test_a_use_of_etcd_is_the_first_result(keys, scene):
    async def scenario(user):
        await user.type(*keys, "enter")
        assert user.app.controller.session.view().scene == scene

    use(new_app(), scenario)


def test_the_first_scenes_exist():
    assert set(START_HERE) <= set(scene_names())


def test_each_difference_between_the_profiles_leads_to_its_scene():
    settings = {
        name.replace("_", "-")
        for name in (field.name for field in fields(Config))
        if len({getattr(profile, name) for profile in PROFILES.values()}) > 1
    }
    assert set(DIFFERENCES) == settings
    assert {difference.scene for difference in DIFFERENCES.values()} <= set(scene_names())
    app = new_app()
    screen_after(app, "F", "pre-vote", "enter")
    assert app.controller.session.view().scene == "pre-vote"


def test_a_lesson_opens_with_its_cluster():
    app = new_app(lessons=lessons)
    screen = screen_after(app, "s", "lessons", "enter", "election", "enter")
    assert "Leader election" in screen
    assert app.scene.name == "yes-to-everybody"


def test_the_command_line_knows_where_the_lessons_are():
    args = build_parser().parse_args(["tui"])
    assert has_no_session_options(args)
    titles = [lesson.title for lesson in resolve_name(args.lessons)()]
    assert titles[:2] == ["etcd in one hour", "A first cluster"]
    assert not has_no_session_options(build_parser().parse_args(["tui", "--scene", "split"]))


def test_a_large_recording_is_announced_before_it_is_read(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    small, large = tmp_path / "small", tmp_path / "large"
    small.write_text("no recording\n")
    large.write_text("no recording\n" + "-" * LARGE_RECORDING_BYTES)
    for path in (small, large):
        with pytest.raises(UserError, match="is not a learnetcd recording"):
            open_session(build_parser().parse_args(["tui", "--recording", str(path)]))
    assert capsys.readouterr().err == f"Reading {large} (2 MB) ...\n"

"""The way in: what a newcomer is offered, and the words of the field."""

from dataclasses import fields
from pathlib import Path
from pkgutil import resolve_name

import pytest
from test_keys import new_app, press_keys

from learnetcd.cli import build_parser
from learnetcd.controller.controller import Controller
from learnetcd.controller.differences import DIFFERENCES
from learnetcd.controller.glossary import GLOSSARY
from learnetcd.controller.start_here import START_HERE
from learnetcd.core.raft.config import PROFILES, Config
from learnetcd.errors import UserError
from learnetcd.session.session import Session
from learnetcd.simulator.language.library import scene_names
from learnetcd_lessons.terminal.menu import lessons
from learnetcd_tui.app import Application
from learnetcd_tui.options import (
    LARGE_RECORDING_BYTES,
    has_no_session_options,
    open_session,
)
from learnetcd_tui.panes import start


def first_run_app() -> Application:
    """The screen of `learnetcd tui`."""
    return Application(Controller(Session.open()), lessons=lessons, is_new=True)


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
def test_the_first_screen_offers_five_scenes_the_lessons_and_the_cluster(size: tuple[int, int]):
    screen = press_keys(first_run_app(), "", size)
    for name, sentence in start.ROWS.items():
        assert f"{name} " in screen
        assert sentence in screen
    assert "Press n" in screen
    assert screen.count("fires in") == 3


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
    press_keys(app, 'F "pre-vote" enter')
    assert app.controller.session.view().scene == "pre-vote"
    assert "to step through it" in app.controller.notice


def test_keys_act_on_the_cluster_from_the_first_screen_on():
    assert "L ◆" in press_keys(first_run_app(), "n n n")
    assert "▸NEXT" in press_keys(first_run_app(), "n")


def test_enter_opens_a_starter_scene_and_s_offers_the_next_one():
    app = first_run_app()
    screen = press_keys(app, "down enter")
    assert "to step through it" in screen.replace("\n", "")
    assert app.controller.session.view().scene == "one-write"
    assert "▸ split" in press_keys(first_run_app(), "down enter n s")


def test_a_lesson_opens_beside_its_cluster():
    app = first_run_app()
    screen = press_keys(app, "up " + "down " * 5 + 'enter "election" enter')
    assert "▸LESSON" in screen
    assert "3 Leader election" in screen
    assert next(branch.name for branch in app.controller.session.branches()) == "main"


def test_the_users_own_cluster_is_the_last_option():
    app = first_run_app()
    screen = press_keys(app, "down enter n s " + "down " * 9 + "enter")
    assert app.controller.session.view().scene == ""
    assert "▸NEXT" in screen


def test_f1_names_the_lessons():
    screen = " ".join(
        press_keys(first_run_app(), "f1 enter", size=(120, 60)).replace("│", " ").split()
    )
    assert all(f"{lesson.number} {lesson.title}" in screen for lesson in lessons())


def test_the_command_line_knows_where_the_lessons_are():
    args = build_parser().parse_args(["tui"])
    assert has_no_session_options(args)
    assert next(lesson.title for lesson in resolve_name(args.lessons)()) == "A first cluster"
    assert not has_no_session_options(build_parser().parse_args(["tui", "--scene", "split"]))


# --- the glossary --------------------------------------------------------------------------------


def test_a_glossary_term_points_to_where_it_is_on_screen():
    screen = press_keys(new_app(), 'n n n g "match" space "i"')
    assert "The highest index that the leader knows" in screen
    assert "Here: S2, match→next" in screen
    app = new_app()
    press_keys(app, "n n n g")
    assert "visible now" in press_keys(new_app(), "n n n g")
    assert "▸IN-FLIGHT" in press_keys(new_app(), 'N N g "append" enter')
    app = new_app()
    press_keys(app, 'n n n g "match" space "i" enter')
    assert app.controller.member == 2


def test_the_glossary_lists_all_terms_whatever_is_on_the_screen():
    assert f"Glossary ({len(GLOSSARY)})" in press_keys(new_app(), "g")
    assert "A copy of the whole store" in press_keys(new_app(), 'g "snapshot" enter g "snapshot"')


# --- the space-time picture ----------------------------------------------------------------------


def test_the_space_time_pane_updates_with_the_run():
    assert "No messages yet." in press_keys(new_app(), "p")
    screen = press_keys(new_app(), "n p")
    assert "sends RequestVote to S1, S3" in screen
    assert "▸SPACE" in press_keys(new_app(), "n p n")
    assert "L: t1" not in screen
    assert "S2: L t1" in press_keys(new_app(), "n p n n")


def test_the_code_pane_shows_the_paper_citation():
    screen = press_keys(new_app(), "N N j o")
    assert ".py:" in screen
    assert "Raft §5" in screen.split("CODE")[1].split("\n")[1]


def test_a_large_recording_is_announced_before_it_is_read(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    small, large = tmp_path / "small", tmp_path / "large"
    small.write_text("no recording\n")
    large.write_text("no recording\n" + "-" * LARGE_RECORDING_BYTES)
    for path in (small, large):
        with pytest.raises(UserError, match="this is not a learnetcd recording"):
            open_session(build_parser().parse_args(["tui", "--recording", str(path)]))
    assert capsys.readouterr().err == f"Reading {large} (2 MB) ...\n"

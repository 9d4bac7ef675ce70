"""The way in: what a newcomer is offered, and the words of the field."""

from dataclasses import fields
from pathlib import Path

import pytest
from test_keys import plain, teach

from learnetcd.cli import build_parser
from learnetcd.core.raft.config import PROFILES, Config
from learnetcd.errors import UserError
from learnetcd.session.controller.controller import Controller
from learnetcd.session.controller.differences import DIFFERENCES
from learnetcd.session.controller.glossary import GLOSSARY
from learnetcd.session.controller.start_here import START_HERE
from learnetcd.session.session import Session
from learnetcd.simulator.language.library import scene_names
from learnetcd_lessons.terminal.menu import lessons
from learnetcd_tui.app import Application
from learnetcd_tui.main import LARGE, asks_for_nothing, lessons_named, open_session
from learnetcd_tui.panes import start


def newcomer() -> Application:
    """The screen of `learnetcd tui`."""
    return Application(Controller(Session.open()), lessons=lessons, is_new=True)


@pytest.mark.parametrize("size", [(80, 24), (120, 40)])
def test_the_first_screen_offers_five_scenes_the_lessons_and_the_cluster(size: tuple[int, int]):
    seen = teach(newcomer(), "", size)
    for name, sentence in start.ROWS.items():
        assert f"{name} " in seen
        assert sentence in seen
    assert "Press n" in seen
    assert seen.count("fires in") == 3


def test_the_first_scenes_exist():
    assert set(START_HERE) <= set(scene_names())


def test_each_difference_between_the_profiles_leads_to_its_scene():
    knobs = {
        name.replace("_", "-")
        for name in (field.name for field in fields(Config))
        if len({getattr(profile, name) for profile in PROFILES.values()}) > 1
    }
    assert set(DIFFERENCES) == knobs
    assert {one.scene for one in DIFFERENCES.values()} <= set(scene_names())
    app = plain()
    teach(app, 'F "pre-vote" enter')
    assert app.controller.session.view().scene == "pre-vote"
    assert "to step through it" in app.controller.notice


def test_keys_act_on_the_cluster_from_the_first_screen_on():
    assert "L ◆" in teach(newcomer(), "n n n")
    assert "▸NEXT" in teach(newcomer(), "n")


def test_enter_opens_a_scene_with_its_run_ahead_and_s_leads_to_the_next_one():
    app = newcomer()
    seen = teach(app, "down enter")
    assert "to step through it" in seen.replace("\n", "")
    assert app.controller.session.view().scene == "one-write"
    assert "▸ split" in teach(newcomer(), "down enter n s")


def test_a_lesson_opens_beside_its_cluster():
    app = newcomer()
    seen = teach(app, "up " + "down " * 5 + 'enter "election" enter')
    assert "▸LESSON" in seen
    assert "3 Leader election" in seen
    assert next(branch.name for branch in app.controller.session.branches()) == "main"


def test_the_own_cluster_is_the_last_offer():
    app = newcomer()
    seen = teach(app, "down enter n s " + "down " * 9 + "enter")
    assert app.controller.session.view().scene == ""
    assert "▸NEXT" in seen


def test_f1_names_the_lessons():
    seen = " ".join(teach(newcomer(), "f1", size=(120, 60)).replace("│", " ").split())
    assert all(f"{lesson.number} {lesson.title}" in seen for lesson in lessons())


def test_the_command_line_knows_where_the_lessons_are():
    args = build_parser().parse_args(["tui"])
    assert asks_for_nothing(args)
    assert next(lesson.title for lesson in lessons_named(args.lessons)) == "A first cluster"
    assert not asks_for_nothing(build_parser().parse_args(["tui", "--scene", "split"]))


# --- the glossary --------------------------------------------------------------------------------


def test_a_word_of_the_glossary_leads_to_the_place_where_it_is_seen():
    seen = teach(plain(), 'n n n g "match" space "i"')
    assert "The highest index that the leader knows" in seen
    assert "Here: S2, match→next" in seen
    app = plain()
    teach(app, "n n n g")
    assert "visible now" in teach(plain(), "n n n g")
    assert "▸IN-FLIGHT" in teach(plain(), 'N N g "append" enter')
    app = plain()
    teach(app, 'n n n g "match" space "i" enter')
    assert app.controller.member == 2


def test_all_words_are_listed_whatever_is_on_the_screen():
    assert f"Glossary ({len(GLOSSARY)})" in teach(plain(), "g")
    assert "A copy of the whole store" in teach(plain(), 'g "snapshot" enter g "snapshot"')


# --- the space-time picture ----------------------------------------------------------------------


def test_the_space_time_picture_goes_on_with_the_run():
    assert "No messages yet." in teach(plain(), "p")
    seen = teach(plain(), "n p")
    assert "sends RequestVote to S1, S3" in seen
    assert "▸SPACE" in teach(plain(), "n p n")
    assert "L: t1" not in seen
    assert "S2: L t1" in teach(plain(), "n p n n")


def test_the_place_in_the_paper_stands_beside_the_code():
    seen = teach(plain(), "N N j o")
    assert ".py:" in seen
    assert "Raft §5" in seen.split("CODE")[1].split("\n")[1]


def test_a_large_recording_is_announced_before_it_is_read(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    small, large = tmp_path / "small", tmp_path / "large"
    small.write_text("no recording\n")
    large.write_text("no recording\n" + "-" * LARGE)
    for path in (small, large):
        with pytest.raises(UserError, match="this is not a learnetcd recording"):
            open_session(build_parser().parse_args(["tui", "--recording", str(path)]))
    assert capsys.readouterr().err == f"Reading {large} (2 MB) ...\n"

"""A whole scene as one figure: every step, in order, with what decides the story."""

from functools import cache
from xml.etree import ElementTree

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.layout.diagram.notes import WORDINGS
from learnetcd.views.figures.drawing import preview
from learnetcd.views.figures.sequence.glosses import Gloss
from learnetcd.views.figures.sequence.sheet import MAX_HEIGHT
from learnetcd.views.figures.whole_scene.scene import steps_ahead, whole_scene
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.terminal.pages import played
from tests.views.figures.event_order import assert_diagram_keeps_the_order


@cache
def open_scene(chapter, name):
    return Stage(played(chapter_by_number(chapter).scene(name)))


def drawn_text(chapter, name):
    images = [ElementTree.fromstring(one.svg) for one in whole_scene(open_scene(chapter, name))]
    texts = ["".join(text.itertext()) for image in images for text in image.findall(".//{*}text")]
    return " ".join(" ".join(texts).split())


@pytest.mark.parametrize(
    ("chapter", "name", "facts"),
    [
        (3, "vote-memory", ["written to disk", "wins term 1: 2 of 3 votes"]),
        (3, "split", ["1 of 3 votes, needs 2", "loses: no majority"]),
        (4, "nearest-two", ["2 of 5 copies, needs 3", "commits x=1: 3 of 5"]),
        (9, "lease-pause", ["linearizable get x", "trusts its clock", "x=1 (stale)"]),
        (9, "deposed-leader", ["local get x", "partition: S1 | S2 S3"]),
        (14, "grow-from-one", ["“add S2”: 1 of 1", "a majority is 2 of 2"]),
        (14, "joint-commit", ["old members: 1 of 3 copies", "2 of 3 old, 3 of 3 new"]),
        (24, "one-loop", ["busy applying"]),
        (3, "yes-to-everybody", ["A safety rule is turned off. A member votes for every"]),
        (8, "fig8", ["b, term 1", "leader, term 1; cut off", "S2 votes for S3"]),
        (10, "value-comes-back", ["put owner=bob", "if owner is eve", "revision is 2 (it is 4)"]),
        (2, "store-last", ["S2 commits x=green", "S1 discards x=blue", "in parallel"]),
        (9, "read-new-leader", ["The logs at the start", "unnamed clients share one line"]),
        (5, "paid-twice", ["S1 commits the log entry: 2 of 3 copies"]),
        (23, "reused-space", ["At the start", "x=4"]),
        (20, "too-old", ["S3: crashed", "an empty column is a write"]),
    ],
)
def test_a_figure_has_each_caption_and_what_decides_the_story(chapter, name, facts):
    _, steps = steps_ahead(open_scene(chapter, name))
    captions = [" ".join(step.caption.split()) for step in steps]
    if not any(step.beat.board and step.beat.board.is_map for step in steps):  # it has its own
        captions = [f"{step.number} {text}" for step, text in zip(steps, captions, strict=True)]
    text = drawn_text(chapter, name)
    assert [each for each in (*captions, *facts) if each not in text] == []


@pytest.mark.parametrize(("chapter", "name"), [(3, "split"), (4, "nearest-two"), (24, "one-loop")])
def test_a_sequence_diagram_keeps_the_order_of_events(chapter, name):
    assert_diagram_keeps_the_order(open_scene(chapter, name))


def test_the_text_of_a_table_names_entries_that_have_no_command():
    text = preview(open_scene(8, "figure-8c").session).text
    assert "S1 has entry 1 of term 1; entry 2 of term 2" in text
    assert "()" not in text


def test_a_candidate_votes_for_itself_but_not_in_a_pre_vote():
    assert drawn_text(3, "yes-to-everybody").count("votes for itself") == 2
    assert "votes for itself" not in drawn_text(16, "one-way-cut-pre-vote")


def test_a_key_explains_only_the_labels_in_its_figure():
    assert "would you vote for me?" in drawn_text(16, "one-way-cut-pre-vote")
    assert "would you vote for me?" not in drawn_text(3, "yes-to-everybody")


def test_rewording_a_note_leaves_the_key_alone(monkeypatch):
    reworded = WORDINGS["has-newer-log"]._replace(words="knows more")
    monkeypatch.setitem(WORDINGS, "has-newer-log", reworded)
    (figure,) = whole_scene(Stage.open("removed-member-disrupts"))
    assert "knows more" in figure.svg
    assert Gloss.NEWER_LOG.value in figure.svg


def test_only_a_deployment_with_an_image_is_said_to_have_one():
    assert Gloss.DEPLOYMENT.value in drawn_text(20, "lost-update")
    assert Gloss.DEPLOYMENT.value not in drawn_text(20, "registry-full")


def test_the_first_figure_has_nothing_that_later_chapters_explain():
    text = drawn_text(1, "failover")
    assert [word for word in ("no-op", "term", "confirm", "linearizable") if word in text] == []


def test_a_long_scene_has_two_pages_on_paper_and_one_picture_in_a_notebook():
    stage = open_scene(20, "registry-full")
    images = [ElementTree.fromstring(page.svg) for page in whole_scene(stage)]
    assert [float(one.get("viewBox").split()[-1]) <= MAX_HEIGHT for one in images] == [True, True]
    assert preview(stage.session).text.count("Step ") == len(steps_ahead(stage)[1])


def test_a_notebook_has_the_same_diagram_as_the_book():
    stage = open_scene(3, "vote-memory")
    assert [preview(stage.session)] == whole_scene(stage)
    assert "S2: votes for S1.\n" in preview(stage.session).text

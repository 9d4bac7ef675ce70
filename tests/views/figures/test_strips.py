"""The pictures that a saved notebook has of its scenes."""

from xml.etree import ElementTree

import pytest

from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.images.message_sprites import message_sprites
from learnetcd.views.figures.images.stage_layout import lay_out
from learnetcd.views.figures.previews import NARROW, film_strip, select_key_beats
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.jupyter.rule_comparison import log_frames
from learnetcd_lessons.terminal.pages import played


def open_scene(chapter, name):
    return Stage(played(chapter_by_number(chapter).scene(name)))


def texts_in_strip(chapter, name):
    image = ElementTree.fromstring(film_strip(open_scene(chapter, name)))
    return ["".join(text.itertext()) for text in image.iterfind(".//{*}text")]


@pytest.mark.parametrize(
    ("chapter", "name", "numbers"),
    [(6, "torn-write", [1, 2, 5]), (19, "out-of-space", [2, 5, 8]), (6, "lying-disk", [2, 3, 6])],
)
def test_a_strip_has_the_marked_steps_then_the_last_and_then_the_first(chapter, name, numbers):
    stage = open_scene(chapter, name)
    assert select_key_beats(stage, 3) == [stage.beats()[number] for number in numbers]


def test_a_small_member_is_marked_as_a_learner_until_it_is_promoted():
    assert texts_in_strip(14, "promote-learner").count("learner") == 2


def test_a_small_member_shows_only_its_current_term():
    terms = {text for text in texts_in_strip(4, "largest-group") if text.startswith("term ")}
    assert {len(term.split()) for term in terms} == {2}


def test_both_leaders_of_a_term_have_their_tally():
    assert sum(text.endswith("elected") for text in texts_in_strip(3, "yes-to-everybody")) == 2


def test_the_entries_for_all_four_followers_are_drawn():
    frame = open_scene(4, "nearest-two").beats()[1].after
    resting = message_sprites(frame, lay_out([frame], NARROW), ())
    assert sum(one.id in resting for one in frame.messages if one.kind == "entry") == 4


def test_a_member_that_crashed_before_the_opening_keeps_its_committed_entries():
    for beat in open_scene(9, "read-new-leader").beats():
        assert beat.after.members[0].tile_at(1).state == "committed"


def test_a_comparison_marks_a_crash_and_repeats_no_panel():
    frames = log_frames(chapter_by_number(7).scene("late-copy"), with_rule=False)
    assert frames[-1].rows[0].name == "S1 ✗"
    assert len(set(frames)) == len(frames)

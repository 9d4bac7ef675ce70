"""A lecturer's own questions: those with a marked answer, and polls."""

import json

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd_lectures.class_recordings import save_recordings
from learnetcd_lectures.command import print_comparison
from learnetcd_lectures.lecture import InvalidLectureError, parse
from learnetcd_lectures.lecturer.cues import notes_at
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.parts import QuestionPart
from learnetcd_lectures.spoilers import LectureStage
from learnetcd_lectures.terminal.notes import note_lines
from learnetcd_lectures.terminal.slides import answer_lines
from tests.lectures.helpers import start_presentation

POLL = "ask: How many crashes can five members survive?\n- one\n- two\n- three\n"
MARKED = POLL.replace("two", "two: correct")
SCENE = "scene: first-leader\n.\n"


def at_question(tmp_path, text):
    path = tmp_path / "mine.txt"
    path.write_text(f"title: Mine\n{text}")
    presenter = Presenter(start_presentation(str(path)))
    presenter.publish()
    while not isinstance(presenter.presentation.part, QuestionPart):
        presenter.act("next")
    return presenter


@pytest.mark.parametrize(("question", "right"), [(POLL, None), (MARKED, 1)], ids=["poll", "marked"])
@pytest.mark.parametrize(
    ("before", "after", "kind"),
    [
        ("", "", "quiz"),
        (SCENE, ".\n", "question"),
        (SCENE, POLL.replace("five", "six"), "question"),
        (f"{SCENE}card: Summary\n", "card: End\n", "quiz"),
    ],
    ids=["alone", "in a scene", "before another", "after a card"],
)
@pytest.mark.parametrize("by_phone", [False, True])
def test_the_counts_follow_the_question(
    tmp_path, capsys, question, right, before, after, kind, by_phone
):
    presenter = at_question(tmp_path, before + question + after)
    lecture = presenter.presentation
    room = lecture.room
    if by_phone:
        for browser, option in enumerate([0, 1, 1]):
            assert room.vote(str(browser), room.number, option) == ""
    else:
        presenter.enter_counts("1 2 0")
    presenter.act("next")
    result = json.loads(room.public_events[-1])["result"]
    assert (result["counts"], result["right"], room.screen["kind"]) == ([1, 2, 0], right, kind)
    lines = answer_lines(lecture.part, lecture.vote_counts(lecture.part), 80)
    (row,) = (line.text for line in lines if "2 (67%)" in line.text)
    assert ("correct" in row) == (right is not None)
    print_comparison([str(tmp_path / "mine.txt")])
    (row,) = (line for line in capsys.readouterr().out.splitlines() if "2   67%" in line)
    assert row.startswith("▸") == (right is not None)


def test_the_caption_of_the_step_before_does_not_return_with_the_answer(tmp_path):
    lecture = at_question(tmp_path, f"{SCENE}{MARKED}.\n").presentation
    has_caption = []
    for position in range(1, len(lecture.parts)):
        lecture.go_to(position)
        stage = LectureStage(lecture.controller.session.full(), lecture.spoilers)
        has_caption.append(bool(stage.view().beat.caption))
    assert has_caption == [True, False, False, True]


def test_the_note_of_a_question_stays_during_the_vote(tmp_path):
    lecture = at_question(tmp_path, f"{SCENE}# Wait a minute.\n{POLL}").presentation
    assert notes_at(lecture.parts, lecture.position) == ("Wait a minute.", "")


@pytest.mark.parametrize("text", [POLL, MARKED])
def test_the_notes_say_which_questions_are_polls(tmp_path, text):
    lecture = at_question(tmp_path, SCENE + text).presentation
    lines = note_lines(lecture.rehearsed, lecture.record, 120, lambda: 0)
    for notes in (" ".join(line.text for line in lines), str(lecture.room.speaker_notes)):
        assert ("a poll" in notes) == (text == POLL)


def test_a_recording_keeps_the_counts_of_a_poll(tmp_path):
    presenter = at_question(tmp_path, SCENE + POLL)
    presenter.enter_counts("4 19 2")
    presenter.act("next")
    (path,) = save_recordings(presenter.presentation.rehearsed, presenter.presentation.record)
    session = Session.load(path)
    sentences = [sentence.text for sentence in session.narration(1, session.view().step)]
    assert "The class answered: A 4, B 19, C 2." in sentences


def test_an_option_keeps_its_colons_before_a_mark_or_a_final_colon():
    text = "title: A\nask: B\n- Raft: a log: Correct\n- Role: leader:\n- [x] c\n- d:"
    (question,) = parse("mine", text).parts
    assert question.question.options == ("Raft: a log", "Role: leader", "[x] c", "d:")
    assert (question.marked_option, question.is_prediction) == (0, False)


@pytest.mark.parametrize(
    "option", ["[x] two", "two *", "two (correct)", "two:correct", "two correct", "two - Correct"]
)
def test_a_mistyped_mark_is_never_shown_to_the_class(option):
    with pytest.raises(InvalidLectureError, match=r"line 4: .*`: correct`"):
        parse("mine", "title: A\n" + POLL.replace("two", option))


@pytest.mark.parametrize("option", ["both are correct", "incorrect", '"SELECT *"'])
def test_an_option_may_speak_of_correctness(option):
    (question,) = parse("mine", "title: A\n" + POLL.replace("two", option)).parts
    assert option in question.question.options

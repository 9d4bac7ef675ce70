"""The recordings of a class: what the room answered stands in the run, at its steps."""

from pathlib import Path

import pytest

from learnetcd import cli
from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session, Subject
from learnetcd_lectures.class_recordings import save_recordings
from learnetcd_lectures.command import print_comparison
from learnetcd_lectures.presentation import Presentation
from tests.lectures.helpers import SHORT, start_presentation

ASKED = "The class was asked: Who starts an election first? A S1; B S2; C S3."
ANSWERED = "The class answered: A 4, B 19, C 2. B is correct: S2 has the shortest"


def present_with_counts(name: str, *counts: list[int]) -> Presentation:
    """A lecture up to the answers to its first questions."""
    lecture = start_presentation(name)
    for answers in counts:
        while lecture.open_question is None:
            lecture.go_forward()
        lecture.enter_counts(answers)
        while lecture.open_question is not None:
            lecture.go_forward()
    return lecture


def sentences(session: Session) -> list[str]:
    return [sentence.text for sentence in session.narration(1, session.view().step)]


@pytest.fixture
def saved(tmp_path: Path) -> Path:
    present_with_counts(SHORT, [4, 19, 2]).controller.do("save", str(tmp_path / "monday.recording"))
    return tmp_path / "monday.recording"


def test_a_saved_run_narrates_questions_and_answers_at_their_steps(
    saved: Path, capsys: pytest.CaptureFixture[str]
):
    session = Session.load(saved)
    assert any(sentence.startswith(ANSWERED) for sentence in sentences(session))
    assert [mark.step for mark in session.landmarks() if mark.kind == "question"] == [0, 2]
    session.seek(0)
    assert sentences(session) == [ASKED]
    question = session.narration(1, 0)[0]
    assert session.why(Subject.event(question.event_id)).lines[1] == (
        "+",
        "19 of the class: S2",
        "",
    )
    assert cli.main(["replay", str(saved)]) == 0
    output = capsys.readouterr().out
    assert output.index(f"0 ms  ? {ASKED}") < output.index(f" ms  ? {ANSWERED}")


def test_branching_a_run_drops_later_class_votes(saved: Path):
    session = Session.load(saved)
    session.seek(0)
    session.crash(2)
    assert not session.recording().class_votes


def test_a_question_that_is_asked_again_shows_no_earlier_answers():
    lecture = present_with_counts(SHORT, [4, 19, 2])
    lecture.go_back()
    lecture.go_back()
    assert not sentences(lecture.controller.session.full())


def test_each_scene_is_saved_with_its_votes_and_can_be_compared(
    capsys: pytest.CaptureFixture[str],
):
    lecture = present_with_counts("raft-to-etcd", [1, 2, 3], [4, 5, 6])
    lecture.record.write()
    paths = save_recordings(lecture.rehearsed, lecture.record)
    assert [path.name.split(".")[1] for path in paths] == ["1", "2"]
    assert [len(Session.load(path).recording().class_votes) for path in paths] == [1, 1]
    print_comparison(["raft-to-etcd"])
    table = capsys.readouterr().out
    lecture.record.path.unlink()
    print_comparison([str(path) for path in paths])
    assert capsys.readouterr().out == table


def test_a_rehearsal_without_answers_keeps_no_recording():
    lecture = start_presentation(SHORT)
    while lecture.position + 1 < len(lecture.parts):
        lecture.go_forward()
    assert save_recordings(lecture.rehearsed, lecture.record) == []


def test_comparing_a_recording_without_votes_is_an_error(tmp_path: Path):
    Session.open().save(tmp_path / "plain.recording")
    with pytest.raises(UserError, match=r"plain.recording, no class has answered"):
        print_comparison([str(tmp_path / "plain.recording")])

"""The recordings of a class: what the room answered stands in the run, at its steps."""

from pathlib import Path

import pytest

from learnetcd import cli
from learnetcd.errors import UserError
from learnetcd.session.session import Session, Subject
from learnetcd_lectures.command import compare
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.recorded import keep
from tests.lectures.giving import begun

ASKED = "The class was asked: Who starts an election first? A S1; B S2; C S3."
ANSWERED = "The class answered: A 4, B 19, C 2. B is correct: S2 has the shortest"


def given(name: str, *counts: list[int]) -> Presentation:
    """A lecture up to the answers to its first questions."""
    lecture = begun(name)
    for answers in counts:
        while lecture.open is None:
            lecture.go_on()
        lecture.type_counts(answers)
        while lecture.open is not None:
            lecture.go_on()
    return lecture


def sentences(session: Session) -> list[str]:
    return [one.text for one in session.narration(1, session.view().step)]


@pytest.fixture
def saved(tmp_path: Path) -> Path:
    given("election", [4, 19, 2]).controller.do("save", str(tmp_path / "monday.recording"))
    return tmp_path / "monday.recording"


def test_a_saved_run_tells_the_question_and_the_answers_at_their_steps(
    saved: Path, capsys: pytest.CaptureFixture[str]
):
    session = Session.load(saved)
    assert any(one.startswith(ANSWERED) for one in sentences(session))
    assert [mark.step for mark in session.landmarks() if mark.kind == "question"] == [0, 2]
    session.seek(0)
    assert sentences(session) == [ASKED]
    asked = session.narration(1, 0)[0]
    assert session.why(Subject.event(asked.event_id)).lines[1] == ("+", "19 of the class: S2", "")
    assert cli.main(["replay", str(saved)]) == 0
    told = capsys.readouterr().out
    assert told.index(f"0 ms  ? {ASKED}") < told.index(f" ms  ? {ANSWERED}")


def test_another_future_has_no_answers_of_this_one(saved: Path):
    session = Session.load(saved)
    session.seek(0)
    session.crash(2)
    assert not session.recording().class_votes


def test_a_question_that_is_asked_again_shows_no_earlier_answers():
    lecture = given("election", [4, 19, 2])
    lecture.go_back()
    lecture.go_back()
    assert not sentences(lecture.controller.session.full())


def test_each_scene_is_kept_with_its_answers_and_compared_from_its_file(
    capsys: pytest.CaptureFixture[str],
):
    lecture = given("split-vote", [1, 2, 3], [4, 5])
    lecture.record.write()
    kept = keep(lecture.rehearsed, lecture.record)
    assert [path.name.split(".")[1] for path in kept] == ["1", "2"]
    assert [len(Session.load(path).recording().class_votes) for path in kept] == [1, 1]
    compare(["split-vote"])
    table = capsys.readouterr().out
    lecture.record.path.unlink()
    compare([str(path) for path in kept])
    assert capsys.readouterr().out == table


def test_a_rehearsal_without_answers_keeps_no_recording():
    lecture = begun("election")
    while lecture.place + 1 < len(lecture.parts):
        lecture.go_on()
    assert keep(lecture.rehearsed, lecture.record) == []


def test_a_recording_without_a_class_is_named(tmp_path: Path):
    Session.open().save(tmp_path / "plain.recording")
    with pytest.raises(UserError, match=r"plain.recording, no class has answered"):
        compare([str(tmp_path / "plain.recording")])

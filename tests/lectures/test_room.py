"""The room: a question, the counts of its answers, and the right one; also after a restart."""

from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd_lectures.parts import Question
from learnetcd_lectures.room import RevealedAnswer, Room

QUESTION = Question("Who stands first?", ("S1", "S2", "S3"))
ANN, BEN = "a" * 22, "b" * 22


def test_typed_counts_belong_to_the_question_that_is_open():
    room = Room()
    room.ask(QUESTION)
    room.enter_counts((4, 19, 2))
    assert room.counts() == (4, 19, 2)
    room.reveal(1, "S2's timer was the shortest.")
    assert room.answer == RevealedAnswer(1, "S2's timer was the shortest.")
    room.ask(QUESTION, number=2)
    assert room.counts() == (0, 0, 0)
    assert room.answer is None


@pytest.mark.parametrize("counts", [(1, 2), (1, 2, 3, 4), (1, -2, 3), ()])
def test_typed_counts_must_have_one_count_per_option(counts: tuple[int, ...]):
    room = Room()
    room.ask(QUESTION)
    with pytest.raises(UserError, match="Expected 3 counts"):
        room.enter_counts(counts)


def test_a_browser_has_one_vote_and_may_change_it_until_the_next_step():
    room, run = Room(), Session.open(seed=7)
    room.show(run)
    assert room.vote(ANN, 1, 0).endswith("has closed.")
    room.ask(QUESTION)
    assert [room.vote(ANN, 1, 0), room.vote(BEN, 1, 1), room.vote(ANN, 1, 1)] == [""] * 3
    assert room.vote(BEN, 1, 3) == "This question has no such option."
    assert room.counts() == (0, 2, 0)
    room.show(run)
    room.draw()
    assert room.vote(ANN, 1, 2) == ""
    run.forward(StepSize.CHANGE)
    room.show(run)
    room.draw()
    assert room.vote(ANN, 1, 0).endswith("has closed.")
    room.reveal(1, "why")
    assert room.counts() == (0, 1, 1)


def test_a_room_keeps_its_votes_after_a_restart(tmp_path: Path):
    file, run = tmp_path / "class.room", Session.open(seed=7)
    room = Room(file)
    room.ask(Question("One\u2028line?", ("yes", "no")))
    room.reveal(0, "yes")
    room.show(run)
    room.ask(QUESTION)
    room.vote(ANN, 2, 2)
    with file.open("a") as torn:
        torn.write('{"vote": {"number": 2, "brow')  # the process was killed while it wrote

    again = Room(file)
    assert (again.name, again.secret, again.public_events) == (
        room.name,
        room.secret,
        room.public_events,
    )
    again.ask(QUESTION, number=2)  # by a presenter who starts there again
    assert again.vote(ANN, 2, 1) == ""
    again.show(run)
    again.draw()
    assert Room(file).counts() == (0, 1, 0)
    assert Room(file).public_events == room.public_events
    assert file.stat().st_mode & 0o077 == 0  # the lecturer's secret is in it


def test_an_invalid_room_file_is_rejected(tmp_path: Path):
    (tmp_path / "notes.txt").write_text("Ask the class first.\n")
    with pytest.raises(UserError, match=r"notes.txt is not a valid room file"):
        Room(tmp_path / "notes.txt")


def test_a_room_file_may_have_blank_lines_and_a_damaged_line_is_named(tmp_path: Path):
    file = tmp_path / "room"
    name = Room(file).name
    file.write_text(file.read_text() + "\n")
    assert Room(file).name == name
    file.write_text(file.read_text() + "{\n")
    with pytest.raises(UserError, match="line 4"):
        Room(file)


def test_only_the_latest_step_is_published():
    room, run = Room(), Session.open(seed=7)
    before = len(room.public_events)
    for _ in range(5):
        room.show(run)
        run.forward(StepSize.EFFECT)
    room.draw()
    room.draw()
    assert len(room.public_events) == before + 1
    for size in (StepSize.CHANGE, StepSize.MESSAGE):
        run.forward(size)
        room.show(run)
        room.draw()
    assert len(room.public_events) == before + 3


def test_a_question_to_which_the_lecture_returns_keeps_its_counts(tmp_path: Path):
    room = Room(tmp_path / "class.room")
    room.ask(QUESTION)
    room.enter_counts([4, 19, 2])
    room.reveal(1, "")
    room.ask(QUESTION, number=2)
    assert room.counts() == (0, 0, 0)
    room.ask(QUESTION, number=1)
    assert room.counts() == Room(tmp_path / "class.room").counts() == (4, 19, 2)


def test_a_lecture_continues_when_its_file_cannot_be_written(tmp_path: Path):
    room = Room(tmp_path / "class.room")
    (tmp_path / "class.room").unlink()
    (tmp_path / "class.room").mkdir()
    room.ask(QUESTION)
    assert room.vote(ANN, 1, 2) == ""
    assert room.counts() == (0, 0, 1)
    assert room.save_warning.endswith("class.room: Is a directory.")


def test_votes_that_could_not_be_saved_are_saved_with_the_next_one(tmp_path: Path):
    file = tmp_path / "class.room"
    room = Room(file)
    room.ask(QUESTION)
    file.rename(tmp_path / "away")
    assert room.vote(ANN, 1, 2) == ""
    assert room.save_warning
    (tmp_path / "away").rename(file)
    room.withdraw()
    assert not room.save_warning
    assert Room(file).counts_of(1) == (0, 0, 1)

"""The room: a question, the counts of its answers, and the right one; also after a restart."""

from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.session.session import Grain, Session
from learnetcd_lectures.room import Answer, Question, Room

WHO = Question("Who stands first?", ("S1", "S2", "S3"))
ANN, BEN = "a" * 22, "b" * 22


def test_typed_counts_belong_to_the_question_that_is_open():
    room = Room()
    room.ask(WHO)
    room.type_counts((4, 19, 2))
    assert room.counts() == (4, 19, 2)
    room.reveal(1, "S2's timer was the shortest.")
    assert room.answer == Answer(1, "S2's timer was the shortest.")
    room.ask(WHO)
    assert room.counts() == (0, 0, 0)
    assert room.answer is None


@pytest.mark.parametrize("counts", [(1, 2), (1, 2, 3, 4), (1, -2, 3), ()])
def test_other_counts_than_one_for_each_option_are_refused(counts: tuple[int, ...]):
    room = Room()
    room.ask(WHO)
    with pytest.raises(UserError, match="Expected 3 counts"):
        room.type_counts(counts)


def test_a_browser_has_one_vote_and_may_change_it_until_the_cluster_goes_on():
    room, run = Room(), Session.open(seed=7)
    room.show(run)
    assert room.vote(ANN, 1, 0).endswith("has closed.")
    room.ask(WHO)
    assert [room.vote(ANN, 1, 0), room.vote(BEN, 1, 1), room.vote(ANN, 1, 1)] == [""] * 3
    assert room.vote(BEN, 1, 3) == "This question has no such option."
    assert room.counts() == (0, 2, 0)
    room.show(run)
    room.draw()
    assert room.vote(ANN, 1, 2) == ""
    run.forward(Grain.CHANGE)
    room.show(run)
    room.draw()
    assert room.vote(ANN, 1, 0).endswith("has closed.")
    room.reveal(1, "why")
    assert room.counts() == (0, 1, 1)


def test_a_room_goes_on_after_a_restart_with_all_its_votes(tmp_path: Path):
    file, run = tmp_path / "class.room", Session.open(seed=7)
    room = Room(file)
    room.ask(Question("One\u2028line?", ("yes", "no")))
    room.reveal(0, "yes")
    room.show(run)
    room.ask(WHO)
    room.vote(ANN, 2, 2)
    with file.open("a") as torn:
        torn.write('{"vote": {"number": 2, "brow')  # the process was killed while it wrote

    again = Room(file)
    assert (again.name, again.secret, again.news) == (room.name, room.secret, room.news)
    again.ask(WHO)  # by a presenter who starts there again
    assert again.vote(ANN, 2, 1) == ""
    again.show(run)
    again.draw()
    assert Room(file).counts() == (0, 1, 0)
    assert Room(file).news == room.news
    assert file.stat().st_mode & 0o077 == 0  # the lecturer's secret is in it


def test_a_file_that_is_no_room_is_refused(tmp_path: Path):
    (tmp_path / "notes.txt").write_text("Ask the class first.\n")
    with pytest.raises(UserError, match=r"notes.txt is not a valid room file"):
        Room(tmp_path / "notes.txt")


def test_only_the_panes_that_changed_are_news_and_steps_between_are_not_drawn():
    room, run = Room(), Session.open(seed=7)
    before = len(room.news)
    for _ in range(5):
        room.show(run)
        run.forward(Grain.EFFECT)
    room.draw()
    room.draw()
    assert len(room.news) == before + 1
    for size in (Grain.CHANGE, Grain.MESSAGE):
        run.forward(size)
        room.show(run)
        room.draw()
    assert '"ring"' in room.news[-1]
    assert '"logs"' not in room.news[-1]


def test_a_lecture_goes_on_when_its_file_cannot_be_written(tmp_path: Path):
    room = Room(tmp_path / "class.room")
    (tmp_path / "class.room").unlink()
    (tmp_path / "class.room").mkdir()
    room.ask(WHO)
    assert room.vote(ANN, 1, 2) == ""
    assert room.counts() == (0, 0, 1)
    assert room.loss.endswith("class.room: Is a directory.")

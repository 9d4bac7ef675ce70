"""Faults of disks and of single messages, as acts of a session, and what they break or keep."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.recording import Recording


def roles(session: Session) -> list[str]:
    return [member.role for member in session.view().members]


def test_a_full_disk_stops_a_member_without_losing_acknowledged_data(elected: Session):
    assert "loses nothing that it acknowledged" in elected.fail_disk(2, "full")
    elected.put(1, "x", "1")
    elected.run_until("S3 committed 1")
    assert roles(elected) == ["leader", "down", "follower"]
    texts = [sentence.text for sentence in elected.narration(1, elected.view().step)]
    assert "S2 stops: its disk is full." in texts
    with pytest.raises(UserError, match="Free some space"):
        elected.restart(2)
    elected.fail_disk(2, "sound")
    elected.restart(2)
    elected.run_until("all committed 1")
    assert elected.view().violated == ()


def test_a_torn_write_is_truncated_without_losing_acknowledged_data(elected: Session):
    elected.fail_disk(2, "torn")
    elected.put(1, "x", "1")
    elected.run_until("S2 is down")
    assert elected.view().members[1].last_index == 0
    elected.restart(2)
    elected.run_until("all committed 1")
    assert elected.view().violated == ()


def test_a_disk_that_fakes_fsync_causes_a_violation(elected: Session):
    assert "a committed entry can disappear" in elected.fail_disk(2, "lying")
    elected.put(1, "x", "1")
    elected.run_until("all committed 1")
    assert elected.view().members[1].after_crash().endswith("no entries")
    elected.crash(2)
    elected.restart(2)
    assert elected.view().violated


def test_a_member_refuses_to_start_from_a_log_with_a_changed_byte(elected: Session):
    elected.fail_disk(2, "flipped")
    elected.crash(2)
    with pytest.raises(UserError, match="WAL is corrupt"):
        elected.restart(2)
    with pytest.raises(UserError, match="for an empty disk"):
        elected.fail_disk(2, "sound")
    elected.act("start S2")
    assert roles(elected)[1] == "follower"


def test_an_unknown_disk_fault_gets_a_suggestion(elected: Session):
    with pytest.raises(UserError, match="Did you mean 'full'"):
        elected.fail_disk(2, "ful")


def test_losing_the_next_votes_costs_another_term():
    session = Session.open("first-leader")
    session.lose_next(2, "vote")
    session.run_until("leader")
    texts = [sentence.text for sentence in session.narration(1, session.view().step)]
    assert texts[0] == "The next 2 RequestVote responses will be lost."
    assert len([text for text in texts if "vote" in text and "is lost" in text]) == 2
    assert max(member.term for member in session.view().members) > 1


def test_messages_can_be_lost_on_one_link_alone(elected: Session):
    elected.lose_next(1, "append", (1, 3))
    elected.put(1, "x", "1")
    elected.run_until("S2 stored 1 and S1 committed 1")
    assert elected.view().members[2].last_index == 0
    with pytest.raises(UserError, match="Did you mean 'AppendEntries'"):
        elected.lose_next(1, "AppendEntry")


def test_faults_are_undone_and_recorded_like_other_actions(elected: Session):
    before = elected.digest()
    elected.fail_disk(2, "lying")
    elected.lose_next(3)
    elected.undo()
    elected.undo()
    assert elected.digest() == before
    elected.redo()
    elected.redo()
    elected.run_until("time 3 s")
    again = Session.of(Recording.parse(elected.recording().text()))
    assert again.digest() == elected.digest()


def test_disk_and_message_faults_are_scene_commands_too(elected: Session):
    elected.act("disk S3 full")
    elected.act("lose next 2 votes")
    elected.act("lose next 1 append S1>S2")
    marks = [mark.text for mark in elected.landmarks()][-3:]
    assert marks[1:] == [
        "The next 2 RequestVote responses will be lost.",
        "The next AppendEntries message from S1 to S2 will be lost.",
    ]

"""Faults of disks and of single messages, as acts of a session, and what they break or keep."""

import pytest

from learnetcd.errors import UserError
from learnetcd.session.session import Session
from learnetcd.simulator.recording import Recording


def roles(session: Session) -> list[str]:
    return [member.role for member in session.view().members]


def test_a_full_disk_stops_a_member_at_its_next_write_and_no_promise_is_lost(led: Session):
    assert "loses nothing that it acknowledged" in led.fail_disk(2, "full")
    led.put(1, "x", "1")
    led.run_until("S3 committed 1")
    assert roles(led) == ["leader", "down", "follower"]
    told = [one.text for one in led.narration(1, led.view().step)]
    assert "S2 stops: its disk is full." in told
    with pytest.raises(UserError, match="Free some space"):
        led.restart(2)
    led.fail_disk(2, "sound")
    led.restart(2)
    led.run_until("all committed 1")
    assert led.view().violated == ()


def test_a_torn_write_is_cut_off_and_no_promise_is_lost(led: Session):
    led.fail_disk(2, "torn")
    led.put(1, "x", "1")
    led.run_until("S2 is down")
    assert led.view().members[1].last_index == 0
    led.restart(2)
    led.run_until("all committed 1")
    assert led.view().violated == ()


def test_a_disk_that_lies_makes_a_member_forget_and_an_invariant_breaks(led: Session):
    assert "a committed entry can disappear" in led.fail_disk(2, "lying")
    led.put(1, "x", "1")
    led.run_until("all committed 1")
    assert led.view().members[1].after_crash().endswith("no entries")
    led.crash(2)
    led.restart(2)
    assert led.view().violated


def test_a_member_refuses_to_start_from_a_log_with_a_changed_byte(led: Session):
    led.fail_disk(2, "flipped")
    led.crash(2)
    with pytest.raises(UserError, match="WAL is corrupt"):
        led.restart(2)
    with pytest.raises(UserError, match="for an empty disk"):
        led.fail_disk(2, "sound")
    led.act("start S2")
    assert roles(led)[1] == "follower"


def test_an_unknown_fault_is_answered_with_the_known_ones(led: Session):
    with pytest.raises(UserError, match="Did you mean 'full'"):
        led.fail_disk(2, "ful")


def test_the_next_votes_are_lost_and_the_election_costs_another_term():
    session = Session.open("first-leader")
    session.lose_next(2, "vote")
    session.run_until("leader")
    told = [one.text for one in session.narration(1, session.view().step)]
    assert told[0] == "The next 2 RequestVote responses will be lost."
    assert len([text for text in told if "RequestVote response" in text and "is lost" in text]) == 2
    assert max(member.term for member in session.view().members) > 1


def test_messages_can_be_lost_on_one_link_alone(led: Session):
    led.lose_next(1, "append", (1, 3))
    led.put(1, "x", "1")
    led.run_until("S2 stored 1 and S1 committed 1")
    assert led.view().members[2].last_index == 0
    with pytest.raises(UserError, match="Did you mean 'AppendEntries'"):
        led.lose_next(1, "AppendEntry")


def test_faults_are_undone_and_recorded_like_other_acts(led: Session):
    before = led.digest()
    led.fail_disk(2, "lying")
    led.lose_next(3)
    led.undo()
    led.undo()
    assert led.digest() == before
    led.redo()
    led.redo()
    led.run_until("time 3 s")
    again = Session.of(Recording.parse(led.recording().text()))
    assert again.digest() == led.digest()


def test_a_scene_has_the_same_acts(led: Session):
    led.act("disk S3 full")
    led.act("lose next 2 votes")
    led.act("lose next 1 append S1>S2")
    marks = [mark.text for mark in led.landmarks()][-3:]
    assert marks[1:] == [
        "The next 2 RequestVote responses will be lost.",
        "The next AppendEntries message from S1 to S2 will be lost.",
    ]

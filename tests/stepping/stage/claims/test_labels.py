"""The client's card and the tally's slots are true, and the check notices each kind of guess."""

from collections import Counter

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.reasons.needs import _Request
from learnetcd.view_model.facts import quorum
from learnetcd.view_model.model import badges, needs
from tests.stepping.stage.claims.audit import FalseClaimError
from tests.stepping.stage.claims.explorer import Explorer
from tests.stepping.stage.claims.frames import assert_claim
from tests.stepping.stage.claims.labels import check_labels
from tests.stepping.stage.claims.reader import Reader
from tests.stepping.stage.claims.record import Record


def audit_labels(seed, only=""):
    """Like `audit_run`, without the other claims. Every fifth run goes beyond plain Raft."""
    reader = (Explorer if seed % 5 == 4 else Reader)(seed)
    record = Record(reader.world.setup)
    counts = Counter()

    def expect(kind, is_true, *details):
        counts[kind] += 1
        if not is_true and only in ("", kind):
            raise FalseClaimError(kind, f"seed {seed}, step {record.world.step}", *details)

    for _ in reader.play():
        for beat in reader.stage.beats():
            if beat.last > record.world.step:
                record.follow(reader.session.history.timeline, beat.last)
                if record.is_sound:
                    check_labels(beat, record, expect)
    return counts


def test_a_read_that_its_leader_drops_on_stepping_down_waits_for_a_retry():
    session = Session(new_cluster())
    for command in ("elect S2", "run 200 ms", "cut 2|13", "v3 get S2 x", "time out S3"):
        session.act(command)
    stage = Stage(session)
    beat = next(beat for _ in range(9) if (beat := stage.next().beat).kind == "elected")
    session.heal()
    labels = [beat.after.needs[0].wordings[0]]
    for _ in range(20):
        labels += (need.wordings[0] for need in stage.next().beat.after.needs)
    assert labels[0] == "on outdated S2"
    assert "for S2 to retry" in labels
    assert "while S2 asks S3" not in labels[: labels.index("for S2 to retry")]


def test_a_partition_is_not_blamed_for_a_write_that_its_member_knows_to_be_committed(monkeypatch):
    def check():
        session = Session(new_cluster())
        for command in ("elect S2", "run 200 ms", "put S2 x=1"):
            session.act(command)
        stage = Stage(session)
        assert any(stage.next().beat.kind == "commit" for _ in range(4))
        session.cut("2|13")
        beat = stage.view().beat
        record = Record(session.history.timeline.setup)
        record.follow(session.history.timeline, beat.last)
        check_labels(beat, record, assert_claim)

    check()
    monkeypatch.setattr(_Request, "_until_applied", lambda it, need, index: it._at_member(need))
    with pytest.raises(AssertionError, match="need's cause"):
        check()


def test_a_rejection_in_flight_is_named_in_the_tally():
    session = Session(new_cluster())
    for command in ("elect S2", "settle", "cut 1|23", "put S2 x=1", "settle", "crash S2", "heal"):
        session.act(command)
    session.act("time out S1")
    stage = Stage(session)
    frames = (stage.next().beat.after for _ in range(3))
    frame = next(one for one in frames if "crossed-ballot" in (m.kind for m in one.messages))
    remarks = {slot.name: slot.remarks for slot in quorum.slots_of(frame.tally[0], frame)}
    assert remarks["S3"] == quorum.REFUSING


# Each fault guesses from a member's state, as version 0.16.0 did.


def asks_its_leader(request, template, at_member=_Request._at_member):
    if template is needs.RETRY:
        return request._fill(needs.READ_INDEX, request._member.raft.leader)
    return at_member(request, template)


def blames_the_clients_member(request, template, leader):
    fact = request._at_member(needs.Need(("",), "")).cause
    return request._fill(template, leader, fact)


def ignores_later_terms(voter, meter, frame, obstacle=quorum._obstacle):
    remarks = obstacle(voter, meter, frame)
    return () if remarks[:1] == (f"in term {voter.term}",) else remarks


def expects_a_reply(voter, meter, frame, empty_slot=quorum._empty_slot):
    slot = empty_slot(voter, meter, frame)
    has_answered = "has not voted" in slot.remarks or slot.remarks == quorum.REFUSING
    return slot._replace(remarks=("no reply yet",)) if has_answered else slot


FAULTS = [
    ("need while S asks S", 15, _Request, "_at_member", asks_its_leader),
    ("need for a leader", 26, needs, "NEW_LEADER", needs.LEADER),
    ("need for a majority", 2, needs, "FIRST_COMMIT", needs.CONFIRMATION),
    ("need's cause", 17, _Request, "_at_leader", blames_the_clients_member),
    ("slot vote on the way", 24, badges, "_is_of_same_round", lambda message, meter: True),
    ("slot no copy yet", 1, quorum, "_obstacle", ignores_later_terms),
    ("slot no reply yet", 22, quorum, "_empty_slot", expects_a_reply),
]
"""The kind of claim that a fault makes false, a seed that shows it, and the patch."""


@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: fault[3])
def test_the_check_finds_each_kind_of_guess(fault, monkeypatch):
    kind, seed, *patch = fault
    assert audit_labels(seed).total() > 10
    monkeypatch.setattr(*patch)
    with pytest.raises(FalseClaimError, match=kind):
        audit_labels(seed, only=kind)

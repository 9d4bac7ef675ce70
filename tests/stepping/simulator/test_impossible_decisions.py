"""Decisions that a world refuses; they change nothing."""

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.stepping.simulator.decisions import (
    Campaign,
    Crash,
    Delay,
    Deliver,
    Drop,
    FireTimer,
    Release,
    Restart,
    Resume,
    SetProfile,
    SetRule,
    Skew,
    SlowDisk,
    StartMember,
    Submit,
    Sync,
)
from tests.stepping.simulator.worlds import led_by


@pytest.mark.parametrize(
    ("decision", "reason"),
    [
        (Deliver(1, 2, 99), "S1>S2 99 is not in flight"),
        (Drop(1, 2, 99), "not in flight"),
        (Release(1, 2, 99), "not in flight"),
        (Sync(1), "S1 does not have a pending fsync"),
        (FireTimer(4), "There is no member S4"),
        (Campaign(3), "S3 is down"),
        (Crash(3, 0), "S3 is down"),
        (Restart(1), "S1 is already running"),
        (StartMember(1), "Cannot start S1"),
        (StartMember(8), "Cannot start S8"),
        (Resume(1), "S1 is not paused"),
        (Skew(1, 0), "positive clock rate"),
        (SlowDisk(1, 9, 1), "lower number first"),
        (Delay(1, 2, 9, 1), "lower number first"),
        (Submit(1, 0, KeyRequest(Method.GET, "/x")), "Request IDs must increase"),
        (SetRule("own-tern", False), "Did you mean 'own-term'"),
        (SetRule("own-term", False, 6), "There is no member S6"),
        (SetProfile("papr", 1), "Did you mean 'paper'"),
    ],
)
def test_an_impossible_decision_is_rejected_and_changes_nothing(decision, reason):
    world = led_by(2)
    world.decide(Crash(3, 0))
    before = world.digest()
    with pytest.raises(UserError, match=reason):
        world.decide(decision)
    assert world.digest() == before

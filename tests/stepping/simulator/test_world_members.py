"""The members of a world: they pause, die, join, lead, and follow other rules."""

import pytest

from learnetcd.etcd.member.request import MembershipRequest, Outcome
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.raft.roles import Follower, Leader
from learnetcd.stepping.simulator.decisions import (
    Crash,
    FireTimer,
    Pause,
    Restart,
    Resume,
    SetProfile,
    SetRule,
    StartMember,
    Submit,
    Transfer,
)
from learnetcd.stepping.simulator.schedule import run
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import ImpossibleDecisionError, World
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term
from tests.stepping.simulator.worlds import led_by, put, role, run_for


def test_a_paused_member_does_nothing_and_catches_up_when_resumed():
    """An old leader that wakes up still believes that it leads."""
    world = led_by(2, profile="etcd-3.3")
    world.decide(Pause(2))
    with pytest.raises(ImpossibleDecisionError, match="S2 is paused"):
        world.decide(FireTimer(2))
    run(world, until=lambda world: leader_of_latest_term(world) not in (0, 2))
    assert role(world, 2) is Leader
    assert world.machine(2).timer.due < world.now
    world.decide(Resume(2))
    assert role(world, 2) is Leader
    run_for(world, 50)
    assert role(world, 2) is Follower


def test_requests_at_a_crashed_member_have_an_unknown_outcome():
    world = led_by(2)
    request_id = put(world, 2)
    world.decide(Crash(2, 0))
    assert world.clients[request_id].answer.outcome is Outcome.UNKNOWN


def test_a_request_to_a_crashed_member_is_rejected():
    world = led_by(2)
    world.decide(Crash(1, 0))
    assert world.clients[put(world, 1)].answer.outcome is Outcome.REFUSED


def test_each_restart_draws_a_new_election_timeout():
    world = World(Setup(seed=3))
    drawn = set()
    for _ in range(10):
        drawn.add(world.member(1).raft.election_timeout)
        world.decide(Crash(1, 0))
        world.decide(Restart(1))
    assert len(drawn) > 3


def test_a_newcomer_starts_empty_and_learns_all_from_the_log():
    world = led_by(1)
    put(world, 1)
    world.decide(StartMember(4))
    add = MembershipRequest(ConfigChange((Change(ChangeKind.ADD_VOTER, 4),)))
    world.decide(Submit(1, world.clients.last_id + 1, add))
    run_for(world, 1000)
    assert world.member(4).raft.configuration.voters == (1, 2, 3, 4)
    assert world.member(4).store.digest() == world.member(1).store.digest()


def test_leadership_can_be_handed_over():
    """Thesis §3.10."""
    world = led_by(2)
    put(world, 2)
    run_for(world, 200)
    world.decide(Transfer(2, 3))
    run_for(world, 200)
    assert leader_of_latest_term(world) == 3


def test_a_rule_can_be_disabled_per_member_and_stays_so_after_a_restart():
    world = World(Setup())
    world.decide(SetRule("own-term", False))
    world.decide(SetRule("one-vote", False, 2))
    world.decide(Crash(2, 0))
    world.decide(Restart(2))
    broken = {m: world.member(m).raft.config.rules.broken for m in world.member_ids}
    assert broken == {1: ("own-term",), 2: ("one-vote", "own-term"), 3: ("own-term",)}
    world.decide(SetRule("own-term", True))
    assert world.config(2).rules.broken == ("one-vote",)


def test_a_new_profile_takes_effect_at_the_next_restart():
    world = World(Setup(profile="paper"))
    world.decide(SetProfile("etcd-3.5", 2))
    assert not world.member(2).raft.config.pre_vote
    world.decide(Crash(2, 0))
    world.decide(Restart(2))
    assert world.member(2).raft.config.pre_vote
    assert not world.config(1).pre_vote

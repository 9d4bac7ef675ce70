"""A member that finds its own state impossible stops, as etcd does, without a traceback."""

import pytest

from learnetcd.etcd.raft import replication
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World


@pytest.fixture
def impossible_heartbeats(monkeypatch):
    def fail(raft, heartbeat):
        raise AssertionError("entry 3 is committed and gone")

    monkeypatch.setattr(replication, "handle_heartbeat", fail)


@pytest.mark.plain("it replaces a function")
def test_a_failed_assertion_kills_the_member_and_is_a_violation(impossible_heartbeats):
    sentences = []
    world = World(
        Setup(),
        judge=InvariantChecker(),
        tracer=lambda member, event: sentences.append(event.sentence("S?")),
    )
    for _ in range(40):
        world.decide(world.next_decision())
    assert world.alive_ids == (2,)
    assert "S? stops on a failed assertion: entry 3 is committed and gone." in sentences
    [violation] = world.judge.violations
    assert (violation.name, violation.sentence) == (
        "possible states",
        "entry 3 is committed and gone",
    )
    assert world.judge.holding_count == len(world.judge.invariants)


def test_a_run_with_a_failed_assertion_is_deterministic(impossible_heartbeats):
    digests = []
    for _ in range(2):
        world = World(Setup(), judge=InvariantChecker())
        for _ in range(60):
            world.decide(world.next_decision())
        digests.append(world.digest())
    assert digests[0] == digests[1]

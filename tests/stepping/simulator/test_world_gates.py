"""Gates: what comes to one that is held waits."""

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.raft.roles import Follower
from learnetcd.stepping.simulator.decisions import (
    ApplyCommitted,
    Deliver,
    FireTimer,
    HoldGate,
    OpenGate,
    Pause,
    Sync,
)
from learnetcd.stepping.simulator.world import ImpossibleDecisionError
from tests.stepping.simulator.worlds import led_by, put, role, run_for


@pytest.mark.parametrize("gate", ["due", "synced", "delivered", "committed"])
def test_work_at_a_held_gate_waits_until_it_is_opened_or_released(gate):
    world = led_by(1)
    member = 1 if gate in ("synced", "committed") else 2
    world.decide(HoldGate(member, gate))
    put(world, 1)
    run_for(world, 60)
    if gate == "due":
        world.decide(Pause(1))
        run_for(world, 3000)
        assert role(world, 2) is Follower, "it was not told that its timer has run out"
    held = world.blocked_at_gates()
    kinds = {"due": FireTimer, "synced": Sync, "delivered": Deliver, "committed": ApplyCommitted}
    assert {type(due.decision) for due in held} == {kinds[gate]}
    assert not {due.decision for due in held} & {due.decision for due in world.choices()}
    let_through = held[0].decision
    world.fork().decide(let_through)
    world.decide(OpenGate(member, gate))
    assert let_through in {due.decision for due in world.choices()}
    assert world.blocked_at_gates() == []


def test_redundant_gate_changes_and_unknown_gates_are_rejected():
    world = led_by(1)
    world.decide(HoldGate(2, "synced"))
    with pytest.raises(ImpossibleDecisionError, match="'synced' is already held"):
        world.decide(HoldGate(2, "synced"))
    with pytest.raises(ImpossibleDecisionError, match="'due' is already open"):
        world.decide(OpenGate(2, "due"))
    with pytest.raises(UserError, match="gate"):
        world.decide(HoldGate(2, "door"))

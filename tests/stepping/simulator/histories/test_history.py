"""Histories of simulated runs: what the clients were told, and what a witness knows besides."""

from dataclasses import replace

from learnetcd.checks.random_runs import verdict
from learnetcd.checks.random_runs.random_scheduler import leaders
from learnetcd.checks.random_runs.swarm import SwarmRun
from learnetcd.checks.random_runs.swarm_plans import draw_plan
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.stepping.simulator.decisions import Crash, Deliver, Duplicate, Submit
from learnetcd.stepping.simulator.histories.history import ApplyRecorder, key_histories
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World


def test_a_random_run_is_linearizable_and_a_forged_response_is_detected():
    run = SwarmRun(draw_plan(0))
    run.execute()
    assert not run.finding
    assert not verdict.check_linearizability(run.world, run.recorder)
    forge_a_response(run.world)
    found = verdict.check_linearizability(run.world, run.recorder)
    assert "no order of the" in found
    assert "get" in found


def forge_a_response(world):
    """Let one read return a value that no client wrote."""
    for request_id, record in world.clients.items():
        is_quorum_read = (
            isinstance(record.request, KeyRequest) and record.request.read is ReadKind.QUORUM
        )
        if is_quorum_read and record.answer is not None and record.answer.event is not None:
            event = record.answer.event
            response = replace(
                record.answer, event=replace(event, node=replace(event.node, value="made up"))
            )
            index = world.clients._records.start + list(world.clients).index(request_id)
            world.clients._records[index] = replace(record, answer=response)
            return
    raise AssertionError("no read was answered")


def run_until_quiet(world, steps=400):
    for _ in range(steps):
        decision = world.next_decision()
        if decision is None or world.now > 5_000:
            return
        world.decide(decision)


def cluster_with_leader():
    world = World(Setup())
    world.observer = witness = ApplyRecorder()
    while not (leading := leaders(world)):
        world.decide(world.next_decision())
    return world, witness, leading[0]


def test_a_command_that_was_never_applied_is_not_in_the_history():
    world, witness, leader = cluster_with_leader()
    world.decide(Submit(leader, 1, KeyRequest(Method.PUT, "/x", "1")))
    world.decide(Crash(leader, 0))
    run_until_quiet(world)
    assert key_histories(world, witness) == {}


def test_a_command_logged_twice_is_two_operations():
    world, witness, leader = cluster_with_leader()
    run_until_quiet(world, 40)
    follower = next(m for m in world.alive_ids if m != leader)
    world.decide(Submit(follower, 1, KeyRequest(Method.PUT, "/x", "1")))
    forwarded = next(p for p in world.packets() if p.key[:2] == (follower, leader))
    world.decide(Duplicate(*forwarded.key[:3]))
    for packet in [p for p in world.packets() if p.key[:2] == (follower, leader)]:
        world.decide(Deliver(*packet.key))
    run_until_quiet(world)
    operations = key_histories(world, witness)["/x"]
    assert [(operation.client, operation.told is None) for operation in operations] == [
        ("c1", False),
        ("c1", True),
    ]

"""A simulated cluster with a leader, and short words for what tests do to it."""

from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.stepping.simulator.decisions import Campaign, Cut, PassTime, Submit
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import leader_of_latest_term
from learnetcd.util.partitions import parse_cut


def run_for(world, ms):
    """Execute the decisions that are due in the next `ms` milliseconds."""
    end = world.now + ms
    while (decision := world.next_decision_by(end)) is not None:
        world.decide(decision)
    world.decide(PassTime(end))


def replay(setup, decisions, checker=None):
    """Execute decisions from the initial state, without a timeline."""
    world = World(setup, judge=checker)
    for decision in decisions:
        world.decide(decision)
    return world


def led_by(member, **setup):
    """A cluster with a leader that everybody knows."""
    world = World(Setup(seed=7, **setup))
    world.decide(Campaign(member))
    run_for(world, 150)
    assert leader_of_latest_term(world) == member
    return world


def put(world, member, path="/x", value="1"):
    request_id = world.clients.last_id + 1
    world.decide(Submit(member, request_id, KeyRequest(Method.PUT, path, value)))
    return request_id


def cut(text, world):
    return Cut(parse_cut(text, world.member_ids))


def role(world, member):
    return type(world.member(member).raft.role)

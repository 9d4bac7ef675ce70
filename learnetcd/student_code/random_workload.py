"""Random workloads (`--runs`): short random runs that put the log through many changes.

    seed 7       messages are lost, duplicated and reordered; occasionally a client reads or writes,
                 a member loses power, or a member starts an election although there is a leader
    seed 3, 6    the same, and the members also take snapshots and compact their logs

A run's only purpose is to call a member's parts with as many different inputs as possible. It
checks no invariants; the swarm (`learnetcd check swarm`) does that, with many more kinds of faults.
"""

from collections.abc import Iterator

from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.stepping.simulator.decisions import Campaign, Crash, Decision, Restart, Submit
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World

STEPS = 400
"""The length of a run."""

WORKLOAD_STREAM = 950
"""The stream number for this module's random draws."""


def random_setup(seed: int) -> Setup:
    """Set up three or five members on an unreliable network; every third seed adds snapshots."""
    members = (1, 2, 3) if seed % 2 else (1, 2, 3, 4, 5)
    snapshots = () if seed % 3 else (("snapshot_entries", 3), ("keep_entries", 1))
    return Setup(
        members=members,
        seed=seed,
        profile="etcd-3.3",
        network_ms=(10, 150),
        weather=(30, 60, 150),  # lost, duplicated and reordered messages per thousand
        knobs=(("heartbeat_ticks", 3), *snapshots),
    )


def decisions(world: World, seed: int) -> Iterator[Decision]:
    """Yield the decisions; the caller must apply each one before requesting the next."""
    request_id = 0
    for turn in range(STEPS):
        # Each turn makes two draws, and each draw needs a counter of its own.
        position = draw(seed, WORKLOAD_STREAM, counter=2 * turn, below=len(world.member_ids))
        chance = draw(seed, WORKLOAD_STREAM, counter=2 * turn + 1, below=100)
        member = world.member_ids[position]
        if chance < 10:
            request_id += 1
            yield Submit(member, request_id, random_request(seed, request_id))
        elif chance < 14 and not world.alive(member):
            yield Restart(member)
        elif chance == 14:
            yield Crash(member, kept=0)
        elif chance == 15:
            yield Campaign(member)
        elif (due := world.next_decision()) is not None:
            yield due


def random_request(seed: int, number: int) -> KeyRequest:
    """Return a random read, write, conditional write or delete."""
    keys = ("/x", "/y")
    key = keys[draw(seed, WORKLOAD_STREAM + 1, counter=number, below=len(keys))]
    value = str(number)
    match draw(seed, WORKLOAD_STREAM + 2, counter=number, below=7):
        case 0:
            return KeyRequest(Method.DELETE, key)
        case 1:
            return KeyRequest(Method.PUT, key, value, prev_exist=False)
        case 2:
            return KeyRequest(Method.PUT, key, value, prev_exist=True)
        case 3:
            return KeyRequest(Method.PUT, key, value, prev_value=str(number - 1))
        case 4:
            return KeyRequest(Method.GET, key, read=ReadKind.INDEX)
        case _:
            return KeyRequest(Method.PUT, key, value)

"""One moment of a recording on three simulated members, with the same leader and failures."""

from dataclasses import replace
from typing import NamedTuple

from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny_judge.recording import Recording
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.excerpt import excerpt
from learnetcd.tiny_stepper.frontends.kubectl.incidents import Stall, members_after
from learnetcd.tiny_stepper.frontends.kubectl.outage.run import find_failover
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import aim_of
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.simulator.loading.recording import RECORDED_CLIENT, RecordedRequests

SIMULATED = dict(zip(NAMES, ("S1", "S2", "S3"), strict=True))


class RaftOpening(NamedTuple):
    """How a simulated run gets to that moment."""

    recorded: RecordedRequests
    commands: list[Command]
    step: Step
    """What a store would do with the request."""
    successor: str
    """Who is elected, if the leader dies before it responds."""


def raft_opening(recording: Recording, number: int) -> RaftOpening:
    """A request that has waited or failed is sent again."""
    items = recording.items[:number]
    item, members = recording.items[number], members_after(items)
    successor = ""
    if failover := find_failover(recording.items, number):
        item, completed = failover
        items = recording.items[:completed]
        successor = SIMULATED[members_after(items).leader]
        members = replace(members, up=list(NAMES), leader=item.member)
    items.append(item.record if isinstance(item, Stall) else item)
    until_then = Recording(recording.snapshot, items)
    *_, step = play(until_then)
    recorded = excerpt(until_then, step.number)
    commands = [Command("crash", SIMULATED[name]) for name in NAMES if name not in members.up]
    if members.can_commit:
        commands.append(Command("time_out", SIMULATED[members.leader]))
    if isinstance(item, Stall):
        recorded = replace(recorded, title=aim_of(step.record), watches=())
        if not failover:  # the run would hold the request back until there is a leader
            recorded = replace(recorded, requests=())
            commands.append(
                v3_command(step.record.message, SIMULATED[item.member], RECORDED_CLIENT)
            )
    return RaftOpening(recorded, commands, step, successor)

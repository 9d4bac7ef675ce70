"""One moment of a recording on three simulated members, with the same ones down."""

from dataclasses import replace
from typing import NamedTuple

from learnetcd.tiny_judge.recording import Record, Recording
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.kubectl.excerpt import excerpt
from learnetcd.tiny_stepper.kubectl.incidents import NAMES, QUORUM, Members, Stall
from learnetcd.tiny_stepper.kubectl.outage.run import NO_REQUEST
from learnetcd.tiny_stepper.kubectl.outage.story import aim_of
from learnetcd.tiny_stepper.kubectl.replay import play
from learnetcd.tiny_stepper.v3.recording import RECORDED_CLIENT, RecordedRequests

SIMULATED = dict(zip(NAMES, ("S1", "S2", "S3"), strict=True))


class RaftOpening(NamedTuple):
    """How a simulated run gets to that moment."""

    recorded: RecordedRequests
    commands: list[Command]
    step: Step
    """What a store would do with the request."""


def raft_opening(recording: Recording, number: int) -> RaftOpening:
    """A request that has waited or failed is sent again."""
    items = recording.items[: number + 1]
    item = items[-1]
    up = next((one.up for one in reversed(items) if isinstance(one, Members)), NAMES)
    commands = [Command("crash", SIMULATED[name]) for name in NAMES if name not in up]
    if not isinstance(item, Record):
        items.append(item.record if isinstance(item, Stall) else NO_REQUEST)
    until_then = Recording(recording.snapshot, items)
    *_, step = play(until_then)
    recorded = excerpt(until_then, step.number)
    if isinstance(item, Stall):
        recorded = replace(recorded, title=aim_of(step.record.message))
    if step.record is NO_REQUEST:
        recorded = replace(recorded, title="etcd in the outage", watches=(), requests=())
    elif 0 < len(up) < QUORUM:  # the run would hold the request back until there is a leader
        recorded = replace(recorded, watches=(), requests=())
        commands.append(v3_command(step.record.message, SIMULATED[up[0]], RECORDED_CLIENT))
    return RaftOpening(recorded, commands, step)

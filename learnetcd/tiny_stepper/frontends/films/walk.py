"""A guided walk through the tiny edition, recorded for the stage.

Each step of the walk runs the actions in its `do` field, such as `sync S1; deliver S1 S2`. It then
shows the cluster beside a `line` of code that a `member` ran, with a `caption` and a `why`.
"""

from collections.abc import AsyncIterator, Mapping, Sequence
from dataclasses import replace
from functools import partial

from learnetcd.tiny_stepper.narration.beats import frames
from learnetcd.tiny_stepper.narration.beats.stepper import Stepper
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.faults import both_ways
from learnetcd.tiny_stepper.simulator.host import Host
from learnetcd.tiny_stepper.simulator.loading.sources import released_sources
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.view_model import code as code_view
from learnetcd.view_model import model

SNAPSHOT_COUNT = 5


def record(steps: Sequence[Mapping[str, str]], seed: int) -> list[model.Beat]:
    """Run the steps of a walk, and return a beat for each."""

    async def walk(world: World) -> list[model.Beat]:
        stepper = Stepper(world)
        calls: dict[str, list[code_view.Call]] = {name: [] for name in NAMES}
        await world.load()
        for step in steps:
            for action in filter(None, step.get("do", "").split(";")):
                async for taken in _perform(stepper, action):
                    stepper.report(taken)
                    for name, machine in world.machines.items():
                        calls[name] += machine.activity.calls
            _add_beat(stepper, step, calls[step["member"]])
        return stepper.animation.beats

    host = Host(released_sources(SNAPSHOT_COUNT), seed)
    try:
        return host.call(walk)
    finally:
        host.close()


async def _perform(stepper: Stepper, action: str) -> AsyncIterator[Step]:
    world = stepper.world
    match action.split():
        case "start", name:
            step = Step("restart" if stepper.animation.beats else "start", name)
            yield await stepper.take(step, partial(world.start, name))
        case "crash", name:
            yield await stepper.take(Step("crash", name), partial(world.crash, name))
        case ("tick",):
            yield await stepper.take(Step("tick"), world.tick)
        case "timeout", name:
            while not world.gates(name, "fsync"):  # an election begins by saving the vote
                assert not world.pending, f"the seed lets another member time out before {name}"
                yield await stepper.take(Step("tick"), world.tick)
        case "sync", name:
            yield await stepper.advance(*world.gates(name, "fsync"))
        case "deliver", sender, receiver:
            for packet in world.packets:
                if (packet.message.sender, packet.message.receiver) == (sender, receiver):
                    yield await stepper.advance(packet)
        case "cut", first, second:
            yield await stepper.take(
                Step("partition"), partial(world.cut, both_ways(first, second))
            )
        case ("heal",):
            yield await stepper.take(Step("heal"), partial(world.cut, frozenset()))
        case "put", name, assignment:
            key, value = assignment.split("=")
            send = partial(world.request, Request(len(world.requests) + 1, name, "put", key, value))
            yield await stepper.take(Step("request", name), send)
            yield await stepper.advance(*world.gates(name, "proposal"))
        case "respond", name:
            yield await stepper.advance(*world.gates(name, "response"))
        case ("settle",):
            while world.pending:
                yield await stepper.advance(world.pending[0])
        case _:
            raise AssertionError(f"the walk has no action {action!r}")


def _add_beat(stepper: Stepper, step: Mapping[str, str], calls: list[code_view.Call]) -> None:
    """Show the cluster as it is now, beside the last call in which a member ran the step's line."""
    animation = stepper.animation
    world = stepper.world
    name = step["member"]
    line = step["line"]
    calls = [call for call in calls if call.has_run(line)]
    assert calls, f"{name} has not run `{line}`"
    clients = frames.clients(world.requests[-1:], earlier=())
    frame = frames.draw(animation, world, counts_copies=False)
    frame = replace(frame, clients=clients, meters=(), empty_meter=None)
    before = animation.beats[-1].after if animation.beats else frame
    delivered = [message for message in before.messages if message not in frame.messages]
    sent = [message for message in frame.messages if message not in before.messages]
    animation.add(
        "walk",
        step["caption"],
        frame,
        *frames.message_flights(before, frame, delivered, sent),
        *frames.client_flights(before, frame),
        why=step["why"],
        label=step.get("label", ""),
        focus=name,
    )
    code = code_view.view_of(calls[-1], name, line)
    animation.beats[-1] = replace(
        animation.beats[-1], code=code, occurrences=stepper.journal.end_beat()
    )

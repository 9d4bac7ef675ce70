"""A guided walk through the tiny edition, recorded for the stage.

Each step of the walk runs the actions in its `do` field, such as `sync S1; deliver S1 S2`. It then
shows the cluster beside a `line` of code that a `member` ran, with a `caption` and a `why`.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from learnetcd import code_view, stage
from learnetcd.stage.drawing import Animation
from learnetcd.tiny_cluster import frames
from learnetcd.tiny_cluster.host import Host
from learnetcd.tiny_cluster.machine import NAMES
from learnetcd.tiny_cluster.sources import read_sources
from learnetcd.tiny_cluster.world import World

SNAPSHOT_COUNT = 5


def record(steps: Sequence[Mapping[str, str]], seed: int) -> list[stage.Beat]:
    """Run the steps of a walk, and return a beat for each."""
    animation = Animation(NAMES)

    async def walk(world: World) -> None:
        await world.load()
        world.modules.member.SNAPSHOT_COUNT = SNAPSHOT_COUNT
        for step in steps:
            for action in filter(None, step.get("do", "").split(";")):
                await _perform(world, action)
            _add_beat(animation, world, step)

    host = Host(read_sources(), seed)
    try:
        host.call(walk)
    finally:
        host.close()
    return animation.beats


async def _perform(world: World, action: str) -> None:
    match action.split():
        case "start", name:
            await world.start(name)
        case "crash", name:
            await world.crash(name)
        case ("tick",):
            await world.tick()
        case "timeout", name:
            while not world.gates(name, "fsync"):  # an election begins by saving the vote
                assert not world.pending, f"the seed lets another member time out before {name}"
                await world.tick()
        case "sync", name:
            await world.advance(*world.gates(name, "fsync"))
        case "deliver", sender, receiver:
            for packet in world.packets:
                if (packet.message.sender, packet.message.receiver) == (sender, receiver):
                    await world.advance(packet)
        case "cut", *names:
            world.cut({frozenset(names)})
        case ("heal",):
            world.cut(set())
        case "put", name, assignment:
            key, value = assignment.split("=")
            await world.request(name, key, value, is_local=False)
            await world.advance(*world.gates(name, "proposal"))
        case "respond", name:
            await world.advance(*world.gates(name, "response"))
        case ("settle",):
            while world.pending:
                await world.advance(world.pending[0])
        case _:
            raise AssertionError(f"the walk has no action {action!r}")


def _add_beat(animation: Animation, world: World, step: Mapping[str, str]) -> None:
    """Show the cluster as it is now, beside the last call in which a member ran the step's line."""
    name = step["member"]
    line = step["line"]
    calls = [call for call in world.machines[name].calls if call.has_run(line)]
    assert calls, f"{name} has not run `{line}`"
    clients = frames.clients(world.requests[-1:], earlier=())
    frame = replace(frames.draw(animation, world), clients=clients, meters=())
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
    animation.beats[-1] = replace(animation.beats[-1], code=code)

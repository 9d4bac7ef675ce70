"""A guided walk through the tiny edition, recorded for the stage.

Each step of the walk runs the actions in its `do` field, such as `sync S1; deliver S1 S2`. It then
shows the cluster beside a `line` of code that a `member` ran, with a `caption` and a `why`.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory

import trio
from trio.testing import MockClock

from learnetcd import code_view, stage
from learnetcd.stage.animation.journeys import client_message
from learnetcd.tiny.member import TICK_SECONDS
from learnetcd.verification.tiny.drawing import Animation, arrival, departure
from learnetcd.verification.tiny.editions import FOLDER
from learnetcd.verification.tiny.scripted import NAMES, ScriptedCluster
from learnetcd.verification.tiny.stage import with_timer


def record(steps: Sequence[Mapping[str, str]], seed: int) -> list[stage.Beat]:
    """Run the steps of a walk, and return a beat for each."""
    animation = Animation(NAMES)

    async def main(directory: Path, calls: list[code_view.Call]) -> None:
        async with trio.open_nursery() as nursery:
            cluster = ScriptedCluster(directory, seed, nursery, calls)
            for step in steps:
                await _run_actions(cluster, step.get("do", ""))
                add_beat(animation, cluster, step)
            nursery.cancel_scope.cancel()

    with TemporaryDirectory() as directory, code_view.record([FOLDER]) as calls:
        trio.run(main, Path(directory), calls, clock=MockClock())
    return animation.beats


async def _run_actions(cluster: ScriptedCluster, actions: str) -> None:
    """Run actions that are separated by semicolons. Each verb is a method of the cluster."""
    for action in actions.split(";"):
        if action:
            verb, *arguments = action.split()
            await getattr(cluster, verb)(*arguments)


def add_beat(animation: Animation, cluster: ScriptedCluster, step: Mapping[str, str]) -> None:
    """Show the cluster as it is now, beside the last call in which a member ran the step's line."""
    name = step["member"]
    line = step["line"]
    frame = draw(animation, cluster)
    calls = [call for call in cluster.calls[name] if call.has_run(line)]
    assert calls, f"{name} has not run `{line}`"
    moves = flights(animation.beats[-1].after, frame) if animation.beats else ()
    label = step.get("label", "")
    animation.add("walk", step["caption"], frame, *moves, why=step["why"], label=label, focus=name)
    code = code_view.view_of(calls[-1], name, line)
    animation.beats[-1] = replace(animation.beats[-1], code=code)


def draw(animation: Animation, cluster: ScriptedCluster) -> stage.Frame:
    """The cluster as it is now."""
    members = [_draw_member(animation, cluster, name) for name in NAMES]
    messages = [
        animation.message(message, str(number)) for number, message in cluster.messages.items()
    ]
    frame = animation.frame(members, messages, now_ms=cluster.now_ms)
    links = []
    for link in frame.links:
        is_up = {frame.name(link.a), frame.name(link.b)} not in cluster.cut_links
        links.append(stage.Link(link.a, link.b, a_to_b=is_up, b_to_a=is_up))
    return replace(frame, links=tuple(links), clients=tuple(cluster.clients))


def _draw_member(animation: Animation, cluster: ScriptedCluster, name: str) -> stage.Member:
    raft = cluster.members[name].raft
    role = raft.role if name in cluster.running else "down"
    member = animation.member(
        name,
        role,
        raft.term,
        raft.voted_for,
        raft.log,
        raft.commit_index,
        is_saved=lambda entry: entry.index <= cluster.synced_index[name],
    )
    return with_timer(member, raft, TICK_SECONDS)


def flights(before: stage.Frame, after: stage.Frame) -> Iterator[stage.Flight]:
    """The messages that arrive between two frames, and then those that leave."""
    for message in before.messages:
        if message not in after.messages:
            yield arrival(message)
    for message in after.messages:
        if message not in before.messages:
            yield departure(message, is_lost=False)
    for client in set(after.clients) - set(before.clients):
        if client.state == "waiting":
            message = client_message(client, "request")
            yield stage.Flight(message, departs=0, arrives=0.5, start=0, end=1, fate="arrives")
        else:
            message = client_message(client, "response")
            yield stage.Flight(message, departs=0.5, arrives=1, start=0, end=1, fate="arrives")

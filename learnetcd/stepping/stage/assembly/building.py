"""Building a beat from its parts: its frames, and the flights of its messages (see `model`)."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import lru_cache

from learnetcd.etcd.raft.messages import AppendEntriesReply
from learnetcd.etcd.raft.roles import Leader
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.assembly.hops import plan_hops
from learnetcd.stepping.stage.assembly.observations import with_observations
from learnetcd.stepping.stage.assembly.waypoints import with_waypoints
from learnetcd.stepping.stage.captions import BeatText
from learnetcd.stepping.stage.frames import (
    annotate_client,
    client_from_record,
    frame_from_world,
    latest_clients,
)
from learnetcd.stepping.stage.frames.changes import mark_changes
from learnetcd.stepping.stage.steps.journeys import journeys_in, responses_in
from learnetcd.stepping.stage.steps.memory import BeatPart
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.view_model.facts.messages import as_heartbeat_reply
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.ids import message_id


def build_beat(
    parts: Sequence[BeatPart],
    text: BeatText,
    *,
    has_board: bool,
    shows_stores: bool = False,
    with_clients: Callable[[Frame], Frame] = lambda frame: frame,
) -> Beat:
    """The beat of some consecutive parts. Beside a board, the cluster is not animated.

    `with_clients` chooses and names the clients of each frame.
    """
    steps = tuple(step for part in parts for step in part.span.steps)
    span = Span(parts[0].span.before, steps, parts[-1].span.after)
    since = span.before.step
    frame = _with_routine_acks(_frame_between_parts(span.before, 0), span.before)
    before = parts[0].memory.annotate_frame(frame, since, text.subjects)
    after = parts[-1].memory_after.annotate_frame(_frame_after(span, before), since, text.subjects)
    if shows_stores:
        before = with_observations(before, span.before, parts[0].memory)
        after = with_observations(after, span.after, parts[-1].memory_after)
    start = with_clients(before)
    end = with_clients(after if has_board else mark_changes(after, before))
    beat = replace(build_still_beat(end, text), first=since + 1, before=start, ready=start)
    if has_board:
        return beat
    hops, flights = plan_hops(span, journeys_in(span, before, after))
    return with_waypoints(replace(beat, flights=flights), parts, hops, with_clients)


def build_still_beat(frame: Frame, text: BeatText) -> Beat:
    """A beat in which nothing moves."""
    return Beat(
        first=frame.step + 1,
        last=frame.step,
        kind=text.kind,
        caption=text.caption,
        why=text.why,
        citation=text.citation,
        label=text.label,
        focus=text.focus,
        waited_ms=0,
        before=frame,
        ready=frame,
        after=frame,
        flights=(),
        subjects=text.subjects,
        topic=text.topic,
    )


@lru_cache(maxsize=4)
def _frame_between_parts(world: World, diverged_at: int) -> Frame:
    """Such a world never changes. It ends one beat and begins the next."""
    return frame_from_world(world, diverged_at=diverged_at)


def _frame_after(span: Span, before: Frame) -> Frame:
    """The frame after a span. It still shows where logs were repaired, and any response."""
    frame = _frame_between_parts(span.after, before.diverges_at)
    if answered := [client_from_record(record) for _, record in responses_in(span)]:
        others = [client for client in frame.clients if client.id != answered[-1].id]
        latest = annotate_client(answered[-1], span.after)
        frame = replace(frame, clients=latest_clients([*others, latest]))
    return _with_routine_acks(frame, span.after)


def _with_routine_acks(frame: Frame, world: World) -> Frame:
    """Draw an acknowledgment that tells its leader nothing new as the reply to a heartbeat."""
    routine = set()
    for packet in world.packets():
        reply = packet.message
        if not isinstance(reply, AppendEntriesReply) or not world.alive(reply.receiver):
            continue
        raft = world.member(reply.receiver).raft
        if reply.rejected or reply.term != raft.term or not isinstance(raft.role, Leader):
            continue
        progress = raft.role.progress.get(reply.sender)
        if progress and reply.index <= progress.match_index and not packet.copy:
            routine.add(message_id(*packet.key))
    messages = []
    for message in frame.messages:
        if message.id in routine:
            messages.append(as_heartbeat_reply(message))
        else:
            messages.append(message)
    return replace(frame, messages=tuple(messages))

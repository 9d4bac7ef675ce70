"""Skimming: which steps of a long run need no replay.

A timeline keeps a world every few hundred steps. Two of those, and the decisions between them, show
whether that *block* had only heartbeats and successful puts. Of a series of such blocks, only the
ends are replayed, so ten idle minutes cost no more than twenty seconds.
"""

from collections.abc import Hashable, Iterator
from itertools import accumulate, groupby, pairwise
from typing import NamedTuple

from learnetcd.stepping.labels.requests import request_label
from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.timeline import FRAME_INTERVAL, Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members, violations
from learnetcd.view_model.layout.diagram.delays import LONG_FLIGHT_MS
from learnetcd.views.figures.any_run.draft import OMITTED, SKIMMED

MAX_REPLAYED_STEPS = 20_000
REPLAYED = "replayed"

ROUTINE_DECISIONS = (
    decisions.Deliver,
    decisions.Drop,
    decisions.FireTimer,
    decisions.Sync,
    decisions.ApplyCommitted,
    decisions.KeepSnapshot,
    decisions.PassTime,
    decisions.Submit,
    decisions.Dispatch,
    decisions.TypeLine,
)


class Section(NamedTuple):
    """Consecutive steps, which are replayed, skimmed or omitted."""

    kind: str
    steps: range


def sections_of(timeline: Timeline, first: int, scripted_until: int) -> Iterator[Section]:
    """Divide a run, from a step to its end. The first and the last section are replayed."""
    start = max(first, scripted_until)
    kept = (step for step in range(0, timeline.step, FRAME_INTERVAL) if step >= start)
    edges = [first - 1, *kept, timeline.step]
    worlds = map(timeline.world_at, edges[1:-1])
    patterns = [None, *(_pattern(timeline, *pair) for pair in pairwise(worlds)), None]
    kinds = [REPLAYED] * (len(edges) - 1)
    for block in range(1, len(kinds) - 1):
        previous, own, following = patterns[block - 1 : block + 2]
        if own is not None and previous == own == following:
            kinds[block] = SKIMMED
    replayed = [block for block, kind in enumerate(kinds) if kind == REPLAYED]
    at_each_end = MAX_REPLAYED_STEPS // FRAME_INTERVAL // 2
    if excess := replayed[at_each_end:-at_each_end]:
        for block in range(excess[0], excess[-1] + 1):
            kinds[block] = OMITTED
    ends = accumulate(len(list(alike)) for _, alike in groupby(kinds))
    for block, end in pairwise([0, *ends]):
        yield Section(kinds[block], range(edges[block] + 1, edges[end] + 1))


def requests_between(timeline: Timeline, before: World, after: World) -> list[ClientRecord]:
    """The requests that wait at any time between two worlds, with their final outcomes."""
    made = timeline.decisions_between(before.step, after.step)
    sent = (decision.request_id for decision in made if isinstance(decision, decisions.Submit))
    return [timeline.world.clients[id_] for id_ in (*before.clients.pending, *sent)]


def _pattern(timeline: Timeline, before: World, after: World) -> Hashable:
    """What a block has in common with those that it repeats; None if it may interrupt them."""
    state = _steady_state(before)
    if state is None or state != _steady_state(after):
        return None
    for decision in timeline.decisions_between(before.step, after.step):
        is_loss = isinstance(decision, decisions.Drop) and before.alive(decision.receiver)
        if is_loss or not isinstance(decision, ROUTINE_DECISIONS):
            return None
    requests = requests_between(timeline, before, after)
    has_watchers = any(before.clients[id_].watches for id_ in before.clients.open_ids())
    if (requests and has_watchers) or not all(map(_is_prompt_put, requests)):
        return None
    return state, frozenset(record.member for record in requests)


def _steady_state(world: World) -> Hashable:
    """What an election or an expiry would change; None if the cluster is in trouble."""
    members = running_members(world)
    has_late_message = any(
        world.now - packet.sent_at >= LONG_FLIGHT_MS for packet in world.packets()
    )
    if world.cuts or has_late_message or not all(member.raft.leader for member in members):
        return None
    states = (
        (member.raft.term, len(member.store.deadlines), len(member.v3.store.leases.by_id))
        for member in members
    )
    return len(violations(world)), *states


def _is_prompt_put(record: ClientRecord) -> bool:
    label = request_label(record.request)
    is_plain = label.verb == "put" and label == label.without_options
    is_prompt = record.answered_at - record.asked_at < LONG_FLIGHT_MS
    return is_plain and is_prompt and record.outcome == "done"

"""A member as the stage draws it: its card and its log."""

from dataclasses import replace
from functools import partial
from itertools import combinations

import trio

from learnetcd.tiny.raft import Entry
from learnetcd.tiny_stepper.drawing.frames.drawing import Animation
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.rosters import REMOVED
from learnetcd.tiny_stepper.simulator.safety import Safety
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.view_model import model
from learnetcd.view_model.code.tracer import parse_source
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model import Progress

HEARTBEAT_FUNCTIONS = (
    "run_timer", "run", "step", "tick", "broadcast_append", "send_append", "send", "send_messages",
)  # fmt: skip
"""Those that lead from a leader's timer to its heartbeats."""


def draw_members(animation: Animation, world: World) -> list[model.Member]:
    """The members as they are now, with what has changed since the previous beat."""
    states = world.states.values()
    conflicts = (a.log.first_conflict(b.log) for a, b in combinations(states, 2))
    diverges_at = min(filter(None, conflicts), default=0)
    members = [_member(animation, state, world, diverges_at) for state in states]
    if failed := {one.command for one in world.requests if _is_refused_write(one)}:
        members = list(map(partial(_with_failures, failed), members, states, strict=True))
    if not animation.beats:
        return members
    earlier = animation.beats[-1].after.members
    earlier += tuple(members[len(earlier) :])  # those that have just been added
    if world.safety.violations:
        members = list(
            map(partial(_with_lost_entries, world.safety), members, earlier, strict=False)
        )
    return list(map(with_past, members, earlier, strict=False))


def _is_refused_write(request: Request) -> bool:
    response = request.response
    return bool(request.command and response.error_code) and response.state == "failed"


def _with_failures(commands: set[str], member: model.Member, state: State) -> model.Member:
    """A write that the store refuses is committed too, and would seem to contradict the store."""
    indexes = {entry.index for entry in state.log.entries if entry.command in commands}
    log = (
        replace(tile, text=Label("failed ", Label(tile.text).without_options))
        if tile.index in indexes
        else tile
        for tile in member.log
    )
    return replace(member, log=tuple(log))


def _member(animation: Animation, state: State, world: World, diverges_at: int) -> model.Member:
    member = animation.member(
        state.name,
        state.role,
        state.term,
        state.voted_for,
        state.log,
        state.commit_index,
        is_saved=state.durable.holds,
        is_ruled_out=world.safety.is_ruled_out,
        applied_index=state.applied_index,
        diverges_at=diverges_at,
    )
    if state.role == REMOVED or (world.rosters.has_removed(state.name) and not state.is_up):
        member = replace(member, role="follower" if state.is_up else "down", membership=REMOVED)
    elif state.cluster != world.rosters.cluster:
        member = replace(member, membership="outside")
    if state.is_new and not state.has_left:
        return replace(member, is_new=True)
    if state.name in world.faults.paused:
        member = replace(member, paused=True)
    if state.timer:
        ticks_left, ticks = state.timer
        left_ms = ticks_left * world.tick_ms
        if tick_ms := _time_to_tick_ms(state.name, world):
            left_ms -= world.tick_ms - tick_ms
        timeout_ms = ticks * world.tick_ms
        return replace(member, timer=left_ms / timeout_ms, timer_ms=left_ms, timeout_ms=timeout_ms)
    if state.match_index and state.next_index:
        progress = [
            Progress(id_, state.match_index[peer], state.next_index[peer])
            for peer, id_ in animation.ids.items()
            if peer != state.name and peer in state.match_index and peer in state.next_index
        ]
        return replace(member, progress=tuple(progress), heartbeat_ms=_heartbeat_ms(state, world))
    return member


def _heartbeat_ms(leader: State, world: World) -> int | None:
    """The time until a leader's next tick, unless an edit may keep that from sending anything."""
    if leader.role != "leader" or not leader.match_index or not _sends_on_ticks(world.sources):
        return None
    return _time_to_tick_ms(leader.name, world)


def _sends_on_ticks(sources: Sources) -> bool:
    if sources.raft or sources.member or not sources.changes:
        return sources.is_ours or sources.is_released
    return not any(
        function.name in HEARTBEAT_FUNCTIONS
        and function.lineno <= change.line <= (function.end_lineno or 0)
        for change in sources.changes
        for function in parse_source(sources.texts[change.path]).functions.values()
    )


def _time_to_tick_ms(name: str, world: World) -> int | None:
    if name in world.faults.paused:
        return None
    for task in world.machines[name].tasks:
        for frame, _ in task.iter_await_frames():
            if task.name.endswith(".run_timer") and frame.f_code is trio.sleep_until.__code__:
                return round(1000 * (float(frame.f_locals["deadline"]) - trio.current_time()))
    return None


def _with_lost_entries(safety: Safety, member: model.Member, old: model.Member) -> model.Member:
    """Keep showing the committed entries that others have overwritten."""
    log = []
    for tile in member.log:
        earlier = old.tile_at(tile.index)
        if earlier and safety.is_ruled_out(Entry(tile.index, tile.term, "")):
            tile = replace(tile, was=earlier.was)
        log.append(tile)
    return replace(member, log=tuple(log))


def with_past(member: model.Member, old: model.Member) -> model.Member:
    """Mark the role and the term that a member has had until now."""
    if not member.up and (old.role == "leader" or old.has_led):
        member = replace(member, has_led=True)
    if (member.term, member.role) == (old.term, old.role):
        return member
    was_term = old.term if old.term != member.term else 0
    was_leader = old.role == "leader" and member.role != "leader"
    return replace(member, was_term=was_term, was_leader=was_leader)

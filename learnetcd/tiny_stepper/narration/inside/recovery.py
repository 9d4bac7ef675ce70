"""The routes that no request causes: a member's recovery, and a snapshot that it takes.

    1 read   2 load   3 fetch   4 commit   5 fsync   6 install   7 apply

Like a request's, these boxes come from comparing the member's states, and are numbered in order.
"""

from collections.abc import Iterator, Sequence
from itertools import pairwise

from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.inside.route import Route
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.view_model.inside import RAFT, SNAPSHOT, STORE, WAL
from learnetcd.view_model.model.board import BoardArrow

MAX_STEPS = 40
"""A recovery that takes longer is stuck, and no longer the subject."""


def recovery_start(moments: Sequence[Moment], name: str, since: int) -> int | None:
    """The step at which a member has restarted or installed a snapshot.

    None if it is down, or had caught up before the step `since`.
    """
    for number in reversed(range(max(1, len(moments) - MAX_STEPS), len(moments))):
        if name not in moments[number - 1].states:  # it has only just been added
            return None
        old, new = moments[number - 1].states[name], moments[number].states[name]
        if not new.is_up or (number < since and _has_caught_up(moments[number], name)):
            return None
        if not old.is_up:
            return number
        if _installs_snapshot(old, new):
            return recovery_start(moments[:number], name, number) or number
    return None


def recovery_route(moments: Sequence[Moment], name: str, start: int) -> Route:
    """The boxes of a recovery that has begun at a step, and what the leader is sending it."""
    now = moments[-1]
    route = Route(name, now)
    for before, after in pairwise(moments[start - 1 :]):
        _add_boxes(route, before.states[name], after.states[name])
    for message in now.beat.after.messages:
        if message.receiver == now.id_of(name) and message.kind in ("snapshot", "entry"):
            sender = now.beat.after.name(message.sender)
            label = "entries" if message.kind == "entry" else message.kind
            route.arrows.append(BoardArrow(message.id, sender, RAFT, label))
            break
    return route


def snapshot_route(moments: Sequence[Moment], name: str, since: int) -> Route | None:
    """The box of a member's own snapshot, unless that was on disk before the step `since`."""
    old, new = moments[max(0, since - 1)].state_of(name), moments[-1].states[name]
    if not (new.is_up and old.durable.snapshot.index < new.log.snapshot.index):
        return None
    route = Route(name, moments[-1])
    route.add(SNAPSHOT, "save", [STORE], is_done=new.durable.snapshot == new.log.snapshot)
    return route


def moves_between(old: State, new: State) -> Iterator[tuple[str, range]]:
    """What a step has moved into a recovering member's log and store, with the entries' indexes."""
    covered = range(1, new.log.snapshot.index + 1)
    if not old.is_up:
        yield "read", range(covered.stop, new.log.last_index + 1)
        if new.applied_index:
            yield "load", covered
        return
    fetched = [entry.index for entry in new.log.entries if not old.log.holds(entry)]
    if _installs_snapshot(old, new):
        yield "transfer", covered
    elif new.role == "follower" and fetched:
        yield "fetch", range(fetched[0], fetched[-1] + 1)
    elif new.commit_index > old.commit_index:
        yield "commit", range(old.commit_index + 1, new.commit_index + 1)
    if old.applied_index < old.log.snapshot.index <= new.applied_index:
        yield "install", covered
    elif new.applied_index > old.applied_index:
        yield "apply", range(old.applied_index + 1, new.applied_index + 1)


def _add_boxes(route: Route, old: State, new: State) -> None:
    moves = dict(moves_between(old, new))
    if "read" in moves:
        route.add(RAFT, "read", [WAL])
    if "load" in moves:
        route.add(STORE, "load", [SNAPSHOT])
    if "transfer" in moves:
        route.add(RAFT, "fetch", [new.leader], label="snapshot")
    if "fetch" in moves:
        route.add(RAFT, "fetch", [new.leader], label="entries")
    if "commit" in moves:
        route.add(RAFT, "commit", [new.leader if new.role == "follower" else RAFT], label="commit")
    if any(not old.durable.holds(entry) for entry in new.durable.entries):
        route.add(WAL, "fsync", [RAFT])
    if "install" in moves:
        route.add(STORE, "install", [SNAPSHOT])
    if "apply" in moves:
        route.add(STORE, "apply", [RAFT])


def _installs_snapshot(old: State, new: State) -> bool:
    """A member's own snapshot has only what it has applied."""
    return new.log.snapshot.index > max(old.log.snapshot.index, new.applied_index)


def _has_caught_up(moment: Moment, name: str) -> bool:
    state = moment.states[name]
    committed = max(other.commit_index for other in moment.states.values())
    return bool(state.leader) and state.applied_index >= max(1, committed)

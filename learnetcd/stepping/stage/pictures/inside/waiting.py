"""The requests that are in flight at one member together, or that a slow store holds up.

Inside then goes by beat instead of by box. `overlaps` puts all of them on the map, which has
the route of the one that the caption is about, and `waiting_captions` words the beat.
"""

from typing import NamedTuple

from learnetcd.etcd.tracing import replication
from learnetcd.stepping.session.build_views.request_outcomes import is_read
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.inside.waits import (
    APPLIER,
    Backlog,
    has_slow_store,
    pending_at,
)
from learnetcd.stepping.stage.pictures.picture import BeatContext

ABOUT_ENTRIES = (replication.EntriesAccepted, replication.EntryCommitted, replication.CommitLearned)


class Crowd(NamedTuple):
    """A member, and the requests that are or were in flight there together."""

    member: int
    records: list[ClientRecord]
    has_slow_store: bool = False


def crowd(context: BeatContext, record: ClientRecord | None) -> Crowd | None:
    """The requests around the beat's own; None if that request's path says it all."""
    world = context.world
    default = record.member if record else world_queries.leader_of_latest_term(world)
    member = contents.shown_member(context, default)
    if not world.alive(member) and (record is None or record.is_connection_refused):
        return None
    records = overlapping(world, record) if record else []
    if has_slow_store(world, member) or _was_slow(context, member, records):
        if all(0 < record.answered_in <= _last_fast_step(context, member) for record in records):
            records = []
        records = [*_write_being_saved(context, member, records), *records]
        watches = (world.clients[id_] for id_ in world.clients.watching)
        records = [*(watch for watch in watches if watch.member == member), *records]
        return Crowd(member, records, has_slow_store=True)
    waited = [record for record in records if record.answered_in != record.asked_in]
    is_over = all(0 < record.answered_in <= context.before.step for record in waited)
    return Crowd(member, records) if len(waited) > 1 and not is_over else None


def overlapping(world: World, record: ClientRecord) -> list[ClientRecord]:
    """A request, the pending ones at its member, and the recent ones that overlap any of them."""
    found = {other.request_id: other for other in (record, *pending_at(world, record.member))}
    since = min(other.asked_in for other in found.values())
    for other in sorted(contents.recent_requests(world), key=lambda other: -other.answered_in):
        if other.member == record.member and other.answered_in >= since:
            found[other.request_id] = other
            since = min(since, other.asked_in)
    return [found[id_] for id_ in sorted(found)]


def _was_slow(context: BeatContext, member: int, records: list[ClientRecord]) -> bool:
    """Whether the store was slow at the start of the beat, or while these requests waited."""
    since = min([context.before.step, *(record.asked_in for record in records)])
    worlds = (world for world in (*context.earlier, context.before) if world.step >= since)
    is_new = bool(records) and records[0].asked_in > context.before.step
    return not is_new and any(
        world.alive(member) and has_slow_store(world, member) for world in worlds
    )


def _write_being_saved(
    context: BeatContext, member: int, records: list[ClientRecord]
) -> list[ClientRecord]:
    """The last write of a named client before a backend commit, unless it is among `records`."""
    since = min([context.before.step, *(record.asked_in for record in records)])
    worlds = (*context.earlier, context.before, context.world)
    recent = (world for world in worlds if world.step >= since and world.alive(member))
    if not any(world.machine(member).backend for world in recent):
        return []
    writes = [
        record
        for record in contents.recent_requests(context.world)
        if record.member == member and record.outcome == "done" and not is_read(record.request)
        if record.answered_in <= since and record.request_id in context.client_names
    ]
    return [write for write in writes[-1:] if write not in records]


def _last_fast_step(context: BeatContext, member: int) -> int:
    """The step before the store became slow. What was over by then needs no card."""
    worlds = (*context.earlier, context.world)
    step = worlds[0].step
    for world in worlds:
        if world.alive(member) and has_slow_store(world, member):
            break
        step = world.step
    return step


def ended_requests(context: BeatContext, crowd: Crowd) -> list[ClientRecord]:
    """The requests that have ended in this beat, even those too old to be in the crowd."""
    ids = {
        record.request_id for record in (*crowd.records, *pending_at(context.before, crowd.member))
    }
    records = filter(contents.is_plain_request, (context.world.clients[id_] for id_ in sorted(ids)))
    return [record for record in records if record.answered_in > context.before.step]


def moved_requests(context: BeatContext, crowd: Crowd) -> list[ClientRecord]:
    """The pending requests that are new in this beat, or that wait for something new."""
    if not (context.world.alive(crowd.member) and context.before.alive(crowd.member)):
        return []
    old, new = Backlog(context.before, crowd.member), Backlog(context.world, crowd.member)
    pending = pending_at(context.world, crowd.member)
    return [
        record
        # The caption of a beat that confirms a read is about that read.
        for record in contents.confirmed_reads(context, pending) or pending
        if record.asked_in > context.before.step or new.wait_of(record) != old.wait_of(record)
    ]


def is_about_commit(context: BeatContext, crowd: Crowd, moved: ClientRecord) -> bool:
    """Whether a request has only reached a fast applier. Raft's caption then reports the commit."""
    wait = Backlog(context.world, crowd.member).wait_of(moved)
    return wait.what == APPLIER and not crowd.has_slow_store


def subject_of(context: BeatContext, crowd: Crowd) -> ClientRecord | None:
    """The request that the beat's caption names, or else the latest one that still waits."""
    if ended := ended_requests(context, crowd):
        return ended[0]
    moved = moved_requests(context, crowd)
    if moved and not is_about_commit(context, crowd, moved[-1]):
        return moved[-1]
    pending = pending_at(context.world, crowd.member)
    pending = contents.confirmed_reads(context, pending) or pending
    events = [step.cause.event for step in context.steps if step.cause]
    commits = [event for event in events if isinstance(event, replication.EntryCommitted)]
    reported = (commits or events)[-1:]
    indexes = [event.last for event in reported if isinstance(event, ABOUT_ENTRIES)]
    if indexes and context.world.alive(crowd.member):  # Raft's caption is about that entry
        backlog = Backlog(context.world, crowd.member)
        named = [record for record in pending if backlog.wait_of(record).entry == indexes[0]]
        pending = named[:1] or moved or pending
    records = pending or list(filter(contents.is_plain_request, crowd.records))
    return records[-1] if records else None

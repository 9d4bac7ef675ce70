"""What each request at a member waits for. `overlaps` shows it.

    a write                its fsync, its commit, the applier
    a linearizable read    a read index, the entries up to there, the readers' lock
    a serializable read    the readers' lock

Everything is read from the member's state, and needs no replay.
"""

from functools import cached_property
from typing import NamedTuple

from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import ApplyCommitted
from learnetcd.stepping.simulator.server.routing import is_locked_out
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import RECENT_RECORDS
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.view_model.inside import RAFT, WAL
from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.member_map.wires import QUEUE


class Wait(NamedTuple):
    """What a request waits for."""

    what: str
    """The words after "waits for"."""
    entry: int = 0
    """The index in this member's log, if it waits for an entry there."""


LOCK = Wait("the backend commit")
READ_INDEX = Wait("a read index")
APPLIER = "the applier"


class Backlog:
    """The entries that a running member has not applied, and the requests that wait there."""

    def __init__(self, world: World, member: int) -> None:
        self.world = world
        self.member = world.member(member)
        log = self.member.raft.log
        first = max(log.first_index, self.member.applied_index + 1)
        unqueued = max(first, self.member.apply_queue.end)
        unsynced = max(unqueued, log.durable_index + 1)
        if log.commit_index >= unqueued:  # only an fsync keeps a committed entry from the queue
            unsynced = unqueued
        self.indexes = range(first, log.last_index + 1)
        self.rows = {
            QUEUE: range(first, unqueued),
            RAFT: range(unqueued, unsynced),
            WAL: range(unsynced, log.last_index + 1),
        }
        """The indexes that each part of the member holds up, oldest first."""

    def entry_text(self, index: int) -> Label:
        """An entry in a few characters: `x=1`."""
        entry = self.member.raft.log.entry(index)
        return contents.entry_tile_text(entry, self.world, self.member.id)

    def wait_of(self, record: ClientRecord) -> Wait:
        """What a pending request waits for."""
        world, member = self.world, self.member
        id_ = record.request_id
        name = member_name(member.id)
        if world.paused(member.id):
            return Wait(f"{name} to resume")
        if is_locked_out(world, record):
            return LOCK
        if id_ not in member.waiting:
            return Wait(f"{name} to serve it" if id_ in world.clients.queued else "its connection")
        if id_ in member.asked_reads:
            return READ_INDEX
        if read_index := member.fresh_reads.get(id_):
            if read_index in self.indexes:
                return Wait(Label(self.entry_text(read_index), " to be applied"), read_index)
            return Wait(f"{name} to catch up")
        if index := self._index_by_request.get(id_):
            return Wait(self._next_need(index), index)
        if id_ in self._overwritten_requests:
            return Wait("an overwritten entry")
        # Its proposal is held, on its way or lost. The member cannot always tell.
        return Wait("a log entry" if member.raft.leader else "a leader")

    def _next_need(self, index: int) -> str:
        if index in self.rows[QUEUE]:
            return APPLIER
        if index in self.rows[WAL]:
            return "an fsync"
        return "a majority" if self.member.raft.leader == self.member.id else "news of a commit"

    @cached_property
    def _index_by_request(self) -> dict[int | None, int]:
        log = self.member.raft.log
        # If the network has duplicated a proposal, the first copy answers its client.
        return {entry_request_id(log.entry(index)): index for index in reversed(self.indexes)}

    @cached_property
    def _overwritten_requests(self) -> set[int | None]:
        """Those whose entries are still in the WAL's file, but no longer in the log."""
        log = self.member.raft.log
        records = self.world.disk(self.member.id).last_records(RECENT_RECORDS)
        return {
            entry_request_id(entry)
            for _, entry in records
            if isinstance(entry, Entry) and entry.index >= log.first_index
            if entry.index > log.last_index or log.entry(entry.index).term != entry.term
        }


def has_slow_store(world: World, member: int) -> bool:
    """Whether a member's applier is slow, or its store is locked."""
    machine = world.machine(member)
    return machine.has_slow_applier or machine.backend is not None


def pending_at(world: World, member: int) -> list[ClientRecord]:
    """The clients' requests that have been sent to a member and have no response, oldest first."""
    records = (world.clients[id_] for id_ in world.clients.pending)
    return [
        record
        for record in records
        if record.member == member and contents.is_plain_request(record)
    ]


def has_slow_apply(span: Span) -> bool:
    """Whether a slow applier finishes a batch in a span."""
    applies = (step.decision for step in span.steps if isinstance(step.decision, ApplyCommitted))
    return any(span.after.machine(applied.member).has_slow_applier for applied in applies)


def ends_beat(span: Span, picture: str, shown: int) -> bool | None:
    """Whether a span changes the waits in Inside or Memory; None leaves it to the picture.

    `shown` is 0 if the picture follows the requests from member to member.
    """
    if picture not in ("member", "disk"):
        return None
    before, after = span.before, span.after
    has_request = before.clients.last_id != after.clients.last_id
    has_timeout = any(step.cause and step.cause.kind == "timeout" for step in span.steps)
    if picture == "member" and (has_request or has_timeout):
        return None
    has_only_cards = []
    for member in {*before.alive_ids} & {*after.alive_ids}:
        pending = pending_at(after, member)
        if member != shown and (shown or not pending):
            continue
        is_slow = has_slow_store(after, member)
        old, new = Backlog(before, member), Backlog(after, member)
        if is_slow and old.rows[QUEUE] != new.rows[QUEUE]:
            return True
        has_cards = picture == "member" and bool(pending) and (is_slow or len(pending) > 1)
        if has_cards and any(old.wait_of(record) != new.wait_of(record) for record in pending):
            return True
        has_only_cards.append(has_cards and is_slow)
    if has_only_cards and all(has_only_cards):  # behind a slow store, an fsync changes no wait
        return any(step.client_updates for step in span.steps)
    return None

"""Reads the facts about a member's memory and disk from a beat's worlds."""

from collections.abc import Iterable
from math import inf

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import Entry, Snapshot
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import storage
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks.disk_faults import SOUND
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import has_torn_record, read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.contents import entry_tile_text, member_events
from learnetcd.stepping.stage.pictures.memory import recovery
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.view_model.memory.facts import (
    Disk,
    Record,
    SavedKeys,
    Volatile,
    choose_columns,
)

FREQUENT_SNAPSHOTS = 20
"""With at most this many entries between snapshots, their row is there from the start."""


class DiskReader:
    """The pictured member at the end of a beat."""

    def __init__(self, context: BeatContext) -> None:
        self.context = context
        self.world = context.world
        self.truth = GroundTruth(self.world)
        self.id = contents.shown_member(context)
        self.member = self.world.machine(self.id).member
        self.wal = read_wal(self.world, self.id)
        existed = self.id in context.before.member_ids
        self.wal_before = read_wal(context.before, self.id) if existed else self.wal
        self.kinds = {type(event) for event in member_events(context, self.id)}
        """The types of the member's trace events in this beat."""
        self.recovery = recovery.latest_recovery(context)
        self.boxes = recovery.shown_boxes(context)
        old = None if self.member else _last_world_with(context, self.id)
        self.erased = old.member(self.id) if old else None
        """The memory that a crash has erased, if the member is down."""
        self.old_wal = read_wal(old, self.id) if old else self.wal
        """The WAL as it was before that crash."""
        self.memory = self.member or self.erased
        self.peer = _peer_of(self.world, self.id)
        self.is_missing_entries = (
            self.member is None
            and self.peer is not None
            and self.id not in context.before.alive_ids
            and self.truth.commit_index > self.wal.last_index
        )
        self.columns = choose_columns(
            max(self.wal.last_index, self.memory.raft.log.last_index if self.memory else 0),
            self.peer.raft.log.last_index if self.peer else 0,
            self._recovered_indexes(),
            is_lecture=context.is_lecture,
        )

    def _recovered_indexes(self) -> range | None:
        start = self.recovery
        if self.is_missing_entries:
            start = recovery.Recovery(self.world.step, self.wal.last_index, self.truth.commit_index)
        if start is None:
            return None
        goal = start.goal
        if old := _last_world_with(self.context, self.id, before=start.step):
            goal = max(goal, old.member(self.id).raft.log.last_index)  # lost entries too
        return range(start.last_index, goal)

    def volatile(self, memory: Member) -> Volatile:
        """What the member has in memory, or had at its crash."""
        log = memory.raft.log
        v2 = contents.v2_contents(memory.store)
        v3 = contents.v3_contents(memory.v3.store)
        stores = {"store": v2 + v3}
        if contents.uses_both_apis(self.world):
            stores = {"v2 store": v2, "v3 store": v3}
        setup = self.world.setup  # the Raft paper has log indexes, but no revisions
        follows_paper = setup.api == V3 and setup.profile == "paper"
        is_pending = log.last_index > log.commit_index
        return Volatile(
            self.shown_entries(memory),
            log.first_index,
            log.last_index,
            memory.applied_index,
            stores,
            revision=0 if memory.v3.store.is_new or follows_paper else memory.v3.store.revision,
            ends_uncommitted=is_pending and not self.was_committed(log.entry(log.last_index)),
            queue_length=len(memory.apply_queue),
        )

    def disk(self) -> Disk:
        """What the member has on its disk."""
        wal, machine = self.wal, self.world.machine(self.id)
        lost = (entry for entry in self.old_wal.entries.values() if entry.index > wal.last_index)
        has_started = storage.MemberStarted in self.kinds
        return Disk(
            self._records((wal.entries[index] for index in sorted(wal.entries)), self.memory),
            _saved_keys(wal.snapshot),
            wal.replaced_index,
            wal.synced_index,
            wal.reported_index,
            fault="" if machine.disk_fault == SOUND else str(machine.disk_fault),
            lost=self._records(lost, self.memory),
            reported_before_crash=self.old_wal.reported_index,
            is_torn=has_torn_record(self.world, self.id),
            has_dropped_tear=has_started and has_torn_record(self.context.before, self.id),
            expects_snapshot=self.world.config(self.id).snapshot_entries <= FREQUENT_SNAPSHOTS,
            loaded_instead=self._loaded_instead(),
            has_database=bool(machine.database.saved),
        )

    def _loaded_instead(self) -> SavedKeys | None:
        """None unless the member has restarted without its snapshot, and is still before that."""
        if self.member is None or self.recovery is None:
            return None
        replaced = self.wal.replaced_index
        reached = max(replaced, self.member.raft.log.snapshot_index, self.member.applied_index)
        if reached >= self.wal.snapshot.index:
            return None
        if not replaced:
            return SavedKeys()
        return _saved_keys(world_queries.stored_state(self.world, self.id).snapshot)

    def shown_entries(self, owner: Member) -> list[Record]:
        """The entries of a log that are within the columns."""
        log = owner.raft.log
        indexes = (index for index in self.columns if log.first_index <= index <= log.last_index)
        return self._records(map(log.entry, indexes), owner)

    def _records(self, entries: Iterable[Entry], owner: Member | None) -> list[Record]:
        records = []
        for entry in entries:
            old = self.wal_before.entries.get(entry.index, entry)
            was = "" if old.term == entry.term else entry_tile_text(old, self.world, self.id)
            text = entry_tile_text(entry, self.world, self.id)
            records.append(Record(entry.index, text, self.knows_commit(entry, owner), was))
        return records

    def knows_commit(self, entry: Entry, owner: Member | None) -> bool:
        """Whether a member knows that an entry is committed."""
        if owner is None:  # it has been down for so long that no recent world has its memory
            return self.was_committed(entry)
        return entry.index <= owner.raft.log.commit_index

    def was_committed(self, entry: Entry) -> bool:
        """Whether an entry has been committed, even if this member does not know that."""
        return self.truth.status(entry, self.id) in (EntryStatus.COMMITTED, EntryStatus.LOST)


def _saved_keys(snapshot: Snapshot) -> SavedKeys:
    keys = contents.v2_contents(snapshot.state) + contents.v3_contents(snapshot.v3)
    return SavedKeys(snapshot.index, keys)


def _last_world_with(context: BeatContext, member: int, before: float = inf) -> World | None:
    worlds = (
        world for world in (context.before, *reversed(context.earlier)) if world.step < before
    )
    return next((world for world in worlds if member in world.alive_ids), None)


def _peer_of(world: World, member: int) -> Member | None:
    """The member's leader or, if it is the leader, the running follower with the shortest log."""
    if not (leader := world_queries.leader_of_latest_term(world)):
        return None
    role = world.member(leader).raft.role
    followers = role.progress if isinstance(role, Leader) else {}
    if leader != member:
        return world.member(leader) if member in followers else None
    running = [id_ for id_ in reversed(world.alive_ids) if id_ in followers]
    others = (world.member(id_) for id_ in running if id_ != member)
    return min(others, key=lambda other: other.raft.log.last_index, default=None)

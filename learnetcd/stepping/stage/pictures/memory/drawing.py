"""What all rows of Memory share: the member's state, the columns, and the tile of an entry.

    drawing = DiskDrawing(context)
    drawing.parts.append(drawing.entry_tile("WAL", entry))

A column is a log index from `first` to `last`. They are chosen before any row is drawn, and stay
the same throughout a recovery, so that no tile moves while the reader follows it.
"""

from collections.abc import Iterable
from dataclasses import replace
from math import inf

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name, storage
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks.disk_faults import SOUND
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import WalContents, has_torn_record, read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.contents import as_notes, entry_tile_text, member_events
from learnetcd.stepping.stage.pictures.memory import recovery
from learnetcd.stepping.stage.pictures.picture import BeatContext
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import TILE_LENGTH, format_contents
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import (
    COMMITTED_MARK,
    BoardRow,
    FaultText,
    Part,
    Text,
    Tile,
    Tone,
)

MIN_COLUMNS = 4
MAX_COLUMNS = 7
CHARACTERS_PER_COLUMN = 7

LECTURE_COLUMNS = 5
"""Of a log that does not fit anyway, a lecture shows less, in larger type."""

MISSED_COLUMNS = 3
"""How many columns a restarted member keeps free for the entries that it has missed."""

FREQUENT_SNAPSHOTS = 20
"""With at most this many entries between snapshots, their row is there from the start."""

ERASED = FaultText("erased", "bad")


class DiskDrawing:
    """Collects the parts of one board."""

    def __init__(self, context: BeatContext) -> None:
        """Read the member's state, and choose the log indexes `first` to `last` as the columns."""
        self.context = context
        self.world = context.world
        self.truth = GroundTruth(self.world)
        self.id = contents.shown_member(context)
        self.name = member_name(self.id)
        self.member = self.world.machine(self.id).member
        self.wal = read_wal(self.world, self.id)
        existed = self.id in context.before.member_ids
        self.wal_before = read_wal(context.before, self.id) if existed else self.wal
        self.events = member_events(context, self.id)
        self.kinds = {type(event) for event in self.events}
        """The types of the member's trace events in this beat."""
        self.has_restarted = storage.MemberStarted in self.kinds
        self.recovery = recovery.latest_recovery(context)
        self.boxes = recovery.shown_boxes(context)
        self.shows_recovery = bool(self.recovery or self.boxes)
        self.is_recovering = bool(self.boxes) or recovery.is_recovering(context)
        """If so, routine notes are left out, because they would move the columns."""
        self.erased: Member | None = None
        """The memory that a crash has erased, if the member is down."""
        self.lost: list[Entry] = []
        """The entries that the crash has removed from the WAL."""
        self.old_wal: WalContents | None = None
        """The WAL as it was before that crash."""
        if self.member is None:
            self._load_state_before_crash()
        self.peer = _peer_of(self.world, self.id)
        self.is_missing_entries = (
            self.member is None
            and self.peer is not None
            and self.id not in context.before.alive_ids
            and self.truth.commit_index > self.wal.last_index
        )
        """If it is down and behind, the columns and the leader's row are those of its restart."""
        self.memory = self.member or self.erased
        self.has_database = bool(self.world.machine(self.id).database.saved)
        """Whether the member has made a backend commit."""
        last = self._last_index_to_show()
        self.first = max(1, last - MAX_COLUMNS + 1)
        if context.is_lecture and self.first > 1:
            self.first = last - LECTURE_COLUMNS + 1
        self.last = max(last, MIN_COLUMNS)
        self.parts: list[Part] = []

    def _load_state_before_crash(self) -> None:
        """Set `erased`, `old_wal` and `lost`, if the member was running in a recent world."""
        if old := _last_world_with(self.context, self.id):
            self.erased = old.member(self.id)
            self.old_wal = read_wal(old, self.id)
            entries = self.old_wal.entries.values()
            self.lost = [entry for entry in entries if entry.index > self.wal.last_index]

    def _last_index_to_show(self) -> int:
        """One more than is needed, which leaves room for the notes."""
        last = self.wal.last_index
        if self.memory:
            last = max(last, self.memory.raft.log.last_index)
        start = self.recovery
        if self.is_missing_entries:
            start = recovery.Recovery(self.world.step, self.wal.last_index, self.truth.commit_index)
        if start:  # the columns hold still for as long as its entries fit
            reach = max(start.last_index + MISSED_COLUMNS, MAX_COLUMNS - 1)
            goal = start.goal
            if old := _last_world_with(self.context, self.id, before=start.step):
                goal = max(goal, old.member(self.id).raft.log.last_index)  # lost entries too
            if last <= (reserved := min(goal, reach) + 1):
                return reserved
        if self.peer is not None:  # its log may add columns, but must not scroll the board
            last = max(last, min(self.peer.raft.log.last_index, MAX_COLUMNS - 1))
        return last + 1

    def add_memory_row(self, name: str, note: Text | None, tiles: Iterable[Tile] = ()) -> None:
        """Add the head of a row in memory. Its note is about `tiles`, or the last entry."""
        state = "crashed"
        if self.member is not None:
            state = (
                f"{world_queries.displayed_role(self.world, self.id)}, term {self.member.raft.term}"
            )
        group = f"{self.name}'s memory ({state})"
        last = self.member.raft.log.last_index if self.member and note else 0
        evidence = (f"{name} prefix", f"{name} {last}", *(tile.id for tile in tiles))
        self.parts.append(
            BoardRow(
                name, name, group=group, notes=as_notes(note), evidence=evidence, member=self.id
            )
        )

    def add_disk_row(self, name: str, note: Text | None, evidence: tuple[str, ...] = ()) -> None:
        """Add the head of a row on disk."""
        fault = self.world.machine(self.id).disk_fault
        group = f"{self.name}'s disk"
        if fault != SOUND:
            group += f" ({fault})"
        self.parts.append(
            BoardRow(
                name, name, group=group, notes=as_notes(note), evidence=evidence, member=self.id
            )
        )

    def is_cached(self, entry: Entry) -> bool:
        """Whether a record is drawn in the write cache. Part of a torn one has reached the disk."""
        if not self.context.is_lecture:
            return False
        if self.old_wal and entry in self.lost:
            is_torn = entry == self.lost[0] and has_torn_record(self.world, self.id)
            return entry.index > self.old_wal.reported_index and not is_torn
        return entry.index > self.wal.reported_index

    def has_second_file(self) -> bool:
        """Whether the disk has a row for a snapshot or a database."""
        if self.wal.snapshot.index or self.has_database:
            return True
        return self.world.config(self.id).snapshot_entries <= FREQUENT_SNAPSHOTS

    def queue_note(self) -> Text | None:
        """The committed entries that wait for the store, if any."""
        if self.member is None or self.boxes or not (length := len(self.member.apply_queue)):
            return None
        return Text(f"apply queue: {count(length, 'entry', 'entries')}", "active")

    def was_committed(self, entry: Entry) -> bool:
        """Whether an entry has been committed, even if this member does not know that."""
        return self.truth.status(entry, self.id) in (EntryStatus.COMMITTED, EntryStatus.LOST)

    def entry_tile(self, row: str, entry: Entry) -> Tile:
        """An entry, in the color of what the row's member knows about its commit."""
        column = entry.index - self.first
        old = self.wal_before.entries.get(entry.index, entry)
        was = "" if old.term == entry.term else entry_tile_text(old, self.world, self.id)
        owner = self.peer if row == "peer" else self.memory
        if owner:
            is_committed = entry.index <= owner.raft.log.commit_index
        else:  # it has been down for so long that no recent world has its memory
            is_committed = self.was_committed(entry)
        tone: Tone = "good" if is_committed else "active"
        if row == "WAL" and self.context.is_lecture:
            tone = "plain"
        id_ = f"{row} {entry.index}"
        text = entry_tile_text(entry, self.world, self.id)
        return Tile(id_, row, column, column, text, tone, "filled", was)

    def with_mark(self, tile: Tile) -> Tile:
        """In a recovery, a committed entry also has a ✓."""
        has_marks = self.shows_recovery or (self.is_missing_entries and tile.row == "peer")
        if has_marks and tile.tone == "good":
            return replace(tile, text=Label(tile.text, COMMITTED_MARK))
        return tile

    def prefix_tile(self, row: str, index: int, *words: str) -> Tile:
        """A tile that represents all entries up to an index, with as many words as fit."""
        width = CHARACTERS_PER_COLUMN * (index - self.first + 1)
        text = format_contents(words, max(TILE_LENGTH, width))
        last_column = max(0, min(index, self.last) - self.first)
        return Tile(f"{row} prefix", row, 0, last_column, text)


def as_gone(tile: Tile) -> Tile:
    """A tile of something that is no longer stored."""
    return replace(tile, tone="muted", style="dashed")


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

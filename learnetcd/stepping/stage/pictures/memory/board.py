"""The picture of one member's memory and disk, along the log index.

                           1     2     3     4
    S1, the leader       =================|            what it has counted for this member
    memory   log                     [x=2] [y=2]
             store       [ x=2 y=1       ]
    disk     WAL         :x=1: :y=1: [x=2]|[y=2]       not synced
             snapshot    [ x=1 y=1 ]

Once the member has made a backend commit, `BackendDrawing` adds its database.

An entry is green only if its member knows that it is committed. A crashed member keeps its colors.
After a restart, such an entry also has a ✓, and the leader's row has the entries to come.

A class takes the picture literally. So in a lecture, an unsynced record is in a write cache instead
of on the disk, and no record has a color, which would suggest that it says whether it is committed.

Left out: the term and the vote, which the WAL also holds.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable
from dataclasses import replace
from math import inf

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import Entry, Snapshot
from learnetcd.etcd.raft.messages import InstallSnapshot
from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name, replication, storage
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id, is_read
from learnetcd.stepping.session.ground_truth import EntryStatus, GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.disks import backend_commits
from learnetcd.stepping.simulator.disks.disk_faults import SOUND
from learnetcd.stepping.simulator.invariants.v3 import v3_command_of
from learnetcd.stepping.simulator.language.scene_commands import YOU
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import WalContents, has_torn_record, read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.contents import as_notes, entry_tile_text, member_events
from learnetcd.stepping.stage.pictures.memory import recovery
from learnetcd.stepping.stage.pictures.memory.captions import describe
from learnetcd.stepping.stage.pictures.memory.recovery_arrows import UNUSED_SNAPSHOT, with_arrows
from learnetcd.stepping.stage.pictures.picture import BeatContext, Picture
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import TILE_LENGTH, build_board, format_contents
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import (
    COMMITTED_MARK,
    Board,
    BoardArrow,
    BoardRow,
    Card,
    FaultText,
    Line,
    Marker,
    Part,
    Text,
    Tile,
    Tone,
)
from learnetcd.view_model.pictures import AXIS, MEMORY

MIN_COLUMNS = 4
MAX_COLUMNS = 7
CHARACTERS_PER_COLUMN = 7

LECTURE_COLUMNS = 5
"""Of a log that does not fit anyway, a lecture shows less, in larger type."""

MISSED_COLUMNS = 3
"""How many columns a restarted member keeps free for the entries that it has missed."""

FREQUENT_SNAPSHOTS = 20
"""With at most this many entries between snapshots, their row is there from the start."""

CACHE = "write cache"

ERASED = FaultText("erased", "bad")
ON_ITS_WAY = Text("on its way", "active")
TRANSFER = {
    storage.StoreRestored: Text("installed"),
    replication.SnapshotAccepted: Text("received", "active"),
    replication.SnapshotNotNeeded: Text("not needed"),
}
"""What has become of a snapshot, by its receiver's trace event."""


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

    def board(self) -> Board:
        """Draw all rows. Entries move down: from the leader, to the member, to a follower."""
        is_leader = world_queries.leader_of_latest_term(self.world) == self.id
        is_peer_below = is_leader and not self.recovery  # an election must not move the rows
        if not is_peer_below:
            self._draw_peer()
        self._draw_log()
        self._draw_stores()
        if self.context.is_lecture:
            self._draw_cache()
        self._draw_disk()
        if is_peer_below:
            self._draw_peer()
        self._draw_client()
        board = build_board(AXIS, map(str, range(self.first, self.last + 1)), self.parts)
        return with_arrows(board, self.boxes, self.context)

    # -- memory ---------------------------------------------------------------------------------

    def _add_memory_row(self, name: str, note: Text | None, tiles: Iterable[Tile] = ()) -> None:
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

    def _draw_log(self) -> None:
        self._add_memory_row("log", self._log_note())
        if self.memory is None or self.context.box == "load":
            return
        log = self.memory.raft.log
        for entry in log.entries(max(self.first, log.first_index), log.last_index):
            tile = self._with_mark(self._entry_tile("log", entry))
            if self.member is None:
                tile = _as_gone(tile)
            elif entry.index > self.wal.synced_index:
                tile = replace(tile, style="outline")
            self.parts.append(tile)
        if self.member and log.first_index > self.first:
            tile = _as_gone(self._prefix_tile("log", log.first_index - 1, "discarded"))
            if any(box.name == "transfer" for box in self.boxes):
                tile = replace(tile, text="snapshot", tone="active", style="outline")
            elif self.shows_recovery:  # after a crash, "discarded" would suggest a loss
                tile = replace(tile, text="in snapshot")
            self.parts.append(tile)

    def _log_note(self) -> Text | None:
        if self.member is None:
            return ERASED
        if replication.SnapshotNotNeeded in self.kinds:
            return Text("kept")
        if self.is_recovering:
            return None
        log = self.member.raft.log
        if log.last_index > log.commit_index and not self._was_committed(log.entry(log.last_index)):
            return Text("not committed", "active")
        return None

    def _draw_stores(self) -> None:
        if (memory := self.memory) is None:
            self._add_memory_row("store", ERASED)
            return
        v2 = contents.v2_contents(memory.store)
        v3 = contents.v3_contents(memory.v3.store)
        stores = {"store": v2 + v3}
        if contents.uses_both_apis(self.world):
            stores = {"v2 store": v2, "v3 store": v3}
        for row, keys in stores.items():
            self._add_memory_row(row, self._store_note(row, memory))
            if memory.applied_index:
                tile = self._prefix_tile(row, memory.applied_index, *keys)
                if self.member is None:
                    tile = _as_gone(tile)
                self.parts.append(tile)
            elif self.is_recovering and not self.context.is_lecture:
                # A projector's rows are so close that the WAL's arrow would seem to end here.
                self.parts.append(_as_gone(Tile(f"{row} empty", row, 0, 0, "empty")))

    def _draw_cache(self) -> None:
        """Draw the records that wait for an fsync, or did so at a crash."""
        entries = [
            record for record in (*self.wal.entries.values(), *self.lost) if self._is_cached(record)
        ]
        # They keep their IDs, so an fsync moves them to the WAL's row.
        tiles = [
            replace(self._entry_tile("WAL", entry), row=CACHE, style="outline")
            for entry in entries
            if entry.index >= self.first
        ]
        note = Text("not synced") if tiles else None
        if self.member is None:
            tiles = [replace(tile, tone="bad", style="dashed") for tile in tiles]
            note = ERASED
        self.parts += tiles
        # Beside a second file, an empty row would make all of the type smaller.
        if tiles or not self._has_second_file():
            self._add_memory_row(CACHE, note, tiles)

    def _is_cached(self, entry: Entry) -> bool:
        """Whether a record is drawn in the write cache. Part of a torn one has reached the disk."""
        if not self.context.is_lecture:
            return False
        if self.old_wal and entry in self.lost:
            is_torn = entry == self.lost[0] and has_torn_record(self.world, self.id)
            return entry.index > self.old_wal.reported_index and not is_torn
        return entry.index > self.wal.reported_index

    def _has_second_file(self) -> bool:
        """Whether the disk has a row for a snapshot or a database."""
        if self.wal.snapshot.index or self.world.machine(self.id).database.saved:
            return True
        return self.world.config(self.id).snapshot_entries <= FREQUENT_SNAPSHOTS

    def _queue_note(self) -> Text | None:
        """The committed entries that wait for the store, if any."""
        if self.member is None or self.boxes or not (length := len(self.member.apply_queue)):
            return None
        return Text(f"apply queue: {count(length, 'entry', 'entries')}", "active")

    def _store_note(self, row: str, memory: Member) -> Text | None:
        if self.member is None:
            return ERASED
        if (note := self._queue_note()) or self.is_recovering:
            return note
        if not memory.applied_index:
            return Text("empty", "muted")
        setup = self.world.setup  # the Raft paper has log indexes, but no revisions
        follows_paper = setup.api == V3 and setup.profile == "paper"
        if row != "v2 store" and not memory.v3.store.is_new and not follows_paper:
            return Text(f"revision {memory.v3.store.revision}")
        return None

    # -- disk -----------------------------------------------------------------------------------

    def _add_disk_row(self, name: str, note: Text | None, evidence: tuple[str, ...] = ()) -> None:
        fault = self.world.machine(self.id).disk_fault
        group = f"{self.name}'s disk"
        if fault != SOUND:
            group += f" ({fault})"
        self.parts.append(
            BoardRow(
                name, name, group=group, notes=as_notes(note), evidence=evidence, member=self.id
            )
        )

    def _draw_disk(self) -> None:
        self._draw_wal()
        self._draw_snapshot()

    def _draw_wal(self) -> None:
        wal = self.wal
        note = None
        compacted = self.member.raft.log.first_index - 1 if self.member else 0
        last_obsolete = max(wal.replaced_index, min(wal.snapshot.index, compacted))
        for index, entry in sorted(wal.entries.items()):
            if self._is_cached(entry):
                continue
            tile = self._entry_tile("WAL", entry)
            if index <= last_obsolete:
                if self.shows_recovery:  # the snapshot's arrow passes here
                    continue
                tile = _as_gone(tile)
            elif index > wal.reported_index:
                tile = replace(tile, style="outline")
                if not self.boxes:
                    note = note or Text("not synced", "active")
            elif index > wal.synced_index:
                tile = replace(tile, tone="bad", style="outline")
                note = Text("the fsync was a lie", "bad")
            if index >= self.first:
                self.parts.append(tile)
        note = self._draw_lost_entries() or note
        self._add_disk_row("WAL", note, ("fsync",))
        is_blank = self.shows_recovery and wal.last_index <= last_obsolete
        if wal.synced_index >= self.first and not is_blank and not self.context.is_lecture:
            column = wal.synced_index - self.first
            self.parts.append(Marker("fsync", "WAL", column, "divider", "synced"))

    def _draw_lost_entries(self) -> Text | None:
        """Draw what a crash has removed from the WAL, and return a note that explains it."""
        note = None
        entries = (entry for entry in self.lost if not self._is_cached(entry))
        lost = [self._entry_tile("WAL", entry) for entry in entries if entry.index >= self.first]
        lost = [replace(tile, tone="bad", style="dashed") for tile in lost]
        if lost and self.old_wal:
            if has_torn_record(self.world, self.id):
                half = (len(lost[0].text) + 1) // 2
                lost[0] = replace(lost[0], text=lost[0].text[:half])
                note = Text("torn", "bad")
            elif self.old_wal.reported_index > self.wal.last_index:
                note = Text("lost despite fsync", "bad")
            else:
                note = Text("never synced", "bad")
        elif self.has_restarted and has_torn_record(self.context.before, self.id):
            note = Text("tear removed", "active")
        self.parts += lost
        return note

    def _draw_snapshot(self) -> None:
        snapshot = self.wal.snapshot
        if snapshot.index:
            tile = self._snapshot_tile(snapshot)
            if self._has_ignored(snapshot):
                self._draw_unused_snapshot(tile)
            else:
                self.parts.append(tile)
            self._add_disk_row("snapshot", None)
        elif self._has_second_file():
            self._add_disk_row("snapshot", Text("none yet", "muted"))

    def _has_ignored(self, snapshot: Snapshot) -> bool:
        """Whether the member has restarted without a snapshot, and has not got that far again."""
        if self.member is None or self.recovery is None:
            return False
        return (
            max(
                self.wal.replaced_index,
                self.member.raft.log.snapshot_index,
                self.member.applied_index,
            )
            < snapshot.index
        )

    def _draw_unused_snapshot(self, tile: Tile) -> None:
        """Draw a snapshot that the restart has ignored, after any older one that it has loaded."""
        if self.wal.replaced_index:
            loaded = self._snapshot_tile(world_queries.stored_state(self.world, self.id).snapshot)
            self.parts.append(loaded)
            tile = replace(tile, first=loaded.last + 1)
        if tile.first <= tile.last:
            self.parts.append(replace(tile, id=UNUSED_SNAPSHOT, text="unused", tone="muted"))

    def _snapshot_tile(self, snapshot: Snapshot) -> Tile:
        keys = contents.v2_contents(snapshot.state) + contents.v3_contents(snapshot.v3)
        return replace(self._prefix_tile("snapshot", snapshot.index, *keys), style="filled")

    # -- others ---------------------------------------------------------------------------------

    def _draw_peer(self) -> None:
        """Draw the leader's view of this member, or the slowest follower of this leader."""
        if (peer := self.peer) is None:
            if not world_queries.has_leader(self.world):
                lines = (Text("nobody announces", "muted"), Text("what is committed", "muted"))
                self.parts.append(BoardRow("peer", "no leader", Card(lines, "muted")))
            return
        label = member_name(peer.id)
        if isinstance(peer.raft.role, Leader):
            label += ", the leader"
            index = peer.raft.role.progress[self.id].match_index
            note = self._leader_note(index)
        else:
            if self.recovery:  # it is in the leader's usual place
                label += ", a peer"
            index = peer.raft.log.last_index
            note = self._follower_note(index)
        if {(self.id, peer.id), (peer.id, self.id)} & self.world.cuts:
            has_majority = world_queries.reaches_a_quorum(self.world, peer.id)
            label += " (link cut)" if has_majority else " (cut off)"
        notes: tuple[Text, ...] = ()
        sent = self._snapshot_in_transit(peer.id)
        if sent and not self.boxes:
            status = self._transfer_status(sent.receiver)
            notes = (status,)
            tile = self._prefix_tile("peer", sent.snapshot.index, "snapshot")
            self.parts.append(replace(tile, tone=status.tone))
            if sent.sender == self.id:
                self.parts.append(BoardArrow("send", "snapshot prefix", tile.id))
        elif self.shows_recovery or self.is_missing_entries or self.context.is_lecture:
            self._draw_peer_entries(peer)
        else:
            self._draw_peer_log(peer, index, note.tone)
        card = contents.build_card(contents.store_line(peer), note)
        self.parts.append(BoardRow("peer", label, card, notes=notes, member=peer.id))

    def _draw_peer_log(self, peer: Member, last_index: int, tone: Tone) -> None:
        if last_index >= self.first:
            column = min(last_index, self.last) - self.first
            self.parts.append(Line("peer log", "peer", -1, column, tone, is_cursor=True))

    def _draw_peer_entries(self, peer: Member) -> None:
        log = peer.raft.log
        received = [box.indexes[-1] for box in self.boxes if box.part == "snapshot"]
        covered = max([log.first_index - 1, *received])
        if covered >= self.first:
            # A leader keeps a few entries for slow followers, so its snapshot may reach further.
            is_own = isinstance(peer.raft.role, Leader) and not received
            tile = self._prefix_tile("peer", covered, "compacted" if is_own else "snapshot")
            self.parts.append(replace(tile, style="filled"))
        synced = world_queries.synced_index(self.world, peer.id)
        for index in range(max(self.first, covered + 1), min(log.last_index, self.last) + 1):
            entry = log.entry(index)
            tile = self._with_mark(self._entry_tile("peer", entry))
            self.parts.append(
                replace(tile, was="", style="outline" if index > synced else "filled")
            )

    def _transfer_status(self, receiver: int) -> Text:
        kinds = {type(event) for event in member_events(self.context, receiver)}
        for kind, status in TRANSFER.items():
            if kind in kinds:
                return status
        return ON_ITS_WAY

    def _leader_note(self, match_index: int) -> Text:
        if match_index > self.wal.synced_index:
            return Text(f"believes {self.name} has {match_index}", "bad")
        if match_index:
            return Text(f"{self.name} acknowledged {match_index}")
        return Text(f"no ack from {self.name} yet")

    def _follower_note(self, last_index: int) -> Text:
        if self.member and last_index + 1 < self.member.raft.log.first_index:
            return Text(f"needs entry {last_index + 1}: gone", "bad")
        if last_index:
            return Text(f"has up to {last_index}")
        return Text("has no entries")

    def _snapshot_in_transit(self, peer: int) -> InstallSnapshot | None:
        """A snapshot between the two members that is in flight, or has arrived in this beat."""
        arrived = [step.packet for step in self.context.steps if step.packet]
        for packet in (*self.world.packets(), *arrived):
            if isinstance(packet.message, InstallSnapshot) and {*packet.link} == {self.id, peer}:
                return packet.message
        return None

    def _draw_client(self) -> None:
        records = contents.recent_requests(self.world)
        record = contents.current_request(self.context, records)
        if record is None or record.request_id not in self.context.client_names:
            return
        is_users = self.context.client_names[record.request_id] == YOU
        if is_users and (self.boxes or (self.recovery and record.asked_in < self.recovery.step)):
            return  # it would take the lines that the arrows need
        response = contents.response_label(record)
        if record.outcome == "done" and not is_read(record.request) and self._is_lost(record):
            response = Text("OK, but it is lost", "bad")
        self.parts.append(contents.client_row(self.context, record, response))

    def _is_lost(self, record: ClientRecord) -> bool:
        """Whether a request's entry was committed, but the current leader lacks it."""
        for world in (self.world, *reversed(self.context.earlier)):
            if self.id not in world.member_ids:
                continue
            for entry in read_wal(world, self.id).entries.values():
                if entry_request_id(entry) == record.request_id:
                    return self.truth.status(entry, self.id) is EntryStatus.LOST
        return False

    # -- tiles ----------------------------------------------------------------------------------

    def _was_committed(self, entry: Entry) -> bool:
        """Whether an entry has been committed, even if this member does not know that."""
        return self.truth.status(entry, self.id) in (EntryStatus.COMMITTED, EntryStatus.LOST)

    def _entry_tile(self, row: str, entry: Entry) -> Tile:
        column = entry.index - self.first
        old = self.wal_before.entries.get(entry.index, entry)
        was = "" if old.term == entry.term else entry_tile_text(old, self.world, self.id)
        owner = self.peer if row == "peer" else self.memory
        if owner:
            is_committed = entry.index <= owner.raft.log.commit_index
        else:  # it has been down for so long that no recent world has its memory
            is_committed = self._was_committed(entry)
        tone: Tone = "good" if is_committed else "active"
        if row == "WAL" and self.context.is_lecture:
            tone = "plain"
        id_ = f"{row} {entry.index}"
        text = entry_tile_text(entry, self.world, self.id)
        return Tile(id_, row, column, column, text, tone, "filled", was)

    def _with_mark(self, tile: Tile) -> Tile:
        has_marks = self.shows_recovery or (self.is_missing_entries and tile.row == "peer")
        if has_marks and tile.tone == "good":
            return replace(tile, text=Label(tile.text, COMMITTED_MARK))
        return tile

    def _prefix_tile(self, row: str, index: int, *words: str) -> Tile:
        """A tile that represents all entries up to an index, with as many words as fit."""
        width = CHARACTERS_PER_COLUMN * (index - self.first + 1)
        text = format_contents(words, max(TILE_LENGTH, width))
        last_column = max(0, min(index, self.last) - self.first)
        return Tile(f"{row} prefix", row, 0, last_column, text)


class BackendDrawing(DiskDrawing):
    """The board of a member with a database. A store has a tile for each entry, so that gaps show.

    store       [x=1] :no y=2: [z=3]
    database    [x=1] :no y=2:|             consistent index 2
    """

    def _draw_stores(self) -> None:
        if (memory := self.memory) is None or contents.uses_both_apis(self.world):
            super()._draw_stores()
            return
        held = backend_commits.in_memory(memory, self.world.machine(self.id).loaded)
        tiles = self._held_tiles("store", held)
        if self.context.is_lecture:
            tiles = self._without_saved_values(tiles)
        if self.member is None:
            self.parts += map(_as_gone, tiles)
            self._add_memory_row("store", ERASED)
            return
        self.parts += tiles
        note = self._queue_note() or (None if tiles else Text("empty", "muted"))
        self._add_memory_row("store", note, tiles)

    def _without_saved_values(self, tiles: list[Tile]) -> list[Tile]:
        """Refer to the file for what it holds, or a class concludes that all keys are in memory."""
        index = min(self._saved.last_index, self.first + len(tiles) - 1)
        is_faulty = self._saved.skipped or any(tile.tone == "bad" for tile in tiles)
        if index < self.first or is_faulty:
            return tiles
        saved = _as_gone(self._prefix_tile("store", index, "in database"))
        return [saved, *(tile for tile in tiles if tile.first > saved.last)]

    @property
    def _saved(self) -> backend_commits.SavedStore:
        database = self.world.machine(self.id).database
        saved = backend_commits.latest(database.saved, self.wal.snapshot)
        assert saved is not None
        return saved

    def _draw_disk(self) -> None:
        """The database is next to the store, so that no arrow between them crosses the WAL."""
        self._draw_database()
        self._draw_wal()

    def _draw_database(self) -> None:
        """It takes the place of the snapshot, because it holds the v3 store of any snapshot."""
        saved = self._saved
        tiles = self._held_tiles("database", saved)
        self.parts += (_as_durable(tile) for tile in tiles)
        index = saved.store.consistent_index
        note = None
        if not tiles:
            note = Text("empty", "muted")
        elif not index:
            note = Text("no index", "active")
        elif index >= self.first:
            column = min(index, self.last) - self.first
            label = f"consistent index {index}"
            if self.context.box == "read":  # its arrow passes here
                label = f"index {index}"
            self.parts.append(Marker("consistent index", "database", column, "divider", label))
        evidence = ("consistent index", *(tile.id for tile in tiles))
        self._add_disk_row("database", note, evidence)

    def _draw_peer_log(self, peer: Member, last_index: int, tone: Tone) -> None:
        """Draw the peer's entries, to show that the logs agree even if the stores do not."""
        self._draw_peer_entries(peer)

    def _held_tiles(self, row: str, held: backend_commits.SavedStore) -> list[Tile]:
        """Return a tile for each entry that a store holds, lacks, or holds twice."""
        tiles = []
        for index in range(self.first, min(held.last_index, self.last) + 1):
            entry = self.wal.entries.get(index)
            text = entry_tile_text(entry, self.world, self.id) if entry else f"entry {index}"
            tile = Tile(f"{row} {index}", row, index - self.first, index - self.first, text)
            # A snapshot from the leader replaces a faulty store, and only a v3 entry changes one.
            if entry and index > self.wal.snapshot.index and v3_command_of(entry):
                if index in held.skipped:
                    tile = replace(tile, text=Label("no ", text), tone="bad", style="dashed")
                elif index in held.repeated:
                    tile = replace(tile, text=Label(text, " twice"), tone="bad")
            tiles.append(tile)
        return tiles


def _as_durable(tile: Tile) -> Tile:
    return tile if tile.style == "dashed" else replace(tile, style="filled")


def _as_gone(tile: Tile) -> Tile:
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


def draw(context: BeatContext) -> Board:
    """Draw a member's log and store, and its WAL and snapshot."""
    if context.world.machine(contents.shown_member(context)).database.saved:
        return BackendDrawing(context).board()
    return DiskDrawing(context).board()


def progress(world: World, member: int) -> Hashable:
    """Summarize a member's log, store and disk."""
    if member not in world.member_ids:
        member = world.member_ids[0]
    machine = world.machine(member)
    if machine.member is None:
        return None
    log = machine.member.raft.log
    indexes = log.first_index, log.last_index, log.durable_index, log.snapshot.index
    return indexes, machine.member.applied_index


DISK = Picture(MEMORY, draw, describe, progress)

"""Entry marks (stored, durable, committed, applied), and which entries would survive a crash.

    index     1     2     3     4
    S1       x=1a  y=2a  x=3c  z=4s       z=4 is in the log but may not be on the disk yet
    S2       x=1a  y=2c  x=9d             x=9 will be removed: x=3 is committed there

These are four distinct stages, and a crash loses only what is not yet durable. *Stored* and
*durable* describe this member's disk. *Committed* describes the cluster, as far as this member
knows. *Applied* describes its store, which is what clients read.

A log may be long, so a view asks only for the entries and records that it can display.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial

from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.storage.directory import SegmentName, SnapshotName
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.session.build_views import dissector
from learnetcd.stepping.session.views import EntryView, FileView, Mark, RecordView
from learnetcd.stepping.session.views.member import LogPosition
from learnetcd.stepping.simulator.disks.disk import CorruptDiskError, Disk, Record
from learnetcd.stepping.simulator.formatting import hard_state_text, payload_text, record_text
from learnetcd.view_model.labels.label import pack_label

Entries = Callable[[int, int], tuple[EntryView, ...]]
"""entries(first, last) returns the entries that exist in that range."""

ALL_RECORDS = 1 << 60
"""A record count larger than any disk keeps."""


def mark_of(log: RaftLog, index: int) -> Mark:
    """The mark of an entry in this log."""
    if index <= log.applied_index:
        return Mark.APPLIED
    if index <= log.commit_index:
        return Mark.COMMITTED
    return Mark.DURABLE if index <= log.durable_index else Mark.STORED


def lazy_entry_views(
    log: RaftLog,
    synced_index: int,
    is_ruled_out: Callable[[Entry], bool],
    before: RaftLog | None,
    shows_changes: bool,
    api: str,
) -> Entries:
    """The entries of a running member, compared with its log `before` to mark what changed."""

    def build_entry_views(first: int, last: int) -> tuple[EntryView, ...]:
        first = max(first, log.first_index)
        last = min(last, log.last_index)
        if first > last:
            return ()
        return tuple(map(build_entry_view, log.entries(first, last)))

    def build_entry_view(entry: Entry) -> EntryView:
        mark = mark_of(log, entry.index)
        is_new = shows_changes and (before is None or entry_differs(before, entry, mark))
        if mark is Mark.STORED and entry.index <= synced_index:
            mark = Mark.DURABLE
        conflicts = is_ruled_out(entry)
        text = payload_text(entry.payload, api)
        return EntryView(
            entry.index,
            entry.term,
            text,
            mark,
            conflicts,
            is_new,
            pack_label(entry_label(entry, log)),
        )

    return build_entry_views


def entry_differs(log: RaftLog, entry: Entry, mark: Mark) -> bool:
    """Whether this log has another entry there, or the same one with another mark."""
    return log.term_at(entry.index) != entry.term or mark_of(log, entry.index) is not mark


def stored_entry_views(
    stored: StoredState, is_ruled_out: Callable[[Entry], bool], api: str
) -> Entries:
    """The entries on the disk of a member that is down."""

    def build_entry_views(first: int, last: int) -> tuple[EntryView, ...]:
        in_range = [entry for entry in stored.entries if first <= entry.index <= last]
        return tuple(map(build_entry_view, in_range))

    def build_entry_view(entry: Entry) -> EntryView:
        text = payload_text(entry.payload, api)
        conflicts = is_ruled_out(entry)
        label = pack_label(entry_label(entry, stored))
        return EntryView(
            entry.index,
            entry.term,
            text,
            Mark.DURABLE,
            conflicts,
            changed=False,
            packed_label=label,
        )

    return build_entry_views


# --- disks --------------------------------------------------------------------------------------


def record_views(disk: Disk, count: int) -> tuple[RecordView, ...]:
    """A disk's last `count` records, oldest first.

    A simulated disk stores values, so the bytes are generated here. Each checksum covers all
    preceding records, so the running sum starts at the oldest record still available.
    """
    crc = 0
    views = []
    for number, record in disk.last_records(ALL_RECORDS):
        data, crc = dissector.pack_with_crc(*dissector.encode_record(record), crc)
        view = RecordView(
            record_text(record),
            synced=number <= disk.synced,
            number=number,
            data=data,
            pieces=partial(dissector.dissect_record, data),
            packed_label=pack_label(_record_label(record)),
            position=position_of(record),
        )
        views.append(view)
    return tuple(views[-count:])


def entry_records(entries: Sequence[EntryView], durable_index: int) -> tuple[RecordView, ...]:
    """The records that hold some entries, where their bytes are not available."""
    return tuple(
        RecordView(
            f"entry {entry.index}@{entry.term} {entry.text}",
            synced=entry.index <= durable_index,
            packed_label=entry.packed_label,
            position=LogPosition(entry.index, entry.term, entry.text),
        )
        for entry in entries
    )


def position_of(record: Record) -> LogPosition | None:
    """Where in the log a record belongs. A term and a vote have no such place."""
    if isinstance(record, Entry):
        return LogPosition(record.index, record.term, payload_text(record.payload))
    if isinstance(record, Snapshot):
        return LogPosition(record.index, record.term)
    return None


def file_views(disk: Disk) -> tuple[FileView, ...]:
    """The files that a real member would have for this disk."""
    records = disk.last_records(ALL_RECORDS)
    numbers = [number for number, _ in records]
    contents = f"records {numbers[0]} to {numbers[-1]}" if numbers else "no records"
    log = FileView(f"wal/{SegmentName(0, 0)}", f"{contents}, as a real member would write them")
    snapshots = [record for _, record in records if isinstance(record, Snapshot)]
    return log, *(snapshot_file(record.term, record.index) for record in snapshots)


def snapshot_file(term: int, index: int) -> FileView:
    """The file of a snapshot."""
    about = f"the store as of entry {index} of term {term}"
    return FileView(f"snap/{SnapshotName(term, index)}", about)


def describe_after_crash(disk: Disk, surviving: int = 0) -> str:
    """What a crash now would leave if `surviving` of the unsynced records reached the disk."""
    try:
        return format_stored_state(disk.after_crash(surviving))
    except CorruptDiskError as error:
        return f"cannot restart: {error}"


def format_stored_state(stored: StoredState) -> str:
    """The contents of a disk in one line: `term 2, vote S1, x=1, y=2`."""
    parts = [hard_state_text(stored.hard_state)]
    snapshot = stored.snapshot
    if snapshot.index:
        parts.append(f"a snapshot up to entry {snapshot.index} of term {snapshot.term}")
    if stored.entries or not snapshot.index:
        parts.append(_format_entries(stored.entries))
    return ", ".join(parts)


def _format_entries(entries: Sequence[Entry], limit: int = 8) -> str:
    """Entries in a row, the last ones if there are many."""
    text = ", ".join(payload_text(entry.payload) for entry in entries[-limit:])
    dots = "... " if len(entries) > limit else ""
    return f"{dots}{text}" if entries else "no entries"


def _record_label(record: Record) -> str:
    if isinstance(record, HardState):
        return record_text(replace(record, commit_index=0))
    return entry_label(record) if isinstance(record, Entry) else ""

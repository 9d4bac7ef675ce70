"""Recovery: read a data directory and return the member's initial state.

    1  scan the whole WAL         markers: (0,0) (2,22) (2,33)      last state: commit 30
    2  select the valid markers   those up to the commit index: (0,0) (2,22)
    3  load the newest snapshot   0000000000000002-0000000000000016.snap
    4  replay the WAL             from the segment that holds entry 22
    5  load the v3 store          from `db`, which never lags behind the snapshot

In step 2, a marker above the commit index belongs to a snapshot received from the leader. The
member crashed before writing the hard state that refers to that snapshot, so it has not
acknowledged anything that depends on it.

Recovery is read-only, so it is safe to run on a directory that is corrupt or in use. `storage`
performs the repairs that recovery finds to be safe.

Differs: a member does not start if `wal/` is empty or missing but snapshots or a `db` exist, for
example because `--wal-dir` was omitted. etcd starts a new, empty cluster on top of the old data. A
member that has lost its log but kept its identity may vote twice in one term and lose acknowledged
writes (etcd #13509).

Source: etcd 3.4 etcdserver/server.go NewServer, wal/wal.go.

Read next: `etcd.member.recovery`.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import TypeVar

from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, Snapshot, StoredState
from learnetcd.etcd.raft.rules import DEFAULT_RULES, Rules
from learnetcd.etcd.storage import backend, mapping, snapshots, v3_recovery
from learnetcd.etcd.storage import directory as names
from learnetcd.etcd.storage.directory import Directory, SegmentName, SnapshotName
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.record import RecordType
from learnetcd.etcd.storage.replay import InvalidHistoryError, Replay
from learnetcd.etcd.storage.scan import SEGMENT_BYTES, LocatedRecord, Scan, scan
from learnetcd.etcd.storage.v3_recovery import RecoveredV3
from learnetcd.etcd.store_v2.snapshot_json import InvalidStoreSnapshotError
from learnetcd.etcd.wire import etcdserverpb, raftpb, walpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError, Protobuf
from learnetcd.util.fast_dataclass import fast_dataclass

ProtobufT = TypeVar("ProtobufT", bound=Protobuf)


@fast_dataclass(frozen=True, slots=True)
class RecoveredState:
    """The state recovered from a data directory."""

    stored: StoredState
    """The member's initial state. The snapshot's state is a `Store`, and its v3 store an `Mvcc`."""
    v3: RecoveredV3
    """Where the v3 store came from."""
    metadata: etcdserverpb.Metadata
    """The member ID and cluster ID."""
    scan: Scan
    """The records that were read."""
    broken: tuple[SnapshotName, ...]
    """Newer snapshot files that are unreadable."""
    first_segment: SegmentName
    """The oldest WAL segment that is still needed."""
    last_written: int
    """The index of the most recently written entry."""


def is_new(files: Files, directory: Directory) -> bool:
    """Whether no member has used the directory.

    Raises `CorruptDataError` if a member's WAL is gone.
    """
    if names.segments(files, directory):
        return False
    # A user may have created an empty `--wal-dir`, but would not create `member/wal` by hand.
    if files.exists(directory.wal) and not directory.wal_dir:
        leftover = "an empty wal/"
    elif names.snapshots(files, directory):
        leftover = "a snapshot"
    elif backend.has_database_file(files, directory):
        leftover = "a db"
    else:
        return True
    raise CorruptDataError(
        directory.member,
        None,
        f"found {leftover}, but no WAL files in {directory.wal}. A member has used this directory. "
        "If its WAL is elsewhere, set --wal-dir. If the WAL is lost, the member has lost its votes "
        "and acknowledged entries, and must not rejoin with its old ID: remove it from the "
        "cluster, delete this folder, and add it as a new member",
    )


def recover(
    files: Files,
    directory: Directory,
    segment_bytes: int = SEGMENT_BYTES,
    rules: Rules = DEFAULT_RULES,
    *,
    with_v3: bool = True,
) -> RecoveredState:
    """Read a data directory without modifying it.

    Raises `CorruptDataError` if it cannot be trusted.
    """
    wal_scan = scan(files, directory, segment_bytes, rules)
    if not wal_scan.segments:
        raise CorruptDataError(directory.wal, None, "no WAL files found")
    markers = _find_snapshot_markers(directory, wal_scan)
    # A snapshot file without a marker may be left over from a save that a crash interrupted.
    selected, broken = snapshots.newest(files, directory, markers)
    if selected is None:
        snapshot = Snapshot(0, 0, Configuration(()))
    else:
        snapshot = _decode_snapshot(directory, selected)
    first_segment = _first_segment(directory, wal_scan, snapshot.index)
    replay = _replay_from(directory, wal_scan, first_segment, snapshot, rules)
    try:
        stored = replay.stored_state()
    except InvalidHistoryError as error:
        path = f"{directory.wal}/{wal_scan.segments[-1]}"
        raise CorruptDataError(path, wal_scan.end, str(error)) from None
    v3 = RecoveredV3(saved=None, store=None)
    if with_v3:
        v3 = v3_recovery.find(files, directory, snapshot, lambda: _entries(directory, wal_scan))
    snapshot_with_v3 = replace(stored.snapshot, v3=v3.store)
    return RecoveredState(
        stored=replace(stored, snapshot=snapshot_with_v3),
        v3=v3,
        metadata=wal_scan.metadata,
        scan=wal_scan,
        broken=tuple(broken),
        first_segment=first_segment,
        last_written=replay.last_written,
    )


def _decode_snapshot(directory: Directory, selected: raftpb.Snapshot) -> Snapshot:
    """Decode a snapshot whose checksum has been verified."""
    try:
        return mapping.from_snapshot(selected)
    except InvalidStoreSnapshotError as error:
        path = f"{directory.snap}/{snapshots.snapshot_file_name(selected)}"
        raise CorruptDataError(path, None, str(error)) from None


def _find_snapshot_markers(directory: Directory, wal_scan: Scan) -> list[SnapshotName]:
    """The snapshots that have a marker in the WAL, up to the commit index."""
    states = [record for record in wal_scan.records if record.type is RecordType.STATE]
    saved = [record for record in wal_scan.records if record.type is RecordType.SNAPSHOT]
    commit_index = _decode_record(directory, states[-1], raftpb.HardState).commit if states else 0
    markers = [_decode_record(directory, record, walpb.Snapshot) for record in saved]
    return [
        SnapshotName(marker.term, marker.index)
        for marker in markers
        if marker.index <= commit_index
    ]


def _first_segment(directory: Directory, wal_scan: Scan, index: int) -> SegmentName:
    """The segment at which replay starts, given a snapshot at `index`."""
    candidates = [segment for segment in wal_scan.segments if segment.index <= index]
    if candidates:
        return candidates[-1]
    first = wal_scan.segments[0]
    reason = f"the WAL starts after entry {first.index - 1}"
    if wal_scan.gap:
        reason += f", and files between {wal_scan.gap} and it are missing"
    if index:
        reason += f"; the latest valid snapshot is at index {index}"
    else:
        reason += "; there is no valid snapshot"
    raise CorruptDataError(f"{directory.wal}/{first}", None, reason)


def _entries(directory: Directory, wal_scan: Scan) -> Iterator[Entry]:
    """Yield every entry still in the WAL, in the order written."""
    for record in wal_scan.records:
        if record.type is RecordType.ENTRY:
            yield mapping.from_entry(_decode_record(directory, record, raftpb.Entry))


def _replay_from(
    directory: Directory,
    wal_scan: Scan,
    first_segment: SegmentName,
    snapshot: Snapshot,
    rules: Rules,
) -> Replay:
    """Replay `first_segment` and all later segments on top of a snapshot."""
    replay = Replay(snapshot, rules)
    for record in wal_scan.records:
        if record.segment >= first_segment:
            _replay_record(directory, record, replay)
    return replay


def _replay_record(directory: Directory, record: LocatedRecord, replay: Replay) -> None:
    """Feed one record to the replay."""
    try:
        match record.type:
            case RecordType.ENTRY:
                entry = _decode_record(directory, record, raftpb.Entry)
                replay.read_entry(mapping.from_entry(entry))
            case RecordType.STATE:
                state = _decode_record(directory, record, raftpb.HardState)
                replay.read_state(mapping.from_hard_state(state))
            case RecordType.SNAPSHOT:
                marker = _decode_record(directory, record, walpb.Snapshot)
                replay.read_marker(marker.index, marker.term)
            case RecordType.METADATA | RecordType.CRC:
                pass  # already checked by `scan`
    except (InvalidHistoryError, MalformedMessageError) as error:
        path = f"{directory.wal}/{record.segment}"
        raise CorruptDataError(path, record.at.offset, str(error)) from None


def _decode_record(
    directory: Directory, record: LocatedRecord, message: type[ProtobufT]
) -> ProtobufT:
    """Decode a record's data as the given message type."""
    try:
        return message.decode(record.data)
    except MalformedMessageError as error:
        path = f"{directory.wal}/{record.segment}"
        raise CorruptDataError(path, record.at.offset, str(error)) from None

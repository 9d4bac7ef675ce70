"""Recovery: read a data directory and return the member's initial state.

    1  scan the whole WAL         markers: (0,0) (2,22) (2,33)      last state: commit 30
    2  select the valid markers   those up to the commit index: (0,0) (2,22)
    3  load the newest snapshot   0000000000000002-0000000000000016.snap
    4  replay the WAL             from the segment that holds entry 22
    5  load the v3 store          from `db`, which never lags behind the snapshot

In step 2, a marker above the commit index belongs to a snapshot received from the leader. The
member crashed before writing the hard state that refers to that snapshot, so it has not
acknowledged anything that depends on it. Such a marker never becomes valid (see `markers`).

Recovery is read-only, so it is safe to run on a directory that is corrupt or in use. `storage`
performs the repairs that recovery finds to be safe.

Differs: a member does not start if `wal/` is empty or missing but snapshots or a `db` exist, for
example because `--wal-dir` was omitted. etcd starts a new, empty cluster on top of the old data. A
member that has lost its log but kept its identity may vote twice in one term and lose acknowledged
writes (etcd #13509).

Source: etcd 3.4 etcdserver/server.go NewServer, wal/wal.go.

Read next: `etcd.member.recovery`.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from itertools import takewhile

from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, Snapshot, StoredState
from learnetcd.etcd.raft.rules import DEFAULT_RULES, Rules
from learnetcd.etcd.storage import backend, mapping, snapshots, v3_recovery
from learnetcd.etcd.storage import directory as names
from learnetcd.etcd.storage.directory import Directory, SegmentName, SnapshotName
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.markers import PendingMarkers
from learnetcd.etcd.storage.record import RecordType
from learnetcd.etcd.storage.replay import InvalidHistoryError, Replay
from learnetcd.etcd.storage.scan import SEGMENT_BYTES, LocatedRecord, Scan, scan
from learnetcd.etcd.storage.v3_recovery import RecoveredV3
from learnetcd.etcd.store_v2.snapshot_json import InvalidStoreSnapshotError
from learnetcd.etcd.wire import etcdserverpb, raftpb, walpb
from learnetcd.etcd.wire.protobuf import MalformedMessageError, Protobuf
from learnetcd.util.fast_dataclass import fast_dataclass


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
    abandoned: tuple[SnapshotName, ...]
    """Snapshot files whose installation was interrupted."""
    lacks_marker: bool
    """Whether the log vouches for the snapshot, because no valid marker does."""
    last_written: int
    """The index of the most recently written entry."""
    interrupted_index: int | None
    """The index of a leader's snapshot that did not take effect, if the log has not caught up."""

    @property
    def is_log_superseded(self) -> bool:
        """Whether `db` came with that snapshot: learnetcd 0.15 replaced it before anything else."""
        if self.v3.saved is None or self.interrupted_index is None:
            return False
        return self.v3.saved.consistent_index >= self.interrupted_index


@fast_dataclass(frozen=True, slots=True)
class Markers:
    """The snapshot markers in a WAL."""

    valid: dict[int, SnapshotName]
    """By their positions among the records."""
    pending: list[SnapshotName]
    invalid: set[SnapshotName]
    """The snapshots whose markers are all pending or abandoned."""
    commit_index: int


def is_new(files: Files, directory: Directory) -> bool:
    """Whether no member has used the directory.

    Raises `CorruptDataError` if a member's WAL is gone, or a restore has not finished.
    """
    if names.segments(files, directory):
        return False
    require_finished(files, directory)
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


def has_heard_from_leader(files: Files, directory: Directory) -> bool:
    """Whether a hard state precedes all entries and snapshots, as it does on a member that joined.

    Such a member stores the leader's term before it asks for data. A backup starts with its data.
    """
    kinds = [record.type for record in scan(files, directory).records]
    before = list(takewhile(lambda kind: kind is not RecordType.STATE, kinds))
    # Every new WAL starts with the marker of the empty snapshot.
    has_data = RecordType.ENTRY in before or before.count(RecordType.SNAPSHOT) > 1
    return RecordType.STATE in kinds and not has_data


def require_finished(files: Files, directory: Directory) -> None:
    """Raise `CorruptDataError` if a restore or backup has not yet renamed its WAL into place."""
    draft = directory.draft
    if not files.exists(draft.root) or names.segments(files, directory):
        return
    leftovers = [draft.root]
    if files.exists(directory.snap):  # it is renamed first
        leftovers.append(directory.member)
    if draft.wal_dir:
        leftovers += filter(files.exists, (draft.wal, draft.temporary_wal))
    raise CorruptDataError(
        directory.root,
        None,
        "a restore or backup into this directory has not finished. If it is no longer running, "
        f"move {' and '.join(leftovers)} away, and run it again",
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
        require_finished(files, directory)
        raise CorruptDataError(directory.wal, None, "no WAL files found")
    markers = read_markers(directory, wal_scan)
    try:
        # A snapshot file without a marker may be left over from a save that a crash interrupted.
        recovered = _recover_log(files, directory, wal_scan, markers, markers.valid.values(), rules)
    except CorruptDataError as error:
        # etcd and learnetcd 0.15 adopt an abandoned snapshot, and then purge the log before it.
        confirmed = confirmed_by_log(files, directory, wal_scan, markers)
        if not confirmed:
            raise
        try:
            recovered = _recover_log(files, directory, wal_scan, markers, confirmed, rules)
        except CorruptDataError:
            raise error from None
    if not with_v3:
        return recovered
    snapshot = recovered.stored.snapshot
    v3 = v3_recovery.find(files, directory, snapshot, lambda: _entries(directory, wal_scan))
    stored = replace(recovered.stored, snapshot=replace(snapshot, v3=v3.store))
    return replace(recovered, stored=stored, v3=v3)


def _recover_log(
    files: Files,
    directory: Directory,
    wal_scan: Scan,
    markers: Markers,
    candidates: Collection[SnapshotName],
    rules: Rules,
) -> RecoveredState:
    """Load the newest readable snapshot among the candidates, and replay the WAL from there."""
    selected, broken = snapshots.newest(files, directory, candidates)
    if selected is None:
        snapshot = Snapshot(0, 0, Configuration(()))
    else:
        snapshot = _decode_snapshot(directory, selected)
    first_segment = _first_segment(directory, wal_scan, snapshot.index)
    replay = Replay(snapshot, rules)
    for position, record in enumerate(wal_scan.records):
        is_void = record.type is RecordType.SNAPSHOT and position not in markers.valid
        if record.segment >= first_segment and not is_void:
            _replay_record(directory, record, replay)
    try:
        stored = replay.stored_state()
    except InvalidHistoryError as error:
        path = f"{directory.wal}/{wal_scan.segments[-1]}"
        raise CorruptDataError(path, wal_scan.end, str(error)) from None
    name = SnapshotName(snapshot.term, snapshot.index)
    # A pending snapshot whose entry is in the log is the member's own, and may yet become valid.
    own = [pending for pending in markers.pending if replay.term_at(pending.index) == pending.term]
    interrupted = [pending.index for pending in markers.pending if pending not in own]
    unused = markers.invalid - {name, *own, *broken}
    return RecoveredState(
        stored=stored,
        v3=RecoveredV3(saved=None, store=None),
        metadata=wal_scan.metadata,
        scan=wal_scan,
        broken=tuple(broken),
        abandoned=tuple(file for file in names.snapshots(files, directory) if file in unused),
        lacks_marker=selected is not None and name not in markers.valid.values(),
        last_written=replay.last_written,
        interrupted_index=min(interrupted, default=None),
    )


def _decode_snapshot(directory: Directory, selected: raftpb.Snapshot) -> Snapshot:
    """Decode a snapshot whose checksum has been verified."""
    try:
        return mapping.from_snapshot(selected)
    except InvalidStoreSnapshotError as error:
        path = f"{directory.snap}/{snapshots.snapshot_file_name(selected)}"
        raise CorruptDataError(path, None, str(error)) from None


def read_markers(directory: Directory, wal_scan: Scan) -> Markers:
    """Find out which markers have taken effect."""
    pending: PendingMarkers[int] = PendingMarkers()
    found: dict[int, SnapshotName] = {}
    valid: list[int] = []
    state: LocatedRecord | None = None

    def commit_index() -> int:
        return 0 if state is None else decode_record(directory, state, raftpb.HardState).commit

    # Decoding is slow, so it is done only while a marker is pending.
    for position, record in enumerate(wal_scan.records):
        if record.type is RecordType.SNAPSHOT:
            marker = decode_record(directory, record, walpb.Snapshot)
            found[position] = SnapshotName(marker.term, marker.index)
            pending.read_marker(marker.index, position)
        elif record.type is RecordType.STATE:
            state = record
        elif record.type is RecordType.ENTRY and pending:
            pending.read_entry(decode_record(directory, record, raftpb.Entry).index)
        if pending:
            valid += pending.take_valid(commit_index())
    invalid = set(found.values()) - {found[position] for position in valid}
    return Markers(
        valid={position: found[position] for position in valid},
        pending=[found[position] for position in pending.all()],
        invalid=invalid,
        commit_index=commit_index(),
    )


def confirmed_by_log(
    files: Files, directory: Directory, wal_scan: Scan, markers: Markers
) -> list[SnapshotName]:
    """The snapshot files without a valid marker whose last entries are committed in the log."""
    candidates = set(names.snapshots(files, directory)) - set(markers.valid.values())
    if not candidates:
        return []
    terms = {entry.index: entry.term for entry in _entries(directory, wal_scan)}
    return [
        name
        for name in candidates
        if name.index <= markers.commit_index and terms.get(name.index) == name.term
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
            yield mapping.from_entry(decode_record(directory, record, raftpb.Entry))


def _replay_record(directory: Directory, record: LocatedRecord, replay: Replay) -> None:
    """Feed one record to the replay."""
    try:
        match record.type:
            case RecordType.ENTRY:
                entry = decode_record(directory, record, raftpb.Entry)
                replay.read_entry(mapping.from_entry(entry))
            case RecordType.STATE:
                state = decode_record(directory, record, raftpb.HardState)
                replay.read_state(mapping.from_hard_state(state))
            case RecordType.SNAPSHOT:
                marker = decode_record(directory, record, walpb.Snapshot)
                replay.read_marker(marker.index, marker.term)
            case RecordType.METADATA | RecordType.CRC:
                pass  # already checked by `scan`
    except (InvalidHistoryError, MalformedMessageError) as error:
        path = f"{directory.wal}/{record.segment}"
        raise CorruptDataError(path, record.at.offset, str(error)) from None


def decode_record[ProtobufT: Protobuf](
    directory: Directory, record: LocatedRecord, message: type[ProtobufT]
) -> ProtobufT:
    """Decode a record's data as the given message type."""
    try:
        return message.decode(record.data)
    except MalformedMessageError as error:
        path = f"{directory.wal}/{record.segment}"
        raise CorruptDataError(path, record.at.offset, str(error)) from None

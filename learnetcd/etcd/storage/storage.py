"""Storage: a running member's data directory, and this package's main interface.

    storage = create(files, "infra0.etcd", Metadata(node_id, cluster_id), stored=stored)
    storage, stored = open_storage(files, "infra0.etcd")

Use `create` if the directory `is_new`, and `open_storage` after a shutdown or a crash.

    WriteWal(entries, hard_state)      storage.write(entries, hard_state)      buffers in memory
    SyncWal                            storage.sync()                          waits for the disk
    SaveSnapshot(snapshot, own=True)   storage.save_snapshot(snapshot)         waits for the disk
    SaveSnapshot(snapshot, own=False)  storage.install_snapshot(snapshot)      waits for the disk
    ten times a second                 storage.save_v3(snapshot)               waits for the disk
    every 30 seconds                   storage.purge(max_wals, max_snapshots)  waits for the disk
    at shutdown                        storage.sync(); storage.close()

**Durability.** When `sync` returns, the data from every `write` or `save_snapshot` that returned
before `sync` was called is durable. No other data is guaranteed to be, however old it is.

**Threads.** `sync`, `save_snapshot` and `purge` may each run in a separate thread while another
thread calls `write`, but none of them may run concurrently with itself. For this purpose, `save_v3`
and `install_snapshot` count as `save_snapshot`. A driver can therefore write from its event loop,
and sync in a worker thread (`server.group_commit`).

A snapshot's state is a fork of the `Store`, taken on the event loop and never modified afterward,
which the worker serializes. After a snapshot from the leader, the next `write` must wait until
`install_snapshot` has returned, and must carry only a hard state whose commit index covers it.

**Errors.** After an error, durability can no longer be guaranteed, so the failed call and all later
calls raise `DiskFailedError`. The member must stop, and a restart reads what actually reached the
disk. Only `purge` may be retried after it fails (with an `OSError`).

**Opening** a directory reads everything before repairing anything, and repairs only what a crash
can explain:

1. Lock the WAL segments and `db`, so that no other process writes to them.
2. Read everything. If the data cannot be trusted, fail without changing it.
3. If the tail is torn, copy the segment to `*.wal.broken` and zero it after the last valid record.
4. Rename unreadable snapshot files to `*.broken`.
5. Finish or undo an interrupted `installation` of the leader's snapshot.

**A snapshot takes effect** once both its marker and a commit index that covers it are durable. Only
then may the log before it be deleted (etcd #10219).

Source: etcd 3.4 etcdserver/storage.go, wal/repair.go.

Read next: `etcd.storage.recovery`.
"""

import posixpath
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager

from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.rules import DEFAULT_RULES, Rules
from learnetcd.etcd.storage import directory as names
from learnetcd.etcd.storage import mapping, snapshots
from learnetcd.etcd.storage.backend import Backend
from learnetcd.etcd.storage.directory import (
    PRIVATE_FOLDER,
    Directory,
    SegmentName,
    SnapshotName,
)
from learnetcd.etcd.storage.errors import DiskFailedError
from learnetcd.etcd.storage.files import File, Files
from learnetcd.etcd.storage.installation import Databases, remove_abandoned
from learnetcd.etcd.storage.purge import MAX_SNAPSHOTS, MAX_WALS, purge_segments, purge_snapshots
from learnetcd.etcd.storage.recovery import RecoveredState, is_new, recover
from learnetcd.etcd.storage.scan import SEGMENT_BYTES
from learnetcd.etcd.storage.wal import Wal
from learnetcd.etcd.storage.window import Window
from learnetcd.etcd.wire import etcdserverpb

EMPTY_STATE = StoredState(Snapshot(0, 0, Configuration(())))


class Storage:
    """A running member's data directory."""

    def __init__(
        self,
        files: Files,
        directory: Directory,
        metadata: etcdserverpb.Metadata,
        wal: Wal,
        databases: Databases,
        repairs: tuple[str, ...] = (),
    ) -> None:
        """Use `create` or `open_storage`."""
        self.directory = directory
        self.metadata = metadata
        """The member ID and cluster ID."""
        self.wal = wal
        self.repairs = repairs
        """Descriptions of the repairs made when opening, to be reported to the operator."""
        self.is_log_superseded = False
        """Whether it was opened with a leader's database, but without that leader's log."""
        self.databases = databases
        self._files = files

    @property
    def backend(self) -> Backend:
        """The v3 database. Write to it only through this class, which remembers a failure."""
        return self.databases.current

    def write(
        self, entries: Sequence[Entry], hard_state: HardState | None = None, barrier: bool = False
    ) -> None:
        """Append to the WAL. The data is not durable until the next `sync`."""
        state = None if hard_state is None else mapping.to_hard_state(hard_state)
        self.wal.append(list(map(mapping.to_entry, entries)), state, barrier)

    def write_atomically(
        self, entries: Sequence[Entry], hard_state: HardState, snapshot: Snapshot | None = None
    ) -> None:
        """Write and sync records of which a crash must keep all or none. This is slow.

        A `snapshot` of the resulting log takes effect together with them.
        """
        records = list(map(mapping.to_entry, entries))
        window = Window(None, records, mapping.to_hard_state(hard_state))
        if snapshot is not None:
            with self.wal.fail_permanently():
                snapshots.write(self._files, self.directory, mapping.to_snapshot(snapshot))
            window.marker = SnapshotName(snapshot.term, snapshot.index)
        self.wal.append_atomically(window)
        if snapshot is not None:
            # Last, or the database could be ahead of the log. Recovery catches up from the entries.
            self.save_v3(snapshot)

    def sync(self) -> None:
        """Make everything written so far durable."""
        self.wal.sync()

    def save_snapshot(self, snapshot: Snapshot) -> None:
        """Save the member's own snapshot. It takes effect at the next `sync`."""
        self.save_v3(snapshot)  # first, because the database must never lag behind a snapshot
        self._write_snapshot(snapshot)

    def install_snapshot(self, snapshot: Snapshot) -> None:
        """Write the leader's snapshot, which the next hard state decides (see `installation`)."""
        with self.wal.fail_permanently():
            self.databases.prepare(snapshot)
        self._write_snapshot(snapshot)

    def _write_snapshot(self, snapshot: Snapshot) -> None:
        """Write the file before its marker. Recovery ignores a file that has no marker."""
        with self.wal.fail_permanently():
            snapshots.write(self._files, self.directory, mapping.to_snapshot(snapshot))
        self.wal.append_marker(SnapshotName(snapshot.term, snapshot.index))

    # -- the v3 store -------------------------------------------------------------------------

    @property
    def can_finish_installation(self) -> bool:
        """Whether the leader's snapshot has taken effect, but its database is not yet `db`."""
        return self.databases.can_switch(self.wal.snapshot.index)

    def finish_installation(self) -> None:
        """Switch to the database of the leader's snapshot, if that has taken effect."""
        with self.wal.fail_permanently():
            self.databases.switch(self.wal.snapshot.index)

    def save_v3(self, snapshot: Snapshot) -> None:
        """Commit the v3 store in `snapshot` to the database, without writing a snapshot file."""
        self.finish_installation()
        with self.wal.fail_permanently():
            self.databases.save(snapshot)

    def defragment(self) -> OSError | None:
        """Rewrite the database to reclaim free space. Return the error if no copy could be made."""
        with self.wal.fail_permanently():
            return self.backend.defragment()

    # -- old files ----------------------------------------------------------------------------

    def purge(self, max_wals: int = MAX_WALS, max_snapshots: int = MAX_SNAPSHOTS) -> None:
        """Delete the oldest files in excess of these limits. A limit of 0 keeps all files."""
        oldest_held, _ = self.wal.held[0]
        purge_segments(self._files, self.directory, oldest_held, max_wals)
        purge_snapshots(self._files, self.directory, self.wal.snapshot, max_snapshots)

    def close(self) -> None:
        """Close the files and release their locks. Unsynced writes are lost."""
        self.wal.close()
        self.databases.close()


# --- a new member -------------------------------------------------------------------------------


def create(
    files: Files,
    root: str,
    metadata: etcdserverpb.Metadata,
    segment_bytes: int = SEGMENT_BYTES,
    *,
    stored: StoredState = EMPTY_STATE,
    wal_dir: str = "",
) -> Storage:
    """Create a new member's data directory. Raises `CorruptDataError` if it was used before.

    The initial `stored` state, which lists the first members, is created atomically with the WAL.
    """
    directory = Directory(root, wal_dir)
    with _close_on_failure(f"cannot create {root}") as opened:
        for folder in (directory.root, directory.member, directory.snap, directory.wal_parent):
            _make_folder(files, folder)
        backend = Backend(files, directory)
        opened.callback(backend.close)
        # Check only after locking, because another process might have started in the meantime.
        assert is_new(files, directory), f"{directory.wal} already contains a WAL"
        first = Window(entries=list(map(mapping.to_entry, stored.entries)))
        if stored.entries:
            first.hard_state = mapping.to_hard_state(stored.hard_state)
        wal = Wal(files, directory, metadata.encode(), segment_bytes)
        opened.callback(wal.close)
        wal.begin(first)
        # Last, because a non-empty `db` implies that a WAL existed.
        backend.save(EMPTY_STATE.snapshot)
    return Storage(files, directory, metadata, wal, Databases(files, directory, backend))


def _make_folder(files: Files, folder: str) -> None:
    """Create a directory and any missing parents, and make their directory entries durable.

    Even an existing directory needs the sync, because the process that created it may have been
    killed before syncing.
    """
    parent = posixpath.dirname(folder) or "."
    if not files.exists(parent):
        _make_folder(files, parent)
    files.make_folder(folder, PRIVATE_FOLDER)
    files.sync_folder(parent)


@contextmanager
def _close_on_failure(context: str) -> Iterator[ExitStack]:
    """Open several resources, closing all of them on failure.

    An `OSError` becomes `DiskFailedError`.
    """
    with ExitStack() as opened:
        try:
            yield opened
        except OSError as error:
            raise DiskFailedError(f"{context}: {error}") from error
        opened.pop_all()


# --- a restart ----------------------------------------------------------------------------------


def open_storage(
    files: Files,
    root: str,
    segment_bytes: int = SEGMENT_BYTES,
    *,
    wal_dir: str = "",
    rules: Rules = DEFAULT_RULES,
) -> tuple[Storage, StoredState]:
    """Open an existing data directory. Return the storage and the member's initial state."""
    directory = Directory(root, wal_dir)
    with _close_on_failure(f"cannot open {root}") as opened:
        held = _lock_segments(files, directory, opened)
        recovered = recover(files, directory, segment_bytes, rules)
        files.make_folder(directory.snap, PRIVATE_FOLDER)  # may be missing from a backup
        databases = Databases(files, directory, Backend(files, directory, recovered.v3.saved))
        opened.callback(databases.close)
        if recovered.scan.torn:
            _back_up_torn_segment(files, directory, recovered)
        wal = Wal(files, directory, recovered.metadata.encode(), segment_bytes)
        wal.resume(recovered, held)  # first, because it makes durable the records that we rely on
        snapshots.rename_broken(files, directory, list(recovered.broken))
        _catch_up_database(databases, recovered)
        if recovered.lacks_marker:
            wal.append_marker(wal.snapshot)
            wal.sync()
        remove_abandoned(files, directory, recovered.abandoned)
    repairs = tuple(_describe_repairs(directory, recovered))
    storage = Storage(files, directory, recovered.metadata, wal, databases, repairs)
    storage.is_log_superseded = recovered.is_log_superseded
    return storage, recovered.stored


def _catch_up_database(databases: Databases, recovered: RecoveredState) -> None:
    """Bring the database up to date with the snapshot, if it lags behind."""
    snapshot = recovered.stored.snapshot
    if recovered.v3.is_received:
        databases.open_prepared(snapshot.index, recovered.v3.store)
        databases.switch(snapshot.index)
    is_empty = databases.current.size == 0
    if is_empty or databases.current.index < snapshot.index:
        databases.save(snapshot)


def _lock_segments(
    files: Files, directory: Directory, opened: ExitStack
) -> list[tuple[SegmentName, File]]:
    """Open and lock every WAL segment, so that no other process writes to them."""
    held: list[tuple[SegmentName, File]] = []
    for segment in names.segments(files, directory):
        file = files.open(f"{directory.wal}/{segment}")
        opened.callback(file.close)
        file.lock()
        held.append((segment, file))
    return held


def _describe_repairs(directory: Directory, recovered: RecoveredState) -> Iterator[str]:
    """Describe the repairs that were made."""
    path = f"{directory.wal}/{recovered.scan.segments[-1]}"
    if recovered.scan.torn:
        yield (
            f"discarded a torn record at the end of the WAL ({recovered.scan.torn}); the original "
            f"file is saved as {path}.broken"
        )
    elif recovered.scan.remains:
        yield f"discarded data that a crash left after the last record of {path}"
    for name in recovered.broken:
        yield f"moved an unreadable snapshot to {directory.snap}/{name}.broken"
    for name in recovered.abandoned:
        yield f"deleted {directory.snap}/{name}, a snapshot whose installation was interrupted"


def _back_up_torn_segment(files: Files, directory: Directory, recovered: RecoveredState) -> None:
    """Save a copy of the segment as the crash left it, for later inspection."""
    path = f"{directory.wal}/{recovered.scan.segments[-1]}"
    copy = files.open(f"{path}.broken", create=True)
    try:
        copy.truncate(0)
        copy.write(0, files.read(path))
        copy.sync()
    finally:
        copy.close()

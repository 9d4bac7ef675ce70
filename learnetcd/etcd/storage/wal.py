"""A running member's write-ahead log (WAL): appending, syncing, and starting new segments.

    append(entries, state)     buffered in memory; a crash may still lose it
    sync()                     now durable: votes and acknowledgments may be sent

The log is "write-ahead" because a member writes a vote or entry to it before responding.

Records appended during a sync are buffered, and the next sync writes them as a single `window`, so
`append` never blocks. Only `_write` makes them durable.

    0000...0-0000...0.wal   [ head | records ....................................... | 0 0 ]
    0.tmp                   [ head | 0 0 0 0 ...                                           ]
    0000...1-0000...2f.wal  [ head | records ... | 0 0 0 ...                               ]

Each segment is preallocated with zeros, so a full disk is detected early and a sync does not need
to update the file's length. Once the records fill a segment, `sync` *cuts* it: the next segment is
created under a temporary name, given its header, synced, and only then renamed. As a result, every
segment has a header, and there is always a current segment.

Recovery relies on the writer following these rules:

- Everything written between two syncs forms one window (see `window`).
- Before a write would reach the end of the file, the file is extended and its new length is synced.
  The last record is therefore followed by at least eight zero bytes until the next segment exists
  (see `scan`).
- After any error, nothing more is written, because it is unknown what reached the disk. After a
  failed sync, the next one may succeed even though the data was lost (PostgreSQL's "fsyncgate",
  2018). A restart rewrites the last window.

Differs: when creating a new WAL, we sync the `wal/` directory itself. etcd syncs only its parent,
so on some file systems the first segment could be missing after a power failure. We also truncate a
full segment after its successor exists, whereas etcd does so before (see `scan`).

Left out: preparing the next segment in the background, which makes a cut cheap in etcd.

Source: etcd 3.4 wal/wal.go Create, Save, cut; wal/file_pipeline.go.

Read next: `etcd.raft.quorum`.
"""

from collections import deque
from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from learnetcd.etcd.storage import mapping
from learnetcd.etcd.storage.directory import (
    PRIVATE_FOLDER,
    Directory,
    SegmentName,
    SnapshotName,
)
from learnetcd.etcd.storage.errors import DiskFailedError
from learnetcd.etcd.storage.files import File, Files
from learnetcd.etcd.storage.markers import PendingMarkers
from learnetcd.etcd.storage.record import (
    LENGTH_BYTES,
    MAX_DATA,
    RecordType,
    make_record,
    pack_record,
)
from learnetcd.etcd.storage.recovery import RecoveredState
from learnetcd.etcd.storage.window import Window, could_share_one_sync
from learnetcd.etcd.wire import raftpb, walpb

NEXT_FILE = "0.tmp"


class Wal:
    """A write-ahead log that is open for writing.

    Invariants: the last item of `held` is the current segment; at least eight zero bytes follow its
    last record; when no sync is in progress, everything written to the file is durable.
    """

    def __init__(
        self, files: Files, directory: Directory, metadata: bytes, segment_bytes: int
    ) -> None:
        """Call `begin` next for a new WAL, or `resume` for a recovered one."""
        self.held: list[tuple[SegmentName, File]] = []
        """The locked segments, oldest first. No process may delete them."""
        self.snapshot = SnapshotName(0, 0)
        """The snapshot that a restart would use."""
        self.hard_state = raftpb.HardState()
        """The latest durable hard state, which is repeated at the start of each new segment."""
        self.last_written = 0
        """The index of the most recently written entry."""
        self._files = files
        self._directory = directory
        self._metadata = metadata
        self._segment_bytes = segment_bytes
        # One thread may append while another syncs. A deque makes that safe without a lock.
        self._waiting: deque[Window] = deque()
        self._is_syncing = False
        self._markers: PendingMarkers[SnapshotName] = PendingMarkers()
        self._running_crc = 0
        self._end = 0
        """The offset in the current segment at which the next record goes."""
        self._size = 0
        """The current segment's length, including its preallocated zeros."""
        self._failure = ""
        """A description of the I/O error that stopped all writing, if there was one."""

    @property
    def segment(self) -> SegmentName:
        """The segment currently being written."""
        name, _ = self.held[-1]
        return name

    # --- public interface ------------------------------------------------------------------

    def append(
        self,
        entries: Sequence[raftpb.Entry],
        hard_state: raftpb.HardState | None = None,
        barrier: bool = False,
    ) -> None:
        """Buffer a batch of entries, followed by the hard state if it changed."""
        self._raise_if_failed()
        if hard_state == raftpb.HardState():  # as in etcd, an empty state means "unchanged"
            hard_state = None
        if entries or hard_state is not None:
            self._waiting.append(Window(None, list(entries), hard_state, barrier=barrier))

    def append_marker(self, name: SnapshotName) -> None:
        """Buffer the marker for a snapshot file, which must already be durable."""
        self._raise_if_failed()
        self._waiting.append(Window(marker=name))

    def sync(self) -> None:
        """Make everything appended so far durable, and start a new segment if this one is full."""
        assert not self._is_syncing, "a sync started before the previous one finished"
        self._is_syncing = True
        try:
            with self.fail_permanently():
                for window in self._merge_pending_batches():
                    self._write(window)
                if self._end >= self._segment_bytes:
                    self._cut()
        finally:
            self._is_syncing = False

    def append_atomically(self, window: Window) -> None:
        """Make records durable, all of them or none, by starting a new segment with them."""
        self.sync()
        with self.fail_permanently():
            self._cut(window)
        self._mark_durable(window)

    @property
    def is_synced(self) -> bool:
        """Whether nothing has been appended since the last sync started."""
        return not self._waiting

    def _merge_pending_batches(self) -> Iterator[Window]:
        """Merge the pending batches into as few windows as possible. Later appends must wait."""
        window = Window()
        for _ in range(len(self._waiting)):
            following = self._waiting.popleft()
            if not window.try_merge(following):
                yield window
                window = following
        if window != Window():
            yield window

    def release(self) -> None:
        """Unlock the segments that the newest snapshot has made unnecessary."""
        while len(self.held) > 1:
            successor, _ = self.held[1]
            if successor.index > self.snapshot.index:
                return  # recovery would start in the oldest segment
            _, file = self.held.pop(0)
            file.close()

    def close(self) -> None:
        """Close all segments. Unsynced data is lost."""
        while self.held:
            _, file = self.held.pop()
            file.close()

    @contextmanager
    def fail_permanently(self) -> Iterator[None]:
        """Reject all writes after an I/O error, because the state on disk is then unknown."""
        self._raise_if_failed()
        try:
            yield
        except OSError as error:
            self._failure = f"writing to {self._directory.root} failed: {error}"
            raise DiskFailedError(self._failure) from error

    def _raise_if_failed(self) -> None:
        if self._failure:
            raise DiskFailedError(
                f"{self._failure}; no further writes are possible until a restart"
            )

    # --- writing ---------------------------------------------------------------------------

    def _write(self, window: Window) -> None:
        """Write a window, which is the records that share one fsync, and sync it.

        Until `file.sync()` returns, a power failure may keep all, some or none of its sectors.
        """
        records = window.records()
        assert could_share_one_sync(kind for kind, _ in records), f"no window: {window}"
        data = self._pack_records(records)
        self._reserve(len(data))
        _, file = self.held[-1]
        file.write(self._end, data)
        file.sync()
        self._end += len(data)
        self._mark_durable(window)

    def _mark_durable(self, window: Window) -> None:
        """Update our state now that this window is durable."""
        if window.entries:
            self.last_written = window.entries[-1].index
        self.hard_state = window.hard_state or window.early_state or self.hard_state
        if window.marker is not None:
            self._markers.read_marker(window.marker.index, window.marker)
            # A snapshot from the leader replaces a shorter log, so the next entry follows it.
            self.last_written = max(self.last_written, window.marker.index)
        # A restart ignores a snapshot until the commit index has reached it (etcd #10219).
        if self._markers and (reached := self._markers.take_valid(self.hard_state.commit)):
            self.snapshot = max(self.snapshot, *reached)
            self.release()

    def _pack_records(self, records: Sequence[tuple[RecordType, bytes]]) -> bytes:
        """Encode records, updating the running checksum."""
        out = bytearray()
        for kind, data in records:
            if len(data) >= MAX_DATA:  # from a leader with a higher size limit than ours
                raise DiskFailedError(
                    f"the leader sent an entry of {len(data)} bytes, but WAL records must be "
                    f"smaller than {MAX_DATA} bytes; it was not written to {self._directory.wal}"
                )
            record = make_record(kind, data, self._running_crc)
            out += pack_record(record)
            self._running_crc = record.crc
        return bytes(out)

    def _reserve(self, size: int) -> None:
        """Ensure that the file has room for `size` more bytes, followed by eight zeros."""
        needed = self._end + size + LENGTH_BYTES
        if needed > self._size:
            _, file = self.held[-1]
            self._size = max(needed, self._segment_bytes)
            file.preallocate(self._size)
            # Sync before writing, or a power failure could keep the data but lose the zeros.
            file.sync()

    # --- starting a segment ----------------------------------------------------------------

    def _cut(self, first: Window | None = None) -> None:
        """Finish the current segment and start a new one, which may already contain records."""
        _, old_file = self.held[-1]
        old_end = self._end
        name = SegmentName(self.segment.sequence + 1, self.last_written + 1)
        path = f"{self._directory.wal}/{NEXT_FILE}"
        head = self._segment_header() + self._pack_records(first.records() if first else ())
        file = self._start_segment(path, head)
        self._files.rename(path, f"{self._directory.wal}/{name}")
        self._files.sync_folder(self._directory.wal)
        self.held.append((name, file))
        # Truncate last: until the successor exists, the eight zeros show that there is none.
        old_file.truncate(old_end)
        old_file.sync()

    def _segment_header(self) -> bytes:
        """The header of every segment except the first."""
        carried_over = pack_record(walpb.Record(RecordType.CRC, self._running_crc))
        records = [(RecordType.METADATA, self._metadata)]
        if self.hard_state != raftpb.HardState():
            # Repeat the hard state, so that recovery does not need the earlier segments.
            records.append((RecordType.STATE, self.hard_state.encode()))
        return carried_over + self._pack_records(records)

    def _start_segment(self, path: str, head: bytes) -> File:
        """Create a segment, and move the write position to the end of its header.

        The file's contents are durable, but its name is not yet.
        """
        size = max(self._segment_bytes, len(head) + LENGTH_BYTES)
        file = self._files.open(path, create=True)
        try:
            file.lock()
            file.truncate(0)  # what a crash left under this name
            file.preallocate(size)
            file.write(0, head)
            file.sync()
        except BaseException:
            file.close()
            raise
        self._end = len(head)
        self._size = size
        return file

    def begin(self, first: Window) -> None:
        """Atomically create the WAL directory and its first segment, which contains `first`."""
        files = self._files
        directory = self._directory
        if files.exists(directory.temporary_wal):
            files.remove_folder(directory.temporary_wal)  # left by an interrupted first start
        files.make_folder(directory.temporary_wal, PRIVATE_FOLDER)
        name = SegmentName(0, 0)
        initial_crc = pack_record(walpb.Record(RecordType.CRC, 0))
        head = initial_crc + self._pack_records(
            [
                (RecordType.METADATA, self._metadata),
                (RecordType.SNAPSHOT, walpb.Snapshot().encode()),
                *first.records(),
            ]
        )
        self.held.append((name, self._start_segment(f"{directory.temporary_wal}/{name}", head)))
        files.sync_folder(directory.temporary_wal)
        files.rename(directory.temporary_wal, directory.wal)
        files.sync_folder(directory.wal_parent)
        self._mark_durable(first)

    def resume(self, recovered: RecoveredState, held: list[tuple[SegmentName, File]]) -> None:
        """Resume after the last valid record, erasing anything that a crash left after it."""
        self.held = held
        self.snapshot = SnapshotName(
            recovered.stored.snapshot.term, recovered.stored.snapshot.index
        )
        self.hard_state = mapping.to_hard_state(recovered.stored.hard_state)
        self.last_written = recovered.last_written
        self._running_crc = recovered.scan.running
        self._end = recovered.scan.end
        self._size = recovered.scan.size
        with self.fail_permanently():
            _, file = self.held[-1]
            if recovered.scan.remains:
                # Leftover bytes would follow the new records and look like corruption.
                file.write(self._end, bytes(recovered.scan.remains))
            # If only the process crashed, or a sync failed, the last records we read may exist only
            # in the page cache. They must be durable before we acknowledge them, and after a failed
            # sync, data reaches the disk only if it is written again.
            file.write(self._end - len(recovered.scan.window), recovered.scan.window)
            file.sync()
            self._files.sync_folder(self._directory.wal)
            self._files.sync_folder(self._directory.wal_parent)
            self._reserve(0)
        self.release()

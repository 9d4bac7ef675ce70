"""Installing the leader's snapshot: many writes, of which one decides.

A snapshot from the leader replaces the log, the v2 store and the database, which are in different
files. The member therefore prepares new files beside the old ones, and then switches with a single
WAL record. Each write below is durable before the next begins. The snapshot is 40@3.

       write                                   after a crash, recovery
    1  the new database, as 0...28.snap.db     deletes it
    2  the snapshot file, 0...3-0...28.snap    ignores it, because it has no marker
    3  the marker 40@3, in the WAL             deletes both files: the snapshot is *abandoned*
    -------------------------------------------------------------------------------------------
    4  the hard state: term 3, commit 40       starts from the snapshot, and does step 5
    5  rename 0...28.snap.db to db             starts from the snapshot

Before step 4, the old log and the old database are untouched, and the member has acknowledged
nothing. It restarts as if the message had been lost. An abandoned marker stays in the WAL, but can
never take effect (see `markers`).

Step 4 is one record with a checksum, so a crash keeps all of it or nothing. It also stores the
sender's term. Entries after the snapshot are written only after it, because they would otherwise
extend the old log.

Nothing older lands on top of the snapshot. From the moment that the core accepts it, the member
applies no earlier entry (`etcd.member.apply`), and after step 5, no earlier store is saved.

Differs: etcd keeps the file of an abandoned snapshot, and uses it at a later restart, once the
commit index has passed it. After `--force-new-cluster`, that overwrites newer writes.

Source: etcd 3.4 etcdserver/raft.go (the order of the writes), etcdserver/backend.go, etcd #10219.
"""

from collections.abc import Iterable

from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.etcd.storage.backend import Backend, DatabaseCopy
from learnetcd.etcd.storage.directory import Directory, SnapshotName
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.store_v3.mvcc import Mvcc


class Databases:
    """A member's database, and those that wait beside it until their snapshots are decided."""

    def __init__(self, files: Files, directory: Directory, current: Backend) -> None:
        self.current = current
        self._files = files
        self._directory = directory
        self._received: DatabaseCopy | None = None
        """The last database that a leader sent. The core may yet ignore its snapshot."""
        self._prepared: dict[int, Backend] = {}
        """By their snapshots' indexes. A second snapshot can arrive before the first is synced."""
        self._installed_index = 0

    def hold(self, data: bytes) -> Mvcc:
        """Keep a leader's database in memory, in case it is installed. Return its store."""
        received = self._received = DatabaseCopy.load(data)
        return received.store

    def prepare(self, snapshot: Snapshot) -> None:
        """Step 1: write the snapshot's database beside the current one."""
        received, self._received = self._received, None
        prepared = self.open_prepared(snapshot.index)
        # The leader's own bytes are faster to write, and keep whatever a newer etcd has added.
        is_its_own = received is not None and received.belongs_to(snapshot)
        prepared.replace(received if is_its_own else None, snapshot)

    def open_prepared(self, index: int, saved: Mvcc | None = None) -> Backend:
        """Open the database for the snapshot at `index`, which an earlier process may have left."""
        path = self._directory.received_db(index)
        self._prepared[index] = Backend(self._files, self._directory, saved, path)
        return self._prepared[index]

    def can_switch(self, decided_index: int) -> bool:
        """Whether a prepared database belongs to a snapshot that has been decided."""
        return any(index <= decided_index for index in list(self._prepared))

    def switch(self, decided_index: int) -> None:
        """Step 5: replace the current database with those whose snapshots have been decided."""
        for index in sorted(self._prepared):
            if index <= decided_index:
                self._prepared[index].rename(self._directory.db)
                old, self.current = self.current, self._prepared.pop(index)
                old.close()  # only now, or another process could lock it
                self._installed_index = index

    def save(self, snapshot: Snapshot) -> None:
        """Commit a store to the current database, unless an installation has superseded it."""
        if snapshot.index >= self._installed_index:
            self.current.save(snapshot)
        received = self._received
        if received is not None and received.store.consistent_index < self.current.index:
            self._received = None  # frees the memory of an ignored snapshot

    def close(self) -> None:
        """Close the files and release their locks."""
        for backend in (self.current, *self._prepared.values()):
            backend.close()


def remove_abandoned(files: Files, directory: Directory, abandoned: Iterable[SnapshotName]) -> None:
    """Delete what interrupted installations have left, so that etcd cannot use it either."""
    snapshot_files = set(map(str, abandoned))
    leftovers = [
        name
        for name in files.names(directory.snap)
        if name in snapshot_files or name.endswith(".snap.db")
    ]
    for name in leftovers:
        files.remove(f"{directory.snap}/{name}")
    if leftovers:
        files.sync_folder(directory.snap)

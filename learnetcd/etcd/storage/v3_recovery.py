"""Recovering the v3 store: load `db` and, if necessary, bring it up to date with the snapshot.

    snapshot at 40, db at 43     the normal case: the member continues from 44
    snapshot at 40, db at 35     entries 36 to 40 are applied here, if they are still in the WAL
    snapshot at 40, no db        likewise for entries 1 to 40; an etcd 2 cluster never had a db

Because the database is always saved before the snapshot, the second case arises in only two ways.
After a crash during the `installation` of a leader's snapshot, the new database is next to the old
one under a different name. Alternatively, the directory may have been written by learnetcd 0.1 in a
cluster with real etcd members. That version did not apply v3 requests, but it kept them in its log,
often all of them. Its `db` held only an index, and any database that etcd had left there earlier
was kept as `db.etcd`.

If some of those requests are no longer in the WAL, the member refuses to start, because it would
serve incorrect results. If the remaining WAL contains no v3 requests, we conclude that the cluster
was not using v3, and the member starts.

Source: etcd 3.4 etcdserver/backend.go, recoverSnapshotBackend.
"""

import shlex
from collections.abc import Callable, Iterable
from contextlib import suppress

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.command import decode_command, is_v3
from learnetcd.etcd.raft.entry import Entry, Snapshot
from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.bolt.meta import newest_meta
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError, V3DataLostError
from learnetcd.etcd.storage.files import File, Files
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_ATTEMPTS = 20
"""The maximum number of attempts to read a file that is being modified."""


@fast_dataclass(frozen=True, slots=True)
class RecoveredV3:
    """The result of recovering the v3 store."""

    saved: Mvcc | None
    """The store as saved in `db`, or None if there is no such file."""
    store: Mvcc | None
    """The store that the member starts with, or None if v3 was never used."""
    is_received: bool = False
    """Whether `store` is from the leader's database, which has yet to replace `db`."""


def find(
    files: Files, directory: Directory, snapshot: Snapshot, log: Callable[[], Iterable[Entry]]
) -> RecoveredV3:
    """Recover the store. `log` returns every entry that is still in the WAL."""
    saved = _read(files, directory.db)
    if (saved.consistent_index if saved else 0) < snapshot.index:
        with suppress(FileNotFoundError):
            received = _read(files, directory.received_db(snapshot.index))
            if received is not None and received.consistent_index >= snapshot.index:
                return RecoveredV3(saved, received, is_received=True)
        saved = _read(files, directory.db)  # a running member may just have renamed that file
    store = saved or _read(files, f"{directory.db}.etcd") or Mvcc()
    if store.consistent_index < snapshot.index:
        has_keys = saved is not None and not saved.is_new
        unapplied = _unapplied_entries(
            directory, store.consistent_index, snapshot, list(log()), has_keys
        )
        store = store.fork()
        apply(store, unapplied)
        store.consistent_index = snapshot.index
    is_used = not store.is_new or store.consistent_index > snapshot.index
    if not is_used:
        return RecoveredV3(saved, None)
    return RecoveredV3(saved, store)


def _unapplied_entries(
    directory: Directory, index: int, snapshot: Snapshot, log: list[Entry], has_keys: bool
) -> list[Entry]:
    """Return the entries that take a store from `index` to the snapshot.

    If some are gone, raise `V3DataLostError`, unless the cluster did not use v3 and needs none.
    """
    entries = _entries_between(index, snapshot, log)
    if entries is not None:
        return entries
    if has_keys or has_used_v3(log, snapshot.index):
        raise V3DataLostError(directory.db, None, describe_loss(index, directory))
    return []


def has_used_v3(log: list[Entry], index: int) -> bool:
    """Whether the cluster appears to have used v3 by `index`."""
    until_then = [entry for entry in log if entry.index <= index]
    evidence = until_then or log  # if all those entries are gone, judge by the later ones
    return any(is_v3(entry.payload) for entry in evidence)


def describe_loss(index: int, directory: Directory) -> str:
    """Explain what was lost and how to recover without losing more."""
    flags = f"--data-dir={shlex.quote(str(directory.root))}"
    if directory.wal_dir:
        flags += f" --wal-dir={shlex.quote(str(directory.wal_dir))}"
    return (
        f"it has the v3 keys as of entry {index}, but later changes to them are missing from the "
        "WAL. The v2 keys are intact. If the cluster has other members, remove this one, delete "
        "its folder and add it again; it will receive all keys from them. Otherwise, save the v2 "
        f"keys with `learnetcd ctl backup {flags} --backup-dir=...`, and create a new member "
        "from them with `learnetcd ctl restore`"
    )


def apply(store: Mvcc, entries: Iterable[Entry]) -> None:
    """Apply the v3 requests among committed entries, skipping those already applied."""
    for entry in entries:
        if entry.index > store.consistent_index and is_v3(entry.payload):
            assert isinstance(entry.payload, bytes), "a membership change is not a v3 request"
            command = decode_command(entry.payload)
            if isinstance(command, V3Command):
                store.apply(command.raft_request, entry.index)


def copy(files: Files, directory: Directory, found: RecoveredV3) -> bytes:
    """Return a copy of the database for another directory, or empty bytes if there is none."""
    if found.store is not None and found.store is not found.saved:
        return backend.serialize_store(found.store)  # `db` is out of date
    if found.saved is None:
        return b""
    return _read_consistently(files, directory.db, lambda file: b"".join(backend.copy(file)))


def _read(files: Files, path: str) -> Mvcc | None:
    def load_store(file: File) -> Mvcc | None:
        return None if backend.is_placeholder(file) else backend.read(file)

    return _read_consistently(files, path, load_store) if files.exists(path) else None


def _read_consistently[ResultT](
    files: Files, path: str, read: Callable[[File], ResultT]
) -> ResultT:
    """Read a file consistently even if it is being modified, as when backing up a live member."""
    file = files.open(path)
    try:
        for _ in range(MAX_ATTEMPTS):
            before = newest_meta(file)
            try:
                result = read(file)
            except CorruptDataError:
                if newest_meta(file) == before:
                    raise
                continue  # a commit may have reused a page while we were reading it
            if newest_meta(file) == before:
                return result
    except CorruptDataError as error:
        raise CorruptDataError(
            path,
            error.offset,
            f"cannot read etcd's v3 database: {error.reason}. If you do not need its contents, "
            "move the file away",
        ) from None
    finally:
        file.close()
    raise CorruptDataError(
        path,
        None,
        "a running member is modifying it. Stop the member first, or use `etcdctl snapshot save` "
        "to save the v3 keys",
    )


def _entries_between(index: int, snapshot: Snapshot, log: Iterable[Entry]) -> list[Entry] | None:
    """The entries after `index` up to the snapshot, or None if any are missing from the WAL."""
    # A later entry replaces an earlier one with the same index. It also invalidates the entries
    # after it, but those were rewritten too, since the log reached the snapshot's committed entry.
    latest = {entry.index: entry for entry in log}
    needed = range(index + 1, snapshot.index + 1)
    entries = [latest[at] for at in needed if at in latest]
    if len(entries) < len(needed) or entries[-1].term != snapshot.term:
        return None
    return entries

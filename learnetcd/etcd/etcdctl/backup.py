"""Backup: copy a member's data without its identity.

    $ learnetcd ctl backup --data-dir /var/lib/etcd --backup-dir /home/backup

    log of the member                          log of the backup
    1  add member 8e9e05c52164694d             (left out)
    2  (empty: a leader began its term)        1
    3  PUT /0/members/8e9e.../attributes       (left out)
    4  PUT /1/msg hello                        2

A backup contains the latest snapshot, the entries after it and a hard state, under new random IDs.
Two members with the same identity would violate Raft's guarantees, so a member started from a
backup is a new member of a new cluster (see `restore`).

The backup's database contains the v3 store as of the last committed entry, so v3 requests can be
omitted from its log. The entries about members, however, also advance the v2 store's index. If a
request depends on that index, the backup starts with a new snapshot of everything committed. So
does one with v3 keys and no snapshot, because a member that joins later would receive only the log.

A backup can be taken while the member is running, although it may miss a write in progress. A
member responds to its client shortly before it persists the new commit index, so the backup waits
for the commit index to catch up. Otherwise, `set` followed by `backup` could lose the key.

Source: etcd 3.4 etcdctl/ctlv2/command/backup_command.go.

Differs: a backup always has the v3 keys. `etcdctl` leaves them out, unless `--with-v3` is given.

Differs: a backup keeps the results of v2 requests with `prevIndex`, and the names of in-order keys.
`etcdctl`'s backup replays these requests at other indexes, which can undo acknowledged writes.
"""

import json
import re
import secrets
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from time import sleep, time_ns

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import BAD_USAGE, CommandEnded
from learnetcd.etcd.etcdctl.files.staging import staged
from learnetcd.etcd.etcdctl.restore import committed_state, replace_members
from learnetcd.etcd.member.command import is_v2, is_v3
from learnetcd.etcd.member.standalone import compact_log
from learnetcd.etcd.raft.configuration import ConfigChange, Configuration
from learnetcd.etcd.raft.entry import Entry, StoredState
from learnetcd.etcd.storage import v3_recovery
from learnetcd.etcd.storage.backend import DatabaseCopy, empty_database
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import V3DataLostError
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.real_files import ReadOnlyFiles, RealFiles
from learnetcd.etcd.storage.recovery import RecoveredState, is_new, recover, require_finished
from learnetcd.etcd.storage.storage import create
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.etcdserverpb import Metadata, Request

ATTRIBUTES = re.compile(r"/0/members/[0-9a-f]{1,16}/attributes")
"""Where a member publishes its name and client URLs."""
TRIES = 5
"""How many times to reread the log while its commit index lags."""
PAUSE_S = 0.3
TINY_WAL = "tiny.wal"


def backup(call: Call) -> None:
    """Write a backup. On failure, print an etcd-style log line and exit with code 1."""
    source = Directory(call.text("data-dir") or ".", call.text("wal-dir"))
    target = Directory(call.text("backup-dir") or ".", call.text("backup-wal-dir"))
    files = RealFiles()
    try:
        if Path(source.root, TINY_WAL).exists():
            back_up_tiny_member(source, target)
            return
        tiny_wal = min(Path(source.root).glob(f"*/{TINY_WAL}"), default=None)
        if tiny_wal and not files.exists(source.wal):
            raise UserError(f"--data-dir must be that of one member, such as {tiny_wal.parent}")
        require_empty_target(files, target)
        for folder in (source.snap, source.wal):
            if not files.exists(folder):
                raise UserError(f"open {folder}: no such file or directory")
        stored, database = read(ReadOnlyFiles(), source)
        with staged(target) as draft:
            write(files, draft, stored, database)
    except OSError as error:
        raise backup_error(f"{error.filename or target.root}: {error.strerror}") from None
    except UserError as error:
        raise backup_error(str(error)) from None


def back_up_tiny_member(source: Directory, target: Directory) -> None:
    """A data directory of the tiny edition becomes another of that edition."""
    from learnetcd.tiny_grpc import files  # only now, because it loads trio

    if target.wal_dir:
        raise UserError("the tiny edition does not support --backup-wal-dir")
    command = files.back_up(Path(source.root), Path(target.root))
    log(f"saved a member of the tiny edition. To start it: {command}")


def read(files: Files, source: Directory) -> tuple[StoredState, bytes]:
    """Read a member's data and database, keeping only the v2 keys if the v3 history has gaps."""
    try:
        # Read the log first, because the database is allowed to be ahead of it.
        recovered = read_when_committed(files, source, with_v3=True)
        # Without a database, the log may still have v3 requests, which `write` applies.
        return recovered.stored, v3_recovery.copy(files, source, recovered.v3) or empty_database(0)
    except V3DataLostError:
        log("saving only the v2 keys, because some v3 changes are missing")
        return read_when_committed(files, source, with_v3=False).stored, b""


def read_when_committed(files: Files, source: Directory, *, with_v3: bool) -> RecoveredState:
    """Read the data once the entries now in the log are committed, or warn if they are not."""

    def read_disk() -> RecoveredState:
        recovered = recover(files, source, with_v3=with_v3)
        return replace(recovered, stored=committed_state(recovered))

    recovered = read_disk()
    last = recovered.stored.snapshot.index + len(recovered.stored.entries)
    for _ in range(TRIES):
        if recovered.stored.hard_state.commit_index < last:
            sleep(PAUSE_S)
            recovered = read_disk()
    if (commit_index := recovered.stored.hard_state.commit_index) < last:
        log(
            f"the log ends at entry {last}, but is only known to be committed up to entry "
            f"{commit_index}; a restored member will not have the later entries"
        )
    return recovered


def require_empty_target(files: Files, target: Directory) -> None:
    """Reject a target directory that already contains data."""
    require_finished(files, target)
    if files.exists(target.snap) and (names := files.names(target.snap)):
        quoted_names = " ".join(map(json.dumps, sorted(names)))
        raise UserError(
            f"failed creating backup snapshot dir {target.snap}: "
            f'expected "{target.snap}" to be empty, got [{quoted_names}]'
        )
    if not is_new(files, target):
        raise UserError(f"{target.wal} already contains a WAL")


def write(files: Files, target: Directory, stored: StoredState, database: bytes) -> None:
    """Write the data of a member under new ids."""
    original_entries = stored.entries
    for description in filter(None, map(describe_membership, original_entries)):
        log(f"ignoring {description}")
    if needs_new_snapshot(stored):
        stored = compact_without_members(stored)
    # Setting the lowest bit rules out the ID 0, which means "none".
    new_identity = Metadata(secrets.randbits(63) | 1, secrets.randbits(63) | 1)
    storage = create(files, target.root, new_identity, wal_dir=target.wal_dir)
    try:
        if stored.snapshot.index:
            storage.save_snapshot(replace(stored.snapshot, v3=None))
            # A snapshot is valid only if the commit index reaches it; entries come after that.
            storage.write([], replace(stored.hard_state, commit_index=stored.snapshot.index))
        kept = list(entries_without_membership(stored.entries))
        # Renumbering lowers the commit index by one for each committed entry that is left out.
        commit = stored.hard_state.commit_index
        committed = [entry for entry in stored.entries if entry.index <= commit]
        kept_committed = [entry for entry in kept if entry.index <= commit]
        left_out = len(committed) - len(kept_committed)
        state = replace(stored.hard_state, commit_index=commit - left_out)
        storage.write(renumber(kept, stored.snapshot.index + 1), state)
        storage.sync()
        if database:  # bring it up to date, because the new log has no v3 requests
            copy = DatabaseCopy.load(database)
            v3 = copy.store.fork()
            v3_recovery.apply(v3, (entry for entry in original_entries if entry.index <= commit))
            v3.consistent_index = state.commit_index
            storage.backend.replace(copy, replace(stored.snapshot, index=state.commit_index, v3=v3))
    finally:
        storage.close()


def needs_new_snapshot(stored: StoredState) -> bool:
    """Whether replaying the backup's shortened log would give another result than the original."""
    if any(map(depends_on_v2_index, stored.entries)):
        return True
    v3 = stored.snapshot.v3
    has_v3_data = isinstance(v3, Mvcc) and not v3.is_new
    has_v3_requests = any(is_v3(entry.payload) for entry in stored.entries)
    return stored.snapshot.index == 0 and (has_v3_data or has_v3_requests)


def compact_without_members(stored: StoredState) -> StoredState:
    """Replace the committed entries with a snapshot that lists no members.

    etcd panics with `--force-new-cluster` if an old member has the default peer URL.
    """
    stored = compact_log(stored, time_ns() // 1_000_000)
    store = stored.snapshot.state
    assert isinstance(store, Store), f"not a store: {store!r}"
    replace_members(store, ())
    return replace(stored, snapshot=replace(stored.snapshot, configuration=Configuration(())))


def depends_on_v2_index(entry: Entry) -> bool:
    """Whether the entry compares a key's index, or creates a key that is named after its index."""
    if not isinstance(entry.payload, bytes) or not entry.payload or not is_v2(entry.payload):
        return False
    request = Request.decode(entry.payload)
    return request.method == "POST" or bool(request.prev_index)


def entries_without_membership(entries: Sequence[Entry]) -> Iterator[Entry]:
    """Yield the entries to keep. The effect of a v3 request is already in the database."""
    for entry in entries:
        if isinstance(entry.payload, ConfigChange) or describe_membership(entry):
            continue
        if not entry.payload or is_v2(entry.payload):
            yield entry


def describe_membership(entry: Entry) -> str:
    """Return etcdctl's words for an entry about a member, or "" for any other entry."""
    if isinstance(entry.payload, ConfigChange):
        return "EntryConfChange raft entry"
    if entry.payload and is_v2(entry.payload) and (path := attributes_path(entry.payload)):
        return f"member attribute update on {path}"
    return ""


def attributes_path(payload: bytes) -> str:
    """Return the member attributes key that this entry writes, or "" if it writes none."""
    request = Request.decode(payload)
    is_about_a_member = request.method == "PUT" and ATTRIBUTES.fullmatch(request.path)
    return request.path if is_about_a_member else ""


def renumber(entries: Sequence[Entry], first: int) -> list[Entry]:
    """Number the entries without gaps."""
    return [replace(entry, index=index) for index, entry in enumerate(entries, first)]


def log(text: str) -> None:
    """Print a line in the form of etcd's log."""
    print(format_log_line(text), end="", file=sys.stderr)


def format_log_line(text: str) -> str:
    """Return a log line: time, level and text."""
    return f"{datetime.now():%Y-%m-%d %H:%M:%S.%f} I | {text}\n"


def backup_error(text: str) -> CommandEnded:
    """Return the error that ends the command with a log line."""
    return CommandEnded(BAD_USAGE, format_log_line(text))

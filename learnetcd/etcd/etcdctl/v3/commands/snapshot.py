"""Snapshots: the whole v3 store in one file.

    $ learnetcd etcdctl snapshot save saved.db             from a running member
    $ learnetcd etcdutl snapshot status saved.db
    8dfaf660, 2, 6, 20 kB                              checksum, revision, records, size

Source: etcd 3.4 etcdctl/ctlv3/command/snapshot_command.go; clientv3/snapshot/v3_snapshot.go.

Differs: `ctl` verifies the checksum when it saves a snapshot; etcdctl does so only on restore.
"""

import os
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from hashlib import sha256
from pathlib import Path

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import RequestError, print_error
from learnetcd.etcd.etcdctl.files.snapshot_file import (
    check_structure,
    checksum_error,
    has_checksum,
    is_tiny_backup,
    open_database,
)
from learnetcd.etcd.etcdctl.files.staging import clean_up_on_sigterm
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.commands.cluster import format_size
from learnetcd.etcd.etcdctl.v3.failures import INTERRUPTED, error
from learnetcd.etcd.etcdctl.v3.gateway import stream_responses
from learnetcd.etcd.etcdctl.v3.go_fields import Unquoted
from learnetcd.etcd.etcdctl.v3.output import print_lines, show_rows
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.errors import FileLockedError
from learnetcd.etcd.storage.files import File
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.store_v3 import buckets
from learnetcd.etcd.store_v3.revision import read_revision
from learnetcd.etcd.wire.rpcpb.maintenance import SnapshotRequest, SnapshotResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.util.text import printable

STALL_S = 30
"""Without `--command-timeout`, a transfer may take any time, but may pause for only this long."""


def save(call: Call) -> None:
    """Copy a running member's database to a temporary file, and rename it once complete."""
    path = call.arguments[0]
    check_one_endpoint(call)
    if not path or (os.path.exists(path) and not os.path.isfile(path)):
        raise error(f'"{path}" is not a regular file: name a file such as backup.db', INTERRUPTED)
    files = RealFiles()
    part = f"{path}.part"
    try:
        with clean_up_on_sigterm(), open_part(part) as file:
            version = receive(call, file)
            file.sync()
            files.rename(part, path)
        with suppress(PermissionError):  # a directory for backups may be write-only
            files.sync_folder(os.path.dirname(path) or ".")
    except OSError as failure:
        reason = str(failure.strerror).lower()
        raise error(f"could not write {path}: {reason}", INTERRUPTED) from None
    except RequestError as failure:
        raise error(failure, INTERRUPTED) from None
    print_lines([f"Snapshot saved at {path}"])
    if version and call.emulates_etcd_3_6:
        print_lines([f"Server version {printable(version)}"])


def check_one_endpoint(call: Call) -> None:
    """Reject more than one endpoint, because a snapshot is one member's database."""
    if len(call.settings.endpoints) > 1:
        given = " ".join(map(str, call.settings.endpoints))
        problem = "snapshot must be requested to one selected node, not multiple"
        raise error(f"{problem} [{given}]", INTERRUPTED)


@contextmanager
def open_part(part: str) -> Iterator[File]:
    """Yield the temporary file, empty and locked. A failure removes it."""
    try:
        file = RealFiles().open(part, create=True)
    except OSError as failure:
        reason = f"open {part}: {str(failure.strerror).lower()}"
        raise error(f"could not open {part} ({reason})", INTERRUPTED) from None
    with closing(file):
        try:
            file.flock()
            os.stat(part)  # its previous writer may have just renamed it
        except FileLockedError, FileNotFoundError:
            raise error(f"another `snapshot save` is writing {part}", INTERRUPTED) from None
        try:
            file.truncate(0)
            yield file
        except BaseException:
            with suppress(OSError):
                os.remove(part)
            raise


def receive(call: Call, file: File) -> str:
    """Write each chunk, the last being the checksum, and return the member's storage version."""
    limit_s = call.settings.total_timeout if "command-timeout" in call.global_flags else 0
    idle_s = 0 if limit_s else STALL_S
    checksum = sha256()
    last = SnapshotResponse()
    for response in stream_responses(
        call.client,
        "maintenance/snapshot",
        SnapshotRequest(),
        SnapshotResponse,
        limit_s=limit_s,
        idle_s=idle_s,
    ):
        checksum.update(last.blob)  # one chunk behind, so that the final one is not hashed
        last = response
        file.write(file.size(), last.blob)
    if last.blob != checksum.digest():
        raise RequestError("the snapshot is incomplete, because its checksum is wrong: try again")
    return last.version


# --- status -------------------------------------------------------------------------------------

HEADER = ("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE")


def status(call: Call) -> None:
    """Show what is in a snapshot."""
    path = call.arguments[0]
    if host().simulated_file(path) is None and not os.path.exists(path):
        raise error(f"stat {path}: no such file or directory")
    if is_tiny_backup(path):
        from learnetcd.tiny_grpc import files  # only now, because it loads trio

        show_status(call, *files.summarize(Path(path)), version="")
        return
    with open_database(path) as file:
        reader = check_structure(file)
        if problem := checksum_error(file):
            raise error(problem)
        checksum = reader.hash()
        last_revision = revision(reader)
        keys = count_keys(reader) if call.emulates_etcd_3_6 else sum(1 for _ in records(reader))
        size = reader.size
        version = storage_version(reader)
        if not has_checksum(file):
            print_error(f"Warning: {path} has no checksum, so only its structure was checked.\n")
    show_status(call, checksum, last_revision, keys, size, version=version)


def show_status(
    call: Call, checksum: int, last_revision: int, keys: int, size: int, *, version: str
) -> None:
    """Print a snapshot's figures."""
    row = [f"{checksum:x}", str(last_revision), str(keys), format_size(size)]
    json = {"hash": checksum, "revision": last_revision, "totalKey": keys, "totalSize": size}
    fields = [("Hash", checksum), ("Revision", last_revision), ("Keys", keys), ("Size", size)]
    if call.emulates_etcd_3_6:
        show_rows(
            call,
            header=[*HEADER, "VERSION"],
            rows=[[*row, version]],
            json={**json, "version": version},
            fields=[*fields, ("Version", Unquoted(version))],
        )
    else:
        show_rows(call, HEADER, [row], json, fields)


def count_keys(reader: ReadTransaction) -> int:
    """Count the keys that exist at the last revision. etcdctl 3.4 counts all records instead."""
    keys: set[bytes] = set()
    for stored_revision, value in reader.bucket(buckets.KEY).items():
        _, is_tombstone = read_revision(stored_revision)
        key = KeyValue.decode(value).key
        if is_tombstone:
            keys.discard(key)
        else:
            keys.add(key)
    return len(keys)


def storage_version(reader: ReadTransaction) -> str:
    """Return the version of the file's schema, which etcd records since 3.6, or ""."""
    meta = dict(reader.bucket(buckets.META).items())
    return printable(meta.get(b"storageVersion", b"").decode(errors="replace"))


def revision(reader: ReadTransaction) -> int:
    """Return the last revision, which after `--bump-revision` is that of the compaction."""
    compacted = dict(reader.bucket(buckets.META).items()).get(buckets.SCHEDULED_COMPACTION)
    last = _main_revision(compacted) if compacted else 0
    for key, _ in reader.bucket(buckets.KEY).items():
        last = max(last, _main_revision(key))
    return last


def _main_revision(encoded: bytes) -> int:
    decoded, _is_tombstone = read_revision(encoded)
    return decoded.main


def records(reader: ReadTransaction) -> Iterator[bytes]:
    """Return the keys of all buckets."""
    for _, bucket in reader.root.buckets():
        yield from (key for key, _ in bucket.items())

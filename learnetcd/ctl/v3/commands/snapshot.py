"""Snapshots: the whole v3 store in one file.

    $ learnetcd etcdctl snapshot save saved.db             from a running member
    $ learnetcd etcdutl snapshot status saved.db
    8dfaf660, 2, 6, 20 kB                              checksum, revision, records, size

The file contains the member's database, followed by its SHA-256 checksum:

    |  pages of 4 KiB ...................................  |  32 bytes  |

Source: etcd 3.4 etcdctl/ctlv3/command/snapshot_command.go; clientv3/snapshot/v3_snapshot.go.

Differs: `ctl` verifies the checksum when it saves a snapshot; etcdctl does so only on restore.
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import closing, suppress
from hashlib import sha256
from typing import BinaryIO

from learnetcd.core.mvcc import buckets
from learnetcd.core.mvcc.revision import read_revision
from learnetcd.core.wire.rpcpb.maintenance import SnapshotRequest, SnapshotResponse
from learnetcd.core.wire.rpcpb.values import KeyValue
from learnetcd.ctl.call import Call
from learnetcd.ctl.client import EndpointClient
from learnetcd.ctl.failures import RequestError
from learnetcd.ctl.v3.commands.cluster import format_size
from learnetcd.ctl.v3.failures import INTERRUPTED, error
from learnetcd.ctl.v3.gateway import stream_responses
from learnetcd.ctl.v3.go_fields import Unquoted
from learnetcd.ctl.v3.output import print_lines, show_rows
from learnetcd.etcd.disk.bolt.meta import newest_meta
from learnetcd.etcd.disk.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.disk.real_files import RealFiles, open_privately
from learnetcd.text import printable


def save(call: Call) -> None:
    """Copy a running member's database to a temporary file, and rename it once complete."""
    path = call.arguments[0]
    if len(call.settings.endpoints) > 1:
        given = " ".join(map(str, call.settings.endpoints))
        problem = "snapshot must be requested to one selected node, not multiple"
        raise error(f"{problem} [{given}]", INTERRUPTED)
    part = f"{path}.part"
    try:
        with open(part, "wb", opener=open_privately) as file:
            receive(call.client, file)
            file.flush()
            os.fsync(file.fileno())
        os.rename(part, path)
    except OSError as failure:
        reason = f"open {part}: {str(failure.strerror).lower()}"
        raise error(f"could not open {part} ({reason})", INTERRUPTED) from None
    except RequestError as failure:
        raise error(failure, INTERRUPTED) from None
    finally:
        with suppress(OSError):
            os.remove(part)
    print_lines([f"Snapshot saved at {path}"])


def receive(client: EndpointClient, file: BinaryIO) -> None:
    """Write each chunk, the last being the checksum; raise `RequestError` if data is missing."""
    checksum, last = sha256(), b""
    for response in stream_responses(
        client, "maintenance/snapshot", SnapshotRequest(), SnapshotResponse
    ):
        checksum.update(last)
        last = response.blob
        file.write(last)
    if last != checksum.digest():
        raise RequestError("the snapshot is incomplete, because its checksum is wrong: try again")


# --- status -------------------------------------------------------------------------------------

HEADER = ("HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE")


def status(call: Call) -> None:
    """Show what is in a snapshot."""
    path = call.arguments[0]
    files = RealFiles()
    if not files.exists(path):
        raise error(f"stat {path}: no such file or directory")
    with closing(files.open(path)) as file:
        reader = ReadTransaction(file, path, newest_meta(file))
        found = {
            "hash": reader.hash(),
            "revision": revision(reader),
            "totalKey": count_keys(reader)
            if call.emulates_etcd_3_6
            else sum(1 for _ in records(reader)),
            "totalSize": reader.size,
        }
        version = storage_version(reader)
    row = [f"{found['hash']:x}", *map(str, (found["revision"], found["totalKey"]))]
    row.append(format_size(found["totalSize"]))
    fields = zip(("Hash", "Revision", "Keys", "Size"), found.values(), strict=True)
    if call.emulates_etcd_3_6:
        json = {**found, "version": version}
        all_fields = [*fields, ("Version", Unquoted(version))]
        show_rows(call, (*HEADER, "VERSION"), [[*row, version]], json, all_fields)
    else:
        show_rows(call, HEADER, [row], found, fields)


def count_keys(reader: ReadTransaction) -> int:
    """Count the keys that exist at the last revision. etcdctl 3.4 counts all records instead."""
    keys: set[bytes] = set()
    for stored_revision, value in reader.bucket(buckets.KEY).items():
        _, is_tombstone = read_revision(stored_revision)
        (keys.discard if is_tombstone else keys.add)(KeyValue.decode(value).key)
    return len(keys)


def storage_version(reader: ReadTransaction) -> str:
    """Return the version of the file's schema, which etcd records since 3.6, or ""."""
    meta = dict(reader.bucket(buckets.META).items())
    return printable(meta.get(b"storageVersion", b"").decode(errors="replace"))


def revision(reader: ReadTransaction) -> int:
    """Return the last revision."""
    last = 0
    for key, _ in reader.bucket(buckets.KEY).items():
        last = read_revision(key)[0].main
    return last


def records(reader: ReadTransaction) -> Iterator[bytes]:
    """Return the keys of all buckets."""
    for _, bucket in reader.root.buckets():
        yield from (key for key, _ in bucket.items())

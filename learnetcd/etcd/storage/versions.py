"""Which release of etcd a database belongs to.

Every release stores the cluster's version. etcd 3.6 added a storage version, which a database that
was restored from a backup has even before its cluster has started.

Source: etcd 3.6 storage/schema/storage.go and membership.go.
"""

from __future__ import annotations

from contextlib import closing

from learnetcd.etcd.member.version import Release, parse_release
from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.bolt.meta import newest_meta
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.store_v3 import buckets

UNKNOWN: Release = (0, 0)
NEWEST: Release = (3, 7)
"""The latest release whose files we can read."""


def find_release(files: Files, directory: Directory) -> Release:
    """The release of a data directory, or `UNKNOWN` if its database is missing or unreadable."""
    try:
        with closing(files.open(directory.db)) as file:
            return read_release(ReadTransaction(file, file.path, newest_meta(file)))
    except (OSError, CorruptDataError):
        return UNKNOWN


def read_release(tx: ReadTransaction) -> Release:
    """The higher of the two stored versions, or `UNKNOWN`."""
    cluster_version = tx.bucket(backend.CLUSTER).get(b"clusterVersion") or b""
    storage_version = tx.bucket(buckets.META).get(b"storageVersion") or b""
    return max(decode_release(cluster_version), decode_release(storage_version))


def decode_release(version: bytes) -> Release:
    """Parse a version such as `3.7.0`, or return `UNKNOWN`."""
    return parse_release(version.decode(errors="replace")) or UNKNOWN


def release_name(release: Release) -> str:
    """`etcd 3.7`, or only `etcd` if the release is unknown."""
    if release == UNKNOWN:
        return "etcd"
    major, minor = release
    return f"etcd {major}.{minor}"

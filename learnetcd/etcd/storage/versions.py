"""Which release of etcd a database belongs to.

Every release stores the cluster's version. etcd 3.6 added a storage version, which a database that
was restored from a backup has even before its cluster has started.

Source: etcd 3.6 storage/schema/storage.go and membership.go.
"""

from contextlib import closing

from learnetcd.etcd.member.version import Release, parse_release
from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.bolt.meta import newest_meta
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.record import RecordType
from learnetcd.etcd.storage.scan import scan
from learnetcd.etcd.store_v3 import buckets
from learnetcd.etcd.wire import raftpb

UNKNOWN: Release = (0, 0)
NEWEST: Release = (3, 7)
"""The latest release whose files we can read."""
TYPE_KEY = b"\x08"
"""The protobuf tag of `Entry.type`. Before 3.7, every encoded entry began with it."""


def find_release(files: Files, directory: Directory) -> Release:
    """The release of a data directory, or `UNKNOWN` if its database is missing or unreadable."""
    try:
        with closing(files.open(directory.db)) as file:
            return read_release(ReadTransaction(file, file.path, newest_meta(file)))
    except OSError, CorruptDataError:
        return UNKNOWN


def is_last_written_by_3_7(files: Files, directory: Directory, release: Release) -> bool:
    """Whether etcd 3.7 wrote the end of a log. Unlike us, it omits a normal entry's type."""
    records = scan(files, directory).records
    entries = [record.data for record in records if record.type == RecordType.ENTRY]
    for encoded in reversed(entries):
        if raftpb.Entry.decode(encoded).type == raftpb.EntryType.NORMAL:
            return not encoded.startswith(TYPE_KEY)
    return release >= (3, 7) and bool(entries)  # etcd's restore writes entries, and ours none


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

r"""Restore: create a new cluster from a snapshot.

    $ learnetcd etcdutl snapshot restore saved.db --data-dir new.etcd --name m1 \
        --initial-cluster m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380

The command creates one member's data directory. Run it once per member with the same file, token
and `--initial-cluster`. Keys keep their revisions and leases, but the members are new and the v2
store is empty.

    log        a snapshot at index 2, one entry for each member
    database   the file, and in it: the log is applied up to index 2

The restored store is older than what its clients have seen, and will reuse their revisions for
other changes. `--bump-revision N --mark-compacted` skips N revisions and compacts them, so that a
watcher that resumes gets an error and rebuilds its cache. Kubernetes needs this.

Source: etcd 3.4 clientv3/snapshot/v3_snapshot.go.
"""

from pathlib import Path
from typing import NamedTuple

from learnetcd.etcd.etcdctl import restore as v2_restore
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import print_error
from learnetcd.etcd.etcdctl.files.snapshot_file import (
    check_structure,
    checksum_error,
    database_size,
    has_checksum,
    is_tiny_backup,
    open_database,
    report_corrupt_records,
)
from learnetcd.etcd.etcdctl.files.staging import is_empty_directory, staged
from learnetcd.etcd.etcdctl.v3.failures import bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.output import show_rows
from learnetcd.etcd.member import namespace, standalone
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import HardState, Snapshot, StoredState
from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import require_finished
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.reads import read_range
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse

MAX_BUMPED_REVISION = 1 << 62
"""A revision has 63 bits, and later writes need room too."""
TINY_FLAGS = "initial-cluster", "initial-cluster-token", "initial-advertise-peer-urls", "wal-dir"


class RestorePlan(NamedTuple):
    """What a restore writes."""

    folder: str
    token: str
    local_member: ClusterMember
    members: list[ClusterMember]
    database: bytes


def restore(call: Call) -> None:
    """Make the data directory of one member."""
    folder = _target_folder(call)
    files = RealFiles()
    require_finished(files, Directory(folder, call.text("wal-dir")))
    if files.exists(folder) and not call.emulates_etcd_3_6:
        raise error(f'data-dir "{folder}" exists')
    if files.exists(folder) and not is_empty_directory(folder):
        raise error(f'data-dir "{folder}" not empty or could not be read')
    if is_tiny_backup(call.arguments[0]):
        _restore_tiny_member(call, folder)
        return
    plan = plan_restore(call)
    initial_state = _initial_state(plan.members)
    with staged(Directory(folder, call.text("wal-dir"))) as draft:
        v2_restore.write(
            files, draft, plan.local_member, plan.members, initial_state, plan.database
        )


def _restore_tiny_member(call: Call, folder: str) -> None:
    """A backup of the tiny edition becomes a data directory of the tiny edition."""
    from learnetcd.tiny_grpc import files  # only now, because it loads trio

    name = call.text("name") or v2_restore.NAME
    flags = [f"--{flag}={call.text(flag)}" for flag in TINY_FLAGS if call.text(flag)]
    if not call.text("initial-cluster"):
        url = call.text("initial-advertise-peer-urls") or v2_restore.PEER_URL
        flags.append(f"--initial-cluster={name}={url}")
    flags.append(f"--bump-revision={call.number('bump-revision')}")
    if call.bool_flag("mark-compacted"):
        flags.append("--mark-compacted")
    command = files.restore(Path(call.arguments[0]), name, Path(folder), flags)
    print_error(f"Restored a member of the tiny edition. To start it: {command}\n")


def _initial_state(members: list[ClusterMember]) -> StoredState:
    """Return the Raft state of a new cluster, as if one entry in term 1 had added each member."""
    ids = tuple(sorted(member.id for member in members))
    last_index = len(ids)
    empty_store = Store(namespace.NAMES)
    snapshot = Snapshot(last_index, term=1, configuration=Configuration(ids), state=empty_store)
    return StoredState(snapshot, HardState(term=1, commit_index=last_index))


def _target_folder(call: Call) -> str:
    name = call.text("name") or v2_restore.NAME
    return call.text("data-dir") or f"{name}.etcd"


def plan_restore(call: Call, *, is_lenient: bool = True) -> RestorePlan:
    """Check the flags and the snapshot, and return what to write.

    Without `is_lenient`, the defaults are etcd's.

    Differs: in `snapshot restore`, the default `--initial-cluster` has this member's name, and its
    URL is the default for `--initial-advertise-peer-urls`. etcd's defaults ignore the other flags.
    """
    name = call.text("name") or v2_restore.NAME
    token = call.text("initial-cluster-token") or v2_restore.TOKEN
    default_name = name if is_lenient else v2_restore.NAME
    initial_cluster = call.text("initial-cluster") or f"{default_name}={v2_restore.PEER_URL}"
    members = v2_restore.parse_initial_cluster(initial_cluster, token)
    local_member = next((member for member in members if member.name == name), None)
    if local_member is None:
        raise error(f'couldn\'t find local name "{name}" in the initial cluster configuration')
    urls = call.text("initial-advertise-peer-urls")
    if not urls and not is_lenient:
        urls = v2_restore.PEER_URL
    if urls and sorted(urls.split(",")) != sorted(local_member.peer_urls):
        entry = v2_restore.format_member(local_member)
        raise error(
            f"--initial-cluster has {entry} but missing from --initial-advertise-peer-urls={urls}"
        )
    return RestorePlan(_target_folder(call), token, local_member, members, _prepare_database(call))


def _prepare_database(call: Call) -> bytes:
    """Read and check the snapshot's database, and bump its revision if the flags say so."""
    path = call.arguments[0]
    verifies_hash = not call.bool_flag("skip-hash-check")
    database = read_database(path, verifies_hash=verifies_hash)
    if call.number("bump-revision") or call.bool_flag("mark-compacted"):
        return bump_revision(call, database)
    if not verifies_hash:
        load_store(path, database)  # raises for a corrupt record, which nothing else would notice
    return database


def bump_revision(call: Call, database: bytes) -> bytes:
    """Return the database with a higher revision, and compacted up to that revision."""
    amount = call.number("bump-revision")
    if amount <= 0 or not call.bool_flag("mark-compacted"):
        raise bad_arguments_error("--bump-revision requires a positive number and --mark-compacted")
    store = load_store(call.arguments[0], database)
    if store.revision + amount > MAX_BUMPED_REVISION:
        raise bad_arguments_error(
            f"--bump-revision={amount} is too large: 1000000000 is a typical value"
        )
    standalone.bump_revision(store, amount)
    return backend.serialize_store(store)


def read_snapshot(path: str, request: RangeRequest) -> RangeResponse:
    """Serve `get --snapshot`. The file needs no checksum, so it may be a member's `snap/db`."""
    try:
        store = load_store(path, read_database(path, verifies_hash=False))
        return read_range(store.keys, request)
    except RpcError as rejection:
        raise error(rejection.status.message) from None


def hash_keys(call: Call) -> None:
    """Serve `etcdutl hashkv`, whose hash equals that of `endpoint hashkv` for the same history."""
    path = call.arguments[0]
    revision = max(call.number("rev"), 0)
    store = load_store(path, read_database(path, verifies_hash=False))
    try:
        response = hash_kv(store.keys, revision)
    except RpcError as rejection:
        raise error(rejection.status.message) from None
    hash_revision = revision or store.revision
    fields = {
        "Hash": response.hash,
        "Hash revision": hash_revision,
        "Compact revision": response.compact_revision,
    }
    json = {
        "hash": response.hash,
        "hashRevision": hash_revision,
        "compactRevision": response.compact_revision,
    }
    titles = [name.upper() for name in fields]
    row = [str(value) for value in fields.values()]
    show_rows(call, titles, [row], json, fields.items())


def load_store(path: str, database: bytes) -> Mvcc:
    """Load the store from a database."""
    with report_corrupt_records(path):
        return backend.read(backend.MemoryDatabase(database, path)) or Mvcc()


def read_database(path: str, *, verifies_hash: bool) -> bytes:
    """Read the database from a snapshot. Without `verifies_hash`, a wrong checksum only warns."""
    with open_database(path) as file:
        check_structure(file)
        problem = checksum_error(file)
        if verifies_hash and not has_checksum(file):
            raise error("snapshot missing hash but --skip-hash-check=false")
        if verifies_hash and problem:
            raise error(problem)
        if problem:
            print_error(f"Warning: {problem}\n")
        return file.read(0, database_size(file))

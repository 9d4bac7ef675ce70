"""Restore: create data directories for a new cluster from a backup.

    $ learnetcd ctl restore --backup-dir /home/backup --data-dir /var/lib/etcd-new
    $ etcd --data-dir /var/lib/etcd-new --enable-v2

A backup contains no members, so a member cannot simply be started from it. etcd's procedure has
four steps: start one member on a copy with `--force-new-cluster`; restart it without that flag;
correct its peer URL with `member update`; and add the other members one at a time, starting each
with an empty directory. `restore` needs only one step:

    snapshot + entries of the backup  --apply-->  a v2 store and a v3 store
    the members in it                             are replaced by those of --initial-cluster
    both stores                       --save-->   the first snapshot of the new member

For a three-member cluster, run it once per member with the same backup, token and member list, but
a different --name. All members then start from the same snapshot and elect a leader as usual.

The source may also be a member's own directory, whose database lags behind its log. Entries that
are not known to be committed are not restored.

Source: etcd 3.4 etcdserver/raft.go, restartAsStandaloneNode, for the four steps; clientv3/snapshot
for the form of the single step, which etcd has only for its v3 store.
"""

import time
from collections.abc import Sequence
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.peer_urls import BadRequestError, validate_url
from learnetcd.etcd.etcdctl import endpoints
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.endpoints import InvalidUrlError
from learnetcd.etcd.etcdctl.files.staging import staged
from learnetcd.etcd.member import cluster, identity
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.namespace import CLIENTS
from learnetcd.etcd.member.standalone import commit_known_entries, replay_log
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Configuration
from learnetcd.etcd.raft.entry import HardState, Snapshot, StoredState
from learnetcd.etcd.storage import v3_recovery
from learnetcd.etcd.storage.backend import DatabaseCopy
from learnetcd.etcd.storage.directory import Directory, segments
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.real_files import ReadOnlyFiles, RealFiles
from learnetcd.etcd.storage.recovery import RecoveredState, is_new, recover, require_finished
from learnetcd.etcd.storage.storage import create
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import find
from learnetcd.etcd.wire.etcdserverpb import Metadata
from learnetcd.util.platforms import shell_command

# etcd's defaults for a new member.
NAME = "default"
PEER_URL = "http://localhost:2380"
TOKEN = "etcd-cluster"


def restore(call: Call) -> None:
    """Create one member's data directory from a backup, and print the command that starts it."""
    name = call.text("name") or NAME
    source = Directory(call.text("backup-dir") or ".", call.text("backup-wal-dir"))
    target = call.text("data-dir") or f"{name}.etcd"
    token = call.text("initial-cluster-token") or TOKEN
    members = parse_initial_cluster(call.text("initial-cluster") or f"{name}={PEER_URL}", token)
    local_member = next((member for member in members if member.name == name), None)
    if local_member is None:
        raise UserError(f"--initial-cluster has no member {name!r}: choose another --name.")
    files = ReadOnlyFiles()
    stored, database = read(files, source)
    if not is_new(files, Directory(target)):
        raise UserError(f"{target} already contains a member's data; choose another --data-dir.")
    with staged(Directory(target)) as draft:
        node_count = write(RealFiles(), draft, local_member, members, stored, database)
    as_of = f"as of entry {stored.hard_state.commit_index} of the backup"
    noun = "node" if node_count == 1 else "nodes"
    print(f"Restored {node_count} {noun}, {as_of}.")
    _print_start_command(target, local_member, members)


def _print_start_command(
    target: str, local_member: ClusterMember, members: Sequence[ClusterMember]
) -> None:
    urls = ",".join(local_member.peer_urls)
    print("Start the member, and add its client URLs:\n")
    flags = shell_command("--name", local_member.name, "--data-dir", target)
    print(f"  etcd --enable-v2 {flags} \\")
    print(f"    --listen-peer-urls {urls} --initial-advertise-peer-urls {urls} \\")
    print(f"    --initial-cluster {shell_command(','.join(map(format_member, members)))}")


def read(files: Files, source: Directory) -> tuple[StoredState, bytes]:
    """Read the log and the database of a backup, or of a member's own directory."""
    if files.exists(source.snap) and not segments(files, source):
        require_finished(files, source)
        raise UserError(
            f"{source.wal}: no WAL files found. If the WAL has a directory of its own, "
            "name that with --backup-wal-dir."
        )
    recovered = recover(files, source)
    return committed_state(recovered), v3_recovery.copy(files, source, recovered.v3)


def committed_state(recovered: RecoveredState) -> StoredState:
    """The recovered state, with the highest commit index that the directory proves."""
    return commit_known_entries(
        recovered.stored, recovered.metadata.node_id, is_log_superseded=recovered.is_log_superseded
    )


def write(
    files: Files,
    target: Directory,
    local_member: ClusterMember,
    members: Sequence[ClusterMember],
    stored: StoredState,
    database: bytes,
) -> int:
    """Write the data directory of a new member; return the number of its keys and directories."""
    last = stored.hard_state.commit_index
    if not last:
        raise UserError("This backup has no committed entries, so there is nothing to restore.")
    ids = tuple(sorted(member.id for member in members))
    term = stored.hard_state.term
    metadata = Metadata(local_member.id, identity.cluster_id(ids))
    storage = create(files, target.root, metadata, wal_dir=target.wal_dir)
    try:
        copy = DatabaseCopy.load(database) if database else None
        if copy is not None:
            v3 = copy.store.fork()
            v3_recovery.apply(v3, (entry for entry in stored.entries if entry.index <= last))
            v3.consistent_index = last  # the database may come from a longer log
            stored = replace(stored, snapshot=replace(stored.snapshot, v3=v3))
        now_ms = time.time_ns() // 1_000_000
        replayed = replay_log(stored, now_ms)
        store = replayed.store
        replace_members(store, members)
        v3_store = replayed.v3.fork_for_snapshot(last)
        snapshot = Snapshot(last, term, Configuration(ids), store, v3_store)
        storage.backend.replace(copy, snapshot)
        storage.save_snapshot(snapshot)
        storage.write([], HardState(term, commit_index=last))
        storage.sync()
    finally:
        storage.close()
    return sum(node.key.startswith(f"{CLIENTS}/") for node in store.nodes())


def replace_members(store: Store, members: Sequence[ClusterMember]) -> None:
    """Replace the members and clear the list of removed ones, since this is a new cluster."""
    for directory in (cluster.MEMBERS, cluster.REMOVED):
        if find(store.root, directory) is not None:
            store.delete(directory, recursive=True)
    for member in sorted(members, key=lambda member: member.id):
        change = Change(ChangeKind.ADD_VOTER, member.id)
        context = cluster.encode_context(member)
        cluster.write_change(store, ConfigChange((change,), context=context, legacy=True))


def parse_initial_cluster(text: str, token: str) -> list[ClusterMember]:
    """Parse `a=http://10.0.0.1:2380,b=http://10.0.0.2:2380`; a name may be repeated."""
    urls: dict[str, list[str]] = {}
    for pair in text.split(","):
        name, equals, url = pair.strip().partition("=")
        if not (name and equals and url):
            raise UserError(
                f"--initial-cluster: expected NAME=URL, as in {NAME}={PEER_URL}, not {pair!r}."
            )
        try:
            endpoints.parse(url)  # checks the syntax, with Go's error messages
            url = validate_url(url)
        except (InvalidUrlError, BadRequestError) as error:
            raise UserError(f"--initial-cluster: {error}.") from None
        if url.endswith(":"):
            raise UserError(f"--initial-cluster: {url} has no port.")
        if any(url in taken for taken in urls.values()):
            raise UserError(f"--initial-cluster has {url} twice. Each member needs its own URL.")
        urls.setdefault(name, []).append(url)
    return [
        ClusterMember(identity.member_id(member_urls, token), name, tuple(member_urls))
        for name, member_urls in urls.items()
    ]


def format_member(member: ClusterMember) -> str:
    """Return a member in the form of `--initial-cluster`."""
    return ",".join(f"{member.name}={url}" for url in member.peer_urls)

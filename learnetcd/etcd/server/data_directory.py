"""A server's data directory: created on the first start, and reopened on later ones.

    first start     settings --ids--> metadata, first entries --> data directory
    any later one   data directory --> the member's id, and its persistent state

On the first start, the settings determine the cluster's members. Later starts ignore those settings
and read the member ID and cluster from the log, so that changing a name or address cannot turn the
server into a different member.

Source: etcd 3.4 etcdserver/server.go, NewServer.
"""

import time
from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryFile

from learnetcd.errors import UserError
from learnetcd.etcd.member import bootstrap, standalone
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import Entry, StoredState
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.bootstrap.preflight import Cluster
from learnetcd.etcd.server.later_releases import check_release
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.recovery import has_heard_from_leader, is_new
from learnetcd.etcd.storage.storage import Storage, create, open_storage
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.etcdserverpb import Metadata
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.platforms import shell_command


@fast_dataclass(frozen=True, slots=True)
class MemberData:
    """The data with which a member starts."""

    storage: Storage
    stored: StoredState
    members: tuple[ClusterMember, ...] = ()
    """The initial members, used until the store records them."""
    is_new: bool = False
    """Whether this is its first start."""

    @property
    def member_id(self) -> int:
        """The id of this member."""
        return self.storage.metadata.node_id

    @property
    def cluster_id(self) -> int:
        """The id of its cluster."""
        return self.storage.metadata.cluster_id


def should_run_as_proxy(settings: Settings) -> bool:
    """Whether to start as a proxy. Existing data takes precedence over the flag."""
    is_member = (Path(settings.data_dir) / "member").exists()
    is_proxy = proxy_folder(settings).exists()
    if is_member and is_proxy:
        raise UserError(
            f"{settings.data_dir} contains both a member's and a proxy's data. Move either its "
            "`member` or its `proxy` folder away."
        )
    if is_member and settings.proxy != "off":
        server_log.warn("ignoring --proxy, because the data directory belongs to a member")
    if is_proxy and settings.proxy == "off":
        server_log.warn("starting as a proxy, because the data directory belongs to one")
    return is_proxy or (settings.proxy != "off" and not is_member)


def proxy_folder(settings: Settings) -> Path:
    """The folder of a proxy."""
    return Path(settings.data_dir) / "proxy"


def is_first_start(files: Files, settings: Settings) -> bool:
    """Whether this member has no data yet."""
    return is_new(files, Directory(settings.data_dir, settings.wal_dir))


def check_writable(settings: Settings) -> None:
    """Check that the data directory could be created, without creating it."""
    directory = Directory(settings.data_dir, settings.wal_dir)
    for folder in (Path(directory.snap), Path(directory.wal_parent)):
        try:
            existing = next(path for path in (folder, *folder.parents) if path.exists())
            TemporaryFile(dir=existing).close()
        except OSError as error:
            raise UserError(f"cannot create {folder}: {error.strerror}.") from error


def open_or_create_data(files: Files, settings: Settings, cluster: Cluster | None) -> MemberData:
    """Open the member's data directory, or create it for `cluster` on the first start."""
    if cluster is None:
        return open_data(files, settings)
    return create_data(files, settings, cluster)


def open_data(files: Files, settings: Settings) -> MemberData:
    """Open the data directory of an existing member."""
    check_release(files, settings)
    storage, stored = open_storage(files, settings.data_dir, wal_dir=settings.wal_dir)
    for repair in storage.repairs:
        server_log.warn(repair)
    if settings.force_new_cluster:
        return MemberData(storage, remove_other_members(storage, stored, settings))
    # A member that joins a restored cluster also names no members, until it has caught up.
    if lacks_members(stored) and not has_heard_from_leader(files, storage.directory):
        storage.close()
        raise UserError(
            f"{settings.data_dir} lists no members, so it is a backup. Restore it with `learnetcd "
            f"ctl restore --backup-dir={shell_command(settings.data_dir)} --data-dir=...`, "
            "or start with --force-new-cluster."
        )
    if log_lacks_v3_data(stored):
        # A member that joins must receive a snapshot, instead of this log.
        stored = standalone.compact_log(stored, time.time_ns() // 1_000_000)
        storage.save_snapshot(stored.snapshot)
        storage.sync()
    return MemberData(storage, stored)


def log_lacks_v3_data(stored: StoredState) -> bool:
    """Whether the cluster was forced from an older backup, which has v3 data only in its `db`."""
    v3 = stored.snapshot.v3
    if stored.snapshot.index or not stored.entries or not isinstance(v3, Mvcc) or v3.is_new:
        return False
    is_from_backup = not isinstance(stored.entries[0].payload, ConfigChange)
    return is_from_backup and bool(standalone.committed_configuration(stored).voters)


def commit_through_v3_index(stored: StoredState) -> StoredState:
    """Mark everything in the v3 store as committed, and extend the log to cover it.

    The commit index on disk may lag behind the database. New entries at indexes that the database
    already covers would be treated as applied, and skipped.
    """
    v3 = stored.snapshot.v3
    state = stored.hard_state
    if not isinstance(v3, Mvcc) or v3.consistent_index <= state.commit_index:
        return stored
    entries = stored.entries
    if v3.consistent_index > stored.snapshot.index + len(entries):
        # The database may be the leader's, whose log has replaced our uncommitted entries.
        entries = tuple(entry for entry in entries if entry.index <= state.commit_index)
    missing_indexes = range(stored.snapshot.index + len(entries) + 1, v3.consistent_index + 1)
    empty = tuple(Entry(index, state.term) for index in missing_indexes)
    committed = replace(state, commit_index=v3.consistent_index)
    return StoredState(stored.snapshot, committed, entries + empty)


def remove_other_members(storage: Storage, stored: StoredState, settings: Settings) -> StoredState:
    """Append log entries that remove all other members."""
    member_id = storage.metadata.node_id
    urls = settings.initial_advertise_peer_urls
    # Later entries are written again even if they stay, which abandons any pending marker.
    committed = max(stored.hard_state.commit_index, stored.snapshot.index)
    stored = standalone.commit_known_entries(
        stored, member_id, is_log_superseded=storage.is_log_superseded
    )
    alone = standalone.force_new_cluster(commit_through_v3_index(stored), member_id, urls)
    if standalone.replay_log(alone).raft.configuration.voters != (member_id,):
        storage.close()
        raise UserError(
            "a learner or a removed member cannot be a cluster's only member. Use "
            "--force-new-cluster on a voter, or restore this data with `learnetcd ctl restore "
            f"--backup-dir={shell_command(settings.data_dir)} --data-dir=...`."
        )
    # No leader wrote these entries, so a plain start must never find only some of them.
    added = [entry for entry in alone.entries if entry.index > committed]
    snapshot = None
    v3 = alone.snapshot.v3
    if alone.snapshot.index == 0 and isinstance(v3, Mvcc) and not v3.is_new:
        # The log may lack v3 requests that the database has, as a backup's does. A member that
        # joins must therefore receive a snapshot, instead of the log from its first entry.
        alone = standalone.compact_log(alone, time.time_ns() // 1_000_000)
        snapshot = alone.snapshot
    storage.write_atomically(added, alone.hard_state, snapshot)
    server_log.warn("forced a new single-member cluster", member_id=f"{member_id:x}")
    return alone


def lacks_members(stored: StoredState) -> bool:
    """Whether entries are committed but no members are named: `etcdctl backup` leaves them out."""
    if stored.hard_state.commit_index == 0 or stored.snapshot.configuration.voters:
        return False
    return not any(isinstance(entry.payload, ConfigChange) for entry in stored.entries)


def create_data(files: Files, settings: Settings, cluster: Cluster) -> MemberData:
    """Create the data directory for a member's first start."""
    if settings.initial_cluster_state == "existing":
        # A joining member starts empty: the leader sends it even the first entries.
        stored = StoredState(bootstrap.EMPTY_SNAPSHOT)
    else:
        stored = bootstrap.initial_stored_state(cluster.members)
    metadata = Metadata(cluster.own_id, cluster.cluster_id)
    storage = create(files, settings.data_dir, metadata, stored=stored, wal_dir=settings.wal_dir)
    return MemberData(storage, stored, cluster.members, is_new=True)

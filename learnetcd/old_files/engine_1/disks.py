"""What the simulated disks of engine 1 did differently.

Without `atomic_install`, a snapshot marker was never abandoned, as in etcd 3.4. It took effect as
soon as the commit index reached it, even if the old log had gone on in between.
"""

from dataclasses import replace as with_fields

from learnetcd.etcd.member.standalone import configuration_after
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.storage import recovery
from learnetcd.etcd.storage.directory import Directory, SnapshotName
from learnetcd.etcd.storage.record import RecordType
from learnetcd.etcd.storage.scan import Scan
from learnetcd.etcd.storage.storage import Storage
from learnetcd.etcd.wire import raftpb, walpb
from learnetcd.old_files.engine_1.replacing import replace, without
from learnetcd.stepping.simulator import world
from learnetcd.stepping.simulator.disks import file_disk, files
from learnetcd.stepping.simulator.disks.disk import Disk, ValueDisk
from learnetcd.stepping.simulator.machine import Machine
from learnetcd.stepping.simulator.setup import VALUES


class OldPath(str):
    """The path of an old disk's data directory. The storage code knows nothing else of a member."""

    __slots__ = ()


def is_old_directory(*arguments: object) -> bool:
    """The condition that a call is about a directory at an `OldPath`."""
    directories = (each.directory if isinstance(each, Storage) else each for each in arguments)
    return any(isinstance(each, Directory) and type(each.root) is OldPath for each in directories)


def new_disk(cluster: world.World, member: int, initial: StoredState) -> Disk:
    """A disk that abandons no marker."""
    if cluster.setup.disks == VALUES:
        return ValueDisk(initial, abandons_markers=False)
    disk = file_disk.FileDisk(member, initial)
    disk._directory = Directory(OldPath(disk._directory.root))
    return disk.fork()  # which opens the storage again, at that path


def read_markers(directory: Directory, wal_scan: Scan) -> recovery.Markers:
    """Every marker waited for the commit index."""
    pending: dict[int, SnapshotName] = {}
    valid: dict[int, SnapshotName] = {}
    commit_index = 0
    for position, record in enumerate(wal_scan.records):
        if record.type is RecordType.SNAPSHOT:
            marker = recovery.decode_record(directory, record, walpb.Snapshot)
            pending[position] = SnapshotName(marker.term, marker.index)
        elif record.type is RecordType.STATE:
            commit_index = recovery.decode_record(directory, record, raftpb.HardState).commit
        valid |= {at: name for at, name in pending.items() if name.index <= commit_index}
        pending = {at: name for at, name in pending.items() if at not in valid}
    return recovery.Markers(valid, list(pending.values()), set(), commit_index)


def commit_own_entries(machine: Machine, stored: StoredState) -> StoredState:
    """`--force-new-cluster` also counted the membership changes that had been rejected."""
    configuration = stored.snapshot.configuration
    commit_index = stored.hard_state.commit_index
    for entry in stored.entries:
        if entry.index > commit_index:
            if configuration.voters != (machine.id,):
                break
            commit_index = entry.index
        configuration = configuration_after(configuration, [entry])
    return with_fields(stored, hard_state=with_fields(stored.hard_state, commit_index=commit_index))


replace(world, "new_disk", new_disk, without("atomic_install"))
replace(file_disk, "install_snapshot", Storage.save_snapshot, is_old_directory)
replace(recovery, "read_markers", read_markers, is_old_directory)
replace(recovery, "confirmed_by_log", lambda *_: [], is_old_directory)

replace(files, "commit_own_entries", commit_own_entries, without("atomic_install"))
replace(files, "current_database", lambda _, machine: machine.database, without("durable_database"))

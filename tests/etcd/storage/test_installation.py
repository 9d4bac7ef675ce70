"""The leader's snapshot takes effect whole or never, whatever follows a crash."""

from dataclasses import replace

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.raft.entry import Entry, HardState
from learnetcd.etcd.server.data_directory import remove_other_members
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.storage import backend, v3_recovery
from learnetcd.etcd.storage.directory import Directory, SnapshotName, segments, snapshots
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.storage.recovery import recover
from learnetcd.etcd.storage.storage import create, open_storage
from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest, PutRequest
from learnetcd.old_files.engine_1.disks import OldPath
from tests.etcd.storage import workload
from tests.etcd.storage.workload import METADATA, ROOT, SEGMENT_BYTES

DIRECTORY = Directory(ROOT)
OLD_ROOT = OldPath(ROOT)
"""At this path, the directory is read as etcd and learnetcd 0.15 read it."""


def puts(first, last, term=2):
    requests = {index: PutRequest(b"k", b"%100d" % index) for index in range(first, last + 1)}
    return [Entry(at, term, V3Command(0, V3Request(put)).encode()) for at, put in requests.items()]


def snapshot_at(index):
    store = Mvcc()
    v3_recovery.apply(store, puts(1, index))
    return replace(workload.snapshot_at(index, 2), v3=store)


def write(storage, entries, commit_index, term=2):
    storage.write(entries, HardState(term, 0, commit_index))
    storage.sync()


class Machine:
    """A member with five committed entries."""

    def __init__(self):
        self.files = MemoryFiles()
        self.storage = create(self.files, ROOT, METADATA, SEGMENT_BYTES)
        write(self.storage, puts(1, 5), 5)
        self.storage.save_v3(snapshot_at(5))

    def restart(self, root=ROOT):
        self.files = self.files.after_power_cut(lambda: False)
        self.storage, stored = open_storage(self.files, root, SEGMENT_BYTES)
        return stored

    def database_index(self):
        return backend.consistent_index_of(self.files.read(DIRECTORY.db))

    def crash_after_marker(self, index, root=ROOT):
        self.storage.install_snapshot(snapshot_at(index))
        self.storage.sync()
        return self.restart(root)


@pytest.fixture
def machine():
    return Machine()


def test_each_crash_leaves_both_stores_and_the_log_old_or_all_of_them_new(machine):
    images = []
    machine.files.before_call = lambda call: images.extend(
        machine.files.after_power_cut(survives) for survives in (lambda: False, lambda: True)
    )
    machine.storage.install_snapshot(snapshot_at(40))
    write(machine.storage, [], 40, term=3)
    machine.storage.finish_installation()
    outcomes = set()
    for image in images:
        storage, stored = open_storage(image, ROOT, SEGMENT_BYTES)
        indexes = (stored.snapshot.index, stored.snapshot.v3.revision, storage.backend.index)
        outcomes.add((*indexes, len(stored.entries), stored.hard_state.term))
        assert not any(name.endswith(".snap.db") for name in image.names(DIRECTORY.snap))
    assert outcomes == {(0, 6, 5, 5, 2), (40, 41, 40, 0, 3)}


def test_an_abandoned_snapshot_is_deleted_so_that_etcd_cannot_use_it(machine):
    machine.crash_after_marker(40)
    assert "installation was interrupted" in machine.storage.repairs[0]
    machine.restart()
    assert machine.files.names(DIRECTORY.snap) == ["db"]
    assert not machine.storage.repairs


@pytest.mark.parametrize("root", [ROOT, OLD_ROOT], ids=["ours", "etcd's or an old release's"])
@pytest.mark.parametrize("term", [2, 3])
def test_the_records_after_an_abandoned_marker_are_the_truth(machine, root, term):
    machine.crash_after_marker(40, root)
    write(machine.storage, puts(6, 45, term), 45, term)
    stored = machine.restart()
    assert (stored.snapshot.index, stored.entries) == (0, (*puts(1, 5), *puts(6, 45, term)))
    assert not snapshots(machine.files, DIRECTORY)


def test_a_snapshot_is_installed_again_after_an_older_leader_has_extended_the_log(machine):
    snapshot = replace(snapshot_at(7), term=4)
    write(machine.storage, puts(6, 9), 5)
    machine.storage.install_snapshot(snapshot)
    machine.storage.sync()
    machine.restart()
    write(machine.storage, puts(10, 11), 5)
    machine.storage.install_snapshot(snapshot)
    write(machine.storage, [], 7, term=4)
    stored = machine.restart()
    assert (stored.snapshot.index, stored.snapshot.term, stored.entries) == (7, 4, ())


@pytest.mark.parametrize("index", [6, 40], ids=["marker kept", "marker purged"])
def test_a_directory_opens_after_an_old_release_has_adopted_an_abandoned_snapshot(machine, index):
    machine.storage.save_snapshot(snapshot_at(3))
    machine.storage.write_atomically([], HardState(2, 0, 5))  # starts the second segment
    machine.crash_after_marker(index, OLD_ROOT)
    for entry in puts(6, 45):
        write(machine.storage, [entry], entry.index)
    machine.storage.save_v3(snapshot_at(45))
    machine.restart(OLD_ROOT)
    machine.storage.purge(max_wals=1, max_snapshots=1)
    assert (segments(machine.files, DIRECTORY)[0].sequence > 1) == (index == 40)
    stored = machine.restart()
    assert (stored.snapshot.index, stored.entries) == (index, tuple(puts(index + 1, 45)))
    as_etcd_reads = recover(machine.files, Directory(OLD_ROOT), SEGMENT_BYTES)
    assert as_etcd_reads.stored.snapshot.index == index
    assert snapshots(machine.files, DIRECTORY) == [SnapshotName(2, index)]


def test_a_cluster_is_forced_after_an_old_release_has_installed_only_the_database(machine):
    write(machine.storage, puts(6, 9), 5)
    machine.storage.save_snapshot(replace(snapshot_at(7), term=4))  # the database comes first
    machine.storage.sync()
    stored = machine.restart()
    forced = remove_other_members(machine.storage, stored, Settings())
    assert machine.restart().entries == forced.entries


def test_etcds_entries_between_a_marker_and_its_hard_state_follow_the_snapshot(machine):
    machine.storage.install_snapshot(snapshot_at(40))
    write(machine.storage, puts(41, 42), 41)
    stored = machine.restart()
    assert (stored.snapshot.index, stored.entries) == (40, tuple(puts(41, 42)))


def test_the_database_of_an_ignored_snapshot_is_never_installed(machine):
    leader = snapshot_at(9).v3
    leader.compact(CompactionRequest(revision=8))
    machine.storage.databases.hold(backend.serialize_store(leader))
    write(machine.storage, puts(6, 7), 7)
    machine.storage.save_v3(snapshot_at(7))
    assert machine.restart().snapshot.v3.keys.digest() == snapshot_at(7).v3.keys.digest()


def test_a_snapshot_gets_its_own_database_and_not_that_of_a_later_copy(machine):
    hold = machine.storage.databases.hold
    first = hold(backend.serialize_store(snapshot_at(42).v3))
    hold(backend.serialize_store(snapshot_at(44).v3))
    machine.storage.install_snapshot(replace(snapshot_at(40), v3=first))
    write(machine.storage, [], 40)
    assert machine.restart().snapshot.v3.keys.digest() == first.keys.digest()


def test_no_earlier_store_is_saved_on_top_of_an_installed_one(machine):
    machine.storage.install_snapshot(snapshot_at(40))
    machine.storage.save_v3(snapshot_at(5))
    assert machine.database_index() == 5
    write(machine.storage, [], 40)
    assert machine.storage.can_finish_installation
    # An earlier leader's database can put a store ahead of the member's applied index.
    machine.storage.save_v3(replace(snapshot_at(5), v3=snapshot_at(50).v3))
    assert machine.database_index() == 40


def test_a_second_snapshot_does_not_cost_the_first_its_database(machine):
    machine.storage.install_snapshot(snapshot_at(40))
    write(machine.storage, [], 40)
    machine.storage.install_snapshot(snapshot_at(60))
    machine.storage.save_v3(snapshot_at(40))
    assert machine.database_index() == 40
    machine.storage.sync()
    stored = machine.restart()
    assert (stored.snapshot.index, stored.snapshot.v3.consistent_index) == (40, 40)


def test_a_crash_keeps_all_or_none_of_an_atomic_write(machine):
    images = []
    outcomes = iter([True, True, False] * 1000)
    machine.files.before_call = lambda call: images.extend(
        machine.files.after_power_cut(lambda: next(outcomes)) for _ in range(4)
    )
    machine.storage.write_atomically(puts(6, 15), HardState(2, 0, 15))
    found = [recover(image, DIRECTORY, SEGMENT_BYTES).stored for image in images]
    assert {(len(stored.entries), stored.hard_state.commit_index) for stored in found} == {
        (5, 5),
        (15, 15),
    }

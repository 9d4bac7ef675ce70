"""The database of the v3 store: read as bbolt reads it, never behind, never half written."""

import json
import struct
from pathlib import Path

import pytest

from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Configuration
from learnetcd.etcd.raft.entry import Entry, Snapshot
from learnetcd.etcd.storage import v3_recovery
from learnetcd.etcd.storage.backend import (
    Backend,
    DatabaseCopy,
    MemoryDatabase,
    consistent_index_of,
    has_database_file,
    read,
)
from learnetcd.etcd.storage.bolt.meta import PAGE_BYTES
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError, FileLockedError, V3DataLostError
from learnetcd.etcd.storage.memory_files import Fault, MemoryFiles, PowerFailureError
from learnetcd.etcd.store_v2 import Store
from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.wire.etcdserverpb import Request
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest
from tests.etcd.storage.workload import ROOT
from tests.support.paths import OLD_DB, VECTORS

SINGLE = VECTORS / "single"
DB = f"{ROOT}/member/snap/db"


def buckets(data):
    """What a bbolt file with one page for its root holds; the way there is written in the page."""
    metas = [struct.unpack_from("<16xIIIIQQQQQ", data, offset) for offset in (0, PAGE_BYTES)]
    newest = max(metas, key=lambda meta: meta[8])
    assert newest[:3] == (0xED0CDAED, 2, PAGE_BYTES)
    assert newest[7] * PAGE_BYTES <= len(data), "pages are missing"
    parsed = {}
    for name, value in leaf(data, newest[4] * PAGE_BYTES):
        (page,) = struct.unpack_from("<Q", value)
        parsed[name] = dict(leaf(data, page * PAGE_BYTES) if page else leaf(value, 16))
    return parsed


def leaf(data, page):
    kind, count = struct.unpack_from("<HH", data, page + 8)
    assert kind == 2
    for number in range(count):
        element = page + 16 + 16 * number
        _, position, key_size, value_size = struct.unpack_from("<IIII", data, element)
        key_at = element + position
        value_at = key_at + key_size
        yield data[key_at:value_at], data[value_at : value_at + value_size]


def test_bucket_parser_helper_reads_an_etcd_file():
    expected = json.loads((SINGLE / "db.json").read_text(encoding="utf-8"))["buckets"]
    parsed = buckets((SINGLE / "member" / "snap" / "db").read_bytes())
    assert {name.decode() for name in parsed} == set(expected)
    assert parsed[b"meta"][b"consistent_index"].hex() == expected["meta"]["consistent_index"]
    assert parsed[b"members"].keys() == {b"bc62ef954e5da7a3"}


def test_saved_database_has_the_same_buckets_and_cluster_data_as_etcd(files):
    store = Store(("0", "1"))
    member = ClusterMember(0xBC62EF954E5DA7A3, peer_urls=("http://127.0.0.1:24501",))
    change = ConfigChange(
        (Change(ChangeKind.ADD_VOTER, member.id),),
        context=cluster.encode_context(member),
        legacy=True,
    )
    cluster.write_change(store, change)
    urls = '"clientURLs":["http://127.0.0.1:24500"]'
    store.set(f"{cluster.key_of(member.id)}/attributes", f'{{"name":"infra0",{urls}}}')
    store.set(cluster.VERSION, "3.4.0")
    save(files, Snapshot(33, 2, Configuration((member.id,)), store))
    assert buckets(files.read(DB)) == buckets((SINGLE / "member" / "snap" / "db").read_bytes())


def test_consistent_index_is_read_from_an_etcd_database():
    data = (SINGLE / "member" / "snap" / "db").read_bytes()
    assert consistent_index_of(data) == 33
    assert consistent_index_of(b"") is None
    assert consistent_index_of(data[:-5000]) is None


# --- the file -----------------------------------------------------------------------------------


@pytest.fixture
def files():
    files = MemoryFiles()
    for folder in (ROOT, f"{ROOT}/member", f"{ROOT}/member/snap"):
        files.make_folder(folder, 0o700)
        files.sync_folder(str(Path(folder).parent))
    return files


def entry(index):
    """Entries that end with a lease, and puts that hang on it."""
    put = PutRequest(b"k%d" % (index % 3), b"%d" % index, lease=7)
    request = LeaseGrantRequest(60, 7) if index == 1 else put
    return Entry(index, 2, V3Command(0, V3Request(request)).encode())


def v3_at(index):
    store = Mvcc()
    v3_recovery.apply(store, map(entry, range(1, index + 1)))
    return store


def snapshot_at(index):
    return Snapshot(index, 2, Configuration((1,)), v3=v3_at(index))


def save(files, *snapshots):
    """Open the file, save, and let go of it."""
    file = files.open(DB, create=True)
    backend = Backend(files, Directory(ROOT), read(file))
    for snapshot in snapshots:
        backend.save(snapshot)
    backend.close()
    file.close()


def saved_content(files):
    """The index, the checksum of the keys, the leases and their keys, as the file has them."""
    return content(read(MemoryDatabase(files.read(DB))))


def content(store):
    return store.consistent_index, hash_kv(store.keys), store.leases.all(), store.leases.keys_of(7)


def test_database_stays_locked_across_saves(files):
    backend = Backend(files, Directory(ROOT))
    for index in (0, 10, 20):
        backend.save(snapshot_at(index))
        with pytest.raises(FileLockedError):
            Backend(files, Directory(ROOT))
    backend.close()
    Backend(files, Directory(ROOT)).close()


def test_saved_store_is_read_back(files):
    save(files, *map(snapshot_at, (3, 4, 9)))
    assert saved_content(files) == content(v3_at(9))
    save(files, snapshot_at(12))
    assert saved_content(files) == content(v3_at(12))


def test_older_snapshot_does_not_overwrite_the_database(files):
    save(files, snapshot_at(20))
    calls = len(files.calls)
    save(files, snapshot_at(10))
    assert len(files.calls) == calls
    assert saved_content(files) == content(v3_at(20))


def test_power_cut_leaves_the_old_or_the_new_store_with_its_index(files):
    save(files, snapshot_at(7), snapshot_at(8))
    allowed = [content(v3_at(8)), content(v3_at(11))]
    copy = files.after_power_cut(lambda: True)
    before = len(copy.calls)
    save(copy, snapshot_at(11))
    calls = len(copy.calls) - before
    assert calls > 3
    for number in range(calls):
        for keeps in (lambda: True, lambda: False):
            retry_files = files.after_power_cut(lambda: True)
            retry_files.faults = {number: Fault.POWER}
            with pytest.raises(PowerFailureError):
                save(retry_files, snapshot_at(11))
            assert saved_content(retry_files.after_power_cut(keeps)) in allowed


def test_empty_database_file_counts_as_unwritten(files):
    backend = Backend(files, Directory(ROOT))
    assert not has_database_file(files, Directory(ROOT))
    backend.save(snapshot_at(0))
    assert has_database_file(files, Directory(ROOT))


def test_users_and_roles_that_etcd_has_written_stay(files):
    theirs = (SINGLE / "member" / "snap" / "db").read_bytes()
    files.open(DB, create=True).write(0, theirs)
    before = buckets(theirs)
    save(files, Snapshot(40, 2, Configuration((1,)), v3=None))
    after = buckets(files.read(DB))
    assert after.pop(b"meta") == {b"consistent_index": (40).to_bytes(8, "big")}
    del before[b"meta"]
    assert after == before


@pytest.mark.parametrize("data", [b"", b"something else" * 1000])
def test_a_snapshot_without_a_database_is_rejected(data):
    with pytest.raises(CorruptDataError):
        DatabaseCopy.load(data)


# --- at a start -----------------------------------------------------------------------------------


def start(files, index, log):
    """What is found for a snapshot at an index, with the entries that are left of the log."""
    snapshot = Snapshot(index, 2, Configuration((1,)))
    return v3_recovery.find(files, Directory(ROOT), snapshot, lambda: map(entry, log))


def test_database_ahead_of_the_snapshot_is_used_as_is(files):
    save(files, snapshot_at(43))
    assert content(start(files, 40, []).store) == content(v3_at(43))


@pytest.mark.parametrize("saved", [0, 35])
def test_database_behind_the_snapshot_catches_up_from_the_log(files, saved):
    """So a member of an older learnetcd has left it, in a cluster with etcds."""
    if saved:
        save(files, snapshot_at(saved))
    assert content(start(files, 40, range(saved + 1, 45)).store) == content(v3_at(40))


def test_lost_v3_changes_are_reported(files):
    save(files, snapshot_at(35))
    with pytest.raises(CorruptDataError, match="v3 keys as of entry 35, but later changes"):
        start(files, 40, range(38, 45))


# --- of learnetcd 0.1 ---------------------------------------------------------------------------


def v2_entries(log):
    return [Entry(index, 2, Request(index, "PUT", "/1/x", "1").encode()) for index in log]


@pytest.mark.parametrize("has_db", [False, True])
def test_v2_only_cluster_opens_with_any_remaining_log(files, has_db):
    """So does one of etcd 2, which had no database."""
    if has_db:
        files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    snapshot = Snapshot(40, 2, Configuration((1,)))
    for log in ([], v2_entries(range(38, 45)), v2_entries(range(1, 45))):
        assert v3_recovery.find(files, Directory(ROOT), snapshot, lambda log=log: log).store is None


def test_v3_use_that_starts_after_the_snapshot_needs_no_database(files):
    """While its members went from 0.1 to this version, one by one."""
    snapshot = Snapshot(40, 2, Configuration((1,)))
    log = [*v2_entries(range(38, 41)), *map(entry, range(41, 45))]
    assert v3_recovery.find(files, Directory(ROOT), snapshot, lambda: log).store is None


def test_v3_requests_skipped_by_version_0_1_are_applied(files):
    files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    assert content(start(files, 40, range(1, 45)).store) == content(v3_at(40))


def test_etcd_database_set_aside_by_version_0_1_is_restored(files):
    save(files, snapshot_at(35))
    files.rename(DB, f"{DB}.etcd")
    files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    assert content(start(files, 40, range(36, 45)).store) == content(v3_at(40))


def test_v3_requests_skipped_and_lost_by_version_0_1_are_reported(files):
    files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    with pytest.raises(V3DataLostError, match="The v2 keys are intact"):
        start(files, 40, range(38, 45))


def test_unused_snap_db_file_left_by_etcd_is_loaded(files):
    save(files, snapshot_at(52))
    beside = f"{ROOT}/member/snap/{50:016x}.snap.db"
    files.rename(DB, beside)
    save(files, snapshot_at(35))
    recovered = start(files, 50, [])
    assert (content(recovered.store), recovered.is_received) == (content(v3_at(52)), True)


def test_unreadable_database_is_rejected_not_replaced(files):
    files.open(DB, create=True).write(0, b"something else" * 1000)
    with pytest.raises(CorruptDataError, match="cannot read etcd's v3 database"):
        start(files, 0, [])


# --- while a member writes it ---------------------------------------------------------------------


def commit_during_reads(files, monkeypatch, indexes, *, tears):
    """Commit once during each read of the database, as a running member may."""
    save(files, snapshot_at(40))
    remaining = iter(indexes)

    def disturbed_read(file):
        store = read(file)
        if (index := next(remaining, None)) is not None:
            save(files, snapshot_at(index))
            if tears:
                raise CorruptDataError(DB, 0, "a page was reused")
        return store

    monkeypatch.setattr(v3_recovery.backend, "read", disturbed_read)


@pytest.mark.plain("replaces a function of a compiled module")
@pytest.mark.parametrize("tears", [False, True])
def test_a_database_that_changes_during_a_read_is_read_again(files, monkeypatch, tears):
    commit_during_reads(files, monkeypatch, [41, 42], tears=tears)
    assert content(start(files, 40, []).store) == content(v3_at(42))


@pytest.mark.plain("replaces a function of a compiled module")
def test_a_database_that_never_stops_changing_is_reported(files, monkeypatch):
    commit_during_reads(files, monkeypatch, range(41, 41 + v3_recovery.MAX_ATTEMPTS), tears=False)
    with pytest.raises(CorruptDataError, match="Stop the member first"):
        start(files, 40, [])


def test_records_of_an_interrupted_compaction_do_not_come_back(files):
    def apply_requests(store, *requests):
        for request in requests:
            store.apply(V3Command(0, V3Request(request)).raft_request, store.consistent_index + 1)
        return Snapshot(store.consistent_index, 2, Configuration((1,)), v3=store)

    store = Mvcc()
    first = apply_requests(store, PutRequest(b"a", b"old"), PutRequest(b"a", b"new"))
    store.keys.begin_compaction(store.revision)
    save(files, first)
    restarted = read(MemoryDatabase(files.read(DB)))
    backend, store = Backend(files, Directory(ROOT), restarted), restarted.fork()
    second = apply_requests(store, DeleteRangeRequest(b"a"), PutRequest(b"b", b"1"))
    store.keys.compact(store.revision)
    backend.save(second)
    backend.close()
    assert read(MemoryDatabase(files.read(DB))).keys.get(b"a") is None

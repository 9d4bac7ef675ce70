"""The database of the v3 store: read as bbolt reads it, never behind, never half written."""

import json
import struct
from pathlib import Path

import pytest

from learnetcd.core.member import cluster
from learnetcd.core.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.core.member.cluster import ClusterMember
from learnetcd.core.mvcc import Mvcc
from learnetcd.core.mvcc.hash_kv import hash_kv
from learnetcd.core.raft.configuration import Change, ChangeKind, ConfigChange, Configuration
from learnetcd.core.raft.entry import Entry, Snapshot
from learnetcd.core.store import Store
from learnetcd.core.wire.etcdserverpb import Request
from learnetcd.core.wire.rpcpb.kv import DeleteRangeRequest, PutRequest
from learnetcd.core.wire.rpcpb.lease import LeaseGrantRequest
from learnetcd.etcd.disk import v3_recovery
from learnetcd.etcd.disk.backend import Backend, Bytes, index_of, is_written, read
from learnetcd.etcd.disk.bolt.meta import PAGE_BYTES
from learnetcd.etcd.disk.directory import Directory
from learnetcd.etcd.disk.errors import DataRefused, Locked, V3Lost
from learnetcd.etcd.disk.memory_files import Fault, MemoryFiles, PowerFailed
from tests.etcd.disk.workload import ROOT
from tests.places import OLD_DB, VECTORS

SINGLE = VECTORS / "single"
DB = f"{ROOT}/member/snap/db"


def buckets(data):
    """What a bbolt file with one page for its root holds; the way there is written in the page."""
    metas = [struct.unpack_from("<16xIIIIQQQQQ", data, at) for at in (0, PAGE_BYTES)]
    newest = max(metas, key=lambda meta: meta[8])
    assert newest[:3] == (0xED0CDAED, 2, PAGE_BYTES)
    assert newest[7] * PAGE_BYTES <= len(data), "pages are missing"
    found = {}
    for name, value in leaf(data, newest[4] * PAGE_BYTES):
        (page,) = struct.unpack_from("<Q", value)
        found[name] = dict(leaf(data, page * PAGE_BYTES) if page else leaf(value, 16))
    return found


def leaf(data, page):
    kind, count = struct.unpack_from("<HH", data, page + 8)
    assert kind == 2
    for number in range(count):
        element = page + 16 + 16 * number
        _, position, key_size, value_size = struct.unpack_from("<IIII", data, element)
        key_at = element + position
        value_at = key_at + key_size
        yield data[key_at:value_at], data[value_at : value_at + value_size]


def test_the_reader_of_this_test_reads_what_etcd_wrote():
    meant = json.loads((SINGLE / "db.json").read_text(encoding="utf-8"))["buckets"]
    found = buckets((SINGLE / "member" / "snap" / "db").read_bytes())
    assert {name.decode() for name in found} == set(meant)
    assert found[b"meta"][b"consistent_index"].hex() == meant["meta"]["consistent_index"]
    assert found[b"members"].keys() == {b"bc62ef954e5da7a3"}


def test_ours_has_the_buckets_of_etcd_and_what_it_says_of_the_cluster(files):
    store = Store(("0", "1"))
    member = ClusterMember(0xBC62EF954E5DA7A3, peer_urls=("http://127.0.0.1:24501",))
    change = ConfigChange(
        (Change(ChangeKind.ADD_VOTER, member.id),), context=cluster.context(member), legacy=True
    )
    cluster.write_change(store, change)
    urls = '"clientURLs":["http://127.0.0.1:24500"]'
    store.set(f"{cluster.key_of(member.id)}/attributes", f'{{"name":"infra0",{urls}}}')
    store.set(cluster.VERSION, "3.4.0")
    save(files, Snapshot(33, 2, Configuration((member.id,)), store))
    assert buckets(files.read(DB)) == buckets((SINGLE / "member" / "snap" / "db").read_bytes())


def test_what_etcd_wrote_says_how_far_it_is():
    data = (SINGLE / "member" / "snap" / "db").read_bytes()
    assert index_of(data) == 33
    assert index_of(b"") is None
    assert index_of(data[:-5000]) is None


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
    wanted = PutRequest(b"k%d" % (index % 3), b"%d" % index, lease=7)
    request = LeaseGrantRequest(60, 7) if index == 1 else wanted
    return Entry(index, 2, V3Command(0, V3Request(request)).encode())


def v3_at(index):
    store = Mvcc()
    v3_recovery.apply(store, map(entry, range(1, index + 1)))
    return store


def picture_at(index):
    return Snapshot(index, 2, Configuration((1,)), v3=v3_at(index))


def save(files, *pictures):
    """Open the file, save, and let go of it."""
    file = files.open(DB, create=True)
    backend = Backend(files, Directory(ROOT), read(file))
    for picture in pictures:
        backend.save(picture)
    backend.close()
    file.close()


def found(files):
    """The index, the checksum of the keys, the leases and their keys, as the file has them."""
    return content(read(Bytes(files.read(DB))))


def content(store):
    return store.consistent_index, hash_kv(store.keys), store.leases.all(), store.leases.keys_of(7)


def test_it_is_locked_also_after_it_was_made_anew(files):
    backend = Backend(files, Directory(ROOT))
    for index in (0, 10, 20):
        backend.save(picture_at(index))
        with pytest.raises(Locked):
            Backend(files, Directory(ROOT))
    backend.close()
    Backend(files, Directory(ROOT)).close()


def test_what_is_saved_is_found_again(files):
    save(files, *map(picture_at, (3, 4, 9)))
    assert found(files) == content(v3_at(9))
    save(files, picture_at(12))
    assert found(files) == content(v3_at(12))


def test_it_never_goes_back(files):
    save(files, picture_at(20))
    calls = len(files.calls)
    save(files, picture_at(10))
    assert len(files.calls) == calls
    assert found(files) == content(v3_at(20))


def test_whenever_the_power_fails_it_is_the_old_store_or_the_new_one_with_its_index(files):
    save(files, picture_at(7), picture_at(8))
    allowed = [content(v3_at(8)), content(v3_at(11))]
    copy = files.after_power_cut(lambda: True)
    before = len(copy.calls)
    save(copy, picture_at(11))
    calls = len(copy.calls) - before
    assert calls > 3
    for number in range(calls):
        for keeps in (lambda: True, lambda: False):
            again = files.after_power_cut(lambda: True)
            again.faults = {number: Fault.POWER}
            with pytest.raises(PowerFailed):
                save(again, picture_at(11))
            assert found(again.after_power_cut(keeps)) in allowed


def test_an_empty_file_says_nothing(files):
    backend = Backend(files, Directory(ROOT))
    assert not is_written(files, Directory(ROOT))
    backend.save(picture_at(0))
    assert is_written(files, Directory(ROOT))


def test_users_and_roles_that_etcd_has_written_stay(files):
    theirs = (SINGLE / "member" / "snap" / "db").read_bytes()
    files.open(DB, create=True).write(0, theirs)
    before = buckets(theirs)
    save(files, Snapshot(40, 2, Configuration((1,)), v3=None))
    after = buckets(files.read(DB))
    assert after.pop(b"meta") == {b"consistent_index": (40).to_bytes(8, "big")}
    del before[b"meta"]
    assert after == before


def test_the_leaders_database_takes_the_place_of_ours(files):
    save(files, picture_at(52))
    leaders = files.read(DB)
    files.remove(DB)
    save(files, picture_at(7))
    backend = Backend(files, Directory(ROOT), v3_at(7))
    store = backend.take(50, leaders)
    assert found(files) == content(v3_at(7)), "it counts only with its snapshot"
    backend.save(Snapshot(50, 2, Configuration((1,)), v3=store))
    assert found(files) == content(v3_at(52))
    backend.save(picture_at(53))
    assert found(files) == content(v3_at(53))
    with backend.read() as reading:
        assert content(read(Bytes(b"".join(reading.copy())))) == found(files)


@pytest.mark.parametrize("data", [b"", b"something else" * 1000])
def test_a_snapshot_without_a_database_is_refused(files, data):
    with pytest.raises(DataRefused):
        Backend(files, Directory(ROOT)).take(50, data)


# --- at a start -----------------------------------------------------------------------------------


def start(files, index, log):
    """What is found for a snapshot at an index, with the entries that are left of the log."""
    snapshot = Snapshot(index, 2, Configuration((1,)))
    return v3_recovery.find(files, Directory(ROOT), snapshot, lambda: map(entry, log))


def test_a_database_that_is_further_than_the_snapshot_is_taken_as_it_is(files):
    save(files, picture_at(43))
    assert content(start(files, 40, []).store) == content(v3_at(43))


@pytest.mark.parametrize("saved", [0, 35])
def test_a_database_that_is_behind_gets_what_the_log_still_has(files, saved):
    """So a member of an older learnetcd has left it, in a cluster with etcds."""
    if saved:
        save(files, picture_at(saved))
    assert content(start(files, 40, range(saved + 1, 45)).store) == content(v3_at(40))


def test_v3_keys_that_are_lost_are_not_passed_over_in_silence(files):
    save(files, picture_at(35))
    with pytest.raises(DataRefused, match="v3 keys as of entry 35, but later changes"):
        start(files, 40, range(38, 45))


# --- of learnetcd 0.1 ---------------------------------------------------------------------------


def of_v2(log):
    return [Entry(index, 2, Request(index, "PUT", "/1/x", "1").encode()) for index in log]


@pytest.mark.parametrize("has_db", [False, True])
def test_a_cluster_that_never_used_v3_opens_whatever_is_left_of_its_log(files, has_db):
    """So does one of etcd 2, which had no database."""
    if has_db:
        files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    snapshot = Snapshot(40, 2, Configuration((1,)))
    for log in ([], of_v2(range(38, 45)), of_v2(range(1, 45))):
        assert v3_recovery.find(files, Directory(ROOT), snapshot, lambda log=log: log).store is None


def test_a_cluster_may_have_begun_to_use_v3_behind_the_snapshot(files):
    """While its members went from 0.1 to this version, one by one."""
    snapshot = Snapshot(40, 2, Configuration((1,)))
    log = [*of_v2(range(38, 41)), *map(entry, range(41, 45))]
    assert v3_recovery.find(files, Directory(ROOT), snapshot, lambda: log).store is None


def test_v3_requests_that_it_skipped_are_done_now(files):
    files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    assert content(start(files, 40, range(1, 45)).store) == content(v3_at(40))


def test_the_database_of_an_etcd_before_it_comes_back(files):
    save(files, picture_at(35))
    files.rename(DB, f"{DB}.etcd")
    files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    assert content(start(files, 40, range(36, 45)).store) == content(v3_at(40))


def test_v3_requests_that_it_skipped_and_lost_are_not_passed_over_in_silence(files):
    files.open(DB, create=True).write(0, OLD_DB.read_bytes())
    with pytest.raises(V3Lost, match="The v2 keys are intact"):
        start(files, 40, range(38, 45))


def test_what_an_etcd_got_from_its_leader_and_had_no_time_to_use_is_taken(files):
    save(files, picture_at(52))
    beside = f"{ROOT}/member/snap/{50:016x}.snap.db"
    files.rename(DB, beside)
    save(files, picture_at(35))
    found = start(files, 50, [])
    assert (content(found.store), found.beside) == (content(v3_at(52)), beside)


def test_a_file_that_is_no_store_of_etcd_is_not_replaced_in_silence(files):
    files.open(DB, create=True).write(0, b"something else" * 1000)
    with pytest.raises(DataRefused, match="cannot read etcd's v3 database"):
        start(files, 0, [])


# --- while a member writes it ---------------------------------------------------------------------


def commit_during_reads(files, monkeypatch, indexes, *, tears):
    """Commit once during each read of the database, as a running member may."""
    save(files, picture_at(40))
    remaining = iter(indexes)

    def disturbed_read(file):
        store = read(file)
        if (index := next(remaining, None)) is not None:
            save(files, picture_at(index))
            if tears:
                raise DataRefused(DB, 0, "a page was reused")
        return store

    monkeypatch.setattr(v3_recovery.backend, "read", disturbed_read)


@pytest.mark.plain("replaces a function of a compiled module")
@pytest.mark.parametrize("tears", [False, True])
def test_a_database_that_changes_during_a_read_is_read_again(files, monkeypatch, tears):
    commit_during_reads(files, monkeypatch, [41, 42], tears=tears)
    assert content(start(files, 40, []).store) == content(v3_at(42))


@pytest.mark.plain("replaces a function of a compiled module")
def test_a_database_that_never_stops_changing_is_reported(files, monkeypatch):
    commit_during_reads(files, monkeypatch, range(41, 41 + v3_recovery.MOST_TRIES), tears=False)
    with pytest.raises(DataRefused, match="Stop the member first"):
        start(files, 40, [])


def test_records_of_an_interrupted_compaction_do_not_come_back(files):
    def applied(store, *requests):
        for request in requests:
            store.apply(V3Command(0, V3Request(request)).message(), store.consistent_index + 1)
        return Snapshot(store.consistent_index, 2, Configuration((1,)), v3=store)

    store = Mvcc()
    first = applied(store, PutRequest(b"a", b"old"), PutRequest(b"a", b"new"))
    store.keys.begin_compaction(store.revision)
    save(files, first)
    restarted = read(Bytes(files.read(DB)))
    backend, store = Backend(files, Directory(ROOT), restarted), restarted.fork()
    second = applied(store, DeleteRangeRequest(b"a"), PutRequest(b"b", b"1"))
    store.keys.compact(store.revision)
    backend.save(second)
    backend.close()
    assert read(Bytes(files.read(DB))).keys.get(b"a") is None

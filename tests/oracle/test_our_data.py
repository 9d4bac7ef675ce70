"""What ours wrote is read by etcd's own programs: the backup of etcdctl, and etcd itself."""

import json
import subprocess
from contextlib import closing

import pytest

from learnetcd.checks.crash_points.disk_model import are_equivalent
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange, Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.storage.backend import consistent_index_of
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import FileLockedError
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.recovery import recover
from learnetcd.etcd.storage.storage import create, open_storage
from learnetcd.etcd.store_v2 import Store
from learnetcd.etcd.store_v2.snapshot_json import decode_store, snapshot_json
from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.wire.etcdserverpb import Metadata, Request
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from tests.support.processes import REAL, Process, environment
from tests.support.waiting import TIMEOUT_S, elapsed, wait_until

ME = Metadata(0xBC62EF954E5DA7A3, 0x0BB456C3EFE14711)
PEER_URLS = {"peerURLs": ["http://127.0.0.1:2380"]}
SEGMENT_BYTES = 8192
TERM = 2
SNAPSHOT = 20
LAST = 50


@pytest.fixture
def our_data(folder):
    """A member that wrote 47 keys: a snapshot at 20, and files of the log that were ended."""
    data = folder / "ours"
    first = StoredState(Snapshot(0, 0, Configuration(())), HardState(1, 0, 1), (bootstrap(),))
    write_history(create(RealFiles(), str(data), ME, SEGMENT_BYTES, stored=first))
    return data


def write_history(storage):
    storage.write([Entry(2, TERM)], HardState(TERM, ME.node_id, 1))
    store = Store(("0", "1"))
    member = f"/0/members/{ME.node_id:x}/raftAttributes"
    store.create(member, json.dumps(PEER_URLS, separators=(",", ":")))
    for index in range(3, LAST + 1):
        entry = Entry(index, TERM, put_request_at(index).encode())
        # As a leader does: it writes the entry, hears a quorum, and writes the commit index.
        storage.write([entry], HardState(TERM, ME.node_id, index - 1))
        storage.sync()
        storage.write([], HardState(TERM, ME.node_id, index))
        store.set(put_request_at(index).path, put_request_at(index).val)
        if index == SNAPSHOT:
            members = Configuration((ME.node_id,))
            storage.save_snapshot(Snapshot(index, TERM, members, store.fork()))
    storage.sync()
    storage.close()


def bootstrap():
    """The first entry of a new cluster: its members."""
    context = json.dumps({"id": ME.node_id, **PEER_URLS, "name": "ours"}).encode()
    add = Change(ChangeKind.ADD_VOTER, ME.node_id)
    return Entry(1, 1, ConfigChange((add,), context=context, legacy=True))


def put_request_at(index):
    return Request(index, "PUT", f"/1/keys/{index}", f"value {index} ".ljust(400, "."))


def test_etcdctl_makes_a_backup_of_our_data_that_ours_can_read(our_data, folder):
    backup = folder / "backup"
    assert len(list((our_data / "member" / "wal").glob("*.wal"))) > 2
    command = ["etcdctl", "backup", f"--data-dir={our_data}", f"--backup-dir={backup}"]
    result = subprocess.run(
        command,
        env=environment() | {"ETCDCTL_API": "2"},
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert result.returncode == 0, result.stderr
    before = recover(RealFiles(), Directory(str(our_data))).stored
    found = recover(RealFiles(), Directory(str(backup)))
    assert are_equivalent(found.stored, before)
    assert (before.snapshot.index, len(before.entries)) == (SNAPSHOT, LAST - SNAPSHOT)
    # A backup must not speak for the member that it was made of.
    assert found.metadata.node_id != ME.node_id
    assert found.metadata.cluster_id != ME.cluster_id


def test_etcd_starts_from_our_data_and_serves_it(our_data, start_etcd):
    etcd = start_etcd(our_data, "--force-new-cluster")
    for index in range(3, LAST + 1):
        assert etcd.value(f"/keys/{index}") == put_request_at(index).val
    response = etcd.request("PUT", "/keys/3", value="from etcd")
    assert response.term > TERM
    assert response.body["prevNode"]["value"] == put_request_at(3).val


def test_etcd_starts_from_a_separate_wal_directory(folder, start_etcd):
    data, wal = folder / "ours", folder / "fast"
    storage = create(RealFiles(), str(data), ME, SEGMENT_BYTES, wal_dir=str(wal))
    storage.write([bootstrap()], HardState(1, 0, 1))
    write_history(storage)
    etcd = start_etcd(data, "--force-new-cluster", f"--wal-dir={wal}")
    assert etcd.value(f"/keys/{LAST}") == put_request_at(LAST).val


def test_etcd_and_ours_resume_from_each_other_with_snapshots(our_data, start_etcd):
    etcd = start_etcd(our_data, "--force-new-cluster", "--snapshot-count=10")
    for number in range(30):
        response = etcd.request("PUT", "/theirs", value=f"{number}")
    etcd.kill()
    storage, stored = open_storage(RealFiles(), str(our_data))
    assert stored.snapshot.index > SNAPSHOT
    index, term = response.raft_index, response.term
    store = decode_store(snapshot_json(stored.snapshot.state))
    store.set("/1/ours", "again")
    storage.write([], HardState(term, stored.hard_state.vote, index))
    storage.save_snapshot(Snapshot(index, term, stored.snapshot.configuration, store))
    storage.sync()
    storage.close()
    assert consistent_index_of((our_data / "member" / "snap" / "db").read_bytes()) == index
    etcd = start_etcd(our_data)
    assert etcd.value("/ours") == "again"
    assert etcd.request("PUT", "/theirs", value="more").term > term


def install_leader_snapshot(data, index):
    """Write a snapshot that has `/owner=leader` in both stores, as far as its marker."""
    storage, stored = open_storage(RealFiles(), str(data), SEGMENT_BYTES)
    store = stored.snapshot.state.fork()
    store.set("/1/owner", "leader")
    v3 = Mvcc()
    v3.put(PutRequest(b"owner", b"leader"))
    storage.install_snapshot(Snapshot(index, TERM, stored.snapshot.configuration, store, v3))
    storage.sync()
    return storage


def test_etcd_finishes_our_installation_of_a_snapshot(our_data, start_etcd):
    with closing(install_leader_snapshot(our_data, LAST + 9)) as storage:
        storage.write([], HardState(TERM, ME.node_id, LAST + 9))
        storage.sync()
    etcd = start_etcd(our_data)
    assert etcd.value("/owner") == "leader"
    etcd.kill()
    assert not list(our_data.glob("member/snap/*.snap.db"))
    assert recover(RealFiles(), Directory(str(our_data))).stored.snapshot.v3.revision == 2


def test_etcd_never_uses_a_snapshot_that_we_have_abandoned(our_data, start_etcd):
    install_leader_snapshot(our_data, LAST + 1).close()
    storage, _ = open_storage(RealFiles(), str(our_data), SEGMENT_BYTES)
    with closing(storage):
        entry = Entry(LAST + 1, TERM, Request(1, "PUT", "/1/owner", "new").encode())
        storage.write_atomically([entry], HardState(TERM, ME.node_id, LAST + 1))
    assert start_etcd(our_data).value("/owner") == "new"


def test_etcd_and_ours_cannot_open_one_data_directory_at_once(our_data):
    """It waits for the lock of `db`, and says nothing about it for ten seconds."""
    storage, _ = open_storage(RealFiles(), str(our_data))
    etcd = Process(REAL, our_data, "--force-new-cluster")
    try:
        etcd.wait_for_log("etcd Version")
        wait_until(elapsed(2))  # without the lock, its election timer would have fired by now
        assert "enabled capabilities" not in etcd.server_log()
        storage.close()
        etcd.wait_until_serving()
        assert "enabled capabilities" in etcd.server_log()
        with pytest.raises(FileLockedError):
            open_storage(RealFiles(), str(our_data))
    finally:
        etcd.kill()


def test_etcd_fails_to_start_while_our_wal_is_locked(our_data):
    held = RealFiles().open(str(sorted((our_data / "member" / "wal").glob("*.wal"))[-1]))
    held.lock()
    etcd = Process(REAL, our_data, "--force-new-cluster")
    try:
        etcd.exit_code()
        assert "file already locked" in etcd.server_log()
    finally:
        etcd.kill()
        held.close()

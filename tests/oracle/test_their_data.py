"""What a real etcd wrote, and was killed while writing, is read by ours and goes on from there."""

from http.client import HTTPException
from threading import Thread

import pytest

from learnetcd.etcd.raft.entry import Entry, HardState
from learnetcd.etcd.storage import mapping, snapshots
from learnetcd.etcd.storage.directory import Directory, SnapshotName
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.record import RecordType, pack_record
from learnetcd.etcd.storage.recovery import recover
from learnetcd.etcd.storage.storage import open_storage
from learnetcd.etcd.store_v2.snapshot_json import snapshot_json
from learnetcd.etcd.wire import raftpb
from learnetcd.etcd.wire.etcdserverpb import Request
from tests.etcd.storage.test_vectors import MESSAGES
from tests.support.waiting import wait_until

MIN_WRITES = 60


@pytest.fixture
def killed_etcd_data(folder, start_etcd):
    """A data directory, and the writes that were acknowledged before the end."""
    etcd = start_etcd(folder / "theirs", "--snapshot-count=10")
    acknowledged = []
    etcd.put("/gone", "soon")
    etcd.request("DELETE", "/gone")
    etcd.put("/mortal", "", ttl="1000")

    def write():
        number = 0
        while True:
            try:
                response = etcd.request("PUT", f"/keys/{number}", value=f"value {number}")
            except OSError, HTTPException:
                return  # it is dead
            assert response.body["action"] == "set"
            acknowledged.append((f"value {number}", response))
            number += 1

    writer = Thread(target=write)
    writer.start()
    snapshots = etcd.data / "member" / "snap"
    # etcd saves snapshots on the side: on a slow disk they come late, even in another order.
    wait_until(lambda: len(acknowledged) >= MIN_WRITES, etcd.server_log)
    wait_until(lambda: len(list(snapshots.glob("*.snap"))) >= 3, etcd.server_log)
    assert writer.is_alive(), "etcd ended by itself"
    etcd.kill()
    writer.join()
    return etcd.data, acknowledged


def test_killed_etcd_data_contains_all_acknowledged_writes(killed_etcd_data):
    data, acknowledged = killed_etcd_data
    recovered = recover(RealFiles(), Directory(str(data)))
    stored = recovered.stored
    entries = entries_by_value(recovered)
    for value, response in acknowledged:
        assert entries[value].term == response.term
        assert entries[value].index <= response.raft_index
    assert stored.hard_state.term == acknowledged[-1][1].term
    assert stored.hard_state.vote == recovered.metadata.node_id
    last = entries[acknowledged[-1][0]].index
    # etcd writes a commit index down when it writes the next entry.
    assert last - 1 <= stored.hard_state.commit_index <= recovered.last_written
    assert [entry.index for entry in stored.entries] == list(
        range(stored.snapshot.index + 1, recovered.last_written + 1)
    )


def test_etcd_snapshot_is_recovered_and_matches_the_store_at_its_index(killed_etcd_data):
    data, acknowledged = killed_etcd_data
    recovered = recover(RealFiles(), Directory(str(data)))
    snapshot = recovered.stored.snapshot
    assert 0 < snapshot.index <= recovered.stored.hard_state.commit_index
    assert snapshot.configuration.voters == (recovered.metadata.node_id,)
    # etcd writes a snapshot in place, so the kill can tear one that the WAL does not name yet.
    assert all(name.index > snapshot.index for name in recovered.broken)
    store = snapshot.state
    name = SnapshotName(snapshot.term, snapshot.index)
    theirs = snapshots.read(RealFiles(), Directory(str(data)), name)
    assert snapshot_json(store) == theirs.data
    values = {node.value for node in store.nodes()}
    entries = entries_by_value(recovered)
    for value, _ in acknowledged:
        assert (value in values) == (entries[value].index <= snapshot.index)


def test_etcd_wal_records_re_encode_identically(killed_etcd_data):
    data, _ = killed_etcd_data
    recovered = recover(RealFiles(), Directory(str(data)))
    (segment,) = recovered.scan.segments
    written = b"".join(pack_record(record.at.record) for record in recovered.scan.records)
    assert (data / "member" / "wal" / str(segment)).read_bytes().startswith(written)
    assert len(written) == recovered.scan.end
    for record in recovered.scan.records:
        if record.type != RecordType.CRC:
            message = MESSAGES[record.type.name.lower()]
            assert message.decode(record.data).encode() == record.data
    for entry in entries_of(recovered):
        assert mapping.to_entry(mapping.from_entry(entry)) == entry
        if entry.type == raftpb.EntryType.NORMAL and entry.data:
            assert Request.decode(entry.data).encode() == entry.data


def test_etcd_resumes_from_entries_that_we_appended_to_its_log(killed_etcd_data, start_etcd):
    data, acknowledged = killed_etcd_data
    storage, stored = open_storage(RealFiles(), str(data))
    term = stored.hard_state.term + 1
    index = storage.wal.last_written + 1
    ours = Request(1, "PUT", "/1/ours", "written between two lives")
    entries = [Entry(index, term), Entry(index + 1, term, ours.encode())]
    storage.write(entries, HardState(term, storage.metadata.node_id, index + 1))
    storage.sync()
    storage.close()
    etcd = start_etcd(data)
    assert etcd.value("/ours") == "written between two lives"
    value, _ = acknowledged[-1]
    assert etcd.value(f"/keys/{value.removeprefix('value ')}") == value
    assert etcd.request("PUT", "/theirs", value="again").term > term


def entries_by_value(recovered):
    return {
        Request.decode(entry.data).val: entry
        for entry in entries_of(recovered)
        if entry.type == raftpb.EntryType.NORMAL and entry.data
    }


def entries_of(recovered):
    return [
        raftpb.Entry.decode(record.data)
        for record in recovered.scan.records
        if record.type == RecordType.ENTRY
    ]

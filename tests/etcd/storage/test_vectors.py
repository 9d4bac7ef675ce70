"""Data directories that etcd wrote."""

import json

import pytest

from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.record import pack_record, unpack_record
from learnetcd.etcd.storage.recovery import recover
from learnetcd.etcd.storage.scan import scan
from learnetcd.etcd.wire import etcdserverpb, raftpb, walpb
from tests.support.paths import VECTORS

DATA_DIRS = [VECTORS / "single", VECTORS / "cluster" / "a", VECTORS / "cluster" / "c"]
MESSAGES = {
    "metadata": etcdserverpb.Metadata,
    "entry": raftpb.Entry,
    "state": raftpb.HardState,
    "snapshot": walpb.Snapshot,
}


@pytest.fixture(params=DATA_DIRS, ids=lambda data_dir: data_dir.name)
def data_dir(request):
    return request.param


def expected_wal(data_dir):
    return json.loads((data_dir / "wal.json").read_text(encoding="utf-8"))


def test_scan_finds_every_record_at_its_recorded_offset(data_dir):
    found = scan(RealFiles(), Directory(str(data_dir)))
    expected = expected_wal(data_dir)
    assert len(found.records) == len(expected["records"])
    for located, record in zip(found.records, expected["records"], strict=True):
        assert str(located.segment) == record["segment"]
        assert located.at.offset == record["offset"]
        assert located.type.name.lower() == record["type"]
        assert f"{located.at.record.crc:08x}" == record["crc"]
        if "entry" in record:
            entry = raftpb.Entry.decode(located.data)
            assert (entry.index, entry.term) == (record["entry"]["index"], record["entry"]["term"])
    assert f"{found.running:08x}" == expected["final_crc"]
    assert found.end == expected["end_offset"][str(found.segments[-1])]
    assert (found.torn, found.remains) == ("", 0)


def test_every_wal_record_re_encodes_identically(data_dir):
    found = scan(RealFiles(), Directory(str(data_dir)))
    for segment in found.segments:
        data = (data_dir / "member" / "wal" / str(segment)).read_bytes()
        records = [located for located in found.records if located.segment == segment]
        for located in records:
            if located.type.name.lower() in MESSAGES:
                message = MESSAGES[located.type.name.lower()]
                assert message.decode(located.data).encode() == located.data
        written = b"".join(pack_record(located.at.record) for located in records)
        assert written == data[: len(written)]
        assert not any(data[len(written) :])


def test_a_restart_ends_with_the_same_log(data_dir):
    found = recover(RealFiles(), Directory(str(data_dir)))
    expected = expected_wal(data_dir)["effective"]
    stored = found.stored
    assert [stored.snapshot.index, stored.snapshot.term] == [
        expected["last_wal_snapshot"]["index"],
        expected["last_wal_snapshot"]["term"],
    ]
    log = [[entry.index, entry.term] for entry in stored.entries]
    assert log == [pair for pair in expected["log"] if pair[0] > stored.snapshot.index]
    assert stored.hard_state.commit_index == expected["last_hard_state"]["commit"]
    assert f"{stored.hard_state.vote:x}" == expected["last_hard_state"]["vote"]
    assert f"{found.metadata.cluster_id:x}" == expected["metadata"]["cluster_id"]
    assert found.broken == ()


def test_documented_example_records_match_a_real_wal():
    data = (DATA_DIRS[0] / "member" / "wal" / f"{0:016x}-{0:016x}.wal").read_bytes()
    assert data[:0x18].hex(" ").startswith("04 00 00 00 00 00 00 84 08 04 10 00 00 00 00 00 1f")
    first = unpack_record(data, 0)
    assert first.record == walpb.Record(4, 0)
    second = unpack_record(data, first.end)
    assert (second.record.type, second.record.crc) == (1, 0xDE80CDE4)

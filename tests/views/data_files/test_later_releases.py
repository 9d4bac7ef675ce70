"""`replay` and `serve` on files that etcd 3.5, 3.6 and 3.7 wrote.

plain       one member, stopped cleanly, without a Raft snapshot
killed      later: leases, snapshots, a compaction, then SIGKILL
auth        later: authentication is enabled
restored    `backup.db`, restored with a revision bump, and never started
upgraded    a member of 3.6, after a start of 3.7
nospace     one member with a NOSPACE alarm
learner     S4, after it received a snapshot from S1, S2 or S3
voter       S1, after S4's promotion and S3's removal; `removed` is S3
forced      `voter`, after --force-new-cluster
"""

import json
import shutil
import tarfile
from contextlib import closing

import pytest

from learnetcd.cli import main
from learnetcd.etcd.storage.bolt.bolt_file import BoltFile
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.record import RecordType, make_record, pack_record, unpack_record
from learnetcd.etcd.wire import crc32c, raftpb, snappb
from learnetcd.views.data_files.contents import read_data_files
from learnetcd.views.data_files.paths import locate
from tests.oracle.damage import overwrite, post
from tests.support.paths import VECTORS
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S

STARTS = "No damage found. etcd can start"
EVERY_KEY = {"key": "AA==", "range_end": "AA=="}


@pytest.fixture
def data(tmp_path):
    with tarfile.open(VECTORS / "later-releases.tar.xz") as archive:
        for member in archive:
            if content := archive.extractfile(member):
                path = tmp_path / member.name
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(content.read())
    return tmp_path


@pytest.fixture
def replay(capsys):
    def run(path, *flags):
        code = main(["replay", str(path), *flags])
        return code, " ".join(capsys.readouterr().out.split())

    return run


def append_record(directory, kind, content):
    (path,) = directory.glob("member/wal/*.wal")
    wal = path.read_bytes()
    last = unpack_record(wal, 0)
    while following := unpack_record(wal, last.end):
        last = following
    overwrite(path, last.end, pack_record(make_record(kind, content, last.record.crc)))


def set_meta(directory, key, value):
    with closing(RealFiles().open(str(directory / "member/snap/db"))) as file:
        BoltFile(file).commit([(b"meta", key, value)], [b"meta"])


def assert_no_verdict(code, report):
    assert code == 2
    assert report.startswith("Cannot tell.")
    assert report.count("What to do:") == report.count("What to do: Change nothing") == 1


@pytest.mark.parametrize(
    ("name", "verdict", "revision", "members"),
    [
        ("3.5.30/v2-key-in-wal", STARTS, 9, "S1"),
        ("3.6.14/plain", STARTS, 2, "S1"),
        ("3.6.14/killed", STARTS, 74, "S1"),
        ("3.6.14/restored", STARTS, 1_000_000_067, "S1"),
        ("3.6.14/backup.db", "matches its checksum", 67, "S1"),
        ("3.7.1/plain", STARTS, 2, "S1"),
        ("3.7.1/killed", STARTS, 74, "S1"),
        ("3.7.1/auth", STARTS, 75, "S1"),
        ("3.7.1/restored", STARTS, 1_000_000_067, "S1"),
        ("3.7.1/upgraded", STARTS, 68, "S1"),
        ("3.7.1/nospace", "ran out of space", 6, "S1"),
        ("3.7.1/learner", STARTS, 151, "S1 S2 S3 S4"),
        ("3.7.1/voter", STARTS, 151, "S1 S2 S4"),
        ("3.7.1/removed", "was removed", 151, "S1 S2 S4"),
        ("3.7.1/forced", STARTS, 152, "S1"),
        ("3.7.1/backup.db", "matches its checksum", 67, "S1"),
    ],
)
def test_sound_files_are_called_sound(data, replay, name, verdict, revision, members):
    code, report = replay(data / name, "--narrate")
    assert verdict in report
    assert f"format etcd {name[:3]}" in report
    assert "cannot decode" not in report
    assert code == int("removed" in name)
    files = read_data_files(locate(str(data / name)))
    assert not files.damage
    assert files.database.revision + files.unapplied_writes == revision
    assert sorted(files.name_of(member.id) for member in files.members) == members.split()


@pytest.mark.parametrize(("release", "verdict"), [("3.6.14", STARTS), ("3.7.1", "will not start")])
def test_only_3_6_replays_the_whole_wal_onto_an_old_database(data, replay, release, verdict):
    snap = data / release / "killed/member/snap"
    shutil.rmtree(snap)
    shutil.copytree(data / release / "plain/member/snap", snap)
    assert verdict in replay(snap.parent)[1]


@pytest.mark.parametrize("is_deleted", [True, False])
def test_3_7_needs_no_snapshot_file(data, replay, is_deleted):
    for path in data.glob("3.7.1/learner/member/snap/*.snap"):
        overwrite(path, 100, b"noise")
        if is_deleted:
            path.unlink()
    code, report = replay(data / "3.7.1/learner")
    assert code == 0
    assert ("unused file" in report) != is_deleted


@pytest.mark.parametrize("name", ["3.5.30/v2-key-in-wal", "3.6.14/plain", "3.7.1/plain"])
def test_the_wal_gives_the_release_if_the_database_is_destroyed(data, replay, name):
    overwrite(data / name / "member/snap/db", 0, bytes(8192))
    code, report = replay(data / name)
    assert code == 1
    assert f'etcd {name[:3]} typically fails with "failed to open database"' in report


def test_v2_data_gets_the_warning_that_fits_its_place(data, replay):
    in_wal = replay(data / "3.5.30/v2-key-in-wal")[1]
    in_snapshot = replay(data / "3.5.30/v2-key-in-snapshot")[1]
    assert "1 v2 request after the last snapshot, on which etcd 3.6 and 3.7 panic" in in_wal
    assert "3.6 refuses" in in_snapshot
    assert "3.7 panic" not in in_snapshot


@pytest.mark.parametrize("looks_damaged", [False, True])
def test_a_newer_release_gets_no_verdict(data, replay, looks_damaged):
    directory = data / "3.7.1/removed"
    set_meta(directory, b"storageVersion", b"3.10.0")
    if looks_damaged:
        set_meta(directory, b"newSetting", b"1")
        shutil.rmtree(directory / "member/wal")
    assert_no_verdict(*replay(directory))


@pytest.mark.parametrize(
    ("kind", "content"),
    [
        (6, b"a new type of record"),
        (RecordType.STATE, raftpb.HardState(2, 1, 5).encode() + b"\x20\x01"),
        (RecordType.ENTRY, b"\x08\x03\x10\x02\x18\x06"),
        (RecordType.ENTRY, raftpb.Entry(0, 2, 6, b"\xa2\x06\x02\x08\x01\xe2\x5d\x00").encode()),
        (RecordType.ENTRY, raftpb.Entry(1, 2, 6, b"\x10\x09\x18\x01").encode()),
    ],
    ids=["record type", "field", "entry type", "request", "membership change"],
)
def test_an_unknown_record_with_a_valid_checksum_gets_no_verdict(data, replay, kind, content):
    append_record(data / "3.7.1/plain", kind, content)
    assert_no_verdict(*replay(data / "3.7.1/plain", "--narrate"))


def test_an_unknown_snapshot_with_a_valid_checksum_gets_no_verdict(data, replay):
    path = max(data.glob("3.6.14/killed/member/snap/*.snap"))
    content = snappb.Snapshot.decode(path.read_bytes()).data + b"\x18\x01"
    path.write_bytes(snappb.Snapshot(crc32c.extend(0, content), content).encode())
    assert_no_verdict(*replay(data / "3.6.14/killed"))


@pytest.mark.parametrize(("release", "verdict"), [("3.6.14", STARTS), ("3.7.1", "will not start")])
def test_serve_has_every_key_and_warns_of_the_way_back(data, replay, release, verdict):
    server = Process(OURS, data / release / "killed", name="S1")
    try:
        response = post(server.wait_until_ready(), "kv/range", EVERY_KEY)
        server.stop()
    finally:
        server.kill()
    assert (response["header"]["revision"], response["count"]) == ("74", "21")
    assert "may not start" in server.server_log()
    assert verdict in replay(server.data)[1]


def test_serve_leaves_the_files_of_a_newer_release_alone(data):
    directory = data / "3.7.1/plain"
    set_meta(directory, b"storageVersion", b"3.8.0")
    before = {path: path.read_bytes() for path in directory.glob("member/*/*")}
    server = Process(OURS, directory, name="S1")
    try:
        assert server.process.wait(TIMEOUT_S) != 0
    finally:
        server.kill()
    assert "is from etcd 3.8" in server.server_log()
    assert before == {path: path.read_bytes() for path in directory.glob("member/*/*")}


def change_stored_member(directory, member_id, **fields):
    record = (b"members", b"%x" % member_id, json.dumps({"id": member_id, **fields}).encode())
    with closing(RealFiles().open(str(directory / "member/snap/db"))) as file:
        BoltFile(file).commit([record], [b"members"])


def test_a_database_whose_members_differ_from_the_logs_must_not_be_upgraded(data, replay):
    directory = data / "3.5.30/v2-key-in-wal"
    (member,) = read_data_files(locate(directory)).members
    change_stored_member(directory, member.id, isLearner=True)
    change_stored_member(directory, 0xABC)
    code, report = replay(directory)
    assert code == 0
    assert f"also lists abc, and does not have the promotion of {member.id:x}." in report
    assert "Do not upgrade to 3.6 yet." in report


def test_a_members_name_is_also_taken_from_the_entry_that_publishes_it(data):
    directory = data / "3.5.30/v2-key-in-wal"
    files = read_data_files(locate(directory))
    (member,) = files.members
    change_stored_member(directory, member.id, name="outdated")
    assert read_data_files(locate(directory)).names == files.names

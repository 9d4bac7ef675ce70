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
import tarfile
from contextlib import closing, suppress

import pytest

from learnetcd.cli import main
from learnetcd.etcd.storage.bolt.bolt_file import BoltFile
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.record import RecordType, make_record, pack_record, unpack_record
from learnetcd.etcd.wire import etcdserverpb, raftpb
from learnetcd.views.data_files.contents import read_data_files
from learnetcd.views.data_files.paths import locate
from tests.oracle.damage import overwrite, post
from tests.support.paths import VECTORS
from tests.support.processes import OURS, Process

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


def keys_served_from(directory):
    server = Process(OURS, directory, name="S1")
    try:
        response = post(server.wait_until_ready().wait_until_serving(), "kv/range", EVERY_KEY)
        with suppress(ValueError):  # without the v2 API, the response is not JSON
            server.put("/v2-key", "1")
        server.stop()
    finally:
        server.kill()
    return response["header"]["revision"], response["count"]


def refusal_to_serve(directory):
    before = {path: path.read_bytes() for path in directory.glob("member/*/*")}
    server = Process(OURS, directory, name="S1")
    try:
        assert server.exit_code() == 1
    finally:
        server.kill()
    assert before == {path: path.read_bytes() for path in directory.glob("member/*/*")}
    return server.server_log()


def test_3_6_can_start_after_health_checks_and_v2_clients_of_serve(data, replay):
    for _ in range(2):
        assert keys_served_from(data / "3.6.14/killed") == ("74", "21")
        assert STARTS in replay(data / "3.6.14/killed")[1]


@pytest.mark.parametrize("name", ["killed", "restored", "upgraded", "voter"])
def test_serve_leaves_the_files_of_3_7_alone(data, name):
    assert "snapshot restore" in refusal_to_serve(data / "3.7.1" / name)


def test_a_restored_copy_of_3_7_can_be_served_again_and_again(data):
    database = str(data / "3.7.1/killed/member/snap/db")
    restore = ["etcdutl", "snapshot", "restore", database, "--skip-hash-check"]
    assert main([*restore, f"--data-dir={data / 'new'}"]) == 0
    assert keys_served_from(data / "new") == keys_served_from(data / "new")


@pytest.mark.parametrize("release", ["3.6.14", "3.7.1"])
def test_a_directory_that_has_been_served_keeps_all_its_keys(data, release):
    directory = data / release / "killed"
    request = etcdserverpb.Request(id=1, method="PUT", path="/1/old", val="1").encode()
    append_record(directory, RecordType.ENTRY, raftpb.Entry(0, 4, 86, request).encode())
    server = Process(OURS, directory, name="S1")
    try:
        assert post(server.wait_until_ready(), "kv/range", EVERY_KEY)["count"] == "21"
        assert server.value("/old") == "1"
    finally:
        server.kill()


def test_serve_leaves_the_files_of_a_newer_release_alone(data):
    set_meta(data / "3.7.1/plain", b"storageVersion", b"3.8.0")
    assert "is from etcd 3.8" in refusal_to_serve(data / "3.7.1/plain")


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

"""`learnetcd replay PATH` and the pictures of `tui --recording PATH`, on files that etcd wrote."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path
from random import Random
from typing import Any

import pytest

from learnetcd.cli import main
from learnetcd.etcd.storage.bolt.meta import Meta, newest_meta
from learnetcd.etcd.wire.rpcpb.lease import Lease
from learnetcd.views.data_files.browser import Browser
from learnetcd.views.data_files.contents import DataFiles, read_data_files
from learnetcd.views.data_files.database import ReadOnlyFile
from learnetcd.views.data_files.paths import locate
from learnetcd.views.data_files.redaction import Redaction
from learnetcd.views.data_files.report import report_lines
from tests.oracle import damage as sweep
from tests.oracle.damage import etcdctl, overwrite
from tests.support.processes import REAL, Process, environment, free_ports, free_url
from tests.support.waiting import TIMEOUT_S, wait_until

FAST = ("--heartbeat-interval=20", "--election-timeout=200")
PASSWORD = "correct-horse"


def status_of(etcd: Process) -> dict[str, Any]:
    status: dict[str, Any] = json.loads(etcdctl(etcd, "endpoint", "status", "-w=json"))[0]["Status"]
    return status


def read(path: Path) -> DataFiles:
    paths = locate(str(path))
    assert paths is not None
    return read_data_files(paths)


def browse(files: DataFiles) -> Browser:
    return Browser(files, Redaction(shows_keys=True, shows_values=True))


def fingerprint(folder: Path) -> dict[Path, tuple[int, bytes]]:
    return {
        path: (path.stat().st_mtime_ns, sha256(path.read_bytes()).digest())
        if path.is_file()
        else (path.stat().st_mtime_ns, b"")
        for path in [folder, *folder.rglob("*")]
    }


@dataclass(frozen=True)
class History:
    """A stopped member's files, and what it reported before it stopped."""

    data: Path
    backup: Path
    status: dict[str, Any]
    terms: list[int]
    learner: str


@pytest.fixture(scope="module")
def history(tmp_path_factory: pytest.TempPathFactory) -> Iterator[History]:
    """Three terms, a learner that comes and goes, snapshots, a compaction, and a user."""
    folder = tmp_path_factory.mktemp("history")
    first, second = free_ports(2)
    terms = []
    for run in range(3):
        flags = (*FAST, "--snapshot-count=8")
        etcd = Process(REAL, folder / "data", *flags, name="n1", ports=(first, second))
        try:
            etcd.wait_until_serving()
            for number in range(4):
                etcdctl(etcd, "put", "/app/counter", f"{run}.{number}")
            if run == 0:
                etcdctl(etcd, "put", "/files/large", stdin=b"x" * 30_000)
                etcdctl(etcd, "put", "/app/db-password", PASSWORD)
                etcdctl(etcd, "user", "add", f"ann:{PASSWORD}")
            elif run == 1:
                options = ("--learner", f"--peer-urls={free_url()}", "-w=json")
                added = json.loads(etcdctl(etcd, "member", "add", "n2", *options))
                learner = f"{added['member']['ID']:x}"
                etcdctl(etcd, "member", "remove", learner)
                etcdctl(etcd, "compact", "--physical", "8")
            else:
                etcdctl(etcd, "put", "/app/gone", "1")
                etcdctl(etcd, "del", "/app/gone")
                etcdctl(etcd, "snapshot", "save", str(folder / "backup"))
            status = status_of(etcd)
            terms.append(status["raftTerm"])
            etcd.stop()
        finally:
            etcd.kill()
    for wal in (folder / "data/member/wal").iterdir():  # copies need not have 64 MB of zeros
        with wal.open("r+b") as file:
            file.truncate(1 << 20)
    yield History(folder / "data", folder / "backup", status, terms, learner)
    shutil.rmtree(folder)


@pytest.fixture
def data(history: History, folder: Path) -> Path:
    return Path(shutil.copytree(history.data, folder / "data"))


def test_the_figures_match_what_etcd_reported(history: History):
    files, status = read(history.data), history.status
    assert files.damage == []
    assert files.wal.metadata is not None
    assert files.database is not None
    assert files.wal.metadata.node_id == status["header"]["member_id"]
    assert files.wal.metadata.cluster_id == status["header"]["cluster_id"]
    assert (files.wal.state.term, files.wal.state.commit) == (
        status["raftTerm"],
        status["raftIndex"],
    )
    assert (files.database.revision, files.database.keys.compacted) == (
        status["header"]["revision"],
        8,
    )
    assert [term.number for term in files.wal.list_terms() if term.positions] == [1, *history.terms]


def test_the_report_has_elections_membership_changes_and_keys(
    history: History, capsys: pytest.CaptureFixture[str]
):
    assert main(["replay", str(history.data), "--narrate", "--show-keys"]) == 0
    output = capsys.readouterr().out
    assert output.count("this member was a candidate") >= len(history.terms)
    assert f"add the learner {history.learner} (http://127.0.0.1:" in output
    assert f"remove the member {history.learner}" in output
    assert "Largest keys\n    30 kB  /files/large\n" in output
    assert "by stored versions\n        8  /app/counter\n        2  /app/gone (deleted)\n" in output
    assert "add the user ann" in output
    assert "cannot decode" not in output
    assert PASSWORD not in output


def test_show_secrets_reveals_values_but_never_a_users_password(
    history: History, capsys: pytest.CaptureFixture[str]
):
    assert main(["replay", str(history.data), "--narrate", "--show-secrets"]) == 0
    lines = [line for line in capsys.readouterr().out.splitlines() if PASSWORD in line]
    assert [line.partition(": ")[2] for line in lines] == [f"put /app/db-password={PASSWORD}."]


def test_each_kind_of_path_opens_in_its_pictures(history: History):
    member = history.data / "member"
    expected = {
        member: ["disk", "store"],
        member / "wal": ["disk"],
        next(member.glob("wal/*.wal")): ["disk"],
        member / "snap/db": ["store"],
        history.backup: ["store"],
        max(member.glob("snap/*.snap")): [],
    }
    for path, names in expected.items():
        files = read(path)
        assert files.damage == []
        assert [picture.name for picture in browse(files).pictures] == names
        assert "n1" in "\n".join(report_lines(files, Redaction())[1:])


def test_a_restored_directory_has_its_new_members_and_no_election(history: History, folder: Path):
    restore = ["snapshot", "restore", str(history.backup), f"--data-dir={folder / 'restored'}"]
    subprocess.run(
        ["etcdctl", *restore], capture_output=True, env=environment(), timeout=TIMEOUT_S, check=True
    )
    files = read(folder / "restored")
    assert files.damage == []
    assert [files.name_of(member.id) for member in files.members] == ["default"]
    assert "candidate" not in "\n".join(report_lines(files, Redaction())[1:])


def test_read_only_files_are_left_unchanged(data: Path):
    for path in data.rglob("*"):
        path.chmod(0o500 if path.is_dir() else 0o400)
    before = fingerprint(data)
    try:
        browser = browse(read(data))
        for _ in range(2):
            assert all(browser.all_captions())
            browser.switch_picture()
        assert fingerprint(data) == before
    finally:
        for path in data.rglob("*"):
            path.chmod(0o700)


def test_a_running_etcd_is_read_while_it_writes(start_etcd: Callable[..., Process], folder: Path):
    etcd = start_etcd(folder / "data", *FAST)
    with subprocess.Popen(
        ["etcdctl", f"--endpoints={etcd.url}", "check", "perf", "--load=s"],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        env=environment(),
    ) as writer:
        try:
            revisions: set[int] = set()

            def has_seen_four_revisions() -> bool:
                files = read(etcd.data)
                assert files.is_usable, files.damage
                assert files.database is not None
                revisions.add(files.database.revision)
                return len(revisions) == 4

            wait_until(has_seen_four_revisions)
        finally:
            writer.kill()
    etcdctl(etcd, "put", "still", "serving")


def test_a_torn_write_is_one_that_etcd_repairs(
    start_etcd: Callable[..., Process], folder: Path, capsys: pytest.CaptureFixture[str]
):
    etcd = start_etcd(folder / "data", *FAST)
    etcdctl(etcd, "put", "a", "1")
    etcd.stop()
    db = etcd.data / "member/snap/db"
    old_db = db.read_bytes()
    etcd = start_etcd(etcd.data, *FAST)
    etcdctl(etcd, "put", "b", stdin=b"y" * 5000)
    etcd.kill()
    wal = read(etcd.data).wal
    entries = [wal.entry(position) for position in range(len(wal))]
    path, offset = wal.location(["yyyy" in repr(entry) for entry in entries].index(True))
    db.write_bytes(old_db)
    overwrite(path, (offset + 1024) // 512 * 512, bytes(8192))

    assert main(["replay", str(etcd.data)]) == 0
    assert f"Torn write in {path.name}, byte {offset:,}" in capsys.readouterr().out
    etcd = start_etcd(etcd.data, *FAST)
    assert etcdctl(etcd, "get", "a", "c").split() == ["a", "1"]


def test_corruption_is_located_and_comes_with_advice(
    data: Path, capsys: pytest.CaptureFixture[str]
):
    path = next(data.glob("member/wal/*.wal"))
    change_a_value(path)
    output = replay(capsys, data)[1]
    assert f"Corruption in {path.name}" in output
    assert "etcdctl member remove" in output
    browser = browse(read(data))
    assert "checksum mismatch" in browser.picture.caption(browser.item)


def test_a_torn_record_that_the_database_has_applied_is_corruption(data: Path):
    path = next(data.glob("member/wal/*.wal"))
    overwrite(path, (path.read_bytes().index(b"xxxxxxxx") + 1024) // 512 * 512, bytes(1 << 19))
    assert [damage.kind for damage in read(path).damage] == ["torn write"]
    assert [damage.kind for damage in read(data).damage] == ["corruption"]


@pytest.mark.parametrize("pattern", ["wal/*.wal", "snap/db"])
def test_missing_files_are_reported(data: Path, pattern: str):
    next(data.glob(f"member/{pattern}")).unlink()
    assert [damage.kind for damage in read(data).damage] == ["missing data"]


def test_an_incomplete_snapshot_is_torn_only_if_the_wal_does_not_refer_to_it(data: Path):
    newest = max(data.glob("member/snap/*.snap"))
    start = newest.read_bytes()[:100]
    newest.with_name(f"{9:016x}-{999:016x}.snap").write_bytes(start)
    newest.write_bytes(start)
    assert [damage.kind for damage in read(data).damage] == ["torn write", "corruption"]


def replay(capsys: pytest.CaptureFixture[str], path: Path, *flags: str) -> tuple[int, str]:
    code = main(["replay", str(path), *flags])
    return code, " ".join(capsys.readouterr().out.split())


def meta_of(db: Path) -> Meta:
    with db.open("rb", buffering=0) as stream:
        return newest_meta(ReadOnlyFile(db, stream))


def erase_root_page(db: Path) -> None:
    meta = meta_of(db)
    overwrite(db, meta.root * meta.page_bytes, bytes(meta.page_bytes))


def erase_older_meta_page(db: Path) -> None:
    meta = meta_of(db)
    overwrite(db, meta.page_bytes - meta.offset, bytes(meta.page_bytes))


def change_a_value(path: Path) -> None:
    overwrite(path, path.read_bytes().index(b"xxxxxxxx") + 100, b"y")


@pytest.mark.parametrize(
    ("pattern", "spoil"),
    [
        ("wal/*.wal", change_a_value),
        ("wal/*.wal", lambda path: os.truncate(path, 0)),
        ("wal/*.wal", lambda path: path.rename(path.with_name(f"{1:016x}-{999:016x}.wal"))),
        ("snap/db", Path.unlink),
        ("snap/db", lambda path: os.truncate(path, 0)),
        ("snap/db", lambda path: overwrite(path, 0, bytes(8192))),
        ("snap/db", erase_root_page),
    ],
    ids=["changed", "empty WAL", "late WAL", "no db", "empty db", "no meta", "no root"],
)
def test_when_etcd_will_not_start_the_verdict_quotes_its_error(
    data: Path, pattern: str, spoil: Callable[[Path], object], capsys: pytest.CaptureFixture[str]
):
    spoil(next(data.glob(f"member/{pattern}")))
    code, output = replay(capsys, data)
    assert (code, output.startswith("Damaged. etcd will not start.")) == (1, True)
    etcd = Process(REAL, data, name="n1")
    try:
        assert etcd.exit_code() != 0
    finally:
        etcd.kill()
    assert output.split('"')[1] in etcd.server_log()


@pytest.mark.parametrize(
    ("pattern", "spoil"),
    [("snap/*.snap", Path.unlink), ("snap/db", erase_older_meta_page)],
    ids=["no snapshots", "one meta page"],
)
def test_when_the_verdict_says_that_etcd_can_start_it_does(
    data: Path,
    pattern: str,
    spoil: Callable[[Path], object],
    start_etcd: Callable[..., Process],
    capsys: pytest.CaptureFixture[str],
):
    for path in data.glob(f"member/{pattern}"):
        spoil(path)
    code, output = replay(capsys, data)
    assert (code, "etcd can start" in output) == (0, True)
    assert etcdctl(start_etcd(data, *FAST), "get", "/app/counter").split()[1] == "2.3"


@pytest.fixture(scope="module")
def originals(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    return {path.name: path for path in sweep.make_directories(tmp_path_factory.mktemp("sound"))}


def test_the_verdict_agrees_with_etcd_on_a_sample_of_damage(originals: dict, folder: Path):
    assert {sweep.verdict_on(path) for path in originals.values()} == {sweep.SOUND}
    cases = [case for path in originals.values() for case in sweep.list_cases(path)]
    for case in Random(1).sample(cases, 20):
        case.write(folder / "data")
        if (verdict := sweep.verdict_on(folder / "data")) != sweep.UNSURE:
            assert sweep.etcd_starts(folder / "data") == (verdict == sweep.SOUND), str(case)


@pytest.mark.parametrize(
    ("name", "pattern", "record"),
    [
        ("stopped", "db", Lease(2**62 + 5, 10**8).encode()),
        ("stopped", "db", b"\x0a\x03ann\x12\x3c"),
        ("stopped", "db", b"\x0a\x03bob\x12\x0a"),
        ("stopped", "db", b"\x0a\x05large"),
        ("receiving", "*.snap.db", b"\x0a\x05large"),
    ],
    ids=["lease", "user", "role", "key", "received key"],
)
def test_a_record_that_etcd_cannot_decode_is_damage(
    originals: dict, folder: Path, name: str, pattern: str, record: bytes
):
    data = Path(shutil.copytree(originals[name], folder / "data"))
    path = next(data.glob(f"member/snap/{pattern}"))
    other_wire_type = bytes([record[0] ^ 2]) + record[1:]
    path.write_bytes(path.read_bytes().replace(record, other_wire_type))
    assert (sweep.verdict_on(data), sweep.etcd_starts(data)) == (sweep.UNSURE, False)


def test_a_received_database_without_the_old_one_comes_with_advice_that_works(
    originals: dict, folder: Path, capsys: pytest.CaptureFixture[str]
):
    data = Path(shutil.copytree(originals["receiving"], folder / "data"))
    received = next(data.glob("member/snap/*.snap.db"))
    received.with_name("db").unlink()
    assert f"Rename {received.name} to db" in replay(capsys, data)[1]
    received.rename(received.with_name("db"))
    assert (sweep.verdict_on(data), sweep.etcd_starts(data)) == (sweep.SOUND, True)


def test_a_restore_a_member_add_and_a_forced_cluster_are_followed(
    history: History,
    folder: Path,
    start_etcd: Callable[..., Process],
    capsys: pytest.CaptureFixture[str],
):
    data = folder / "restored"
    restore = ["etcdctl", "snapshot", "restore", str(history.backup), f"--data-dir={data}"]
    subprocess.run(restore, capture_output=True, env=environment(), timeout=TIMEOUT_S, check=True)
    etcd = start_etcd(data, *FAST)
    with pytest.raises(AssertionError, match="Peer URLs already exists"):  # but it is in the log
        etcdctl(etcd, "member", "add", "twin", "--peer-urls=http://localhost:2380")
    url = free_url().replace("//", f"//ann:{PASSWORD}@")
    added = json.loads(etcdctl(etcd, "member", "add", "n2", f"--peer-urls={url}", "-w=json"))
    etcd.stop()
    assert {member.id for member in read(data).members} == {m["ID"] for m in added["members"]}
    output = replay(capsys, data, "--narrate")[1]
    assert f"no sign that {added['member']['ID']:x} ever started" in output
    assert "the database's members differ from the log's" in output  # it still has the old one
    assert PASSWORD not in output

    etcd = start_etcd(data, *FAST, "--force-new-cluster")
    etcdctl(etcd, "put", "a", "1")
    etcd.stop()
    assert [member.id for member in read(data).members] == [added["header"]["member_id"]]
    code, output = replay(capsys, data)
    assert code == 0
    assert f"remove the member {added['member']['ID']:x} (--force-new-cluster)" in output

    shutil.rmtree(data / "member/snap")  # etcd would start, without the backup's keys
    assert replay(capsys, data)[0] == 1


def test_the_database_of_another_cluster_is_damage(
    data: Path, folder: Path, start_etcd: Callable[..., Process]
):
    etcd = start_etcd(folder / "other", *FAST, "--initial-cluster-token=other")
    etcdctl(etcd, "put", "a", "1")
    etcd.stop()
    for path in data.glob("member/snap/*.snap"):
        path.unlink()
    shutil.copy(etcd.data / "member/snap/db", data / "member/snap/db")
    (damage,) = read(data).damage
    assert "another cluster" in damage.reason


def test_a_large_database_is_explained_until_it_is_small(
    start_etcd: Callable[..., Process], folder: Path, capsys: pytest.CaptureFixture[str]
):
    etcd = start_etcd(folder / "data", *FAST)
    for _ in range(5):
        etcdctl(etcd, "put", "large", stdin=b"x" * 1_000_000)
    etcd.stop()
    etcd = start_etcd(etcd.data, *FAST, "--quota-backend-bytes=4000000")
    with pytest.raises(AssertionError, match="space exceeded"):
        etcdctl(etcd, "put", "a", "1")
    etcd.stop()
    output = replay(capsys, etcd.data)[1]
    assert output.startswith("No damage found, but etcd rejects writes")
    assert "Old versions of keys take up 4.0 MB" in output
    assert "`etcdctl compact 6`" in output

    etcd = Process(REAL, etcd.data, *FAST)  # with an alarm, it does not report itself healthy
    try:
        etcd.wait_until_ready()
        etcdctl(etcd, "compact", "--physical", "6")
        etcdctl(etcd, "alarm", "disarm")
        etcd.stop()
    finally:
        etcd.kill()
    output = replay(capsys, etcd.data)[1]
    assert ("Free pages" in output, "Old versions" in output) == (True, False)

    etcd = start_etcd(etcd.data, *FAST)
    etcdctl(etcd, "defrag")
    etcd.stop()
    assert "What to do" not in replay(capsys, etcd.data)[1]


def test_the_default_output_names_no_key_and_no_user(
    history: History, capsys: pytest.CaptureFixture[str]
):
    for path in (history.data, history.backup):
        words = re.findall(r"\w+", replay(capsys, path, "--narrate")[1])
        assert not {"counter", "large", "horse", "ann", "xxxxxxxx"}.intersection(words)


def test_a_backup_without_its_checksum_is_not_called_sound(
    history: History, folder: Path, capsys: pytest.CaptureFixture[str]
):
    assert "matches its checksum" in replay(capsys, history.backup)[1]
    (folder / "cut").write_bytes(history.backup.read_bytes()[:-32])
    assert "--skip-hash-check" in replay(capsys, folder / "cut")[1]


def test_a_corrupt_backup_fails_its_checksum(history: History, folder: Path):
    backup = Path(shutil.copy(history.backup, folder))
    overwrite(backup, backup.read_bytes().index(b"xxxxxxxx"), b"y")
    (damage,) = read(backup).damage
    assert "SHA-256" in damage.reason
    assert "Do not restore" in damage.advice

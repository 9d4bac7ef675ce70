"""The commands on files, given a file or a target that is unusable."""

import bz2
import errno
import gzip
import io
import lzma
import os
import random
import signal
import tarfile
import zipfile
from hashlib import sha256
from threading import Thread

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.real_files import RealFile
from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from tests.etcd.etcdctl.running import run, run_program

READERS = [
    "etcdutl snapshot status s.db",
    "etcdutl hashkv s.db",
    "etcdctl get k1 --snapshot s.db",
    "etcdutl snapshot restore s.db --data-dir new",
    "etcdutl snapshot restore s.db --data-dir new2 --skip-hash-check",
]
RESTORE = "etcdutl snapshot restore s.db --data-dir parent/new"


def command(line):
    return run_program(*line.split())


def tree(folder):
    return {path: path.is_file() and path.stat().st_size for path in folder.rglob("*")}


@pytest.fixture(autouse=True)
def snapshot(tmp_path, monkeypatch):
    """A sound snapshot in the current directory."""
    store = Mvcc()
    for index in range(1, 40):
        put = PutRequest(b"k%d" % index, b"value" * 40)
        store.apply(V3Command(0, V3Request(put)).raft_request, index)
    database = backend.serialize_store(store)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "s.db").write_bytes(database + sha256(database).digest())
    return tmp_path / "s.db"


def zipped(data):
    with zipfile.ZipFile(buffer := io.BytesIO(), "w") as archive:
        archive.writestr("s.db", data)
    return buffer.getvalue()


def tarred(data):
    member = tarfile.TarInfo("s.db")
    member.size = len(data)
    with tarfile.open(fileobj=(buffer := io.BytesIO()), mode="w") as archive:
        archive.addfile(member, io.BytesIO(data))
    return buffer.getvalue()


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda data: b"", "is empty"),
        (lambda data: bytes(len(data)), "not an etcd database"),
        (lambda data: data[:100], "the file ends"),
        (lambda data: data[: -32 - 4096], "the file ends"),
        *(
            (pack, "unpack it")
            for pack in (gzip.compress, bz2.compress, lzma.compress, zipped, tarred)
        ),
    ],
)
def test_every_command_rejects_a_file_that_is_no_database(snapshot, tmp_path, damage, message):
    snapshot.write_bytes(damage(snapshot.read_bytes()))
    (tmp_path / "old/member/snap").mkdir(parents=True)
    (tmp_path / "old/member/snap/db").write_bytes(snapshot.read_bytes())
    before = tree(tmp_path)
    for line in [*READERS, "etcdutl defrag --data-dir old"]:
        result = command(line)
        assert (result.code, result.out) == (1, ""), line
        assert message in result.err, line
        assert tree(tmp_path) == before


@pytest.mark.parametrize(
    "damage", [lambda data: data[:-1], lambda data: data.replace(b"value", b"VALUE")]
)
def test_a_wrong_checksum_is_an_error_or_a_warning(snapshot, damage):
    snapshot.write_bytes(damage(snapshot.read_bytes()))
    results = [command(line) for line in READERS]
    assert [result.code for result in results] == [1, 0, 0, 1, 0]
    assert all("corrupt" in result.err for result in results)


def test_status_warns_about_a_missing_checksum(snapshot):
    sound = command(READERS[0])
    snapshot.write_bytes(snapshot.read_bytes()[:-32])
    result = command(READERS[0])
    assert (result.code, result.out, sound.err) == (0, sound.out, "")
    assert "no checksum" in result.err


def test_damaged_pages_never_cause_an_internal_error(snapshot):
    database, rng, codes = snapshot.read_bytes()[:-32], random.Random(1), set()
    for _ in range(60):
        damaged = bytearray(database)
        page = rng.randrange(2, len(database) // 4096)
        for _ in range(3):
            damaged[page * 4096 + rng.randrange(400)] = rng.randrange(256)
        snapshot.write_bytes(damaged)
        for line in READERS[:2]:
            result = command(line)
            assert result.code == 0 or result.err.startswith("Error: s.db"), result.err
            codes.add(result.code)
    assert codes == {0, 1}


def test_sources_are_opened_only_for_reading(monkeypatch):
    assert command("etcdutl snapshot restore s.db --data-dir old").code == 0
    real_open = os.open

    def open_protected(path, flags, *args, **options):  # file modes do not bind root
        if str(path).startswith(("s.db", "old/")) and flags & os.O_ACCMODE != os.O_RDONLY:
            raise PermissionError(errno.EACCES, "Permission denied", path)
        return real_open(path, flags, *args, **options)

    monkeypatch.setattr(os, "open", open_protected)
    assert [command(line).code for line in READERS] == [0] * len(READERS)
    assert run("backup", "--data-dir=old", "--backup-dir=saved").code == 0
    assert run("restore", "--backup-dir=old", "--data-dir=restored").code == 0
    assert "permission denied" in command("etcdutl defrag --data-dir old").err


def test_a_snapshot_is_read_from_a_pipe(snapshot, tmp_path):
    os.mkfifo("pipe")
    Thread(
        target=(tmp_path / "pipe").write_bytes, args=[snapshot.read_bytes()], daemon=True
    ).start()
    assert command("etcdutl snapshot status pipe") == command(READERS[0])


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        ("--wal-dir used", "exists"),
        ("--wal-dir s.db", "exists"),
        ("--wal-dir s.db/wal", "cannot create"),
        ("--wal-dir parent/new", "would contain"),
        ("--data-dir used", "not empty"),
        ("--data-dir s.db/new", "cannot create"),
        ("--initial-cluster default=http://a:1,b=http://a:1", "twice"),
        ("--initial-cluster default=http://a:1,default=http://a:1", "twice"),
        ("--initial-cluster default=http://a", "host:port"),
        ("--initial-cluster default=http://a:", "no port"),
        ("--initial-cluster default=http://a:70000", "invalid port"),
        ("--initial-cluster default=a:1", "scheme"),
        ("--initial-cluster default=http://a:1/", "path"),
    ],
)
def test_restore_rejects_a_bad_target_and_leaves_nothing(tmp_path, flags, message):
    (tmp_path / "used").mkdir()
    (tmp_path / "used/0000000000000000-0000000000000000.wal").write_text("log")
    before = tree(tmp_path)
    result = command(f"{RESTORE} {flags}")
    assert result.code == 1
    assert message in result.err
    assert tree(tmp_path) == before


@pytest.mark.parametrize("wal", ["empty", "other/wal", "parent/new/wal", "parent/new/member/wal"])
def test_restore_puts_the_wal_where_it_is_told(tmp_path, wal):
    (tmp_path / "empty").mkdir()
    assert command(f"{RESTORE} --wal-dir {wal}") == (0, "", "")
    assert [path.parent for path in tmp_path.rglob("*.wal")] == [tmp_path / wal]
    assert not list(tmp_path.rglob("*incomplete*"))


@pytest.mark.parametrize("flags", ["", "--wal-dir other/wal"])
def test_a_disk_that_fills_at_any_write_leaves_nothing(tmp_path, monkeypatch, flags):
    before, write, writes_left = tree(tmp_path), RealFile.write, 0

    def write_until_full(file, offset, data):
        nonlocal writes_left
        writes_left -= 1
        if writes_left < 0:
            raise OSError(errno.ENOSPC, "No space left on device")
        write(file, offset, data)

    monkeypatch.setattr(RealFile, "write", write_until_full)
    for allowed in range(100):
        writes_left = allowed
        if (result := command(f"{RESTORE} {flags}")).code == 0:
            break
        assert "no space left" in result.err.lower()
        assert tree(tmp_path) == before
    assert (result.code, allowed > 3) == (0, True)


def test_sigterm_during_a_restore_leaves_nothing(tmp_path, monkeypatch):
    before = tree(tmp_path)
    monkeypatch.setattr(RealFile, "sync", lambda file: signal.raise_signal(signal.SIGTERM))
    with pytest.raises(SystemExit, match="143"):
        command(RESTORE)
    assert tree(tmp_path) == before

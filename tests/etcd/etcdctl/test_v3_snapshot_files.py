"""Snapshot files: decoding them, restoring them at a higher revision, and those of etcd 3.5."""

import json
import tarfile
from base64 import b64decode
from contextlib import contextmanager

import pytest

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.storage import backend
from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from tests.etcd.etcdctl.running import run
from tests.support.paths import VECTORS
from tests.support.processes import OURS, Process

KEYS_OF_3_5 = json.loads((VECTORS / "etcd-3.5.json").read_text())
GET_ALL = ("get", "", "--prefix", "-w", "json")


def ctl(*args):
    return run(*map(str, args), ETCDCTL_API="3")


@pytest.fixture
def unpack_3_5(tmp_path):
    """Unpack one file or folder of etcd 3.5."""

    def unpack(name):
        with tarfile.open(VECTORS / "etcd-3.5.tar.xz") as archive:
            for member in archive:
                if member.isfile() and member.name.partition("/")[0] == name:
                    path = tmp_path / member.name
                    path.parent.mkdir(parents=True, exist_ok=True)
                    # Only zeros follow in a log file.
                    path.write_bytes(archive.extractfile(member).read(100_000))
        return tmp_path / name

    return unpack


@contextmanager
def running_server(data):
    server = Process(OURS, data)
    try:
        server.wait_until_ready()
        yield lambda *args: ctl("--endpoints", server.url, *args)
        server.stop()
    finally:
        server.kill()


def check_restored(data, bumped_by):
    revision = KEYS_OF_3_5["header"]["revision"] + bumped_by
    with running_server(data) as server_ctl:
        found = json.loads(server_ctl(*GET_ALL).out)
        assert (found["kvs"], found["header"]["revision"]) == (KEYS_OF_3_5["kvs"], revision)
        assert ("compacted" in server_ctl("get", "x", "--rev=30").err) == bool(bumped_by)
        assert server_ctl("put", "x", "1").code == 0
    with running_server(data) as server_ctl:
        found = json.loads(server_ctl(*GET_ALL).out)
        assert found["kvs"][:-1] == KEYS_OF_3_5["kvs"]
        assert found["kvs"][-1]["mod_revision"] == revision + 1


@pytest.mark.parametrize(("name", "bumped_by"), [("restored", 0), ("restored-bumped", 1000)])
def test_a_data_directory_that_etcd_3_5_restored_opens(unpack_3_5, name, bumped_by):
    check_restored(unpack_3_5(name), bumped_by)


@pytest.mark.parametrize("flags", [(), ("--bump-revision=1000", "--mark-compacted")])
def test_a_snapshot_of_etcd_3_5_is_restored(unpack_3_5, tmp_path, flags):
    data = tmp_path / "data"
    assert ctl("snapshot", "restore", unpack_3_5("saved.db"), "--data-dir", data, *flags).code == 0
    check_restored(data, 1000 if flags else 0)


@pytest.mark.parametrize(
    "flags",
    [
        ["--bump-revision=5"],
        ["--mark-compacted"],
        ["--bump-revision=-5", "--mark-compacted"],
        [f"--bump-revision={2**63 - 1}", "--mark-compacted"],
    ],
)
def test_a_bad_bump_is_rejected_before_anything_is_written(unpack_3_5, tmp_path, flags):
    result = ctl(
        "snapshot", "restore", unpack_3_5("saved.db"), "--data-dir", tmp_path / "data", *flags
    )
    assert result.code != 0
    assert "--bump-revision" in result.err
    assert not (tmp_path / "data").exists()


def test_get_reads_a_snapshot_file(unpack_3_5, tmp_path):
    saved = unpack_3_5("saved.db")
    assert json.loads(ctl(*GET_ALL, "--snapshot", saved).out)["kvs"] == KEYS_OF_3_5["kvs"]
    assert "compacted" in ctl("get", "x", "--rev=2", "--snapshot", saved).err
    (tmp_path / "text").write_text("no database")
    assert "not an etcd database" in ctl("get", "x", "--snapshot", tmp_path / "text").err


def test_kubernetes_objects_are_decoded(tmp_path):
    vectors = json.loads((VECTORS / "kubernetes.json").read_text())
    puts = [PutRequest(b64decode(vector["key"]), b64decode(vector["value"])) for vector in vectors]
    store = Mvcc()
    for index, put in enumerate([*puts, PutRequest(b"/registry/broken", b"k8s\0\x1b[2J")], 1):
        store.apply(V3Command(0, V3Request(put)).raft_request, index)
    (tmp_path / "db").write_bytes(backend.serialize_store(store))
    lines = ctl("get", "", "--prefix", "--decode", "--snapshot", tmp_path / "db").out.splitlines()
    assert {
        "ConfigMap shop/hello, resourceVersion 2, written by kubectl-create",
        "Secret shop/made-up, resourceVersion 4, written by kubectl-create, not encrypted",
        "PodTemplate shop/encrypted, resourceVersion 15, encrypted with aescbc, key key1",
        "  data.word: open-sesame",
        "  spec.tea: green",
        r"k8s\x00\x1b[2J",
    } <= set(lines)

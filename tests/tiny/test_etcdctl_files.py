"""`snapshot status`, `snapshot restore` and `backup` on the tiny edition's files."""

import json
import os
from contextlib import contextmanager

import pytest

from tests.etcd.etcdctl.running import run, run_program
from tests.support.waiting import wait_until
from tests.tiny.cluster import TinyCluster, TinyMember, request


@pytest.fixture(autouse=True)
def same_umask():
    """The commands run in this process, and make new files private."""
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    """A running member with a key in each store, and its snapshot."""
    folder = tmp_path_factory.mktemp("original")
    with TinyCluster(folder, size=1, options=["--v3"]) as cluster:
        (member,) = cluster.members
        member.put("/color", "red")
        assert etcdctl(member, "put", "size", "9").code == 0
        assert etcdctl(member, "snapshot", "save", str(folder / "saved.db")).code == 0
        yield member, folder / "saved.db"


def etcdctl(member, *words):
    return run_program("etcdctl", f"--endpoints={member.url}", *words)


@contextmanager
def running(member, *flags):
    member.start(f"{member.name}={member.peer_url}", "--v3", *flags)
    try:
        member.wait_until_serving()
        yield
    finally:
        member.kill()


def assert_has_both_keys(member):
    assert member.request("GET", "/color")[1]["node"]["value"] == "red"
    assert wait_until(lambda: etcdctl(member, "get", "size").out) == "size\n9\n"


@pytest.mark.parametrize("program", ["etcdctl", "etcdutl"])
def test_status_counts_the_v3_keys(original, program):
    _, file = original
    status = json.loads(run_program(program, "snapshot", "status", str(file), "-w", "json").out)
    assert (status["revision"], status["totalKey"]) == (2, 1)
    assert status["totalSize"] == file.stat().st_size


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_status_reads_a_backup_that_an_editor_has_saved(original, tmp_path, encoding):
    member, _ = original
    file = tmp_path / "backup.json"
    text = json.dumps(request(member.port, "GET", "/backup")[1], indent=2)
    file.write_text(text, encoding, newline="\r\n")
    result = run_program("etcdutl", "snapshot", "status", str(file), "-w", "json")
    assert json.loads(result.out)["totalKey"] == 1


def test_status_rejects_a_damaged_backup(original, tmp_path):
    _, file = original
    damaged = tmp_path / "damaged.db"
    damaged.write_bytes(file.read_bytes().replace(b"red", b"rod"))
    result = run_program("etcdutl", "snapshot", "status", str(damaged))
    assert result.code != 0
    assert "is damaged" in result.err


def test_a_restored_member_has_both_stores_at_a_bumped_revision(original, tmp_path):
    _, file = original
    member = TinyMember(tmp_path, "new")
    flags = [f"--data-dir={member.data}", f"--initial-advertise-peer-urls={member.peer_url}"]
    flags += ["--name=new", "--bump-revision=1000", "--mark-compacted"]
    result = run_program("etcdutl", "snapshot", "restore", str(file), *flags)
    assert result.code == 0, result.err
    assert f"learnetcd tiny --v3 --name=new --data-dir={member.data}" in result.err
    assert run_program("etcdutl", "snapshot", "restore", str(file), *flags).code != 0
    with running(member):
        assert_has_both_keys(member)
        header = json.loads(etcdctl(member, "get", "size", "-w", "json").out)["header"]
        assert header["revision"] == 1002
        assert "compacted" in etcdctl(member, "get", "size", "--rev=1001").err


def test_a_backup_of_a_running_member_starts_as_a_new_cluster(original, tmp_path):
    source, _ = original
    member = TinyMember(tmp_path, "copy")
    flags = f"--data-dir={source.data}", f"--backup-dir={member.data}"
    result = run("backup", *flags)
    assert result.code == 0, result.err
    assert "already has data" in run("backup", *flags).err
    with running(member, "--force-new-cluster"):
        assert_has_both_keys(member)
        (listed,) = request(member.port, "GET", "/v2/members")[1]["members"]
        assert listed["peerURLs"] == [member.peer_url]


def test_a_backup_of_the_whole_folder_names_a_member(original, tmp_path):
    source, _ = original
    result = run("backup", f"--data-dir={source.data.parent}", f"--backup-dir={tmp_path}/copy")
    assert result.code != 0
    assert str(source.data) in result.err

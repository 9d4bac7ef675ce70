"""The file of a backup, and what a restored member makes of it."""

import json
import subprocess
from contextlib import closing
from zlib import crc32

import pytest

from learnetcd.tiny.state import State
from tests.support.processes import free_url
from tests.support.waiting import TIMEOUT_S
from tests.tiny.cluster import TINY, TinyCluster, request
from tests.tiny.test_members import restore
from tests.tiny.test_v3_server import etcdctl


def test_an_indented_backup_is_restored_and_can_skip_revisions(tmp_path):
    file = tmp_path / "backup.json"
    with TinyCluster(tmp_path, size=1, options=["--v3"]) as cluster:
        (old,) = cluster.members
        old.put("/a", "1")
        etcdctl(old, "put", "a", "1")
        backup = request(old.port, "GET", "/backup")[1]
    file.write_bytes(json.dumps(backup, indent=2).replace("\n", "\r\n").encode())

    cluster = TinyCluster(tmp_path / "new", size=1, options=["--v3"])
    (member,) = cluster.members
    flags = "--bump-revision=100", "--mark-compacted"
    assert restore(cluster, member, file, *flags).returncode == 0
    with closing(member):
        cluster.start(member)
        assert member.request("GET", "/a")[1]["node"]["value"] == "1"
        response = json.loads(etcdctl(member, "get", "a", "-w", "json").out)
        assert (response["header"]["revision"], response["kvs"][0]["mod_revision"]) == (102, 2)
        assert "has been compacted" in etcdctl(member, "watch", "a", "--rev=5").err
        assert (
            json.loads(etcdctl(member, "put", "b", "2", "-w=json").out)["header"]["revision"] == 103
        )


@pytest.mark.parametrize(
    "content",
    [
        b"[" * 1_000_000,
        b'{"data": "[0, []]", "crc32": 7}',
        b'{"data": "7", "crc32": %d}' % crc32(b"7"),
    ],
    ids=["nested", "checksum", "format"],
)
def test_a_file_that_is_no_backup_is_refused_in_one_line(tmp_path, content):
    (tmp_path / "backup").write_bytes(content)
    command = [*TINY, "--restore=backup", f"--initial-cluster=m1={free_url()}"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, timeout=TIMEOUT_S)
    assert result.returncode == 1
    assert result.stderr == b"error: backup is damaged, or is not a backup of the tiny edition\n"
    assert [path.name for path in tmp_path.iterdir()] == ["backup"]


def test_a_name_without_a_url_is_not_restored(tmp_path):
    data = State().snapshot()
    (tmp_path / "backup").write_text(json.dumps({"data": data, "crc32": crc32(data.encode())}))
    command = [*TINY, "--restore=backup", "--name=oak"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, timeout=TIMEOUT_S)
    assert result.stderr.startswith(b"error: --name must be one of m1, m2, m3")

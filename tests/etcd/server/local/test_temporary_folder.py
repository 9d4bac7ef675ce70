"""A temporary folder: its process is killed, a second one comes, or it belongs to another user."""

import os
import subprocess
import sys
import tempfile

import pytest

from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder

HOLD_FOLDER_SCRIPT = """
from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder
lent = TemporaryFolder()
(lent.path / "S1").mkdir()
print(lent.path, flush=True)
input()
lent.release_and_remove()
"""


@pytest.fixture(autouse=True)
def temp_root(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    return tmp_path


@pytest.fixture
def other_process(temp_root):
    """Another process that has a folder."""
    process = subprocess.Popen(
        [sys.executable, "-c", HOLD_FOLDER_SCRIPT],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        env={**os.environ, "TMPDIR": str(temp_root)},
    )
    process.folder = temp_root / process.stdout.readline().strip()
    yield process
    process.kill()
    process.communicate()


def test_released_folder_is_removed(temp_root):
    folder = TemporaryFolder()
    (folder.path / "S1").mkdir()
    folder.release_and_remove()
    assert list(temp_root.iterdir()) == []


def test_the_folder_of_a_killed_process_is_removed_by_the_next_process(other_process):
    other_process.kill()
    other_process.wait()
    assert other_process.folder.exists()
    TemporaryFolder().release_and_remove()
    assert not other_process.folder.exists()


def test_folder_of_a_running_process_is_kept(other_process):
    mine = TemporaryFolder()
    assert (other_process.folder / "S1").exists()
    other_process.communicate("\n")
    assert not other_process.folder.exists()
    assert mine.path.exists()
    mine.release_and_remove()


def test_lookalike_paths_are_not_removed(temp_root):
    not_locked_yet = temp_root / "learnetcd-live-new"
    not_locked_yet.mkdir()
    elsewhere = temp_root / "elsewhere"
    elsewhere.mkdir()
    (elsewhere / "lock").touch()
    (temp_root / "learnetcd-live-link").symlink_to(elsewhere)
    (temp_root / "learnetcd-live-file").touch()
    before = sorted(temp_root.rglob("*"))
    TemporaryFolder().release_and_remove()
    assert sorted(temp_root.rglob("*")) == before


def test_folder_removed_before_it_is_locked_is_recreated(monkeypatch):
    created = []

    def mkdtemp_removed_once(prefix):
        created.append(mkdtemp(prefix=prefix))
        if len(created) == 1:
            os.rmdir(created[0])
        return created[-1]

    mkdtemp = tempfile.mkdtemp
    monkeypatch.setattr(tempfile, "mkdtemp", mkdtemp_removed_once)
    folder = TemporaryFolder()
    assert str(folder.path) == created[1]
    folder.release_and_remove()

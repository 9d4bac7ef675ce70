"""All that was written is read again; on the disk of this machine as in memory."""

import os
import stat
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.checks.crash_points.disk_model import are_equivalent
from learnetcd.etcd.raft.entry import Entry, HardState
from learnetcd.etcd.storage import storage
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import CorruptDataError, DiskFailedError, FileLockedError
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.record import MAX_DATA
from learnetcd.etcd.storage.scan import scan
from learnetcd.etcd.storage.window import could_share_one_sync, last_window
from tests.etcd.storage.workload import (
    METADATA,
    ROOT,
    SEGMENT_BYTES,
    WorkloadRunner,
    full_workload,
    text_entry,
)
from tests.support import paths


def test_an_entry_that_could_never_be_read_again_is_not_written():
    """From a real etcd, which takes it; and can't start any more."""
    runner = WorkloadRunner(MemoryFiles())
    runner.create()
    before = runner.files.read(f"{ROOT}/member/wal/0000000000000000-0000000000000000.wal")
    runner.storage.write([Entry(1, 1, bytes(MAX_DATA))])
    with pytest.raises(DiskFailedError, match="the leader sent an entry of "):
        runner.storage.sync()
    after = runner.files.read(f"{ROOT}/member/wal/0000000000000000-0000000000000000.wal")
    assert after == before


# --- anything that is written -------------------------------------------------------------------

BATCHES = st.lists(
    st.tuples(
        st.integers(0, 2),  # entries to cut off before
        st.lists(st.binary(max_size=600), max_size=3),
        st.booleans(),  # a newer term?
        st.booleans(),  # commit what is there?
        st.booleans(),  # sync?
    ),
    max_size=12,
)


@given(BATCHES)
@settings(max_examples=60)
def test_written_batches_are_read_back(batches):
    runner = WorkloadRunner(MemoryFiles())
    runner.create()
    state, length = HardState(), 0
    for cut, payloads, newer, commits, syncs in batches:
        first = max(length + 1 - cut, state.commit_index + 1)
        term = state.term + (newer or first <= length or not state.term)
        entries = [Entry(index, term, data) for index, data in enumerate(payloads, first)]
        length = entries[-1].index if entries else length
        state = HardState(term, 0, length if commits else state.commit_index)
        runner.write(*entries, state=state)
        if syncs:
            runner.sync()
    runner.sync()
    runner.storage.close()
    opened, stored = storage.open_storage(runner.files, ROOT, SEGMENT_BYTES)
    assert are_equivalent(stored, runner.model.last.stored())
    assert opened.metadata == METADATA


@given(st.text("1235", max_size=8), st.data())
def test_any_subsequence_of_a_sync_window_is_a_valid_window(digits, data):
    """So holes can be anywhere in it."""
    kinds = [int(digit) for digit in digits]
    if could_share_one_sync(kinds):
        left = [kind for kind in kinds if data.draw(st.booleans())]
        assert could_share_one_sync(left)


@given(st.text("1235", max_size=12))
def test_last_window_is_the_longest_valid_suffix(digits):
    kinds = [int(digit) for digit in digits]
    size = last_window(kinds)
    assert could_share_one_sync(kinds[len(kinds) - size :])
    assert size == len(kinds) or not could_share_one_sync(kinds[len(kinds) - size - 1 :])


def test_entry_after_a_hard_state_that_follows_entries_starts_a_new_window():
    assert could_share_one_sync([3, 3, 2, 2, 3])
    assert not could_share_one_sync([2, 3, 2])
    assert not could_share_one_sync([5, 3])
    assert not could_share_one_sync([1])


# --- a real disk --------------------------------------------------------------------------------


@pytest.fixture
def member_dir(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return tmp_path / ROOT / "member"


def content(files):
    member = f"{ROOT}/member"
    return {
        f"{folder}/{name}": files.read(f"{member}/{folder}/{name}")
        for folder in ("wal", "snap")
        for name in files.names(f"{member}/{folder}")
    }


def test_real_and_in_memory_files_end_up_identical(member_dir):
    real, memory = WorkloadRunner(RealFiles()), WorkloadRunner(MemoryFiles())
    for runner in (real, memory):
        full_workload(runner)
        runner.storage.close()
    assert content(RealFiles()) == content(memory.files)
    opened, stored = storage.open_storage(RealFiles(), ROOT, SEGMENT_BYTES)
    opened.close()
    assert are_equivalent(stored, real.model.last.stored())


def test_a_torn_record_on_a_real_disk_is_repaired_and_kept_aside(member_dir):
    runner = WorkloadRunner(RealFiles(), 64_000)
    runner.create()
    runner.write(text_entry(1, 1), state=HardState(1, 0, 1))
    runner.sync()
    end = scan(RealFiles(), Directory(ROOT)).end
    runner.write(text_entry(2, 1, 3000))
    runner.sync()
    runner.storage.close()
    (path,) = (member_dir / "wal").iterdir()
    data = path.read_bytes()
    path.write_bytes(data[: end + 1000])
    opened, stored = storage.open_storage(RealFiles(), ROOT, 64_000)
    assert stored.entries == (text_entry(1, 1),)
    assert path.with_name(f"{path.name}.broken").read_bytes() == data[: end + 1000]
    assert path.read_bytes() == data[:end] + bytes(1000)
    opened.close()


def test_only_the_owner_can_read_a_members_files(member_dir):
    runner = WorkloadRunner(RealFiles())
    full_workload(runner)
    runner.storage.close()
    assert mode(member_dir) == mode(member_dir / "wal") == mode(member_dir / "snap") == "drwx------"
    assert {mode(path) for path in (member_dir / "wal").iterdir()} == {"-rw-------"}
    assert list(member_dir.glob("snap/*.snap"))
    assert {mode(path) for path in (member_dir / "snap").iterdir()} == {"-rw-------"}


def mode(path: Path):
    return stat.filemode(path.stat().st_mode)


def test_a_directory_in_use_is_rejected(member_dir):
    runner = WorkloadRunner(RealFiles())
    runner.create()
    with pytest.raises(FileLockedError, match="is in use"):
        storage.open_storage(RealFiles(), ROOT)
    runner.storage.close()
    opened, _ = storage.open_storage(RealFiles(), ROOT, SEGMENT_BYTES)
    opened.close()


@pytest.mark.outside
def test_a_directory_in_use_by_another_process_is_rejected(member_dir):
    """As long as it has either of the two files that etcd locks, in etcd's way."""
    runner = WorkloadRunner(RealFiles())
    runner.create()
    runner.storage.close()
    (wal,) = (member_dir / "wal").iterdir()
    for path, lock in ((wal, "lock"), (member_dir / "snap" / "db", "flock")):
        with (
            held_by_another_process(path, lock),
            pytest.raises(FileLockedError, match=str(path.name)),
        ):
            storage.open_storage(RealFiles(), ROOT, SEGMENT_BYTES)
    opened, _ = storage.open_storage(RealFiles(), ROOT, SEGMENT_BYTES)
    opened.close()


@contextmanager
def held_by_another_process(path, lock):
    code = (
        "import sys\n"
        "from learnetcd.etcd.storage.real_files import RealFiles\n"
        f"RealFiles().open({str(path)!r}).{lock}()\n"
        "print('locked', flush=True)\n"
        "sys.stdin.read()\n"
    )
    pipe = subprocess.PIPE
    command = [sys.executable, "-c", code]
    environment = {**os.environ, "PYTHONPATH": str(paths.ROOT)}
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, env=environment) as process:
        assert process.stdout.readline() == b"locked\n"
        yield
        process.stdin.close()


@pytest.mark.outside
def test_a_data_directory_that_is_being_made_is_rejected(member_dir):
    """Another process holds its `db`, and has no log yet."""
    (member_dir / "snap").mkdir(parents=True)
    (member_dir / "snap" / "db").touch()
    with (
        held_by_another_process(member_dir / "snap" / "db", "flock"),
        pytest.raises(FileLockedError),
    ):
        storage.create(RealFiles(), ROOT, METADATA)


def test_the_log_may_lie_in_another_folder(member_dir, tmp_path):
    fast = tmp_path / "a" / "b" / "fast"
    opened = storage.create(RealFiles(), ROOT, METADATA, SEGMENT_BYTES, wal_dir=str(fast))
    opened.write([text_entry(1, 1, 3000)], HardState(1, 0, 1))
    opened.sync()
    opened.close()
    assert {mode(folder) for folder in (fast, fast.parent, member_dir)} == {"drwx------"}
    assert [path.name for path in sorted(fast.iterdir())] == [
        "0000000000000000-0000000000000000.wal",
        "0000000000000001-0000000000000002.wal",
    ]
    assert [path.name for path in member_dir.iterdir()] == ["snap"]
    reopened, stored = storage.open_storage(RealFiles(), ROOT, SEGMENT_BYTES, wal_dir=f"{fast}/")
    reopened.close()
    assert stored.entries == (text_entry(1, 1, 3000),)


def test_a_rejected_directory_is_not_left_locked(member_dir):
    runner = WorkloadRunner(RealFiles())
    runner.create()
    runner.storage.close()
    (path,) = (member_dir / "wal").iterdir()
    path.write_bytes(b"?" + path.read_bytes()[1:])
    for _ in range(2):
        with pytest.raises(CorruptDataError):
            storage.open_storage(RealFiles(), ROOT)


def test_a_file_of_the_log_has_its_full_length_from_the_start(member_dir):
    storage.create(RealFiles(), ROOT, METADATA).close()
    (path,) = (member_dir / "wal").iterdir()
    assert path.name == "0000000000000000-0000000000000000.wal"
    assert path.stat().st_size == 64_000_000


def test_purge_limit_of_zero_deletes_nothing(member_dir):
    runner = WorkloadRunner(RealFiles())
    runner.create()
    for index in range(1, 8):
        runner.write(text_entry(index, 1, 2000), state=HardState(1, 0, index))
        runner.sync()
        runner.save(index, 1)
    before = sorted(member_dir.rglob("*"))
    runner.purge(0, 0)
    assert sorted(member_dir.rglob("*")) == before
    runner.purge(3, 2)
    assert len(list((member_dir / "wal").glob("*.wal"))) == 3
    assert len(list((member_dir / "snap").glob("*.snap"))) == 2
    runner.storage.close()


def test_wal_file_names_hold_sequence_number_and_first_index(member_dir):
    runner = WorkloadRunner(RealFiles())
    runner.create()
    runner.write(text_entry(1, 1, 1500), text_entry(2, 1, 1500), state=HardState(1, 0, 2))
    runner.sync()
    runner.storage.close()
    assert sorted(path.name for path in (member_dir / "wal").iterdir()) == [
        "0000000000000000-0000000000000000.wal",
        "0000000000000001-0000000000000003.wal",
    ]

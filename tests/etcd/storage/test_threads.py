"""What may run beside what: writing while a sync is under way, snapshots and purges beside both."""

from threading import Event, Thread

import pytest

from learnetcd.etcd.raft.entry import HardState
from learnetcd.etcd.storage import storage
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.real_files import RealFile, RealFiles
from learnetcd.etcd.storage.recovery import recover
from tests.etcd.storage.workload import METADATA, SEGMENT_BYTES, snapshot_at, text_entry
from tests.support.waiting import TIMEOUT_S, wait_until


@pytest.fixture
def root(tmp_path):
    return str(tmp_path / "data")


class Worker(Thread):
    """A thread whose failure is the test's."""

    def __init__(self, work):
        super().__init__(daemon=True)
        self.work = work
        self.failure = None
        self.start()

    def run(self):
        try:
            self.work()
        except BaseException as error:
            self.failure = error

    def join_or_raise(self):
        self.join(TIMEOUT_S)
        assert not self.is_alive(), "it has not come to an end"
        if self.failure is not None:
            raise self.failure


def stored_indexes(root):
    return [entry.index for entry in recover(RealFiles(), Directory(root)).stored.entries]


def test_write_during_a_sync_waits_for_the_next_sync(root, monkeypatch):
    opened = storage.create(RealFiles(), root, METADATA)
    is_busy, may_continue = Event(), Event()
    sync = RealFile.sync

    def slow_sync(file):
        is_busy.set()
        assert may_continue.wait(TIMEOUT_S)
        sync(file)

    monkeypatch.setattr(RealFile, "sync", slow_sync)
    opened.write([text_entry(1, 1)], HardState(1, 0, 0))
    worker = Worker(opened.sync)
    assert is_busy.wait(TIMEOUT_S)
    opened.write([text_entry(2, 1)], HardState(1, 0, 1))
    opened.write([text_entry(3, 1)], HardState(1, 0, 2))
    may_continue.set()
    worker.join_or_raise()
    assert stored_indexes(root) == [1]
    opened.sync()
    opened.close()
    assert stored_indexes(root) == [1, 2, 3]


def test_concurrent_syncs_raise(root, monkeypatch):
    opened = storage.create(RealFiles(), root, METADATA)
    monkeypatch.setattr(RealFile, "sync", lambda file: opened.sync())
    opened.write([text_entry(1, 1)])
    with pytest.raises(AssertionError, match="before the previous one finished"):
        opened.sync()
    opened.close()


def test_concurrent_writes_syncs_snapshots_and_purges_lose_nothing(root):
    """Entries by one thread, syncs by another, snapshots by a third, purges by a fourth."""
    last = 600
    opened = storage.create(RealFiles(), root, METADATA, SEGMENT_BYTES)
    written = acknowledged = committed = 0
    stop = Event()

    def sync_loop():
        nonlocal acknowledged
        while acknowledged < last and not stop.is_set():
            covered = written
            opened.sync()
            acknowledged = covered

    def snapshot_loop():
        saved = 0
        while not stop.is_set():
            if committed > saved:  # like a member, only once the commit index has been written
                saved = committed
                opened.save_snapshot(snapshot_at(saved, 1))

    def purge_loop():
        while not stop.is_set():
            opened.purge(3, 2)

    syncer = Worker(sync_loop)
    others = [Worker(snapshot_loop), Worker(purge_loop)]
    try:
        for index in range(1, last + 1):
            commit_index = acknowledged
            opened.write([text_entry(index, 1, 100)], HardState(1, 0, commit_index))
            written, committed = index, commit_index
            wait_until(lambda index=index: index - acknowledged <= 30 or not syncer.is_alive())
        syncer.join_or_raise()
    finally:
        stop.set()
    for worker in others:
        worker.join_or_raise()
    opened.write([], HardState(1, 0, last))
    opened.sync()
    assert opened.wal.segment.sequence > 3
    opened.close()
    reopened, stored = storage.open_storage(RealFiles(), root, SEGMENT_BYTES)
    reopened.close()
    assert stored.hard_state.commit_index == last
    assert stored.snapshot.index > 0
    assert stored.entries == tuple(
        text_entry(index, 1, 100) for index in range(stored.snapshot.index + 1, last + 1)
    )

"""The power fails at every call: the file holds the last commit, or the one under way."""

import random
from contextlib import suppress

import pytest

from learnetcd.etcd.storage.bolt.database import Database
from learnetcd.etcd.storage.bolt.free_pages import find_free_pages
from learnetcd.etcd.storage.errors import DiskFailedError
from learnetcd.etcd.storage.memory_files import Fault, MemoryFiles
from tests.etcd.storage.bolt.files import contents
from tests.etcd.storage.bolt.test_commits import apply, random_changes

COMMITS = 8


class BoltWorkload:
    """A database in use, and what it may hold after a power cut."""

    def __init__(self, seed):
        self.rng = random.Random(seed)
        self.files = MemoryFiles()
        self.files.make_folder("snap", 0o700)
        self.files.sync_folder("")
        self.committed, self.pending = {}, {}

    def run(self, commits=COMMITS):
        database = Database(self.files, "snap/db")
        for number in range(commits):
            changes = list(random_changes(self.rng, 0.4, keys=30))
            apply(self.pending, changes)
            database.commit(changes)
            if number == commits // 2:
                database.defragment()
            self.committed = {name: dict(pairs) for name, pairs in self.pending.items()}
        database.close()

    def check(self, surviving):
        """Open what is there, and go on with it."""
        database = Database(surviving, "snap/db")
        with database.read() as reader:
            find_free_pages(reader)
            recovered = contents(reader)
        assert recovered in (self.committed, self.pending)
        more = [(b"a", b"more", b"1"), *random_changes(random.Random(1), 0.4, keys=30)]
        database.commit(more)
        apply(recovered, more)
        assert (
            contents(Database(surviving.after_power_cut(lambda: False), "snap/db").read())
            == recovered
        )


@pytest.mark.parametrize("seed", range(2))
def test_power_cut_leaves_the_previous_or_the_pending_commit(seed):
    workload, rng = BoltWorkload(seed), random.Random(seed)

    def crash(description):
        for keeps in (lambda: False, lambda: True, lambda: rng.random() < 0.5):
            workload.check(workload.files.after_power_cut(keeps))

    workload.files.before_call = crash
    workload.run()
    assert len(workload.files.calls) > 5 * COMMITS


@pytest.mark.parametrize("seed", [0, 2])
def test_restart_after_a_failed_sync_survives_another_power_cut(seed):
    """The next process also reads bytes that never reached the disk."""
    fault_free = BoltWorkload(seed)
    fault_free.run(3)
    syncs = [
        number for number, call in enumerate(fault_free.files.calls) if call.startswith("sync")
    ]
    for number in syncs[1:]:
        workload = BoltWorkload(seed)
        workload.files.faults = {number: Fault.FAILS}
        with suppress(OSError, DiskFailedError):
            workload.run(3)
        files = workload.files.kill_process()
        recovered = contents(Database(files, "snap/db").read())
        assert recovered in (workload.committed, workload.pending)
        run_after_restart(files.kill_process(), recovered, workload.committed)


def run_after_restart(files, recovered, acknowledged):
    """Two more commits, and a power cut at each call."""
    workload = BoltWorkload(8)
    workload.files, workload.committed = files, recovered
    workload.pending = {name: dict(pairs) for name, pairs in recovered.items()}

    def crash(description):
        for keeps in (lambda: False, lambda: True):
            surviving = files.after_power_cut(keeps)
            # The first process may have got less to the disk than was read.
            if workload.committed is recovered:
                with Database(surviving, "snap/db").read() as reader:
                    assert contents(reader) in (acknowledged, recovered, workload.pending)
            else:
                workload.check(surviving)

    files.before_call = crash
    workload.run(2)

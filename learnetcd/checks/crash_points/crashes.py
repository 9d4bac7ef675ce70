"""Crash points: simulate a power failure before every file system call, and check for data loss.

    point   the call that was never made            unsynced data that survived
      812   write wal/0...3-0...1f.wal               nothing
      813       "                                    everything
      814       "                                    each sector with probability 30%, and a
                                                     prefix of the directory changes

At each point, a new member starts from what the disk would contain. It must start successfully,
recover one of the states that `disk_model` allows, and remain usable: after another entry and
another power failure, everything must still be there. The power may also fail during recovery.

A disk can also fill up or fail, and a process can be killed while its machine keeps running. Each
workload is therefore repeated up to a call that fails. After a failure, the storage must reject all
further calls. Every acknowledged record must survive a power failure, and must also be visible to
the next process on the same machine, which can see data that never reached the disk.

A crash alone must never make a file unreadable, and etcd must be able to use `db`. Applying the
missing committed entries to the v3 store in `db` must give the same result as applying the whole
log, which detects both lost and duplicated writes.

The workload's seed determines everything, so a seed and a point number reproduce any bug.

Source: Zheng and others, Torturing Databases for Fun and Profit (OSDI 2014); Pillai and others, All
File Systems Are Not Created Equal (OSDI 2014), for what a disk may keep.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from learnetcd.checks.crash_points.disk_model import EMPTY_SNAPSHOT, are_equivalent
from learnetcd.checks.crash_points.disk_workloads import METADATA, ROOT, Workload
from learnetcd.checks.random_runs.swarm_plans import RandomStream
from learnetcd.errors import UserError
from learnetcd.etcd.raft.entry import Entry, HardState, StoredState
from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.errors import DiskFailedError
from learnetcd.etcd.storage.memory_files import (
    Fault,
    MemoryFiles,
    PowerFailureError,
    SurvivalChoice,
)
from learnetcd.etcd.storage.recovery import is_new, recover
from learnetcd.etcd.storage.storage import Storage, create, open_storage
from learnetcd.etcd.storage.v3_recovery import apply
from learnetcd.etcd.store_v3.mvcc import Mvcc

CRASH_STREAM = 904
"""The random number stream for crashes."""

SURVIVAL_PERCENTAGES = (10, 30, 50, 70, 90, 97)
"""The percentages of unsynced sectors that may survive."""

RANDOM_OUTCOMES = 3
"""The number of random subsets tried at each call, in addition to keeping all or nothing."""

REPEATS = 20
"""How many times a workload is repeated with a failing call."""


@dataclass(frozen=True, slots=True)
class DataLoss:
    """A crash that lost or corrupted data."""

    seed: int
    point: int
    call: str
    """The call that the crash prevented."""
    sentence: str


class DataLossError(Exception):
    """Raised when a check finds a loss. The message describes it."""


@dataclass(slots=True)
class CrashTester:
    """All crashes of one workload."""

    seed: int
    points: int = 0
    """How many crashes were tried."""
    call: str = ""
    """The call at which the most recent crash occurred."""
    loss: DataLoss | None = None

    def try_all_crashes(self) -> None:
        """Try every crash, stopping at the first loss."""
        rng = RandomStream(self.seed, CRASH_STREAM)
        workload = Workload(self.seed)
        workload.on_call = lambda call: self._crash(workload, call, rng)
        try:
            workload.run()
            for _ in range(REPEATS):
                number = rng.below(len(workload.files.calls))
                fault = rng.pick(list(Fault))
                self.call = f"{workload.files.calls[number]} ({fault.value})"
                self._run_with_fault(number, fault, rng)
        except DataLossError as loss:
            self.loss = DataLoss(self.seed, self.points, self.call, str(loss))
        except (UserError, AssertionError) as error:
            sentence = f"{type(error).__name__}: {error}"
            self.loss = DataLoss(self.seed, self.points, self.call, sentence)

    # --- a power cut -----------------------------------------------------------------------------

    def _crash(self, workload: Workload, call: str, rng: RandomStream) -> None:
        """Simulate a power failure at this point, with several possible outcomes."""
        self.call = call
        outcomes: list[SurvivalChoice] = [_keep_nothing, _keep_everything]
        outcomes += [_random_survival_policy(rng) for _ in range(RANDOM_OUTCOMES)]
        for keeps in outcomes:
            self.points += 1
            self._check_recovery(workload, workload.files.after_power_cut(keeps), rng)

    def _check_recovery(
        self, workload: Workload, surviving: MemoryFiles, rng: RandomStream
    ) -> None:
        """Check recovery from the surviving data, including a second crash during recovery."""
        # Recovery changes the files, so a second attempt needs a copy from before the first.
        copy = surviving.after_power_cut(_keep_everything) if rng.one_in(10) else None
        calls = _restart_and_verify(workload, surviving)
        if copy is not None and calls:
            self.points += 1
            copy.faults = {rng.below(calls): Fault.POWER}
            with suppress(PowerFailureError):
                _open_after_crash(workload, copy)
            _restart_and_verify(workload, copy.after_power_cut(_random_survival_policy(rng)))

    # --- a failing call --------------------------------------------------------------------------

    def _run_with_fault(self, number: int, fault: Fault, rng: RandomStream) -> None:
        """Repeat the workload, with one failing call that ends the process."""
        self.points += 1
        workload = Workload(self.seed)
        workload.files.faults = {number: fault}
        try:
            workload.run()
        except PowerFailureError:
            pass
        except DiskFailedError:
            if workload.storage is not None:
                _check_rejects_all_calls(workload)
        is_power_cut = rng.one_in(2)
        files = workload.files
        surviving = files.after_power_cut(_random_survival_policy(rng)) if is_power_cut else files
        _restart_and_verify(workload, surviving.kill_process())


def _keep_nothing() -> bool:
    return False


def _keep_everything() -> bool:
    return True


def _random_survival_policy(rng: RandomStream) -> SurvivalChoice:
    percentage = rng.pick(SURVIVAL_PERCENTAGES)
    return lambda: rng.below(100) < percentage


def _open_after_crash(workload: Workload, surviving: MemoryFiles) -> tuple[Storage, StoredState]:
    """Open the data directory after a crash, creating it if it did not exist yet."""
    if not is_new(surviving, Directory(ROOT)):
        return open_storage(surviving, ROOT, workload.segment_bytes)
    if workload.is_created:
        raise DataLossError("all data was lost")
    return create(surviving, ROOT, METADATA, workload.segment_bytes), StoredState(EMPTY_SNAPSHOT)


def _restart_and_verify(workload: Workload, surviving: MemoryFiles) -> int:
    """Open, verify and append an entry. Return the number of calls that opening took."""
    before = len(surviving.calls)
    surviving.before_call = lambda call: None  # recovery must not call back into the workload
    as_crashed = surviving.after_power_cut(_keep_everything)
    opened, stored = _open_after_crash(workload, surviving)
    calls = len(surviving.calls) - before
    if not workload.model.allows(stored):
        allowed = workload.model.states[workload.model.acknowledged].stored()
        raise DataLossError(
            f"found {_describe_contents(stored)}, but {_describe_contents(allowed)} was "
            "acknowledged"
        )
    _verify_v3_store(workload, stored)
    db_index = _database_index(as_crashed, stored.snapshot.index)
    if db_index < stored.snapshot.index:
        raise DataLossError(
            f"etcd expects `db` to be at index {stored.snapshot.index}, not {db_index}"
        )
    _verify_next_write(workload, surviving, opened, stored)
    return calls


def _database_index(files: MemoryFiles, snapshot_index: int) -> int:
    """The consistent index of the database that etcd would use with this snapshot."""
    directory = Directory(ROOT)
    paths = filter(files.exists, (directory.db, directory.received_db(snapshot_index)))
    return max((backend.consistent_index_of(files.read(path)) or 0 for path in paths), default=0)


def _verify_next_write(
    workload: Workload, files: MemoryFiles, storage: Storage, stored: StoredState
) -> None:
    """Check that an entry appended after recovery survives another power failure."""
    index = stored.snapshot.index + len(stored.entries) + 1
    term = max([stored.hard_state.term, *(entry.term for entry in stored.entries)]) + 1
    new_entry = Entry(index, term, b"more")
    state = HardState(term, 1, stored.hard_state.commit_index)
    storage.write([new_entry], state)
    storage.sync()
    storage.close()
    later = files.after_power_cut(_keep_nothing)
    found = recover(later, Directory(ROOT), workload.segment_bytes).stored
    expected = StoredState(stored.snapshot, state, (*stored.entries, new_entry))
    if not are_equivalent(found, expected):
        raise DataLossError(
            f"writes after the crash were lost: found {_describe_contents(found)}, expected "
            f"{_describe_contents(expected)}"
        )


def _verify_v3_store(workload: Workload, stored: StoredState) -> None:
    """Apply the entries missing from the v3 store, as a member would, and verify it."""
    store = stored.snapshot.v3 or Mvcc()
    assert isinstance(store, Mvcc), "this is the v3 store"
    index = max(store.consistent_index, stored.hard_state.commit_index)
    if index and index not in workload.entries:
        raise DataLossError(
            f"the v3 store claims to include entry {index}, which was never written"
        )
    store = store.fork()
    apply(store, [entry for entry in stored.entries if entry.index <= index])
    expected = workload.v3_store_at(index)
    if store.keys.digest() != expected.keys.digest():
        raise DataLossError(
            f"after entry {index}, the v3 store should be at revision {expected.revision}, but it "
            f"is at {store.revision} or has different keys"
        )


def _check_rejects_all_calls(workload: Workload) -> None:
    """Check that the storage rejects every call after a failure."""
    storage = workload.storage
    calls = len(workload.files.calls)
    assert storage is not None, "it was opened"
    operations: tuple[Callable[[], None], ...] = (
        lambda: storage.write([Entry(1, 1)]),
        storage.sync,
    )
    for operation in operations:
        try:
            operation()
        except DiskFailedError:
            continue
        raise DataLossError("the storage accepted a write after it had failed")
    if len(workload.files.calls) != calls:
        raise DataLossError(
            f"the storage made these calls after it had failed: {workload.files.calls[calls:]}"
        )


def _describe_contents(stored: StoredState) -> str:
    last = stored.entries[-1] if stored.entries else "no entries"
    return f"snapshot {stored.snapshot.index}, then up to {last}, {stored.hard_state}"

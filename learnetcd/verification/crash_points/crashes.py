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

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass

from learnetcd.core.mvcc.mvcc import Mvcc
from learnetcd.core.raft.entry import Entry, HardState, Stored
from learnetcd.errors import UserError
from learnetcd.etcd.disk import backend
from learnetcd.etcd.disk.directory import Directory
from learnetcd.etcd.disk.errors import DiskFailed
from learnetcd.etcd.disk.memory_files import Fault, Keeps, MemoryFiles, PowerFailed
from learnetcd.etcd.disk.recovery import is_new, recover
from learnetcd.etcd.disk.storage import Storage, create, open_storage
from learnetcd.etcd.disk.v3_recovery import apply
from learnetcd.verification.crash_points.disk_model import NOTHING, is_same
from learnetcd.verification.crash_points.disk_workloads import ME, ROOT, Workload
from learnetcd.verification.random_runs.swarm_plans import Chance

CRASHING = 904
"""The random number stream for crashes."""

SHARES = (10, 30, 50, 70, 90, 97)
"""The percentages of unsynced sectors that may survive."""

WAYS_BY_CHANCE = 3
"""The number of random subsets tried at each call, in addition to keeping all or nothing."""

REPEATS = 20
"""How many times a workload is repeated with a failing call."""


@dataclass(frozen=True, slots=True)
class Loss:
    """A crash that lost or corrupted data."""

    seed: int
    point: int
    call: str
    """The call that the crash prevented."""
    sentence: str


class Lost(Exception):
    """Raised when a check finds a loss. The message describes it."""


@dataclass(slots=True)
class Crashes:
    """All crashes of one workload."""

    seed: int
    points: int = 0
    """How many crashes were tried."""
    call: str = ""
    """The call at which the most recent crash occurred."""
    loss: Loss | None = None

    def try_all(self) -> None:
        """Try every crash, stopping at the first loss."""
        chance = Chance(self.seed, CRASHING)
        workload = Workload(self.seed)
        workload.on_call = lambda words: self._crash(workload, words, chance)
        try:
            workload.go()
            for _ in range(REPEATS):
                number = chance.below(len(workload.files.calls))
                fault = chance.pick(list(Fault))
                self.call = f"{workload.files.calls[number]} ({fault.value})"
                self._end(number, fault, chance)
        except Lost as lost:
            self.loss = Loss(self.seed, self.points, self.call, str(lost))
        except (UserError, AssertionError) as error:
            sentence = f"{type(error).__name__}: {error}"
            self.loss = Loss(self.seed, self.points, self.call, sentence)

    # --- a power cut -----------------------------------------------------------------------------

    def _crash(self, workload: Workload, call: str, chance: Chance) -> None:
        """Simulate a power failure at this point, with several possible outcomes."""
        self.call = call
        ways: list[Keeps] = [lambda: False, lambda: True]
        ways += [_by_chance(chance) for _ in range(WAYS_BY_CHANCE)]
        for keeps in ways:
            self.points += 1
            self._judge(workload, workload.files.after_power_cut(keeps), chance)

    def _judge(self, workload: Workload, left: MemoryFiles, chance: Chance) -> None:
        """Check recovery from the surviving data, including a second crash during recovery."""
        image = left.after_power_cut(lambda: True) if chance.one_in(10) else None
        calls = _start(workload, left)
        if image is not None and calls:
            self.points += 1
            image.faults = {chance.below(calls): Fault.POWER}
            with suppress(PowerFailed):
                _opened(workload, image)
            _start(workload, image.after_power_cut(_by_chance(chance)))

    # --- an end at one call ----------------------------------------------------------------------

    def _end(self, number: int, fault: Fault, chance: Chance) -> None:
        """Repeat the workload, with one failing call that ends the process."""
        self.points += 1
        workload = Workload(self.seed)
        workload.files.faults = {number: fault}
        try:
            workload.go()
        except PowerFailed:
            pass
        except DiskFailed:
            if workload.storage is not None:
                _refuses_everything(workload)
        is_power_cut = chance.one_in(2)
        files = workload.files
        left = files.after_power_cut(_by_chance(chance)) if is_power_cut else files
        _start(workload, left.process_killed())


def _by_chance(chance: Chance) -> Keeps:
    share = chance.pick(SHARES)
    return lambda: chance.below(100) < share


def _opened(workload: Workload, left: MemoryFiles) -> tuple[Storage, Stored]:
    """Open the data directory after a crash, creating it if it did not exist yet."""
    if not is_new(left, Directory(ROOT)):
        return open_storage(left, ROOT, workload.segment_bytes)
    if workload.is_born:
        raise Lost("all data was lost")
    return create(left, ROOT, ME, workload.segment_bytes), Stored(NOTHING)


def _start(workload: Workload, left: MemoryFiles) -> int:
    """Open, verify and append an entry. Return the number of calls that opening took."""
    before, left.before_call = len(left.calls), lambda words: None
    path = Directory(ROOT).db
    db = left.read(path) if left.exists(path) else b""
    opened, stored = _opened(workload, left)
    calls = len(left.calls) - before
    if not workload.model.allows(stored):
        allowed = workload.model.moments[workload.model.acknowledged].stored()
        raise Lost(f"found {_contents(stored)}, but {_contents(allowed)} was acknowledged")
    _compare_v3(workload, stored)
    reached = backend.index_of(db)
    if stored.snapshot.index and (reached is None or reached < stored.snapshot.index):
        raise Lost(f"etcd expects `db` to be at index {stored.snapshot.index}, not {reached}")
    index = stored.snapshot.index + len(stored.entries) + 1
    term = max([stored.hard_state.term, *(entry.term for entry in stored.entries)]) + 1
    more, state = Entry(index, term, b"more"), HardState(term, 1, stored.hard_state.commit_index)
    opened.write([more], state)
    opened.sync()
    opened.close()
    later = left.after_power_cut(lambda: False)
    found = recover(later, Directory(ROOT), workload.segment_bytes).stored
    meant = Stored(stored.snapshot, state, (*stored.entries, more))
    if not is_same(found, meant):
        raise Lost(
            f"writes after the crash were lost: found {_contents(found)}, expected "
            f"{_contents(meant)}"
        )
    return calls


def _compare_v3(workload: Workload, stored: Stored) -> None:
    """Apply the entries missing from the v3 store, as a member would, and verify it."""
    found = stored.snapshot.v3 or Mvcc()
    assert isinstance(found, Mvcc), "this is the v3 store"
    index = max(found.consistent_index, stored.hard_state.commit_index)
    if index and index not in workload.entries:
        raise Lost(f"the v3 store claims to include entry {index}, which was never written")
    found = found.fork()
    apply(found, [entry for entry in stored.entries if entry.index <= index])
    meant = workload.v3_at(index)
    if found.keys.digest() != meant.keys.digest():
        raise Lost(
            f"after entry {index}, the v3 store should be at revision {meant.revision}, but it is "
            f"at {found.revision} or has different keys"
        )


def _refuses_everything(workload: Workload) -> None:
    """Check that the storage rejects every call after a failure."""
    storage, calls = workload.storage, len(workload.files.calls)
    assert storage is not None, "it was opened"
    asked: tuple[Callable[[], None], ...] = (
        lambda: storage.write([Entry(1, 1)]),
        storage.sync,
    )
    for ask in asked:
        try:
            ask()
        except DiskFailed:
            continue
        raise Lost("the storage accepted a write after it had failed")
    if len(workload.files.calls) != calls:
        raise Lost(
            f"the storage made these calls after it had failed: {workload.files.calls[calls:]}"
        )


def _contents(stored: Stored) -> str:
    last = stored.entries[-1] if stored.entries else "no entries"
    return f"snapshot {stored.snapshot.index}, then up to {last}, {stored.hard_state}"

"""Crash points: the power fails before every file-system call of a workload; nothing may be lost.

    point   the call that was not made any more     what the disk kept of the unsynced
      812   write wal/0...3-0...1f.wal               nothing
      813       "                                    everything
      814       "                                    every sector with a chance of 30 %, of names
                                                     the first so many changes

At each point a new member starts from the content that the disk would have. It must start, find one
of the moments that `disk_model` allows, and be able to go on: after one more entry and one more
power cut, all is still there. The power may also fail during a start that repairs something.

A disk may also be full or fail, and a process may be killed while its machine goes on. So each
workload runs again, up to one call that goes wrong. After a failure the storage must refuse
everything. All acknowledged records must be there after a power cut, and for the next process on
the same machine, which also sees bytes that never reached the disk.

A crash alone must not make any file unreadable, and etcd must be able to use `db`. The v3 store in
it, with the committed entries that it lacks, must be the one that all entries make: a write that is
lost or done twice gives another.

Everything follows from the seed of the workload: a seed and the number of a point are a bug report.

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
"""The stream of random numbers for crashes."""

SHARES = (10, 30, 50, 70, 90, 97)
"""Per cent of the unsynced sectors that a disk may have kept."""

WAYS_BY_CHANCE = 3
"""At each call, the disk keeps all, nothing, or one of so many random parts."""

REPEATS = 20
"""So often a workload runs again, up to a call that goes wrong."""


@dataclass(frozen=True, slots=True)
class Loss:
    """A crash after which something is wrong."""

    seed: int
    point: int
    call: str
    """The call that was not carried out any more."""
    sentence: str


class Lost(Exception):
    """A loss, as an exception: its text says what is wrong."""


@dataclass(slots=True)
class Crashes:
    """All crashes of one workload."""

    seed: int
    points: int = 0
    """How many crashes were tried."""
    call: str = ""
    """The call at which the last one was."""
    loss: Loss | None = None

    def try_all(self) -> None:
        """Try all crashes, up to the first loss."""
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
        """The power fails now, in several ways."""
        self.call = call
        ways: list[Keeps] = [lambda: False, lambda: True]
        ways += [_by_chance(chance) for _ in range(WAYS_BY_CHANCE)]
        for keeps in ways:
            self.points += 1
            self._judge(workload, workload.files.after_power_cut(keeps), chance)

    def _judge(self, workload: Workload, left: MemoryFiles, chance: Chance) -> None:
        """Start from the rest, and from the rest after a crash during that start."""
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
        """Run the workload again; one call goes wrong, and the process ends."""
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
    """Open the directory after a crash; create it, if there was none yet."""
    if not is_new(left, Directory(ROOT)):
        return open_storage(left, ROOT, workload.segment_bytes)
    if workload.is_born:
        raise Lost("everything is gone")
    return create(left, ROOT, ME, workload.segment_bytes), Stored(NOTHING)


def _start(workload: Workload, left: MemoryFiles) -> int:
    """Open it, compare, and write one more entry. Gives the number of calls of the opening."""
    before, left.before_call = len(left.calls), lambda words: None
    path = Directory(ROOT).db
    db = left.read(path) if left.exists(path) else b""
    opened, stored = _opened(workload, left)
    calls = len(left.calls) - before
    if not workload.model.allows(stored):
        allowed = workload.model.moments[workload.model.acknowledged].stored()
        raise Lost(f"found is {_contents(stored)}; acknowledged was {_contents(allowed)}")
    _compare_v3(workload, stored)
    reached = backend.index_of(db)
    if stored.snapshot.index and (reached is None or reached < stored.snapshot.index):
        raise Lost(f"etcd wants a `db` that is at {stored.snapshot.index}, and not at {reached}")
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
            f"what came after the crash is gone: {_contents(found)} and not {_contents(meant)}"
        )
    return calls


def _compare_v3(workload: Workload, stored: Stored) -> None:
    """Apply what the v3 store lacks, as the member will do, and compare it."""
    found = stored.snapshot.v3 or Mvcc()
    assert isinstance(found, Mvcc), "this is the v3 store"
    index = max(found.consistent_index, stored.hard_state.commit_index)
    if index and index not in workload.entries:
        raise Lost(f"the v3 store should have entry {index}, which was never written")
    found = found.fork()
    apply(found, [entry for entry in stored.entries if entry.index <= index])
    meant = workload.v3_at(index)
    if found.keys.digest() != meant.keys.digest():
        raise Lost(
            f"the v3 store should be at revision {meant.revision} after entry {index}, and is at "
            f"{found.revision}, or has other keys"
        )


def _refuses_everything(workload: Workload) -> None:
    """After a failure the storage must refuse every call."""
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
        raise Lost("a storage that has failed goes on")
    if len(workload.files.calls) != calls:
        raise Lost(f"a storage that has failed still asks for: {workload.files.calls[calls:]}")


def _contents(stored: Stored) -> str:
    last = stored.entries[-1] if stored.entries else "no entry"
    return f"snapshot {stored.snapshot.index}, then up to {last}, {stored.hard_state}"

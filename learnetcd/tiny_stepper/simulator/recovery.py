"""What is on a disk, according to the member's own code: it is started on a copy, but not run.

This is how a WAL may have any format, and any number of files.
"""

from contextvars import copy_context
from functools import cached_property
from hashlib import sha256
from random import Random

from learnetcd.tiny_stepper.simulator.loading.guard import Guard
from learnetcd.tiny_stepper.simulator.loading.modules import Modules
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.outside.log_handlers import hidden_process
from learnetcd.tiny_stepper.simulator.state import State, log_of
from learnetcd.tiny_stepper.simulator.system.disk import Disk, current_disk


class Recovery:
    """Finds out what one member would recover."""

    def __init__(
        self, name: str, peers: list[str], sources: Sources, modules: Modules, guard: Guard
    ) -> None:
        self._name = name
        self._peers = peers
        self._known = sources.recovered
        self._is_released = sources.own_modules.isdisjoint(["wal", "member"])
        self._is_whole = sources.is_whole
        self._shared = modules
        self._guard = guard
        self._files: dict[str, bytes] = {}
        self._state: State | None = State(name)

    def state(self, disk: Disk) -> State | None:
        """The member as it would start from what is durable, or None if it would fail to."""
        files = disk.durable_files()
        if files != self._files:
            self._files = files
            key = (self._name, *((path, sha256(data).digest()) for path, data in files.items()))
            if key not in self._known:
                self._known[key] = copy_context().run(self._recover, disk.synced())
            self._state = self._known[key]
        return self._state

    @cached_property
    def _modules(self) -> Modules:
        modules = self._shared.fork()
        modules.remember_decoding()  # each fsync adds one record, and all are read again
        return modules

    def _recover(self, disk: Disk) -> State | None:
        current_disk.set(disk)
        guard = self._guard
        total_lines = guard.total_lines
        guard.renew()
        # The released modules keep no state, so they need to be executed only once.
        modules = self._modules if self._is_released else self._modules.fork()
        try:
            with hidden_process(), guard.counting():
                modules.load_for_recovery()
                who = [self._name, [] if self._is_whole else list(self._peers)]
                raft = modules.new_member(self._name, who, _ignore, _ignore, Random(0)).raft
                log = log_of(raft)
                vote = getattr(raft, "voted_for", modules.saved_vote)
                return State(self._name, "down", int(raft.term), str(vote or ""), log, log)
        except BaseException:  # a real restart will report it
            return None
        finally:
            modules.unload()
            # The guard expects a replay to count the same lines, and a replay skips this.
            guard.total_lines = total_lines
            guard.renew()


def _ignore(*_: object) -> None:
    pass

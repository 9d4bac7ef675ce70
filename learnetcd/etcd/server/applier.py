"""The applier: applies committed entries to the store without blocking the event loop.

    committed   5 put    6 put    7 delete 100,000 keys          8 put
    applied     ApplyDue(6)       in a thread, on a fork ...     ApplyDue(8)
                                  ApplyDue(7, prepared)

Usually all committed entries are applied at once. If they need more than `config.step_work`, they
are applied in batches, and the member sends heartbeats in between. A single entry that needs more
is executed in a thread (`etcd.member.api_v3.v3_execution`). Later entries wait for it, as in etcd.

Source: etcd 3.4 etcdserver/server.go, run: entries are applied outside the Raft goroutine.

Read next: `etcd.server.transport.link`.
"""

import time
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.member.api_v3.v3_execution import Execution, execute
from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.member.inputs import ApplyDue
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.store_v3 import work
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest

if TYPE_CHECKING:
    from learnetcd.etcd.server.member_driver import MemberDriver

SLOW_APPLY_S = 0.1
"""A longer apply counts as slow in `/metrics`, as in etcd."""
LARGE_PAYLOAD = 1 << 16
"""The payload size in bytes at which even decoding an entry may be slow."""


class Applier:
    """Applies the committed entries of one member."""

    def __init__(self, driver: MemberDriver) -> None:
        self._driver = driver
        self._through = 0
        """The last entry that may be applied."""
        self._has_more = trio.Event()
        """Set while the `keep_applying` task has work to do."""
        self.is_paced = False
        """False during startup: the member has no duties until it has replayed its log."""

    def apply(self, through: int) -> None:
        """Apply the entries up to an index: one batch now, and the rest later."""
        self._through = through
        if self._has_more.is_set():
            return
        # A stepped member's timer is held, and its simulated copy applies everything in one step.
        is_paced = self.is_paced and not self._driver.gates.due.held
        last = self._end_of_batch() if is_paced else through
        if last < through:
            self._has_more.set()
            if last < self._driver.member.apply_queue.start:
                return  # the batch is empty, because its first entry needs a thread
        self._feed_member(last)

    async def keep_applying(self) -> None:
        """Apply the entries that `apply` deferred, until cancelled."""
        driver = self._driver
        while True:
            await self._has_more.wait()
            while driver.failure is None and driver.member.apply_queue.start <= self._through:
                try:
                    await self._apply_next()
                except Exception as error:
                    driver.fail(error)
                await trio.lowlevel.checkpoint()
            self._has_more = trio.Event()

    async def _apply_next(self) -> None:
        """Apply one batch, or one large entry."""
        member = self._driver.member
        last = self._end_of_batch()
        if last >= member.apply_queue.start:
            self._feed_member(last)
            return
        began = time.perf_counter()
        entry = member.apply_queue[last + 1]
        fork = member.v3.store.fork()
        prepared = await trio.to_thread.run_sync(prepare, fork, entry, abandon_on_cancel=True)
        self._count_slow_apply(began)
        # The member ignores it if a snapshot came meanwhile.
        self._feed_member(entry.index, prepared)

    def _end_of_batch(self) -> int:
        """The index of the last entry that fits into one step."""
        member = self._driver.member
        queue = member.apply_queue
        limit = member.config.step_work
        total = 0
        for index in range(queue.start, self._through + 1):
            total += estimate_work(member.v3.store, queue[index], limit)
            if total > limit:
                return index - 1
        return self._through

    def _feed_member(self, through: int, prepared: Execution | None = None) -> None:
        driver = self._driver
        began = time.perf_counter()
        driver.feed(ApplyDue(driver.now_ms, through, prepared), driver.gates.applied)
        self._count_slow_apply(began)

    def _count_slow_apply(self, began: float) -> None:
        if self.is_paced and time.perf_counter() - began > SLOW_APPLY_S:
            self._driver.meters.slow_applies += 1


def estimate_work(store: Mvcc, entry: Entry, limit: int) -> int:
    """Estimate an entry's work units. Any result above `limit` means "too many"."""
    payload = entry.payload
    if not isinstance(payload, bytes) or not payload:
        return work.OPERATION_COST
    if len(payload) >= LARGE_PAYLOAD:
        return limit + 1
    command = decode_command(payload)
    if not isinstance(command, V3Command):
        return work.OPERATION_COST
    if isinstance(command.request.message, CompactionRequest):
        return limit  # it sweeps one batch
    return work.estimate(store, command.request.message, limit)


def prepare(fork: Mvcc, entry: Entry) -> Execution | None:
    """Execute an entry on a fork of the v3 store; None if it does not change that store."""
    payload = entry.payload
    if not isinstance(payload, bytes) or not payload or entry.index <= fork.consistent_index:
        return None
    command = decode_command(payload)
    return execute(fork, entry.index, command) if isinstance(command, V3Command) else None

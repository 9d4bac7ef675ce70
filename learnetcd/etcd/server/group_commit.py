"""Group commit: all writes made during one fsync share the next one.

    write 5    write 6   write 7   write 8
    sync(5) ....................  | sync(6, 7, 8) ....
                        WalSynced(5)          WalSynced(8)

The more concurrent clients there are, the more writes share each fsync. To guarantee durability, a
write is acknowledged only after a sync that started after the write has completed.

Syncs run in a worker thread, one at a time. A failed sync stops the member and is never retried,
because a retry could report success even though the data has been lost.

Source: etcd 3.4 etcdserver/raft.go (the loop of the raftNode).

Read next: `etcd.server.effect_queue`.
"""

import time
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.etcd.member.inputs import SnapshotSaved, WalSynced

if TYPE_CHECKING:
    from learnetcd.etcd.server.member_driver import MemberDriver

COMMIT_INDEX_SYNC_S = 0.1


async def run_in_thread(work: Callable[[], None]) -> None:
    """Like `trio.to_thread.run_sync`, without its limiter, context and thread name.

    Those cost as much CPU time as the fsync itself. A cancellation waits for `work` to finish.
    """
    await trio.lowlevel.checkpoint_if_cancelled()
    task = trio.lowlevel.current_task()
    token = trio.lowlevel.current_trio_token()
    resume = partial(token.run_sync_soon, trio.lowlevel.reschedule, task)
    trio.lowlevel.start_thread_soon(work, resume)
    await trio.lowlevel.wait_task_rescheduled(lambda _: trio.lowlevel.Abort.FAILED)


class GroupCommit:
    """Schedules the fsyncs of one member's WAL."""

    def __init__(self, driver: MemberDriver, meters: Meters) -> None:
        self._driver = driver
        self._meters = meters
        self._sync_requested = trio.Event()
        self._batch = 0
        """The last batch that needs a sync. The member numbers its batches of writes in order."""
        self._synced_batch = 0
        self._snapshots: list[int] = []
        """Local snapshots whose files are written. They are reported saved after the next sync."""

    def request_sync(self, batch: int) -> None:
        """Request a sync of everything written up to this batch."""
        self._batch = batch
        self._sync_requested.set()

    def request_snapshot_sync(self, index: int) -> None:
        """Request a sync of a local snapshot's WAL marker."""
        self._snapshots.append(index)
        self._sync_requested.set()

    async def keep_syncing(self) -> None:
        """Run syncs one at a time, whenever one has been requested."""
        driver = self._driver
        while True:
            if not self._sync_requested.is_set():  # under load, skip a round of the event loop
                await self._sync_requested.wait()
            self._sync_requested = trio.Event()
            batch = self._batch  # taken first, because the sync may miss later writes
            snapshots, self._snapshots = self._snapshots, []
            began = time.perf_counter()
            try:
                await run_in_thread(driver.storage.sync)
            except Exception as error:
                driver.fail(error)
                return
            if driver.sync_delay_s > 0:
                await trio.sleep(driver.sync_delay_s)
            self._meters.fsync.observe(time.perf_counter() - began)
            if batch > self._synced_batch or snapshots:  # else only the commit index was synced
                report = partial(self._report_synced, batch, snapshots)
                # `in_batch` sends the responses to all these writes together.
                action = partial(driver.in_batch, report)
                driver.gates.synced.run_or_queue(action, WalSynced(driver.now_ms, batch))

    def _report_synced(self, batch: int, snapshots: list[int]) -> None:
        """Tell the member which writes are now durable."""
        driver = self._driver
        if batch > self._synced_batch:
            self._synced_batch = batch
            # Proposals that waited for the disk go into the log now.
            gate = driver.gates.proposed if driver.member.held else None
            driver.feed(WalSynced(driver.now_ms, batch), gate)
        for index in snapshots:
            driver.feed(SnapshotSaved(driver.now_ms, index))

    async def keep_commit_index_synced(self) -> None:
        """Periodically sync the commit index, even though no client waits for it.

        The commit index is written after its entries are synced, and normally becomes durable with
        the next sync. But a backup of an idle member (`etcdctl backup`) reads the log only up to
        the stored commit index, and must not miss the last write.
        """
        while True:
            await trio.sleep(COMMIT_INDEX_SYNC_S)
            if not self._driver.storage.wal.is_synced:
                self._sync_requested.set()

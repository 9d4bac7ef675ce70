"""The v3 database: the file to which a running member saves its v3 store, in the background.

    log          5 put a=1    6 put a=2    7 put b=1    8 put b=2
    database     .......... 5 | ....................... 7 |          a tenth of a second apart

Clients do not wait for these commits, because after a crash the log contains whatever the database
lacks. The file is brought up to date before a client reads it, as `etcdctl snapshot save` does.

Writes run in a worker thread, one at a time. This includes snapshots, each of which is saved
together with the matching v3 store. A failed write stops the member.

Source: etcd 3.4 mvcc/backend/backend.go.
"""

import time
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING

import trio

from learnetcd.etcd.api_v2.meters import Histogram
from learnetcd.etcd.member import snapshots
from learnetcd.etcd.member.inputs import DatabaseMeasured
from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.etcd.storage.bolt.read_transaction import ReadTransaction
from learnetcd.etcd.store_v3.mvcc import Mvcc

if TYPE_CHECKING:
    from learnetcd.etcd.server.member_driver import MemberDriver

COMMIT_INTERVAL_S = 0.1
"""The default of `--backend-batch-interval` (mvcc/backend/backend.go, defaultBatchInterval). etcd
also commits after 10,000 operations, which is more than we do in that time."""


class V3Database:
    """The database of one member."""

    def __init__(self, driver: MemberDriver) -> None:
        self._driver = driver
        self._storage = driver.storage
        self.commit_interval_s = COMMIT_INTERVAL_S
        self._lock = trio.Lock()
        """Held by the task that writes."""
        self._saved_mid_compaction = False
        """Whether the last commit was made in the middle of a compaction."""

    async def keep_saving(self) -> None:
        """Save the v3 store whenever it has changed."""
        self._report_size()
        while True:
            await trio.sleep(self.commit_interval_s)
            if self.has_unsaved_changes:
                await self._commit()

    @property
    def has_unsaved_changes(self) -> bool:
        """Whether the v3 store has changes that are not yet in the database."""
        store = self._driver.member.v3.store
        # A compaction alone is committed only at its end: each commit would rewrite the same pages.
        has_compaction_ended = self._saved_mid_compaction and not store.keys.is_compacting
        is_ahead = store.consistent_index > self._storage.backend.index
        return has_compaction_ended or is_ahead or self._storage.can_finish_installation

    def take_snapshot(self) -> Snapshot:
        """Take a snapshot of both stores."""
        member = self._driver.member
        term = member.raft.log.term_at(member.applied_index)
        return snapshots.capture_snapshot(member, member.applied_index, term or 0)

    async def save(self) -> None:
        """Wait for any compaction to finish, then commit everything applied so far."""
        await self._driver.wait_until(lambda member: not member.v3.store.keys.is_compacting)
        await self._commit()

    async def _commit(self) -> None:
        async with self._lock:
            self._saved_mid_compaction = self._driver.member.v3.store.keys.is_compacting
            await self._write(partial(self._storage.save_v3, self.take_snapshot()))

    async def save_snapshot(self, snapshot: Snapshot, *, own: bool) -> None:
        """Save the member's own snapshot or the leader's, and the database with it."""
        async with self._lock:
            if isinstance(snapshot.v3, Mvcc) and snapshot.v3.keys.is_compacting:
                self._saved_mid_compaction = True
            save = self._storage.save_snapshot if own else self._storage.install_snapshot
            await self._write(partial(save, snapshot), self._driver.meters.snapshot_save)

    async def defragment(self) -> OSError | None:
        """Rewrite the database file to reclaim space. Return the error if no copy could be made."""
        await self.save()  # or the copy would keep the records of a compaction that just ended
        async with self._lock:
            return await self._write(self._storage.defragment, self._driver.meters.defragmentation)

    async def read(self) -> ReadTransaction:
        """Commit, then open the whole database for reading. The caller must close it."""
        await self._commit()
        return self._storage.backend.read()

    async def _write[Result](
        self, work: Callable[[], Result], meter: Histogram | None = None
    ) -> Result:
        """Run a disk write in a thread, recording its duration in `meter` or as a commit."""
        began = time.perf_counter()
        try:
            result = await trio.to_thread.run_sync(work)
        except Exception as error:
            self._driver.fail(error)
            await trio.sleep_forever()  # until all tasks are cancelled
        if meter is None:
            meter = self._driver.meters.backend_commit
        meter.observe(time.perf_counter() - began)
        self._report_size()
        return result

    def _report_size(self) -> None:
        """Tell the member how large the file is, for its quota."""
        size = self._storage.backend.size
        self._driver.member.v3.database_bytes_in_use = self._storage.backend.size_in_use
        if size != self._driver.member.v3.database_bytes:
            self._driver.feed(DatabaseMeasured(self._driver.now_ms, size))

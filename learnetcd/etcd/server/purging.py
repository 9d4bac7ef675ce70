"""Purging: periodically deleting old WAL files and snapshots.

Source: etcd 3.4 etcdserver/server.go (purgeFile).
"""

import trio

from learnetcd.etcd.server import server_log
from learnetcd.etcd.storage.storage import Storage
from learnetcd.util.fast_dataclass import fast_dataclass

PURGE_INTERVAL_S = 30


@fast_dataclass(frozen=True, slots=True)
class PurgeLimits:
    """How many old files are kept."""

    max_wals: int = 5
    max_snapshots: int = 5


async def keep_purging(storage: Storage, limits: PurgeLimits) -> None:
    """Delete old files every 30 seconds; a failure is retried the next time."""
    while True:
        await trio.sleep(PURGE_INTERVAL_S)
        try:
            await trio.to_thread.run_sync(storage.purge, limits.max_wals, limits.max_snapshots)
        except OSError as error:
            server_log.warn_rarely("failed to purge old files", reason=str(error))

"""Auto-compaction: the leader discards old revisions according to the `retention` policy.

Only the leader compacts, through the log like any client. Every member tracks time and revisions,
however, so that a new leader can take over immediately.

Source: etcd 3.4 etcdserver/api/v3compactor.
"""

from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.options.retention import Retention, retention_from_settings
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.store_v3.access import root_caller
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest


async def keep_compacting(driver: MemberDriver, settings: Settings) -> None:
    """Compact periodically, if auto-compaction is enabled."""
    retention = retention_from_settings(settings, driver.now_ms, driver.member.v3.store.revision)
    if retention is None:
        return
    while True:
        await driver.sleep(retention.pause_ms)
        member = driver.member
        revision = retention.due_revision(driver.now_ms, member.v3.store.revision)
        if revision > 0 and isinstance(member.raft.role, Leader):
            await compact(driver, retention, revision)


async def compact(driver: MemberDriver, retention: Retention, revision: int) -> None:
    """Compact to a revision. A failure is retried after the next pause."""
    store = driver.member.v3.store
    if revision > store.keys.compact_revision:
        try:
            await execute(driver, CompactionRequest(revision), root_caller(store.accounts))
        except RpcError as error:
            server_log.warn("auto-compaction failed", revision=revision, reason=str(error))
            return
        server_log.info("completed auto-compaction", revision=revision)
    retention.mark_compacted(driver.now_ms)

"""Auto-compaction for a simulated member, by the server's own retention policies.

    restart S1 --auto-compaction-retention 10s

Every member with the flag samples its revision, but only the leader compacts.

Source: etcd 3.4 etcdserver/api/v3compactor.
"""

from contextlib import suppress

from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.server.options.retention import Retention, retention_from_settings
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest
from learnetcd.stepping.prompt.cluster.connection import Connection
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Scheduler, Steps, Wait
from learnetcd.stepping.simulator import calls, world_queries

CLIENT_NAME = "Compactor"
TIMEOUT_MS = 5_000
MIN_PAUSE_MS = 100
"""Keeps a retention of a millisecond from filling the run with steps."""


def configure(context: Context, member: int, settings: Settings) -> None:
    """Replace a member's compactor. Like its flags, the new one lasts through restarts."""
    scheduler = context.scheduler
    if old := scheduler.compactors.pop(member, None):
        scheduler.end(old, 0)
    steps = _run(scheduler, member, settings)
    scheduler.compactors[member] = scheduler.start_service(steps, context.report)


def _run(scheduler: Scheduler, member: int, settings: Settings) -> Steps[int]:
    while True:
        yield Wait(lambda: scheduler.world.alive(member))
        revision = scheduler.world.member(member).v3.store.revision
        retention = retention_from_settings(settings, scheduler.world.now, revision)
        if retention is None:
            return 0
        while scheduler.world.alive(member):
            deadline = scheduler.world.now + max(retention.pause_ms, MIN_PAUSE_MS)
            yield Wait(lambda: not scheduler.world.alive(member), deadline)
            if calls.is_up(scheduler.world, member):
                yield from _compact_if_due(scheduler, member, retention)


def _compact_if_due(scheduler: Scheduler, member: int, retention: Retention) -> Steps[None]:
    world = scheduler.world
    store = world.member(member).v3.store
    revision = retention.due_revision(world.now, store.revision)
    if revision <= 0 or world_queries.role_name(world, member) != "leader":
        return
    with suppress(RequestError, RpcError):  # it is retried after the next pause
        if revision > store.keys.compact_revision:
            connection = Connection(scheduler, CLIENT_NAME, hint=lambda text: None)
            yield from connection.call(member, CompactionRequest(revision), world.now + TIMEOUT_MS)
        retention.mark_compacted(scheduler.world.now)

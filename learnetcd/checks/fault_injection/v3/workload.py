"""A run's v3 workload: its clients and watchers, and the final wait for quiescence."""

import trio

from learnetcd.checks.fault_injection.members import (
    TIMEOUT_S,
    GuaranteeViolatedError,
    poll_until,
)
from learnetcd.checks.fault_injection.v3.clients import KEYS, V3Client
from learnetcd.checks.fault_injection.v3.history import V3Exchange
from learnetcd.checks.fault_injection.v3.lock_holders import LockHolder, ServiceLockHolder
from learnetcd.checks.fault_injection.v3.watchers import EVERYTHING
from learnetcd.client.v3.client import operation
from learnetcd.client.v3.requests import get, put
from learnetcd.etcd.net.http_client import HttpClient
from learnetcd.etcd.wire.rpcpb.kv import RangeResponse, TxnRequest

CLIENTS = 3
LEASE_CLIENTS = 2
LOCK_HOLDERS = (LockHolder, ServiceLockHolder, ServiceLockHolder)
WATCHED = (EVERYTHING, *KEYS)
"""The key prefixes to watch, one per watcher."""
SETTLE_S = 0.5


async def wait_until_idle(writer: V3Client, client: HttpClient) -> None:
    """Wait until the cluster is idle and all watchers have caught up.

    While a write is in flight or a lease is alive, more changes may follow the test's final write.
    The final reads, one from each member, are checked like any others, which proves that the stores
    agree.
    """
    with trio.move_on_after(TIMEOUT_S):
        while True:
            end = await put_all(writer, client)
            reads = [await read_all(writer, client, url) for url in writer.urls]
            if all(is_final_state(read, end) for read in reads):
                break
            await trio.sleep(SETTLE_S)

        def have_watchers_caught_up() -> bool:
            watched = writer.history.v3.watched.values()
            return all(events and events[-1].pair.mod_revision >= end for events in watched)

        if await poll_until(have_watchers_caught_up):
            return
    raise GuaranteeViolatedError(
        f"the v3 stores or their watchers did not converge within {TIMEOUT_S} s"
    )


async def put_all(writer: V3Client, client: HttpClient) -> int:
    """Write all keys again to give each watcher a final event, and return the revision."""
    while True:
        value = writer.new_value()
        puts = tuple(operation(put(key, value)) for key in KEYS)
        response = await writer.execute(client, TxnRequest(success=puts))
        if response is not None:
            return response.index


async def read_all(writer: V3Client, client: HttpClient, url: str) -> V3Exchange:
    """Read all keys of a member that has caught up, with retries."""
    while True:
        response = await writer.execute(client, get("", prefix=True), url)
        if response is not None:
            return response
        await trio.sleep(SETTLE_S)


def is_final_state(read: V3Exchange, end: int) -> bool:
    """Whether nothing has changed since that revision, and no lease can change anything."""
    assert isinstance(read.response, RangeResponse), f"{read} is not a read"
    return read.index == end and not any(pair.lease for pair in read.response.kvs)

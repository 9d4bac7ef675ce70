"""Large reads: requests that look at many keys run in a thread, on a fork of the store.

    get /jobs/*      1. ask the member for one key, `/jobs/`    its store is now recent enough
                     2. fork the store                          takes microseconds
                     3. read the fork in a thread               the member keeps working

The read is linearizable if the first step is: the fork contains every write that had completed when
the request arrived. The member's trace and its recording show only the first step.

Source: etcd 3.4 etcdserver/v3_server.go, Range: `linearizableReadNotify`, then a read transaction.
"""

from collections.abc import Callable

import trio

from learnetcd.etcd.member.api_v3 import v3_clients, v3_reads
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.v3.member_requests import execute
from learnetcd.etcd.store_v3 import work
from learnetcd.etcd.store_v3.account_rules import Caller
from learnetcd.etcd.store_v3.checks import check
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, TxnRequest

READERS = 2
"""Threads for large reads. They share one interpreter, so more would only slow the member down."""


class LargeReadExecutor:
    """Submits ranges and transactions to one member, diverting large reads to a thread."""

    def __init__(self, driver: MemberDriver) -> None:
        self._driver = driver
        self._readers = trio.CapacityLimiter(READERS)

    async def execute(self, message: RangeRequest | TxnRequest, caller: Caller) -> Message:
        """Return the response, raising `RpcError` if the request fails."""
        if v3_reads.is_large(self._driver.member, message):
            if isinstance(message, RangeRequest) or is_read_only(message):
                return await self._read(message, caller)
            if v3_reads.reads_at_revision(message):
                # A write must go through the log, but is rejected here if that revision is invalid.
                await self._read_on_store_fork(
                    message, caller, lambda store: store.check_txn(message)
                )
        return await execute(self._driver, message, caller)

    async def _read(self, message: RangeRequest | TxnRequest, caller: Caller) -> Message:
        request = V3Request(message, caller)
        result, _ = await self._read_on_store_fork(
            message, caller, lambda store: v3_reads.read_from(store, request)
        )
        if isinstance(result, RpcError):
            raise result
        return v3_clients.with_full_header(self._driver.member, result)

    async def _read_on_store_fork[Result](
        self, message: RangeRequest | TxnRequest, caller: Caller, read: Callable[[Mvcc], Result]
    ) -> Result:
        """Call `read` in a thread, with a store that is recent enough for the request."""
        member = self._driver.member
        await trio.to_thread.run_sync(check, message, member.config.max_txn_ops)
        # Step 1 above: once the member has served this read, its store is recent enough.
        key = next(
            operation.key
            for operation in work.operations(message)
            if isinstance(operation, RangeRequest)
        )
        one_key = RangeRequest(key, serializable=v3_reads.is_serializable(message), count_only=True)
        await execute(self._driver, one_key, caller)
        return await trio.to_thread.run_sync(
            read, member.v3.store.fork(), limiter=self._readers, abandon_on_cancel=True
        )

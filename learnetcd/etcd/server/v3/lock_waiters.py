"""Lock waiters: a Lock or Campaign call waits for its turn on behalf of its client.

A call that is abandoned removes its key from the queue (`learnetcd.etcd.api_v3.lock_queue`). Doing
so unconditionally would break mutual exclusion:

    the client waits at S2, with key db/7b          S2 freezes
    it calls again at S1, with the same lease       and gets the lock
    S2 resumes, and finds its call abandoned        deleting db/7b would admit a second holder

Therefore only the call that created a key removes it, and only if the key is unchanged. A later
call that takes over a waiting key writes it once more.

Source: etcd 3.4 clientv3/concurrency/mutex.go, key.go.

Differs: an abandoned Lock or Campaign call keeps its key if another call with the same lease has
taken it over, which costs that call one revision. etcd deletes the key, even under a holder.
"""

from dataclasses import replace

import trio

from learnetcd.etcd.api_v3 import lock_queue
from learnetcd.etcd.api_v3.outcomes import unwrap_response
from learnetcd.etcd.member.api_v3.v3_clients import header
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import MemberResponse, Outcome, V3MemberResponse
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.v3.callers import Client
from learnetcd.etcd.server.v3.member_watch import wait_for_events
from learnetcd.etcd.server.waiting_client import LOCAL_CLIENT_HOOK, LocalClient
from learnetcd.etcd.store_v3.access import root_caller
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    RangeResponse,
    RequestOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseGrantResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader
from learnetcd.util.fast_dataclass import fast_dataclass

TTL_S = 60
"""The TTL of the lease that a client gets if it names none."""
RETRY_S = 0.1
WITHDRAWAL_ATTEMPTS = 5
"""After so many timeouts, an abandoned key is left to expire with its lease."""


@fast_dataclass(frozen=True, slots=True)
class LockWaiter:
    """A client's place in a queue."""

    name: bytes
    lease: int
    kv: KeyValue
    """Its key, when the call began."""
    header: ResponseHeader | None
    """The state of the store at that time."""
    may_withdraw: bool = False
    """Whether this call created the key behind another one, and so removes it if abandoned."""


async def join(client: Client, name: bytes, lease: int, value: bytes = b"") -> LockWaiter:
    """Put a client at the end of a queue, or take over the place that its lease has there."""
    if not lease:
        granted = await execute_typed(client, LeaseGrantRequest(TTL_S), LeaseGrantResponse)
        lease = granted.ID
    while True:
        waiter = await JoinTransaction(client, name, lease).execute(value)
        if waiter.may_withdraw or not can_remove_key(client.driver, waiter):
            return waiter
        if await _take_over(client, waiter):
            return waiter


async def _take_over(client: Client, waiter: LockWaiter) -> bool:
    """Rewrite a key so that the call that created it cannot remove it. False if it is gone."""
    kv = waiter.kv
    touch = RequestOp(request_put=PutRequest(kv.key, lease=waiter.lease, ignore_value=True))
    condition = lock_queue.compare_create_revision(kv.key, kv.create_revision)
    response = await execute_typed(client, TxnRequest((condition,), (touch,)), TxnResponse)
    return response.succeeded


def can_remove_key(driver: MemberDriver, waiter: LockWaiter) -> bool:
    """Whether the call that created a key may still remove it."""
    if waiter.kv.version > 1:  # it has been rewritten
        return False
    request = lock_queue.predecessor(waiter.name, waiter.kv)
    # That call removes the key only if it had to wait, so look at the queue as it was then.
    at_creation = replace(request, revision=waiter.kv.create_revision)
    try:
        return bool(driver.member.v3.store.range(at_creation).kvs)
    except RpcError:  # compacted: it may have had a predecessor
        return True


async def wait_to_be_first(client: Client, waiter: LockWaiter) -> ResponseHeader | None:
    """Wait until no other client is ahead. Return a header at whose revision the key was first.

    Return None if the key is gone by then.
    """
    driver = client.driver
    try:
        if predecessor(driver, waiter) is None:
            return None if is_deleted(driver, waiter.kv) else header(driver.member)
        while ahead := predecessor(driver, waiter):
            while not is_deleted(driver, ahead):
                store = driver.member.v3.store
                root = root_caller(store.accounts)
                await wait_for_events(
                    driver, ahead.key, range_end=b"", revision=store.revision, caller=root
                )
        return await confirm_key(client, waiter)
    except trio.Cancelled, RpcError:
        leave_queue(driver, waiter)
        raise


def predecessor(driver: MemberDriver, waiter: LockWaiter) -> KeyValue | None:
    """The key just ahead of a client's. A stale store may show one too many, never one too few."""
    request = lock_queue.predecessor(waiter.name, waiter.kv)
    return next(iter(driver.member.v3.store.range(request).kvs), None)


def is_deleted(driver: MemberDriver, kv: KeyValue) -> bool:
    """Whether this member has deleted a key, even if it has created it again since."""
    current = driver.member.v3.store.keys.get(kv.key)
    return current is None or current.create_revision != kv.create_revision


async def confirm_key(client: Client, waiter: LockWaiter) -> ResponseHeader | None:
    """Read the client's key linearizably: a lagging member may not know that its lease expired.

    Return the header of that read, because the key may be gone at any later revision.
    """
    while True:
        try:
            response = await execute_typed(client, RangeRequest(waiter.kv.key), RangeResponse)
            exists = any(kv.create_revision == waiter.kv.create_revision for kv in response.kvs)
            return response.header if exists else None
        except RpcError as error:
            if error.status.code is not Code.UNAVAILABLE:
                raise
        await trio.sleep(RETRY_S)


async def execute_typed[MessageT: Message](
    client: Client, request: Message, response_type: type[MessageT]
) -> MessageT:
    """Submit a request, and check that the response has the expected type."""
    result = await client.execute(request)
    assert isinstance(result, response_type), f"expected a {response_type.__name__}, found {result}"
    return result


# -- abandoned calls --------------------------------------------------------------------------


class JoinTransaction(LocalClient):
    """The transaction that creates a key. It outlives its call, so that the key can be removed."""

    def __init__(self, client: Client, name: bytes, lease: int) -> None:
        super().__init__()
        self._client = client
        self._name = name
        self._lease = lease
        self._is_abandoned = False

    async def execute(self, value: bytes) -> LockWaiter:
        """Propose the transaction, and wait for its result."""
        driver = self._client.driver
        txn = lock_queue.join(self._name, self._lease, value)
        request = V3Request(txn, await self._client.authorize(txn))
        request_id = driver.next_request_id()
        announce_request = LOCAL_CLIENT_HOOK.get()
        announce_request(request_id, request)
        driver.submit(request_id, request, self)
        try:
            await self.has_response.wait()
        except trio.Cancelled:
            self._is_abandoned = True
            self._clean_up()
            raise
        return self._result()

    def on_reply(self, reply: MemberResponse) -> None:
        """Wake the call, or clean up after it."""
        super().on_reply(reply)
        self._clean_up()

    def _clean_up(self) -> None:
        """Leave the queue once the call is abandoned and the transaction has been applied."""
        if not self._is_abandoned:
            return
        reply = self.response
        if isinstance(reply, V3MemberResponse) and reply.response:
            leave_queue(self._client.driver, self._result())

    def _result(self) -> LockWaiter:
        assert self.response is not None, "the member has replied"
        joined = unwrap_response(self.response)
        assert isinstance(joined, TxnResponse), f"{joined} is not the response to a transaction"
        waiter = LockWaiter(
            self._name, self._lease, lock_queue.key_from_join_response(joined), joined.header
        )
        has_to_wait = predecessor(self._client.driver, waiter) is not None
        return replace(waiter, may_withdraw=joined.succeeded and has_to_wait)


def leave_queue(driver: MemberDriver, waiter: LockWaiter) -> None:
    """Give up the place of an abandoned call, in the background."""
    if waiter.may_withdraw:
        WaiterKeyDeletion(driver, waiter.kv).propose()


class WaiterKeyDeletion(LocalClient):
    """The deletion of an unchanged key. It is idempotent, and so it can be retried."""

    def __init__(self, driver: MemberDriver, kv: KeyValue) -> None:
        super().__init__()
        unchanged = Compare(target=CompareTarget.MOD, key=kv.key, mod_revision=kv.mod_revision)
        delete = RequestOp(request_delete_range=DeleteRangeRequest(kv.key))
        self._request = TxnRequest((unchanged,), (delete,))
        self._driver = driver
        self._attempts = 0

    def propose(self) -> None:
        """Propose it in the member's own name: the client's roles may have changed meanwhile."""
        self._attempts += 1
        root = root_caller(self._driver.member.v3.store.accounts)
        self._driver.submit(self._driver.next_request_id(), V3Request(self._request, root), self)

    def on_reply(self, reply: MemberResponse) -> None:
        """Retry if the proposal was lost, for example with its leader."""
        if reply.outcome is not Outcome.DONE and self._attempts < WITHDRAWAL_ATTEMPTS:
            self.propose()

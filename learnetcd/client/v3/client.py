"""The v3 client: key-value operations, transactions, watches and leases.

    await etcd.put("/x", "1")                      write a key, overwriting any existing value
    await etcd.get("/x")                           a linearizable read
    await etcd.get("/x", revision=7)               the value at an earlier revision
    await etcd.get("/", prefix=True, limit=100)    the first 100 keys with this prefix
    await etcd.delete("/x")

    done = await etcd.txn(                         executes atomically
        when=[Key("/lock").version == 0],
        then=[put("/lock", "me", lease=lease)],
        otherwise=[get("/lock")],
    )
    print("it is mine" if done else f"{done.results[0].value} has it")

The key space is flat. `/x` and `/x/y` are unrelated, except that one is a prefix of the other.

Source: etcd's Documentation/learning/api.md.
"""

from collections.abc import Sequence
from typing import Self, TypeAlias

from learnetcd.client.client import RESPONSE_TIMEOUT_S, TIMEOUT_S, parse_urls
from learnetcd.client.failover import Members, Transport, require_trio
from learnetcd.client.http_transport import HttpTransport
from learnetcd.client.v3 import requests
from learnetcd.client.v3.calls import Caller
from learnetcd.client.v3.lease import Lease
from learnetcd.client.v3.requests import Order, Request, Text
from learnetcd.client.v3.results import KeyValueResult, Pair, TxnResult
from learnetcd.client.v3.watch import Watch
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import NO_CREDENTIALS
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.rpcpb.kv import (
    CompactionRequest,
    CompactionResponse,
    Compare,
    DeleteRangeRequest,
    DeleteRangeResponse,
    PutRequest,
    PutResponse,
    RangeRequest,
    RangeResponse,
    RequestOp,
    ResponseOp,
    TxnRequest,
    TxnResponse,
)
from learnetcd.etcd.wire.rpcpb.lease import LeaseGrantRequest, LeaseGrantResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue

Response: TypeAlias = RangeResponse | PutResponse | DeleteRangeResponse


class Client:
    """A client for a single cluster."""

    def __init__(
        self,
        urls: Sequence[str],
        transport: Transport | None = None,
        *,
        timeout_s: float = TIMEOUT_S,
        credentials: Credentials = NO_CREDENTIALS,
    ) -> None:
        """Create a client from the members' client URLs. The arguments are as for v2."""
        if transport is None:
            transport = HttpTransport(RESPONSE_TIMEOUT_S, credentials=credentials.certificates)
        self._caller = Caller(Members(parse_urls(urls), transport, timeout_s), credentials)

    async def __aenter__(self) -> Self:
        """Return the client."""
        require_trio()
        return self

    async def __aexit__(self, *_: object) -> None:
        """Close the idle connections, and those of any watches."""
        self._caller.members.transport.close()

    # -- keys ---------------------------------------------------------------------------------

    async def get(
        self,
        key: Text,
        *,
        prefix: bool = False,
        after: Text = b"",
        limit: int = 0,
        revision: int = 0,
        serializable: bool = False,
        order_by: Order = "key",
        descending: bool = False,
    ) -> KeyValueResult:
        """Read a key, or all keys with a prefix. See `requests.get` for the options."""
        request = requests.get(
            key,
            prefix=prefix,
            after=after,
            limit=limit,
            revision=revision,
            serializable=serializable,
            order_by=order_by,
            descending=descending,
        )
        response = await self._caller.call("kv/range", request, RangeResponse, idempotent=True)
        return result_of_response(response)

    async def put(
        self, key: Text, value: Text, *, lease: Lease | int = 0, previous: bool = False
    ) -> KeyValueResult:
        """Write a key, optionally with a lease. With `previous`, return the replaced pair."""
        request = requests.put(key, value, lease=lease, previous=previous)
        response = await self._caller.call("kv/put", request, PutResponse)
        return result_of_response(response)

    async def delete(
        self, key: Text, *, prefix: bool = False, previous: bool = False
    ) -> KeyValueResult:
        """Delete a key, or all keys with a prefix. `count` is the number of keys deleted."""
        request = requests.delete(key, prefix=prefix, previous=previous)
        response = await self._caller.call("kv/deleterange", request, DeleteRangeResponse)
        return result_of_response(response)

    async def txn(
        self,
        *,
        when: Sequence[Compare] = (),
        then: Sequence[Request] = (),
        otherwise: Sequence[Request] = (),
    ) -> TxnResult:
        """Atomically execute `then` if all conditions hold, and `otherwise` if they don't."""
        request = transaction(when, then, otherwise)
        only_reads = is_read_only(request)
        response = await self._caller.call("kv/txn", request, TxnResponse, idempotent=only_reads)
        return result_of_transaction(response)

    def watch(
        self, key: Text, *, after: int, prefix: bool = False, previous: bool = False
    ) -> Watch:
        """Iterate over changes to a key, or all keys with a prefix, after revision `after`."""
        if after is None:
            raise TypeError(
                "`after` must be a revision, not None. To watch from now on, read first, "
                "and pass the result's `revision`."
            )
        return Watch(self._caller, requests.key_range(key, prefix), after, previous)

    async def compact(self, revision: int) -> None:
        """Compact the store, discarding its history before a revision."""
        await self._caller.call("kv/compaction", CompactionRequest(revision), CompactionResponse)

    # -- leases -------------------------------------------------------------------------------

    async def grant(self, ttl_s: float) -> Lease:
        """Grant a lease. The cluster may choose a longer TTL, but never a shorter one."""
        # Retrying is safe, because a duplicate lease has no keys and will simply expire.
        granted = await self._caller.call(
            "lease/grant",
            LeaseGrantRequest(requests.whole_seconds(ttl_s)),
            LeaseGrantResponse,
            idempotent=True,
        )
        return self.lease(granted.ID, granted.TTL)

    def lease(self, lease_id: int, ttl_s: int) -> Lease:
        """Return a handle for an existing lease, which another program may have created."""
        return Lease(lease_id, ttl_s, self._caller)


def transaction(
    when: Sequence[Compare], then: Sequence[Request], otherwise: Sequence[Request]
) -> TxnRequest:
    """Combine conditions and operations into one request."""
    return TxnRequest(
        compare=tuple(map(condition, when)),
        success=tuple(map(operation, then)),
        failure=tuple(map(operation, otherwise)),
    )


def operation(request: object) -> RequestOp:
    """Wrap a request as a transaction operation."""
    match request:
        case PutRequest():
            return RequestOp(request_put=request)
        case DeleteRangeRequest():
            return RequestOp(request_delete_range=request)
        case RangeRequest():
            return RequestOp(request_range=request)
        case _:
            raise TypeError(
                f"expected an operation from the function `put`, `get` or `delete`, not {request!r}"
            )


def condition(compare: object) -> Compare:
    """Check one of a transaction's conditions."""
    if not isinstance(compare, Compare):
        raise TypeError(f'expected a condition such as `Key("x").value == "1"`, not {compare!r}')
    return compare


def result_of_transaction(response: TxnResponse) -> TxnResult:
    """Convert a protocol message to a `TxnResult`."""
    results = tuple(map(result_of_operation, response.responses))
    revision = response.header.revision if response.header else 0
    return TxnResult(response.succeeded, revision, results)


def result_of_operation(operation: ResponseOp) -> KeyValueResult:
    """Extract one operation's result from a transaction response."""
    response = operation.response_range or operation.response_put or operation.response_delete_range
    assert response is not None, "a response without a request"
    return result_of_response(response)


def result_of_response(response: Response) -> KeyValueResult:
    """Convert a protocol message to a `KeyValueResult`."""
    kvs: tuple[KeyValue, ...]
    match response:
        case PutResponse():
            kvs = (response.prev_kv,) if response.prev_kv else ()
            count = 0
        case DeleteRangeResponse():
            kvs = response.prev_kvs
            count = response.deleted
        case _:
            kvs = response.kvs
            count = response.count
    revision = response.header.revision if response.header else 0
    return KeyValueResult(revision, tuple(map(Pair.of, kvs)), count)

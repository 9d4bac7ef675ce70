"""The client: the requests that a program can send to the v3 keys of a cluster.

    await etcd.put("/x", "1")                      write a key, also over another value
    await etcd.get("/x")                           the value that the cluster agrees on
    await etcd.get("/x", revision=7)               and what it was then
    await etcd.get("/", prefix=True, limit=100)    all keys that begin so, the first 100 of them
    await etcd.delete("/x")

    done = await etcd.txn(                         all at once, or nothing
        when=[Key("/lock").version == 0],
        then=[put("/lock", "me", lease=lease)],
        otherwise=[get("/lock")],
    )
    print("it is mine" if done else f"{done.answers[0].value} has it")

Keys are no paths: `/x` and `/x/y` have nothing to do with each other but that one begins as the
other does.

Source: etcd's Documentation/learning/api.md.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Self, TypeAlias

from learnetcd.client.client import ANSWER_S, TIMEOUT_S, read_urls
from learnetcd.client.failover import Members, Transport, require_trio
from learnetcd.client.http_transport import HttpTransport
from learnetcd.client.v3 import requests
from learnetcd.client.v3.answer import Answer, Pair, Transacted
from learnetcd.client.v3.calls import Caller
from learnetcd.client.v3.lease import Lease
from learnetcd.client.v3.requests import Order, Request, Text
from learnetcd.client.v3.watch import Watch
from learnetcd.core.wire.rpcpb.kv import (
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
from learnetcd.core.wire.rpcpb.lease import LeaseGrantRequest, LeaseGrantResponse
from learnetcd.core.wire.rpcpb.values import KeyValue
from learnetcd.server.http.client import NOTHING_SHOWN
from learnetcd.server.secure.credentials import Credentials

Response: TypeAlias = RangeResponse | PutResponse | DeleteRangeResponse


class Client:
    """A client of one cluster."""

    def __init__(
        self,
        urls: Sequence[str],
        transport: Transport | None = None,
        *,
        timeout_s: float = TIMEOUT_S,
        shown: Credentials = NOTHING_SHOWN,
    ) -> None:
        """Take the client URLs of members, as the v2 client does."""
        way = transport or HttpTransport(ANSWER_S, shown=shown.certificates)
        self._caller = Caller(Members(read_urls(urls), way, timeout_s), shown)

    async def __aenter__(self) -> Self:
        """Return the client."""
        require_trio()
        return self

    async def __aexit__(self, *_: object) -> None:
        """Close all connections that wait for a request."""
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
    ) -> Answer:
        """Read a key, or all keys that begin so; `requests.get` explains the words."""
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
        return answer_in(
            await self._caller.ask("kv/range", request, RangeResponse, may_repeat=True)
        )

    async def put(
        self, key: Text, value: Text, *, lease: Lease | int = 0, previous: bool = False
    ) -> Answer:
        """Write a key; it ends with the lease. `previous`: answer with what was there before."""
        request = requests.put(key, value, lease=lease, previous=previous)
        return answer_in(await self._caller.ask("kv/put", request, PutResponse))

    async def delete(self, key: Text, *, prefix: bool = False, previous: bool = False) -> Answer:
        """Remove a key, or all keys that begin so; `count` says how many there were."""
        request = requests.delete(key, prefix=prefix, previous=previous)
        return answer_in(await self._caller.ask("kv/deleterange", request, DeleteRangeResponse))

    async def txn(
        self,
        *,
        when: Sequence[Compare] = (),
        then: Sequence[Request] = (),
        otherwise: Sequence[Request] = (),
    ) -> Transacted:
        """Do `then` if all conditions hold, else `otherwise`, with nothing in between."""
        request = TxnRequest(
            tuple(when), tuple(map(operation, then)), tuple(map(operation, otherwise))
        )
        only_reads = all(isinstance(one, RangeRequest) for one in (*then, *otherwise))
        done = await self._caller.ask("kv/txn", request, TxnResponse, may_repeat=only_reads)
        answers = tuple(map(answer_of, done.responses))
        return Transacted(done.succeeded, done.header.revision if done.header else 0, answers)

    def watch(
        self, key: Text, *, after: int, prefix: bool = False, previous: bool = False
    ) -> Watch:
        """Iterate over the changes of a key, or of all keys that begin so, after that revision."""
        return Watch(self._caller, requests.span(key, prefix), after, previous)

    async def compact(self, revision: int) -> None:
        """Let the cluster forget what the keys were before a revision."""
        await self._caller.ask("kv/compaction", CompactionRequest(revision), CompactionResponse)

    # -- leases -------------------------------------------------------------------------------

    async def grant(self, ttl_s: int) -> Lease:
        """Make a lease that lives so long; the cluster may give it more, but not less."""
        # A second lease does no harm: it has no keys, and ends by itself.
        granted = await self._caller.ask(
            "lease/grant",
            LeaseGrantRequest(ttl_s),
            LeaseGrantResponse,
            may_repeat=True,
        )
        return self.lease(granted.ID, granted.TTL)

    def lease(self, number: int, ttl_s: int) -> Lease:
        """Name a lease that was granted before, perhaps to another program."""
        return Lease(number, ttl_s, self._caller)


def operation(request: Request) -> RequestOp:
    """Put a request into a transaction."""
    match request:
        case PutRequest():
            return RequestOp(request_put=request)
        case DeleteRangeRequest():
            return RequestOp(request_delete_range=request)
        case _:
            return RequestOp(request_range=request)


def answer_of(operation: ResponseOp) -> Answer:
    """Take the answer to a request out of that to its transaction."""
    told = operation.response_range or operation.response_put or operation.response_delete_range
    assert told is not None, "an answer to nothing"
    return answer_in(told)


def answer_in(response: Response) -> Answer:
    """Read a message."""
    found: tuple[KeyValue, ...]
    match response:
        case PutResponse():
            found, count = (response.prev_kv,) if response.prev_kv else (), 0
        case DeleteRangeResponse():
            found, count = response.prev_kvs, response.deleted
        case _:
            found, count = response.kvs, response.count
    revision = response.header.revision if response.header else 0
    return Answer(revision, tuple(map(Pair.of, found)), count)

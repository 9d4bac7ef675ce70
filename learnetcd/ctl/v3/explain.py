"""`--explain` for the v3 API: what a member reports about a request, and what that implies.

    $ ETCDCTL_API=3 learnetcd ctl --explain put /msg hello
    OK
    1. Request to http://10.0.0.2:2379: POST /v3/kv/put.
       S8e9e receives request 75... from a client: put /msg=hello.   [Raft §8: client interaction]
       S8e9e appends entry 6 to its log in term 2.   [Raft §5.3; ...]
       ...
       Member 8e9e05c52164694d answered in term 2, when its store was at revision 7.

The first lines are a learnetcd member's trace (`learnetcd.ctl.explain`). The rest are also printed
for a real etcd, because the request type determines how the request was processed.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from http import HTTPStatus

from learnetcd.core.mvcc.transaction import only_reads
from learnetcd.core.wire.rpcpb.kv import TxnRequest
from learnetcd.ctl.exchange import Request, Response
from learnetcd.ctl.v3.gateway import refusal
from learnetcd.etcd.v3 import lock_queue
from learnetcd.etcd.v3.message_json import from_json

LOGGED = (
    "The request became a Raft log entry. A majority of the members has it on disk, so it "
    "survives the failure of any minority."
)
FRESH = (
    "This was a linearizable read (ReadIndex): the member got the commit index from the leader, "
    "and applied all entries up to it before reading its store. No log entry was needed."
)
OLD = (
    "This was a serializable read: the member served it from its own store. If the member was "
    "lagging, the result is stale."
)
ALONE = "This member responded locally."
OF_THE_LEADER = "Only the leader tracks a lease's remaining TTL, so the request went to the leader."
QUEUE = (
    "Locks and elections are queues of keys. The client with the oldest key holds the lock, or is "
    "the leader."
)

WAYS = {
    "kv/range": FRESH,
    "lease/keepalive": OF_THE_LEADER,
    "lease/timetolive": OF_THE_LEADER,
    "lease/leases": ALONE,
    "cluster/member/list": ALONE,
    "maintenance/status": ALONE,
    "maintenance/defragment": ALONE,
    "maintenance/transfer-leadership": (
        "The leader told the other member to start an election immediately."
    ),
}
"""Explanations by path. All other requests go through the Raft log."""


def sentences(request: Request, response: Response, *, is_traced: bool) -> Iterator[str]:
    """Explain one request. If `is_traced`, the member's trace already covers its replication."""
    if response.status != HTTPStatus.OK:
        yield f"The member rejected it: {refusal(response.body)}. Nothing changed."
        return
    way = WAYS.get(request.path.removeprefix("/v3/"), LOGGED)
    if way is FRESH and json.loads(request.body or "{}").get("serializable"):
        way = OLD
    if request.path == "/v3/kv/txn":
        way = way_of(from_json(TxnRequest, (request.body or "{}").encode()))
    if way is not LOGGED or not is_traced:
        yield way
    header = header_of(response)
    if "member_id" in header:
        when = f"Member {int(header['member_id']):x} responded in term {header['raft_term']}"
        at = (
            f", when its store was at revision {header['revision']}" if "revision" in header else ""
        )
        yield f"{when}{at}."


def way_of(txn: TxnRequest) -> str:
    """Explain a transaction, which may be read-only or may join a lock's queue."""
    if only_reads(txn):
        reads = (one.request_range for one in (*txn.success, *txn.failure))
        return OLD if all(read and read.serializable for read in reads) else FRESH
    put = txn.success[0].request_put if txn.success else None
    if put and txn == lock_queue.join(put.key.rpartition(b"/")[0], put.lease, put.value):
        return QUEUE
    return LOGGED


def header_of(response: Response) -> dict[str, str]:
    """Return a response's header, or the first response's header for a stream."""
    try:
        found = json.loads(response.body.partition(b"\n")[0])
        header = found.get("result", found).get("header", {})
    except (ValueError, AttributeError):
        return {}
    return header if isinstance(header, dict) else {}

"""`--explain` for the v3 API: what a member reports about a request, and what that implies.

    $ learnetcd etcdctl --explain put /msg hello
    OK
    1. Request to http://10.0.0.2:2379: POST /v3/kv/put.
       S8e9e receives request 75... from a client: put /msg=hello.   [Raft §8: client interaction]
       S8e9e appends entry 6 to its log in term 2.   [Raft §5.3; ...]
       ...
       Member 8e9e05c52164694d responded in term 2, when its store was at revision 7.

The first lines are a learnetcd member's trace (`learnetcd.etcd.etcdctl.explain`). The rest are also
printed for a real etcd, because the request type determines how the request was processed.
"""

import json
from collections.abc import Iterator
from http import HTTPStatus

from learnetcd.etcd.api_v3 import lock_queue
from learnetcd.etcd.api_v3.gateway_errors import parse_status
from learnetcd.etcd.api_v3.message_json import from_json
from learnetcd.etcd.etcdctl.exchange import Request, Response
from learnetcd.etcd.etcdctl.v3.gateway import parse_error
from learnetcd.etcd.store_v3.transaction import is_read_only
from learnetcd.etcd.wire.rpcpb.errors import NO_SPACE
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest

LOGGED_WRITE = (
    "The request became a Raft log entry. A majority of the members has it on disk, so it "
    "survives the failure of any minority."
)
LINEARIZABLE_READ = (
    "This was a linearizable read (ReadIndex): the member got the commit index from the leader, "
    "and applied all entries up to it before reading its store. No log entry was needed."
)
SERIALIZABLE_READ = (
    "This was a serializable read: the member served it from its own store. If the member was "
    "lagging, the result is stale."
)
LOCAL_RESPONSE = "This member responded locally."
FORWARDED_TO_LEADER = (
    "Only the leader tracks a lease's remaining TTL, so the request went to the leader."
)
LOCK_QUEUE = (
    "Locks and elections are queues of keys. The client with the oldest key holds the lock, or is "
    "the leader."
)

EXPLANATIONS = {
    "kv/range": LINEARIZABLE_READ,
    "lease/keepalive": FORWARDED_TO_LEADER,
    "lease/timetolive": FORWARDED_TO_LEADER,
    "lease/leases": LOCAL_RESPONSE,
    "cluster/member/list": LOCAL_RESPONSE,
    "maintenance/status": LOCAL_RESPONSE,
    "maintenance/defragment": LOCAL_RESPONSE,
    "maintenance/transfer-leadership": (
        "The leader told the other member to start an election immediately."
    ),
}
"""Explanations by path. All other requests go through the Raft log."""


def explain_request(request: Request, response: Response, *, is_traced: bool) -> Iterator[str]:
    """Explain one request. If `is_traced`, the member's trace already covers its replication."""
    if response.status != HTTPStatus.OK:
        # A member also checks its quota after it has applied a write.
        is_full = parse_status(response.body) == NO_SPACE
        effect = "The write may still have taken effect." if is_full else "Nothing changed."
        yield f"The member rejected it: {parse_error(response.body)}. {effect}"
        return
    explanation = _choose_explanation(request)
    if explanation is not LOGGED_WRITE or not is_traced:
        yield explanation
    header = header_of(response)
    if "member_id" in header:
        sentence = f"Member {int(header['member_id']):x} responded in term {header['raft_term']}"
        if "revision" in header:
            sentence += f", when its store was at revision {header['revision']}"
        yield f"{sentence}."


def _choose_explanation(request: Request) -> str:
    path = request.path.removeprefix("/v3/")
    body = request.body or "{}"
    if path == "kv/txn":
        return explain_txn(from_json(TxnRequest, body.encode()))
    if path == "kv/range" and json.loads(body).get("serializable"):
        return SERIALIZABLE_READ
    return EXPLANATIONS.get(path, LOGGED_WRITE)


def explain_txn(txn: TxnRequest) -> str:
    """Explain a transaction, which may be read-only or may join a lock's queue."""
    if is_read_only(txn):
        reads = (operation.request_range for operation in (*txn.success, *txn.failure))
        if all(read and read.serializable for read in reads):
            return SERIALIZABLE_READ
        return LINEARIZABLE_READ
    return LOCK_QUEUE if _joins_lock_queue(txn) else LOGGED_WRITE


def _joins_lock_queue(txn: TxnRequest) -> bool:
    """Whether this is exactly the transaction with which a client would queue for a lock."""
    put = txn.success[0].request_put if txn.success else None
    if not put:
        return False
    lock_name, _, _ = put.key.rpartition(b"/")
    return txn == lock_queue.join(lock_name, put.lease, put.value)


def header_of(response: Response) -> dict[str, str]:
    """Return a response's header, or the first response's header for a stream."""
    first_line, _, _ = response.body.partition(b"\n")
    try:
        message = json.loads(first_line)
        header = message.get("result", message).get("header", {})  # a stream wraps each response
    except ValueError, AttributeError:
        return {}
    return header if isinstance(header, dict) else {}

"""Stale reads: those that miss a change of which some client was told before they began.

    c1  put x=old   OK, revision 2
    c2  put x=new   OK, revision 3
    c3  get x       x=old at revision 2        stale: it misses put x=new

The verdict follows from the clients' requests and responses alone, so no later crash or compaction
changes it. For the v2 store, "revision" means the etcd index.

Left out: reads within transactions, and reads that ask for a past revision.
"""

from collections.abc import Iterator
from typing import NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, V3MemberResponse
from learnetcd.etcd.store_v2.errors import KEY_NOT_FOUND
from learnetcd.etcd.store_v2.path import is_below
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.stepping.labels.requests import request_label
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.labels import Label, key_label, pair_label

SEARCH_LIMIT = 200
"""How many of the requests before a read are searched."""


class Change(NamedTuple):
    """A change to the keys of a read, which another response has revealed."""

    revision: int
    text: Label
    """The change in words: `put x=2`."""
    source: str
    """With its origin: `put x=2 at revision 3`, `c2's put x=2`."""


def missed_change(world: World, read: ClientRecord) -> Change | None:
    """The latest change that makes a read stale; None if there is none, or it is not a read."""
    revision = _read_revision(read)
    if revision is None:
        return None
    earlier = _earlier_responses(world, read)
    if all(_revision(other) <= revision for other in earlier):
        return None
    missed: list[Change] = []
    oldest_step = 0
    for other in reversed(earlier):
        if other.answered_in < oldest_step:
            continue
        for change in _revealed_changes(other, read):
            if change.revision > revision:
                missed.append(change)
            elif _is_put(other):
                # The read includes this write. Whatever ended before it began is older, even if a
                # restore has made the revisions start over.
                oldest_step = max(oldest_step, other.asked_in)
    # If several responses reveal the same revision, cite the earliest request.
    return max(reversed(missed), key=lambda change: change.revision, default=None)


def is_up_to_date(world: World, read: ClientRecord) -> bool:
    """Whether a read's store was at least as recent as that of every response before it.

    A read can be neither stale nor up to date: its member was behind, but as far as any client
    knew, only on other keys.
    """
    revision = _read_revision(read)
    if revision is None:
        return False
    earlier = _earlier_responses(world, read)
    if any(_revision(other) > revision for other in earlier):
        return False
    # The search is limited, but a put within it has a higher revision than any older response.
    has_seen_all = read.request_id <= SEARCH_LIMIT or len(world.clients) <= SEARCH_LIMIT
    return has_seen_all or any(_is_put(other) for other in earlier)


def _read_revision(record: ClientRecord) -> int | None:
    """The revision of the store that served a read of the present; None for other requests."""
    answer = record.answer
    match record.request:
        case V3Request(kv.RangeRequest() as get) if get.revision <= 0:
            return _revision(record) or None
        case KeyRequest(method=Method.GET) if answer is not None:
            if answer.event or (answer.error and answer.error.code == KEY_NOT_FOUND):
                return answer.etcd_index
    return None


def _revision(record: ClientRecord) -> int:
    """The revision of the store that responded, or 0."""
    if isinstance(record.answer, V3MemberResponse):
        header = getattr(record.answer.response, "header", None)
        return header.revision if header else 0
    return record.answer.etcd_index if record.answer else 0


def _is_put(record: ClientRecord) -> bool:
    match record.request:
        case V3Request(kv.PutRequest()) | KeyRequest(method=Method.PUT):
            return record.outcome == "done"
        case _:
            return False


def _earlier_responses(world: World, read: ClientRecord) -> list[ClientRecord]:
    """The requests to the same store that were answered before a read began."""
    later = max(0, world.clients.last_id - read.request_id)
    return [
        other
        for other in world.clients.latest(later + SEARCH_LIMIT)
        if 0 < other.answered_in < read.asked_in and type(other.request) is type(read.request)
    ]


def _revealed_changes(other: ClientRecord, read: ClientRecord) -> Iterator[Change]:
    """Yield the changes to the keys of `read` that the response to `other` reveals."""
    match read.request, read.answer, other.request, other.answer:
        case KeyRequest(key=key), _, _, _:
            yield from _v2_changes(other, key)
        case (
            V3Request(kv.RangeRequest() as get),
            V3MemberResponse(response=kv.RangeResponse() as get_response),
            V3Request(request),
            V3MemberResponse(response=response),
        ):
            changes = _v3_changes(request, response, _revision(other), get, get_response)
            for revision, text in changes:
                yield Change(revision, text, f"{text} at revision {revision}")


def _v2_changes(other: ClientRecord, key: str) -> Iterator[Change]:
    if other.answer is None or (event := other.answer.event) is None:
        return
    node = event.node
    if not (node.key == key or is_below(node.key, key) or is_below(key, node.key)):
        return
    if event.action != "get":
        text = request_label(other.request)
        yield Change(node.modified_index, text, f"c{other.request_id}'s {text}")
    elif not node.is_dir:
        text = _put_label(node.key.removeprefix("/"), node.value or "")
        yield Change(node.modified_index, text, f"the value that c{other.request_id} read")


def _v3_changes(
    request: Message | None,
    response: Message | None,
    revision: int,
    get: kv.RangeRequest,
    get_response: kv.RangeResponse,
) -> Iterator[tuple[int, Label]]:
    """What a response at `revision` says about the keys of `get`, as (revision, change)."""
    keys = key_range(get.key, get.range_end)
    gone = []  # the pairs that `get` returned, but that do not exist at `revision`
    match request, response:
        case kv.PutRequest() as put, kv.PutResponse() if put.key in keys:
            yield revision, _put_label(put.key, put.value)
        case kv.DeleteRangeRequest() as delete, kv.DeleteRangeResponse():
            deleted = key_range(delete.key, delete.range_end)
            gone = [pair for pair in get_response.kvs if pair.key in deleted]
        case LeaseRevokeRequest(ID=lease), _ if lease:
            gone = [pair for pair in get_response.kvs if pair.lease == lease]
        case kv.RangeRequest(revision=0) as other, kv.RangeResponse(count=0):
            empty = key_range(other.key, other.range_end)
            gone = [pair for pair in get_response.kvs if pair.key in empty]
        case kv.RangeRequest(keys_only=False), kv.RangeResponse() as result:
            for pair in result.kvs:
                if pair.key in keys:
                    yield pair.mod_revision, _put_label(pair.key, pair.value)
        case kv.TxnRequest() as txn, kv.TxnResponse() as outcome:
            branch = txn.success if outcome.succeeded else txn.failure
            for operation, part in zip(branch, outcome.responses, strict=False):
                inner = (
                    part.response_put
                    or part.response_range
                    or part.response_delete_range
                    or part.response_txn
                )
                yield from _v3_changes(operation.request, inner, revision, get, get_response)
    for pair in gone:
        yield revision, Label("delete ", key_label(pair.key))


def _put_label(key: str | bytes, value: str | bytes) -> Label:
    return Label("put ", pair_label(key, value))

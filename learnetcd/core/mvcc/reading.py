"""Reading: the answer to a range request.

The request names keys, and may ask for an older revision, for an order, for a filter and for a
limit. They work in this order:

    all keys of the range, as they were at the revision       `count`
    those whose create and mod revision lie within bounds
    sorted
    the first `limit` of them                                 `more`: there were others

Differs: where keys are equal by what they are sorted by, they stay in the order of their names. In
etcd their order is random.

Source: etcd 3.4 etcdserver/apply.go, Range.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.core.mvcc.key_range import key_range
from learnetcd.core.mvcc.key_space import KeySpace
from learnetcd.core.mvcc.rules import READ_AT, RevisionFacts, require
from learnetcd.core.wire.rpcpb.kv import RangeRequest, RangeResponse, SortOrder, SortTarget
from learnetcd.core.wire.rpcpb.values import KeyValue, ResponseHeader

SORTED_BY = {
    SortTarget.KEY: lambda kv: kv.key,
    SortTarget.VERSION: lambda kv: kv.version,
    SortTarget.CREATE: lambda kv: kv.create_revision,
    SortTarget.MOD: lambda kv: kv.mod_revision,
    SortTarget.VALUE: lambda kv: kv.value,
}


def read_range(key_space: KeySpace, request: RangeRequest) -> RangeResponse:
    """Answer a request; `RefusedByRule` if its revision can't be read."""
    revision = request.revision if request.revision > 0 else None
    if revision is not None:
        check_revision(key_space, revision)
    header = ResponseHeader(revision=key_space.current_revision)
    kvs = key_space.in_range(key_range(request.key, request.range_end), revision)
    count = len(kvs)
    if request.count_only:
        return RangeResponse(header, count=count)
    if has_bounds(request):
        kvs = [kv for kv in kvs if passes(request, kv)]
    kvs = in_order(kvs, request)
    limit = request.limit if request.limit > 0 else len(kvs)
    shown = kvs[:limit]
    if request.keys_only:
        shown = [replace(kv, value=b"") for kv in shown]
    return RangeResponse(header, tuple(shown), more=len(kvs) > limit, count=count)


def check_revision(key_space: KeySpace, revision: int) -> None:
    """Refuse a revision that is not there yet, or not any more."""
    facts = RevisionFacts(revision, key_space.current_revision, key_space.compact_revision)
    require(READ_AT, facts)


def passes(request: RangeRequest, kv: KeyValue) -> bool:
    """Whether a key lies within the bounds of the request. 0 is no bound."""
    return (
        (not request.min_mod_revision or kv.mod_revision >= request.min_mod_revision)
        and (not request.max_mod_revision or kv.mod_revision <= request.max_mod_revision)
        and (not request.min_create_revision or kv.create_revision >= request.min_create_revision)
        and (not request.max_create_revision or kv.create_revision <= request.max_create_revision)
    )


def in_order(kvs: list[KeyValue], request: RangeRequest) -> list[KeyValue]:
    """Sort keys, which come in the order of their names, as the request wants them."""
    if request.sort_order == SortOrder.NONE:
        if request.sort_target == SortTarget.KEY:
            return kvs
        if request.limit > 0 and not has_bounds(request):
            # etcd 3.4 looks only one key further than the limit before it sorts. It means to fetch
            # all, but forgets this case. So the answer is not the lowest of all.
            kvs = kvs[: request.limit + 1]
    descending = request.sort_order == SortOrder.DESCEND
    by = SORTED_BY.get(request.sort_target, SORTED_BY[SortTarget.KEY])  # `checks` refuses others
    return sorted(kvs, key=by, reverse=descending)


def has_bounds(request: RangeRequest) -> bool:
    """Whether the request filters by revision."""
    return bool(
        request.min_mod_revision
        or request.max_mod_revision
        or request.min_create_revision
        or request.max_create_revision
    )

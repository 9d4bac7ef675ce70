"""Reading: serving a range request.

Besides a key range, a request may specify a past revision, filters, a sort order and a limit. They
are applied in this order:

    all keys of the range, as they were at the revision       `count`
    those whose create and mod revision lie within bounds
    sorted
    the first `limit` of them                                 `more`: there were others

Differs: keys that tie on the sort target stay in key order. In etcd their order is arbitrary.

Source: etcd 3.4 etcdserver/apply.go, Range.
"""

from dataclasses import replace

from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.store_v3.key_space import KeySpace
from learnetcd.etcd.store_v3.rules import READ_AT, RevisionFacts, require
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse, SortOrder, SortTarget
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader

SORT_KEYS = {
    SortTarget.KEY: lambda kv: kv.key,
    SortTarget.VERSION: lambda kv: kv.version,
    SortTarget.CREATE: lambda kv: kv.create_revision,
    SortTarget.MOD: lambda kv: kv.mod_revision,
    SortTarget.VALUE: lambda kv: kv.value,
}


def read_range(key_space: KeySpace, request: RangeRequest) -> RangeResponse:
    """Serve a range request, raising `RuleViolationError` if its revision is unavailable."""
    revision = request.revision if request.revision > 0 else None
    if revision is not None:
        check_revision(key_space, revision)
    header = ResponseHeader(revision=key_space.current_revision)
    kvs = key_space.in_range(key_range(request.key, request.range_end), revision)
    count = len(kvs)
    if request.count_only:
        return RangeResponse(header, count=count)
    if has_revision_filters(request):
        kvs = [kv for kv in kvs if passes_filters(request, kv)]
    kvs = sort_kvs(kvs, request)
    limit = request.limit if request.limit > 0 else len(kvs)
    returned = kvs[:limit]
    if request.keys_only:
        returned = [replace(kv, value=b"") for kv in returned]
    return RangeResponse(header, tuple(returned), more=len(kvs) > limit, count=count)


def check_revision(key_space: KeySpace, revision: int) -> None:
    """Reject a revision that is in the future or has been compacted."""
    facts = RevisionFacts(revision, key_space.current_revision, key_space.compact_revision)
    require(READ_AT, facts)


def passes_filters(request: RangeRequest, kv: KeyValue) -> bool:
    """Whether a key passes the request's revision filters. 0 means no bound."""
    return (
        (not request.min_mod_revision or kv.mod_revision >= request.min_mod_revision)
        and (not request.max_mod_revision or kv.mod_revision <= request.max_mod_revision)
        and (not request.min_create_revision or kv.create_revision >= request.min_create_revision)
        and (not request.max_create_revision or kv.create_revision <= request.max_create_revision)
    )


def sort_kvs(kvs: list[KeyValue], request: RangeRequest) -> list[KeyValue]:
    """Sort keys as requested. They arrive in key order."""
    if request.sort_order == SortOrder.NONE:
        if request.sort_target == SortTarget.KEY:
            return kvs
        if request.limit > 0 and not has_revision_filters(request):
            # In this case etcd 3.4 fetches only limit + 1 keys before sorting, although it should
            # fetch them all. The result may therefore miss the lowest values in the range.
            kvs = kvs[: request.limit + 1]
    descending = request.sort_order == SortOrder.DESCEND
    # `checks` rejects an unknown target, but only in the requests of this member's own clients.
    sort_key = SORT_KEYS.get(request.sort_target, SORT_KEYS[SortTarget.KEY])
    return sorted(kvs, key=sort_key, reverse=descending)


def has_revision_filters(request: RangeRequest) -> bool:
    """Whether the request filters by revision."""
    return bool(
        request.min_mod_revision
        or request.max_mod_revision
        or request.min_create_revision
        or request.max_create_revision
    )

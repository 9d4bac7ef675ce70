"""The apiserver's watch cache: its copy of the objects of a kind, filled by list-and-watch.

    watch_cache(world, "Pod")       the Pods that the cache holds, and its resourceVersion

The cache is not stored anywhere. It is computed from the responses that the run's clients have
received, so it rewinds with the run: the last list that was followed by a watch, plus all events
since.

Source: k8s.io/apiserver pkg/storage/cacher.
"""

from dataclasses import dataclass

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.store_v3.key_range import end_of_prefix, key_range
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse
from learnetcd.etcd.wire.rpcpb.values import EventType, KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchResponse
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.kubernetes.apiserver import revision_of
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject, decode, key_of
from learnetcd.stepping.simulator.world import World

WATCH_CACHE = "Watch cache"
"""The client name on the cache's requests. In older recordings, requests have no name."""


@dataclass(slots=True)
class WatchCache:
    """A copy of the keys under one prefix."""

    kvs: dict[bytes, KeyValue]
    resource_version: int
    """The revision of the list, or of the last event since."""
    watch_id: int
    """The latest watch that fed it."""

    @property
    def items(self) -> list[ApiObject]:
        """The objects, sorted by name."""
        return [decode(self.kvs[key]) for key in sorted(self.kvs)]


def stored_objects(world: World, member: int, kind: str) -> list[ApiObject]:
    """Return the objects of a kind in a member's own store, sorted by name."""
    prefix = key_of(kind)
    keys = world.member(member).v3.store.keys
    return [decode(kv) for kv in keys.in_range(key_range(prefix, end_of_prefix(prefix)))]


def watch_cache(world: World, kind: str) -> WatchCache | None:
    """Return the cache of a kind, or None if nothing has listed and watched that kind."""
    prefix = key_of(kind)
    cache = None
    last_list = None  # the response to the previous request, if that listed this kind
    for record in world.clients.values():
        if record.client not in ("", WATCH_CACHE):
            continue
        message = record.request.message if isinstance(record.request, V3Request) else None
        if isinstance(message, WatchCreateRequest) and message.key == prefix:
            # A watch that continues from a list starts a new cache. Any other resumes the old one.
            if last_list is not None and message.start_revision == revision_of(last_list) + 1:
                kvs = {kv.key: kv for kv in last_list.kvs}
                cache = WatchCache(kvs, revision_of(last_list), record.request_id)
            if cache is not None:
                apply_events(cache, record)
        is_list = isinstance(message, RangeRequest) and message.key == prefix
        last_list = _range_response(record) if is_list else None
    return cache


def _range_response(record: ClientRecord) -> RangeResponse | None:
    match record.answer:
        case V3MemberResponse(response=RangeResponse() as response):
            return response
        case _:
            return None


def apply_events(cache: WatchCache, watch: ClientRecord) -> None:
    """Update the cache with everything that one watch has received."""
    cache.watch_id = watch.request_id
    for response in watch.notices:
        assert isinstance(response, WatchResponse), "this is a v3 watch"
        for event in response.events:
            assert event.kv is not None, "every event has a key"
            cache.resource_version = event.kv.mod_revision
            if event.type == EventType.DELETE:
                cache.kvs.pop(event.kv.key, None)
            else:
                cache.kvs[event.kv.key] = event.kv

"""Whether a named client is up to date on a v3 key: `client Ann knows x`, `client Ann follows x`.

A client knows only what its own reads and watches have told it.
"""

from collections.abc import Iterator

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.store_v3.key_range import key_range
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest, WatchResponse
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members


def knows(world: World, client: str, key: bytes) -> bool:
    """Whether the last value of a key that a client has received is the current one."""
    records = _reads_and_watches(world, client, key)
    records.sort(key=lambda record: record.watches)  # an open watch has the latest news
    values = [kv.value for record in records for kv in _received(record) if kv.key == key]
    stores = [member.v3.store for member in running_members(world)]
    if not values or not stores:
        return False
    current = max(stores, key=lambda store: store.revision).keys.get(key)
    return current is not None and current.value == values[-1]


def follows(world: World, client: str, key: bytes) -> bool:
    """Whether a client's open watch names a revision that leaves no gap after its last news."""
    known_revision = 0
    for record in _reads_and_watches(world, client, key):
        match record.request, record.answer:
            case V3Request(WatchCreateRequest(start_revision=start)), _:
                if record.watches and 0 < start <= known_revision + 1:
                    return True
                for kv in _received(record):
                    known_revision = kv.mod_revision
            case V3Request(RangeRequest() as read), V3MemberResponse(response=response):
                if isinstance(response, RangeResponse) and response.header:
                    known_revision = read.revision or response.header.revision
    return False


def _reads_and_watches(world: World, client: str, key: bytes) -> list[ClientRecord]:
    records = []
    for record in world.clients.values():
        match record.request:
            case V3Request(RangeRequest() | WatchCreateRequest() as request):
                if record.client == client and key in key_range(request.key, request.range_end):
                    records.append(record)
    return records


def _received(record: ClientRecord) -> Iterator[KeyValue]:
    match record.answer:
        case V3MemberResponse(response=RangeResponse(kvs=kvs)):
            yield from kvs
    for notice in record.notices:
        if isinstance(notice, WatchResponse):
            yield from (event.kv for event in notice.events if event.kv)

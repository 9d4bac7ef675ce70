"""The two stores: the same request in either API, and a note for a user who reads the wrong one.

    put_request(V3, "x", "1")         Put x=1
    put_request(V2, "x", "1")         PUT /v2/keys/x

A key that was written through one API does not exist for the other. Only v2 has TTLs on keys and
reads that go through the log.
"""

from learnetcd.errors import unknown_name_error
from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind, Request, WatchRequest
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.setup import V2, V3
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import text_to_bytes

READ_MODES = {
    "linearizable": ReadKind.INDEX,
    "serializable": ReadKind.LOCAL,
    **{kind.value: kind for kind in ReadKind},
}
"""The names that v3 and v2 have for the ways to read. In v3, a quorum read is linearizable."""


def put_request(api: str, key: str, value: str) -> Request:
    """A request to set a key."""
    if _is_v3(api):
        return V3Request(PutRequest(text_to_bytes(key), text_to_bytes(value)))
    return KeyRequest(Method.PUT, key, value)


def get_request(api: str, key: str, read: str) -> Request:
    """A request to read a key in one of the `READ_MODES`."""
    if read not in READ_MODES:
        raise unknown_name_error("read mode", read, READ_MODES)
    if _is_v3(api):
        is_local = READ_MODES[read] is ReadKind.LOCAL
        return V3Request(RangeRequest(text_to_bytes(key), serializable=is_local))
    return KeyRequest(Method.GET, key, read=READ_MODES[read])


def delete_request(api: str, key: str) -> Request:
    """A request to delete a key."""
    if _is_v3(api):
        return V3Request(DeleteRangeRequest(text_to_bytes(key)))
    return KeyRequest(Method.DELETE, key)


def watch_request(api: str, key: str, *, stream: bool) -> Request:
    """A request to watch a key. In v3, every watch is a stream."""
    if _is_v3(api):
        return V3Request(WatchCreateRequest(text_to_bytes(key)))
    return WatchRequest(key, recursive=True, stream=stream)


def only_store_with(world: World, key: str) -> str:
    """The API whose store has this key at a running member; empty if both have it, or neither."""
    name = key.lstrip("/")
    members = world_queries.running_members(world) if name else []
    in_v2 = any(member.node_at(name) for member in members)
    in_v3 = any(_has_v3_key(member, name) for member in members)
    if in_v2 == in_v3:
        return ""
    return V2 if in_v2 else V3


def _has_v3_key(member: Member, name: str) -> bool:
    """Whether a member's v3 store has this key, with or without a leading slash."""
    return any(member.v3.store.keys.get(text_to_bytes(key)) for key in (name, f"/{name}"))


def other_store_note(world: World, request: Request) -> str:
    """If this is a read of a key that only the other store has, a sentence that says so."""
    match request:
        case KeyRequest(method=Method.GET):
            api = V2
            key = request.path
        case V3Request(message=RangeRequest(range_end=b"") as read):
            api = V3
            key = read.key.decode(errors="replace")
        case _:
            return ""
    store = only_store_with(world, key)
    if store in ("", api):
        return ""
    return f"{key.lstrip('/')} is in the {store} store, which a {api} read does not see."


def _is_v3(api: str) -> bool:
    if api not in (V2, V3):
        raise unknown_name_error("API", api, (V2, V3))
    return api == V3

"""The request with which Enter steps from a box of Inside into the tiny edition."""

import posixpath

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest
from learnetcd.stepping.code_view.rerun import Rerun
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World

SUBSTITUTE = Rerun("put", "x", "1", is_substitute=True)
TINY_MEMBERS = 3

MAX_REQUEST_CHARACTERS = 2000
"""A rerun must fit in an environment variable, also on Windows."""


def plan_rerun(world: World, record: ClientRecord, leader: int) -> Rerun:
    """The same request in the tiny edition, or else a put."""
    rerun = _translate(record)
    if rerun.verb != "put":
        rerun = rerun._replace(value=_last_written(world, record, rerun.key))
    if max(record.member, leader) > TINY_MEMBERS:  # only their roles carry over
        return rerun._replace(leader="S1" if record.member == leader else "S2")
    return rerun._replace(member=member_name(record.member), leader=member_name(leader))


def _last_written(world: World, record: ClientRecord, key: str) -> str | None:
    """The value that the puts and deletes before a request have left in a key."""
    value = None
    for other in world.clients.values():
        if other.outcome == "done" and other.answered_in < record.asked_in:
            earlier = _translate(other)
            if earlier is not SUBSTITUTE and earlier.key == key and earlier.verb != "get":
                value = earlier.value
    return value


def _translate(record: ClientRecord) -> Rerun:
    match record.request:
        case V3Request(message=message):
            try:
                rerun = _translate_v3(message)
            except UnicodeDecodeError:
                return SUBSTITUTE
        case KeyRequest() as request:
            rerun = _translate_v2(request)
        case _:
            return SUBSTITUTE
    is_root = not posixpath.normpath(f"/{rerun.key}").strip("/")
    is_long = len(rerun.key) + len(rerun.value or "") > MAX_REQUEST_CHARACTERS
    return SUBSTITUTE if is_root or is_long else rerun


def _translate_v3(message: object) -> Rerun:
    match message:
        case PutRequest(key=key, value=value, lease=lease, ignore_value=False):
            return Rerun("put", key.decode(), value.decode(), is_substitute=bool(lease))
        case DeleteRangeRequest(key=key, range_end=b""):
            return Rerun("delete", key.decode())
        case RangeRequest(key=key, range_end=b"", revision=0):
            return Rerun("get", key.decode(), is_local=message.serializable)
    return SUBSTITUTE


def _translate_v2(request: KeyRequest) -> Rerun:
    key = request.path.removeprefix("/")
    has_options = request != KeyRequest(request.method, request.path, request.value, request.read)
    match request.method:
        case Method.PUT:
            return Rerun("put", key, request.value, is_substitute=has_options)
        case Method.DELETE if not has_options:
            return Rerun("delete", key)
        case Method.GET if not has_options:
            return Rerun("get", key, is_local=request.read is ReadKind.LOCAL)
    return SUBSTITUTE

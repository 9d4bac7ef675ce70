"""The tiny edition's code for what the simulator skips: the HTTP handler, and the WAL's file.

A page only lists it. It runs when the user steps in, with the request that `plan_rerun` gives.
"""

from __future__ import annotations

import posixpath
from dataclasses import replace

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest, Method, ReadKind
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest, RangeRequest
from learnetcd.stepping.code_view.replay import listing
from learnetcd.stepping.code_view.rerun import Rerun
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World
from learnetcd.views.pages.page import Code, Heading, Page

SKIPS_HTTP = "The simulator skips HTTP. The tiny edition, a small etcd, runs this code:"
SKIPS_FILES = "The simulator skips files, so these lines have not run."
FSYNC_FOLLOWS = "Further down is the fsync itself, from the tiny edition, a small etcd."
SUBSTITUTE = Rerun("put", "x", "1", is_substitute=True)
TINY_MEMBERS = 3

MAX_REQUEST_CHARACTERS = 2000
"""A rerun must fit in an environment variable, also on Windows."""


def add_handler(page: Page) -> None:
    """List the HTTP handler, and the method with which it hands a request to the member."""
    page.heading, handler = _listing("server:handle_key")
    page.say(SKIPS_HTTP, "comment")
    heading, submit = _listing("member:Member.submit")
    page.blocks += [handler, Heading(heading), submit]


def add_fsync(page: Page) -> None:
    """List the function that writes and syncs the WAL's file, and then its caller."""
    heading, write = _listing("wal:write_and_sync")
    page.add(Heading(heading))
    page.say(SKIPS_FILES, "comment")
    heading, save = _listing("wal:Wal.save")
    page.blocks += [write, Heading(heading), save]


def _listing(symbol: str) -> tuple[str, Code]:
    """A function's heading, and its lines without a class's indentation."""
    code = listing("", f"learnetcd.tiny.{symbol}", reason="")
    first = code.lines[0].text
    indent = len(first) - len(first.lstrip())
    lines = tuple(replace(line, text=line.text[indent:]) for line in code.lines)
    return f"The tiny edition's {code.function} in {code.path}", Code(replace(code, lines=lines))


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

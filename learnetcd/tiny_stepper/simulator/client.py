"""The far end of a member's connections: a client's request, or a peer's message, over HTTP."""

import json
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache
from http import HTTPStatus
from itertools import count
from typing import TYPE_CHECKING, Any, Literal
from urllib.parse import quote, urlencode

import h11
import trio
from trio.testing import MemoryReceiveStream, MemorySendStream

from learnetcd.hooks.literals import Status
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.tree_labels import in_order_label, path_label
from learnetcd.tiny_stepper.drawing.frames.v3_labels import request_label
from learnetcd.tiny_stepper.simulator.loading.guard import OtherDesignError
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.view_model.labels import Label, abbreviation, key_label, option, pair_label
from learnetcd.view_model.model import ClientState

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.world import Packet

KEY_NOT_FOUND = 100
TIMED_OUT = 300
TREE_ERRORS = (102, 104, 107, 108)
"""Those whose cause is only a path, such as "Not a file"."""
TYPED_OPTIONS = {
    "ttl": "TTL {} s",
    "recursive": "recursive",
    "prevValue": "if it is {}",
    "prevIndex": "if at index {}",
}
FALSE_CONDITION = (HTTPStatus.NOT_FOUND, HTTPStatus.PRECONDITION_FAILED)

CLIENT = "client"
_decode = lru_cache(maxsize=256)(api.decode)

RequestVerb = Literal["put", "get", "delete", "watch"]


@dataclass(frozen=True)
class Response:
    """What a client has learned."""

    state: ClientState = "waiting"
    text: str = ""
    """`201 Created`, the value that was read, a watch's event, or the error."""
    value: str | None = None
    index: int = 0
    status: int = 0
    """The HTTP status, or 0 after a timeout or without a complete response."""
    action: str = ""
    """What etcd calls the event, such as `compareAndSwap`. An error has none."""
    error_code: int = 0
    """etcd's `errorCode`, if the response has one."""
    v3: Any = None
    """The `api.Response` to a v3 request."""

    @property
    def label(self) -> str:
        """Its text in a picture, where an empty value must be visible too."""
        return '""' if self.state == "ok" and not self.text else self.text


CONNECTION_LOST = Response("unknown", "connection lost")
CANCELED = Response("unknown", "canceled")
TIMEOUT = Response("unknown", "timed out")
NO_RESPONSE = Response("unknown", "no response")
"""The client has given up on a paused member."""


@dataclass(eq=False)
class Request:
    """A request for one key. A watch ends with its first event."""

    id: int
    name: str
    """The member that receives it."""
    verb: RequestVerb
    key: str
    value: str | None = None
    is_local: bool = False
    """Whether a get reads the member's store without going through the log."""
    options: Mapping[str, str] = field(default_factory=dict)
    """Further parameters of the v2 API, such as `prevValue`, `waitIndex` or `ttl`."""
    is_in_order: bool = False
    """Whether a put creates the next key in a directory."""
    job: int = 0
    """The number of the etcdctl command that has sent it."""
    is_follow_up: bool = False
    """Whether that command has sent another before, so that the user has not asked for this one."""
    typed_verb: str = ""
    """That command's verb, if the request is for v2's keys. Its watch may go on after an event."""
    response: Response = Response()
    command: str = ""
    """What its handler has put into the member's inbox."""
    missed: str = ""
    """The acknowledged write that makes a local read stale, such as `put x=2`."""
    client: str = CLIENT
    """Its sender. What the user sends with a key or a click is from "You"."""
    sent: bytes = b""
    received: bytes = b""
    """What has crossed its connection."""
    sent_ms: int = 0
    answered_ms: int | None = None
    v3: str = ""
    """A v3 request as JSON, in place of a key, a value and options."""
    notices: tuple[api.Notice, ...] = ()
    """What a v3 watch has received. It goes on waiting after each."""
    position: int = 0
    """The revision up to which a v3 watch has been sent every change."""
    operation: str = ""
    """What an operator asks for, such as `member add`. The key and the value are its arguments."""
    operation_path: str = ""
    """The path of its first HTTP request."""

    @property
    def message(self) -> object:
        """The v3 request."""
        return _decode(self.v3) if self.v3 else None

    @property
    def expects_response(self) -> bool:
        """Whether it waits, and is not a stream, which may wait forever."""
        is_stream = self.notices or (self.typed_verb and self.verb == "watch")
        return self.response.state == "waiting" and not is_stream

    @property
    def label(self) -> Label:
        """`put x=1`, or `put x=2 (prevValue 1)`."""
        if self.v3 and "arranged" in self.options:
            return Label(request_label(self.message), option("sorted or filtered"))
        if self.v3:
            return request_label(self.message)
        if self.operation:
            argument = "" if self.operation == "backup" else self.key  # its name is a flag
            words = f"{self.operation} {argument}".strip()
            return Label(abbreviation(words, words.removeprefix("member ")), verb=self.operation)
        if self.typed_verb:
            return _typed_label(self)
        options = ", ".join(f"{name} {value}" for name, value in self.options.items())
        operand = _operand(self.key, self.value)
        return Label(f"{self.verb} ", operand, option(options), verb=self.verb)

    @property
    def method(self) -> str:
        """Its HTTP method."""
        if self.is_in_order or self.operation == "member add":
            return "POST"
        return "GET" if self.verb == "watch" else self.verb.upper()

    @property
    def is_quorum_read(self) -> bool:
        """Whether it is a get that must be linearizable."""
        return self.verb == "get" and not self.is_local

    @property
    def path(self) -> str:
        """The path of its URL."""
        if self.operation:
            return self.operation_path
        return f"/v2/keys/{quote(self.key.removeprefix('/'))}"

    @property
    def target(self) -> str:
        """The path and the query of its URL."""
        query = dict(self.options)
        if self.is_quorum_read:
            query["quorum"] = "true"
        elif self.verb == "watch":
            query["wait"] = "true"
        return f"{self.path}?{urlencode(query)}" if query else self.path


def status_of(request: Request) -> Status:
    """A request's state as `Cluster` classifies it. There, a false condition is no error.

    Nor is the renewal of a lease that has ended, which gRPC's layer answers with a TTL of 0.
    """
    response = request.response
    if response.state == "waiting":
        return "pending"
    if response.state == "unknown":
        is_closed = request.verb == "watch" and (request.v3 or response == CANCELED)
        return "closed" if is_closed else "unknown"
    if isinstance(request.message, api.Renew) and response.text == api.LEASE_NOT_FOUND:
        return "ok"
    is_false = is_swap(request) and response.status in FALSE_CONDITION
    return "ok" if response.state == "ok" or is_false else "rejected"


def is_swap(request: Request) -> bool:
    """Whether a put has a condition."""
    return "prevValue" in request.options or "prevExist" in request.options


def _typed_label(request: Request) -> Label:
    """`mk jobs/+=mail (TTL 5)`. etcdctl's verb already says what some options would."""
    verb = request.typed_verb
    operand = path_label(request.key)
    if request.value is not None:
        pair = in_order_label if request.is_in_order else pair_label
        operand = pair(request.key, request.value)
    options = request.options.items()
    shown = [TYPED_OPTIONS[name].format(text) for name, text in options if name in TYPED_OPTIONS]
    is_pair = request.value is not None
    return Label(f"{verb} ", operand, option(", ".join(shown)), verb="put" if is_pair else verb)


def _operand(key: str, value: str | None) -> Label:
    key = key.removeprefix("/")  # as on its entry
    return key_label(key) if value is None else pair_label(key, value)


async def serve_message(machine: Machine, packet: Packet) -> None:
    """Let a member's server receive an encoded Raft message."""
    data = packet.data
    world = machine.world
    is_unseen = not (world.records_calls or world.guard.debugging.is_attached)
    if is_unseen and _pass_on(machine, data):
        return
    handler = machine.modules.peer_handler(machine.member)
    http, sent = encode(machine.name, "POST", "/raft", data)
    http.receive_data(await exchange(machine, handler, sent))
    response, _ = http.trailing_data
    if not response.startswith(b"HTTP/1.1 4"):
        world.has_accepted_message = True
    elif not world.has_accepted_message:
        raise OtherDesignError(
            "its server rejects the simulator's `POST /raft`.\nThe simulator delivers messages "
            f"itself. The response was: {_read_body(http).decode(errors='replace').strip()}"
        )


def _pass_on(machine: Machine, data: bytes) -> bool:
    """Do without HTTP, a third of a message's cost, if the server would only pass a message on."""
    world, member = machine.world, machine.member
    if not (world.sources.has_released_server and world.has_accepted_message):
        return False
    if not isinstance(member.inbox, trio.MemorySendChannel):
        return False
    message = machine.modules.codec.decode(data)
    if not world.sources.is_whole and message.sender not in member.raft.peers:
        return False
    try:
        member.inbox.send_nowait(message)
    except trio.WouldBlock:
        return False
    return True


async def serve_request(machine: Machine, request: Request) -> None:
    """Let a member's server handle a client's request, and record the response."""
    writes = [write for write in _writes(machine, request) if write.path == request.path]
    acknowledged = [write for write in writes if write.response.action]
    sends = count(1)

    async def on_send(_data: bytes) -> None:
        # A watch gets its headers at once, so its step is that of the body.
        if next(sends) == (2 if request.verb == "watch" else 1):
            await machine.wait_at("response", request=request)

    handler = machine.modules.client_handler(machine.member)
    body = b"" if request.value is None else urlencode({"value": request.value}).encode()
    http, request.sent = encode(machine.name, request.method, request.target, body)
    received = await exchange(machine, handler, request.sent, on_send)
    if not machine.is_caller_alive():
        return
    request.received = received
    http.receive_data(received)
    try:
        head: Any = http.next_event()
        request.response = _read_response(request, head, _read_body(http))
    except h11.ProtocolError, ValueError, LookupError, TypeError, AttributeError:
        request.response = Response("unknown", "malformed response")
        return
    if request.verb == "get" and request.response.state == "ok":
        missed = [*_missed_writes(request.response, acknowledged, _writes(machine, request))]
        if request.is_quorum_read:
            machine.world.safety.check_read(request, missed)
        elif missed:
            request.missed = missed[0].label.without_options


def _missed_writes(
    seen: Response, acknowledged: Sequence[Request], writes: Sequence[Request]
) -> Iterator[Request]:
    """The writes that were acknowledged before a read, but that it lacks, the latest first."""
    for write in reversed(acknowledged):
        if not seen.action:
            is_older = not any(_may_remove(other, write) for other in writes)
        else:
            is_older = seen.index < write.response.index
        if is_older and (seen.value, bool(seen.action)) != _outcome_of(write):
            yield write


def _outcome_of(write: Request) -> tuple[str | None, bool]:
    """The value that a write leaves, and whether its path then exists, as a directory does."""
    return write.response.value, write.verb != "delete"


def _may_remove(request: Request, write: Request) -> bool:
    """Whether a delete, or a put with a TTL, can explain why an acknowledged write is gone."""
    if request.verb != "delete" and "ttl" not in request.options:
        return False
    if "ttl" in request.options and request.path != write.path:  # that of a directory above it
        return True
    response = request.response
    return response.state in ("waiting", "unknown") or response.index >= write.response.index


def _writes(machine: Machine, read: Request) -> list[Request]:
    """The writes to the key of a read, or to a directory above it."""
    return [
        request
        for request in machine.world.requests[machine.world.forgotten :]
        if request.method in ("PUT", "DELETE") and not request.v3
        if f"{read.path}/".startswith(f"{request.path}/")
    ]


def encode(
    host: str, method: str, target: str, body: bytes, headers: Mapping[str, str] | None = None
) -> tuple[h11.Connection, bytes]:
    """The client's side of a new connection, and the bytes of its request."""
    http = h11.Connection(h11.CLIENT)
    fields = {"Host": host, "Content-Length": str(len(body)), **(headers or {})}
    head = h11.Request(method=method, target=target, headers=list(fields.items()))
    parts = (head, h11.Data(body), h11.EndOfMessage())
    return http, b"".join(http.send(part) or b"" for part in parts)


async def exchange(
    machine: Machine,
    handler: Callable[..., Awaitable[None]],
    request: bytes,
    on_send: Callable[[bytes], Awaitable[None]] | None = None,
) -> bytes:
    """Serve a connection with one request, and return the response. `on_send` sees each part."""
    received = bytearray()
    incoming = MemoryReceiveStream()
    incoming.put_data(request)

    async def handle(*arguments: object) -> None:
        try:
            await handler(*arguments)
        finally:
            incoming.put_eof()  # not earlier, or the handler would see its client hang up

    async def take_data() -> None:
        with suppress(trio.WouldBlock):  # the server has sent no bytes
            data = bytes(outgoing.get_data_nowait())
            received.extend(data)
            if on_send:
                await on_send(data)

    outgoing = MemorySendStream(send_all_hook=take_data)
    await machine.modules.server.serve_connection(handle, trio.StapledStream(outgoing, incoming))
    return bytes(received)


def _read_body(http: h11.Connection) -> bytes:
    data = b""
    while isinstance(event := http.next_event(), h11.Response | h11.Data):
        if isinstance(event, h11.Data):
            data += event.data
    return data


def _read_response(request: Request, head: h11.Response, data: bytes) -> Response:
    status = head.status_code
    if request.verb == "watch" and not data:
        return Response("failed", "closed without an event")
    body = json.loads(data)
    if "node" in body:
        node = body["node"]
        action = str(body.get("action") or request.verb)
        value = node.get("value")
        text = f"{status} {head.reason.decode()}"
        if request.verb == "get":
            text = "a directory" if node.get("dir") else str(node["value"])
        elif request.verb == "watch":
            brief = action.removeprefix("compareAnd").lower()
            text = Label(abbreviation(action, brief), " ", _operand(node["key"], value))
        index = 0 if node.get("dir") and "key" not in node else node["modifiedIndex"]  # the root
        return Response("ok", text, value, index, status, action)
    code = body.get("errorCode", 0)
    if code == TIMED_OUT:
        return TIMEOUT
    if code == KEY_NOT_FOUND:
        text = "not found"
    elif status == HTTPStatus.PRECONDITION_FAILED or code in TREE_ERRORS:
        text = body["message"].lower()
    else:
        text = str(body.get("cause") or body["message"])
    is_ok = code == KEY_NOT_FOUND and request.verb != "put"
    return Response("ok" if is_ok else "failed", text, status=status, error_code=code)

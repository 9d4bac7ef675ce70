"""The far end of a member's connections: a client's request, or a peer's message, over HTTP."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Any
from urllib.parse import quote, urlencode

import h11
import trio
from trio.testing import MemoryReceiveStream, MemorySendStream

from learnetcd.stepping.code_view import Call
from learnetcd.stepping.labels import Label, key_label, pair_label
from learnetcd.stepping.stage.model import ClientState
from learnetcd.stepping.tiny_cluster.guard import OtherDesignError
from learnetcd.stepping.tiny_cluster.machine import Machine

KEY_NOT_FOUND = 100
TIMED_OUT = 300


@dataclass(frozen=True)
class Response:
    """What a client has learned."""

    state: ClientState = "waiting"
    text: str = ""
    """`201 Created`, the value that was read, or the error."""
    value: str | None = None
    index: int = 0


CONNECTION_LOST = Response("unknown", "connection lost")
TIMEOUT = Response("unknown", "timed out")


@dataclass(eq=False)
class Request:
    """A put, or a get if it has no value."""

    id: int
    name: str
    """The member that receives it."""
    key: str
    value: str | None = None
    is_local: bool = False
    """Whether a get reads the member's store without going through the log."""
    response: Response = Response()
    command: str = ""
    """What its handler has put into the member's inbox."""
    calls: list[Call] = field(default_factory=list)
    """The calls of the step in which it arrived, which include its handler."""

    @property
    def label(self) -> Label:
        """`put x=1`."""
        key = self.key.removeprefix("/")  # as on its entry
        if self.value is None:
            return Label("get ", key_label(key), verb="get")
        return Label("put ", pair_label(key, self.value), verb="put")

    @property
    def method(self) -> str:
        """Its HTTP method."""
        return "GET" if self.value is None else "PUT"

    @property
    def target(self) -> str:
        """The path and the query of its URL."""
        path = f"/v2/keys/{quote(self.key.removeprefix('/'))}"
        return f"{path}?quorum=true" if self.value is None and not self.is_local else path


async def serve_message(machine: Machine, data: bytes) -> None:
    """Let a member's server receive an encoded Raft message."""
    handler = partial(machine.modules.server.handle_peer, machine.member)
    http = await _exchange(machine, handler, "POST", "/raft", data)
    response, _ = http.trailing_data
    if not response.startswith(b"HTTP/1.1 4"):
        machine.world.has_accepted_message = True
    elif not machine.world.has_accepted_message:
        raise OtherDesignError(
            "its server rejects the simulator's `POST /raft`.\nThe simulator does not run your "
            f"`send_to_peer`. The response was: {_read_body(http).decode(errors='replace').strip()}"
        )


async def serve_request(machine: Machine, request: Request) -> None:
    """Let a member's server handle a client's request, and record the response."""
    request.calls = machine.calls
    writes = [other for other in machine.world.requests if other.method == "PUT"]
    acknowledged = [write for write in writes if write.response.state == "ok"]

    on_send = partial(machine.wait_at, "response", request=request)
    handler = partial(machine.modules.server.handle_client, machine.member, "")
    body = b"" if request.value is None else urlencode({"value": request.value}).encode()
    http = await _exchange(machine, handler, request.method, request.target, body, on_send)
    if not machine.is_caller_alive():
        return
    try:
        request.response = _read_response(request, http)
    except (h11.ProtocolError, ValueError, LookupError, TypeError, AttributeError):
        request.response = Response("unknown", "malformed response")
    if request.method == "GET" and not request.is_local and request.response.state == "ok":
        machine.world.safety.check_read(request, acknowledged)


async def _exchange(
    machine: Machine,
    handler: Callable[..., Awaitable[None]],
    method: str,
    target: str,
    body: bytes,
    on_send: Callable[[], Awaitable[None]] | None = None,
) -> h11.Connection:
    """Serve a connection with one request. Return its client's side, with the response unread."""
    http = h11.Connection(h11.CLIENT)
    headers = [("Host", machine.name), ("Content-Length", str(len(body)))]
    head = h11.Request(method=method, target=target, headers=headers)
    incoming = MemoryReceiveStream()
    for event in (head, h11.Data(body), h11.EndOfMessage()):
        incoming.put_data(http.send(event) or b"")

    async def on_first_send() -> None:
        outgoing.send_all_hook = None
        if on_send:
            await on_send()

    async def handle(*arguments: object) -> None:
        try:
            await handler(*arguments)
        finally:
            incoming.put_eof()  # not earlier, or the handler would see its client hang up

    outgoing = MemorySendStream(send_all_hook=on_first_send)
    stream = trio.StapledStream(outgoing, incoming)
    await machine.modules.server.serve_connection(handle, stream)
    outgoing.close()
    http.receive_data(bytes(outgoing.get_data_nowait()))
    return http


def _read_body(http: h11.Connection) -> bytes:
    data = b""
    while isinstance(event := http.next_event(), h11.Response | h11.Data):
        if isinstance(event, h11.Data):
            data += event.data
    return data


def _read_response(request: Request, http: h11.Connection) -> Response:
    head: Any = http.next_event()
    status = f"{head.status_code} {head.reason.decode()}"
    body = json.loads(_read_body(http))
    if "node" in body:
        node = body["node"]
        text = node["value"] if request.value is None else status
        return Response("ok", str(text), node["value"], node["modifiedIndex"])
    if body.get("errorCode") == KEY_NOT_FOUND:
        return Response("ok", "not found")
    if body.get("errorCode") == TIMED_OUT:
        return TIMEOUT
    return Response("failed", str(body.get("cause") or body["message"]))

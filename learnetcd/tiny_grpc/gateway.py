"""The JSON gateway, which `learnetcd etcdctl`, the Python client and curl use instead of gRPC.

POST /v3/kv/range    {"key":"YQ=="}              200  {"header":{...},"kvs":[...]}
POST /v3/watch       {"create_request":{...}}    200  {"result":{...}}, one line for each
"""

import json
from collections.abc import Iterable
from contextlib import suppress
from typing import Any

import h11
import trio

from learnetcd.etcd.api_v3 import gateway
from learnetcd.etcd.api_v3.message_json import InvalidJsonError, all_from_json, to_json
from learnetcd.etcd.api_v3.services import Method
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import Code, Status
from learnetcd.tiny_grpc.services import Services

MAX_BODY_BYTES = 3 * 2**20


async def handle(services: Services, connection: Any, request: Any) -> None:  # noqa: ANN401 (a copy's classes)
    """Serve one HTTP request."""
    body = await connection.receive_body(MAX_BODY_BYTES)
    path = request.target.decode().partition("?")[0]
    method = gateway.method_for_path(path)
    if method is None or request.method != b"POST":
        return await _reject(connection, Status(Code.NOT_FOUND, "expected a POST like /v3/kv/put"))
    try:
        messages = list(all_from_json(method.request, body)) or [method.request()]
    except InvalidJsonError as error:
        return await _reject(connection, Status(Code.INVALID_ARGUMENT, str(error)))
    call = JsonCall(connection, method, messages, dict(request.headers))
    async with trio.open_nursery() as nursery:
        if method.streaming:
            nursery.start_soon(_cancel_on_hangup, connection.stream, nursery.cancel_scope)
        with suppress(trio.BrokenResourceError):
            await call.finish(await services.serve(call))
        nursery.cancel_scope.cancel()


async def _reject(connection: Any, status: Status) -> None:  # noqa: ANN401
    await connection.respond(gateway.http_status(status), json.loads(gateway.error_body(status)))


async def _cancel_on_hangup(stream: trio.abc.Stream, scope: trio.CancelScope) -> None:
    with suppress(trio.BrokenResourceError):
        await stream.receive_some()
    scope.cancel()


class JsonCall:
    """A call whose requests have all arrived, in one body."""

    def __init__(
        self,
        connection: Any,  # noqa: ANN401
        method: Method,
        requests: list[Message],
        headers: dict[bytes, bytes],
    ) -> None:
        self.path = method.path
        self.requires_leader = b"grpc-metadata-hasleader" in headers
        self._connection = connection
        self._is_stream = bool(method.streaming)
        self._requests = iter(requests if self._is_stream else requests[:1])
        self._has_begun = False
        self._sending = trio.StrictFIFOLock()

    async def receive(self) -> Message | None:
        """Return the next request, or None after the last."""
        return next(self._requests, None)

    async def send(self, messages: Iterable[Message]) -> None:
        """Send responses."""
        texts = [to_json(message) for message in messages]
        async with self._sending:
            for text in texts:
                await self._write(f'{{"result":{text}}}' if self._is_stream else text)

    async def finish(self, status: Status) -> None:
        """End the response, with an error unless the status is OK."""
        if status.code is not Code.OK:
            if not self._has_begun:
                return await _reject(self._connection, status)
            await self._write(gateway.stream_error_body(status))
        await self._connection.send(h11.EndOfMessage())

    async def _write(self, line: str) -> None:
        if not self._has_begun:
            self._has_begun = True
            # A stream reads the socket to notice a hangup, so no other request can follow it.
            headers = {"Connection": "close"} if self._is_stream else {}
            await self._connection.start_response(200, headers)
        await self._connection.send(h11.Data(f"{line}\n".encode()))

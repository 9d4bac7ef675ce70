"""A v3 call: its requests, its responses and its final status.

    async def watch(call: Call) -> None:
        async for request in call:
            await call.send(...)

    async def member_list(call: Call) -> Message:      one request, one answer
        return MemberListResponse(...)

A handler returns its final response, or None if it has already sent everything. If it raises
`RpcError`, the client gets that status. Any other exception is a bug and results in INTERNAL. The
handler is cancelled if the client disconnects or its deadline passes.

Handlers work the same whether the client uses gRPC (`grpc_call`) or JSON (`gateway`).
"""

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Mapping
from typing import Self

import trio

from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import Code, RpcError, Status


class Call(ABC):
    """A call in progress."""

    metadata: Mapping[str, str]
    """The metadata that the client sent with the call."""
    scope: trio.CancelScope
    """The scope of the handler: cancelled when the call ends before its handler does."""
    ended_by: Status | None
    """Why it was cancelled; None if the client has disconnected."""
    _single_request: Message | None = None

    @property
    @abstractmethod
    def certificate_name(self) -> str:
        """The common name of the client's certificate, if it presented a valid one."""

    @abstractmethod
    async def next_request(self) -> Message | None:
        """Wait for the next request. Return None once the client has finished sending."""

    @abstractmethod
    async def send(self, response: Message) -> None:
        """Send one response of a stream, waiting until the client can accept it."""

    def end(self, status: Status | None = None) -> None:
        """End the call early. A status of None means that the client has disconnected."""
        self.ended_by = status
        self.scope.cancel()

    def end_soon(self, status: Status | None = None) -> None:
        """Like `end`, for a cause that may end thousands of calls. A stream may wait its turn.

        Any other call ends at once, so that a client that has left is not granted a lock.
        """
        self.end(status)

    async def request(self) -> Message:
        """Wait for the call's single request, unless it has been read already."""
        if self._single_request is None:
            self._single_request = await self.next_request()
        if self._single_request is None:
            raise RpcError(Status(Code.UNKNOWN, "EOF"))  # Go's word for the end of the bytes
        return self._single_request

    async def request_of[MessageT: Message](self, kind: type[MessageT]) -> MessageT:
        """Like `request`, for a handler that knows the type of its method's request."""
        request = await self.request()
        assert isinstance(request, kind), f"unexpected request: {request}"
        return request

    def __aiter__(self) -> Self:
        """Iterate over the requests until the client has finished sending."""
        return self

    async def __anext__(self) -> Message:
        request = await self.next_request()
        if request is None:
            raise StopAsyncIteration
        return request


type Handler = Callable[[Call], Awaitable[Message | None]]
"""Handles the calls to one method."""


LARGE_REQUEST_BYTES = 1 << 16
"""Requests of at least this many bytes are parsed in a thread."""


async def parse_without_blocking[ParsedT](
    read: Callable[[bytes], ParsedT], data: bytes, workers: trio.CapacityLimiter
) -> ParsedT:
    """Parse a request, using a thread if it is large so that the member keeps running.

    Two megabytes can hold a million tiny messages, which take longer than an election timeout to
    parse. Enforcing limits meanwhile would not help: they ignore unknown fields and streams.
    """
    if len(data) < LARGE_REQUEST_BYTES:
        return read(data)
    return await trio.to_thread.run_sync(read, data, limiter=workers)

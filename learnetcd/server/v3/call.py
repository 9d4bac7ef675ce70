"""A call of the v3 API: the requests that come, the answers that leave, and its end.

    async def watch(call: Call) -> None:
        async for request in call:
            await call.send(...)

    async def member_list(call: Call) -> Message:      one request, one answer
        return MemberListResponse(...)

A handler returns its last answer, or None if it has sent all. Or it raises `Refused`; then the
client gets that status. Any other exception is a bug, and the client gets the status INTERNAL. When
the client leaves, or its time is up, the handler is cancelled.

A client may speak gRPC (`grpc_call`) or send JSON (`gateway`). A handler does not see which.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Mapping
from typing import Self, TypeAlias, TypeVar

import trio

from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.errors import DONE, Code, Refused, Status
from learnetcd.server.failures import first_cause, log_failed_request

INTERNAL_ERROR = Status(Code.INTERNAL, "etcdserver: internal error; the server log has the cause")


class Call(ABC):
    """A call under way."""

    __slots__ = ()

    metadata: Mapping[str, str]
    """What the client says beside its requests."""

    @property
    @abstractmethod
    def certificate_name(self) -> str:
        """The common name of the client's certificate, if a valid one was shown."""

    @abstractmethod
    async def next_request(self) -> Message | None:
        """Wait for a request; None if the client sends no more."""

    @abstractmethod
    async def send(self, answer: Message) -> None:
        """Send one of many answers, as soon as the client has room for it."""

    @abstractmethod
    def end(self, status: Status | None = None) -> None:
        """End the call before its handler does; without a status, the client has left it."""

    async def request(self) -> Message:
        """Wait for the request of a call that has one."""
        request = await self.next_request()
        if request is None:
            raise Refused(Status(Code.UNKNOWN, "EOF"))  # Go's word for the end of the bytes
        return request

    def __aiter__(self) -> Self:
        """Take each request, until the client has finished."""
        return self

    async def __anext__(self) -> Message:
        request = await self.next_request()
        if request is None:
            raise StopAsyncIteration
        return request


Handler: TypeAlias = "Callable[[Call], Awaitable[Message | None]]"
"""Answers the calls of one method."""


async def status_of(path: str, handling: Awaitable[None]) -> Status:
    """Handle a call, and return the status that its client gets."""
    status = DONE
    try:
        await handling
    except* Refused as refusals:
        refused = first_cause(refusals)
        assert isinstance(refused, Refused), "the group has nothing else"
        status = refused.status
    except* Exception as bugs:
        log_failed_request(path, bugs)
        status = INTERNAL_ERROR
    return status


LARGE = 1 << 16
"""From so many bytes on, a request is read in a thread."""

Read = TypeVar("Read")


async def read_aside(
    read: Callable[[bytes], Read], data: bytes, workers: trio.CapacityLimiter
) -> Read:
    """Read a client's bytes, and let the member go on meanwhile if they are many.

    Two megabytes may hold a million tiny messages. Those take longer than an election timeout.
    """
    if len(data) < LARGE:
        return read(data)
    return await trio.to_thread.run_sync(read, data, limiter=workers)

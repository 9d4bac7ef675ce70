"""A server for HTTP behind which there is no member, and clients with sockets."""

import socket
from typing import Any

import trio
import trio.testing

from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse, Submission
from learnetcd.etcd.member.request import KeyRequest, MemberResponse, Method, Outcome
from learnetcd.etcd.server.http.server import HttpServer
from learnetcd.etcd.store_v2.errors import RAFT_INTERNAL, EtcdError
from tests.etcd.server.in_process import InProcessServer, server_test_decorator
from tests.support.waiting import TIMEOUT_S, eventually

EVENT: Any = "event"  # the server hands it on, and does not look at it
DONE = MemberResponse(Outcome.DONE)
WAITING = MemberResponse(Outcome.WAITING)


class FakeDriver:
    """Notes what is asked, and lets the test answer."""

    def __init__(self) -> None:
        self.clients: dict[int, Any] = {}
        self.cancelled: list[int] = []
        self.request_count = 0

    def next_request_id(self) -> int:
        self.request_count += 1
        return self.request_count

    def submit(self, request_id: int, request: Any, client: Any, timeout_ms: Any) -> None:
        self.clients[request_id] = client

    def cancel(self, request_id: int) -> None:
        self.cancelled.append(request_id)
        self.clients.pop(request_id, None)

    def give_up(self, request_id: int, cause: str) -> None:
        client = self.clients[request_id]
        self.cancel(request_id)
        client.on_reply(MemberResponse(Outcome.UNKNOWN, error=EtcdError(RAFT_INTERNAL, cause, 0)))

    async def client(self, request_id: int) -> Any:
        """Wait for the request, and return its client."""
        await eventually(lambda: request_id in self.clients)
        return self.clients[request_id]


def handle(request: HttpRequest) -> HttpResponse | Submission:
    """Answer at once; but what is below /later must be asked for."""
    if not request.path.startswith("/later"):
        return HttpResponse(200, (), f"{request.path} ".encode() + request.body[:9])

    def respond(reply: MemberResponse) -> HttpResponse:
        body = reply.error.cause.encode() if reply.error else b"answer"
        return HttpResponse(200, (), b"" if reply is WAITING else body)

    return Submission(KeyRequest(Method.GET, "/x"), respond, notice=lambda event: b"piece\n")


class RawHttpClient:
    """A client with a socket."""

    def __init__(self, stream: trio.SocketStream) -> None:
        self.stream = stream
        self.buffer = b""

    async def send(self, text: str) -> None:
        await self.stream.send_all(text.encode())

    async def send_get(self, path: str, *headers: str) -> None:
        await self.send("\r\n".join([f"GET {path} HTTP/1.1", "Host: h", *headers, "", ""]))

    async def read_until(self, end: str) -> str:
        """All up to and including some text."""
        with trio.fail_after(TIMEOUT_S):
            while end.encode() not in self.buffer:
                chunk = await self.stream.receive_some()
                assert chunk, f"it ended, and all it said was {self.buffer!r}"
                self.buffer += chunk
        before, found, self.buffer = self.buffer.partition(end.encode())
        return (before + found).decode()

    async def read_to_end(self) -> str:
        """All up to the end of the connection."""
        with trio.fail_after(TIMEOUT_S):
            while chunk := await self.stream.receive_some():
                self.buffer += chunk
        return self.buffer.decode()

    def reset(self) -> None:
        """Go away without a farewell."""
        zero_linger = b"\x01\x00\x00\x00\x00\x00\x00\x00"
        self.stream.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, zero_linger)
        self.stream.socket.close()


class HttpInProcess(InProcessServer):
    """A server without a member, and ways to talk to it."""

    def __init__(self, nursery: trio.Nursery) -> None:
        self.driver = FakeDriver()
        super().__init__(nursery, HttpServer(handle, self.driver))  # type: ignore[arg-type]

    async def connect(self) -> RawHttpClient:
        return RawHttpClient(await self.open())


run = server_test_decorator(HttpInProcess)

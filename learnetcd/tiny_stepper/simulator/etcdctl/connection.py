"""One HTTP request of etcdctl to one member, and the response as it arrives."""

from collections.abc import Mapping
from math import inf

import h11
import trio

from learnetcd.etcd.etcdctl.exchange import Request as HttpRequest
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.tiny_stepper.simulator.client import Request, encode, exchange, serve_request
from learnetcd.tiny_stepper.simulator.etcdctl.gateway import v3_handler
from learnetcd.tiny_stepper.simulator.inbox import current_operation
from learnetcd.tiny_stepper.simulator.machine import Machine


class Connection:
    """The member's process runs `serve`, and the client calls the other methods."""

    def __init__(
        self, machine: Machine, request: Request, http: HttpRequest, headers: Mapping[str, str]
    ) -> None:
        """`request` is how the steps show it."""
        self.machine = machine
        self.request = request
        self.status = 0
        self.body = b""
        """As much of it as the client has read."""
        self._is_v3 = http.path.startswith("/v3/")
        body = (http.body or "").encode(errors="surrogateescape")
        headers = {**headers, "Content-Type": http.content_type} if body else headers
        self._http, self._sent = encode(machine.name, http.method, http.target(), body, headers)
        self._outgoing, self._incoming = trio.open_memory_channel[bytes](inf)

    async def serve(self) -> None:
        """Let the member's server handle the request."""
        machine, request = self.machine, self.request
        with self._outgoing:
            if not machine.is_caller_alive():  # a paused member may have crashed meanwhile
                return
            if request.typed_verb:  # one for v2's keys, whose response is checked for staleness
                await serve_request(machine, request)
                self._forward(request.received)
                return
            if request.operation:
                current_operation.set(request)
            handler = machine.modules.client_handler(machine.member)
            if self._is_v3:
                handler = v3_handler(machine, request)
            request.sent, request.received = self._sent, b""
            await exchange(machine, handler, self._sent, self._record)

    async def _record(self, data: bytes) -> None:
        self.request.received += data
        self._forward(data)

    def _forward(self, data: bytes) -> None:
        if self.machine.is_caller_alive():
            self._outgoing.send_nowait(data)

    async def receive_head(self) -> dict[str, str]:
        """Wait for the status, and return the headers."""
        head = await self._next_event()
        assert isinstance(head, h11.Response), "h11 raises unless a response begins like this"
        self.status = head.status_code
        return {name.decode(): value.decode() for name, value in head.headers}

    async def receive_chunk(self) -> bytes:
        """Wait for more of the body. Return b"" at its end."""
        event = await self._next_event()
        chunk = bytes(event.data) if isinstance(event, h11.Data) else b""
        self.body += chunk
        return chunk

    async def _next_event(self) -> object:
        try:
            while (event := self._http.next_event()) is h11.NEED_DATA:
                self._http.receive_data(await anext(self._incoming, b""))
        except h11.RemoteProtocolError:
            error = RequestError("unexpected EOF" if self.status else "EOF")
            error.may_have_been_received = True
            raise error from None
        return event

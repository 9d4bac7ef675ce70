"""One HTTP request of a `TinyClient`, translated as `learnetcd.tiny_grpc` would translate it.

Differs: a real member sorts a read itself, with `v3/order.py`. Here the same functions are applied
on its behalf, so an edit of that file has no effect.
"""

from typing import TYPE_CHECKING, Any

import trio

from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.api_v3 import gateway
from learnetcd.etcd.api_v3.message_json import all_from_json, to_json
from learnetcd.etcd.net.http_client import NoResponseError, NotConnectedError
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import NO_LEADER, RpcError
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveResponse
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.tiny.v3 import api, order
from learnetcd.tiny_grpc import translation
from learnetcd.tiny_grpc.services import LEADERLESS_SECONDS
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.simulator.client import CONNECTION_LOST, NO_RESPONSE, TIMEOUT, Request

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.programs import TinyTransport


class TinyCall:
    """A request to one member. For a watch, it is also the response's `Body`."""

    def __init__(self, transport: TinyTransport, member: int, request: HttpRequest) -> None:
        self.member = member
        self._name = f"S{member}"
        self._transport = transport
        self._program = transport.program
        self._run = transport.cluster._run
        self._http = request
        self._id = 0
        self._notices_read = 0
        self._led_until_ms = self._program.now_ms
        """When its member was last seen to have a leader."""

    @property
    def _request(self) -> Request:
        return self._run.moment.requests[self._id - 1]

    def _is_reachable(self) -> bool:
        """A paused member accepts a connection, but reads nothing from it."""
        is_paused = self._name in self._run.moment.faults.paused
        return self._transport.can_send(self.member) and not is_paused

    def _is_audible(self) -> bool:
        return self._transport.can_receive(self.member)

    async def send(self, deadline: float) -> HttpResponse:
        """Return the response, or raise `NoResponseError` by the deadline."""
        transport = self._transport
        await trio.sleep_until(min(transport.arrival_time(), deadline))
        await transport.wait_for(self._is_reachable, deadline)
        if not self._run.moment.states[self._name].is_up:
            raise NotConnectedError("connection refused")
        try:
            response = HttpResponse(200, (), await self._serve(deadline))
        except (RpcError, api.RequestError) as error:
            status = error.status if isinstance(error, RpcError) else translation.status_of(error)
            body = gateway.error_body(status).encode()
            response = HttpResponse(gateway.http_status(status), (), body)
            if self._http.path == "/v3/watch":  # its reader looks only at the stream
                raise NoResponseError(status.message) from None
        await trio.sleep_until(transport.arrival_time())
        await transport.wait_until_running()
        return response

    async def _serve(self, deadline: float) -> bytes:
        method = gateway.method_for_path(self._http.path)
        if method is None:  # a watch asks for `/version`, only to see whether the member responds
            await self._transport.wait_for(self._is_audible, deadline)
            return b""
        (message,) = list(all_from_json(method.request, self._http.body)) or [method.request()]
        request = translation.to_request(api, message, order.Query)
        is_watch = isinstance(request, api.Watch)
        if is_watch and not self._run.moment.states[self._name].leader:
            raise RpcError(NO_LEADER)
        self._id = len(self._run.moment.requests) + 1
        self._perform(v3_command(order.widen(request), self._name, self._transport.name))
        if is_watch:
            await self._transport.wait_for(self._is_audible, deadline)
            return b""
        await self._transport.wait_for(lambda: self._has_ended() and self._is_audible(), deadline)
        return to_json(self._respond(message, request)).encode()

    def _respond(self, message: Message, request: Any) -> Message:  # noqa: ANN401 (any request)
        response = self._request.response
        if response == CONNECTION_LOST:
            raise NoResponseError("the member closed the connection")
        if response == NO_RESPONSE:
            raise NoResponseError("the member did not respond")
        if isinstance(request, api.Renew) and response.text == api.LEASE_NOT_FOUND:
            return LeaseKeepAliveResponse(ResponseHeader(), request.id, TTL=0)
        if response.v3 is None:
            raise api.RequestError(api.TIMEOUT if response == TIMEOUT else response.text)
        header = ResponseHeader(revision=response.v3.revision)
        return translation.from_response(message, order.narrow(request, response.v3), header)

    def _has_ended(self) -> bool:
        return self._request.response.state != "waiting"

    def _perform(self, command: Command) -> None:
        with self._program.ending_on_failure():
            self._transport.cluster._perform(command)

    def close(self) -> None:
        """Give up on the response, or stop watching."""
        if self._id and not self._program.has_ended and not self._has_ended():
            self._perform(Command("cancel", self._name, request=self._id))

    def send_eof(self) -> None:
        """Stop watching."""
        self.close()

    async def read_chunk(self) -> bytes:
        """Wait for a watch's next notices. Return b"" at the end of its stream."""
        if self._program is not self._transport.program:
            return b""  # the cluster may have been rewound since, so the watch has to reconnect
        await self._program.wait_until(self._has_news)
        await trio.sleep_until(self._transport.arrival_time())
        await self._transport.wait_until_running()
        notices = self._request.notices[self._notices_read :]
        self._notices_read += len(notices)
        messages = (
            translation.from_notice(notice, ResponseHeader(revision=notice.revision))
            for notice in notices
        )
        return "".join(f'{{"result":{to_json(message)}}}\n' for message in messages).encode()

    def _has_news(self) -> bool:
        """A member that has long had no leader ends the stream, so that its client moves on."""
        now_ms = self._program.now_ms
        if self._run.moment.states[self._name].leader:
            self._led_until_ms = now_ms
        is_leaderless = now_ms - self._led_until_ms > 1000 * LEADERLESS_SECONDS
        has_notices = len(self._request.notices) > self._notices_read
        return (has_notices or is_leaderless or self._has_ended()) and self._is_audible()

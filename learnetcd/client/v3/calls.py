"""Calls: a message of the v3 API becomes an HTTP request, and the response a message.

    POST /v3/kv/put    {"key":"YQ==","value":"MQ=="}      200  {"header":{"revision":"2",...}}
    POST /v3/watch     {"create_request":{...}}           200  {"result":{...}}     a line for each
                                                               {"result":{...}}     answer

A member may fail after it has got a request. Then its error says nothing about a write: it may be
done, or may still be done (`Unknown`). All other errors mean that nothing was done.

A user gives the password once, for a token that goes with each request from then on.

Source: etcd 3.4 clientv3/retry.go, for the errors after which a client may ask again.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Generic, TypeVar

from learnetcd.client.answer import ClientError, NotAnEtcd, Refused, Unknown
from learnetcd.client.failover import Body, Members
from learnetcd.client.v3.answer import refused
from learnetcd.core.wire.proto3 import Message
from learnetcd.core.wire.rpcpb.auth import AuthenticateRequest, AuthenticateResponse
from learnetcd.core.wire.rpcpb.errors import (
    AUTH_NOT_ENABLED,
    AUTH_OLD_REVISION,
    INVALID_TOKEN,
    Code,
)
from learnetcd.etcd.v3.message_json import read_message, to_json
from learnetcd.etcd.v3.refusals import status_in
from learnetcd.server.http.client import NoAnswer
from learnetcd.server.secure.credentials import Credentials

Some = TypeVar("Some", bound=Message)

JSON = {"Content-Type": "application/json"}
WITH_LEADER = {"Grpc-Metadata-hasleader": "true"}
"""The member shall end the call when it has lost its leader: it would send no more events."""
PERHAPS_DONE = {
    Code.CANCELED,
    Code.UNKNOWN,
    Code.DEADLINE_EXCEEDED,
    Code.INTERNAL,
    Code.UNAVAILABLE,
}
"""Errors of a member that failed. Another one may answer."""

NEW_TOKEN_WANTED = {INVALID_TOKEN.message, "auth: invalid auth token", AUTH_OLD_REVISION.message}
"""Nothing was done, and a new token will help: the old one has expired, or users have changed.
The service Maintenance has words of its own."""


class Caller:
    """Sends the requests of one client, in the name of its user."""

    def __init__(self, members: Members, shown: Credentials) -> None:
        """Take the members to ask, and the name and password that they may want."""
        self.members = members
        self._shown = shown
        self._token: str | None = None
        """What the cluster gives for the password; None: not known yet; "": it wants none."""

    async def ask(
        self, path: str, request: Message, response: type[Some], *, may_repeat: bool = False
    ) -> Some:
        """Send a request until a member answers; raise a `ClientError` if none does.

        `may_repeat`: whether it does no harm if two members get the request.
        """
        while True:
            headers = await self._headers()
            try:
                return await self._ask(path, request, response, headers, may_repeat)
            except Refused as error:
                if "Authorization" not in headers or error.cause not in NEW_TOKEN_WANTED:
                    raise
                self._token = None

    async def _ask(
        self,
        path: str,
        request: Message,
        response: type[Some],
        headers: Mapping[str, str],
        may_repeat: bool,
    ) -> Some:
        members, body = self.members, to_json(request).encode()

        async def ask_at(url: str) -> Some:
            answer = await members.transport.request(url, "POST", f"/v3/{path}", headers, body)
            return message_in(url, answer.status, answer.body, response)

        return await members.answered(ask_at, members.timeout_s, may_repeat=may_repeat)

    async def listen(
        self, url: str, path: str, request: Message, response: type[Some]
    ) -> Stream[Some]:
        """Send one member a request that has many answers; the caller closes the stream."""
        self._token = None  # of an old one the member would only say "permission denied"
        headers, body = {**await self._headers(), **WITH_LEADER}, to_json(request).encode()
        begin = self.members.transport.begin
        head, rest = await begin(url, "POST", f"/v3/{path}", headers, body)
        return Stream(url, head.status, rest, response)

    # -- the user -----------------------------------------------------------------------------

    async def _headers(self) -> dict[str, str]:
        """Return the headers for a request."""
        if self._shown.username and self._token is None:
            self._token = await self._authenticate()
        return {**JSON, "Authorization": self._token} if self._token else JSON

    async def _authenticate(self) -> str:
        request = AuthenticateRequest(self._shown.username, self._shown.password)
        try:
            told = await self._ask(
                "auth/authenticate", request, AuthenticateResponse, JSON, may_repeat=True
            )
        except Refused as error:
            if error.cause == AUTH_NOT_ENABLED.message:
                return ""
            raise
        return told.token


class Stream(Generic[Some]):
    """The answers of a call that has no end."""

    def __init__(self, url: str, status: int, body: Body, response: type[Some]) -> None:
        """Read them from the response of a member."""
        self.url = url
        self._status = status
        self._body = body
        self._response = response
        self._unread = bytearray()

    async def next(self) -> Some:
        """Wait for the next answer. After a cancellation the caller can go on and misses none."""
        seen = 0
        while (end := self._unread.find(b"\n", seen)) < 0:
            seen = len(self._unread)
            piece = await self._body.piece()
            if not piece:
                if self._unread:
                    end = seen
                    break
                raise NoAnswer("the member has ended the call")
            self._unread += piece
        line = bytes(self._unread[:end])
        del self._unread[: end + 1]
        return message_in(self.url, self._status, line, self._response)

    def close(self) -> None:
        """End the call."""
        self._body.close()


def message_in(url: str, status: int, body: bytes, response: type[Some]) -> Some:
    """Read an answer; raise a `ClientError` if it is an error."""
    try:
        told = json.loads(body)
        if status == 200 and "error" not in told:
            return read_message(response, told.get("result", told), response.__name__)
    except (ValueError, TypeError, AttributeError):
        pass  # so this is no answer of an etcd
    raise failure(url, status, body)


def failure(url: str, status: int, body: bytes) -> ClientError:
    """Return the exception for an error."""
    found = status_in(body)
    if found is not None and found.code not in PERHAPS_DONE:
        return refused(found)
    text = body[:80].decode(errors="replace").strip()
    if found is not None or status >= 500:
        return Unknown(f"{url}: {found.message if found else f'{status} {text}'}")
    return NotAnEtcd(f"{url} is no etcd with the v3 API: it answers {status} {text!r}")

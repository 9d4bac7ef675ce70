"""Calls: translating between v3 API messages and HTTP requests and responses.

    POST /v3/kv/put    {"key":"YQ==","value":"MQ=="}      200  {"header":{"revision":"2",...}}
    POST /v3/watch     {"create_request":{...}}           200  {"result":{...}}     one line per
                                                               {"result":{...}}     response

If a member fails after receiving a request, its error does not reveal the outcome: a write may have
been applied, or may be applied later (`OutcomeUnknownError`). Any other error except
`NoSpaceError` means that nothing changed.

The client sends the password once, in exchange for a token that accompanies later requests.

Source: etcd 3.4 clientv3/retry.go and retry_interceptor.go, for what a client may retry.
"""

import json
from collections.abc import Mapping

from learnetcd.client.failover import Body, Members
from learnetcd.client.results import (
    ClientError,
    ClusterUnreachableError,
    NotEtcdError,
    RequestRejectedError,
)
from learnetcd.client.v3.results import error_for_status
from learnetcd.errors import OutcomeUnknownError
from learnetcd.etcd.api_v3.gateway_errors import parse_status
from learnetcd.etcd.api_v3.message_json import read_message, to_json
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import NoResponseError
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.auth import AuthenticateRequest, AuthenticateResponse
from learnetcd.etcd.wire.rpcpb.errors import (
    AUTH_NOT_ENABLED,
    AUTH_OLD_REVISION,
    INVALID_TOKEN,
    NOT_FOR_LEARNERS,
    UNKNOWN_OUTCOME_CODES,
    USER_EMPTY,
)

JSON_HEADERS = {"Content-Type": "application/json"}
REQUIRE_LEADER_HEADERS = {"Grpc-Metadata-hasleader": "true"}
"""Asks the member to end the call if it loses its leader, since it would send no more events."""

STALE_TOKEN_ERRORS = {INVALID_TOKEN.message, "auth: invalid auth token", AUTH_OLD_REVISION.message}
"""Errors that change nothing and require a new token, because the old one has expired or the users
have changed. The Maintenance service uses its own error text."""
MAX_LOGINS = 100
"""How many tokens one request tries, in case a member accepts none."""


class Caller:
    """Sends a client's requests, authenticated as its user."""

    def __init__(self, members: Members, credentials: Credentials) -> None:
        """Store the members, and the user name and password in case they are required."""
        self.members = members
        self._credentials = credentials
        self._token: str | None = None
        """The authentication token: None if not yet requested, or "" if none is required."""

    async def call[MessageT: Message](
        self,
        path: str,
        request: Message,
        response_type: type[MessageT],
        *,
        idempotent: bool = False,
    ) -> MessageT:
        """Send a request, retrying where that is safe. Raise a `ClientError` if it fails.

        `idempotent` says whether it is safe for more than one member to receive the request.
        """
        attempts = 0
        while True:
            attempts += 1
            headers = await self._headers()
            try:
                return await self._send(path, request, response_type, headers, idempotent)
            except RequestRejectedError as error:
                # Authentication may have been enabled since the client found that it was off.
                needs_token = error.cause in STALE_TOKEN_ERRORS or error.cause == USER_EMPTY.message
                if not needs_token or not self._credentials.username or attempts == MAX_LOGINS:
                    raise
                self._token = None

    async def _send[MessageT: Message](
        self,
        path: str,
        request: Message,
        response_type: type[MessageT],
        headers: Mapping[str, str],
        idempotent: bool,
    ) -> MessageT:
        members = self.members
        body = to_json(request).encode()

        async def send_to(url: str) -> MessageT:
            response = await members.transport.request(url, "POST", f"/v3/{path}", headers, body)
            return parse_message(url, response.status, response.body, response_type)

        return await members.try_members(send_to, members.timeout_s, idempotent=idempotent)

    async def open_stream[MessageT: Message](
        self, url: str, path: str, request: Message, response_type: type[MessageT]
    ) -> Stream[MessageT]:
        """Start a streaming call to one member. The caller must close the stream."""
        self._token = None  # a stale token would only produce "permission denied"
        headers = {**await self._headers(), **REQUIRE_LEADER_HEADERS}
        body = to_json(request).encode()
        transport = self.members.transport
        head, rest = await transport.start_request(url, "POST", f"/v3/{path}", headers, body)
        return Stream(url, head.status, rest, response_type)

    # -- the user -----------------------------------------------------------------------------

    async def _headers(self) -> dict[str, str]:
        """Return the headers for a request, first logging in if the user has no token."""
        if self._credentials.username and self._token is None:
            self._token = await self._authenticate()
        return {**JSON_HEADERS, "Authorization": self._token} if self._token else JSON_HEADERS

    async def _authenticate(self) -> str:
        """Exchange the password for a token. Return "" if authentication is disabled."""
        request = AuthenticateRequest(self._credentials.username, self._credentials.password)
        try:
            response = await self._send(
                "auth/authenticate", request, AuthenticateResponse, JSON_HEADERS, idempotent=True
            )
        except RequestRejectedError as error:
            if error.cause == AUTH_NOT_ENABLED.message:
                return ""
            raise
        return response.token


class Stream[MessageT: Message]:
    """The responses to a streaming call."""

    def __init__(self, url: str, status: int, body: Body, response_type: type[MessageT]) -> None:
        """Read responses from the body of a member's HTTP response."""
        self.url = url
        self._status = status
        self._body = body
        self._response_type = response_type
        self._unread = bytearray()

    async def next(self) -> MessageT:
        """Wait for the next response. If cancelled, reading can resume without losing any."""
        line = await self._read_line()
        return parse_message(self.url, self._status, line, self._response_type)

    async def _read_line(self) -> bytes:
        scanned = 0
        while (end := self._unread.find(b"\n", scanned)) < 0:
            scanned = len(self._unread)
            chunk = await self._body.read_chunk()
            if not chunk:
                if not self._unread:
                    raise NoResponseError("the member closed the stream")
                chunk = b"\n"  # the last line may lack its newline
            self._unread += chunk
        line = bytes(self._unread[:end])
        del self._unread[: end + 1]
        return line

    def close(self) -> None:
        """End the call."""
        self._body.close()


def parse_message[MessageT: Message](
    url: str, status: int, body: bytes, response_type: type[MessageT]
) -> MessageT:
    """Parse a response. Raise a `ClientError` if it describes an error."""
    try:
        fields = json.loads(body)
        if status == 200 and "error" not in fields:
            message = fields.get("result", fields)  # only streams wrap their responses
            return read_message(response_type, message, response_type.__name__)
    except ValueError, TypeError, AttributeError:
        pass  # the response did not come from etcd
    raise error_for_response(url, status, body)


def error_for_response(url: str, status: int, body: bytes) -> ClientError:
    """Return the exception for an HTTP response that does not hold the expected message."""
    rpc_status = parse_status(body)
    if rpc_status is not None:
        if rpc_status.message == NOT_FOR_LEARNERS.message:  # so even a write can try a voter
            return ClusterUnreachableError(f"{url} is a learner, which cannot serve this request")
        if rpc_status.code in UNKNOWN_OUTCOME_CODES:
            return OutcomeUnknownError(f"{url}: {rpc_status.message}")
        return error_for_status(rpc_status)
    text = body[:80].decode(errors="replace").strip()
    if status >= 500:
        return OutcomeUnknownError(f"{url}: {status} {text}")
    return NotEtcdError(f"{url} does not serve etcd's v3 API: it responded with {status} {text!r}")

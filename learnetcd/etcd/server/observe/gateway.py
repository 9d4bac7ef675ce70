"""The JSON gateway of an etcd's v3 API, and the login that it may require.

A login adds an entry to the log, and checking a password takes CPU time. So there is a login only
when a request needs one, and a failure never causes one after another:

    the password is wrong             it is not tried again
    there is no leader                the login waits for one
    the login times out               it is tried again after the next election
    the token is no longer valid      one more login, and none after that until the request succeeds

Source: etcd 3.4 to 3.7 etcdserver/v3_server.go (Authenticate), embed/serve.go (accessController).
"""

import json
from collections.abc import AsyncGenerator, AsyncIterator, Awaitable, Callable
from contextlib import aclosing, asynccontextmanager, closing
from functools import partial

import trio

from learnetcd.etcd.net.http_client import ClientConnection, NoResponseError, NotConnectedError
from learnetcd.etcd.server.observe.endpoint import (
    Endpoint,
    Json,
    RejectionError,
    lines,
    parse_json_object,
)

STATUS = "/v3/maintenance/status"
MEMBERS = "/v3/cluster/member/list"
RANGE = "/v3/kv/range"
WATCH = "/v3/watch"
AUTHENTICATE = "/v3/auth/authenticate"
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}
"""A zero byte in base64, which is both the lowest key and "no upper limit"."""

UNAVAILABLE = 503
LOGIN_TIMEOUT_S = 15
"""Longer than etcd's own limit, so that a slow login is not abandoned."""

NEEDS_LOGIN = ("user name is empty", "invalid auth token", "revision of auth store is old")
PERMISSION_DENIED = "permission denied"

NEEDS_USER = "it needs a user; add --user"
NEEDS_QUORUM = "logging in needs a quorum"
LOGIN_FAILED = "the login did not complete; attach again, or wait for an election"
IS_LEARNER = "a learner serves no watches until it is promoted"
HAS_COMMON_NAME = (
    "etcd's JSON gateway rejects a certificate with a common name; use one without, and --user"
)
NO_CLIENT_AUTH = "etcd's --cert-file probably lacks the clientAuth usage, which its gateway needs"
"""The gateway is a gRPC client of its own member, and presents the server's certificate."""


class _LoginRequiredError(RejectionError):
    """The request had no valid token."""


class Gateway:
    """A read-only client of one member's gateway."""

    def __init__(self, endpoint: Endpoint) -> None:
        self._endpoint = endpoint
        self.leadership: tuple[int, str] | None = None
        """The term and the leader that the member last reported; None if it knows no leader."""
        self.token = ""
        self._has_worked = False
        self._login_lock = trio.Lock()
        self._login_error = ""
        """Why no login is tried any more."""
        self._failed_under: tuple[int, str] | None = None
        """The leadership under which the last login did not complete."""
        self._logged_in_for: set[str] = set()
        """The paths that have caused a login, and have not succeeded since."""

    async def call(self, path: str, request: Json) -> Json:
        """Make a call, raising `NoResponseError` if it fails."""
        return await self._with_login(path, partial(self._post, path, request))

    async def read_key(self, key: str) -> Json:
        """Read one key from this member's store, which needs no quorum."""
        return await self.call(RANGE, {"key": key, "serializable": True})

    @asynccontextmanager
    async def watch(self) -> AsyncIterator[tuple[int, AsyncGenerator[bytes]]]:
        """Watch all keys. Yield the current revision, and the responses that follow it."""
        connection, revision, stream = await self._with_login(WATCH, self._open_watch)
        with closing(connection):
            async with aclosing(stream):
                yield revision, stream

    async def _post(self, path: str, request: Json, timeout_s: float = 0) -> Json:
        client = self._endpoint.client
        body = json.dumps(request).encode()
        response = await client.request(
            self._endpoint.url, "POST", path, self._headers(path), body, timeout_s
        )
        if response.status != 200:
            raise self._explain_response(path, response.status, response.body)
        self._has_worked = True
        return parse_json_object(response.body)

    async def _open_watch(self) -> tuple[ClientConnection, int, AsyncGenerator[bytes]]:
        client = self._endpoint.client
        body = json.dumps({"create_request": {**ALL_KEYS, "fragment": True}}).encode()
        head, connection = await client.start_request(
            self._endpoint.url, "POST", WATCH, self._headers(WATCH), body
        )
        stream = lines(connection)
        try:
            line = await anext(stream, b"{}")
            if head.status != 200:
                raise self._explain_response(WATCH, head.status, line)
            confirmation = parse_json_object(line)
            result = dict(confirmation.get("result") or {})
            if not result or result.get("canceled"):
                reason = result.get("cancel_reason") or _error_message(confirmation)
                raise self._explain(WATCH, str(reason))
            return connection, int(result["header"]["revision"]), stream
        except BaseException:
            connection.close()
            await stream.aclose()
            raise

    def _headers(self, path: str) -> dict[str, str]:
        return {"Authorization": self.token} if self.token and path != AUTHENTICATE else {}

    # -- logging in ---------------------------------------------------------------------------

    async def _with_login[Result](
        self, path: str, attempt: Callable[[], Awaitable[Result]]
    ) -> Result:
        token = self.token
        try:
            result = await attempt()
        except _LoginRequiredError:
            async with self._login_lock:
                if self.token == token:  # or else another task has just logged in
                    await self._log_in(path)
            result = await attempt()
        self._logged_in_for.discard(path)
        return result

    async def _log_in(self, path: str) -> None:
        credentials = self._endpoint.credentials
        if not credentials.username:
            raise RejectionError(NEEDS_USER)
        if self._login_error:
            raise RejectionError(self._login_error)
        if path in self._logged_in_for:
            raise RejectionError("it no longer accepts the login's token; attach again")
        self.token = ""
        if self.leadership is None:
            raise RejectionError(NEEDS_QUORUM)
        if self.leadership == self._failed_under:
            raise RejectionError(LOGIN_FAILED)
        self._failed_under = self.leadership  # first, because this task may be cancelled
        request = {"name": credentials.username, "password": credentials.password}
        try:
            response = await self._post(AUTHENTICATE, request, LOGIN_TIMEOUT_S)
        except NotConnectedError:
            self._failed_under = None
            raise
        except RejectionError as error:
            if "authentication failed" in str(error):
                self._login_error = "the user name or the password is wrong; check --user"
                raise RejectionError(self._login_error) from None
            if "not enabled" in str(error):
                self._failed_under = None
                return
            if str(error) == IS_LEARNER:
                self._failed_under = None
                raise
            raise RejectionError(LOGIN_FAILED) from None
        self._failed_under = None
        self._logged_in_for.add(path)
        self.token = str(response["token"])

    # -- explaining failures ------------------------------------------------------------------

    def _explain_response(self, path: str, status: int, body: bytes) -> NoResponseError:
        if b"CommonName" in body:
            return RejectionError(HAS_COMMON_NAME)
        if status == UNAVAILABLE and b"etcdserver:" not in body:
            if self._endpoint.url.startswith("https:") and not self._has_worked:
                return RejectionError(NO_CLIENT_AUTH)
            return NoResponseError("its gRPC server is unavailable")
        try:
            return self._explain(path, _error_message(parse_json_object(body)))
        except ValueError:
            return RejectionError("it serves no JSON gateway; start it with --enable-grpc-gateway")

    def _explain(self, path: str, message: str) -> RejectionError:
        is_denied = PERMISSION_DENIED in message
        # For a watch, etcd 3.4 calls every problem with the user "permission denied".
        if any(text in message for text in NEEDS_LOGIN) or (is_denied and not self.token):
            return _LoginRequiredError(f"it rejected the login's token: {message}")
        if is_denied and path == STATUS:  # etcd 3.6.0 to 3.6.11
            return RejectionError("it reports its status only to root; use --user root")
        if is_denied:
            return RejectionError("this user may not read all keys; use a --user who may")
        if "learner" in message:
            return RejectionError(IS_LEARNER)
        return RejectionError(f"it rejected {path}: {message}")


def _error_message(response: Json) -> str:
    """A stream wraps its error in an object."""
    error = response.get("error")
    return str((error if isinstance(error, dict) else response).get("message", "no reason"))

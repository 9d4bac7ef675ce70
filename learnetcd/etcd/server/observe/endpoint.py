"""An endpoint: the HTTP requests to one attached server, and the reasons why they fail.

connection refused, a timeout       `NoResponseError`    the server is unreachable
a failed TLS handshake, a 401       `RejectionError`     it responds, and the user can do something
"""

import json
import ssl
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import aclosing, asynccontextmanager, closing
from typing import Any

import trio

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.credentials import Credentials
from learnetcd.etcd.net.http_client import (
    ClientConnection,
    HttpClient,
    NoResponseError,
)
from learnetcd.etcd.net.tls_errors import NO_TLS, handshake_failure_reason

MAX_LINE_BYTES = 1 << 24
"""A v3 watch response holds up to about 2 MB of events, which grow in JSON."""
HTTP_URLS_FLAG = "--listen-client-http-urls"
"""With this flag, etcd's client URLs serve only gRPC."""
AUTH_ERROR_STATUSES = (401, 403)
OBSERVATION_ERRORS = (NoResponseError, LookupError, ValueError, TypeError, RecursionError)
"""Raised if a server is unreachable, or its JSON is invalid, misshapen or too deeply nested."""

Json = dict[str, Any]


class RejectionError(NoResponseError):
    """The server responded, but not with what was requested. The message names the next step."""


class Endpoint:
    """A server's client URL, and the means to send requests to it."""

    def __init__(self, url: str, client: HttpClient, credentials: Credentials) -> None:
        """`client` presents the certificates, but no password."""
        self.url = url
        self.client = client
        self.credentials = credentials
        self.headers: dict[str, str] = {}
        """The v2 password, once the server has asked for it."""

    async def get(self, path: str) -> HttpResponse:
        """Fetch a page, raising `RejectionError` if the user may not read it."""
        response = await self.client.request(self.url, "GET", path, self.headers)
        if self._must_retry_with_password(response.status, path):
            return await self.get(path)
        return response

    async def get_json(self, path: str) -> Json | None:
        """Fetch a page. Return None if it is missing; raise `ValueError` if it is not JSON."""
        response = await self.get(path)
        return parse_json_object(response.body) if response.status == 200 else None

    @asynccontextmanager
    async def stream(self, path: str) -> AsyncIterator[AsyncGenerator[bytes]]:
        """Open a stream of lines."""
        while True:
            head, connection = await self.client.start_request(self.url, "GET", path, self.headers)
            with closing(connection):
                if self._must_retry_with_password(head.status, path):
                    continue
                if head.status != 200:
                    raise RejectionError(f"it responded with {head.status} at {path}")
                async with aclosing(lines(connection)) as stream:
                    yield stream
                return

    def _must_retry_with_password(self, status: int, path: str) -> bool:
        if status not in AUTH_ERROR_STATUSES:
            return False
        if self.credentials.username and not self.headers:
            self.headers = self.credentials.headers
            return True
        raise RejectionError(
            f"it responded with {status} at {path.partition('?')[0]}, which requires an account "
            "with read permission; check --user"
        )


async def lines(connection: ClientConnection) -> AsyncGenerator[bytes]:
    """Yield the lines of a streaming response."""
    pending = b""
    while chunk := await connection.read_chunk():
        *complete, pending = (pending + chunk).split(b"\n")
        for line in complete:
            if line:
                yield line
        if len(pending) > MAX_LINE_BYTES:
            raise RejectionError(f"it sent a line of more than {MAX_LINE_BYTES} bytes")


def parse_json_object(text: bytes) -> Json:
    """Parse a JSON object, raising `ValueError` for anything else."""
    document = json.loads(text)
    if not isinstance(document, dict):
        raise ValueError("expected a JSON object")
    return document


async def sleep_until_next(interval_s: float) -> None:
    """Sleep until a multiple of the interval, so that all servers are polled at the same time."""
    await trio.sleep(interval_s - trio.current_time() % interval_s)


# --- failures -------------------------------------------------------------------------------------


def describe_failure(problem: BaseException) -> tuple[str, bool]:
    """Return the reason for a failure, and whether the server has responded."""
    if isinstance(problem, RejectionError):
        return str(problem), True
    if error := tls_error_in(problem):
        reason = handshake_failure_reason(error)
        return f"TLS handshake failed: {reason}; {_tls_advice(error, reason)}", True
    if not isinstance(problem, NoResponseError) or "is not HTTP" in str(problem):
        advice = f"use its {HTTP_URLS_FLAG} if it has any, or else a client port"
        return f"it does not respond like etcd's HTTP API; {advice}", True
    if isinstance(problem.__cause__, OSError) and _is_refused(problem.__cause__):
        return "connection refused", False
    # A stream has no end, so it is no news that its response was cut short.
    reason = str(problem).removesuffix(" before the response was complete")
    return reason or "the connection failed", False


def tls_error_in(problem: BaseException | None) -> ssl.SSLError | None:
    """The TLS error behind a failure, unless the connection merely broke."""
    while problem is not None and not isinstance(problem, ssl.SSLError):
        problem = problem.__cause__
    is_broken = isinstance(problem, ssl.SSLEOFError | ssl.SSLZeroReturnError | ssl.SSLSyscallError)
    if not isinstance(problem, ssl.SSLError) or is_broken or "EOF" in str(problem.reason):
        return None
    return problem


def _tls_advice(error: ssl.SSLError, reason: str) -> str:
    if reason == NO_TLS:
        return "use http://"
    if not isinstance(error, ssl.SSLCertVerificationError):
        return "check --cert and --key"
    if "mismatch" in reason:
        return "use a host that the certificate names"
    return "renew it" if "expired" in reason else "check --cacert"


def _is_refused(error: OSError) -> bool:
    """Trio reports the attempt for each of a host's addresses, in a group."""
    cause = error.__cause__
    attempts = cause.exceptions if isinstance(cause, ExceptionGroup) else (cause or error,)
    return all(isinstance(attempt, ConnectionRefusedError) for attempt in attempts)

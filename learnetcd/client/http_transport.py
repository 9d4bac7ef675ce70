"""The HTTP transport, which sends requests over sockets and diagnoses a wrong URL scheme.

    http://10.0.0.1:2379    the member requires TLS        "... use https://10.0.0.1:2379"
    https://10.0.0.1:2379   the member uses plain HTTP     "... try http://10.0.0.1:2379"

A TLS server closes the connection when it receives a plaintext request. Because that looks exactly
like a member crashing, the client would keep retrying. To tell the two cases apart, the transport
attempts a TLS handshake with the same address. If the handshake succeeds, the URL has the wrong
scheme and retrying is pointless.
"""

import ssl
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from urllib.parse import urlsplit

import trio

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.net.http_client import (
    PORTS,
    ClientConnection,
    HandshakeError,
    HttpClient,
    NoResponseError,
    NotConnectedError,
    StreamedBody,
)

PROBE_TIMEOUT_S = 2.0
"""The timeout for the handshake that probes for TLS. A request that takes longer than this to fail
must have another problem, because a TLS server closes a plaintext connection immediately."""


class HttpTransport(HttpClient):
    """An HTTP client that reports when a URL's scheme does not match the member's."""

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes | StreamedBody = b"",
        stall_timeout_s: float = 0,
    ) -> HttpResponse:
        """Send a request and read the entire response."""
        async with diagnose_wrong_scheme(url):
            return await super().request(url, method, path, headers, body, stall_timeout_s)

    async def start_request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str],
        body: bytes | StreamedBody = b"",
        stall_timeout_s: float = 0,
    ) -> tuple[HttpResponse, ClientConnection]:
        """Send a request whose response may stream indefinitely."""
        async with diagnose_wrong_scheme(url):
            return await super().start_request(url, method, path, headers, body, stall_timeout_s)


@asynccontextmanager
async def diagnose_wrong_scheme(url: str) -> AsyncIterator[None]:
    """Convert a failure caused by the wrong scheme to a `HandshakeError` that explains it."""
    scheme, _, address = url.partition("://")
    began = trio.current_time()
    try:
        yield
    except HandshakeError as error:
        if scheme == "https" and is_closed_during_handshake(error.__cause__):
            raise HandshakeError(
                f"{error}. If the member does not use TLS, try http://{address}"
            ) from error
        raise
    except NotConnectedError:
        raise  # a kind of `NoResponseError`, but there is no server to probe
    except NoResponseError as error:
        is_quick = trio.current_time() < began + PROBE_TIMEOUT_S
        if scheme == "http" and is_quick and await speaks_tls(url):
            raise HandshakeError(f"the member requires TLS: use https://{address}") from error
        raise


def is_closed_during_handshake(error: BaseException | None) -> bool:
    """Whether the server closed the connection during the TLS handshake."""
    if error is None:
        return False
    cause = error.__cause__ or error
    return isinstance(cause, ssl.SSLEOFError | ConnectionError)


async def speaks_tls(url: str) -> bool:
    """Probe for TLS with a handshake alone. No data is sent, so any certificate will do."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    parts = urlsplit(url)
    with trio.move_on_after(PROBE_TIMEOUT_S):
        try:
            stream = await trio.open_tcp_stream(parts.hostname or "", parts.port or PORTS["http"])
            async with stream:
                await trio.SSLStream(stream, context).do_handshake()
                return True
        except trio.BrokenResourceError as error:
            # An alert also proves that the server uses TLS. It may require a client certificate.
            return "_ALERT_" in str(getattr(error.__cause__, "reason", ""))
        except OSError:
            return False
    return False

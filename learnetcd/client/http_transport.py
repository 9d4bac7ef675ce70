"""HTTP transport: requests over sockets, and a clear error for an address with the wrong scheme.

    http://10.0.0.1:2379    the member speaks only TLS     "... write https://10.0.0.1:2379"
    https://10.0.0.1:2379   the member speaks plain HTTP   "... write http://10.0.0.1:2379"

A TLS server answers a plain request by closing the connection. A member that crashes does the same,
so the client cannot tell the two apart, and would try again for ever. Therefore it looks once: it
begins a TLS handshake at the same address. If that works, the address is wrong, and waiting does
not help.
"""

from __future__ import annotations

import ssl
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from urllib.parse import urlsplit

import trio

from learnetcd.etcd.api.http import HttpResponse
from learnetcd.server.http.client import (
    PORTS,
    ClientConnection,
    HttpClient,
    NoAnswer,
    NotAsked,
    NotBelieved,
    StreamedBody,
)

PROBE_S = 2.0
"""The limit of the handshake that finds out whether a server speaks TLS. A failure that takes
longer has another reason: a TLS server closes a plain connection at once."""


class HttpTransport(HttpClient):
    """An HTTP client that explains why `http://` or `https://` does not work at a member."""

    async def request(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str] | None = None,
        body: bytes | StreamedBody = b"",
        still_s: float = 0,
    ) -> HttpResponse:
        """Send a request and read the whole answer."""
        async with explained(url):
            return await super().request(url, method, path, headers, body, still_s)

    async def begin(
        self,
        url: str,
        method: str,
        path: str,
        headers: Mapping[str, str],
        body: bytes | StreamedBody = b"",
        still_s: float = 0,
    ) -> tuple[HttpResponse, ClientConnection]:
        """Send a request whose answer may never end."""
        async with explained(url):
            return await super().begin(url, method, path, headers, body, still_s)


@asynccontextmanager
async def explained(url: str) -> AsyncIterator[None]:
    """Turn a failure that comes from the wrong scheme into a `NotBelieved` that says so."""
    scheme, _, address = url.partition("://")
    began = trio.current_time()
    try:
        yield
    except NotBelieved as error:
        if scheme == "https" and was_closed(error.__cause__):
            raise NotBelieved(
                f"{error}. If the member speaks plain HTTP, write http://{address}"
            ) from error
        raise
    except NotAsked:
        raise
    except NoAnswer as error:
        is_quick = trio.current_time() < began + PROBE_S
        if scheme == "http" and is_quick and await speaks_tls(url):
            raise NotBelieved(f"the member speaks only TLS: write https://{address}") from error
        raise


def was_closed(error: BaseException | None) -> bool:
    """Whether the server closed the connection instead of answering the handshake."""
    return isinstance(error and (error.__cause__ or error), ssl.SSLEOFError | ConnectionError)


async def speaks_tls(url: str) -> bool:
    """Begin a TLS handshake, and send nothing else; the certificate does not matter here."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    parts = urlsplit(url)
    with trio.move_on_after(PROBE_S):
        try:
            stream = await trio.open_tcp_stream(parts.hostname or "", parts.port or PORTS["http"])
            async with stream:
                await trio.SSLStream(stream, context).do_handshake()
                return True
        except trio.BrokenResourceError as error:
            # An alert is an answer in TLS: this server wants a certificate, say.
            return "_ALERT_" in str(getattr(error.__cause__, "reason", ""))
        except OSError:
            return False
    return False

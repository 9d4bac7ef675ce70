"""Finding out whether a server uses TLS, and whom to trust, before any password is sent."""

import ssl
from collections.abc import Sequence
from dataclasses import replace

import trio

from learnetcd.etcd.net.http_client import (
    HandshakeError,
    HttpClient,
    NoResponseError,
    open_connection,
)
from learnetcd.etcd.net.tls import Tls, TlsFiles
from learnetcd.etcd.net.tls_errors import NO_TLS, handshake_failure_reason
from learnetcd.etcd.server.observe.endpoint import tls_error_in

TIMEOUT_S = 2


async def uses_tls(address: str) -> bool | None:
    """Whether the server at HOST:PORT uses TLS; None if it does not respond."""
    problem = await _try_handshake(f"https://{address}", TlsFiles(is_self_signed=True))
    if problem is None:
        return True
    if not isinstance(problem, HandshakeError):
        return None
    if error := tls_error_in(problem):
        return handshake_failure_reason(error) != NO_TLS
    # A plain etcd closes the connection silently, but so does a stopping server.
    try:
        async with HttpClient(TIMEOUT_S) as client:
            await client.request(f"http://{address}", "GET", "/version")
    except NoResponseError:
        return None
    return False


def are_plain(addresses: Sequence[str]) -> bool:
    """Whether the first server that responds does so without TLS."""
    for address in addresses:
        has_tls = trio.run(uses_tls, address)
        if has_tls is not None:
            return not has_tls
    return False


def needs_system_ca(url: str, files: TlsFiles) -> bool:
    """Whether a server's certificate is from one of the system's CAs, and not from ours."""
    problem = trio.run(_try_handshake, url, files)
    if not isinstance(tls_error_in(problem), ssl.SSLCertVerificationError):
        return False
    return trio.run(_try_handshake, url, replace(files, trusted_ca_file="")) is None


async def _try_handshake(url: str, files: TlsFiles) -> NoResponseError | None:
    with trio.move_on_after(TIMEOUT_S):
        try:
            connection = await open_connection(url, url, Tls(files))
        except NoResponseError as problem:
            return problem
        connection.close()
        return None
    return NoResponseError("the handshake timed out")

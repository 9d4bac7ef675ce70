"""An address with the wrong scheme is an error at once, with the right address in it."""

import ssl
from collections.abc import Awaitable, Callable

import pytest
import trio

from learnetcd.client import Client, ClusterUnreachableError, OutcomeUnknownError
from learnetcd.recipes import lock
from tests.support.certificates import pki
from tests.support.waiting import TIMEOUT_S


async def get(etcd: Client) -> None:
    await etcd.get("/x")


async def watch(etcd: Client) -> None:
    await anext(etcd.watch("/x", after=0))


async def hold_a_lock(etcd: Client) -> None:
    async with lock.locked(etcd, "door", "me"):
        pass


async def serve_tls_only(stream: trio.SocketStream) -> None:
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(pki() / "server.pem", pki() / "server-key.pem")
    try:
        await trio.SSLStream(stream, context, server_side=True).do_handshake()
    except trio.BrokenResourceError:
        await stream.aclose()


async def hang_up(stream: trio.SocketStream) -> None:
    await stream.receive_some()
    await stream.aclose()


def error_of(
    request: Callable[[Client], Awaitable[None]],
    server: Callable[[trio.SocketStream], Awaitable[None]],
    scheme: str,
) -> str:
    """What a client raises at such a server; `PORT` stands for its port."""

    async def main() -> str:
        async with trio.open_nursery() as nursery:
            (listener,) = await trio.open_tcp_listeners(0, host="127.0.0.1")
            nursery.start_soon(trio.serve_listeners, server, [listener])
            port = listener.socket.getsockname()[1]
            async with Client([f"{scheme}://127.0.0.1:{port}"], timeout_s=0.5) as etcd:
                with (
                    trio.fail_after(TIMEOUT_S),
                    pytest.raises((ClusterUnreachableError, OutcomeUnknownError)) as raised,
                ):
                    await request(etcd)
            nursery.cancel_scope.cancel()
        return f"{raised.type.__name__}: {raised.value}".replace(str(port), "PORT")

    return trio.run(main)


@pytest.mark.parametrize("request_", [get, watch, hold_a_lock])
def test_http_request_to_a_tls_member_suggests_https(request_):
    assert error_of(request_, serve_tls_only, "http") == (
        "ClusterUnreachableError: http://127.0.0.1:PORT: the member requires TLS: "
        "use https://127.0.0.1:PORT"
    )


@pytest.mark.parametrize("request_", [get, watch, hold_a_lock])
def test_https_request_to_a_plain_member_suggests_http(request_):
    error = error_of(request_, hang_up, "https")
    assert error.startswith(
        "ClusterUnreachableError: https://127.0.0.1:PORT: TLS handshake failed: "
    )
    assert error.endswith("If the member does not use TLS, try http://127.0.0.1:PORT")


def test_closed_plain_connection_is_an_unknown_outcome():
    assert "OutcomeUnknownError: http://127.0.0.1:PORT: the connection closed" in error_of(
        get, hang_up, "http"
    )

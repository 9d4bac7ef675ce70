"""The proxy: what it forwards, and when a server is one."""

import re

import pytest
import trio
import trio.testing
from trio.testing import wait_all_tasks_blocked

from learnetcd.errors import UserError
from learnetcd.etcd.server.data_directory import should_run_as_proxy
from learnetcd.etcd.server.http.responder import Stream
from learnetcd.etcd.server.http.server import listen
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.v2proxy import proxy
from tests.etcd.server.proxy_setup import FLOOD_BYTES, send_and_read_until, with_proxy
from tests.support.waiting import eventually

# -- what is passed on ------------------------------------------------------------------------


def test_request_and_response_are_forwarded_intact(tmp_path):
    async def test(setup):
        headers = {"content-type": "text/y", "host": "infra0:1", "x-forwarded-for": "10.0.0.9"}
        response = await setup.request("PUT", "/v2/keys/a%2Fb?ttl=5", headers, b"value=1")
        request = setup.first().requests[0]
        assert (request.method, request.path, request.query) == ("PUT", "/v2/keys/a%2Fb", "ttl=5")
        assert request.body == b"value=1"
        assert request.headers["host"] == "infra0:1"
        assert request.headers["content-type"] == "text/y"
        assert request.headers["x-forwarded-for"] == "10.0.0.9, 127.0.0.1"
        response_headers = dict(response.headers)
        assert (
            response.status,
            response_headers["x-etcd-index"],
            response_headers["content-type"],
        ) == (200, "7", "text/x")
        assert response.body.endswith(b" heard /v2/keys/a%2Fb")

    with_proxy(tmp_path, test)


def test_hop_by_hop_headers_are_not_forwarded(tmp_path):
    async def test(setup):
        await setup.request(
            "GET", "/x", {"connection": "x-mine, close", "x-mine": "1", "te": "gzip"}
        )
        assert not {"connection", "x-mine", "te"} & {*setup.first().requests[0].headers}
        await setup.request("GET", "/x", {"connection": "host", "host": "infra0:1"})
        assert f"http://{setup.first().requests[1].headers['host']}" == setup.first().url
        assert "keep-alive" not in dict((await setup.request("GET", "/x")).headers)

    with_proxy(tmp_path, test)


def test_head_response_has_a_length_but_no_body(tmp_path):
    async def test(setup):
        response = await setup.request("HEAD", "/x")
        assert dict(response.headers)["content-length"] == str(len("one heard /x"))
        assert (
            await setup.request("GET", "/x")
        ).body == b"%b heard /x" % setup.first().name.encode()

    with_proxy(tmp_path, test)


def test_streamed_response_is_forwarded_chunk_by_chunk(tmp_path):
    async def test(setup):
        async with setup.client.stream(setup.url, "/endless", {}) as (head, connection):
            assert head.status == 200
            setup.first().streams[0].write(b"piece\n")
            assert await connection.read_chunk() == b"piece\n"

    with_proxy(tmp_path, test)


def test_sequential_requests_reuse_one_upstream_connection(tmp_path):
    async def test(setup):
        before = setup.first().accepted
        for method in ("GET", "PUT", "HEAD", "GET"):
            await setup.request(method, "/x")
        assert len(setup.first().requests) == 4
        assert setup.first().accepted == before + 1

    with_proxy(tmp_path, test)


def test_closed_upstream_connection_is_not_reused(tmp_path):
    async def test(setup):
        first = setup.first()
        for _ in range(2):
            await setup.request("PUT", "/x")
            for connection in list(first.server.connections):
                connection.close()
            await trio.testing.wait_all_tasks_blocked(0.01)
        assert len(first.requests) == 2
        assert setup.director.endpoints()[0] == first.url

    with_proxy(tmp_path, test)


def test_pipelined_requests_are_handled_in_order(tmp_path):
    async def test(setup):
        requests = "".join(f"GET /{n} HTTP/1.1\r\nHost: h\r\n\r\n" for n in range(50))
        received = await send_and_read_until(
            setup.listener.getsockname(), requests.encode(), b"heard /49"
        )
        assert [int(n) for n in re.findall(rb"heard /(\d+)", received)] == list(range(50))

    with_proxy(tmp_path, test)


def test_missing_host_header_is_set_to_the_member_address(tmp_path):
    async def test(setup):
        received = await send_and_read_until(
            setup.listener.getsockname(), b"GET /x HTTP/1.0\r\n\r\n", b"heard"
        )
        assert received.startswith(b"HTTP/1.0 200 OK\r\n")
        assert f"http://{setup.first().requests[0].headers['host']}" == setup.first().url

    with_proxy(tmp_path, test)


def test_a_large_body_passes_whole(tmp_path):
    async def test(setup):
        body = bytes(range(256)) * (8 << 12)
        await setup.request("PUT", "/x", {}, body)
        assert setup.first().requests[0].body == body

    with_proxy(tmp_path, test)


def test_buffering_for_a_client_that_does_not_read_is_bounded(tmp_path):
    async def test(setup):
        async with await trio.open_tcp_stream(*setup.listener.getsockname()) as stream:
            await stream.send_all(b"GET /flood HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n")
            await eventually(
                lambda: any(connection.unsent for connection in setup.proxy.server.connections)
            )
            await wait_all_tasks_blocked()
            (connection,) = setup.proxy.server.connections
            assert connection.transport.unsent_bytes < 1 << 20
            received = b"".join([chunk async for chunk in stream])
        assert received.count(b"x") == FLOOD_BYTES
        assert received.endswith(b"0\r\n\r\n")

    with_proxy(tmp_path, test)


def test_watcher_disconnect_closes_the_upstream_watch(tmp_path):
    async def test(setup):
        async with setup.client.stream(setup.url, "/endless", {}):
            pass
        await setup.first().client_gone.wait()

    with_proxy(tmp_path, test)


def test_cors_is_handled_once_by_the_proxy(tmp_path):
    async def test(setup):
        headers = [name for name, _ in (await setup.request("GET", "/x")).headers]
        assert headers.count("access-control-allow-origin") == 1
        assert (await setup.request("OPTIONS", "/x")).status == 200
        assert [request.method for request in setup.first().requests] == ["GET"]

    with_proxy(tmp_path, test)


def test_a_readonly_proxy_passes_on_only_a_get(tmp_path):
    async def test(setup):
        for method in ("PUT", "POST", "DELETE", "HEAD", "OPTIONS"):
            assert (await setup.request(method, "/x")).status == 501
        assert (await setup.request("GET", "/x")).status == 200
        assert [request.method for request in setup.first().requests] == ["GET"]

    with_proxy(tmp_path, test, proxy="readonly")


# -- proxy or member --------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("existing", "flag", "expected"),
    [
        ((), "off", False),
        ((), "readonly", True),
        (("member",), "on", False),
        (("proxy",), "off", True),
    ],
)
def test_existing_data_directory_overrides_the_proxy_flag(tmp_path, existing, flag, expected):
    for name in existing:
        (tmp_path / name).mkdir()
    assert should_run_as_proxy(Settings(data_dir=str(tmp_path), proxy=flag)) is expected


def test_directory_with_member_and_proxy_data_is_rejected(tmp_path):
    for name in ("member", "proxy"):
        (tmp_path / name).mkdir()
    with pytest.raises(UserError, match="a member's and a proxy's"):
        should_run_as_proxy(Settings(data_dir=str(tmp_path)))


def test_proxy_fails_on_a_port_in_use(tmp_path):
    taken = listen("127.0.0.1", 0)
    url = f"http://127.0.0.1:{taken.getsockname()[1]}"
    settings = Settings(data_dir=str(tmp_path), proxy="on", listen_client_urls=(url,))
    with taken, pytest.raises(UserError, match="Cannot listen"):
        trio.run(proxy.serve, settings)


def test_a_retried_read_contains_nothing_of_the_failed_response(tmp_path):
    def send_half_a_response(client):
        client.transport.write(b"HTTP/1.1 200 OK\r\nContent-Length: 8\r\n\r\nhalf")
        client.send_now()
        client.close()

    async def test(setup):
        first, second = setup.first(), setup.second()
        first.server.handle = lambda request: Stream(None, send_half_a_response, lambda _: None)
        response = await setup.request("GET", "/x")
        assert response.body == f"{second.name} heard /x".encode()

    with_proxy(tmp_path, test)

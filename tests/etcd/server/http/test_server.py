"""What clients of the HTTP server see, over real sockets: requests, and the end of a connection."""

import errno
import select
import socket

import pytest
import trio
import trio.testing

from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.server.http import connection
from learnetcd.etcd.server.http import server as http_server
from tests.etcd.server.http_clients import DONE, run
from tests.support.waiting import TIMEOUT_S, elapsed, eventually, wait_until

# -- one request after the other ---------------------------------------------------------------


@run
async def test_a_connection_serves_one_request_after_the_other(server):
    client = await server.connect()
    for path in ("/a", "/b"):
        await client.send_get(path)
        response = await client.read_until(f"{path} ")
        assert response.startswith("HTTP/1.1 200 OK\r\n")
        assert f"Content-Length: {len(path) + 1}\r\n" in response


@run
async def test_pipelined_requests_are_handled_in_order(server):
    """The second is not begun before the first is answered: it may want to see what that did."""
    client = await server.connect()
    for path in ("/later", "/b", "/later", "/c"):
        await client.send_get(path)
    first = await server.driver.client(1)
    await trio.testing.wait_all_tasks_blocked()
    assert client.buffer == b""
    assert server.driver.request_count == 1
    first.on_reply(DONE)
    assert "answer" in await client.read_until("/b ")
    (await server.driver.client(2)).on_reply(DONE)
    assert "answer" in await client.read_until("/c ")


@run
async def test_thousand_pipelined_requests_all_get_responses(server):
    client = await server.connect()
    await client.send("GET /a HTTP/1.1\r\nHost: h\r\n\r\n" * 1000)
    await client.send_get("/last")
    response = await client.read_until("/last ")
    assert response.count("HTTP/1.1 200 OK") == 1001


@run
async def test_head_response_has_a_length_but_no_body(server):
    client = await server.connect()
    await client.send("HEAD /abc HTTP/1.1\r\nHost: h\r\n\r\n")
    await client.send_get("/next")
    response = await client.read_until("/next ")
    assert "Content-Length: 5\r\n" in response
    assert "/abc" not in response


@run
async def test_expect_100_continue_gets_an_interim_response(server):
    client = await server.connect()
    await client.send(
        "PUT /a HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n"
    )
    assert await client.read_until("\r\n\r\n") == "HTTP/1.1 100 Continue\r\n\r\n"
    await client.send("body")
    assert "/a body" in await client.read_until("body")


# -- the end of a connection -------------------------------------------------------------------


@pytest.mark.parametrize(
    ("call", "code"), [("setsockopt", errno.EINVAL), ("accept", errno.EHOSTUNREACH)]
)
def test_a_client_that_is_gone_before_it_is_served_affects_no_other(call, code, monkeypatch):
    """macOS reports such a client in `setsockopt`, and Linux in `accept`."""

    def fail_once(*_):
        monkeypatch.undo()
        raise OSError(code, "gone")

    async def scenario(server):
        monkeypatch.setattr(socket.socket, call, fail_once)
        await server.connect()
        await eventually(lambda: getattr(socket.socket, call) is not fail_once)
        client = await server.connect()
        await client.send_get("/a")
        assert "200 OK" in await client.read_until("/a ")

    run(scenario)()


@run
async def test_connection_close_header_ends_the_connection(server):
    client = await server.connect()
    await client.send_get("/a", "Connection: close")
    response = await client.read_to_end()
    assert "Connection: close\r\n" in response
    assert response.endswith("/a ")


@run
async def test_non_http_input_gets_no_response(server):
    client = await server.connect()
    await client.send("GARBAGE\r\n\r\n")
    assert await client.read_to_end() == ""


@run
async def test_bad_request_gets_400_in_order_and_ends_the_connection(server):
    client = await server.connect()
    await client.send_get("/a")
    await client.send("GET /b HTTP/1.1\r\nno colon\r\n\r\nGET /c HTTP/1.1\r\nHost: h\r\n\r\n")
    response = await client.read_to_end()
    assert "/a HTTP/1.1 400 Bad Request\r\n" in response
    assert "Connection: close\r\n" in response
    assert response.endswith("400 Bad Request")


@run
async def test_half_closed_client_still_gets_its_responses(server):
    client = await server.connect()
    await client.send_get("/later")
    await client.send_get("/b")
    await client.stream.send_eof()
    (await server.driver.client(1)).on_reply(DONE)
    response = await client.read_to_end()
    assert "answer" in response
    assert response.endswith("/b ")


@run
async def test_response_to_an_oversized_body_is_still_readable(server):
    client = await server.connect()
    await client.send(f"PUT /a HTTP/1.1\r\nHost: h\r\nContent-Length: {100 << 20}\r\n\r\n")

    async def send_forever() -> None:
        while True:
            await client.stream.send_all(bytes(1 << 16))

    async with trio.open_nursery() as nursery:
        nursery.start_soon(send_forever)
        response = await client.read_to_end()
        nursery.cancel_scope.cancel()
    assert "Connection: close\r\n" in response
    assert "/a " in response


@run
async def test_client_disconnect_cancels_its_request(server):
    client = await server.connect()
    await client.send_get("/later")
    await server.driver.client(1)
    client.reset()
    await eventually(lambda: server.driver.cancelled == [1])
    assert server.http.connections == {}


@run
async def test_a_client_may_leave_while_its_response_is_sent(server):
    client = await server.connect()
    await client.send_get("/later")
    pending = await server.driver.client(1)
    (only_connection,) = server.http.connections
    client.reset()
    # Wait for the reset without yielding to the poller, so that it is the send that finds it.
    readable, _, _ = select.select([only_connection.transport.raw], [], [], TIMEOUT_S)
    assert readable
    assert only_connection.state is connection.State.WAITING
    pending.on_reply(DONE)
    assert only_connection.state is connection.State.CLOSED
    assert server.http.connections == {}


# -- timeouts ----------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("sent", "timeout"),
    [
        ("", "IDLE_S"),
        ("GET / HTTP/1.1\r\nHo", "HEADER_TIMEOUT_S"),
        ("PUT / HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\nhalf", "BODY_TIMEOUT_S"),
    ],
)
def test_slow_or_idle_client_is_disconnected(monkeypatch, sent, timeout):
    """Slow loris: a byte now and then does not buy more time."""
    monkeypatch.setattr(http_server, "TIMEOUT_CHECK_S", 0.01)
    for name in ("IDLE_S", "HEADER_TIMEOUT_S", "BODY_TIMEOUT_S"):
        monkeypatch.setattr(connection, name, 1 if name == timeout else 1000)

    @run
    async def check_disconnected(server):
        client = await server.connect()
        await client.send(sent)
        with trio.fail_after(TIMEOUT_S):
            assert await client.read_to_end() == ""

    check_disconnected()


@run
async def test_body_timeout_resets_while_data_arrives(server):
    """A snapshot of some gigabytes takes hours over a slow link."""
    server.http.max_body_bytes = None
    client = await server.connect()
    size = 5 << 30
    await client.send(f"POST / HTTP/1.1\r\nHost: h\r\nContent-Length: {size}\r\n\r\n")
    await eventually(lambda: bool(server.http.connections))
    (only_connection,) = server.http.connections
    await eventually(lambda: only_connection.reader.has_head)
    for received in range(1, 4):
        server.http.now += connection.BODY_TIMEOUT_S - 10
        await client.send("x")
        await eventually(lambda received=received: only_connection.reader.size == received)
        assert server.http.now - only_connection.waiting_since < 10


@run
async def test_connection_has_no_timeout_while_a_response_is_pending(server):
    client = await server.connect()
    await client.send_get("/later")
    await server.driver.client(1)
    (only_connection,) = server.http.connections
    assert only_connection.timeout_s is None


@run
async def test_a_long_pipeline_takes_turns_with_other_clients(server):
    paths = []

    def slow_handler(request):
        paths.append(request.path)
        wait_until(elapsed(0.001))  # stands for work that blocks the event loop
        return HttpResponse(200, (), request.path.encode())

    server.http.handle = slow_handler
    greedy, other = await server.connect(), await server.connect()
    await greedy.send("".join(f"GET /{n}. HTTP/1.1\r\nHost: h\r\n\r\n" for n in range(400)))
    await greedy.stream.send_eof()
    await greedy.read_until("/5.")
    await other.send_get("/other")
    await other.read_until("/other")
    assert (await greedy.read_to_end()).endswith("/399.")
    assert paths.index("/other") < 300
    assert [path for path in paths if path != "/other"] == [f"/{n}." for n in range(400)]


@run
async def test_a_transition_that_is_not_in_the_table_is_an_error(server):
    client = await server.connect()
    await client.send_get("/a")
    await client.read_until("/a ")
    (only_connection,) = server.http.connections
    with pytest.raises(AssertionError, match="READING"):
        only_connection._transition("responded")

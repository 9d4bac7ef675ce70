"""Answers that go on: watchers and other streams, over real sockets."""

import trio
import trio.testing

from learnetcd.etcd.api_v2.http import HttpRequest, HttpResponse
from learnetcd.etcd.server.http.responder import Stream
from tests.etcd.server.http_clients import EVENT, WAITING, run
from tests.support.waiting import TIMEOUT_S, eventually

# -- watching ----------------------------------------------------------------------------------


@run
async def test_watcher_gets_headers_immediately_and_then_events(server):
    client = await server.connect()
    await client.send_get("/later")
    watcher = await server.driver.client(1)
    watcher.on_reply(WAITING)
    head = await client.read_until("\r\n\r\n")
    assert "Transfer-Encoding: chunked\r\n" in head
    assert "Content-Length" not in head
    watcher.on_event(EVENT, done=False)
    watcher.on_event(EVENT, done=True)
    assert await client.read_until("0\r\n\r\n") == "6\r\npiece\n\r\n" * 2 + "0\r\n\r\n"
    await client.send_get("/next")
    assert "/next" in await client.read_until("/next ")


@run
async def test_http_1_0_watcher_gets_events_without_chunking(server):
    client = await server.connect()
    await client.send("GET /later HTTP/1.0\r\nConnection: keep-alive\r\n\r\n")
    watcher = await server.driver.client(1)
    watcher.on_reply(WAITING)
    watcher.on_event(EVENT, done=True)
    head, _, body = (await client.read_to_end()).partition("\r\n\r\n")
    assert "chunked" not in head
    assert body == "piece\n"


@run
async def test_disconnected_watcher_is_cancelled(server):
    client = await server.connect()
    await client.send_get("/later")
    (await server.driver.client(1)).on_reply(WAITING)
    await client.read_until("\r\n\r\n")
    await client.stream.send_eof()
    await eventually(lambda: server.driver.cancelled == [1])
    assert await client.read_to_end() == "0\r\n\r\n"  # as in etcd, the body ends properly


@run
async def test_stream_callbacks_are_skipped_if_the_client_resets_during_headers(server):
    """The second of two requests, so that its head is sent at once, and not with others."""
    client, callbacks = await server.connect(), []

    def handle(request: HttpRequest) -> HttpResponse | Stream:
        if request.path == "/a":
            return HttpResponse(200, ())
        client.stream.socket.close()  # with an answer that it has not read: a reset
        return Stream(HttpResponse(200, ()), callbacks.append, callbacks.append)

    server.http.handle = handle
    await client.send("GET /a HTTP/1.1\r\nHost: h\r\n\r\nGET /b HTTP/1.1\r\nHost: h\r\n\r\n")
    await eventually(lambda: not server.http.connections)
    assert callbacks == []


@run
async def test_endless_stream_ends_with_its_client_and_ignores_late_writes(server):
    client, callbacks = await server.connect(), []
    server.http.handle = lambda request: Stream(
        None, callbacks.append, callbacks.append, is_endless=True
    )
    await client.send_get("/")
    await eventually(lambda: callbacks)
    await client.stream.send_eof()
    await eventually(lambda: not server.http.connections)
    connection, _ = callbacks
    connection.begin(HttpResponse(200, ()))
    connection.write(b"late")
    connection.finish()
    connection.respond(HttpResponse(200, ()))
    assert await client.stream.receive_some() == b""


@run
async def test_notifying_a_just_disconnected_watcher_is_harmless(server):
    """The event and the end of the connection may cross; then the event is dropped."""
    for number, is_done in enumerate((False, True), 1):
        client = await server.connect()
        await client.send_get("/later")
        watcher = await server.driver.client(number)
        watcher.on_reply(WAITING)
        await client.read_until("\r\n\r\n")
        client.reset()
        watcher.on_event(EVENT, done=is_done)
        assert server.driver.cancelled[-1] == number


@run
async def test_stopping_server_tolerates_a_just_disconnected_watcher(server):
    client = await server.connect()
    await client.send_get("/later")
    (await server.driver.client(1)).on_reply(WAITING)
    await client.read_until("\r\n\r\n")
    client.reset()
    await server.http.stop([server.listener])
    assert server.http.connections == {}


@run
async def test_watcher_that_does_not_read_is_dropped(server):
    client = await server.connect()
    await client.send_get("/later")
    watcher = await server.driver.client(1)
    watcher.on_reply(WAITING)
    event_count = 0
    while not server.driver.cancelled:
        watcher.on_event(EVENT, done=False)
        event_count += 1
        assert event_count < 10_000_000
    with trio.fail_after(TIMEOUT_S):
        assert (await client.read_until("0\r\n\r\n")).count("piece") == event_count


@run
async def test_a_watching_client_that_floods_us_is_disconnected(server):
    client = await server.connect()
    await client.send_get("/later")
    (await server.driver.client(1)).on_reply(WAITING)
    await client.send("GET /a HTTP/1.1\r\nHost: h\r\n\r\n" * 3000)
    await eventually(lambda: server.driver.cancelled == [1])
    assert server.http.connections == {}


# -- streams -----------------------------------------------------------------------------------


@run
async def test_writes_in_one_poller_round_are_sent_at_its_end(server):
    waiting = []

    def on_start(sink):
        for chunk in (b"one", b"two"):
            sink.write(chunk)
        waiting.append(sink)
        assert sink.unsent == 3  # with the head

    server.http.handle = lambda request: Stream(HttpResponse(200, ()), on_start, lambda sink: None)
    client = await server.connect()
    await client.send_get("/stream")
    assert (await client.read_until("two\r\n")).endswith("\r\n\r\n3\r\none\r\n3\r\ntwo\r\n")
    (sink,) = waiting
    sink.write(b"three")
    assert sink.unsent == 0  # no callback now
    sink.close()
    sink.write(b"four")  # dropped without an error
    assert "four" not in await client.read_to_end()

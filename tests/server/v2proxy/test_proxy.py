"""The proxy: what it forwards, and when a server is one."""

import re

import pytest
import trio
import trio.testing

from learnetcd.errors import UserError
from learnetcd.server.data_directory import is_proxy_wanted
from learnetcd.server.http.server import listen
from learnetcd.server.options.settings import Settings
from learnetcd.server.v2proxy import proxy
from tests.server.in_process import eventually
from tests.server.proxied import FLOOD, play, talk

# -- what is passed on ------------------------------------------------------------------------


def test_a_request_and_its_answer_pass_whole(tmp_path):
    async def test(world):
        headers = {"content-type": "text/y", "host": "infra0:1", "x-forwarded-for": "10.0.0.9"}
        answer = await world.ask("PUT", "/v2/keys/a%2Fb?ttl=5", headers, b"value=1")
        asked = world.first().asked[0]
        assert (asked.method, asked.path, asked.query) == ("PUT", "/v2/keys/a%2Fb", "ttl=5")
        assert asked.body == b"value=1"
        assert asked.headers["host"] == "infra0:1"
        assert asked.headers["content-type"] == "text/y"
        assert asked.headers["x-forwarded-for"] == "10.0.0.9, 127.0.0.1"
        told = dict(answer.headers)
        assert (answer.status, told["x-etcd-index"], told["content-type"]) == (200, "7", "text/x")
        assert answer.body.endswith(b" heard /v2/keys/a%2Fb")

    play(tmp_path, test)


def test_headers_of_one_connection_end_with_it(tmp_path):
    async def test(world):
        await world.ask("GET", "/x", {"connection": "x-mine, close", "x-mine": "1", "te": "gzip"})
        assert not {"connection", "x-mine", "te"} & {*world.first().asked[0].headers}
        await world.ask("GET", "/x", {"connection": "host", "host": "infra0:1"})
        assert f"http://{world.first().asked[1].headers['host']}" == world.first().url
        assert "keep-alive" not in dict((await world.ask("GET", "/x")).headers)

    play(tmp_path, test)


def test_of_a_head_only_the_length_is_told(tmp_path):
    async def test(world):
        answer = await world.ask("HEAD", "/x")
        assert dict(answer.headers)["content-length"] == str(len("one heard /x"))
        assert (await world.ask("GET", "/x")).body == b"%b heard /x" % world.first().name.encode()

    play(tmp_path, test)


def test_a_piece_of_an_endless_answer_comes_before_the_next_one(tmp_path):
    async def test(world):
        async with world.client.opened(world.url, "/endless", {}) as (head, connection):
            assert head.status == 200
            world.first().streams[0].write(b"piece\n")
            assert await connection.piece() == b"piece\n"

    play(tmp_path, test)


def test_one_connection_to_a_member_is_enough_for_one_request_after_the_other(tmp_path):
    async def test(world):
        before = world.first().welcomed
        for method in ("GET", "PUT", "HEAD", "GET"):
            await world.ask(method, "/x")
        assert len(world.first().asked) == 4
        assert world.first().welcomed == before + 1

    play(tmp_path, test)


def test_what_a_member_closes_meanwhile_is_not_used_again(tmp_path):
    async def test(world):
        first = world.first()
        for _ in range(2):
            await world.ask("PUT", "/x")
            for connection in list(first.server.connections):
                connection.close()
            await trio.testing.wait_all_tasks_blocked(0.01)
        assert len(first.asked) == 2
        assert world.director.endpoints()[0] == first.url

    play(tmp_path, test)


def test_requests_that_come_together_are_answered_in_their_order(tmp_path):
    async def test(world):
        requests = "".join(f"GET /{n} HTTP/1.1\r\nHost: h\r\n\r\n" for n in range(50))
        said = await talk(world.listener.getsockname(), requests.encode(), b"heard /49")
        assert [int(n) for n in re.findall(rb"heard /(\d+)", said)] == list(range(50))

    play(tmp_path, test)


def test_a_request_without_a_host_gets_that_of_the_member(tmp_path):
    async def test(world):
        said = await talk(world.listener.getsockname(), b"GET /x HTTP/1.0\r\n\r\n", b"heard")
        assert said.startswith(b"HTTP/1.0 200 OK\r\n")
        assert f"http://{world.first().asked[0].headers['host']}" == world.first().url

    play(tmp_path, test)


def test_a_large_body_passes_whole(tmp_path):
    async def test(world):
        body = bytes(range(256)) * (8 << 12)
        await world.ask("PUT", "/x", {}, body)
        assert world.first().asked[0].body == body

    play(tmp_path, test)


def test_while_a_client_does_not_listen_nothing_piles_up_for_it(tmp_path):
    async def test(world):
        async with await trio.open_tcp_stream(*world.listener.getsockname()) as stream:
            await stream.send_all(b"GET /flood HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n")
            await eventually(lambda: any(one.unsent for one in world.proxy.server.connections))
            await trio.sleep(0.1)
            (connection,) = world.proxy.server.connections
            assert connection.transport.unsent_bytes < 1 << 20
            said = b"".join([piece async for piece in stream])
        assert said.count(b"x") == FLOOD
        assert said.endswith(b"0\r\n\r\n")

    play(tmp_path, test)


def test_when_a_watcher_goes_the_member_is_told(tmp_path):
    async def test(world):
        async with world.client.opened(world.url, "/endless", {}):
            pass
        await world.first().gone.wait()

    play(tmp_path, test)


def test_web_pages_are_let_in_once_by_the_proxy_alone(tmp_path):
    async def test(world):
        headers = [name for name, _ in (await world.ask("GET", "/x")).headers]
        assert headers.count("access-control-allow-origin") == 1
        assert (await world.ask("OPTIONS", "/x")).status == 200
        assert [asked.method for asked in world.first().asked] == ["GET"]

    play(tmp_path, test)


def test_a_readonly_proxy_passes_on_only_a_get(tmp_path):
    async def test(world):
        for method in ("PUT", "POST", "DELETE", "HEAD", "OPTIONS"):
            assert (await world.ask(method, "/x")).status == 501
        assert (await world.ask("GET", "/x")).status == 200
        assert [asked.method for asked in world.first().asked] == ["GET"]

    play(tmp_path, test, proxy="readonly")


# -- proxy or member --------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("there", "wish", "meant"),
    [
        ((), "off", False),
        ((), "readonly", True),
        (("member",), "on", False),
        (("proxy",), "off", True),
    ],
)
def test_what_was_here_before_counts_more_than_the_flag(tmp_path, there, wish, meant):
    for name in there:
        (tmp_path / name).mkdir()
    assert is_proxy_wanted(Settings(data_dir=str(tmp_path), proxy=wish)) is meant


def test_data_of_both_are_refused(tmp_path):
    for name in ("member", "proxy"):
        (tmp_path / name).mkdir()
    with pytest.raises(UserError, match="a member's and a proxy's"):
        is_proxy_wanted(Settings(data_dir=str(tmp_path)))


def test_it_cannot_take_a_port_that_is_taken(tmp_path):
    taken = listen("127.0.0.1", 0)
    url = f"http://127.0.0.1:{taken.getsockname()[1]}"
    settings = Settings(data_dir=str(tmp_path), proxy="on", listen_client_urls=(url,))
    with taken, pytest.raises(UserError, match="Cannot listen"):
        trio.run(proxy.serve, settings)

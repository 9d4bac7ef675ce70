"""The director of a proxy: which members it asks, and what it remembers of them."""

import json
from dataclasses import replace

import pytest
import trio
import trio.testing

from learnetcd.errors import UserError
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server.http.server import listen
from learnetcd.etcd.server.local.local_member import free_ports
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from learnetcd.etcd.server.v2proxy import director, proxy
from learnetcd.etcd.server.v2proxy.director import Director
from tests.etcd.server.proxy_setup import FakeEndpoint, with_proxy
from tests.support.waiting import TIMEOUT_S, eventually

# -- members that fail ------------------------------------------------------------------------


def test_dead_member_is_avoided_and_the_next_is_used(tmp_path):
    async def test(setup):
        first, second = setup.first(), setup.second()
        first.end()
        assert (await setup.request("PUT", "/x")).body == f"{second.name} heard /x".encode()
        assert setup.director.endpoints() == [second.url]

    with_proxy(tmp_path, test)


def test_failed_member_is_retried_after_the_failure_wait(tmp_path):
    async def test(setup):
        before = setup.director.endpoints()
        setup.director.mark_failed(before[0], "for a test")
        assert setup.director.endpoints() == before[1:]
        await eventually(lambda: setup.director.endpoints() == before)

    with_proxy(tmp_path, test, proxy_failure_wait_ms=500)


def test_failed_member_is_still_avoided_after_a_refresh(tmp_path):
    async def test(setup):
        failed, other = setup.director.endpoints()
        setup.director.mark_failed(failed, "for a test")
        await setup.director.refresh()
        assert setup.director.endpoints() == [other]

    with_proxy(tmp_path, test)


def test_interrupted_read_is_retried_but_a_write_is_not(tmp_path):
    async def test(setup):
        first, second = setup.first(), setup.second()
        response = await setup.request("PUT", "/cut")
        message = "httpproxy: unable to get response from 2 endpoint(s)"
        assert (response.status, json.loads(response.body)) == (502, {"message": message})
        assert (len(first.requests), len(second.requests)) == (1, 0)
        await setup.director.refresh()
        await setup.request("GET", "/cut")
        assert [request.method for request in second.requests] == ["GET"]

    with_proxy(tmp_path, test)


def test_proxy_without_endpoints_returns_etcd_error(tmp_path):
    async def test(setup):
        for member in setup.members:
            member.end()
        assert (await setup.request("GET", "/x")).status == 502
        response = await setup.request("GET", "/x")
        message = "httpproxy: zero endpoints currently available"
        assert (response.status, json.loads(response.body)) == (503, {"message": message})

    with_proxy(tmp_path, test)


def test_read_timeout_marks_a_member_as_failed(tmp_path):
    async def test(setup):
        assert (await setup.request("GET", "/silent")).status == 502
        assert setup.director.endpoints() == []

    with_proxy(tmp_path, test, proxy_read_timeout_ms=50)


def test_write_timeout_marks_a_member_as_failed(tmp_path):
    async def test(setup):
        with listen("127.0.0.1", 0) as stalled:
            setup.director._endpoints = [f"http://127.0.0.1:{stalled.getsockname()[1]}"]
            assert (await setup.request("PUT", "/x", {}, b"x" * (9 << 20))).status == 502

    with_proxy(tmp_path, test, proxy_write_timeout_ms=50)


def test_member_without_tls_at_an_https_url_is_marked_as_failed(tmp_path):
    async def test(setup):
        url = setup.first().url.replace("http:", "https:")
        setup.director._endpoints = [url]
        assert (await setup.request("GET", "/x")).status == 502
        assert list(setup.director.avoided()) == [url]

    with_proxy(tmp_path, test, proxy_dial_timeout_ms=200)


@pytest.mark.parametrize("url", ["http://h:99999", "https://h:0", f"http://{'x' * 70}:1"])
def test_member_with_an_invalid_url_is_avoided(tmp_path, url):
    async def test(setup):
        setup.director._endpoints = [url]
        assert (await setup.request("GET", "/x")).status == 502
        assert list(setup.director.avoided()) == [url]

    with_proxy(tmp_path, test)


def test_client_disconnect_while_dialing_cancels_the_request(tmp_path):
    async def test(setup):
        connect, may_connect = setup.proxy.upstreams.connect, trio.Event()

        async def slow_connect(url):
            await may_connect.wait()
            return await connect(url)

        setup.proxy.upstreams.connect = slow_connect
        async with await trio.open_tcp_stream(*setup.listener.getsockname()) as stream:
            await stream.send_all(b"GET /x HTTP/1.1\r\nHost: h\r\n\r\n")
            await eventually(lambda: setup.proxy.in_flight)
            (connection,) = setup.proxy.server.connections
            connection.close()
        assert not setup.proxy.in_flight
        may_connect.set()
        await setup.request("GET", "/y")
        assert [request.path for request in setup.first().requests] == ["/y"]

    with_proxy(tmp_path, test)


def test_interrupted_watch_does_not_mark_a_member_as_failed(tmp_path):
    async def test(setup):
        endpoints = setup.director.endpoints()
        async with setup.client.stream(setup.url, "/endless", {}) as (head, connection):
            assert head.status == 200
            with pytest.raises(NoResponseError):
                await connection.read_chunk()
        assert setup.director.endpoints() == endpoints

    with_proxy(tmp_path, test, proxy_read_timeout_ms=50)


# -- the list of members ----------------------------------------------------------------------


def test_proxy_lists_its_endpoints(tmp_path):
    async def test(setup):
        response = await setup.request("GET", "/v2/config/local/proxy")
        assert json.loads(response.body) == {"endpoints": setup.director.endpoints()}
        response = await setup.request("PUT", "/v2/config/local/proxy")
        assert (response.status, dict(response.headers)["allow"]) == (405, "GET")

    with_proxy(tmp_path, test)


def test_refresh_picks_up_membership_changes(tmp_path):
    async def test(setup):
        for member in setup.members:
            member.client_urls = [setup.members[1].url, "http://h9:1"]
        setup.nursery.start_soon(setup.director.run)
        expected = {setup.members[1].url, "http://h9:1"}
        await eventually(lambda: {*setup.director.endpoints()} == expected)

    with_proxy(tmp_path, test, proxy_refresh_interval_ms=20)


def test_refresh_that_finds_no_endpoints_keeps_the_old_ones(tmp_path):
    async def test(setup):
        first, second = setup.members
        setup.director = Director(setup.settings, [first.url, second.url])
        first.client_urls = []
        await setup.director.refresh()
        assert {*setup.director.endpoints()} == {first.url, second.url}

    with_proxy(tmp_path, test)


def test_peer_urls_are_saved_in_etcd_cluster_file(tmp_path):
    async def test(setup):
        file = tmp_path / "data" / "proxy" / "cluster"
        assert file.read_text() == f'{{"PeerURLs":["{setup.members[0].url}"]}}'
        assert file.stat().st_mode & 0o777 == 0o600
        found = await director.initial_peer_urls(setup.settings)
        assert found == [setup.members[0].url]

    with_proxy(tmp_path, test)


def test_first_start_uses_the_initial_cluster(tmp_path):
    members = (InitialMember("b", ("http://b:1",)), InitialMember("a", ("http://a:1",)))
    settings = Settings(data_dir=str(tmp_path), initial_cluster=members)
    assert trio.run(director.initial_peer_urls, settings) == ["http://a:1", "http://b:1"]


@pytest.mark.parametrize("text", ["", "[]", '{"PeerURLs":[1]}', '{"PeerURLs":"x"}'])
def test_invalid_cluster_file_gives_a_clear_error(tmp_path, text):
    (tmp_path / "proxy").mkdir()
    (tmp_path / "proxy" / "cluster").write_text(text)
    with pytest.raises(UserError, match="should contain"):
        trio.run(director.initial_peer_urls, Settings(data_dir=str(tmp_path)))


def test_stopping_proxy_closes_connections_and_keeps_its_members(tmp_path):
    async def main():
        async with trio.open_nursery() as nursery:
            member = FakeEndpoint(nursery, "one")
            (port,) = free_ports(1)
            settings = Settings(
                data_dir=str(tmp_path),
                proxy="on",
                listen_client_urls=(f"http://127.0.0.1:{port}",),
                initial_cluster=(InitialMember("one", (member.url,)),),
            )
            async with proxy.running_proxy(settings), HttpClient(TIMEOUT_S) as client:
                await client.request(settings.listen_client_urls[0], "GET", "/x")
                assert len(member.requests) == 1
            await eventually(lambda: not member.server.connections)
            member.listener.close()
            nursery.cancel_scope.cancel()
        restarted = replace(
            settings, initial_cluster=(InitialMember("x", ("http://127.0.0.1:1",)),)
        )
        assert await director.initial_peer_urls(restarted) == [member.url]

    trio.run(main)

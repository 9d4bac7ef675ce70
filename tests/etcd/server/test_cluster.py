"""Three members in one process: real sockets between them, real files under them."""

import json
import re
import shutil
from contextlib import ExitStack, asynccontextmanager
from dataclasses import replace
from functools import partial
from unittest.mock import Mock

import pytest
import trio

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.api_v2.version import parse_version
from learnetcd.etcd.member.cluster import VERSION, version
from learnetcd.etcd.member.inputs import TransferAsked
from learnetcd.etcd.member.request import ClusterRequest
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server import server as servers
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.assembly import assemble
from learnetcd.etcd.server.bootstrap import attributes, preflight
from learnetcd.etcd.server.bootstrap.preflight import find_cluster
from learnetcd.etcd.server.data_directory import is_first_start, open_or_create_data
from learnetcd.etcd.server.observe.recording import record_nothing
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from learnetcd.etcd.server.ports import open_ports
from learnetcd.etcd.storage.real_files import RealFiles
from tests.support.processes import free_url
from tests.support.waiting import TIMEOUT_S, eventually


def settings_of_three(folder, **overrides):
    urls = [free_url() for _ in range(6)]
    clients, peers = urls[:3], urls[3:]
    first = tuple(InitialMember(f"m{n}", (url,)) for n, url in enumerate(peers, 1))
    return [
        Settings(
            name=f"m{number}",
            data_dir=str(folder / f"m{number}"),
            listen_client_urls=(clients[number - 1],),
            advertise_client_urls=(clients[number - 1],),
            listen_peer_urls=(peers[number - 1],),
            initial_advertise_peer_urls=(peers[number - 1],),
            initial_cluster=first,
            heartbeat_interval_ms=20,
            election_timeout_ms=1000,  # a slow fsync or garbage collection must not depose a leader
            **overrides,
        )
        for number in (1, 2, 3)
    ]


@pytest.fixture
def folder(tmp_path):
    yield tmp_path
    shutil.rmtree(tmp_path)  # three times 64 MB


class Cluster:
    """Members that can be ended and started again."""

    def __init__(self, settings, nursery, client):
        self.settings = settings
        self.nursery = nursery
        self.scopes = [None for _ in settings]
        self.servers = [None for _ in settings]
        self.client = client

    def start(self, index):
        self.nursery.start_soon(self._run, index)

    async def _run(self, index):
        settings = self.settings[index]
        files = RealFiles()
        with trio.CancelScope() as scope, ExitStack() as opened:
            self.scopes[index] = scope
            is_first = is_first_start(files, settings)
            cluster = await find_cluster(settings) if is_first else None
            ports = open_ports(settings, opened)
            data = open_or_create_data(files, settings, cluster)
            opened.callback(data.storage.close)
            server = assemble(settings, data, ports, None, record_nothing)
            self.servers[index] = server
            await servers.run(server, lambda server: None)

    def end(self, index):
        self.scopes[index].cancel()
        self.servers[index] = None

    async def request(self, index, method, key, body=b""):
        url = self.settings[index].listen_client_urls[0]
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        send = partial(self.client.request, url, method, f"/v2/keys{key}", headers, body)
        response = await eventually(send, ignoring=NoResponseError)
        return response.status, json.loads(response.body)

    async def wait_for_leader(self):
        """Wait until the members that run have a leader among them, and follow it."""

        def has_leader():
            running = [server for server in self.servers if server is not None]
            leaders = {server.driver.member.raft.leader for server in running}
            return len(leaders) == 1 and leaders <= {server.data.member_id for server in running}

        await eventually(has_leader)

    def leader(self):
        for index, server in enumerate(self.servers):
            if server is not None and server.driver.member.raft.leader == server.data.member_id:
                return index
        return None


@asynccontextmanager
async def cluster_of_three(folder, **overrides):
    async with HttpClient(TIMEOUT_S) as client, trio.open_nursery() as nursery:
        cluster = Cluster(settings_of_three(folder, **overrides), nursery, client)
        for index in range(3):
            cluster.start(index)
        with trio.fail_after(TIMEOUT_S):
            await eventually(lambda: None not in cluster.servers)
            yield cluster
        nursery.cancel_scope.cancel()


def test_a_write_at_any_member_is_read_at_every_other(folder):
    async def main():
        async with cluster_of_three(folder) as cluster:
            for index in range(3):
                status, _ = await cluster.request(index, "POST", f"/x{index}", b"value=1")
                assert status == 201
            for index in range(3):
                for writer in range(3):
                    status, _ = await cluster.request(index, "GET", f"/x{writer}?quorum=true")
                    assert status == 200
            leader = cluster.servers[cluster.leader()]
            stats = await stats_of(cluster, cluster.leader(), "leader")
            others = [server for server in cluster.servers if server is not leader]
            assert stats["followers"].keys() == {f"{server.data.member_id:x}" for server in others}
            assert all(peer["counts"]["success"] > 6 for peer in stats["followers"].values())
            sent = (await stats_of(cluster, cluster.leader(), "self"))["sendAppendRequestCnt"]
            assert sent >= sum(peer["counts"]["success"] for peer in stats["followers"].values())
            follower = (cluster.leader() + 1) % 3
            assert (await stats_of(cluster, follower, "self"))["recvAppendRequestCnt"] > 6

    trio.run(main)


async def stats_of(cluster, index, kind):
    url = cluster.settings[index].listen_client_urls[0]
    response = await cluster.client.request(url, "GET", f"/v2/stats/{kind}", {}, b"")
    return json.loads(response.body)


def test_cluster_survives_leader_loss_and_the_old_leader_catches_up(folder):
    async def main():
        async with cluster_of_three(folder) as cluster:
            await cluster.request(0, "POST", "/first", b"value=1")
            old_leader = cluster.leader()
            cluster.end(old_leader)
            await cluster.wait_for_leader()
            other = (old_leader + 1) % 3
            status, event = await cluster.request(other, "POST", "/second", b"value=2")
            assert status == 201
            key = event["node"]["key"]
            cluster.start(old_leader)
            status, event = await cluster.request(old_leader, "GET", f"{key}?quorum=true")
            assert (status, event["node"]["value"]) == (200, "2")

    trio.run(main)


def test_a_member_that_missed_too_much_gets_a_snapshot(folder):
    async def main():
        async with cluster_of_three(folder, snapshot_count=20) as cluster:
            await cluster.request(0, "POST", "/q", b"value=0")
            slow = (cluster.leader() + 1) % 3
            via = (cluster.leader() + 2) % 3
            cluster.end(slow)
            for server in cluster.servers:
                if server is not None:
                    member = server.driver.member
                    member.config = replace(member.config, keep_entries=5)
            for number in range(60):
                status, _ = await cluster.request(via, "POST", "/q", b"value=%d" % number)
                assert status == 201
            cluster.start(slow)
            status, event = await cluster.request(slow, "GET", "/q?quorum=true")
            assert status == 200
            assert len(event["node"]["nodes"]) == 61
            assert cluster.servers[slow].driver.member.snapshot_index > 20

    trio.run(main)


async def add_member(cluster, via=0):
    """Let the others know of a fourth member, or of a fifth; gives its settings."""
    client_url, peer_url = free_url(), free_url()
    first, last = cluster.settings[0], cluster.settings[-1]
    name = f"m{len(cluster.settings) + 1}"
    response = await cluster.client.request(
        cluster.settings[via].listen_client_urls[0],
        "POST",
        "/v2/members",
        {"Content-Type": "application/json"},
        json.dumps({"peerURLs": [peer_url]}).encode(),
    )
    assert response.status == 201
    return replace(
        first,
        name=name,
        data_dir=f"{first.data_dir}-{name}",
        listen_client_urls=(client_url,),
        advertise_client_urls=(client_url,),
        listen_peer_urls=(peer_url,),
        initial_advertise_peer_urls=(peer_url,),
        initial_cluster=(*last.initial_cluster, InitialMember(name, (peer_url,))),
        initial_cluster_state="existing",
    )


# Right after the start no member was connected for 5 s, so strict checks would refuse changes.
LENIENT = {"strict_reconfig_check": False}


def test_a_fourth_member_joins_and_catches_up_from_a_snapshot(folder):
    async def main():
        async with cluster_of_three(folder, snapshot_count=20, **LENIENT) as cluster:
            await cluster.request(0, "POST", "/q", b"value=0")
            for server in cluster.servers:
                member = server.driver.member
                member.config = replace(member.config, keep_entries=5)
            for number in range(40):
                await cluster.request(0, "POST", "/q", b"value=%d" % number)
            await join_new_member(cluster)
            status, event = await cluster.request(3, "GET", "/q?quorum=true")
            assert (status, len(event["node"]["nodes"])) == (200, 41)
            assert cluster.servers[3].driver.member.snapshot_index > 20

    trio.run(main)


async def join_new_member(cluster):
    cluster.settings.append(await add_member(cluster))
    cluster.scopes.append(None)
    cluster.servers.append(None)
    cluster.start(len(cluster.settings) - 1)


async def transfer_leadership(cluster, index):
    """Hand over to a member, as soon as it has caught up."""

    async def leads():
        await cluster.wait_for_leader()
        if (leader := cluster.leader()) != index:
            driver = cluster.servers[leader].driver
            driver.feed(TransferAsked(driver.now_ms, cluster.servers[index].data.member_id))
        return leader == index

    await eventually(leads)


def test_member_follows_a_leader_that_was_added_while_it_was_down(folder):
    """It learns of the leader only by its log, and that comes only from the leader."""

    async def main():
        # By pre-vote, a member that is stuck can't help itself by another election.
        async with cluster_of_three(folder, pre_vote=True, **LENIENT) as cluster:
            await cluster.request(0, "POST", "/q", b"value=0")
            cluster.end(2)
            await cluster.wait_for_leader()
            await join_new_member(cluster)
            await cluster.request(3, "POST", "/q", b"value=1")
            await transfer_leadership(cluster, 3)
            cluster.start(2)
            status, event = await cluster.request(2, "GET", "/q?quorum=true")
            assert (status, len(event["node"]["nodes"])) == (200, 2)

    trio.run(main)


def test_joining_member_follows_a_leader_not_yet_in_its_log(folder):
    """In the middle of the log, the store knows only the members of those days."""

    async def main():
        async with cluster_of_three(folder, **LENIENT) as cluster:
            await cluster.request(0, "POST", "/q", b"value=0")
            await join_new_member(cluster)
            await cluster.request(3, "POST", "/q", b"value=1")
            await transfer_leadership(cluster, 3)
            leader = cluster.servers[3].driver.member
            leader.raft.config = replace(leader.raft.config, max_append_bytes=1)
            await join_new_member(cluster)
            status, event = await cluster.request(4, "GET", "/q?quorum=true")
            assert (status, len(event["node"]["nodes"])) == (200, 2)

    trio.run(main)


def test_member_does_not_join_a_cluster_with_a_newer_version(folder):
    async def main():
        async with cluster_of_three(folder, **LENIENT) as cluster:
            await cluster.request(0, "POST", "/x", b"value=1")
            fourth = await add_member(cluster)
            for server in cluster.servers:
                await server.driver.execute(ClusterRequest(VERSION, "3.5.0"))
            with pytest.raises(UserError, match=re.escape("has version 3.5.0")):
                await find_cluster(fourth)

    trio.run(main)


async def cluster_version(cluster, index):
    url = cluster.settings[index].listen_client_urls[0]
    return json.loads((await cluster.client.request(url, "GET", "/version")).body)["etcdcluster"]


def test_cluster_version_rises_when_the_last_member_starts(folder, monkeypatch):
    """A silent member might have an old version."""
    monkeypatch.setattr(attributes, "VERSION_CHECK_INTERVAL_S", 0.2)

    async def main():
        async with HttpClient(TIMEOUT_S) as client, trio.open_nursery() as nursery:
            cluster = Cluster(settings_of_three(folder), nursery, client)
            cluster.start(0)
            cluster.start(1)
            with trio.fail_after(TIMEOUT_S):
                await cluster.request(0, "POST", "/x", b"value=1")
                assert await cluster_version(cluster, 0) == "3.0.0"
                cluster.start(2)
                for server in cluster.servers[:2]:
                    await server.driver.wait_until(lambda member: version(member.store) == "3.4.0")
            nursery.cancel_scope.cancel()

    trio.run(main)


@pytest.mark.parametrize(
    ("status", "body", "expected"),
    [
        (200, b'{"etcdserver":"3.3.25","etcdcluster":"3.3.0"}', "3.3.25"),
        (200, b'{"etcdserver":"2.3.8","etcdcluster":"2.3.0"}', "2.3.8"),
        (404, b"404 page not found\n", "2.0.0"),
        (200, b'{"releaseVersion":"2.0.0"}', ""),
        (200, b'["3.4.23"]', ""),
        (503, b"busy", ""),
    ],
)
def test_version_is_parsed_from_responses_of_any_etcd_release(status, body, expected):
    assert parse_version(HttpResponse(status, (), body)) == expected


@pytest.mark.parametrize("url", ["http://127.0.0.1:1", "http://256.1.1.1:1"])
def test_request_to_a_down_member_raises_no_response(url):
    async def main():
        with pytest.raises(NoResponseError):
            await HttpClient(TIMEOUT_S).request(url, "GET", "/version")

    trio.run(main)


@pytest.mark.parametrize(
    ("overrides", "difference"),
    [
        ({"initial_cluster_token": "other"}, "its --initial-cluster-token must differ"),
        ({"initial_cluster": 2}, "--initial-cluster is missing http://"),
    ],
)
def test_mismatched_bootstrap_settings_error_names_the_difference(folder, overrides, difference):
    async def main():
        settings = settings_of_three(folder)
        if "initial_cluster" in overrides:
            overrides["initial_cluster"] = settings[0].initial_cluster[:2]
        settings[0] = replace(settings[0], **overrides)
        async with HttpClient(TIMEOUT_S) as client, trio.open_nursery() as nursery:
            cluster = Cluster(settings, nursery, client)
            cluster.start(1)
            cluster.start(2)
            with trio.fail_after(TIMEOUT_S):
                await cluster.request(1, "POST", "/x", b"value=1")
                with pytest.raises(UserError) as raised:
                    await find_cluster(settings[0])
            assert difference in str(raised.value)
            nursery.cancel_scope.cancel()

    trio.run(main)


def test_one_member_with_another_token_does_not_stop_the_others(folder, monkeypatch):
    """Two of three are a majority, also if the third was there first."""
    warnings = []
    monkeypatch.setattr(server_log, "warn", lambda message, **_: warnings.append(message))

    async def main():
        settings = settings_of_three(folder, **LENIENT)
        settings[0] = replace(settings[0], initial_cluster_token="other")
        async with HttpClient(TIMEOUT_S) as client, trio.open_nursery() as nursery:
            cluster = Cluster(settings, nursery, client)
            with trio.fail_after(TIMEOUT_S):
                cluster.start(0)
                await wait_for_peer_port(cluster, 0)
                cluster.start(1)
                cluster.start(2)
                status, _ = await cluster.request(1, "POST", "/x", b"value=1")
                assert status == 201
                # Nor does it mislead a member that joins, however early that asks it.
                cluster.settings.append(await add_member(cluster, via=1))
                fourth = await find_cluster(cluster.settings[-1])
                assert fourth.cluster_id == cluster.servers[1].data.cluster_id
            nursery.cancel_scope.cancel()

    trio.run(main)
    url = "http://127.0.0.1:[0-9]+"
    warning = f"{url} belongs to a different cluster.*-token must differ"
    assert any(re.match(warning, line) for line in warnings), warnings


async def wait_for_peer_port(cluster, index):
    """Wait until a member is there for the others; it need not serve clients."""
    url = cluster.settings[index].listen_peer_urls[0]
    await eventually(
        partial(cluster.client.request, url, "GET", "/members"), ignoring=NoResponseError
    )


def test_cluster_id_mismatch_is_logged_once_on_both_sides(folder, monkeypatch):
    warnings = []

    def warn(message, **fields):
        warnings.append(f"{message} {fields}")

    def mismatches(start=""):
        lines = [line for line in warnings if "cluster ID mismatch" in line]
        return [line for line in lines if line.startswith(start)]

    async def skip_check(*_):
        """As if all were started at the same moment."""

    monkeypatch.setattr(server_log, "warn", warn)
    monkeypatch.setattr(
        server_log, "warn_rarely", warn_rarely := Mock(wraps=server_log.warn_rarely)
    )
    monkeypatch.setattr(preflight, "check_id_unused", skip_check)

    async def main():
        settings = settings_of_three(folder)
        settings[0] = replace(settings[0], initial_cluster_token="other")
        async with HttpClient(TIMEOUT_S) as client, trio.open_nursery() as nursery:
            cluster = Cluster(settings, nursery, client)
            for index in range(3):
                cluster.start(index)
            with trio.fail_after(TIMEOUT_S):
                await cluster.request(1, "POST", "/x", b"value=1")
            await eventually(lambda: mismatches("rejected a peer"))
            await eventually(lambda: mismatches("a peer rejected the connection"))
            await eventually(lambda: warn_rarely.call_count >= 3 * len(set(mismatches())))
            nursery.cancel_scope.cancel()

    trio.run(main)
    assert len(mismatches()) == len(set(mismatches()))  # not again and again

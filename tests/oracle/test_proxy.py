"""Our proxy and the real one are of one kind: before members of either, and after each other."""

import json
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from ssl import SSLError
from urllib.error import URLError
from urllib.request import HTTPSHandler, ProxyHandler, build_opener

import pytest

from learnetcd.etcd.server.secure import certificates
from tests.etcd.conformance.cases import start_proxy
from tests.etcd.conformance.clusters import Cluster
from tests.etcd.conformance.exchange import Connection, RawResponse
from tests.support.certificates import SecureCluster, client_context, pki
from tests.support.processes import OURS, REAL, Process, free_ports
from tests.support.waiting import wait_until

FORM = ("Content-Type", "application/x-www-form-urlencoded")


@pytest.fixture(params=[OURS, REAL], ids=["before ours", "before a real one"])
def proxies(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[list[Process]]:
    """A proxy of ours and a real one, before one member."""
    cluster = Cluster(tmp_path / "cluster", [request.param])
    try:
        cluster.wait_until_they_serve()
        yield [start_proxy(cluster, command, "on") for command in (OURS, REAL)]
    finally:
        cluster.kill_all()


def send_request(
    proxy: Process, method: str, target: str, body: bytes | None = None
) -> RawResponse:
    with closing(Connection(proxy.port)) as connection:
        return connection.request(method, target, [FORM] if body else [], body, 30)


IGNORED_HEADERS = ("date", "content-length", "x-raft-index", "x-raft-term", "connection")


def comparable(response: RawResponse) -> tuple[int, dict[str, str], bytes]:
    """An answer, without what differs from one moment to the next."""
    headers = {
        name: value
        for name, value in response.headers.items()
        if name not in IGNORED_HEADERS and not name.startswith("access-control-allow-")
    }
    return response.status, headers, response.body


REQUESTS = [
    ("GET", "/v2/config/local/proxy"),
    ("PUT", "/v2/config/local/proxy"),
    ("OPTIONS", "/v2/keys"),
    ("GET", "/v2//keys"),
    ("GET", "/health"),
    ("HEAD", "/v2/keys"),
    ("GET", "/v2/keys/nobody?recursive=true"),
    ("DELETE", "/v2/members"),
    ("POST", "/version"),
]


def test_both_proxies_return_the_same_responses(proxies: list[Process]):
    ours, real = (
        [comparable(send_request(proxy, *request)) for request in REQUESTS] for proxy in proxies
    )
    assert ours == real


def test_write_through_one_proxy_is_read_through_the_other(proxies: list[Process]):
    ours, real = proxies
    ours.put("/x", "1")
    assert real.value("/x") == "1"
    real.put("/x", "2")
    assert ours.value("/x") == "2"


def test_watch_works_through_both_proxies(proxies: list[Process]):
    for proxy in proxies:
        index = int(send_request(proxy, "PUT", "/v2/keys/w", b"value=1").headers["x-etcd-index"])
        with closing(Connection(proxy.port)) as watcher:
            target = f"/v2/keys/w?wait=true&waitIndex={index + 1}"
            watcher.send_request("GET", target, [], None)
            proxy.put("/w", "2")
            response = watcher.response("GET", 30)
        assert json.loads(response.body)["node"]["value"] == "2"


@pytest.mark.parametrize("commands", [(OURS, REAL), (REAL, OURS)], ids=["ours first", "real first"])
def test_each_proxy_reads_the_cluster_file_of_the_other(tmp_path, commands):
    cluster = Cluster(tmp_path / "cluster", [OURS])
    try:
        cluster.wait_until_they_serve()
        first = start_proxy(cluster, commands[0], "on")
        first.kill()
        saved = json.loads((first.data / "proxy" / "cluster").read_text())
        assert saved == {"PeerURLs": [cluster.peers[0]]}
        unreachable = "--initial-cluster=x=http://127.0.0.1:1"
        second = Process(commands[1], first.data, "--proxy=readonly", unreachable)
        cluster.processes[9] = second
        second.wait_until_serving()
    finally:
        cluster.kill_all()


def test_both_proxies_forward_the_error_when_there_is_no_leader(tmp_path):
    cluster = Cluster(tmp_path / "cluster", [REAL, OURS])
    try:
        cluster.wait_until_they_serve()
        proxies = [start_proxy(cluster, command, "on") for command in (OURS, REAL)]
        cluster.kill(2)
        for proxy in proxies:
            # The first may go to the member that is gone; then that one is avoided.
            wait_until(
                lambda proxy=proxy: send_request(proxy, "GET", "/v2/keys").status == 200,
                proxy.server_log,
            )
            response = send_request(proxy, "PUT", "/v2/keys/x", b"value=1")
            assert (response.status, json.loads(response.body)["message"]) == (
                500,
                "Raft Internal Error",
            )
    finally:
        cluster.kill_all()


def test_a_member_that_finds_the_cluster_full_becomes_a_proxy(tmp_path):
    registry = Cluster(tmp_path / "known", (OURS,))
    cluster = Cluster(tmp_path / "cluster", ())
    try:
        registry.wait_until_they_serve()
        registry.put(1, "/registry/a/_config/size", "1")
        discovery = f"--discovery={registry.clients[0]}/v2/keys/registry/a"
        for command in (REAL, OURS, REAL):
            cluster.add_member_spec(tmp_path / "cluster", command)
        cluster.start(1, discovery).wait_until_serving()
        for number in (2, 3):
            late = cluster.start(number, discovery).wait_until_serving()
            late.put("/x", str(number))
            assert cluster.processes[1].value("/x") == str(number)
            assert (late.data / "proxy" / "cluster").exists()
        # It stays one, and does not ask there any more.
        registry.kill_all()
        cluster.kill(2)
        cluster.start(2, discovery).wait_until_serving()
    finally:
        registry.kill_all()
        cluster.kill_all()


@pytest.mark.parametrize("program", [OURS, REAL], ids=["ours", "theirs"])
def test_proxy_presents_and_requires_tls_certificates(tmp_path, program):
    secure = SecureCluster(tmp_path, [REAL])
    try:
        secure.wait_until_serving()
        url = f"https://127.0.0.1:{free_ports(1)[0]}"
        secure.clients.append(url)
        flags = (
            "--proxy=on",
            f"--data-dir={tmp_path / 'proxy'}",
            f"--listen-client-urls={url}",
            f"--initial-cluster=n1={secure.peers[0]}",
        )
        # That of a server is not enough: it has to be good for asking, too.
        secured = [flag.replace("server", "peer") for flag in certificates.server_flags(pki())]
        secure.start("n2", (*program, *flags, *secured))
        secure.wait_until_serving()
        with secure.opener.open(f"{url}/v2/members") as response:
            assert json.load(response)["members"][0]["clientURLs"] == [secure.clients[0]]
        no_cert_opener = build_opener(ProxyHandler({}), HTTPSHandler(context=client_context()))
        with (
            pytest.raises((URLError, ConnectionError, SSLError)),
            no_cert_opener.open(f"{url}/v2/members"),
        ):
            pass
    finally:
        secure.stop()

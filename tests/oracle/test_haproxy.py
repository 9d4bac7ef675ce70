"""gRPC and plain URLs both work through a real HAProxy, with the real etcdctl and curl."""

import json
import shutil
import subprocess
import threading
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass

import pytest

from tests.support.certificates import SecureCluster, pki
from tests.support.processes import OURS, PATIENT_V3, environment, free_ports
from tests.support.waiting import TIMEOUT_S, wait_until

HAPROXY = shutil.which("haproxy") or "/usr/sbin/haproxy"
CONFIG = """
global
    maxconn 100
    nbthread 1
defaults
    mode http
    timeout connect 60s
    timeout client 60s
    timeout server 60s
listen etcd
    bind 127.0.0.1:{port} ssl crt {folder}/server.pem alpn h2,http/1.1
    server n1 {member} ssl crt {folder}/client.pem ca-file {ca} alpn h2,http/1.1
"""


@dataclass(frozen=True)
class Endpoint:
    """The command lines of clients that use one URL."""

    url: str

    def curl(self, path: str, *options: str) -> list[str]:
        return [
            *("curl", "--silent", "--show-error", "--no-buffer", "--noproxy", "*"),
            *("--max-time", str(TIMEOUT_S), "--cacert", f"{pki()}/ca.pem"),
            *("--cert", f"{pki()}/client.pem", "--key", f"{pki()}/client-key.pem"),
            *(*options, self.url + path),
        ]

    def etcdctl(self, *arguments: str) -> list[str]:
        return [
            *("etcdctl", f"--endpoints={self.url}", f"--cacert={pki()}/ca.pem"),
            *(f"--cert={pki()}/client.pem", f"--key={pki()}/client-key.pem"),
            *PATIENT_V3,
            *arguments,
        ]


def run(command: list[str], stdin: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command,
        input=stdin,
        capture_output=True,
        text=True,
        env=environment(),
        timeout=2 * TIMEOUT_S,
        check=False,
    )


def output(command: list[str], stdin: str = "") -> str:
    result = run(command, stdin)
    assert result.returncode == 0, result.stderr
    return result.stdout


@pytest.fixture(scope="module")
def endpoints(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, Endpoint]]:
    folder = tmp_path_factory.mktemp("haproxy")
    for name in ("server", "client"):  # HAProxy reads a certificate and its key from one file
        parts = [(pki() / f"{name}{suffix}.pem").read_text() for suffix in ("", "-key")]
        (folder / f"{name}.pem").write_text("".join(parts))
    cluster = SecureCluster(folder, [OURS])
    try:
        cluster.wait_until_serving()
        (port,), member = free_ports(1), cluster.clients[0]
        config, ca = folder / "haproxy.cfg", pki() / "ca.pem"
        address = member.removeprefix("https://")
        config.write_text(CONFIG.format(port=port, folder=folder, member=address, ca=ca))
        cluster.start("haproxy", [HAPROXY, "-db", "-f", str(config)])
        proxy = Endpoint(f"https://127.0.0.1:{port}")
        wait_until(
            lambda: run(proxy.curl("/version")).returncode == 0,
            (folder / "haproxy.journal").read_text,
        )
        yield {"proxy": proxy, "direct": Endpoint(member)}
        assert " E | " not in cluster.server_log(1)
    finally:
        cluster.stop()
        shutil.rmtree(folder)


@pytest.fixture(params=["proxy", "direct"])
def endpoint(request: pytest.FixtureRequest, endpoints: dict[str, Endpoint]) -> Endpoint:
    return endpoints[request.param]


VERSIONS = pytest.mark.parametrize("version", ["1.1", "2"])


def test_etcdctl_writes_and_reads(endpoint):
    value = "x" * 1_000_000
    assert output(endpoint.etcdctl("put", "large"), value) == "OK\n"
    assert output(endpoint.etcdctl("get", "large", "--print-value-only")) == value + "\n"
    assert "n1" in output(endpoint.etcdctl("member", "list"))


@VERSIONS
def test_curl_reads_plain_urls(endpoint, version):
    def get(path: str, *options: str) -> tuple[str, str]:
        flags = (f"--http{version}", "--write-out", "|%{http_version} %{http_code}", *options)
        body, _, status = output(endpoint.curl(path, *flags)).rpartition("|")
        assert status.startswith(f"{version} ")
        return status.split()[1], body

    assert json.loads(get("/health")[1])["health"] == "true"
    assert "etcdserver" in json.loads(get("/version")[1])
    assert "etcd_server_has_leader 1" in get("/metrics")[1]
    assert get("/nowhere") == ("404", "404 page not found\n")
    status, head = get("/v2/keys/", "--head")
    assert (status, "x-etcd-index" in head.lower()) == ("200", True)


@VERSIONS
def test_curl_uses_the_v2_api_and_the_gateway(endpoint, version):
    def send(method: str, path: str, body: str = "") -> dict:
        data = ("--data-binary", "@-") if body else ()
        command = endpoint.curl(path, f"--http{version}", "-X", method, *data)
        return json.loads(output(command, body))

    value = "x" * 1_200_000
    assert send("PUT", "/v2/keys/large", f"value={value}")["node"]["value"] == value
    assert send("DELETE", "/v2/keys/large")["prevNode"]["value"] == value
    assert send("GET", "/v2/keys/large")["errorCode"] == 100
    assert "header" in send("POST", "/v3/kv/put", json.dumps({"key": "YQ==", "value": value}))
    assert send("POST", "/v3/kv/range", '{"key":"YQ=="}')["kvs"][0]["value"] == value


def test_watches_of_every_kind_stream_their_events(endpoint):
    def start(command: list[str]):
        process = stack.enter_context(
            subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=environment())
        )
        stack.callback(process.kill)
        deadline = threading.Timer(TIMEOUT_S, process.kill)  # ends a `readline` that would hang
        deadline.start()
        stack.callback(deadline.cancel)
        return process.stdout

    def put_v2(value: str) -> int:
        command = endpoint.curl("/v2/keys/w", "-X", "PUT", "-d", f"value={value}")
        return json.loads(output(command))["node"]["modifiedIndex"]

    revision = json.loads(output(endpoint.etcdctl("put", "w", "0", "-wjson")))["header"]["revision"]
    with ExitStack() as stack:
        grpc = start(endpoint.etcdctl("watch", "w", f"--rev={revision}"))
        gateway = start(endpoint.curl("/v3/watch", "-d", '{"create_request":{"key":"dw=="}}'))
        assert json.loads(gateway.readline())["result"]["created"]
        output(endpoint.etcdctl("put", "w", "1"))
        assert [grpc.readline().strip() for _ in range(6)] == ["PUT", "w", "0", "PUT", "w", "1"]
        assert json.loads(gateway.readline())["result"]["events"][0]["kv"]["value"] == "MQ=="

        v2 = start(endpoint.curl(f"/v2/keys/w?wait=true&waitIndex={put_v2('0') + 1}"))
        put_v2("1")
        assert json.loads(v2.readline())["node"]["value"] == "1"

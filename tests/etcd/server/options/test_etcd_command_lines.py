"""A command line that starts etcd 3.4 starts learnetcd, and each flag takes effect or warns."""

import json
import socket
import ssl
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from http.client import HTTPConnection, HTTPSConnection
from pathlib import Path

import pytest

from learnetcd.etcd.server.options.setting_sources import FlagUsageError
from learnetcd.etcd.server.options.settings import Settings
from tests.etcd.server.secured_server import file
from tests.etcd.server.settings_helpers import settings_of
from tests.support.processes import OURS, Process, free_ports, url_of
from tests.support.waiting import TIMEOUT_S

WITH_EFFECT = {
    "--enable-grpc-gateway=false": {"enable_grpc_gateway": False},
    "--metrics=extensive": {"metrics": "extensive"},
    "--max-wals=0x10": {"max_wals": 16},
    "--max-wals=010": {"max_wals": 8},
    "--quota-backend-bytes=+1_000_000": {"quota_backend_bytes": 1_000_000},
    "--auto-compaction-mode=": {},
    "--advertise-client-urls=": {},
    "--log-level=dpanic": {"log_level": "dpanic"},
    "--cipher-suites=TLS_RSA_WITH_AES_128_CBC_SHA": {
        "cipher_suites": ("TLS_RSA_WITH_AES_128_CBC_SHA",)
    },
}
WITH_WARNING = [
    ["--unsafe-no-fsync"],
    ["--experimental-enable-v2v3=/v2"],
    ["--experimental-enable-lease-checkpoint-persist", "--experimental-enable-lease-checkpoint"],
    ["--test.coverprofile=x"],
    ["--bcrypt-cost=2"],
    ["--metrics=loud"],
    ["--auto-compaction-retention=5m", "--auto-compaction-mode=revision"],
    ["--cipher-suites=TLS_AES_128_GCM_SHA256"],
    ["--cipher-suites=TLS_RSA_WITH_RC4_128_SHA,TLS_RSA_WITH_AES_128_CBC_SHA"],
]
STARTS_ETCD = [*([flag] for flag in WITH_EFFECT), *WITH_WARNING]
"""tests/oracle/test_flags.py starts the real etcd with each of these."""


@pytest.mark.parametrize("flag", WITH_EFFECT)
def test_a_flag_has_its_effect(flag: str):
    assert settings_of(flag) == (Settings(**WITH_EFFECT[flag]), [])


@pytest.mark.parametrize("flags", WITH_WARNING, ids=" ".join)
def test_a_flag_without_effect_is_named_in_a_warning(flags: list[str]):
    settings, [warning] = settings_of(*flags)
    assert flags[0].partition("=")[0] in warning
    assert settings.bcrypt_cost == 10


def test_a_hidden_flag_is_also_a_variable_and_a_line_of_yaml():
    expected = (Settings(enable_grpc_gateway=False), [])
    assert settings_of(environ={"ETCD_ENABLE_GRPC_GATEWAY": "false"}) == expected
    assert settings_of("--config-file=f", f="enable-grpc-gateway: false") == expected


def test_yaml_has_durations_in_nanoseconds_and_numbers_with_exponents():
    text = "grpc-keepalive-min-time: 2000000000\nquota-backend-bytes: 8e9\nmax-wals: 1.0e+1"
    settings, _ = settings_of("--config-file=f", f=text)
    assert settings == Settings(
        grpc_keepalive_min_time="2000000000ns", quota_backend_bytes=8_000_000_000, max_wals=10
    )


@pytest.mark.parametrize("name", ["log-format", "tls-min-version", "experimental-memory-mlock"])
def test_a_flag_of_a_later_etcd_is_recognized(name: str):
    with pytest.raises(FlagUsageError, match=r"added after etcd.*remove it"):
        settings_of(f"--{name}=x")


def test_a_flag_that_is_no_longer_experimental_has_both_names():
    settings, warnings = settings_of("--watch-progress-notify-interval=5s")
    assert (settings.experimental_watch_progress_notify_interval, warnings) == ("5s", [])


@pytest.mark.parametrize(
    "flag", ["--feature-gates=InitialCorruptCheck=true", "--compaction-batch-limit=5"]
)
def test_a_newer_flag_without_effect_is_named_in_a_warning(flag: str):
    _, [warning] = settings_of(flag)
    assert flag.partition("=")[0] in warning


# -- in a running server ----------------------------------------------------------------------

TLS = (f"--cert-file={file('server')}", f"--key-file={file('server-key')}")


@pytest.fixture
def start(tmp_path: Path) -> Iterator[Callable[..., Process]]:
    with ExitStack() as started:

        def start(*flags: str, **options: str) -> Process:
            server = Process(OURS, tmp_path / "data", *flags, **options)
            started.callback(server.kill)
            return server

        yield start


def send_request(client: HTTPConnection, path: str, body: str | None = None) -> tuple[int, str]:
    client.request("GET" if body is None else "POST", path, body)
    with client.getresponse() as response:
        return response.status, response.read().decode()


def connect(port: int) -> closing[HTTPConnection]:
    return closing(HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_S))


def test_the_metrics_port_serves_health_and_metrics_only(start):
    (port,) = free_ports(1)
    start(f"--listen-metrics-urls={url_of(port)}").wait_until_ready()
    with connect(port) as client:
        status, body = send_request(client, "/health?exclude=NOSPACE&serializable=true")
        assert (status, json.loads(body)) == (200, {"health": "true"})
        assert "\netcd_server_has_leader 1\n" in send_request(client, "/metrics")[1]
        assert {send_request(client, path) for path in ("/livez", "/readyz")} == {(200, "ok\n")}
        assert {
            send_request(client, path)[0] for path in ("/version", "/v2/keys", "/debug/vars")
        } == {404}
        assert send_request(client, "/v3/kv/put", '{"key":"YQ=="}')[0] == 404


def test_metrics_port_responds_before_there_is_a_quorum(start):
    port, client_port, peer_port, absent = free_ports(4)
    server = start(
        f"--listen-metrics-urls={url_of(port)}",
        name="a",
        ports=(client_port, peer_port),
        cluster=f"a={url_of(peer_port)},b={url_of(absent)}",
    )
    server.wait_for_log("starting a new member")
    with connect(port) as client:
        paths = ("/health", "/readyz", "/livez")
        assert [send_request(client, path)[0] for path in paths] == [503, 503, 200]


def test_an_idle_watcher_gets_progress_notifications_at_the_given_interval(start):
    server = start("--experimental-watch-progress-notify-interval=100ms").wait_until_ready()
    with connect(server.port) as client:
        client.request(
            "POST", "/v3/watch", '{"create_request":{"key":"YQ==","progress_notify":true}}'
        )
        with client.getresponse() as response:
            assert json.loads(response.readline())["result"]["created"]
            assert json.loads(response.readline())["result"].keys() == {"header"}


def test_the_gateway_can_be_turned_off(start):
    server = start("--enable-grpc-gateway=false").wait_until_ready()
    with connect(server.port) as client:
        assert send_request(client, "/v3/kv/put", '{"key":"YQ=="}')[0] == 404


def test_only_the_named_cipher_suites_are_accepted(start):
    (port,) = free_ports(1)
    suites = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"
    start(
        f"--listen-metrics-urls=https://127.0.0.1:{port}", f"--cipher-suites={suites}", *TLS
    ).wait_until_ready()
    context = ssl.create_default_context(cafile=file("ca"))
    with closing(HTTPSConnection("127.0.0.1", port, timeout=TIMEOUT_S, context=context)) as client:
        assert send_request(client, "/health")[0] == 200
        assert client.sock.cipher()[0].endswith("-AES128-GCM-SHA256")
        client.close()
        context.set_ciphers("ECDHE+AES256")
        with pytest.raises(OSError, match=r"HANDSHAKE_FAILURE|EOF|reset"):
            client.connect()


def test_clients_can_use_a_unix_socket(start, tmp_path_factory: pytest.TempPathFactory):
    path = tmp_path_factory.mktemp("s") / "etcd:1"
    for _ in range(2):  # the second server finds the socket of the first
        server = start(f"--listen-client-urls=unix://{path}").wait_until_ready()
        with connect(0) as client:
            client.sock = socket.socket(socket.AF_UNIX)
            client.sock.settimeout(TIMEOUT_S)
            client.sock.connect(str(path))
            assert send_request(client, "/v3/kv/put", '{"key":"YQ=="}')[0] == 200
        server.kill()

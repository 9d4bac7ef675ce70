"""Peer URLs with the same address are the same, with a name or without."""

import socket
from collections.abc import Iterator

import pytest
import trio

from learnetcd.errors import UserError
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.server.bootstrap import url_resolution
from learnetcd.etcd.server.bootstrap.first_start import find_own_id
from learnetcd.etcd.server.bootstrap.preflight import check_own_urls
from learnetcd.etcd.server.bootstrap.url_resolution import resolve_urls
from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.settings import InitialMember, Settings

HOSTS = {"infra0.example.com": ["10.0.0.9", "10.0.0.1"], "infra1": ["10.0.0.2"]}


@pytest.fixture(autouse=True)
def _name_server(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    def getaddrinfo(host: str, port: int | None, **_: object) -> list[tuple[object, ...]]:
        if host[0].isalpha() and host not in HOSTS:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        found = HOSTS.get(host, [host])
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (address, port)) for address in found]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    url_resolution.resolve_host.cache_clear()
    yield
    url_resolution.resolve_host.cache_clear()


@pytest.mark.parametrize(
    ("url", "other", "is_same"),
    [
        ("http://infra1:2380", "http://10.0.0.2:2380", True),
        ("http://infra0.example.com:2380", "http://10.0.0.1:2380", True),
        ("http://infra1:2380", "http://10.0.0.2:2381", False),
        ("http://infra1:2380", "https://10.0.0.2:2380", False),
        ("http://infra1:2380", "http://infra0.example.com:2380", False),
        ("http://localhost:2380", "http://127.0.0.1:2380", False),
        ("http://nowhere:2380", "http://nowhere:2380", True),
    ],
)
def test_urls_are_equal_if_they_resolve_to_the_same_address(url: str, other: str, is_same: bool):
    """As etcd 3.4 has it; `localhost` is another place on each machine."""
    assert (resolve_urls([url]) == resolve_urls([other])) is is_same


def settings_advertising(advertised: str) -> Settings:
    args = [
        "--name=n1",
        f"--initial-advertise-peer-urls={advertised}",
        "--initial-cluster=n1=http://infra1:2380,n2=http://10.0.0.1:2380",
    ]
    return read_settings(args, {}, lambda path: "")[0]


def test_a_member_is_found_in_its_cluster_by_its_name_or_its_address():
    trio.run(check_own_urls, settings_advertising("http://10.0.0.2:2380"))
    with pytest.raises(UserError, match="has n1=http://infra1:2380"):
        trio.run(check_own_urls, settings_advertising("http://10.0.0.3:2380"))


def test_member_waits_for_its_name_to_resolve(monkeypatch: pytest.MonkeyPatch):
    async def sleep(seconds: float) -> None:
        monkeypatch.setitem(HOSTS, "infra3", ["10.0.0.2"])

    monkeypatch.setattr(url_resolution.trio, "sleep", sleep)
    trio.run(check_own_urls, settings_advertising("http://infra3:2380"))


def test_waiting_for_name_resolution_times_out(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(url_resolution, "DNS_TIMEOUT_S", 0)
    with pytest.raises(UserError, match="-urls=http://nowhere:2380"):
        trio.run(check_own_urls, settings_advertising("http://nowhere:2380"))


def test_joining_member_matches_peers_by_resolved_address():
    settings = Settings(
        name="n2",
        initial_cluster=(
            InitialMember("n1", ("http://infra0.example.com:2380",)),
            InitialMember("n2", ("http://10.0.0.2:2380",)),
        ),
    )
    members = (
        ClusterMember(7, "n1", ("http://10.0.0.1:2380",)),
        ClusterMember(8, peer_urls=("http://infra1:2380",)),
    )
    assert find_own_id(members, settings, "http://10.0.0.1:2380", resolve_urls) == 8

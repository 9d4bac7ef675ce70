"""Peer URLs with the same address are the same, with a name or without."""

import socket
from collections.abc import Iterator

import pytest
import trio

from learnetcd.core.member.cluster import ClusterMember
from learnetcd.errors import UserError
from learnetcd.server.bootstrap import resolving
from learnetcd.server.bootstrap.preflight import check_own_urls, own_id_in
from learnetcd.server.bootstrap.resolving import places
from learnetcd.server.options.configuration import read_settings
from learnetcd.server.options.settings import InitialMember, Settings

KNOWN = {"infra0.example.com": ["10.0.0.9", "10.0.0.1"], "infra1": ["10.0.0.2"]}


@pytest.fixture(autouse=True)
def _name_server(monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    def getaddrinfo(host: str, port: int | None, **_: object) -> list[tuple[object, ...]]:
        if host[0].isalpha() and host not in KNOWN:
            raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")
        found = KNOWN.get(host, [host])
        return [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (one, port)) for one in found]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    resolving.address_of.cache_clear()
    yield
    resolving.address_of.cache_clear()


@pytest.mark.parametrize(
    ("one", "other", "is_same"),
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
def test_two_urls_are_the_same_if_they_lead_to_one_place(one: str, other: str, is_same: bool):
    """As etcd 3.4 has it; `localhost` is another place on each machine."""
    assert (places([one]) == places([other])) is is_same


def told(advertised: str) -> Settings:
    words = [
        "--name=n1",
        f"--initial-advertise-peer-urls={advertised}",
        "--initial-cluster=n1=http://infra1:2380,n2=http://10.0.0.1:2380",
    ]
    return read_settings(words, {}, lambda path: "")[0]


def test_a_member_is_found_in_its_cluster_by_its_name_or_its_address():
    trio.run(check_own_urls, told("http://10.0.0.2:2380"))
    with pytest.raises(UserError, match="lists 'n1' at http://infra1:2380"):
        trio.run(check_own_urls, told("http://10.0.0.3:2380"))


def test_a_member_waits_for_a_name_that_gets_its_address_late(monkeypatch: pytest.MonkeyPatch):
    async def sleep(seconds: float) -> None:
        monkeypatch.setitem(KNOWN, "infra3", ["10.0.0.2"])

    monkeypatch.setattr(resolving.trio, "sleep", sleep)
    trio.run(check_own_urls, told("http://infra3:2380"))


def test_a_member_does_not_wait_for_ever(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(resolving, "WAIT_S", 0)
    with pytest.raises(UserError, match="-urls is http://nowhere:2380"):
        trio.run(check_own_urls, told("http://nowhere:2380"))


def test_a_member_that_joins_may_call_the_others_by_other_names_than_they_do():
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
    assert own_id_in(members, settings, "http://10.0.0.1:2380") == 8

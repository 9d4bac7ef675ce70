"""Discovery: what the registry says, and what a member makes of it."""

import re
import socket
import threading
from collections.abc import Iterator

import dns.asyncresolver
import dns.message
import dns.name
import dns.rrset
import pytest
import trio

from learnetcd.errors import UserError
from learnetcd.etcd.member import identity
from learnetcd.etcd.net.forward_proxy import parse_proxy_flag
from learnetcd.etcd.net.http_client import HttpClient, NotConnectedError
from learnetcd.etcd.net.tls import Tls, TlsFiles
from learnetcd.etcd.server.bootstrap import discovery, srv
from learnetcd.etcd.server.bootstrap.discovery import register_and_wait
from learnetcd.etcd.server.bootstrap.preflight import find_cluster
from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from learnetcd.etcd.server.v2proxy.director import configured_peer_urls
from tests.etcd.server.forwarding import ForwardProxy, running_forward_proxy
from tests.etcd.server.secured_server import file, files, running_tls_server
from tests.oracle.damage import post
from tests.support.processes import OURS, Process, free_url
from tests.support.waiting import TIMEOUT_S, elapsed, eventually


@pytest.fixture(scope="module")
def registry(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Process]:
    server = Process(OURS, tmp_path_factory.mktemp("registry") / "data").wait_until_ready()
    yield server
    server.stop()


def settings_of(registry: Process, token: str, number: int, **overrides: str) -> Settings:
    fields = {"name": f"m{number}", "discovery": f"{registry.url}/v2/keys/{token}"} | overrides
    urls = (f"http://h{number}:1",)
    return Settings(initial_advertise_peer_urls=urls, **fields)  # type: ignore[arg-type]


async def register_all(*all_settings: Settings) -> list[tuple[InitialMember, ...]]:
    found = []

    async def register(settings: Settings) -> None:
        found.append(await register_and_wait(settings))

    with trio.fail_after(TIMEOUT_S):
        async with trio.open_nursery() as nursery:
            for settings in all_settings:
                nursery.start_soon(register, settings)
    return found


def discovery_error(settings: Settings) -> str:
    with pytest.raises(UserError) as raised:
        trio.run(register_and_wait, settings)
    return str(raised.value)


def test_members_discover_each_other_up_to_the_cluster_size(registry: Process):
    registry.put("/three/_config/size", "3")
    found = trio.run(
        register_all, *(settings_of(registry, "three", number) for number in (1, 2, 3))
    )
    members = {InitialMember(f"m{number}", (f"http://h{number}:1",)) for number in (1, 2, 3)}
    assert [set(cluster) for cluster in found] == [members] * 3


def test_member_id_uses_the_discovery_url_as_its_token(registry: Process):
    registry.put("/one/_config/size", "1")
    settings = settings_of(registry, "one", 1)
    cluster = trio.run(find_cluster, settings)
    assert cluster.own_id == identity.member_id(("http://h1:1",), settings.discovery)
    assert registry.value(f"/one/{cluster.own_id:x}") == "m1=http://h1:1"


def test_member_beyond_the_cluster_size_gets_a_cluster_full_error(registry: Process):
    registry.put("/full/_config/size", "1")
    trio.run(register_and_wait, settings_of(registry, "full", 1))
    assert "already has all its 1 members" in discovery_error(settings_of(registry, "full", 2))


def test_registered_member_without_its_data_is_rejected(registry: Process):
    registry.put("/twice/_config/size", "1")
    settings = settings_of(registry, "twice", 1)
    trio.run(register_and_wait, settings)
    assert "is already registered at" in discovery_error(settings)


def test_duplicate_member_name_is_rejected(registry: Process):
    registry.put("/names/_config/size", "2")
    registry.put("/names/1", "m1=http://other:1")
    assert "two members at" in discovery_error(settings_of(registry, "names", 1))


@pytest.mark.parametrize("size", ["", "0", "x", "-1"])
def test_missing_or_invalid_cluster_size_is_rejected(registry: Process, size: str):
    if size:
        registry.put(f"/size{size}/_config/size", size)
    error = discovery_error(settings_of(registry, f"size{size}", 1))
    assert "Write the number of members there" in error or "must be a number" in error


def test_invalid_registry_entry_is_rejected(registry: Process):
    registry.put("/odd/_config/size", "2")
    registry.put("/odd/1", "hello")
    assert "are not valid members" in discovery_error(settings_of(registry, "odd", 1))


def test_deleting_the_token_ends_every_waiting_member_with_an_error(registry: Process):
    registry.put("/gone/_config/size", "3")

    async def wait(number: int) -> None:
        with pytest.raises(UserError, match="has been deleted"):
            await register_and_wait(settings_of(registry, "gone", number))

    async def delete_meanwhile() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(wait, 1)
            nursery.start_soon(wait, 2)
            await eventually(lambda: len(registry.get("/gone")["node"].get("nodes", [])) == 2)
            registry.request("DELETE", "/gone?recursive=true")

    trio.run(delete_meanwhile)


@pytest.mark.parametrize(
    "fault", ["listen-peer-urls", "listen-metrics-urls", "data-dir", "wal-dir"]
)
def test_a_member_that_cannot_start_does_not_register(registry: Process, tmp_path, fault: str):
    registry.put(f"/{fault}/_config/size", "1")
    (tmp_path / "file").touch()
    unusable = registry.url if "urls" in fault else tmp_path / "file" / "folder"
    flag = f"--discovery={registry.url}/v2/keys/{fault}"
    failed = Process(OURS, tmp_path / "data", flag, f"--{fault}={unusable}", name="m1")
    assert failed.exit_code() == 1
    ports = failed.port, failed.peer_port
    member = Process(OURS, tmp_path / "data", flag, name="m1", ports=ports)
    try:
        member.wait_until_ready().stop()
        existing = "--initial-cluster-state=existing"  # a restart ignores how it first started
        member = Process(OURS, tmp_path / "data", flag, existing, name="m1", ports=ports)
        member.wait_until_ready()
    finally:
        member.kill()


def test_a_member_cannot_join_an_existing_cluster_by_a_token():
    settings = Settings(discovery="http://127.0.0.1:1/v2/keys/x", initial_cluster_state="existing")
    with pytest.raises(UserError, match="is for new clusters"):
        trio.run(find_cluster, settings)


def test_unreachable_registry_is_retried_with_backoff(
    registry: Process, monkeypatch: pytest.MonkeyPatch
):
    """The pauses grow: 2 s, 4 s, 8 s ... up to 256 s."""
    pauses: list[float] = []

    async def sleep(seconds: float) -> None:
        pauses.append(seconds)
        if len(pauses) == 10:
            raise KeyboardInterrupt

    monkeypatch.setattr(discovery.trio, "sleep", sleep)
    unreachable = Settings(discovery="http://127.0.0.1:1/v2/keys/x")
    with pytest.raises(KeyboardInterrupt):
        trio.run(register_and_wait, unreachable)
    assert pauses == [2, 4, 8, 16, 32, 64, 128, 256, 256, 256]


# --- an HTTP proxy on the way -------------------------------------------------------------------


def test_members_find_each_other_through_a_proxy(registry: Process):
    registry.put("/far/_config/size", "2")
    with running_forward_proxy() as proxy:
        proxied = [
            settings_of(
                registry, "far", 1, discovery_proxy=f"http://me:pass%20word@{proxy.address}"
            ),
            settings_of(registry, "far", 2, discovery_proxy=proxy.address),
        ]
        found = trio.run(register_all, *proxied)
    assert {member.name for member in found[0]} == {"m1", "m2"}
    directory = f"{registry.url}/v2/keys/far"
    assert f"GET {directory}/_config/size?" in {f"{request}?" for request in proxy.requests}
    assert all(request.split()[1].startswith(directory) for request in proxy.requests)
    assert proxy.credentials == {"Basic bWU6cGFzcyB3b3Jk", ""}


def test_one_watch_waits_for_the_next_member_through_a_proxy(
    registry: Process, monkeypatch: pytest.MonkeyPatch
):
    """etcd's watch has no limit, and a proxy may say nothing before there is something to say."""
    monkeypatch.setattr(discovery, "TIMEOUT_S", 0.5)
    registry.put("/late/_config/size", "2")

    async def one_after_the_other(proxy: ForwardProxy) -> None:
        async with trio.open_nursery() as nursery:
            proxied = settings_of(registry, "late", 1, discovery_proxy=proxy.address)
            nursery.start_soon(register_and_wait, proxied)
            await eventually(lambda: any("wait=true" in request for request in proxy.requests))
            await eventually(elapsed(2 * discovery.TIMEOUT_S))
            nursery.start_soon(register_and_wait, settings_of(registry, "late", 2))

    with running_forward_proxy() as proxy:
        trio.run(one_after_the_other, proxy)
    assert len([request for request in proxy.requests if "wait=true" in request]) == 1


def test_slow_registration_is_retried_with_a_longer_timeout(
    registry: Process, monkeypatch: pytest.MonkeyPatch
):
    """The member finds itself written down then, and has not been there before all the same."""
    monkeypatch.setattr(discovery, "TIMEOUT_S", 0.3)
    monkeypatch.setattr(discovery, "MAX_BACKOFF_S", 0.5)
    registry.put("/slow/_config/size", "1")
    with running_forward_proxy() as proxy:
        proxy.write_delay_s = 0.6
        proxied = settings_of(registry, "slow", 1, discovery_proxy=proxy.address)
        assert trio.run(register_all, proxied) == [(InitialMember("m1", ("http://h1:1",)),)]


def test_https_is_tunneled_through_a_proxy_with_connect():
    async def request_via_proxy(rejects: bool, proxy: ForwardProxy) -> str:
        proxy.rejects = rejects
        proxy_address = parse_proxy_flag("--discovery-proxy", proxy.address)
        async with running_tls_server(files()) as server:
            tls = Tls(TlsFiles(trusted_ca_file=file("ca")))
            async with HttpClient(TIMEOUT_S, tls=tls, proxy=proxy_address) as client:
                response = await client.request(server.url, "GET", "/")
            assert proxy.requests == [f"CONNECT {server.url.removeprefix('https://')}"]
            return response.body.decode()

    with running_forward_proxy() as proxy:
        assert trio.run(request_via_proxy, False, proxy) == "0"
        with pytest.RaisesGroup(
            NotConnectedError, allow_unwrapped=True, flatten_subgroups=True
        ) as raised:
            trio.run(request_via_proxy, True, proxy)
    assert "403" in repr(raised.value)


# --- SRV ----------------------------------------------------------------------------------------


@pytest.fixture
def name_server(monkeypatch: pytest.MonkeyPatch) -> Iterator[dict[str, list[str]]]:
    """A server on loopback that knows some SRV records."""
    records: dict[str, list[str]] = {}
    listener = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    listener.bind(("127.0.0.1", 0))

    def serve() -> None:
        while True:
            packet, client = listener.recvfrom(4096)
            if not packet:
                return
            query = dns.message.from_wire(packet)
            response = dns.message.make_response(query)
            name = query.question[0].name
            if found := records.get(str(name)):
                response.answer.append(dns.rrset.from_text(name, 60, "IN", "SRV", *found))
            else:
                response.set_rcode(dns.rcode.NXDOMAIN)
            listener.sendto(response.to_wire(), client)

    thread = threading.Thread(target=serve)
    thread.start()
    resolver = dns.asyncresolver.Resolver(configure=False)
    resolver.nameservers, resolver.port = ["127.0.0.1"], listener.getsockname()[1]
    resolver.search = [dns.name.from_text("org")]
    monkeypatch.setattr(dns.asyncresolver, "default_resolver", resolver)
    yield records
    listener.sendto(b"", listener.getsockname())
    thread.join()
    listener.close()


def discover_by_srv(scheme: str = "http", **overrides: str) -> tuple[InitialMember, ...]:
    own_urls = (f"{scheme}://127.0.0.1:2382",)
    fields = {"name": "b", "discovery_srv": "example.org"} | overrides
    settings = Settings(initial_advertise_peer_urls=own_urls, **fields)  # type: ignore[arg-type]
    return trio.run(srv.members_from_srv, settings)


def test_members_are_discovered_from_srv_records(name_server: dict[str, list[str]]):
    name_server["_etcd-server._tcp.example.org."] = [
        "0 0 2381 localhost.",
        "0 0 2382 localhost.",
        "0 0 2383 localhost.",
    ]
    assert set(discover_by_srv()) == {
        InitialMember("0", ("http://localhost:2381",)),
        InitialMember("b", ("http://localhost:2382",)),
        InitialMember("1", ("http://localhost:2383",)),
    }


def test_tls_members_use_separate_srv_records(name_server: dict[str, list[str]]):
    name_server["_etcd-server-ssl._tcp.example.org."] = ["0 0 2382 localhost."]
    own_member = InitialMember("b", ("https://localhost:2382",))
    assert discover_by_srv("https") == (own_member,)
    with pytest.raises(UserError, match="They list https://localhost:2382"):
        discover_by_srv("http")
    name_server["_etcd-server._tcp.example.org."] = ["0 0 2381 localhost."]
    assert set(discover_by_srv("https")) == {
        own_member,
        InitialMember("0", ("http://localhost:2381",)),
    }


def test_a_domain_may_have_several_clusters(name_server: dict[str, list[str]]):
    name_server["_etcd-server-x._tcp.example.org."] = ["0 0 2382 localhost."]
    assert discover_by_srv(discovery_srv_name="x") == (
        InitialMember("b", ("http://localhost:2382",)),
    )
    with pytest.raises(UserError, match=re.escape("_etcd-server._tcp.example.org has no records")):
        discover_by_srv()


def test_member_without_a_matching_srv_record_is_rejected(name_server: dict[str, list[str]]):
    name_server["_etcd-server._tcp.example.org."] = ["0 0 2381 localhost."]
    with pytest.raises(UserError, match="none of the 1 records"):
        discover_by_srv()


def test_each_address_is_one_member_and_an_unresolvable_one_is_skipped(name_server):
    both = ["0 0 2381 localhost.", "1 0 2381 localhost.", "0 0 2382 localhost."]
    name_server["_etcd-server-ssl._tcp.example.org."] = both
    name_server["_etcd-server._tcp.example.org."] = [*both, "0 0 2383 ."]
    assert set(discover_by_srv(discovery_srv="example")) == {  # by the search list
        InitialMember("0", ("http://localhost:2381",)),
        InitialMember("b", ("http://localhost:2382",)),
    }


def test_a_proxy_needs_no_srv_record_of_its_own(name_server):
    name_server["_etcd-server._tcp.example.org."] = ["0 0 2381 localhost."]
    settings = Settings(discovery_srv="example.org", proxy="on")
    assert trio.run(configured_peer_urls, settings) == ["http://localhost:2381"]


def test_a_member_joins_an_existing_cluster_by_srv_records(name_server, tmp_path):
    first = Process(OURS, tmp_path / "data", name="a")
    try:
        own_url = free_url()
        added = post(first.wait_until_ready(), "cluster/member/add", {"peerURLs": [own_url]})
        ports = (first.peer_port, own_url.rpartition(":")[2])
        name_server["_etcd-server._tcp.example.org."] = [f"0 0 {port} 127.0.0.1." for port in ports]
        settings, _ = read_settings(
            [
                "--discovery-srv=example.org",
                "--initial-cluster-state=existing",
                f"--initial-advertise-peer-urls={own_url}",
            ],
            {},
            str,
        )
        assert trio.run(find_cluster, settings).own_id == int(added["member"]["ID"])
    finally:
        first.kill()

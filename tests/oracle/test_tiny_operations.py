"""What operators and ordinary clients do. Each test runs on the tiny edition, and on etcd."""

import json
import resource
import shutil
import signal
import subprocess
from contextlib import ExitStack, closing, suppress
from http.client import HTTPConnection

import etcd
import etcd3gw
import pytest

from tests.support.processes import (
    PATIENT_V2,
    PATIENT_V3,
    REAL,
    Process,
    environment,
    free_ports,
    free_url,
    url_of,
)
from tests.support.waiting import TIMEOUT_S, elapsed, wait_until
from tests.tiny.cluster import TINY, request

JSON = {"Content-Type": "application/json"}


class Site:
    """The members of one program. No data directory tells the tiny edition about another."""

    def __init__(self, program, folder, cleanup):
        self.program, self.folder, self.cleanup = program, folder, cleanup
        self.ports = {}

    def start(self, name, *flags, prefix=()):
        cluster = ",".join(f"{each}={url_of(peer)}" for each, (_, peer) in self.ports.items())
        data = self.folder / f"{name}.etcd"
        options = {"name": name, "ports": self.ports[name], "cluster": cluster}
        member = Process([*prefix, *self.program], data, *flags, **options)
        self.cleanup.callback(member.kill)
        return member

    def found(self, names, *flags, **options):
        """Start a cluster, and wait until each member knows that all have started."""
        self.ports = {name: tuple(free_ports(2)) for name in names}
        members = [self.start(name, *flags, **options) for name in names]
        for member in members:
            member.wait_until_serving()
            wait_until(lambda one=member: all(each["clientURLs"] for each in listed(one).values()))
            wait_until(lambda one=member: listed(one).keys() == set(names))
        return members


@pytest.fixture(params=[(*TINY, "--v3"), REAL], ids=["tiny", "etcd"])
def site(request, folder):
    with ExitStack() as cleanup:
        yield Site(request.param, folder, cleanup)


def listed(member):
    return {each["name"]: each for each in request(member.port, "GET", "/v2/members")[1]["members"]}


def etcdctl(member, *arguments, api="3"):
    flags = PATIENT_V3 if api == "3" else (*PATIENT_V2, "--no-sync")
    command = ["etcdctl", f"--endpoints={member.url}", *flags, *map(str, arguments)]
    variables = environment() | {"ETCDCTL_API": api}
    return subprocess.run(command, env=variables, capture_output=True, text=True, timeout=TIMEOUT_S)


def succeed(member, *arguments, api="3"):
    """Retry, because a busy machine can cause an election."""
    results = []

    def attempt():
        results.append(etcdctl(member, *arguments, api=api))
        return results[-1].returncode == 0

    wait_until(attempt, lambda: results[-1])
    return results[-1].stdout


def watch(member, target):
    """Return a watch's response, once its headers have arrived."""
    connection = HTTPConnection("127.0.0.1", member.port, timeout=TIMEOUT_S)
    connection.request("GET", f"/v2/keys{target}?wait=true")
    return connection, connection.getresponse()


# --- Lost members ---


def test_a_member_without_its_directory_cannot_elect_one_that_lacks_a_write(site):
    holder, wiped, lagging = site.found("abc")
    lagging.kill()
    succeed(holder, "put", "acknowledged", "1")
    holder.kill()
    wiped.kill()
    shutil.rmtree(wiped.data)
    lagging = site.start("c")
    wait_until(lambda: request(lagging.peer_port, "GET", "/members")[0] == 200, ignoring=OSError)

    wiped = site.start("b")
    assert wiped.exit_code() == 1
    assert "has already been bootstrapped" in wiped.server_log()
    site.start("a")
    assert succeed(lagging, "get", "acknowledged") == "acknowledged\n1\n"


@pytest.mark.parametrize("cause", ["a lost member", "a mistyped member add"])
def test_a_survivor_without_a_quorum_is_saved_and_goes_on_alone(site, cause):
    survivor, *lost = site.found("ab" if cause == "a lost member" else "a")
    succeed(survivor, "put", "a", "1")
    succeed(survivor, "set", "/a", "2", api="2")
    if lost:
        lost[0].kill()
    else:
        succeed(survivor, "member", "add", "b", f"--peer-urls={free_url()}")
    assert request(survivor.port, "GET", "/health")[0] == 503
    assert "Snapshot saved" in etcdctl(survivor, "snapshot", "save", site.folder / "db").stdout

    survivor.kill()
    for flags in ["--force-new-cluster"], []:
        survivor = site.start("a", *flags).wait_until_serving()
        assert (succeed(survivor, "get", "a"), survivor.value("/a")) == ("a\n1\n", "2")
        wait_until(lambda one=survivor: listed(one).keys() == {"a"})
        survivor.kill()

    survivor = site.start("a").wait_until_serving()
    site.ports["b"] = tuple(free_ports(2))
    shutil.rmtree(site.folder / "b.etcd", ignore_errors=True)
    succeed(survivor, "member", "add", "b", f"--peer-urls={url_of(site.ports['b'][1])}")
    new = site.start("b", "--initial-cluster-state=existing").wait_until_serving()
    assert succeed(new, "get", "a") == "a\n1\n"


# --- Moving members ---


@pytest.mark.parametrize(("api", "is_down"), [("2", False), ("3", True)])
def test_member_update_moves_a_member_with_its_id_and_its_data(site, api, is_down):
    first, second, moved = site.found("abc")
    succeed(first, "put", "before", "1")
    member_id = listed(first)["c"]["id"]
    site.ports["c"] = tuple(free_ports(2))
    url = url_of(site.ports["c"][1])
    if is_down:
        moved.kill()
    succeed(
        first, "member", "update", member_id, url if api == "2" else f"--peer-urls={url}", api=api
    )
    succeed(second, "put", "meanwhile", "2")
    moved.kill()

    for _ in range(2):
        moved = site.start("c").wait_until_serving()
        second.kill()  # every quorum now needs the moved member
        assert succeed(moved, "get", "", "--prefix").split() == ["before", "1", "meanwhile", "2"]
        expected = {"id": member_id, "name": "c", "peerURLs": [url], "clientURLs": [moved.url]}
        wait_until(lambda expected=expected: listed(first)["c"] == expected)
        moved.kill()


def test_member_update_refuses_a_stranger_and_the_url_of_another(site):
    first, second = site.found("ab")
    first_id = listed(first)["a"]["id"]

    def update(member_id, url):
        body = json.dumps({"peerURLs": [url]})
        return request(first.port, "PUT", f"/v2/members/{member_id}", body, headers=JSON)[0]

    assert update(first_id, second.peer_url) == 409
    assert update(first_id, "http://no-port") == 400
    # These URLs are valid. There is no member 7, so nobody looks up their hosts.
    assert update("7", "http://Node-1:2380") == update("7", "http://etcd_1:2380") == 404
    for member_id, error in ("7", "member not found"), (first_id, "Peer URLs already exists"):
        result = etcdctl(first, "member", "update", member_id, f"--peer-urls={second.peer_url}")
        assert error in result.stderr


@pytest.mark.parametrize("api", "23")
def test_the_host_of_a_new_member_may_have_capitals(site, api):
    (member,) = site.found("a")
    url = f"http://LocalHost:{free_ports(1)[0]}"
    succeed(member, "member", "add", "b", url if api == "2" else f"--peer-urls={url}", api=api)
    assert listed(member)[""]["peerURLs"][0].lower() == url.lower()


# --- Watchers ---


def test_a_watcher_gets_its_event_when_more_keys_expire_at_once_than_the_history_holds(site):
    (member,) = site.found("a")
    keys = [f"/{number}" for number in range(1100)]
    ttl = 30  # longer than all the writes take
    member.put(keys[0], "1", ttl=str(ttl))
    connection, response = watch(member, keys[0])
    with closing(connection), response:
        for key in keys[1:]:
            member.put(key, "1", ttl=str(ttl))
        member.send_signal(signal.SIGSTOP)
        wait_until(elapsed(ttl + 1), timeout_s=ttl + TIMEOUT_S)
        member.send_signal(signal.SIGCONT)
        assert json.load(response)["action"] == "expire"


def test_300_watchers_are_served_if_the_limit_on_open_files_can_be_raised(site):
    hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    (member,) = site.found("a", prefix=["prlimit", f"--nofile=256:{hard_limit}"])
    watches = [watch(member, "/a") for _ in range(300)]
    member.put("/a", "1")
    for connection, response in watches:
        with closing(connection), response:
            assert json.load(response)["node"]["value"] == "1"


def test_300_watchers_end_no_member_that_may_open_only_256_files(site):
    (member,) = site.found("a", prefix=["prlimit", "--nofile=256"])
    with ExitStack() as connections:
        writer = connections.enter_context(closing(HTTPConnection("127.0.0.1", member.port)))
        writer.connect()
        for _ in range(300):
            with suppress(ConnectionError):
                watcher = connections.enter_context(member.connect())
                watcher.sendall(b"GET /v2/keys/quiet?wait=true HTTP/1.1\r\nHost: a\r\n\r\n")
        for number in range(20):
            writer.request("PUT", f"/v2/keys/a?value={number}")
            assert json.load(writer.getresponse())["node"]["value"] == str(number)
    assert wait_until(lambda: member.value("/a"), ignoring=OSError) == "19"


# --- Clients ---


def test_etcd3gw_finds_the_api_by_the_version(site):
    (member,) = site.found("a")
    wait_until(lambda: request(member.port, "GET", "/version")[1]["etcdcluster"] == "3.4.0")
    client = etcd3gw.client(host="127.0.0.1", port=member.port, timeout=TIMEOUT_S)
    client.session.trust_env = False
    with client.session:
        lease = client.lease(600)
        assert client.create("a", "1", lease=lease)
        assert client.replace("a", "1", "2")
        assert client.get("a") == [b"2"]
        assert client.put("b", "3", lease=lease)
        assert (lease.refresh(), lease.keys()) == (600, [b"b"])
        assert [each["name"] for each in client.members()] == ["a"]
        assert lease.revoke()
        assert [value for value, _ in client.get_prefix("a")] + client.get("b") == [b"2"]


def test_python_etcd_finds_the_other_members_and_the_leader(site):
    members = site.found("abc")
    client = etcd.Client(port=members[0].port, allow_reconnect=True, read_timeout=TIMEOUT_S)
    with client.http:
        assert sorted(client.machines) == sorted(member.url for member in members)
        leader = wait_until(lambda: client.leader, ignoring=etcd.EtcdException)
        assert leader == listed(members[0])[leader["name"]]
        members[0].kill()
        wait_until(lambda: client.write("/a", "1"), ignoring=etcd.EtcdException)
        assert client.read("/a").value == "1"


def test_lease_list_shows_the_leases_that_have_not_ended(site):
    (member,) = site.found("a")
    kept, revoked = (succeed(member, "lease", "grant", 600).split()[1] for _ in range(2))
    succeed(member, "lease", "revoke", revoked)
    assert succeed(member, "lease", "list") == f"found 1 leases\n{kept}\n"


# --- Flags ---


def test_a_name_and_its_urls_make_a_cluster_of_one(site):
    port, peer_port = free_ports(2)
    flags = ["--name=oak", f"--initial-advertise-peer-urls={url_of(peer_port)}"]
    member = Process(site.program, site.folder / "data", *flags, ports=(port, peer_port))
    site.cleanup.callback(member.kill)
    member.wait_until_serving()
    wait_until(lambda: listed(member).keys() == {"oak"})
    assert listed(member)["oak"]["peerURLs"] == [member.peer_url]


def test_a_common_configuration_starts_and_compacts_its_history(site):
    flags = "--logger=zap", "--log-outputs=stderr", "--auto-compaction-retention=1s"
    site.program = [word for word in site.program if word != "--enable-v2"]
    (member,) = site.found("a", *flags, "--enable-v2=True")
    for value in "12":
        succeed(member, "put", "a", value)
    wait_until(lambda: "has been compacted" in etcdctl(member, "get", "a", "--rev=2").stderr)
    assert succeed(member, "get", "a", "--rev=3") == "a\n2\n"

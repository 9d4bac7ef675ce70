"""Discovery: members of a new cluster find each other through a registry.

    /v2/keys/_etcd/registry/TOKEN                 any etcd, or a learnetcd, that runs already
      _config/size     3                          the operator writes this first
      8e9e05c52164694d infra0=http://10.0.0.1:2380
      2d2e457c6a1a76cb infra1=http://10.0.0.2:2380   each member writes its own line ...
                                                     ... and watches until there are three

When machines get their addresses at boot, those addresses cannot be put on a command line in
advance. Instead, each member writes its own to the registry. The first three form the cluster, and
a fourth finds it full. The registry's etcd index determines the order, so all members agree on it.
Each key can be created only once, which detects a returning member: one that has lost its data must
not rejoin under its old identity.

The discovery URL replaces the cluster token when IDs are computed, so each URL identifies one
cluster.

Source: etcd 3.4 etcdserver/api/v2discovery/discovery.go.

A member that finds the cluster full either becomes a proxy or exits, depending on
`--discovery-fallback`. If the registry is not directly reachable, `--discovery-proxy` specifies an
HTTP proxy.
"""

import json
import math
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any
from urllib.parse import urlencode, urlsplit

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.member import identity
from learnetcd.etcd.net.forward_proxy import parse_proxy_flag
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.options.configuration import parse_initial_cluster
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from learnetcd.etcd.store_v2.errors import KEY_EXISTS, KEY_NOT_FOUND

TIMEOUT_S = 5
"""The initial request timeout. It grows after each failure, in case the network is slow."""
MAX_BACKOFF_S = 256

Node = dict[str, Any]
"""A registry node, decoded from JSON."""


class ClusterFullError(UserError):
    """The cluster has all its members, without this one."""


class Registry:
    """The directory in which a cluster's members register their addresses."""

    def __init__(self, url: str, client: HttpClient) -> None:
        """The URL names the directory."""
        parts = urlsplit(url)
        self.url = url
        self._server = f"{parts.scheme}://{parts.netloc}"
        self._path = parts.path.rstrip("/")
        self._client = client
        self._may_have_created = False
        """Whether a registration attempt got no response, and so may have succeeded."""

    def extend_timeout(self, seconds: float) -> None:
        """After a failure, add `seconds` to the initial request timeout."""
        self._client.timeout_s = TIMEOUT_S + seconds

    async def size(self) -> int:
        """Fetch the expected cluster size."""
        response, _ = await self._send_request("GET", "/_config/size")
        if response.get("errorCode") == KEY_NOT_FOUND:
            raise UserError(
                f"--discovery: {self.url}/_config/size does not exist. Write the number of members "
                "there first."
            )
        text = str(response["node"].get("value"))
        if not text.isdecimal() or int(text) < 1:
            raise UserError(f"--discovery: {self.url}/_config/size must be a number, not {text!r}.")
        return int(text)

    async def members(self) -> tuple[list[Node], int]:
        """The registered members in the order of their arrival, and the etcd index of that list."""
        response, index = await self._send_request("GET", "")
        if "node" not in response:
            raise UserError(f"--discovery: {self.url} has been deleted. Use a new discovery URL.")
        nodes = [node for node in response["node"].get("nodes", []) if not node.get("dir")]
        return sorted(nodes, key=lambda node: int(node["createdIndex"])), index

    async def create(self, name: str, value: str) -> bool:
        """Register a member; False if its id was registered before."""
        form = urlencode({"value": value}).encode()
        try:
            response, _ = await self._send_request("PUT", f"/{name}?prevExist=false", form)
        except NoResponseError:
            self._may_have_created = True
            raise
        # After a lost response, the key that exists may be our own.
        return self._may_have_created or response.get("errorCode") != KEY_EXISTS

    async def wait_for_change(self, index: int) -> None:
        """Wait for the next member. A proxy may hold back even the headers until then."""
        target = f"{self._path}?wait=true&recursive=true&waitIndex={index + 1}"
        with trio.move_on_after(MAX_BACKOFF_S):  # the connection may be lost
            watching = self._client.stream(self._server, target, {}, stall_timeout_s=math.inf)
            async with watching as (_, connection):
                await connection.read_body()

    async def _send_request(
        self, method: str, target: str, form: bytes = b""
    ) -> tuple[dict[str, Any], int]:
        """Send a request, and return the decoded response and the registry's etcd index."""
        headers = {"Content-Type": "application/x-www-form-urlencoded"}
        path = self._path + target
        response = await self._client.request(self._server, method, path, headers, form)
        result = parse_response(response)
        etcd_index = int(dict(response.headers).get("x-etcd-index", 0))
        return result, etcd_index


def parse_response(response: HttpResponse) -> dict[str, Any]:
    """Parse etcd's response, raising `NoResponseError` if it is an error or is not from etcd."""
    try:
        result = json.loads(response.body)
    except ValueError:
        result = None
    if response.status >= 500 or not isinstance(result, dict):
        raise NoResponseError(f"it responded with {response.status}: {response.body[:200]!r}")
    if "node" not in result and result.get("errorCode") not in {KEY_NOT_FOUND, KEY_EXISTS}:
        raise NoResponseError(f"not an etcd response: {response.body[:200]!r}")
    return result


async def register_and_wait(settings: Settings) -> tuple[InitialMember, ...]:
    """Register this member, and wait until all others are registered."""
    url = settings.discovery
    own_urls = settings.initial_advertise_peer_urls
    own_id = f"{identity.member_id(own_urls, url):x}"
    own_line = ",".join(sorted(f"{settings.name}={peer_url}" for peer_url in own_urls))
    async with registry_client(settings) as client:
        registry = Registry(url, client)
        size = await with_retries(registry, registry.size)
        nodes, _ = await with_retries(registry, registry.members)
        check_not_full(nodes, size, own_id, url)
        is_registered = own_id in map(node_member_id, nodes)
        register = partial(registry.create, own_id, own_line)
        if is_registered or not await with_retries(registry, register):
            raise UserError(
                f"--discovery: member {own_id} is already registered at {url}, but its data is "
                f"not in {settings.data_dir}. Set --data-dir to its data directory or, if it "
                "never started, use a new discovery URL."
            )
        return await wait_for_members(registry, size, own_id)


def registry_client(settings: Settings) -> HttpClient:
    """The client for the registry, directly or through a proxy."""
    proxy = parse_proxy_flag("--discovery-proxy", settings.discovery_proxy)
    return HttpClient(TIMEOUT_S, proxy=proxy)


async def with_retries[ResultT](
    registry: Registry, send_request: Callable[[], Awaitable[ResultT]]
) -> ResultT:
    """Retry a request with exponential backoff until it gets a response."""
    pause_s = 1
    while True:
        try:
            return await send_request()
        except NoResponseError as error:
            pause_s = min(2 * pause_s, MAX_BACKOFF_S)
            server_log.warn(
                "the discovery service is not responding",
                url=registry.url,
                why=str(error),
                again=f"in {pause_s} s",
            )
            registry.extend_timeout(pause_s)
            await trio.sleep(pause_s)


async def wait_for_cluster(settings: Settings) -> tuple[InitialMember, ...]:
    """Wait until a cluster is complete and return its members. Used by proxies."""
    async with registry_client(settings) as client:
        registry = Registry(settings.discovery, client)
        size = await with_retries(registry, registry.size)
        return await wait_for_members(registry, size)


async def wait_for_members(
    registry: Registry, size: int, own_id: str = ""
) -> tuple[InitialMember, ...]:
    """Wait until all members are registered; `own_id` must be one of them, if given."""
    while True:
        nodes, index = await with_retries(registry, registry.members)
        if own_id:
            check_not_full(nodes, size, own_id, registry.url)
        server_log.info("discovered members", found=len(nodes[:size]), needed=size)
        if len(nodes) >= size:
            return format_initial_cluster(nodes[:size], registry.url)
        await with_retries(registry, partial(registry.wait_for_change, index))


def check_not_full(nodes: list[Node], size: int, own_id: str, url: str) -> None:
    """Raise `ClusterFullError` if the cluster is complete without this member."""
    first = [node_member_id(node) for node in nodes[:size]]
    if len(first) == size and own_id not in first:
        raise ClusterFullError(
            f"--discovery: the cluster at {url} already has all its {size} members. To add "
            "another, run `etcdctl member add`, and start it with --initial-cluster-state "
            "existing."
        )


def node_member_id(node: Node) -> str:
    """The last part of a node's key: the id of a member."""
    return str(node["key"]).rpartition("/")[2]


def format_initial_cluster(nodes: list[Node], url: str) -> tuple[InitialMember, ...]:
    """Parse the registry's nodes, whose values have the form of `--initial-cluster`."""
    try:
        members = parse_initial_cluster(",".join(str(node.get("value", "")) for node in nodes))
    except UserError as error:
        raise UserError(
            f"--discovery: the entries at {url} are not valid members: {error}"
        ) from error
    if len(members) != len(nodes):
        raise UserError(
            f"--discovery: two members at {url} have the same name. Give each its own --name, and "
            "use a new URL."
        )
    return members

"""Preflight checks: what a member asks its peers before its first start.

    --initial-cluster-state existing    Which cluster is this? Which of its members am I?
    --initial-cluster-state new         Does another member know me already?

A member added to a running cluster was assigned its ID by that cluster. It fetches the member list
and finds itself by its peer URLs. The list on its own command line must match; a difference is an
operator error that is best caught now.

A member of a new cluster computes all IDs itself. If its peers report that this ID has already
started, the member has lost its data, including its votes and acknowledgments. If it restarted with
the same ID, a leader might rely on entries that it no longer has.

Some peers may have been started with the wrong list and formed a separate cluster. As long as the
rest can form a majority, the server logs a warning and continues.

Source: etcd 3.4 etcdserver/cluster_util.go, GetClusterFromRemotePeers. The rules are in
`first_start`.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

import trio

from learnetcd.errors import UserError
from learnetcd.etcd.api_v2.version import parse_version
from learnetcd.etcd.member import identity
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.version import MIN_VERSION, SERVER_VERSION, format_release, is_supported
from learnetcd.etcd.net.http_client import HttpClient, NoResponseError
from learnetcd.etcd.net.tls import Tls
from learnetcd.etcd.peer.endpoints import read_members
from learnetcd.etcd.peer.handshake import CLUSTER, parse_id
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.bootstrap.discovery import register_and_wait
from learnetcd.etcd.server.bootstrap.first_start import (
    addresses_differ_error,
    check_not_bootstrapped,
    find_own_id,
    no_peer_error,
    own_entry,
    remote_peer_urls,
)
from learnetcd.etcd.server.bootstrap.srv import members_from_srv
from learnetcd.etcd.server.bootstrap.url_resolution import (
    resolve_to_same_addresses,
    resolve_urls,
    wait_for_addresses,
)
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from learnetcd.etcd.server.secure.tls_settings import peer_tls_files
from learnetcd.util.fast_dataclass import fast_dataclass

TIMEOUT_S = 10
"""The timeout for each peer that is contacted."""
SHORT_TIMEOUT_S = 1
"""The timeout for requests that usually fail because the peers are still starting."""


@fast_dataclass(frozen=True, slots=True)
class Cluster:
    """A cluster, and the id of this member in it."""

    cluster_id: int
    members: tuple[ClusterMember, ...]
    own_id: int


async def find_cluster(settings: Settings) -> Cluster:
    """Find the cluster of a member that starts for the first time."""
    await check_own_urls(settings)
    if settings.discovery_srv:
        settings = replace(settings, initial_cluster=await members_from_srv(settings))
    if settings.initial_cluster_state == "existing":
        if settings.discovery:
            raise UserError(
                "--discovery is for new clusters: to join an existing one, use --initial-cluster."
            )
        return await fetch_existing_cluster(settings)
    if settings.discovery:
        members = await register_and_wait(settings)
        return new_cluster(
            replace(settings, initial_cluster=members, initial_cluster_token=settings.discovery)
        )
    cluster = new_cluster(settings)
    await check_id_unused(cluster, settings)
    return cluster


async def check_own_urls(settings: Settings) -> None:
    """Reject settings that give this member conflicting peer URLs."""
    advertised = settings.initial_advertise_peer_urls
    for member in settings.initial_cluster:
        if member.name != settings.name:
            continue
        if not await resolve_to_same_addresses(member.peer_urls, advertised):
            raise addresses_differ_error(member, advertised)


def new_cluster(settings: Settings) -> Cluster:
    """The new cluster of the members on the command line."""
    token = settings.initial_cluster_token
    members = tuple(
        ClusterMember(identity.member_id(member.peer_urls, token), member.name, member.peer_urls)
        for member in settings.initial_cluster
    )
    own_id = identity.member_id(own_entry(settings).peer_urls, token)
    return Cluster(identity.cluster_id(member.id for member in members), members, own_id)


async def check_id_unused(cluster: Cluster, settings: Settings) -> None:
    """Reject an ID that has already started, or a list that too many peers disagree with."""
    tls = Tls(peer_tls_files(settings))
    names = {url: member.name for member in settings.initial_cluster for url in member.peer_urls}
    in_other_cluster: set[str] = set()
    for url in remote_peer_urls(settings):
        try:
            cluster_id, members = await fetch_cluster(
                url, SHORT_TIMEOUT_S, settings.peer_routes, tls
            )
        except NoResponseError:
            continue
        if cluster_id != cluster.cluster_id:
            in_other_cluster.add(names[url])
            reason = explain_cluster_mismatch(cluster, members)
            error = f"{url} belongs to a different cluster: {reason}"
            if 2 * len(in_other_cluster) >= len(cluster.members):  # the rest are no majority
                raise UserError(error)
            server_log.warn(error)
            continue
        check_not_bootstrapped(cluster.own_id, members, url)
        return  # one peer of our own cluster is enough


def explain_cluster_mismatch(ours: Cluster, theirs: tuple[ClusterMember, ...]) -> str:
    """Explain why a peer on our list has a different cluster ID."""
    here = all_peer_urls(ours.members)
    there = all_peer_urls(theirs)
    if here == there:
        return "its members match --initial-cluster, so its --initial-cluster-token must differ."
    only_here = sorted(here - there)
    only_there = sorted(there - here)
    differences = []
    if only_there:
        differences.append(f"--initial-cluster is missing {', '.join(only_there)}")
    if only_here:
        differences.append(f"it does not know {', '.join(only_here)}")
    return f"{' and '.join(differences)}. All members must start with the same list."


def all_peer_urls(members: Iterable[ClusterMember | InitialMember]) -> frozenset[str]:
    """The peer URLs of all members."""
    return frozenset(url for member in members for url in member.peer_urls)


async def fetch_existing_cluster(settings: Settings) -> Cluster:
    """The cluster that this member was added to, as another member describes it."""
    unreachable = []
    mismatches = []
    tls = Tls(peer_tls_files(settings))
    for url in remote_peer_urls(settings):
        try:
            cluster_id, members = await fetch_cluster(url, TIMEOUT_S, settings.peer_routes, tls)
            in_one_list_only = all_peer_urls(members) ^ all_peer_urls(settings.initial_cluster)
            await wait_for_addresses(in_one_list_only)
            # In a thread, because `resolve_urls` may block on DNS.
            own_id = await trio.to_thread.run_sync(
                find_own_id, members, settings, url, resolve_urls
            )
        except NoResponseError as error:
            unreachable.append(f"{url}: {error}")
        except UserError as problem:  # this peer may be the misconfigured one: try the next
            mismatches.append(problem)
        else:
            await check_cluster_version(url, settings.peer_routes, tls)
            return Cluster(cluster_id, members, own_id)
    if mismatches:
        raise mismatches[0]
    raise no_peer_error(unreachable)


async def fetch_cluster(
    url: str, timeout_s: float, routes: Sequence[tuple[str, str]], tls: Tls
) -> tuple[int, tuple[ClusterMember, ...]]:
    """Fetch the cluster id and the members from one member."""
    async with HttpClient(timeout_s, routes, tls) as client:
        response = await client.request(url, "GET", "/members")
    cluster_id = parse_id(dict(response.headers).get(CLUSTER.lower(), ""))
    if response.status != 200 or cluster_id is None:
        raise NoResponseError(f"it responded with {response.status}, and is not an etcd member")
    try:
        return cluster_id, read_members(response.body)
    except ValueError as error:
        raise NoResponseError(str(error)) from error


async def check_cluster_version(url: str, routes: Sequence[tuple[str, str]], tls: Tls) -> None:
    """Refuse to join a cluster whose log may hold entries of a newer version."""
    async with HttpClient(SHORT_TIMEOUT_S, routes, tls) as client:
        try:
            response = await client.request(url, "GET", "/version")
            cluster_version = parse_version(response, "etcdcluster")
        except NoResponseError:
            return
    if not is_supported(cluster_version):
        raise UserError(
            f"The cluster at {url} has version {cluster_version}, but this member supports "
            f"{format_release(MIN_VERSION)} to {SERVER_VERSION}."
        )

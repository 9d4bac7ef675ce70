"""Publishing: what a member writes into the store about itself when it starts.

    /0/members/8e9e05c52164694d/attributes   {"name":"infra0","clientURLs":["http://..."]}
    /0/version                               3.4.0      (by the leader, which has asked all)

Only the member itself knows its client URLs, so it publishes them to the store for the others.
These are ordinary replicated writes that increment the etcd index. A member does not serve clients
until the first of them has been applied, because until then it does not know whether its cluster
has a quorum.

Source: etcd 3.4 etcdserver/server.go, publish, monitorVersions.
"""

from __future__ import annotations

import trio

from learnetcd.core.member import cluster
from learnetcd.core.member.member import Member
from learnetcd.core.member.request import ClusterRequest, Outcome
from learnetcd.core.member.version import SERVER_VERSION, version_to_write
from learnetcd.core.raft.entry import NO_MEMBER
from learnetcd.core.store.tree import find
from learnetcd.server import journal
from learnetcd.server.member_driver import MemberDriver
from learnetcd.server.options.settings import Settings
from learnetcd.server.transport.peers import Peers

PAUSE_S = 0.1
VERSIONS_S = 4
"""How often the leader asks for versions (server.go, monitorVersionInterval)."""


def may_publish(member: Member) -> bool:
    """Whether there is a leader, and the store knows this member."""
    # Publishing attributes for a member that was never added makes every real etcd member panic.
    is_known = find(member.store.root, cluster.key_of(member.id)) is not None
    return is_known and member.raft.leader != NO_MEMBER


def sets_the_version(member: Member) -> bool:
    """Whether this member should write the cluster's version: it leads, and has published."""
    return member.raft.leader == member.id and has_published(member)


def has_published(member: Member) -> bool:
    """Whether the client URLs of this member are in the store."""
    return find(member.store.root, own_key(member)) is not None


def own_key(member: Member) -> str:
    """The key with the name and client URLs of a member."""
    return f"{cluster.key_of(member.id)}/{cluster.ATTRIBUTES}"


def knows_the_version(member: Member) -> bool:
    """Whether the members have agreed on a version."""
    return cluster.version(member.store) != ""


async def publish(driver: MemberDriver, settings: Settings) -> None:
    """Write the name and client URLs, with retries; then wait for the cluster's version."""
    await driver.until(may_publish)
    value = cluster.own_attributes(settings.name, settings.advertise_client_urls)
    await write(driver, ClusterRequest(own_key(driver.member), value))
    await driver.until(knows_the_version)


async def keep_version(driver: MemberDriver, peers: Peers) -> None:
    """While this member leads, write the highest version that all members support."""
    member = driver.member
    while True:
        await driver.until(sets_the_version)
        versions = [SERVER_VERSION, *await peers.versions()]
        if version := version_to_write(cluster.version(member.store), versions):
            journal.info("setting the cluster version", version=version, members=versions)
            await driver.execute(ClusterRequest(cluster.VERSION, version))
        # If the write failed, the loop starts again: there may be another leader by now.
        await trio.sleep(VERSIONS_S if knows_the_version(member) else PAUSE_S)


async def write(driver: MemberDriver, request: ClusterRequest) -> None:
    """Retry an idempotent write until it succeeds."""
    while True:
        response = await driver.execute(request)
        if response.outcome is Outcome.DONE:
            return
        await trio.sleep(PAUSE_S)

"""Publishing: what a member writes into the store about itself when it starts.

    /0/members/8e9e05c52164694d/attributes   {"name":"infra0","clientURLs":["http://..."]}
    /0/version                               3.4.0      (by the leader, which has asked all)

Only the member itself knows its client URLs, so it publishes them to the store for the others.
These are ordinary replicated writes that increment the etcd index. A member does not serve clients
until the first of them has been applied, because until then it does not know whether its cluster
has a quorum.

Source: etcd 3.4 etcdserver/server.go, publish, monitorVersions.
"""

import trio

from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import ClusterRequest, Outcome
from learnetcd.etcd.member.version import SERVER_VERSION, version_to_write
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.transport.peers import Peers
from learnetcd.etcd.store_v2.tree import find

RETRY_DELAY_S = 0.1
VERSION_CHECK_INTERVAL_S = 4
"""How often the leader asks for versions (server.go, monitorVersionInterval)."""


def can_publish_attributes(member: Member) -> bool:
    """Whether there is a leader, and the store knows this member."""
    # Publishing attributes for a member that was never added makes every real etcd member panic.
    is_known = find(member.store.root, cluster.key_of(member.id)) is not None
    return is_known and member.raft.leader != NO_MEMBER


def should_set_version(member: Member) -> bool:
    """Whether this member should write the cluster's version: it leads, and has published."""
    return member.raft.leader == member.id and has_published_attributes(member)


def has_published_attributes(member: Member) -> bool:
    """Whether the client URLs of this member are in the store."""
    return find(member.store.root, attributes_key(member)) is not None


def attributes_key(member: Member) -> str:
    """The key with the name and client URLs of a member."""
    return f"{cluster.key_of(member.id)}/{cluster.ATTRIBUTES}"


def has_cluster_version(member: Member) -> bool:
    """Whether the members have agreed on a version."""
    return cluster.version(member.store) != ""


async def publish(driver: MemberDriver, settings: Settings) -> None:
    """Write the name and client URLs, with retries; then wait for the cluster's version."""
    await driver.wait_until(can_publish_attributes)
    value = cluster.encode_attributes(settings.name, settings.advertise_client_urls)
    await write(driver, ClusterRequest(attributes_key(driver.member), value))
    await driver.wait_until(has_cluster_version)


async def monitor_cluster_version(driver: MemberDriver, peers: Peers) -> None:
    """While this member leads, write the highest version that all members support."""
    member = driver.member
    while True:
        await driver.wait_until(should_set_version)
        versions = [SERVER_VERSION, *await peers.versions()]
        if version := version_to_write(cluster.version(member.store), versions):
            server_log.info("setting the cluster version", version=version, members=versions)
            await driver.execute(ClusterRequest(cluster.VERSION, version))
        # If the write failed, the loop starts again: there may be another leader by now.
        delay_s = VERSION_CHECK_INTERVAL_S if has_cluster_version(member) else RETRY_DELAY_S
        await trio.sleep(delay_s)


async def write(driver: MemberDriver, request: ClusterRequest) -> None:
    """Retry an idempotent write until it succeeds."""
    while True:
        response = await driver.execute(request)
        if response.outcome is Outcome.DONE:
            return
        await trio.sleep(RETRY_DELAY_S)

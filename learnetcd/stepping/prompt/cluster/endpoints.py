"""The addresses of the simulated members, which are those of `learnetcd cluster`.

    S1   clients 127.0.0.1:2379   peers 127.0.0.1:2380
    S2   clients 127.0.0.1:2381   peers 127.0.0.1:2382

A name such as `--endpoints=S2` works too.
"""

import re

from learnetcd.etcd.etcdctl.endpoints import Endpoint
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World

FIRST_PORT = 2379
LOCAL_HOSTS = ("127.0.0.1", "localhost", "::1", "0.0.0.0")


def client_url(member: int) -> str:
    """Where a member serves clients."""
    return f"http://127.0.0.1:{_client_port(member)}"


def peer_url(member: int) -> str:
    """Where a member serves its peers."""
    port = _client_port(member) + 1
    return f"http://127.0.0.1:{port}"


def _client_port(member: int) -> int:
    return FIRST_PORT + 2 * (member - 1)


def member_at(endpoint: Endpoint) -> int:
    """The member that an address belongs to, or 0."""
    host, port = endpoint.address
    if name := re.fullmatch("[sS]([1-7])", host):
        return int(name[1])
    offset, is_peer_port = divmod(port - FIRST_PORT, 2)
    is_local = host in LOCAL_HOSTS and endpoint.scheme in ("http", "https")
    if not is_local or offset < 0 or is_peer_port:
        return 0
    return offset + 1


def peer_at(url: str) -> int:
    """The member that a peer URL belongs to, or 0."""
    url = re.sub(r"//(localhost|0\.0\.0\.0|\[127\.0\.0\.1\]):", "//127.0.0.1:", url)
    for member in range(1, 8):
        if peer_url(member) == url.replace("https:", "http:"):
            return member
    return 0


def member_named(name: str) -> int:
    """The member with a name such as `S2` or `etcd@S2.service`, or 0."""
    found = re.fullmatch(r"(?:etcd[@-])?[sSm]([1-7])(?:\.service)?", name)
    return int(found[1]) if found else 0


def lost_machine_error(world: World, member: int) -> str:
    """Say that a machine is gone, and which one is free."""
    free = max(world.member_ids) + 1
    return f"S{member}'s machine is gone. A spare one is S{free}, at {peer_url(free)}."


def current_voters(world: World) -> tuple[int, ...]:
    """The voters, as the leader sees them."""
    leader = world_queries.leader_of_latest_term(world)
    if not leader:
        return world.member_ids
    return tuple(sorted(world.member(leader).raft.configuration.voters))


def latest_member(world: World) -> Member | None:
    """The running member that has applied the most."""
    members = world_queries.running_members(world)
    return max(members, key=lambda member: member.applied_index, default=None)


def latest_store(world: World) -> Mvcc | None:
    """The v3 store of `latest_member`."""
    member = latest_member(world)
    return member.v3.store if member else None

"""A steady load: clients that keep writing while time passes.

    load 4 counter       four times a second: put counter=1, counter=2 ...
    load 4 orders/       each write has its own key: orders/1, orders/2 ...

Each write is an ordinary `Submit` that becomes due like a timer, so it is part of the run. The
clients do not wait for each other, and never retry.

Left out: how a real client picks an endpoint. These use the leader, so that a write's latency
depends only on replication.
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.wire.rpcpb.kv import PutRequest
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.decisions import Decision, Submit
from learnetcd.util.fast_dataclass import fast_dataclass

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World

CLIENT = "clients"
"""The sender of the load's writes."""


@fast_dataclass(frozen=True, slots=True)
class Load:
    """The load's settings, and its next write."""

    interval_ms: int = 0
    """The time between two writes; 0 if there is no load."""
    key: str = ""
    """The key to write or, if it ends with a slash, the prefix of a new key for each write."""
    due: int = 0
    """The time of the next write."""
    number: int = 1
    """The sequence number of the next write, which is also its value."""

    @property
    def has_started(self) -> bool:
        """Whether the load has ever sent a write."""
        return self.number > 1

    def advanced(self, now: int) -> Load:
        """The load after a write was sent at `now`."""
        return replace(self, due=now + self.interval_ms, number=self.number + 1)


def next_write(world: World) -> Submit | None:
    """The load's next write. There is none without a load, or while every member is paused."""
    load = world.load
    members = [member for member in world.member_ids if not world.paused(member)]
    if not load.interval_ms or not members:
        return None
    key = f"{load.key}{load.number}" if load.key.endswith("/") else load.key
    request = V3Request(PutRequest(key.encode(), str(load.number).encode()))
    member = max(members, key=lambda member: _preference(world, member))
    return Submit(member, world.clients.last_id + 1, request, CLIENT)


def _preference(world: World, member: int) -> tuple[bool, bool, int]:
    """Rank a member as the target of a write: (is a leader, is a voter, term as leader).

    The latest leader ranks highest. Next is a running voter, which holds the write until one leads.
    """
    if not world.alive(member) or is_separate(world, member):
        return False, False, -1  # below even a running learner
    raft = world.member(member).raft
    leads = raft.leader == member
    leader_term = raft.term if leads else 0
    return leads, raft.configuration.is_voter(member), leader_term


def is_separate(world: World, member: int) -> bool:
    """Whether a spare machine runs a cluster of its own, beside the one that clients use."""
    if member in world.setup.members:
        return False
    cluster_id = world.machine(member).origin.cluster_id
    founders = [peer for peer in world.alive_ids if peer in world.setup.members]
    if not cluster_id or not founders:
        return False
    return all(world.machine(founder).origin.cluster_id != cluster_id for founder in founders)


def is_write(decision: Decision) -> bool:
    """Whether a decision is one of the load's writes."""
    return isinstance(decision, Submit) and decision.client == CLIENT


def writes(world: World, since_ms: int = 0) -> list[ClientRecord]:
    """The load's writes that were sent at `since_ms` or later, oldest first."""
    # Double the window until it reaches back far enough, so that long runs are not read in full.
    count = 64
    records = world.clients.latest(count)
    while len(records) == count and records[0].asked_at >= since_ms:
        count *= 2
        records = world.clients.latest(count)
    return [record for record in records if record.client == CLIENT and record.asked_at >= since_ms]

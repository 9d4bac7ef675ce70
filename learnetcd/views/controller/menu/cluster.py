"""The menu's items for the cluster as a service: requests, membership, snapshots and settings."""

import re
from collections.abc import Iterable, Iterator
from functools import partial

from learnetcd.etcd.raft.roles import Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session import demonstrations
from learnetcd.stepping.session.views import RuleView
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.setup import V3
from learnetcd.stepping.simulator.world import World
from learnetcd.views.controller.acts.membership import TWO_AT_ONCE
from learnetcd.views.controller.menu.item import Group, MenuItem
from learnetcd.views.controller.menu.members import member_phrase

MEMBER_IDS = range(1, 8)
SMALL_QUOTA_BYTES = 100_000
MEMBERSHIP_WORDS = "add remove promote learner voter membership"

TWO_CHANGES_ITEM = MenuItem(
    Group.MEMBERSHIP,
    TWO_AT_ONCE,
    "see how two changes at once break safety",
    "membership unsafe",
    detail="This opens a scene, next to a branch that makes the same changes one at a time.",
)

NO_MAJORITY_ITEM = MenuItem(
    Group.MEMBERSHIP,
    "",
    "a membership change needs a leader that reaches a majority",
    MEMBERSHIP_WORDS,
    detail="Restart or resume members, or heal the network.",
)
"""It does nothing, but explains why the other items are missing."""

QUOTA_ITEM = MenuItem(
    Group.VIEWS,
    "on-call-no-space",
    "handle a database that has exceeded its quota",
    "quota NOSPACE alarm",
    detail="This opens an incident with a small quota, and keeps your run as a branch.",
    is_listed=False,
)


def request_items(world: World, member: int, api: str, key: str) -> Iterator[MenuItem]:
    """Example requests to a member, for the key that the user has used last."""
    if not world.alive(member) or world.paused(member):
        return
    if not re.fullmatch(r"[\w/.-]+", key):  # a command could not name it
        key = "x"
    name = member_name(member)
    who = member_phrase(world, member)
    item = partial(MenuItem, Group.REQUESTS, member=member, is_listed=False)
    local = "serializable" if api == V3 else "local"
    yield item(
        f"{api} get {name} {key} {local}", f"locally read {key} at {who}", "stale serializable"
    )
    yield item(f"{api} delete {name} {key}", f"delete the key {key} at {who}")
    yield item(f"{api} watch {name} {key}", f"watch the key {key} at {who}", "subscribe")
    if api == V3:
        yield from _v3_request_items(world, member, key)


def _v3_request_items(world: World, member: int, key: str) -> Iterator[MenuItem]:
    name = member_name(member)
    who = member_phrase(world, member)
    item = partial(MenuItem, Group.REQUESTS, member=member, is_listed=False)
    yield item(
        f"v3 txn {name} if version({key})=0 then put {key}=1 else get {key}",
        f"run a transaction at {who}",
        "transaction txn compare swap cas atomic send",
    )
    yield item(
        f"v3 lease {name} grant 10",
        f"grant a 10 s lease at {who}",
        "lease ttl create expire attach key",
        detail="Once it is granted, /attach adds a key that expires with it.",
    )
    lease_ids = (id_ for id_, _ in world.member(member).v3.store.leases.by_id)
    if lease_id := max(lease_ids, default=0):  # the newest, unless clients have chosen the IDs
        text = f"attach {key} to a lease at {who}"
        yield item(f"v3 put {name} {key}=1 lease:{lease_id}", text, "lease key write")
        yield item(
            f"v3 lease {name} keep-alive {lease_id}",
            f"renew a lease at {who}",
            "keep alive keepalive",
        )
        yield item(f"v3 lease {name} revoke {lease_id}", f"revoke a lease at {who}")
    revision = world_queries.revision(world, member)
    if revision > world.member(member).v3.store.keys.compact_revision:
        text = f"compact the store's history at {who}"
        yield item(f"v3 compact {name} {revision}", text, "compaction revision mvcc")
    yield item(f"defrag {name}", f"defragment the database of {who}")


def leader_items(world: World) -> Iterator[MenuItem]:
    """What needs a leader or, without one, the way to get one."""
    leader = world_queries.leader_of_latest_term(world)
    if leader and not world.paused(leader):
        yield from _transfer_items(world, leader)
        yield from _membership_items(world, leader)
        yield from _snapshot_items(world, leader)
    elif not leader and world_queries.can_elect(world):
        yield MenuItem(
            Group.MEMBERSHIP,
            "run until leader",
            "first, run until there is a leader",
            f"{MEMBERSHIP_WORDS} elect leader transfer leadership send take snapshot",
            detail="This menu's membership changes, transfers and snapshots act on the leader.",
        )
    else:
        yield NO_MAJORITY_ITEM


def _transfer_items(world: World, leader: int) -> Iterator[MenuItem]:
    for voter in world_queries.reachable_voters(world, leader):
        if voter != leader:
            yield MenuItem(
                Group.MEMBER,
                f"transfer {member_name(leader)} {member_name(voter)}",
                f"transfer leadership to {member_phrase(world, voter)}",
                "move hand over change new leader become step down",
            )


def _membership_items(world: World, leader: int) -> Iterator[MenuItem]:
    raft = world_queries.raft_of(world, leader)
    assert isinstance(raft.role, Leader)
    item = partial(MenuItem, Group.MEMBERSHIP)
    pending = raft.role.pending_change_index
    if raft.log.applied_index < pending and "one-change" not in raft.config.rules.broken:
        if world_queries.can_commit(world):
            detail = f"The leader accepts a membership change once it has applied entry {pending}."
            text = "first, let the pending entries commit"
            yield item("run 500 ms", text, MEMBERSHIP_WORDS, detail=detail)
        else:
            yield NO_MAJORITY_ITEM
        return
    configuration = raft.configuration
    for learner in configuration.learners:
        name = member_name(learner)
        yield item(f"promote {name}", f"promote the learner {name} to a voter", "learner")
    outside = [member for member in MEMBER_IDS if member not in configuration.members]
    if outside:
        name = member_name(min(outside, key=lambda member: member in world.removed_ids))
        keywords = "new fourth fifth join grow membership follower"
        yield item(f"add {name}", f"add {name} as a voter", keywords)
        text = f"add {name} as a learner, to promote it later"
        yield item(f"learner {name}", text, "learner new join non-voting membership")
    for member in configuration.members:
        name = member_name(member)
        if member in MEMBER_IDS and member not in world.member_ids:
            yield item(f"start {name}", f"start {name}, which has never run")
        if configuration.voters != (member,):
            text = f"remove {member_phrase(world, member)}"
            yield item(f"remove {name}", text, "delete shrink evict membership")


def _snapshot_items(world: World, leader: int) -> Iterator[MenuItem]:
    item = partial(MenuItem, Group.SNAPSHOTS)
    for name in map(member_name, demonstrations.snapshot_receivers(world)):
        yield item(
            f"send snapshot {name}",
            f"make the leader send a snapshot to {name}",
            "send snapshot install InstallSnapshot lagging follower",
            detail=f"{name} is cut off while the leader commits a no-op and compacts its log.",
        )
    yield item(
        "take snapshot",
        f"compact the log of {member_phrase(world, leader)} into a snapshot",
        "take create snapshot compaction truncate raft",
        detail="The leader commits a no-op first. A member that misses it needs the snapshot.",
    )


def setting_items(world: World, rules: Iterable[RuleView]) -> Iterator[MenuItem]:
    """Switch PreVote or a safety rule, or set the timeouts or the quota."""
    item = partial(MenuItem, Group.SETTINGS)
    detail = "With PreVote, a member raises its term only if a majority would vote for it."
    if demonstrations.uses_pre_vote(world):
        yield item("prevote off", "disable PreVote", "prevote turn switch", detail=detail)
    else:
        yield item("prevote on", "enable PreVote", "prevote turn switch", detail=detail)
    yield item(
        "timeouts 150 50",
        "start a new cluster with other timeouts",
        "change set shorter longer timing election timeout heartbeat interval",
        detail="The numbers are etcd's --election-timeout and --heartbeat-interval, in ms. "
        "Your run is kept as a branch.",
    )
    yield item(
        f"quota {SMALL_QUOTA_BYTES}",
        f"set the database quota to {SMALL_QUOTA_BYTES:,} bytes",
        "quota backend limit size nospace",
        detail="This is etcd's --quota-backend-bytes, without the restart. "
        "Afterward, `fill S1 x` writes until the database is almost full.",
        is_listed=False,
    )
    for rule in rules:
        if rule.on:
            text = f"disable the safety rule {rule.name}"
            command = f"rule {rule.name} off"
            yield item(command, text, "break turn switch", detail=rule.sentence, is_listed=False)
        else:
            text = f"enable the safety rule {rule.name}"
            yield item(f"rule {rule.name} on", text, "rule restore turn switch back")

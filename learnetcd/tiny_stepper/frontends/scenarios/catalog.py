"""The scenarios. A search shows the first that fails, so the short and simple ones come first.

A mistake often fails several, and only in the first is the harm sure to follow its cause closely.
"""

from dataclasses import dataclass
from functools import cache, partial
from importlib import import_module
from pkgutil import iter_modules

from learnetcd.errors import unknown_name_error
from learnetcd.tiny_stepper.frontends.scenarios import (
    catching_up,
    elections,
    faults,
    pre_vote,
    random_faults,
    read_index,
    store,
    tree,
    ttl,
)
from learnetcd.tiny_stepper.frontends.scenarios import membership as changes
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.v3 import requests, watches
from learnetcd.tiny_stepper.frontends.scenarios.v3 import store as v3_store
from learnetcd.tiny_stepper.frontends.scenarios.v3.random_faults import use_v3
from learnetcd.tiny_stepper.simulator.loading.imports import WHOLE_FILES


@dataclass(frozen=True)
class Project:
    """A feature that a student may add. The tiny edition fails its scenarios."""

    scenarios: tuple[Scenario, ...]
    untested: str
    """What a copy that passes may still get wrong."""


SCENARIOS = (
    Scenario("first-write", "write before an election, and cut all power", elections.first_write),
    Scenario("two-candidates", "let two candidates ask one voter", elections.two_candidates),
    Scenario("voter-restart", "restart a voter between two candidates", elections.voter_restart),
    Scenario("split-vote", "let two candidates split the vote", elections.split_vote),
    Scenario("one-member", "write to a cluster of one", elections.one_member, size=1),
    Scenario("forward", "write at the leader and at a follower", store.forward),
    Scenario("outdated-log", "time out a member that missed a write", faults.outdated_log),
    Scenario("missed-write", "let a new leader repair a short log", catching_up.missed_write),
    Scenario("lost-ack", "lose a lagging follower's acknowledgment", catching_up.lost_ack),
    Scenario("conflict", "write at a leader that is cut off", catching_up.conflict),
    Scenario("deposed-leader", "read at a leader that has been replaced", faults.deposed_leader),
    Scenario("store", "stay idle, then swap, delete and watch a key", store.use_the_store),
    Scenario("vote", "cut all power as an election is won", faults.vote),
    Scenario("term", "restart a member that has only heard of a term", faults.learned_term),
    Scenario("power-failure", "cut all power as a write is acknowledged", faults.power_failure),
    Scenario("torn-write", "cut the power in an fsync, and again later", faults.torn_write),
    Scenario("missed-snapshot", "repair a short log from a snapshot", catching_up.missed_write, 2),
    Scenario("missed-delete", "send a snapshot that lacks a key", catching_up.missed_delete, 3),
    Scenario("snapshot", "write past a snapshot, and cut the power", faults.snapshot, 3),
    Scenario(
        "snapshot-crash", "crash each member while it saves a snapshot", faults.snapshot_crash, 3
    ),
    Scenario("old-term", "copy an entry of an earlier term (Figure 8)", faults.old_term, None, 1),
)
"""What every copy must pass."""

READ_STORIES = (
    Scenario("deposed-read", "read at a replaced leader", requests.deposed_read, v3=True),
    Scenario("early-read", "read at a leader that has just won", requests.early_read, v3=True),
    Scenario("lagging-read", "read twice at a slow follower", requests.lagging_read, v3=True),
    Scenario("stale-read", "read at a member that is cut off", requests.stale_read, v3=True),
)
LEASE_STORIES = (
    Scenario("forwarded-renewal", "renew at a follower", requests.forwarded_renewal, v3=True),
    Scenario("deposed-renewal", "renew at a replaced leader", requests.deposed_renewal, v3=True),
    Scenario("late-renewal", "renew at the last moment", requests.late_renewal, v3=True),
    Scenario("overdue-renewal", "renew during a revocation", requests.overdue_renewal, v3=True),
    Scenario("outliving-lease", "crash a leader during a lease", requests.outliving_lease, v3=True),
)
_v3 = partial(Scenario, v3=True)
_v3_alone = partial(Scenario, v3=True, size=1)
STORE_STORIES = (
    _v3_alone("key-history", "write a key, and read its past", v3_store.key_history),
    _v3_alone("key-ranges", "read and delete ranges of keys", v3_store.key_ranges),
    _v3_alone("atomic-txn", "take a branch, or fail in one", v3_store.atomic_transaction),
    _v3_alone("compacted-history", "read after a compaction", v3_store.compacted_history),
    _v3_alone("revoked-lease", "revoke one of two leases", v3_store.revoked_lease),
    _v3_alone("expiring-lease", "let a short lease end", v3_store.expiring_lease),
    _v3_alone("restored-history", "restart from a snapshot", v3_store.restored_history, 5),
)
WATCH_STORIES = (
    _v3_alone("watched-keys", "watch some of the keys", watches.watched_keys),
    _v3_alone("compacted-delete", "watch from a compaction", watches.compacted_deletion),
    _v3("moving-watcher", "resume a watch at a member that lags", watches.moving_watcher),
    _v3_alone("future-watcher", "watch from a future revision", watches.future_watcher),
    _v3_alone("watch-progress", "ask for a slow watch's progress", watches.watch_progress),
    _v3_alone("slow-watcher", "write and compact past a slow watcher", watches.slow_watcher),
    _v3("compacted-watcher", "compact past a watcher", watches.compacted_watcher),
    _v3("silent-watcher", "cut off a watcher's member", watches.silent_watcher),
)
WRITE_STORIES = (
    _v3("retried-put", "put at a follower that hears nothing back", requests.retried_put),
    _v3("batched-puts", "put from four clients at once", requests.batched_puts),
    _v3("lost-requests", "lose a read and a put on their way", requests.lost_requests),
    _v3("lost-leader", "read, renew and put during an election", requests.lost_leader),
    _v3("racing-transactions", "let two updates race", requests.racing_transactions),
)
STORIES = (*STORE_STORIES, *WRITE_STORIES, *READ_STORIES, *WATCH_STORIES, *LEASE_STORIES)
"""The hard parts of v3, which a copy with an edit of `v3/` must pass."""
OTHER_NAMES = {
    "v3-revisions": "key-history",
    "v3-transactions": "atomic-txn",
    "v3-watches": "watched-keys",
    "v3-leases": "revoked-lease",
    "v3-faults": "restored-history",
}

TREE_STORIES = (
    Scenario("directories", "fill and empty a tree", tree.directories, size=1, layers=True),
    Scenario("expiring-key", "let a key expire after a crash", tree.expiring_key, layers=True),
    Scenario("deadlines", "replace and restore TTLs", tree.changed_deadlines, size=1, layers=True),
)
"""Directories, in-order keys and TTLs."""
TREE_FILES = {name for name in WHOLE_FILES if not name.startswith(("v3/", "cluster/"))}

MEMBER_STORIES = (
    Scenario("join", "add a fourth member", changes.join, layers=True),
    Scenario("removed-leader", "remove the leader", changes.removed_leader, layers=True),
    Scenario("missed-removal", "remove a crashed member", changes.missed_removal, layers=True),
    Scenario("rival-changes", "add two members at once", changes.rival_changes, layers=True),
    Scenario(
        "removal-crash", "shrink to one, and crash", changes.removal_crash, size=2, layers=True
    ),
    Scenario("restore", "undo a mistake with a backup", changes.restore, layers=True),
)
"""Changes of members, and a restore."""
MEMBER_FILES = {name for name in WHOLE_FILES if not name.startswith(("v3/", "v2/"))}

RANDOM = Scenario(
    "random", "write and read under random faults", random_faults.use_keys, max_entries=1
)
V3_RANDOM = _v3("v3-random", "add a watcher and a lease to those faults", use_v3, max_entries=2)
RANDOM_RUNS = (RANDOM, V3_RANDOM)
"""Their requests and faults depend on the run's seed."""

LAB = "lab"
"""The name of the scenario that `from_lab` makes for the code at hand."""
KUBECTL = "kubectl"
"""The recording of `tiny_stepper.frontends.kubectl`, which needs no cluster."""
RESPONSES = "responses"
V3_RESPONSES = "v3-responses"
"""The names of those that `comparison` and `v3.stories.random_runs` make."""

TTL_PARTS = (
    Scenario("ttl-expiry", "let a key expire while a client watches it", ttl.expiry),
    Scenario("ttl-renewal", "write a key again just before it expires", ttl.renewal),
    Scenario("ttl-failover", "crash the leader before a key expires", ttl.failover),
    Scenario("ttl-snapshot", "restart from a snapshot before a key expires", ttl.snapshot, 2),
)
PRE_VOTE = Scenario("pre-vote", "cut off a follower, and let it return", pre_vote.rejoin)
READ_INDEX = Scenario(
    "read-index", "read despite failovers, late replies and fast clocks", read_index.read_everywhere
)
PROJECTS = {
    "ttl": Project(
        TTL_PARTS,
        "clocks that disagree. Each real process has its own `trio.current_time()`, so keep that "
        "time out of the log and the snapshot. Nor is a lost expiry tested: make sure that a "
        "leader proposes it again. One that is up to 0.3 s early or 1.5 s late also passes.",
    ),
    "pre-vote": Project(
        (PRE_VOTE,),
        "late replies, members in different terms, and the timers. Make sure that a late yes "
        "starts no election, that a member whose term is behind can catch up, and that saying yes "
        "does not reset the voter's election timer.",
    ),
    "read-index": Project(
        (READ_INDEX,),
        "a leader that is elected again. Make sure that a reply from its earlier term cannot "
        "confirm a read. Nor is a read required to survive a lost message: it may time out.",
    ),
}


def concerns_members(edited: set[str]) -> bool:
    """Whether to run `MEMBER_STORIES`. A program of its own need not fit `cluster/`."""
    return bool(edited & MEMBER_FILES) or edited == {"raft.py"}


@cache
def scenes() -> dict[str, Scenario]:
    """The scenarios with captions, by name. Their modules are imported only when one is needed."""
    package = import_module(f"{__package__}.scenes")
    names = (f"{package.__name__}.{module.name}" for module in iter_modules(package.__path__))
    values = (value for name in names for value in vars(import_module(name)).values())
    return {value.name: value for value in values if isinstance(value, Scenario)}


def find_scenarios(name: str) -> tuple[Scenario, ...]:
    """Look up a name that the user has typed: a scenario, or a project with all its parts."""
    by_name = {title: project.scenarios for title, project in PROJECTS.items()}
    for scenario in (
        *SCENARIOS,
        *STORIES,
        *TREE_STORIES,
        *MEMBER_STORIES,
        *RANDOM_RUNS,
        *TTL_PARTS,
    ):
        by_name[scenario.name] = (scenario,)
    name = OTHER_NAMES.get(name, name)
    if name not in by_name:
        by_name |= {scene.name: (scene,) for scene in scenes().values()}
    if name not in by_name:
        raise unknown_name_error(
            "scenario", name, [*by_name, LAB, KUBECTL, RESPONSES, V3_RESPONSES]
        )
    return by_name[name]

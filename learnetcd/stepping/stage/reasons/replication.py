"""Reasons for what happens to the log: appends, commits, repairs and snapshots."""

from learnetcd.etcd.raft.replication import collect_commit_facts, match_indexes, quorum_index
from learnetcd.etcd.raft.verdicts.facts import CommitFacts
from learnetcd.etcd.tracing import join_member_names, member_name
from learnetcd.stepping.session.ground_truth import GroundTruth
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.reasons.disks import describe_slow_disks, is_saved, lying_disk
from learnetcd.view_model import common_reasons
from learnetcd.view_model.facts.meters import shortfall
from learnetcd.view_model.model.reason import Reason

RECEIVED = Reason(
    "received",
    "An entry in memory is lost in a crash, so a follower acknowledges it only after the sync.",
    "Raft Figure 2",
    states=("sync-before-reply",),
)
OWN_COPY = Reason(
    "own-copy",
    "The leader sends an entry while its own disk is still writing it. Like any other, its own "
    "copy counts only after the fsync.",
    "Thesis §10.2.1",
    states=("sync-before-counting",),
)
NO_OP_MISSING = Reason(
    "no-op-missing",
    "A leader commits entries from earlier terms only together with one from its own. In etcd, a "
    "new leader therefore appends a no-op, which this run leaves out.",
    "Raft §5.4.2, §8",
)
UNKNOWN_COMMIT = Reason(
    "unknown-commit",
    "A leader may not know which of its entries another leader has committed. It finds out by "
    "committing an entry of its own term, or from a later leader.",
    "Raft §5.4.2, §8",
)
RULED_OUT = Reason(
    "ruled-out",
    "A later leader has committed a conflicting entry. Where two logs conflict, the leader's wins.",
    "Raft §5.3, §5.4",
    guarantee="This entry will therefore be overwritten.",
)
BEYOND_LOG = Reason(
    "snapshot",
    "A follower has acknowledged an entry that its leader lacks, which Raft's rules normally "
    "prevent. The leader treats it as compacted, and sends its snapshot, even an empty one.",
    "Raft §5.4.1, §7",
)
REPLAY = Reason(
    "apply",
    "After a start, a member builds its store by applying the committed entries in order. That "
    "repeats old changes, including the end of a lease or a change of membership.",
    "Thesis §3.8",
)
APPLY = Reason(
    "apply",
    "A member applies an entry only once it knows that the entry is committed, and always in the "
    "order of the log.",
    "Raft §5.3, §5.4.3",
    guarantee="That is why all members' stores go through the same states.",
)


def uncommitted(world: World, leader: int, index: int) -> Reason:
    """Why an entry in a leader's log is not committed yet."""
    if world_queries.role_name(world, leader) != "leader":
        return common_reasons.TOO_FEW_COPIES
    facts = collect_commit_facts(world.member(leader).raft, index)
    if len(facts.copies) >= facts.needed:  # but not in both halves of a joint configuration
        return common_reasons.TOO_FEW_COPIES
    reachable = world_queries.reachable_voters(world, leader)
    awaited = [voter for voter in reachable if voter not in facts.copies]
    return common_reasons.TOO_FEW_COPIES.given(
        describe_count(facts), describe_slow_disks(world, awaited)
    )


def needs_only_own_copy(world: World, leader: int, index: int) -> bool:
    """Whether a leader will commit an entry as soon as its own fsync returns."""
    if world_queries.role_name(world, leader) != "leader":
        return False
    raft = world.member(leader).raft
    stored = match_indexes(raft)
    if stored.get(leader, index) >= index or raft.log.term_at(index) != raft.term:
        return False
    return quorum_index(raft, stored | {leader: index}) >= index


def unsound_commit(world: World, facts: CommitFacts) -> Reason | None:
    """Why a leader has counted a copy that a crash would erase; None if it has not."""
    if not GroundTruth(world).risk:
        return None
    for member in facts.copies:
        if member not in world.member_ids or is_saved(world, member, facts.index):
            continue
        missing = f"Entry {facts.index} is not on {member_name(member)}'s disk."
        if member in GroundTruth(world).lying_disks:
            return lying_disk(member, topic="unsound-commit").given(missing)
        return Reason("unsound-commit", states=common_reasons.COMMIT.states).given(missing)
    return None


def describe_second_request(leader: int, follower: int) -> str:
    """Say how a leader has found out about a copy whose acknowledgment did not arrive."""
    return (
        f"{member_name(follower)}'s first acknowledgment had not arrived, so its reply to a "
        f"heartbeat made {member_name(leader)} send another AppendEntries."
    )


def describe_count(facts: CommitFacts) -> str:
    """Say whose copies of an entry a leader has counted."""
    holders = join_member_names(facts.copies) or "no voter"
    counted = f"The leader has counted {holders} for entry {facts.index}"
    if len(facts.copies) >= facts.needed:
        return f"{counted}, which is enough."
    return f"{counted}, and {shortfall(len(facts.copies), facts.needed)}."

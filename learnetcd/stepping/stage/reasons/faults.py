"""Reasons for crashes, pauses and faults of the network."""

from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import join_member_names, member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.reasons.disks import describe_slow_disks
from learnetcd.stepping.stage.reasons.membership import describe_outdated_membership
from learnetcd.view_model.model.reason import Reason, join_sentences

CLIENT_PAUSE = Reason(
    "client-fault",
    "A paused client renews no lease and reads no event, but the cluster goes on. When it "
    "resumes, it acts on what it knew before.",
)
CLIENT_CRASH = Reason(
    "client-fault",
    "A crashed client releases nothing. Its leases last until they expire, and a write that it "
    "has already sent may still commit.",
)
CLIENT_CUT = Reason(
    "client-fault",
    "A client cannot tell a broken link from a slow member. What was sent in the meantime arrives "
    "once the link heals, unless the client has given up.",
)
SKEW = Reason(
    "clock",
    "Each member measures time by its own clock. That decides when its election timer fires and, "
    "while it leads, when it sends heartbeats and expires leases.",
    "etcd/raft tickElection; etcd 3.4 lease/lessor.go",
)
GATE = Reason(
    "gate",
    "Holding up a member delays one kind of its work, as an overloaded machine might. That "
    "work continues when it is released.",
)
LOST_LATER = Reason(
    "lost", "A network may lose any message, without telling its sender.", "Thesis §3.3"
)
LOST_COPY = Reason(
    "lost-copy",
    "The leader does not learn of a lost message, but it counts only the copies that are "
    "acknowledged. It sends the entry again when the follower next responds.",
    "Raft §5.3; etcd/raft stepLeader",
)
LOST_PROPOSAL = Reason(
    "lost-write",
    "A follower forwards a write only once, and does not learn that the message is lost. It is up "
    "to the client to retry.",
    "etcd/raft stepFollower",
)
RESCUED = Reason(
    "delayed",
    "A message is lost only if its link is still down when it is due. A real network can also "
    "deliver a message late, even after its sender has crashed.",
    "Thesis §2.1",
)
UNRELIABLE = Reason(
    "network",
    "A network may delay, reorder or duplicate any message. Votes and entries carry terms and "
    "indexes, by which the receiver recognizes those that are outdated.",
    "Thesis §2.1; Raft §5.1, §5.5",
)
NO_QUORUM = Reason(
    "no-quorum",
    "Elections and commits need a majority of all voters, including those that are down.",
    "Raft §5.2, §5.3",
    guarantee="Committed entries stay on the disks.",
)
STALLED = Reason(
    "stalled",
    "A member that hears from no leader cannot tell why, so it keeps starting elections.",
    "Raft §5.2",
)
UNANSWERED = Reason(
    "heartbeat",
    "A follower that hears the leader starts no election, even if its replies never arrive. The "
    "leader cannot count that follower's copies.",
    "Raft §5.2, §5.3",
)
STRANDED_LEADER = Reason(
    "idle",
    "In basic Raft, a leader keeps its role until it hears of a later term.",
    "Thesis §6.2",
)
IDLE = Reason(
    "idle",
    "Each heartbeat resets a follower's election timer, so a leader stays until something fails. "
    "Without requests, it has nothing to replicate.",
    "Raft §5.2",
)


def describe_silence(world: World, sender: int, receiver: int) -> str:
    """Say what keeps one member from hearing another; "" if nothing does."""
    if sender not in world.member_ids:
        return ""
    if not world.alive(sender):
        return f"{member_name(sender)} is down."
    if world.paused(sender):
        return f"{member_name(sender)} is paused."
    return describe_cut(world, sender, receiver)


def describe_cut(world: World, sender: int, receiver: int) -> str:
    """Say that a link is cut in this direction, or return ""."""
    if (sender, receiver) not in world.cuts:
        return ""
    return f"The link from {member_name(sender)} to {member_name(receiver)} is cut."


def describe_reach(world: World, member: int) -> str:
    """Say how far a member is from a majority; "" if it has one, or is not running."""
    if world.setup.others_outside or not world.alive(member) or world.paused(member):
        return ""
    configuration = world.member(member).raft.configuration
    for voters in (configuration.voters, configuration.outgoing):
        needed = majority(len(voters))
        missing = [
            voter for voter in voters if not world_queries.are_in_contact(world, member, voter)
        ]
        if missing and len(voters) - len(missing) < needed:
            reach = (
                f"{member_name(member)} is out of contact with {join_member_names(missing)}, "
                f"and a majority is {needed} of {len(voters)}."
            )
            return join_sentences(reach, describe_outdated_membership(world, member))
    return ""


def describe_missing_majority(world: World, member: int) -> str:
    """Say what keeps a majority from responding to a member soon; "" if nothing does."""
    if not world.alive(member):
        return ""
    if reach := describe_reach(world, member):
        return reach
    voters = [
        voter for voter in world_queries.reachable_voters(world, member) if world.alive(voter)
    ]
    fast = [voter for voter in voters if not describe_slow_disks(world, [voter])]
    needed = majority(len(world.member(member).raft.configuration.voters))
    if member in fast and len(fast) >= needed:
        return ""
    return describe_slow_disks(world, voters)


def describe_best_reach(world: World) -> str:
    """Like `describe_reach`, for the member that is in contact with the most voters."""

    def reach(member: int) -> int:
        return len(world_queries.reachable_voters(world, member))

    return describe_reach(world, max(world.alive_ids, key=reach, default=0))

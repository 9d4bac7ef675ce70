"""Reasons for membership changes, and for who counts toward a majority."""

from collections.abc import Sequence

from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import join_member_names, member_name
from learnetcd.etcd.tracing.membership import ChangeRefused
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.simulator.world_queries import running_members
from learnetcd.view_model.model.kinds import Topic
from learnetcd.view_model.model.reason import Reason

CHANGE = Reason(
    "membership",
    "A membership change is a log entry, which takes effect on each member when that member "
    "applies it. In the paper, appending it is enough, but here the simulator follows etcd, even "
    "with the paper's rules.",
    "etcd/raft doc.go",
)
EXIT = Reason(
    "membership",
    "A removed member gets no heartbeats, so it would keep starting elections. In etcd, it exits "
    "as soon as its own log or a peer tells it of its removal.",
    "Raft §6; etcd 3.4 etcdserver/server.go",
)
LEADER_REMOVED = Reason(
    "step-down",
    "A leader commits its own removal from the voters, and then steps down so that they can elect "
    "one of their own.",
    "Raft §6",
)


def changed(world: World, member: int) -> Reason:
    """What a change that a member has applied means for majorities."""
    return CHANGE.given(describe_voters(world, member), describe_learners(world, member))


def change_refused(event: ChangeRefused) -> Reason:
    """Why a leader does not start a membership change."""
    rule = "Changes must not overlap, or two majorities could have no member in common."
    facts = f"The change cannot start, because {event.verdict.because()}."
    return Reason("membership", rule, "Thesis §4.1").given(facts)


def joint(topic: Topic, world: World, member: int) -> Reason:
    """Why one majority is not enough."""
    rule = "During joint consensus, neither group may decide alone."
    return Reason(topic, rule, "Raft §6").given(describe_voters(world, member))


def learner(member: int, world: World, leader: int) -> Reason:
    """Why a learner's copy of an entry does not help to commit it."""
    rule = "A learner receives the log, but does not count toward a majority until it is promoted."
    reason = Reason("learner", rule, "Thesis §4.2.1")
    return reason.given(f"{member_name(member)} is a learner.", describe_voters(world, leader))


def describe_learners(world: World, member: int) -> str:
    """Say whom a member does not count; "" if it knows of no learner."""
    learners = world.member(member).raft.configuration.learners if world.alive(member) else ()
    if learners and (outdated := describe_outdated_membership(world, member)):
        return outdated
    return " ".join(
        f"{member_name(learner)} is a learner, so it does not count." for learner in learners
    )


def describe_outdated_membership(world: World, member: int) -> str:
    """Say that a member counts other voters than one that has applied more, or return ""."""
    if not world.alive(member):
        return ""
    own = world.member(member)
    newest = max(running_members(world), key=lambda running: running.applied_index)
    is_behind = own.applied_index < newest.applied_index
    if not is_behind or own.raft.configuration.voters == newest.raft.configuration.voters:
        return ""
    return f"{member_name(member)} has not applied the latest change of voters."


def describe_pending_change(world: World) -> str:
    """Say that a running member has a change in its log that it has not applied, or return ""."""
    for member in world.alive_ids:
        log = world.member(member).raft.log
        first = max(log.first_index, log.applied_index + 1)
        for index in range(first, log.last_index + 1):
            if not isinstance(log.entry(index).payload, bytes):
                return f"Entry {index} may still change which voters {member_name(member)} counts."
    return ""


def describe_voters(world: World, member: int) -> str:
    """Say what a majority is, as far as a member knows."""
    if not world.alive(member):
        return ""
    configuration = world.member(member).raft.configuration
    text = f"For {member_name(member)}, a majority is {_majority_of(configuration.voters)}"
    if configuration.joint:
        text += f", plus {_majority_of(configuration.outgoing)}"
    return f"{text}."


def _majority_of(voters: Sequence[int]) -> str:
    if len(voters) == 1:
        return f"{member_name(voters[0])} alone"
    return f"{majority(len(voters))} of {join_member_names(voters)}"

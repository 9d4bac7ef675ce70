"""Cluster configuration: who the members are, which of them vote, and how that may change.

Members cannot all switch to a new set of voters at the same instant. While some use the old set and
others the new one, a majority of each could act independently:

    old (1 2 3), new (1 2 3 4 5):     {1 2} is a majority of the old,  {3 4 5} one of the new

That could elect two leaders in one term. A configuration therefore changes only in steps small
enough that the quorums before and after overlap. There are two kinds:

- **Simple**: add or remove one voter. Any majority before the change overlaps any majority after it
  (Thesis §4.1).
- **Joint**: any change, in two steps. First, every decision requires a majority of both the old and
  the new voters. Then the outgoing half is dropped (Raft §6, Figure 11; Thesis §4.3).

A learner receives the log but never counts toward a quorum. A new member should start as a learner,
so that it does not delay commits while it catches up (Thesis §4.2.1). A voter that is demoted in a
joint change still votes in the outgoing half, so it waits in `learners_next`:

    voters=(1 2 3)                                         replace 3 with 4
      enter joint: add voter 4, add learner 3
    voters=(1 2 4)&&(1 2 3) learners_next=(3)              3 still votes, in the outgoing half
      leave joint
    voters=(1 2 4) learners=(3)

This module contains only values and pure functions. `apply_config_change(configuration, change)`
returns the next configuration or raises `ConfigChangeError`.

Source: Raft §6; Thesis chapter 4; etcd/raft confchange/confchange.go, raftpb/confchange.go.

Each check prevents a specific failure. If a simple step swapped 3 for 4, the majority {1 3} of (1 2
3) would not overlap {2 4} of (1 2 4), which allows two leaders or a lost write. If a member could
be both voter and learner, a possibly empty log would count toward a quorum. Even legal steps are
unsafe when two are in flight: "remove 1" and "remove 2" turn (1 2 3) into (3) for a member that has
applied both, so {3} is a quorum, while {1 2} is one for members that have applied neither.

Left out: preventing that last case. This module sees one configuration and one change; the leader
admits only one change at a time into the log.

As in etcd, a configuration takes effect when its entry is applied, so truncating the log never has
to undo one. `membership` describes how that differs from Raft §6 and Thesis §4.1.
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from enum import Enum
from typing import assert_never

from learnetcd.etcd.tracing import member_name
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Configuration:
    """The members of the cluster and their voting status.

    Each tuple is sorted. A learner is not a voter in either half, a member of `learners_next` votes
    only in the outgoing half, and only a joint configuration has `auto_leave` set
    (`check_invariants`).
    """

    voters: tuple[int, ...]
    """The voting members. In a joint configuration, this is the incoming half."""
    outgoing: tuple[int, ...] = ()
    """In a joint configuration, the previous voters, whose majority is also required."""
    learners: tuple[int, ...] = ()
    """Members that receive the log but do not count toward a quorum."""
    learners_next: tuple[int, ...] = ()
    """Outgoing voters that become learners when the joint configuration ends."""
    auto_leave: bool = False
    """Whether the leader proposes leaving the joint configuration as soon as it is applied."""

    @property
    def joint(self) -> bool:
        """Whether this is a joint configuration."""
        return bool(self.outgoing)

    @property
    def members(self) -> tuple[int, ...]:
        """All members that receive the log, sorted so that replays are deterministic."""
        # Members of learners_next are already among the outgoing voters.
        return tuple(sorted({*self.voters, *self.outgoing, *self.learners}))

    def is_voter(self, member: int) -> bool:
        """Whether the member votes in either half."""
        return member in self.voters or member in self.outgoing

    def is_learner(self, member: int) -> bool:
        """Whether the member receives the log without voting."""
        return member in self.learners

    def __str__(self) -> str:
        """Return the notation used in etcd's tests and logs."""
        text = f"voters={_format_ids(self.voters)}"
        if self.outgoing:
            text += f"&&{_format_ids(self.outgoing)}"
        if self.learners:
            text += f" learners={_format_ids(self.learners)}"
        if self.learners_next:
            text += f" learners_next={_format_ids(self.learners_next)}"
        if self.auto_leave:
            text += " autoleave"
        return text


def _format_ids(members: tuple[int, ...]) -> str:
    return f"({' '.join(map(str, members))})"


class ChangeKind(Enum):
    """An operation on one member."""

    ADD_VOTER = "add voter"
    """Add a voter, or promote a learner."""
    ADD_LEARNER = "add learner"
    """Add a learner, or demote a voter."""
    REMOVE = "remove"
    """Remove a voter or a learner."""
    UPDATE = "update"
    """Change something that Raft ignores, such as the member's address."""


@fast_dataclass(frozen=True, slots=True)
class Change:
    """A change to one member."""

    kind: ChangeKind
    """The operation."""
    member: int
    """The member's id. etcd sets it to 0 to cancel a change that it has rejected."""


class Transition(Enum):
    """Whether a change is simple or joint, and how a joint configuration ends."""

    AUTO = "auto"
    """Simple for a single change. Several use a joint configuration that ends automatically."""
    JOINT_IMPLICIT = "joint implicit"
    """Joint even for a single change. The leader ends the joint configuration automatically."""
    JOINT_EXPLICIT = "joint explicit"
    """Joint even for a single change. The joint configuration lasts until a client ends it."""


@fast_dataclass(frozen=True, slots=True)
class ConfigChange:
    """The payload of a log entry that changes the configuration."""

    changes: tuple[Change, ...]
    """The changes, in order. No changes with the AUTO transition means "leave joint"."""
    transition: Transition = Transition.AUTO
    """How the cluster moves to the new configuration."""
    context: bytes = b""
    """Data for the members that apply the entry, such as a peer URL. Raft never reads it."""
    legacy: bool = False
    """Whether it uses etcd's older encoding, which holds exactly one simple change."""

    def __post_init__(self) -> None:
        """Check that a legacy change can be expressed in the older encoding."""
        if self.legacy:
            assert len(self.changes) == 1, f"a legacy change has one step, not {len(self.changes)}"
            assert self.transition is Transition.AUTO, f"legacy cannot say {self.transition.value}"

    @property
    def leaves_joint(self) -> bool:
        """Whether this is the second step of a joint change (etcd/raft ConfChangeV2.LeaveJoint)."""
        # An empty change that requests a joint transition enters a joint configuration.
        return not self.changes and self.transition is Transition.AUTO

    @property
    def enters_joint(self) -> bool:
        """Whether this is the first step of a joint change (etcd/raft ConfChangeV2.EnterJoint)."""
        # Two changes might fit in one simple step (two new learners, for example), but that depends
        # on the current configuration. Like etcd, we always use a joint step.
        return self.transition is not Transition.AUTO or len(self.changes) > 1

    @property
    def leaves_automatically(self) -> bool:
        """Whether the joint configuration that this change enters ends automatically."""
        return self.enters_joint and self.transition is not Transition.JOINT_EXPLICIT


class ConfigChangeError(ValueError):
    """The change is illegal in this configuration, which remains unchanged."""

    def __init__(self, reason: str, found: object, expected: str) -> None:
        """Store the parts of the message. `reason` is etcd's wording of the error."""
        super().__init__(reason, found, expected)
        self.reason = reason
        self.found = found
        self.expected = expected

    def __str__(self) -> str:
        return f"{self.reason}: found {self.found}, expected {self.expected}"


def apply_config_change(configuration: Configuration, change: ConfigChange) -> Configuration:
    """Return the configuration that results from applying a change."""
    if change.leaves_joint:
        return leave_joint(configuration)
    if change.enters_joint:
        return enter_joint(configuration, change.leaves_automatically, change.changes)
    return simple_change(configuration, change.changes)


def simple_change(configuration: Configuration, changes: Iterable[Change]) -> Configuration:
    """Change at most one voter, in one step."""
    check_invariants(configuration)
    if configuration.joint:
        raise ConfigChangeError(
            "can't apply simple config change in joint config",
            configuration,
            "a configuration without an outgoing half; leave the joint one first",
        )
    result = _with_changes(configuration, changes)
    # Thesis §4.1: majorities of n and n + 1 voters overlap. That no longer holds if two voters
    # change, or one replaces another. Learners can change freely, since no quorum counts them.
    moved = sorted(set(configuration.voters) ^ set(result.voters))
    if len(moved) > 1:
        raise ConfigChangeError(
            "more than one voter changed without entering joint config",
            f"simultaneous changes to the voters {_format_ids(tuple(moved))}",
            "at most one, or a joint change",
        )
    check_invariants(result)
    return result


def enter_joint(
    configuration: Configuration, auto_leave: bool, changes: Iterable[Change]
) -> Configuration:
    """Return the joint configuration of the current voters and the voters after the changes."""
    check_invariants(configuration)
    if configuration.joint:
        # A third set of voters would need a third majority, so one change must finish first.
        raise ConfigChangeError(
            "config is already joint",
            configuration,
            "a configuration without an outgoing half; leave the joint one first",
        )
    if not configuration.voters:
        raise ConfigChangeError(
            "can't make a zero-voter config joint", configuration, "at least one voter"
        )
    both_halves = replace(configuration, outgoing=configuration.voters, auto_leave=auto_leave)
    result = _with_changes(both_halves, changes)
    check_invariants(result)
    return result


def leave_joint(configuration: Configuration) -> Configuration:
    """Drop the outgoing half, and turn the members of `learners_next` into learners."""
    check_invariants(configuration)
    if not configuration.joint:
        raise ConfigChangeError(
            "can't leave a non-joint config", configuration, "a configuration with an outgoing half"
        )
    result = Configuration(
        voters=configuration.voters,
        learners=tuple(sorted({*configuration.learners, *configuration.learners_next})),
    )
    check_invariants(result)
    return result


def _with_changes(configuration: Configuration, changes: Iterable[Change]) -> Configuration:
    """Apply the changes in order. Only the final result must have a voter."""
    result = configuration
    for change in changes:
        if change.member != 0:  # skip a canceled change
            result = _with_change(result, change)
    # A cluster may start with no voters, which is how the first one is added, but it may never
    # return to that state: it could not commit anything again, not even a new voter.
    if not result.voters:
        raise ConfigChangeError("removed all voters", result, "at least one remaining voter")
    return result


def _with_change(configuration: Configuration, change: Change) -> Configuration:
    match change.kind:
        case ChangeKind.ADD_VOTER:
            return _with_voter(configuration, change.member)
        case ChangeKind.ADD_LEARNER:
            return _with_learner(configuration, change.member)
        case ChangeKind.REMOVE:
            return _without_member(configuration, change.member)
        case ChangeKind.UPDATE:
            return configuration
        case _:
            assert_never(change.kind)


def _with_voter(configuration: Configuration, member: int) -> Configuration:
    rest = _without_member(configuration, member)
    return replace(rest, voters=_with_id(rest.voters, member))


def _with_learner(configuration: Configuration, member: int) -> Configuration:
    rest = _without_member(configuration, member)
    if member in rest.outgoing:
        # It still votes in the outgoing half, so it cannot be a learner yet.
        return replace(rest, learners_next=_with_id(rest.learners_next, member))
    return replace(rest, learners=_with_id(rest.learners, member))


def _without_member(configuration: Configuration, member: int) -> Configuration:
    # The outgoing half never changes, because its majority is still required.
    return replace(
        configuration,
        voters=_without_id(configuration.voters, member),
        learners=_without_id(configuration.learners, member),
        learners_next=_without_id(configuration.learners_next, member),
    )


def _with_id(members: tuple[int, ...], member: int) -> tuple[int, ...]:
    return tuple(sorted({*members, member}))


def _without_id(members: tuple[int, ...], member: int) -> tuple[int, ...]:
    return tuple(other for other in members if other != member)


def check_invariants(configuration: Configuration) -> None:
    """Reject a configuration that legal changes cannot produce.

    This runs before and after each change, because a configuration loaded from a snapshot could
    contain anything (etcd/raft confchange checkInvariants).
    """
    for members in (
        configuration.voters,
        configuration.outgoing,
        configuration.learners,
        configuration.learners_next,
    ):
        if 0 in members or list(members) != sorted(set(members)):
            raise ConfigChangeError(
                "members out of order",
                _format_ids(members),
                "unique positive IDs in ascending order",
            )
    voters = {*configuration.voters, *configuration.outgoing}
    if voters.intersection(configuration.learners):
        raise ConfigChangeError(
            "a learner is a voter", configuration, "learners to be in neither half of the voters"
        )
    # A member is in learners_next only because it still votes in the outgoing half.
    if not set(configuration.learners_next).issubset(configuration.outgoing):
        raise ConfigChangeError(
            "a future learner is not an outgoing voter",
            configuration,
            "learners_next to be outgoing voters",
        )
    if set(configuration.learners_next).intersection(configuration.voters):
        raise ConfigChangeError(
            "a demoted voter is still a voter",
            configuration,
            "learners_next not to be incoming voters",
        )
    if configuration.auto_leave and not configuration.joint:
        raise ConfigChangeError(
            "auto_leave must be false when not joint", configuration, "an outgoing half to leave"
        )


def short_name(member: int) -> str:
    """Return a member's name as the lessons show it, such as S4."""
    return member_name(member)


def describe_members(configuration: Configuration) -> str:
    """Describe the members: "S1 S2, learner S3", or "S1 S2 S4 jointly with S1 S2 S3"."""

    def join_names(members: tuple[int, ...]) -> str:
        return " ".join(map(short_name, members))

    text = join_names(configuration.voters) or "no voters"
    if configuration.outgoing:
        text += f" jointly with {join_names(configuration.outgoing)}"
    if configuration.learners:
        text += f", learner {join_names(configuration.learners)}"
    if configuration.learners_next:
        text += f", then learner {join_names(configuration.learners_next)}"
    return text


def describe(change: ConfigChange, name: Callable[[int], str] = short_name) -> str:
    """Describe a change: "add voter S4, remove S1"."""
    if change.leaves_joint:
        return "leave the joint configuration"
    parts = [
        f"{single.kind.value} {name(single.member)}"
        for single in change.changes
        if single.member != 0
    ]
    text = ", ".join(parts) or "no change"
    if change.transition is Transition.JOINT_IMPLICIT:
        return f"{text}, using joint consensus"
    if change.transition is Transition.JOINT_EXPLICIT:
        return f"{text}, using joint consensus until told to leave it"
    return text

"""Trace events about membership changes and read indexes."""

from typing import Any, ClassVar

from learnetcd.etcd.tracing.event import Name, TraceEvent, Work
from learnetcd.etcd.tracing.rule import Verdict
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import member_name


@fast_dataclass(slots=True)
class ChangeProposed(TraceEvent):
    """A membership change was appended to the log. It takes effect when it is applied."""

    source: ClassVar[str] = "learnetcd.etcd.raft.membership:check_change"
    work: ClassVar[Work] = ("pending_change_index",)
    citation: ClassVar[str] = "etcd/raft: takes effect when applied; Thesis §4.1: when appended"
    index: int
    text: str
    """A description of the change."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} appends a membership change as entry {self.index}: {self.text}."


@fast_dataclass(slots=True)
class ChangeRefused(TraceEvent):
    """A membership change was rejected and replaced by an empty entry."""

    source: ClassVar[str] = "learnetcd.etcd.raft.membership:check_change"
    citation: ClassVar[str] = "Thesis §4.1; etcd/raft stepLeader"
    text: str
    verdict: Verdict[Any]

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} rejects the membership change ({self.text}): {self.verdict.because()}."


@fast_dataclass(slots=True)
class ConfigurationChanged(TraceEvent):
    """A membership change was applied."""

    source: ClassVar[str] = "learnetcd.etcd.raft.membership:handle_change_applied"
    work: ClassVar[Work] = ("raft.configuration",)
    citation: ClassVar[str] = "etcd/raft applyConfChange"
    old: str
    new: str
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} switches its configuration to {self.new} (was {self.old})."


@fast_dataclass(slots=True)
class JointLeft(TraceEvent):
    """A leader automatically proposed leaving a joint configuration."""

    source: ClassVar[str] = "learnetcd.etcd.raft.membership:leave_joint_when_applied"
    citation: ClassVar[str] = "Raft §6; Thesis §4.3"
    members: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} proposes leaving the joint configuration ({self.members})."


@fast_dataclass(slots=True)
class ReadForwarded(TraceEvent):
    """A follower requested a read index from its leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.reads:request_read_index"
    work: ClassVar[Work] = ("raft.send",)
    citation: ClassVar[str] = "Thesis §6.4"
    leader: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} asks the leader, {name(self.leader)}, for a read index."


@fast_dataclass(slots=True)
class ReadDropped(TraceEvent):
    """A read index request was dropped because there is no known leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.reads:request_read_index"
    citation: ClassVar[str] = "etcd/raft stepFollower"

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} cannot get a read index: it does not know of a leader."


@fast_dataclass(slots=True)
class ReadWaits(TraceEvent):
    """The leader cannot provide a read index yet."""

    source: ClassVar[str] = "learnetcd.etcd.raft.reads:handle_read_request"
    work: ClassVar[Work] = ("broadcast_heartbeat", "early_reads.append")
    citation: ClassVar[str] = "Raft §8; Thesis §6.4"
    verdict: Verdict[Any]
    read_round: int
    """The round of heartbeats that it waits for, or 0 if it waits for a commit in this term."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} delays the read: {self.verdict.because()}."


@fast_dataclass(slots=True)
class ReadIndexGiven(TraceEvent):
    """A read may be served once this index has been applied."""

    source: ClassVar[str] = "learnetcd.etcd.raft.reads:send_read_index"
    work: ClassVar[Work] = ("send_read_index",)
    citation: ClassVar[str] = "Thesis §6.4"
    member: int
    read_index: int
    verdict: Verdict[Any]

    def sentence(self, me: str, name: Name = member_name) -> str:
        reader = "its own read" if name(self.member) == me else name(self.member)
        return f"{me} confirms read index {self.read_index} for {reader}: {self.verdict.because()}."

"""Trace events about membership changes and read indexes."""

from __future__ import annotations

from typing import Any, ClassVar

from learnetcd.core.tracing.elections import Name
from learnetcd.core.tracing.event import TraceEvent, member_name
from learnetcd.core.tracing.rule import Verdict
from learnetcd.fast_dataclass import fast_dataclass


@fast_dataclass(slots=True)
class ChangeProposed(TraceEvent):
    """A membership change was appended to the log. It takes effect when it is applied."""

    source: ClassVar[str] = "learnetcd.core.raft.membership:checked_payload"
    citation: ClassVar[str] = "etcd/raft: a change acts when applied; Thesis §4.1 when stored"
    index: int
    text: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} puts a change of members at {self.index}: {self.text}."


@fast_dataclass(slots=True)
class ChangeRefused(TraceEvent):
    """A membership change was rejected and replaced by an empty entry."""

    source: ClassVar[str] = "learnetcd.core.raft.membership:checked_payload"
    citation: ClassVar[str] = "Thesis §4.1; etcd/raft stepLeader"
    text: str
    verdict: Verdict[Any]

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} refuses the change of members ({self.text}): {self.verdict.because()}."


@fast_dataclass(slots=True)
class ConfigurationChanged(TraceEvent):
    """A membership change was applied."""

    source: ClassVar[str] = "learnetcd.core.raft.membership:change_applied"
    citation: ClassVar[str] = "Raft §6; Thesis §4.3"
    old: str
    new: str
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} now goes by the members {self.new}; before: {self.old}."


@fast_dataclass(slots=True)
class JointLeft(TraceEvent):
    """A leader automatically proposed leaving a joint configuration."""

    source: ClassVar[str] = "learnetcd.core.raft.membership:leave_joint_when_applied"
    citation: ClassVar[str] = "Raft §6; Thesis §4.3"
    members: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} proposes to leave the joint configuration {self.members}."


@fast_dataclass(slots=True)
class ReadForwarded(TraceEvent):
    """A follower requested a read index from its leader."""

    source: ClassVar[str] = "learnetcd.core.raft.reads:ask"
    citation: ClassVar[str] = "Thesis §6.4"
    leader: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} asks {name(self.leader)} up to where it must apply before it answers."


@fast_dataclass(slots=True)
class ReadDropped(TraceEvent):
    """A read index request was dropped because there is no known leader."""

    source: ClassVar[str] = "learnetcd.core.raft.reads:ask"
    citation: ClassVar[str] = "etcd/raft stepFollower"

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} knows no leader that could say whether a read is fresh."


@fast_dataclass(slots=True)
class ReadWaits(TraceEvent):
    """The leader cannot provide a read index yet."""

    source: ClassVar[str] = "learnetcd.core.raft.reads:ask_leader"
    citation: ClassVar[str] = "Raft §8; Thesis §6.4"
    verdict: Verdict[Any]
    read_round: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} lets the read wait: {self.verdict.because()}."


@fast_dataclass(slots=True)
class ReadIndexGiven(TraceEvent):
    """A read may be served once this index has been applied."""

    source: ClassVar[str] = "learnetcd.core.raft.reads:give_out"
    citation: ClassVar[str] = "Thesis §6.4"
    member: int
    read_index: int
    verdict: Verdict[Any]

    def sentence(self, me: str, name: Name = member_name) -> str:
        whose = "its own read" if name(self.member) == me else f"the read at {name(self.member)}"
        return (
            f"{me} lets {whose} be answered at index {self.read_index}: {self.verdict.because()}."
        )

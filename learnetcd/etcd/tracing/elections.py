"""Trace events about leader election: timers, votes, terms and roles."""

from typing import Any, ClassVar

from learnetcd.etcd.tracing.event import Name, TraceEvent, Work, join_member_names
from learnetcd.etcd.tracing.rule import Verdict
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import count, member_name


@fast_dataclass(slots=True)
class ElectionTimerDrawn(TraceEvent):
    """A member will start an election unless it hears from a leader before this timeout."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:draw_timeout"
    work: ClassVar[Work] = ("election_timeout",)
    citation: ClassVar[str] = "Raft §5.2: randomized election timeouts"
    aside: ClassVar[bool] = True
    ticks: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} picks a new random election timeout: {count(self.ticks, 'tick')}."


@fast_dataclass(slots=True)
class ElectionStarted(TraceEvent):
    """A member started an election and requested votes."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:campaign"
    work: ClassVar[Work] = ("send_promise", "raft.send")
    citation: ClassVar[str] = "Raft §5.2; Figure 2, rules for candidates"
    term: int
    pre_vote: bool
    reason: str
    needed: int
    """The number of votes needed to win."""
    is_held: bool = False
    """Whether its requests wait for the fsync of the log that they describe."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        if self.pre_vote:
            return f"{me} starts a pre-vote for term {self.term}: {self.reason}."
        sends = " and sends RequestVote" if self.needed > 1 else ""
        if sends and self.is_held:
            sends = ", but holds RequestVote until its log is synced"
        return f"{me} starts an election for term {self.term}{sends}: {self.reason}."


@fast_dataclass(slots=True)
class BecameCandidate(TraceEvent):
    """A follower became a candidate."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:become_candidate"
    work: ClassVar[Work] = ("enter_term", "vote", "enter_role")
    citation: ClassVar[str] = "Raft §5.2"
    landmark: ClassVar[bool] = True
    term: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} becomes a candidate in term {self.term}."


@fast_dataclass(slots=True)
class ElectionNotStarted(TraceEvent):
    """The election timer fired, but the member did not start an election."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:start_election"
    citation: ClassVar[str] = "etcd/raft hup"
    reason: str

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} does not start an election: {self.reason}."


@fast_dataclass(slots=True)
class VoteGranted(TraceEvent):
    """A member granted its vote. The response is sent once the vote is durable."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:handle_vote_request"
    work: ClassVar[Work] = ("vote", "send_promise")
    citation: ClassVar[str] = "Raft §5.2, §5.4.1"
    candidate: int
    term: int
    pre_vote: bool
    verdict: Verdict[Any]

    def sentence(self, me: str, name: Name = member_name) -> str:
        votes = "would vote" if self.pre_vote else "votes"
        candidate = name(self.candidate)
        return f"{me} {votes} for {candidate} in term {self.term}: {self.verdict.because()}."


@fast_dataclass(slots=True)
class VoteRefused(TraceEvent):
    """A member rejected a vote request."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:handle_vote_request"
    work: ClassVar[Work] = ("send_promise",)
    citation: ClassVar[str] = "Raft §5.2, §5.4.1"
    candidate: int
    term: int
    pre_vote: bool
    verdict: Verdict[Any]

    def sentence(self, me: str, name: Name = member_name) -> str:
        request = "PreVote" if self.pre_vote else "RequestVote"
        return f"{me} rejects {name(self.candidate)}'s {request}: {self.verdict.because()}."


@fast_dataclass(slots=True)
class VoteCounted(TraceEvent):
    """A candidate received a voter's response."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:count_vote"
    work: ClassVar[Work] = ("votes.setdefault", "tally_votes")
    citation: ClassVar[str] = "Raft §5.2"
    voter: int
    granted: bool
    votes: int
    needed: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        voter = name(self.voter)
        if not self.granted:
            response = f"a rejection from {voter}"
        elif voter == me:
            response = "its own vote"
        else:
            response = f"{voter}'s vote"
        return f"{me} counts {response}: {count(self.votes, 'vote')} so far, {self.needed} needed."


@fast_dataclass(slots=True)
class BecameLeader(TraceEvent):
    """A candidate won the election."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:become_leader"
    work: ClassVar[Work] = ("become_leader", "tally_votes")
    citation: ClassVar[str] = "Raft §5.2; Figure 2, rules for candidates"
    term: int
    voters: tuple[int, ...]
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        voters = join_member_names(self.voters, name)
        votes = "its own vote" if voters == me else f"votes from {voters}"
        return f"{me} becomes the leader of term {self.term} with {votes}."


@fast_dataclass(slots=True)
class ElectionLost(TraceEvent):
    """A candidate received too many rejections to win."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:count_vote"
    work: ClassVar[Work] = ("become_follower", "tally_votes")
    citation: ClassVar[str] = "etcd/raft stepCandidate"
    term: int
    pre_vote: bool

    def sentence(self, me: str, name: Name = member_name) -> str:
        phase = "pre-vote" if self.pre_vote else "election"
        return f"{me} loses the {phase} for term {self.term}: too many members rejected it."


@fast_dataclass(slots=True)
class TermRaised(TraceEvent):
    """A member saw a higher term than its own."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:become_follower"
    work: ClassVar[Work] = ("become_follower",)
    citation: ClassVar[str] = "Raft §5.1; Figure 2, rules for all servers"
    old: int
    new: int
    vote_cleared: bool

    def sentence(self, me: str, name: Name = member_name) -> str:
        cleared = ", and clears its vote" if self.vote_cleared else ""
        return f"{me} sees a higher term: it moves from term {self.old} to {self.new}{cleared}."


@fast_dataclass(slots=True)
class CandidateGaveUp(TraceEvent):
    """A candidate reverted to follower."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:become_follower"
    work: ClassVar[Work] = ("become_follower",)
    citation: ClassVar[str] = "Raft §5.2"
    term: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} gives up its candidacy and becomes a follower in term {self.term}."


@fast_dataclass(slots=True)
class LeaderSteppedDown(TraceEvent):
    """A leader stepped down and became a follower."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:become_follower"
    work: ClassVar[Work] = ("become_follower",)
    citation: ClassVar[str] = "Raft §5.1"
    old_term: int
    term: int
    reason: str
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} steps down as leader of term {self.old_term}: {self.reason}."


@fast_dataclass(slots=True)
class LeaderLearned(TraceEvent):
    """A member learned who the leader of its term is."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:follow"
    work: ClassVar[Work] = ("role.leader", "become_follower")
    citation: ClassVar[str] = "Raft §5.2"
    leader: int
    term: int
    landmark: ClassVar[bool] = True

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} follows {name(self.leader)}, the leader of term {self.term}."


@fast_dataclass(slots=True)
class LeaderForgot(TraceEvent):
    """A follower was instructed to forget its leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.transfer:forget_leader"
    citation: ClassVar[str] = "etcd/raft ForgetLeader"
    leader: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} forgets its leader, {name(self.leader)}, and may now vote for a candidate."


@fast_dataclass(slots=True)
class CandidateIgnored(TraceEvent):
    """A vote request was ignored, because it would only disrupt an active leader."""

    source: ClassVar[str] = "learnetcd.etcd.raft.raft:Raft.step"
    work: ClassVar[Work] = ("ignores_candidate",)
    citation: ClassVar[str] = "Raft §6; Thesis §4.2.3"
    candidate: int
    leader: int
    heard_ticks_ago: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        ticks = count(self.heard_ticks_ago, "tick") if self.heard_ticks_ago else "less than a tick"
        why = f"it heard from its leader, {name(self.leader)}, {ticks} ago"
        if name(self.leader) == me:
            why = "it is the leader itself"
        return f"{me} ignores {name(self.candidate)}'s vote request: {why}."


@fast_dataclass(slots=True)
class OldTermIgnored(TraceEvent):
    """A message from an earlier term was ignored or rejected."""

    source: ClassVar[str] = "learnetcd.etcd.raft.raft:Raft.handle_stale_term"
    work: ClassVar[Work] = ("handle_stale_term",)
    citation: ClassVar[str] = "Raft §5.1"
    sender: int
    what: str
    """The kind of message."""
    old: int
    """The message's term."""
    term: int
    answered: bool
    """Whether the sender was told of the current term."""

    def sentence(self, me: str, name: Name = member_name) -> str:
        verb = "rejects" if self.answered else "ignores"
        return (
            f"{me} {verb} {name(self.sender)}'s {self.what} from term {self.old}: "
            f"{me} is already in term {self.term}."
        )


@fast_dataclass(slots=True)
class QuorumChecked(TraceEvent):
    """A leader counted the members that responded during the last election timeout."""

    source: ClassVar[str] = "learnetcd.etcd.raft.election:check_quorum"
    work: ClassVar[Work] = ("tally_votes",)
    citation: ClassVar[str] = "Thesis §6.2"
    heard: tuple[int, ...]
    needed: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        names = join_member_names(self.heard, name)
        active = f"{count(len(self.heard), 'active member')} ({names})"
        return f"{me} checks its quorum: it has {active} and needs {self.needed}."


@fast_dataclass(slots=True)
class TransferStarted(TraceEvent):
    """A leader started a leadership transfer."""

    source: ClassVar[str] = "learnetcd.etcd.raft.transfer:transfer_to"
    work: ClassVar[Work] = ("transfer_target", "send_append")
    citation: ClassVar[str] = "Thesis §3.10"
    target: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        target = name(self.target)
        return f"{me} starts transferring leadership to {target} and stops accepting proposals."


@fast_dataclass(slots=True)
class TransferEnded(TraceEvent):
    """A leadership transfer was aborted."""

    source: ClassVar[str] = "learnetcd.etcd.raft.transfer:abort_transfer"
    citation: ClassVar[str] = "Thesis §3.10"
    target: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        return f"{me} aborts the leadership transfer to {name(self.target)}."


@fast_dataclass(slots=True)
class TimeoutNowSent(TraceEvent):
    """The target of a leadership transfer is up to date, so the leader sent it TimeoutNow."""

    source: ClassVar[str] = "learnetcd.etcd.raft.transfer:send_timeout_now"
    work: ClassVar[Work] = ("send_timeout_now",)
    citation: ClassVar[str] = "Thesis §3.10"
    target: int

    def sentence(self, me: str, name: Name = member_name) -> str:
        target = name(self.target)
        return f"{me} sends TimeoutNow to {target}: {target} has caught up and can take over."

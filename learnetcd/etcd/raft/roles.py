"""The three roles: follower, candidate and leader. Each holds the state that only it needs.

        starts up                     times out                 votes of a quorum
    ------------------> Follower ------------------> Candidate ------------------> Leader
                           ^      <------------------           |
                           |  another leader, or a higher term  |
                           +------------------------------------+
                                      a higher term

Code cannot read a field that is meaningless in the current role: only a `Candidate` has votes, and
only a `Leader` has progress. With pre-vote enabled, a candidate first checks whether it could win
(`pre_vote`) without incrementing its term.

`TRANSITIONS` lists the legal role changes and their causes. A member changes roles only through
`election.enter_role`, which checks that table. The state diagram
(`learnetcd/views/figures/role_diagram.py`) is generated from the same table.

Source: Raft §5.1, Figures 2 and 4.
"""

from dataclasses import field
from typing import ClassVar

from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.progress import Progress
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(slots=True)
class Follower:
    """Responds to leaders and candidates. Every member starts as a follower."""

    name: ClassVar[str] = "follower"
    leader: int = NO_MEMBER
    """The leader of the current term, if known."""
    must_take_over: bool = False
    """Whether it has received TimeoutNow, but has yet to apply a membership change."""
    timeout_now_at: int = 0
    """The tick at which that TimeoutNow arrived."""

    def fork(self) -> Follower:
        """Return an independent copy."""
        return Follower(self.leader, self.must_take_over, self.timeout_now_at)


@fast_dataclass(slots=True)
class Candidate:
    """Collects votes."""

    pre_vote: bool = False
    """Whether this is the pre-vote phase, in which the term is not yet incremented."""
    votes: dict[int, bool] = field(default_factory=dict)
    """Whether each voter granted its vote. Only a voter's first response counts."""

    @property
    def name(self) -> str:
        """The name of the role, which depends on the phase."""
        return "pre-candidate" if self.pre_vote else "candidate"

    def fork(self) -> Candidate:
        """Return an independent copy."""
        return Candidate(self.pre_vote, self.votes.copy())


@fast_dataclass(frozen=True, slots=True)
class PendingRead:
    """A read that is waiting for a quorum to confirm the leader's leadership."""

    read_round: int
    asker: int
    context: int
    read_index: int


@fast_dataclass(slots=True)
class Leader:
    """Replicates its log to the others. Each term has at most one leader."""

    name: ClassVar[str] = "leader"
    progress: dict[int, Progress]
    """The replication state of every member, including the leader itself."""
    pending_change_index: int
    """The log may contain an unapplied membership change at or before this index."""
    elected_by: tuple[int, ...] = ()
    """The members that voted for it."""
    uncommitted_bytes: int = 0
    """The size of this term's unapplied payloads, which is limited by a quota."""
    transfer_target: int = NO_MEMBER
    """The target of a leadership transfer. Proposals are rejected during a transfer."""
    read_round: int = 0
    """The number of leadership confirmation rounds started in this term."""
    confirmed_rounds: dict[int, int] = field(default_factory=dict)
    """The highest round that each member has acknowledged."""
    pending_reads: list[PendingRead] = field(default_factory=list)
    """Reads awaiting confirmation, ordered by round."""
    early_reads: list[tuple[int, int]] = field(default_factory=list)
    """(requester, context) of reads that arrived before an entry of this term was committed."""

    def fork(self) -> Leader:
        """Return an independent copy."""
        return Leader(
            {member: progress.fork() for member, progress in self.progress.items()},
            self.pending_change_index,
            self.elected_by,
            self.uncommitted_bytes,
            self.transfer_target,
            self.read_round,
            self.confirmed_rounds.copy(),
            self.pending_reads.copy(),
            self.early_reads.copy(),
        )


Role = Follower | Candidate | Leader

FIRST_ROLE = Follower.name

TIMES_OUT = "its election timer expires"
TIMES_OUT_AGAIN = "its election timer expires again without a winner"

TRANSITIONS = {
    ("follower", "follower"): "it sees a higher term",
    ("follower", "candidate"): TIMES_OUT,
    ("follower", "pre-candidate"): f"{TIMES_OUT} (with pre-vote)",
    ("pre-candidate", "pre-candidate"): TIMES_OUT_AGAIN,
    ("pre-candidate", "candidate"): "it wins the pre-vote",
    ("pre-candidate", "follower"): "it loses the pre-vote, or discovers a leader or a higher term",
    ("candidate", "candidate"): TIMES_OUT_AGAIN,
    ("candidate", "pre-candidate"): f"{TIMES_OUT_AGAIN} (with pre-vote)",
    ("candidate", "leader"): "a quorum votes for it",
    ("candidate", "follower"): "a quorum rejects it, or it discovers a leader or a higher term",
    ("leader", "follower"): "it sees a higher term, loses its quorum, or is no longer a voter",
}
"""The legal role changes, with their causes (Raft Figure 4; Thesis §9.6)."""

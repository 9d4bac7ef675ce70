"""Election invariants: terms, votes, and at most one leader per term.

    term 4     S1 S2 S3  vote for S2         S2 leads term 4
    term 5     S3        votes for S3        term 5 has no leader
    term 6     S1 S3     vote for S3         S3 leads term 6

Each election has its own term. The safety argument has three steps, each of which is a separate
invariant, and they fail in this order. A member votes once per term and never changes that vote
(L5, G7). A member never returns to an earlier term (G2). Two leaders in one term would therefore
need two disjoint majorities, which is impossible (G1).

Source: Raft §5.1, §5.2, Figure 3.

Left out: that a leader is eventually elected. That is a liveness property, not an invariant; see
the package docstring.
"""

from learnetcd.etcd.member.inputs import MessageReceived
from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.messages import RequestVote
from learnetcd.etcd.raft.roles import Candidate, Leader
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.invariants.disk import vote_text
from learnetcd.stepping.simulator.invariants.invariant import Finding, Invariant
from learnetcd.stepping.simulator.invariants.step import COMMIT, ROLE, STARTED, TERM, VOTED, Step

_EARLIER_TERMS = 64
"""How many terms before the first known leader's are checked. Delayed votes may still win one."""


class ElectionSafety(Invariant):
    """Ghost state: the leader of each term."""

    id = "G1"
    name = "election safety"
    sentence = "At most one leader is elected in each term."
    citation = "Raft §5.2, Figure 3: Election Safety"
    triggers = ROLE

    def __init__(self) -> None:
        super().__init__()
        self.leaders: Chunks[int] = Chunks()
        """The leader of each term, or 0."""

    def check(self, step: Step) -> Finding | str:
        """Check a member that has just been elected."""
        if not step.was_elected:
            return ""
        self.checked += 1
        leaders = self.leaders
        term = step.after.term
        if not len(leaders):
            self.leaders = leaders = Chunks(start=max(0, term - _EARLIER_TERMS))
        while leaders.end <= term:
            leaders.append(NO_MEMBER)
        if term < leaders.start:
            return ""
        first = leaders[term]
        leaders[term] = step.id
        if first == step.id and step.raft.config.durable_campaigns:
            return Finding(
                f"it was elected in term {term} for the second time",
                f"{member_name(step.id)} won term {term} twice",
            )
        if first in (NO_MEMBER, step.id):
            return ""
        return Finding(
            f"{member_name(first)} and {member_name(step.id)} were both elected in term {term}",
            f"Two leaders were elected in term {term}",
        )


class MonotonicTerms(Invariant):
    """Ghost state (shared): the contents of each disk before a crash."""

    id = "G2"
    name = "monotonic terms"
    sentence = "A member's term never decreases, and its commit index decreases only on a restart."
    citation = "Raft §5.1; Figure 2, volatile state"
    triggers = TERM | COMMIT | STARTED

    def check(self, step: Step) -> Finding | str:
        """Compare with the state before the step, or with the disk after a restart."""
        self.checked += 1
        before, after = step.before, step.after
        if step.aspects & STARTED:
            # A term that was only in memory may be lost, because nothing was promised in it.
            disk = step.disk_before
            if disk is not None and after.term < disk.term:
                return Finding(
                    f"it restarted in term {after.term}, but its disk had term {disk.term}",
                    f"{member_name(step.id)}'s term went backward",
                )
            last_term = step.log.last_term
            if after.term < last_term and step.raft.config.durable_campaigns:
                return f"it restarted in term {after.term} with an entry of term {last_term}"
        elif after.term < before.term:
            return Finding(
                f"its term fell from {before.term} to {after.term}",
                f"{member_name(step.id)}'s term went backward",
            )
        elif after.commit_index < before.commit_index:
            return f"its commit index fell from {before.commit_index} to {after.commit_index}"
        return ""


class OneVotePerTerm(Invariant):
    """Ghost state: the last vote that each member sent, including crashed members."""

    id = "G7"
    name = "one vote a term"
    sentence = "A member votes for at most one candidate per term, even across restarts."
    citation = "Raft §5.2; Figure 2, votedFor"
    triggers = VOTED | ROLE

    def __init__(self) -> None:
        super().__init__()
        self.votes: dict[int, tuple[int, int]] = {}
        """Each member's (term, candidate). Older terms don't matter, as terms never fall (G2)."""

    def check(self, step: Step) -> Finding | str:
        """Check the votes sent in this step, and a candidate's vote for itself."""
        for vote in step.votes:
            if violation := self._check_vote(step.id, vote.term, vote.receiver):
                return violation
        if counts_own_vote(step):
            return self._check_vote(step.id, step.after.term, step.id)
        return ""

    def _check_vote(self, member: int, term: int, candidate: int) -> Finding | str:
        self.checked += 1
        last_term, last_candidate = self.votes.get(member, (0, NO_MEMBER))
        if term == last_term and candidate != last_candidate:
            names = f"both {member_name(last_candidate)} and {member_name(candidate)}"
            return Finding(
                f"it voted for {names} in term {term}",
                f"{member_name(member)} voted twice in term {term}",
            )
        if term > last_term:
            self.votes[member] = (term, candidate)
        return ""


def counts_own_vote(step: Step) -> bool:
    """Whether a candidate has counted its own vote. Before it is durable, it may still be lost."""
    role = step.raft.role
    if isinstance(role, Candidate):
        return not role.pre_vote and role.votes.get(step.id, False)
    return isinstance(role, Leader) and step.was_elected and step.id in role.elected_by


class VoteStability(Invariant):
    """Ghost state (shared): the contents of each disk before a crash."""

    id = "L5"
    name = "steady vote"
    sentence = (
        "A member's vote does not change until the term ends, and it goes to the member itself or "
        "to a candidate that requested it in that term."
    )
    citation = "Raft §5.2; Figure 2, RequestVote step 2"
    triggers = TERM | STARTED

    def check(self, step: Step) -> Finding | str:
        """Compare with the state before the step, or with the disk after a restart."""
        self.checked += 1
        after = step.after
        if step.aspects & STARTED:
            disk = step.disk_before
            if disk is None or disk.term != after.term or disk.vote in (NO_MEMBER, after.vote):
                return ""
            return Finding(
                f"its disk had {vote_text(disk.vote)} in term {disk.term}, but it restarted with "
                f"{vote_text(after.vote)}",
                _describe_new_vote(step),
            )
        before = step.before
        if before.term == after.term and before.vote not in (NO_MEMBER, after.vote):
            return Finding(
                f"its vote in term {after.term} was for {member_name(before.vote)}, but it now has "
                f"{vote_text(after.vote)}",
                _describe_new_vote(step),
            )
        is_unchanged = before.term == after.term and before.vote == after.vote
        if after.vote in (NO_MEMBER, step.id) or is_unchanged:
            return ""
        if received_vote_request(step):
            return ""
        return f"it cast {vote_text(after.vote)} in term {after.term} without a request for it"


def _describe_new_vote(step: Step) -> str:
    verb = "forgot" if step.after.vote == NO_MEMBER else "changed"
    return f"{member_name(step.id)} {verb} its vote"


def received_vote_request(step: Step) -> bool:
    """Whether this step delivered the RequestVote for the member's vote. Pre-votes don't count."""
    if not isinstance(step.input, MessageReceived):
        return False
    message = step.input.message
    is_request = isinstance(message, RequestVote)
    return is_request and message.sender == step.after.vote and message.term == step.after.term

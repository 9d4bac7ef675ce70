"""Raft's safety rules. Each is a tuple of named clauses that a lesson can disable.

    rule            checked when                                 failure without it
    GRANT_VOTE      a candidate requests a vote                  two leaders, lost entries
    REMEMBER_VOTE   a member restarts from its disk              two leaders in one term
    ACCEPT_APPEND   entries arrive from the leader               logs diverge below a shared entry
    TRUNCATE        a received entry overlaps the local log      acknowledged entries are lost
    PROMISE         a vote or acknowledgment is to be sent       a crash breaks the promise
    COUNT_SELF      a leader counts its own copy                 acknowledged writes are lost
    COMMIT          a leader advances its commit index           Figure 8 of the paper

The core makes each decision by calling `rule.allows(facts)`. The trace, *why* and *why not* explain
the decision by evaluating the same clauses. A lesson disables a clause by the name of its broken
rule (`broken_rules`), and the reader watches a run violate an invariant. A member that serves real
clients rejects broken rules. The rules for reads, membership changes, expiry and WAL records are in
`feature_rules`.

Read next: `etcd.member.apply`.
"""

from __future__ import annotations

from dataclasses import fields, replace

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.feature_rules import (
    LET_EXPIRE,
    READ_RECORD,
    SERVE_READ,
    START_CHANGE,
    ChangeFacts,
    ExpiryFacts,
    ReadFacts,
    RecordFacts,
)
from learnetcd.etcd.tracing import Clause, Rule, join_member_names, member_name
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class VoteFacts:
    """The inputs to a voting decision."""

    candidate: int
    term: int
    """The term in which the candidate is requesting a vote."""
    pre_vote: bool
    current_term: int
    vote: int
    leader: int
    last_index: int
    last_term: int
    candidate_last_index: int
    candidate_last_term: int


def _can_vote(facts: VoteFacts) -> bool:
    # Raft §5.2: any two majorities share a member. If it voted twice, a term could have two
    # leaders. Repeating a vote is harmless, and a pre-vote for a later term is not binding.
    if facts.vote == facts.candidate or (facts.pre_vote and facts.term > facts.current_term):
        return True
    return facts.vote == NO_MEMBER and facts.leader == NO_MEMBER


def _explain_can_vote(facts: VoteFacts) -> str:
    if facts.pre_vote and facts.term > facts.current_term:
        return "a pre-vote is not binding"
    if facts.vote == facts.candidate:
        return f"it already voted for {member_name(facts.candidate)} in term {facts.term}"
    return "it has not voted in this term"


def _explain_cannot_vote(facts: VoteFacts) -> str:
    if facts.vote != NO_MEMBER:
        return f"it already voted for {member_name(facts.vote)} in term {facts.current_term}"
    return f"it follows {member_name(facts.leader)}, the leader of term {facts.current_term}"


def _candidate_is_up_to_date(facts: VoteFacts) -> bool:
    # Raft §5.4.1: every majority has a member with each committed entry. If that member voted for
    # a log that is behind, the winner could overwrite the entry. Terms are compared first, because
    # a deposed leader's log can be long and still lack what was committed later.
    theirs = (facts.candidate_last_term, facts.candidate_last_index)
    return theirs >= (facts.last_term, facts.last_index)


def _compare(facts: VoteFacts) -> str:
    index, own_index = facts.candidate_last_index, facts.last_index
    if not index and not own_index:
        return "both logs are empty"
    theirs = f"entry {index} of term {facts.candidate_last_term}" if index else "empty"
    own = f"entry {own_index} of term {facts.last_term}" if own_index else "empty"
    state = "up to date" if _candidate_is_up_to_date(facts) else "behind"
    return f"{member_name(facts.candidate)}'s log is {state} ({theirs} vs. {own})"


GRANT_VOTE: Rule[VoteFacts] = Rule(
    name="grant a vote",
    source="learnetcd.etcd.raft.election:handle_vote_request",
    citation="Raft §5.2, §5.4.1; Figure 2, RequestVote",
    clauses=(
        Clause("one vote per term", _can_vote, _explain_can_vote, _explain_cannot_vote),
        Clause("candidate's log is up to date", _candidate_is_up_to_date, _compare, _compare),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class MemoryFacts:
    """The inputs for deciding whether a restarted member is free to vote in its current term."""

    term: int
    vote_on_disk: int


REMEMBER_VOTE: Rule[MemoryFacts] = Rule(
    name="restart without a vote",
    source="learnetcd.etcd.raft.raft:Raft.__init__",
    citation="Raft Figure 2: votedFor is persistent",
    clauses=(
        Clause(
            "no vote is on disk",
            lambda facts: facts.vote_on_disk == NO_MEMBER,
            lambda facts: f"its disk has no vote for term {facts.term}",
            lambda facts: (
                f"its disk has a vote for {member_name(facts.vote_on_disk)} in term {facts.term}"
            ),
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class AppendFacts:
    """The inputs to a follower's AppendEntries consistency check."""

    previous_index: int
    previous_term: int
    last_index: int
    """The follower's last index."""
    term_there: int | None
    """The follower's term at previous_index, or None if it has no entry there."""


def _explain_previous_entry(facts: AppendFacts) -> str:
    if not facts.previous_index:
        return "the start of a log needs no previous entry"
    return f"its log reaches index {facts.previous_index}"


def _explain_previous_term(facts: AppendFacts) -> str:
    if not facts.term_there:
        return "there is no term to compare"
    return f"entry {facts.previous_index} has term {facts.previous_term} in both logs"


ACCEPT_APPEND: Rule[AppendFacts] = Rule(
    name="accept entries",
    source="learnetcd.etcd.raft.replication:append_entries",
    citation="Raft §5.3; Figure 2, AppendEntries step 2",
    clauses=(
        Clause(
            "previous entry exists",
            lambda facts: facts.previous_index <= facts.last_index,
            _explain_previous_entry,
            lambda facts: f"it does not have entry {facts.previous_index}",
        ),
        Clause(
            "previous entry has the same term",
            lambda facts: facts.term_there is None or facts.term_there == facts.previous_term,
            _explain_previous_term,
            lambda facts: (
                f"its entry {facts.previous_index} has term {facts.term_there}, "
                f"not {facts.previous_term}"
            ),
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class TruncateFacts:
    """The inputs for deciding whether a follower truncates its log."""

    index: int
    own_term: int
    arriving_term: int


TRUNCATE: Rule[TruncateFacts] = Rule(
    name="remove entries from its own log",
    source="learnetcd.etcd.raft.replication:find_first_new_entry",
    citation="Raft §5.3; Figure 2, AppendEntries step 3",
    clauses=(
        Clause(
            "terms differ",
            lambda facts: facts.own_term != facts.arriving_term,
            lambda facts: (
                f"its entry {facts.index} has term {facts.own_term}, "
                f"but the leader's has term {facts.arriving_term}"
            ),
            lambda facts: f"entry {facts.index} is the same in both logs",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class PromiseFacts:
    """The inputs for deciding whether a vote or an acknowledgment may be sent."""

    batch: int
    """The batch of writes that the promise depends on."""
    saved_batch: int
    """The last durable batch."""


PROMISE: Rule[PromiseFacts] = Rule(
    name="send a vote or an acknowledgment",
    source="learnetcd.etcd.raft.send_after_sync:release_promises",
    citation="Raft Figure 2: updated on stable storage before responding to RPCs",
    clauses=(
        Clause(
            "promised state is durable",
            lambda facts: facts.batch <= facts.saved_batch,
            lambda facts: f"batch {facts.batch} of its writes is durable",
            lambda facts: f"batch {facts.batch} of its writes is waiting for an fsync",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class CountSelfFacts:
    """The inputs for deciding whether a leader may count its own copy of an entry."""

    index: int
    durable_index: int


COUNT_SELF: Rule[CountSelfFacts] = Rule(
    name="count the leader's own copy",
    source="learnetcd.etcd.raft.replication:append_as_leader",
    citation="Thesis §10.2.1",
    clauses=(
        Clause(
            "leader's copy is durable",
            lambda facts: facts.index <= facts.durable_index,
            lambda facts: f"entry {facts.index} is on the leader's disk",
            lambda facts: f"entry {facts.index} is not on the leader's disk yet",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class CommitFacts:
    """The inputs for deciding whether a leader may commit an entry."""

    index: int
    entry_term: int
    current_term: int
    copies: tuple[int, ...]
    """The members that have stored it durably, as far as the leader knows."""
    needed: int
    """The size of a quorum (of the larger half, in a joint configuration)."""
    quorum_index: int
    """The highest index that a quorum has stored durably."""


def _describe_replicas(facts: CommitFacts) -> str:
    holders = join_member_names(facts.copies) or "no member"
    return f"{holders} {'have' if facts.copies[1:] else 'has'} it"


def _explain_no_quorum(facts: CommitFacts) -> str:
    if len(facts.copies) >= facts.needed:
        return (
            f"{_describe_replicas(facts)}, but joint consensus needs a majority of both "
            "configurations"
        )
    return f"so far, {_describe_replicas(facts)} on disk ({facts.needed} needed)"


COMMIT: Rule[CommitFacts] = Rule(
    name="commit an entry",
    source="learnetcd.etcd.raft.replication:advance_commit",
    citation="Raft §5.3, §5.4.2; Figure 2, rules for leaders",
    clauses=(
        Clause(
            "a quorum has stored it",
            lambda facts: facts.index <= facts.quorum_index,
            lambda facts: f"{_describe_replicas(facts)} ({facts.needed} needed)",
            _explain_no_quorum,
        ),
        Clause(
            "entry is from the current term",
            lambda facts: facts.entry_term == facts.current_term,
            lambda facts: "it is from the current term",
            lambda facts: f"it is from term {facts.entry_term}, not term {facts.current_term}",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class Rules:
    """The rules that a member follows. Use `without` to disable one."""

    grant_vote: Rule[VoteFacts] = GRANT_VOTE
    remember_vote: Rule[MemoryFacts] = REMEMBER_VOTE
    accept_append: Rule[AppendFacts] = ACCEPT_APPEND
    truncate: Rule[TruncateFacts] = TRUNCATE
    promise: Rule[PromiseFacts] = PROMISE
    count_self: Rule[CountSelfFacts] = COUNT_SELF
    commit: Rule[CommitFacts] = COMMIT
    start_change: Rule[ChangeFacts] = START_CHANGE
    serve_read: Rule[ReadFacts] = SERVE_READ
    let_expire: Rule[ExpiryFacts] = LET_EXPIRE
    read_record: Rule[RecordFacts] = READ_RECORD

    def without(self, twin: str) -> Rules:
        """Disable one clause. `twin` is the name of its broken rule."""
        broken = BROKEN_RULES[twin]
        rule = getattr(self, broken.rule)
        return replace(self, **{broken.rule: rule.without(broken.clause)})

    def with_restored(self, twin: str) -> Rules:
        """Enable the clause again, along with all other clauses of its rule."""
        rule = BROKEN_RULES[twin].rule
        return replace(self, **{rule: getattr(DEFAULT_RULES, rule)})

    @property
    def broken(self) -> tuple[str, ...]:
        """The names of the broken rules that are in effect, sorted."""
        return tuple(sorted(t.name for t in BROKEN_RULES.values() if t.is_active(self)))


DEFAULT_RULES = Rules()
"""All rules enabled."""

assert all(t.rule in {field.name for field in fields(Rules)} for t in BROKEN_RULES.values())

"""Raft's safety rules: which of the `conditions` each decision requires, and under what names.

    rule            checked when                                 failure without it
    GRANT_VOTE      a candidate requests a vote                  two leaders, lost entries
    ACCEPT_APPEND   entries arrive from the leader               logs diverge below a shared entry
    TRUNCATE        a received entry overlaps the local log      acknowledged entries are lost
    COMMIT          a leader advances its commit index           Figure 8 of the paper

The core decides with these four, and the TUI explains a decision with the same clauses. Only
COMMIT's first clause never decides, because the leader considers only an index that a quorum has.
It is there to explain why another entry is not committed yet.

The other three only explain what the core always does, by the order in which it does things.
Disabling one of them turns on a branch in `planted_bugs`.

    REMEMBER_VOTE   a member restarts with its vote              two leaders in one term
    PROMISE         a vote or acknowledgment follows the fsync   a crash breaks the promise
    COUNT_SELF      a leader counts its copy after the fsync     acknowledged writes are lost

A lesson disables a clause by the name of its broken rule (`broken_rules`), and the reader watches a
run violate an invariant. A member that serves real clients rejects broken rules. The rules for
reads, membership changes, expiry and storage are in `feature_rules`.
"""

from dataclasses import fields, replace

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.conditions import (
    can_vote,
    from_current_term,
    has_previous_entry,
    previous_term_matches,
    terms_conflict,
    up_to_date,
)
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.feature_rules import (
    COMMIT_BACKEND,
    LET_EXPIRE,
    READ_RECORD,
    SERVE_READ,
    START_CHANGE,
)
from learnetcd.etcd.raft.verdicts import sentences
from learnetcd.etcd.raft.verdicts.facts import (
    AppendFacts,
    BackendFacts,
    ChangeFacts,
    CommitFacts,
    CountSelfFacts,
    ExpiryFacts,
    MemoryFacts,
    PromiseFacts,
    ReadFacts,
    RecordFacts,
    TruncateFacts,
    VoteFacts,
)
from learnetcd.etcd.tracing import Clause, Rule
from learnetcd.util.fast_dataclass import fast_dataclass

# -- rules that decide -------------------------------------------------------------------------

GRANT_VOTE: Rule[VoteFacts] = Rule(
    name="grant a vote",
    source="learnetcd.etcd.raft.election:handle_vote_request",
    citation="Raft §5.2, §5.4.1; Figure 2, RequestVote",
    clauses=(
        Clause("one vote per term", can_vote, *sentences.CAN_VOTE),
        Clause("candidate's log is up to date", up_to_date, *sentences.UP_TO_DATE),
    ),
)

ACCEPT_APPEND: Rule[AppendFacts] = Rule(
    name="accept entries",
    source="learnetcd.etcd.raft.replication:append_entries",
    citation="Raft §5.3; Figure 2, AppendEntries step 2",
    clauses=(
        Clause("previous entry exists", has_previous_entry, *sentences.HAS_PREVIOUS_ENTRY),
        Clause(
            "previous entry has the same term",
            previous_term_matches,
            *sentences.PREVIOUS_TERM_MATCHES,
        ),
    ),
)

TRUNCATE: Rule[TruncateFacts] = Rule(
    name="remove entries from its own log",
    source="learnetcd.etcd.raft.replication:truncate_on_conflict",
    citation="Raft §5.3; Figure 2, AppendEntries step 3",
    clauses=(Clause("terms differ", terms_conflict, *sentences.TERMS_CONFLICT),),
)


def on_quorum(facts: CommitFacts) -> bool:
    """Whether a quorum has stored the entry. `replication.quorum_index` does the counting."""
    return facts.index <= facts.quorum_index


COMMIT: Rule[CommitFacts] = Rule(
    name="commit an entry",
    source="learnetcd.etcd.raft.replication:advance_commit",
    citation="Raft §5.3, §5.4.2; Figure 2, rules for leaders",
    clauses=(
        Clause("a quorum has stored it", on_quorum, *sentences.ON_QUORUM),
        Clause("entry is from the current term", from_current_term, *sentences.FROM_CURRENT_TERM),
    ),
)


# -- rules that only explain -------------------------------------------------------------------


def no_vote_on_disk(facts: MemoryFacts) -> bool:
    """Whether a restarted member has yet to vote in its current term."""
    return facts.vote_on_disk == NO_MEMBER


def batch_is_durable(facts: PromiseFacts) -> bool:
    """Whether the writes on which a promise depends have been synced."""
    return facts.batch <= facts.saved_batch


def own_copy_is_durable(facts: CountSelfFacts) -> bool:
    """Whether the leader's own copy of an entry has been synced."""
    return facts.index <= facts.durable_index


REMEMBER_VOTE: Rule[MemoryFacts] = Rule(
    name="restart without a vote",
    source="learnetcd.etcd.raft.raft:Raft.__init__",
    citation="Raft Figure 2: votedFor is persistent",
    clauses=(Clause("no vote is on disk", no_vote_on_disk, *sentences.NO_VOTE_ON_DISK),),
)

PROMISE: Rule[PromiseFacts] = Rule(
    name="send a vote or an acknowledgment",
    source="learnetcd.etcd.raft.send_after_sync:release_promises",
    citation="Raft Figure 2: updated on stable storage before responding to RPCs",
    clauses=(Clause("promised state is durable", batch_is_durable, *sentences.BATCH_IS_DURABLE),),
)

COUNT_SELF: Rule[CountSelfFacts] = Rule(
    name="count the leader's own copy",
    source="learnetcd.etcd.raft.replication:append_as_leader",
    citation="Thesis §10.2.1",
    clauses=(
        Clause("leader's copy is durable", own_copy_is_durable, *sentences.OWN_COPY_IS_DURABLE),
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
    commit_backend: Rule[BackendFacts] = COMMIT_BACKEND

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

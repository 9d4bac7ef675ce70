"""The safety rules beyond elections and replication. They work like those in `rules`.

    START_CHANGE    a membership change is proposed              disjoint majorities
    SERVE_READ      a leader is asked for a read index           stale reads
    LET_EXPIRE      a key's TTL may have run out                 stores diverge
    READ_RECORD     a WAL record is read at startup              torn writes go undetected

The last two are not part of Raft; `learnetcd.etcd.member` and `learnetcd.etcd.storage` use them.
"""

from __future__ import annotations

from learnetcd.etcd.tracing import Clause, Rule
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class ChangeFacts:
    """The inputs for deciding whether a leader may append a membership change."""

    pending_index: int
    """The last entry that may be a membership change. The leader must have applied it."""
    applied_index: int
    joint: bool
    leaves_joint: bool


START_CHANGE: Rule[ChangeFacts] = Rule(
    name="start a membership change",
    source="learnetcd.etcd.raft.membership:check_change",
    citation="Thesis §4.1, §4.3",
    clauses=(
        Clause(
            "one change at a time",
            lambda facts: facts.pending_index <= facts.applied_index,
            lambda facts: f"all entries up to {facts.pending_index} are applied",
            lambda facts: (
                f"entry {facts.pending_index} may be another change and is not applied yet"
            ),
        ),
        Clause(
            "no change during joint consensus",
            lambda facts: not facts.joint or facts.leaves_joint,
            lambda facts: (
                "the change ends joint consensus"
                if facts.joint
                else "no joint consensus is in progress"
            ),
            lambda facts: "the cluster must leave joint consensus first",
        ),
        Clause(
            "only joint consensus can be left",
            lambda facts: facts.joint or not facts.leaves_joint,
            lambda facts: "there is something to change",
            lambda facts: "there is no joint configuration to leave",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class ReadFacts:
    """The inputs for deciding whether a leader may return a read index."""

    current_term: int
    commit_term: int
    """The term of the last entry that the leader knows to be committed."""
    confirmed: bool
    """Whether a quorum acknowledged a heartbeat that was sent after the read request arrived."""
    lease: bool = False
    """Whether the leader relied on its lease instead: a quorum responded within an election
    timeout."""
    answered: tuple[int, ...] = ()
    """The members that have acknowledged that heartbeat."""
    voters: tuple[int, ...] = ()


SERVE_READ: Rule[ReadFacts] = Rule(
    name="return a read index",
    source="learnetcd.etcd.raft.reads:release_reads",
    citation="Raft §8; Thesis §6.4",
    clauses=(
        Clause(
            "an entry from the current term is committed",
            lambda facts: facts.commit_term == facts.current_term,
            lambda facts: f"it has committed in term {facts.current_term}",
            lambda facts: f"it has not committed an entry in term {facts.current_term} yet",
        ),
        Clause(
            "a quorum confirmed its leadership",
            lambda facts: facts.confirmed,
            lambda facts: (
                "its clock says that its lease is valid"
                if facts.lease
                else "a quorum confirmed its leadership"
            ),
            lambda facts: "a quorum has not confirmed that it is still the leader",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class ExpiryFacts:
    """The inputs for deciding whether a member may remove expired keys."""

    by_entry: bool
    """Whether the current time comes from a log entry rather than from the member's own clock."""


LET_EXPIRE: Rule[ExpiryFacts] = Rule(
    name="expire keys",
    source="learnetcd.etcd.member.expiry:apply",
    citation="etcd #2802",
    clauses=(
        Clause(
            "the time comes from the log",
            lambda facts: facts.by_entry,
            lambda facts: "a log entry gives every member the same time",
            lambda facts: "the time comes only from its own clock",
        ),
    ),
)


@fast_dataclass(frozen=True, slots=True)
class RecordFacts:
    """The inputs for deciding whether a member accepts a record from its WAL."""

    sum_is_right: bool
    """Whether the data matches the record's checksum."""


READ_RECORD: Rule[RecordFacts] = Rule(
    name="accept a WAL record",
    source="learnetcd.etcd.storage.scan:checksum_after",
    citation="etcd 3.4 wal/decoder.go: every record has a running checksum",
    clauses=(
        Clause(
            "checksum matches",
            lambda facts: facts.sum_is_right,
            lambda facts: "the data matches the record's checksum",
            lambda facts: "the data does not match the checksum: some sectors are missing",
        ),
    ),
)

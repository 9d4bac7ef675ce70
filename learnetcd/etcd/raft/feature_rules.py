"""The safety rules beyond elections and replication. They decide like the first four in `rules`.

    START_CHANGE    a membership change is proposed              disjoint majorities
    SERVE_READ      a leader is asked for a read index           stale reads
    LET_EXPIRE      a key's TTL may have run out                 stores diverge
    READ_RECORD     a WAL record is read at startup              torn writes go undetected
    COMMIT_BACKEND  the v3 store is saved with its index         entries are repeated or skipped

The last three are not part of Raft. The member, its storage and the simulated database use them.
"""

from learnetcd.etcd.raft.conditions import (
    has_committed_in_term,
    leadership_confirmed,
    may_leave_joint,
    no_change_pending,
    respects_joint,
)
from learnetcd.etcd.raft.verdicts import sentences
from learnetcd.etcd.raft.verdicts.facts import (
    BackendFacts,
    ChangeFacts,
    ExpiryFacts,
    ReadFacts,
    RecordFacts,
)
from learnetcd.etcd.tracing import Clause, Rule

START_CHANGE: Rule[ChangeFacts] = Rule(
    name="start a membership change",
    source="learnetcd.etcd.raft.membership:check_change",
    citation="Thesis §4.1, §4.3",
    clauses=(
        Clause("one change at a time", no_change_pending, *sentences.NO_CHANGE_PENDING),
        Clause("no change during joint consensus", respects_joint, *sentences.RESPECTS_JOINT),
        Clause("only joint consensus can be left", may_leave_joint, *sentences.MAY_LEAVE_JOINT),
    ),
)

SERVE_READ: Rule[ReadFacts] = Rule(
    name="return a read index",
    source="learnetcd.etcd.raft.reads:release_reads",
    citation="Raft §8; Thesis §6.4",
    clauses=(
        Clause(
            "an entry from the current term is committed",
            has_committed_in_term,
            *sentences.HAS_COMMITTED_IN_TERM,
        ),
        Clause(
            "a quorum confirmed its leadership",
            leadership_confirmed,
            *sentences.LEADERSHIP_CONFIRMED,
        ),
    ),
)


def time_is_from_log(facts: ExpiryFacts) -> bool:
    """Whether every member will expire the same keys, which their own clocks would not ensure."""
    return facts.by_entry


LET_EXPIRE: Rule[ExpiryFacts] = Rule(
    name="expire keys",
    source="learnetcd.etcd.member.expiry:apply",
    citation="etcd #2802",
    clauses=(Clause("the time comes from the log", time_is_from_log, *sentences.TIME_IS_FROM_LOG),),
)


def checksum_matches(facts: RecordFacts) -> bool:
    """Whether a record was written completely, which a crash may have prevented."""
    return facts.sum_is_right


READ_RECORD: Rule[RecordFacts] = Rule(
    name="accept a WAL record",
    source="learnetcd.etcd.storage.scan:checksum_after",
    citation="etcd 3.4 wal/decoder.go: every record has a running checksum",
    clauses=(Clause("checksum matches", checksum_matches, *sentences.CHECKSUM_MATCHES),),
)


def index_covers_data(facts: BackendFacts) -> bool:
    """Whether a restart will skip every entry that the database holds."""
    return facts.index >= facts.applied_index


def data_covers_index(facts: BackendFacts) -> bool:
    """Whether the database holds every entry that a restart will skip."""
    return facts.index <= facts.applied_index


COMMIT_BACKEND: Rule[BackendFacts] = Rule(
    name="save a consistent index",
    source="learnetcd.stepping.simulator.disks.backend_commits:commit",
    citation="etcd #13766",
    clauses=(
        Clause("the index covers the data", index_covers_data, *sentences.INDEX_COVERS_DATA),
        Clause("the data covers the index", data_covers_index, *sentences.DATA_COVERS_INDEX),
    ),
)

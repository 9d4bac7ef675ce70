"""The sentences with which Why explains a clause: one for when it holds, and one for when it fails.

Nothing here affects a decision, so a reader of Raft can skip this module.
"""

from collections.abc import Callable

from learnetcd.etcd.raft.entry import NO_MEMBER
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
from learnetcd.etcd.tracing import member_name
from learnetcd.view_model import clause_sentences as shared

type Sentences[Facts] = tuple[Callable[[Facts], str], Callable[[Facts], str]]


# -- votes -------------------------------------------------------------------------------------


def _explain_can_vote(facts: VoteFacts) -> str:
    if facts.pre_vote and facts.term > facts.current_term:
        return "a pre-vote is not binding"
    vote = member_name(facts.vote) if facts.vote == facts.candidate else ""
    return shared.describe_vote(vote, facts.term)


def _explain_cannot_vote(facts: VoteFacts) -> str:
    if facts.vote != NO_MEMBER:
        return shared.describe_vote(member_name(facts.vote), facts.current_term)
    return f"it follows {member_name(facts.leader)}, the leader of term {facts.current_term}"


def _compare_logs(facts: VoteFacts) -> str:
    theirs = (facts.candidate_last_term, facts.candidate_last_index)
    own = (facts.last_term, facts.last_index)
    return shared.compare_logs(member_name(facts.candidate), theirs, own)


CAN_VOTE: Sentences[VoteFacts] = (_explain_can_vote, _explain_cannot_vote)

UP_TO_DATE: Sentences[VoteFacts] = (_compare_logs, _compare_logs)


# -- replication -------------------------------------------------------------------------------


def _compare_previous_terms(facts: AppendFacts) -> str:
    own = facts.term_there or 0
    return shared.compare_previous_terms(facts.previous_index, own, facts.previous_term)


def _holders(facts: CommitFacts) -> list[str]:
    return [member_name(member) for member in facts.copies]


def _explain_no_quorum(facts: CommitFacts) -> str:
    if len(facts.copies) >= facts.needed:
        holders = shared.describe_holders(_holders(facts))
        return f"{holders}, but joint consensus needs a majority of both configurations"
    return shared.count_copies(_holders(facts), facts.needed, is_enough=False)


def _explain_entry_term(facts: CommitFacts) -> str:
    return shared.describe_entry_term(facts.entry_term, facts.current_term)


HAS_PREVIOUS_ENTRY: Sentences[AppendFacts] = (
    lambda facts: shared.describe_previous_entry(facts.previous_index, is_there=True),
    lambda facts: shared.describe_previous_entry(facts.previous_index, is_there=False),
)

PREVIOUS_TERM_MATCHES: Sentences[AppendFacts] = (
    lambda facts: (
        _compare_previous_terms(facts) if facts.term_there else "there is no term to compare"
    ),
    _compare_previous_terms,
)

TERMS_CONFLICT: Sentences[TruncateFacts] = (
    lambda facts: shared.describe_conflict(facts.index, facts.own_term, facts.arriving_term),
    lambda facts: f"entry {facts.index} is the same in both logs",
)

ON_QUORUM: Sentences[CommitFacts] = (
    lambda facts: shared.count_copies(_holders(facts), facts.needed, is_enough=True),
    _explain_no_quorum,
)

FROM_CURRENT_TERM: Sentences[CommitFacts] = (_explain_entry_term, _explain_entry_term)


# -- the disk ----------------------------------------------------------------------------------

NO_VOTE_ON_DISK: Sentences[MemoryFacts] = (
    lambda facts: f"its disk has no vote for term {facts.term}",
    lambda facts: f"its disk has a vote for {member_name(facts.vote_on_disk)} in term {facts.term}",
)

BATCH_IS_DURABLE: Sentences[PromiseFacts] = (
    lambda facts: f"batch {facts.batch} of its writes is durable",
    lambda facts: f"batch {facts.batch} of its writes is waiting for an fsync",
)

OWN_COPY_IS_DURABLE: Sentences[CountSelfFacts] = (
    lambda facts: f"entry {facts.index} is on the leader's disk",
    lambda facts: f"entry {facts.index} is not on the leader's disk yet",
)

CHECKSUM_MATCHES: Sentences[RecordFacts] = (
    lambda facts: "the data matches the record's checksum",
    lambda facts: "the data does not match the checksum: some sectors are missing",
)

INDEX_COVERS_DATA: Sentences[BackendFacts] = (
    lambda facts: f"index {facts.index} covers every applied entry",
    lambda facts: f"index {facts.index} leaves out entry {facts.applied_index}, which is applied",
)

DATA_COVERS_INDEX: Sentences[BackendFacts] = (
    lambda facts: f"entry {facts.index} has been applied",
    lambda facts: f"entry {facts.index} has not been applied yet",
)


# -- reads, membership changes and expiry ------------------------------------------------------

HAS_COMMITTED_IN_TERM: Sentences[ReadFacts] = (
    lambda facts: f"it has committed in term {facts.current_term}",
    lambda facts: f"it has not committed an entry in term {facts.current_term} yet",
)

LEADERSHIP_CONFIRMED: Sentences[ReadFacts] = (
    lambda facts: (
        "its clock says that its lease is valid"
        if facts.lease
        else "a quorum confirmed its leadership"
    ),
    lambda facts: "a quorum has not confirmed that it is still the leader",
)

NO_CHANGE_PENDING: Sentences[ChangeFacts] = (
    lambda facts: f"all entries up to {facts.pending_index} are applied",
    lambda facts: f"entry {facts.pending_index} may be another change and is not applied yet",
)

RESPECTS_JOINT: Sentences[ChangeFacts] = (
    lambda facts: (
        "the change ends joint consensus" if facts.joint else "no joint consensus is in progress"
    ),
    lambda facts: "the cluster must leave joint consensus first",
)

MAY_LEAVE_JOINT: Sentences[ChangeFacts] = (
    lambda facts: "there is something to change",
    lambda facts: "there is no joint configuration to leave",
)

TIME_IS_FROM_LOG: Sentences[ExpiryFacts] = (
    lambda facts: "a log entry gives every member the same time",
    lambda facts: "the time comes only from its own clock",
)

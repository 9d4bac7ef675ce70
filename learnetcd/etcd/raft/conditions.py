"""The conditions on which Raft's safety depends, in the order of the paper's Figure 2.

    election.handle_vote_request       can_vote, up_to_date
    replication.append_entries         has_previous_entry, previous_term_matches
    replication.truncate_on_conflict   terms_conflict
    replication.advance_commit         from_current_term
    reads.release_reads                has_committed_in_term, leadership_confirmed
    membership.check_change            no_change_pending, respects_joint, may_leave_joint

A handler checks its conditions by asking a rule for a verdict, which is `allowed` if all of them
hold. The rule is only their list (see `rules`), from which a lesson can remove one.

Source: Raft §5 and §8; Thesis §4.

Read next: `etcd.raft.send_after_sync`.
"""

from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.raft.verdicts.facts import (
    AppendFacts,
    ChangeFacts,
    CommitFacts,
    ReadFacts,
    TruncateFacts,
    VoteFacts,
)

# -- RequestVote -------------------------------------------------------------------------------


def can_vote(facts: VoteFacts) -> bool:
    """Whether the member's one vote in this term is available to the candidate (§5.2).

    Any two majorities share a member. If that member voted twice, a term could have two leaders.
    A member that already follows a leader has no reason to vote. A pre-vote for a later term
    promises nothing, so a member can grant any number of those.
    """
    undecided = facts.vote == NO_MEMBER and facts.leader == NO_MEMBER
    not_binding = facts.pre_vote and facts.term > facts.current_term
    return undecided or facts.vote == facts.candidate or not_binding


def up_to_date(facts: VoteFacts) -> bool:
    """Whether the candidate's log is at least as up to date as the voter's (§5.4.1).

    Every majority includes a member with each committed entry. If that member voted for a log that
    is behind, the winner could overwrite the entry. Terms are compared first, because a deposed
    leader's log can be long and still lack what was committed later.
    """
    candidate_last = (facts.candidate_last_term, facts.candidate_last_index)
    return candidate_last >= (facts.last_term, facts.last_index)


# -- AppendEntries -----------------------------------------------------------------------------


def has_previous_entry(facts: AppendFacts) -> bool:
    """Whether the follower's log reaches the entry before the new ones, so no gap opens (§5.3)."""
    return facts.previous_index <= facts.last_index


def previous_term_matches(facts: AppendFacts) -> bool:
    """Whether that entry is the same as the leader's (§5.3).

    A leader creates at most one entry for each index, and every append passes this check. Two logs
    that agree on an index and its term are therefore identical up to there. A missing entry is left
    to `has_previous_entry`, so that each rejection has one reason.
    """
    return facts.term_there is None or facts.term_there == facts.previous_term


def terms_conflict(facts: TruncateFacts) -> bool:
    """Whether the follower has a different entry at the index of a new one (§5.3).

    Nothing else may truncate a log. If a delayed copy of an earlier message did, it would remove
    entries that the follower has since acknowledged.
    """
    return facts.own_term != facts.arriving_term


# -- rules for leaders -------------------------------------------------------------------------


def from_current_term(facts: CommitFacts) -> bool:
    """Whether the leader may commit this entry by counting its replicas (§5.4.2).

    A majority has the entry, which `replication.quorum_index` has established. But an entry of an
    earlier term can be on a majority and still be overwritten, by a leader whose log ends in a
    later term (Figure 8). It is committed only along with an entry of the current term.
    """
    return facts.entry_term == facts.current_term


# -- reads -------------------------------------------------------------------------------------


def has_committed_in_term(facts: ReadFacts) -> bool:
    """Whether the leader knows how much of the log is committed (§8).

    A new leader has every committed entry, but its commit index may lag behind its predecessor's.
    """
    return facts.commit_term == facts.current_term


def leadership_confirmed(facts: ReadFacts) -> bool:
    """Whether a quorum has vouched for the leader since the read arrived (§8).

    Otherwise, a newer leader may have committed writes that this one knows nothing about.
    """
    return facts.confirmed


# -- membership changes ------------------------------------------------------------------------


def no_change_pending(facts: ChangeFacts) -> bool:
    """Whether the previous change has been applied (Thesis §4.1).

    Majorities overlap across one change, but configurations two changes apart may be disjoint.
    """
    return facts.pending_index <= facts.applied_index


def respects_joint(facts: ChangeFacts) -> bool:
    """Whether the change waits for joint consensus to end, unless it ends it (Thesis §4.3)."""
    return not facts.joint or facts.leaves_joint


def may_leave_joint(facts: ChangeFacts) -> bool:
    """Whether a change that ends joint consensus has a joint configuration to leave."""
    return facts.joint or not facts.leaves_joint

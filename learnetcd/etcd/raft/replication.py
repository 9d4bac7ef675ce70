r"""Log replication: appending, acknowledging, committing and repairing entries.

    leader S1     1@1 2@1 3@2 4@2            next S2:5  match S2:4
                   \  AppendEntries(previous 4@2, [], commit 3)
    follower S2   1@1 2@1 3@2 4@2            "4@2 matches: I have all of it, durably"

A follower accepts entries only if it already has the entry that precedes them. This consistency
check guarantees Log Matching: two logs that share an index and term are identical up to that point.
A leader commits an entry once a quorum has stored it durably, but it counts replicas only for
entries of its own term. Older entries are committed along with those.

Source: Raft §5.3, §5.4.2, Figure 2; etcd/raft for separate heartbeat messages, the window of
in-flight appends, and moving next_index back by whole terms.

Read next: `etcd.raft.conditions`.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import TYPE_CHECKING

from learnetcd.etcd.raft import compaction, flow_control, membership, planted_bugs, reads, transfer
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import NO_MEMBER, Entry
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    ForwardProposal,
    Heartbeat,
    HeartbeatReply,
)
from learnetcd.etcd.raft.progress import Mode, Progress
from learnetcd.etcd.raft.quorum import joint_committed_index, majority
from learnetcd.etcd.raft.roles import Follower, Leader
from learnetcd.etcd.raft.verdicts.facts import AppendFacts, CommitFacts, TruncateFacts
from learnetcd.etcd.tracing import Verdict
from learnetcd.etcd.tracing.replication import (
    AppendNotNeeded,
    AppendRefused,
    AppendSent,
    CommitHeldBack,
    CommitLearned,
    EntriesAccepted,
    EntriesRemoved,
    EntryCommitted,
    HeartbeatHeard,
    HeartbeatsSent,
    LeaderAppended,
    MatchAdvanced,
    NextIndexMovedBack,
    ProposalDropped,
    ProposalForwarded,
)

if TYPE_CHECKING:
    from learnetcd.etcd.raft.raft import Raft

Payloads = Sequence[bytes | ConfigChange]


class ProposalDroppedError(Exception):
    """A proposal was dropped. The exception's message gives the reason."""


# -- proposals ---------------------------------------------------------------------------------


def propose(raft: Raft, payloads: Payloads) -> None:
    """Append payloads to the log as leader, or forward them to the leader."""
    if reason := rejection_reason(raft):
        drop_proposal(raft, reason)
    if isinstance(raft.role, Leader):
        checked = tuple(membership.filter_config_changes(raft, payloads))
        if not append_as_leader(raft, checked):
            drop_proposal(raft, "it has too much uncommitted data")
        broadcast_append(raft)
    else:
        raft.send(ForwardProposal(raft.id, raft.leader, 0, tuple(payloads)))
        raft.trace(ProposalForwarded(raft.leader, len(payloads)))


def drop_proposal(raft: Raft, reason: str) -> None:
    """Report why a proposal is dropped, and raise `ProposalDroppedError`."""
    raft.trace(ProposalDropped(reason))
    raise ProposalDroppedError(reason)


def propose_forwarded(raft: Raft, message: ForwardProposal) -> None:
    """Handle a forwarded proposal. The client is waiting at the member that forwarded it."""
    with suppress(ProposalDroppedError):  # already traced; the client will time out
        propose(raft, message.payloads)


def rejection_reason(raft: Raft) -> str:
    """Return why this member cannot accept a proposal, or an empty string if it can."""
    match raft.role:
        case Leader(progress=progress) if raft.id not in progress:
            return "it has been removed from the cluster"
        case Leader(transfer_target=target) if target != NO_MEMBER:
            return "it is transferring leadership"
        case Leader():
            return ""
        case Follower(leader=leader) if leader != NO_MEMBER:
            return "" if raft.config.forward_proposals else "it is not the leader"
        case _:
            return f"it knows of no leader in term {raft.term}"


def append_as_leader(raft: Raft, payloads: Payloads) -> bool:
    """Append to the leader's log. Return False if the quota of uncommitted bytes is exhausted.

    The leader acknowledges the entries to itself. It can thus replicate them while its own disk is
    still writing (Thesis §10.2.1).
    """
    first = raft.log.last_index + 1
    entries = [Entry(first + i, raft.term, payload) for i, payload in enumerate(payloads)]
    if not reserve_quota(raft, entries):
        return False
    raft.log.append(entries)
    last = entries[-1].index
    raft.trace(LeaderAppended(first, last, raft.term, empty=payloads[0] == b""))
    if planted_bugs.counts_before_sync(raft, last):
        planted_bugs.count_before_sync(raft, last)
        return True
    # Like a follower's copy, the leader's counts only after the fsync.
    own_copy = AppendEntriesReply(raft.id, raft.id, raft.term, last)
    raft.send_promise(own_copy)
    return True


def reserve_quota(raft: Raft, entries: Sequence[Entry]) -> bool:
    """Count entries toward the limit of uncommitted bytes, unless they would exceed it."""
    assert isinstance(raft.role, Leader), "only a leader appends proposals"
    size = sum(entry.size for entry in entries)
    used = raft.role.uncommitted_bytes
    # One proposal always fits, or a large one could never be committed. So does an empty entry,
    # because a new leader must be able to append its no-op.
    if used > 0 and size > 0 and used + size > raft.config.max_uncommitted_bytes:
        return False
    raft.role.uncommitted_bytes += size
    return True


# -- sending -----------------------------------------------------------------------------------


def other_members(raft: Raft) -> list[tuple[int, Progress]]:
    """Return the other members with their progress, sorted so that replays are deterministic."""
    assert isinstance(raft.role, Leader), "only a leader tracks other members"
    progress = raft.role.progress
    return [(member, progress[member]) for member in sorted(progress) if member != raft.id]


def broadcast_append(raft: Raft) -> None:
    """Send each member the entries that it is missing, or at least the new commit index."""
    for member, _ in other_members(raft):
        send_append(raft, member)


def send_append(raft: Raft, member: int, even_if_empty: bool = True) -> bool:
    """Send a member the entries starting at its next_index. Return whether anything was sent."""
    assert isinstance(raft.role, Leader), "only a leader sends entries"
    progress = raft.role.progress[member]
    if progress.paused:
        return False
    log = raft.log
    previous_index = progress.next_index - 1
    previous_term = log.term_at(previous_index)
    if previous_term is None:  # the entries that it needs have been compacted
        return compaction.send_snapshot(raft, member, progress)
    entries = flow_control.next_entries(raft, progress)
    if not entries and not even_if_empty:
        return False
    raft.send(
        AppendEntries(
            raft.id, member, raft.term, previous_index, previous_term, entries, log.commit_index
        )
    )
    last = previous_index + len(entries)
    raft.trace(
        AppendSent(
            member, previous_index + 1, last, previous_index, previous_term, log.commit_index
        )
    )
    progress.record_sent(entries, log.commit_index)
    return True


def broadcast_heartbeat(raft: Raft) -> None:
    """Send a heartbeat to every other member (Raft §5.2).

    The follower adopts its commit index without a consistency check, so the leader limits it.
    """
    assert isinstance(raft.role, Leader), "only a leader sends heartbeats"
    read_round = raft.role.read_round if raft.role.pending_reads else 0
    for member, progress in other_members(raft):
        # Past match_index, the follower's log may differ from ours.
        commit_index = min(progress.match_index, raft.log.commit_index)
        raft.send(Heartbeat(raft.id, member, raft.term, commit_index, read_round))
        progress.sent_commit = commit_index
    raft.trace(HeartbeatsSent(tuple(member for member, _ in other_members(raft)), read_round))


# -- receiving ---------------------------------------------------------------------------------


def handle_append(raft: Raft, append: AppendEntries) -> None:
    """Handle entries from the leader (Raft Figure 2, AppendEntries)."""
    log, leader = raft.log, append.sender
    if append.previous_index < log.commit_index:
        # Committed entries match, even those that are compacted.
        raft.send_promise(AppendEntriesReply(raft.id, leader, raft.term, log.commit_index))
        raft.trace(AppendNotNeeded(leader, log.commit_index))
        return
    append_entries(raft, append)


def append_entries(raft: Raft, append: AppendEntries) -> None:
    """Store the entries if `has_previous_entry` and `previous_term_matches` hold (`conditions`).

    The steps are those of AppendEntries in Figure 2. `Raft.step` has done step 1, comparing terms.
    """
    if exercise := raft.config.parts.append_entries:
        exercise(raft, append)
        return
    log, leader = raft.log, append.sender
    # Step 2: logs that share the previous entry are identical up to it.
    verdict = raft.config.rules.accept_append.verdict(collect_append_facts(raft, append))
    if not verdict.allowed:
        reject_append(raft, append, verdict)
        return
    # Steps 3 and 4: a repeated message must leave the log as it is.
    truncate_on_conflict(raft, append.entries)
    new_entries = [entry for entry in append.entries if entry.index > log.last_index]
    if new_entries:
        log.append(new_entries)
    last_new = append.previous_index + len(append.entries)
    raft.trace(
        EntriesAccepted(
            leader,
            append.previous_index + 1,
            last_new,
            append.previous_index,
            append.previous_term,
            already_there=not new_entries,
        )
    )
    # Step 5: entries after `last_new` may differ from the leader's.
    update_commit_index(raft, min(append.commit_index, last_new))
    # A promise waits for the fsync: the leader counts this copy.
    raft.send_promise(AppendEntriesReply(raft.id, leader, raft.term, last_new))


def collect_append_facts(raft: Raft, append: AppendEntries) -> AppendFacts:
    """Collect the inputs to the consistency check."""
    return AppendFacts(
        append.previous_index,
        append.previous_term,
        raft.log.last_index,
        raft.log.term_at(append.previous_index),
    )


def truncate_on_conflict(raft: Raft, entries: Sequence[Entry]) -> None:
    """Remove the first entry for which `conditions.terms_conflict` holds, and all after it."""
    for entry in entries:
        if entry.index > raft.log.last_index:
            return
        truncation = raft.config.rules.truncate.verdict(collect_truncate_facts(raft, entry))
        if truncation.allowed:
            raft.trace(EntriesRemoved(entry.index, raft.log.last_index, truncation))
            raft.log.remove_from(entry.index)
            return


def collect_truncate_facts(raft: Raft, entry: Entry) -> TruncateFacts:
    """Collect the inputs for deciding whether an entry conflicts with the log."""
    own_term = raft.log.term_at(entry.index)
    assert own_term is not None, f"entry {entry.index} is compacted but not committed"
    return TruncateFacts(entry.index, own_term, entry.term)


def reject_append(raft: Raft, append: AppendEntries, verdict: Verdict[AppendFacts]) -> None:
    """Reject an append, with a hint about where the logs might match."""
    start = min(append.previous_index, raft.log.last_index)
    hint_index, hint_term = raft.log.last_index_not_after(start, append.previous_term)
    raft.trace(AppendRefused(append.sender, verdict, hint_index, hint_term))
    raft.send_promise(
        AppendEntriesReply(
            raft.id,
            append.sender,
            raft.term,
            append.previous_index,
            rejected=True,
            hint_index=hint_index,
            hint_term=hint_term,
        )
    )


def handle_heartbeat(raft: Raft, heartbeat: Heartbeat) -> None:
    """Acknowledge a heartbeat and adopt its commit index."""
    raft.trace(HeartbeatHeard(heartbeat.sender, heartbeat.commit_index))
    update_commit_index(raft, heartbeat.commit_index)
    raft.send(HeartbeatReply(raft.id, heartbeat.sender, raft.term, heartbeat.read_round))


def update_commit_index(raft: Raft, commit_index: int) -> None:
    """Advance a follower's commit index."""
    old_commit_index = raft.log.commit_index
    if commit_index > old_commit_index:
        raft.log.commit_to(commit_index)
        raft.trace(CommitLearned(old_commit_index + 1, commit_index))


# -- responses ---------------------------------------------------------------------------------


def handle_append_response(raft: Raft, reply: AppendEntriesReply) -> None:
    """Update a member's progress from its response to AppendEntries."""
    if not isinstance(raft.role, Leader) or reply.sender not in raft.role.progress:
        return
    progress = raft.role.progress[reply.sender]
    progress.recent_active = True
    if reply.rejected:
        handle_append_rejection(raft, reply, progress)
        return
    advanced = progress.acknowledge(reply.index)
    if advanced:
        raft.trace(MatchAdvanced(reply.sender, reply.index))
    # Even an old acknowledgment ends a probe, since the logs match.
    ends_probe = progress.mode is Mode.PROBE and progress.match_index == reply.index
    if advanced or ends_probe:
        handle_append_success(raft, reply, progress)


def handle_append_rejection(raft: Raft, reply: AppendEntriesReply, progress: Progress) -> None:
    """Move next_index back after a rejection, and retry.

    The follower's hint is its last entry whose term is no higher than that of the leader's previous
    entry. The leader then finds its own last entry whose term is no higher than the hint's. This
    skips a whole divergent term at once.
    """
    hint_index = reply.hint_index
    if not raft.config.skip_terms:
        hint_index = reply.index - 1
    elif reply.hint_term > 0:
        hint_index, _ = raft.log.last_index_not_after(reply.hint_index, reply.hint_term)
    if not progress.handle_rejection(reply.index, hint_index):
        return
    raft.trace(NextIndexMovedBack(reply.sender, reply.index, progress.next_index))
    flow_control.slow_down(raft, reply.sender, "it rejected AppendEntries")
    send_append(raft, reply.sender)


def handle_append_success(raft: Raft, reply: AppendEntriesReply, progress: Progress) -> None:
    """Act on an acknowledgment: speed up replication, commit, and continue any transfer."""
    member = reply.sender
    flow_control.speed_up(raft, member, progress, reply.index)
    has_committed = commit_and_broadcast(raft)
    if member != raft.id:
        if not has_committed and flow_control.can_bump_commit(raft, progress):
            send_append(raft, member)
        # The acknowledgment has made room for more appends in flight.
        while send_append(raft, member, even_if_empty=False):
            pass
        transfer.continue_transfer(raft, member, progress)


def handle_heartbeat_response(raft: Raft, reply: HeartbeatReply) -> None:
    """Mark a member as active, and resume replication if it was paused."""
    if not isinstance(raft.role, Leader) or reply.sender not in raft.role.progress:
        return
    progress = raft.role.progress[reply.sender]
    progress.recent_active = True
    progress.waiting = False  # the probe, or an acknowledgement, may have been lost
    if progress.match_index < raft.log.last_index or progress.mode is Mode.PROBE:
        send_append(raft, reply.sender)
    reads.record_confirmation(raft, reply.sender, reply.read_round)


# -- commit ------------------------------------------------------------------------------------


def match_indexes(raft: Raft) -> dict[int, int]:
    """Return how much of the log each member has stored durably, as far as the leader knows."""
    assert isinstance(raft.role, Leader), "only a leader tracks match indexes"
    return {member: progress.match_index for member, progress in raft.role.progress.items()}


def quorum_index(raft: Raft, stored: Mapping[int, int]) -> int:
    """Return the highest index that a majority of the voters has: of 7, 8 and 9, that is 8."""
    voters, outgoing = raft.configuration.voters, raft.configuration.outgoing
    if exercise := raft.config.parts.commit_index:
        return joint_committed_index(voters, outgoing, stored, exercise)
    return joint_committed_index(voters, outgoing, stored)


def collect_commit_facts(raft: Raft, index: int) -> CommitFacts:
    """Collect the inputs to the commit rule. Only the terms decide; the rest explains the count."""
    assert isinstance(raft.role, Leader), "only a leader commits by counting"
    configuration, progress = raft.configuration, raft.role.progress
    copies = tuple(
        member
        for member in sorted(progress)
        if progress[member].match_index >= index and configuration.is_voter(member)
    )
    return CommitFacts(
        index=index,
        entry_term=raft.log.term_at(index) or 0,
        current_term=raft.term,
        copies=copies,
        needed=majority(max(len(configuration.voters), len(configuration.outgoing))),
        quorum_index=quorum_index(raft, match_indexes(raft)),
    )


def commit_and_broadcast(raft: Raft) -> bool:
    """Advance and broadcast the commit index. Return False if it did not change."""
    if not advance_commit(raft):
        return False
    reads.release_early_reads(raft)
    broadcast_append(raft)
    return True


def advance_commit(raft: Raft) -> bool:
    """Commit the highest entry that a majority has, if `conditions.from_current_term` holds."""
    if (exercise := raft.config.parts.advance_commit) and not raft.configuration.joint:
        return exercise(raft)
    first_uncommitted = raft.log.commit_index + 1
    stored_by_member = match_indexes(raft)
    on_majority = quorum_index(raft, stored_by_member)
    if on_majority <= raft.log.commit_index:
        return False  # already committed
    # Figure 8: an earlier term's entry could still be overwritten.
    verdict = raft.config.rules.commit.verdict(collect_commit_facts(raft, on_majority))
    if not verdict.allowed:
        raft.trace(CommitHeldBack(on_majority, verdict))
        return False
    raft.log.commit_to(on_majority)
    raft.trace(EntryCommitted(first_uncommitted, on_majority, verdict))
    return True

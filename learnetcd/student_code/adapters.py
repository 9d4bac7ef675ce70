"""Adapters: plug pure functions into a member.

    the core                    the adapter                             your function
    replication.handle_append   Follower(term, log, commit_index)  ->   append_entries(...)
                                AppendAnswer(...)                  <-
    raft.log, raft.promises     applied and traced

An adapter converts the member's state to plain values, calls your function, and applies the result.
It applies incorrect results too, so that you can observe their consequences. An impossible result,
such as removing a committed entry, fails an assertion and stops the member.

Each adapter takes a function `invoke(name, *args)`, which calls either your code alone, or both
your code and the reference in order to compare them (`divergence`).

A real member's log grows long and is compacted after a snapshot. In those cases, `append_entries`
and `advance_commit` see only the uncommitted entries, renumbered from 1. The committed prefix is
identical on all members, so it can be treated as lying before the start of the log.

Left out: joint configurations in `advance_commit` and `serve_read`, and leases. Our own code
handles those, so your functions can ignore them.
"""

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace
from functools import lru_cache, partial
from typing import Any

from learnetcd.etcd.raft import replication, roles
from learnetcd.etcd.raft.feature_rules import SERVE_READ, START_CHANGE
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.messages import AppendEntries, AppendEntriesReply
from learnetcd.etcd.raft.overrides import Overrides, State, Wal
from learnetcd.etcd.raft.quorum import committed_index
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.rules import ACCEPT_APPEND, COMMIT, GRANT_VOTE, TRUNCATE
from learnetcd.etcd.raft.verdicts.facts import ChangeFacts, ReadFacts, TruncateFacts, VoteFacts
from learnetcd.etcd.tracing import Clause, Rule
from learnetcd.etcd.tracing.replication import (
    CommitHeldBack,
    EntriesAccepted,
    EntriesRemoved,
    EntryCommitted,
)
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.student_code.disk import StudentDisk
from learnetcd.student_code.feedback import first_difference
from learnetcd.student_code.file import StudentCode
from learnetcd.student_code.parts import PARTS
from learnetcd.student_code.store_adapter import Invoker, build_store_adapter
from learnetcd.student_code.values import (
    AppendAnswer,
    AppendRequest,
    ChangingLeader,
    Entry,
    Follower,
    HardState,
    Leader,
    ReadingLeader,
    ShortLog,
    Voter,
    VoteRequest,
)

WAL = {function.name for function in PARTS["wal"].functions}
"""The names of the functions that together replace the write-ahead log."""

ALL_MEMBERS = range(1, 8)
"""Every ID that a simulated member can have."""

MAX_VISIBLE_LOG = 500
"""The longest uncompacted log that your functions see in full."""


def build_overrides(names: Collection[str], invoke: Invoker) -> Overrides:
    """Build the member overrides that route the named functions to `invoke`."""
    builders: dict[str, Callable[[Invoker], Any]] = {
        "grant_vote": build_vote_rule,
        "append_entries": build_append_handler,
        "advance_commit": build_commit_advancer,
        "quorum": _build_quorum_adapter,
        "commit_index": build_commit_index_adapter,
        "serve_read": build_read_rule,
        "start_change": build_membership_change_rule,
        "compact": build_compact_adapter,
        "apply": build_store_adapter,
    }
    adapters = {name: build(invoke) for name, build in builders.items() if name in names}
    if WAL.intersection(names):
        adapters["wal"] = build_wal_adapter(invoke)
    return Overrides(**adapters)


def with_student_code(
    setup: Setup, student_code: StudentCode, members: Collection[int] = ()
) -> Setup:
    """Make `members` run your code; by default all members do, including those added later."""
    parts = build_overrides(student_code.functions, student_code.invoke)
    if not members:
        members = ALL_MEMBERS
    return replace(setup, parts=tuple((member, parts) for member in members))


def build_delegated_rule[Facts](
    rule: Rule[Facts], name: str, holds: Callable[[Facts], bool]
) -> Rule[Facts]:
    """Return a copy of `rule` whose clauses are replaced by your function's result."""
    clause = Clause(
        f"your {name}",
        holds,
        lambda _: f"your {name} returned True",
        lambda _: f"your {name} returned False",
    )
    return Rule(rule.name, rule.source, rule.citation, (clause,))


# -- votes ---------------------------------------------------------------------------------------


def build_vote_rule(invoke: Invoker) -> Rule[VoteFacts]:
    """Build a voting rule that delegates to `invoke`."""

    @lru_cache(maxsize=256)  # explanations evaluate the same facts again
    def grants_vote(facts: VoteFacts) -> bool:
        voter = Voter(facts.current_term, facts.vote, facts.last_index, facts.last_term)
        request = VoteRequest(
            facts.term, facts.candidate, facts.candidate_last_index, facts.candidate_last_term
        )
        return bool(invoke("grant_vote", voter, request))

    return build_delegated_rule(GRANT_VOTE, "grant_vote", grants_vote)


# -- the log -------------------------------------------------------------------------------------


def hidden_entry_count(log: RaftLog) -> int:
    """Return how many entries at the start of the log are hidden from your functions."""
    if log.snapshot_index or log.last_index > MAX_VISIBLE_LOG:
        return log.commit_index
    return 0


def shift_indexes(entries: tuple[Entry, ...], by: int) -> tuple[Entry, ...]:
    """Return the entries with their indexes shifted by `by`."""
    if not by:
        return entries
    return tuple(replace(entry, index=entry.index + by) for entry in entries)


def build_append_handler(invoke: Invoker) -> Callable[[Raft, AppendEntries], None]:
    """Build a follower's AppendEntries handler that delegates to `invoke`."""

    def append(raft: Raft, message: AppendEntries) -> None:
        log = raft.log
        hidden = hidden_entry_count(log)
        entries = shift_indexes(log.entries(hidden + 1, log.last_index), -hidden)
        follower = Follower(raft.term, entries, log.commit_index - hidden)
        previous_index = message.previous_index - hidden
        previous_term = message.previous_term if previous_index else 0
        request = AppendRequest(
            message.term,
            previous_index,
            previous_term,
            shift_indexes(message.entries, -hidden),
            max(0, message.commit_index - hidden),
        )
        result = invoke("append_entries", follower, request)
        if result.success:
            apply_append_result(raft, message, follower, result, hidden)
        else:
            rejecting_rule = build_delegated_rule(ACCEPT_APPEND, "append_entries", lambda _: False)
            facts = replication.collect_append_facts(raft, message)
            replication.reject_append(raft, message, rejecting_rule.verdict(facts))

    return append


def apply_append_result(
    raft: Raft, message: AppendEntries, follower: Follower, result: AppendAnswer, before: int
) -> None:
    """Update the log from `result` and reply to the leader; `before` entries were hidden."""
    log = raft.log
    leader = message.sender
    for position, entry in enumerate(result.log, 1):
        assert entry.index == position, (
            f"your append_entries put entry {entry} at position {position}"
        )
    assert result.commit_index >= follower.commit_index, (
        f"your append_entries decreased the commit index from {follower.commit_index} to "
        f"{result.commit_index}"
    )
    kept = first_difference(follower.log, result.log)
    if kept < len(follower.log):
        first_removed = before + kept + 1
        facts = TruncateFacts(first_removed, follower.log[kept].term, message.term)
        rule = build_delegated_rule(TRUNCATE, "append_entries", lambda _: True)
        raft.trace(EntriesRemoved(first_removed, log.last_index, rule.verdict(facts)))
        log.remove_from(first_removed)
    new_entries = shift_indexes(result.log[kept:], before)
    if new_entries:
        log.append(new_entries)
    raft.trace(
        EntriesAccepted(
            leader,
            first=message.previous_index + 1,
            last=message.previous_index + len(message.entries),
            previous_index=message.previous_index,
            previous_term=message.previous_term,
            already_there=not new_entries,
        )
    )
    replication.update_commit_index(raft, before + result.commit_index)
    raft.send_promise(AppendEntriesReply(raft.id, leader, raft.term, before + result.match_index))


def build_commit_advancer(invoke: Invoker) -> Callable[[Raft], bool]:
    """Build a function that advances the leader's commit index by delegating to `invoke`."""

    def advance(raft: Raft) -> bool:
        log = raft.log
        hidden = hidden_entry_count(log)
        committed = log.commit_index
        assert isinstance(raft.role, roles.Leader), "only a leader commits by counting"
        progress = raft.role.progress
        match_index = {
            voter: max(0, progress[voter].match_index - hidden)
            for voter in raft.configuration.voters
            if voter in progress
        }
        entries = shift_indexes(log.entries(hidden + 1, log.last_index), -hidden)
        leader = Leader(raft.term, entries, committed - hidden, match_index)
        index = hidden + invoke("advance_commit", leader)
        assert index >= committed, (
            f"your advance_commit decreased the commit index from {committed} to {index}"
        )
        rule = build_delegated_rule(COMMIT, "advance_commit", lambda facts: facts.index <= index)
        if index > committed:
            log.commit_to(index)
            verdict = rule.verdict(replication.collect_commit_facts(raft, index))
            raft.trace(EntryCommitted(committed + 1, index, verdict))
            return True
        quorum_index = replication.quorum_index(raft, replication.match_indexes(raft))
        if quorum_index > committed:
            verdict = rule.verdict(replication.collect_commit_facts(raft, quorum_index))
            raft.trace(CommitHeldBack(quorum_index, verdict))
        return False

    return advance


# -- quorums, reads, members, snapshots ------------------------------------------------------------


def _build_quorum_adapter(invoke: Invoker) -> Callable[[int], int]:
    return partial(invoke, "quorum")


def build_commit_index_adapter(
    invoke: Invoker,
) -> Callable[[tuple[int, ...], Mapping[int, int]], int]:
    """Build a function that uses `invoke` to find the highest index stored by a majority."""

    def majority_index(voters: tuple[int, ...], acknowledged: Mapping[int, int]) -> int:
        if not voters:
            return committed_index(voters, acknowledged)
        return int(invoke("commit_index", {voter: acknowledged.get(voter, 0) for voter in voters}))

    return majority_index


def build_read_rule(invoke: Invoker) -> Rule[ReadFacts]:
    """Build a rule for serving reads that delegates to `invoke`."""

    @lru_cache(maxsize=256)
    def may_serve(facts: ReadFacts) -> bool:
        if facts.lease:
            return SERVE_READ.allows(facts)
        leader = ReadingLeader(facts.current_term, facts.commit_term, facts.voters, facts.answered)
        return bool(invoke("serve_read", leader))

    return build_delegated_rule(SERVE_READ, "serve_read", may_serve)


def build_membership_change_rule(invoke: Invoker) -> Rule[ChangeFacts]:
    """Build a rule for starting a membership change that delegates to `invoke`."""

    @lru_cache(maxsize=256)
    def may_start(facts: ChangeFacts) -> bool:
        leader = ChangingLeader(
            facts.pending_index, facts.applied_index, facts.joint, facts.leaves_joint
        )
        return bool(invoke("start_change", leader))

    return build_delegated_rule(START_CHANGE, "start_change", may_start)


def build_compact_adapter(invoke: Invoker) -> Callable[[RaftLog, int], None]:
    """Build a log compaction function that delegates to `invoke`."""

    def compact(log: RaftLog, index: int) -> None:
        index = min(index, log.applied_index, log.durable_index)
        entries = log.entries(log.first_index, log.last_index)
        result = invoke("compact", ShortLog(log.snapshot_index, log.snapshot_term, entries), index)
        discarded = result.snapshot_index - log.snapshot_index
        assert 0 <= discarded <= max(0, index - log.snapshot_index), (
            f"your compact returned a log that starts after index {result.snapshot_index}"
        )
        assert result.entries == entries[discarded:], (
            "your compact discarded entries that are still needed"
        )
        log.compact(result.snapshot_index)
        log.snapshot_term = result.snapshot_term

    return compact


# -- the write-ahead log -------------------------------------------------------------------------


def build_wal_adapter(invoke: Invoker) -> Wal:
    """Build a WAL that delegates to `invoke` for encoding, decoding and deciding when to sync.

    A member always waits for a snapshot from the leader to be synced, because that involves a
    separate file.
    """

    def must_sync(before: State, after: State, entries: tuple[Entry, ...]) -> bool:
        return bool(invoke("must_sync", HardState(*before), HardState(*after), entries))

    return Wal(must_sync, lambda begin: StudentDisk(begin, invoke))

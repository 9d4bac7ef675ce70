"""Answers: describe a function's result, and explain why the reference differs.

    describe_append(answer, other)     "returned the log 1@1 2@1"
    why_append(question, yours, ours)  the clause of the rule that determined the result

The table in `parts` assigns these helpers to the functions that a student can replace.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from learnetcd.core.raft.feature_rules import SERVE_READ, START_CHANGE
from learnetcd.core.raft.quorum import majority
from learnetcd.core.raft.rules import ACCEPT_APPEND, COMMIT, GRANT_VOTE, AppendFacts, VoteFacts
from learnetcd.core.store.errors import MESSAGES
from learnetcd.core.tracing import member_name
from learnetcd.student_code import reference
from learnetcd.student_code.values import (
    AppendAnswer,
    AppendRequest,
    Command,
    Entry,
    Follower,
    HardState,
    Key,
    Leader,
    ReadLog,
    Refuse,
    Remove,
    ShortLog,
    Voter,
    VoteRequest,
    Write,
)

CallArguments = tuple[Any, ...]  # a function's arguments, whose types vary by function
CallResult = Any

# -- votes ---------------------------------------------------------------------------------------


def why_vote(args: CallArguments, yours: bool, ours: bool) -> str:
    """Explain the result using the clauses of the voting rule."""
    voter: Voter
    request: VoteRequest
    voter, request = args
    if request.term < voter.current_term:
        return f"term {request.term} is older than the voter's term {voter.current_term}"
    return GRANT_VOTE.verdict(vote_facts(voter, request)).because()


def vote_facts(voter: Voter, request: VoteRequest) -> VoteFacts:
    """Collect the facts that the voting rule needs."""
    return VoteFacts(
        candidate=request.candidate,
        term=request.term,
        pre_vote=False,
        current_term=voter.current_term,
        vote=voter.voted_for,
        leader=0,
        last_index=voter.last_index,
        last_term=voter.last_term,
        candidate_last_index=request.last_index,
        candidate_last_term=request.last_term,
    )


# -- the log -------------------------------------------------------------------------------------


def describe_append(result: AppendAnswer, other: AppendAnswer) -> str:
    """Describe the first field in which `result` differs from `other`."""
    if result.success != other.success:
        return "accepted" if result.success else "rejected"
    if result.log != other.log:
        return f"returned the log {log_text(result.log)}"
    if result.commit_index != other.commit_index:
        return f"set the commit index to {result.commit_index}"
    return f"reported a match index of {result.match_index}"


def log_text(log: tuple[Entry, ...]) -> str:
    """Format a log as a list of entries, showing only the tail of a long one."""
    names = [str(entry) for entry in log[-6:]]
    return " ".join(["...", *names] if len(log) > len(names) else names) or "empty"


def why_append(args: CallArguments, yours: AppendAnswer, ours: AppendAnswer) -> str:
    """Explain the first field in which the two answers differ."""
    follower: Follower
    request: AppendRequest
    follower, request = args
    if yours.success != ours.success or not ours.success:
        return explain_consistency_check(follower, request)
    if yours.log != ours.log:
        return explain_log_contents(follower, request, yours)
    last_new = request.previous_index + len(request.entries)
    if yours.commit_index != ours.commit_index:
        return (
            f"the leader's commit index is {request.commit_index}, this request covers entries up "
            f"to {last_new}, and the follower's commit index was {follower.commit_index}"
        )
    return f"this request proves a match only up to {last_new}, and later entries may differ"


def explain_consistency_check(follower: Follower, request: AppendRequest) -> str:
    """Explain the result using the clauses of the log consistency check."""
    if request.term < follower.current_term:
        return f"term {request.term} is older than the follower's term {follower.current_term}"
    index, log = request.previous_index, follower.log
    there = log[index - 1].term if 0 < index <= len(log) else 0 if index == 0 else None
    facts = AppendFacts(index, request.previous_term, len(log), there)
    return ACCEPT_APPEND.verdict(facts).because()


def explain_log_contents(follower: Follower, request: AppendRequest, yours: AppendAnswer) -> str:
    """Explain which entries should have been kept, removed or appended."""
    old = {entry.index: entry for entry in follower.log}
    for entry in request.entries:
        if entry.index in old and old[entry.index].term != entry.term:
            here, there = old[entry.index].term, entry.term
            return (
                f"entry {entry.index} has term {here} on the follower but term {there} on the "
                "leader"
            )
    if len(yours.log) < max(len(follower.log), request.previous_index + len(request.entries)):
        if yours.log == follower.log:
            return "the log does not contain the new entries yet"
        return "no existing entry conflicts with a new one, so none may be deleted"
    return "new entries are appended after the existing ones, and nothing else changes"


def why_commit(args: CallArguments, yours: int, ours: int) -> str:
    """Explain the higher of the two answers using the clauses of the commit rule."""
    leader: Leader = args[0]
    index = max(yours, ours)
    if index > len(leader.log):
        return f"the log ends at {len(leader.log)}"
    if index <= leader.commit_index:
        return f"{leader.commit_index} is already committed, and the commit index never decreases"
    return COMMIT.verdict(reference.commit_facts(leader, index)).because()


# -- quorums --------------------------------------------------------------------------------------


def why_quorum(args: CallArguments, yours: int, ours: int) -> str:
    """Explain why your quorum is too large or too small."""
    size: int = args[0]
    if yours > ours:
        return f"{ours} of {size} is already a majority"
    return f"the other {size - yours} could make a conflicting decision"


def why_tolerance(args: CallArguments, yours: int, ours: int) -> str:
    """Explain how many members remain after that many failures."""
    size: int = args[0]
    return f"that leaves {size - max(yours, ours)} of {size}, and a quorum is {majority(size)}"


def why_commit_index(args: CallArguments, yours: int, ours: int) -> str:
    """Explain how many members store the higher of the two indexes."""
    match_index: dict[int, int] = dict(args[0])
    index = max(yours, ours)
    holders = [member_name(member) for member, held in match_index.items() if held >= index]
    names = f" ({', '.join(holders)})" if holders else ""
    return (
        f"entry {index} is stored on {len(holders)} of {len(match_index)}{names}, and a quorum is "
        f"{majority(len(match_index))}"
    )


# -- reads, members, snapshots ---------------------------------------------------------------------


def why_serve_read(args: CallArguments, yours: bool, ours: bool) -> str:
    """Explain the result using the clauses of the rule for serving reads."""
    return SERVE_READ.verdict(reference.read_facts(args[0])).because()


def why_change(args: CallArguments, yours: bool, ours: bool) -> str:
    """Explain the result using the clauses of the rule for starting a membership change."""
    return START_CHANGE.verdict(reference.change_facts(args[0])).because()


def describe_compacted_log(result: ShortLog, other: ShortLog) -> str:
    """Describe the first field in which `result` differs from `other`."""
    if result.snapshot_index != other.snapshot_index:
        return f"discarded the entries up to {result.snapshot_index}"
    if result.snapshot_term != other.snapshot_term:
        return f"kept term {result.snapshot_term} for entry {result.snapshot_index}"
    return f"kept {entries_text(result.entries)}"


def why_compact(args: CallArguments, yours: ShortLog, ours: ShortLog) -> str:
    """Describe the original log and the index up to which it was to be compacted."""
    log: ShortLog
    log, index = args
    behind = f" after {log.snapshot_index}@{log.snapshot_term}" if log.snapshot_index else ""
    return f"the log had {entries_text(log.entries)}{behind}, and was to be compacted up to {index}"


def entries_text(log: tuple[Entry, ...]) -> str:
    """Format a log for use within a sentence."""
    return f"the entries {log_text(log)}" if log else "no entries"


# -- the store -----------------------------------------------------------------------------------


def describe_outcome(result: Write | Remove | Refuse, other: object) -> str:
    """Describe the effect of a command."""
    match result:
        case Write(value):
            return f"wrote {value!r}"
        case Remove():
            return "deleted the key"
        case Refuse(code):
            return f"returned error {code} ({MESSAGES.get(code, 'no such code')})"


def why_outcome(args: CallArguments, yours: CallResult, ours: CallResult) -> str:
    """Describe the key's previous state and the command."""
    existing: Key | None
    command: Command
    existing, command = args
    if existing is None:
        return f"{command.key} does not exist, and the command is {command_text(command)}"
    return (
        f"{command.key} is {existing.value!r} with modified index {existing.modified_index}, and "
        f"the command is {command_text(command)}"
    )


def command_text(command: Command) -> str:
    """Format a command: `compareAndSwap '2' (prev_value '1')`."""
    expected = {"prev_value": command.prev_value, "prev_index": command.prev_index}
    conditions = ", ".join(f"{name} {value!r}" for name, value in expected.items() if value)
    value = "" if command.action in ("delete", "compareAndDelete") else f" {command.value!r}"
    return f"{command.action}{value}{f' ({conditions})' if conditions else ''}"


# -- the write-ahead log -------------------------------------------------------------------------


def describe_bytes(result: bytes, other: bytes) -> str:
    """Describe the bytes around the first difference."""
    at = first_difference(result, other)
    start = max(0, at - 2)
    return f"wrote {result[start : at + 4].hex(' ') or 'nothing'} at byte {start}"


def first_difference(data: Sequence[object], other: Sequence[object]) -> int:
    """Return the length of the common prefix of two byte strings or logs."""
    shorter = min(len(data), len(other))
    return next((i for i in range(shorter) if data[i] != other[i]), shorter)


def why_bytes(args: CallArguments, yours: bytes, ours: bytes) -> str:
    """Explain which part of the record differs."""
    at = first_difference(yours, ours)
    if at < 8:
        return (
            "the first eight bytes are the length, little-endian, with the padding in the last byte"
        )
    size = int.from_bytes(ours[:7], "little")
    if at >= 8 + size:
        return f"the body has {size} bytes, and is padded with zeros to a multiple of eight"
    return "the body consists of the type, the checksum of all data so far, and the data"


def why_sync(args: CallArguments, yours: bool, ours: bool) -> str:
    """Explain what in the batch must survive a crash, if anything."""
    before: HardState
    after: HardState
    before, after, entries = args
    if entries:
        return (
            f"the batch contains {log_text(entries)}, and entries must be durable before they are "
            "acknowledged"
        )
    if after.term != before.term:
        return f"the term increased from {before.term} to {after.term}"
    if after.vote != before.vote:
        return f"it votes for {member_name(after.vote)} in term {after.term}"
    return "only the commit index changed, and a member can relearn that from the leader"


def describe_read_log(result: ReadLog, other: ReadLog) -> str:
    """Describe the result of `read_log`."""
    found = f"found {len(result.records)} records up to byte {result.end}"
    return f"{found}, followed by {'a corrupt one' if result.broken else 'the end'}"


def why_read_log(args: CallArguments, yours: ReadLog, ours: ReadLog) -> str:
    """Explain the result in terms of the bytes after the last intact record."""
    if len(yours.records) == len(ours.records) and yours.records != ours.records:
        return "some records have the wrong type or data"
    log: bytes = args[0]
    rest = log[ours.end : ours.end + 16]
    if not any(rest):
        return f"a length of 0 at byte {ours.end} marks the end of the log"
    description = "a corrupt record" if ours.broken else "not a record"
    return f"the bytes at {ours.end} ({rest.hex(' ')} ...) are {description}"

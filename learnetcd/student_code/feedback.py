"""Feedback: describe a function's result, and explain why the reference differs.

    describe_append(result, other)     "returned the log 1@1 2@1"
    why_append(args, yours, ours)      the clause of the rule that determined the result

The table in `parts` assigns these helpers to the functions that a student can replace.
"""

from collections.abc import Sequence
from typing import Any

from learnetcd.etcd.raft.feature_rules import SERVE_READ, START_CHANGE
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.raft.rules import ACCEPT_APPEND, COMMIT, GRANT_VOTE
from learnetcd.etcd.raft.verdicts.facts import AppendFacts, VoteFacts
from learnetcd.etcd.store_v2.errors import MESSAGES
from learnetcd.etcd.tracing import member_name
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

MAX_ENTRIES_SHOWN = 6
LENGTH_BYTES = 8
"""The size of a WAL record's length field, whose last byte gives the amount of padding."""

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
    if not log:
        return "empty"
    tail = " ".join(str(entry) for entry in log[-MAX_ENTRIES_SHOWN:])
    return f"... {tail}" if len(log) > MAX_ENTRIES_SHOWN else tail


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
    index = request.previous_index
    local_term = _term_at(follower.log, index)
    facts = AppendFacts(index, request.previous_term, len(follower.log), local_term)
    return ACCEPT_APPEND.verdict(facts).because()


def _term_at(log: tuple[Entry, ...], index: int) -> int | None:
    """Return the term of an entry, or None if the log lacks it. Index 0 has term 0."""
    if index == 0:
        return 0
    if 0 < index <= len(log):
        return log[index - 1].term
    return None


def explain_log_contents(follower: Follower, request: AppendRequest, yours: AppendAnswer) -> str:
    """Explain which entries should have been kept, removed or appended."""
    old = {entry.index: entry for entry in follower.log}
    for entry in request.entries:
        if entry.index in old and old[entry.index].term != entry.term:
            return (
                f"entry {entry.index} has term {old[entry.index].term} on the follower but term "
                f"{entry.term} on the leader"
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
    remaining = size - max(yours, ours)
    return f"that leaves {remaining} of {size}, and a quorum is {majority(size)}"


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
    contents = entries_text(log.entries)
    if log.snapshot_index:
        contents += f" after {log.snapshot_index}@{log.snapshot_term}"
    return f"the log had {contents}, and was to be compacted up to {index}"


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
    text: str = command.action
    if command.action not in ("delete", "compareAndDelete"):
        text += f" {command.value!r}"
    if conditions:
        text += f" ({conditions})"
    return text


# -- the write-ahead log -------------------------------------------------------------------------


def describe_bytes(result: bytes, other: bytes) -> str:
    """Describe the bytes around the first difference."""
    offset = first_difference(result, other)
    start = max(0, offset - 2)
    excerpt = result[start : offset + 4]
    if not excerpt:
        return f"wrote nothing at byte {start}"
    return f"wrote {excerpt.hex(' ')} at byte {start}"


def first_difference(data: Sequence[object], other: Sequence[object]) -> int:
    """Return the length of the common prefix of two byte strings or logs."""
    shorter = min(len(data), len(other))
    return next((i for i in range(shorter) if data[i] != other[i]), shorter)


def why_bytes(args: CallArguments, yours: bytes, ours: bytes) -> str:
    """Explain which part of the record differs."""
    offset = first_difference(yours, ours)
    if offset < LENGTH_BYTES:
        return (
            "the first eight bytes are the length, little-endian, with the padding in the last byte"
        )
    size = int.from_bytes(ours[: LENGTH_BYTES - 1], "little")
    if offset >= LENGTH_BYTES + size:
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
    ending = "a corrupt one" if result.broken else "the end"
    return f"found {len(result.records)} records up to byte {result.end}, followed by {ending}"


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

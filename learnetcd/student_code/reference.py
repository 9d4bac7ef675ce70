"""The reference implementation of each part, with the same signature as yours.

Each function passes its arguments to the code that runs in every member and returns the result, so
the reference always behaves exactly like learnetcd. To see how it works, follow the calls. To work
it out yourself, read only the docstrings, which `learnetcd exercise --stub` prints as a file to
fill in.
"""

from learnetcd.etcd.raft import quorum as counting
from learnetcd.etcd.raft import send_after_sync
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.raft.configuration import Configuration
from learnetcd.etcd.raft.entry import Entry, HardState, Snapshot, StoredState
from learnetcd.etcd.raft.feature_rules import SERVE_READ, START_CHANGE
from learnetcd.etcd.raft.log import RaftLog
from learnetcd.etcd.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    RequestVote,
    RequestVoteReply,
)
from learnetcd.etcd.raft.quorum import VoteResult, committed_index, majority, vote_result
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.rules import COMMIT
from learnetcd.etcd.raft.verdicts.facts import ChangeFacts, CommitFacts, ReadFacts
from learnetcd.etcd.storage.record import (
    CorruptRecordError,
    RecordType,
    make_record,
    pack_record,
    unpack_record,
    verify_checksum,
)
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import with_item
from learnetcd.student_code.values import (
    AppendAnswer,
    AppendRequest,
    ChangingLeader,
    Command,
    Follower,
    Key,
    Leader,
    ReadingLeader,
    ReadLog,
    Record,
    Refuse,
    Remove,
    ShortLog,
    Voter,
    VoteRequest,
    Write,
)

ME, LEADER = 1001, 1002
"""Member IDs that no candidate uses."""


def grant_vote(voter: Voter, request: VoteRequest) -> bool:
    """Return whether `voter` grants its vote to the candidate (Raft Figure 2, RequestVote).

    It rejects the request if the request's term is older than its own, if it has voted for another
    member in this term, or if the candidate's log is less up to date than its own. Logs are
    compared by the term of their last entries, and by length only if those are equal (§5.4.1).

    If the request has a newer term, the voter has already adopted it and cleared its vote.
    """
    begin = Snapshot(voter.last_index, voter.last_term, Configuration((request.candidate, ME)))
    core = _core(begin, HardState(voter.current_term, voter.voted_for))
    candidate = request.candidate, ME, request.term
    core.step(RequestVote(*candidate, request.last_index, request.last_term))
    return any(isinstance(reply, RequestVoteReply) and reply.granted for reply in core.promises)


def append_entries(follower: Follower, request: AppendRequest) -> AppendAnswer:
    """Return `follower`'s new state and its response to an AppendEntries (Raft Figure 2).

    1. Reject a request whose term is older than the follower's.
    2. Reject it if the log has no entry at previous_index with previous_term. Index 0 always
       matches.
    3. If an existing entry conflicts with a new one (same index, different term), delete it and
       all that follow it. Delete nothing otherwise: this may be a delayed request, and the later
       entries may already have been acknowledged.
    4. Append the new entries that are not already in the log.
    5. If the leader's commit index is higher than the follower's, advance to it, but not past the
       last new entry (or previous_index, if there are no entries).

    Committed entries never conflict: previous_index is at least the follower's commit index.
    """
    log, commit_index = follower.log, follower.commit_index
    begin = Snapshot(0, 0, Configuration((ME, LEADER)))
    core = _core(begin, HardState(follower.current_term, 0, commit_index), log)
    previous = request.previous_index, request.previous_term
    core.step(
        AppendEntries(LEADER, ME, request.term, *previous, request.entries, request.commit_index)
    )
    reply = core.promises[-1] if core.promises else None
    if not isinstance(reply, AppendEntriesReply) or reply.rejected or reply.term > request.term:
        return AppendAnswer(False, log, commit_index)
    now = core.log.entries(1, core.log.last_index)
    return AppendAnswer(True, now, core.log.commit_index, reply.index)


def advance_commit(leader: Leader) -> int:
    """Return the leader's new commit index (Raft Figure 2, rules for leaders).

    It is the highest index that a majority has stored, provided that the entry there is from the
    leader's own term (§5.4.2, Figure 8). Otherwise it stays the same. It never decreases.
    """
    match_index = dict(leader.match_index)
    reached = committed_index(tuple(sorted(match_index)), match_index)
    if reached <= leader.commit_index:
        return leader.commit_index
    return reached if COMMIT.allows(commit_facts(leader, reached)) else leader.commit_index


def commit_facts(leader: Leader, index: int) -> CommitFacts:
    """Collect the facts that the commit rule needs."""
    match_index = dict(leader.match_index)
    return CommitFacts(
        index=index,
        entry_term=leader.log[index - 1].term,
        current_term=leader.current_term,
        copies=tuple(sorted(m for m, held in match_index.items() if held >= index)),
        needed=majority(len(match_index)),
        quorum_index=committed_index(tuple(sorted(match_index)), match_index),
    )


def quorum(size: int) -> int:
    """Return how many members of a cluster of `size` must agree on a decision.

    This is the smallest number such that any two groups of that many members overlap, so that two
    groups can never make conflicting decisions. `size` is at least 1.
    """
    return majority(size)


def tolerance(size: int) -> int:
    """Return how many members of a cluster of `size` can fail while it remains available."""
    return counting.tolerance(size)


def commit_index(match_index: dict[int, int]) -> int:
    """Return the highest index that a quorum has stored.

    `match_index` maps each voter to the index up to which it has the leader's log on disk.
    """
    return committed_index(tuple(sorted(match_index)), match_index)


def serve_read(leader: ReadingLeader) -> bool:
    """Return whether `leader` may serve the read now, rather than wait (Raft §8; Thesis §6.4).

    A linearizable read must reflect every write that was acknowledged before it began. A leader can
    miss such a write in two ways: another member may have been elected without its knowledge, or
    its predecessor may have committed entries that it does not know to be committed. Committing an
    entry from its own term rules out the second.
    """
    return SERVE_READ.allows(read_facts(leader))


def read_facts(leader: ReadingLeader) -> ReadFacts:
    """Collect the facts that the rule for serving reads needs."""
    votes = dict.fromkeys(leader.answered, True)
    confirmed = vote_result(leader.voters, votes) is VoteResult.WON
    return ReadFacts(leader.current_term, leader.commit_term, confirmed)


def start_change(leader: ChangingLeader) -> bool:
    """Return whether the leader may append this membership change now (Thesis §4.1, §4.3).

    Two concurrent changes can produce two majorities that do not overlap. A change is in progress
    until it is applied. In a joint configuration, the only change allowed is to leave it; outside
    one, that change is not allowed.
    """
    return START_CHANGE.allows(change_facts(leader))


def change_facts(leader: ChangingLeader) -> ChangeFacts:
    """Collect the facts that the rule for starting a membership change needs."""
    return ChangeFacts(
        leader.last_change, leader.applied_index, leader.is_joint, leader.leaves_joint
    )


def compact(log: ShortLog, index: int) -> ShortLog:
    """Return the log without the entries up to and including `index`, which a snapshot covers.

    The member must still be able to check whether new entries match its log (Raft §7). `index` is
    at most the last entry's index. If those entries are already gone, the log does not change.
    """
    begin = Snapshot(log.snapshot_index, log.snapshot_term, Configuration((ME,)))
    last = log.snapshot_index + len(log.entries)
    ours = RaftLog(StoredState(begin, HardState(0, 0, last), log.entries))
    ours.applied_index = last
    ours.compact(index)
    entries = ours.entries(ours.first_index, ours.last_index)
    return ShortLog(ours.snapshot_index, ours.snapshot_term, entries)


def apply(there: Key | None, command: Command) -> Write | Remove | Refuse:
    """Return the effect of a committed command on its key; `there` is None if the key is missing.

    set             always writes
    create          writes if the key does not exist; otherwise KEY_EXISTS
    update          writes if the key exists; otherwise KEY_NOT_FOUND
    compareAndSwap  writes if the key exists (otherwise KEY_NOT_FOUND) and matches both prev_value
                    (unless it is "") and prev_index (unless it is 0); otherwise COMPARE_FAILED
    delete, compareAndDelete    remove, under the same conditions as update and compareAndSwap
    """
    store = Store()
    names = command.key.strip("/").split("/")
    if there is not None:
        store.set(command.key, there.value)
        node = Node(command.key, there.value, there.modified_index, there.modified_index)
        store.root = with_item(store.root, names, node)
    try:
        _execute(store, command)
    except EtcdError as error:
        return Refuse(error.code)
    return Remove() if command.action in ("delete", "compareAndDelete") else Write(command.value)


def _execute(store: Store, command: Command) -> None:
    value, index = command.prev_value, command.prev_index
    match command.action:
        case "set":
            store.set(command.key, command.value)
        case "create":
            store.create(command.key, command.value)
        case "update":
            store.update(command.key, command.value)
        case "compareAndSwap":
            store.compare_and_swap(command.key, command.value, prev_value=value, prev_index=index)
        case "delete":
            store.delete(command.key)
        case "compareAndDelete":
            store.compare_and_delete(command.key, prev_value=value, prev_index=index)
        case _:
            raise AssertionError(f"unknown action {command.action}")


def write_record(record: Record, running: int) -> bytes:
    """Encode a record as etcd does, given the `running` checksum of the records before it.

        11 00 00 00 00 00 00 87             the body's length, and the amount of padding
        08 02  10 f8 be c2 e1 0a  1a 07 65 6e 74 72 79 20 31      the body: type, checksum, data
        00 00 00 00 00 00 00                padding to a multiple of eight bytes

    This is `Record(2, b"entry 1")` with a running checksum of 0. The length takes eight bytes,
    little-endian; if there is padding, the last byte is 0x80 plus the number of padding bytes. The
    body is `walpb.Record(type, checksum, data).encode()`. The checksum is
    `crc32c.extend(running, data)`, so it covers the data of all records so far.
    """
    return pack_record(make_record(RecordType(record.type), record.data, running))


def must_sync(before: HardState, after: HardState, entries: tuple[Entry, ...]) -> bool:
    """Return whether a batch of records must be fsynced before the member continues.

    The batch contains `entries`, and a state record if `after` differs from `before`. If you return
    True, the votes and acknowledgments that depend on it wait for the fsync. If you return False,
    they are sent immediately, and a power failure may lose the batch.

    A member's term, vote and log must survive a crash (Raft Figure 2, persistent state). It can
    relearn the commit index from the leader.
    """
    old, new = ((state.term, state.vote, state.commit_index) for state in (before, after))
    return send_after_sync.must_sync(old, new, entries)


def read_log(log: bytes, running: int = 0) -> ReadLog:
    """Read records in order, up to the end of the log or the first corrupt record.

    The log ends at a length of 0 or at the end of the bytes. A record is corrupt if it is
    truncated, if its body cannot be decoded (`walpb.Record.decode` raises `MalformedMessageError`),
    or if its checksum does not match the data so far. Ignore everything after it.

    A restarting member recovers its state from these records, and truncates the log at the `end`
    that you return. `running` is the final checksum of the previous file.
    """
    records: list[Record] = []
    at = 0
    try:
        while (found := unpack_record(log, at)) is not None:
            running = verify_checksum(found, running)
            if found.type is not RecordType.CRC:
                records.append(Record(int(found.type), found.record.data or b""))
            at = found.end
    except CorruptRecordError:
        return ReadLog(tuple(records), at, broken=True)
    return ReadLog(tuple(records), at, broken=False)


def _core(begin: Snapshot, hard_state: HardState, log: tuple[Entry, ...] = ()) -> Raft:
    """Create a throwaway Raft core for a single call."""
    return Raft(ME, PROFILES["paper"], StoredState(begin, hard_state, log), seed=1)

"""Cases: an exhaustive set of small inputs for each part.

    grant_vote       every pair of logs ending at up to 3@2, every vote, and a stale term
    append_entries   every log of up to three entries in terms 1 and 2, with every valid message
    quorum           clusters of one to nine members
    commit_index     every distribution of three entries over one to four members
    serve_read       every set of members that could have responded, in four clusters
    start_change     every state of the previous change, with and without joint configurations
    compact          every small log, compacted at every index
    advance_commit   every distribution of three entries over three members; some for four or five
    apply            every command, with and without conditions, on existing and missing keys
    wal              records of every length modulo 8; every small batch; logs that are intact,
                     truncated at any byte, or have a flipped bit

A run tests a part only with the inputs that happen to occur in it. Enumerating all small inputs
also covers those that occur in only one run in a million. Most bugs show up in small cases; this is
the small scope hypothesis (Jackson, "Software Abstractions", 2006).

Inputs that Raft rules out are omitted, because a correct function may rely on Raft's invariants.
"""

from collections.abc import Callable, Iterator
from itertools import combinations, combinations_with_replacement, product

from learnetcd.etcd.storage.record import RecordType
from learnetcd.student_code import reference
from learnetcd.student_code.feedback import CallArguments
from learnetcd.student_code.values import (
    AppendRequest,
    ChangingLeader,
    Command,
    Entry,
    Follower,
    HardState,
    Key,
    Leader,
    ReadingLeader,
    Record,
    ShortLog,
    Voter,
    VoteRequest,
    crc32c,
)

TERMS = ((), (1,), (1, 1), (1, 2), (2, 2), (1, 1, 1), (1, 1, 2), (1, 2, 2), (2, 2, 2))
"""Small logs, each given as the terms of its entries."""


def make_log(terms: tuple[int, ...], first: int = 1) -> tuple[Entry, ...]:
    """Build entries with these terms."""
    return tuple(Entry(first + offset, term) for offset, term in enumerate(terms))


def vote_cases() -> Iterator[CallArguments]:
    """Yield a voter in term 3 with every previous vote and every pair of last entries."""
    ends = [(0, 0), (1, 1), (2, 1), (3, 1), (1, 2), (2, 2), (3, 2)]  # (last index, last term)
    for voter_end, candidate_end, voted_for in product(ends, ends, (0, 1, 2)):
        voter = Voter(3, voted_for, *voter_end)
        request = VoteRequest(3, 1, *candidate_end)
        if voted_for == request.candidate and _is_voter_ahead(voter, request):
            continue  # it compared the logs before it voted
        yield voter, request
    for voted_for in (0, 1):  # a request from an earlier term
        yield Voter(3, voted_for, 0, 0), VoteRequest(2, 1, 3, 1)


def _is_voter_ahead(voter: Voter, request: VoteRequest) -> bool:
    return (voter.last_term, voter.last_index) > (request.last_term, request.last_index)


def can_coexist(first: tuple[int, ...], second: tuple[int, ...]) -> bool:
    """Whether two of `TERMS` can occur in one cluster: a term's leader starts at just one index."""
    return all(first.index(term) == second.index(term) for term in set(first) & set(second))


def append_cases() -> Iterator[CallArguments]:
    """Yield a follower with each small log, and requests from each leader that term 3 can have."""
    for local, inherited in product(TERMS, TERMS):
        if not can_coexist(local, inherited):
            continue
        log = make_log(local)
        leader_log = make_log((*inherited, 3))
        shared = len(set(log) & set(leader_log))
        for commit in range(shared + 1):
            for request in _append_requests(leader_log, shared, commit):
                yield Follower(3, log, commit), request
    # A request from an earlier term.
    yield Follower(2, make_log((1,)), 0), AppendRequest(1, 1, 1, (), 1)


def _append_requests(log: tuple[Entry, ...], shared: int, commit: int) -> Iterator[AppendRequest]:
    """Yield a leader's requests to a follower that has `shared` of the entries in its log."""
    for previous in range(commit, len(log) + 1):  # committed entries are never in dispute
        previous_term = log[previous - 1].term if previous else 0
        for end in range(previous, len(log) + 1):
            # A new leader may know of fewer commits than its follower does.
            for leader_commit in sorted({0, shared, len(log)}):
                yield AppendRequest(3, previous, previous_term, log[previous:end], leader_commit)


def commit_cases() -> Iterator[CallArguments]:
    """Yield a leader in term 2 with various match indexes."""
    for terms in ((1, 1, 2), (1, 2, 2), (2, 2, 2), (1, 1, 1)):
        log = make_log(terms)
        for held in product(range(4), repeat=3):
            median = sorted(held)[1]
            for commit in sorted({0, min(1, median), terms.count(1)}):
                yield (Leader(2, log, commit, dict(enumerate(held, 1))),)
        for held in [(3, 3, 0, 0), (3, 3, 3, 0), (3, 3, 0, 0, 0), (3, 2, 2, 1, 1), (3, 3, 3, 0, 0)]:
            yield (Leader(2, log, 0, dict(enumerate(held, 1))),)
    yield (Leader(2, make_log((2,)), 0, {1: 1}),)


def cluster_size_cases() -> Iterator[CallArguments]:
    """Clusters of one to nine members."""
    return ((size,) for size in range(1, 10))


def match_index_cases() -> Iterator[CallArguments]:
    """Yield every distribution of three entries over one to four members, and some over five."""
    for size in range(1, 5):
        for held in product(range(4), repeat=size):
            yield (dict(enumerate(held, 1)),)
    for held in combinations_with_replacement(range(4), 5):
        yield (dict(enumerate(held, 1)),)


def read_cases() -> Iterator[CallArguments]:
    """Yield a leader in term 2 with every set of responders; member 9 is not a voter."""
    for voters in ((1,), (1, 2, 3), (1, 2, 3, 4), (1, 2, 3, 4, 5)):
        others = (*voters[1:], 9)
        for commit_term, count in product(range(3), range(len(others) + 1)):
            for answered in combinations(others, count):
                yield (ReadingLeader(2, commit_term, voters, (1, *answered)),)


def membership_change_cases() -> Iterator[CallArguments]:
    """Yield every position of the previous change, with every kind of new change."""
    indexes = range(4)
    flags = (False, True)
    for last_change, applied, is_joint, leaves_joint in product(indexes, indexes, flags, flags):
        yield (ChangingLeader(last_change, applied, is_joint, leaves_joint),)


def compact_cases() -> Iterator[CallArguments]:
    """Yield every small log, with and without a snapshot, and every compaction index."""
    for terms, (index, term) in product(TERMS, ((0, 0), (4, 1))):
        log = ShortLog(index, term, make_log(terms, first=index + 1))
        for compact_index in range(index + len(terms) + 1):
            yield log, compact_index


def command_cases() -> Iterator[CallArguments]:
    """Every command on a key."""
    actions = ("set", "create", "update", "delete")
    for existing in (None, Key("a", 3), Key("b", 4)):
        for action in actions:
            value = "" if action == "delete" else "new"
            yield existing, Command(action, "/x", value)
        for prev_value, prev_index in product(("", "a", "b"), (0, 3, 4)):
            if prev_value or prev_index:
                yield existing, Command("compareAndSwap", "/x", "new", prev_value, prev_index)
                yield existing, Command("compareAndDelete", "/x", "", prev_value, prev_index)


def sync_cases() -> Iterator[CallArguments]:
    """Yield every hard state transition, with and without entries."""
    states = [HardState(*numbers) for numbers in product((1, 2), (0, 1, 2), (0, 3))]
    for before, after in product(states, states):
        keeps_its_vote = before.term == after.term and before.vote in (0, after.vote)
        is_legal = before.term < after.term or keeps_its_vote
        if is_legal and before.commit_index <= after.commit_index:
            yield before, after, ()
            yield before, after, make_log((after.term,), first=4)


def record_cases() -> Iterator[CallArguments]:
    """Yield records of all lengths modulo 8, each with the checksum of the log before it."""
    for size in (*range(1, 18), 120, 200, 300):
        record_type = RecordType.ENTRY if size % 2 else RecordType.STATE
        data = bytes(range(1, 1 + size % 200))
        if not data:
            data = b"x" * size
        yield Record(record_type.value, data), 0
        yield Record(RecordType.SNAPSHOT.value, b"z" * size), 0x1F03314E  # any nonzero checksum


def read_log_cases() -> Iterator[CallArguments]:
    """Yield logs that are intact, zero-padded, truncated at each byte, or corrupt."""
    log = b""
    running = 0
    data_offsets: list[int] = []
    for size in (3, 8, 13):
        record = Record(RecordType.ENTRY.value, bytes([size]) * size)
        log += reference.write_record(record, running)
        running = crc32c.extend(running, record.data)
        start = log.rindex(record.data)
        data_offsets += range(start, start + size)
    yield (b"",)
    yield (log,)
    yield (log + bytes(64),)
    for end in range(len(log)):
        yield (log[:end],)
        yield (log[:end].ljust(len(log) + 8, b"\0"),)
    for offset in data_offsets:
        corrupt = bytearray(log)
        corrupt[offset] ^= 0x40  # flip one bit
        yield (bytes(corrupt),)


CASES: dict[str, Callable[[], Iterator[CallArguments]]] = {
    "grant_vote": vote_cases,
    "append_entries": append_cases,
    "quorum": cluster_size_cases,
    "tolerance": cluster_size_cases,
    "commit_index": match_index_cases,
    "serve_read": read_cases,
    "start_change": membership_change_cases,
    "compact": compact_cases,
    "advance_commit": commit_cases,
    "apply": command_cases,
    "write_record": record_cases,
    "must_sync": sync_cases,
    "read_log": read_log_cases,
}
"""The input generator for each function."""


# -- inputs with more than one correct result -----------------------------------------------------


def is_either_result_safe(name: str, args: CallArguments) -> bool:
    """Whether this is a duplicate RequestVote that arrives after its sender has won and appended.

    Figure 2 rejects it, since the voter's log is now ahead, but repeating the vote is harmless.
    """
    if name != "grant_vote":
        return False
    voter, request = args
    is_duplicate = (voter.current_term, voter.voted_for) == (request.term, request.candidate)
    return is_duplicate and _is_voter_ahead(voter, request)


# -- cases that a lesson leaves out --------------------------------------------------------------


def has_conflict(name: str, args: CallArguments) -> bool:
    """Whether the follower's log conflicts with a new entry or with the entry preceding them."""
    if name != "append_entries":
        return False
    follower, request = args
    terms = {entry.index: entry.term for entry in request.entries}
    terms[request.previous_index] = request.previous_term
    return any(terms.get(entry.index, entry.term) != entry.term for entry in follower.log)


def has_gap_or_overlap(name: str, args: CallArguments) -> bool:
    """Whether a request would leave a gap after the follower's log, or overlaps that log."""
    if name != "append_entries":
        return False
    follower, request = args
    return bool(request.previous_index != len(follower.log))


EXCLUDABLE_CASES: dict[str, Callable[[str, CallArguments], bool]] = {
    "conflicts": has_conflict,
    "late": has_gap_or_overlap,
}
"""The kinds of input that a lesson may exclude, by name."""

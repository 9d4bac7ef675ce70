"""A `tiny.raft.Raft` in the state of a real one, its input, and the comparison afterward.

These must be equal: the term, the vote, the role, the leader, the index and term of each entry, the
commit index, each match index, the election timer's progress, and the member's reply. The hint in a
rejection, pipelining and new random timeouts may differ, so no excerpt shows their values.
"""

from random import Random

from learnetcd.etcd.member import inputs
from learnetcd.etcd.raft import messages
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import Candidate, Leader
from learnetcd.etcd.tracing import elections, member_name, replication, storage
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.tiny_code.real_step import (
    CHECK_QUORUM,
    READS_BY_LOG,
    CannotRepeatError,
    RealStep,
    differs,
    lacks,
)
from learnetcd.tiny import raft as tiny

OMITTED = "…"
"""It stands for data that Raft never looks into."""

KEEPS_NONE = "discards all entries that a snapshot covers"
OWN_FSYNC = "would have waited for {}'s own fsync first"

LABELED_ENTRIES = 16
"""Decoding a command takes time, and values rarely show more than the end of a log."""

MAX_ENTRIES = 2000
"""Copying a longer log would delay each key press."""


# -- the state -----------------------------------------------------------------------------------


def copy_of(real: Raft) -> tiny.Raft:
    """A tiny Raft in the same state."""
    configuration = real.configuration
    if configuration.learners or configuration.joint or real.id not in configuration.voters:
        raise lacks("membership changes")
    log = real.log
    if log.last_index - log.first_index > MAX_ENTRIES:
        raise CannotRepeatError("never has so long a log")
    peers = [voter for voter in configuration.voters if voter != real.id]
    raft = start(name_of(real.id), [*map(name_of, peers)], _saved_by(real))
    raft.leader = name_of(real.leader)
    raft.commit_index = log.commit_index
    raft.election_elapsed = real.election_elapsed
    raft.election_timeout = real.election_timeout
    match real.role:
        case Candidate(pre_vote=True):
            raise lacks("pre-votes")
        case Candidate(votes=votes):
            raft.role = "candidate"
            raft.votes = {name_of(voter) for voter, granted in votes.items() if granted}
        case Leader(progress=progress):
            raft.role = "leader"
            raft.next_index = {name_of(peer): progress[peer].next_index for peer in peers}
            raft.match_index = {name_of(peer): progress[peer].match_index for peer in peers}
    return raft


def _saved_by(real: Raft) -> list[tiny.Record]:
    log = real.log
    saved: list[tiny.Record] = [
        tiny.Snapshot(log.snapshot_index, log.snapshot_term, OMITTED),
        tiny.HardState(real.term, name_of(real.vote)),
    ]
    for entry in log.entries(log.first_index, log.last_index):
        is_old = entry.payload and entry.index <= log.last_index - LABELED_ENTRIES
        saved.append(tiny.Entry(entry.index, entry.term, OMITTED) if is_old else entry_of(entry))
    return saved


def start(name: str, peers: list[str], saved: list[tiny.Record]) -> tiny.Raft:
    """A tiny Raft that has just read these records."""
    return tiny.Raft(name, peers, saved, Random(0))


def entry_of(entry: Entry) -> tiny.Entry:
    """An entry whose command is the text on its tile."""
    return tiny.Entry(entry.index, entry.term, str(entry_label(entry)) if entry.payload else "")


def records_of(raft: tiny.Raft) -> list[tiny.Record]:
    """What its WAL holds."""
    snapshot = [raft.log.snapshot] if raft.log.snapshot.index else []
    state = [tiny.HardState(raft.term, raft.voted_for)] if raft.term else []
    return [*snapshot, *state, *raft.log.entries]


def name_of(member: int) -> str:
    """The tiny edition has "" for no member."""
    return member_name(member) if member else ""


# -- the input -----------------------------------------------------------------------------------


def message_of(real: RealStep, raft: tiny.Raft) -> tiny.Message | None:
    """The message that the member has received. A forwarded one counts among its `proposals`."""
    message = real.message
    if message is None or isinstance(message, messages.ForwardProposal):
        return None
    body = _body_of(message, raft, real)
    return tiny.Message(name_of(message.sender), raft.name, message.term, body)


def feed_local_inputs(real: RealStep, raft: tiny.Raft) -> None:
    """Give a tiny Raft what the real one has got from its clock and its disk."""
    for item in real.inputs:
        match item:
            case inputs.CampaignAsked():
                raft.start_election()
            case inputs.TimerFired():
                raft.election_elapsed -= 1  # `tick` counts this tick itself
                raft.tick()
            # The full edition counts its own vote and its own copy only after the fsync.
            case inputs.WalSynced() if raft.role == "candidate":
                raft.count_vote(raft.name)
            case inputs.WalSynced() if raft.role == "leader":
                raft.advance_commit()
            case inputs.SnapshotSaved():
                snapshot = real.after.raft.log.snapshot
                raft.compact(tiny.Snapshot(snapshot.index, snapshot.term, OMITTED))


def proposals(real: RealStep) -> list[str]:
    """The commands that the member has appended, forwarded or dropped."""
    appended = real.all(replication.LeaderAppended)
    if real.has(elections.BecameLeader):  # a tiny leader proposes its own no-op
        appended = [event for event in appended if not event.empty]
    log = real.after.raft.log
    entries = [entry for event in appended for entry in log.entries(event.first, event.last)]
    for message in real.sent:
        if isinstance(message, messages.ForwardProposal):
            entries += [Entry(0, 0, payload) for payload in message.payloads]
    if not all(isinstance(entry.payload, bytes) for entry in entries):
        raise lacks("membership changes")
    dropped = [OMITTED for _ in real.all(replication.ProposalDropped)]
    return [entry_of(entry).command for entry in entries] + dropped


def _body_of(message: messages.Message, raft: tiny.Raft, real: RealStep) -> tiny.Body:
    match message:
        case messages.RequestVote():
            return tiny.RequestVote(message.last_index, message.last_term)
        case messages.RequestVoteReply():
            return tiny.RequestVoteReply(message.granted)
        case messages.AppendEntries(previous_index=index, previous_term=term):
            entries = [*map(entry_of, message.entries)]
            return tiny.AppendEntries(index, term, entries, message.commit_index)
        case messages.AppendEntriesReply(rejected=True):
            # A tiny rejection has only the index at which the logs may match.
            index = message.hint_index if real.before.config.skip_terms else message.index - 1
            return tiny.AppendEntriesReply(False, index)
        case messages.AppendEntriesReply():
            return tiny.AppendEntriesReply(True, message.index)
        case messages.InstallSnapshot(snapshot=snapshot):
            return tiny.InstallSnapshot(tiny.Snapshot(snapshot.index, snapshot.term, OMITTED))
        # A tiny heartbeat is an empty AppendEntries, after an entry that both are known to have.
        case messages.Heartbeat() if not message.read_round or _has_other_topic(real):
            index = max(message.commit_index, raft.commit_index)
            return tiny.AppendEntries(index, raft.log.term_at(index), [], message.commit_index)
        case messages.HeartbeatReply() if not message.read_round or _has_other_topic(real):
            return tiny.AppendEntriesReply(True, raft.match_index.get(name_of(message.sender), 0))
        case messages.RequestPreVote() | messages.RequestPreVoteReply():
            raise lacks("pre-votes")
        case messages.TimeoutNow() | messages.ForwardTransfer():
            raise lacks("leadership transfer")
        case _:
            raise CannotRepeatError(READS_BY_LOG)


def _has_other_topic(real: RealStep) -> bool:
    """Whether the caption of a heartbeat that confirms a read is about something else."""
    return real.event is not None and not isinstance(real.event, replication.HeartbeatHeard)


# -- the outcome ---------------------------------------------------------------------------------


def compare(real: RealStep, raft: tiny.Raft) -> None:
    """Raise an error unless the tiny Raft has ended in the real one's state, with its reply."""
    if real.has(elections.ElectionLost):
        raise CannotRepeatError("lets a rejected candidate wait for its timer")
    if real.has(elections.QuorumChecked) and real.has(elections.LeaderSteppedDown):
        raise lacks(CHECK_QUORUM)
    log = real.after.raft.log
    if real.has(storage.SnapshotSaved) and log.first_index <= log.snapshot.index:
        raise CannotRepeatError(KEEPS_NONE)
    expected = _state(copy_of(real.after.raft))
    for what, value in _state(raft).items():
        if value != expected[what]:
            raise _explain_difference(real, what)
    kinds = tiny.RequestVoteReply | tiny.AppendEntriesReply
    replies = [message.body for message in raft.outbox if isinstance(message.body, kinds)]
    if not all(_is_same_reply(event, replies) for event in real.events):
        raise CannotRepeatError("would reply differently")


def _explain_difference(real: RealStep, what: str) -> CannotRepeatError:
    if real.has(storage.MemberStarted) and what == "commit index":
        return CannotRepeatError("forgets its commit index in a crash")
    raft = real.after.raft
    is_counting = isinstance(raft.role, Candidate | Leader) and what in ("role", "commit index")
    if is_counting and raft.batches:
        return CannotRepeatError(OWN_FSYNC.format(real.name))
    return differs(what)


def _state(raft: tiny.Raft) -> dict[str, object]:
    state: dict[str, object] = {
        "role": raft.role,
        "term": raft.term,
        "vote": raft.voted_for,
        "leader": raft.leader,
        "snapshot": (raft.log.snapshot.index, raft.log.snapshot.term),
        "log": [(entry.index, entry.term) for entry in raft.log.entries],
        "commit index": raft.commit_index,
    }
    if raft.role == "leader":
        return state | {"match index": raft.match_index}
    return state | {"election timer": raft.election_elapsed}


def _is_same_reply(
    event: object, replies: list[tiny.RequestVoteReply | tiny.AppendEntriesReply]
) -> bool:
    match event:
        case elections.VoteGranted():
            return replies == [tiny.RequestVoteReply(True)]
        case elections.VoteRefused():
            return replies == [tiny.RequestVoteReply(False)]
        case elections.OldTermIgnored():
            return bool(replies) == event.answered
        case (
            replication.EntriesAccepted(last=index)
            | replication.AppendNotNeeded(commit_index=index)
        ):
            return replies == [tiny.AppendEntriesReply(True, index)]
        case replication.AppendRefused():
            return [getattr(reply, "success", True) for reply in replies] == [False]
        case _:
            return True

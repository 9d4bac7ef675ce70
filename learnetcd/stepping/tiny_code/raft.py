"""Raft's steps: each runs on a tiny copy, and gets the notes that connect it to the picture.

`code_view.notes` has the words. This module adds where the real run differs from the tiny one.
"""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from learnetcd.etcd.raft import messages
from learnetcd.etcd.raft.replication import (
    match_indexes,
)
from learnetcd.etcd.tracing import elections, replication
from learnetcd.stepping.tiny_code import outbox, raft_copy
from learnetcd.stepping.tiny_code.raft_copy import name_of
from learnetcd.stepping.tiny_code.real_step import (
    READS_BY_LOG,
    CannotRepeatError,
    RealStep,
    lacks,
)
from learnetcd.tiny import raft as tiny
from learnetcd.tiny_stepper.drawing.excerpts import notes
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import Note, difference
from learnetcd.view_model.code import CodeView, record

SKIPS_NO_TERMS = "never skips a whole term when it retries"
OTHER_ENTRIES = "sends its entries in other batches"


@dataclass(frozen=True, kw_only=True)
class TinyStep(notes.RaftStep):
    """A step that has ended like the real one."""

    real: RealStep
    new: tiny.Raft


def repeat(real: RealStep, function: str) -> CodeView:
    """Repeat a step, and show the call of one of Raft's methods."""
    old = raft_copy.copy_of(real.before.raft)
    raft = raft_copy.copy_of(real.before.raft)
    if raft.role == "leader":
        raft.election_elapsed = 0  # a tiny leader's timer stands still
    else:
        raft.election_elapsed = real.after.raft.now - real.before.raft.election_started_at
    if function == "handle_vote_request" and real.has(elections.TermRaised):
        # With etcd's timers, the new term has restarted it. That is no part of this method.
        raft.election_elapsed = real.after.raft.election_elapsed
    message = raft_copy.message_of(real, raft)
    proposals = raft_copy.proposals(real)
    with record([tiny.__file__], lambda code: code.co_qualname in TRACED) as calls:
        if function == "__init__":
            raft = raft_copy.start(raft.name, raft.peers, raft_copy.records_of(raft))
        elif message:
            raft.step(message)
        else:
            raft_copy.feed_local_inputs(real, raft)
        if _lacks_no_op(real) and raft.role == "leader":
            raft.log.entries.pop()
        for command in proposals:
            raft.propose(command)
        if isinstance(real.event, replication.AppendSent | replication.SnapshotSent):
            # The editions retry at different moments, but must choose the same entries.
            raft.outbox.clear()
            raft.send_append(name_of(real.event.member))
    if function == "propose" and not raft.peers:
        # Alone, it commits in the method's last line, whereas etcd waits for its fsync.
        raft.commit_index = real.before.raft.log.commit_index
    raft_copy.compare(real, raft)
    step = TinyStep(
        real=real,
        name=real.name,
        peers=raft.peers,
        quorum=raft.quorum,
        old=old,
        new=raft,
        votes=raft.votes,
        saved=[saved for saved in raft.unsaved if isinstance(saved, tiny.Entry)],
        calls=calls,
        sender=message.sender if message else "",
        term=real.message.term if real.message else 0,
        body=message.body if message else None,
        describe_sending=partial(outbox.describe_sending, real),
    )
    try:
        return EXCERPTS[function](step)
    except notes.NotCalledError:
        raise lacks() from None


def _lacks_no_op(real: RealStep) -> bool:
    return real.has(elections.BecameLeader) and not real.after.config.empty_entry


# -- elections -----------------------------------------------------------------------------------


def _start_election(step: TinyStep) -> CodeView:
    others = []
    if outbox.awaits_own_vote(step.real):
        others.append(difference("self.count_vote(", "in etcd, its own vote waits for the disk"))
    cause = step.real.all(elections.ElectionStarted)[0].reason
    return notes.start_election(step, *others, cause=cause)


def _handle_vote_request(step: TinyStep) -> CodeView:
    event = step.real.event
    assert isinstance(event, elections.VoteGranted | elections.VoteRefused)
    (can_vote, _), _ = event.verdict.reasons()
    if can_vote != (step.new.voted_for in ("", step.sender)):
        raise CannotRepeatError("gives another reason for this vote")
    return notes.handle_vote_request(step, marks_vote=not step.real.box)


def _count_vote(step: TinyStep) -> CodeView:
    others = []
    if _lacks_no_op(step.real):
        others.append(difference("self.propose(", "this scene leaves the no-op out"))
    is_waiting = step.name not in step.votes and outbox.awaits_own_vote(step.real)
    remark = "; its own vote waits for the disk" if is_waiting else ""
    return notes.count_vote(step, *others, remark=remark)


def _step(step: TinyStep) -> CodeView:
    real = step.real
    if real.message is None:
        raise lacks()
    if real.has(elections.OldTermIgnored) or real.has(elections.TermRaised):
        return notes.compare_terms(step)
    return _follow(step)


def _follow(step: TinyStep) -> CodeView:
    return notes.follow(step, is_heartbeat=isinstance(step.real.message, messages.Heartbeat))


# -- the leader ----------------------------------------------------------------------------------


def _tick(step: TinyStep) -> CodeView:
    if not step.call_of("tick"):
        raise CannotRepeatError(READS_BY_LOG)  # which sends heartbeats between two ticks
    return notes.tick(step)


def _propose(step: TinyStep) -> CodeView:
    real = step.real
    raft = step.new
    if dropped := real.all(replication.ProposalDropped):
        if raft.leader:
            raise CannotRepeatError("would not drop this request")
        note = Note("elif self.leader", "False, so it is dropped", [(False, dropped[0].reason)])
        return step.show("propose", note)
    if raft.role != "leader" and isinstance(real.message, messages.ForwardProposal):
        raise CannotRepeatError("forwards a request only once")
    commands = raft_copy.proposals(real) or [""]
    if len(commands) > 1:
        raise CannotRepeatError("proposes one request at a time")
    # In Inside, the box that is lit is the one that appends.
    others = [outbox.broadcast_note(real, raft.peers, "it", is_decisive=not real.box)]
    if not raft.peers:
        others.append(difference("self.advance_commit(", "etcd commits it only after the fsync"))
    remark = ", and queues it for the WAL" if real.box else ""
    return notes.propose(step, commands[0], *others, remark=remark)


def _send_append(step: TinyStep) -> CodeView:
    event = step.real.event
    if not isinstance(event, replication.AppendSent | replication.SnapshotSent):
        raise lacks()
    peer = name_of(event.member)
    match event, step.new.outbox[0].body:
        case replication.SnapshotSent(index=index), tiny.InstallSnapshot(snapshot):
            if index != snapshot.index:
                raise CannotRepeatError(raft_copy.KEEPS_NONE)
            reason = f"{peer} needs entry {step.new.next_index[peer]}, which has been discarded"
            return step.show(
                "send_append",
                Note("if index <", reasons=[(True, reason)]),
                Note("self.send(peer, InstallSnapshot(", f"the snapshot up to entry {index}"),
                difference("self.send(peer, AppendEntries(", "etcd's heartbeats are separate"),
                arguments=f"peer = {peer!r}",
            )
        case replication.AppendSent() as sent, tiny.AppendEntries(index, _, entries) as body:
            if (index, index + len(entries)) == (sent.previous_index, sent.last):
                note = Note("self.send(", notes.describe_append(body))
                return step.show("send_append", note, arguments=f"peer = {peer!r}")
    raise CannotRepeatError(OTHER_ENTRIES)


def _handle_append_reply(step: TinyStep) -> CodeView:
    real = step.real
    if not isinstance(step.body, tiny.AppendEntriesReply):
        return _advance_commit(step)  # the full edition's leader acknowledges its own fsync
    if not step.call_of("handle_append_reply"):
        return notes.handle_append_reply(step)
    if step.body.success:
        return _handle_success(step)
    retries = [sent for sent in step.new.outbox if isinstance(sent.body, tiny.AppendEntries)]
    moved = [event.next_index for event in real.all(replication.NextIndexMovedBack)]
    if moved != [step.new.next_index[step.sender] for _ in retries]:
        if real.before.config.skip_terms:
            raise CannotRepeatError(SKIPS_NO_TERMS)
        raise CannotRepeatError("would retry from another entry")
    return notes.handle_append_reply(step)


def _handle_success(step: TinyStep) -> CodeView:
    peer = step.sender
    sent = outbox.appends_to(step.real, peer)
    answers_heartbeat = isinstance(step.real.message, messages.HeartbeatReply)
    if answers_heartbeat and sent:
        raise CannotRepeatError("resends entries with its next heartbeat")
    others = []
    has_sent = any(message.receiver == peer for message in step.new.outbox)
    if has_sent and not sent:
        others.append(difference("self.send_append(", outbox.describe_holding([peer])))
    elif sent and not has_sent:
        if any(getattr(message, "entries", True) for message in sent):
            raise CannotRepeatError(OTHER_ENTRIES)
        remark = f"here, etcd also sends {peer} the commit index"
        others.append(Note("self.advance_commit(", remark, is_decisive=False))
    return notes.handle_append_reply(step, *others, answers_heartbeat=answers_heartbeat)


def _advance_commit(step: TinyStep) -> CodeView:
    real = step.real
    if match_indexes(real.after.raft)[real.after.id] != step.new.log.last.index:
        raise CannotRepeatError(raft_copy.OWN_FSYNC.format(real.name))
    broadcast = outbox.broadcast_note(real, step.new.peers, "the commit index", is_decisive=False)
    return notes.advance_commit(step, broadcast)


# -- the follower --------------------------------------------------------------------------------


def _handle_append(step: TinyStep) -> CodeView:
    real = step.real
    if not isinstance(step.body, tiny.AppendEntries):
        return notes.handle_snapshot(step)  # which can also advance the commit index
    if isinstance(real.event, replication.CommitLearned):
        return notes.learn_commit(step, is_heartbeat=isinstance(real.message, messages.Heartbeat))
    is_rejected = real.has(replication.AppendRefused)
    has_conflict = is_rejected and step.body.previous_index <= step.new.log.last.index
    if has_conflict and real.before.config.skip_terms:  # the reply's hint is then the whole point
        raise CannotRepeatError(SKIPS_NO_TERMS)
    return notes.handle_append(step)


# -- snapshots and restarts ----------------------------------------------------------------------


def _compact(step: TinyStep) -> CodeView:
    value = f"discards the entries up to {step.new.log.snapshot.index}"
    saved = "saves the snapshot; etcd keeps it in a file beside the WAL"
    return step.show("compact", Note("self.load(", value), Note("self.unsaved =", saved))


def _restart(step: TinyStep) -> CodeView:
    return step.show(
        "__init__",
        Note("for record in saved", f"from its disk: {notes.describe_saved(step.new)}"),
        Note("self.load(", ""),
        Note("self.role:", "", is_decisive=False),
        Note("self.commit_index =", f"back to {step.new.commit_index}", is_decisive=False),
    )


EXCERPTS: dict[str, Callable[[TinyStep], CodeView]] = {
    "start_election": _start_election,
    "handle_vote_request": _handle_vote_request,
    "count_vote": _count_vote,
    "step": _step,
    "follow": _follow,
    "tick": _tick,
    "propose": _propose,
    "send_append": _send_append,
    "handle_append_reply": _handle_append_reply,
    "advance_commit": _advance_commit,
    "handle_append": _handle_append,
    "handle_snapshot": notes.handle_snapshot,
    "compact": _compact,
    "__init__": _restart,
}
TRACED = {f"Raft.{method}" for method in (*EXCERPTS, "reject_old_request")}

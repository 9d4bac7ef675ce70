"""Raft's steps: each runs on a tiny copy, and gets the notes that connect it to the picture.

The values come from the tiny run. The reasons are those that Why gives for the real one.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from learnetcd.etcd.raft import messages
from learnetcd.etcd.raft.replication import (
    collect_append_facts,
    collect_commit_facts,
    match_indexes,
)
from learnetcd.etcd.raft.rules import ACCEPT_APPEND, COMMIT
from learnetcd.etcd.tracing import elections, replication
from learnetcd.stepping.repeat import outbox, raft_copy
from learnetcd.stepping.repeat.excerpt import Note, Reasons, difference, excerpt, listed
from learnetcd.stepping.repeat.raft_copy import name_of
from learnetcd.stepping.repeat.real_step import (
    READS_BY_LOG,
    CannotRepeatError,
    RealStep,
    lacks,
)
from learnetcd.tiny import raft as tiny
from learnetcd.util.text import describe_entries, join_with_and
from learnetcd.view_model.code import Call, CodeView, record

SKIPS_NO_TERMS = "never skips a whole term when it retries"
OTHER_ENTRIES = "sends its entries in other batches"


@dataclass(frozen=True)
class TinyStep:
    """A step that has ended like the real one."""

    real: RealStep
    raft: tiny.Raft
    calls: list[Call]
    sender: str
    body: tiny.Body | None

    def has_called(self, function: str) -> bool:
        """Whether a method of the tiny Raft has run."""
        return any(call.function == function for call in self.calls)

    def show(
        self,
        function: str,
        *notes: Note,
        arguments: str = "",
        only_noted: bool = False,
    ) -> CodeView:
        """The excerpt of a method's last call."""
        for call in reversed(self.calls):
            if call.function == function:
                return excerpt(
                    call,
                    self.real.name,
                    *notes,
                    arguments=arguments,
                    only_noted=only_noted,
                )
        raise lacks()

    @property
    def new_entries(self) -> list[tiny.Entry]:
        """The entries that the step has saved."""
        return [saved for saved in self.raft.unsaved if isinstance(saved, tiny.Entry)]


def repeat(real: RealStep, function: str) -> CodeView:
    """Repeat a step, and show the call of one of Raft's methods."""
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
    sender, body = (message.sender, message.body) if message else ("", None)
    return EXCERPTS[function](TinyStep(real, raft, calls, sender, body))


def _lacks_no_op(real: RealStep) -> bool:
    return real.has(elections.BecameLeader) and not real.after.config.empty_entry


# -- elections -----------------------------------------------------------------------------------


def _start_election(step: TinyStep) -> CodeView:
    real = step.real
    raft = step.raft
    asks = f"asks {join_with_and(raft.peers)}"
    requests = outbox.describe_sending(real, messages.RequestVote, asks, "each request")
    notes = [
        Note("self.save(", f"enters term {raft.term}, and votes for itself"),
        Note("self.send(", requests),
    ]
    if outbox.awaits_own_vote(real):
        notes.append(difference("self.count_vote(", "in etcd, its own vote waits for the disk"))
    reason = real.all(elections.ElectionStarted)[0].reason
    return step.show("start_election", *notes, arguments=reason)


def _handle_vote_request(step: TinyStep) -> CodeView:
    event = step.real.event
    assert isinstance(event, elections.VoteGranted | elections.VoteRefused)
    granted = event.verdict.allowed
    (can_vote, about_vote), (up_to_date, about_log) = event.verdict.reasons()
    if can_vote != (step.raft.voted_for in ("", step.sender)):
        raise CannotRepeatError("gives another reason for this vote")
    answer = "yes" if granted else "no"
    reply = outbox.describe_sending(
        step.real, messages.RequestVoteReply, f"{answer}, to {step.sender}", f"its {answer}"
    )
    return step.show(
        "handle_vote_request",
        Note("can_vote =", "", [(can_vote, about_vote)], can_vote == granted),
        Note("up_to_date =", None, [(up_to_date, about_log)], up_to_date == granted),
        Note("self.save(", f"votes for {step.sender}", is_decisive=not step.real.box),
        Note("self.send(", reply, is_decisive=False),
        arguments=f"from {step.sender}: {step.body}",
    )


def _count_vote(step: TinyStep) -> CodeView:
    raft = step.raft
    if not step.has_called("count_vote"):
        reason = f"{raft.name} is no longer a candidate"
        if raft.role == "candidate":
            reason = f"{step.sender} has denied its vote"
        return _ignored(step, Note("case RequestVoteReply(", reasons=[(False, reason)]))
    has_won = raft.role == "leader"
    tally = f"{raft.quorum} of {len(raft.peers) + 1} votes are a majority"
    if not has_won:
        tally = f"it needs {raft.quorum} of {len(raft.peers) + 1} votes"
    votes = f"votes from {join_with_and(sorted(raft.votes))}"
    if raft.name not in raft.votes and outbox.awaits_own_vote(step.real):
        votes += "; its own vote waits for the disk"
    no_op = Note("self.propose(", listed(step.new_entries[:1]), is_decisive=False)
    if _lacks_no_op(step.real):
        no_op = difference("self.propose(", "this scene leaves the no-op out")
    return step.show(
        "count_vote",
        Note("self.votes.add(", votes, is_decisive=False),
        Note("if len(self.votes)", reasons=[(has_won, tally)]),
        Note("self.role,", ""),
        no_op,
        arguments=f"voter = {step.sender or raft.name!r}",
    )


def _ignored(step: TinyStep, case: Note) -> CodeView:
    note = case._replace(value="no match, so nothing changes")
    return step.show("step", note, arguments=f"from {step.sender}: {step.body}")


def _step(step: TinyStep) -> CodeView:
    real = step.real
    if real.message is None:
        raise lacks()
    arguments = f"from {step.sender}, in term {real.message.term}"
    if real.has(elections.OldTermIgnored):
        outcome = "sends nothing"
        if step.raft.outbox:
            reply = f"replies with term {step.raft.term}"
            outcome = outbox.describe_sending(real, messages.Message, reply, "its reply")
        return step.show(
            "step",
            Note("if message.term <", reasons=[(True, "the message is from an earlier term")]),
            Note("self.reject_old_request(", outcome),
            arguments=arguments,
        )
    if not real.has(elections.TermRaised):
        return _follow(step)
    return step.show(
        "step",
        Note("if message.term >", reasons=[(True, f"{step.sender} is in a later term")]),
        Note("self.save(", f"enters term {step.raft.term}"),
        Note("self.role,", "steps down" if real.has(elections.LeaderSteppedDown) else ""),
        arguments=arguments,
        only_noted=True,
    )


def _follow(step: TinyStep) -> CodeView:
    is_heartbeat = isinstance(step.real.message, messages.Heartbeat)
    is_new = step.real.before.raft.leader != step.real.after.raft.leader
    return step.show(
        "follow",
        Note("self.role,", f"follows {step.sender}", is_decisive=is_new),
        Note("self.reset_election_timer(", f"{step.raft.name}'s timer starts over"),
        arguments=f"a {'heartbeat' if is_heartbeat else 'message'} from {step.sender}",
    )


# -- the leader ----------------------------------------------------------------------------------


def _tick(step: TinyStep) -> CodeView:
    if not step.has_called("tick"):
        raise CannotRepeatError(READS_BY_LOG)  # which sends heartbeats between two ticks
    peers = join_with_and(step.raft.peers) or "nobody"
    return step.show("tick", Note("self.broadcast_append(", f"a heartbeat to {peers}"))


def _propose(step: TinyStep) -> CodeView:
    real = step.real
    raft = step.raft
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
    appended = f"appends {listed(step.new_entries[-1:])}"
    commit = Note("self.advance_commit(", "nothing to commit yet", is_decisive=False)
    if not raft.peers:
        commit = difference("self.advance_commit(", "etcd commits it only after the fsync")
    return step.show(
        "propose",
        Note("if self.role", f"{raft.name} is a {raft.role}", is_decisive=False),
        Note("self.save(", f"{appended}, and queues it for the WAL" if real.box else appended),
        # In Inside, the box that is lit is the one that appends.
        outbox.broadcast_note(real, raft.peers, "it", is_decisive=not real.box),
        commit,
        Note("self.send(", f"to {raft.leader}"),
        arguments=f"command = {commands[0]!r}",
    )


def _send_append(step: TinyStep) -> CodeView:
    event = step.real.event
    if not isinstance(event, replication.AppendSent | replication.SnapshotSent):
        raise lacks()
    peer = name_of(event.member)
    match event, step.raft.outbox[0].body:
        case replication.SnapshotSent(index=index), tiny.InstallSnapshot(snapshot):
            if index != snapshot.index:
                raise CannotRepeatError(raft_copy.KEEPS_NONE)
            reason = f"{peer} needs entry {step.raft.next_index[peer]}, which has been discarded"
            return step.show(
                "send_append",
                Note("if index <", reasons=[(True, reason)]),
                Note("self.send(peer, InstallSnapshot(", f"the snapshot up to entry {index}"),
                difference("self.send(peer, AppendEntries(", "etcd's heartbeats are separate"),
                arguments=f"peer = {peer!r}",
            )
        case replication.AppendSent() as sent, tiny.AppendEntries(index, _, entries) as body:
            if (index, index + len(entries)) == (sent.previous_index, sent.last):
                note = Note("self.send(", _describe_append(body))
                return step.show("send_append", note, arguments=f"peer = {peer!r}")
    raise CannotRepeatError(OTHER_ENTRIES)


def _handle_append_reply(step: TinyStep) -> CodeView:
    real = step.real
    peer = step.sender
    if not isinstance(step.body, tiny.AppendEntriesReply):
        return _advance_commit(step)  # the full edition's leader acknowledges its own fsync
    if not step.has_called("handle_append_reply"):
        reason = f"{real.name} is not the leader"
        return _ignored(step, Note("case AppendEntriesReply(", reasons=[(False, reason)]))
    if step.body.success:
        return _handle_success(step)
    retries = [sent for sent in step.raft.outbox if isinstance(sent.body, tiny.AppendEntries)]
    moved = [event.next_index for event in real.all(replication.NextIndexMovedBack)]
    if moved != [step.raft.next_index[peer] for _ in retries]:
        if real.before.config.skip_terms:
            raise CannotRepeatError(SKIPS_NO_TERMS)
        raise CannotRepeatError("would retry from another entry")
    return step.show(
        "handle_append_reply",
        Note("if next_index <", is_decisive=not moved),
        Note("self.next_index[peer] =", f"back to entry {step.raft.next_index[peer]}"),
        Note("self.send_append(", "tries again"),
        arguments=f"from {peer}: a rejection",
    )


def _handle_success(step: TinyStep) -> CodeView:
    real = step.real
    peer = step.sender
    sent = outbox.appends_to(real, peer)
    arguments = f"from {peer}: {step.body}"
    if isinstance(real.message, messages.HeartbeatReply):
        if sent:
            raise CannotRepeatError("resends entries with its next heartbeat")
        arguments = f"from {peer}: the reply to a heartbeat"
    has_moved = real.has(replication.MatchAdvanced)
    match_index = f"{peer}'s match index is {'now' if has_moved else 'still'}"
    notes = [Note("self.match_index[peer] =", f"{match_index} {step.raft.match_index[peer]}")]
    has_sent = any(message.receiver == peer for message in step.raft.outbox)
    if has_sent and not sent:
        notes.append(difference("self.send_append(", outbox.describe_holding([peer])))
    elif sent and not has_sent:
        if any(getattr(message, "entries", True) for message in sent):
            raise CannotRepeatError(OTHER_ENTRIES)
        remark = f"here, etcd also sends {peer} the commit index"
        notes.append(Note("self.advance_commit(", remark, is_decisive=False))
    return step.show("handle_append_reply", *notes, arguments=arguments)


def _advance_commit(step: TinyStep) -> CodeView:
    real = step.real
    raft = step.raft
    if match_indexes(real.after.raft)[real.after.id] != raft.log.last.index:
        raise CannotRepeatError(raft_copy.OWN_FSYNC.format(real.name))
    stored = {raft.name: raft.log.last.index, **raft.match_index}
    holders = sorted(stored, key=lambda name: -stored[name])
    on_majority = stored[holders[raft.quorum - 1]]
    committed = real.before.raft.log.commit_index
    # Unless a majority has something new, the question is the entry that was just acknowledged.
    index = on_majority if on_majority > committed else stored[step.sender or raft.name]
    reasons = [(False, f"entry {index} is already committed")]
    if index > committed:
        verdict = COMMIT.verdict(collect_commit_facts(real.after.raft, index))
        (is_stored, copies), about_term = verdict.reasons()
        reasons = [(is_stored, f"entry {index}: {copies}")]
        if is_stored:
            reasons.append(about_term)
    indexes = ", ".join(f"{name}: {stored[name]}" for name in holders)
    return step.show(
        "advance_commit",
        Note(
            "stored =", f"last entries, as far as {raft.name} knows ({indexes})", is_decisive=False
        ),
        Note("index =", f"{on_majority}, the last on a majority", is_decisive=False),
        Note("if index >", reasons=reasons),
        Note("self.commit_index =", f"commits {describe_entries(committed + 1, index)}"),
        outbox.broadcast_note(real, raft.peers, "the commit index", is_decisive=False),
    )


# -- the follower --------------------------------------------------------------------------------


def _handle_append(step: TinyStep) -> CodeView:
    real = step.real
    if not isinstance(step.body, tiny.AppendEntries):
        return _handle_snapshot(step)  # which can also advance the commit index
    if isinstance(real.event, replication.CommitLearned):
        return _learn_commit(step, step.body)
    arguments = f"from {step.sender}: {_describe_append(step.body)}"
    if real.has(replication.AppendNotNeeded):
        reason = f"it has already committed entry {step.raft.commit_index}"
        return step.show(
            "handle_append",
            Note("if index <", reasons=[(True, reason)]),
            Note("self.send(", outbox.describe_ack(real, step.raft.commit_index)),
            arguments=arguments,
        )
    saved = step.new_entries
    overlap = [(True, event.verdict.because()) for event in real.all(replication.EntriesRemoved)]
    if not saved:
        overlap = [(False, "it already has these entries")]
    stored = listed(saved)
    for removed in real.all(replication.EntriesRemoved):
        old = describe_entries(removed.first, removed.last)
        stored = f"discards its {old}, and stores {stored}"
    is_rejected = real.has(replication.AppendRefused)
    has_conflict = is_rejected and step.body.previous_index <= step.raft.log.last.index
    if has_conflict and real.before.config.skip_terms:  # the reply's hint is then the whole point
        raise CannotRepeatError(SKIPS_NO_TERMS)
    reply = messages.AppendEntriesReply
    rejection = outbox.describe_sending(real, reply, "rejects the request", "the rejection")
    return step.show(
        "handle_append",
        Note("elif self.log.term_at(", str(is_rejected), _consistency_reasons(real), is_rejected),
        Note("self.send(self.leader, AppendEntriesReply(False", rejection),
        Note("if self.log.term_at(", str(bool(saved)), overlap, bool(overlap)),
        Note("self.save(", stored),
        Note("self.commit_index =", _describe_rise(step), is_decisive=False),
        Note(
            "self.send(self.leader, AppendEntriesReply(True",
            outbox.describe_ack(real, step.body.previous_index + len(step.body.entries)),
            is_decisive=not real.has(replication.EntriesRemoved),
        ),
        arguments=arguments,
    )


def _describe_rise(step: TinyStep) -> str:
    """How a follower's commit index has changed; empty if it has not."""
    old, new = step.real.before.raft.log.commit_index, step.raft.commit_index
    return f"rises from {old} to {new}" if new > old else ""


def _learn_commit(step: TinyStep, request: tiny.AppendEntries) -> CodeView:
    real = step.real
    new = step.raft.commit_index
    reason = f"{step.sender} has committed entry {new}, and {step.raft.name} has it"
    reply = outbox.describe_ack(real, request.previous_index + len(request.entries))
    if isinstance(real.message, messages.Heartbeat):
        reply = "replies to the heartbeat"
    return step.show(
        "handle_append",
        Note("self.save(", listed(step.new_entries), is_decisive=False),
        Note("self.commit_index =", _describe_rise(step), [(True, reason)]),
        Note("self.send(", reply, is_decisive=False),
        arguments=f"from {step.sender}",
        only_noted=True,
    )


def _consistency_reasons(real: RealStep) -> Reasons:
    """The tiny edition checks both of the rule's clauses with one comparison."""
    assert isinstance(real.message, messages.AppendEntries)
    facts = collect_append_facts(real.before.raft, real.message)
    about_index, about_term = ACCEPT_APPEND.verdict(facts).reasons()
    return [about_term if facts.term_there else about_index]


def _describe_append(request: tiny.AppendEntries) -> str:
    index = request.previous_index
    entries = "no entries"
    if request.entries:
        entries = describe_entries(index + 1, index + len(request.entries))
    previous = f"previous_index={index}, previous_term={request.previous_term}"
    return f"{entries}, {previous}, commit_index={request.commit_index}"


# -- snapshots and restarts ----------------------------------------------------------------------


def _handle_snapshot(step: TinyStep) -> CodeView:
    assert isinstance(step.body, tiny.InstallSnapshot)
    index = step.body.snapshot.index
    is_needed = step.has_called("compact")
    reason = f"its log {'lacks' if is_needed else 'has'} the snapshot's last entry"
    return step.show(
        "handle_snapshot",
        Note("if snapshot.index >"),
        Note("if self.log.term_at(", "", [(is_needed, reason)]),
        Note("self.compact(", "the snapshot replaces its log"),
        Note("self.commit_index =", is_decisive=False),
        Note(
            "self.send(", outbox.describe_ack(step.real, step.raft.commit_index), is_decisive=False
        ),
        arguments=f"from {step.sender}: the snapshot up to entry {index}",
    )


def _compact(step: TinyStep) -> CodeView:
    value = f"discards the entries up to {step.raft.log.snapshot.index}"
    saved = "saves the snapshot; etcd keeps it in a file beside the WAL"
    return step.show("compact", Note("self.load(", value), Note("self.unsaved =", saved))


def _restart(step: TinyStep) -> CodeView:
    return step.show(
        "__init__",
        Note("for record in saved", f"from its disk: {describe_saved(step.raft)}"),
        Note("self.load(", ""),
        Note("self.role:", "", is_decisive=False),
        Note("self.commit_index =", f"back to {step.raft.commit_index}", is_decisive=False),
    )


def describe_saved(raft: tiny.Raft) -> str:
    """Say what a member that has just started has found."""
    log = raft.log
    found = [f"term {raft.term}", f"its vote for {raft.voted_for}" if raft.voted_for else "no vote"]
    if log.entries:
        found.append(describe_entries(log.entries[0].index, log.last.index))
    else:
        found.append("no entries after its snapshot" if log.snapshot.index else "no entries")
    return join_with_and(found)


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
    "handle_snapshot": _handle_snapshot,
    "compact": _compact,
    "__init__": _restart,
}
TRACED = {f"Raft.{method}" for method in EXCERPTS}

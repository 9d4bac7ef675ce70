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
from learnetcd.stepping.code_view import Call, CodeView, record
from learnetcd.stepping.repeat import raft_copy
from learnetcd.stepping.repeat.excerpt import Note, Reasons, excerpt, listed
from learnetcd.stepping.repeat.raft_copy import name_of
from learnetcd.stepping.repeat.real_step import (
    READ_INDEX,
    CannotRepeatError,
    RealStep,
    differs,
    lacks,
)
from learnetcd.tiny import raft as tiny
from learnetcd.util.text import join_with_and

SKIPS_NO_TERMS = "does not skip whole terms"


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
        until: str = "",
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
                    until=until,
                    only_noted=only_noted,
                )
        raise lacks()

    @property
    def new_entries(self) -> list[tiny.Entry]:
        """The entries that the step has saved."""
        return [each for each in self.raft.unsaved if isinstance(each, tiny.Entry)]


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
        # Alone, it commits in the method's last line. The excerpt stops before that.
        raft.commit_index = real.before.raft.log.commit_index
    raft_copy.compare(real, raft)
    sender, body = (message.sender, message.body) if message else ("", None)
    return EXCERPTS[function](TinyStep(real, raft, calls, sender, body))


def _lacks_no_op(real: RealStep) -> bool:
    return real.has(elections.BecameLeader) and not real.after.config.empty_entry


# -- elections -----------------------------------------------------------------------------------


def _start_election(step: TinyStep) -> CodeView:
    raft = step.raft
    return step.show(
        "start_election",
        Note("self.save(", f"enters term {raft.term}, and votes for itself"),
        Note("self.send(", f"asks {join_with_and(raft.peers)}"),
        arguments=step.real.all(elections.ElectionStarted)[0].reason,
    )


def _handle_vote_request(step: TinyStep) -> CodeView:
    event = step.real.event
    assert isinstance(event, elections.VoteGranted | elections.VoteRefused)
    granted = event.verdict.allowed
    (can_vote, about_vote), (up_to_date, about_log) = event.verdict.reasons()
    if can_vote != (step.raft.voted_for in ("", step.sender)):
        raise CannotRepeatError("would have another reason")
    reply = f"yes, to {step.sender}, once it is on disk" if granted else f"no, to {step.sender}"
    return step.show(
        "handle_vote_request",
        Note("can_vote =", "", [(can_vote, about_vote)], can_vote == granted),
        Note("up_to_date =", None, [(up_to_date, about_log)], up_to_date == granted),
        Note("self.save(", f"votes for {step.sender}"),
        Note("self.send(", reply, is_decisive=False),
        arguments=f"from {step.sender}: {step.body}",
    )


def _count_vote(step: TinyStep) -> CodeView:
    raft = step.raft
    if not step.has_called("count_vote"):
        reason = f"{raft.name} is no longer a candidate"
        if raft.role == "candidate":
            reason = f"{step.sender} has denied its vote"
        return _ignored(step, "case RequestVoteReply(", reason)
    has_won = raft.role == "leader"
    tally = f"{raft.quorum} of {len(raft.peers) + 1} votes are a majority"
    if not has_won:
        tally = f"it needs {raft.quorum} of {len(raft.peers) + 1} votes"
    no_op = listed(step.new_entries[:1])
    until = ""
    if _lacks_no_op(step.real):
        no_op = "this scene leaves the no-op out"
        until = "self.match_index ="
    return step.show(
        "count_vote",
        Note(
            "self.votes.add(", f"votes from {join_with_and(sorted(raft.votes))}", is_decisive=False
        ),
        Note("if len(self.votes)", reasons=[(has_won, tally)]),
        Note("self.role,", ""),
        Note("self.propose(", no_op, is_decisive=False),
        arguments=f"voter = {step.sender or raft.name!r}",
        until=until,
    )


def _ignored(step: TinyStep, case: str, reason: str) -> CodeView:
    note = Note(case, "no match, so nothing changes", [(False, reason)])
    return step.show("step", note, arguments=f"from {step.sender}: {step.body}")


def _step(step: TinyStep) -> CodeView:
    real = step.real
    if real.message is None:
        raise lacks()
    arguments = f"from {step.sender}, in term {real.message.term}"
    if real.has(elections.OldTermIgnored):
        outcome = f"replies with term {step.raft.term}" if step.raft.outbox else "sends nothing"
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
        raise lacks(READ_INDEX)  # which sends heartbeats between two ticks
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
    is_sent = _shows_broadcast(step)
    is_brief = raft.role == "leader" and not is_sent
    appended = f"appends {listed(step.new_entries[-1:])}"
    notes = [
        Note("if self.role", f"{raft.name} is a {raft.role}", is_decisive=False),
        Note("self.save(", f"{appended}, and queues it for the WAL" if real.box else appended),
        Note("self.send(", f"to {raft.leader}"),
    ]
    if is_sent:
        notes.append(Note("self.broadcast_append(", f"to {join_with_and(raft.peers)}"))
        notes.append(Note("self.advance_commit(", "nothing to commit yet", is_decisive=False))
    return step.show("propose", *notes, arguments=f"command = {commands[0]!r}", only_noted=is_brief)


def _shows_broadcast(step: TinyStep) -> bool:
    """In Inside, later boxes do the sending. And flow control may hold a message back."""
    appends = (each for each in step.real.sent if isinstance(each, messages.AppendEntries))
    receivers = {name_of(each.receiver) for each in appends}
    return bool(receivers) and receivers == set(step.raft.peers) and not step.real.box


def _send_append(step: TinyStep) -> CodeView:
    event = step.real.event
    if not isinstance(event, replication.AppendSent | replication.SnapshotSent):
        raise lacks("flow control")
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
                arguments=f"peer = {peer!r}",
                until="self.send(peer, InstallSnapshot(",  # the picture has no heartbeat with it
            )
        case replication.AppendSent() as sent, tiny.AppendEntries(index, _, entries) as body:
            if (index, index + len(entries)) == (sent.previous_index, sent.last):
                note = Note("self.send(", _describe_append(body))
                return step.show("send_append", note, arguments=f"peer = {peer!r}")
    raise CannotRepeatError("would send other entries")


def _handle_append_reply(step: TinyStep) -> CodeView:
    real = step.real
    peer = step.sender
    if not isinstance(step.body, tiny.AppendEntriesReply):
        return _advance_commit(step)  # the full edition's leader acknowledges its own fsync
    if not step.has_called("handle_append_reply"):
        return _ignored(step, "case AppendEntriesReply(", f"{real.name} is not the leader")
    arguments = f"from {peer}: {step.body}"
    if step.body.success:
        if isinstance(real.message, messages.HeartbeatReply):
            if real.has(replication.AppendSent) or real.has(replication.SnapshotSent):
                raise CannotRepeatError("retries with its next heartbeat instead")
            arguments = f"from {peer}: the reply to a heartbeat"
        has_moved = real.has(replication.MatchAdvanced)
        index = step.raft.match_index[peer]
        value = f"{peer}'s match index is {'now' if has_moved else 'still'} {index}"
        return step.show(
            "handle_append_reply", Note("self.match_index[peer] =", value), arguments=arguments
        )
    retries = [each.body for each in step.raft.outbox if isinstance(each.body, tiny.AppendEntries)]
    moved = [each.next_index for each in real.all(replication.NextIndexMovedBack)]
    if moved != [step.raft.next_index[peer] for _ in retries]:
        if real.before.config.skip_terms:
            raise CannotRepeatError(SKIPS_NO_TERMS)
        raise differs("next index")
    return step.show(
        "handle_append_reply",
        Note("if next_index <", is_decisive=not moved),
        Note("self.next_index[peer] =", f"back to entry {step.raft.next_index[peer]}"),
        Note("self.send_append(", "tries again"),
        arguments=f"from {peer}: a rejection",
    )


def _advance_commit(step: TinyStep) -> CodeView:
    real = step.real
    raft = step.raft
    if match_indexes(real.after.raft)[real.after.id] != raft.log.last.index:
        raise CannotRepeatError("syncs the leader's copy before it sends any")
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
    stops_early = raft.commit_index > committed and not _shows_broadcast(step)
    indexes = ", ".join(f"{name}: {stored[name]}" for name in holders)
    return step.show(
        "advance_commit",
        Note(
            "stored =", f"last entries, as far as {raft.name} knows ({indexes})", is_decisive=False
        ),
        Note("index =", f"{on_majority}, the last on a majority", is_decisive=False),
        Note("if index >", reasons=reasons),
        Note(
            "self.commit_index =", f"commits {replication.describe_entries(committed + 1, index)}"
        ),
        until="self.commit_index =" if stops_early else "",
    )


# -- the follower --------------------------------------------------------------------------------


def _handle_append(step: TinyStep) -> CodeView:
    real = step.real
    if not isinstance(step.body, tiny.AppendEntries):
        return _handle_snapshot(step)  # which can also advance the commit index
    if isinstance(real.event, replication.CommitLearned):
        return _learn_commit(step)
    arguments = f"from {step.sender}: {_describe_append(step.body)}"
    if real.has(replication.AppendNotNeeded):
        reason = f"it has already committed entry {step.raft.commit_index}"
        return step.show(
            "handle_append",
            Note("if index <", reasons=[(True, reason)]),
            Note("self.send(", f"acknowledges entry {step.raft.commit_index}"),
            arguments=arguments,
        )
    saved = step.new_entries
    overlap = [(True, each.verdict.because()) for each in real.all(replication.EntriesRemoved)]
    if not saved:
        overlap = [(False, "it already has these entries")]
    stored = listed(saved)
    for removed in real.all(replication.EntriesRemoved):
        old = replication.describe_entries(removed.first, removed.last)
        stored = f"discards its {old}, and stores {stored}"
    is_rejected = real.has(replication.AppendRefused)
    has_conflict = is_rejected and step.body.previous_index <= step.raft.log.last.index
    if has_conflict and real.before.config.skip_terms:  # the reply's hint is then the whole point
        raise CannotRepeatError(SKIPS_NO_TERMS)
    ack = f"acknowledges entry {step.body.previous_index + len(step.body.entries)}"
    return step.show(
        "handle_append",
        Note("elif self.log.term_at(", str(is_rejected), _consistency_reasons(real), is_rejected),
        Note("self.send(self.leader, AppendEntriesReply(False", "rejects the request"),
        Note("if self.log.term_at(", str(bool(saved)), overlap, bool(overlap)),
        Note("self.save(", stored),
        Note(
            "self.send(self.leader, AppendEntriesReply(True",
            f"{ack}, once it is on disk" if saved else ack,
            is_decisive=not real.has(replication.EntriesRemoved),
        ),
        arguments=arguments,
    )


def _learn_commit(step: TinyStep) -> CodeView:
    new = step.raft.commit_index
    value = f"rises from {step.real.before.raft.log.commit_index} to {new}"
    reason = f"{step.sender} has committed entry {new}, and {step.raft.name} has it"
    note = Note("self.commit_index =", value, [(True, reason)])
    return step.show("handle_append", note, arguments=f"from {step.sender}", only_noted=True)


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
        entries = replication.describe_entries(index + 1, index + len(request.entries))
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
        arguments=f"from {step.sender}: the snapshot up to entry {index}",
    )


def _compact(step: TinyStep) -> CodeView:
    value = f"discards the entries up to {step.raft.log.snapshot.index}"
    # etcd does not rewrite its WAL, which the next line prepares.
    return step.show("compact", Note("self.load(", value), until="self.load(")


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
        found.append(replication.describe_entries(log.entries[0].index, log.last.index))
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

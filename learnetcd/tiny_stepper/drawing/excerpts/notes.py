"""The notes in words on the tiny edition's code, which Code shows in both editions.

The tiny edition has run a step itself, and the full one has repeated it on a tiny copy. Either
describes it as a `RaftStep`. A note says only what the member's state before and after it shows.
"""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass
from typing import Any

from learnetcd.tiny.raft import AppendEntries, Entry
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import Note, Reasons, excerpt, listed
from learnetcd.util.text import describe_entries, join_with_and
from learnetcd.view_model import clause_sentences as sentences
from learnetcd.view_model.code import Call, CodeView

RaftState = Any
"""A tiny `Raft`, or a `State` that has been copied from one. They name their attributes alike."""

TIMER_EXPIRED = "its election timer expired"
AFTER_FSYNC = "{deed}, after its fsync"
SUBMITTED = Note("event = await member.submit(", "waits here for the result")


class NotCalledError(Exception):
    """The step has not called the method that was to be shown."""


@dataclass(frozen=True, kw_only=True)
class RaftStep:
    """One input of a member's Raft."""

    name: str
    peers: Sequence[str]
    quorum: int
    old: RaftState
    new: RaftState
    votes: Collection[str]
    saved: Sequence[Entry]
    """The entries that it has appended, with their commands as on their tiles."""
    calls: Sequence[Call]
    sender: str
    term: int
    """That of the message, if the input is one."""
    body: Any
    describe_sending: Callable[[str, str, str], str]
    """Say what has become of a message, given its class's name, the deed and a noun for it."""

    def call_of(self, method: str) -> Call | None:
        """The last call of one of Raft's methods."""
        name = f"Raft.{method}"
        return next((call for call in reversed(self.calls) if call.qualified_name == name), None)

    def show(
        self, method: str, *notes: Note, arguments: str = "", only_noted: bool = False
    ) -> CodeView:
        """The excerpt of that call. A later note replaces an earlier one on the same statement."""
        call = self.call_of(method)
        if call is None:
            raise NotCalledError(method)
        return excerpt(call, self.name, *notes, arguments=arguments, only_noted=only_noted)

    def describe_ack(self, index: int) -> str:
        """The value of a statement that acknowledges the log up to an index."""
        deed, noun = f"acknowledges entry {index}", f"the ack of entry {index}"
        return self.describe_sending("AppendEntriesReply", deed, noun)

    def describe_broadcast(self, what: str) -> str:
        """The value of a statement that sends something to all peers."""
        deed = f"sends {what} to {join_with_and(self.peers) or 'nobody'}"
        return self.describe_sending("AppendEntries", deed, what)


def _last(state: RaftState) -> Entry:
    """The end of a log. A snapshot also has an index and a term."""
    last: Entry = (state.log.entries or [state.log.snapshot])[-1]
    return last


def _term_at(state: RaftState, index: int) -> int:
    records = (*state.log.entries, state.log.snapshot)
    return next((record.term for record in reversed(records) if record.index == index), 0)


# -- elections -----------------------------------------------------------------------------------


def start_election(step: RaftStep, *others: Note, cause: str = TIMER_EXPIRED) -> CodeView:
    """A member becomes a candidate."""
    asks = f"asks {join_with_and(step.peers)}"
    return step.show(
        "start_election",
        Note("self.save(", f"enters term {step.new.term}, and votes for itself"),
        Note("self.send(", step.describe_sending("RequestVote", asks, "each request")),
        *others,
        arguments=cause,
    )


def handle_vote_request(step: RaftStep, *, marks_vote: bool = True) -> CodeView:
    """A member grants or denies its vote."""
    vote = step.old.voted_for if step.old.term == step.new.term else ""
    can_vote = vote in ("", step.sender)
    last = _last(step.new)
    theirs, own = (step.body.last_term, step.body.last_index), (last.term, last.index)
    up_to_date = theirs >= own
    granted = can_vote and up_to_date
    answer = "yes" if granted else "no"
    reply = step.describe_sending(
        "RequestVoteReply", f"{answer}, to {step.sender}", f"its {answer}"
    )
    about_vote = (can_vote, sentences.describe_vote(vote, step.new.term))
    about_log = (up_to_date, sentences.compare_logs(step.sender, theirs, own))
    return step.show(
        "handle_vote_request",
        Note("can_vote =", "", [about_vote], can_vote == granted),
        Note("up_to_date =", None, [about_log], up_to_date == granted),
        Note("self.save(", f"votes for {step.sender}", is_decisive=marks_vote),
        Note("self.send(", reply, is_decisive=False),
        arguments=f"from {step.sender}: {step.body}",
    )


def count_vote(step: RaftStep, *others: Note, remark: str = "") -> CodeView:
    """A reply to a vote request arrives."""
    if not step.call_of("count_vote"):
        reason = f"{step.name} is no longer a candidate"
        if step.new.role == "candidate":
            reason = f"{step.sender} has denied its vote"
        return _ignored(step, Note("case RequestVoteReply(", reasons=[(False, reason)]))
    has_won = step.new.role == "leader"
    size = len(step.peers) + 1
    tally = f"it needs {step.quorum} of {size} votes"
    if has_won and 2 * step.quorum > size:
        tally = f"{step.quorum} of {size} votes are a majority"
    votes = f"votes from {join_with_and(sorted(step.votes))}{remark}"
    return step.show(
        "count_vote",
        Note("self.votes.add(", votes, is_decisive=False),
        Note("if len(self.votes)", reasons=[(has_won, tally)]),
        Note("self.role,", ""),
        Note("self.propose(", listed(step.saved[:1]), is_decisive=False),
        *others,
        arguments=f"voter = {step.sender or step.name!r}",
    )


def _ignored(step: RaftStep, case: Note) -> CodeView:
    note = case._replace(value="no match, so nothing changes")
    return step.show("step", note, arguments=f"from {step.sender}: {step.body}")


def compare_terms(step: RaftStep) -> CodeView:
    """A message is from another term."""
    arguments = f"from {step.sender}, in term {step.term}"
    if rejection := step.call_of("reject_old_request"):
        outcome = "sends nothing"
        if rejection.has_run("self.send("):
            reply = f"replies with term {step.new.term}"
            outcome = step.describe_sending("Message", reply, "its reply")
        return step.show(
            "step",
            Note("if message.term <", reasons=[(True, "the message is from an earlier term")]),
            Note("self.reject_old_request(", outcome),
            arguments=arguments,
        )
    return step.show(
        "step",
        Note("if message.term >", reasons=[(True, f"{step.sender} is in a later term")]),
        Note("self.save(", f"enters term {step.new.term}"),
        Note("self.role,", "steps down" if step.old.role == "leader" else ""),
        arguments=arguments,
        only_noted=True,
    )


def follow(step: RaftStep, *, is_heartbeat: bool) -> CodeView:
    """A member hears from its leader."""
    is_new = step.old.leader != step.new.leader
    return step.show(
        "follow",
        Note("self.role,", f"follows {step.sender}", is_decisive=is_new),
        Note("self.reset_election_timer(", f"{step.name}'s timer starts over"),
        arguments=f"a {'heartbeat' if is_heartbeat else 'message'} from {step.sender}",
    )


# -- the leader ----------------------------------------------------------------------------------


def tick(step: RaftStep, what: str = "a heartbeat") -> CodeView:
    """A leader's timer fires."""
    peers = join_with_and(step.peers) or "nobody"
    return step.show("tick", Note("self.broadcast_append(", f"{what} to {peers}"))


def propose(step: RaftStep, command: str, *others: Note, remark: str = "") -> CodeView:
    """A leader appends a command, or a follower forwards it."""
    commit = "nothing to commit yet"
    if step.new.commit_index > step.old.commit_index:
        commit = _describe_commit(step)
    return step.show(
        "propose",
        Note("if self.role", f"{step.name} is a {step.new.role}", is_decisive=False),
        Note("self.save(", f"appends {listed(step.saved[-1:])}{remark}"),
        Note("self.broadcast_append(", step.describe_broadcast("it")),
        Note("self.advance_commit(", commit, is_decisive=False),
        Note("self.send(", f"to {step.new.leader}"),
        *others,
        arguments=f"command = {command!r}",
    )


def handle_append_reply(step: RaftStep, *others: Note, answers_heartbeat: bool = False) -> CodeView:
    """An acknowledgment or a rejection arrives."""
    peer = step.sender
    if not step.call_of("handle_append_reply"):
        reason = f"{step.name} is not the leader"
        return _ignored(step, Note("case AppendEntriesReply(", reasons=[(False, reason)]))
    if not step.body.success:
        return step.show(
            "handle_append_reply",
            Note("if next_index <", is_decisive=not step.call_of("send_append")),
            Note("self.next_index[peer] =", f"back to entry {step.new.next_index[peer]}"),
            Note("self.send_append(", "tries again"),
            arguments=f"from {peer}: a rejection",
        )
    index = step.new.match_index[peer]
    state = "now" if index > step.old.match_index.get(peer, 0) else "still"
    return step.show(
        "handle_append_reply",
        Note("self.match_index[peer] =", f"{peer}'s match index is {state} {index}"),
        *others,
        arguments=f"from {peer}: {'the reply to a heartbeat' if answers_heartbeat else step.body}",
    )


def advance_commit(step: RaftStep, *others: Note) -> CodeView:
    """A leader counts copies."""
    stored = {step.name: _last(step.new).index, **step.new.match_index}
    ranking = sorted(stored, key=lambda name: -stored[name])
    on_quorum = stored[ranking[step.quorum - 1]]
    committed = step.old.commit_index
    # Unless a quorum has something new, the question is the entry that was just acknowledged.
    index = on_quorum if on_quorum > committed else stored[step.sender or step.name]
    reasons = [(False, f"entry {index} is already committed")]
    if index > committed:
        holders = sorted(name for name in stored if stored[name] >= index)
        is_stored = len(holders) >= step.quorum
        copies = sentences.count_copies(holders, step.quorum, is_enough=is_stored)
        reasons = [(is_stored, f"entry {index}: {copies}")]
        if is_stored:
            term, current = _term_at(step.new, index), step.new.term
            reasons.append((term == current, sentences.describe_entry_term(term, current)))
    indexes = ", ".join(f"{name}: {stored[name]}" for name in ranking)
    known = f"last entries, as far as {step.name} knows ({indexes})"
    quorum = "a majority" if step.quorum == len(stored) // 2 + 1 else "its quorum"
    broadcast = step.describe_broadcast("the commit index")
    return step.show(
        "advance_commit",
        Note("stored =", known, is_decisive=False),
        Note("index =", f"{on_quorum}, the last on {quorum}", is_decisive=False),
        Note("if index >", reasons=reasons),
        Note("self.commit_index =", _describe_commit(step)),
        Note("self.broadcast_append(", broadcast, is_decisive=False),
        *others,
    )


def _describe_commit(step: RaftStep) -> str:
    return f"commits {describe_entries(step.old.commit_index + 1, step.new.commit_index)}"


# -- the follower --------------------------------------------------------------------------------


def handle_append(step: RaftStep) -> CodeView:
    """A follower stores entries, or rejects them."""
    request: AppendEntries = step.body
    arguments = f"from {step.sender}: {describe_append(request)}"
    if request.previous_index < step.old.commit_index:
        reason = f"it has already committed entry {step.new.commit_index}"
        return step.show(
            "handle_append",
            Note("if index <", reasons=[(True, reason)]),
            Note("self.send(", step.describe_ack(step.new.commit_index)),
            arguments=arguments,
        )
    stored = listed(step.saved)
    overlap: Reasons = [] if step.saved else [(False, "it already has these entries")]
    discards = bool(step.saved) and step.saved[0].index <= _last(step.old).index
    if discards:
        first = step.saved[0]
        own = _term_at(step.old, first.index)
        overlap = [(True, sentences.describe_conflict(first.index, own, first.term))]
        old = describe_entries(first.index, _last(step.old).index)
        stored = f"discards its {old}, and stores {stored}"
    is_match, reason = _check_previous_entry(step.old, request)
    rejection = step.describe_sending("AppendEntriesReply", "rejects the request", "the rejection")
    ack = step.describe_ack(request.previous_index + len(request.entries))
    return step.show(
        "handle_append",
        Note("elif self.log.term_at(", str(not is_match), [(is_match, reason)], not is_match),
        Note("self.send(self.leader, AppendEntriesReply(False", rejection),
        Note("if self.log.term_at(", str(bool(step.saved)), overlap, bool(overlap)),
        Note("self.save(", stored),
        Note("self.commit_index =", _describe_rise(step), is_decisive=False),
        Note("self.send(self.leader, AppendEntriesReply(True", ack, is_decisive=not discards),
        arguments=arguments,
    )


def _check_previous_entry(state: RaftState, request: AppendEntries) -> tuple[bool, str]:
    index, theirs = request.previous_index, request.previous_term
    if own := _term_at(state, index):
        return own == theirs, sentences.compare_previous_terms(index, own, theirs)
    return not theirs, sentences.describe_previous_entry(index, is_there=False)


def _describe_rise(step: RaftStep) -> str:
    """How a follower's commit index has changed; empty if it has not."""
    old, new = step.old.commit_index, step.new.commit_index
    return f"rises from {old} to {new}" if new > old else ""


def learn_commit(step: RaftStep, *, is_heartbeat: bool = False) -> CodeView:
    """A follower takes over the leader's commit index."""
    reason = f"{step.sender} has committed entry {step.new.commit_index}, and {step.name} has it"
    reply = step.describe_ack(step.body.previous_index + len(step.body.entries))
    return step.show(
        "handle_append",
        Note("self.save(", listed(step.saved), is_decisive=False),
        Note("self.commit_index =", _describe_rise(step), [(True, reason)]),
        Note(
            "self.send(", "replies to the heartbeat" if is_heartbeat else reply, is_decisive=False
        ),
        arguments=f"from {step.sender}",
        only_noted=True,
    )


def describe_append(request: AppendEntries) -> str:
    """An AppendEntries, with its entries by their indexes."""
    index = request.previous_index
    entries = "no entries"
    if request.entries:
        entries = describe_entries(index + 1, index + len(request.entries))
    previous = f"previous_index={index}, previous_term={request.previous_term}"
    return f"{entries}, {previous}, commit_index={request.commit_index}"


def handle_snapshot(step: RaftStep) -> CodeView:
    """A follower receives the leader's snapshot."""
    is_needed = step.call_of("compact") is not None
    reason = f"its log {'lacks' if is_needed else 'has'} the snapshot's last entry"
    return step.show(
        "handle_snapshot",
        Note("if snapshot.index >"),
        Note("if self.log.term_at(", "", [(is_needed, reason)]),
        Note("self.compact(", "the snapshot replaces its log"),
        Note("self.commit_index =", is_decisive=False),
        Note("self.send(", step.describe_ack(step.new.commit_index), is_decisive=False),
        arguments=f"from {step.sender}: the snapshot up to entry {step.body.snapshot.index}",
    )


# -- the disk and the clients --------------------------------------------------------------------


def describe_saved(state: RaftState) -> str:
    """Say what a member that has just started has found."""
    log = state.log
    vote = f"its vote for {state.voted_for}" if state.voted_for else "no vote"
    found = [f"term {state.term}", vote]
    if log.entries:
        found.append(describe_entries(log.entries[0].index, _last(state).index))
    else:
        found.append("no entries after its snapshot" if log.snapshot.index else "no entries")
    return join_with_and(found)


def recovered(state: RaftState) -> Note:
    """The result of reading the WAL."""
    return Note("return [decode(", "", [(True, f"it finds {describe_saved(state)}")])


def synced(name: str, *, releases_ack: bool) -> Note:
    """An fsync has returned."""
    done = f"done, so {name} can send its ack" if releases_ack else f"done: it is on {name}'s disk"
    return Note("os.fsync(", done)


def local_read(name: str, contents: str) -> Note:
    """A handler reads the member's own store."""
    return Note("event = member.store.get(", f"{name}'s own store has {contents}")

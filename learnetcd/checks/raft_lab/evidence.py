"""Find the first event at which a member did what Figure 2 or 13 of the Raft paper forbids.

These checks never decide whether a test passes. They explain a run that has failed, so each one
prefers silence to blaming a legal variation, such as pre-vote or a follower that truncates early.

Each check yields its findings lazily, and only the first finding of all is reported. `history`
defines what they read: a `Moment` is one event at one member, with a `View` before and after it.
"""

from collections.abc import Callable, Iterator

from learnetcd.checks.raft_lab import rules
from learnetcd.checks.raft_lab.history import (
    Finding,
    History,
    Moment,
    Sent,
    View,
    saved_log,
    saved_state,
)
from learnetcd.checks.raft_lab.properties import describe
from learnetcd.tiny.raft import Entry, Snapshot

Findings = Iterator[Finding]

NO_RULE = ""
"""Cited if the run does not show which rule was broken."""


def first_forbidden_event(history: History) -> Finding | None:
    """The first finding. It may name an earlier moment than the one that reveals it."""
    committed: dict[int, Entry] = {}
    for moment in history.moments:
        if not moment.step.has_failed:
            for finding in _check(history, moment, committed):
                return finding
        committed |= {entry.index: entry for entry in _newly_committed(moment)}
    return None


def false_acknowledgment(reply: Sent) -> Finding | None:
    """Return a finding if a follower acknowledges more than it shares with the leader's log."""
    moment = reply.origin
    index = reply.acknowledged
    request = moment.received
    if index is None or not request or not request.is_from_leader:
        return None
    ours = moment.after
    leader = request.origin.after
    own_term = [entry.index for entry in ours.entries if entry.term == request.term]
    shared = max(ours.shared_with(leader), ours.commit_index, ours.snapshot.index, *own_term)
    if index <= shared:
        return None
    text = f"acknowledges index {index}, but its log matches the leader's only up to {shared}"
    rule = rules.ACKNOWLEDGE_SNAPSHOT if request.snapshot else rules.ACKNOWLEDGE
    return Finding(moment, text, rule)


def _check(history: History, moment: Moment, committed: dict[int, Entry]) -> Findings:
    if moment.step.event.is_crash:
        yield from _check_restart(history, moment, committed)
        return
    yield from _check_terms(moment)
    yield from _check_senders_role(history, moment)
    if moment.vote:
        yield from _check_single_vote(history, moment, moment.vote)
    if moment.after.role == "leader" and not moment.before.has_role("leader", moment.after.term):
        yield from _check_victory(history, moment)
    if history.cluster.setup.has_log:
        yield from _check_voters_log(history, moment)
        yield from _check_log(moment)
        yield from _check_commit(history, moment, committed)
        for sent in moment.sent:
            yield from _check_request(sent)


# --- Terms and elections --------------------------------------------------------------------------


def _check_terms(moment: Moment) -> Findings:
    before = moment.before
    after = moment.after
    message = moment.received
    if after.term < before.term:
        text = f"goes back from term {before.term} to term {after.term}"
        yield Finding(moment, text, rules.NEWER_TERM)
    if not message:
        return
    if message.term < before.term:
        yield from _check_older_term(moment, message)
    elif message.term > before.term:
        yield from _check_newer_term(moment, message)


def _check_older_term(moment: Moment, message: Sent) -> Findings:
    """A request from an earlier term must have no effect."""
    before = moment.before
    after = moment.after
    text = f"is in term {before.term}, but accepts a request of term {message.term}"
    adopts_sender = after.leader == message.sender and before.leader != message.sender
    follows = adopts_sender or after.role != before.role
    changes_log = after.entries != before.entries or after.snapshot.index != before.snapshot.index
    if message.is_from_leader and after.role == "follower" and (follows or changes_log):
        yield Finding(moment, text, rules.OLDER_TERM)
    if moment.vote == message.sender:
        yield Finding(moment, text, rules.OLDER_TERM)


def _check_newer_term(moment: Moment, message: Sent) -> Findings:
    """A message from a later term must make its receiver a follower in that term."""
    if message.term != message.origin.after.term:
        return  # a pre-vote may carry a term that nobody is in
    must_adopt = _must_adopt_term(moment, message)
    if must_adopt and moment.after.term < message.term:
        text = f"sees term {message.term}, but stays in term {moment.after.term}"
        yield Finding(moment, text, rules.NEWER_TERM)
    elif (must_adopt or moment.before.role == "leader") and moment.campaigns:
        yield _explain_role(moment, message.term)


def _must_adopt_term(moment: Moment, message: Sent) -> bool:
    if message.is_from_leader or message.kind == "AppendEntriesReply":
        return True
    # §6 lets a member that has a leader ignore a candidate.
    if message.asks_for_vote and (moment.vote or moment.before.role == "candidate"):
        return True
    return message.kind == "RequestVoteReply" and message.fields == {"granted": False}


def _explain_role(moment: Moment, term: int) -> Finding:
    """Why a member that has learned of a higher term is not a follower at the end of the call."""
    role = moment.after.role
    has_stepped_down = moment.sets_follower
    if role == "leader" and (has_stepped_down or moment.before.role != role):
        text = f"learns of term {term}, but wins it in the same call, without any vote of that term"
        if has_stepped_down:
            text = f"steps down when it {text}"
        return Finding(moment, text, rules.FORGET_VOTES)
    if has_stepped_down:
        return Finding(moment, f"steps down in term {term}, but ends the same call as a {role}")
    return Finding(moment, f"learns of term {term}, but remains a {role}", rules.NEWER_TERM)


def _check_senders_role(history: History, moment: Moment) -> Findings:
    before = moment.before
    after = moment.after
    has_won = after.role == "leader" and before.role != "leader"
    asks_for_votes = any(sent.asks_for_vote for sent in moment.sent)
    if (has_won or asks_for_votes) and not history.has_campaigned(moment):
        text = f"runs for leader in term {after.term}, without starting a new term"
        yield Finding(moment, text, rules.ELECTIONS)
    for sent in moment.sent:
        if sent.kind.startswith("AppendEntries") and sent.term not in (before.term, after.term):
            text = f"is in term {after.term}, but sends {sent.kind} with term {sent.term}"
            yield Finding(moment, text, rules.SEND_TERM)
        if sent.kind == "AppendEntries" and not sent.is_from_leader:
            yield Finding(moment, f"sends AppendEntries as a {after.role}", rules.ONLY_LEADERS)


def _check_single_vote(history: History, moment: Moment, candidate: str) -> Findings:
    """Find an earlier vote for another candidate in this term, and how it was forgotten."""
    term = moment.after.term
    for earlier in history.until(moment):
        if earlier.after.term == term and earlier.vote and earlier.vote != candidate:
            yield from _check_vote_survives(history, earlier, moment)
            text = (
                f"votes for {candidate} in term {term}, in which it has already voted for "
                f"{earlier.vote}"
            )
            yield Finding(moment, text, rules.VOTE_ONCE)
            return


def _check_vote_survives(history: History, first: Moment, second: Moment) -> Findings:
    """Find the write or the restart that lost a member's first vote before it cast a second."""
    term = first.after.term
    vote = f"its vote for {first.vote} in term {term}"
    past = history.until(second)
    between = past[past.index(first) : -1]

    def is_saved(view: View) -> bool:
        return saved_state(view.disk) == (term, first.vote)

    def erases_vote(moment: Moment) -> bool:
        return is_saved(moment.before) and not is_saved(moment.after)

    erasure = next(filter(erases_vote, between), None)
    if erasure and not erasure.starts_new_file:
        yield Finding(erasure, f"erases {vote}, although the term is the same", rules.VOTE_ONCE)
    restart = next((moment for moment in reversed(between) if moment.step.event.is_crash), None)
    if restart and (restart is between[-1] or not is_saved(restart.after)):
        yield _explain_loss(history, first, restart, vote, is_saved)


def _check_victory(history: History, moment: Moment) -> Findings:
    """A new leader needs the votes of a majority, including its own."""
    voters = {sent.sender for sent in history.received_in_term(moment) if _may_be_vote(sent)}
    voters.add(moment.name)
    if len(voters) < history.quorum:
        count = f"{len(voters)} of {len(history.by_member)} members"
        text = f"becomes the leader of term {moment.after.term} with the votes of only {count}"
        yield Finding(moment, text, rules.COUNT_VOTES)
    yield from _check_single_vote(history, moment, moment.name)


def _may_be_vote(sent: Sent) -> bool:
    """Whether a message may grant a vote. Students can name their own messages and fields."""
    request = sent.origin.received
    if request and request.origin.after.term < sent.term:
        return False  # the request was sent in an earlier term, as a pre-vote is
    return sent.kind != "RequestVote" and bool(sent.fields.get("granted", True))


def _check_voters_log(history: History, moment: Moment) -> Findings:
    """A candidate's log must be at least as up to date as its voter's (§5.4.1)."""
    request = moment.received
    if not request or moment.vote != request.sender:
        return
    theirs = request.origin.after.end
    ours = moment.before.end
    if theirs >= ours:
        return
    past = history.until(moment)[:-1]
    if any(earlier.vote and earlier.after.term == request.term for earlier in past):
        return  # it may be repeating a vote from before its log grew
    text = (
        f"votes for {request.sender}, whose log ends at {_position(*theirs)}, although its own "
        f"ends at {_position(*ours)}"
    )
    yield Finding(moment, text, rules.UP_TO_DATE)


# --- Requests -------------------------------------------------------------------------------------


def _check_request(sent: Sent) -> Findings:
    """A request must describe its sender's log truthfully, in the fields that it has."""
    if sent.kind == "RequestVote" and sent.asks_for_vote:
        yield from _check_vote_request(sent)
    elif sent.kind == "AppendEntries":
        yield from _check_append_request(sent)


def _check_vote_request(sent: Sent) -> Findings:
    end = sent.origin.after.end
    last_term, last_index = end
    claim = sent.fields.get("last_term", last_term), sent.fields.get("last_index", last_index)
    if claim != end:
        text = f"says that its log ends at {_position(*claim)}, not at {_position(*end)}"
        yield Finding(sent.origin, text, rules.VOTE_REQUEST)


def _check_append_request(sent: Sent) -> Findings:
    moment = sent.origin
    view = moment.after
    fields = sent.fields
    index = sent.previous_index
    if index is None:
        return
    if index > view.last_index:
        text = f"sends previous_index={index}, but its log ends at index {view.last_index}"
        yield Finding(moment, text, rules.APPEND_REQUEST)
    term = view.term_at(index)
    entries = sent.entries
    if term is not None and fields.get("previous_term", term) != term:
        text = f"sends previous_term={fields['previous_term']} for {_position(term, index)}"
        yield Finding(moment, text, rules.APPEND_REQUEST)
    if entries and entries[0].index != index + 1:
        text = f"sends previous_index={index} with entries that start at {entries[0].index}"
        rule = rules.SEND_SNAPSHOT if 0 <= index < view.snapshot.index else rules.APPEND_REQUEST
        yield Finding(moment, text, rule)
    if fields.get("commit_index", 0) > view.commit_index:
        text = f"sends commit_index={fields['commit_index']}, but its own is {view.commit_index}"
        yield Finding(moment, text, rules.APPEND_REQUEST)


# --- Logs -----------------------------------------------------------------------------------------


def _check_log(moment: Moment) -> Findings:
    """Only a compaction, a leader or a leader's request may change a log."""
    after = moment.after
    request = moment.received
    if moment.step.event.kind == "compact":
        yield from _check_compaction(moment)
    elif after.role == "leader":
        yield from _check_leaders_log(moment)
    elif request and request.is_from_leader and request.term == after.term:
        if request.snapshot:
            yield from _check_installation(moment, request.snapshot)
        else:
            yield from _check_append(moment, request)
    elif added := _added_entries(moment):
        text = f"appends {describe(added[0])} as a {after.role}, without a leader's request"
        yield Finding(moment, text, rules.ONLY_LEADERS)


def _check_compaction(moment: Moment) -> Findings:
    if dropped := _first_dropped(moment):
        index = moment.after.snapshot.index
        text = f"takes a snapshot at index {index}, and drops {describe(dropped)} too"
        yield Finding(moment, text, rules.COMPACT)


def _check_leaders_log(moment: Moment) -> Findings:
    """A leader only appends, at the next index and in its own term."""
    term = moment.after.term
    if dropped := _first_dropped(moment):
        yield Finding(moment, f"drops {describe(dropped)} as the leader", rules.APPEND_ONLY)
    for previous, entry in moment.after.entries_with_previous():
        is_next = entry.index == previous.index + 1 and entry.term == term
        if entry not in moment.before.entries and not is_next:
            text = f"appends {_position(entry.term, entry.index)} after index {previous.index}"
            yield Finding(moment, f"{text} in term {term}", rules.APPEND_COMMAND)


def _check_append(moment: Moment, request: Sent) -> Findings:
    """Check a follower against Figure 2's steps for the receiver of AppendEntries."""
    after = moment.after
    if after.snapshot.index != moment.before.snapshot.index:
        return  # the request held a snapshot, in a form of the student's own
    yield from _check_previous_entry(moment, request)
    yield from _check_truncation(moment, request)
    must_store = _must_store(moment.before, request)
    if must_store or _added_entries(moment):
        yield from _check_conflict(moment, request)
    for previous, entry in after.entries_with_previous():
        if entry.index != previous.index + 1:
            text = f"puts entry {entry.index} after index {previous.index} in its log"
            yield Finding(moment, text, rules.APPEND_NEW)
    missing = [entry for entry in request.entries if not after.holds(entry)]
    if must_store and missing:
        text = f"has the previous entry, but does not store {describe(missing[0])}"
        yield Finding(moment, text, rules.APPEND_NEW)
    if must_store and any(reply.is_rejection for reply in moment.replies):
        text = f"rejects a request, although its log matches up to index {request.previous_index}"
        yield Finding(moment, text, rules.ACCEPT)


def _check_previous_entry(moment: Moment, request: Sent) -> Findings:
    """A follower must reject a request unless it has the entry that precedes the new ones."""
    index = request.previous_index
    if index is None:
        return
    term = request.origin.after.term_at(index)
    if term is None:
        return
    accepts = any((reply.acknowledged or 0) >= index for reply in moment.replies)
    if not moment.before.matches(index, term) and (accepts or _added_entries(moment)):
        text = f"accepts a request that follows {_position(term, index)}, which it lacks"
        yield Finding(moment, text, rules.CONSISTENCY_CHECK)


def _check_truncation(moment: Moment, request: Sent) -> Findings:
    """A follower must keep the entries that its leader has, or has created since the request."""
    leader = request.origin.after
    dropped = _first_dropped(moment)
    if dropped and (dropped in leader.entries or dropped.term == request.term):
        text = f"drops {describe(dropped)}, which conflicts with nothing in the request"
        yield Finding(moment, text, rules.TRUNCATE)


def _must_store(follower: View, request: Sent) -> bool:
    """Whether every correct follower would store a request's entries."""
    index = request.previous_index
    # A follower may answer a request from before its commit index without looking at the entries.
    if index is None or index < max(follower.commit_index, follower.snapshot.index):
        return False
    leader = request.origin.after
    return follower.matches(index, leader.term_at(index))


def _check_conflict(moment: Moment, request: Sent) -> Findings:
    """A follower must drop its entries from the first one that conflicts with the request."""
    old_terms = {entry.index: entry.term for entry in moment.before.entries}
    overlap = [entry for entry in request.entries if entry.index in old_terms]
    conflict = next((entry for entry in overlap if entry.term != old_terms[entry.index]), None)
    if conflict is None:
        return
    for entry in moment.after.entries:
        if entry.index >= conflict.index and entry in moment.before.entries:
            text = f"keeps {describe(entry)}, although the leader's {describe(conflict)}"
            yield Finding(moment, f"{text} conflicts with its log", rules.REPLACE_CONFLICT)


def _check_installation(moment: Moment, snapshot: Snapshot) -> Findings:
    """Check a follower against Figure 13's steps for the receiver of InstallSnapshot."""
    before = moment.before
    after = moment.after
    ending = f"the snapshot ends at {_position(snapshot.term, snapshot.index)}"
    if after.snapshot.index < before.snapshot.index:
        text = f"replaces its snapshot at index {before.snapshot.index} by an older one"
        yield Finding(moment, text, rules.OLD_SNAPSHOT)
    elif before.matches(snapshot.index, snapshot.term):
        if dropped := _first_dropped(moment):
            text = f"drops {describe(dropped)}, although {ending}, which it has"
            yield Finding(moment, text, rules.KEEP_TAIL)
    elif after.snapshot != snapshot:
        yield Finding(moment, f"does not install it: {ending}, which it lacks", rules.INSTALL)
    elif kept := [entry for entry in after.entries if entry in before.entries]:
        text = f"keeps {describe(kept[0])}, although {ending}, which it lacks"
        yield Finding(moment, text, rules.DISCARD_LOG)


def _added_entries(moment: Moment) -> list[Entry]:
    return [entry for entry in moment.after.entries if entry not in moment.before.entries]


def _first_dropped(moment: Moment) -> Entry | None:
    """Return the first entry that has left the log without being covered by the snapshot."""
    return next((entry for entry in moment.before.entries if not moment.after.holds(entry)), None)


# --- Commits --------------------------------------------------------------------------------------


def _check_commit(history: History, moment: Moment, committed: dict[int, Entry]) -> Findings:
    after = moment.after
    request = moment.received
    entries = _first_commits(moment, committed)
    is_from_leader = request and request.is_from_leader and not request.snapshot
    rule = rules.FOLLOWER_COMMIT if is_from_leader else NO_RULE
    last_index = after.last_index
    if after.commit_index > last_index:
        text = f"has commit index {after.commit_index}, but its log ends at index {last_index}"
        yield Finding(moment, text, rule)
    elif entries and after.role == "leader":
        yield from _check_majority(history, moment, entries[-1])
    elif entries:
        text = f"commits {describe(entries[0])}, which no leader has committed"
        if request and _may_have_misled(request, entries[0]):
            rule = NO_RULE
        yield Finding(moment, text, rule)


def _may_have_misled(request: Sent, entry: Entry) -> bool:
    """Whether the sender has an entry, but no field of its request is its true commit index."""
    sender = request.origin.after
    return sender.holds(entry) and sender.commit_index not in request.fields.values()


def _check_majority(history: History, moment: Moment, entry: Entry) -> Findings:
    """A leader commits an entry of its own term, once a majority has it."""
    replies = history.received_in_term(moment)
    size = len(history.by_member)
    holders = {moment.name} | {sent.sender for sent in replies if sent.origin.after.holds(entry)}
    if len(holders) < history.quorum:
        count = f"{len(holders)} of {size} members"
        text = f"commits {describe(entry)}, but this term's replies show it on only {count}"
        other_replies = [reply for reply in replies if reply.sender not in holders]
        yield _explain_early_commit(moment, text, entry, other_replies)
    if entry.term != moment.after.term and len(holders) < size:  # §5.4.2 allows it on all
        text = f"commits {describe(entry)} in term {moment.after.term} by counting its replicas"
        yield Finding(moment, text, rules.OWN_TERM)


def _explain_early_commit(moment: Moment, text: str, entry: Entry, replies: list[Sent]) -> Finding:
    """Blame the leader, unless it was misled by the `replies` of followers that lack the entry."""
    rule = rules.LEADER_COMMIT
    for reply in replies:
        if reply.fields.get("success") is False:
            continue
        if reply.acknowledged is None:
            numbers = [value for value in reply.fields.values() if type(value) is int]
            if max(numbers, default=0) >= entry.index:
                rule = NO_RULE  # this may be a false acknowledgment
        elif reply.acknowledged >= entry.index and (finding := false_acknowledgment(reply)):
            return finding
    return Finding(moment, text, rule)


def _first_commits(moment: Moment, committed: dict[int, Entry]) -> list[Entry]:
    """Return the entries that this member is the first to commit."""
    return [entry for entry in _newly_committed(moment) if committed.get(entry.index) != entry]


def _newly_committed(moment: Moment) -> list[Entry]:
    start = 0 if moment.step.event.is_crash else moment.before.commit_index
    end = moment.after.commit_index
    return [entry for entry in moment.after.entries if start < entry.index <= end]


# --- Restarts -------------------------------------------------------------------------------------


def _check_restart(history: History, moment: Moment, committed: dict[int, Entry]) -> Findings:
    before = moment.before
    after = moment.after
    disk = saved_log(after.disk)
    # A message promises that its sender's state will survive a crash.
    promises = [earlier for earlier in history.until(moment)[:-1] if earlier.sent]
    if promises:
        yield from _check_term_survives(history, moment, promises)
        yield from _check_snapshot_survives(history, moment, promises)
        yield from _check_entries_survive(history, moment, promises)
    if not moment.received and before.entries == disk.entries != after.entries:
        text = "has saved its log, but restarts with a different one"
        yield Finding(moment, text, rules.RECOVER)
    if after.role != "follower" and history.quorum > 1:
        yield Finding(moment, f"restarts as a {after.role}", rules.VOLATILE)
    unfounded = _first_commits(moment, committed)
    if unfounded and history.quorum > 1:
        text = f"restarts with {describe(unfounded[0])} as committed, which it is not"
        yield Finding(moment, text, rules.VOLATILE)


def _check_term_survives(history: History, restart: Moment, promises: list[Moment]) -> Findings:
    term = promises[-1].after.term

    def is_saved(view: View) -> bool:
        saved_term, _ = saved_state(view.disk)
        return saved_term >= term

    if restart.after.term < term:
        first = next(promise for promise in promises if promise.after.term == term)
        yield _explain_loss(history, first, restart, f"term {term}", is_saved)


def _check_snapshot_survives(history: History, restart: Moment, promises: list[Moment]) -> Findings:
    index = promises[-1].after.snapshot.index

    def is_saved(view: View) -> bool:
        return saved_log(view.disk).last_index >= index

    if restart.after.last_index < index:
        first = next(promise for promise in promises if promise.after.snapshot.index == index)
        yield _explain_loss(history, first, restart, f"its log up to index {index}", is_saved)


def _check_entries_survive(history: History, restart: Moment, promises: list[Moment]) -> Findings:
    held = filter(restart.before.holds, promises[-1].after.entries)
    lost = [entry for entry in held if not restart.after.holds(entry)]
    request = restart.received
    if request and request.is_from_leader:
        # An interrupted write may have replaced the entries that the leader lacks or has compacted.
        leader = request.origin.after
        lost = [entry for entry in lost if leader.holds(entry)]
        if lost and lost[0].index <= leader.snapshot.index:
            return
    if not lost:
        return
    entry = lost[0]

    def is_saved(view: View) -> bool:
        return saved_log(view.disk).holds(entry)

    first = next(promise for promise in promises if entry in promise.after.entries)
    yield _explain_loss(history, first, restart, describe(entry), is_saved)


def _explain_loss(
    history: History, promise: Moment, restart: Moment, what: str, is_saved: Callable[[View], bool]
) -> Finding:
    """Say whether what a restart has lost was never saved, overwritten or not read back."""
    if is_saved(restart.after):
        return Finding(restart, f"restarts without {what}, which is on its disk", rules.RECOVER)
    for moment in reversed(history.until(restart)):
        if moment.number >= promise.number and is_saved(moment.before):
            if moment.starts_new_file:
                text = f"replaces its disk by a snapshot and records that lack {what}"
                return Finding(moment, text, rules.SAVE_SNAPSHOT)
            return Finding(moment, f"saves a record that overwrites {what}", rules.PERSIST)
    is_snapshot_saved = promise.after.snapshot.index == saved_log(promise.after.disk).snapshot.index
    is_plain = is_snapshot_saved and not promise.starts_new_file
    rule = rules.PERSIST if is_plain else rules.SAVE_SNAPSHOT
    return Finding(promise, f"sends a message without having saved {what}", rule)


def _position(term: int, index: int) -> str:
    return f"index {index} (term {term})"

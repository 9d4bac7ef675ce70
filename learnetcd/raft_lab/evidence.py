"""Find the first event at which a member did what Figure 2 or 13 of the Raft paper forbids.

These checks never decide whether a test passes. They explain a run that has failed, so each one
prefers silence to blaming a legal variation, such as pre-vote or a follower that truncates early.

Each check yields its findings lazily, and only the first finding of all is reported. `history`
defines what they read: a `Moment` is one event at one member, with a `View` before and after it.
"""

from collections.abc import Callable, Iterator

from learnetcd.raft_lab import rules
from learnetcd.raft_lab.history import Finding, History, Moment, Sent, View, saved_log, saved_state
from learnetcd.raft_lab.properties import describe
from learnetcd.tiny.raft import Entry, Snapshot

Findings = Iterator[Finding]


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
    if index is None or not (request := moment.received) or not request.is_from_leader:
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
    has_changed = moment.sets_follower
    if role == "leader" and (has_changed or moment.before.role != role):
        text = f"learns of term {term}, but wins it in the same call, without any vote of that term"
        if has_changed:
            text = f"steps down when it {text}"
        return Finding(moment, text, rules.FORGET_VOTES)
    if has_changed:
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
    past = history.until(moment)
    first = next((m for m in past if m.after.term == term and m.vote not in ("", candidate)), None)
    if first is None:
        return
    vote = f"its vote for {first.vote} in term {term}"
    since = past[past.index(first) : -1]

    def is_saved(view: View) -> bool:
        return saved_state(view.disk) == (term, first.vote)

    erasing = next((m for m in since if is_saved(m.before) and not is_saved(m.after)), None)
    if erasing and not erasing.starts_new_file:
        yield Finding(erasing, f"erases {vote}, although the term is the same", rules.VOTE_ONCE)
    restart = next((m for m in reversed(since) if m.step.event.is_crash), None)
    if restart and (restart is since[-1] or not is_saved(restart.after)):
        yield _explain_loss(history, first, restart, vote, is_saved)
    text = f"votes for {candidate} in term {term}, in which it has already voted for {first.vote}"
    yield Finding(moment, text, rules.VOTE_ONCE)


def _check_victory(history: History, moment: Moment) -> Findings:
    voters = {moment.name}
    for sent in history.received_in_term(moment):
        question = sent.origin.received
        is_earlier = question and question.origin.after.term < sent.term  # such as a pre-vote
        if sent.fields.get("granted", True) and sent.kind != "RequestVote" and not is_earlier:
            voters.add(sent.sender)
    if len(voters) < history.quorum:
        count = f"{len(voters)} of {len(history.by_member)} members"
        text = f"becomes the leader of term {moment.after.term} with the votes of only {count}"
        yield Finding(moment, text, rules.COUNT_VOTES)
    yield from _check_single_vote(history, moment, moment.name)


def _check_voters_log(history: History, moment: Moment) -> Findings:
    if (request := moment.received) and moment.vote == request.sender:
        theirs = request.origin.after.end
        ours = moment.before.end
        votes = (m for m in history.until(moment) if m.vote and m.after.term == request.term)
        if theirs < ours and next(votes, moment) is moment:  # it may repeat an earlier vote
            text = f"votes for {request.sender}, whose log ends at {_position(*theirs)}, although "
            yield Finding(moment, f"{text}its own ends at {_position(*ours)}", rules.UP_TO_DATE)


def _check_request(sent: Sent) -> Findings:
    """A request must describe its sender's log truthfully."""
    moment = sent.origin
    view = moment.after
    fields = sent.fields
    last_term, last_index = view.end
    if sent.kind == "RequestVote" and sent.asks_for_vote:
        claim = fields.get("last_term", last_term), fields.get("last_index", last_index)
        if claim != view.end:
            text = f"says that its log ends at {_position(*claim)}, not at {_position(*view.end)}"
            yield Finding(moment, text, rules.VOTE_REQUEST)
    if sent.kind != "AppendEntries" or (index := sent.previous_index) is None:
        return
    if index > last_index:
        text = f"sends previous_index={index}, but its log ends at index {last_index}"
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
    before = moment.before
    after = moment.after
    request = moment.received
    dropped = [entry for entry in before.entries if not after.holds(entry)]
    if moment.step.event.kind == "compact":
        text = f"takes a snapshot at index {after.snapshot.index}, and"
        if dropped:
            yield Finding(moment, f"{text} drops {describe(dropped[0])} too", rules.COMPACT)
    elif after.role == "leader":
        if dropped:
            yield Finding(moment, f"drops {describe(dropped[0])} as the leader", rules.APPEND_ONLY)
        for previous, entry in after.entries_with_previous():
            is_next = (entry.index, entry.term) == (previous.index + 1, after.term)
            if entry not in before.entries and not is_next:
                text = f"appends {_position(entry.term, entry.index)} after index {previous.index}"
                yield Finding(moment, f"{text} in term {after.term}", rules.APPEND_COMMAND)
    elif request and request.is_from_leader and request.term == after.term:
        if request.snapshot:
            yield from _check_installation(moment, request.snapshot, dropped)
        else:
            yield from _check_append(moment, request, dropped)
    elif added := [entry for entry in after.entries if entry not in before.entries]:
        text = f"appends {describe(added[0])} as a {after.role}, without a leader's request"
        yield Finding(moment, text, rules.ONLY_LEADERS)


def _check_append(moment: Moment, request: Sent, dropped: list[Entry]) -> Findings:
    before = moment.before
    after = moment.after
    leader = request.origin.after
    added = [entry for entry in after.entries if entry not in before.entries]
    index = request.previous_index
    is_match = False
    if after.snapshot.index != before.snapshot.index:  # sent in a form of the student's own
        return
    if index is not None and (term := leader.term_at(index)) is not None:
        is_match = before.matches(index, term)
        accepts = any((reply.acknowledged or 0) >= index for reply in moment.replies)
        if not is_match and (added or accepts):
            text = f"accepts a request that follows {_position(term, index)}, which it lacks"
            yield Finding(moment, text, rules.CONSISTENCY_CHECK)
    if dropped and (dropped[0] in leader.entries or dropped[0].term == request.term):
        text = f"drops {describe(dropped[0])}, which conflicts with nothing in the request"
        yield Finding(moment, text, rules.TRUNCATE)
    # A follower may answer a request from before its commit index without looking at the entries.
    must_store = is_match and (index or 0) >= max(before.commit_index, before.snapshot.index)
    if must_store or added:
        yield from _check_conflict(moment, request)
    for previous, entry in after.entries_with_previous():
        if entry.index != previous.index + 1:
            text = f"puts entry {entry.index} after index {previous.index} in its log"
            yield Finding(moment, text, rules.APPEND_NEW)
    missing = [entry for entry in request.entries if not after.holds(entry)]
    if must_store and missing:
        text = f"has the previous entry, but does not store {describe(missing[0])}"
        yield Finding(moment, text, rules.APPEND_NEW)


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


def _check_installation(moment: Moment, snapshot: Snapshot, dropped: list[Entry]) -> Findings:
    before = moment.before
    after = moment.after
    ending = f"the snapshot ends at {_position(snapshot.term, snapshot.index)}"
    if after.snapshot.index < before.snapshot.index:
        text = f"replaces its snapshot at index {before.snapshot.index} by an older one"
        yield Finding(moment, text, rules.OLD_SNAPSHOT)
    elif before.matches(snapshot.index, snapshot.term):
        if dropped:
            text = f"drops {describe(dropped[0])}, although {ending}, which it has"
            yield Finding(moment, text, rules.KEEP_TAIL)
    elif after.snapshot != snapshot:
        yield Finding(moment, f"does not install it: {ending}, which it lacks", rules.INSTALL)
    elif kept := [entry for entry in after.entries if entry in before.entries]:
        text = f"keeps {describe(kept[0])}, although {ending}, which it lacks"
        yield Finding(moment, text, rules.DISCARD_LOG)


# --- Commits --------------------------------------------------------------------------------------


def _newly_committed(moment: Moment) -> list[Entry]:
    start = 0 if moment.step.event.is_crash else moment.before.commit_index
    end = moment.after.commit_index
    return [entry for entry in moment.after.entries if start < entry.index <= end]


def _first_commits(moment: Moment, committed: dict[int, Entry]) -> list[Entry]:
    """Return the entries that this member is the first to commit."""
    return [entry for entry in _newly_committed(moment) if committed.get(entry.index) != entry]


def _check_commit(history: History, moment: Moment, committed: dict[int, Entry]) -> Findings:
    after = moment.after
    request = moment.received
    entries = _first_commits(moment, committed)
    is_from_leader = request and request.is_from_leader and not request.snapshot
    rule = rules.FOLLOWER_COMMIT if is_from_leader else ""
    _, last_index = after.end
    if after.commit_index > last_index:
        text = f"has commit index {after.commit_index}, but its log ends at index {last_index}"
        yield Finding(moment, text, rule)
    elif entries and after.role == "leader":
        yield from _check_majority(history, moment, entries[-1])
    elif entries:
        text = f"commits {describe(entries[0])}, which no leader has committed"
        if request and (leader := request.origin.after).holds(entries[0]):
            was_told_the_truth = leader.commit_index in request.fields.values()
            if not was_told_the_truth:
                rule = ""
        yield Finding(moment, text, rule)


def _check_majority(history: History, moment: Moment, entry: Entry) -> Findings:
    replies = history.received_in_term(moment)
    size = len(history.by_member)
    holders = {moment.name} | {sent.sender for sent in replies if sent.origin.after.holds(entry)}
    if len(holders) < history.quorum:
        rule = rules.LEADER_COMMIT
        for reply in replies:
            if reply.sender in holders or reply.fields.get("success") is False:
                continue
            claims_entry = (reply.acknowledged or 0) >= entry.index
            if claims_entry and (finding := false_acknowledgment(reply)):
                yield finding
            numbers = [value for value in reply.fields.values() if type(value) is int]
            if reply.acknowledged is None and max(numbers, default=0) >= entry.index:
                rule = ""  # this may be a false acknowledgment
        count = f"{len(holders)} of {size} members"
        text = f"commits {describe(entry)}, but this term's replies show it on only {count}"
        yield Finding(moment, text, rule)
    if entry.term != moment.after.term and len(holders) < size:  # §5.4.2 allows it on all
        text = f"commits {describe(entry)} in term {moment.after.term} by counting its replicas"
        yield Finding(moment, text, rules.OWN_TERM)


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

"""Explain a run without progress: find what a member kept failing to do on the healthy network.

Each check yields its findings lazily, and only the first finding of all is reported.
"""

from collections import Counter
from collections.abc import Iterator
from itertools import chain, pairwise, takewhile

from learnetcd.checks.raft_lab import rules
from learnetcd.checks.raft_lab.evidence import false_acknowledgment
from learnetcd.checks.raft_lab.history import Finding, History, Moment, Sent, saved_state
from learnetcd.checks.raft_lab.properties import describe
from learnetcd.tiny.raft import ELECTION_TICKS, Entry

RECENT = 300
"""How many moments at the end of a run show the state in which it is stuck."""
SPLIT_VOTES = 10
"""How many of each member's latest election timeouts are compared."""
OVERDUE_TICKS = 4 * ELECTION_TICKS
"""By this time, any reasonable election timer has fired."""
EITHER_SIDE = "Either the rejection must suggest an earlier index, or the leader must pick one."
NO_MATCH = "A rejection must not raise the match index."
Findings = Iterator[Finding]


def explain_stall(history: History, healed_at: int) -> Finding | None:
    """Return the first finding, starting at the moment `healed_at`."""
    return next(_findings(history, history.moments[healed_at:]), None)


def _findings(history: History, moments: list[Moment]) -> Findings:
    names = sorted({moment.name for moment in moments})
    leaders = [name for name in names if history.view(name).role == "leader"]
    for name in leaders:
        yield from _check_late_acknowledgments(history, name)
    for name in names:
        yield from _check_timer(history, _moments_of(name, moments))
    yield from _check_old_heartbeats(moments, names)

    leader = leaders[0] if leaders else ""
    recent = moments[-RECENT:]
    final_deliveries = list(takewhile(lambda moment: moment.received, reversed(moments)))
    is_stable = len(recent) == RECENT and len({moment.before.term for moment in recent}) == 1
    if len(final_deliveries) > RECENT:  # messages cause more messages, with no tick between them
        yield _explain_storm(history, recent, leader)
    elif leader and is_stable and all(_accepts_leader(history, name, leader) for name in names):
        yield from _check_replication(history, moments, leader)
    else:
        relevant = recent if leader else moments
        for moment in relevant:
            yield from _check_election(history, moment)
        yield from _check_split_votes(moments, names)


def _accepts_leader(history: History, name: str, leader: str) -> bool:
    view = history.view(name)
    expected_role = "leader" if name == leader else "follower"
    return view.role == expected_role and view.leader == leader


def _moments_of(name: str, moments: list[Moment]) -> list[Moment]:
    return [moment for moment in moments if moment.name == name]


def _received_in(moments: list[Moment]) -> list[Sent]:
    return [moment.received for moment in moments if moment.received]


def _sent_in(moments: list[Moment]) -> Iterator[Sent]:
    for moment in moments:
        yield from moment.sent


# -- message storms ----------------------------------------------------------------------------


def _explain_storm(history: History, deliveries: list[Moment], leader: str) -> Finding:
    """Name the cycle, unless it is a request that is rejected over and over."""
    if leader:
        for finding in _check_followers(history, deliveries, leader):
            if finding.rule == rules.BACK_UP or finding.text.endswith(EITHER_SIDE):
                return finding
    text = f"This is a message storm: {_describe_cycle(deliveries)}."
    for moment in deliveries:
        if _cannot_match(moment):  # not replying would leave this follower stuck
            text += f" {moment.name} keeps getting requests that do not match its log."
            return Finding(None, f"{text} {EITHER_SIDE} {NO_MATCH}")
    if any(sent.is_rejection for sent in _sent_in(deliveries)):  # a rejection needs an answer
        return Finding(None, text)
    return Finding(None, f"{text} A reply that brings no news needs no answer.")


def _describe_cycle(deliveries: list[Moment]) -> str:
    """Name the two most common ways in which one kind of message triggers another."""
    triggers = Counter[str]()
    for sent in _sent_in(deliveries):
        if cause := sent.origin.received:
            triggers[f"{cause.kind} triggers {sent.kind}"] += 1
    return ", and ".join(trigger for trigger, _ in triggers.most_common(2))


def _cannot_match(moment: Moment) -> bool:
    """Whether a follower lacks the entry that a request follows."""
    request = moment.received
    if not request or request.previous_index is None:
        return False
    return request.previous_index > moment.before.shared_with(request.origin.after)


# -- timers ------------------------------------------------------------------------------------


class _TickCounts:
    """How many ticks ago a member last did or heard something."""

    def __init__(self) -> None:
        self.since_activity = 0
        self.since_leader = ELECTION_TICKS
        self.since_campaign = 0

    def update(self, moment: Moment) -> None:
        request = moment.received
        if _is_tick(moment):
            self.since_activity += 1
            self.since_leader += 1
            self.since_campaign += 1
        if moment.sent or request or moment.campaigns:
            self.since_activity = 0
        if moment.campaigns:
            self.since_campaign = 0
        if request and request.is_leaders_request and request.term == moment.after.term:
            self.since_leader = 0


def _is_tick(moment: Moment) -> bool:
    return moment.step.event.kind == "tick"


def _check_timer(history: History, moments: list[Moment]) -> Findings:
    """Check that one member sends its heartbeats and starts its elections on time."""
    ticks = _TickCounts()
    since_sent = Counter[str]()  # for a leader: the ticks since its last message to each peer
    for moment in moments:
        ticks.update(moment)
        if moment.after.role == "leader":
            if _is_tick(moment):
                since_sent.update(name for name in history.by_member if name != moment.name)
            for sent in moment.sent:
                since_sent[sent.receiver] = 0
            yield from _check_heartbeats(history, moment, since_sent)
        else:
            since_sent.clear()
            yield from _check_election_timer(moment, ticks)


def _check_heartbeats(history: History, moment: Moment, since_sent: Counter[str]) -> Findings:
    for peer, ticks in since_sent.items():
        if ticks >= ELECTION_TICKS:
            text = f"leads, but has sent {peer} nothing for {ELECTION_TICKS} ticks"
            if history.view(peer).shared_with(moment.after) < moment.after.snapshot.index:
                yield Finding(moment, f"{text}, not even its snapshot", rules.SEND_SNAPSHOT)
            yield Finding(moment, text, rules.HEARTBEATS)


def _check_election_timer(moment: Moment, ticks: _TickCounts) -> Findings:
    view = moment.after
    if ticks.since_activity > OVERDUE_TICKS:
        text = f"is a {view.role} and has heard nothing for {ticks.since_activity} ticks"
        yield Finding(moment, f"{text}, but starts no election", rules.ELECTIONS)
    if ticks.since_campaign > OVERDUE_TICKS and any(sent.asks_for_vote for sent in moment.sent):
        text = f"has been asking for votes in term {view.term} for {ticks.since_campaign} ticks"
        yield Finding(moment, text, rules.ELECTIONS)
    if _is_tick(moment) and moment.campaigns and ticks.since_leader < ELECTION_TICKS // 2:
        text = "starts an election, although it has just heard from the leader"
        yield Finding(moment, text, rules.RESET_TIMER)


def _check_old_heartbeats(moments: list[Moment], names: list[str]) -> Findings:
    """Find a member that hears only from an absent, deposed leader, and never times out."""
    heartbeats = Counter[str]()
    for moment in moments:
        request = moment.received
        if request and request.sender not in names:
            heartbeats[moment.name] += 1
            if heartbeats[moment.name] > OVERDUE_TICKS:
                text = (
                    f"is in term {moment.after.term} and hears only {request.sender}'s "
                    f"heartbeats of term {request.term}, but starts no election"
                )
                yield Finding(moment, text, rules.CURRENT_LEADER)
        elif request or moment.sent:
            heartbeats[moment.name] = 0


# -- elections ---------------------------------------------------------------------------------


def _check_election(history: History, moment: Moment) -> Findings:
    after = moment.after
    if after.role == "leader" and after.leader != moment.name:
        yield Finding(moment, f"leads, but its `leader` is {after.leader!r}", rules.FOLLOW)
    if moment.campaigns and moment.before.role == "candidate":
        yield from _check_previous_campaign(history, moment)
    request = moment.received
    if not request or request.term != after.term:
        return
    if request.is_leaders_request and (after.role, after.leader) != ("follower", request.sender):
        text = f"hears from the leader, but is a {after.role} with leader={after.leader!r}"
        yield Finding(moment, text, rules.FOLLOW)
    is_denied = any(reply.fields.get("granted") is False for reply in moment.replies)
    if request.asks_for_vote and is_denied:
        yield from _check_denied_vote(history, moment, request)


def _check_previous_campaign(history: History, moment: Moment) -> Findings:
    """Find out why a candidate that campaigns again did not win its previous term."""
    term = moment.before.term
    past = history.until(moment)[:-1]
    received = history.received_in_term(past[-1])
    voters = {sent.sender for sent in received if sent.origin.vote == moment.name}
    votes = len(voters) + 1  # including its own
    campaign = [other for other in past if other.after.term == term]
    if votes >= history.quorum and all(other.after.role == "candidate" for other in campaign):
        text = f"campaigns again, although it had {votes} of {len(history.by_member)} votes"
        yield Finding(moment, text, rules.WIN)
    if history.quorum > 1 and not any(other.sent for other in campaign):
        text = f"was a candidate in term {term}, but asked nobody for a vote"
        yield Finding(moment, text, rules.ELECTIONS)


def _check_denied_vote(history: History, moment: Moment, request: Sent) -> Findings:
    term = moment.after.term
    past = history.until(moment)
    if any(_has_vote_or_leader(other) for other in past if other.after.term == term):
        return
    # The first stage does not look at logs, but all are empty until someone has led.
    knows_logs = history.cluster.setup.has_log or not any(other.after.leader for other in past)
    if knows_logs and request.origin.after.end >= moment.before.end:
        text = (
            f"denies {request.sender} its vote, although it has not voted in term {term} and its "
            "log is no newer"
        )
        yield Finding(moment, text, rules.GRANT_VOTE)


def _has_vote_or_leader(moment: Moment) -> bool:
    """Whether a member votes, knows a leader, or restarts with a vote on its disk."""
    if moment.vote or moment.after.leader:
        return True
    if not moment.step.event.is_crash:
        return False
    _, saved_vote = saved_state(moment.after.disk)
    return bool(saved_vote)


def _check_split_votes(moments: list[Moment], names: list[str]) -> Findings:
    """Find candidates whose latest election timeouts all have the same length."""
    timeouts = []
    for name in names:
        ticks = [moment for moment in _moments_of(name, moments) if _is_tick(moment)]
        starts = [number for number, moment in enumerate(ticks) if moment.campaigns]
        intervals = [later - earlier for earlier, later in pairwise(starts)]
        timeouts += intervals[-SPLIT_VOTES:]
    if len(timeouts) >= 2 * SPLIT_VOTES and len(set(timeouts)) == 1 and timeouts[0] > 1:
        text = f"The candidates time out together, every {timeouts[0]} ticks, and split the vote."
        yield Finding(None, text, rules.RANDOM_TIMEOUT)


# -- replication -------------------------------------------------------------------------------


def _check_late_acknowledgments(history: History, leader: str) -> Findings:
    """Find a follower that is stuck at a snapshot that was outdated when its reply arrived."""
    view = history.view(leader)
    for moment in history.by_member[leader]:
        reply = moment.received
        if not reply or reply.term != view.term:
            continue
        request = reply.origin.received
        if not request or not request.snapshot:
            continue
        follower = reply.sender
        sent_index = request.snapshot.index
        newer_index = moment.before.snapshot.index
        later = [other for other in history.by_member[follower] if other.number > moment.number]
        is_stuck = sent_index <= history.view(follower).shared_with(view) < newer_index
        if is_stuck and not any(sent.snapshot for sent in _received_in(later)):
            text = (
                f"gets {follower}'s reply to the snapshot of index {sent_index}, and from then on "
                f"acts as if {follower} had its newer one, of index {newer_index}"
            )
            yield Finding(moment, text, rules.CREDIT_REQUEST)


def _check_replication(history: History, moments: list[Moment], leader: str) -> Findings:
    """Follow the last command from its proposal to its commit."""
    yield from _check_last_proposal(history, moments, leader)
    replies = _received_in(_moments_of(leader, moments))
    for reply in replies:
        if (reply.acknowledged or 0) > reply.origin.after.last_index:
            continue  # the number may be a next index
        if finding := false_acknowledgment(reply):
            yield finding
    yield from _check_followers(history, moments[-RECENT:], leader)
    yield from _check_leader_commit(history, replies, leader)


def _check_last_proposal(history: History, moments: list[Moment], leader: str) -> Findings:
    proposals = [moment for moment in moments if moment.step.event.kind == "propose"]
    if not proposals:
        return
    proposal = proposals[-1]
    command = proposal.step.event.command
    if any(entry.command == command for entry in history.view(leader).entries):
        return
    if proposal.name == leader:
        yield Finding(proposal, f"does not append {command}", rules.APPEND_COMMAND)
    elif not any(command in str(sent.fields) for sent in _sent_in(moments)):
        yield Finding(proposal, f"never passes {command} on", rules.FORWARD)
    else:
        yield Finding(None, f"{command} was forwarded, but {leader} did not append it.")


def _check_leader_commit(history: History, replies: list[Sent], leader: str) -> Findings:
    view = history.view(leader)
    if not view.entries:
        return
    last = view.entries[-1]
    holders = {reply.sender for reply in replies if (reply.acknowledged or 0) >= last.index}
    holders.add(leader)
    is_due = last.term == view.term and len(holders) >= history.quorum
    if is_due and view.commit_index < last.index:
        text = f"{leader} never commits {describe(last)}, which a majority has acknowledged."
        yield Finding(None, text, rules.COMMIT_MAJORITY)


def _check_followers(history: History, moments: list[Moment], leader: str) -> Findings:
    entries = history.view(leader).entries
    if not entries:
        return
    for name in history.by_member:
        own_moments = _moments_of(name, moments)
        arrivals = [moment for moment in own_moments if moment.received]
        if not arrivals or name == leader:
            continue
        if not any(moment.sent for moment in own_moments):
            for request in _received_in(arrivals):
                if request.entries or request.snapshot:
                    text = f"{leader} keeps sending {request.kind}, but {name} never answers."
                    yield Finding(None, text, rules.ANSWER)
        yield from _check_follower(arrivals, entries[-1])


def _check_follower(arrivals: list[Moment], last: Entry) -> Findings:
    """Find out why a follower lacks or does not commit the leader's last entry."""
    requests = _received_in(arrivals)
    name = arrivals[-1].name
    follower = arrivals[-1].after
    leader = requests[-1].origin.after
    if not follower.holds(last) and arrivals[0].before.entries == follower.entries:
        yield from _check_stuck_log(arrivals, last)
    elif follower.commit_index < last.index <= leader.commit_index:
        for request in requests:
            last_new = (request.previous_index or 0) + len(request.entries)
            if min(last_new, request.fields.get("commit_index", 0)) >= last.index:
                text = f"{name} is told that index {last.index} is committed, but ignores that."
                yield Finding(None, text, rules.FOLLOWER_COMMIT)


def _check_stuck_log(arrivals: list[Moment], last: Entry) -> Findings:
    """Find out why the leader's requests leave a follower's log unchanged."""
    requests = _received_in(arrivals)
    replies = list(chain.from_iterable(moment.replies for moment in arrivals))
    name = arrivals[-1].name
    leader = requests[-1].origin.after
    shared = arrivals[-1].after.shared_with(leader)
    starts = [request.previous_index for request in requests]
    entries = chain.from_iterable(request.entries for request in requests)
    text = f"{name}'s log matches the leader's up to index {shared}, but {requests[-1].sender}"
    if not replies:
        yield Finding(None, f"{name} lacks {describe(last)}, and never answers the leader.")
    elif shared < leader.snapshot.index and not any(request.snapshot for request in requests):
        yield Finding(None, f"{text} does not send it the snapshot.", rules.SEND_SNAPSHOT)
    elif all(start is not None and start > shared for start in starts):
        yield _explain_rejection(text, requests[-1], replies[-1])
    elif not any(entry.index == shared + 1 for entry in entries):
        leader_knows = any(reply.acknowledged == shared for reply in replies)
        rule = rules.REPLICATE if leader_knows else ""
        yield Finding(None, f"{text} does not send it entry {shared + 1}.", rule)


def _explain_rejection(opening: str, request: Sent, reply: Sent) -> Finding:
    """Finish a sentence about a leader that never backs up to where the logs match."""
    previous_index = request.previous_index
    assert previous_index is not None, "the request is an AppendEntries"
    fields = ", ".join(f"{key}={value}" for key, value in reply.fields.items())
    text = (
        f"{opening} keeps sending it requests with previous index {previous_index}. "
        f"{reply.sender} answers {reply.kind}({fields})."
    )
    numbers = [value for value in reply.fields.values() if type(value) is int]
    if any(number >= previous_index for number in numbers):  # the leader may be following a hint
        return Finding(None, f"{text} {EITHER_SIDE}")
    return Finding(None, text, rules.BACK_UP)

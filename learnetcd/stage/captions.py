"""Captions: one sentence for each beat, and the reason behind it.

The caption says what happened in this run. The reason states the rule of Raft that made it happen.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from learnetcd.core.tracing import TraceEvent, clients, elections, membership, storage, v3
from learnetcd.core.tracing import replication as log
from learnetcd.simulator import decisions, world_queries
from learnetcd.simulator.network import Packet
from learnetcd.simulator.sentences import event_sentence
from learnetcd.simulator.world import World
from learnetcd.stage.frames import (
    client_from_record,
    frame_from_world,
    message_from_packet,
    message_id,
)
from learnetcd.stage.labels import (
    OBJECT_VERBS,
    OBJECT_WRITE,
    clip,
    entry_text,
    short_request,
)
from learnetcd.stage.meters import voters_in
from learnetcd.stage.model import MAX_CAPTION_WORDS, Frame
from learnetcd.stage.nouns import CaptionSubject
from learnetcd.stage.reasons import REASONS, request_kind
from learnetcd.stage.sentence import Actor, Noun, Sentence, compose
from learnetcd.stage.spans import Span
from learnetcd.stage.steps import Step
from learnetcd.stage.subjects import entry_ids, evidence

BOTH_MAJORITIES = "it needs both the old and the new majority."

MESSAGE_NOUNS = {
    "vote-request": "vote request",
    "ballot": "vote",
    "crossed-ballot": "rejection",
    "ack": "acknowledgment",
    "reject": "rejection",
    "heartbeat": "heartbeat",
    "snapshot": "snapshot",
}


class BeatText(NamedTuple):
    """The text of a beat."""

    kind: str
    caption: str
    label: str
    why: str
    citation: str
    focus: tuple[int, ...]
    subjects: tuple[str, ...] = ()
    """The evidence in the Raft picture, which also serves an author's caption."""


def beat_text(span: Span, client_names: Mapping[int, str]) -> BeatText:
    """The caption, label and reason of a beat. The keys of `client_names` are request IDs."""
    steps = span.causes
    if not steps:
        reason = "heartbeat" if world_queries.has_leader(span.after) else "leaderless"
        return _build_text("heartbeat", _idle_caption(span), "", (), reason)
    cause = steps[0].cause
    assert cause is not None
    subject = CaptionSubject(*(step.cause.member for step in steps if step.cause))
    request_id = getattr(cause.event or steps[0].decision, "request_id", 0)
    anonymous = "the client" if cause.event else "A client"
    client = Actor(client_names.get(request_id, anonymous), (f"client-{request_id}",))
    detail = label = reason = ""
    if cause.kind == "violation" and span.after.judge:
        caption, label = f"{frame_from_world(span.after).violation}.", "unsafe"
        detail = f"{span.after.judge.violations[-1]}."
    elif cause.kind == "lost":
        caption = _lost_message_caption(steps, span.after)
    elif cause.event is None:
        caption, label = _action_caption(steps[0], subject, client, span)
    else:
        caption, label = (
            _election_caption(cause.event, subject, span)
            or _replication_caption(cause.event, subject, span)
            or (_client_caption(cause.event, subject, client, span.after), "")
        )
        detail = event_sentence(cause.event, cause.member) if cause.kind == "event" else ""
    if cause.kind in ("request", "response") and (record := span.after.clients.get(request_id)):
        reason = request_kind(record.request).removeprefix("write")
    focus = tuple(filter(None, subject.members))
    text = _build_text(cause.kind, caption, label, focus, reason, *evidence(span))
    return text._replace(why=f"{detail} {text.why}".strip() or steps[0].sentence or str(caption))


def opening_text(frame: Frame) -> BeatText:
    """The text of the beat in which nothing has happened yet."""
    leaders = [member for member in frame.members if member.role == "leader"]
    if leaders:
        leader = max(leaders, key=lambda member: member.term)
        caption = f"{leader.name} is the leader of term {leader.term}."
        return _build_text("start", caption, "start", (leader.id,), reason="heartbeat")
    caption = "There is no leader yet. Each member's election timer is running."
    return _build_text("start", caption, "start", ())


def shorten(sentence: str) -> str:
    """Fit any sentence into a caption, preferably by dropping the explanation after a colon."""
    if isinstance(sentence, Sentence) and shorten(str(sentence)) == sentence:
        return sentence
    if len(sentence.split()) > MAX_CAPTION_WORDS and ": " in sentence:
        sentence = sentence.partition(": ")[0] + "."
    words = sentence.replace("….", "…").split()
    return " ".join(words[:MAX_CAPTION_WORDS]) + ("…" if len(words) > MAX_CAPTION_WORDS else "")


def _build_text(
    kind: str, caption: str, label: str, focus: tuple[int, ...], reason: str = "", *shown_by: str
) -> BeatText:
    why, citation = REASONS.get(reason or kind, ("", ""))
    subjects = (*(f"member-{member}" for member in focus), *Sentence(caption).elements, *shown_by)
    return BeatText(kind, shorten(caption), label, why, citation, focus, subjects)


def _idle_caption(span: Span) -> str:
    events = (pair for step in span.steps for pair in step.events)
    heartbeats = [(id_, one.leader) for id_, one in events if isinstance(one, log.HeartbeatHeard)]
    packets = [step.packet for step in span.steps if step.packet]
    if heartbeats:
        leader = heartbeats[-1][1]
        subject = CaptionSubject(*(member for member, sender in heartbeats if sender == leader))
        packets += [packet for step in span.steps for packet in step.sent]
        template = "{0} from {1} reset the election timer{2} of {3}."
        noun = _messages("Heartbeats", (one for one in packets if one.receiver in subject.members))
        return compose(template, noun, CaptionSubject(leader), "s" * subject.is_plural, subject)
    drops = (step for step in span.steps if isinstance(step.decision, decisions.Drop))
    if lost := [step.packet for step in drops if step.packet]:
        links = tuple(f"link-{min(one.link)}-{max(one.link)}" for one in lost)
        receivers = CaptionSubject(*(one.receiver for one in lost))
        return compose("The {0} to {1} are lost.", Noun("messages", "plain", links), receivers)
    if packets:
        return compose("The last {0} arrive and change nothing.", _messages("messages", packets))
    return "Time passes, and nothing changes."


def _messages(words: str, packets: Iterable[Packet]) -> Noun:
    return Noun(words, "entry", tuple(f"message-{message_id(*one.key)}" for one in packets))


def _lost_message_caption(steps: list[Step], world: World) -> str:
    packets = [step.packet for step in steps if step.packet]
    message = message_from_packet(packets[0], world.now)
    words = MESSAGE_NOUNS.get(message.kind, "message")
    words = f"copy of {message.label}" if message.kind in ("entry", "request") else words
    is_cut = packets[0].link in world.cuts
    template = "{0:'s} {1} cannot reach {2}." if is_cut else "{0:'s} {1} to {2} is lost."
    receivers = CaptionSubject(*(packet.receiver for packet in packets))
    return compose(template, CaptionSubject(message.sender), _messages(words, packets), receivers)


def _action_caption(
    step: Step, subject: CaptionSubject, client: Actor, span: Span
) -> tuple[str, str]:
    label, name = "", subject.name
    values: list[Actor | str] = []
    match step.decision:
        case decisions.Submit(request_id=request_id):
            return _request_caption(step, request_id, subject, client, span.after)
        case decisions.Crash(is_clean=True):
            template, label = "{0} shuts down, and keeps its data.", f"{name} stops"
        case decisions.Crash(member=member):
            template, label = "{0} crashes. Only the data on its disk survives.", f"{name} crashes"
            if world_queries.role_name(span.before, member) == "leader":
                template = "The leader {0} crashes, so its heartbeats stop."
        case decisions.Restart(member=member) if span.after.alive(member):
            template = "{0} restarts as a follower, with the term, vote and log from its disk."
            label = f"{name} restarts"
        case decisions.Restart():
            template = "{0} cannot restart from its disk."
        case decisions.Cut():
            return _partition_caption(span.after), "partition"
        case decisions.Heal() if not span.before.cuts:
            template = "All links already work, so there is nothing to heal."
        case decisions.Heal():
            template, label = "The network heals, and messages get through again.", "healed"
        case decisions.Pause():
            template = "{0} is paused, but its clock keeps running."
        case decisions.Resume():
            template = "{0} resumes, unaware of what happened in the meantime."
        case decisions.Hold(sender=sender, receiver=receiver):
            template = "A message from {1} to {2} is delayed."
            values = [CaptionSubject(sender), CaptionSubject(receiver)]
        case decisions.Release(receiver=receiver):
            template, values = "The delayed message continues to {1}.", [CaptionSubject(receiver)]
        case decisions.Duplicate(sender=sender):
            template = "The network duplicates a message from {1}."
            values = [CaptionSubject(sender)]
        case decisions.Transfer(target=target):
            template = "{0} is asked to transfer leadership to {1}."
            values = [CaptionSubject(target)]
        case decisions.SetRule(rule=rule, on=on):
            template, values = 'The safety rule "{1}" is turned {2}.', [rule, "on" if on else "off"]
        case decisions.Cancel():
            template, values = "{1} {1:disconnect} from {0}.", [client]
        case _:
            return step.sentence, ""
    return compose(template, subject, *values), label


def _partition_caption(world: World) -> str:
    frame = frame_from_world(world)
    if len(frame.groups) == 2:
        small, large = (CaptionSubject(*group) for group in sorted(frame.groups, key=len))
        return compose("A network partition separates {0} from {1}.", small, large)
    if frame.groups:
        return f"A network partition splits the cluster into {len(frame.groups)} groups."
    links = {frozenset(link) for link in world.cuts}
    if len(links) != 1:
        return f"{len(links)} links are down."
    if len(world.cuts) == 2:
        return compose("The link between {0} is down.", CaptionSubject(*min(world.cuts)))
    return compose("Messages from {0} no longer reach {1}.", *map(CaptionSubject, min(world.cuts)))


def _request_caption(
    step: Step, request_id: int, subject: CaptionSubject, client: Actor, world: World
) -> tuple[str, str]:
    card = client_from_record(world.clients[request_id])
    request = clip(short_request(card.request))
    sends = "{1} {1:send} {2} to {0}"
    if step.has(log.LeaderAppended) and not step.has(clients.RequestAnswered):  # not an alarm
        template = sends + ", which appends it to its log."
    elif step.has(log.ProposalForwarded) or step.has(membership.ReadForwarded):
        template = sends + ", which forwards it to the leader."
    elif card.state == "watching":
        template = sends + " and {1:wait} for changes."
    elif step.has(clients.LocalReadAnswered):
        template = "{0} serves {2} from its local store: {3}."
    elif card.state != "waiting":
        template = sends + " and {1:get}: {3}."
    elif step.has(clients.ProposalHeld) or step.has(log.ProposalDropped):
        template = sends + ", but no leader can accept it yet."
    else:
        template = sends + " and {1:wait}."
    noun = Noun(request, "plain", client.elements)
    return compose(template, subject, client, noun, clip(card.response, 5, 40)), request


def _election_caption(
    event: TraceEvent, subject: CaptionSubject, span: Span
) -> tuple[str, str] | None:
    label, member = "", subject.members[0]
    values: Sequence[Actor | Noun | str | int] = ()
    match event:
        case elections.ElectionStarted(pre_vote=True):
            template = "{0} {0:time} out and {0:ask} for pre-votes first."
        case elections.ElectionStarted(term=term) if subject.is_plural:
            template, label = "{0} time out together, and each votes for itself.", f"term {term}"
        case elections.ElectionStarted(term=term):
            decision = span.causes[0].decision
            timed_out = isinstance(decision, decisions.FireTimer | decisions.Campaign)
            start = "times out, votes for itself" if timed_out else "votes for itself"
            if isinstance(decision, decisions.Campaign) and _is_election_forced_early(
                member, span.before
            ):
                start = "is forced to time out"
            template, values = "{0} {1} and requests votes for term {2}.", [start, term]
            label = f"term {term}"
        case elections.VoteGranted(candidate=candidate, pre_vote=True):
            template, values = "{0} would vote for {1}.", [CaptionSubject(candidate)]
        case elections.VoteGranted(candidate=candidate):
            template, values = "{0} {0:vote} for {1}.", [CaptionSubject(candidate)]
            if world_queries.role_name(span.before, candidate) == "leader":
                template = "{0} {0:vote} for {1} too, but the election is already decided."
        case elections.VoteRefused():
            return _vote_denied_caption(event, subject, span), ""
        case elections.CandidateIgnored(candidate=candidate):
            template = "{0} {0:ignore} {1}, because the leader is alive."
            values = [CaptionSubject(candidate)]
        case elections.VoteCounted() if _is_joint(span.after, member):
            template = "Another vote reaches {0}, but " + BOTH_MAJORITIES
        case elections.VoteCounted(needed=needed):
            template, values = "Another vote reaches {0}, but a majority takes {1}.", [needed]
        case elections.ElectionLost():
            template = "{0} cannot win a majority and {0:give} up."
        case elections.BecameLeader(term=term, voters=voters):
            votes = "both the old and the new majority"
            if everyone := voters_in(span.after, member).get(""):
                votes = f"{len(voters)} of {len(everyone)} votes, a majority,"
            template, values = "{0} has {1} and becomes the leader of term {2}.", [votes, term]
            label = f"{subject.name} leads"
        case elections.LeaderSteppedDown(old_term=old_term, term=term):
            template = "{0} no longer has a quorum and steps down."
            if term > old_term and (packet := span.causes[0].packet):
                template = "{0} learns of {1} from {2} and steps down."
                values = _messages(f"term {term}", [packet]), CaptionSubject(packet.sender)
            label = f"{subject.name} steps down"
        case elections.LeaderLearned(leader=leader):
            template, values = "{0} {0:accept} {1} as leader.", [CaptionSubject(leader)]
        case _:
            return None
    return compose(template, subject, *values), label


def _is_election_forced_early(member: int, world: World) -> bool:
    """Whether another member's election timer would have run out first."""
    members = frame_from_world(world).members
    timers = {other.id: other.timer_ms for other in members if other.timer_ms is not None}
    return member in timers and timers[member] > min(timers.values())


def _vote_denied_caption(event: elections.VoteRefused, subject: CaptionSubject, span: Span) -> str:
    events = (step.cause.event for step in span.causes if step.cause)
    candidates = {one.candidate for one in events if isinstance(one, elections.VoteRefused)}
    whom = "the vote requests" if len(candidates) > 1 else CaptionSubject(*candidates)
    facts = event.verdict.facts
    own, theirs = facts.last_index, facts.candidate_last_index
    if (facts.candidate_last_term, theirs) < (facts.last_term, own):
        ends = entry_ids(subject.members, own, own) + entry_ids(candidates, theirs, theirs)
        template = "{0} {0:reject} {1}: the candidate's {2} is behind."
        return compose(template, subject, whom, Noun("log", "entry", ends))
    reason = "already voted in this term" if facts.vote else "a leader"
    pronoun = "they" if subject.is_plural else "it"
    return compose("{0} {0:reject} {1}: {2} {0:have} {3}.", subject, whom, pronoun, reason)


def _replication_caption(
    event: TraceEvent, subject: CaptionSubject, span: Span
) -> tuple[str, str] | None:
    member, world, label = subject.members[0], span.after, ""
    values: Sequence[Actor | Noun | str | int] = ()
    match event:
        case log.LeaderAppended(first=first, last=last):
            template = "{0} appends {1} to its log and sends copies to the followers."
            values = _entries(world, subject.members, first, last)
        case log.EntriesAccepted(first=first, last=last):
            template = "{0} {0:receive} {1}, in memory only so far."
            logs = [world.member(one).raft.log for one in subject.members if world.alive(one)]
            if logs and all(one.durable_index >= last for one in logs):
                template = "{0} {0:write} {1} to disk and {0:acknowledge} {2}."
            values = _entries(world, subject.members, first, last)
        case log.MatchAdvanced() if _is_joint(world, member):
            template = "{0} cannot commit yet: " + BOTH_MAJORITIES
        case log.MatchAdvanced():
            template = "{0} receives an acknowledgment, but cannot commit yet."
        case log.EntryCommitted(first=first, last=last):
            template, label = "A majority has {1} on disk, so {0} commits {2}.", "committed"
            values = _entries(world, _holders(world, member, last), first, last)
        case log.CommitHeldBack(index=index):
            template = "{0} cannot commit {1} yet: it is from an earlier term."
            values = _entries(world, _holders(world, member, index), index, index)
        case log.CommitLearned(last=last):
            template = "{0} {0:learn} from the leader that {1} is committed."
            values = _entries(world, subject.members, last, last)
        case log.EntriesRemoved(first=first, last=last):
            template = "{0} discards {1} and takes the leader's entries instead."
            values, label = _entries(span.before, subject.members, first, last), "overwritten"
        case log.AppendRefused():
            template = "{0} {0:reject} AppendEntries: the previous entry does not match."
        case log.NextIndexMovedBack(member=follower):
            template = "{0} retries from an earlier entry of {1:'s} log."
            values = [CaptionSubject(follower)]
        case log.SnapshotSent(member=follower):
            template = "{1} needs compacted entries, so {0} sends a snapshot."
            values = [CaptionSubject(follower)]
        case log.SnapshotAccepted(index=index):
            template = "{0} installs the snapshot, which replaces its log up to entry {1}."
            values, label = [index], "snapshot"
        case storage.SnapshotSaved(index=index):
            template, values = "{0} {0:save} a snapshot of everything up to entry {1}.", [index]
        case storage.LogSynced():
            template = "{0:'s} disk finishes syncing, so what it wrote now survives a crash."
        case _:
            return None
    return compose(template, subject, *values), label


def _client_caption(event: TraceEvent, subject: CaptionSubject, client: Actor, world: World) -> str:
    record = world.clients.get(getattr(event, "request_id", 0))
    card = client_from_record(record) if record else None
    request = Noun(clip(short_request(card.request)) if card else "", "plain", client.elements)
    values: Sequence[Actor | Noun | str | int] = (request, client)
    match event:
        case clients.RequestTimedOut() if record and request_kind(record.request).endswith("read"):
            template = "The request {1} times out without a result."
        case clients.RequestTimedOut() if card:
            template = "The request {1} times out: it may or may not take effect."
        case clients.RequestAnswered() if card and card.response == "OK":
            template = "{0} applies {1} and responds to {2}: OK."
        case clients.RequestAnswered() if card:
            template, values = "{0} responds to {1}: {2}.", [request, clip(card.response, 6, 40)]
        case _ if card and card.response:
            template, news = "{0} notifies {1}: {2}.", clip(card.response.split(", ")[-1], 6, 40)
            values = Actor("the watcher", client.elements), news
        case storage.KeysExpired(keys=keys):
            names = clip(", ".join(key.lstrip("/") for key in keys))
            template, values = "{0} {0:delete} {1}, because the TTL has expired.", [names]
        case membership.ConfigurationChanged(new=new):
            template, values = "{0} {0:adopt} the new membership: {1}.", [str(new)]
        case elections.TimeoutNowSent(target=target):
            template = "{0} sends TimeoutNow to make {1} start an election."
            values = [CaptionSubject(target)]
        case v3.KeysCompacted(revision=revision):
            template, values = "{0} {0:discard} the key history before revision {1}.", [revision]
        case membership.ReadIndexGiven():
            template = "A majority confirms that {0} still leads, so the read can proceed."
        case _:
            return event_sentence(event, subject.members[0])
    return compose(template, subject, *values)


def _is_joint(world: World, member: int) -> bool:
    return len(voters_in(world, member)) > 1


def _holders(world: World, leader: int, index: int) -> list[int]:
    """The running members that have one of a leader's entries, the leader first."""
    running = filter(world.alive, world.member_ids)
    terms = {member: world.member(member).raft.log.term_at(index) for member in running}
    return [leader, *(m for m in terms if m != leader and terms[m] == terms.get(leader))]


def _entries(world: World, members: Sequence[int], first: int, last: int) -> tuple[Noun, str]:
    """A range of entries in the logs of some members, and its pronoun."""
    ids = entry_ids(members, first, last)
    if first != last:
        return Noun(f"{last - first + 1} entries", "entry", ids), "them"
    return Noun(_describe_entry(world, members[0], first), "entry", ids), "it"


def _describe_entry(world: World, member: int, index: int) -> str:
    """`x=1`, `the no-op`, or `entry 3`."""
    raft_log = world.member(member).raft.log if world.alive(member) else None
    if raft_log is None or not raft_log.first_index <= index <= raft_log.last_index:
        return f"entry {index}"
    (entry,) = raft_log.entries(index, index)
    if not isinstance(entry.payload, bytes):
        return "the membership change"
    text = entry_text(entry)
    if match := OBJECT_WRITE.fullmatch(text):
        return text.replace(match[1], OBJECT_VERBS[match[1]].noun, 1)
    return "the no-op" if text == "no-op" else clip(text)

"""The words for a message that leaves its receiver's role, vote and log as they were.

The code may be wrong, so each reason is given only if the member's state bears it out.
"""

from learnetcd.tiny_stepper.narration.captions.words import (
    Statement,
    Words,
    arrival_template,
    entries_noun,
    first_that_fits,
    is_added,
    kind_of,
    members,
    message_noun,
    message_text,
    name_message,
    receivers_of,
    sends_text,
    short,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.world import Packet
from learnetcd.view_model import wording
from learnetcd.view_model.facts.message_rules import RULES
from learnetcd.view_model.model.kinds import Topic
from learnetcd.view_model.model.sentence import Noun, Sentence, Value, compose

VOTE_RULE = RULES["vote-request"].rule
MAJORITY_RULE = "A candidate needs the votes of a majority, including its own."
COMMIT_RULE = "A leader commits an entry of its own term once a majority has acknowledged it."
MATCH_RULE = RULES["entry"].rule
WITHHOLDS_VOTE = "{who} {who:withhold} a vote from {whom}"
"""The rejection waits for an fsync, and edited code may never send it."""


def describe_arrival(step: Step, packet: Packet) -> Words:
    """Say what has arrived, and why it has changed so little."""
    message = packet.message
    if step.woken:
        request = short(step.woken[0].label.without_options)
        facts = "The request's handler has woken up.", message_text(step, packet)
        template = arrival_template(step) + ", and {who} can now respond to {request}."
        return _say(step, template, "", "read-index", request=request).given(*facts)
    if message.term < step.old.term and not is_added(packet):
        fact = f"{step.name} is in term {step.old.term}, so {message.sender}'s message is outdated."
        return _outdated(step, packet).given(fact)
    match kind_of(packet):
        case "vote-request":
            return _vote_request(step, packet)
        case "ballot" | "crossed-ballot":
            return _ballot(step)
        case "heartbeat" | "entry" | "snapshot":
            return _append(step, packet)
        case "ack" | "reject":
            return _reply(step, packet)
    if type(message.body).__name__ == "ForwardProposal" and step.new.role != "leader":
        return _plainly(step, "Only a leader may append a command to the log.")
    return _plainly(step).given(message_text(step, packet))


def with_arrival(step: Step, sentence: str) -> str:
    """Begin a caption with the message that has caused it, if there is room."""
    if step.packet is None:
        return sentence
    arrival = compose(arrival_template(step), message=name_message(step.packet))
    return first_that_fits(Sentence(arrival, ". ", sentence), sentence)


def _outdated(step: Step, packet: Packet) -> Words:
    if step.gate or not {"reject", "crossed-ballot"}.issuperset(_replies(step)):
        return _plainly(step)
    verb = "rejects" if step.sent else "ignores"
    old, term = packet.message.term, step.new.term
    return _say(step, wording.OLD_TERM, "", "old-term", old=old, term=term, verb=verb)


def _vote_request(step: Step, packet: Packet) -> Words:
    """A member has cast no new vote."""
    new = step.new
    candidate = packet.message.sender
    has_replied = "crossed-ballot" in _replies(step)
    is_denied = has_replied or (step.is_syncing and not step.sent)
    if new.voted_for == candidate or new.term != packet.message.term or not is_denied:
        return _plainly(step, VOTE_RULE)
    last = (new.log.entries or [new.log.snapshot])[-1]
    ending = wording.HAS_VOTED if new.voted_for else ""
    match vars(packet.message.body):
        case {"last_term": int(term), "last_index": int(index)}:
            if (term, index) < (last.term, last.index):
                ending = wording.LOG_IS_BEHIND
    if not ending:
        return _plainly(step, VOTE_RULE)
    ends = (
        f"entry-{IDS[name]}-{step.after[name].log.last_index}" for name in (step.name, candidate)
    )
    values = {"whom": members(candidate), "term": new.term, "log": Noun("log", "entry", (*ends,))}
    template = (wording.REJECTS if has_replied else WITHHOLDS_VOTE) + ending
    return _state(step, Statement("vote-denied", template, values), VOTE_RULE)


def _ballot(step: Step) -> Words:
    if step.shown:
        return _plainly(step, MAJORITY_RULE)
    if step.new.role == "candidate":
        template = arrival_template(step) + ", and {who} remains a candidate."
        return _say(step, template, MAJORITY_RULE, "vote-counted")
    ending = wording.ALREADY_WON if step.new.role == "leader" else wording.NO_LONGER_WAITS
    return _say(step, arrival_template(step) + ending, MAJORITY_RULE, "late-vote")


def _append(step: Step, packet: Packet) -> Words:
    body = packet.message.body
    if receivers_of(step, "reject"):
        terms = {entry.index: entry.term for entry in step.new.log.entries}
        match vars(body):
            case {"previous_index": int(index)} if index > step.new.log.last_index:
                gap = Statement("mismatch", wording.GAP, {"entry": f"at index {index}"})
                return _state(step, gap, MATCH_RULE)
            case {"previous_index": int(index), "previous_term": term}:
                if terms.get(index, term) != term:
                    return _state(step, Statement("mismatch", wording.MISMATCH, {}), MATCH_RULE)
        return _plainly(step, MATCH_RULE)
    if kind_of(packet) == "heartbeat":
        why = "A follower starts an election unless it keeps hearing from its leader."
        if step.new.timer is None or packet.is_probe:
            return _plainly(step, why)
        ticks_left, ticks = step.new.timer
        if ticks_left == ticks and step.new.timer == step.old.timer:  # a reset would not show
            return _plainly(step, why)
        if ticks_left == ticks:
            return _say(step, wording.HEARTBEAT, why, "heartbeat")
        return _say(step, "{message} does not reset {who:'s} election timer.", why)
    why = "A leader sends entries again until it has their acknowledgment."
    if kind_of(packet) == "entry" and "ack" in _replies(step):
        last = body.entries[-1].command
        if known := [entry for entry in step.new.log.entries if entry.command == last]:
            entry = entries_noun(known[-1:], [step.name])
            return _say(step, wording.REPEATED_ENTRY, why, "repeated", entry=entry)
    return _plainly(step, why)


def _reply(step: Step, packet: Packet) -> Words:
    if step.new.role != "leader":
        why = "Only a leader keeps track of the others' logs, so only it has a use for this reply."
        return _say(step, arrival_template(step) + wording.NO_LONGER_LEADS, why, "obsolete")
    if kind_of(packet) == "reject":
        why = "A leader goes back in its log until the follower's matches, unless it already has."
        peer = packet.message.sender
        if peer in receivers_of(step, "snapshot"):
            sent = Statement("snapshot-sent", wording.SNAPSHOT_SENT, {"follower": members(peer)})
            return _state(step, sent, why)
        old, new = (state.next_index or {} for state in (step.old, step.new))
        if step.shown and new.get(peer, 0) < old.get(peer, 0):
            return _state(
                step, Statement("retry", wording.RETRY, {"followers": members(peer)}), why
            )
        return _plainly(step, why)
    if step.shown:
        return _plainly(step, "A leader keeps sending until a follower has its whole log.")
    if packet.answers_heartbeat:
        why = "A heartbeat also checks the follower's log. A rejection would start a repair."
        return _say(step, wording.HEARTBEAT_REPLY, why, "routine")
    index = getattr(packet.message.body, "index", None)
    if not isinstance(index, int) or index < 1:
        return _plainly(step, COMMIT_RULE)
    entries = [entry for entry in step.new.log.entries if entry.index == index]
    entry = entries_noun(entries, [step.name]) if entries else f"entry {index}"
    if index <= step.new.commit_index:
        verb = message_noun(packet, "acknowledges")
        return _say(
            step, wording.SURPLUS_COPY, COMMIT_RULE, "surplus", acknowledges=verb, entry=entry
        )
    if entries and entries[0].term < step.new.term:
        return _say(step, wording.HELD_BACK, COMMIT_RULE, "held-back", entry=entry)
    return _say(step, wording.NOT_COMMITTED, COMMIT_RULE, "ack", entry=entry)


def _plainly(step: Step, why: str = "") -> Words:
    outcome = "sends nothing"
    if step.shown:
        outcome = sends_text(step)
    elif step.sent:
        outcome = "replies"
    elif step.is_syncing and step.new.durable.snapshot != step.new.log.snapshot:
        outcome = "starts to save its snapshot"
    elif step.is_syncing and step.new.term != step.old.term and not step.new.voted_for:
        outcome = "writes only the new term to its WAL"
    elif step.is_syncing:
        outcome = "writes to its WAL"
    return _say(step, arrival_template(step) + ", and {who} {outcome}.", why, outcome=outcome)


def _say(step: Step, template: str, why: str, topic: Topic = "", **values: Value) -> Words:
    assert step.packet
    message = name_message(step.packet)
    sender = members(step.packet.message.sender)
    caption = compose(template, message=message, sender=sender, who=members(step.name), **values)
    return Words(caption, why, topic=topic)


def _state(step: Step, statement: Statement, why: str) -> Words:
    caption = with_arrival(step, statement.about(step.name))
    return Words(caption, why, topic=statement.topic, statement=statement)


def _replies(step: Step) -> list[str]:
    return [kind_of(packet) for packet in step.sent]

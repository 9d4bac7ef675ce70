"""The words for what v3 members ask each other without the log: see `tiny/v3/messages.py`.

The code may have been edited, so each claim follows from what was sent, or from a member's state.
"""

from learnetcd.tiny_stepper.drawing.frames.drawing import index_in
from learnetcd.tiny_stepper.drawing.frames.v3_labels import question_name
from learnetcd.tiny_stepper.narration.captions.words import (
    Statement,
    Words,
    asks_text,
    entries_noun,
    listed,
    members,
    name_message,
    short,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.world import Packet
from learnetcd.view_model.model.kinds import Topic
from learnetcd.view_model.model.sentence import compose

CITATION = "Raft §8"
CONFIRM_RULE = (
    "A leader may have been replaced without knowing it. If a majority is still in its term, no "
    "later leader had been elected when it asked. This check writes nothing."
)
READ_RULE = (
    "The read index covers every write that was acknowledged before the read began. A member that "
    "has applied that much can read its own store."
)
LEASE_RULE = "Only the leader keeps the leases' clocks, in memory, so a follower must ask it."
TERM_RULE = "A question and its answer count only within one term, which has at most one leader."
RETRY_RULE = (
    "A member repeats its question until it has enough answers, or its leader changes. It counts "
    "each peer once, and only an answer with that question's ID."
)
RULES = {"ConfirmLeader": CONFIRM_RULE, "ForwardRead": READ_RULE, "ForwardLeases": LEASE_RULE}


def describe_asking(step: Step) -> Words | None:
    """Say what a member asks as soon as it has a client's request, if anything."""
    if not (step.request and (asks := asks_text(step))):
        return None
    template = "{who} receives {request}, and {asks}."
    caption = compose(
        template, request=short(step.request.label), asks=asks, who=members(step.name)
    )
    return Words(caption).given(_noted(step))


def describe_question(step: Step) -> Words | None:
    """Describe a step that changes nothing but a round of reads or renewals."""
    if step.is_queued or step.effect or step.applied:
        return None
    if step.confirmed:
        return _confirmed(step)
    if step.packet and step.received and _name(step.packet).removesuffix("Reply") in RULES:
        return _arrival(step, step.packet).given(_noted(step))
    if not (asks := asks_text(step)):
        return None
    asked = {one.question for one in (step.old.read_round, step.old.lease_round) if one}
    question = next(packet.message.body for packet in step.shown if _name(packet) in RULES)
    template = "{who} {asks}."
    if question.id in asked:
        template = "{who} is still waiting, so it again {asks}."
    return _say(step, template, RULES[question_name(question)], asks=asks).given(_noted(step))


def with_rounds(words: Words, step: Step) -> Words:
    """Add to a step's own words what it has done for a waiting read or renewal."""
    old = step.old.read_round
    if old and step.reaches_read_index:
        fact = f"{step.name} has now applied entry {old.index}, its read index."
        if step.effect not in ("commit", "") or step.restores_store:
            return words.given(fact)
        template = "{who} applies {entries}, and so reaches its read index, {index}."
        if step.cause == "fsync":
            template = f"After its fsync, {template}"
        entries = entries_noun(step.applied, [step.name])
        return _say(step, template, READ_RULE, "read-index", entries=entries, index=old.index)
    if (asks := asks_text(step)) and asks not in words.caption:
        return words.given(f"{step.name} also {asks}.", _noted(step))
    return words


def _confirmed(step: Step) -> Words:
    assert step.confirmed
    sent = {_name(packet): packet.message for packet in step.shown}
    outcome = "."
    if reply := sent.get("ForwardReadReply"):
        outcome = f", so it sends {reply.receiver} the read index."
    elif reply := sent.get("ForwardLeasesReply"):
        outcome = f", so it answers {reply.receiver} from its clocks."
    elif step.woken and step.confirmed.has_reads:
        outcome = ", so the read can proceed."
    elif step.woken:
        outcome = ", so the renewal can proceed."
    fact = f"{step.name} has counted {listed(['itself', *sorted(step.confirmed.answered)])}."
    template = "A majority confirms that {who} still leads" + outcome
    words = _say(step, template, CONFIRM_RULE, "read-index").given(fact)
    return words.given("It then begins its next round." if asks_text(step) else _noted(step))


def _arrival(step: Step, packet: Packet) -> Words:
    name = _name(packet)
    message = packet.message
    rule = RULES[name.removesuffix("Reply")]
    is_same_term = message.term == step.new.term
    asked = {one.question: one for one in (step.old.read_round, step.old.lease_round) if one}
    if name == "ConfirmLeader" and step.shown:
        template = "{who} {who:confirm} that {they} {who:remain} in {sender:'s} term."
        if not is_same_term:
            template = "{who} {who:confirm} {sender:'s} term, although {they} {who:know} another."
        return _say(step, template, rule)
    if name in ("ForwardRead", "ForwardLeases") and (asks := asks_text(step)):
        return _say(step, "{message} arrives, so {who} {asks}.", CONFIRM_RULE, asks=asks)
    if name in ("ForwardRead", "ForwardLeases") and step.shown:
        return _say(step, "{who} answers {sender} without asking the others.", rule)
    if name == "ForwardReadReply" and step.woken:
        template = "{who} has already applied entry {index}, the read index, so it can respond."
        if step.new.applied_index < index_in(message.body):
            template = "{who} has not applied entry {index}, the read index, but reads anyway."
        return _say(step, template, rule, "read-index", index=index_in(message.body))
    if name == "ForwardLeasesReply" and step.woken:
        return _say(step, "{message} arrives, so {who} can respond.", rule, "read-index")
    if not is_same_term:
        template = "{who} {who:ignore} {message} from term {old}, being in term {new}."
        return _say(step, template, TERM_RULE, old=message.term, new=step.new.term)
    if name in RULES:
        return _say(step, "{message} arrives, and waits at {who}.", rule).given(_obstacle(step))
    if message.body.id not in asked:
        return _say(step, "{message} arrives, but {who} no longer needs it.", rule, "surplus")
    new = step.new.read_round
    if name == "ConfirmLeaderReply" and new and new.question == message.body.id:
        return _say(step, "{message} arrives, but {who} still waits for a majority.", rule)
    if name == "ForwardReadReply" and new and new.index == index_in(message.body):
        template = (
            "{who} learns the read index, {index}, and waits until it has applied that entry."
        )
        fact = f"{step.name} has applied only up to entry {step.new.applied_index}."
        return _say(step, template, rule, "read-index", index=new.index).given(fact)
    return _say(step, "{message} reaches {who}.", rule)


def _obstacle(step: Step) -> str:
    """Why a follower's question has led to none of the leader's."""
    if step.new.role != "leader":
        return f"{step.name} no longer leads."
    if step.old.read_round and step.old.read_round.question:
        return f"{step.name}'s current round began earlier, so this question needs the next one."
    if step.new.read_round and step.new.read_round.index is None:
        return f"A new leader must first commit an entry of its own term, and {step.name} has not."
    return ""


def _noted(step: Step) -> str:
    """The read index of a leader that has just begun a round, or that a round serves nobody."""
    old, new = step.old.read_round, step.new.read_round
    if (latest := new or old) and not (latest.has_reads or latest.has_renewals):
        return f"No client waits for {step.name}'s round any longer."
    if not (new and new.question and new.has_reads) or new.index is None:
        return ""
    if old and old.question == new.question:
        return ""
    return f"{step.name} notes its commit index, {new.index}, as the read index."


def _say(
    step: Step, template: str, rule: str, topic: Topic = "quorum-read", **values: object
) -> Words:
    if step.packet:
        values["sender"] = members(step.packet.message.sender)
        values["message"] = name_message(step.packet)
    statement = Statement(topic, template, values)
    return Words(statement.about(step.name), rule, topic=topic, statement=statement)


def _name(packet: Packet) -> str:
    return question_name(packet.message.body)

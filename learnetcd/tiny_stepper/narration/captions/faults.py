"""The words for what a user does to the network, a process, a timer or a disk."""

from learnetcd.tiny_stepper.narration.captions.changes import joined, other_changes
from learnetcd.tiny_stepper.narration.captions.words import (
    Words,
    first_that_fits,
    members,
    message_noun,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.faults import GATES
from learnetcd.view_model import common_reasons, wording
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.sentence import Sentence, compose

DUPLICATE = "The network duplicates a message from {sender} to {receiver}."
LATE_MESSAGES = "A network may delay a message for any time, and later ones may overtake it."
SLOW_FSYNCS = "The member's loop waits for each fsync, and takes no other input meanwhile."
LYING = "A crash will lose the votes and entries that it has saved since, even acknowledged ones."

DISKS = {
    "torn": (
        "{who} will lose power in the middle of its next write.",
        "That leaves a part of a record at the end of its WAL, which recovery must drop.",
    ),
    "lying": ("{who:'s} disk now reports fsyncs without saving anything.", LYING),
    "sound": ("{who:'s} disk works again.", "Each fsync now makes its file durable."),
}


def describe_action(step: Step, frame: Frame) -> Words:
    """Describe a step that has an `action`."""
    if step.action == "timers":
        return _timers(step, frame)
    who = members(step.name)
    match step.action:
        case "pause":
            caption = compose(wording.PAUSED, who=who)
            return Words(caption, common_reasons.PAUSE.rule, f"{step.name} pauses", "pause")
        case "resume":
            return Words(_resumes(step), common_reasons.PAUSE.rule, f"{step.name} resumes", "pause")
        case "fail_disk":
            template, why = DISKS[step.faults.disk_of(step.name)]
            return Words(compose(template, who=who), why, topic="disk-fault")
        case "cancel" if step.request:
            caption = Sentence("The client cancels ", step.request.label, ".")
            return Words(caption, "It disconnects, which does not undo anything that it has sent.")
        case "give_up" if step.request:
            caption = Sentence("The client gives up on ", step.request.label, ".")
            why = "For all that it knows, the request may still take effect."
            return Words(caption, why, topic="unknown").given(f"{step.name} is paused.")
        case _:
            return _of_message(step) if step.packet else _of_hold(step)


def _resumes(step: Step) -> str:
    """An overdue tick is handled in the same step, and may start an election."""
    who = members(step.name)
    if changes := other_changes(step, told=()):
        brief = compose("{who} resumes.", who=who)
        return first_that_fits(Sentence(brief, f" It {joined(changes)}."), brief)
    return compose(wording.RESUMES, who=who)


def _of_message(step: Step) -> Words:
    assert step.packet
    sender = members(step.packet.message.sender)
    receiver = members(step.name)
    if step.action == "duplicate":
        caption = compose(DUPLICATE, sender=sender, receiver=receiver)
        return Words(caption, "Raft must be safe even if a message arrives twice.")
    template = wording.DELAYED if step.action == "hold" else wording.RELEASED
    if step.lost:
        template = "{sender:'s} delayed {message} is released, but cannot reach {receiver}."
    message = message_noun(step.packet)
    caption = compose(template, sender=sender, message=message, receiver=receiver)
    return Words(caption, LATE_MESSAGES, topic="network")


def _of_hold(step: Step) -> Words:
    state = "held" if step.action == "hold" else "released"
    who = members(step.name)
    if step.subject in GATES:
        template = "{who:'s} {inputs} are {state}."
        caption = compose(template, who=who, inputs=GATES[step.subject], state=state)
        why = SLOW_FSYNCS if step.subject == "synced" else LATE_MESSAGES
        return Words(caption, why, topic="gate")
    template = "The messages from {who} to {receiver} are {state}."
    caption = compose(template, who=who, receiver=members(step.subject), state=state)
    return Words(caption, LATE_MESSAGES, topic="network")


def _timers(step: Step, frame: Frame) -> Words:
    names = step.subject.split()
    timeouts = [f"{one.name} {one.timeout_ms:,} ms" for one in frame.members if one.name in names]
    start = "The election timers are set"
    if len(names) == 1:
        start = "An election timer is set"
    caption = first_that_fits(f"{start}: {', '.join(timeouts)}.", f"{start}.")
    return Words(caption, "A real member draws each timeout at random.", topic="timers")


def with_lying_disk(words: Words, step: Step) -> Words:
    """Replace the words that take an fsync at its word."""
    if step.failures or not step.has_lying_disk:
        return words
    fact = f"{step.name}'s disk has reported fsyncs without saving anything."
    if step.cause == "fsync":
        return words._replace(rule=LYING, facts=(fact,))
    if step.cause == "crash":
        caption = compose(
            "{who} crashes, and loses all that its disk only claimed to save.",
            who=members(step.name),
        )
        return Words(caption, "Raft relies on every fsync.", words.label, "lying-disk").given(fact)
    return words

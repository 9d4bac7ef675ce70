"""The words of a beat. They report what a member did, whether or not Raft allows it."""

from textwrap import shorten

from learnetcd.tiny_stepper.narration.captions.changes import joined, other_changes
from learnetcd.tiny_stepper.narration.captions.clients import (
    describe_ending,
    describe_request,
    describe_response,
)
from learnetcd.tiny_stepper.narration.captions.faults import describe_action
from learnetcd.tiny_stepper.narration.captions.inputs import describe_input
from learnetcd.tiny_stepper.narration.captions.words import (
    Statement,
    Words,
    element_of,
    entries_noun,
    first_that_fits,
    kind_of,
    listed,
    members,
    message_noun,
    receivers_of,
    sends_text,
    short,
    writes_among,
    writes_text,
)
from learnetcd.tiny_stepper.narration.step import Cause, Effect, Step
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.state import State, newest_roster
from learnetcd.view_model import wording
from learnetcd.view_model.facts.message_rules import RULES
from learnetcd.view_model.model import Frame
from learnetcd.view_model.model.reason import NO_REASON
from learnetcd.view_model.model.sentence import Noun, Sentence, Suggestion, compose

MAX_PROBLEM_LENGTH = 80

FIRST_SNAPSHOT = "Index 1 of each log is a snapshot that lists the members."
SAVES_AND_SENDS = "{who} saves {entries} to disk, and only then sends {them} to {receivers}."

CITATIONS: dict[Effect | Cause, str] = {
    "elected": "Raft §5.2",
    "timeout": "Raft §5.2",
    "deposed": "Raft §5.1",
    "snapshot": "Raft §7",
    "stored": "Raft Figure 2",
    "commit": "Raft §5.3, §5.4.2",
    "vote": "Raft §5.2, §5.4.1",
    "follow": "Raft §5.1",
    "fsync": "Raft Figure 2",
    "drop": "Raft §5.5",
}


def cite(step: Step) -> str:
    """The paper's section on a step; "" if the step concerns only the server."""
    if step.failures or step.is_queued:
        return ""
    if step.cause not in ("tick", "message", "proposal"):
        return CITATIONS.get(step.cause, "")
    if step.effect == "stored" and step.discarded:
        return RULES["entry"].citation
    if step.effect in ("timeout", "deposed", "follow") and step.old.term == step.new.term:
        return CITATIONS["elected"] if step.new.leader else ""
    if step.packet is None or step.effect:
        return CITATIONS.get(step.effect, "")
    if step.packet.message.term < step.old.term:
        return CITATIONS["follow"]
    return RULES.get(kind_of(step.packet), NO_REASON).citation


def describe(step: Step, frame: Frame) -> Words:
    """Describe a step, which has led to a frame."""
    name = step.name
    if step.failures:
        return _stop(step)
    match step.cause:
        case "start":
            has_leader = any(state.role == "leader" for state in step.after.values())
            return Words(
                "The members start." if has_leader else wording.OPENING,
                "Each member runs one loop, which waits for an input: a tick of the clock, a "
                "peer's message or a client's command.",
            ).given(FIRST_SNAPSHOT if step.new.roster else "")
        case "idle":
            return _idle(step)
        case "wait":
            return Words("Time passes, and no member changes.", "No election timer has run out.")
        case "request" if step.request:
            return with_lost_sends(describe_request(step, step.request), step)
        case "response" if step.request:
            return describe_response(step.request)
        case "fsync":
            return with_lost_sends(_fsync(step), step)
        case "crash":
            return _crash(step)
        case "restart":
            return _restart(step)
        case "drop":
            assert step.packet
            sender = members(step.packet.message.sender)
            lost = message_noun(step.packet)
            caption = compose(wording.LOST, sender=sender, message=lost, receivers=members(name))
            return Words(caption, "Nobody is notified. Raft must recover by sending again.")
        case "action" if step.job:
            return describe_ending(step.job, is_interrupted=step.gate is None)
        case "action":
            return with_lost_sends(describe_action(step, frame), step)
        case "partition":
            cuts = [(link.a, link.b) for link in frame.links if not link.a_to_b]
            cuts += [(link.b, link.a) for link in frame.links if not link.b_to_a]
            separation = wording.describe_partition(frame.groups, cuts)
            return Words(separation, "Every message that crosses it is lost.", "partition")
        case "heal":
            return Words(wording.HEAL, "Messages reach every member again.", "heal")
        case _:
            return with_lost_sends(with_earlier_arrival(describe_input(step), step), step)


def with_earlier_arrival(words: Words, step: Step) -> Words:
    """Say why no message arrives in the picture, if the member takes one from its inbox."""
    if not (step.packet and step.gate):
        return words
    wait = f"{step.packet.message.sender}'s message arrived earlier, and has waited in the inbox."
    return words.given(wait)


def with_lost_sends(words: Words, step: Step) -> Words:
    """Add which of the member's messages are lost as soon as they are sent."""
    lost = (packet.message for packet in step.lost if packet in step.sent)
    receivers = {message.receiver for message in lost if message.sender == step.name}
    if not receivers:
        return words
    names = listed(sorted(receivers))
    loss = f"{step.name} cannot reach {names}, so what {step.name} itself sends there is lost."
    if any(packet.is_dropped for packet in step.lost):
        loss = f"The network loses a message to {names}."
    return words.given(loss)


def _stop(step: Step) -> Words:
    failure = step.failures[step.name]
    names = [name for name, other in step.failures.items() if other == failure]
    verb = "stops" if len(names) == 1 else "stop"
    where = f" at {failure.location}" if failure.location else ""
    problem = shorten(failure.problem.partition("\n")[0], MAX_PROBLEM_LENGTH, placeholder=" …")
    caption = f"{listed(names)} {verb}{where}: {problem}"
    reasons = dict.fromkeys(map(str, step.failures.values()))
    return Words(caption, label=f"{step.name} stops").given("\n".join(reasons))


def _idle(step: Step) -> Words:
    states = step.after.values()
    if not any(state.is_up for state in states):
        return Words("Nothing happens, because no member is running.", "Restart a member.")
    if step.faults.has_delays:
        return Words(_heartbeats(step), "What is paused or held waits for you to let it continue.")
    leaders = [state for state in states if state.role == "leader"]
    if leaders:
        why = "This step skips the heartbeats and the replies that change nothing."
        if any(map(_has_unacknowledged_entries, leaders)):
            why = (
                "A leader keeps sending an entry to any follower that has not acknowledged it. "
                "This step skips those retries."
            )
            if any(leader.commit_index < leader.log.last_index for leader in leaders):
                why = f"An entry is committed only once a majority has acknowledged it. {why}"
        suggestion = Suggestion(" Write a key, or crash a member.")
        roster = newest_roster(step.after)
        if unstarted := [name for name in roster if step.after[name].is_new]:
            suggestion = Suggestion(f" Now start {unstarted[0]}.")
        elif 2 * sum(step.after[name].is_up for name in roster) <= len(roster):
            suggestion = Suggestion(" No majority is running, so restart a member.")
        return Words(Sentence(_heartbeats(step), suggestion), why)
    return Words(
        "Time passes, but no member starts an election.",
        "A follower's `tick` must start one when its election timeout has passed.",
    )


def _heartbeats(step: Step) -> str:
    """Say whom the latest leader has reached during a wait."""
    heard = [packet for packet in step.skipped if packet.is_heartbeat]
    if not heard:
        return "Time passes, and no member changes."
    leader = max(heard, key=lambda packet: packet.message.term).message.sender
    latest = {one.message.receiver: one for one in heard if one.message.sender == leader}
    names = list(latest)
    timers = [step.after[name].timer for name in names]
    are_reset = all(timer and timer[0] == timer[1] for timer in timers)
    return compose(
        wording.HEARTBEATS if are_reset else wording.HEARTBEATS_REACH,
        heartbeats=Noun("Heartbeats", "entry", tuple(map(element_of, latest.values()))),
        leader=members(leader),
        timers="timers" if len(names) > 1 else "timer",
        who=members(*names),
    )


def _has_unacknowledged_entries(leader: State) -> bool:
    matches = leader.match_index or {}
    return any(matches[peer] < leader.log.last_index for peer in matches.keys() - {leader.leader})


def _fsync(step: Step) -> Words:
    statement = _synced(step)
    caption: str = statement.about(step.name)
    changes = other_changes(step, told=() if writes_among(step.applied) else ("apply",))
    tells_reply = statement.template not in (wording.FSYNC, wording.SNAPSHOT_SAVED)
    replies = [sends_text(step)] if step.shown and not tells_reply else []
    if replies or changes:
        brief = changes or replies
        caption = first_that_fits(
            Sentence(caption, f" It {joined([*replies, *changes])}."),
            Sentence(caption, f" It {joined(brief)}."),
            f"After its fsync, {step.name} {joined(brief)}.",
        )
    why = "The synced data now survives a power failure, and the member's loop continues."
    if step.is_unsynced:
        why = "An fsync covers one file or one directory. Another change is not durable yet."
        if step.new.durable.snapshot != step.new.log.snapshot:
            why += " After a power failure, recovery would not find the new snapshot."
    return Words(caption, why, topic=statement.topic)


def _synced(step: Step) -> Statement:
    """What an fsync has made durable, with the message that has waited for it."""
    if step.saved and receivers_of(step, "ack"):
        return Statement("stored", wording.STORED, {}, entries=step.saved)
    if step.saved and (receivers := receivers_of(step, "entry")):
        values = {"receivers": members(*receivers)}
        return Statement("sync", SAVES_AND_SENDS, values, entries=step.saved)
    if step.saved:
        return Statement("sync", wording.FSYNC, {}, entries=step.saved)
    if receivers_of(step, "vote-request"):
        return Statement("own-vote", wording.REQUESTS_RELEASED, {})
    if receivers_of(step, "ballot"):
        return Statement("sync", wording.FSYNC_AND_VOTE, {"votes": "its vote"})
    if step.new.durable.snapshot != step.old.durable.snapshot:
        index = step.new.durable.snapshot.index
        return Statement("compact", wording.SNAPSHOT_SAVED, {"index": index})
    return Statement("sync", wording.FSYNC, {"entries": step.synced})


def _crash(step: Step) -> Words:
    lost = [entry for entry in step.old.log.entries if not step.new.log.holds(entry)]
    roster = newest_roster(step.after)
    running = sum(step.after[name].is_up for name in roster)
    why = (
        step.risk or "A member that crashes loses its memory, and the messages on their way to it."
    )
    template = wording.LEADER_CRASH if step.old.role == "leader" else wording.CRASH
    if lost and step.risk:
        template = wording.CRASH_BEFORE_FSYNC
    elif lost:
        template = "{who} crashes, and loses {lost}."
        why = "It had not saved that, or its recovery does not read it back."
    elif step.risk:
        template = "{who} crashes before a write is durable."
    elif running == len(roster) // 2 and step.name in roster:
        template = wording.CRASH_OF_MAJORITY + "."
    text = writes_text(lost) if lost else ""
    caption = compose(template, who=members(step.name), verb="crashes", lost=text)
    return Words(caption, why, f"{step.name} crashes")


def _restart(step: Step) -> Words:
    new = step.new
    fact = ""
    if new.applied_index > new.log.snapshot.index:
        fact = f"{step.name} has already applied its log up to entry {new.applied_index}."
    elif new.log.entries:
        fact = f"{step.name} applies an entry only once it learns that the entry is committed."
    if new.roster != step.old.roster and step.old.roster:
        fact += f" Until it learns more, it counts by the roster {listed(new.roster)}."
    recovery = wording.describe_recovery(
        new.log.snapshot.index, new.log.last_index, new.term, has_vote=bool(new.voted_for)
    )
    caption = compose(wording.RESTARTS + recovery, who=members(step.name), role=short(new.role))
    return Words(caption, "Recovery must drop a torn write.", f"{step.name} restarts").given(
        fact.strip()
    )


def subjects_of(step: Step, caption: str) -> list[str]:
    """What a caption names, and what shows its cause. These stand out in the picture."""
    subjects = [*Sentence(caption).elements]
    if step.name and step.cause != "start":
        subjects += [f"member-{IDS[step.name]}"]
        if step.packet:
            subjects.append(element_of(step.packet))
        changed = step.appended or step.saved or step.committed
        if changed and step.effect != "elected":
            subjects += entries_noun(changed, [step.name]).elements
        if step.is_about_questions:
            subjects.append(f"meter-read-{IDS[step.name]}")
        if step.effect in ("elected", "commit") and step.new.role == "leader":
            meter = "votes" if step.effect == "elected" else "commit"
            return [*subjects, f"meter-{meter}-{IDS[step.name]}"]
        if step.effect != "commit":  # a follower's reply to a commit only repeats itself
            subjects += map(element_of, step.shown)
    return subjects

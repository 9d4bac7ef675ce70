"""Recognizes the changes that the full edition has too, so that they get the same words.

The code may have been edited. A sentence is chosen only if the members' states bear out all that it
says. Any other step is told as a list of its `changes`.
"""

from collections.abc import Sequence

from learnetcd.tiny.raft import Entry
from learnetcd.tiny_stepper.drawing.frames.drawing import indexes_in
from learnetcd.tiny_stepper.narration.captions.words import (
    Statement,
    entries_noun,
    kind_of,
    members,
    message_noun,
    receivers_of,
    writes_among,
)
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.view_model import wording
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.sentence import Actor, Noun

OWN_VOTE = "{who} times out and votes for itself in term {term}."
"""The full edition has no such step. Here, the requests leave only after an fsync."""
COMMITTED_AND_APPLIED = wording.COMMITTED.replace("commits", "commits and applies")
"""In the full edition, applying is a later step."""


def recognize(step: Step) -> Statement | None:
    """The sentence for a step's effect, if there is one."""
    if len(step.taken[step.name]) > 1 or step.sends_before_saving:
        return None
    match step.effect:
        case "timeout":
            return _timeout(step)
        case "elected":
            return _elected(step)
        case "stored" if step.new.role == "leader" and not step.discarded:
            return _proposed(step)
        case "commit" if step.new.role == "leader":
            return _committed(step)
    if step.packet and step.new.role == "follower" and step.new.term == step.packet.message.term:
        return _as_follower(step, step.packet.message.sender)
    return None


def unacknowledged(step: Step) -> Statement | None:
    """The sentence for a leader's tick, if it sends all who lag the same entries."""
    messages = [packet.message for packet in step.shown if kind_of(packet) == "entry"]
    matches = step.new.match_index
    if not messages or not matches:
        return None
    first, *others = (indexes_in(message.body) for message in messages)
    entries = [entry for entry in step.new.log.entries if entry.index in first]
    if not entries or any(other != first for other in others):
        return None
    names = [message.receiver for message in messages]
    if any(matches.get(name, 0) >= entries[0].index for name in names):
        return None
    return Statement("", wording.UNACKNOWLEDGED, {"receivers": members(*names)}, (), entries)


def _timeout(step: Step) -> Statement | None:
    new = step.new
    if step.cause != "tick" or (new.role, new.voted_for) != ("candidate", step.name):
        return None
    if new.term == step.old.term:
        return None
    template = wording.TIMEOUT if receivers_of(step, "vote-request") else OWN_VOTE
    return Statement("timeout", template, {"term": new.term}, tells=("role",))


def _elected(step: Step) -> Statement | None:
    new = step.new
    voters = [state for state in step.after.values() if state.name in (new.voters or ())]
    have_voted = all(state.term > new.term or state.voted_for == step.name for state in voters)
    if new.quorum or 2 * len(voters) <= len(step.roster) or not have_voted:
        return None
    leaders = [state for state in step.after.values() if state.role == "leader"]
    rivals = [state for state in leaders if state is not new]
    if rivals and all(state.term < new.term for state in rivals):
        others = members(*(state.name for state in rivals))
        they = "they" if others.is_plural else "it"
        values = {"term": new.term, "rivals": others, "they": they}
        return Statement("elected", wording.TWO_LEADERS, values, tells=("role",))
    votes = wording.MAJORITY_OF_VOTES.format(votes=len(voters), voters=len(step.roster))
    return Statement("elected", wording.ELECTED, {"term": new.term, "votes": votes}, ("role",))


def _proposed(step: Step) -> Statement:
    receivers = members(*receivers_of(step, "entry"))
    template = wording.APPENDS + (wording.AND_SENDS if receivers.members else ".")
    return Statement("append", template, {"receivers": receivers}, ("log",), step.appended)


def _committed(step: Step) -> Statement | None:
    entries = step.committed
    last = entries[-1]
    holders = [name for name in step.roster if step.after[name].durable.holds(last)]
    if step.new.quorum or 2 * len(holders) <= len(step.roster) or last.term != step.new.term:
        return None
    known = max(state.commit_index for state in step.before.values())
    older = [entry for entry in entries if entry.term < last.term]
    own = entries[len(older) :]
    if older and older[-1].index > known:
        before = entries_noun(older, holders)
        if older != writes_among(older) or older[0].index <= known:
            before = Noun("everything", "entry", before.elements)
        values = {"own": entries_noun(own, holders), "older": before}
        return Statement("commit", wording.INDIRECT_COMMIT, values, ("commit",), own)
    noun = entries_noun([last] if older else own, holders)
    if older:
        noun = Noun(Label("everything up to ", noun.text), "entry", noun.elements)
    shown = [last] if older else own
    return Statement("commit", wording.COMMITTED, {"entries": noun}, ("commit",), shown)


def _as_follower(step: Step, sender: str) -> Statement | None:
    assert step.packet
    new = step.new
    peer = members(sender)
    leaders = [state for state in step.after.values() if state.role == "leader"]
    is_current = all(state.term <= new.term for state in leaders) and step.after[sender] in leaders
    leader = Actor("the leader") if is_current else peer
    match step.effect:
        case "vote" if new.voted_for == sender:
            other = step.after[sender]
            template = wording.VOTE if other.is_up else wording.VOTE_FOR_CRASHED
            if (other.role, other.term) == ("leader", new.term):
                template = wording.LATE_VOTE
            return Statement("vote", template, {"candidate": peer, "term": new.term}, ("vote",))
        case "deposed" if new.term > step.old.term:
            values = {"term": message_noun(step.packet, f"term {new.term}"), "sender": peer}
            return Statement("step-down", wording.STEPS_DOWN, values, ("role",))
        case "stored" | "snapshot" if step.discarded:
            return _overwritten(step, leader)
        case "snapshot" if step.installs_snapshot and kind_of(step.packet) == "snapshot":
            index = new.log.snapshot.index
            return Statement("snapshot", wording.SNAPSHOT_INSTALLED, {"index": index}, ("log",))
        case "stored":
            return _received(step, step.appended)
        case "commit" if _is_confirmed(step):
            last = step.committed[-1:]
            template = wording.COMMITS_LEARNED if step.committed[1:] else wording.COMMIT_LEARNED
            return Statement("commit-learned", template, {"leader": leader}, ("commit",), last)
        case "follow" if new.leader == sender:
            return Statement("follow", wording.FOLLOWS, {"leader": peer}, ("role",))
    return None


def _overwritten(step: Step, leader: Actor) -> Statement | None:
    first = step.discarded[0]
    if first.index <= step.old.commit_index:
        return None
    tells: tuple[str, ...] = ("discard", "log")
    if step.installs_snapshot:
        template = wording.OVERWRITE_BY_SNAPSHOT
    elif not any(entry.index == first.index for entry in step.appended):
        return None
    elif step.old.role == "leader":
        template, tells = wording.OVERWRITE_OF_LEADER, (*tells, "role")
    else:
        template = wording.OVERWRITE
    entries = writes_among(step.discarded) or step.discarded
    return Statement("overwrite", template, {"leader": leader}, tells, entries)


def _received(step: Step, entries: Sequence[Entry]) -> Statement | None:
    is_acknowledged = bool(receivers_of(step, "ack"))
    if step.new.durable.holds(entries[-1]):
        return (
            Statement("stored", wording.STORED, {}, ("log",), entries) if is_acknowledged else None
        )
    template = wording.RECEIVED
    if is_acknowledged:
        template += " {who} {who:acknowledge} {them} anyway."
    return Statement("received", template, {}, ("log",), entries)


def _is_confirmed(step: Step) -> bool:
    """Whether a follower has been told what it takes for committed."""
    assert step.packet
    message = step.packet.message
    told = getattr(message.body, "commit_index", step.before[message.sender].commit_index)
    return isinstance(told, int) and told >= step.committed[-1].index

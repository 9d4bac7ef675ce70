"""The words of a beat. They report what a member did, whether or not Raft allows it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from textwrap import shorten

from learnetcd.stepping.stage.drawing import command_text
from learnetcd.stepping.stage.reasons import NO_REASON
from learnetcd.stepping.stage.reasons.messages import RULES
from learnetcd.stepping.tiny_cluster.captions.arrivals import (
    MAJORITY_RULE,
    VOTE_RULE,
    describe_arrival,
    describe_vote_request,
)
from learnetcd.stepping.tiny_cluster.captions.words import (
    Words,
    entries_text,
    kind_of,
    listed,
    noun,
    sends_text,
    short,
)
from learnetcd.stepping.tiny_cluster.frames import QUORUM
from learnetcd.stepping.tiny_cluster.machine import NAMES
from learnetcd.stepping.tiny_cluster.state import State
from learnetcd.stepping.tiny_cluster.step import Cause, Effect, Step

MAX_PROBLEM_LENGTH = 80

REASONS: dict[Effect, str] = {
    "elected": MAJORITY_RULE,
    "timeout": "A member that hears from no leader for an election timeout starts a new term.",
    "deposed": "A leader must step down when it sees a later term.",
    "snapshot": "A snapshot is a copy of the store, which replaces the entries that produced it.",
    "stored": "A new entry is only in memory until its fsync returns.",
    "commit": "An entry may be committed once a majority has it on disk. Each member then "
    "applies it to its store.",
    "vote": VOTE_RULE,
    "follow": "Every message carries its sender's term, which is how members learn of new terms.",
}

CITATIONS: dict[Effect | Cause, str] = {
    "elected": "Raft §5.2",
    "timeout": "Raft §5.2",
    "deposed": "Raft §5.1",
    "snapshot": "Raft §7",
    "stored": "Raft Figure 2",
    "commit": "Raft §5.3",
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
    if step.packet is None or step.effect:
        return CITATIONS.get(step.effect, "")
    if step.packet.message.term < step.old.term:
        return CITATIONS["follow"]
    return RULES.get(kind_of(step.packet), NO_REASON).citation


def describe(step: Step, groups: Sequence[Sequence[str]]) -> Words:
    """Describe a step. `groups` are the sides of the partition, if there is one."""
    name = step.name
    if step.failures:
        return _stop(step)
    match step.cause:
        case "start":
            return Words(
                "Three members start. Each runs this loop, and waits for an input.",
                "An input is a tick of the clock, a peer's message or a client's command.",
            )
        case "idle":
            return _idle(step)
        case "wait":
            return Words("Time passes, and no member changes.", "The program has run the clock.")
        case "request" | "response":
            return _client(step)
        case "fsync":
            return _with_losses(_fsync(step), step)
        case "crash":
            return _crash(step)
        case "restart":
            return _restart(step)
        case "drop":
            assert step.packet
            message = step.packet.message
            return Words(
                f"The network loses {noun(step.packet)} from {message.sender} to {name}.",
                "Nobody is notified. Raft must recover by sending again.",
            )
        case "partition":
            sides = " from ".join(map(listed, sorted(groups, key=len)[:2]))
            caption = f"A network partition separates {sides}."
            if len(groups) == len(NAMES):
                caption = "A network partition separates all members."
            return Words(caption, "Every message that crosses it is lost.", "partition")
        case "heal":
            return Words("The network heals.", "Messages reach every member again.", "heal")
        case _:
            return _with_losses(_input(step), step)


def _with_losses(words: Words, step: Step) -> Words:
    """Add which of the member's messages are lost as soon as they are sent."""
    lost = (packet.message for packet in step.lost)
    receivers = {message.receiver for message in lost if message.sender == step.name}
    if not receivers:
        return words
    loss = f"{step.name} cannot reach {listed(sorted(receivers))}, so those messages are lost."
    return words._replace(why=f"{words.why} {loss}")


def _stop(step: Step) -> Words:
    failure = step.failures[step.name]
    names = [name for name, other in step.failures.items() if other == failure]
    verb = "stops" if len(names) == 1 else "stop"
    where = f" at {failure.location}" if failure.location else ""
    problem = shorten(failure.problem.partition("\n")[0], MAX_PROBLEM_LENGTH, placeholder=" …")
    caption = f"{listed(names)} {verb}{where}: {problem}"
    reasons = dict.fromkeys(map(str, step.failures.values()))
    return Words(caption, "\n".join(reasons), f"{step.name} stops")


def _idle(step: Step) -> Words:
    states = step.after.values()
    if not any(state.is_up for state in states):
        return Words("Nothing happens, because no member is running.", "Restart a member.")
    leaders = [state for state in states if state.role == "leader"]
    if any(map(_has_unacknowledged_entries, leaders)):
        return Words(
            "Only heartbeats and retries are sent. Write a key, or crash a member.",
            "A leader sends entries again until it has their acknowledgment. Next skips that.",
        )
    if leaders:
        return Words(
            "Only heartbeats are sent. Write a key, or crash a member.",
            "Next skips the heartbeats and the replies that change nothing.",
        )
    return Words(
        "Time passes, but no member starts an election.",
        "A follower's `tick` must start one when its election timeout has passed.",
    )


def _has_unacknowledged_entries(leader: State) -> bool:
    matches = leader.match_index or {}
    return any(matches[peer] < leader.log.last_index for peer in matches.keys() - {leader.leader})


def _client(step: Step) -> Words:
    request = step.request
    assert request
    text = short(request.label)
    if step.cause == "response":
        why = "The handler's task has woken up, and writes the response to the socket."
        if request.response.state == "unknown":
            why = "The handler has given up. The request may still take effect, or never."
        elif request.is_local:
            why = "This read has consulted no other member, so it may be stale."
        return Words(f"{step.name} responds to {text}: {short(request.response.text)}.", why)
    why = f"A task of its own parses `{request.method} {request.target}`"
    if request.is_local:
        why += ", and reads the store."
    elif step.new.leader:
        why += ". It puts a command into the member's inbox, and waits for the result."
    else:
        why += f". It waits, because {step.name} knows no leader."
    return Words(f"A client sends {text} to {step.name}'s HTTP server.", why, text)


def _fsync(step: Step) -> Words:
    what = entries_text(step.saved) if step.saved else step.synced
    caption = f"{step.name}'s fsync makes {what} durable."
    if effect := _effect(step):
        caption += f" It {effect}."
    why = "The synced data now survives a power failure, and the member's loop continues."
    if step.is_unsynced:
        why = "An fsync covers one file or one directory. Another change is not durable yet."
    return Words(caption, why)


def _crash(step: Step) -> Words:
    label = f"{step.name} crashes"
    old = step.old
    if lost := [entry for entry in old.log.entries if not step.new.log.holds(entry)]:
        why = step.risk or "It had not saved that, or its recovery does not read it back."
        return Words(f"{step.name} loses power, and with it {entries_text(lost)}.", why, label)
    if step.risk:
        return Words(f"{step.name} loses power before a write is durable.", step.risk, label)
    why = "Its memory is gone, and so are the messages on their way to it."
    return Words(f"{step.name} loses power. Only its disk survives.", why, label)


def _restart(step: Step) -> Words:
    new = step.new
    count = len(new.log.entries)
    entries = "1 entry" if count == 1 else f"{count or 'no'} entries"
    return Words(
        f"{step.name} restarts from its WAL, in term {new.term} and with {entries}.",
        "Recovery must drop a torn write. The store is rebuilt as entries are committed again.",
        f"{step.name} restarts",
    )


def _input(step: Step) -> Words:
    """A tick, a message or a client's command has reached a member's loop."""
    name = step.name
    if step.packet and step.is_queued:
        return Words(
            f"{name} receives {noun(step.packet)} from {step.packet.message.sender}. "
            "It waits, because the loop is busy.",
            "The loop finishes with one input, including its fsync, before it takes the next.",
        )
    if step.cause == "tick" and step.effect == "timeout":
        names = [name for name in NAMES if replace(step, name=name).effect == "timeout"]
        if len(names) > 1:
            caption = f"{listed(names)} time out together, and become candidates."
            return Words(caption, f"{REASONS['timeout']} They may split the vote.")
    if step.packet and not step.effect:
        return describe_arrival(step, step.packet)
    if step.packet and step.effect == "follow" and kind_of(step.packet) == "vote-request":
        return describe_vote_request(step, step.packet)
    if not step.effect:
        return _without_effect(step)
    caption = f"{_cause(step)} {_effect(step)}."
    label = f"{name} leads" if step.effect == "elected" else ""
    return Words(caption, f"{REASONS[step.effect]} {_durability(step)}".strip(), label)


def _cause(step: Step) -> str:
    """The start of a sentence that ends with the step's effect."""
    name = step.name
    if len(step.taken[name]) > 1:
        return f"{name} takes {len(step.taken[name])} inputs at once, and"
    if packet := step.packet:
        sender = packet.message.sender
        match step.effect, kind_of(packet):
            case "elected", "ballot" if packet.message.term == step.new.term:
                return f"{sender}'s vote makes a majority, so {name}"
            case "commit", "ack" if step.after[sender].log.holds(step.committed[-1]):
                return f"{sender}'s acknowledgment makes a majority, so {name}"
            case "commit", "heartbeat" | "entry":
                message = "heartbeat" if kind_of(packet) == "heartbeat" else "AppendEntries"
                return f"{sender}'s {message} carries a new commit index, so {name}"
            case "deposed", _ if packet.message.term > step.old.term:
                return (
                    f"{name} sees term {packet.message.term} in {noun(packet)} from {sender}, and"
                )
        return f"{name} receives {noun(packet)} from {sender}, and"
    if step.gate:
        return f"{name} proposes {short(command_text(step.gate.command))}, and"
    return f"{name} times out, and" if step.effect == "timeout" else f"{name}'s timer fires, and it"


def _without_effect(step: Step) -> Words:
    """A tick or a command has left the member's role, vote and log as they were."""
    if step.gate:
        why = "Only a leader may append a command, so a follower forwards it if it knows one."
        return Words(f"{_cause(step)} {_effect(step) or 'does not append it'}.", why)
    why = "A leader sends on every tick, to prevent elections and to replace lost messages."
    if step.new.role != "leader":
        why = "One of its tasks was waiting for the clock."
    return Words(f"{_cause(step)} {_effect(step) or 'updates its store or its disk'}.", why)


def _effect(step: Step) -> str:
    new = step.new
    if step.sends_before_saving:
        return f"sends {noun(step.shown[0])} before its fsync"
    match step.effect:
        case "elected":
            return f"becomes the leader of term {new.term}"
        case "timeout":
            return f"becomes a candidate in term {new.term}"
        case "deposed":
            return "steps down"
        case "snapshot":
            if step.packet and kind_of(step.packet) == "snapshot":
                return "replaces its log with it"
            if step.committed:
                return f"commits {entries_text(step.committed)}. It compacts its log"
            return "compacts its log"
        case "stored" if step.cause == "proposal" and len(step.taken[step.name]) == 1:
            return f"appends it as entry {step.appended[-1].index}"
        case "stored" if step.appended[0].index <= step.old.log.last_index:
            return f"overwrites its log from entry {step.appended[0].index}"
        case "stored":
            return f"appends {entries_text(step.appended)}"
        case "commit":
            verb = "commits" if new.role == "leader" else "applies"
            return f"{verb} {entries_text(step.committed)}"
        case "vote":
            return f"votes for {new.voted_for}"
        case "follow" if new.leader and "reject" in map(kind_of, step.sent):
            return f"follows {new.leader}, but reports that their logs differ"
        case "follow" if new.leader:
            return f"follows {new.leader}"
        case "follow" if not step.shown:
            return f"is a {new.role} in term {new.term}"
        case _:
            return sends_text(step) if step.shown else ""


def _durability(step: Step) -> str:
    """How the step's effect relates to the disk."""
    if step.sends_before_saving:
        return f"{step.name} has sent a promise that a power failure could still break."
    if step.is_syncing:
        return f"{step.name} has written to its WAL, and waits for the fsync."
    if step.effect == "commit":
        entry = step.committed[-1]
        disks = sum(state.durable.holds(entry) for state in step.after.values())
        if disks < QUORUM:
            return f"But entry {entry.index} is durable on only {disks} of {len(NAMES)} disks."
    if step.is_unsynced and step.effect:
        return f"{step.name}'s WAL has data that no fsync has made durable."
    return ""

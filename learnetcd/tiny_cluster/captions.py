"""The words of a beat. They report what a member did, whether or not Raft allows it."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from textwrap import shorten
from typing import NamedTuple

from learnetcd.stage.drawing import NOUNS, Animation, command_text
from learnetcd.tiny.raft import Entry
from learnetcd.tiny_cluster.frames import QUORUM, drawn
from learnetcd.tiny_cluster.machine import NAMES
from learnetcd.tiny_cluster.step import Effect, Step
from learnetcd.tiny_cluster.world import Packet

MAX_TEXT_LENGTH = 20
MAX_PROBLEM_LENGTH = 80

REASONS: dict[Effect, str] = {
    "elected": "A candidate needs the votes of a majority: two of three, including its own.",
    "timeout": "A member that hears from no leader for an election timeout starts a new term.",
    "deposed": "A leader must step down when it sees a later term.",
    "snapshot": "A snapshot is a copy of the store, which replaces the entries that produced it.",
    "stored": "A new entry is only in memory until its fsync returns.",
    "commit": "An entry may be committed once a majority has it on disk. Each member then "
    "applies it to its store.",
    "vote": "A member may vote once in a term, for a candidate whose log is not behind its own.",
    "follow": "Every message carries its sender's term, which is how members learn of new terms.",
    "": "Its role, its term and its log stay as they were.",
}


class Words(NamedTuple):
    """The fields of a beat that have these names."""

    caption: str
    why: str
    label: str = ""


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
            return _fsync(step)
        case "crash":
            return _crash(step)
        case "restart":
            return _restart(step)
        case "drop":
            assert step.packet
            message = step.packet.message
            return Words(
                f"The network loses {_noun(step.packet)} from {message.sender} to {name}.",
                "Nobody is notified. Raft must recover by sending again.",
            )
        case "partition":
            sides = " from ".join(map(_listed, sorted(groups, key=len)[:2]))
            caption = f"A network partition separates {sides}."
            if len(groups) == len(NAMES):
                caption = "A network partition separates all members."
            return Words(caption, "Every message that crosses it is lost.", "partition")
        case "heal":
            return Words("The network heals.", "Messages reach every member again.", "heal")
        case _:
            return _input(step)


def _stop(step: Step) -> Words:
    failure = step.failures[step.name]
    names = [name for name, other in step.failures.items() if other == failure]
    verb = "stops" if len(names) == 1 else "stop"
    where = f" at {failure.location}" if failure.location else ""
    problem = shorten(failure.problem, MAX_PROBLEM_LENGTH, placeholder=" …")
    caption = f"{_listed(names)} {verb}{where}: {problem}"
    reasons = dict.fromkeys(map(str, step.failures.values()))
    return Words(caption, "\n".join(reasons), f"{step.name} stops")


def _idle(step: Step) -> Words:
    states = step.after.values()
    if not any(state.is_up for state in states):
        return Words("Nothing happens, because no member is running.", "Restart a member.")
    if any(state.role == "leader" for state in states):
        return Words(
            "Only heartbeats are sent. Write a key, or crash a member.",
            "Next skips the heartbeats and the replies that change nothing.",
        )
    return Words(
        "Time passes, but no member starts an election.",
        "A follower's `tick` must start one when its election timeout has passed.",
    )


def _client(step: Step) -> Words:
    request = step.request
    assert request
    text = f"{request.method.lower()} {_short(str(request).partition(' ')[2])}"
    if step.cause == "response":
        why = "The handler's task has woken up, and writes the response to the socket."
        if request.response.state == "unknown":
            why = "The handler has given up. The request may still take effect, or never."
        elif request.is_local:
            why = "This read has consulted no other member, so it may be stale."
        return Words(f"{step.name} responds to {text}: {_short(request.response.text, 3)}.", why)
    why = f"A task of its own parses `{request.method} {request.target}`"
    if request.is_local:
        why += ", and reads the store."
    elif step.new.leader:
        why += ". It puts a command into the member's inbox, and waits for the result."
    else:
        why += f". It waits, because {step.name} knows no leader."
    return Words(f"A client sends {text} to {step.name}'s HTTP server.", why, text)


def _fsync(step: Step) -> Words:
    saved = [entry for entry in step.new.durable.entries if not step.old.durable.holds(entry)]
    if step.new.durable.snapshot != step.old.durable.snapshot:
        what = "its snapshot"
    elif saved:
        what = _entries(saved)
    else:
        what = "its vote" if step.new.voted_for else "its term"
    caption = f"{step.name}'s fsync makes {what} durable."
    if step.shown:
        caption += f" It {_sends(step)}."
    why = "The write now survives a power failure, and the member's loop continues."
    return Words(caption, why)


def _crash(step: Step) -> Words:
    label = f"{step.name} crashes"
    if step.was_unsynced:
        return Words(
            f"{step.name} loses power, and with it what no fsync had made durable.",
            "That data was only in the kernel's cache. A part of it may remain, as a torn write.",
            label,
        )
    why = "Its memory is gone, and so are the messages on their way to it."
    return Words(f"{step.name} loses power. Only its disk survives.", why, label)


def _restart(step: Step) -> Words:
    new = step.new
    count = len(new.log.entries)
    entries = "1 entry" if count == 1 else f"{count or 'no'} entries"
    return Words(
        f"{step.name} restarts from its WAL, in term {new.term} and with {entries}.",
        "Recovery drops a torn last line. The store is rebuilt as entries are committed again.",
        f"{step.name} restarts",
    )


def _input(step: Step) -> Words:
    """A tick, a message or a client's command has reached a member's loop."""
    name = step.name
    if step.packet and step.was_busy:
        return Words(
            f"{name} receives {_noun(step.packet)}, which must wait for its loop.",
            "The loop finishes with one input, including its fsync, before it takes the next.",
        )
    if step.cause == "tick" and step.effect == "timeout":
        names = [name for name in NAMES if replace(step, name=name).effect == "timeout"]
        if len(names) > 1:
            caption = f"{_listed(names)} time out together, and become candidates."
            return Words(caption, f"{REASONS['timeout']} They may split the vote.")
    if step.packet:
        cause = f"receives {_noun(step.packet)} from {step.packet.message.sender}"
    elif step.gate:
        cause = f"proposes {_short(command_text(step.gate.command))}"
    else:
        cause = "times out" if step.effect == "timeout" else "counts a tick"
    effect = _effect(step)
    caption = f"{name} {cause}, and {effect}." if effect else f"{name} {cause}."
    label = f"{name} leads" if step.effect == "elected" else ""
    return Words(caption, f"{REASONS[step.effect]} {_durability(step)}".strip(), label)


def _effect(step: Step) -> str:
    new = step.new
    if step.sends_before_saving:
        return f"sends {_noun(step.shown[0])} before its fsync"
    match step.effect:
        case "elected":
            return f"becomes the leader of term {new.term}"
        case "timeout":
            return f"becomes a candidate in term {new.term}"
        case "deposed":
            return "steps down"
        case "snapshot":
            is_own = new.log.snapshot.index <= step.old.log.snapshot.index + len(
                step.old.log.entries
            )
            return "compacts its log" if is_own else "replaces its log with it"
        case "stored" if step.gate:
            return f"appends it as entry {step.appended[-1].index}"
        case "stored":
            return f"appends {_entries(step.appended)}"
        case "commit":
            verb = "commits" if new.role == "leader" else "applies"
            return f"{verb} {_entries(step.committed)}"
        case "vote":
            return f"votes for {new.voted_for}"
        case "follow" if new.leader:
            return f"follows {new.leader}"
        case "follow" if not step.shown:
            return f"is a follower in term {new.term}"
        case _:
            return _sends(step) if step.shown else ""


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


def _sends(step: Step) -> str:
    """Name one kind of message, preferably one whose receiver is running."""
    packets = step.shown
    noun = _noun(max(packets, key=lambda packet: step.after[packet.message.receiver].is_up))
    receivers = {packet.message.receiver for packet in packets if _noun(packet) == noun}
    return f"sends {noun} to {_listed(sorted(receivers))}"


def _noun(packet: Packet) -> str:
    message = drawn(Animation(NAMES), packet)
    if message.label == "ForwardProposal":
        return "the command"
    return NOUNS.get(message.kind, message.label)


def _entries(entries: Sequence[Entry]) -> str:
    if len(entries) > 1:
        return f"{len(entries)} entries"
    if not entries[0].command:
        return "the no-op"
    text = command_text(entries[0].command)
    return "the read" if text.startswith("get ") else _short(text)


def _short(text: str, max_words: int = 2) -> str:
    """Shorten the user's text, so that a caption keeps to its length."""
    kept = " ".join(text.split()[:max_words])[:MAX_TEXT_LENGTH]
    return kept if kept == text else f"{kept}…"


def _listed(names: Iterable[str]) -> str:
    *others, last = names
    return f"{', '.join(others)} and {last}" if others else last

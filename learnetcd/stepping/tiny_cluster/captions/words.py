"""The phrases of which captions are made."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from learnetcd.stepping.tiny_cluster.beats.step import Step
from learnetcd.stepping.tiny_cluster.world import Packet
from learnetcd.stepping.tiny_frames.drawing import (
    NOUNS,
    command_text,
    message_kind_and_label,
)
from learnetcd.tiny.raft import Entry
from learnetcd.view_model.labels import Label, fit_label, key_label
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd.view_model.model.sentence import MAX_LABEL_WIDTH

MAX_PAIR_LENGTH = 20
"""Two writes whose names are longer than this are only counted."""


class Words(NamedTuple):
    """The fields of a beat that have these names."""

    caption: str
    why: str
    label: str = ""


def sends_text(step: Step) -> str:
    """Name one kind of message, preferably not a heartbeat, and to a running member."""
    packets = [packet for packet in step.shown if not packet.is_heartbeat] or step.shown
    what = noun(max(packets, key=lambda packet: step.after[packet.message.receiver].is_up))
    receivers = {packet.message.receiver for packet in packets if noun(packet) == what}
    return f"sends {what} to {listed(sorted(receivers))}"


def kind_of(packet: Packet) -> str:
    """How a message is drawn."""
    kind, _ = message_kind_and_label(packet.message)
    return kind


def is_added(packet: Packet) -> bool:
    """Whether a message is one that the tiny edition does not have."""
    return kind_of(packet) == "other" and type(packet.message.body).__name__ != "ForwardProposal"


def noun(packet: Packet) -> str:
    """`a vote request`, or the name of an added message."""
    kind, label = message_kind_and_label(packet.message)
    if kind == "ack" and packet.answers_heartbeat:
        return "a heartbeat reply"
    return label if is_added(packet) else NOUNS.get(kind, "a forwarded request")


def input_noun(step: Step, packet: Packet) -> str:
    """`a vote`, or `a queued vote` if it arrived in an earlier step and has waited in the inbox."""
    if not step.gate:
        return noun(packet)
    return f"a queued {noun(packet).removeprefix('a ').removeprefix('an ')}"


def receives_text(step: Step, packet: Packet) -> str:
    """`receives a vote from S2`, or `handles a queued vote from S2`."""
    verb = "handles" if step.gate else "receives"
    return f"{verb} {input_noun(step, packet)} from {packet.message.sender}"


def message_text(step: Step, packet: Packet) -> str:
    """A message's fields, and its term if that is not its receiver's."""
    message = packet.message
    text = f"The message is {message.body}."
    if message.term != step.old.term:
        text += f" It carries term {message.term}, and found {step.name} in term {step.old.term}."
    return text


def command_noun(command: str) -> str:
    """`x=1`, `the read` or `the delete of x`."""
    if not command:
        return "the no-op"
    label = Label(command_text(command))
    if label.verb == "delete":
        return f"the delete of {short(key_label(label.key))}"
    if label.verb == "get":
        return "the read"
    return f'"{short(label)}"' if is_added_command(command) else short(label)


def is_added_command(command: str) -> bool:
    """Whether a command is something other than a put, a get, a delete or the no-op."""
    label = Label(command_text(command))
    return bool(command) and not label.pairs and label.verb not in ("get", "delete")


def entries_text(entries: Sequence[Entry]) -> str:
    """`x=1`, or `3 entries`."""
    return f"{len(entries)} entries" if len(entries) > 1 else command_noun(entries[0].command)


def is_read(entry: Entry) -> bool:
    """Whether an entry is a quorum read."""
    return Label(command_text(entry.command)).verb == "get"


def writes_among(entries: Sequence[Entry]) -> list[Entry]:
    """The entries that are neither no-ops nor reads."""
    return [entry for entry in entries if entry.command and not is_read(entry)]


def writes_text(entries: Sequence[Entry]) -> str:
    """Name only the writes among some entries, if there are any: `x=1 and y=2`, or `3 writes`."""
    nouns = [command_noun(entry.command) for entry in writes_among(entries)]
    if len(nouns) > 1 and (len(nouns) > 2 or len(listed(nouns)) > MAX_PAIR_LENGTH):
        return f"{len(nouns)} writes"
    return listed(nouns) if nouns else entries_text(entries)


def first_that_fits(*captions: str) -> str:
    """The first of some wordings that is short enough for a caption, or else the last."""
    return next(
        (caption for caption in captions if len(caption.split()) <= MAX_CAPTION_WORDS), captions[-1]
    )


def short(text: str) -> str:
    """A label at the length that it has in a caption."""
    return fit_label(text, MAX_LABEL_WIDTH)


def listed(names: Iterable[str]) -> str:
    """`S1, S2 and S3`."""
    *others, last = names
    return f"{', '.join(others)} and {last}" if others else last

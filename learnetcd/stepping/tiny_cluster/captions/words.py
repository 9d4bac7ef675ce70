"""The phrases of which captions are made."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from learnetcd.stepping.labels import Label, fit_label
from learnetcd.stepping.stage.drawing import NOUNS, Animation, command_text
from learnetcd.stepping.stage.sentence import MAX_LABEL_WIDTH
from learnetcd.stepping.tiny_cluster.frames import drawn
from learnetcd.stepping.tiny_cluster.machine import NAMES
from learnetcd.stepping.tiny_cluster.step import Step
from learnetcd.stepping.tiny_cluster.world import Packet
from learnetcd.tiny.raft import Entry


class Words(NamedTuple):
    """The fields of a beat that have these names."""

    caption: str
    why: str
    label: str = ""


def sends_text(step: Step) -> str:
    """Name one kind of message, preferably one whose receiver is running."""
    packets = step.shown
    what = noun(max(packets, key=lambda packet: step.after[packet.message.receiver].is_up))
    receivers = {packet.message.receiver for packet in packets if noun(packet) == what}
    return f"sends {what} to {listed(sorted(receivers))}"


def kind_of(packet: Packet) -> str:
    """How a message is drawn."""
    return drawn(Animation(NAMES), packet).kind


def noun(packet: Packet) -> str:
    """`a vote request`."""
    message = drawn(Animation(NAMES), packet)
    if message.kind == "ack" and packet.answers_heartbeat:
        return "a heartbeat reply"
    if type(packet.message.body).__name__ == "ForwardProposal":
        return "a forwarded request"
    return NOUNS.get(message.kind, message.label)


def entries_text(entries: Sequence[Entry]) -> str:
    """`x=1`, or `3 entries`."""
    if len(entries) > 1:
        return f"{len(entries)} entries"
    if not entries[0].command:
        return "the no-op"
    text = command_text(entries[0].command)
    return "the read" if Label(text).verb == "get" else short(text)


def short(text: str) -> str:
    """A label at the length that it has in a caption."""
    return fit_label(text, MAX_LABEL_WIDTH)


def listed(names: Iterable[str]) -> str:
    """`S1, S2 and S3`."""
    *others, last = names
    return f"{', '.join(others)} and {last}" if others else last

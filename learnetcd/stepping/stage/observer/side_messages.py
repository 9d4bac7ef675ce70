"""Side messages: those that have nothing to do with a beat's caption or its tally.

Overlapping requests can put twenty messages on the ring, and Play leaves no time to find the two
that matter. It therefore leaves the others out, until the user pauses.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.stepping.stage.labeling.badges import REPLIES
from learnetcd.stepping.stage.model import CLIENT, Beat, Frame, Message

MAX_CALM_MESSAGES = 4
"""A ring with this many labels is still easy to read."""


def with_side_messages(beat: Beat) -> Beat:
    """List the dots among labeled messages, and in a crowd, the unrelated labels too."""
    flying = (flight.message for flight in beat.flights)
    messages = {one.id: one for one in (*flying, *beat.after.drawn_messages)}.values()
    labels = sum(bool(message.label) for message in messages)
    subjects = beat.subjects or beat.own_elements

    def is_needed(message: Message) -> bool:
        if f"message-{message.id}" in subjects or CLIENT in (message.sender, message.receiver):
            return True
        if message.held or _is_awaited(message, beat.after):
            return True
        if message.label:
            return labels <= MAX_CALM_MESSAGES
        return beat.kind == "heartbeat" or not labels

    return replace(beat, side_messages=tuple(one.id for one in messages if not is_needed(one)))


def _is_awaited(message: Message, frame: Frame) -> bool:
    """Whether a message is a reply that an open tally will count."""
    return any(
        (message.kind, message.receiver) == (REPLIES.get(meter.kind), meter.owner)
        and message.match_index == meter.index
        for meter in frame.tally
        if not meter.reached
    )

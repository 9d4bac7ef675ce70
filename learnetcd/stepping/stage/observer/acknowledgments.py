"""Acknowledgments that name their entry. Beside a write of `x=3`, `ack 3` would be misread."""

from __future__ import annotations

from dataclasses import replace

from learnetcd.stepping.labels import Label, width_in_cells
from learnetcd.stepping.stage.model import Beat, Frame, Message, map_frames
from learnetcd.stepping.stage.occurrences import Occurrence, Transit

MAX_ENTRY_WIDTH = 6
"""A longer entry would not fit on an arrow, so it goes by its index."""


def with_named_acknowledgments(beat: Beat) -> Beat:
    """Turn `ack 3` into `ack x=2` in the frames, the flights and the diagram."""
    messages = [flight.message for flight in beat.flights] + list(beat.after.drawn_messages)
    labels = {one.id: label for one in messages if (label := _label(one, beat.after))}
    if not labels:
        return beat

    def name(message: Message) -> Message:
        if message.kind == "ack" and message.id in labels:
            return replace(message, label=labels[message.id])
        return message

    def name_in_frame(frame: Frame) -> Frame:
        return replace(
            frame,
            messages=tuple(map(name, frame.messages)),
            lost=tuple(map(name, frame.lost)),
            arrived=tuple(map(name, frame.arrived)),
        )

    def name_in_diagram(item: Occurrence) -> Occurrence:
        if isinstance(item, Transit) and item.kind == "ack" and item.id in labels:
            return item._replace(label=labels[item.id])
        return item

    return replace(
        map_frames(beat, name_in_frame),
        flights=tuple(replace(flight, message=name(flight.message)) for flight in beat.flights),
        occurrences=tuple(map(name_in_diagram, beat.occurrences)),
    )


def _label(message: Message, frame: Frame) -> str:
    """Empty unless the sender is still in the message's term, and so still has that entry."""
    for member in frame.members:
        if (member.id, member.term) == (message.sender, message.term):
            tile = member.tile_at(message.match_index)
            if tile and width_in_cells(tile.text) <= MAX_ENTRY_WIDTH:
                return Label("ack ", tile.text)
    return ""

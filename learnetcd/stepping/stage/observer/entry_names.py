"""Messages that name their entry. Beside a write of `x=3`, `ack 3` or `commit 3` is misread."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from learnetcd.stepping.labels import Label, width_in_cells
from learnetcd.stepping.stage.model import Beat, Frame, Member, Message, map_frames
from learnetcd.stepping.stage.occurrences import Occurrence, Party, Transit

MAX_ENTRY_WIDTH = 6
"""A longer entry would not fit on an arrow, so it goes by its index."""


def with_entry_names(beat: Beat, kept: Iterable[Message] = ()) -> Beat:
    """Turn `ack 3` into `ack x=2`, and `commit 3` likewise, except for the `kept` messages."""
    messages = [flight.message for flight in beat.flights] + list(beat.after.drawn_messages)
    labels = {one.id: label for one in messages if (label := _label(one, beat.after))}
    labels |= {one.id: one.label for one in kept if one.kind == "ack"}
    commits = _commit_labels(beat)
    if not labels and not commits:
        return beat

    def label_of(message: Message | Transit) -> str:
        if message.kind == "ack":
            return labels.get(message.id, message.label)
        return commits.get((message.id, message.label), message.label)

    def name(message: Message) -> Message:
        return replace(message, label=label_of(message))

    def name_in_frame(frame: Frame) -> Frame:
        return replace(
            frame,
            messages=tuple(map(name, frame.messages)),
            lost=tuple(map(name, frame.lost)),
            arrived=tuple(map(name, frame.arrived)),
        )

    def name_in_diagram(item: Occurrence) -> Occurrence:
        return item._replace(label=label_of(item)) if isinstance(item, Transit) else item

    return replace(
        map_frames(beat, name_in_frame),
        flights=tuple(replace(flight, message=name(flight.message)) for flight in beat.flights),
        occurrences=tuple(map(name_in_diagram, beat.occurrences)),
    )


def _commit_labels(beat: Beat) -> dict[tuple[str, str], str]:
    """By message and old label, so that a dot without a label stays one."""
    members: dict[Party, Member] = {member.id: member for member in beat.after.members}
    labels: dict[tuple[str, str], str] = {}
    for item in beat.occurrences:
        if isinstance(item, Transit) and item.content.purpose == "commit":
            sender = members.get(item.sender)
            tile = sender.tile_at(item.content.log_index) if sender else None
            if tile and tile.state == "committed" and width_in_cells(tile.text) <= MAX_ENTRY_WIDTH:
                labels[item.id, item.label] = Label("commit ", tile.text)
    return labels


def _label(message: Message, frame: Frame) -> str:
    """Empty unless the sender is still in the message's term, and so still has that entry."""
    for member in frame.members:
        if (member.id, member.term) == (message.sender, message.term):
            tile = member.tile_at(message.match_index)
            if tile and width_in_cells(tile.text) <= MAX_ENTRY_WIDTH:
                return Label("ack ", tile.text)
    return ""

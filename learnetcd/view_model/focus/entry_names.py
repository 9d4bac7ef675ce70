"""Messages that name their entries. Beside a write of `x=3`, `ack 3` or `commit 3` is misread."""

from collections.abc import Iterable
from dataclasses import replace

from learnetcd.view_model.labels import width_in_cells
from learnetcd.view_model.model import Beat, Frame, Member, Message, map_frames
from learnetcd.view_model.model.message_labels import Gist
from learnetcd.view_model.model.occurrences import Occurrence, Party, Purpose, Transit

MAX_ENTRY_WIDTH = 6
"""A longer entry would not fit on an arrow, so it goes by its index."""


def with_entry_names(beat: Beat, kept: Iterable[Message] = ()) -> Beat:
    """Turn `ack 3` into `ack x=2`, and the others likewise, except for the `kept` messages."""
    if not beat.after.follows_requests:
        return beat
    messages = [flight.message for flight in beat.flights] + list(beat.after.drawn_messages)
    labels = {
        message.id: label
        for message in messages
        if (label := _label_with_entry(message, beat.after))
    }
    labels |= {message.id: message.label for message in kept if message.kind == "ack"}
    heartbeats = _heartbeat_labels(beat)

    def label_of(message: Message | Transit) -> str:
        if isinstance(message, Transit) and message.kind in ("entry", "reject"):
            return _arrow_label(message)
        if message.kind in ("ack", "entry"):
            return labels.get(message.id, message.label)
        purpose = message.content.purpose if isinstance(message, Transit) else message.purpose
        return heartbeats.get((message.id, purpose), message.label)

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


def _label_with_entry(message: Message, frame: Frame) -> str:
    """`entries 3–5`, or `ack x=2`; empty if a message has no better label than its own."""
    if len(message.entry_indexes) > 1:
        return _range_label(message.entry_indexes)
    for member in frame.members:
        # In a later term, the sender may have another entry at that index.
        is_sender = (member.id, member.term) == (message.sender, message.term)
        if is_sender and (entry := _short_entry(member, message.match_index)):
            return Gist("ack").naming(entry)
    return ""


def _arrow_label(message: Transit) -> str:
    """The diagram has room to say why a follower rejects, and also draws what no frame has."""
    content = message.content
    if len(content.indexes) > 1:
        return _range_label(content.indexes)
    if message.kind == "reject" and content.log_index:
        return Gist("reject", content.log_index).naming()
    return message.label


def _range_label(indexes: range) -> str:
    return Gist("entries", len(indexes)).naming(f"{indexes[0]}–{indexes[-1]}")


def _heartbeat_labels(beat: Beat) -> dict[tuple[str, Purpose], str]:
    """By message and purpose. A dot has no purpose, and so stays a dot."""
    members: dict[Party, Member] = {member.id: member for member in beat.after.members}
    labels: dict[tuple[str, Purpose], str] = {}
    for item in beat.occurrences:
        if not (isinstance(item, Transit) and item.kind == "heartbeat"):
            continue
        if (purpose := item.content.purpose) and item.sender in members:
            labels.setdefault((item.id, purpose), _heartbeat_label(item, members[item.sender]))
    return labels


def _heartbeat_label(heartbeat: Transit, sender: Member) -> str:
    gist = Gist(heartbeat.content.purpose, heartbeat.content.log_index)
    entry = _short_entry(sender, gist.number)
    match gist.topic:
        case "commit" if entry and gist.number <= sender.marked_index:
            return gist.naming(entry)
        case "probe" if entry and heartbeat.phase == "sent":
            return gist.naming(entry)
        case "read-check" if heartbeat.phase == "sent" and heartbeat.is_routine:
            # A periodic heartbeat repeats the question, often just before the read is served.
            return Gist("heartbeat").on_arrow
        case "read-check":
            return gist.naming()
        case _:
            return gist.on_arrow


def _short_entry(member: Member, index: int) -> str:
    tile = member.tile_at(index)
    return tile.text if tile and width_in_cells(tile.text) <= MAX_ENTRY_WIDTH else ""

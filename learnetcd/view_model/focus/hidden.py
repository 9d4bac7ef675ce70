"""What a scene leaves out of the cluster's picture, because it is about something else.

Every leader appends a no-op. In a scene about elections, the message that carries it only tells the
others who leads, so without the logs it is drawn as the heartbeat that it also is.
"""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Literal

from learnetcd.view_model.model import Beat, Frame, Message, map_frames
from learnetcd.view_model.model.message_labels import DOT, Gist
from learnetcd.view_model.model.occurrences import (
    NO_CONTENT,
    Change,
    MessageKind,
    Occurrence,
    Transit,
)

Hidden = Literal["logs", "stores"]

AS_HEARTBEAT: dict[MessageKind, MessageKind] = {
    "entry": "heartbeat",
    "heartbeat": "heartbeat",
    "ack": "heartbeat-reply",
    "reject": "heartbeat-reply",
}


def without(beat: Beat, hidden: Collection[Hidden]) -> Beat:
    """Leave some parts out of all frames of a beat."""
    if "stores" in hidden:
        beat = map_frames(beat, lambda frame: replace(frame, stores=None, needs=()))
    if "logs" in hidden:
        flights = (replace(one, message=_as_heartbeat(one.message)) for one in beat.flights)
        occurrences = tuple(_outside_logs(beat.occurrences))
        beat = replace(beat, flights=tuple(flights), occurrences=occurrences)
        beat = map_frames(beat, _without_logs)
    return beat


def _without_logs(frame: Frame) -> Frame:
    members = (
        replace(member, log=(), last_index=0, commit_index=0, progress=(), copies=None)
        for member in frame.members
    )
    return replace(
        frame,
        members=tuple(members),
        messages=tuple(map(_as_heartbeat, frame.messages)),
        lost=tuple(map(_as_heartbeat, frame.lost)),
        arrived=tuple(map(_as_heartbeat, frame.arrived)),
        meters=tuple(meter for meter in frame.meters if meter.kind != "commit"),
        last_index=0,
        diverges_at=0,
    )


def _as_heartbeat(message: Message) -> Message:
    if message.kind not in AS_HEARTBEAT or message.purpose == "old-term":
        return message
    kind = AS_HEARTBEAT[message.kind]
    return replace(message, kind=kind, label=DOT, match_index=0, entry_indexes=range(0), purpose="")


def _outside_logs(occurrences: Collection[Occurrence]) -> Iterator[Occurrence]:
    for item in occurrences:
        match item:
            case Transit(content=content) if content.purpose == "commit":
                pass
            case Transit(kind=kind) if kind in AS_HEARTBEAT and item.content.purpose != "old-term":
                kind = AS_HEARTBEAT[kind]
                label = Gist(kind).on_arrow
                yield item._replace(kind=kind, label=label, content=NO_CONTENT, is_routine=True)
            case Change(indexes=indexes) if indexes:
                pass
            case _:
                yield item

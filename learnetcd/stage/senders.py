"""The names of the clients in Raft's frames and captions, which are built without them.

A client has the same name in every picture: the scene's, its terminal's, or "You".
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import replace

from learnetcd.simulator.decisions import Cancel, Note, Submit
from learnetcd.stage.model import Beat, Frame
from learnetcd.stage.spans import Span

ANONYMOUS = re.compile(r"^A client(?: of S\d+)?|^kubectl(?= )|(?<=responds to )the client")


IRREGULAR = {
    "You tries ": "You try ",
    "You's ": "Your ",
    "You is ": "You are ",
    "You has ": "You have ",
}


def name_clients(beat: Beat, names: Mapping[int, str]) -> Beat:
    """Name the clients in the frames of a beat. The keys of `names` are request IDs."""

    def named(frame: Frame) -> Frame:
        clients = (replace(one, name=names.get(one.id, one.name)) for one in frame.clients)
        return replace(frame, clients=tuple(clients))

    return replace(
        beat, before=named(beat.before), ready=named(beat.ready), after=named(beat.after)
    )


def name_sender(caption: str, span: Span, names: Mapping[int, str]) -> str:
    """Name the client in the computed caption of a span."""
    name = names.get(_request_id(span))
    if name is None or not ANONYMOUS.search(caption):
        return caption
    return in_second_person(ANONYMOUS.sub(lambda _: name, caption, count=1))


def _request_id(span: Span) -> int:
    """The request that the cause of a span is about, or 0."""
    for step in span.causes[:1]:
        match step.decision:
            case Submit(request_id=request_id) | Cancel(request_id=request_id):
                return request_id
            case Note(verb=verb):  # it announces a call, or else reports the last one's result
                return span.before.clients.last_id + bool(verb)
        return getattr(step.cause and step.cause.event, "request_id", 0)
    return 0


def in_second_person(caption: str) -> str:
    """Correct the grammar of a caption about the user, such as `You writes x=1`."""
    caption = re.sub(r" (to|disconnects) You(?=[.:])", r" \1 you", caption)
    if caption.startswith("You "):
        caption = re.sub(r" and (wait|learn|receive|find|get)s\b", r" and \1", caption)
    for wrong, right in IRREGULAR.items():
        if caption.startswith(wrong):
            return right + caption.removeprefix(wrong)
    return re.sub(r"^(You \w+)s\b", r"\1", caption)

"""A beat as far as one of its calls, which the picture shows while the user steps through them."""

from dataclasses import replace

from learnetcd.view_model.code.task_outline import OutlineItem
from learnetcd.view_model.model import Beat, Frame, Waypoint
from learnetcd.view_model.model.occurrences import Change, Transit


def beat_until(beat: Beat, item: OutlineItem) -> Beat:
    """Leave out what happens after an item of the beat's outline."""
    if item.unsent:
        beat = _without_messages(beat, item.unsent)
    if not item.has_changed:
        beat = _without_changes(beat)
    return beat


def _without_messages(beat: Beat, ids: frozenset[str]) -> Beat:
    messages = tuple(message for message in beat.after.messages if message.id not in ids)
    lost = tuple(message for message in beat.after.lost if message.id not in ids)
    return replace(
        beat,
        after=replace(beat.after, messages=messages, lost=lost),
        flights=tuple(flight for flight in beat.flights if flight.message.id not in ids),
        occurrences=tuple(item for item in beat.occurrences if item.id not in ids),
    )


def _without_changes(beat: Beat) -> Beat:
    """The step's input has arrived, but it has changed no member, and no client has a response."""
    after = _unchanged_frame(beat)
    arrived = replace(after, messages=())
    occurrences = (
        item
        for item in beat.occurrences
        if not (isinstance(item, Change) or (isinstance(item, Transit) and item.kind == "response"))
    )
    return replace(
        beat,
        after=after,
        waypoints=(Waypoint(arrived, arrived),),
        flights=tuple(flight for flight in beat.flights if flight.message.kind != "response"),
        occurrences=tuple(occurrences),
    )


def _unchanged_frame(beat: Beat) -> Frame:
    old = beat.ready
    new = beat.after
    old_clients = {client.id: client for client in old.clients}
    return replace(
        old,
        step=new.step,
        now_ms=new.now_ms,
        members=tuple(replace(member, was_term=0, was_leader=False) for member in old.members),
        messages=new.messages,
        lost=new.lost,
        arrived=new.arrived,
        clients=tuple(old_clients.get(client.id, client) for client in new.clients),
        shows_client=new.shows_client,
    )

"""The rows of one beat, in the order of the run, and those of the messages that are under way."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from learnetcd.stage import CLIENT, Beat, Flight, Frame, Message
from learnetcd.stage.labels import abbreviate
from learnetcd_tui.stage.diagram.model import Arrow, Backdrop, Ending, Party, Row
from learnetcd_tui.stage.diagram.notes import note_rows

MIN_WAIT_MS = 500
"""A shorter wait gets no row."""

LABELS = {
    "heartbeat": "♥",
    "heartbeat-reply": "♥ ack",
    "ballot": "✓ vote",
    "crossed-ballot": "✗ reject",
    "reject": "✗ reject",
}
"""The kinds of message whose own label would repeat the arrow, or say nothing."""


def beat_rows(beat: Beat, *, shows_replies: bool) -> list[Row]:
    """What happened in a beat. Replies to heartbeats appear on request, or if they matter."""
    hops = beat.hops
    ended = [flight for flight in beat.flights if flight.fate != "travels"]
    ended.sort(key=lambda flight: flight.step)
    rows = []
    for number, hop in enumerate(hops):
        backdrop = Backdrop.of(hop.before)
        notes = list(note_rows(hop.ready, hop.after))
        affected = {note.member for row in notes for note in row}
        flights = [
            flight
            for flight in ended
            if flight.moves_in(len(hops))[-1] == number
            and (shows_replies or not _is_idle_reply(flight.message, affected))
        ]
        waited_ms = hop.ready.now_ms - hop.before.now_ms
        if waited_ms >= MIN_WAIT_MS:
            rows.append(Row(backdrop, number, waited_ms=waited_ms))
        rows += _pack(_flight_row(flight, beat, backdrop, number) for flight in flights)
        backdrop = Backdrop.of(hop.after)
        if _blocked_links(hop.before) != _blocked_links(hop.after):
            network = describe_network(hop.after)
            rows.append(Row(backdrop, number, network=network or "healed", is_fault=bool(network)))
        rows += (Row(backdrop, number, notes=row) for row in notes)
    return rows


def pending_rows(beat: Beat) -> list[Row]:
    """The messages that are under way after a beat. Heartbeats come last."""
    frame = beat.after
    backdrop = Backdrop.of(frame)
    departures = {flight.message.id: flight.moves_in(len(beat.hops))[0] for flight in beat.flights}
    rows = []
    for message in pending_messages(frame):
        arrow = _build_arrow(message, beat, _pending_ending(message, frame))
        rows.append(Row(backdrop, departures.get(message.id, 0), (arrow,)))
    return _pack(rows)


def pending_messages(frame: Frame) -> list[Message]:
    """The messages that are under way, from the top of the diagram to its bottom."""
    return sorted(frame.messages, key=lambda message: message.kind.startswith("heartbeat"))


def describe_network(frame: Frame) -> str:
    """`partition: S1 S3 | S2`, `cut: S1→S3`, or "" if every link works."""
    blocked = _blocked_links(frame)
    parts = []
    if frame.groups:
        sides = (" ".join(map(frame.name, side)) for side in frame.groups)
        parts.append("partition: " + " | ".join(sides))
    backdrop = Backdrop.of(frame)
    cuts = []
    for a, b in blocked:
        if backdrop.side_of(a) != backdrop.side_of(b):
            continue
        if (b, a) not in blocked:
            cuts.append(f"{frame.name(a)}→{frame.name(b)}")
        elif a < b:
            cuts.append(f"{frame.name(a)}–{frame.name(b)}")
    if cuts:
        parts.append("cut: " + " ".join(cuts))
    return ", ".join(parts)


def message_label(message: Message) -> str:
    """The words on a message's arrow."""
    if message.sender == CLIENT:
        return abbreviate(message.detail)
    return LABELS.get(message.kind, abbreviate(message.label))


def _blocked_links(frame: Frame) -> list[tuple[int, int]]:
    blocked = [(link.a, link.b) for link in frame.links if not link.a_to_b]
    return blocked + [(link.b, link.a) for link in frame.links if not link.b_to_a]


def _is_idle_reply(message: Message, affected: set[int]) -> bool:
    return message.kind == "heartbeat-reply" and message.receiver not in affected


def _flight_row(flight: Flight, beat: Beat, backdrop: Backdrop, hop: int) -> Row:
    arrow = _build_arrow(flight.message, beat, flight.fate)
    repeats = flight.repeats if arrow.kind == "heartbeat" else 1
    return Row(backdrop, hop, (arrow,), repeats)


def _pending_ending(message: Message, frame: Frame) -> Ending:
    if message.held:
        return "held"
    is_down = any(member.id == message.receiver and not member.up for member in frame.members)
    if is_down or (message.sender, message.receiver) in _blocked_links(frame):
        return "doomed"
    return "travels"


def _build_arrow(message: Message, beat: Beat, ending: Ending) -> Arrow:
    def party(id_: int) -> Party:
        return _client_name(message, beat) if id_ == CLIENT else id_

    sender, receiver = party(message.sender), party(message.receiver)
    return Arrow(message.id, message.kind, sender, receiver, message_label(message), ending)


def _client_name(message: Message, beat: Beat) -> str:
    """The client of `request-7` or `response-7`; "" if no frame of the beat lists it."""
    clients = (client for frame in _frames(beat) for client in frame.clients)
    return next((client.name for client in clients if message.id.endswith(f"-{client.id}")), "")


def _frames(beat: Beat) -> Iterator[Frame]:
    yield beat.after
    yield from (hop.before for hop in beat.hops)


def _pack(rows: Iterable[Row]) -> list[Row]:
    """Join neighboring rows of one arrow each, where that leaves each arrow readable."""
    packed: list[Row] = []
    for row in rows:
        if packed and _can_share(packed[-1], row):
            packed[-1] = replace(packed[-1], arrows=packed[-1].arrows + row.arrows)
        else:
            packed.append(row)
    return packed


def _can_share(row: Row, following: Row) -> bool:
    (arrow,) = following.arrows
    if (row.hop, row.repeats, row.arrows[0].kind) != (following.hop, following.repeats, arrow.kind):
        return False
    if row.is_heartbeat and arrow.ending == "arrives":  # one line, with a head at each receiver
        return all(
            (other.sender, other.ending) == (arrow.sender, "arrives")
            and other.receiver != arrow.receiver
            for other in row.arrows
        )
    return not any(_overlap(arrow, other) for other in row.arrows)


def _overlap(a: Arrow, b: Arrow) -> bool:
    """Whether two arrows have more in common than their sender or their receiver."""
    if a.sender == b.receiver or a.receiver == b.sender:
        return True
    a_low, a_high = _extent(a)
    b_low, b_high = _extent(b)
    return a_low < b_high and b_low < a_high


def _extent(arrow: Arrow) -> tuple[int, int]:
    """The lanes at an arrow's ends. Clients are on the left, and members follow by ID."""
    ends = [party if isinstance(party, int) else CLIENT for party in (arrow.sender, arrow.receiver)]
    return min(ends), max(ends)

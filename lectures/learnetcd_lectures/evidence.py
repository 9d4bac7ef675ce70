"""The evidence for a caption: where a lecture's ring differs from a scene's.

A scene is short, so its last response can stay in the picture. A lecture goes on to other topics,
and the class would keep looking for a connection. A request that still waits is different: in a
what-if, its fate is what the class wants to know.

A scene can also list the messages that a caption is about. A lecture has only the caption's words:

    S3 gets the read index 2, but still lacks entry 2.      `read index 2` stays beside S3

Only an author's words are searched. A generated caption already has its messages as subjects.
"""

from dataclasses import replace
from itertools import combinations

from learnetcd.stepping.stage.captions.written import has_phrase, names_topic
from learnetcd.view_model.focus.key_messages import arrivals, with_labeled_subjects
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model import Beat, Frame, map_frames
from learnetcd.view_model.model.frame import Link, Message
from learnetcd.view_model.model.message_labels import Gist
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.view_model.model.sentence import Sentence


def with_evidence(beat: Beat) -> Beat:
    """Choose the request on the client's card, and show the messages that the caption names."""
    if beat.board:
        return beat
    if _has_old_success(beat):
        beat = map_frames(beat, lambda frame: replace(frame, shows_client=False))
    beat = map_frames(beat, _with_links_of_membership)
    beat = _with_named_messages(map_frames(beat, _with_waiting_request))
    return _with_named_acks(beat)


def _with_named_acks(beat: Beat) -> Beat:
    """Say `ack x=2` if the caption names that write. `ack 3` is misread as three acks."""
    members = {member.id: member for member in beat.after.members}
    named = Sentence(beat.caption).elements

    def reword(message: Message) -> Message:
        sender = members.get(message.sender)
        # In a later term, the sender may have another entry at that index.
        if message.kind == "ack" and message.label and sender and sender.term == message.term:
            tile = sender.tile_at(message.match_index)
            if tile and Label(tile.text).pairs and f"entry-{sender.id}-{tile.index}" in named:
                return replace(message, label=Gist("ack").naming(tile.text))
        return message

    def reword_frame(frame: Frame) -> Frame:
        messages, arrived = map(reword, frame.messages), map(reword, frame.arrived)
        return replace(frame, messages=tuple(messages), arrived=tuple(arrived))

    flights = (replace(flight, message=reword(flight.message)) for flight in beat.flights)
    return replace(map_frames(beat, reword_frame), flights=tuple(flights))


def _with_named_messages(beat: Beat) -> Beat:
    """Label a read's heartbeats, and keep a message such as `read index 2` at its receiver."""
    named = (*_named_read_checks(beat), *_named_arrivals(beat))
    elements = [f"message-{message.id}" for message in named]
    if not elements or not beat.subjects:
        return beat
    arrived = (one for one in arrivals(beat, elements) if f"message-{one.id}" in elements)
    after = replace(beat.after, arrived=beat.after.arrived or tuple(arrived))
    return with_labeled_subjects(replace(beat, after=after, subjects=(*beat.subjects, *elements)))


def _named_read_checks(beat: Beat) -> list[Message]:
    """The heartbeats in flight that confirm a leader for a read, if the author mentions them."""
    if not names_topic(beat.written_caption, "heartbeat"):
        return []
    transits = (item for item in beat.occurrences if isinstance(item, Transit))
    checks = {item.id for item in transits if item.content.purpose == "read-check"}
    heartbeats = (message for message in beat.after.messages if message.kind == "heartbeat")
    return [message for message in heartbeats if message.id in checks]


def _named_arrivals(beat: Beat) -> list[Message]:
    """The delivered messages that have no symbol of their own, if the author quotes their label."""
    delivered = (flight.message for flight in beat.flights if flight.fate == "arrives")
    labeled = (message for message in delivered if message.kind == "other" and message.label)
    return [message for message in labeled if has_phrase(beat.written_caption, message.label)]


def _with_links_of_membership(frame: Frame) -> Frame:
    """Link a member from the moment that it is added until it is removed, as long as it counts."""
    gone = {member.id for member in frame.members if member.status == "removed" and not member.up}
    unstarted = {member.id for member in frame.members if not member.has_started}
    pairs = combinations(sorted(member.id for member in frame.members), 2)
    added = (Link(a, b, a_to_b=True, b_to_a=True) for a, b in pairs if {a, b} & unstarted)
    links = (link for link in (*frame.links, *added) if not {link.a, link.b} & gone)
    return replace(frame, links=tuple(links))


def _has_old_success(beat: Beat) -> bool:
    frame = beat.after
    client = frame.client
    if client is None or client.state != "ok" or client not in beat.before.clients:
        return False
    # While logs disagree, the question is whether they will honor that response.
    is_at_stake = frame.diverges_at or frame.is_at_risk or frame.violation
    return not is_at_stake and f"client-{client.id}" not in Sentence(beat.caption).elements


def _with_waiting_request(frame: Frame) -> Frame:
    waiting = [client for client in frame.clients if client.state == "waiting"]
    if frame.client or not waiting:
        return frame
    others = (client for client in frame.clients if client != waiting[-1])
    return replace(frame, clients=(*others, waiting[-1]), shows_client=True)

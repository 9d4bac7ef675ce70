"""Key messages: those that a caption is about, which stay on the ring with a label.

    A majority has x=1 on disk, so S2 commits it.       `ack 2` from S1 touches S2

A frame has only the messages in flight, and draws a heartbeat as a dot. The message that decided a
beat would therefore be gone by the time that its caption is read. Three functions restore it:

    arrivals                finds the candidates: one delivered message for each link
    deciding_arrivals       keeps those that the caption is about, if the ring still needs them
    with_labeled_subjects   labels the caption's messages that are in flight or lost

A *dot* is a message without a label. The *subjects* are the IDs of the elements that a caption is
about, and a *cause* is a delivered message that is among them, or is like one that is.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import dropwhile

from learnetcd.view_model.facts.messages import LOST_POSITION
from learnetcd.view_model.model import CLIENT, Beat, Message
from learnetcd.view_model.model.message_labels import Gist
from learnetcd.view_model.model.occurrences import Change, Transit

AT_RECEIVER = 1.0
"""The position of a message at the end of its link. Its sender is at 0."""

MAX_ARRIVALS = 4
"""More than these would only crowd the ring, as when six followers learn of a commit."""

REJECTIONS = ("crossed-ballot", "reject")
REPLIES = ("ballot", "ack", *REJECTIONS)


def at_receiver(message: Message) -> Message:
    """A message as it is drawn once it has arrived."""
    return replace(_spelled_out(message), position=AT_RECEIVER, held=False)


def arrivals(beat: Beat, preferred: Collection[str]) -> tuple[Message, ...]:
    """One message that each member has received from each other: a preferred one, or the last."""
    deposed = {
        member.id: member.term for member in beat.after.members if member.was_leader and member.up
    }
    delivered = [flight.message for flight in beat.flights if flight.fate == "arrives"]
    # The last on each link wins, so the preferred go last: a vote outlasts what follows it.
    delivered.sort(key=lambda message: _is_among(message, preferred))
    last = {(message.sender, message.receiver): message for message in delivered}
    messages = []
    for link, message in last.items():
        message = _labeled(message, beat)
        # What reaches a deposed leader shows the new term, as in the scene `transfer`. A rejection
        # of its old term already says why it steps down, as in the scene `partial`.
        if message.receiver in deposed and message.purpose != "old-term":
            term = Gist("term", deposed[message.receiver])  # it made the leader step down
            message = replace(message, label=term.on_ring, purpose="")
        if CLIENT not in link:
            messages.append(at_receiver(message))
    return tuple(messages)


def deciding_arrivals(
    beat: Beat, arrived: Sequence[Message], subjects: Collection[str]
) -> tuple[Message, ...]:
    """The delivered messages among the subjects, unless the ring already shows their effect.

    A cause is left out if its receiver has just sent a subject, if it is a vote whose link has a
    labeled message going back, or if it is a request for which another message stands.
    """
    causes = _causes_among(arrived, subjects, beat)
    traveling_subjects = [
        message for message in beat.after.messages if _is_among(message, subjects)
    ]
    just_sent = _newly_in_flight(beat)
    # A member's response replaces what it has received, as votes replace the requests for them.
    responders = {message.sender for message in just_sent if _is_among(message, subjects)}
    covered_links = _covered_links(causes, traveling_subjects, just_sent)
    labeled_links = {
        (message.sender, message.receiver) for message in beat.after.messages if message.label
    }

    def is_needed(message: Message) -> bool:
        # The winning vote gives way to the entry that the new leader sends back over its link.
        gives_way = message.kind == "ballot" and (message.receiver, message.sender) in labeled_links
        if message.receiver in responders or gives_way:
            return False
        # A reply is never covered, or two rejections that cross would each hide the other.
        return message.kind in REPLIES or (message.sender, message.receiver) not in covered_links

    deciding = tuple(filter(is_needed, causes))
    return deciding if len(deciding) <= MAX_ARRIVALS else ()


def _causes_among(
    arrived: Sequence[Message], subjects: Collection[str], beat: Beat
) -> list[Message]:
    """The arrivals that the subjects name and all like them, but no rejection that is outdated."""
    named = [message for message in arrived if _is_among(message, subjects)]
    # Show all of a kind or none. If three members time out at once, the subjects name only three of
    # the six rejections.
    alike = (message for message in arrived if any(_is_like_cause(message, own) for own in named))
    # A follower can reject a request and then catch up within one beat (scene `grow-from-one`).
    return [message for message in alike if not _is_resolved_rejection(message, beat)]


def _newly_in_flight(beat: Beat) -> list[Message]:
    """The messages that left in this beat and are still traveling, which may replace arrivals."""
    if beat.topic == "resend":  # the caption is about the entry, so its response replaces nothing
        return []
    sent = {flight.message.id for flight in beat.flights if flight.start == 0}  # at its sender
    return [message for message in beat.after.messages if message.id in sent]


def _covered_links(
    causes: Sequence[Message], traveling: Sequence[Message], just_sent: Sequence[Message]
) -> set[tuple[int, int]]:
    """The (sender, receiver) of the requests for which another message on the ring stands.

    That is a reply that has arrived, an acknowledgment on its way back, or a dot on the same link
    that the caption is about. The scenes `fig8-own-entry` and `fig8` show the first two.
    """
    replies = [cause for cause in causes if cause.kind in REPLIES]
    replies += (message for message in just_sent if message.kind == "ack")
    answered = {(reply.receiver, reply.sender) for reply in replies}
    return answered | {(dot.sender, dot.receiver) for dot in traveling if not dot.label}


def with_labeled_subjects(beat: Beat) -> Beat:
    """Label the dots that a caption is about, whether they are in flight or have just been lost."""

    def labeled(message: Message) -> Message:
        return _labeled(message, beat) if _is_among(message, beat.subjects) else message

    lost = beat.after.lost
    # A frame keeps no lost dots. If the caption reports the loss of one, as when the user drops a
    # heartbeat's reply, take it from the flights, one for each link.
    if beat.kind == "lost" and not lost:
        dropped = (labeled(flight.message) for flight in beat.flights if flight.fate == "lost")
        by_link = {
            (message.sender, message.receiver): message
            for message in dropped
            if _is_among(message, beat.subjects)
        }
        lost = tuple(replace(message, position=LOST_POSITION) for message in by_link.values())
    return replace(
        beat,
        after=replace(beat.after, messages=tuple(map(labeled, beat.after.messages)), lost=lost),
        flights=tuple(replace(flight, message=labeled(flight.message)) for flight in beat.flights),
    )


def _labeled(message: Message, beat: Beat) -> Message:
    """A message with a label. A heartbeat or its reply says what it achieves, if anything."""
    # A heartbeat's reply can acknowledge entries again, and is then labeled as an acknowledgment.
    if message.kind == "heartbeat-reply" and message.match_index:
        return replace(message, label=Gist("ack", message.match_index).on_ring)
    if message.kind == "heartbeat" and (transit := _transit_with_purpose(message, beat)):
        return replace(message, label=transit.label, purpose=transit.content.purpose)
    return _spelled_out(message)


def _transit_with_purpose(heartbeat: Message, beat: Beat) -> Transit | None:
    """A heartbeat's latest transit that tells what it is for, as in the diagram: `commit 2`.

    A purpose counts if the heartbeat was sent for it, as to confirm a read, or if a member learns
    of a commit in that step. Any other heartbeat only announces the leader.
    """
    changes = (item for item in beat.occurrences if isinstance(item, Change))
    commits = {change.step for change in changes if change.kind == "learned-commit"}
    for item in reversed(beat.occurrences):
        if isinstance(item, Transit) and item.id == heartbeat.id:
            knows_purpose = item.phase == "sent" or item.step in commits
            if knows_purpose and item.content.purpose:
                return item
    return None


def _spelled_out(message: Message) -> Message:
    """Give a dot a label."""
    return replace(message, label=message.label or Gist(message.kind).spelled_out)


def _is_resolved_rejection(message: Message, beat: Beat) -> bool:
    """Whether a follower has acknowledged entries since it sent this rejection."""
    link = (message.sender, message.receiver)
    sent = (flight.message for flight in beat.flights)
    since = dropwhile(lambda other: other.id != message.id, sent)
    return message.kind == "reject" and any(
        other.kind == "ack" and (other.sender, other.receiver) == link for other in since
    )


def _is_like_cause(message: Message, cause: Message) -> bool:
    """Whether a message is the cause, another copy of its broadcast, or a like rejection."""
    if (message.kind, message.label, message.term) != (cause.kind, cause.label, cause.term):
        return False
    # Rejections are alike if they go to the same member. If they were grouped by sender, three
    # timeouts at once would show four of the six.
    if cause.kind in REJECTIONS:
        return message.receiver == cause.receiver
    return message.sender == cause.sender


def _is_among(message: Message, elements: Collection[str]) -> bool:
    return f"message-{message.id}" in elements

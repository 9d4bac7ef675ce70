"""Key messages: those that a caption is about, which stay on the ring with a label.

    A majority has x=1 on disk, so S2 commits it.       `ack 2` from S1 touches S2

A frame has only the messages in flight, and draws a heartbeat as a dot. The message that decided a
beat would therefore be gone by the time that its caption is read.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import dropwhile

from learnetcd.stepping.stage.frames.messages import LOST_POSITION
from learnetcd.stepping.stage.model import CLIENT, Beat, Message
from learnetcd.stepping.stage.model.message_labels import Gist
from learnetcd.stepping.stage.model.occurrences import Change, Transit

AT_RECEIVER = 1.0

MAX_ARRIVALS = 4
"""More than these would only crowd the ring, as when six followers learn of a commit."""

REJECTIONS = ("crossed-ballot", "reject")


def at_receiver(message: Message) -> Message:
    """A message as it is drawn once it has arrived."""
    return replace(_spelled_out(message), position=AT_RECEIVER, held=False)


def arrivals(beat: Beat, preferred: Collection[str]) -> tuple[Message, ...]:
    """One message that each member has received from each other: a preferred one, or the last."""
    deposed = {
        member.id: member.term for member in beat.after.members if member.was_leader and member.up
    }
    delivered = [flight.message for flight in beat.flights if flight.fate == "arrives"]
    # In `all-crash`, S1's vote would give way to its next message to S3.
    delivered.sort(key=lambda message: _is_among(message, preferred))
    last = {(message.sender, message.receiver): message for message in delivered}
    messages = []
    for link, message in last.items():
        message = _labeled(message, beat)
        # In `transfer`, S1 gets a vote request. In `partial`, S3 gets a rejection that says why.
        if message.receiver in deposed and message.purpose != "old-term":
            term = Gist("term", deposed[message.receiver])  # it made the leader step down
            message = replace(message, label=term.on_ring, purpose="")
        if CLIENT not in link:
            messages.append(at_receiver(message))
    return tuple(messages)


def deciding_arrivals(
    beat: Beat, arrived: Sequence[Message], subjects: Collection[str]
) -> tuple[Message, ...]:
    """The delivered messages among the subjects, unless the ring already shows their effect."""
    causes = [message for message in arrived if _is_among(message, subjects)]
    # Show all of a kind or none. If three members time out at once, the subjects name only three of
    # the six rejections.
    causes = [
        message for message in arrived if any(_is_like_cause(message, cause) for cause in causes)
    ]
    # In `grow-from-one`, S2 rejects a request and then catches up within one beat.
    causes = [cause for cause in causes if not _is_resolved_rejection(cause, beat)]
    traveling = [message for message in beat.after.messages if _is_among(message, subjects)]
    sent = {flight.message.id for flight in beat.flights if flight.start == 0}
    # In `one-write`, S2 sends x=3 to S1 again.
    if beat.topic == "resend":  # the caption is about the entry, so keep it despite its response
        sent.clear()
    responders = {message.sender for message in traveling if message.id in sent}
    replies = [cause for cause in causes if cause.kind in ("ballot", "ack", *REJECTIONS)]
    # In `fig8-own-entry`, S2's rejection stands for the request that it rejects.
    covered = {(reply.receiver, reply.sender) for reply in replies}
    covered |= {(message.sender, message.receiver) for message in traveling if not message.label}
    # In `fig8`, S2's acknowledgment of c stands for c.
    acks = (
        message for message in beat.after.messages if message.kind == "ack" and message.id in sent
    )
    covered |= {(ack.receiver, ack.sender) for ack in acks}
    busy = {(message.sender, message.receiver) for message in beat.after.messages if message.label}

    def is_needed(message: Message) -> bool:
        is_link_busy = (message.receiver, message.sender) in busy
        # In any first election, the votes replace the requests for them. The winning vote then
        # gives way to the entry that the new leader sends over the same link.
        if message.receiver in responders or (message.kind == "ballot" and is_link_busy):
            return False
        # Two rejections on one link would each stand for the other: `time out` all three members,
        # `drop S3>S2`, two beats.
        return message in replies or (message.sender, message.receiver) not in covered

    deciding = tuple(filter(is_needed, causes))
    return deciding if len(deciding) <= MAX_ARRIVALS else ()


def with_labeled_subjects(beat: Beat) -> Beat:
    """Label the dots that a caption is about, whether they are in flight or have just been lost."""

    def labeled(message: Message) -> Message:
        return _labeled(message, beat) if _is_among(message, beat.subjects) else message

    lost = beat.after.lost
    # A frame keeps no lost message without a label, such as a heartbeat's reply: `elect S1`,
    # `settle`, a beat, a single step, `drop S2>S1`.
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
    """As in the diagram, a heartbeat with a purpose says so: `commit 2`."""
    # After `elect S1; settle; put S1 x=1`, single steps reach a reply that acknowledges x=1 again.
    if message.kind == "heartbeat-reply" and message.match_index:
        return replace(message, label=Gist("ack", message.match_index).on_ring)
    if message.kind == "heartbeat":
        changes = (item for item in beat.occurrences if isinstance(item, Change))
        commits = {change.step for change in changes if change.kind == "learned-commit"}
        for item in reversed(beat.occurrences):
            if isinstance(item, Transit) and item.id == message.id:
                # In `read-index`, a heartbeat is sent to confirm the leader. After any first
                # election, one brings the commit. In `transfer`, the first ones only announce the
                # leader.
                knows_purpose = item.phase == "sent" or item.step in commits
                if knows_purpose and item.content.purpose:
                    return replace(message, label=item.label, purpose=item.content.purpose)
    return _spelled_out(message)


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
    # Like votes, they belong to their candidate. By sender, three timeouts at once would show four
    # of the six rejections.
    if cause.kind in REJECTIONS:
        return message.receiver == cause.receiver
    return message.sender == cause.sender


def _is_among(message: Message, elements: Collection[str]) -> bool:
    return f"message-{message.id}" in elements

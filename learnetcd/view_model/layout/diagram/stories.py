"""Stories: a *story* is all that follows from one request, fault or election.

The user acts while the clock stands still, so stories often overlap. The diagram draws them all,
and the caption says which one it continues:

    Back to put x=1: S2 and S3 save x=1 to disk and acknowledge it.
    S1 had sent "x=1" before it stepped down.

The second line is the *aside*. `in_context` adds both it and the "Back to". A story that overlaps
with no other starts a clean *page* of the diagram, which `first_step_of_page` finds.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from learnetcd.view_model.focus.remarks import brief, remark_after
from learnetcd.view_model.layout.diagram.causes import is_routine
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.occurrences import Change, NetworkChange, Occurrence, Transit
from learnetcd.view_model.model.sentence import Sentence

STORY_BEATS = 16
"""How far a caption looks back for the start of its story."""

FAULTS = ("crashed", "stopped", "started", "paused", "resumed", "forced")
"""The changes that are done to a member from outside. Repairs and forced timeouts count, too."""
DEPARTURES = {"crashed": "crashed", "stopped": "stopped", "stepped-down": "stepped down"}
"""The changes that a member's messages may outlive, each with its wording in an aside."""

AT_ONCE_MS = 5
"""Longer than an fsync, and shorter than the flight of a message."""


def is_action(item: Occurrence) -> bool:
    """Whether it is a request or a fault."""
    if isinstance(item, Transit):
        return isinstance(item.sender, str)  # a client, unlike a follower that forwards a request
    return isinstance(item, NetworkChange) or item.kind in FAULTS


def first_step_of_page(beats: Sequence[Beat]) -> int:
    """The latest action on a quiet cluster, or 0. What happened before it explains nothing."""
    first = 0
    routine_ids: set[str] = set()
    follows_fault = False  # a fault has its effect only later, so it must stay on the page
    for beat in beats:
        steps = [item.step for item in beat.occurrences if is_action(item)]
        is_repair = beat.kind in ("restart", "heal")  # what a member has missed explains the rest
        if steps and not (follows_fault or is_repair) and _is_quiet(beat.before, routine_ids):
            first = steps[0]
        follows_fault = _is_fault(beat)
        routine_ids.update(item.id for item in beat.occurrences if is_routine(item))
    return first


def _is_fault(beat: Beat) -> bool:
    """Whether a beat has an action other than a request: a fault, or its repair."""
    return beat.kind != "request" and any(map(is_action, beat.occurrences))


def _is_quiet(frame: Frame, routine_messages: Collection[str]) -> bool:
    """Whether one member leads, and no request, entry or election is unfinished."""
    running = [member for member in frame.members if member.up]
    return (
        [member.status for member in running if member.role not in ("follower", "learner")]
        == ["leader"]
        and all(message.id in routine_messages for message in frame.messages)
        and all(client.state != "waiting" for client in frame.clients)
        and all(tile.state == "committed" for member in running for tile in member.log)
    )


def in_context(beat: Beat, earlier: Sequence[Beat]) -> Beat:
    """A beat of the user's own run, with its aside, and a caption that says what it continues.

    A response that overtakes the user's new request becomes an aside to that request's caption.
    Any other caption gets "Back to …" if it returns to an earlier story. Its aside is the beat's
    own, or else explains a late message, or else is a general remark.
    """
    if beat.board or not earlier:
        return beat
    previous = earlier[-1]
    if _overtakes_request(beat, previous):
        subjects = (*previous.subjects, *beat.subjects)
        aside = f"Meanwhile, {beat.caption}"
        return replace(beat, caption=previous.caption, aside=aside, subjects=subjects)
    beats = [*earlier[-STORY_BEATS:], beat]
    caption = beat.caption
    if subject := _resumed_subject(beats):
        caption = Sentence("Back to ", subject, ": ", caption)
    aside = beat.aside or _describe_late_message(beats) or remark_after(beat)
    return replace(beat, caption=caption, aside=aside)


def _overtakes_request(beat: Beat, previous: Beat) -> bool:
    """Whether an older request's response comes just after a new request, which still waits.

    The key press that sent the new request then ends at this beat, so the user would never see
    that request's caption.
    """
    if (previous.kind, beat.kind) != ("request", "response"):
        return False
    sent = {item.id for item in previous.occurrences if item.step == previous.last}
    is_at_once = beat.after.now_ms - previous.after.now_ms < AT_ONCE_MS
    return is_at_once and not sent.isdisjoint(_waiting_requests(beat.after))


def _waiting_requests(frame: Frame) -> set[str]:
    """The IDs that the waiting requests have as occurrences."""
    return {f"request-{client.id}" for client in frame.clients if client.state == "waiting"}


def _resumed_subject(beats: Sequence[Beat]) -> str:
    """What follows "Back to" in the last beat's caption; empty if it resumes no story.

    A caption resumes a story if that began with a request in an earlier beat, and the previous
    caption was about another. The subject is the request while it waits, and later its entry.
    """
    *earlier, beat = beats
    reported = reported_occurrences(beat)
    # A fault interrupts a story, but does not change the subject.
    earlier_reports = (
        reported_occurrences(other) for other in reversed(earlier) if not _is_fault(other)
    )
    previous = next(filter(None, earlier_reports), None)
    names_request = beat.kind in ("request", "response")
    if names_request or not (reported and previous):
        return ""
    origins = _origins(beats)
    request = origins[reported[-1].id]
    if not (isinstance(request, Transit) and is_action(request)):
        return ""  # the story did not begin with a request
    if request.step >= beat.first or any(origins[item.id] == request for item in previous):
        return ""  # the story is new, or was never left
    if request.id in _waiting_requests(beat.before):
        return brief(request.label)
    # Naming a request that has ended would suggest that its client still waits.
    change = reported[-1]
    return brief(change.object) if isinstance(change, Change) and change.indexes else ""


def reported_occurrences(beat: Beat) -> list[Occurrence]:
    """What a beat's caption reports. Other things can happen at the same time.

    For a request or a response, that is the message. Otherwise it is the first of these that the
    beat has: actions; changes to the caption's entries; the latest other change of each member in
    focus; arrivals that are not routine.
    """
    items = beat.occurrences
    if beat.kind in ("request", "response"):
        return [item for item in items if isinstance(item, Transit) and item.kind == beat.kind]
    if actions := list(filter(is_action, items)):
        return actions
    changes = [item for item in items if isinstance(item, Change)]
    entry_changes = [change for change in changes if change.indexes and _names_entry(beat, change)]
    latest_by_member = {
        change.party: change
        for change in changes
        if change.party in beat.focus and not change.indexes
    }
    return [
        *(
            entry_changes
            or latest_by_member.values()
            or (arrival for arrival in _arrivals(beat) if not arrival.is_routine)
        )
    ]


def _names_entry(beat: Beat, change: Change) -> bool:
    """Whether the caption is about this change to a log. Without subjects, the member decides."""
    is_named = not beat.subjects or f"entry-{change.party}-{change.indexes[-1]}" in beat.subjects
    return is_named and change.party in beat.focus


def _arrivals(beat: Beat) -> list[Transit]:
    """The delivered messages that a caption may be about. A tiny beat has no subjects."""
    transits = (item for item in beat.occurrences if isinstance(item, Transit))
    arrivals = (item for item in transits if item.phase == "arrived")
    return [item for item in arrivals if not beat.subjects or f"message-{item.id}" in beat.subjects]


def _origins(beats: Sequence[Beat]) -> dict[str, Occurrence]:
    """For each ID, the start of its story. Of several causes, the most recent story counts."""
    origins: dict[str, Occurrence] = {}
    entry_origins: dict[tuple[int, str], Occurrence] = {}
    for item in (item for beat in beats for item in beat.occurrences):
        causes = [origins[cause] for cause in item.causes if cause in origins]
        origin = max(causes, key=lambda cause: cause.step, default=item)
        if isinstance(item, Change) and item.indexes:
            # An entry stays in its own story, whichever message has brought news of it.
            # Its first change fixes that story. Unless that is an append, it starts a new one.
            entry = item.indexes[-1], item.object
            origin = entry_origins.setdefault(entry, origin if item.kind == "appended" else item)
        # A message's transits share an ID, and the first fixes its story. A later occurrence may
        # cite this one by any of its `names`.
        origins |= dict.fromkeys(item.names, origins.setdefault(item.id, origin))
    return origins


def _describe_late_message(beats: Sequence[Beat]) -> str:
    """`S1 had sent "x=1" before it crashed.`, if the last caption is about such a message."""
    beat = beats[-1]
    for arrival in _arrivals(beat):
        # Go back in time to the sending. The sender's first departure after it is found last.
        departure = ""
        for item in (item for past in reversed(beats) for item in reversed(past.occurrences)):
            if isinstance(item, Transit) and (item.id, item.phase) == (arrival.id, "sent"):
                break
            if (
                isinstance(item, Change)
                and item.party == arrival.sender
                and item.step < arrival.step
            ):
                departure = DEPARTURES.get(item.kind, departure)
        if departure and isinstance(arrival.sender, int):
            is_bare_heartbeat = arrival.kind.startswith("heartbeat") and not arrival.content.purpose
            if is_bare_heartbeat and not beat.subjects:
                continue  # a tiny beat includes heartbeats that its caption does not mention
            message = "that message" if is_bare_heartbeat else f'"{brief(arrival.label)}"'
            return f"{beat.after.name(arrival.sender)} had sent {message} before it {departure}."
    return ""

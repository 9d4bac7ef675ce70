"""Stories: a *story* is all that follows from one request, fault or election.

The user acts while the clock stands still, so stories often overlap. The diagram draws them all,
and the *aside* below the caption explains a message that has outlived its story:

    S2 and S3 save x=1 to disk and acknowledge it.
    S1 had sent "x=1" before it stepped down.

`in_context` adds that line. A story that overlaps with no other starts a clean *page* of the
diagram, which `first_step_of_page` finds.
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

from learnetcd.view_model.focus.remarks import brief, remark_after
from learnetcd.view_model.layout.diagram.causes import is_routine
from learnetcd.view_model.model import Beat, Frame
from learnetcd.view_model.model.occurrences import Change, NetworkChange, Occurrence, Transit

STORY_BEATS = 16
"""How far an aside looks back for the sending of a message."""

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
    """A beat of the user's own run, with its aside.

    A response that overtakes the user's new request becomes an aside to that request's caption.
    Any other aside is the beat's own, or else explains a late message, or else is a general remark.
    """
    if beat.board or not earlier:
        return beat
    previous = earlier[-1]
    if _overtakes_request(beat, previous):
        subjects = (*previous.subjects, *beat.subjects)
        aside = f"Meanwhile, {beat.caption}"
        return replace(beat, caption=previous.caption, aside=aside, subjects=subjects)
    beats = [*earlier[-STORY_BEATS:], beat]
    aside = beat.aside or _describe_late_message(beats) or remark_after(beat)
    return replace(beat, aside=aside)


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
    """The delivered messages that a caption may be about. A film's beat has no subjects."""
    transits = (item for item in beat.occurrences if isinstance(item, Transit))
    arrivals = (item for item in transits if item.phase == "arrived")
    return [item for item in arrivals if not beat.subjects or f"message-{item.id}" in beat.subjects]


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
                continue  # a film's beat includes heartbeats that its caption does not mention
            message = "that message" if is_bare_heartbeat else f'"{brief(arrival.label)}"'
            return f"{beat.after.name(arrival.sender)} had sent {message} before it {departure}."
    return ""

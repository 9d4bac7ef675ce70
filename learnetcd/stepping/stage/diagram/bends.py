"""Bends: the messages that cannot be drawn as if they had left when they arrived.

A straight arrow is on the row of its arrival. That would mislead if, while it was in flight, either
end crashed or paused, its sender got a new role or term, its link changed, or it was overtaken.
An acknowledgment also bends if its sender has saved more in the meantime.
"""

from __future__ import annotations

from collections.abc import Iterable
from itertools import takewhile

from learnetcd.stepping.stage.diagram.causes import ENDS
from learnetcd.stepping.stage.occurrences import Change, NetworkChange, Occurrence, Transit

PROCESS_CHANGES = frozenset({"crashed", "stopped", "started", "paused", "resumed"})
LOG_CHANGES = frozenset({"saved", "discarded", "installed-snapshot"})
ROLE_CHANGES = frozenset(
    {
        "timed-out",
        "forced",
        "campaigned",
        "pre-campaigned",
        "elected",
        "gave-up",
        "stepped-down",
        "entered-term",
    }
)


def bent_messages(occurrences: Iterable[Occurrence], cuts: frozenset[tuple[int, int]]) -> set[str]:
    """The IDs of the messages that bend. `cuts` has the links that are cut at the start."""
    bent: set[str] = set()
    in_flight: dict[str, Transit] = {}  # in the order of sending
    ahead: dict[str, list[str]] = {}  # the message before each on its link, if still in flight
    for occurrence in occurrences:
        affected = []
        match occurrence:
            case Transit(phase="sent"):
                ahead[occurrence.id] = _ahead_of(occurrence, in_flight.values())[-1:]
                in_flight[occurrence.id] = occurrence
            case Transit(phase="held"):
                affected = [occurrence.id]
            case Transit() if occurrence.phase in ENDS and occurrence.id in in_flight:
                if occurrence.phase == "arrived":
                    affected = _ahead_of(occurrence, in_flight.values())
                del in_flight[occurrence.id]
            case Change():
                affected = [sent.id for sent in in_flight.values() if _affects(occurrence, sent)]
            case NetworkChange():
                changed = cuts ^ occurrence.cuts
                cuts = occurrence.cuts
                affected = [sent.id for sent in in_flight.values() if sent.link in changed]
        bent.update(affected)
    for message in reversed(ahead):
        if message in bent:  # or else its dot would be above that of an earlier message
            bent.update(ahead[message])
    return bent


def blocked_messages(occurrences: Iterable[Occurrence]) -> set[str]:
    """The IDs of the messages whose link was cut on their way, and that have not got through."""
    blocked: set[str] = set()
    in_flight: dict[str, Transit] = {}
    for occurrence in occurrences:
        match occurrence:
            case Transit(phase="sent"):
                in_flight[occurrence.id] = occurrence
            case Transit() if occurrence.phase in ENDS:
                in_flight.pop(occurrence.id, None)
                if occurrence.phase == "arrived":
                    blocked.discard(occurrence.id)
            case NetworkChange():
                blocked.difference_update(in_flight)
                blocked.update(one.id for one in in_flight.values() if one.link in occurrence.cuts)
    return blocked


def _ahead_of(message: Transit, in_flight: Iterable[Transit]) -> list[str]:
    earlier = takewhile(lambda sent: sent.id != message.id, in_flight)
    return [sent.id for sent in earlier if sent.link == message.link]


def _affects(change: Change, sent: Transit) -> bool:
    if change.kind in PROCESS_CHANGES:
        return change.party in sent.link
    if change.kind in ("timed-out", "forced") and sent.kind == "ballot":
        return change.party in sent.link  # or else the vote would seem to be for the new term
    if change.kind in LOG_CHANGES and sent.kind in ("ack", "reject"):
        return change.party == sent.sender  # or else it would seem to describe the new log
    return change.kind in ROLE_CHANGES and change.party == sent.sender

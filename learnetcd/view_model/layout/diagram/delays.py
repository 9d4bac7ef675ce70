"""Delays: the messages that cannot be drawn as if they had left when they arrived.

An arrow is on the row of its arrival. That would mislead if, while it was in flight, either end
crashed or paused, its sender got a new role or term, its link changed, it was overtaken, or much
time passed. Such a message is *late*, and says why: `held`, `sent before S1 crashed`.
"""

from collections.abc import Iterable
from itertools import takewhile

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.causes import ENDS
from learnetcd.view_model.model.occurrences import Change, NetworkChange, Occurrence, Transit

HELD = "held"
SENT_EARLIER = "sent earlier"
EARLIER_TERM = "sent in an earlier term"

LONG_FLIGHT_MS = 150

HALTS = ("crashed", "stopped", "paused")
NEW_TERMS = ("timed-out", "campaigned", "entered-term")
NEW_ROLES = {
    "forced": "timed out",
    "pre-campaigned": "timed out",
    "elected": "won",
    "gave-up": "gave up",
    "stepped-down": "stepped down",
}


def reasons_for_delay(occurrences: Iterable[Occurrence], start: Backdrop) -> dict[str, str]:
    """Why each late message is late, by its ID. Nothing after its arrival changes that.

    The first reason counts, unless it is then held, or its sender halts.
    """
    reasons: dict[str, str] = {}
    in_flight: dict[str, Transit] = {}  # in the order of sending
    cuts = start.cuts
    for item in occurrences:
        match item:
            case Transit(phase="sent"):
                in_flight[item.id] = item
            case Transit(phase="held"):
                reasons[item.id] = HELD
            case Transit() if item.phase in ENDS and item.id in in_flight:
                for sent in _overtaken_by(item, in_flight.values()):
                    reasons.setdefault(sent.id, "overtaken")
                if item.at_ms - in_flight.pop(item.id).at_ms >= LONG_FLIGHT_MS:
                    reasons.setdefault(item.id, SENT_EARLIER)
            case Change(party=int(member)):
                for sent in in_flight.values():
                    if item.kind in HALTS and member == sent.sender:
                        reasons[sent.id] = f"sent before {start.name(member)} {item.kind}"
                    elif reason := _reason_from(item, sent, start.name(member)):
                        reasons.setdefault(sent.id, reason)
            case NetworkChange():
                for sent in in_flight.values():
                    if sent.link in item.cuts - cuts:
                        reasons.setdefault(sent.id, "sent before the cut")
                    elif sent.link in cuts - item.cuts:
                        reasons.setdefault(sent.id, "sent before the heal")
                cuts = item.cuts
    return reasons


def _overtaken_by(end: Transit, in_flight: Iterable[Transit]) -> list[Transit]:
    if end.phase != "arrived":
        return []
    earlier = takewhile(lambda sent: sent.id != end.id, in_flight)
    return [sent for sent in earlier if sent.link == end.link]


def _reason_from(change: Change, sent: Transit, name: str) -> str:
    """How a change at the member with this name makes a message late; empty if it does not."""
    kind = change.kind
    if change.party == sent.receiver:
        if kind in (*HALTS, "started", "resumed"):
            return f"sent before {name} {kind}"
        if kind in ("timed-out", "forced") and sent.kind == "ballot":
            return f"sent before {name} timed out"  # or it would seem to be for the new term
    elif change.party == sent.sender:
        if kind in NEW_TERMS:  # for the receiver, its term may be the current one, or a later one
            return f"sent before {name}'s new term"
        if kind in NEW_ROLES:
            return f"sent before {name} {NEW_ROLES[kind]}"
        if sent.kind in ("ack", "reject"):  # or it would seem to describe the new log
            # An acknowledgment names its index, which stays true when the log grows.
            if kind == "saved" and change.indexes and sent.kind == "reject":
                return f"sent before {name} saved entry {change.indexes[-1]}"
            if kind in ("discarded", "installed-snapshot"):
                return f"sent before {name}'s log changed"
    return ""

"""How long a beat's animation takes.

A beat plays hop by hop. During a hop, timers drain and arrows grow; then the cluster changes.
"""

from bisect import bisect_left
from dataclasses import replace

from learnetcd.view_model.model import Beat, Hop
from learnetcd.view_model.model.board import group_new_arrows
from learnetcd.view_model.pictures import is_memory

DRAIN_S = 0.8
"""The longest time for which timers are seen draining."""

FLIGHT_S = 0.7
"""The flight time of one message."""

STILL_S = 0.3
"""How long a state stays in view if nothing moves before the next one."""

ARROW_S = 0.7
"""The time in which a request or a response travels along an arrow of a board."""

NOTICEABLE_MS = 150
"""A shorter wait is not animated."""


def hop_seconds(beat: Beat) -> list[float]:
    """The length of each hop of a beat."""
    hops = beat.hops
    if beat.after.log_grid:  # nothing flies or drains there
        return [
            STILL_S / beat.speed if hop.before.log_grid != hop.after.log_grid else 0 for hop in hops
        ]
    moving = [flight for flight in beat.flights if flight.start != flight.end]
    with_flights = {number for flight in moving for number in flight.moves_in(len(hops))}
    lengths = []
    for number, hop in enumerate(hops):
        seconds = _drain_seconds(hop)
        if number in with_flights:
            seconds = max(seconds, FLIGHT_S)
        elif number > 0:
            seconds = max(seconds, STILL_S)
        lengths.append(seconds / beat.speed)
    return lengths


def _drain_seconds(hop: Hop) -> float:
    pairs = zip(hop.before.members, hop.ready.members, strict=True)
    if any(before.timer and ready.timer == 0 for before, ready in pairs):
        return DRAIN_S
    waited_ms = hop.ready.now_ms - hop.before.now_ms
    return min(DRAIN_S, waited_ms / 1000) if waited_ms >= NOTICEABLE_MS else 0.0


def landing_s(beat: Beat) -> float:
    """When the picture shows what the caption reports."""
    if beat.board:
        # A part of a recovery shows its tiles at once, and only its arrow grows.
        is_drawn = is_memory(beat.board) and beat.board_before == replace(beat.board, arrows=())
        return 0.0 if is_drawn else duration_s(beat)
    steps = [hop.after.step for hop in beat.hops]
    decisive = bisect_left(steps, beat.caption_step or beat.after.step)
    return sum(hop_seconds(beat)[: decisive + 1])


def duration_s(beat: Beat) -> float:
    """The length of a beat's animation."""
    if beat.board:
        groups = group_new_arrows(beat.board_before or beat.board, beat.board)
        waves = [arrows for arrows in groups if arrows]
        return ARROW_S * len(waves)
    return sum(hop_seconds(beat))

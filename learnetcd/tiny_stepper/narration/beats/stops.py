"""Chooses the items of an outline at which "next call" stops, so that it repeats little.

Since the user's last action, a step that a member in the same role has already taken is one stop.
Any other step begins after the items that were listed before, but no later than its caption's call.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from learnetcd.tiny_stepper.narration.beats.moment import Moment

MAX_REMEMBERED_STEPS = 20


def with_stops(moment: Moment, earlier: Sequence[Moment]) -> Moment:
    """Narrow the stops of a moment's outline, given the moments before it."""
    outline = moment.outline
    if outline is None or _is_action(moment):
        return moment
    recent = list(_since_last_action(earlier))
    if _pattern(moment) in map(_pattern, recent):
        first = next(n for n, item in enumerate(outline.items) if item.shows_whole_step)
        first = max(first, outline.position)
        stops = range(first, first + 1)
    else:
        known = {label for other in recent for label in _labels(other)}
        new = [n for n, label in enumerate(_labels(moment)) if label not in known]
        stops = range(min([*new, outline.position]), len(outline.items))
    return replace(moment, outline=replace(outline, stops=stops))


def _is_action(moment: Moment) -> bool:
    return moment.command.verb not in ("next", "step")


def _since_last_action(moments: Sequence[Moment]) -> Iterator[Moment]:
    for moment in reversed(moments[-MAX_REMEMBERED_STEPS:]):
        yield moment
        if _is_action(moment):
            return


def _pattern(moment: Moment) -> tuple[str, list[str]]:
    """What the steps of two followers have in common."""
    role = moment.states[moment.outline.member].role if moment.outline else ""
    return role, _labels(moment)


def _labels(moment: Moment) -> list[str]:
    return [item.label for item in moment.outline.items] if moment.outline else []

"""Applies the passes, each of which sees only what those before it have left."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import permutations
from typing import NamedTuple

from learnetcd.view_model.layout.diagram.order import is_grouped, lane_order
from learnetcd.view_model.model import Beat, Frame, Sides, partitions_in
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.views.figures.any_run.excerpt import Excerpt
from learnetcd.views.figures.any_run.passes.departures import late_messages, put_sends_before_saves
from learnetcd.views.figures.any_run.passes.joining import join_beats
from learnetcd.views.figures.any_run.passes.restarts import explain_restarts
from learnetcd.views.figures.any_run.passes.rows import select_rows
from learnetcd.views.figures.any_run.passes.series import omit_series
from learnetcd.views.figures.any_run.passes.story import story_of
from learnetcd.views.figures.any_run.passes.summary import fold_repetitions
from learnetcd.views.figures.any_run.passes.waits import space_rows
from learnetcd.views.figures.sequence.steps import Band, Step

MAX_REORDERED_MEMBERS = 5
"""Trying every order of more lanes would take too long."""


class Cast(NamedTuple):
    """The members that ever take part, each of which has a lane throughout."""

    frame: Frame
    """The last frame, with all of them."""
    order: tuple[int, ...]
    """Their IDs, from left to right."""


class Selection(NamedTuple):
    """What a figure shows."""

    opening: Beat
    """A beat in which nothing happens, and which ends where the first band begins."""
    cast: Cast
    bands: list[Band]
    late: list[Transit]
    """The departures of the messages whose arrows begin above their rows."""


def select(excerpt: Excerpt) -> Selection:
    """Choose what to show."""
    steps = fold_repetitions(excerpt.drafts)
    steps = join_beats(steps)
    steps = list(explain_restarts(steps, excerpt.stale))
    if not excerpt.is_played:
        steps = [step._replace(number=number) for number, step in enumerate(steps, 1)]
    opening = _opening_of(steps[0])
    cast = _cast_of([opening, *(step.beat for step in steps)])

    story = story_of(steps)
    bands = select_rows(steps, story, cast.frame, cast.order)
    bands = omit_series(bands)
    late = late_messages(bands)
    put_sends_before_saves(bands, late)
    bands = space_rows(bands, late, cast.frame, cast.order)
    return Selection(opening, cast, bands, late)


def _opening_of(first: Step) -> Beat:
    beat = first.beat
    return replace(beat, after=beat.before, board=beat.board_before, occurrences=())


def _cast_of(beats: Sequence[Beat]) -> Cast:
    members = {member.id: member for beat in beats for member in beat.after.members}
    frame = replace(beats[-1].after, members=tuple(members.values()))
    return Cast(frame, _best_order(members, partitions_in(beats)))


def _best_order(members: Iterable[int], partitions: Sequence[Sides]) -> tuple[int, ...]:
    """The order of the lanes in which the most partitions can be drawn as walls."""

    def count_walls(order: tuple[int, ...]) -> int:
        return sum(is_grouped(order, sides) for sides in partitions)

    usual = lane_order(members, partitions)
    if len(usual) > MAX_REORDERED_MEMBERS or count_walls(usual) == len(partitions):
        return usual
    return max(permutations(usual), key=count_walls)

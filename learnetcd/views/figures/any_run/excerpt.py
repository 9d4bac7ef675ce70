"""An excerpt: as much of a run as one figure has room for."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from operator import attrgetter
from typing import NamedTuple

from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.table_runs import is_at_table, table_of
from learnetcd.stepping.simulator.decisions import FailDisk, SlowDisk
from learnetcd.stepping.stage import Beat, Stage
from learnetcd.stepping.stage.captions.deferred_endings import defer_endings
from learnetcd.stepping.stage.diagram.history import condensed_occurrences
from learnetcd.stepping.stage.model import StageView, Stop
from learnetcd.stepping.stage.run import Beats
from learnetcd.views.figures.any_run.draft import OMITTED, Draft
from learnetcd.views.figures.any_run.editing import CAUSES, edit
from learnetcd.views.figures.any_run.repetition import exchanges_in, find_folds
from learnetcd.views.figures.any_run.replay import Replay
from learnetcd.views.figures.any_run.summary import summarize
from learnetcd.views.figures.whole_scene.sheet import Step

MAX_BEATS_PER_CAUSE = 20
MAX_CAUSES = 100
"""With more requests, timeouts and faults that repeat nothing, a figure loses its middle."""


class Excerpt(NamedTuple):
    """At least one step. For a player, they have the numbers that it shows."""

    steps: list[Step]
    omits_start: bool
    votes_are_saved: bool
    """A vote is reported before its fsync, which takes steps of its own in the tiny edition."""
    stale: frozenset[str]
    """The IDs of the responses to stale reads."""
    is_played: bool = False
    starts_at_table: bool = False


def opening_number(run: Beats) -> int:
    """The number that a run's player gives its opening."""
    return 1 if isinstance(run, Stage) else 0


def earliest_beat(stops: Sequence[Stop], last: int, max_causes: int) -> int:
    """Where an excerpt begins if it has room for this many requests, timeouts and faults."""
    first = max(1, last - max_causes * MAX_BEATS_PER_CAUSE)
    causes = [number for number in range(first, last + 1) if stops[number].kind in CAUSES]
    return causes[-max_causes] if len(causes) > max_causes else first


def excerpt_of(run: Beats, view: StageView, first: int, last: int, *, is_played: bool) -> Excerpt:
    """Edit the beats `first` to `last`, which include the view's. A player marks that one."""
    current = view.beat
    opening = view.stops[0].step
    written_until = 0
    if isinstance(run, Stage) and isinstance(run.session, Session):
        opening = run.opening_step()
        written_until = run.written_until()

    def as_step(number: int, beat: Beat) -> Step:
        return Step(
            number + opening_number(run),
            replace(beat, occurrences=condensed_occurrences(beat)),
            is_written=beat.last <= written_until,
            is_current=is_played and beat is current,
        )

    with defer_endings():  # "Nothing more will happen" would be wrong in the middle of a run
        beats = list(enumerate(run.beats(first, last), first))
    steps = [
        as_step(number, _before(beat, current))
        for number, beat in beats
        if beat.first < current.first
    ]
    steps.append(as_step(view.number, current))
    steps += (as_step(number, beat) for number, beat in beats if number > view.number)
    omits_start = steps[0].beat.first > opening + 1
    drafts = [_as_draft(step, is_played=is_played) for step in steps]
    return Excerpt(
        _fold_and_edit(drafts, is_played=is_played),
        omits_start,
        votes_are_saved=isinstance(run, Stage) and _saves_promptly(run.session),
        stale=_stale_responses(drafts),
        is_played=is_played,
    )


def excerpt_of_history(history: History, first_step: int) -> Excerpt:
    """Edit a simulated run, from a step to its end, at which its timeline must be."""
    timeline = history.timeline
    session = Session(history)
    opening = Stage(session).find_opening(session)
    if opening > timeline.step:
        opening = 0
    has_table = table_of(timeline) is not None
    if has_table:  # the run that leads to it is invented
        steps = range(opening, timeline.step)
        opening = next((step for step in steps if is_at_table(timeline, step)), opening)
    with defer_endings():
        drafts = list(Replay(history, opening).drafts(max(first_step, opening + 1)))
        return Excerpt(
            _fold_and_edit(drafts, is_played=False),
            omits_start=first_step > opening + 1,
            votes_are_saved=_saves_promptly(session),
            stale=_stale_responses(drafts),
            starts_at_table=has_table,
        )


def _saves_promptly(session: ReadableSession) -> bool:
    """Whether no disk has been slowed or broken."""
    decisions = session.history.timeline.decisions() if isinstance(session, Session) else ()
    return not any(isinstance(decision, SlowDisk | FailDisk) for decision in decisions)


def _as_draft(step: Step, *, is_played: bool) -> Draft:
    """A player keeps each request, because its user has sent them one by one."""
    beat = step.beat
    is_action = beat.kind == "action" or (is_played and beat.kind in ("request", "response"))
    is_news = step.is_current or step.is_written or is_action
    return Draft(beat.kind, beat.occurrences, beat.after.clients, lambda: step, is_news)


def _stale_responses(drafts: Sequence[Draft]) -> frozenset[str]:
    clients = (client for draft in drafts for client in draft.clients)
    return frozenset(f"response-{client.id}" for client in clients if client.state == "stale")


def _fold_and_edit(drafts: Sequence[Draft], *, is_played: bool) -> list[Step]:
    exchanges = exchanges_in(drafts)
    folds = list(find_folds(drafts, exchanges))
    if middle := _excess(drafts, folds):
        folds = [*(fold for fold in folds if fold.start not in middle), middle]
    steps: list[Step] = []
    position = 0
    for fold in sorted(folds, key=attrgetter("start")):
        steps += (draft.build() for draft in drafts[position : fold.start])
        steps.append(summarize(drafts, fold, exchanges, repeats=fold is not middle))
        position = fold.stop
    steps += (draft.build() for draft in drafts[position:])
    if is_played:
        return edit(steps)
    return [step._replace(number=number) for number, step in enumerate(edit(steps), 1)]


def _excess(drafts: Sequence[Draft], folds: Sequence[range]) -> range:
    """The positions of the drafts for which even the folded figure has no room."""
    folded = {position for fold in folds for position in fold}
    causes = [at for at, draft in enumerate(drafts) if draft.kind in CAUSES and at not in folded]
    ends = [at for at, draft in enumerate(drafts) if draft.kind == OMITTED]
    if len(causes) > MAX_CAUSES:
        ends += [causes[MAX_CAUSES // 2], causes[-MAX_CAUSES // 2] - 1]
    return range(min(ends), max(ends) + 1) if ends else range(0)


def _before(beat: Beat, current: Beat) -> Beat:
    """A single step can begin in the middle of a beat, whose caption is then not true yet."""
    if beat.last < current.first:
        return beat
    past = tuple(item for item in beat.occurrences if item.step < current.first)
    return replace(beat, last=current.first - 1, after=current.before, occurrences=past, caption="")

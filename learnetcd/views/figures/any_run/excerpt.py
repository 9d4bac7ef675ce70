"""An excerpt: the drafts for a part of a run, and the facts about it that the figure mentions.

A player or a tiny run has its beats already, so `excerpt_of` wraps those. A simulated run may have
a million steps, so `excerpt_of_history` replays it without building beats.
"""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.run_tree import History
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.table_runs import is_at_table, table_of
from learnetcd.stepping.simulator.decisions import FailDisk, SlowDisk
from learnetcd.stepping.stage import Stage
from learnetcd.stepping.stage.frames.marks import rules_of
from learnetcd.view_model.layout.deferred_endings import defer_endings
from learnetcd.view_model.layout.diagram.history import condensed_occurrences
from learnetcd.view_model.model import Beat, StageView, Stop
from learnetcd.view_model.run import Beats
from learnetcd.views.figures.any_run.draft import Draft
from learnetcd.views.figures.any_run.passes.joining import CAUSES
from learnetcd.views.figures.any_run.replay import Replay
from learnetcd.views.figures.sequence.steps import Step

MAX_BEATS_PER_CAUSE = 20


class Excerpt(NamedTuple):
    """At least one draft. For a player, their steps have the numbers that it shows."""

    drafts: list[Draft]
    omits_start: bool
    votes_are_saved: bool
    """A vote is reported before its fsync, which takes steps of its own in the tiny edition."""
    stale: frozenset[str]
    """The IDs of the responses to stale reads."""
    is_played: bool = False
    starts_at_table: bool = False
    rules: str = ""
    """Whose rules the cluster follows, such as `etcd 3.5`. A player says that itself."""


def opening_number(run: Beats) -> int:
    """The number that a run's player gives its opening."""
    return 1 if isinstance(run, Stage) else 0


def earliest_beat(stops: Sequence[Stop], last: int, max_causes: int) -> int:
    """Where an excerpt begins if it has room for this many requests, timeouts and faults."""
    first = max(1, last - max_causes * MAX_BEATS_PER_CAUSE)
    causes = [number for number in range(first, last + 1) if stops[number].kind in CAUSES]
    return causes[-max_causes] if len(causes) > max_causes else first


def excerpt_of(run: Beats, view: StageView, first: int, last: int, *, is_played: bool) -> Excerpt:
    """Take the beats `first` to `last`, which include the view's. A player marks that one."""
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
        drafts,
        omits_start,
        votes_are_saved=isinstance(run, Stage) and _saves_promptly(run.session),
        stale=_stale_responses(drafts),
        is_played=is_played,
    )


def excerpt_of_history(history: History, first_step: int) -> Excerpt:
    """Take a simulated run, from a step to its end, at which its timeline must be."""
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
            drafts,
            omits_start=first_step > opening + 1,
            votes_are_saved=_saves_promptly(session),
            stale=_stale_responses(drafts),
            starts_at_table=has_table,
            rules=rules_of(timeline.world.setup) if history.storyboard.shows_terms else "",
        )


def _saves_promptly(session: ReadableSession) -> bool:
    """Whether no disk has been slowed or broken."""
    decisions = session.history.timeline.decisions() if isinstance(session, Session) else ()
    return not any(isinstance(decision, SlowDisk | FailDisk) for decision in decisions)


def _as_draft(step: Step, *, is_played: bool) -> Draft:
    """A player keeps each request, because its user has sent them one by one."""
    beat = step.beat
    is_action = beat.kind == "action" or (is_played and beat.kind in ("request", "response"))
    is_always_drawn = step.is_current or step.is_written or is_action
    return Draft(beat.kind, beat.occurrences, beat.after.clients, lambda: step, is_always_drawn)


def _stale_responses(drafts: Sequence[Draft]) -> frozenset[str]:
    clients = (client for draft in drafts for client in draft.clients)
    return frozenset(f"response-{client.id}" for client in clients if client.state == "stale")


def _before(beat: Beat, current: Beat) -> Beat:
    """A single step can begin in the middle of a beat, whose caption is then not true yet."""
    if beat.last < current.first:
        return beat
    past = tuple(item for item in beat.occurrences if item.step < current.first)
    return replace(beat, last=current.first - 1, after=current.before, occurrences=past, caption="")

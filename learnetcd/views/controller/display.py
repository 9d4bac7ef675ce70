"""Builds the view state from a controller's session and selections."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from functools import cache, partial
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.stepping.session.views import Narration
from learnetcd.stepping.stage.assembly.code import code_of_sentence
from learnetcd.views.controller.arguments import member_name_replacer
from learnetcd.views.controller.view_state import (
    SourceExcerpt,
    ViewState,
)

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller

NARRATION_STEPS = 60
"""How many steps the story covers before the current step or the selected sentence."""


def build_view_state(controller: Controller) -> ViewState:
    """Return the cluster and the user's selections, ready for any user interface to draw."""
    session = controller.session
    view = controller.session.view()
    narration = narrate(controller, _first_narrated_step(controller, view.step), view.step)
    choices = session.choices()
    controller.cursor = max(0, min(controller.cursor, len(choices) - 1))  # the list may have shrunk
    return ViewState(
        view=view,
        choices=choices,
        narration=narration,
        since=controller.since,
        landmarks=session.landmarks(),
        invariants=session.invariants(),
        branches=session.branches(),
        explanation=controller.explanation,
        source=_source_of(controller, narration),
        watched=format_watch_expression(controller),
        member=controller.member,
        selected=controller.selected,
        cursor=controller.cursor,
        running=controller.running,
        speed=str(controller.pace),
        loading_progress=controller.loading_progress,
        notice=controller.notice,
    )


def _first_narrated_step(controller: Controller, current_step: int) -> int:
    """Start the story early enough to include the selected sentence."""
    earliest = current_step
    if controller.selected is not None and controller.selected.kind == "event":
        earliest = min(earliest, controller.selected.index)
    return max(1, earliest - NARRATION_STEPS)


def format_watch_expression(controller: Controller) -> str:
    """Format the watched expression and its value: `S1.term > 3 = False`."""
    if not controller.expression:
        return ""
    try:
        value = controller.session.full().evaluate(controller.expression)
    except UserError:
        value = "undefined"
    return f"{controller.expression} = {value}"


def narrate(controller: Controller, first_step: int, last_step: int) -> tuple[Narration, ...]:
    """Return the story for a range of steps, using the members' configured names."""
    rename = member_name_replacer(controller.session.view().members)
    sentences = []
    for sentence in controller.session.narration(first_step, last_step):
        text = rename(sentence.text)
        if text == sentence.text:
            sentences.append(sentence)
        else:
            sentences.append(replace(sentence, text=text))
    return tuple(sentences)


def selected_source(controller: Controller) -> SourceExcerpt | None:
    """The `source` of the view state, without the cost of its other fields."""
    step = controller.session.view().step
    return _source_of(controller, narrate(controller, _first_narrated_step(controller, step), step))


def _source_of(controller: Controller, narration: Sequence[Narration]) -> SourceExcerpt | None:
    """The code of the selected sentence, or else of the latest one that has any."""
    sentences = [sentence for sentence in narration if sentence.source]
    if not sentences:
        return None
    sentence = sentences[-1]
    for candidate in sentences:
        if controller.selected and candidate.event_id == controller.selected.event:
            sentence = candidate
    # Finding the code replays a step, so do it only on demand, and only once.
    code = cache(partial(code_of_sentence, controller.session, sentence))
    return SourceExcerpt(sentence.source, code, sentence.step, sentence.citation)

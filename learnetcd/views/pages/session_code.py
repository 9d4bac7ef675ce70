"""Code, for a session: the function that mattered in the beat, or last ran for the selection."""

from dataclasses import replace

from learnetcd.etcd.tracing import TraceEvent, clients
from learnetcd.stepping.code_view.replay import code_of_event
from learnetcd.stepping.session.explain.causes import HOUSEKEEPING
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.stage.assembly.code import entries_of
from learnetcd.stepping.stage.steps.step import RANKS
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.code.view import NO_CODE
from learnetcd.view_model.target import Target
from learnetcd.views.controller.display import code_of_selected_sentence
from learnetcd.views.pages.editions import add_code
from learnetcd.views.pages.page import Page
from learnetcd.views.pages.stages import code_of_selected_stage
from learnetcd.views.pages.subject import Subject

LOOKBACK_STEPS = 300


def build(subject: Subject, page: Page) -> None:
    """The function with its summary."""
    page.starts_over = True
    add_code(page, subject.run, code_of(subject), subject.beat)


def code_of(subject: Subject) -> CodeView:
    """What the run itself has executed for the caption, or for the selection."""
    if boxed := code_of_selected_stage(subject):
        return boxed
    controller = subject.controller
    selected = subject.selected
    if controller and (subject.selected_index("event") or subject.cluster.is_part):
        # Attached servers have no beats to replay, but their events name the function.
        code = code_of_selected_sentence(controller)
        if code is not None:
            return code
    if selected is None or not _asks_for_other_code(subject, selected):
        return subject.code
    if controller is None or not isinstance(controller.session, Session):
        return subject.code
    with controller.session.lock:
        return _latest_code(controller.session.history.timeline, subject, selected)


def _asks_for_other_code(subject: Subject, selected: Target) -> bool:
    """Whether the selection's code replaces the caption's."""
    if selected.kind in ("entry", "client", "row"):
        return selected.kind != "row"
    beat = subject.beat
    name = subject.name_of(subject.member)
    if subject.code.member == name or (beat.kind == "crash" and subject.member in beat.focus):
        return False
    # A member stays selected as the target of the keys, long after the user has asked about it.
    is_fresh = subject.controller is not None and subject.controller.selected_at == beat.last
    return is_fresh or subject.member in beat.focus


def _latest_code(timeline: Timeline, subject: Subject, selected: Target) -> CodeView:
    """The member's main event about the selection in this beat, or else its latest one."""

    def rank(found: tuple[int, TraceEvent]) -> tuple[int, int]:
        step, event = found
        return max(0, subject.beat.first - step), RANKS.get(type(event), len(RANKS))

    events = _recent_events(timeline, subject.member, subject.beat.last)
    relevant = [(step, event) for step, event in events if _is_about(event, selected)]
    if not relevant:
        name = subject.name_of(subject.member)
        return replace(NO_CODE, summary=f"{name} has run no code for the selection recently.")
    step, event = min(relevant, key=rank)
    return code_of_event(timeline, step, subject.member, event)


def _recent_events(timeline: Timeline, member: int, last: int) -> list[tuple[int, TraceEvent]]:
    """A member's events with their steps."""
    trace = timeline.trace(max(0, last - LOOKBACK_STEPS) + 1, last)
    return [(world.step, event) for world, emitter, event in trace if emitter == member]


def _is_about(event: TraceEvent, target: Target) -> bool:
    if target.kind == "entry":
        return target.index in entries_of(event)
    if target.kind == "client":
        kinds = (clients.RequestReceived, clients.RequestAnswered, clients.RequestTimedOut)
        return isinstance(event, kinds) and event.request_id == target.index
    return event.source.startswith("learnetcd.etcd") and event.source not in HOUSEKEEPING

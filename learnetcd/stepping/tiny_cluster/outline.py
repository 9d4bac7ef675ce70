"""Chooses the items of a step's `TaskOutline`, from as many as 80 calls.

It lists the caption's call, each handover, each task's wait, and one call in any other file that
the task ran. These rules name no function, so they also hold for a student's copy.
"""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from trio.lowlevel import Task

from learnetcd.stepping.code_view import Call, CodeView, call_of, most_relevant
from learnetcd.stepping.code_view.task_outline import OutlineItem, TaskOutline
from learnetcd.stepping.tiny_cluster.activity import TaskEvent
from learnetcd.stepping.tiny_cluster.beats.step import Step
from learnetcd.stepping.tiny_cluster.captions.turns import describe_event
from learnetcd.stepping.tiny_cluster.code import StepCode, view_at
from learnetcd.stepping.tiny_cluster.machine import Machine
from learnetcd.stepping.tiny_cluster.tasks import (
    WORKER,
    is_held,
    task_name,
    waiting_frames,
    waits_for_worker,
)


def outline_of(step: Step, machine: Machine, code: StepCode) -> TaskOutline | None:
    """Outline the step that has just ended. A member that went down in it has only unwound."""
    if code.call is None or machine.member is None:
        return None
    synced = step.gate.task if step.gate and step.cause == "fsync" else None
    events = _chosen_events(machine, code, synced)
    turns = list(dict.fromkeys(map(_turn, events)))
    events.sort(key=lambda event: turns.index(_turn(event)))
    numbers = {task: n for n, (task, is_worker) in enumerate(turns, start=1) if not is_worker}
    own = [event for event in events if event.call is code.call]
    main = next(event for event in own if not event.line or _is_shown(event, code.view))
    items = []
    for event in events:
        name = WORKER if event.is_in_worker else task_name(machine, event.task)
        words = describe_event(machine, event, numbers, is_after_fsync=event.task is synced)
        folds = machine.world.sources.folds
        view = partial(view_at, event.call, machine.name, folds, event.line, words.note)
        if event is main and not event.line:
            view = partial(replace, code.view)
        task = f"{turns.index(_turn(event)) + 1} {name}"
        items.append(OutlineItem(task, words.label, words.sentence, view))
    return TaskOutline(tuple(items), events.index(main))


def _turn(event: TaskEvent) -> tuple[Task, bool]:
    """What identifies an event's line of the outline."""
    return event.task, event.is_in_worker


def _is_shown(event: TaskEvent, view: CodeView) -> bool:
    return any(line.is_decisive and line.number == event.line for line in view.lines)


def _chosen_events(machine: Machine, code: StepCode, synced: Task | None) -> list[TaskEvent]:
    """The events to list. `synced` is the task whose fsync has finished, if any."""
    chosen = []
    if synced and code.call in machine.worker_calls.get(synced, ()):
        # A worker is traced when it starts, but its work belongs to the step of its fsync.
        assert code.call is not None
        chosen.append(TaskEvent(synced, code.call, is_in_worker=True))
    by_task: dict[Task, list[TaskEvent]] = {}
    for event in machine.activity.events:
        if event.other or event.call.has_advanced or event.call is code.call:
            by_task.setdefault(event.task, []).append(event)
    for task, events in by_task.items():
        chosen += _events_of_task(machine, events, code, is_after_fsync=task is synced)
    return list(dict.fromkeys(chosen))


def _events_of_task(
    machine: Machine, events: list[TaskEvent], code: StepCode, *, is_after_fsync: bool
) -> list[TaskEvent]:
    task = events[0].task
    stack = _suspended_calls(machine, task)
    if waits_for_worker(task):
        events = [one for one in events if not one.is_in_worker or one.call is code.call]
    starts = {event.call: event for event in events if not event.other}
    resumptions = [
        TaskEvent(task, call, "resumes", call.resumed_at) for call in starts if call.resumed_at
    ]
    kept = [event for event in events if event.other] + stack[-1:]
    if is_after_fsync:
        kept += resumptions[:1]  # the outermost call shows what had to wait for the disk
    is_listed = any(event.call is code.call and _is_shown(event, code.view) for event in kept)
    if code.call in starts and not is_listed:
        kept.append(starts[code.call])
    for event in [*stack, *reversed(resumptions)]:
        if event.call in starts and event.call.path not in _paths(kept):
            is_passing_through = event.verb == "awaits" and not waits_for_worker(task)
            if not is_passing_through:
                kept.append(event)
    for path in _paths(events) - _paths(kept):
        if busiest := _busiest([call for call in starts if call.path == path]):
            kept.append(starts[busiest])
    return [event for event in [*resumptions, *events, *stack] if event in kept]


def _suspended_calls(machine: Machine, task: Task) -> list[TaskEvent]:
    """Where a task is at the end of the step, outermost first."""
    if task not in machine.tasks or is_held(machine, task):
        return []
    stack = [
        TaskEvent(task, call, "awaits", frame.f_lineno)
        for frame in waiting_frames(machine, task)
        if (call := call_of(frame))
    ]
    if stack:
        stack[-1] = replace(stack[-1], verb="waits")
    return stack


def _paths(events: list[TaskEvent]) -> set[str]:
    return {event.call.path for event in events}


def _busiest(calls: list[Call]) -> Call | None:
    """Neither a constructor nor a call of a single statement is worth an item."""
    return most_relevant(
        [call for call in calls if len(call.ran) > 1 and call.function != "__init__"]
    )

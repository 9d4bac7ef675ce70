"""Chooses the items of a step's `TaskOutline`, from as many as 80 calls.

It lists the caption's call, each handover, each call that sends messages, each task's wait, and one
call in any other file that the task ran. These rules name no function, so they also hold for a
student's copy.

A message appears at the call that sends it. There is no snapshot of the members in the middle of a
step, so they change all at once: at the caption's call, or at the first message if that is earlier.
"""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial

from trio.lowlevel import Task

from learnetcd.tiny_stepper.narration.captions.turns import describe_event
from learnetcd.tiny_stepper.narration.code_view.code import StepCode, view_at
from learnetcd.tiny_stepper.narration.code_view.v3 import calls_with_work
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.activity import TaskEvent
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.tiny_stepper.simulator.tasks import (
    CLIENT_HANDLER,
    WORKER,
    is_held,
    task_name,
    waiting_frames,
    waits_for_input,
    waits_for_worker,
)
from learnetcd.tiny_stepper.simulator.world import Packet
from learnetcd.view_model.code import Call, CodeView, call_of, most_relevant
from learnetcd.view_model.code.landmarks import Landmark
from learnetcd.view_model.code.task_outline import OutlineItem, TaskOutline, WaitingTask

SETUP = ("__init__", "check_tail", "open_directory")
"""Constructors, and the guards that `Wal.__init__` calls."""
SENDS_SNAPSHOT = Landmark(calls="InstallSnapshot")
PLUMBING = {
    "server.py",
    "cluster/urls.py",
    "cluster/transport.py",
    "cluster/membership.py",
    "v3/order.py",
}
"""A whole member runs these for every input. They get an item only if something happens there."""


def outline_of(
    step: Step, machine: Machine, code: StepCode, message_ids: Mapping[Packet, str]
) -> TaskOutline | None:
    """Outline the step that has just ended. A member that went down in it has only unwound."""
    if code.call is None or machine.member is None or (step.gate and step.gate.calls):
        return None
    synced = step.gate.task if step.gate and step.cause == "fsync" else None
    chosen = _chosen_events(step, machine, code, synced)
    turns = list(dict.fromkeys(map(_turn, chosen)))
    chosen.sort(key=lambda event: turns.index(_turn(event)))
    own = [event for event in chosen if event.call is code.call]
    main = next(event for event in own if not event.line or _is_shown(event, code.view))
    events = [
        event for event in chosen if event is main or _is_listed(event, chosen, step, machine)
    ]
    turns = list(dict.fromkeys(map(_turn, events)))
    tasks = [task for task, is_worker in turns if not is_worker]
    items = []
    for event in events:
        name = WORKER if event.is_in_worker else task_name(machine, event.task)
        words = describe_event(step, machine, event, tasks, is_after_fsync=event.task is synced)
        sources = machine.world.sources
        view = partial(view_at, event.call, machine.name, sources, event.line, words.note)
        if event is main and not event.line:
            view = partial(replace, code.view)
        task = f"{turns.index(_turn(event)) + 1} {name}"
        item = OutlineItem(task, words.label, words.sentence, view)
        if event is not events[-1]:
            past = chosen[: chosen.index(event) + 1]
            unsent = [
                packet
                for packet in step.sent
                if machine.activity.sent.get(packet.number) not in past
            ]
            has_changed = main in past or len(unsent) < len(step.sent)
            ids = frozenset(message_ids[packet] for packet in unsent)
            item = replace(item, has_changed=has_changed, unsent=ids)
        items.append(item)
    sends = [event for event in events if event.verb == "sends"]
    # Beside the whole step's picture, a marked fsync would suggest that messages leave during it.
    position = events.index(sends[0] if sends and step.cause == "fsync" else main)
    waiting = _waiting_handlers(machine, tasks)
    return TaskOutline(machine.name, tuple(items), position, range(len(items)), waiting)


def _is_listed(event: TaskEvent, events: list[TaskEvent], step: Step, machine: Machine) -> bool:
    """Routine messages get no item, and neither does the wait for an input that ends most steps."""
    if event.verb == "sends":
        return _sends_shown_message(event, step, machine)
    is_idle = event is events[-1] and event.verb == "waits" and waits_for_input(event.task)
    return not (is_idle and any(other.task is event.task for other in events[:-1]))


def _sends_shown_message(event: TaskEvent, step: Step, machine: Machine) -> bool:
    return any(machine.activity.sent.get(packet.number) == event for packet in step.shown)


def _waiting_handlers(machine: Machine, running: list[Task]) -> tuple[WaitingTask, ...]:
    """The client handlers that have not run. Those that wait in the same function share a line."""
    functions: Counter[str] = Counter()
    for task in machine.tasks:
        if task not in running and task_name(machine, task) == CLIENT_HANDLER:
            functions.update(frame.f_code.co_name for frame in waiting_frames(machine, task)[-1:])
    waiting = []
    for function, count in functions.items():
        if count == 1:
            waiting.append(WaitingTask(CLIENT_HANDLER, f"waits in {function}()"))
        else:
            waiting.append(
                WaitingTask(f"{CLIENT_HANDLER}s", f"{count} of them wait in {function}()")
            )
    return tuple(waiting)


def _turn(event: TaskEvent) -> tuple[Task, bool]:
    """What identifies an event's line of the outline."""
    return event.task, event.is_in_worker


def _is_shown(event: TaskEvent, view: CodeView) -> bool:
    return any(line.is_decisive and line.number == event.line for line in view.lines)


def _chosen_events(
    step: Step, machine: Machine, code: StepCode, synced: Task | None
) -> list[TaskEvent]:
    """The events that matter. `synced` is the task whose fsync has finished, if any."""
    chosen = []
    if synced and code.call in machine.worker_calls.get(synced, ()):
        # A worker is traced when it starts, but its work belongs to the step of its fsync.
        assert code.call is not None
        chosen.append(TaskEvent(synced, code.call, is_in_worker=True))
    by_task: dict[Task, list[TaskEvent]] = {}
    for event in machine.activity.events:
        if event.verb != "runs" or event.call.has_advanced or event.call is code.call:
            by_task.setdefault(event.task, []).append(event)
    for task, events in by_task.items():
        chosen += _events_of_task(step, machine, events, code, is_after_fsync=task is synced)
    return list(dict.fromkeys(chosen))


def _events_of_task(
    step: Step, machine: Machine, events: list[TaskEvent], code: StepCode, *, is_after_fsync: bool
) -> list[TaskEvent]:
    task = events[0].task
    stack = _suspended_calls(machine, task)
    wait = stack[-1:]
    if waits_for_worker(task):
        if task is machine.loop_task:
            wait = stack[:1]  # the outermost call shows what has to wait for the disk
        events = [event for event in events if not event.is_in_worker or event.call is code.call]
    starts = {event.call: event for event in events if event.verb == "runs"}
    resumptions = [
        TaskEvent(task, call, "resumes", call.resumed_at) for call in starts if call.resumed_at
    ]
    kept = [event for event in events if event.verb != "runs"] + wait
    if is_after_fsync and not any(_sends_shown_message(event, step, machine) for event in kept):
        kept += resumptions[:1]
    is_listed = any(event.call is code.call and _is_shown(event, code.view) for event in kept)
    if code.call in starts and not is_listed:
        kept.append(starts[code.call])
    kept += (starts[call] for call in calls_with_work(starts))
    for event in reversed(resumptions):
        if event.call.path not in _paths(kept):
            kept.append(event)
    covered = _paths(kept + stack if waits_for_worker(task) else kept)
    for path in _paths(events) - covered:
        if machine.world.sources.is_whole and file_name(path) in PLUMBING:
            continue
        if busiest := _busiest([call for call in starts if call.path == path]):
            kept.append(starts[busiest])
    kept += (starts[call] for call in _hidden_calls(step, starts))
    return [event for event in [*resumptions, *events, *stack] if event in kept]


def _hidden_calls(step: Step, calls: Iterable[Call]) -> list[Call]:
    """A commit would hide a snapshot, a tick its sending, and the next entry a withheld commit.

    With v3, the store's work would hide a commit, and an election the restart of the leases.
    """
    has_compacted = step.cause == "message" and step.new.log.snapshot != step.old.log.snapshot
    names = ["Member.take_snapshot", "Log.compact"] if has_compacted else []
    if step.holds_back_commit or (step.effect == "commit" and step.new.keyspace):
        names.append("Raft.advance_commit")
    if step.effect == "elected" and step.new.keyspace and step.new.keyspace.leases:
        names.append("Clocks.__init__")
    return [call for call in calls if call.qualified_name in names or SENDS_SNAPSHOT.line_in(call)]


def _suspended_calls(machine: Machine, task: Task) -> list[TaskEvent]:
    """Where a task is at the end of the step, outermost first."""
    if task not in machine.tasks or is_held(machine, task):
        return []
    return [
        TaskEvent(task, call, "waits", frame.f_lineno)
        for frame in waiting_frames(machine, task)
        if (call := call_of(frame))
    ]


def _paths(events: list[TaskEvent]) -> set[str]:
    return {event.call.path for event in events}


def _busiest(calls: list[Call]) -> Call | None:
    """Neither setting up nor a call of a single statement is worth an item."""
    return most_relevant(
        [call for call in calls if len(call.ran) > 1 and call.function not in SETUP]
    )

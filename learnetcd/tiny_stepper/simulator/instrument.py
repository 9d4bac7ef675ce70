"""The trio instrument that traces the members' tasks, and records their `Activity`."""

import sys
from inspect import currentframe
from traceback import walk_stack
from types import FrameType
from typing import Any

import trio
from trio.lowlevel import Task

from learnetcd.tiny_stepper.simulator.activity import TaskEvent, Verb
from learnetcd.tiny_stepper.simulator.loading.guard import Guard
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.tiny_stepper.simulator.machine import Machine, current_machine
from learnetcd.tiny_stepper.simulator.system.disk import current_disk
from learnetcd.view_model.code import Call, call_of
from learnetcd.view_model.code.tracer import TraceFunction


class Tracing(trio.abc.Instrument):
    """Traces the members' tasks, and nothing else. It must be created inside `record`."""

    def __init__(self, sources: Sources, guard: Guard, calls: list[Call]) -> None:
        self._paths = sources.texts
        self._guard = guard
        self._calls = calls
        self._recorder: Any = sys.gettrace()
        self._running: tuple[Machine, Task] | None = None
        """The task that is being recorded."""
        self._worker_calls: list[Call] = []
        guard.watch(is_member=False)

    def before_task_step(self, task: Task) -> None:
        """Begin to trace a member's task, or stop before another task."""
        tracer: TraceFunction | None = None
        if machine := task.context.get(current_machine):
            if task.context[current_disk] is machine.disk:
                machine.tasks[task] = None
            machine.log_handlers.attach()
            if machine.world.records_calls:
                self._running = machine, task
                tracer = self._record
        self._guard.watch(tracer, is_member=machine is not None)

    def after_task_step(self, task: Task) -> None:
        """Stop recording. Tracing goes on, because the next task is often a member's too."""
        if machine := task.context.get(current_machine):
            if self._guard.debugging.debugger:  # it must not stop in trio's scheduler
                self._guard.watch(is_member=False)
            self._running = None
            machine.log_handlers.detach()
            machine.has_run = True
            if self._worker_calls:
                machine.worker_calls[task] = self._worker_calls
                self._worker_calls = []

    def task_scheduled(self, task: Task) -> None:
        """Record a handover, if a line of the member's code has made another task runnable."""
        if self._running is None:
            return
        machine, running = self._running
        if task is running or task.context.get(current_machine) is not machine:
            return
        verb: Verb = "wakes" if task in machine.tasks else "starts"
        for frame, line in walk_stack(currentframe()):
            if call := call_of(frame):
                machine.activity.add(TaskEvent(running, call, verb, line, task))
                return
            if "cancel" in frame.f_code.co_name:
                return
            if frame.f_code.co_name == "receive_nowait":
                verb = "unblocks"  # a sender, so the data goes the other way

    def task_exited(self, task: Task) -> None:
        """Forget a task."""
        if machine := task.context.get(current_machine):
            machine.tasks.pop(task, None)

    def _record(self, frame: FrameType, event: str, argument: object) -> object:
        """Most calls are inside trio and h11. Of those, only the result of the outermost counts."""
        if frame.f_code.co_filename not in self._paths:
            if not frame.f_back or frame.f_back.f_code.co_filename not in self._paths:
                return None
            frame.f_trace_lines = False
        if self._running is None:
            return None
        machine, task = self._running
        if frame.f_trace and call_of(frame) not in machine.activity.calls:
            # A coroutine gets a new call in each step, or an earlier step would show its future.
            frame.f_trace = None
        tracer = self._recorder(frame, event, argument)
        if self._calls:
            call = self._calls.pop()
            machine.activity.add(TaskEvent(task, call, is_in_worker=machine.disk.is_in_worker))
            if machine.disk.is_in_worker:
                self._worker_calls.append(call)
        return tracer

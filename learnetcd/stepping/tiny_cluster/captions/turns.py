"""The words for an item of the outline. They quote no code, because its method may be folded."""

from __future__ import annotations

from collections.abc import Mapping
from inspect import getattr_static
from typing import NamedTuple

from trio.lowlevel import Task

from learnetcd.stepping.tiny_cluster.activity import TaskEvent
from learnetcd.stepping.tiny_cluster.machine import Machine
from learnetcd.stepping.tiny_cluster.sources import file_name
from learnetcd.stepping.tiny_cluster.tasks import LOOP, describe_awaited, task_name

HANDOVERS = {
    "wakes": "The {task} wakes the {other}, which runs once the {task} waits.",
    "starts": "The {task} starts the {other}, which runs once the {task} waits.",
    "unblocks": "The {task} takes an input, so the {other}'s send can finish.",
}


class ItemWords(NamedTuple):
    """An item in the outline, as a sentence, and beside its line of code."""

    label: str
    sentence: str
    note: str = ""


def describe_event(
    machine: Machine, event: TaskEvent, numbers: Mapping[Task, int], *, is_after_fsync: bool
) -> ItemWords:
    """Describe an event. `numbers` has the tasks that have a line in the outline."""
    task = _short_name(machine, event.task)
    function = f"{event.call.function}()"
    if event.other:
        other = _short_name(machine, event.other)
        reference = f"#{numbers[event.other]}" if event.other in numbers else f"the {other}"
        sentence = HANDOVERS[event.verb].format(task=task, other=other)
        label = f"{function} {event.verb} {reference}"
        return ItemWords(label, sentence, f"{event.verb} the {other}")
    if event.is_in_worker:
        sentence = f"A worker thread runs {function}, while the {task} waits."
        if is_after_fsync and event.task in numbers:
            sentence = "The fsync ends first. The rest of this step happens only after it."
        return ItemWords(function, sentence)
    match event.verb:
        case "resumes":
            sentence = f"The {task}'s wait is over, so it continues from this line."
            if is_after_fsync:
                sentence = f"The fsync has returned, and only now does the {task} continue."
            return ItemWords(f"resumes in {function}", sentence, "resumes here")
        case "awaits":
            sentence = f"The {task} cannot pass this await until a worker thread has finished."
            if task == "loop" and _has_unsent_messages(machine):
                sentence = "Raft has only queued its messages. They wait until this await returns."
            return ItemWords(f"awaits in {function}", sentence, "waits here")
        case "waits":
            sentence = f"The {task} waits here, and other tasks can run."
            if awaited := describe_awaited(machine, event.task):
                sentence = f"The {task} waits for {awaited}. Others can run."
            return ItemWords(f"waits in {function}", sentence, "waits here")
        case _:
            file = file_name(event.call.path)
            return ItemWords(function, f"The {task} runs {function} in {file}.")


def _has_unsent_messages(machine: Machine) -> bool:
    """This must not run a student's code, such as a property."""
    raft = getattr_static(machine.member, "raft", None)
    outbox = getattr_static(raft, "outbox", None)
    return isinstance(outbox, list) and bool(outbox)


def _short_name(machine: Machine, task: Task) -> str:
    name = task_name(machine, task)
    return "loop" if name == LOOP else name

"""The words for an item of the outline. They quote no code, because its method may be folded."""

from __future__ import annotations

from collections.abc import Mapping
from typing import NamedTuple

from trio.lowlevel import Task

from learnetcd.stepping.tiny_cluster.activity import TaskEvent
from learnetcd.stepping.tiny_cluster.machine import Machine
from learnetcd.stepping.tiny_cluster.sources import file_name
from learnetcd.stepping.tiny_cluster.tasks import LOOP, task_name, waits_for_worker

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
        reference = numbers.get(event.other, f"the {other}")
        sentence = HANDOVERS[event.verb].format(task=task, other=other)
        label = f"{function} {event.verb} {reference}"
        return ItemWords(label, sentence, f"{event.verb} the {other}")
    if event.is_in_worker:
        return ItemWords(function, f"A worker thread runs {function}, while the {task} waits.")
    match event.verb:
        case "resumes":
            sentence = f"The {task}'s wait is over, so it continues from this line."
            if is_after_fsync:
                sentence = f"The fsync has returned, and only now does the {task} continue."
            return ItemWords(f"resumes in {function}", sentence, "resumes here")
        case "awaits":
            sentence = f"The {task} cannot pass this await until a worker thread has finished."
            return ItemWords(function, sentence, "waits here")
        case "waits":
            subject = " for a worker thread" if waits_for_worker(event.task) else ""
            sentence = f"The {task} waits here{subject}, and other tasks can run."
            return ItemWords(f"waits in {function}", sentence, "waits here")
        case _:
            file = file_name(event.call.path)
            return ItemWords(function, f"The {task} runs {function} in {file}.")


def _short_name(machine: Machine, task: Task) -> str:
    name = task_name(machine, task)
    return "loop" if name == LOOP else name

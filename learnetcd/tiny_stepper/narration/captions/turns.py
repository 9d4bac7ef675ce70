"""The words for an item of the outline. They quote no code, because its method may be folded."""

from collections.abc import Sequence
from inspect import getattr_static
from typing import NamedTuple

from trio.lowlevel import Task

from learnetcd.tiny_stepper.narration.captions.words import listed
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.activity import TaskEvent
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.tiny_stepper.simulator.tasks import (
    CLIENT_HANDLER,
    LOOP,
    describe_awaited,
    task_name,
)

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
    step: Step, machine: Machine, event: TaskEvent, tasks: Sequence[Task], *, is_after_fsync: bool
) -> ItemWords:
    """Describe an event. `tasks` are those that have a line in the outline."""
    task = _short_name(machine, event.task)
    function = f"{event.call.function}()"
    if event.other:
        other = _short_name(machine, event.other)
        sentence = HANDOVERS[event.verb].format(task=task, other=other)
        note = f"{event.verb} the {other}"
        return ItemWords(f"{function} {note}", sentence, note)
    if event.is_in_worker:
        sentence = f"A worker thread runs {function}, while the {task} waits."
        if is_after_fsync and event.task in tasks:
            sentence = "The fsync ends first. The rest of this step happens only after it."
        return ItemWords(function, sentence)
    match event.verb:
        case "resumes":
            sentence = f"The {task}'s wait is over, so it continues from this line."
            if is_after_fsync:
                sentence = f"The fsync has returned, and only now does the {task} continue."
            return ItemWords(f"resumes in {function}", sentence, "resumes here")
        case "sends":
            sentence = f"The {task} hands its messages to the network."
            if is_after_fsync:
                sentence = f"The fsync has returned, and only now does the {task} send anything."
            return ItemWords(function, sentence, f"sends to {_receivers(step, machine, event)}")
        case "waits":
            sentence = _describe_wait(machine, event.task)
            if task == CLIENT_HANDLER and function == "send()":
                sentence = "The client handler sends its response, and waits for its socket."
            return ItemWords(f"waits in {function}", sentence, "waits here")
        case _:
            file = file_name(event.call.path)
            return ItemWords(function, f"The {task} runs {function} in {file}.")


def _receivers(step: Step, machine: Machine, event: TaskEvent) -> str:
    packets = (packet for packet in step.sent if machine.activity.sent.get(packet.number) == event)
    return listed(sorted({packet.message.receiver for packet in packets}))


def _describe_wait(machine: Machine, task: Task) -> str:
    name = _short_name(machine, task)
    awaited = describe_awaited(machine, task)
    if any(gate.task is task for gate in machine.world.gates(machine.name, "fsync")):
        if task is machine.loop_task and _has_unsent_messages(machine):
            return "The loop waits for an fsync. Until it returns, Raft's messages stay queued."
        awaited = "an fsync in a worker thread"
    if awaited:
        return f"The {name} waits for {awaited}. Others can run."
    return f"The {name} waits here, and other tasks can run."


def _has_unsent_messages(machine: Machine) -> bool:
    """This must not run a student's code, such as a property."""
    raft = getattr_static(machine.member, "raft", None)
    outbox = getattr_static(raft, "outbox", None)
    return isinstance(outbox, list) and bool(outbox)


def _short_name(machine: Machine, task: Task) -> str:
    name = task_name(machine, task)
    return "loop" if name == LOOP else name

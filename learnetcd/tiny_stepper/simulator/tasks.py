"""A member's tasks: what each is called, and where it waits."""

from types import FrameType

from trio.lowlevel import Task

from learnetcd.tiny_stepper.simulator.inbox import GatedInputs
from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.tiny_stepper.simulator.system.threads import run_sync

LOOP = "member's loop"
WORKER = "worker thread"
MAIN = "main task"
CLIENT_HANDLER = "client handler"

NAMES_BY_FUNCTION = {
    ".Machine._run": MAIN,
    ".Machine.send_tick": "timer",
    ".client.serve_request": CLIENT_HANDLER,
    ".Connection.serve": CLIENT_HANDLER,
    ".v3_client.serve_call": CLIENT_HANDLER,
    ".v3_client.serve_watch": "watch stream",
    ".client.serve_message": "peer handler",
    ".Member.run_timer": "timer",
}

AWAITED_BY_FUNCTION = {
    "run_sync": "a worker thread",
    "MemorySendStream.send_all": "its socket",
    "MemoryReceiveStream.receive_some": "its socket",
    "MemoryReceiveChannel.receive": "an item from a channel (a queue)",
    "MemorySendChannel.send": "room in a channel (a queue)",
    "Event.wait": "an event that another task sets",
    "sleep": "time to pass",
    "NurseryManager.__aexit__": "the tasks that it has started",
}


def task_name(machine: Machine, task: Task) -> str:
    """A task's role. One that a student's copy has added is named after its function."""
    if task is machine.loop_task:
        return LOOP
    for function, name in NAMES_BY_FUNCTION.items():
        if task.name.endswith(function):
            return name
    return f"{task.name.rpartition('.')[2]} task"


def waiting_frames(machine: Machine, task: Task) -> list[FrameType]:
    """The frames of the member's own code in which a task is suspended, outermost first."""
    texts = machine.world.sources.texts
    return [frame for frame, _ in task.iter_await_frames() if frame.f_code.co_filename in texts]


def describe_awaited(machine: Machine, task: Task) -> str:
    """What a task waits for, or "" if that is none of the usual things."""
    for frame, _ in task.iter_await_frames():
        is_own = frame.f_code.co_filename in machine.world.sources.texts
        if not is_own and frame.f_code.co_qualname in AWAITED_BY_FUNCTION:
            return AWAITED_BY_FUNCTION[frame.f_code.co_qualname]
    return ""


def waits_for_worker(task: Task) -> bool:
    """Whether a task is inside `trio.to_thread.run_sync`."""
    return any(frame.f_code is run_sync.__code__ for frame, _ in task.iter_await_frames())


def waits_for_input(task: Task) -> bool:
    """Whether a task waits at its member's inbox."""
    receive = GatedInputs.receive.__code__
    return any(frame.f_code is receive for frame, _ in task.iter_await_frames())


def is_held(machine: Machine, task: Task) -> bool:
    """Whether the loop has its next input, and only the simulator keeps it from running."""
    gates = machine.world.gates(machine.name, "proposal", "message")
    return task is machine.loop_task and bool(gates)

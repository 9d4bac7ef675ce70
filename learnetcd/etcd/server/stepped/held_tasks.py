"""The tasks of a held member as plain values: what each task does, and what it waits for.

    drive               an event    member_driver.py:364    await self._stopped.wait()
      _run_timers       an event    held_cluster.py:99      await self._moved.wait()
      keep_syncing      an event    group_commit.py:61      await self._sync_requested.wait()
    _accept             a socket    server.py:76            await trio.lowlevel.wait_readable(...

trio keeps all tasks in a tree of nurseries, and each task has a stack of frames. The innermost
frame in our code shows where the task is waiting, and the trio frame below it shows what for. The
member therefore needs no instrumentation, and runs as fast as when it is not observed.

Source: trio.lowlevel.Task (`child_nurseries`, `iter_await_frames`).
"""

import linecache
from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import groupby
from pathlib import Path
from types import FrameType

import trio

PACKAGE_ROOT = str(Path(__file__).parents[3])

WAITS = {
    "sleep": "a timer",
    "sleep_until": "a timer",
    "sleep_forever": "cancellation",
    "wait_readable": "a socket to become readable",
    "wait_writable": "a socket to become writable",
    "Event.wait": "an event",
    "ReceiveChannel.__anext__": "an item on its channel",
    "MemoryReceiveChannel.receive": "an item on its channel",
    "SocketStream.receive_some": "a socket to become readable",
    "NurseryManager.__aexit__": "its child tasks",
    "to_thread_run_sync": "disk I/O in a worker thread",
    "run_in_thread": "disk I/O in a worker thread",
}
"""What a task waits for in these functions. All but the last are trio's."""


@dataclass(frozen=True, slots=True)
class RunningTask:
    """One task."""

    name: str
    depth: int
    """How many tasks of the member are above it."""
    waits_for: str
    where: str
    """`group_commit.py:61`."""
    line: str
    """The source line at which it waits."""
    count: int = 1
    """How many identical tasks this row represents."""


def list_task_tree(task: trio.lowlevel.Task) -> list[RunningTask]:
    """A task and all that it has started, in tree order. Equal neighbors share one row."""
    runs = groupby(_walk(task, 0), lambda row: (row.name, row.depth, row.where))
    groups = [list(rows) for _, rows in runs]
    return [replace(rows[-1], count=len(rows)) for rows in groups]


def _walk(task: trio.lowlevel.Task, depth: int) -> Iterator[RunningTask]:
    yield _describe(task, depth)
    for nursery in task.child_nurseries:
        for child in sorted(nursery.child_tasks, key=_sort_key):
            yield from _walk(child, depth + 1)


def _describe(task: trio.lowlevel.Task, depth: int) -> RunningTask:
    """Describe a task by its innermost frame in our code, and the function that it awaits there."""
    our_frame = None
    awaited_function = ""
    for frame, line_number in task.iter_await_frames():
        function = frame.f_code.co_qualname
        if frame.f_code.co_filename.startswith(PACKAGE_ROOT) and function not in WAITS:
            our_frame = (frame, line_number)
            awaited_function = ""
        elif not awaited_function:
            awaited_function = function
    name = _short_name(task)
    waits_for = WAITS.get(awaited_function, awaited_function) or "its turn"
    where, line = _source_location(*our_frame) if our_frame else ("", "")
    return RunningTask(name, depth, waits_for, where, line)


def _short_name(task: trio.lowlevel.Task) -> str:
    """Shorten a task's name to `Class.method`, `module.function` or a nested function's name."""
    last_two_parts = task.name.split(".")[-2:]
    return ".".join(last_two_parts).removeprefix("<locals>.")


def _sort_key(task: trio.lowlevel.Task) -> tuple[str, bool]:
    return task.name, bool(task.child_nurseries)


def _source_location(frame: FrameType, line_number: int) -> tuple[str, str]:
    """Return a location such as `group_commit.py:61`, and the source line there."""
    path = frame.f_code.co_filename
    return f"{Path(path).name}:{line_number}", linecache.getline(path, line_number).strip()

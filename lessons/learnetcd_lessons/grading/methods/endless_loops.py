"""Find an endless loop in a simulation: the code computes, but trio's clock never advances."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from threading import current_thread, main_thread
from traceback import walk_stack
from types import FrameType

import trio

from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.util.blame import EndlessLoop, outermost_loop, own_locations
from learnetcd.util.debuggers import is_in_debugger
from learnetcd.util.platforms import cpu_alarms

ALARM_S = 0.05
MAX_ALARMS = 20
"""How many alarms may find a run at the same instant."""


@contextmanager
def reporting_endless_loops(path: Path) -> Iterator[None]:
    """Interrupt an endless loop in this file, and raise a `UserError` that quotes it."""
    alarms = Counter[object]()

    def on_alarm(_: int, frame: FrameType | None) -> None:
        try:
            instant = trio.lowlevel.current_trio_token(), trio.current_time()
        except RuntimeError:  # between two runs
            return
        if frame is None or is_in_debugger(frame):
            return
        alarms[instant] += 1
        is_in_file = any(each.f_code.co_filename == str(path) for each, _ in walk_stack(frame))
        if alarms[instant] > MAX_ALARMS and is_in_file:
            alarms.clear()
            raise EndlessLoop

    try:
        with cpu_alarms(on_alarm, ALARM_S) if current_thread() is main_thread() else nullcontext():
            yield
    except* EndlessLoop as group:
        error = unwrap_exception_group(group)
        raise UserError(_describe(error, path)) from None


def _describe(error: BaseException, path: Path) -> str:
    source = path.read_text(encoding="utf-8")
    locations = own_locations(error, [str(path)])
    # An endless `while` in the task often calls a method of ours that has a `for`.
    tasks = [location for location in locations if location.is_coroutine]
    loops = [outermost_loop(each, {str(path): source}) for each in (locations, tasks)]
    lines = source.split("\n")
    whiles = [loop for loop in loops if loop and lines[loop.line - 1].lstrip().startswith("while")]
    loop = whiles[0] if whiles else loops[0] or locations[-1]
    text = lines[loop.line - 1].strip()
    return f"{path.name}, line {loop.line}, in {loop.function}: this loop never ends.\n    {text}"

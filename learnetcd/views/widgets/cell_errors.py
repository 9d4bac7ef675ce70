"""Show a cluster's expected failure in a notebook as its message and the stage.

A request that fails for lack of a quorum is a result of the experiment, and a traceback through
our code would not explain it. The cell still fails. All other errors keep their tracebacks.
"""

from __future__ import annotations

import linecache
import re
from textwrap import fill
from traceback import walk_tb
from types import FrameType, TracebackType
from typing import Any, NamedTuple

from learnetcd.errors import RequestError, TimeLimitError
from learnetcd.stepping.cluster import leaders, notebook
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.views.widgets.display import display_cluster

WIDTH = 90
"""Jupyter would break a longer line in the middle of a word."""


class Failure(NamedTuple):
    """What to show in place of a traceback."""

    message: str
    runner: Runner


def install() -> None:
    """Handle these errors in the running notebook, unless its one custom handler is taken."""
    shell = notebook.running_shell()
    if not shell.custom_exceptions:
        shell.set_custom_exc((RequestError, TimeLimitError, AttributeError), _show_error)


def _show_error(
    shell: Any,  # noqa: ANN401  # IPython is optional
    error_class: type[Exception],
    error: Exception,
    traceback: TracebackType,
    tb_offset: int | None = None,
) -> None:
    frames = list(walk_tb(traceback))
    if isinstance(error, AttributeError):
        failure = _missing_leader(error, *frames[-1])
    else:
        failure = _failed_call(error, frames)
    if failure:
        lines = [fill(failure.message, WIDTH), _last_line_in_cells(frames)]
        error._render_traceback_ = lambda: lines  # type: ignore[attr-defined]  # IPython's protocol
    shell.showtraceback((error_class, error, traceback), tb_offset=tb_offset)
    if failure:
        display_cluster(failure.runner, None)


def _failed_call(error: Exception, frames: list[tuple[FrameType, int]]) -> Failure | None:
    """Find the cluster whose method, or whose member's or request's, has raised the error."""
    for frame, _ in reversed(frames):
        if runner := _runner_of(frame.f_locals.get("self")):
            return Failure(f"{type(error).__name__}: {error}", runner)
    return None


def _missing_leader(error: AttributeError, frame: FrameType, number: int) -> Failure | None:
    """Explain a line such as `cluster.leader.crash()` that ran while there was no leader."""
    match = re.search(rf"(\w+)\.leader\.{error.name}\b", _source_line(frame, number))
    if match is None or error.obj is not None:
        return None
    name = match[1]
    runner = _runner_of(frame.f_locals.get(name, frame.f_globals.get(name)))
    if runner is None:
        return None
    reason = leaders.describe_leadership(runner.world)
    return Failure(f"{name}.leader is None. {reason} To wait, call wait_for_leader().", runner)


def _runner_of(owner: object) -> Runner | None:
    runner = getattr(owner, "_runner", None)
    return runner if isinstance(runner, Runner) else None


def _last_line_in_cells(frames: list[tuple[FrameType, int]]) -> str:
    for frame, number in reversed(frames):
        if frame.f_globals.get("__name__") == "__main__":
            return f"Line {number}: {_source_line(frame, number)}"
    return ""


def _source_line(frame: FrameType, number: int) -> str:
    return linecache.getline(frame.f_code.co_filename, number).strip()

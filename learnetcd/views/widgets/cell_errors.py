"""Show a cluster's expected failure in a notebook as its message and the stage.

A request that fails for lack of a quorum is a result of the experiment, and a traceback through
our code would not explain it. The cell still fails. A wrong guess at the API shows only
what to write. All other errors keep their tracebacks.
"""

import linecache
import re
import sys
from textwrap import fill
from traceback import walk_tb
from types import FrameType, TracebackType
from typing import Any, NamedTuple

from learnetcd.errors import RequestError, TimeLimitError, UserError
from learnetcd.hooks import notebook
from learnetcd.hooks.guesses.errors import is_cluster, is_member
from learnetcd.hooks.guesses.python_errors import (
    hint_for,
    missing_units,
    with_member_names,
    with_own_names,
)
from learnetcd.stepping.cluster import leaders
from learnetcd.stepping.cluster.runner import Runner
from learnetcd.views.widgets.display import display_cluster

WIDTH = 90
"""Jupyter would break a longer line in the middle of a word."""


class Failure(NamedTuple):
    """What to show in place of a traceback."""

    message: str
    runner: Runner | None = None
    """The cluster to display."""


def install() -> None:
    """Handle these errors in the running notebook, unless its one custom handler is taken."""
    shell = notebook.running_shell()
    if not shell.custom_exceptions:
        mistakes = (UserError, AttributeError, NameError, TypeError, SyntaxError)
        shell.set_custom_exc((RequestError, TimeLimitError, *mistakes), _show_error)
    shell.events.register("post_run_cell", _note_missing_units)


def _note_missing_units(result: Any) -> None:  # noqa: ANN401  # IPython is optional
    if result is not None:  # as after a cell that was canceled
        for note in missing_units(result.info.raw_cell, notebook.running_shell().user_ns):
            print(note, file=sys.stderr)


def _show_error(
    shell: Any,  # noqa: ANN401  # IPython is optional
    error_class: type[Exception],
    error: Exception,
    traceback: TracebackType,
    tb_offset: int | None = None,
) -> None:
    frames = list(walk_tb(traceback))
    if isinstance(error, RequestError | TimeLimitError):
        failure = _failed_call(error, frames)
    else:
        failure = _mistake(error, frames, shell.user_ns)
    if failure:
        text = f"{_last_line_in_cells(frames)}\n{failure.message}"
        lines = [_wrap(line) for line in text.strip().splitlines()]
        if isinstance(error, SyntaxError):  # IPython would ignore its `_render_traceback_`
            error = UserError(failure.message)
        error._render_traceback_ = lambda: lines  # type: ignore[attr-defined]  # IPython's protocol
    # Without this flag, IPython takes a SyntaxError for one in the cell, and omits the calls.
    has_run = bool(_last_line_in_cells(frames))
    shell.showtraceback(
        (type(error), error, traceback), tb_offset=tb_offset, running_compiled_code=has_run
    )
    if failure and failure.runner and not failure.runner.is_hidden:
        display_cluster(failure.runner, None)


def _wrap(line: str) -> str:
    """Wrap a sentence, but not an indented line of code."""
    return line if line.startswith(" ") else fill(line, WIDTH, break_on_hyphens=False)


def _failed_call(error: Exception, frames: list[tuple[FrameType, int]]) -> Failure | None:
    """Find the cluster whose method, or whose member's or request's, has raised the error."""
    message = f"{type(error).__name__}: {error}"
    for frame, _ in reversed(frames):
        owner = frame.f_locals.get("self")
        if runner := _runner_of(owner):
            return Failure(message + _how_to_continue(_last_line_in_cells(frames)), runner)
        if is_cluster(owner):
            return Failure(message)
    return None


def _how_to_continue(line: str) -> str:
    """The form of a failed request that lets the rest of its cell run."""
    request = re.search(r"""\w[\w.\[\]"']*\.(?:put|get|delete)\([^()]+(?=\))""", line)
    if request is None or "wait=" in request[0]:
        return ""
    return f"\nTo see the outcome and continue, write:\n    print({request[0]}, wait=False).wait())"


def _mistake(
    error: Exception, frames: list[tuple[FrameType, int]], variables: dict[str, object]
) -> Failure | None:
    _, _, line = _last_line_in_cells(frames).partition(": ")
    problem = with_own_names(str(error), line, variables)
    if isinstance(error, AttributeError):
        if error.name == "":  # as in all of ours
            return Failure(problem)
        if failure := _missing_leader(error, *frames[-1]):
            return failure
    if isinstance(error, UserError):
        owners = [frame.f_locals.get("self", frame.f_locals.get("owner")) for frame, _ in frames]
        is_from_cluster = any(is_cluster(owner) or is_member(owner) for owner in owners)
        return Failure(with_member_names(problem, line)) if is_from_cluster else None
    frame, number = frames[-1]
    hint = hint_for(error, _source_line(frame, number), {**variables, **frame.f_locals})
    return Failure(hint) if hint else None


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

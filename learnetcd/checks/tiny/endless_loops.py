"""Find an endless loop: the code computes, but trio's clock or the outermost call never moves."""

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from traceback import walk_stack, walk_tb

import trio

from learnetcd.errors import UserError, unwrap_exception_group
from learnetcd.util.blame import EndlessLoop, Location, outermost_loop, own_locations
from learnetcd.util.loop_guard import LoopGuard

ITERATIONS = 1000
GRACE_S = 1
"""How long a run may then compute at one instant."""


class EndlessLoopError(UserError):
    """It quotes the loop."""


@contextmanager
def reporting_endless_loops(path: Path) -> Iterator[None]:
    """Interrupt an endless loop in a file or a folder, and raise `EndlessLoopError`."""
    path = path.resolve()

    def instant() -> object:
        try:
            return trio.lowlevel.current_trio_token(), trio.current_time()
        except RuntimeError:  # this code runs without trio
            frames = (frame for frame, _ in walk_stack(sys._getframe()))
            return [frame for frame in frames if _is_in(frame.f_code.co_filename, path)][-1:]

    guard = LoopGuard([path], ITERATIONS, GRACE_S)
    guard.progress = instant
    try:
        with guard:
            yield
    except* EndlessLoop as group:
        error = unwrap_exception_group(group)
        raise EndlessLoopError(_describe(error, path)) from None


def _is_in(file: str, path: Path) -> bool:
    return Path(file).is_relative_to(path)


def _describe(error: BaseException, path: Path) -> str:
    files = {frame.f_code.co_filename for frame, _ in walk_tb(error.__traceback__)}
    texts = {file: Path(file).read_text("utf-8") for file in files if _is_in(file, path)}
    locations = own_locations(error, texts)

    def text_of(location: Location) -> str:
        return texts[location.path].split("\n")[location.line - 1].strip()

    # An endless `while` in the task often calls a method of ours that has a `for`.
    tasks = [location for location in locations if location.is_coroutine]
    loops = [outermost_loop(each, texts) for each in (locations, tasks)]
    whiles = [loop for loop in loops if loop and text_of(loop).startswith("while")]
    loop = whiles[0] if whiles else loops[0] or locations[-1]
    name = Path(loop.path).relative_to(path if path.is_dir() else path.parent).as_posix()
    place = f"{name}, line {loop.line}, in {loop.function}"
    return f"{place}: this loop never ends.\n    {text_of(loop)}"

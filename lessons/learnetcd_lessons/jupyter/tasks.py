"""Run a notebook's trio tasks, and report a mistake in them once.

Ten copies of a faulty client raise ten errors, and each nursery wraps them in another exception
group. A beginner would have to find their own line among 80 others.
"""

import linecache
from collections.abc import Awaitable, Callable
from inspect import CORO_CREATED, getcoroutinestate, iscoroutine
from traceback import walk_tb

import trio

from learnetcd.errors import unwrap_exception_group


def run_tasks[Result](
    main: Callable[..., Awaitable[Result]], *args: object, clock: trio.abc.Clock | None = None
) -> Result:
    """Like `trio.run`, but raise only the first error, and point out a missing `await`."""
    try:
        return trio.run(main, *args, clock=clock)
    except BaseExceptionGroup as group:
        error = unwrap_exception_group(group)
        if isinstance(error, TypeError | AttributeError) and "coroutine" in str(error):
            _suggest_await(error, _close_unawaited_calls(group))
    raise error  # outside the handler, or Python would also print the group


def _close_unawaited_calls(error: BaseException) -> list[str]:
    """Return their functions' names. If they stayed open, Python would warn in some later cell."""
    if isinstance(error, BaseExceptionGroup):
        return [name for each in error.exceptions for name in _close_unawaited_calls(each)]
    values = [error.obj] if isinstance(error, AttributeError) else []
    for frame, _ in walk_tb(error.__traceback__):
        values += frame.f_locals.values()
    names = []
    for value in values:
        if iscoroutine(value) and getcoroutinestate(value) == CORO_CREATED:
            names.append(value.__name__)
            value.close()
    return names


def _suggest_await(error: Exception, unawaited: list[str]) -> None:
    function = f"`{unawaited[0]}`" if unawaited else "an async function"
    advice = f"Is `await` missing before a call of {function}?"
    error.add_note(advice)
    lines = [f"{type(error).__name__}: {error}"]
    for frame, number in walk_tb(error.__traceback__):
        if frame.f_globals.get("__name__") == "__main__":  # a cell
            source = linecache.getline(frame.f_code.co_filename, number).strip()
            lines.append(f"In {frame.f_code.co_name}, line {number}: {source}")
    lines.append(advice)
    error._render_traceback_ = lambda: lines  # type: ignore[attr-defined]  # IPython's protocol

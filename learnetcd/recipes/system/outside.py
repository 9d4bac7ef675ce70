"""The outside as a program sees it: each call is a moment for a fault, and then an event.

The outside is another machine, so a call that has begun goes on if its caller is paused or killed.
"""

from collections.abc import Callable, Coroutine
from dataclasses import replace
from functools import partial
from inspect import iscoroutinefunction
from typing import TYPE_CHECKING, Any

import trio

from learnetcd.errors import UserError
from learnetcd.recipes.system.history import Event, about_to
from learnetcd.recipes.system.process import Process, is_in_outside
from learnetcd.util.blame import error_text

if TYPE_CHECKING:
    from learnetcd.recipes.system.runner import Runner

MAX_VALUE_LENGTH = 50

type Method = Callable[..., Coroutine[Any, Any, object]]


class OutsideProxy:
    """Has only the outside's async methods."""

    def __init__(self, runner: Runner, process: Process) -> None:
        self.__outside = runner.outside
        self.__call = partial(_call, runner, process)

    def __getattr__(self, name: str) -> object:
        method = getattr(self.__outside, name)
        if not iscoroutinefunction(method):
            raise UserError(
                f"a program reaches {type(self.__outside).__name__} only by awaiting one of its "
                f"`async def` methods, so that a fault can come first. `{name}` is not one."
            )
        return partial(self.__call, method)


async def _call(
    runner: Runner, process: Process, method: Method, /, *args: object, **named: object
) -> object:
    name = process.name
    arguments = [*map(repr, args), *(f"{key}={value!r}" for key, value in named.items())]
    call = f"{runner.system.outside}.{method.__name__}({_cut(', '.join(arguments))})"
    brief = [str(value) for value in (*args, *named.values()) if value != name]
    await trio.lowlevel.checkpoint_if_cancelled()
    runner.emit(about_to("call", name, f"call {call}"))
    await process.proceed()

    event = Event("result", name, f"{name} calls {call}", " ".join([method.__name__, *brief]))
    coroutine: Any = method(*args, **named)
    frames = [process.frame(runner.system.texts), coroutine.cr_frame]

    async def report_waiting() -> None:
        """Two calls that overlap may break the guarantee only while they last."""
        nonlocal event
        if coroutine.cr_frame:
            text = f"{event.text}, which takes a while"
            runner.report_call(replace(event, text=text, outcome="begun"), frames)
            event = replace(event, text=f"{name} has called {call}")

    try:
        with is_in_outside.set(True):
            runner.nursery.start_soon(report_waiting)
            result = await coroutine
    except Exception as error:
        text = f"{event.text}, which raises {error_text(error)}"
        failure = replace(event, text=text, outcome="rejected", has_failed=True)
        runner.report_call(failure, frames, error)
        raise
    else:
        event = replace(event, outcome="done")
        if result is not None:
            text = f"{event.text}, which returns {_cut(repr(result))}"
            event = replace(event, text=text, outcome=str(result))
        runner.report_call(event, frames)
        return result
    finally:
        await process.proceed()


def _cut(text: str) -> str:
    return text if len(text) <= MAX_VALUE_LENGTH else f"{text[: MAX_VALUE_LENGTH - 1]}…"

"""The clocks that a student's file imports, which a test can advance. Other code is unaffected."""

import builtins
import datetime
import time
from collections.abc import Callable
from functools import partial
from types import ModuleType
from typing import Any


class Clock:
    """Provides copies of `time` and `datetime` that run ahead of the real ones."""

    def __init__(self) -> None:
        self.offset_s = 0
        self.was_read_ahead = False
        """Whether the student's code has read a clock since a test advanced it."""
        self._modules = {"time": self._time_module(), "datetime": self._datetime_module()}

    def install(self, module: ModuleType) -> None:
        """Give a module these clocks, the next time that it runs from the top."""
        vars(module)["__builtins__"] = vars(builtins) | {"__import__": self._import}

    def _import(self, name: str, *arguments: Any, **options: Any) -> ModuleType:  # noqa: ANN401
        return self._modules.get(name) or __import__(name, *arguments, **options)

    def _read(
        self,
        real: Callable[..., Any],
        second: int | datetime.timedelta,
        *arguments: object,
        **options: object,
    ) -> object:
        """Read a real clock, and add the offset. `second` is one second in that clock's unit."""
        self.was_read_ahead = self.offset_s > 0
        return real(*arguments, **options) + self.offset_s * second

    def _time_module(self) -> ModuleType:
        module = _copy_module(time)
        for name in ("time", "monotonic", "perf_counter", "process_time"):
            setattr(module, name, partial(self._read, getattr(time, name), 1))
            setattr(module, f"{name}_ns", partial(self._read, getattr(time, f"{name}_ns"), 10**9))
        return module

    def _datetime_module(self) -> ModuleType:
        second = datetime.timedelta(seconds=1)
        methods = {
            name: staticmethod(partial(self._read, getattr(datetime.datetime, name), second))
            for name in ("now", "utcnow", "today")
        }
        module = _copy_module(datetime)
        # The built-in class cannot be changed, so a subclass takes its name.
        vars(module)["datetime"] = type("datetime", (datetime.datetime,), methods)
        return module


def _copy_module(module: ModuleType) -> ModuleType:
    copy = ModuleType(module.__name__)
    vars(copy).update(vars(module))
    return copy

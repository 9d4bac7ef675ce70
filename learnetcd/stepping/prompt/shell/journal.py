"""Blocking code, such as etcdctl or the apiserver, as a task.

A web page has no threads to block in. So when the code first asks for something that takes time, it
is abandoned. Once the result is known, it runs again from its start, and receives the results so
far from a journal.

    run 1    put x 1 ... send the request                 abandoned; the cluster runs
    run 2    put x 1 ... send the request, print OK       the journal has the response
"""

from collections.abc import Callable
from typing import cast

from learnetcd.stepping.prompt.shell.scheduler import Steps

RESTART = object()
"""The result of an action after which the code starts again, with an empty journal."""


class _Abandoned(BaseException):
    """The code has asked for a result that is not in the journal yet."""


class Journal:
    """The results of everything that one call of a function has asked for."""

    def __init__(self, *errors: type[BaseException]) -> None:
        """An action's `errors` are raised in the function. Any other ends `run`."""
        self._errors = errors
        self._results: list[object] = []
        self._position = 0
        self._pending: Steps[object] | None = None

    def run[Result](self, function: Callable[[], Result]) -> Steps[Result]:
        """Call a function again and again, until it has all the results that it needs."""
        while True:
            self._position = 0
            self._pending = None
            try:
                return function()
            except _Abandoned:
                action = cast("Steps[object]", self._pending)
            try:
                result = yield from action
            except self._errors as error:
                result = error
            if result is RESTART:
                self._results.clear()
            else:
                self._results.append(result)

    def perform[Result](self, action: Callable[[], Steps[Result]]) -> Result:
        """Return the result of an action that takes time, or abandon this run to perform it."""
        if self._pending is None and self._position == len(self._results):
            self._pending = action()
        return cast(Result, self._replay())

    def once[Result](self, action: Callable[[], Result]) -> Result:
        """Perform an instant action in the first run that reaches it, and repeat its result."""
        if self._pending is None and self._position == len(self._results):
            self._results.append(action())
        return cast(Result, self._replay())

    def _replay(self) -> object:
        if self._pending is not None:  # this also stops the `finally` blocks of an abandoned run
            raise _Abandoned
        result = self._results[self._position]
        self._position += 1
        if isinstance(result, BaseException):
            raise result.with_traceback(None)
        return result

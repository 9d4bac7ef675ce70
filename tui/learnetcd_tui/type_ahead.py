"""Delivers keys and pasted text one at a time, each after the previous one has had its effect.

Textual sends a key to the widget that has the focus when the key arrives, and each widget has its
own queue. In the burst `P x=1 Enter K`, the `x` would arrive before `P` has opened its field, and
the `K` would be typed into that field before Enter has closed it.

A key's effect must therefore never depend on a timer or a worker. While repetitions of a stepping
key wait, each takes effect, but the screen is drawn only four times a second.
"""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from typing import Any, NoReturn

from textual import events
from textual.app import App
from textual.dom import DOMNode

QUIET_ROUNDS = 2
"""A key travels from the focused widget up to the application, and so does a message that it
causes there, such as `Input.Submitted`."""


class TypeAhead:
    """The input that an application has received, but not yet handled."""

    def __init__(self, app: App[Any], deliver: Callable[[events.Event], Awaitable[None]]) -> None:
        self._app = app
        self._deliver = deliver
        self._events: asyncio.Queue[events.Event] = asyncio.Queue()
        self._names: deque[str] = deque()
        """The key that is being handled, and those that wait. A paste has an empty name."""

    def add(self, event: events.Event) -> None:
        """Queue a key or a paste."""
        self._events.put_nowait(event)
        self._names.append(event.key if isinstance(event, events.Key) else "")

    @property
    def held_key(self) -> str:
        """The key that is being handled, if the same key already waits behind it."""
        names = self._names
        return names[0] if len(names) > 1 and names[0] == names[1] else ""

    async def wait_until_handled(self) -> None:
        """Wait until all queued input has had its effect."""
        await self._events.join()

    async def keep_delivering(self) -> NoReturn:
        """Deliver the input, for as long as the application runs."""
        await self._settle()
        while True:
            event = await self._events.get()
            self._app.call_later(self._deliver, event)
            await self._settle()
            self._names.popleft()
            self._events.task_done()

    async def _settle(self) -> None:
        """Wait until messages have stopped moving the focus, and opening or closing screens."""
        quiet_rounds = 0
        while quiet_rounds < QUIET_ROUNDS:
            path = self._path()
            for node in (self._app, *path):
                await _drain(node)
            quiet_rounds = quiet_rounds + 1 if self._path() == path else 0

    def _path(self) -> list[DOMNode]:
        """The nodes that a key visits, from the focused widget to the application."""
        if not self._app.screen_stack:  # it is exiting
            return []
        return (self._app.focused or self._app.screen).ancestors_with_self


async def _drain(node: DOMNode) -> None:
    """Wait until a node has handled the messages in its queue, or has been removed."""
    handled: asyncio.Future[None] = asyncio.get_running_loop().create_future()
    if not node.call_later(_resolve, handled):
        return
    if isinstance(node, App):  # it has a task only under the pilot, and outlives its workers
        await handled
    else:
        await asyncio.wait([handled, node.task], return_when=asyncio.FIRST_COMPLETED)


def _resolve(future: asyncio.Future[None]) -> None:
    """Textual inspects each callback's signature, which is slow for a built-in method."""
    future.set_result(None)

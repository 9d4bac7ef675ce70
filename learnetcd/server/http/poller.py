"""The poller: one task that calls every connection with something to read.

    epoll      3 clients have sent something: 7, 12, 9
    poller     wakes up once, and calls 7, 12 and 9, one after the other
    each       reads its request, and gets its answer at once
    poller     sends the three answers, one right after the other

In trio each client would usually have a task of its own, which waits for its socket; that is nice
to read. But to suspend a task and wake it costs more than to answer a simple read: half of all
computing went there. So trio waits for one thing, that *some* socket is readable, and the list of
the operating system says which. With a thousand busy clients one wake-up serves many of them, and
ten thousand idle clients need no ten thousand tasks.

Clients whose writes have shared a sync get their answers in one round, too (`in_batch`). If each
answer left as soon as its write was applied, each would wake its client separately.

A called function must not wait, and must accept a call when there is nothing to read.

Source: epoll(7), kqueue(2): their own descriptor becomes readable when something is in their list.
"""

from __future__ import annotations

import selectors
import socket
from collections.abc import Callable

import trio


class Poller:
    """The sockets of a server, each with the function to call."""

    __slots__ = ("_afterwards", "_is_calling", "_selector")

    def __init__(self) -> None:
        """Start without sockets."""
        self._selector = selectors.DefaultSelector()
        self._is_calling = False
        self._afterwards: list[Callable[[], None]] = []

    def add(self, reader: socket.socket, readable: Callable[[], None]) -> None:
        """Call `readable` whenever there is something to read, until `remove`."""
        self._selector.register(reader, selectors.EVENT_READ, readable)

    def remove(self, reader: socket.socket) -> None:
        """Stop the calls. Do this before a socket is closed: its number may be reused."""
        if self._selector.get_map() is not None:  # None after `close`
            self._selector.unregister(reader)

    def at_the_end(self, action: Callable[[], None]) -> None:
        """Do this at the end of the round; at once, if there is none."""
        if self._is_calling:
            self._afterwards.append(action)
        else:
            action()

    def in_batch(self, action: Callable[[], None]) -> None:
        """Run an action as a round of its own, so that its answers leave together."""
        if self._is_calling:
            action()
            return
        self._is_calling = True
        action()
        self._end_round()

    def _end_round(self) -> None:
        self._is_calling = False
        afterwards, self._afterwards = self._afterwards, []
        for action in afterwards:
            action()

    async def run(self) -> None:
        """Run until cancelled."""
        selector = self._selector
        while True:
            await trio.lowlevel.wait_readable(selector)
            self._is_calling = True
            for key, _ in selector.select(0):
                key.data()
            self._end_round()

    def close(self) -> None:
        """Release the list of the operating system."""
        self._selector.close()

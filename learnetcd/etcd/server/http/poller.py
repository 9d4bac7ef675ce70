"""The poller: a single task that services every readable connection.

    epoll      3 clients have sent something: 7, 12, 9
    poller     wakes up once, and calls 7, 12 and 9, one after the other
    each       reads its request, and gets its answer at once
    poller     sends the three answers, one right after the other

The usual trio design, one task per client, is easier to read. However, suspending and waking a task
costs more than serving a simple read, and accounted for half of all CPU time. Instead, one task
waits until *any* socket is readable and asks the operating system which ones. With a thousand busy
clients, each wakeup serves many of them, and ten thousand idle clients do not need ten thousand
tasks.

Responses to writes that shared an fsync are also sent in one round (`in_batch`). Sending each as
soon as its write was applied would wake each client separately.

Callbacks must not block, and must tolerate being called when there is nothing to read.

Source: epoll(7), kqueue(2): their own descriptor becomes readable when an event is pending.

Read next: `etcd.server.v3.grpc_connection`.
"""

import selectors
import socket
from collections.abc import Callable

import trio


class Poller:
    """The sockets of a server, each with the function to call."""

    def __init__(self) -> None:
        self._selector = selectors.DefaultSelector()
        self._is_in_round = False
        """A *round* is one wakeup's callbacks, or one action of `in_batch`."""
        self._afterwards: list[Callable[[], None]] = []
        self._is_silent = False

    def add(self, reader: socket.socket, readable: Callable[[], None]) -> None:
        """Call `readable` whenever there is something to read, until `remove`."""
        self._selector.register(reader, selectors.EVENT_READ, readable)

    def remove(self, reader: socket.socket) -> None:
        """Stop the calls. Do this before a socket is closed: its number may be reused."""
        if self._selector.get_map() is not None:  # None after `close`
            self._selector.unregister(reader)

    def call_after_round(self, action: Callable[[], None]) -> None:
        """Run an action at the end of the current round, or immediately if there is none."""
        if self._is_in_round or self._is_silent:
            self._afterwards.append(action)
        else:
            action()

    def in_batch(self, action: Callable[[], None]) -> None:
        """Run an action as its own round, so that its responses are sent together."""
        if self._is_in_round:
            action()
            return
        self._is_in_round = True
        action()
        self._end_round()

    def set_silent(self, is_silent: bool) -> None:
        """Hold back all sending, as for a paused member of a stepped cluster, or catch up on it."""
        self._is_silent = is_silent
        if not self._is_in_round:
            self._end_round()

    def _end_round(self) -> None:
        self._is_in_round = False
        if self._is_silent:
            return
        afterwards, self._afterwards = self._afterwards, []
        for action in afterwards:
            action()

    async def run(self) -> None:
        """Run until cancelled."""
        selector = self._selector
        while True:
            await trio.lowlevel.wait_readable(selector)
            self._is_in_round = True
            for key, _ in selector.select(0):
                key.data()  # the callback that `add` registered
            self._end_round()

    def close(self) -> None:
        """Close the operating system's selector."""
        self._selector.close()

"""The poller for Windows, which has one task for each socket.

`Poller` waits for the descriptor of its selector. On Windows, a selector has none, and holds at
most 512 sockets. trio's own `wait_readable` has neither restriction.

Left out: sending responses in rounds, which only a member needs.
"""

import socket
from collections.abc import Callable

import trio


class TaskPoller:
    """The sockets of a server, each with a task in the server's nursery. See `Poller`."""

    def __init__(self, nursery: Callable[[], trio.Nursery]) -> None:
        self._nursery = nursery
        self._scopes: dict[socket.socket, trio.CancelScope] = {}

    def add(self, reader: socket.socket, readable: Callable[[], None]) -> None:
        """Call `readable` whenever there is something to read, until `remove`."""
        scope = trio.CancelScope()
        self._scopes[reader] = scope

        async def keep_reading() -> None:
            with scope:
                while not scope.cancel_called:
                    await trio.lowlevel.wait_readable(reader)
                    if not scope.cancel_called:  # it may have been removed since the wakeup
                        readable()

        self._nursery().start_soon(keep_reading)

    def remove(self, reader: socket.socket) -> None:
        """Stop the calls."""
        self._scopes.pop(reader).cancel()

    def call_after_round(self, action: Callable[[], None]) -> None:
        """Run an action immediately."""
        action()

    def in_batch(self, action: Callable[[], None]) -> None:
        """Run an action immediately."""
        action()

    async def run(self) -> None:
        """Return, because the sockets' tasks do all the work."""

    def close(self) -> None:
        """Do nothing: the tasks end with their nursery."""

"""Outgoing connections. Only a task that posts messages to a peer can open one."""

from collections.abc import Callable
from contextvars import ContextVar

import trio

from learnetcd.tiny_stepper.simulator.system.unsupported import Unsupported

connector: ContextVar[Callable[[], trio.abc.Stream]] = ContextVar("connector")
"""What connects the current task to its peer."""


async def open_tcp_stream(*_: object, **_options: object) -> trio.abc.Stream:
    """Stand in for `trio.open_tcp_stream`. The address is only a label."""
    connect = connector.get(None)
    if connect is None:
        raise Unsupported("`trio.open_tcp_stream`")
    await trio.lowlevel.checkpoint()
    return connect()

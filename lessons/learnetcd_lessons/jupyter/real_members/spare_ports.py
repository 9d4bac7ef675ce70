"""Make a Python process use spare ports in place of those that the chapters print.

    redirect({2379: 15000})      from now on, binding or connecting to port 2379 uses 15000

Only the socket sees the spare port. Flags, member lists and stored values all keep the printed one,
and it doesn't matter whether an address came from a flag, a variable, a file or a default.

`launchers` installs a copy of this file as `sitecustomize`, which any Python imports at startup.
It must therefore import only the standard library.
"""

from __future__ import annotations

import socket
from collections.abc import Callable, Mapping
from typing import Any

Method = Callable[[socket.socket, Any], object]


def redirect(ports: Mapping[int, int]) -> None:
    """Replace these ports in every address that a socket binds or connects to, on any host."""
    for name in ("bind", "connect", "connect_ex"):
        setattr(socket.socket, name, _redirected(getattr(socket.socket, name), ports))


def _redirected(method: Method, ports: Mapping[int, int]) -> Method:
    def call(self: socket.socket, address: tuple[Any, ...]) -> object:
        if self.family in (socket.AF_INET, socket.AF_INET6):
            host, port, *ipv6_fields = address
            address = (host, ports.get(port, port), *ipv6_fields)
        return method(self, address)

    return call

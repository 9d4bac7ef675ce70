"""Make a Python process use spare ports in place of those that the chapters print.

    redirect({2379: 15000})      from now on, binding or connecting to port 2379 uses 15000

Only the socket sees the spare port. Flags, member lists and stored values all keep the printed one,
and it doesn't matter whether an address came from a flag, a variable, a file or a default.

`launchers` installs a copy of this file as `sitecustomize`, which any Python imports at startup.
It must therefore import only the standard library.
"""

import re
import socket
import sys
from collections.abc import Callable, Mapping, Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import ModuleType
from typing import Any

Method = Callable[[socket.socket, Any], object]


def redirect(ports: Mapping[int, int]) -> None:
    """Replace these ports in every address that a socket binds or connects to, on any host."""
    for name in ("bind", "connect", "connect_ex"):
        setattr(socket.socket, name, _redirected(getattr(socket.socket, name), ports))
    sys.meta_path.insert(0, _GrpcFinder(ports))


def _redirected(method: Method, ports: Mapping[int, int]) -> Method:
    def call(self: socket.socket, address: tuple[Any, ...]) -> object:
        if self.family in (socket.AF_INET, socket.AF_INET6):
            host, port, *ipv6_fields = address
            address = (host, ports.get(port, port), *ipv6_fields)
        return method(self, address)

    return call


class _GrpcFinder:
    """Redirects gRPC's channels when it is imported, because it opens its sockets in C."""

    def __init__(self, ports: Mapping[int, int]) -> None:
        self._ports = ports

    def find_spec(
        self, name: str, path: Sequence[str] | None, target: object = None
    ) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path) if name in ("grpc", "grpc.aio") else None
        if spec is None or spec.origin is None:
            return None
        redirected = self._redirected

        class Loader(SourceFileLoader):
            def exec_module(self, module: ModuleType) -> None:
                super().exec_module(module)
                for function in vars(module).keys() & {"insecure_channel", "secure_channel"}:
                    setattr(module, function, redirected(getattr(module, function)))

        spec.loader = Loader(name, spec.origin)
        return spec

    def _redirected(self, open_channel: Callable[..., object]) -> Callable[..., object]:
        def call(target: str, *args: object, **kwargs: object) -> object:
            for port, spare in self._ports.items():
                target = re.sub(rf":{port}(?=,|$)", f":{spare}", target)
            return open_channel(target, *args, **kwargs)

        return call

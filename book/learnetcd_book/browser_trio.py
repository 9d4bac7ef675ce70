"""Imports trio in a browser, for which it has no I/O manager (python-trio/trio#3311).

A simulated cluster waits for no real I/O, so trio's manager for Linux will do, with a stand-in for
`epoll`. The site ships trio unchanged, in `FOLDER`. In its usual place is a file
with the line `LOADER_SOURCE`, so that `import trio` comes here, on a page and in a notebook.
"""

import os
import select
import socket
import sys
import time
from importlib import import_module
from importlib.machinery import PathFinder
from importlib.util import module_from_spec
from pathlib import Path
from types import ModuleType
from weakref import WeakValueDictionary

from learnetcd_book.no_sockets import stub_attribute

FOLDER = "unpatched"
LOADER_SOURCE = "from learnetcd_book.browser_trio import load; load(__file__)\n"

PLATFORM_MODULES = ("ctypes.util", "selectors", "subprocess")
"""trio imports these, which must see the real platform."""
UNAVAILABLE = ("open_tcp_listeners", "open_tcp_stream", "run_process", "serve_tcp")
EPOLLIN = 1

_wakeups: WeakValueDictionary[int, Wakeup] = WeakValueDictionary()


class Wakeup:
    """The reading end of a socket pair, through which trio wakes itself for `run_sync_soon`."""

    def __init__(self) -> None:
        self.is_readable = False

    def fileno(self) -> int:
        """Return a number that `Epoll` can look up."""
        _wakeups[id(self)] = self
        return id(self)

    def recv(self, _size: int) -> bytes:
        """Discard what has been sent."""
        self.is_readable = False
        raise BlockingIOError

    def _ignore(self, *_: object) -> None:
        pass

    setblocking = setsockopt = close = _ignore


class Waker(Wakeup):
    """The writing end."""

    def __init__(self, reader: Wakeup) -> None:
        self._reader = reader

    def fileno(self) -> int:
        """Return the number that `signal.set_wakeup_fd` takes for no file."""
        return -1

    def send(self, _data: bytes) -> None:
        """Make the other end readable."""
        self._reader.is_readable = True


class Epoll:
    """An `epoll` that knows no files except the `Wakeup`s."""

    def __init__(self) -> None:
        self._watched: dict[int, Wakeup] = {}

    def register(self, file: Wakeup | int, _events: int) -> None:
        """Watch a file."""
        number = file if isinstance(file, int) else file.fileno()
        self._watched[number] = _wakeups[number]

    modify = register

    def poll(self, timeout: float, _max_events: int) -> list[tuple[int, int]]:
        """Return the readable files, or else wait for the next timer."""
        ready = [(number, EPOLLIN) for number, file in self._watched.items() if file.is_readable]
        if timeout and not ready:
            time.sleep(timeout)
        return ready

    def close(self) -> None:
        """Forget the files."""
        self._watched.clear()


def _socket_pair() -> tuple[Wakeup, Waker]:
    reader = Wakeup()
    return reader, Waker(reader)


def load(loader_path: str) -> None:
    """Import the real trio, and put it in the place of the loader's module."""
    for name in PLATFORM_MODULES:
        import_module(name)
    vars(select).update(epoll=Epoll, EPOLLIN=EPOLLIN, EPOLLOUT=4, EPOLLONESHOT=1 << 30)
    vars(socket).update(socketpair=_socket_pair)
    vars(os).setdefault("pidfd_open", stub_attribute("pidfd_open"))  # or trio looks for it in libc
    trio = _import_as_on_linux(Path(loader_path).with_name(FOLDER))
    for name in UNAVAILABLE:
        setattr(trio, name, stub_attribute(name))
    vars(trio.socket).update(socket=stub_attribute("socket"))


def _import_as_on_linux(folder: Path) -> ModuleType:
    spec = PathFinder.find_spec("trio", [str(folder)])
    assert spec, f"trio is not in {folder}"
    assert spec.loader
    trio = sys.modules["trio"] = module_from_spec(spec)
    platform = sys.platform
    sys.platform = "linux"
    try:
        spec.loader.exec_module(trio)
    finally:
        sys.platform = platform
    return trio

"""What a web page cannot do: packages for sockets and threads, which say so when they are used.

The lessons also have exercises with real servers. Their pages import trio and others, which no
browser has. A file with the line `STAND_IN` has the name of such a package, so that everything else
can be imported.
"""

from __future__ import annotations

from learnetcd.errors import UserError

MISSING = ("trio.py", "httptools.py", "yaml.py")
"""The files of packages that are not there."""
STAND_IN = "from learnetcd_book.no_sockets import something_of_it as __getattr__\n"


class NotHere(Exception):
    """Something of such a package: it can be named, but not used."""

    def __init__(self, *_: object, **__: object) -> None:
        """Say what to do instead."""
        raise UserError("This needs real servers, which no web page can start: use a terminal.")

    def __class_getitem__(cls, _: object) -> type:
        """In a type: `SSLStream[SocketStream]`."""
        return cls


def something_of_it(name: str) -> type:
    """Whatever a page imports from such a package."""
    if name.startswith("__"):
        raise AttributeError(name)
    return type(name, (NotHere,), {})

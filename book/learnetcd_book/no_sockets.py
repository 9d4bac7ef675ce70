"""Stubs for packages that cannot run in a web page, which raise a clear error when used.

Some exercises use real servers, so their modules import packages that need sockets or a real
system. In the browser, each such package is replaced by a file containing the line
`STUB_SOURCE`, so that everything else can still be imported.
"""

from learnetcd.errors import UserError

STUB_FILES = ("httptools.py", "pwd.py")
"""The stub files for the unavailable packages."""
STUB_SOURCE = "from learnetcd_book.no_sockets import stub_attribute as __getattr__\n"


class UnavailableStub(Exception):
    """A placeholder for a name from such a package. It can be imported, but not called.

    It is an exception class so that it is also valid in an `except` clause.
    """

    def __init__(self, *_: object, **__: object) -> None:
        """Raise an error that explains what to do instead."""
        raise UserError("This needs real servers, which cannot run in a browser. Use a terminal.")

    def __class_getitem__(cls, _: object) -> type:
        """Allow subscripting in type annotations, as in `SSLStream[SocketStream]`."""
        return cls


def stub_attribute(name: str) -> type:
    """Return a placeholder for any name that a module imports from such a package."""
    if name.startswith("__"):  # such as `__path__`, which the import system looks for
        raise AttributeError(name)
    return type(name, (UnavailableStub,), {})

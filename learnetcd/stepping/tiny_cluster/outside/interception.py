"""The functions that are replaced in the whole interpreter while a world runs.

A stand-in for a module cannot reach the calls that a library makes, such as the `open` in
`logging.FileHandler`. In any other thread, the replacements behave like the originals.
"""

from __future__ import annotations

import builtins
import io
import logging
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from logging import Logger
from threading import Lock, get_ident

from learnetcd.stepping.tiny_cluster.outside import log_handlers, real_files
from learnetcd.stepping.tiny_cluster.outside.hiding import unless_hidden

REPLACEMENTS: tuple[tuple[object, str, Callable[..., object]], ...] = (
    (builtins, "open", real_files.open_file),
    (io, "open", real_files.open_file),
    (logging, "getLogger", log_handlers.get_logger),
    (Logger, "addHandler", log_handlers.add_handler),
    (Logger, "handle", unless_hidden(Logger.handle)),
)

_lock = Lock()
_threads: set[int] = set()
"""One world may be ending while another runs."""
_restore = ExitStack()


@contextmanager
def intercepting() -> Iterator[None]:
    """Use the replacements in this thread."""
    with _lock:
        if not _threads:
            for owner, name, replacement in REPLACEMENTS:
                _replace(owner, name, replacement)
        _threads.add(get_ident())
    try:
        yield
    finally:
        with _lock:
            _threads.remove(get_ident())
            if not _threads:
                _restore.close()


def _replace(owner: object, name: str, replacement: Callable[..., object]) -> None:
    original = getattr(owner, name)

    def call(*arguments: object, **options: object) -> object:
        function = replacement if get_ident() in _threads else original
        return function(*arguments, **options)

    _restore.callback(setattr, owner, name, original)
    setattr(owner, name, call)

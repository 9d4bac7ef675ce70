"""The functions that are replaced in the whole interpreter while a world runs.

A stand-in for a module cannot reach the calls that a library makes, such as the `open` in
`logging.FileHandler`. In any other thread, the replacements behave like the originals.
"""

import builtins
import io
import logging
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from logging import Logger
from threading import Lock, get_ident

from learnetcd.tiny_stepper.simulator.outside import log_handlers
from learnetcd.tiny_stepper.simulator.system import real_files
from learnetcd.tiny_stepper.simulator.system.hiding import unless_hidden

Replacement = tuple[object, str, Callable[..., object]]
"""A module or a class, the name of one of its functions, and what to call instead."""

REPLACEMENTS: tuple[Replacement, ...] = (
    (builtins, "open", real_files.open_file),
    (io, "open", real_files.open_file),
    (logging, "getLogger", log_handlers.get_logger),
    (Logger, "addHandler", log_handlers.add_handler),
    (Logger, "handle", unless_hidden(Logger.handle)),
)

_lock = Lock()
_threads: dict[int, dict[tuple[object, str], Callable[..., object]]] = {}
"""The replacements of each thread. One world may be ending while another runs."""
_originals: dict[tuple[object, str], Callable[..., object]] = {}


@contextmanager
def intercepting(more: Iterable[Replacement] = ()) -> Iterator[None]:
    """Use the replacements in this thread."""
    own = {(owner, name): function for owner, name, function in (*REPLACEMENTS, *more)}
    with _lock:
        for owner, name in own.keys() - _originals.keys():
            _replace(owner, name)
        _threads[get_ident()] = own
    try:
        yield
    finally:
        with _lock:
            del _threads[get_ident()]
            for owner, name in set(own).difference(*_threads.values()):
                setattr(owner, name, _originals.pop((owner, name)))


def original_of(owner: object, name: str) -> Callable[..., object]:
    """A function as it is without any replacement."""
    with _lock:
        return _originals.get((owner, name), getattr(owner, name))


def _replace(owner: object, name: str) -> None:
    original = _originals[owner, name] = getattr(owner, name)

    def call(*arguments: object, **options: object) -> object:
        function = _threads.get(get_ident(), {}).get((owner, name), original)
        return function(*arguments, **options)

    setattr(owner, name, call)

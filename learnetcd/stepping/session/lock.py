"""The lock that makes a session safe to use from any thread.

A user interface draws in one thread while another runs the cluster, and notebook widgets may call
from any thread. Each public method of `Session` therefore holds the lock while it runs. The lock is
reentrant, because these methods call each other:

    session.put(1, "x", "1")        acquires the lock
        session.view()              acquires it again, from the same thread

No method holds the lock for more than one slice of work, so other threads never wait long. This is
the only session module that is aware of threads.
"""

from collections.abc import Callable
from functools import wraps
from threading import RLock
from typing import Concatenate, Protocol


class Locked(Protocol):
    """An object with a lock of its own."""

    lock: RLock


def locked[Owner: Locked, **Parameters, Result](
    method: Callable[Concatenate[Owner, Parameters], Result],
) -> Callable[Concatenate[Owner, Parameters], Result]:
    """Decorate a method so that it holds its object's lock while it runs."""

    @wraps(method)
    def wrapper(self: Owner, /, *args: Parameters.args, **kwargs: Parameters.kwargs) -> Result:
        with self.lock:
            return method(self, *args, **kwargs)

    return wrapper


__all__ = ["RLock", "locked"]

"""Lets a view ask for beats whose captions nobody will read, without the cost of their endings.

The caption "Nothing more will happen" needs a look ahead, which costs more than the beat itself.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

are_endings_deferred = ContextVar("are_endings_deferred", default=False)


@contextmanager
def defer_endings(should_defer: bool = True) -> Iterator[None]:
    """Within the block, an idle beat may have its ordinary caption."""
    token = are_endings_deferred.set(should_defer)
    try:
        yield
    finally:
        are_endings_deferred.reset(token)

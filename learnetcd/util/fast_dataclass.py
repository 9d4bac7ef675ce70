"""A dataclass decorator whose frozen instances are cheap to create.

    from learnetcd.util.fast_dataclass import fast_dataclass

    @fast_dataclass(frozen=True, slots=True)
    class Node: ...                                node.key = "/y"      rejected by mypy

**`frozen` is enforced by the type checker, not at run time.** A frozen dataclass is slow to
instantiate, because its `__init__` has to set every field through `object.__setattr__`. Without
that, an instance with eight fields is created in a sixth of the time. A member creates about fifty
such values for each write, so this saves a third of a write's cost.

Equality, hashing, `repr` and `replace` work as usual. Under `python -X dev`, this is the standard
`dataclass`. Use the standard one for classes that users create or subclass.
"""

import sys
from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING

__all__ = ["fast_dataclass"]


def _unguarded_dataclass(
    *, frozen: bool = False, eq: bool = True, **options: bool
) -> Callable[[type], type]:
    """Like `dataclass`, except that `frozen` only makes the instances hashable."""

    def decorate(cls: type) -> type:
        needs_hash = frozen and eq and vars(cls).get("__hash__") is None
        return dataclass(cls, eq=eq, unsafe_hash=needs_hash, **options)

    return decorate


if TYPE_CHECKING or sys.flags.dev_mode:
    from dataclasses import dataclass as fast_dataclass
else:
    fast_dataclass = _unguarded_dataclass

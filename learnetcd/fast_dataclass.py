"""A dataclass that is fast to make: `frozen` is held by the type checker, not at run time.

    from learnetcd.fast_dataclass import fast_dataclass

    @fast_dataclass(frozen=True, slots=True)
    class Node: ...                                node.key = "/y"      refused by mypy

An instance of a frozen dataclass is slow to make: Python sets each field by a call that passes the
guard against assignment. Without the guard, an instance with eight fields takes a sixth of the
time. A write on its way through a member makes some fifty values, so this saves a third of its
time.

The class itself is fast to make, too. Python writes and compiles a text for each of its functions
`__init__`, `__eq__` and `__hash__`. A server has four hundred such classes, and uses a sixth of
them while it starts; those of the v3 API wait for a client that speaks it. So each of these
functions is made when it is first looked up. All classes share one `__repr__`.

Everything else is the same: equality, the hash, `replace`. Under `python -X dev` the guard is
there, too.
"""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import TYPE_CHECKING, TypeVar

__all__ = ["fast_dataclass"]

if TYPE_CHECKING:
    from dataclasses import dataclass as fast_dataclass
else:
    import dataclasses

    Class = TypeVar("Class", bound=type)

    def fast_dataclass(
        *, frozen: bool = False, eq: bool = True, repr: bool = True, **options: bool
    ) -> Callable[[Class], Class]:
        """The decorator of the standard library, except that `frozen` does not freeze."""

        def made(plain: Class) -> Class:
            own = {*vars(plain)}
            if repr and "__repr__" not in own:
                plain.__repr__ = representation
            if sys.flags.dev_mode or "order" in options:  # `<` is made together with `==`
                return dataclasses.dataclass(frozen=frozen, eq=eq, repr=False, **options)(plain)
            if eq and not frozen and "__hash__" not in own:
                plain.__hash__ = None  # what may change has no hash
                own.add("__hash__")
            fast = dataclasses.dataclass(init=False, eq=False, repr=False, **options)(plain)
            for name in {"__init__", "__eq__", "__hash__"} if eq else {"__init__"}:
                if name not in own:
                    setattr(fast, name, MadeLater(fast, name))
            return fast

        return made

    class MadeLater:
        """Stands for a function of a dataclass until it is looked up."""

        __slots__ = ("name", "owner")

        def __init__(self, owner: type, name: str) -> None:
            self.owner = owner
            self.name = name

        def __get__(self, value: object, kind: type) -> object:
            """Let a class of the same fields have the function, and take it over."""
            is_init = self.name == "__init__"
            # Without a docstring, Python would write one, which takes longer than all the rest.
            namespace = {"__doc__": "The same fields."}
            if hasattr(self.owner, "__post_init__"):
                namespace["__post_init__"] = None
            twin = dataclasses.make_dataclass(
                self.owner.__qualname__,
                [(field.name, field.type, field) for field in dataclasses.fields(self.owner)],
                namespace=namespace,
                init=is_init,
                repr=False,
                eq=not is_init,
                unsafe_hash=self.name == "__hash__",
            )
            function = vars(twin)[self.name]
            setattr(self.owner, self.name, function)
            return function.__get__(value, kind)

    def representation(value: object) -> str:
        """How a value looks to programmers: `Node(key='/x', ...)`."""
        shown = [field.name for field in dataclasses.fields(value) if field.repr]
        named = ", ".join(f"{name}={getattr(value, name)!r}" for name in shown)
        return f"{type(value).__qualname__}({named})"

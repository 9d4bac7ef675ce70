"""What compiled pages need of a dataclass while they run: see `packaging/written_out.py`."""

from __future__ import annotations

import dataclasses
from typing import Any


class Described:
    """The fields of a class that was a dataclass before it was compiled.

    Few classes are asked for them, so they are made when they are first needed.
    """

    def __init__(self, types: dict[str, str], defaults: dict[str, Any]) -> None:
        """Keep what the class declared."""
        self.types = types
        self.defaults = defaults

    def __get__(self, instance: object, owner: type) -> dict[str, dataclasses.Field[Any]]:
        """Let Python make a dataclass with the same fields, and take them from it."""
        kind = next(
            kind for kind in owner.__mro__ if vars(kind).get("__dataclass_fields__") is self
        )
        parents = tuple(
            parent for parent in kind.__mro__[1:-1] if "__dataclass_fields__" in vars(parent)
        )
        found: dict[str, dataclasses.Field[Any]] = {}
        for parent in reversed(parents):
            found |= parent.__dataclass_fields__  # type: ignore[attr-defined]
        namespace = {"__annotations__": self.types, **self.defaults}
        twin: Any = dataclasses.dataclass(type(kind.__name__, (), namespace))
        found |= twin.__dataclass_fields__
        kind.__dataclass_fields__ = found  # type: ignore[attr-defined]
        kind.__dataclass_params__ = twin.__dataclass_params__  # type: ignore[attr-defined]
        return found


class Slots(tuple[str, ...]):
    """The names of the slots, for pages that ask a class what its objects hold.

    It counts as empty: the compiler takes no subclass of a class with slots of Python's kind.
    """

    __slots__ = ()

    def __bool__(self) -> bool:
        return False


def representation(value: object) -> str:
    """How a value looks to programmers: `Node(key='/x', ...)`."""
    shown = [field.name for field in dataclasses.fields(value) if field.repr]  # type: ignore[arg-type]
    named = ", ".join(f"{name}={getattr(value, name)!r}" for name in shown)
    return f"{type(value).__qualname__}({named})"

"""Run-time dataclass support for compiled modules. See `packaging/expand_dataclasses.py`."""

import dataclasses
import sys
from annotationlib import Format, ForwardRef
from typing import Any


class LazyDataclassFields:
    """The fields of a class that was a dataclass before it was compiled.

    The fields are built lazily, because few classes are ever inspected.
    """

    def __init__(self, types: dict[str, str], defaults: dict[str, Any]) -> None:
        self.types = types
        self.defaults = defaults

    def __get__(self, instance: object, owner: type) -> dict[str, dataclasses.Field[Any]]:
        """Create an equivalent dataclass and return its fields."""
        kind = next(
            kind for kind in owner.__mro__ if vars(kind).get("__dataclass_fields__") is self
        )
        parents = tuple(
            parent for parent in kind.__mro__[1:-1] if "__dataclass_fields__" in vars(parent)
        )
        found: dict[str, dataclasses.Field[Any]] = {}
        for parent in reversed(parents):
            found |= parent.__dataclass_fields__  # type: ignore[attr-defined]
        names = vars(sys.modules[kind.__module__])
        types = {
            name: ForwardRef(text).evaluate(globals=names, format=Format.FORWARDREF)
            for name, text in self.types.items()
        }
        namespace = {"__annotations__": types, **self.defaults}
        twin: Any = dataclasses.dataclass(type(kind.__name__, (), namespace))
        found |= twin.__dataclass_fields__
        kind.__dataclass_fields__ = found  # type: ignore[attr-defined]
        kind.__dataclass_params__ = twin.__dataclass_params__  # type: ignore[attr-defined]
        return found


class Slots(tuple[str, ...]):
    """The slot names, for code that inspects a class's attributes.

    It is falsy, because the compiler rejects subclasses of a class with Python slots.
    """

    __slots__ = ()

    def __bool__(self) -> bool:
        return False


def dataclass_repr(value: object) -> str:
    """Return a value's `repr`, such as `Node(key='/x', ...)`."""
    visible = [field.name for field in dataclasses.fields(value) if field.repr]  # type: ignore[arg-type]
    named = ", ".join(f"{name}={getattr(value, name)!r}" for name in visible)
    return f"{type(value).__qualname__}({named})"

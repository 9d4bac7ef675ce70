"""A method that students take for an attribute, because its neighbors are attributes.

    request.status == "ok"      True
    request.result == "1"       False, and a warning to write `result()`

Python would compare or print the method itself without complaint.
"""

from __future__ import annotations

import warnings
from collections.abc import Callable
from functools import partial, update_wrapper
from types import MethodType
from typing import TypeVar, cast

Method = TypeVar("Method", bound=Callable[..., object])


def needs_parentheses(method: Method) -> Method:
    """Make a method say how to call it, if it is printed or compared with a value."""
    return cast(Method, _Descriptor(method))


class _Descriptor:
    def __init__(self, method: Callable[..., object]) -> None:
        self._method = method

    def __get__(self, instance: object, owner: type | None = None) -> Callable[..., object]:
        if instance is None:
            return self._method
        bound = MethodType(self._method, instance)
        return update_wrapper(_Uncalled(bound), bound)


class _Uncalled(partial[object]):
    def __repr__(self) -> str:
        name = self.func.__name__
        return f"`{name}` is a method. To get its value, write `.{name}()`."

    def __eq__(self, other: object) -> bool:
        if not callable(other):
            warnings.warn(repr(self), stacklevel=2)
        return isinstance(other, _Uncalled) and self.func == other.func

    def __hash__(self) -> int:
        return hash(self.func)

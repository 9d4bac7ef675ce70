"""Read the parameters of any function, whatever its annotations name."""

import inspect
from annotationlib import Format
from collections.abc import Callable
from types import FunctionType


def signature(function: Callable[..., object]) -> inspect.Signature:
    """Like `inspect.signature`, which raises `NameError` for a name that is not imported."""
    try:
        return inspect.signature(function, annotation_format=Format.FORWARDREF)
    except TypeError:
        if not isinstance(function, FunctionType):
            raise
        # A learner's `"Entry" | None` is harmless until it is evaluated, so a copy leaves it out.
        bare = FunctionType(
            function.__code__,
            function.__globals__,
            argdefs=function.__defaults__,
            closure=function.__closure__,
            kwdefaults=function.__kwdefaults__,
        )
        return inspect.signature(bare)

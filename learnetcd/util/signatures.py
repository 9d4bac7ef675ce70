"""Read the parameters of any function, whatever its annotations name."""

import inspect
from annotationlib import Format
from collections.abc import Callable


def signature(function: Callable[..., object]) -> inspect.Signature:
    """Like `inspect.signature`, which raises `NameError` for a name that is not imported."""
    return inspect.signature(function, annotation_format=Format.FORWARDREF)

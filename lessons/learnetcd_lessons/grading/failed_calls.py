"""The input of a learner's function that has raised an exception.

    Line 10: KeyError: 'z'.
      Input:    find({'x': [[2]]}, 'z', 1)

The traceback can't supply it, because the function may have changed its arguments by then.
"""

from collections.abc import Callable
from functools import wraps
from inspect import isfunction
from types import ModuleType

MAX_CALL_LENGTH = 300


def with_noted_inputs(module: ModuleType) -> ModuleType:
    """Copy a module for a check, whose calls then add their input to any exception, as a note."""
    copy = ModuleType(module.__name__)
    for name, value in vars(module).items():
        setattr(copy, name, _note_input(value) if isfunction(value) else value)
    return copy


def _note_input(function: Callable[..., object]) -> Callable[..., object]:
    @wraps(function)
    def wrapper(*args: object, **keywords: object) -> object:
        arguments = [*map(repr, args), *(f"{name}={value!r}" for name, value in keywords.items())]
        call = f"{function.__name__}({', '.join(arguments)})"
        try:
            return function(*args, **keywords)
        except Exception as error:
            # An object's address would tell the learner nothing.
            if len(call) <= MAX_CALL_LENGTH and " at 0x" not in call:
                error.add_note(f"  Input:    {call}")
            raise

    return wrapper

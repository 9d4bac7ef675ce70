"""Checks of the arguments that programs pass. Each returns the value or raises `UserError`."""

from collections.abc import Sequence
from numbers import Real
from typing import SupportsIndex, TypeAlias

from learnetcd.errors import UserError
from learnetcd.util.value_limits import MAX_DELAY_MS, MAX_NUMBER, require_valid_text

Duration: TypeAlias = int | tuple[int, int]
"""Milliseconds, or an inclusive range of them."""


def whole_number(name: str, value: object, low: int = 0, high: int = MAX_NUMBER) -> int:
    """Accept an integer in a range, also as one of NumPy's or as a float such as `2e3`."""
    if isinstance(value, float) and value.is_integer():
        value = int(value)
    if isinstance(value, bool) or not isinstance(value, SupportsIndex):
        raise UserError(f"{name} must be a whole number, not {value!r}.")
    number = int(value)
    if number < low:
        raise UserError(f"{name} must be at least {low:,}, not {number:,}.")
    if number > high:
        raise UserError(f"{name} must be at most {high:,}, not {number:,}.")
    return number


def duration_range(name: str, value: object) -> tuple[int, int]:
    """Accept a `Duration`, and return its two ends."""
    if isinstance(value, tuple | list):
        ends: Sequence[object] = value
    else:
        ends = (value, value)
    if len(ends) != 2:
        raise UserError(f"{name} must be a number or a pair such as (5, 8), not {value!r}.")
    low, high = (whole_number(name, end, high=MAX_DELAY_MS) for end in ends)
    if low > high:
        raise UserError(f"{name} is {value!r}. Give the lower number first.")
    return low, high


def thousandths(name: str, value: object, low: float, high: float) -> int:
    """Accept a fraction, and convert it to the simulator's unit."""
    if not isinstance(value, Real) or not low <= float(value) <= high:
        raise UserError(f"{name} must be a number from {low} to {high}, not {value!r}.")
    if 0 < float(value) < 0.001:
        raise UserError(f"{name} is {value!r}, but its smallest step is 0.001.")
    return round(float(value) * 1000)


def text(name: str, value: object) -> str:
    """Accept a string."""
    if not isinstance(value, str):
        raise UserError(f"{name} must be a string, not {value!r}.")
    require_valid_text(value)
    return value

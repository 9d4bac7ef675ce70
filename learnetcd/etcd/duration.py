"""Durations in the Go syntax of etcd's flags and output: `1h2m3.5s`, `100ms`, `0`.

Source: Go's package time, ParseDuration and Duration.String.
"""

import re

_SECOND_NS = 10**9
# Go accepts both the micro sign (U+00B5) and the Greek letter mu (U+03BC), which look alike.
_SECONDS = {"ns": 1e-9, "us": 1e-6, "µs": 1e-6, "μs": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
_PIECE = re.compile(rf"(\d+\.?\d*|\.\d+)({'|'.join(_SECONDS)})", re.ASCII)
"""A decimal number and its unit, such as `3.5s`."""


def parse_duration(text: str) -> float | None:
    """Convert a duration to seconds. Return None if the text is not a valid duration."""
    unsigned = text[1:] if text.startswith(("+", "-")) else text
    if unsigned == "0":
        return 0.0
    pieces = _PIECE.findall(unsigned)
    # `findall` skips what it cannot match, so check that the pieces make up the whole text.
    if not pieces or "".join(amount + unit for amount, unit in pieces) != unsigned:
        return None
    seconds = sum(float(amount) * _SECONDS[unit] for amount, unit in pieces)
    return -seconds if text.startswith("-") else seconds


def format_duration(ns: int) -> str:
    """Format a duration like Go: `1h2m3.5s`, `250ms`."""
    for unit, unit_ns in (("ns", 1), ("µs", 1000), ("ms", 1_000_000)):
        if 0 < ns < 1000 * unit_ns:
            return f"{_format_decimal(ns, unit_ns)}{unit}"
    minutes, ns = divmod(ns, 60 * _SECOND_NS)
    hours, minutes = divmod(minutes, 60)
    seconds = _format_decimal(ns, _SECOND_NS)
    if hours:
        return f"{hours}h{minutes}m{seconds}s"
    if minutes:
        return f"{minutes}m{seconds}s"
    return f"{seconds}s"


def _format_decimal(ns: int, unit_ns: int) -> str:
    """Format a duration in the given unit, without trailing zeros."""
    whole, fraction = divmod(ns, unit_ns)
    if not fraction:
        return str(whole)
    places = len(str(unit_ns)) - 1  # the unit is a power of ten
    return f"{whole}.{fraction:0{places}}".rstrip("0")

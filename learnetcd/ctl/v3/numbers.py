"""Parse numeric arguments: revisions, TTLs, and hexadecimal lease and member IDs.

Source: Go's strconv, atoi.go.
"""

from __future__ import annotations

import re

from learnetcd.ctl.flags import quoted
from learnetcd.ctl.v3.failures import misused

LARGEST = (1 << 63) - 1
DIGITS = {10: re.compile("[+-]?[0-9]+"), 16: re.compile("[+-]?[0-9a-fA-F]+")}


class NotANumber(ValueError):
    """A string is not a number or does not fit in 64 bits. The message matches Go's."""


def whole(text: str, base: int = 10) -> int:
    """Parse a signed 64-bit integer."""
    if not DIGITS[base].fullmatch(text):
        raise NotANumber(f"strconv.ParseInt: parsing {quoted(text)}: invalid syntax")
    found = int(text, base)
    if not -LARGEST - 1 <= found <= LARGEST:
        raise NotANumber(f"strconv.ParseInt: parsing {quoted(text)}: value out of range")
    return found


def lease_id(text: str, what: str = "bad lease ID arg") -> int:
    """Parse a lease ID, ending the command if it is invalid."""
    try:
        return whole(text, 16)
    except NotANumber as why:
        raise misused(f"{what} ({why}), expecting ID in Hex") from None


def unsigned(text: str) -> int:
    """Parse the id of a member."""
    if not re.fullmatch("[0-9a-fA-F]+", text):
        raise NotANumber(f"strconv.ParseUint: parsing {quoted(text)}: invalid syntax")
    found = int(text, 16)
    if found >= 1 << 64:
        raise NotANumber(f"strconv.ParseUint: parsing {quoted(text)}: value out of range")
    return found

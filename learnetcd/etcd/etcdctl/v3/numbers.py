"""Parse numeric arguments: revisions, TTLs, and hexadecimal lease and member IDs.

Source: Go's strconv, atoi.go.
"""

import re

from learnetcd.etcd.etcdctl.flags import go_quote
from learnetcd.etcd.etcdctl.v3.failures import bad_arguments_error

MAX_INT64 = (1 << 63) - 1
DIGITS = {10: re.compile("[+-]?[0-9]+"), 16: re.compile("[+-]?[0-9a-fA-F]+")}


class InvalidNumberError(ValueError):
    """A string is not a number or does not fit in 64 bits. The message matches Go's."""


def parse_int64(text: str, base: int = 10) -> int:
    """Parse a signed 64-bit integer."""
    if not DIGITS[base].fullmatch(text):
        raise InvalidNumberError(f"strconv.ParseInt: parsing {go_quote(text)}: invalid syntax")
    number = int(text, base)
    if not -MAX_INT64 - 1 <= number <= MAX_INT64:
        raise InvalidNumberError(f"strconv.ParseInt: parsing {go_quote(text)}: value out of range")
    return number


def parse_lease_id(text: str, error_prefix: str = "bad lease ID arg") -> int:
    """Parse a lease ID, ending the command if it is invalid."""
    try:
        return parse_int64(text, 16)
    except InvalidNumberError as failure:
        raise bad_arguments_error(f"{error_prefix} ({failure}), expecting ID in Hex") from None


def parse_member_id(text: str) -> int:
    """Parse the id of a member."""
    if not re.fullmatch("[0-9a-fA-F]+", text):
        raise InvalidNumberError(f"strconv.ParseUint: parsing {go_quote(text)}: invalid syntax")
    number = int(text, 16)
    if number >= 1 << 64:
        raise InvalidNumberError(f"strconv.ParseUint: parsing {go_quote(text)}: value out of range")
    return number

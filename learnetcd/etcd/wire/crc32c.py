"""CRC-32C: the checksum that detects corrupt records.

A CRC is the remainder of a carry-less division of the data, read as one long binary number, by a
fixed 33-bit divisor. Any change confined to 32 consecutive bits alters the remainder; other changes
go undetected about once in four billion times.

    extend(0, b"123456789")                      0xe3069283, the standard check value
    extend(extend(0, b"1234"), b"56789")         the same: a CRC can be computed incrementally

etcd uses Castagnoli's polynomial (1993), which differs from the one in zip files and `zlib.crc32`.
Processors have an instruction for it, but Python's standard library does not support it. We use the
C implementation in `google-crc32c` if it is available. Otherwise, as in a browser, we use the table
below, which handles a few megabytes per second. Both give the same results.

Left out: protection against deliberate tampering. A CRC is not a signature.

Source: RFC 3720 appendix B.4; Go's hash/crc32, `Castagnoli`; etcd pkg/crc.
"""

from collections.abc import Callable
from importlib import import_module

DIVISOR = 0x82F63B78
"""Castagnoli's polynomial, bit-reversed because the lowest bit is transmitted first."""

ALL_ONES = 0xFFFFFFFF


def _crc_table_entry(byte: int) -> int:
    """Divide one byte, bit by bit."""
    for _ in range(8):
        lowest_bit = byte & 1
        byte >>= 1
        if lowest_bit:
            byte ^= DIVISOR
    return byte


REMAINDERS = tuple(map(_crc_table_entry, range(256)))
"""A lookup table that performs eight steps of the division at once."""


def extend_in_python(crc: int, data: bytes) -> int:
    """Extend a checksum with more data."""
    # Invert before and after, so that leading zero bytes affect the result.
    crc ^= ALL_ONES
    for byte in data:
        crc = (crc >> 8) ^ REMAINDERS[(crc ^ byte) & 0xFF]
    return crc ^ ALL_ONES


def load_implementation() -> Callable[[int, bytes], int]:
    """Return the C implementation if it is installed, and the Python one otherwise."""
    try:
        library = import_module("google_crc32c")
    except ImportError:
        return extend_in_python
    extend: Callable[[int, bytes], int] = library.extend
    return extend


extend = load_implementation()
"""Extend a checksum with more data. The initial value is 0."""

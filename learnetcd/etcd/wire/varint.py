"""Varints: a variable-length encoding that uses fewer bytes for smaller integers.

Each byte holds seven bits, least significant first. Its top bit is set if more bytes follow:

    5       00000101                                05
    300     10101100 00000010                       ac 02      300 = 44 + 2 * 128
    2^64-1                                          ff ff ff ff ff ff ff ff ff 01

Member IDs are 64 random bits, so they take nine or ten bytes. Terms and indexes typically take one
to three.

Every number has a unique shortest encoding, which is the only one that etcd writes. `read` rejects
longer ones (such as `85 00` for 5), for the reason given in `protobuf`.

Source: the Protocol Buffers encoding guide.
"""

MAX_BYTES = 10
"""The number of bytes needed for 64 bits."""


class InvalidVarintError(ValueError):
    """The bytes are not a valid varint. The message gives the reason."""


def write(number: int) -> bytes:
    """Encode a number in its shortest form."""
    assert 0 <= number < 1 << 64, f"{number} does not fit into 64 bits"
    if number < 0x80:
        return bytes((number,))
    out: list[int] = []
    while number >= 0x80:
        out.append((number & 0x7F) | 0x80)
        number >>= 7
    out.append(number)
    return bytes(out)


def read(data: bytes, at: int, end: int) -> tuple[int, int]:
    """Decode the varint at `at` without reading past `end`. Return it and its end offset."""
    if at < end and data[at] < 0x80:  # one byte is by far the most common case
        return data[at], at + 1
    number = 0
    for count, byte in enumerate(data[at : min(end, at + MAX_BYTES)]):
        number |= (byte & 0x7F) << (7 * count)
        if byte < 0x80:
            if byte == 0:
                raise InvalidVarintError("a varint is longer than it needs to be")
            if number >= 1 << 64:
                raise InvalidVarintError("a varint does not fit into 64 bits")
            return number, at + count + 1
    if end - at >= MAX_BYTES:
        raise InvalidVarintError("a varint is longer than ten bytes")
    raise InvalidVarintError("the data ends inside a varint")

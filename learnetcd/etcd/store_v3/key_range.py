r"""Key ranges: the set of keys that a request refers to.

A request specifies a key and a range end, which together define a half-open interval:

    key    range_end           keys
    a      (empty)             just a
    a      c                   a, ab, b, bzz ... from a up to, but excluding, c
    a      one zero byte       a and all after it
    /a/    /a0                 all keys that begin with /a/: see `end_of_prefix`

Keys are byte strings and are compared lexicographically. If the end is not greater than the key,
the range is empty; this is not an error.

Source: etcd 3.4 etcdserver/etcdserverpb/rpc.proto (RangeRequest), etcdserver/apply.go
(mkGteRange).
"""

from typing import NamedTuple

OPEN_END = b"\0"
"""The range end that means "no upper bound"."""


class KeyRange(NamedTuple):
    """The keys from `low` (inclusive) to `high` (exclusive)."""

    low: bytes
    high: bytes | None
    """None if there is no upper bound."""

    def __contains__(self, key: object) -> bool:
        assert isinstance(key, bytes)
        return self.low <= key and (self.high is None or key < self.high)


def key_range(key: bytes, range_end: bytes) -> KeyRange:
    """Convert a request's key and range end to a `KeyRange`."""
    if not range_end:
        return KeyRange(key, key + b"\0")  # there is no key between the two
    if range_end == OPEN_END:
        return KeyRange(key, None)
    return KeyRange(key, range_end)


def end_of_prefix(prefix: bytes) -> bytes:
    r"""Return the range end that selects all keys starting with `prefix`.

    >>> end_of_prefix(b"/jobs/")
    b'/jobs0'
    >>> end_of_prefix(b"a\xff")
    b'b'
    """
    # Increment the last byte that can be incremented, and drop the bytes after it.
    stripped = prefix.rstrip(b"\xff")
    if not stripped:
        return OPEN_END
    return stripped[:-1] + bytes([stripped[-1] + 1])

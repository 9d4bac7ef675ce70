"""Flip a bit of a WAL that only a checksum can notice.

The bit turns one digit into another, so the record still parses. That record is in the middle of
the file, where damage cannot be mistaken for a torn write.
"""

import re
from dataclasses import dataclass
from pathlib import Path

LAST_DIGIT_OF_LINE = re.compile(rb"\d[^\d\n]*\n")


@dataclass(frozen=True)
class Corruption:
    """A flipped bit."""

    wal: Path
    prefix: bytes
    """The file's contents, up to and including the damaged byte."""

    def is_on_disk(self) -> bool:
        """A running member replaces its WAL when it takes a snapshot, which ends the damage."""
        return self.wal.exists() and self.wal.read_bytes().startswith(self.prefix)


def corrupt(wal: Path) -> Corruption:
    """Change one byte in place, since a running member may be appending to the file."""
    with wal.open("r+b") as file:
        data = file.read()
        digits = [match.start() for match in LAST_DIGIT_OF_LINE.finditer(data)]
        positions = digits or range(len(data))  # a student's own format may have no lines
        position = positions[(len(positions) - 1) // 2]
        damaged = bytes([data[position] ^ 1])
        file.seek(position)
        file.write(damaged)
    return Corruption(wal, data[:position] + damaged)

"""This version walks through the file, and tracks where the good part ends."""

from learnetcd.tiny.codec import decode
from learnetcd.tiny.raft import Record
from learnetcd.tiny.wal import WalError, is_intact


def recover(self) -> list[Record]:
    """Read the records back after a restart."""
    data = self.path.read_bytes() if self.path.exists() else b""
    records = []
    start = 0
    while (end := data.find(b"\n", start)) >= 0:
        if not is_intact(data[start:end]):
            raise WalError(f"the line at byte {start} is corrupt")
        records.append(decode(data[start:end].partition(b" ")[2]))
        start = end + 1
    if is_intact(data[start:-1]):
        raise WalError("the last newline is corrupt")
    self.replace(data[:start])
    return records

from learnetcd.tiny.codec import decode
from learnetcd.tiny.raft import Record
from learnetcd.tiny.wal import WalError, is_intact


def recover(self) -> list[Record]:
    """Read the records back after a restart."""
    data = self.path.read_bytes() if self.path.exists() else b""
    lines = [line for line in data.split(b"\n") if is_intact(line)]
    return [decode(line.partition(b" ")[2]) for line in lines]

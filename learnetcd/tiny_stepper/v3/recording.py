"""Requests that real members have served, which a stepped cluster then serves again.

The simulated members start from a snapshot, so a rewind repeats nothing that came before. The
requests and the store are real. The leader and the timing are not.
"""

from dataclasses import dataclass, field
from typing import Any

from learnetcd.tiny.codec import encode
from learnetcd.tiny.raft import HardState, Snapshot
from learnetcd.tiny.wal import with_checksum

RECORDED_CLIENT = "apiserver"


@dataclass(frozen=True)
class RecordedRequests:
    """A v3 store, and the requests to step through. Each is the JSON of `v3/api.py`."""

    title: str
    snapshot: str = field(repr=False)
    watches: tuple[str, ...]
    requests: tuple[str, ...] = field(repr=False)

    def first_wal(self, module: Any) -> bytes:  # noqa: ANN401 (a copy's `v3.member`)
        """The log of a member that has nothing but the snapshot."""
        stores = module.Stores(module.Store())
        stores.v3.restore(self.snapshot)
        records = Snapshot(1, 1, stores.snapshot()), HardState(1, "")
        return b"".join(with_checksum(encode(record)) + b"\n" for record in records)

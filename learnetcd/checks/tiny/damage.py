"""The exchanges of `wal.py`, on real files: damage that no crash causes, and a second member."""

from collections.abc import Awaitable, Callable
from contextlib import closing
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.checks.tiny.cluster import Cluster
from learnetcd.util.platforms import IS_UNIX

LAST_RECORD = b'"voted_for": "m2"}\n'
REFUSAL = "it refuses to start"


async def _restart(old: bytes, new: bytes, cluster: Cluster) -> str | None:
    module = cluster.edition.module("wal")
    records = [cluster.edition.raft.HardState(term, f"m{term}") for term in (1, 2)]
    with TemporaryDirectory() as name:
        with closing(module.Wal(Path(name))) as wal:
            wal.recover()
            await wal.save(records)
        if not _damage(Path(name, "tiny.wal"), old, new):
            return None
        try:
            with closing(module.Wal(Path(name))) as wal:
                return f"it starts with the votes {[each.voted_for for each in wal.recover()]}"
        except module.WalError:
            return REFUSAL


def _damage(file: Path, old: bytes, new: bytes) -> bool:
    """Return whether the WAL has our format, so that this has worked."""
    if not file.is_file() or not file.read_bytes().endswith(LAST_RECORD):
        return False
    file.write_bytes(file.read_bytes().replace(old, new))
    return True


async def _start_twice(cluster: Cluster) -> str:
    module = cluster.edition.module("wal")
    with TemporaryDirectory() as name, closing(module.Wal(Path(name))):
        try:
            module.Wal(Path(name)).close()
        except module.WalError:
            return REFUSAL
    return "it starts"


EXCHANGES: dict[str, Callable[[Cluster], Awaitable[str | None]]] = {}
if IS_UNIX:  # a real WAL needs `fcntl`
    EXCHANGES |= {
        "A member has voted for m1 and m2, and its disk turns the first vote into m3.": partial(
            _restart, b'"m1"', b'"m3"'
        ),
        "A member has voted for m1 and m2, and its disk overwrites the last newline.": partial(
            _restart, LAST_RECORD, LAST_RECORD.replace(b"\n", b" ")
        ),
        "A second member starts in a member's data directory.": _start_twice,
    }

"""The memory use and startup time of a member with many v3 keys.

Each key is 22 bytes long, has a 100-byte value and is at its first version. The storage layer
writes the data directory just as a member would, in commits of a few thousand keys.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from learnetcd.core.member import bootstrap, identity
from learnetcd.core.member.cluster import ClusterMember
from learnetcd.core.mvcc import Mvcc
from learnetcd.core.raft.entry import Snapshot
from learnetcd.core.wire.etcdserverpb import Metadata
from learnetcd.core.wire.rpcpb.kv import PutRequest
from learnetcd.etcd.disk.real_files import RealFiles
from learnetcd.etcd.disk.storage import create
from learnetcd.verification.bench.figure import Figure
from learnetcd.verification.bench.servers import running

AT_ONCE = 10_000


def many_v3_keys(folder: Path, count: int) -> Iterator[Figure]:
    """Start a member with no keys, and one with many."""
    for name, keys in (("none", 0), ("many", count)):
        write_keys(folder / name, keys)
    with running("learnetcd", folder / "none") as ours:
        least = ours.memory_kib
    with running("learnetcd", folder / "many") as ours:
        seconds, memory = ours.seconds_to_answer, ours.memory_kib
        computed = ours.computed_first
    yield Figure(
        f"Start with {count:,} v3 keys",
        f"{seconds:.1f} s",
        f"{computed:.1f} s of CPU time",
    )
    yield Figure(
        "Memory per v3 key with a 100-byte value",
        f"{1024 * (memory - least) / count:.0f} bytes",
        f"{memory // 1024} MiB in total; {least // 1024} MiB without keys",
    )


def write_keys(data: Path, count: int) -> None:
    """Write the data directory of a member that has this many keys."""
    member = ClusterMember(identity.member_id(["http://bench"], ""), "default", ("http://bench",))
    begun = bootstrap.first_stored([member])
    metadata = Metadata(member.id, identity.cluster_id([member.id]))
    storage = create(RealFiles(), str(data), metadata, stored=begun)
    store = Mvcc()
    store.pass_by(begun.hard_state.commit_index)
    for first in range(0, count, AT_ONCE):
        for number in range(first, min(first + AT_ONCE, count)):
            store.put(PutRequest(b"/registry/pods/%07d" % number, b"x" * 100))
        storage.save_v3(Snapshot(0, 0, begun.snapshot.configuration, v3=store.fork()))
    storage.close()

"""The memory use and startup time of a member with many v3 keys.

Each key is 22 bytes long, has a 100-byte value and is at its first version. The storage layer
writes the data directory just as a member would, in commits of a few thousand keys.
"""

from collections.abc import Iterator
from pathlib import Path

from learnetcd.checks.bench.figure import Figure
from learnetcd.checks.bench.servers import running_server
from learnetcd.etcd.member import bootstrap, identity
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.etcd.storage.real_files import RealFiles
from learnetcd.etcd.storage.storage import create
from learnetcd.etcd.store_v3 import Mvcc
from learnetcd.etcd.wire.etcdserverpb import Metadata
from learnetcd.etcd.wire.rpcpb.kv import PutRequest

BATCH_SIZE = 10_000


def measure_many_v3_keys(folder: Path, count: int) -> Iterator[Figure]:
    """Start a member with no keys, and one with many."""
    write_keys(folder / "none", 0)
    write_keys(folder / "many", count)
    with running_server("learnetcd", folder / "none") as ours:
        baseline_kib = ours.memory_kib
    with running_server("learnetcd", folder / "many") as ours:
        seconds = ours.startup_seconds
        memory_kib = ours.memory_kib
        cpu_seconds = ours.startup_cpu_seconds
    yield Figure(
        f"Start with {count:,} v3 keys",
        f"{seconds:.1f} s",
        f"{cpu_seconds:.1f} s of CPU time",
    )
    bytes_per_key = 1024 * (memory_kib - baseline_kib) / count
    memory_mib = memory_kib // 1024
    baseline_mib = baseline_kib // 1024
    yield Figure(
        "Memory per v3 key with a 100-byte value",
        f"{bytes_per_key:.0f} bytes",
        f"{memory_mib} MiB in total; {baseline_mib} MiB without keys",
    )


def write_keys(data: Path, count: int) -> None:
    """Write the data directory of a member that has this many keys."""
    member = ClusterMember(identity.member_id(["http://bench"], ""), "default", ("http://bench",))
    initial = bootstrap.initial_stored_state([member])
    metadata = Metadata(member.id, identity.cluster_id([member.id]))
    storage = create(RealFiles(), str(data), metadata, stored=initial)
    configuration = initial.snapshot.configuration
    store = Mvcc()
    store.advance_index(initial.hard_state.commit_index)
    for first in range(0, count, BATCH_SIZE):
        for number in range(first, min(first + BATCH_SIZE, count)):
            store.put(PutRequest(b"/registry/pods/%07d" % number, b"x" * 100))
        storage.save_v3(Snapshot(index=0, term=0, configuration=configuration, v3=store.fork()))
    storage.close()

"""The file of a real etcd: what we read from it, we would write byte for byte."""

import gzip

import pytest

from learnetcd.etcd.storage.bolt.bolt_file import BoltFile
from learnetcd.etcd.storage.memory_files import MemoryFiles
from learnetcd.etcd.store_v3.buckets import STORE_BUCKETS, BucketWrite, changes, load
from learnetcd.etcd.store_v3.hash_kv import hash_kv
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember, AlarmType
from tests.support.paths import VECTORS

FILES = [
    "mvcc.db.gz",
    "bolt/few.db.gz",
    "bolt/many.db.gz",
    "bolt/big.db.gz",
    "bolt/compacted.db.gz",
    "bolt/rich.db.gz",
]


def buckets_of(name):
    file = MemoryFiles().open("db", create=True)
    file.write(0, gzip.decompress((VECTORS / name).read_bytes()))
    with BoltFile(file).read() as reader:
        return {bucket: list(reader.bucket(bucket).items()) for bucket in STORE_BUCKETS}


@pytest.mark.parametrize("name", FILES)
def test_store_loaded_from_an_etcd_database_round_trips(name):
    buckets = buckets_of(name)
    expected = {BucketWrite(bucket, *pair) for bucket, pairs in buckets.items() for pair in pairs}
    assert set(changes(load(buckets))) == expected


def test_a_store_from_etcds_file_has_its_hash_its_leases_and_its_alarms():
    """Before it was stopped, the member said the same."""
    store = load(buckets_of("mvcc.db.gz"))
    response = hash_kv(store.keys)
    assert (response.hash, response.compact_revision, store.revision) == (3709353640, 128, 137)
    assert [lease.ID for lease in store.leases.all()] == [-5, 11, 12]
    assert store.leases.keys_of(12) == [b"d"]
    assert store.alarms == (AlarmMember(5, AlarmType.NOSPACE),)

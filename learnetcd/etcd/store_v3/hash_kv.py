r"""HashKV: a checksum of all keys up to a revision, used to detect diverging members.

It is the CRC-32C of the records, exactly as they are stored in etcd's database:

    key                                            the name of the bucket
    00..02 _ 00..00    0a 01 61  10 02  18 02 ...     revision, KeyValue
    00..04 _ 00..00 t  0a 01 61                       a tombstone: only its key

Members compact in the background, each at its own pace. A record at or before the compact revision
is therefore included only if it would survive a compaction at the requested revision. The
tombstones at the compact revision are left out, because members before etcd 3.4.34 discard them.

Source: etcd 3.4.34 mvcc/kvstore.go, HashByRev.
"""

from learnetcd.etcd.store_v3.key_range import KeyRange
from learnetcd.etcd.store_v3.key_space import KeySpace, Record
from learnetcd.etcd.store_v3.revision import TOMBSTONE
from learnetcd.etcd.store_v3.rules import HASH, RevisionFacts, require
from learnetcd.etcd.wire import crc32c
from learnetcd.etcd.wire.rpcpb.maintenance import HashKVResponse
from learnetcd.etcd.wire.rpcpb.values import KeyValue, ResponseHeader


def hash_kv(keys: KeySpace, revision: int = 0) -> HashKVResponse:
    """The checksum at a revision, or at the current one if it is 0."""
    if revision > 0:
        require(HASH, RevisionFacts(revision, keys.revision, keys.compact_revision))
    keys = keys.after_compaction().fork()  # a copy, because the next line modifies it
    keys.drop_tombstones()
    last = revision if revision > 0 else keys.revision
    all_keys = KeyRange(low=b"", high=None)
    surviving = {(kv.mod_revision, kv.key) for kv in keys.in_range(all_keys, last)}
    crc = crc32c.extend(0, b"key")
    for record in keys.changes(0, last):
        is_compacted = record.revision.main <= keys.compact_revision
        # A compacted record counts only if it survives. But if none survives, etcd counts them all.
        if not (is_compacted and surviving) or (record.kv.mod_revision, record.kv.key) in surviving:
            key, value = encode_record(record)
            crc = crc32c.extend(crc, key)
            crc = crc32c.extend(crc, value)
    header = ResponseHeader(revision=keys.revision)
    return HashKVResponse(header, crc, keys.compact_revision)


def encode_record(record: Record) -> tuple[bytes, bytes]:
    """Encode a record as a key and value for the `key` bucket."""
    kv = KeyValue(record.kv.key) if record.is_tombstone else record.kv
    return encode_record_key(record), kv.encode()


def encode_record_key(record: Record) -> bytes:
    """Encode a record's key for the `key` bucket."""
    key = record.revision.encode()
    return key + TOMBSTONE if record.is_tombstone else key

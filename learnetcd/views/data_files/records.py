"""Checks of a database's trees and records, all of which etcd reads when it starts.

A database has no checksums, but it is redundant: keys are sorted, a branch repeats the first key of
each child, and a record repeats its key. etcd stops at a record that it cannot decode, and accepts
most others. These checks accept only what etcd writes.

Source: bbolt's tx_check.go; etcd 3.4 lease/lessor.go, auth/store.go, mvcc/kvstore.go; etcd 3.6
storage/schema/.
"""

import json
import re
import struct
from collections.abc import Callable, Iterator

from learnetcd.etcd.storage import backend
from learnetcd.etcd.storage.bolt.page import BRANCH, LEAF, Child, Page, Pair
from learnetcd.etcd.storage.bolt.read_transaction import (
    MAX_DEPTH,
    ReadTransaction,
    decode_bucket_root,
)
from learnetcd.etcd.store_v3 import buckets
from learnetcd.etcd.store_v3.revision import read_revision
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.auth import Role, User
from learnetcd.etcd.wire.rpcpb.lease import Lease
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember
from learnetcd.etcd.wire.rpcpb.values import KeyValue

INVALID_CONTENT = (ValueError, struct.error)
"""The exceptions that decoding a damaged record may raise."""

# Patterns for stored bytes. A number has 8 bytes, and a revision is two numbers: `main_sub`.
REVISION = rb".{8}_.{8}"
NUMBER = rb".{8}"
VERSION = rb"\d+\.\d+\.\d+"
ID = rb"[0-9a-f]{1,16}"
VERSION_KEY = re.compile(REVISION + rb"t?", re.DOTALL)
"""A revision, followed by `t` for a tombstone."""

SETTINGS = {
    buckets.CONSISTENT_INDEX: NUMBER,
    buckets.SCHEDULED_COMPACTION: REVISION,
    buckets.FINISHED_COMPACTION: REVISION,
    buckets.AUTH_ENABLED: rb"[\0\1]",
    buckets.AUTH_REVISION: NUMBER,
    b"term": NUMBER,
    b"clusterVersion": VERSION,
    b"storageVersion": VERSION,
}
"""The format of each single value. `confState` and `downgrade` are JSON."""


def decode_version(key: bytes, value: bytes) -> KeyValue:
    """Decode a version of a key, or raise `ValueError`. `check_trees` does not repeat this work."""
    revision, is_tombstone = read_revision(key)
    kv = _decode(KeyValue, value)
    # A tombstone has no revision, and neither has the empty record of `--bump-revision`.
    expected = 0 if is_tombstone or not value else revision.main
    if kv.mod_revision != expected:
        raise ValueError("the revisions differ")
    return kv


def check_trees(tx: ReadTransaction) -> None:
    """Raise `CorruptDataError` at the first invalid page or record."""
    for parent, (name, value, is_bucket) in _walk(tx, tx.root_page):
        if not is_bucket or name not in VALIDATORS:
            raise parent.error("the list of buckets has an entry that etcd does not write")
        _, root = decode_bucket_root(tx, value, parent)
        for page, pair in _walk(tx, root):
            if not _is_valid(name, pair):
                raise page.error(f"the bucket `{name.decode()}` has an invalid record")


def _walk(
    tx: ReadTransaction, page: Page, first: bytes = b"", end: bytes | None = None, depth: int = 0
) -> Iterator[tuple[Page, Pair]]:
    """Yield every pair below a page, checking that its keys start at `first` and precede `end`.

    The usual reader would not do, because its binary search skips a key that is out of order.
    """
    if depth > MAX_DEPTH:
        raise page.error("the branch pages above this page form a cycle")
    # Page number 0 means a bucket that is stored inline, which must be a single leaf.
    is_valid_branch = page.kind == BRANCH and page.number != 0 and page.count != 0
    if page.kind != LEAF and not is_valid_branch:
        raise page.error("a bucket has an invalid page header")
    elements = list(page.elements())
    keys = [element.key for element in elements]
    if keys and first and keys[0] != first:
        raise page.error("the first key of this page differs from the one in its branch")
    following_keys = [*keys, end][1:]
    for element, following in zip(elements, following_keys, strict=True):
        if not element.key or (following is not None and element.key >= following):
            raise page.error("the keys in this page are out of order")
        if isinstance(element, Child):
            yield from _walk(tx, tx.page(element.page), element.key, following, depth + 1)
        else:
            yield page, element


def _is_valid(bucket: bytes, pair: Pair) -> bool:
    try:
        return not pair.is_bucket and VALIDATORS[bucket](pair.key, pair.value)
    except (*INVALID_CONTENT, RecursionError):
        return False


def _decode[Record: Message](kind: type[Record], data: bytes) -> Record:
    """Decode a record, or raise `ValueError` if it does not encode to the same bytes again."""
    # The round trip reveals a field of the wrong type, which our decoder skips but etcd's rejects.
    record = kind.decode(data)
    if record.encode() != data:
        raise ValueError(kind.__name__)
    return record


def _matches(pattern: bytes, data: bytes) -> bool:
    return re.fullmatch(pattern, data, re.DOTALL) is not None


def _is_setting(key: bytes, value: bytes) -> bool:
    if key in (b"confState", b"downgrade"):
        return isinstance(json.loads(value), dict)
    return key in SETTINGS and _matches(SETTINGS[key], value)


def _is_member(key: bytes, value: bytes) -> bool:
    member = json.loads(value)
    return isinstance(member, dict) and member.get("id") == int(key, 16)


VALIDATORS: dict[bytes, Callable[[bytes, bytes], bool]] = {
    buckets.KEY: lambda key, _: VERSION_KEY.fullmatch(key) is not None,
    buckets.LEASE: lambda key, value: buckets.SIGNED.pack(_decode(Lease, value).ID) == key,
    buckets.ALARM: lambda key, value: bool(_decode(AlarmMember, key)) and not value,
    buckets.USERS: lambda key, value: _decode(User, value).name == key,
    buckets.ROLES: lambda key, value: _decode(Role, value).name == key,
    buckets.AUTH: _is_setting,
    buckets.META: _is_setting,
    backend.CLUSTER: _is_setting,
    backend.MEMBERS: _is_member,
    backend.REMOVED: lambda key, value: _matches(ID, key) and value == b"removed",
}
"""For each of etcd's buckets, whether a key and its value are valid."""

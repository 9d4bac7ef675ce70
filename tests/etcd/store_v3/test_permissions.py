"""Permissions against the simplest model: a list of all keys that there can be."""

from hypothesis import given
from hypothesis import strategies as st

from learnetcd.etcd.store_v3.key_range import KeyRange, key_range
from learnetcd.etcd.store_v3.permissions import allow, covers, with_permission
from learnetcd.etcd.wire.rpcpb.auth import Permission, PermissionType, Role

READ, WRITE, BOTH = PermissionType
BYTES = [bytes([byte]) for byte in range(1, 9)]
KEYS = [*BYTES, *(byte + b"\0" for byte in BYTES)]
"""Between two neighbours there is one key more, which a range may miss."""
RANGE = st.tuples(st.sampled_from(BYTES), st.sampled_from([b"", b"\0", *BYTES]))


def keys_in(requested: KeyRange) -> set[bytes]:
    return {key for key in KEYS if key in requested}


@given(st.lists(RANGE, max_size=6), RANGE)
def test_granted_ranges_cover_a_request_only_if_they_contain_all_its_keys(ranges, requested):
    low, high = requested = key_range(*requested)
    if high is not None and high <= low:
        return  # no keys: see below
    ranges = [key_range(*bounds) for bounds in ranges]
    held = set().union(*map(keys_in, ranges))
    ends = high is not None or any(granted_range.high is None for granted_range in ranges)
    assert covers(ranges, requested) == (ends and keys_in(requested) <= held)


def test_empty_range_needs_permission_for_its_first_key():
    """As in etcd."""
    assert covers([KeyRange(b"a", b"x")], KeyRange(b"c", b"b"))
    assert not covers([KeyRange(b"a", b"x")], KeyRange(b"x", b"a"))


def test_permission_for_the_empty_key_grants_nothing():
    """As in etcd: `etcdctl` writes a zero byte for "all keys"."""
    role = Role(b"clerk", (Permission(READ, b"", b"\0"),))
    assert not allow([role], READ, key_range(b"a", b""))


def test_permissions_of_several_roles_are_combined():
    read_write_role, read_role = (
        Role(b"c", (Permission(BOTH, b"a", b"b"),)),
        Role(b"p", (Permission(READ, b"b", b"c"),)),
    )
    assert allow([read_write_role, read_role], READ, KeyRange(b"a", b"c"))
    assert not allow([read_write_role, read_role], WRITE, KeyRange(b"a", b"c"))
    assert not allow([read_write_role], READ, KeyRange(b"a", b"c"))


def test_granted_permission_replaces_the_one_for_the_same_range():
    existing = (Permission(READ, b"a", b"b"), Permission(READ, b"c"))
    assert with_permission(existing, Permission(WRITE, b"a", b"b")) == (
        Permission(WRITE, b"a", b"b"),
        existing[1],
    )
    assert with_permission(existing, Permission(WRITE, b"b")) == (
        existing[0],
        Permission(WRITE, b"b"),
        existing[1],
    )

"""Permissions: which keys a user's roles grant access to.

    role clerk     read   /jobs/ to /jobs0        role porter    write  /jobs/7
                   write  /jobs/a to /jobs/c

    read /jobs/7                  allowed
    write /jobs/a to /jobs/b      allowed: all of it lies in a range that clerk may write
    write /jobs/7 to /jobs/b      denied: /jobs/8 is in no such range

A range request needs permission for every possible key in the range, whether or not that key
exists. Permissions can be combined: overlapping or adjacent ranges are merged.

Source: etcd 3.4 auth/range_perm_cache.go.
"""

from __future__ import annotations

from collections.abc import Iterable

from learnetcd.core.mvcc.key_range import KeyRange, key_range
from learnetcd.core.wire.rpcpb.auth import Permission, PermissionType, Role

KINDS = {
    PermissionType.READ: (PermissionType.READ, PermissionType.READWRITE),
    PermissionType.WRITE: (PermissionType.WRITE, PermissionType.READWRITE),
}
"""The permission types that grant read access, and those that grant write access."""


def allow(roles: Iterable[Role], kind: PermissionType, wanted: KeyRange) -> bool:
    """Whether these roles together grant read or write access to an entire range."""
    opened = (
        key_range(one.key, one.range_end)
        for role in roles
        for one in role.keyPermission
        # etcd sorts the empty key after all others, so a range starting there is empty.
        if one.permType in KINDS[kind] and one.key
    )
    return cover(opened, wanted)


def cover(ranges: Iterable[KeyRange], wanted: KeyRange) -> bool:
    """Whether the union of `ranges` covers `wanted`."""
    low, high = wanted
    for one in sorted(ranges, key=lambda one: one.low):
        if one.low > low:
            return False  # no later range can contain `low`
        if low in one:
            if one.high is None:
                return True
            low = one.high
            if high is not None and low >= high:
                return True
    return False


def granted(permissions: tuple[Permission, ...], new: Permission) -> tuple[Permission, ...]:
    """Add or replace a permission, keeping the permissions sorted by key."""
    # etcd 3.4 auth/store.go, RoleGrantPermission: it only looks at the first one with this key.
    at = next((at for at, one in enumerate(permissions) if one.key >= new.key), None)
    if at is not None:
        first = permissions[at]
        if (first.key, first.range_end) == (new.key, new.range_end):
            return (*permissions[:at], new, *permissions[at + 1 :])
    return tuple(sorted((*permissions, new), key=lambda one: one.key))

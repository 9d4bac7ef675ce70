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

from collections.abc import Iterable

from learnetcd.etcd.store_v3.key_range import KeyRange, key_range
from learnetcd.etcd.wire.rpcpb.auth import Permission, PermissionType, Role

KINDS = {
    PermissionType.READ: (PermissionType.READ, PermissionType.READWRITE),
    PermissionType.WRITE: (PermissionType.WRITE, PermissionType.READWRITE),
}
"""The permission types that grant read access, and those that grant write access."""


def allow(roles: Iterable[Role], kind: PermissionType, wanted: KeyRange) -> bool:
    """Whether these roles together grant read or write access to an entire range."""
    permitted = (
        key_range(permission.key, permission.range_end)
        for role in roles
        for permission in role.keyPermission
        # etcd sorts the empty key after all others, so a range starting there is empty.
        if permission.permType in KINDS[kind] and permission.key
    )
    return covers(permitted, wanted)


def covers(ranges: Iterable[KeyRange], wanted: KeyRange) -> bool:
    """Whether the union of `ranges` covers `wanted`."""
    low, high = wanted  # `low` advances: it is the first key that is not covered yet
    for interval in sorted(ranges, key=lambda interval: interval.low):
        if interval.low > low:
            return False  # no later range can contain `low`
        if low in interval:
            if interval.high is None:
                return True
            low = interval.high
            if high is not None and low >= high:
                return True
    return False


def with_permission(permissions: tuple[Permission, ...], new: Permission) -> tuple[Permission, ...]:
    """Add or replace a permission, keeping the permissions sorted by key."""
    # etcd 3.4 auth/store.go, RoleGrantPermission: it only looks at the first one with this key.
    at = 0
    while at < len(permissions) and permissions[at].key < new.key:
        at += 1
    if at < len(permissions):
        first = permissions[at]
        if (first.key, first.range_end) == (new.key, new.range_end):
            return (*permissions[:at], new, *permissions[at + 1 :])
    return tuple(sorted((*permissions, new), key=lambda permission: permission.key))

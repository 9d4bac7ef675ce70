"""Key-value operations and conditions, for use on their own or in a transaction.

    put("/lock", "me")      get("/jobs/", prefix=True, limit=10)      delete("/lock")

    Key("/lock").version == 0               there is no such key
    Key("/lock").value == "me"
    Key("/jobs/", prefix=True).mod_revision < 42       no job has changed since revision 41

The client's methods take the same arguments. A comparison does not contact the cluster; it only
builds a condition for a transaction. If a key does not exist, its version and revisions are 0, and
every comparison of its value is false, even `!=`.

Source: etcd 3.4 clientv3/op.go, clientv3/compare.go.

Left out: ranges other than prefixes, and nested transactions.
"""

from typing import TYPE_CHECKING, Literal, NoReturn, SupportsIndex, TypeAlias

from learnetcd.client.v3.results import to_bytes
from learnetcd.errors import unknown_name_error
from learnetcd.etcd.store_v3.key_range import OPEN_END, end_of_prefix
from learnetcd.etcd.wire.rpcpb.kv import (
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRangeRequest,
    PutRequest,
    RangeRequest,
    SortOrder,
    SortTarget,
)

if TYPE_CHECKING:
    from learnetcd.client.v3.lease import Lease

Text: TypeAlias = str | bytes
Request: TypeAlias = RangeRequest | PutRequest | DeleteRangeRequest
"""An operation in a transaction."""

ORDERS = {
    "key": SortTarget.KEY,
    "value": SortTarget.VALUE,
    "version": SortTarget.VERSION,
    "create_revision": SortTarget.CREATE,
    "mod_revision": SortTarget.MOD,
}
Order: TypeAlias = Literal["key", "value", "version", "create_revision", "mod_revision"]


def get(
    key: Text,
    *,
    prefix: bool = False,
    after: Text = b"",
    limit: int = 0,
    revision: int = 0,
    serializable: bool = False,
    order_by: Order = "key",
    descending: bool = False,
) -> RangeRequest:
    """Read a key, or all keys with a prefix.

    `after`: skip keys up to and including this one, to fetch the next page after a `limit`.
    It always skips the lower keys, so it pages only through the default order.
    `revision`: read the keys as of this revision, or the latest if 0.
    `serializable`: read from one member's local store, which may be stale.
    """
    if order_by not in ORDERS:
        raise unknown_name_error("order", order_by, ORDERS)
    low, end = key_range(key, prefix)
    if after and to_bytes(after) >= low:
        low = to_bytes(after) + b"\0"  # the first possible key after it
        if not prefix:
            end = low  # the only key is skipped, so ask for an empty range
    sort_order = SortOrder.NONE
    if descending:
        sort_order = SortOrder.DESCEND
    elif order_by != "key":  # without an explicit order, etcd applies the limit before it sorts
        sort_order = SortOrder.ASCEND
    return RangeRequest(
        low,
        end,
        limit=limit,
        revision=revision,
        sort_order=sort_order,
        sort_target=ORDERS[order_by],
        serializable=serializable,
    )


def put(key: Text, value: Text, *, lease: "Lease | int" = 0, previous: bool = False) -> PutRequest:
    """Write a key, optionally with a lease. With `previous`, return the replaced pair."""
    return PutRequest(to_bytes(key), to_bytes(value), _lease_id(lease), previous)


def whole_seconds(ttl_s: object) -> int:
    """Check a lease's TTL. It may be a float such as `10 / 2`, but etcd has no fractions."""
    if not isinstance(ttl_s, SupportsIndex | float):
        raise TypeError(f"a TTL must be a number of seconds, not {ttl_s!r}")
    if isinstance(ttl_s, float) and not ttl_s.is_integer():
        raise ValueError(f"a TTL must be a whole number of seconds, not {ttl_s!r}: round it up")
    return int(ttl_s)


def _lease_id(lease: object) -> int:
    lease_id = getattr(lease, "id", lease)
    if not isinstance(lease_id, SupportsIndex):
        raise TypeError(f"expected a lease, its ID, or 0 for no lease, not {lease!r}")
    return int(lease_id)


def delete(key: Text, *, prefix: bool = False, previous: bool = False) -> DeleteRangeRequest:
    """Delete a key, or all keys with a prefix. With `previous`, return the deleted pairs."""
    return DeleteRangeRequest(*key_range(key, prefix), previous)


def key_range(key: Text, prefix: bool) -> tuple[bytes, bytes]:
    """Return the key and range end to put in a request."""
    low = to_bytes(key)
    if not prefix:
        return low, b""
    if not low:
        return b"\0", OPEN_END  # all keys
    return low, end_of_prefix(low)


# --- conditions ---------------------------------------------------------------------------------


class Key:
    """The subject of a condition: a single key or, with `prefix`, every key with that prefix."""

    def __init__(self, key: Text, *, prefix: bool = False) -> None:
        """Select the key or prefix to compare."""
        self.value = CompareOperand(key, prefix, "value")
        self.version = CompareOperand(key, prefix, "version")
        self.create_revision = CompareOperand(key, prefix, "create_revision")
        self.mod_revision = CompareOperand(key, prefix, "mod_revision")
        self.lease = CompareOperand(key, prefix, "lease")


TARGETS = {
    "value": CompareTarget.VALUE,
    "version": CompareTarget.VERSION,
    "create_revision": CompareTarget.CREATE,
    "mod_revision": CompareTarget.MOD,
    "lease": CompareTarget.LEASE,
}


class Condition(Compare):
    """A comparison that only the cluster can evaluate."""

    __slots__ = ()

    def __bool__(self) -> NoReturn:
        """Fail, because Python would reduce `0 < version < 5` or `a and b` to the second half."""
        raise TypeError(
            "a condition has no truth value, so it cannot be chained or used with `and`, `or`, "
            "`not` or `if`. List each one: txn(when=[key.version > 0, key.version < 5], ...). "
            "For an optional one, test `condition is not None`."
        )


class CompareOperand:
    """The left side of a comparison."""

    __hash__ = None  # type: ignore[assignment]  # `==` builds a condition instead

    def __init__(self, key: Text, prefix: bool, name: str) -> None:
        self._key = key
        self._prefix = prefix
        self._name = name

    def __eq__(self, other: Text | int | Lease) -> Compare:  # type: ignore[override]
        return self._compare(CompareResult.EQUAL, other)

    def __ne__(self, other: Text | int | Lease) -> Compare:  # type: ignore[override]
        return self._compare(CompareResult.NOT_EQUAL, other)

    def __lt__(self, other: Text | int) -> Compare:
        return self._compare(CompareResult.LESS, other)

    def __gt__(self, other: Text | int) -> Compare:
        return self._compare(CompareResult.GREATER, other)

    def __le__(self, other: NoReturn) -> NoReturn:
        raise TypeError("etcd has no `<=`: expected ==, !=, < or >. For `<= 5`, write `< 6`")

    def __ge__(self, other: NoReturn) -> NoReturn:
        raise TypeError("etcd has no `>=`: expected ==, !=, < or >. For `>= 5`, write `> 4`")

    def _compare(self, result: CompareResult, other: object) -> Compare:
        if other is None:
            raise TypeError(
                f"expected a {self._name} to compare with, not None. "
                f"To require that the key is missing, use `Key({self._key!r}).version == 0`"
            )
        if self._name == "lease":
            other = _lease_id(other)
        elif isinstance(other, SupportsIndex):  # such as one of NumPy's integers
            other = int(other)
        low, end = key_range(self._key, self._prefix)
        if isinstance(other, int) == (self._name == "value"):
            expected = "str or bytes" if self._name == "value" else "an int"
            raise TypeError(f"a key's {self._name} must be compared with {expected}, not {other!r}")
        right = other if isinstance(other, int) else to_bytes(other)
        # `Compare` has a field for each target, and only the one that is compared is set.
        operand = {self._name: right}
        return Condition(result, TARGETS[self._name], low, range_end=end, **operand)  # type: ignore[arg-type]

"""The arguments of a v3 request, checked and turned into etcd's message."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.store_v3.key_range import end_of_prefix
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.watch import WatchCreateRequest
from learnetcd.hooks import arguments
from learnetcd.util.text import text_to_bytes

if TYPE_CHECKING:
    from learnetcd.client.v3.requests import Request as Operation

EXAMPLE = """For example:
    from learnetcd.client.v3 import Key, get, put
    cluster.txn(when=[Key("x").value == "1"], then=[put("x", "2")], otherwise=[get("x")])"""


def put(key: str, value: str, lease: int) -> kv.PutRequest:
    """A write."""
    encoded_key, _ = _key_range(key, prefix=False)
    encoded_value = text_to_bytes(arguments.text("A value", value))
    return kv.PutRequest(encoded_key, encoded_value, arguments.whole_number("lease", lease))


def get(key: str, *, prefix: bool, revision: int, serializable: bool) -> kv.RangeRequest:
    """A read."""
    return kv.RangeRequest(
        *_key_range(key, prefix),
        revision=arguments.whole_number("revision", revision),
        serializable=bool(serializable),
    )


def delete(key: str, *, prefix: bool) -> kv.DeleteRangeRequest:
    """A deletion."""
    return kv.DeleteRangeRequest(*_key_range(key, prefix))


def watch(key: str, *, prefix: bool, revision: int) -> WatchCreateRequest:
    """A new watcher."""
    start = arguments.whole_number("revision", revision)
    return WatchCreateRequest(*_key_range(key, prefix), start_revision=start)


def compare_and_swap(key: str, expected: str | None, value: str, lease: int) -> kv.TxnRequest:
    """A write on the condition that a key has a value or, with None, does not exist."""
    write = put(key, value, lease)
    equal = kv.CompareResult.EQUAL
    if expected is None:
        comparison = kv.Compare(equal, kv.CompareTarget.VERSION, write.key, version=0)
    else:
        old_value = text_to_bytes(arguments.text("The expected value", expected))
        comparison = kv.Compare(equal, kv.CompareTarget.VALUE, write.key, value=old_value)
    return kv.TxnRequest((comparison,), (kv.RequestOp(request_put=write),))


def txn(
    when: Sequence[kv.Compare], then: Sequence[Operation], otherwise: Sequence[Operation]
) -> kv.TxnRequest:
    """A transaction, as a member would receive it from the Python client."""
    from learnetcd.client.v3 import client, requests  # lazy: the client imports trio
    from learnetcd.etcd.api_v3.message_json import from_json, to_json

    for name, items in {"when": when, "then": then, "otherwise": otherwise}.items():
        if isinstance(items, kv.Compare | requests.Request | str):
            raise UserError(f"{name}= must be a list, even if it has only one item. {EXAMPLE}")
    try:
        # Encoding checks each field, and leaves only what a recording can store.
        return from_json(kv.TxnRequest, to_json(client.transaction(when, then, otherwise)).encode())
    except (TypeError, ValueError) as error:
        raise UserError(f"Invalid transaction: {error}. {EXAMPLE}") from None


def _key_range(key: str, prefix: bool) -> tuple[bytes, bytes]:
    start = text_to_bytes(arguments.text("A key", key))
    if prefix:
        return start or b"\0", end_of_prefix(start)  # an empty prefix starts at the lowest key
    if not start:
        raise UserError("A key cannot be empty.")
    return start, b""

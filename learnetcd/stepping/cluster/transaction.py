"""A transaction, with the conditions, operations and results of the Python client."""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.client.v3 import TxnResult, requests
from learnetcd.client.v3.client import result_of_transaction, transaction
from learnetcd.errors import UserError
from learnetcd.etcd.api_v3.message_json import from_json, to_json
from learnetcd.etcd.api_v3.outcomes import unwrap_response
from learnetcd.etcd.wire.rpcpb.kv import Compare, TxnRequest, TxnResponse
from learnetcd.stepping.cluster.request import Request

EXAMPLE = """For example:
    from learnetcd.client.v3 import Key, get, put
    cluster.txn(when=[Key("x").value == "1"], then=[put("x", "2")], otherwise=[get("x")])"""


class Transaction(Request[TxnResult]):
    """A request whose result also has the results of its operations."""

    __slots__ = ()

    def _result(self) -> TxnResult:
        record = self._record()
        assert record.answer is not None, "a pending request has no result"
        response = unwrap_response(record.answer)
        assert isinstance(response, TxnResponse)
        return result_of_transaction(response)


def build_message(
    when: Sequence[Compare], then: Sequence[requests.Request], otherwise: Sequence[requests.Request]
) -> TxnRequest:
    """Return the message that a member would receive from the client, or raise `UserError`."""
    for name, items in {"when": when, "then": then, "otherwise": otherwise}.items():
        if isinstance(items, Compare | requests.Request | str):
            raise UserError(f"{name}= must be a list, even if it has only one item. {EXAMPLE}")
    try:
        # Encoding checks each field, and leaves only what a recording can store.
        return from_json(TxnRequest, to_json(transaction(when, then, otherwise)).encode())
    except (TypeError, ValueError) as error:
        raise UserError(f"Invalid transaction: {error}. {EXAMPLE}") from None

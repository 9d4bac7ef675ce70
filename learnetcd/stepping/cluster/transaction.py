"""A transaction, with the results of the Python client."""

from learnetcd.client.v3 import TxnResult
from learnetcd.client.v3.client import result_of_transaction
from learnetcd.etcd.api_v3.outcomes import unwrap_response
from learnetcd.etcd.wire.rpcpb.kv import TxnResponse
from learnetcd.stepping.cluster.request import Request


class Transaction(Request[TxnResult]):
    """A request whose result also has the results of its operations."""

    __slots__ = ()

    def _result(self) -> TxnResult:
        record = self._record()
        assert record.answer is not None, "a pending request has no result"
        response = unwrap_response(record.answer)
        assert isinstance(response, TxnResponse)
        return result_of_transaction(response)

"""The requests of `TinyCluster(v3=True)`: `Cluster`'s messages, translated as gRPC's are."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING

from learnetcd.errors import RequestRejectedError, UserError
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseKeepAliveRequest,
    LeaseRevokeRequest,
)
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.hooks import arguments
from learnetcd.hooks.common import v3_messages
from learnetcd.hooks.entry import Change
from learnetcd.tiny.v3 import api
from learnetcd.tiny_grpc import translation
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.util.text import bytes_to_text

if TYPE_CHECKING:
    from learnetcd.client.v3 import TxnResult
    from learnetcd.client.v3.requests import Request as Operation


class V3Api:
    """Turns a program's arguments into commands, and responses into results."""

    def put(self, key: str, value: str, *, lease: int, ttl: int | None) -> Command:
        """A write."""
        if ttl is not None:
            raise UserError(f"v3 has no ttl=. Use lease=cluster.grant_lease({ttl!r}).")
        return _command(v3_messages.put(key, value, lease))

    def get(self, key: str, *, prefix: bool, revision: int, serializable: bool) -> Command:
        """A read."""
        message = v3_messages.get(key, prefix=prefix, revision=revision, serializable=serializable)
        return _command(message)

    def delete(self, key: str, *, prefix: bool) -> Command:
        """A deletion."""
        return _command(v3_messages.delete(key, prefix=prefix))

    def compare_and_swap(self, key: str, expected: str | None, value: str, lease: int) -> Command:
        """A transaction with one condition and one write."""
        return _command(v3_messages.compare_and_swap(key, expected, value, lease))

    def watch(self, key: str, *, prefix: bool, revision: int) -> Command:
        """A new watcher."""
        return _command(v3_messages.watch(key, prefix=prefix, revision=revision))

    def txn(
        self, when: Sequence[kv.Compare], then: Sequence[Operation], otherwise: Sequence[Operation]
    ) -> tuple[Command, Callable[[Request], TxnResult]]:
        """A transaction, and the function that gives its whole result."""
        message = v3_messages.txn(when, then, otherwise)
        return _command(message), partial(_transaction_result, message)

    def grant_lease(self, ttl_s: int) -> Command:
        """A new lease."""
        return _command(LeaseGrantRequest(arguments.whole_number("ttl_s", ttl_s, low=1)))

    def keep_alive(self, lease: int) -> Command:
        """A lease's renewal."""
        return _command(LeaseKeepAliveRequest(arguments.whole_number("lease", lease)))

    def revoke_lease(self, lease: int) -> Command:
        """A lease's revocation."""
        return _command(LeaseRevokeRequest(arguments.whole_number("lease", lease)))

    def compact(self, revision: int) -> Command:
        """A compaction."""
        return _command(kv.CompactionRequest(arguments.whole_number("revision", revision)))

    def changes_of(self, request: Request) -> list[Change]:
        """What a watch has received."""
        versions = (event.kv for notice in request.notices for event in notice.events)
        return [
            Change(_text(one.key), _text(one.value) if one.version else None, one.mod_revision)
            for one in versions
        ]

    def result_of(self, request: Request) -> object:
        """The result of a request that has succeeded, and is not a watch."""
        response = request.response.v3
        match request.message:
            case api.Put():
                return response.revision
            case api.Range(keys):
                values = {_text(one.key): _text(one.value) for one in response.results[0].kvs}
                return next(iter(values.values()), None) if keys == api.only(keys.start) else values
            case api.Delete():
                return response.results[0].count
            case api.Txn():
                return response.succeeded
            case api.Grant():
                return response.lease.id
            case api.Renew():
                return response.lease.ttl if response else 0
        return None


def _command(message: Message) -> Command:
    try:
        return v3_command(translation.to_request(api, message))
    except (RpcError, api.RequestError) as error:
        raise RequestRejectedError(f"The request was rejected: {error}.") from None


def _transaction_result(message: kv.TxnRequest, request: Request) -> TxnResult:
    from learnetcd.client.v3.client import result_of_transaction  # lazy: only `txn` needs it

    response = request.response.v3
    translated = translation.from_response(
        message, response, ResponseHeader(revision=response.revision)
    )
    assert isinstance(translated, kv.TxnResponse)
    return result_of_transaction(translated)


def _text(characters: str) -> str:
    return bytes_to_text(translation.to_bytes(characters))

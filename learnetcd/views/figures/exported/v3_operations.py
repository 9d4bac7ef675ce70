"""The words for v3 operations in the figure `operations`."""

from collections.abc import Sequence

from learnetcd.etcd.member.api_v3.v3_descriptions import describe_response, describe_response_body
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.etcd.wire.rpcpb.lease import LeaseRevokeRequest
from learnetcd.stepping.labels.requests import request_label
from learnetcd.stepping.simulator.histories.v3_linearizability import StoreModel, contents_of
from learnetcd.stepping.simulator.histories.v3_operation import V3Operation
from learnetcd.view_model.labels import Label, lease_label, option


def describe_v3_operation(operation: V3Operation) -> str:
    """Describe an operation, including its client and response."""
    request = f"{operation.client} {_describe_request(operation)}"
    if operation.told is not None:
        return f"{request} → {describe_response(operation.told)}"
    message = operation.asked.message
    if operation.client == "expiry" and isinstance(message, LeaseRevokeRequest):
        return f"lease {lease_label(message.ID)} expires at revision {operation.revision}"
    return f"{request} → unacknowledged, but applied at revision {operation.revision}"


def _describe_request(operation: V3Operation) -> str:
    """The request, with its leases spelled as on the stage."""
    message = operation.asked.message
    is_serializable = isinstance(message, RangeRequest) and message.serializable
    return Label(request_label(operation.asked), option("serializable" if is_serializable else ""))


def explain_v3_misfit(order: Sequence[V3Operation], misfit: V3Operation) -> str:
    """Say why an operation cannot follow these."""
    model = StoreModel(order)
    for operation in order:
        model.place(operation)
    expected = model.respond(misfit)
    if isinstance(expected, RpcError):
        return f"it would fail ({expected})"
    if misfit.told is None or contents_of(expected) == contents_of(misfit.told):
        return f"the last write has revision {model.revision}"
    result = describe_response_body(expected)
    if result == describe_response_body(misfit.told):
        return f"it would return the keys as of revision {model.revision}"
    return f"it would return {result}"

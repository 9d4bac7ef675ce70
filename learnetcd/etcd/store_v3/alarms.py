"""Alarms: conditions that make the whole cluster reject writes.

    NOSPACE    the database of a member has reached its quota: no puts, no new leases
    CORRUPT    the keys of two members differ: no writes at all

A member raises an alarm through the log, so it becomes active on all members at the same index. It
stays active until a client disarms it; freeing space is not enough.

The quota itself is enforced outside the log, because database size varies between members. Each
member compares its remaining space with the request's estimated `cost`.

Source: etcd 3.4 etcdserver/apply.go (Alarm), etcdserver/api/v3alarm/alarms.go, etcdserver/quota.go.

Differs: if both alarms are active and one is disarmed, the other remains in force. etcd ignores it
until the next restart.
"""

from collections.abc import Iterable

from learnetcd.etcd.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.etcd.wire.rpcpb.kv import PutRequest, RequestOp, TxnRequest
from learnetcd.etcd.wire.rpcpb.maintenance import (
    AlarmAction,
    AlarmMember,
    AlarmRequest,
    AlarmResponse,
    AlarmType,
)

PUT_OVERHEAD = 256
"""etcd's estimate of the bytes that a put needs besides its key and value."""
LEASE_OVERHEAD = 64
"""etcd's estimate of the bytes that a lease needs."""


def apply_request(
    alarms: tuple[AlarmMember, ...], request: AlarmRequest
) -> tuple[tuple[AlarmMember, ...], AlarmResponse]:
    """Apply an alarm request, returning the resulting active alarms and the response."""
    requested = AlarmMember(request.memberID, request.alarm)
    match request.action:
        case AlarmAction.GET:  # the type NONE asks for alarms of every type
            matching = [alarm for alarm in alarms if request.alarm in {AlarmType.NONE, alarm.alarm}]
            return alarms, AlarmResponse(alarms=tuple(matching))
        case AlarmAction.ACTIVATE if requested != AlarmMember():  # an empty alarm cannot be stored
            return sort_alarms({*alarms, requested}), AlarmResponse(alarms=(requested,))
        case AlarmAction.DEACTIVATE if requested in alarms:
            others = tuple(alarm for alarm in alarms if alarm != requested)
            return others, AlarmResponse(alarms=(requested,))
    return alarms, AlarmResponse()


def sort_alarms(alarms: Iterable[AlarmMember]) -> tuple[AlarmMember, ...]:
    """Sort alarms by member, so that every member lists them in the same order."""
    return tuple(sorted(alarms, key=lambda alarm: (alarm.memberID, alarm.alarm)))


def is_blockable_by_alarm(request: InternalRaftRequest) -> bool:
    """Whether an alarm can block this request, that is, whether it changes keys or leases."""
    key_changes = (request.put, request.delete_range, request.txn, request.compaction)
    return any((*key_changes, request.lease_grant, request.lease_revoke))


def cost(request: InternalRaftRequest, *, nested: bool = False) -> int:
    """How many bytes a request may add to the database, by etcd's estimate.

    etcd 3.4 overlooks `nested` transactions, so they must not count when an entry is applied.
    """
    if request.put is not None:
        return cost_of_put(request.put)
    if request.lease_grant is not None:
        return LEASE_OVERHEAD
    if request.txn is not None:
        return cost_of_txn(request.txn, nested)
    return 0


def cost_of_put(request: PutRequest) -> int:
    """Estimate the space that one put needs."""
    return PUT_OVERHEAD + len(request.key) + len(request.value)


def cost_of_txn(request: TxnRequest, nested: bool) -> int:
    """Estimate the space for the larger branch of a transaction."""
    return max(cost_of_branch(request.success, nested), cost_of_branch(request.failure, nested))


def cost_of_branch(operations: tuple[RequestOp, ...], nested: bool) -> int:
    """Estimate the space for a branch's puts."""
    total = 0
    for operation in operations:
        if operation.request_put is not None:
            total += cost_of_put(operation.request_put)
        elif nested and operation.request_txn is not None:
            total += cost_of_txn(operation.request_txn, nested)
    return total

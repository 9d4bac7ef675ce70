"""Alarms: why the whole cluster refuses writes.

    NOSPACE    the database of a member has reached its quota: no puts, no new leases
    CORRUPT    the keys of two members differ: no writes at all

A member raises an alarm through the log, so it stands on all members at the same index. It stands
until a client disarms it: free space alone changes nothing.

The quota itself is no business of the log, because the size of the database differs from member to
member. A member asks `cost` what a request would take, and compares.

Source: etcd 3.4 etcdserver/apply.go (Alarm), etcdserver/api/v3alarm/alarms.go, etcdserver/quota.go.

Differs: if both alarms stood and one is disarmed, the other one still counts. etcd then forgets it
until the next start.
"""

from __future__ import annotations

from collections.abc import Iterable

from learnetcd.core.wire.rpcpb.internal import InternalRaftRequest
from learnetcd.core.wire.rpcpb.kv import PutRequest, RequestOp
from learnetcd.core.wire.rpcpb.maintenance import (
    AlarmAction,
    AlarmMember,
    AlarmRequest,
    AlarmResponse,
    AlarmType,
)

PUT_OVERHEAD = 256
LEASE_OVERHEAD = 64


def after(
    alarms: tuple[AlarmMember, ...], request: AlarmRequest
) -> tuple[tuple[AlarmMember, ...], AlarmResponse]:
    """Carry out a request: the alarms that stand now, and the answer."""
    named = AlarmMember(request.memberID, request.alarm)
    match request.action:
        case AlarmAction.GET:
            wanted = [one for one in alarms if request.alarm in {AlarmType.NONE, one.alarm}]
            return alarms, AlarmResponse(alarms=tuple(wanted))
        case AlarmAction.ACTIVATE if named != AlarmMember():  # no database can hold an empty one
            return in_order({*alarms, named}), AlarmResponse(alarms=(named,))
        case AlarmAction.DEACTIVATE if named in alarms:
            others = tuple(one for one in alarms if one != named)
            return others, AlarmResponse(alarms=(named,))
    return alarms, AlarmResponse()


def in_order(alarms: Iterable[AlarmMember]) -> tuple[AlarmMember, ...]:
    """The same alarms, by member: the order is equal on all members."""
    return tuple(sorted(alarms, key=lambda one: (one.memberID, one.alarm)))


def concern(request: InternalRaftRequest) -> bool:
    """Whether an alarm may stop a request: one that changes keys or leases."""
    return any(
        one is not None
        for one in (
            *(request.put, request.delete_range, request.txn, request.compaction),
            *(request.lease_grant, request.lease_revoke),
        )
    )


def cost(request: InternalRaftRequest) -> int:
    """How many bytes a request may add to the database, by etcd's estimate."""
    if request.put is not None:
        return cost_of_put(request.put)
    if request.lease_grant is not None:
        return LEASE_OVERHEAD
    if request.txn is not None:
        return max(cost_of_branch(request.txn.success), cost_of_branch(request.txn.failure))
    return 0


def cost_of_put(request: PutRequest) -> int:
    """What one key takes."""
    return PUT_OVERHEAD + len(request.key) + len(request.value)


def cost_of_branch(operations: tuple[RequestOp, ...]) -> int:
    """What the puts of one branch take. etcd does not look into nested transactions."""
    puts = [operation.request_put for operation in operations]
    return sum(cost_of_put(put) for put in puts if put is not None)

"""Leases: keys that disappear unless a client keeps their lease alive.

    $ learnetcd ctl lease grant 60
    lease 694da2a7c73acb0b granted with TTL(60s)
    $ learnetcd ctl put /services/a 10.0.0.1 --lease=694da2a7c73acb0b
    OK
    $ learnetcd ctl lease keep-alive 694da2a7c73acb0b       until Ctrl+C

`keep-alive` renews a lease each time a third of its TTL has elapsed, which leaves time for two more
renewals before it expires.

Source: etcd 3.4 etcdctl/ctlv3/command/lease_command.go; clientv3/lease.go.
"""

from __future__ import annotations

import time
from typing import Any

from learnetcd.core.wire.rpcpb.lease import (
    LeaseGrantRequest,
    LeaseGrantResponse,
    LeaseKeepAliveRequest,
    LeaseKeepAliveResponse,
    LeaseLeasesRequest,
    LeaseLeasesResponse,
    LeaseRevokeRequest,
    LeaseRevokeResponse,
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
)
from learnetcd.core.wire.rpcpb.values import ResponseHeader
from learnetcd.ctl.call import Call
from learnetcd.ctl.failures import Trouble
from learnetcd.ctl.v3.failures import NO_CONNECTION, error, misused
from learnetcd.ctl.v3.gateway import ask, ask_a_stream
from learnetcd.ctl.v3.numbers import NotANumber, lease_id, whole
from learnetcd.ctl.v3.output import as_json, in_text, print_lines, show, value_in_json


def grant(call: Call) -> None:
    """Grant a lease."""
    try:
        request = LeaseGrantRequest(whole(call.arguments[0]))
    except NotANumber as why:
        raise misused(f"bad TTL ({why})") from None
    try:
        answer = ask(call.client, "lease/grant", request, LeaseGrantResponse)
    except Trouble as trouble:
        raise error(f"failed to grant lease ({trouble})") from None
    line = f"lease {answer.ID:016x} granted with TTL({answer.TTL}s)"
    show(call, answer, [line], flat(answer.header, ID=answer.ID, TTL=answer.TTL, Error=""))


def revoke(call: Call) -> None:
    """Revoke a lease, which deletes its keys."""
    request = LeaseRevokeRequest(lease_id(call.arguments[0]))
    try:
        answer = ask(call.client, "lease/revoke", request, LeaseRevokeResponse)
    except Trouble as trouble:
        raise error(f"failed to revoke lease ({trouble})") from None
    show(call, answer, [f"lease {request.ID:016x} revoked"])


def time_to_live(call: Call) -> None:
    """Show a lease's remaining TTL."""
    request = LeaseTimeToLiveRequest(lease_id(call.arguments[0]), call.is_on("keys"))
    answer = ask(call.client, "lease/timetolive", request, LeaseTimeToLiveResponse)
    line = f"lease {answer.ID:016x} already expired"
    if answer.TTL != -1:
        times = f"granted with TTL({answer.grantedTTL}s), remaining({answer.TTL}s)"
        line = f"lease {answer.ID:016x} {times}"
        if request.keys:
            line += f", attached keys([{' '.join(in_text(call, key) for key in answer.keys)}])"
    json = {"id": answer.ID, "ttl": answer.TTL, "granted-ttl": answer.grantedTTL}
    keys = value_in_json(answer.keys) if answer.keys else None
    show(call, answer, [line], flat(answer.header, **json, keys=keys))


def list_leases(call: Call) -> None:
    """Show all leases."""
    answer = ask(call.client, "lease/leases", LeaseLeasesRequest(), LeaseLeasesResponse)
    lines = [f"found {len(answer.leases)} leases", *(f"{one.ID:016x}" for one in answer.leases)]
    show(call, answer, lines, flat(answer.header, leases=[{"id": one.ID} for one in answer.leases]))


def keep_alive(call: Call) -> None:
    """Renew a lease, once or repeatedly."""
    request = LeaseKeepAliveRequest(lease_id(call.arguments[0]))
    while True:
        answer = ask_a_stream(call.client, "lease/keepalive", request, LeaseKeepAliveResponse)
        if answer.TTL <= 0:
            break
        line = f"lease {answer.ID:016x} keepalived with TTL({answer.TTL})"
        show(call, answer, [line], flat(answer.header, ID=answer.ID, TTL=answer.TTL))
        if call.is_on("once"):
            return
        time.sleep(answer.TTL / 3)
    if call.is_on("once"):
        raise error("etcdserver: requested lease not found", NO_CONNECTION)
    print_lines([f"lease {request.ID:016x} expired or revoked."])


def flat(header: ResponseHeader | None, **fields: object) -> dict[str, Any]:  # Any: it will be JSON
    """Return JSON with the header fields inlined, as Go does for lease responses."""
    return as_json(header or ResponseHeader()) | fields

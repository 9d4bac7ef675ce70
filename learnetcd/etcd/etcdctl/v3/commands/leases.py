"""Leases: keys that disappear unless a client keeps their lease alive.

    $ learnetcd etcdctl lease grant 60
    lease 694da2a7c73acb0b granted with TTL(60s)
    $ learnetcd etcdctl put /services/a 10.0.0.1 --lease=694da2a7c73acb0b
    OK
    $ learnetcd etcdctl lease keep-alive 694da2a7c73acb0b       until Ctrl+C

`keep-alive` renews a lease each time a third of its TTL has elapsed, which leaves time for two more
renewals before it expires.

Source: etcd 3.4 etcdctl/ctlv3/command/lease_command.go; clientv3/lease.go.
"""

from typing import Any

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.failures import NO_CONNECTION, bad_arguments_error, error
from learnetcd.etcd.etcdctl.v3.gateway import send_request, send_streaming
from learnetcd.etcd.etcdctl.v3.numbers import InvalidNumberError, parse_int64, parse_lease_id
from learnetcd.etcd.etcdctl.v3.output import as_json, print_lines, show, to_json_value
from learnetcd.etcd.wire.rpcpb.lease import (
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
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader
from learnetcd.util.text import bytes_to_text

EXPIRED_TTL = -1
"""The remaining TTL that etcd reports for a lease that does not exist."""


def grant(call: Call) -> None:
    """Grant a lease."""
    try:
        request = LeaseGrantRequest(parse_int64(call.arguments[0]))
    except InvalidNumberError as parse_error:
        raise bad_arguments_error(f"bad TTL ({parse_error})") from None
    try:
        response = send_request(call.client, "lease/grant", request, LeaseGrantResponse)
    except RequestError as failure:
        raise error(f"failed to grant lease ({failure})") from None
    line = f"lease {response.ID:016x} granted with TTL({response.TTL}s)"
    json = flatten_header(response.header, ID=response.ID, TTL=response.TTL, Error="")
    show(call, response, [line], json)


def revoke(call: Call) -> None:
    """Revoke a lease, which deletes its keys."""
    request = LeaseRevokeRequest(parse_lease_id(call.arguments[0]))
    try:
        response = send_request(call.client, "lease/revoke", request, LeaseRevokeResponse)
    except RequestError as failure:
        raise error(f"failed to revoke lease ({failure})") from None
    show(call, response, [f"lease {request.ID:016x} revoked"])


def time_to_live(call: Call) -> None:
    """Show a lease's remaining TTL."""
    request = LeaseTimeToLiveRequest(parse_lease_id(call.arguments[0]), call.bool_flag("keys"))
    response = send_request(call.client, "lease/timetolive", request, LeaseTimeToLiveResponse)
    if response.TTL == EXPIRED_TTL:
        line = f"lease {response.ID:016x} already expired"
    else:
        times = f"granted with TTL({response.grantedTTL}s), remaining({response.TTL}s)"
        line = f"lease {response.ID:016x} {times}"
        if request.keys:
            names = " ".join(map(bytes_to_text, response.keys))
            line += f", attached keys([{names}])"
    json = {"id": response.ID, "ttl": response.TTL, "granted-ttl": response.grantedTTL}
    keys = to_json_value(response.keys) if response.keys else None
    show(call, response, [line], flatten_header(response.header, **json, keys=keys))


def list_leases(call: Call) -> None:
    """Show all leases."""
    response = send_request(call.client, "lease/leases", LeaseLeasesRequest(), LeaseLeasesResponse)
    lines = [
        f"found {len(response.leases)} leases",
        *(f"{lease.ID:016x}" for lease in response.leases),
    ]
    json = flatten_header(response.header, leases=[{"id": lease.ID} for lease in response.leases])
    show(call, response, lines, json)


def keep_alive(call: Call) -> None:
    """Renew a lease, once or repeatedly."""
    request = LeaseKeepAliveRequest(parse_lease_id(call.arguments[0]))
    while True:
        response = send_streaming(call.client, "lease/keepalive", request, LeaseKeepAliveResponse)
        if response.TTL <= 0:
            break
        line = f"lease {response.ID:016x} keepalived with TTL({response.TTL})"
        json = flatten_header(response.header, ID=response.ID, TTL=response.TTL)
        show(call, response, [line], json)
        if call.bool_flag("once"):
            return
        host().sleep(response.TTL / 3)
    if call.bool_flag("once"):
        raise error("etcdserver: requested lease not found", NO_CONNECTION)
    if call.output_format == "simple":
        print_lines([f"lease {request.ID:016x} expired or revoked."])


# Any: it will be JSON.
def flatten_header(header: ResponseHeader | None, **fields: object) -> dict[str, Any]:
    """Return JSON with the header fields inlined, as Go does for lease responses."""
    return as_json(header or ResponseHeader()) | fields

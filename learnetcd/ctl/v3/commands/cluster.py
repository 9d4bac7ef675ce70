"""The `endpoint` commands: check each endpoint's health, status and key checksum.

    $ learnetcd ctl endpoint health --cluster
    http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 1.765501ms

An endpoint is healthy if it can serve a linearizable read, which requires a leader and a quorum.
`--cluster` checks all members at their advertised URLs.

Source: etcd 3.4 etcdctl/ctlv3/command/ep_command.go, printer.go.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass, replace

from learnetcd.core.wire.rpcpb.cluster import MemberListRequest, MemberListResponse
from learnetcd.core.wire.rpcpb.kv import RangeRequest, RangeResponse
from learnetcd.core.wire.rpcpb.maintenance import (
    HashKVRequest,
    HashKVResponse,
    StatusRequest,
    StatusResponse,
)
from learnetcd.core.wire.rpcpb.values import ResponseHeader
from learnetcd.ctl import endpoints
from learnetcd.ctl.call import Call
from learnetcd.ctl.client import EndpointClient
from learnetcd.ctl.endpoints import BadUrl, Endpoint
from learnetcd.ctl.failures import CommandEnded, RequestError, print_error
from learnetcd.ctl.v3 import grpc
from learnetcd.ctl.v3.failures import REFUSED, error
from learnetcd.ctl.v3.gateway import send_request
from learnetcd.ctl.v3.go_fields import EMPTY_LINE, Bare, Field, header, written
from learnetcd.ctl.v3.output import as_json, show_rows


def selected_endpoints(call: Call) -> Iterator[tuple[Endpoint, EndpointClient]]:
    """Yield the selected endpoints, each with a dedicated client."""
    chosen = call.settings.endpoints
    if call.is_on("cluster"):
        try:
            urls = [
                url for member in list_members(call.client).members for url in member.clientURLs
            ]
            chosen = tuple(map(endpoints.parse, urls))
        except (RequestError, BadUrl) as failure:
            what = "failed to fetch endpoints from etcd cluster member list"
            raise error(f"{what}: {failure}") from None
    for endpoint in chosen:
        client = EndpointClient(replace(call.settings, endpoints=(endpoint,)))
        client.headers, client.on_answer = call.client.headers, call.client.on_answer
        yield endpoint, client


def list_members(client: EndpointClient) -> MemberListResponse:
    """Fetch the member list."""
    return send_request(client, "cluster/member/list", MemberListRequest(), MemberListResponse)


# --- their health -------------------------------------------------------------------------------


HEALTH = ("ENDPOINT", "HEALTH", "TOOK", "ERROR")


@dataclass(frozen=True, slots=True)
class Health:
    """The result of an endpoint's health check."""

    endpoint: str
    took: str
    error: str
    """Why the check failed, or "" if it passed."""


def health(call: Call) -> None:
    """Check each endpoint."""
    found = [health_of(endpoint, client) for endpoint, client in selected_endpoints(call)]
    if call.form == "simple":
        for one in found:
            print_error(f"{one.endpoint} is {verdict(one)}\n")
    else:
        rows = [[one.endpoint, written(not one.error), one.took, one.error] for one in found]
        fields = [field for one in found for field in health_fields(one)]
        show_rows(call, HEALTH, rows, [health_json(one) for one in found], fields)
    if any(one.error for one in found):
        raise error("unhealthy cluster")


def health_of(endpoint: Endpoint, client: EndpointClient) -> Health:
    """Check one endpoint."""
    began, why = time.monotonic(), ""
    try:
        send_request(client, "kv/range", RangeRequest(b"health"), RangeResponse)
    except RequestError as error:
        if str(error) != "etcdserver: permission denied":  # a majority agreed on that, too
            why = str(error)
    return Health(str(endpoint), f"{(time.monotonic() - began) * 1000:.6f}ms", why)


def verdict(found: Health) -> str:
    """Return the health in the simple format."""
    if found.error:
        return f"unhealthy: failed to commit proposal: {found.error}"
    return f"healthy: successfully committed proposal: took = {found.took}"


def health_json(found: Health) -> dict[str, object]:
    """Return the health for JSON."""
    json = {"endpoint": found.endpoint, "health": not found.error, "took": found.took}
    return json | ({"error": found.error} if found.error else {})


def health_fields(found: Health) -> Iterator[Field]:
    """Return the health as fields."""
    yield from (("Endpoint", found.endpoint), ("Health", not found.error))
    yield from (("Took", Bare(found.took)), ("Error", Bare(found.error)), EMPTY_LINE)


# --- their status -------------------------------------------------------------------------------

STATUS = (
    *("ENDPOINT", "ID", "VERSION", "DB SIZE", "IS LEADER", "IS LEARNER"),
    *("RAFT TERM", "RAFT INDEX", "RAFT APPLIED INDEX", "ERRORS"),
)


def status(call: Call) -> None:
    """Show the status that each endpoint reports."""
    found: list[tuple[str, StatusResponse]] = []
    asked = 0
    for endpoint, client in selected_endpoints(call):
        asked += 1
        try:
            response = send_request(client, "maintenance/status", StatusRequest(), StatusResponse)
            found.append((str(endpoint), response))
        except RequestError as error:
            print_error(f"Failed to get the status of endpoint {endpoint} ({error})\n")
    rows = [status_row(*one) for one in found]
    json = [{"Endpoint": name, "Status": as_json(response)} for name, response in found]
    show_rows(call, STATUS, rows, json, [field for one in found for field in status_fields(*one)])
    if len(found) < asked:
        raise CommandEnded(REFUSED)


def status_row(endpoint: str, found: StatusResponse) -> list[str]:
    """Return the status as cells."""
    member = (found.header or ResponseHeader()).member_id
    return [
        endpoint,
        f"{member:x}",
        found.version,
        size(found.dbSize),
        written(found.leader == member),
        written(found.isLearner),
        *map(str, (found.raftTerm, found.raftIndex, found.raftAppliedIndex)),
        ", ".join(found.errors),
    ]


def status_fields(endpoint: str, found: StatusResponse) -> Iterator[Field]:
    """Return the status as fields."""
    yield from header(found.header or ResponseHeader())
    yield from (("Version", found.version), ("DBSize", found.dbSize), ("Leader", found.leader))
    yield from (("IsLearner", found.isLearner), ("RaftIndex", found.raftIndex))
    yield from (("RaftTerm", found.raftTerm), ("RaftAppliedIndex", found.raftAppliedIndex))
    yield from (("Errors", found.errors), ("Endpoint", endpoint), EMPTY_LINE)


# --- their checksums ----------------------------------------------------------------------------


def hash_keys(call: Call) -> None:
    """Show each endpoint's key checksum, which reveals members whose data differs."""
    request = HashKVRequest(call.number("rev"))
    found: list[tuple[str, HashKVResponse]] = []
    failed: RequestError | None = None
    for endpoint, client in selected_endpoints(call):
        try:
            response = grpc.send_request(client, "Maintenance/HashKV", request, HashKVResponse)
            found.append((str(endpoint), response))
        except RequestError as failure:
            print_error(f"Failed to get the hash of endpoint {endpoint} ({failure})\n")
            failed = failure
    rows = [[endpoint, str(response.hash)] for endpoint, response in found]
    json = [{"Endpoint": name, "HashKV": as_json(response)} for name, response in found]
    fields = [field for one in found for field in hash_fields(*one)]
    show_rows(call, ("ENDPOINT", "HASH"), rows, json, fields)
    if failed:
        raise error(str(failed))


def hash_fields(endpoint: str, found: HashKVResponse) -> Iterator[Field]:
    """Return the checksum as fields."""
    yield from header(found.header or ResponseHeader())
    yield from (("Endpoint", endpoint), ("Hash", found.hash), EMPTY_LINE)


# --- values -------------------------------------------------------------------------------------


def size(number: int) -> str:
    """Format a byte count for humans: 20480 becomes `20 kB`."""
    if number < 10:
        return f"{number} B"
    units = iter(("B", "kB", "MB", "GB", "TB", "PB", "EB"))
    unit, shown = next(units), float(number)
    while shown >= 1000:
        unit, shown = next(units), shown / 1000
    return f"{shown:.1f} {unit}" if shown < 10 else f"{shown:.0f} {unit}"

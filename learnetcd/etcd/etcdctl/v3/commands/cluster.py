"""The `endpoint` commands: check each endpoint's health, status and key checksum.

    $ learnetcd etcdctl endpoint health --cluster
    http://10.0.0.1:2379 is healthy: successfully committed proposal: took = 1.765501ms

An endpoint is healthy if it can serve a linearizable read, which requires a leader and a quorum.
`--cluster` checks all members at their advertised URLs.

Source: etcd 3.4 etcdctl/ctlv3/command/ep_command.go, printer.go.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain

from learnetcd.etcd.duration import format_duration
from learnetcd.etcd.etcdctl import endpoints
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.endpoints import Endpoint, InvalidUrlError
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError, print_error
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.failures import REJECTED, error
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.go_fields import (
    EMPTY_LINE,
    Field,
    Unquoted,
    format_value,
    header_fields,
)
from learnetcd.etcd.etcdctl.v3.output import as_json, print_lines, show_rows
from learnetcd.etcd.wire.rpcpb.cluster import MemberListRequest, MemberListResponse
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest, RangeResponse
from learnetcd.etcd.wire.rpcpb.maintenance import (
    AlarmRequest,
    AlarmResponse,
    DowngradeInfo,
    HashKVRequest,
    HashKVResponse,
    StatusRequest,
    StatusResponse,
)
from learnetcd.etcd.wire.rpcpb.values import ResponseHeader


def selected_endpoints(call: Call) -> Iterator[tuple[Endpoint, EndpointClient]]:
    """Yield the selected endpoints, each with a dedicated client."""
    selected = call.settings.endpoints
    if call.bool_flag("cluster"):
        try:
            urls: list[str] = []
            for member in list_members(call.client).members:
                urls += member.clientURLs
            selected = tuple(map(endpoints.parse, urls))
        except (RequestError, InvalidUrlError) as failure:
            problem = "failed to fetch endpoints from etcd cluster member list"
            raise error(f"{problem}: {failure}") from None
    for endpoint in selected:
        client = host().connect(replace(call.settings, endpoints=(endpoint,)))
        client.headers = call.client.headers
        client.on_response = call.client.on_response
        yield endpoint, client


def list_members(client: EndpointClient, *, linearizable: bool = False) -> MemberListResponse:
    """Fetch the member list."""
    request = MemberListRequest(linearizable)
    return send_request(client, "cluster/member/list", request, MemberListResponse)


# --- health -------------------------------------------------------------------------------------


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
    checks = [
        partial(check_health, endpoint, client, checks_alarms=call.emulates_etcd_3_6)
        for endpoint, client in selected_endpoints(call)
    ]
    # `--explain` lists the responses as they arrive, so it needs the checks to run in order.
    results = [check() for check in checks] if call.settings.explain else host().run_all(checks)
    _show_health(call, results)
    if any(result.error for result in results):
        raise error("unhealthy cluster")


def _show_health(call: Call, results: Sequence[Health]) -> None:
    if call.output_format == "simple":
        for result in results:
            # etcdctl 3.4 prints even a healthy result on stderr.
            if call.emulates_etcd_3_6 and not result.error:
                print_lines([f"{result.endpoint} is {format_health(result)}"])
            else:
                print_error(f"{result.endpoint} is {format_health(result)}\n")
    else:
        rows = [
            [result.endpoint, format_value(not result.error), result.took, result.error]
            for result in results
        ]
        fields = chain.from_iterable(map(health_fields, results))
        show_rows(call, HEALTH, rows, [health_json(result) for result in results], fields)


def check_health(
    endpoint: Endpoint, client: EndpointClient, *, checks_alarms: bool = False
) -> Health:
    """Check one endpoint."""
    began = host().now()
    reason = ""
    try:
        send_request(client, "kv/range", RangeRequest(b"health"), RangeResponse)
    except RequestError as failure:
        if str(failure) != "etcdserver: permission denied":  # a majority agreed on that, too
            reason = str(failure)
    took = format_elapsed_time(began)
    if checks_alarms and not reason:
        reason = describe_active_alarms(client)
    return Health(str(endpoint), took, reason)


def describe_active_alarms(client: EndpointClient) -> str:
    """Describe the cluster's alarms, or return "" if there are none."""
    try:
        alarms = send_request(client, "maintenance/alarm", AlarmRequest(), AlarmResponse).alarms
    except RequestError as failure:
        return f"Unable to fetch the alarm list: {failure}"
    names = "".join(f"{format_value(alarm.alarm)} " for alarm in alarms)
    return f"Active Alarm(s): {names}" if alarms else ""


def format_elapsed_time(began: float) -> str:
    """Format the time that has passed on the monotonic clock."""
    elapsed_ns = round((host().now() - began) * 1e9)
    return format_duration(elapsed_ns)


def format_health(result: Health) -> str:
    """Return the health in the simple format."""
    if result.error:
        return f"unhealthy: failed to commit proposal: {result.error}"
    return f"healthy: successfully committed proposal: took = {result.took}"


def health_json(result: Health) -> dict[str, object]:
    """Return the health for JSON."""
    json = {"endpoint": result.endpoint, "health": not result.error, "took": result.took}
    if result.error:
        json["error"] = result.error
    return json


def health_fields(result: Health) -> Iterator[Field]:
    """Return the health as fields."""
    yield "Endpoint", result.endpoint
    yield "Health", not result.error
    yield "Took", Unquoted(result.took)
    yield "Error", Unquoted(result.error)
    yield EMPTY_LINE


# --- status -------------------------------------------------------------------------------------

SINCE_3_6 = {
    "STORAGE VERSION",
    "IN USE",
    "PERCENTAGE NOT IN USE",
    "QUOTA",
    "DOWNGRADE TARGET VERSION",
    "DOWNGRADE ENABLED",
    "StorageVersion",
    "DBSizeInUse",
    "DBSizeQuota",
    "DowngradeTargetVersion",
    "DowngradeEnabled",
    "HashRevision",
}
"""The columns and fields that etcdctl 3.4 does not print."""


def fields_for_version[Value](
    call: Call, fields: Iterable[tuple[str, Value]]
) -> list[tuple[str, Value]]:
    """Return the columns or fields that the program's version of etcdctl prints."""
    return [
        (name, value) for name, value in fields if call.emulates_etcd_3_6 or name not in SINCE_3_6
    ]


def null_if_empty(call: Call, results: Sequence[object]) -> Sequence[object] | None:
    """Return the results for JSON. If there are none, etcdctl 3.6 prints `null`, and 3.4 `[]`."""
    return None if call.emulates_etcd_3_6 and not results else results


def status(call: Call) -> None:
    """Show the status that each endpoint reports."""
    results: list[tuple[str, StatusResponse]] = []
    has_failed = False
    for endpoint, client in selected_endpoints(call):
        try:
            response = send_request(client, "maintenance/status", StatusRequest(), StatusResponse)
            results.append((str(endpoint), response))
        except RequestError as failure:
            print_error(f"Failed to get the status of endpoint {endpoint} ({failure})\n")
            has_failed = True
    _show_statuses(call, results)
    if has_failed:
        raise CommandEnded(REJECTED)


def _show_statuses(call: Call, results: Sequence[tuple[str, StatusResponse]]) -> None:
    # Take the titles from a blank row, because there may be no results.
    blank_row = status_cells(endpoint="", response=StatusResponse())
    titles = [title for title, _ in fields_for_version(call, blank_row)]
    rows = []
    json = []
    fields = []
    for endpoint, response in results:
        cells = dict(status_cells(endpoint, response))
        rows.append([cells[title] for title in titles])
        json.append({"Endpoint": endpoint, "Status": as_json(response)})
        fields += fields_for_version(call, status_fields(endpoint, response))
    show_rows(call, titles, rows, null_if_empty(call, json), fields)


def status_cells(endpoint: str, response: StatusResponse) -> Iterable[tuple[str, str]]:
    """Return the status as cells, each with the title of its column."""
    member = (response.header or ResponseHeader()).member_id
    downgrade = response.downgradeInfo or DowngradeInfo()
    percent_unused = 100 - response.dbSizeInUse * 100 // max(response.dbSize, 1)
    return {
        "ENDPOINT": endpoint,
        "ID": f"{member:x}",
        "VERSION": response.version,
        "STORAGE VERSION": response.storageVersion,
        "DB SIZE": format_size(response.dbSize),
        "IN USE": format_size(response.dbSizeInUse),
        "PERCENTAGE NOT IN USE": f"{percent_unused}%",
        "QUOTA": format_size(response.dbSizeQuota),
        "IS LEADER": format_value(response.leader == member),
        "IS LEARNER": format_value(response.isLearner),
        "RAFT TERM": str(response.raftTerm),
        "RAFT INDEX": str(response.raftIndex),
        "RAFT APPLIED INDEX": str(response.raftAppliedIndex),
        "ERRORS": ", ".join(response.errors),
        "DOWNGRADE TARGET VERSION": downgrade.targetVersion,
        "DOWNGRADE ENABLED": format_value(downgrade.enabled),
    }.items()


def status_fields(endpoint: str, response: StatusResponse) -> Iterator[Field]:
    """Return the status as fields."""
    downgrade = response.downgradeInfo or DowngradeInfo()
    yield from header_fields(response.header or ResponseHeader())
    yield "Version", response.version
    yield "StorageVersion", response.storageVersion
    yield "DBSize", response.dbSize
    yield "DBSizeInUse", response.dbSizeInUse
    yield "DBSizeQuota", response.dbSizeQuota
    yield "Leader", response.leader
    yield "IsLearner", response.isLearner
    yield "RaftIndex", response.raftIndex
    yield "RaftTerm", response.raftTerm
    yield "RaftAppliedIndex", response.raftAppliedIndex
    yield "Errors", response.errors
    yield "Endpoint", endpoint
    yield "DowngradeTargetVersion", downgrade.targetVersion
    yield "DowngradeEnabled", downgrade.enabled
    yield EMPTY_LINE


# --- checksums ----------------------------------------------------------------------------------


def hash_keys(call: Call) -> None:
    """Show each endpoint's key checksum, which reveals members whose data differs."""
    request = HashKVRequest(call.number("rev"))
    results: list[tuple[str, HashKVResponse]] = []
    last_failure: RequestError | None = None
    for endpoint, client in selected_endpoints(call):
        try:
            response = host().call_grpc(client, "Maintenance/HashKV", request, HashKVResponse)
            if call.emulates_etcd_3_6 and not response.hash_revision:  # older servers omit it
                latest = (response.header or ResponseHeader()).revision
                revision = request.revision if request.revision > 0 else latest
                response = replace(response, hash_revision=revision)
            results.append((str(endpoint), response))
        except RequestError as failure:
            print_error(f"Failed to get the hash of endpoint {endpoint} ({failure})\n")
            last_failure = failure
    _show_hashes(call, results)
    if last_failure:
        raise error(str(last_failure))


def _show_hashes(call: Call, results: Sequence[tuple[str, HashKVResponse]]) -> None:
    titles = ["ENDPOINT", "HASH"]
    if call.emulates_etcd_3_6:
        titles.append("HASH REVISION")
    rows = []
    json = []
    fields = []
    for endpoint, response in results:
        row = [endpoint, str(response.hash)]
        if call.emulates_etcd_3_6:
            row.append(str(response.hash_revision))
        rows.append(row)
        json.append({"Endpoint": endpoint, "HashKV": as_json(response)})
        fields += fields_for_version(call, hash_fields(endpoint, response))
    show_rows(call, titles, rows, null_if_empty(call, json), fields)


def hash_fields(endpoint: str, response: HashKVResponse) -> Iterator[Field]:
    """Return the checksum as fields."""
    yield from header_fields(response.header or ResponseHeader())
    yield "Endpoint", endpoint
    yield "Hash", response.hash
    yield "HashRevision", response.hash_revision
    yield EMPTY_LINE


# --- values -------------------------------------------------------------------------------------


def format_size(number: int) -> str:
    """Format a byte count for humans: 20480 becomes `20 kB`."""
    if number < 10:
        return f"{number} B"
    units = iter(("B", "kB", "MB", "GB", "TB", "PB", "EB"))
    unit = next(units)
    scaled = float(number)
    while scaled >= 1000:
        unit = next(units)
        scaled /= 1000
    return f"{scaled:.1f} {unit}" if scaled < 10 else f"{scaled:.0f} {unit}"

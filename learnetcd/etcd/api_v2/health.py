"""Health: whether a request to this member would succeed.

    GET /health     200 {"health":"true"}        503 {"health":"false"}

A running member is not necessarily healthy. It must also have no active alarm, know a leader, and
be able to commit an entry. The health check is therefore a quorum read, which costs one log entry.

`?exclude=NOSPACE` ignores that alarm. Kubernetes' liveness probe uses it, because restarting a
member does not free any space.

Newer versions of Kubernetes call two separate probes instead:

    GET /livez              200 ok      the process serves requests, so a restart would not help
    GET /readyz             200 ok      it can also serve linearizable reads, so send it traffic
    GET /readyz?verbose     one line for each check
    GET /readyz/NAME        a single check; `?exclude=NAME` skips one

A member without a quorum is live but not ready. A NOSPACE alarm fails neither probe, because the
operator needs the member in order to free space. Unlike `/health`, a probe appends no log entry.

Source: etcd 3.4 etcdserver/api/etcdhttp/metrics.go, checkHealth; 3.4.29 etcdhttp/health.go.
"""

from functools import partial
from urllib.parse import parse_qs, parse_qsl

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.http import HttpResponse, Result, Submission
from learnetcd.etcd.api_v2.meters import Meters
from learnetcd.etcd.api_v2.responses import not_found, plain_error, text_response
from learnetcd.etcd.member.request import KeyRequest, MemberResponse, Method, Outcome, ReadKind
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmType

TIMEOUT_MS = 1000
"""A short timeout, because a health check must respond quickly."""

SERIALIZABLE = "serializable_read"
LINEARIZABLE = "linearizable_read"
CORRUPTION = "data_corruption"
CHECKS = {"livez": (SERIALIZABLE,), "readyz": (CORRUPTION, SERIALIZABLE, LINEARIZABLE)}


def health(call: Call) -> Result:
    """GET /health."""
    meters = call.facts.meters
    if has_alarm(call) or not call.member.raft.leader:
        return health_response(meters, is_healthy=False)
    # As in etcd 3.5, a member without the v2 API puts no v2 request in the log.
    read = ReadKind.QUORUM if call.facts.enable_v2 else ReadKind.INDEX
    request = KeyRequest(Method.GET, "/", read=read)
    return Submission(request, partial(health_from_response, meters), timeout_ms=TIMEOUT_MS)


def has_alarm(call: Call) -> bool:
    """Whether any member has an alarm that the request does not exclude."""
    excluded = {value for name, value in parse_qsl(call.request.query) if name == "exclude"}
    # A client may have raised an alarm whose number has no name.
    active = {
        getattr(alarm.alarm, "name", str(alarm.alarm)) for alarm in call.member.v3.store.alarms
    }
    return bool(active - excluded)


def health_from_response(meters: Meters, response: MemberResponse) -> HttpResponse:
    """Report healthy if the cluster responded at all, even with an error."""
    return health_response(meters, is_healthy=response.outcome is not Outcome.UNKNOWN)


def health_response(meters: Meters, *, is_healthy: bool) -> HttpResponse:
    """Count the check, and build its response."""
    meters.health_checks[is_healthy] += 1
    if is_healthy:
        return text_response('{"health":"true"}')
    return plain_error(503, '{"health":"false"}')


def handle_probe(call: Call) -> Result:
    """GET /livez, GET /readyz, and their subpaths."""
    endpoint, slash, single_check = call.path[1:].partition("/")
    query = parse_qs(call.request.query, keep_blank_values=True)
    if not slash:
        excluded = query.get("exclude", [])
        names = [name for name in CHECKS[endpoint] if name not in excluded]
    elif single_check in CHECKS[endpoint]:
        names = [single_check]
    else:
        return not_found()
    return _run_checks(call, names, is_verbose="verbose" in query)


def _run_checks(call: Call, names: list[str], is_verbose: bool) -> Result:
    """Run the named checks. Only the linearizable read has to wait for the member."""
    # The store is in memory, so a serializable read succeeds whenever this function runs.
    errors = dict.fromkeys(names, "")  # empty while a check has not failed
    is_corrupt = any(alarm.alarm == AlarmType.CORRUPT for alarm in call.member.v3.store.alarms)
    if CORRUPTION in errors and is_corrupt:
        errors[CORRUPTION] = "alarm activated: CORRUPT"
    if LINEARIZABLE not in errors:
        return probe_response(errors, is_verbose)
    if not call.member.raft.leader:
        return probe_response(errors | {LINEARIZABLE: "etcdserver: no leader"}, is_verbose)

    def respond(response: MemberResponse) -> HttpResponse:
        error = "" if response.outcome is Outcome.DONE else "etcdserver: request timed out"
        return probe_response(errors | {LINEARIZABLE: error}, is_verbose)

    return Submission(KeyRequest(Method.GET, "/", read=ReadKind.INDEX), respond)


def probe_response(errors: dict[str, str], is_verbose: bool) -> HttpResponse:
    """Build the response from each check's error, which is empty if it passed."""
    report = ""
    for name, error in errors.items():
        if error:
            report += f"[-]{name} failed: {error}\n"
        else:
            report += f"[+]{name} ok\n"
    if any(errors.values()):
        return plain_error(503, report)
    if is_verbose:
        return text_response(f"{report}ok\n")
    return text_response("ok\n")

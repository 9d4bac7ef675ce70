"""Health: whether a request to this member would succeed.

    GET /health     200 {"health":"true"}        503 {"health":"false"}

A running member is not necessarily healthy. It must also have no active alarm, know a leader, and
be able to commit an entry. The health check is therefore a quorum read, which costs one log entry.

`?exclude=NOSPACE` ignores that alarm. Kubernetes' liveness probe uses it, because restarting a
member does not free any space.

Source: etcd 3.4 etcdserver/api/etcdhttp/metrics.go, checkHealth.
"""

from __future__ import annotations

from functools import partial
from urllib.parse import parse_qsl

from learnetcd.core.member.request import Answer, KeyRequest, Method, Outcome, ReadKind
from learnetcd.etcd.api.call import Call
from learnetcd.etcd.api.http import HttpResponse, Result, Submission
from learnetcd.etcd.api.meters import Meters
from learnetcd.etcd.api.responses import refusal, text

TIMEOUT_MS = 1000
"""A short timeout, because a health check must respond quickly."""


def health(call: Call) -> Result:
    """GET /health."""
    meters = call.facts.meters
    if has_alarm(call) or not call.member.raft.leader:
        return verdict(meters, is_healthy=False)
    question = KeyRequest(Method.GET, "/", read=ReadKind.QUORUM)
    return Submission(question, partial(verdict_of, meters), timeout_ms=TIMEOUT_MS)


def has_alarm(call: Call) -> bool:
    """Whether any member has an alarm that the request does not exclude."""
    excluded = {value for name, value in parse_qsl(call.request.query) if name == "exclude"}
    # A client may have raised an alarm whose number has no name.
    active = {getattr(one.alarm, "name", str(one.alarm)) for one in call.member.v3.store.alarms}
    return bool(active - excluded)


def verdict_of(meters: Meters, answer: Answer) -> HttpResponse:
    """Report healthy if the cluster responded at all, even with an error."""
    return verdict(meters, is_healthy=answer.outcome is not Outcome.UNKNOWN)


def verdict(meters: Meters, *, is_healthy: bool) -> HttpResponse:
    """Count the check, and build its response."""
    meters.health_checks[is_healthy] += 1
    return text('{"health":"true"}') if is_healthy else refusal(503, '{"health":"false"}')

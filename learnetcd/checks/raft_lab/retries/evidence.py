"""Explain a wrong value or response by repeating the last call on servers with other histories.

If the call succeeds without a snapshot, or without the other clients, then that is the cause.
"""

from contextlib import suppress
from copy import deepcopy
from typing import Any

from learnetcd.checks.raft_lab import rules
from learnetcd.checks.raft_lab.retries.model import Append, Call
from learnetcd.checks.raft_lab.retries.service import Service
from learnetcd.checks.raft_lab.rules import PropertyError

RELOAD = Call("reload", None)
"""Continue with a new server, which restores the snapshot of the old one."""
Advice = tuple[str, str]
"""What the run shows, and the rule that this breaks. Either may be empty."""


def find_cause(service: Service) -> Advice:
    """Explain the violation at which a run has stopped."""
    with suppress(PropertyError):  # the code may fail in an experiment, too
        for check in (_check_sharing, _check_client, _check_expiry, _check_server):
            if advice := check(service):
                return advice
    return "", ""


def _check_sharing(service: Service) -> Advice | None:
    """Find a table that all servers use, and that the run has changed."""
    for name, table in service.shared_tables().items():
        if table != service.tables_at_start.get(name):
            return f"All members share `{name}`. Create it in the body of `__init__`.", ""
    return None


def _check_client(service: Service) -> Advice | None:
    """Find a retry that looks like a new append, or a new append that looks like a retry."""

    def identity(request: object) -> dict[str, Any]:
        fields = getattr(request, "__dict__", {"request": request})
        return {name: value for name, value in fields.items() if name not in ("key", "value")}

    append = service.members[service.step.member].calls[-1].append
    if not append:
        return None
    first = append.requests[0]
    for retry in append.requests:
        if identity(retry) != identity(first):
            return f"{append.client} sent {first!r}, but retried with {retry!r}.", rules.SAME_SERIAL
    for other in service.appends:
        if other is not append and identity(first) in map(identity, other.requests):
            text = f"Two different appends were sent as {other.requests[0]!r} and {first!r}."
            return text, rules.NEW_SERIAL
    return None


def _check_expiry(service: Service) -> Advice | None:
    """Blame the wait or the traffic, since earlier tests have passed such a run without them."""
    if service.clock.was_read_ahead:
        return service.program.find_clock() or "The code reads a clock.", rules.NO_CLOCK
    if service.had_traffic:
        return (
            f"{service.step.member} gets this right with fewer appends in between.",
            rules.KEEP_ROWS,
        )
    return None


def _check_server(service: Service) -> Advice:
    name = service.step.member
    member = service.members[name]
    last = member.calls[-1]
    if not last.append:
        text = f"{name} restores other values than were saved in {last.argument!r}."
        return text, rules.SAVE_TABLE
    log = [call for call in service.committed[: _previous_index(service)] if call]
    if _succeeds_after(service, log):
        return _check_history(service, log)
    return _check_request_handling(service, log, last.append)


def _previous_index(service: Service) -> int:
    """Return the last index that the server had applied before the call that failed."""
    member = service.members[service.step.member]
    if member.calls[-1].method == "apply":
        return member.applied_index - 1
    return member.applied_index


def _check_history(service: Service, log: list[Call]) -> Advice:
    """Find the `restore` or `receive` that breaks a server which works from the log alone."""
    name = service.step.member
    past = service.members[name].calls[:-1]
    without_receives = [call for call in past if call.method != "receive"]
    restores = [number for number, call in enumerate(past) if call.method == "restore"]
    if restores:
        recent = past[restores[-1] :]
        covered = len(log) - sum(call.method == "apply" for call in recent)
        data = recent[0].argument
        text = f"{name} gets this right from the log, but not after restoring {data}"
        if not _succeeds_after(service, [*log[:covered], RELOAD, *log[covered:]]):
            return f"{text}.", rules.SAVE_TABLE
        if _succeeds_after(service, recent) and not _succeeds_after(service, without_receives):
            return f"{text} over its older state.", rules.RESTORE_TABLE
    if _succeeds_after(service, without_receives):
        return f"{name} gets this right without its earlier `receive` calls.", rules.ONLY_APPLY
    return "", ""


def _check_request_handling(service: Service, log: list[Call], append: Append) -> Advice:
    """Find the rule that a server breaks even if it has only applied the log."""
    name = service.step.member
    member = service.members[name]
    last = member.calls[-1]
    is_duplicate = any(call.append is append for call in log)
    is_state_right = member.values == service.expected[member.applied_index]
    if last.method == "receive" and not is_state_right:
        return f"`receive` changes {name}'s values.", rules.ONLY_APPLY
    is_current = is_state_right and service.step.response == repr(member.values[append.key])
    if is_duplicate and is_current:
        return f"{name} responds with the value that {append.key} has now.", rules.STORED_RESPONSE
    own = [call for call in log if call.append and call.append.client == append.client]
    if _succeeds_after(service, own):
        return f"{name} gets this right if {append.client} is the only client.", rules.PER_CLIENT
    originals = _without_duplicates(own)
    if _succeeds_after(service, originals):
        return f"{name} gets this right without the earlier duplicates.", rules.SKIP_DUPLICATE
    request = repr(last.argument)
    if is_duplicate and is_state_right:
        return f"{name} skips {request}, but does not repeat its response.", rules.STORED_RESPONSE
    if is_duplicate and originals[-1].append is not append:
        return f"{name} executes {request} again, after a later request.", rules.OLDER_REQUEST
    if is_duplicate:
        return f"{name} executes {request} for the second time.", rules.DETECT_IN_APPLY
    if last.method == "receive":
        return f"{name} responds to {request} before it has applied it.", rules.RESPOND_LATER
    if member.values == service.expected[_previous_index(service)]:
        rule = rules.EXECUTE_NEW if own else rules.FIRST_REQUEST
        return f"{name} skips {request}, which is new.", rule
    return f"{name} gets the wrong result for {request}, which is new.", rules.EXECUTE_NEW


def _without_duplicates(calls: list[Call]) -> list[Call]:
    first_calls: dict[Append | None, Call] = {}
    for call in calls:
        first_calls.setdefault(call.append, call)
    return list(first_calls.values())


def _succeeds_after(service: Service, past: list[Call]) -> bool:
    """Whether the call that failed would have succeeded after these calls."""
    program = service.program
    last = service.members[service.step.member].calls[-1]
    is_awaited = service.step.response is not None
    return program.call(_behaves, program.module.Server, past, last, is_awaited)


def _behaves(server_class: Any, past: list[Call], last: Call, is_awaited: bool) -> bool:  # noqa: ANN401
    """Whether a new server handles the last call correctly, given what it did in the past ones."""
    server = server_class()
    append = last.append
    assert append
    result = None  # of the append's first execution, if the past has one
    for call in past:
        if call is RELOAD:
            data = server.snapshot()
            server = server_class()
            server.restore(data)
            continue
        getattr(server, call.method)(deepcopy(call.argument))
        if call.method == "apply" and call.append is append and result is None:
            result = server.get(append.key)
        if call.method == "restore" and append in call.covers:
            result = append.result
    before = server.get(append.key)
    response = getattr(server, last.method)(deepcopy(last.argument))
    after = server.get(append.key)
    if last.method == "receive":
        return bool(after == before and (response in (None, result) or not is_awaited))
    if result is None:  # the request is new, so it must be executed
        return bool(response == after == before + append.value)
    return bool(after == before and (response == result or not is_awaited))

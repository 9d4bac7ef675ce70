"""A run's client history, and whether it is linearizable.

Each request becomes a v3 transaction, which starts and ends at a step of the run. The model that
executes them is not the tiny edition's store, because that may be the code under test.
"""

import operator
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from learnetcd import events
from learnetcd.errors import UserError
from learnetcd.tiny.raft import Entry
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_labels import expired_in
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.simulator.client import Request, status_of
from learnetcd.util.linearizability import (
    IMPOSSIBLE,
    Impossible,
    Linearizable,
    check,
)
from learnetcd.util.text import text_to_bytes

MAX_SEARCH_STEPS = 500_000
RELATIONS = {"=": operator.eq, "!=": operator.ne, "<": operator.lt, ">": operator.gt}


@dataclass(frozen=True, eq=False)
class Operation:
    """A request, and what its client was told."""

    called: int
    returned: int | None
    request: api.Txn | api.Revoke
    response: api.Response | None = None
    checks_results: bool = False
    checks_revision: bool = False


class Store(NamedTuple):
    """The model's state."""

    revision: int
    """Always 0 in v2, so that writes to different keys give the same state in any order."""
    versions: frozenset[api.KeyValue]
    """The current version of each key."""


def is_linearizable(moments: Sequence[Moment], key: str | None) -> bool:
    """Judge all responses, or those that involve a key."""
    if any(state.keys_of(v3=True).values for state in moments[0].states.values()):
        raise UserError("Cannot check a replay, because its keys were written outside this run.")
    requests = moments[-1].requests
    if any("ttl" in one.options and status_of(one) != "rejected" for one in requests):
        raise UserError("Cannot check a run with ttl=, which the checker does not model.")
    if any(one.job and not one.operation for one in requests):
        raise UserError("Cannot check a run with etcdctl(), which the checker does not model.")
    if key is not None and not any(_involves(request, key) for request in requests):
        raise UserError(f"There is no history for the key {key!r}. It has had no request.")
    # The two stores share no keys, so each has a history of its own.
    return all(_is_store_linearizable(moments, key, v3=v3) for v3 in (False, True))


def _is_store_linearizable(moments: Sequence[Moment], key: str | None, *, v3: bool) -> bool:
    operations = list(_operations(moments, key, v3=v3))
    empty = Store(1 if v3 else 0, frozenset())
    finding = check(operations, _execute, empty, MAX_SEARCH_STEPS).finding
    if finding is Linearizable.UNKNOWN:
        raise UserError("The run has too many concurrent requests to decide.")
    return finding is Linearizable.LINEARIZABLE


# --- the history ----------------------------------------------------------------------------------


def _operations(moments: Sequence[Moment], key: str | None, *, v3: bool) -> Iterator[Operation]:
    """One for each response, and one without a deadline for each further copy in a log."""
    called = _steps_of(events.RequestReceived, moments)
    returned = _steps_of(events.RequestCompleted, moments)
    appended = _appended_entries(moments)
    copies = Counter(entry.command for entry in appended)
    for request in moments[-1].requests:
        asked = None if request.operation else _as_v3(request)
        status = status_of(request)
        if asked is None or status == "rejected" or bool(request.v3) != v3:
            continue
        if status == "ok":
            is_checked = key is None or _involves(request, key)
            # A serializable read may have an old revision, but is stale only if its keys are.
            checks_revision = bool(request.v3) and key is None and not request.is_local
            times = called[request.id], returned[request.id]
            yield Operation(*times, asked, _response(request), is_checked, checks_revision)
        # A copy's commands may be unrecognizable, but an unanswered write can still take effect.
        count = copies[request.command] if request.command else 1
        for _ in range(count - 1 if status == "ok" else count):
            yield Operation(called[request.id], None, asked)
    for entry, step in appended.items() if v3 else ():
        for lease in expired_in(entry.command):
            yield Operation(step, None, api.Revoke(lease))


def _steps_of(
    kind: type[events.RequestReceived | events.RequestCompleted], moments: Sequence[Moment]
) -> dict[object, int]:
    """The step of each request's event of one type, by the request's ID."""
    return {
        event.request: step
        for step, moment in enumerate(moments)
        for event in moment.events
        if isinstance(event, kind)
    }


def _appended_entries(moments: Sequence[Moment]) -> dict[Entry, int]:
    """Each entry that any log has had, with the step in which it first did."""
    steps: dict[Entry, int] = {}
    for step, moment in enumerate(moments):
        for event in moment.events:
            if isinstance(event, events.EntryAppended):
                for entry in moment.states[str(event.member)].log.entries:
                    steps.setdefault(entry, step)
    return steps


def _as_v3(request: Request) -> api.Txn | api.Revoke | None:
    """What a request does to the keys, or None if it does nothing."""
    match message := request.message:
        case api.Range() | api.Put() | api.Delete():
            return api.Txn(success=[message])
        case api.Txn() | api.Revoke():
            return message
    if request.v3 or request.verb == "watch":
        return None
    key = request.key.removeprefix("/")
    if request.verb == "get":
        return api.Txn(success=[api.Range(api.only(key))])
    if request.verb == "delete":
        return api.Txn(success=[api.Delete(api.only(key))])
    compares = []
    if "prevExist" in request.options:
        compares.append(api.Compare(key, "version", "=", 0))
    if "prevValue" in request.options:
        compares.append(api.Compare(key, "value", "=", request.options["prevValue"]))
    return api.Txn(compares, [api.Put(key, request.value or "")])


def _response(request: Request) -> api.Response:
    """A response in v3's form. Those of v2 get no revision."""
    response = request.response
    if isinstance(response.v3, api.Response):
        return response.v3
    found = [api.KeyValue(request.key.removeprefix("/"), response.value or "")]
    result = api.Result(found, count=1) if response.action else api.Result([], count=0)
    return api.Response(0, response.state == "ok", [result] if response.state == "ok" else [])


def _involves(request: Request, key: str) -> bool:
    asked = _as_v3(request)
    if not isinstance(asked, api.Txn):
        return False
    key = text_to_bytes(key).decode("latin-1") if request.v3 else key.removeprefix("/")
    parts: list[api.Compare | api.Operation] = [*asked.compares, *asked.success, *asked.failure]
    return any(
        key == part.key if isinstance(part, api.Compare | api.Put) else key in part.keys
        for part in parts
    )


# --- the model ------------------------------------------------------------------------------------


def _execute(store: Store, operation: Operation) -> Store | Impossible:
    """The store after an operation, unless that contradicts its response."""
    keys = {version.key: version for version in store.versions}
    request, response = operation.request, operation.response
    if isinstance(request, api.Revoke):
        leased = (key for key, version in keys.items() if version.lease == request.id)
        request = api.Txn(success=[api.Delete(api.only(key)) for key in leased])
    holds = all(_holds(compare, keys) for compare in request.compares)
    succeeded = response.succeeded if response else holds
    branch = request.success if succeeded else request.failure
    revision = store.revision + 1 if store.revision else 0
    if response:
        revision = response.revision
    results = [_perform(part, keys, revision) for part in branch]
    versions = frozenset(keys.values())
    if response and operation.checks_results and isinstance(operation.request, api.Txn):
        is_complete = len(results) == len(response.results)
        if not (succeeded == holds and is_complete):
            return IMPOSSIBLE
        if not all(map(_agree, branch, results, response.results, strict=True)):
            return IMPOSSIBLE
    has_changed = versions != store.versions
    if operation.checks_revision and revision != store.revision + has_changed:
        return IMPOSSIBLE
    return Store(revision, versions) if has_changed else store


def _holds(compare: api.Compare, keys: dict[str, api.KeyValue]) -> bool:
    if compare.target == "value" and compare.key not in keys:
        return False
    found = getattr(keys.get(compare.key, api.KeyValue(compare.key)), compare.target)
    return bool(RELATIONS[compare.relation](found, compare.operand))


def _perform(part: api.Operation, keys: dict[str, api.KeyValue], revision: int) -> dict[str, str]:
    """Change `keys`, and return the values that were read or deleted."""
    if isinstance(part, api.Put):
        old = keys.get(part.key, api.KeyValue(part.key, create_revision=revision))
        keys[part.key] = replace(
            old, value=part.value, version=old.version + 1, mod_revision=revision, lease=part.lease
        )
        return {}
    values = {key: keys[key].value for key in sorted(keys) if key in part.keys}
    if isinstance(part, api.Delete):
        for key in values:
            del keys[key]
    return values


def _agree(part: api.Operation, values: dict[str, str], result: api.Result) -> bool:
    match part:
        case api.Range(revision=0):
            expected = list(values.items())[: part.limit or None]
            return expected == [(version.key, version.value) for version in result.kvs]
        case api.Delete():
            return result.count == len(values)
    return True

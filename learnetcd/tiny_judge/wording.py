"""A short run as text, roughly as etcdctl would write it.

put a 1                 revision 2
get a --rev 1
    etcd:  revision 2  [] (count 0)
    yours: revision 2  [a=1@2 (created 2, version 1)] (count 1)
"""

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.comparison import Difference
from learnetcd.tiny_judge.recording import POLL, Message, operations
from learnetcd.tiny_judge.replay import Outcome
from learnetcd.tiny_judge.symptoms import show, symptom_of, version_name

STEP_WIDTH = 24


def describe_run(difference: Difference) -> str:
    """Each step with its response, and the last one with both."""
    lines = []
    for step in difference.steps[:-1]:
        request = describe(step.record.message)
        gap = "\n" + " " * STEP_WIDTH if len(request) >= STEP_WIDTH else ""
        response = describe_outcome(step.record.message, step.outcome)
        lines.append(f"{request:{STEP_WIDTH}}{gap}{response}")
    expected, found = describe_both(difference)
    request = describe(difference.found.record.message)
    return "\n".join([*lines, request, f"    etcd:  {expected}", f"    yours: {found}"])


def describe_both(difference: Difference) -> tuple[str, str]:
    """The right response and the wrong one. If they read the same, the field that differs."""
    ours, theirs = difference.expected.outcome, difference.found.outcome
    message = difference.found.record.message
    expected, found = describe_outcome(message, ours), describe_outcome(message, theirs)
    return (expected, found) if expected != found else symptom_of(ours, theirs)


def describe_outcome(message: Message, outcome: Outcome) -> str:
    """Write a response, even one that has too few results for its request, or too many."""
    response = outcome.response
    if outcome.crash or outcome.error:
        return outcome.crash or f"error: {outcome.error}"
    if outcome.history is not None:
        return describe([version_name(kv) for kv in outcome.history])
    if message == POLL or isinstance(message, api.Watch):
        return describe([event for events in outcome.events.values() for event in events])
    if response is None:
        return "ok"
    performed = operations(message, response.succeeded)
    results = [_result(*pair) for pair in zip(performed, response.results, strict=False)]
    verdict = "SUCCESS" if response.succeeded else "FAILURE"
    if len(performed) != len(response.results):
        results = [f"{verdict}, with {len(response.results)} result(s)"]
    elif isinstance(message, api.Txn) or not response.succeeded:
        results = [f"{verdict} {describe([result or 'ok' for result in results])}"]
    return "  ".join([f"revision {response.revision}", *results]).strip()


def _result(operation: api.Operation, result: api.Result) -> str:
    match operation:
        case api.Range():
            return f"{describe(result.kvs)} (count {result.count})"
        case api.Put():
            return f"replaces {describe(result.kvs[0])}" if result.kvs else ""
        case api.Delete():
            return f"deletes {describe(result.kvs)}"


def describe(item: object) -> str:
    """Write a step, or a part of a response."""
    match item:
        case list():
            return f"[{', '.join(map(describe, item))}]"
        case api.Range(keys, revision, limit):
            return f"get {_keys(keys)}{_option('rev', revision)}{_option('limit', limit)}"
        case api.Put(key, value, lease):
            return f"put {show(key)} {show(value)}{_option('lease', lease)}"
        case api.Delete(keys):
            return f"del {_keys(keys)}"
        case api.Compare(key, target, relation, operand):
            return f"{target}({show(key)}) {relation} {show(str(operand))}"
        case api.Txn(compares, success, failure):
            return f"if {describe(compares)} then {describe(success)} else {describe(failure)}"
        case api.Compact(revision):
            return f"compact {revision}"
        case api.Watch(keys, revision, wants_previous):
            flag = " --prev-kv" if wants_previous else ""
            return f"watch {_keys(keys)}{_option('rev', revision)}{flag}"
        case api.Grant() | api.Revoke():
            return f"lease {type(item).__name__.lower()} {item.id}"
        case api.KeyValue(key, value, version, created, revision, lease):
            numbers = f"created {created}, version {version}{_option('lease', lease)}"
            return f"{show(key)}={show(value)}@{revision} ({numbers})"
        case api.Event(kv, previous):
            before = f" (was @{previous.mod_revision})" if previous else ""
            return f"{'PUT' if kv.version else 'DELETE'} {version_name(kv)}{before}"
    return str(item)


def _option(name: str, number: int) -> str:
    return f" --{name} {number}" if number else ""


def _keys(keys: api.Keys) -> str:
    if keys == api.only(keys.start):
        return show(keys.start)
    if keys.end == api.Keys().end:
        return f"{show(keys.start)} {'--from-key' if keys.start else '--prefix'}"
    return f"{show(keys.start)} {show(keys.end)}"

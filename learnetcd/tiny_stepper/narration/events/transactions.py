"""The comparisons of the transactions that a member has applied in a step.

A step may apply several requests, and a state shows only the store after the last. Its history does
not say what each has met, because a compaction in the same step may have dropped that. So the
released store applies them again: an edit of `holds` does not change these events.
"""

from collections.abc import Iterator
from contextlib import suppress

from learnetcd import events
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import released
from learnetcd.tiny_stepper.drawing.frames.v3_clients import compare_label, conditions_of
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, Version
from learnetcd.tiny_stepper.narration.events.recorded import V3_STORE, at
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import Request


def transaction_events(
    step: Step, before: Keyspace, requests: list[api.Request]
) -> Iterator[events.Event]:
    """One event for each transaction among the requests."""
    code = released()
    store = code.store()
    store.revision, store.compact_revision = before.revision, before.compacted
    # A comparison sees only the current version of a key.
    store.history = [api.Event(_key_value(version)) for version in before.current.values()]
    for lease_id, lease in before.leases.items():
        store.grant(api.Grant(lease.ttl_s, lease_id))
    for request in requests:
        own = code.api.decode(api.encode(request))
        if isinstance(request, api.Txn):
            yield _event(step.name, request, tuple(map(store.holds, own.compares)))
        with suppress(code.api.RequestError):
            store.apply(own)


def read_only_events(step: Step, request: Request) -> Iterator[events.Event]:
    """The event of a transaction that has only read, and so has no entry, at its response."""
    txn, store = request.message, step.after[request.name].keyspace
    if isinstance(txn, api.Txn) and store and request.response.v3:
        results = tuple(one.holds for one in conditions_of(store, txn, request.response.v3))
        if len(results) == len(txn.compares):  # or else a compaction has dropped what it met
            yield _event(request.name, txn, results)


def _key_value(version: Version) -> api.KeyValue:
    key, revision, value, lease, number, created = version
    return api.KeyValue(key, value or "", number, created, revision, lease)


def _event(name: str, txn: api.Txn, results: tuple[bool, ...]) -> events.Event:
    findings = (
        f"{compare_label(compare)} is {'true' if holds else 'false'}"
        for compare, holds in zip(txn.compares, results, strict=True)
    )
    text = "; ".join(findings).replace("{", "{{").replace("}", "}}") or "there are no comparisons"
    branch = "then" if all(results) else "else"
    place = at(name, V3_STORE, f"{{member}} takes the transaction's {branch} branch: {text}.")
    return events.TransactionCompared(*place, results, all(results))

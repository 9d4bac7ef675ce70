"""The clients of a v3 store, as its picture shows them: their requests and their watchers."""

import json
from collections.abc import Collection
from typing import Any, NamedTuple

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import RELATIONS
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, Version
from learnetcd.tiny_stepper.drawing.frames.v3_labels import (
    is_object,
    key_name,
    lease_name,
    pair,
    text_of,
)
from learnetcd.util.text import count
from learnetcd.view_model.labels import Label, key_label, value_label

TARGETS = {"mod_revision": "mod", "create_revision": "create"}
"""What etcdctl calls the targets of a condition, where that differs."""


class Exchange(NamedTuple):
    """A request with its outcome. With neither a response nor an error, it is still waiting."""

    client: str
    request: Any
    response: api.Response | None = None
    error: str = ""
    remark: str = ""
    """What the client cannot know, such as that its read is stale."""
    options: tuple[str, ...] = ()
    """The flags that select a part of the response, such as `keys-only`."""


class Cursor(NamedTuple):
    """A watcher."""

    name: str
    keys: api.Keys
    revision: int
    """It has been sent every change up to this one."""
    latest: Version | None = None
    """The change that it has just been sent."""
    problem: str = ""
    """Why it receives nothing, such as `S3 is cut off`."""
    start: int = 0
    """The revision that it has asked to start at, if any."""
    with_latest: tuple[Version, ...] = ()
    """The earlier changes that it has been sent together with `latest`."""
    received: tuple[Version, ...] | None = None
    """All that it has been sent, if that is known."""

    @classmethod
    def of(cls, watcher: Any, name: str = "watcher") -> Cursor:  # noqa: ANN401 (a student's class)
        """Copy a `Watcher`."""
        keys = api.Keys(watcher.request.keys.start, watcher.request.keys.end)
        return cls(name, keys, watcher.next_revision - 1)


class Replica(NamedTuple):
    """How far the store of a member has come."""

    name: str
    revision: int
    is_cut_off: bool


class Condition(NamedTuple):
    """A transaction's condition, and the version that it has met, if the key existed."""

    compare: api.Compare
    met: Version | None

    @property
    def found(self) -> str | int | None:
        """What was compared with the operand. A missing key has no value."""
        met = self.met or Version(self.compare.key, 0, None)
        return {
            "value": met.value,
            "version": met.number,
            "create_revision": met.create_revision,
            "mod_revision": met.revision,
            "lease": met.lease,
        }[self.compare.target]

    @property
    def holds(self) -> bool:
        """Whether it is true, whatever the store has made of it."""
        relation = RELATIONS[self.compare.relation]
        return self.found is not None and bool(relation(self.found, self.compare.operand))

    @property
    def finding(self) -> Label:
        """What it has met, in words that explain its target, such as `mod`."""
        met = self.met
        if met is None or met.value is None:
            return Label("there was no such key")
        finding = {
            "value": Label("had the value ", value_label(text_of(met.value))),
            "version": f"had been put {count(met.number, 'time')}",
            "create_revision": f"was created at revision {met.create_revision}",
            "mod_revision": f"had last been modified at revision {met.revision}",
            "lease": f"had {lease_name(met.lease) if met.lease else 'no lease'}",
        }[self.compare.target]
        return Label(key_name(met.key), " ", finding)


def conditions_of(store: Keyspace, txn: api.Txn, response: api.Response) -> list[Condition]:
    """What a transaction has met. It is empty if a store no longer has that, or not yet."""
    branch = zip(txn.success if response.succeeded else txn.failure, response.results, strict=False)
    has_written = any(
        isinstance(operation, api.Put) or (isinstance(operation, api.Delete) and result.count)
        for operation, result in branch
    )
    revision = response.revision - 1 if has_written else response.revision
    if not store.compacted <= revision <= store.revision:
        return []
    return [Condition(compare, store.at(compare.key, revision)) for compare in txn.compares]


def compare_label(compare: api.Compare) -> Label:
    """`mod("x") = "2"`, as etcdctl takes it."""
    target = TARGETS.get(compare.target, compare.target)
    key = key_name(compare.key) if is_object(compare.key) else key_label(_quoted(compare.key))
    operand = compare.operand
    if compare.target == "lease" and operand:
        operand = lease_name(int(operand)).removeprefix("lease ")
    return Label(f"{target}(", key, f") {compare.relation} ", value_label(_quoted(str(operand))))


def _quoted(text: str) -> str:
    return json.dumps(text_of(text), ensure_ascii=False)


def change_label(version: Version) -> Label:
    """`x=1`, or `the deletion of x`."""
    if version.value is None:
        return Label("the deletion of ", key_name(version.key))
    return pair(version.key, version.value)


def outcome_label(request: object, response: api.Response, options: Collection[str] = ()) -> Label:
    """What a client has learned, in a few words."""
    match request:
        case api.Range(keys) if response.results:
            result = response.results[0]
            if keys != api.only(keys.start) or options:
                found = count(result.count, "key")
                if len(result.kvs) < result.count and "count-only" not in options:
                    found = f"{len(result.kvs)} of {found}"
                return Label(f"{found} at revision {request.revision or response.revision}")
            if not result.kvs:
                return Label("not found")
            kv = result.kvs[0]
            return Label(value_label(text_of(kv.value)), f", from revision {kv.mod_revision}")
        case api.Txn() if not response.succeeded:
            return Label("condition failed")
        case api.Delete() if response.results and not response.results[0].count:
            return Label("nothing to delete")
        case api.Grant() | api.Renew() if response.lease:
            return Label(lease_name(response.lease.id))
        case api.TimeLeft() if response.lease:
            return Label(f"{response.lease.ttl} s left")
        case api.Compact():
            return Label("OK")
    return Label(f"OK, revision {response.revision}")

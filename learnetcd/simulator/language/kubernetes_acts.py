"""Commands and a condition for the simulated Kubernetes control plane.

    kubectl S1 create deployment web replicas=2
    kubectl S1 replace deployment web replicas=3 resourceVersion:2 fails:Conflict
    controller S1 replicaset web
    apiserver S1 watch pods
    ? cache has pod web-1

The member is the one that the apiserver is connected to. Unlike a client command, each of these
runs the cluster until it has finished. An API error stops the scene, unless `fails:` names it
or says `maybe`.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from learnetcd.core.mvcc.key_range import end_of_prefix, key_range
from learnetcd.core.tracing import discard
from learnetcd.core.wire.rpcpb.watch import WatchResponse
from learnetcd.errors import UserError
from learnetcd.simulator.decisions import Cancel, Decision
from learnetcd.simulator.kubernetes import controllers
from learnetcd.simulator.kubernetes.apiserver import COMPACT_KEY, ApiServer, events_in
from learnetcd.simulator.kubernetes.connection import Connection
from learnetcd.simulator.kubernetes.errors import ApiError
from learnetcd.simulator.kubernetes.objects import API_VERSIONS, ApiObject, decode, key_of
from learnetcd.simulator.kubernetes.watch_cache import watch_cache
from learnetcd.simulator.language import limits
from learnetcd.simulator.language.form import MEMBER, Form, Plan, Reader, member_in
from learnetcd.simulator.world import World

KINDS = {kind.lower(): kind for kind in API_VERSIONS}
KIND = rf"(?P<kind>{'|'.join(KINDS)})s?"
WORD = r"[a-z0-9][a-z0-9.-]*"
OBJECT = rf"{KIND} (?P<name>{WORD})"
FIELDS = rf"(?P<fields>(?: replicas=\d+| image={WORD}| owner={WORD})*)"
FAILS = r"(?: fails:(?P<fails>\w+))?"
REPLICAS = limits.Range("The number of replicas", 0, 20)

Found = re.Match[str]
Operation = Callable[[ApiServer], object]


def _command(read: Callable[[Found], Operation]) -> Reader:
    """Run an operation on a fork of the world, and compare its outcome with `fails:`."""

    def reader(found: Found) -> Plan:
        operation, member, expected = read(found), member_in(found), found["fails"]

        def plan(world: World) -> list[Decision]:
            world.member(member)  # it must be running
            etcd = Connection(world.fork(tracer=discard), member)
            try:
                operation(ApiServer(etcd))
            except (ApiError, controllers.LeaseLost) as error:
                if expected not in (name := type(error).__name__, "maybe"):
                    raise UserError(f"{error}. If you expect this, add fails:{name}.") from None
            else:
                if expected not in (None, "maybe"):
                    raise UserError(f"Expected it to fail with {expected}, but it succeeded.")
            return etcd.decisions

        return plan

    return reader


def _fields(found: Found) -> dict[str, Any]:
    pairs = (word.split("=") for word in (found["fields"] or "").lower().split())
    return {name: REPLICAS.read(value) if name == "replicas" else value for name, value in pairs}


def _write(found: Found) -> Operation:
    kind, name, fields = KINDS[found["kind"]], found["name"], _fields(found)
    if found["version"] and found["verb"] != "replace":
        raise UserError(f"Only `replace` takes a resourceVersion; found it after {found['verb']}.")
    version = limits.NUMBER.read(found["version"] or 0)
    match found["verb"]:
        case "create":
            return lambda api: api.create(ApiObject(kind, name, **fields))
        case "replace":
            return lambda api: api.update(ApiObject(kind, name, **fields, resource_version=version))
        case _:
            return lambda api: api.patch(kind, name, **fields)


def _get(found: Found) -> Operation:
    kind, name = KINDS[found["kind"]], found["name"]
    return lambda api: api.get(kind, name) if name else api.list(kind)


def _delete(found: Found) -> Operation:
    return lambda api: api.delete(KINDS[found["kind"]], found["name"])


def _controller(found: Found) -> Operation:
    match found["controller"]:
        case "deployment":
            return lambda api: controllers.sync_deployment(api, found["name"])
        case "replicaset":
            return lambda api: controllers.sync_replica_set(api, found["name"])
        case _:
            return lambda api: controllers.renew_lease(api, found["name"])


def _watch(found: Found) -> Operation:
    kind = KINDS[found["kind"]]

    def watch(api: ApiServer) -> None:
        clients, cache = api.etcd.world.clients, watch_cache(api.etcd.world, kind)
        if cache is not None and clients[cache.watch_id].watches:
            api.etcd.decide(Cancel(clients[cache.watch_id].member, cache.watch_id))
        if found["verb"] == "watch":
            api.watch(kind, api.list(kind).resource_version)
        elif cache is None:
            raise UserError(f"There is no watch to resume. Start with `watch {found['kind']}s`.")
        else:
            api.watch(kind, cache.resource_version)
        for response in clients[clients.last_id].notices:
            assert isinstance(response, WatchResponse), "this is a v3 watch"
            list(events_in(response))  # raises `Gone`

    return watch


def _compact(found: Found) -> Operation:
    def compact(api: ApiServer) -> None:
        # A real apiserver remembers these two numbers from its last round.
        kv = api.etcd.world.member(member_in(found)).v3.store.keys.get(COMPACT_KEY)
        api.compact(kv.version if kv else 0, kv.mod_revision if kv else 0)

    return compact


def _form(example: str, meaning: str, pattern: str, read: Callable[[Found], Operation]) -> Form:
    program = example.partition(" ")[0]
    return Form(example, meaning, f"{program} {MEMBER} {pattern}{FAILS}", _command(read), True)


FORMS: tuple[Form, ...] = (
    _form("kubectl S1 create deployment web replicas=2",
          "write an object through an apiserver on S1 (also: patch, and replace ... "
          "resourceVersion:2)",
          rf"(?P<verb>create|replace|patch) {OBJECT}{FIELDS}(?: resourceVersion:(?P<version>\d+))?",
          _write),
    _form("kubectl S1 get pods", "list the objects of a kind, or read one (get pod web-1)",
          rf"get {KIND}(?: (?P<name>{WORD}))?", _get),
    _form("kubectl S1 delete pod web-1", "delete an object", f"delete {OBJECT}", _delete),
    _form("controller S1 replicaset web",
          "run a controller once (also: deployment web; lease node1 renews the Lease as node1)",
          f"(?P<controller>deployment|replicaset|lease) (?P<name>{WORD})", _controller),
    _form("apiserver S1 watch pods",
          "fill the watch cache with a list, then watch (resume pods: reconnect without a list)",
          f"(?P<verb>watch|resume) {KIND}", _watch),
    _form("apiserver S1 compact", "compact the history up to the previous round's revision",
          "compact", _compact),
)  # fmt: skip

HAS = (
    r"(?:(?P<member>S\d{1,20})|cache) has "
    rf"(?:(?P<count>\d+) )?{KIND}(?: (?P<name>{WORD}))?{FIELDS}"
)
"""The condition `S1 has deployment web replicas=2`, `cache has pod web-1` or `S1 has 2 pods`."""


def has(found: Found) -> Callable[[World], bool]:
    """Build the test of a `HAS` condition."""
    kind, fields = KINDS[found["kind"].lower()], _fields(found)
    fields |= {"name": found["name"]} if found["name"] else {}
    count = limits.NUMBER.read(found["count"]) if found["count"] else None
    member, prefix = int((found["member"] or "S0")[1:]), key_of(kind)

    def test(world: World) -> bool:
        if not member:
            cache = watch_cache(world, kind)
            kvs = list(cache.kvs.values()) if cache else []
        elif world.alive(member):
            keys = world.member(member).v3.store.keys
            kvs = keys.in_range(key_range(prefix, end_of_prefix(prefix)))
        else:
            return False
        items = [decode(kv) for kv in kvs]
        matches = sum(all(getattr(one, n) == value for n, value in fields.items()) for one in items)
        return matches > 0 if count is None else matches == count

    return test

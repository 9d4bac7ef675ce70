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

import re
from collections.abc import Callable
from typing import Any

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import discard
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.stepping.simulator.decisions import Cancel, Decision
from learnetcd.stepping.simulator.incidents import node
from learnetcd.stepping.simulator.kubernetes import controllers
from learnetcd.stepping.simulator.kubernetes.apiserver import (
    COMPACT_KEY,
    ApiServer,
    translate_events,
)
from learnetcd.stepping.simulator.kubernetes.connection import Connection
from learnetcd.stepping.simulator.kubernetes.errors import ApiError
from learnetcd.stepping.simulator.kubernetes.narration import (
    describe,
    failure_note,
    format_names,
    note,
    note_cache_state,
    note_call,
    note_result,
)
from learnetcd.stepping.simulator.kubernetes.objects import API_VERSIONS, ApiObject
from learnetcd.stepping.simulator.kubernetes.watch_cache import stored_objects, watch_cache
from learnetcd.stepping.simulator.language import limits
from learnetcd.stepping.simulator.language.form import (
    MEMBER,
    CommandForm,
    Plan,
    Reader,
    matched_member,
)
from learnetcd.stepping.simulator.world import World

KINDS = {kind.lower(): kind for kind in API_VERSIONS}
KIND = rf"(?P<kind>{'|'.join(KINDS)})s?"
WORD = r"[a-z0-9][a-z0-9.-]*"
OBJECT = rf"{KIND} (?P<name>{WORD})"
FIELDS = rf"(?P<fields>(?: replicas=\d+| image={WORD}| owner={WORD})*)"
FAILS = r"(?: fails:(?P<fails>\w+))?"
REPLICAS = limits.Range("The number of replicas", 0, 20)

RegexMatch = re.Match[str]
Operation = Callable[[ApiServer], object]


def _make_command_parser(read: Callable[[RegexMatch], Operation]) -> Reader:
    """Make the parser of a command whose plan is to run an operation on a fork of the world."""

    def parse_command(match: RegexMatch) -> Plan:
        operation = read(match)
        member = matched_member(match)
        expected = match["fails"]

        def plan(world: World) -> list[Decision]:
            world.member(member)  # raises an error unless it is running
            api = ApiServer(Connection(world.fork(tracer=discard), member))
            _run_operation(operation, api, expected)
            return api.etcd.decisions

        return plan

    return parse_command


def _run_operation(operation: Operation, api: ApiServer, expected: str | None) -> None:
    """Run an operation. Raise `UserError` unless it ends as `expected`, the word after `fails:`."""
    try:
        operation(api)
    except (ApiError, controllers.LeaseLost) as error:
        error_name = type(error).__name__
        if expected not in (error_name, "maybe"):
            raise UserError(f"{error}. If you expect this, add fails:{error_name}.") from None
        api.etcd.decide(failure_note(api.etcd.client, error))
    else:
        if expected not in (None, "maybe"):
            raise UserError(f"Expected it to fail with {expected}, but it succeeded.")


def _parse_fields(match: RegexMatch) -> dict[str, Any]:
    fields: dict[str, Any] = {}
    for word in (match["fields"] or "").lower().split():
        name, value = word.split("=")
        fields[name] = REPLICAS.parse(value) if name == "replicas" else value
    return fields


def _parse_write(match: RegexMatch) -> Operation:
    kind = KINDS[match["kind"]]
    name = match["name"]
    fields = _parse_fields(match)
    verb = match["verb"]
    if match["version"] and verb != "replace":
        raise UserError(f"Only `replace` takes a resourceVersion; found it after {verb}.")
    version = limits.NUMBER.parse(match["version"] or 0)

    def write(api: ApiServer) -> None:
        item = ApiObject(kind, name, **fields, resource_version=version)
        condition = f", based on resourceVersion {version}" if version else ""
        sentence = f"kubectl asks to {verb} {kind} {name}{match['fields']}{condition}."
        note_call(api, sentence, verb, kind, version)
        if verb == "create":
            api.create(item)
        else:
            result = api.update(item) if verb == "replace" else api.patch(kind, name, **fields)
            note(api, f"etcd now has {describe(result)}.")
        note_cache_state(api, kind)

    return write


def _parse_get(match: RegexMatch) -> Operation:
    kind = KINDS[match["kind"]]
    name = match["name"]

    def get(api: ApiServer) -> None:
        if name:
            note_call(api, f"kubectl asks for {kind} {name}.", "get", kind)
            result = describe(api.get(kind, name))
        else:
            note_call(api, f"kubectl lists the {kind}s.", "list", kind)
            result = format_names(api.list(kind).items)
        note_result(api, f"kubectl gets {result}.")

    return get


def _parse_delete(match: RegexMatch) -> Operation:
    kind = KINDS[match["kind"]]
    name = match["name"]

    def delete(api: ApiServer) -> None:
        note_call(api, f"kubectl asks to delete {kind} {name}.", "delete", kind)
        api.delete(kind, name)
        note_cache_state(api, kind)

    return delete


def _parse_controller(match: RegexMatch) -> Operation:
    kind = KINDS[match["kind"]]
    name = match["name"]

    def run(api: ApiServer) -> None:
        if kind == "Lease":
            sentence = f"The controller manager on {name} has to renew its Lease within 10 s."
            note_call(api, sentence, "renew", kind)
            controllers.renew_lease(api, name)
            return
        sentence = f"The {kind} controller compares {kind} {name} with what exists."
        note_call(api, sentence, "reconcile", kind)
        if kind == "Deployment":
            controllers.sync_deployment(api, name)
        else:
            controllers.sync_replica_set(api, name)
            note_cache_state(api, "Pod")

    return run


def _parse_watch(match: RegexMatch) -> Operation:
    kind = KINDS[match["kind"]]

    def watch(api: ApiServer) -> None:
        clients = api.etcd.world.clients
        cache = watch_cache(api.etcd.world, kind)
        if cache is not None and clients[cache.watch_id].watches:
            api.etcd.decide(Cancel(clients[cache.watch_id].member, cache.watch_id))
        if match["verb"] == "watch":
            sentence = f"The apiserver lists the {kind}s, and watches from that revision."
            note_call(api, sentence, "watch", kind)
            version = api.list(kind).resource_version
        elif cache is None:
            raise UserError(f"There is no watch to resume. Start with `watch {match['kind']}s`.")
        else:
            version = cache.resource_version
            sentence = f"The apiserver resumes its watch after resourceVersion {version}."
            note_call(api, sentence, "watch", kind)
        api.watch(kind, version)
        for response in clients[clients.last_id].notices:
            assert isinstance(response, WatchResponse), "this is a v3 watch"
            list(translate_events(response))  # raises `Gone` if the history has been compacted
        note_cache_state(api, kind)

    return watch


def _parse_compact(match: RegexMatch) -> Operation:
    def compact(api: ApiServer) -> None:
        sentence = "The apiserver starts a round of compaction, as it does every five minutes."
        note_call(api, sentence, "compact", "history")
        # A real apiserver remembers these two numbers from its last round.
        store = api.etcd.world.member(matched_member(match)).v3.store
        if last_round := store.keys.get(COMPACT_KEY):
            api.compact(last_round.version, last_round.mod_revision)
        else:
            api.compact(0, 0)

    return compact


def _form(
    example: str, meaning: str, pattern: str, read: Callable[[RegexMatch], Operation]
) -> CommandForm:
    program = example.partition(" ")[0]
    syntax = f"{program} {MEMBER} {pattern}{FAILS}"
    return CommandForm(example, meaning, syntax, _make_command_parser(read), advances_time=True)


FORMS: tuple[CommandForm, ...] = (
    _form("kubectl S1 create deployment web replicas=2",
          "write an object through an apiserver on S1 (also: patch, and replace ... "
          "resourceVersion:2)",
          rf"(?P<verb>create|replace|patch) {OBJECT}{FIELDS}(?: resourceVersion:(?P<version>\d+))?",
          _parse_write),
    _form("kubectl S1 get pods", "list the objects of a kind, or read one (get pod web-1)",
          rf"get {KIND}(?: (?P<name>{WORD}))?", _parse_get),
    _form("kubectl S1 delete pod web-1", "delete an object", f"delete {OBJECT}", _parse_delete),
    _form("controller S1 replicaset web",
          "run a controller once (also: deployment web; lease node1 renews the Lease as node1)",
          f"(?P<kind>deployment|replicaset|lease) (?P<name>{WORD})", _parse_controller),
    _form("apiserver S1 watch pods",
          "fill the watch cache with a list, then watch (resume pods: reconnect without a list)",
          f"(?P<verb>watch|resume) {KIND}", _parse_watch),
    _form("apiserver S1 compact", "compact the history up to the previous round's revision",
          "compact", _parse_compact),
    CommandForm("kubeadm init", "in an incident, make S1 the static Pod of a kubeadm node",
          "kubeadm init", lambda match: node.plan_init),
    CommandForm("kubeadm expire", "the node's certificates expire, and it reboots",
          "kubeadm expire", lambda match: lambda world: node.reports(node.FIRST_BIRTHDAY)),
)  # fmt: skip

HAS = (
    r"(?:(?P<member>S\d{1,20})|cache) has "
    rf"(?:(?P<count>\d+) )?{KIND}(?: (?P<name>{WORD}))?{FIELDS}"
)
"""The condition `S1 has deployment web replicas=2`, `cache has pod web-1` or `S1 has 2 pods`."""


def parse_has_condition(match: RegexMatch) -> Callable[[World], bool]:
    """Build the test of a `HAS` condition."""
    kind = KINDS[match["kind"].lower()]
    fields = _parse_fields(match)
    if match["name"]:
        fields["name"] = match["name"]
    count = limits.NUMBER.parse(match["count"]) if match["count"] else None
    member = int(match["member"][1:]) if match["member"] else None

    def has_fields(item: ApiObject) -> bool:
        return all(getattr(item, name) == value for name, value in fields.items())

    def test(world: World) -> bool:
        if not member:
            cache = watch_cache(world, kind)
            items = cache.items if cache else []
        elif world.alive(member):
            items = stored_objects(world, member, kind)
        else:
            return False
        matches = sum(has_fields(item) for item in items)
        return matches > 0 if count is None else matches == count

    return test

r"""A recording in words: what Kubernetes does, and below it, what the store does.

    >>> from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording
    >>> print(*list(tell(read_recording()))[:2], sep="\n")
    $ kubectl create deployment web --image=nginx --replicas=2
    kubectl creates Deployment web

Two thirds of the requests are Events, status updates and retries. They are *folded*: only counted.
"""

import re
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import lru_cache
from http import HTTPStatus
from textwrap import wrap
from typing import Literal

from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.etcd.kubernetes.objects import flatten_main_fields
from learnetcd.etcd.kubernetes.values import decode
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.recording import Command, Record, Recording
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.causes import Causes
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.util.text import count, join_truncated, printable, shorten

APISERVER = "kube-apiserver"
KUBECTL = "kubectl"
EVENTS = "/registry/events/"
POD_TEMPLATE_HASH = re.compile(r"-[0-9b-f]{8,10}-")
DETAIL_WIDTH = 76
MAX_CHANGES = 2
MAX_NAME_LENGTH = 60
WRITES = ("create", "update", "mark", "delete")
DELETION = "metadata.deletionTimestamp"
UNRECORDED = "fields that are not recorded"
DIGEST = "metadata.annotations."
"""A recording keeps a digest of each field that it hides, as an annotation named by its path."""
RENAMED = {"minions": "nodes", "ingress": "ingresses", "controllers": "replicationcontrollers"}
"""The resources that kubectl calls by another name than their keys have."""
METHODS: dict[type, str] = {api.Put: "txn", api.Delete: "txn", api.Watch: "poll"}
"""Any other request is served by the method that has its name."""

Fold = Literal["", "status update", "Event", "lease", "reread", "retry", "internal request"]
Kind = Literal[
    "create", "update", "mark", "delete", "exists", "conflict", "retried", "stale",
    "read", "missing", "list", "cached list", "too old",
    "watch", "missed", "grant", "revoke", "compact", "other",
]  # fmt: skip


@dataclass(frozen=True)
class Line:
    """One request in words."""

    kind: Kind
    text: str
    """`kubectl updates Deployment web: spec.replicas 2 → 3`"""
    result: str
    """`mod_revision = 78 holds, so revision 79`"""
    fold: Fold = ""
    detail: str = ""
    """The result by method: `txn: mod_revision = 78 holds, so revision 79; poll: 1 event`"""


def tell(recording: Recording, code: Implementation | None = None) -> Iterator[str]:
    """Yield the lines of the story, by default as the released code plays it."""
    narrator = Narrator()
    for step in play(recording, code):
        if step.command:
            yield from narrator.tell(step)
    yield from narrator.count_folded()


class Narrator:
    """Tells a story one request at a time."""

    def __init__(self, explain: Callable[[Step], str] | None = None) -> None:
        """`explain` gives the lines below a request, in place of its `detail`."""
        self._explain = explain
        self._causes = Causes()
        self._told: list[Command] = []
        self._previous: Line | None = None
        self._folded: Counter[Fold] = Counter()

    def tell(self, step: Step) -> Iterator[str]:
        """Yield a request's lines, or count it."""
        line = describe(step)
        fold = fold_after(self._previous, line)
        command = self._causes.attribute(step).command
        if not (fold and self._is_told(command)):
            yield from self.announce(command)
        if fold:
            self._folded[fold] += 1
        else:
            self._previous = line
            yield line.text
            below = self._explain(step) if self._explain else line.detail
            for text in below.splitlines():
                yield from (f"    {part}" for part in wrap(text, DETAIL_WIDTH))

    def announce(self, command: Command | None) -> Iterator[str]:
        """Yield a command's heading, unless it is the latest one."""
        if command and not (self._told and command is self._told[-1]):
            yield from self.count_folded()
            yield heading(command) + ("  (continued)" if self._is_told(command) else "")
            self._told.append(command)

    def _is_told(self, command: Command | None) -> bool:
        return any(command is earlier for earlier in self._told)  # an equal one is a repetition

    def count_folded(self) -> Iterator[str]:
        """Yield a line about the folded requests since the last such line, if there are any."""
        if text := describe_folded(self._folded):
            yield f"  folded: {text}"
        self._folded.clear()


def fold_after(previous: Line | None, line: Line) -> Fold:
    """A request's fold, given the last one that was shown. Leases expire in runs."""
    if previous and (previous.kind, line.kind) == ("exists", "stale"):
        return "reread"  # kube-apiserver only confirms it
    return "lease" if previous and previous.kind == line.kind == "revoke" else line.fold


def heading(command: Command) -> str:
    """A command as its user saw it."""
    return "  ".join(filter(None, heading_parts(command)))


def heading_parts(command: Command) -> tuple[str, str]:
    """A command's line, and its purpose as a comment."""
    line, raw, _ = command.line.partition(" --raw ")
    text = f"$ {line} --raw …" if raw and command.purpose else f"$ {command.line}"
    if not command.line:
        text = "(time passes)"
    return printable(text), printable(f"# {command.purpose}") if command.purpose else ""


def describe_folded(folded: Counter[Fold]) -> str:
    """`5 status updates, 2 Events`. What kube-apiserver does anyway is not worth a mention."""
    counts = [(fold, number) for fold, number in folded.items() if fold != "internal request"]
    return ", ".join(count(n, fold, "retries" if fold == "retry" else "") for fold, n in counts)


def describe(step: Step) -> Line:
    """Put one request into words. If its store has a bug, they report what that store did."""
    actor = printable(step.record.actor) or "a client"
    outcome = step.outcome
    line = _describe_request(step, actor)
    if outcome.crash:
        crash = printable(outcome.crash)
        return Line(line.kind, line.text, crash, detail=crash)
    fold = line.fold
    if actor == APISERVER and _is_housekeeping(line, key_of(step.record)):
        fold = "internal request"
    elif actor == KUBECTL and fold != "internal request":
        fold = ""
    request = type(step.record.message)
    detail = f"{METHODS.get(request, request.__name__.lower())}: {line.result}"
    if outcome.response and outcome.events:
        detail += f"; poll: {count(sum(map(len, outcome.events.values())), 'event')}"
    elif line.kind in WRITES and not is_event(key_of(step.record)):
        detail += "; poll: no event"
    return replace(line, fold=fold, detail=detail)


def _is_housekeeping(line: Line, key: str) -> bool:
    """A write of a user's object has no other actor if it took effect after its caller gave up."""
    if line.kind in WRITES:
        name = parse_key(_bytes(key))
        return name is None or name.namespace == "" or name.namespace.startswith("kube-")
    return line.kind not in ("grant", "revoke", "compact")


def _describe_request(step: Step, actor: str) -> Line:
    response = step.outcome.response
    failure = step.outcome.error.removeprefix("mvcc: ")
    match step.record.message:
        case api.Txn(
            [api.Compare(key, "mod_revision", "=", int(old))],
            [api.Put(written) | api.Delete(api.Keys(written)) as write],
        ) if written == key:
            return _describe_write(step, actor, key, old, write)
        case api.Range() as request:
            return _describe_read(step, actor, request)
        case api.Watch(keys, revision):
            text = f"{actor} watches {resource_of(keys.start)}"
            if revision:  # Kubernetes names the last revision that it has, and etcd the next
                text += f" after resourceVersion {revision - 1}"
            if failure:
                return Line("missed", f"{text}: too old", failure)
            events = sum(map(len, step.outcome.events.values()))
            return Line("watch", text, count(events, "event"), "reread")
        case api.Revoke() if response:
            result = f"deletes all its keys, so revision {response.revision}"
            return Line("revoke", "the lease of some Events expires", result)
        case api.Compact(revision) if response:
            result = f"nothing before revision {revision} can be read"
            return Line("compact", f"{APISERVER} has etcd discard old versions", result)
        case api.Grant(ttl):
            return Line("grant", f"{APISERVER} gets a lease for Events", f"{ttl} s", "lease")
        case api.Put(key) | api.Delete(api.Keys(key)) as write if response:
            verb = "put" if isinstance(write, api.Put) else "delete"
            result = f"no condition, so revision {response.revision}"
            return Line("other", f"a client of etcd sends {verb} {name_of(key)}", result)
    return Line("other", f"{actor} does its own bookkeeping", failure or "done", "internal request")


def _describe_write(step: Step, actor: str, key: str, old: int, write: api.Operation) -> Line:
    response = step.outcome.response
    name = name_of(key)
    verb = verb_of(write, old)
    if response is None:
        return Line("other", f"{actor} tries to {verb} {name}", step.outcome.error)
    found = [kv for result in response.results for kv in result.kvs]
    if not response.succeeded:
        result = f"mod_revision = {old} fails"
        if found:
            result += f", because it is {found[0].mod_revision}"
        if old and step.record.status not in (0, HTTPStatus.CONFLICT):  # its caller never knew
            text = f"{APISERVER} must retry the {verb} of {name} for {actor}"
            return Line("retried", text, result, "retry")
        if old:
            text = f"{actor} cannot {verb} {name}: it has changed since resourceVersion {old}"
            return Line("conflict", text, result, "retry")
        return Line("exists", f"{actor} cannot create {name}: it exists", result, "retry")
    fold: Fold = "Event" if is_event(key) else ""
    result = f"mod_revision = {old} holds, so revision {response.revision}"
    if (actual := found[0].mod_revision if found else 0) != old:  # only a bug can do this
        result = f"writes, although mod_revision is {actual} and not {old}"
    if not isinstance(write, api.Put):
        return Line("delete", f"{actor} deletes {name}", result, fold)
    if not old:
        return Line("create", f"{actor} creates {name}", result, fold)
    before = found[0].value if found else ""
    changed = changes(before, write.value)
    if DELETION in changed:
        until = ", until its finalizers are removed" if has_finalizer(write) else ""
        return Line("mark", f"{actor} marks {name} as Terminating{until}", result, fold)
    # A change outside the recorded fields may be a user's, as with `kubectl set env`.
    is_known = changed or actor.endswith("-controller")
    if is_known and all(path.startswith("status") for path in changed):
        fold = fold or "status update"
    items = [f"{path} {change}" for path, change in changed.items()]
    listed = join_truncated(items or _hidden_changes(before, write.value), MAX_CHANGES)
    return Line("update", f"{actor} updates {name}: {listed or UNRECORDED}", result, fold)


def _describe_read(step: Step, actor: str, request: api.Range) -> Line:
    response = step.outcome.response
    key = request.keys.start
    is_list = request.keys != api.only(key)
    text = f"{actor} lists {resource_of(key)}" if is_list else f"{actor} reads {name_of(key)}"
    if request.revision:
        text += f" at resourceVersion {request.revision}"
    if not (response and response.results):
        result = step.outcome.error.removeprefix("mvcc: ")
        if step.outcome.error == api.COMPACTED:
            return Line("too old", f"{text}: too old", result, "reread")
        return Line("other", text, result, "reread")
    found = response.results[0]
    if is_list:
        result = count(len(found.kvs), "key")
        if found.count != len(found.kvs):
            result += f" of {found.count}"
        return Line("list", text, result, "reread")
    if key.startswith("/registry/") and not parse_key(_bytes(key)):  # no object has such a key
        text = f"{actor} lists {resource_of(key)} from the watch cache"
        result = f"only to learn the store's revision, {response.revision}"
        return Line("cached list", text, result, "reread")
    if not found.kvs:
        text = f"{actor} does not find {name_of(key)}"
        return Line("missing", text, "no such key", "reread")
    version = found.kvs[0].mod_revision
    result = f"mod_revision is {version}"
    if step.record.status == HTTPStatus.CONFLICT:  # it has made sure that its cache is not stale
        text = f"{APISERVER} reads {name_of(key)}, and rejects the write of {actor}"
        return Line("stale", text, result, "retry")
    return Line("read", f"{text}: resourceVersion {version}", result, "reread")


def changes(before: str, after: str) -> dict[str, str]:
    """What an update has changed: `{"spec.replicas": "2 → 3"}`."""
    old, new = fields_of(before), fields_of(after)
    paths = [path for path in new | old if old.get(path) != new.get(path)]
    shown = [path for path in paths if not path.startswith(DIGEST)]
    return {path: f"{old.get(path, 'unset')} → {new.get(path, 'unset')}" for path in shown}


def _hidden_changes(before: str, after: str) -> list[str]:
    """The changed fields whose values are not recorded. The metadata mostly follows the others."""
    old, new = fields_of(before), fields_of(after)
    paths = [path.removeprefix(DIGEST) for path in new | old if old.get(path) != new.get(path)]
    return sorted(paths, key=lambda path: path.startswith("metadata."))


def has_finalizer(write: api.Put) -> bool:
    """Whether a Terminating object waits for one. Only a Pod can be Terminating without."""
    is_pod = resource_of(write.key) == "pods"
    return not is_pod or f"{DIGEST}metadata.finalizers" in fields_of(write.value)


@lru_cache(maxsize=1024)
def fields_of(value: str) -> dict[str, str]:
    """The fields of a stored object, by their paths."""
    obj = decode(_bytes(value))
    return flatten_main_fields(obj) if isinstance(obj, dict) else {}


def verb_of(write: api.Operation, expected: object) -> str:
    """What Kubernetes calls a write, given the mod_revision that its condition expects."""
    return "delete" if isinstance(write, api.Delete) else "update" if expected else "create"


def key_of(record: Record) -> str:
    """The key that a request is about, or the start of its range, or ""."""
    match record.message:
        case api.Txn([api.Compare(key), *_]) | api.Put(key):
            return key
        case api.Range(keys) | api.Delete(keys) | api.Watch(keys):
            return keys.start
    return ""


def name_of(key: str) -> str:
    """`Deployment web`, or `Deployment shop/web`. A key that is not an object's is its own name."""
    name = parse_key(_bytes(key))
    if name and name.namespace == "default":
        name = name._replace(namespace="")
    return shorten(printable(str(name or key)), MAX_NAME_LENGTH)


def resource_of(key: str) -> str:
    """`pods`, as kubectl calls the objects that have such keys."""
    if not key.startswith("/registry/"):
        return name_of(key)
    parts = key.split("/")[2:]
    has_group = "." in parts[0] or parts[:2] == ["services", "endpoints"]
    resource = parts[1] if has_group and parts[1:] else parts[0]
    return shorten(printable(RENAMED.get(resource, resource)), MAX_NAME_LENGTH)


def is_event(key: str) -> bool:
    """Whether a key holds an Event. Those have a lease, and are not in the watch cache."""
    return key.startswith(EVENTS)


def _bytes(text: str) -> bytes:
    return text.encode("latin-1", "replace")

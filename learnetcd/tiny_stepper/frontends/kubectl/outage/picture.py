"""The picture of an outage: the members, what etcd and the cache hold, and what still works.

member      m1        m2        m3
etcd   ╎✕ down╎  ╎✕ down╎  (  up  )
its data   web (3 replicas), 3 Pods
kube-apiserver's cache   web (3 replicas), 3 Pods
── What works ──
writes   no: they need a quorum
"""

from collections.abc import Container, Iterator, Mapping
from dataclasses import replace
from textwrap import TextWrapper

from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.incidents import QUORUM
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import Outage, Topic, is_reload
from learnetcd.tiny_stepper.frontends.kubectl.story import fields_of, name_of
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.model.board import MAX_NOTES, Board, BoardRow, Part, Text, Tile

KINDS = ("Deployment", "Pod", "ConfigMap")
"""What the picture lists, from the namespace `default`."""
WORKS = "What works"
TERMINAL_WIDTH = 56

type Objects = dict[str, api.KeyValue]


def objects_in(snapshot: str) -> Objects:
    """The latest version of each key, which may be a tombstone."""
    return {event.kv.key: event.kv for event in api.decode(snapshot)[2]}


def update_cache(cache: Objects, step: Step) -> None:
    """kube-apiserver's cache learns only from its own lists, and from its watchers."""
    message, response = step.record.message, step.outcome.response
    if is_reload(step.record) and isinstance(message, api.Range) and response:
        for key in [key for key in cache if key in message.keys]:
            del cache[key]
        cache.update((kv.key, kv) for kv in response.results[0].kvs)
    for events in step.outcome.events.values():
        cache.update((event.kv.key, event.kv) for event in events)


def draw_outage(outage: Outage, snapshot: str, cache: Objects, told: Container[Topic]) -> Board:
    """Revisions appear only after a restore, which is when they matter."""
    stored = [Text(_summarize(objects_in(snapshot)))]
    cached = [Text(_summarize(cache))]
    is_wrong = outage.has_restored and cached != stored
    if is_wrong:
        cached = [Text(cached[0].text, "bad")]
    if outage.has_restored:
        stored.append(Text(f"at revision {api.decode(snapshot)[0]}"))
    if outage.reloading:
        cached = [Text("dropped", "bad")]
    elif outage.ahead:
        cached.append(Text(f"at revision {max(outage.ahead.values())}", "bad"))
    parts: list[Part] = [
        BoardRow("etcd", "etcd"),
        *_members(outage),
        BoardRow("data", "etcd's data", notes=tuple(stored)),
        BoardRow("cache", "kube-apiserver's cache", notes=tuple(cached)),
    ]
    labels = "writes", "kubectl get", "lists from the cache"
    for label, verdict in zip(labels, _verdicts(outage, is_wrong, told), strict=True):
        parts.append(BoardRow(label, label, group=WORKS, notes=(verdict,)))
    return build_board("member", NAMES, parts)


def with_terminal(board: Board, transcript: str) -> Board:
    """Add the command and its output, for a player that has no other place for them."""
    wrapper = TextWrapper(TERMINAL_WIDTH, subsequent_indent="  ", break_on_hyphens=False)
    lines = [part for line in transcript.splitlines() for part in wrapper.wrap(line)]
    notes = [Text(line, style="code") for line in lines]
    if len(notes) > MAX_NOTES:
        kept = notes[: MAX_NOTES - 1]
        notes = [*kept, Text(count(len(notes) - len(kept), "more line"), "muted")]
    return replace(board, rows=(*board.rows, BoardRow("terminal", "terminal", notes=tuple(notes))))


def _members(outage: Outage) -> Iterator[Tile]:
    for column, name in enumerate(NAMES):
        if name == outage.members.leader:
            yield Tile(name, "etcd", column, column, "★ leader", style="filled")
        elif name in outage.members.up:
            yield Tile(name, "etcd", column, column, "up")
        else:
            yield Tile(name, "etcd", column, column, "✕ down", "bad", "dashed")


def _verdicts(
    outage: Outage, is_cache_wrong: bool, told: Container[Topic]
) -> tuple[Text, Text, Text]:
    writes = Text("yes: kubectl create, scale, delete", "good")
    reads = Text("yes", "good")
    lists = Text("yes: what controllers see", "good")
    if is_cache_wrong:
        lists = Text("wrong: they show what is gone", "bad")
        writes = reads = Text("not tried since the restore", "muted")
    misses_writes = is_cache_wrong and "repair" not in told
    if misses_writes and "stale list" in told:
        reads = Text("one object: yes. Lists: wrong", "bad")
    if misses_writes and "missed write" in told:
        writes = Text("yes, but controllers miss them", "bad")
    if len(outage.members.up) < QUORUM:
        writes = Text("no: they need a quorum", "bad")
        reads = Text("no: it needs a quorum too", "bad")
        lists = Text("yes, at first: with resourceVersion=0", "good")
    elif not outage.members.leader:
        writes = reads = Text("only after a new leader is chosen", "active")
    if outage.reloading:
        lists = Text("no: the cache must be filled again", "bad")
    return writes, reads, lists


def _summarize(objects: Mapping[str, api.KeyValue]) -> str:
    """For example, `web (3 replicas), 3 Pods`."""
    found: dict[str, list[api.KeyValue]] = {kind: [] for kind in KINDS}
    for kv in objects.values():
        name = parse_key(kv.key.encode("latin-1", "replace"))
        if kv.version and name and name.namespace == "default" and name.kind in found:
            found[name.kind].append(kv)
    texts = []
    for kind, kvs in found.items():
        if len(kvs) == 1 and kind != "Pod":
            replicas = fields_of(kvs[0].value).get("spec.replicas", "")
            detail = f" ({count(int(replicas), 'replica')})" if replicas.isdecimal() else ""
            texts.append(name_of(kvs[0].key).removeprefix("Deployment ") + detail)
        elif kvs:
            texts.append(count(len(kvs), kind))
    return ", ".join(texts) or "no Deployments, Pods or ConfigMaps"

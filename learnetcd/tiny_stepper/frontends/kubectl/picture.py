"""The picture Data for a recording: objects by resourceVersion, above kube-apiserver and its cache.

                    resourceVersion      77        79        80
                     Deployment web            [2 Pods]──[3 Pods]
          ReplicaSet web-64c966cf88   [2 Pods]───────────────▲───
    kube-apiserver, for kubectl  ───if mod_revision = 79─────╯

Most revisions belong to folded requests, so only those of the drawn versions get a column.
"""

import re
from collections.abc import Callable, Container, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise, takewhile

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import released
from learnetcd.tiny_judge.recording import Recording
from learnetcd.tiny_judge.replay import Replay, Step
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Version, version_of
from learnetcd.tiny_stepper.frontends.kubectl.story import (
    APISERVER,
    DELETION,
    POD_TEMPLATE_HASH,
    changes,
    describe,
    fields_of,
    is_event,
    key_of,
    name_of,
    resource_of,
)
from learnetcd.tiny_stepper.frontends.kubectl.vocabulary import Term
from learnetcd.util.text import count, printable, shorten
from learnetcd.view_model.facts.boards import TILE_LENGTH, build_board
from learnetcd.view_model.model.board import (
    RESOURCE_VERSION_AXIS,
    Board,
    BoardArrow,
    BoardRow,
    Card,
    ColumnBand,
    Line,
    Part,
    Text,
    Tile,
    TileStyle,
)

MAX_ROWS = 5
MAX_SUBJECTS = 2
REPLICA_SET_HASH = re.compile(r"(-[0-9b-f]{4})[0-9b-f]{4,6}$")
CLIENT, CACHE = "client", "cache"
OVERWRITES = ("update", "mark", "delete", "conflict", "retried")


def draw_boards(recording: Recording, numbers: Sequence[int]) -> Iterator[Board]:
    """Yield the released store after each of these steps."""
    replay = Replay(recording.snapshot, released())
    histories: dict[str, list[Version]] = {}
    for event in api.decode(recording.snapshot)[2]:
        histories.setdefault(event.kv.key, []).append(version_of(event.kv))
    recent: list[str] = []
    revision = api.decode(recording.snapshot)[0]
    wanted = set(numbers)
    for step in filter(None, map(replay.take, recording.items[: max(wanted, default=-1) + 1])):
        events = reversed(replay.store.history)
        written = [version_of(e.kv) for e in takewhile(_is_after(revision), events)]
        revision = replay.store.revision
        for version in written:
            histories.setdefault(version.key, []).append(version)
        if step.number in wanted:
            subjects = _subjects(step, written, histories)
            keys = [one.key for one in subjects]
            # A deleted object has a row only as a subject, and displaces none that exists.
            candidates = dict.fromkeys(keys + recent)
            recent = [key for key in candidates if histories[key][-1].value is not None]
            shown = dict.fromkeys(keys + recent[:MAX_ROWS])
            rows = sorted((histories[key] for key in shown), key=_row_order)
            columns, parts = _draw(step, rows, subjects, replay)
            if hidden := len(recent[MAX_ROWS:]):
                parts.insert(0, BoardRow("hidden", f"({count(hidden, 'more object')})"))
            yield build_board(RESOURCE_VERSION_AXIS, columns, parts)


def with_fault(board: Board, *, is_in_events: bool) -> Board:
    """Mark whoever gets the wrong response. The rest of the board shows the right one."""
    victim, text = (
        (CACHE, "gets wrong events") if is_in_events else (CLIENT, "gets a wrong response")
    )
    card = Card((Text(text, "bad"),), "bad")
    rows = (replace(row, card=card) if row.id == victim else row for row in board.rows)
    arrows = (one for one in board.arrows if one.target != victim)  # it gets something else
    return replace(board, rows=tuple(rows), arrows=tuple(arrows))


def with_terms(board: Board, known: Container[Term]) -> Board:
    """Leave out the watch cache and the condition until the story has introduced them."""
    if "watch" not in known:
        rows = tuple(row for row in board.rows if row.id != CACHE)
        lines = tuple(line for line in board.lines if line.row != CACHE)
        arrows = tuple(arrow for arrow in board.arrows if arrow.target != CACHE)
        board = replace(board, rows=rows, lines=lines, arrows=arrows)
    if "condition" not in known:
        writes = (replace(a, label="write") if a.source == CLIENT else a for a in board.arrows)
        board = replace(board, arrows=tuple(writes))
    return board


def _is_after(revision: int) -> Callable[[api.Event], bool]:
    return lambda event: event.kv.mod_revision > revision


def _row_order(versions: Sequence[Version]) -> int:
    return versions[0].create_revision


def _subjects(
    step: Step, written: list[Version], histories: dict[str, list[Version]]
) -> list[Version]:
    """The versions that a request has written, or else read, or else been stopped by."""
    results = step.outcome.response.results if step.outcome.response else []
    read = [version_of(kv) for result in results for kv in result.kvs]
    return (written or read or histories.get(key_of(step.record), [])[-1:])[:MAX_SUBJECTS]


def _draw(
    step: Step, rows: list[list[Version]], subjects: list[Version], replay: Replay
) -> tuple[list[str], list[Part]]:
    store = replay.store
    kind = describe(step).kind
    drawn = {versions[-1] for versions in rows}.union(subjects)
    for versions in rows:  # what a write has replaced, or a compaction has dropped
        is_replaced = versions[-1] in subjects and kind in OVERWRITES
        is_dropped = versions is rows[0] and versions[-1].revision <= store.compact_revision
        if is_replaced or (kind == "compact" and is_dropped):
            drawn.update(versions[-2:])
    message = step.record.message
    past = [message.revision] if isinstance(message, api.Range) and message.revision else []
    revisions = sorted({store.revision, *past, *(version.revision for version in drawn)})
    now = revisions.index(store.revision)
    parts: list[Part] = [ColumnBand("now", now, now, "tinted")]
    parts += (ColumnBand("read", column, column, "framed") for column in map(revisions.index, past))
    if gone := sum(revision < store.compact_revision for revision in revisions):
        parts.append(ColumnBand("gone", 0, gone - 1, "hatched", "compacted"))
    for versions in rows:
        parts += _object(versions, drawn, revisions, store.compact_revision)
    parts += _client(step, subjects)
    parts += _cache(step, now)
    return [str(revision) for revision in revisions], parts


def _tile_id(version: Version) -> str:
    return f"{version.key} at {version.revision}"


def _object(
    versions: list[Version], drawn: Container[Version], revisions: list[int], compacted: int
) -> Iterator[Part]:
    key, current = versions[-1].key, versions[-1]
    name = POD_TEMPLATE_HASH.sub("-…-", name_of(key))
    yield BoardRow(key, REPLICA_SET_HASH.sub(r"\1…", name))
    for version, following in zip(versions, [*versions[1:], None], strict=True):
        if version not in drawn:
            continue
        column = revisions.index(version.revision)
        text = _summarize(version, versions)
        if version.value is None:
            yield Tile(_tile_id(version), key, column, column, text, "muted")
        elif following and following.revision <= compacted:
            yield Tile(_tile_id(version), key, column, column, text, "muted", "dashed")
        else:
            style: TileStyle = "filled" if version is current else "outline"
            yield Tile(_tile_id(version), key, column, column, text, "good", style)
            end = revisions[-1] if current.value is not None else current.revision
            yield Line(f"life of {_tile_id(version)}", key, column, revisions.index(end))


def _summarize(version: Version, versions: Sequence[Version]) -> str:
    """A few words for a tile: the latest edit that this version contains, and its replicas."""
    if version.value is None:
        return "deleted"
    fields = fields_of(version.value)
    if DELETION in fields:
        return "Terminating"
    life = [one for one in versions if version.create_revision <= one.revision <= version.revision]
    paths = ["reason", "status.phase"]
    for before, after in pairwise(life):
        changed = changes(before.value or "", after.value or "")
        paths += [path for path in changed if not path.startswith(("status", "spec.replicas"))]
    words = [shorten(fields[path], TILE_LENGTH) for path in paths if path in fields][-1:]
    if fields.get("spec.replicas", "").isdecimal():
        words.append(count(int(fields["spec.replicas"]), "Pod"))
    return ", ".join(words) or "stored"


def _client(step: Step, subjects: list[Version]) -> Iterator[Part]:
    """The only client of etcd, with an arrow for what it writes or reads."""
    message, outcome = step.record.message, step.outcome
    if isinstance(message, api.Revoke):  # the leader sends this itself
        yield BoardRow(CLIENT, "etcd's leader", Card((Text("revokes a lease"),)))
        label = "revoke"
    else:
        lines = [Text(f"for {printable(step.record.actor) or 'a client'}")]
        if step.record.actor == APISERVER:
            lines = [Text("for itself")]
        if outcome.error or (outcome.response and not outcome.response.succeeded):
            is_old = outcome.error == api.COMPACTED
            lines.append(Text("too old" if is_old else "condition fails", style="refusal"))
        yield BoardRow(CLIENT, APISERVER, Card(tuple(lines)))
        label = ""
    match message:
        case api.Txn([api.Compare(_, target, relation, operand), *_]):
            label = printable(f"if {target} {relation} {operand}")
        case api.Range():
            for version in subjects[:1] if outcome.response else ():
                yield BoardArrow(f"read {step.number}", _tile_id(version), CLIENT, "read")
            return
    for version in subjects[:1]:
        yield BoardArrow(f"write {step.number}", CLIENT, _tile_id(version), label)


def _cache(step: Step, now: int) -> Iterator[Part]:
    """The watchers. kubectl and the controllers have none: they watch this cache."""
    events = [event for sent in step.outcome.events.values() for event in sent]
    cached = [event.kv for event in events if not is_event(event.kv.key)]
    text = f"watches {resource_of(key_of(step.record))}" if cached else "is unchanged"
    name = "the watch cache" if isinstance(step.record.message, api.Revoke) else "its watch cache"
    yield BoardRow(CACHE, name, Card((Text(text, "plain" if cached else "muted"),)))
    yield Line("cursor", CACHE, -1, now, "active", is_cursor=True)
    for kv in cached[:1]:
        yield BoardArrow(f"event {step.number}", _tile_id(version_of(kv)), CACHE)

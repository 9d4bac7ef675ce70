"""The picture Data for a use: what each program believes, above the keys that etcd really has.

                     revision     2         3         4
    ┏ Alice                    (paused) holds the lock: token 2
    ┃ paused                   and does not know the key is gone
    ┏ Bob                      holds the lock: token 4
    ┏ the storage              accepted Bob's write: token 4
    ─ etcd: /locks/db/ ───────────────────────────────────────
    ┏ Alice's key              [ Alice ]───────────[ deleted ]
    ┏ Bob's key ▇▇▇▁ 3.1 s               [  Bob  ]────────────

Only the revisions of the drawn versions get a column.
"""

import re
from collections.abc import Iterator, Mapping, Sequence

from learnetcd.recipes.demo.reports import (
    FAULT_ACTIONS,
    Action,
    DemoState,
    Report,
    faults_of,
    select,
)
from learnetcd.recipes.queue import DONE_BY
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace, Version
from learnetcd.tiny_stepper.drawing.frames.v3_labels import key_name, text_of
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.labels import Label, value_label
from learnetcd.view_model.model.board import (
    MAX_NOTES,
    REVISION_AXIS,
    Board,
    BoardRow,
    Card,
    ColumnBand,
    CountdownRing,
    Line,
    Part,
    Text,
    Tile,
    TileStyle,
    Tone,
)

MAX_KEYS = 3
DIRECTORIES = {
    "discovery": "/services/web/",
    "pubsub": "/topics/news/",
    "balance": "/services/web/",
    "coordinate": "/config/",
    "lock": "/locks/db/",
    "queue": "/queues/mail/",
    "election": "/elections/web/",
}
CONDITIONS = {Action.KILLED: "dead", Action.PAUSED: "paused", Action.CUT_OFF: "cut off"}
"""The most severe comes first."""
OWNS_A_KEY = (Action.HOLDS_LOCK, Action.LEADS, Action.COMMANDS_LATE, Action.CLAIMS)
MISTAKES = (Action.OVERWRITES, Action.COMMANDS_LATE, Action.CALLS_IN_VAIN)
NOTES = {
    Action.RESTARTS: "restarts after an error",
    Action.FINDS: "last saw: {subject}",
    Action.CALLS: "called {subject}, which responded",
    Action.CALLS_IN_VAIN: "called {subject}, and got no response",
    Action.FINDS_NO_SIGNAL: "read no, and waits for yes",
    Action.STARTS: "saw the signal, and has started",
    Action.HOLDS_LOCK: "holds the lock: token {token}",
    Action.WRITES: "wrote with token {token}",
    Action.OVERWRITES: "wrote too late, with token {token}",
    Action.IS_REJECTED: "tried to write with token {token}",
    Action.CLAIMS: "works on {subject}",
    Action.TAKES: "works on {subject}",
    Action.DISCARDS: "discarded the work on {subject}",
    Action.COMMANDS_LATE: "still leads, with token {token}",
    Action.STEPS_DOWN: "has stopped leading",
}
"""What remains of an action, unless its own sentence says so. 80 columns leave 37 for a note."""


def draw_use(name: str, state: DemoState, store: Keyspace, left_ms: Mapping[int, int]) -> Board:
    """Draw the use of this name. `left_ms` has the time of each lease whose clock is running."""
    histories: dict[str, list[Version]] = {}
    for version in store.history:
        if not version.key.endswith("/"):  # the counter that numbers jobs or messages
            histories.setdefault(version.key, []).append(version)
    by_relevance = sorted(histories, key=lambda key: key in store.current)
    shown = [
        versions[-2:] for key, versions in histories.items() if key in by_relevance[-MAX_KEYS:]
    ]
    revisions = sorted({store.revision, *(one.revision for versions in shown for one in versions)})
    now = len(revisions) - 1
    parts: list[Part] = [ColumnBand("now", now, now, "tinted")]
    parts += (_program(program, state.reports, store) for program in state.programs)
    if name == "lock":
        parts.append(_storage(state.reports))
    parts += (_job(job.subject, state.reports, store) for job in select(state.reports, Action.ADDS))
    group = f"etcd: {DIRECTORIES[name]}"
    for versions in shown:
        key = versions[-1].key
        label = _key_label(key.removeprefix(DIRECTORIES[name]), versions, state.programs)
        card = _lease_card(versions, state, store, left_ms)
        parts.append(BoardRow(f"key {key}", label, card, group))
        parts += _tiles(versions, revisions)
    if not shown:
        parts.append(BoardRow("empty", "", group=group, notes=(Text("no keys yet", "muted"),)))
    summary = f"The store is at revision {store.revision}."
    return build_board(REVISION_AXIS, map(str, revisions), parts, summary)


def _condition(program: str, reports: Sequence[Report]) -> str:
    faults = faults_of(reports, program)
    return next((text for fault, text in CONDITIONS.items() if fault in faults), "")


def _owner(version: Version) -> str:
    """The program that a key stands for: a service is in the key, and a holder in the value."""
    if version.key.startswith(DIRECTORIES["discovery"]):
        return version.key.removeprefix(DIRECTORIES["discovery"])
    return (version.value or "").partition(" ")[0]


def _program(program: str, reports: Sequence[Report], store: Keyspace) -> BoardRow:
    """A program's row. Its notes repeat a fault, because a small card has only a title."""
    condition = _condition(program, reports)
    own = [one for one in reports if one.program == program and one.action not in FAULT_ACTIONS]
    has_key = any(_owner(version) == program for version in store.current.values())
    if select(own, Action.SERVES):
        notes = [_listing(condition, has_key)]
    elif not own or Action.KILLED in faults_of(reports, program):
        notes = [Text(f"is {condition}", "bad")] if condition else []
    else:
        notes = _beliefs(own)
        if condition:
            notes[0] = Text(f"({condition}) {notes[0].text}", notes[0].tone)
        if own[-1].action in OWNS_A_KEY and not has_key:
            notes.append(Text("and does not know the key is gone", "bad"))
    status = Text(condition, "bad") if condition else Text("running", "muted")
    card = Card((status,), "bad" if condition else "plain")
    return BoardRow(f"program {program}", program, card, notes=tuple(notes[-MAX_NOTES:]))


def _listing(condition: str, is_listed: bool) -> Text:
    if not condition:
        return Text("alive, and listed", "good") if is_listed else Text("alive, but not listed")
    if is_listed:
        return Text(f"{condition}, but still listed", "bad")
    return Text(f"{condition}, and no longer listed")


def _beliefs(own: Sequence[Report]) -> list[Text]:
    """What a program knows, according to its own reports."""
    latest = own[-1]
    if latest.action in (Action.PUBLISHES, Action.RECEIVES):
        verb = "published" if latest.action is Action.PUBLISHES else "received"
        return [Text(f"{verb} {', '.join(one.subject for one in select(own, latest.action))}")]
    if latest.action in (Action.CALLS, Action.CALLS_IN_VAIN):
        calls = select(own, Action.CALLS, Action.CALLS_IN_VAIN)
        latest_round = calls[-1:] if len(calls) % 2 else calls[-2:]
        return [_note(report) for report in select(own, Action.FINDS)[-1:] + latest_round]
    return [_note(latest)]


def _note(report: Report) -> Text:
    template = NOTES.get(report.action, report.action.value)
    tone: Tone = "active" if report.action in OWNS_A_KEY else "plain"
    if report.action in MISTAKES:
        tone = "bad"
    return Text(template.format(subject=report.subject, token=report.token), tone)


def _storage(reports: Sequence[Report]) -> BoardRow:
    """What the lock protects."""
    notes = []
    highest = 0
    for write in select(reports, Action.WRITES, Action.OVERWRITES, Action.IS_REJECTED):
        text = f"{write.program}'s write: token {write.token}"
        if write.action is Action.IS_REJECTED:
            notes.append(Text(f"rejected {text} < {highest}", style="refusal"))
        elif write.action is Action.OVERWRITES:
            notes.append(Text(f"accepted {text} < {highest}", "bad"))
        else:
            notes.append(Text(f"accepted {text}", "good"))
        highest = max(highest, write.token)
    notes = notes[-MAX_NOTES:] or [Text("no write yet", "muted")]
    card = Card((Text("outside etcd", "muted"),))
    return BoardRow("storage", "the storage", card, notes=tuple(notes))


def _job(job: str, reports: Sequence[Report], store: Keyspace) -> BoardRow:
    """Where a job is."""
    values = [version.value or "" for version in store.current.values()]
    takers = [one.program for one in select(reports, Action.TAKES) if one.subject == job]
    claims = [one for one in store.current.values() if "/claims/" in one.key]
    is_finished = any(one.subject == job for one in select(reports, Action.FINISHES))
    if is_finished or any(value.startswith(DONE_BY) for value in values):
        note = Text("done", "good")
    elif job in values and claims:
        note = Text(f"in the queue, claimed by {_owner(claims[0])}", "active")
    elif job in values:
        note = Text("in the queue, free to be claimed")
    elif not takers:
        note = Text("deleted from the queue")
    elif Action.KILLED in faults_of(reports, takers[-1]):
        note = Text(f"lost: it was only in {takers[-1]}'s memory", "bad")
    else:
        note = Text(f"only in {takers[-1]}'s memory", "active")
    return BoardRow(f"job {job}", job, Card(tone=note.tone), notes=(note,))


def _key_label(name: str, versions: Sequence[Version], programs: Sequence[str]) -> str:
    """A key's owner, or else its name, without the padding of a job's or a message's number."""
    if name.startswith("claims/"):  # each worker in turn creates the same key
        return "the claim"
    latest = versions[-1] if versions[-1].value is not None else versions[0]
    owner = _owner(latest)
    if owner not in programs:
        return Label("key ", key_name(re.sub(r"\b0+(?=\d+$)", "", name)))
    return f"{owner}'s key" if latest.lease else f"{owner}'s key: no lease"


def _lease_card(
    versions: Sequence[Version], state: DemoState, store: Keyspace, left_ms: Mapping[int, int]
) -> Card:
    """What keeps a key alive, and for how long."""
    current = versions[-1]
    if current.value is None:
        has_ended = versions[0].lease and versions[0].lease not in store.leases
        return Card((Text("its lease has ended" if has_ended else "deleted", "muted"),))
    if current.lease not in store.leases:
        return Card((Text("no lease: cannot expire"),))
    if (left := left_ms.get(current.lease)) is None:
        ring = CountdownRing(1.0, "stopped", measures="stopped-time")
        return Card((Text("until etcd has a leader", "bad"),), ring=ring)
    fraction = min(1, left / max(1, 1000 * store.leases[current.lease].ttl_s))
    ring = CountdownRing(fraction, f"{left / 1000:.1f} s")
    owner = _owner(current)
    if owner not in state.programs:
        return Card((Text("ends with its lease"),), ring=ring)
    if faults_of(state.reports, owner):
        return Card((Text("nobody renews its lease", "bad"),), ring=ring)
    return Card((Text(f"{owner} renews its lease"),), ring=ring)


def _tiles(versions: Sequence[Version], revisions: Sequence[int]) -> Iterator[Part]:
    current = versions[-1]
    row = f"key {current.key}"
    for version in versions:
        id_ = f"{row} at {version.revision}"
        column = revisions.index(version.revision)
        if version.value is None:
            yield Tile(id_, row, column, column, "deleted", "muted")
            continue
        text = text_of(version.value)
        if "/claims/" in version.key or text.startswith(DONE_BY):
            text = text.rpartition(" ")[0] or text  # without the suffix of `unique_name`
        style: TileStyle = "filled" if version is current else "outline"
        yield Tile(id_, row, column, column, value_label(text), "good", style)
        end = len(revisions) - 1 if version is current else revisions.index(current.revision)
        yield Line(f"life of {id_}", row, column, end)

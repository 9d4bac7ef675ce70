"""The rows of Inside's board: the client, a member's five parts, and its peers."""

from dataclasses import replace

from learnetcd.tiny.raft import Entry
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.narration.captions.words import command_noun
from learnetcd.tiny_stepper.narration.inside.route import Route
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.util.text import count
from learnetcd.view_model.facts.meters import majority
from learnetcd.view_model.inside import (
    BRIEF_PURPOSES,
    DUE_NOW,
    ERASED,
    HTTP,
    MAX_ENTRIES,
    NO_KEYS,
    NO_SNAPSHOT,
    NOT_SYNCED,
    PARTS,
    RAFT,
    SKIPPED,
    SNAPSHOT,
    STORE,
    WAL,
    describe_state,
    summarize_keys,
    summarize_log,
    summarize_wal,
)
from learnetcd.view_model.labels import Label, abbreviation, pair_label
from learnetcd.view_model.model.board import (
    COMMITTED_MARK,
    BoardRow,
    Card,
    FaultText,
    Holding,
    Item,
    Summary,
    Text,
    Tone,
)

STATUSES = {"waiting": (Text("waiting", "active"),), "unknown": (Text("got no response", "bad"),)}


def rows(now: Moment, route: Route, request: Request | None) -> list[BoardRow]:
    """The rows in the order that the map expects. The last peer counts those that do not fit."""
    v3 = bool(request.v3) if request and not request.operation else now.uses_v3
    peers = [_peer_row(now, route, name, v3=v3) for name in route.peers]
    others = {*(now.state_of(route.name).roster or now.states)} - {route.name}
    if hidden := len(others) - len(peers):
        peers[-1] = replace(peers[-1], label=f"{peers[-1].label} (+{hidden} more)")
    return [_client_row(request), *_part_rows(now, route, request, v3=v3), *peers]


def _client_row(request: Request | None) -> BoardRow:
    if request is None:
        return BoardRow(CLIENT, CLIENT, Card((Text("no request", "muted"),)))
    status = STATUSES.get(request.response.state, ())
    if request.missed:
        status = (Text("got a stale value", "bad"),)
    label = request.label
    if request.is_local:  # or the picture would teach that every get skips Raft
        label = Label("local ", label.without_options if request.v3 else label, verb=label.verb)
    card = Card((Text(label, style="code"), *status), "bad" if request.missed else "plain")
    return BoardRow(CLIENT, request.client, card)


def _part_rows(now: Moment, route: Route, request: Request | None, *, v3: bool) -> list[BoardRow]:
    state = now.states[route.name]
    holdings = {
        HTTP: _waiting(now, route.name, request),
        STORE: Holding(tuple(map(Item, _keys(state, v3=v3))), NO_KEYS),
        RAFT: _log(state, route.entry),
        WAL: _wal(state, route.entry),
        SNAPSHOT: _snapshot(state),
    }
    if not state.is_up:
        holdings |= dict.fromkeys((HTTP, STORE, RAFT), Holding((), ERASED))
        vote = now.id_of(state.voted_for) if state.voted_for in now.states else 0
        holdings[WAL] = replace(holdings[WAL], states=describe_state(state.term, vote))
    role = "paused" if state.name in now.faults.paused else _role(state)
    row = BoardRow("", "", group=f"inside {state.name} ({role})", member=now.id_of(state.name))
    notes = {RAFT: _fate(now, route)}
    if request and request.is_local:
        notes = dict.fromkeys((RAFT, WAL), (SKIPPED,))
    return [
        replace(
            row,
            id=part,
            label=part,
            role=role,
            notes=notes.get(part, ()),
            holds=replace(holdings[part], purposes=(purpose, *BRIEF_PURPOSES.get(part, ()))),
        )
        for part, purpose in PARTS.items()
    ]


def _waiting(now: Moment, name: str, request: Request | None) -> Holding:
    def text(sent: Request) -> Label:
        is_other = request is not None and sent.client != request.client
        return Label(f"{sent.client}: ", sent.label) if is_other else sent.label

    items = (
        Item(text(sent), "active", is_own=sent is request)
        for sent in now.requests
        if sent.name == name and sent.response.state == "waiting"
    )
    return Holding(tuple(items), Text("none waiting", "muted"))


def _keys(state: State, *, v3: bool) -> list[str]:
    return [pair_label(key, value) for key, value in state.keys_of(v3=v3).values.items()]


def _log(state: State, own: Entry | None) -> Holding:
    entries = state.log.entries[-MAX_ENTRIES:]
    items = (
        _item(entry, "good" if entry.index <= state.commit_index else "active", own)
        for entry in entries
    )
    if_empty = Text("log: compacted" if state.log.snapshot.index > 1 else "log: empty", "muted")
    return Holding(tuple(items), if_empty, has_earlier=entries != state.log.entries)


def _wal(state: State, own: Entry | None) -> Holding:
    """What is durable, and then the entries that a crash would lose."""
    durable = state.durable
    unsynced = [entry for entry in state.log.entries if not durable.holds(entry)]
    items = [_item(entry, "plain", own) for entry in durable.entries]
    for position, entry in enumerate(durable.entries):
        if unsynced and entry.index >= unsynced[0].index:  # two entries would have one index
            text = Label(items[position].text, abbreviation(" (being replaced)", " (old)"))
            items[position] = replace(items[position], text=text)
    items += (_item(entry, "active", own) for entry in unsynced)
    return Holding(
        tuple(items[-MAX_ENTRIES:]),
        Text("no entries", "muted"),
        NOT_SYNCED if unsynced else None,
        has_earlier=len(items) > MAX_ENTRIES,
    )


def _snapshot(state: State) -> Holding:
    index = state.durable.snapshot.index
    due = DUE_NOW if state.log.snapshot.index > index else None
    if not index:
        return Holding((), due or NO_SNAPSHOT)
    return Holding((Item(f"up to entry {index}"),), NO_SNAPSHOT, due)


def _item(entry: Entry, tone: Tone, own: Entry | None) -> Item:
    mark = COMMITTED_MARK if tone == "good" else ""
    text = Label(f"{entry.index}: ", command_text(entry.command), mark)
    return Item(text, tone, is_own=entry == own, term=entry.term)


def _fate(now: Moment, route: Route) -> tuple[Text, ...]:
    """What has become of an entry that this member has not committed. Only its leader counts."""
    state, entry = now.states[route.name], route.entry
    if entry is None or not state.is_up:
        return ()
    if state.log.last_index >= entry.index and not state.log.holds(entry):
        return (Text(Label(command_noun(entry.command), " was overwritten"), "bad"),)
    if state.commit_index >= entry.index or state.match_index is None or state.term != entry.term:
        return ()
    copies = sum(index >= entry.index for index in state.match_index.values())
    copies += state.durable.holds(entry)
    needed = state.quorum or majority(len(state.roster or now.states))
    return (Text(f"{count(copies, 'copy', 'copies')}, needs {needed}", "active"),)


def _peer_row(now: Moment, route: Route, name: str, *, v3: bool) -> BoardRow:
    state = now.states[name]
    label = f"{name} (leader)" if state.role == "leader" else name
    card = Card()
    if not state.is_up:
        card = Card((Text("crashed", "bad"),), "bad")
    elif name in now.faults.paused:
        card = Card((FaultText("paused", "bad"),))
    elif now.faults.separates(name, route.name):
        card = Card((FaultText(f"cut off from {route.name}", "bad"),))
    member = now.id_of(name)
    summary = _summary(state, _keys(state, v3=v3))
    return BoardRow(name, label, card, member=member, role=_role(state), summary=summary)


def _summary(state: State, keys: list[str]) -> tuple[Summary, ...]:
    """A peer in brief: its log, its keys, and the entries on its disk."""
    saved = summarize_wal(range(state.durable.snapshot.index + 1, state.durable.last_index + 1))
    if not state.is_up:
        return (saved,)
    log = state.log
    last = command_text(log.entries[-1].command) if log.entries else ""
    commit_index = min(state.commit_index, log.last_index)  # edited code may commit beyond its log
    return summarize_log(log.last_index, commit_index, last), summarize_keys(keys), saved


def _role(state: State) -> str:
    return state.role if state.is_up else "crashed"

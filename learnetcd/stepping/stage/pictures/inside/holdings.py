"""What each of a member's five parts holds: requests, keys, or entries."""

from dataclasses import replace

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.config import UNLIMITED
from learnetcd.etcd.raft.entry import Entry, Snapshot
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.frames.wal import WalContents, read_wal
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.inside.waits import pending_at
from learnetcd.stepping.stage.pictures.request.path import RequestPath
from learnetcd.stepping.stage.reasons import snapshots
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
    SNAPSHOT,
    STORE,
    WAL,
    describe_state,
    summarize_keys,
    summarize_log,
    summarize_wal,
)
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model.board import COMMITTED_MARK, Holding, Item, Summary, Text, Tone


def holdings(path: RequestPath) -> dict[str, Holding]:
    """The contents of each part."""
    member = path.world.machine(path.id).member
    if member is None:
        held = dict.fromkeys((HTTP, STORE, RAFT), Holding((), ERASED))
    else:
        held = {HTTP: _requests(path), STORE: _keys(path, member), RAFT: _log(path, member)}
    wal = read_wal(path.world, path.id)
    held |= {WAL: _records(path, wal), SNAPSHOT: _snapshot(wal.snapshot, member)}
    if member is None:  # all that a restart will have
        held[WAL] = replace(held[WAL], states=saved_state(path))
    return {
        part: replace(held[part], purposes=(purpose, *BRIEF_PURPOSES.get(part, ())))
        for part, purpose in PARTS.items()
    }


def saved_state(path: RequestPath) -> tuple[str, ...]:
    """The term and the vote in a member's WAL."""
    state = world_queries.stored_state(path.world, path.id).hard_state
    return describe_state(state.term, state.vote)


def peer_lines(world: World, peer: int) -> tuple[Summary, ...]:
    """A peer in brief: its log, its keys, and the entries on its disk."""
    wal = read_wal(world, peer)
    first = min([wal.replaced_index + 1, *wal.entries])
    saved = summarize_wal(range(first, wal.synced_index + 1))
    member = world.machine(peer).member
    if member is None:
        return (saved,)
    log = member.raft.log
    last = ""
    if log.last_index > log.commit_index:
        last = contents.entry_tile_text(log.entry(log.last_index), world, peer)
    keys = summarize_keys(contents.store_contents(member))
    return summarize_log(log.last_index, log.commit_index, last), keys, saved


def _requests(path: RequestPath) -> Holding:
    items = []
    for record in pending_at(path.world, path.id):
        text = contents.request_label(record, path.world)
        if record != path.record:  # or it would seem to come from the client above it
            text = Label(path.context.client_names.get(record.request_id) or "other", ": ", text)
        items.append(Item(text, "active", is_own=record == path.record))
    return Holding(tuple(items), Text("none waiting", "muted"))


def _keys(path: RequestPath, member: Member) -> Holding:
    """The key that the request has just written or read is the last to be left out."""
    own = Item("")
    if path.record and any(tile.row == STORE for tile in path.tiles):
        own = Item(contents.response_label(path.record).text, is_own=True)
        if path.entry:
            own = Item(contents.entry_tile_text(path.entry, path.world, path.id), is_own=True)
    keys = contents.store_contents(member)
    return Holding(tuple(own if key == own.text else Item(key) for key in keys), NO_KEYS)


def _log(path: RequestPath, member: Member) -> Holding:
    log = member.raft.log
    first = max(log.first_index, log.last_index - MAX_ENTRIES + 1)
    items = tuple(
        _entry(path, log.entry(index), "good" if index <= log.commit_index else "active")
        for index in range(first, log.last_index + 1)
    )
    if_empty = Text("log: compacted" if log.snapshot_index else "log: empty", "muted")
    return Holding(items, if_empty, has_earlier=first > log.first_index)


def _records(path: RequestPath, wal: WalContents) -> Holding:
    items = []
    remark = None
    for index in sorted(wal.entries)[-MAX_ENTRIES:]:
        tone: Tone = "plain"
        if index <= wal.snapshot.index:  # still in the file, but the snapshot replaces it
            tone = "muted"
        elif index > wal.synced_index:
            tone = "active"
            remark = NOT_SYNCED
        items.append(_entry(path, wal.entries[index], tone))
    has_earlier = len(wal.entries) > len(items)
    return Holding(tuple(items), Text("no entries", "muted"), remark, has_earlier=has_earlier)


def _entry(path: RequestPath, entry: Entry, tone: Tone) -> Item:
    text = contents.entry_tile_text(entry, path.world, path.id)
    mark = COMMITTED_MARK if tone == "good" else ""
    return Item(
        Label(f"{entry.index}: ", text, mark), tone, is_own=entry == path.entry, term=entry.term
    )


def _snapshot(snapshot: Snapshot, member: Member | None) -> Holding:
    due = None
    if member and member.own_snapshot:
        due = DUE_NOW
    elif member and member.config.snapshot_entries < UNLIMITED:
        due = Text(f"due in {snapshots.entries_until_due(member):,}", "muted")
    if not snapshot.index:
        return Holding((), due or NO_SNAPSHOT)
    keys = contents.v2_contents(snapshot.state) + contents.v3_contents(snapshot.v3)
    return Holding(tuple(map(Item, keys)), NO_KEYS, due if due is DUE_NOW else None)

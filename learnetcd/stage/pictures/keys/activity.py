"""A client's row: its requests as arrows, its watch as a cursor, and its transaction as notes."""

from __future__ import annotations

from learnetcd.core.member.api_v3.v3_descriptions import describe_compare
from learnetcd.core.member.request import KeyRequest
from learnetcd.core.mvcc.rules import TARGETS
from learnetcd.core.wire.rpcpb.kv import Compare, RequestOp, TxnRequest, TxnResponse
from learnetcd.simulator.language.scene_commands import YOU
from learnetcd.stage.board import Arrow, ColumnBand, Line, Marker, Row, Text, Tone
from learnetcd.stage.labels import lease_label
from learnetcd.stage.pictures.keys import beliefs
from learnetcd.stage.pictures.keys.cards import build_client_card
from learnetcd.stage.pictures.keys.clients import Client, Run
from learnetcd.stage.pictures.keys.exchanges import Exchange, request_text
from learnetcd.stage.pictures.keys.grid import Grid
from learnetcd.stage.pictures.keys.versions import (
    Version,
    latest_version,
    revision_of,
    value_text,
)
from learnetcd.text import shorten, text_to_bytes

NOTE_WIDTH = 44
MAX_ARROWS = 3


class ClientActivityDrawing:
    """The part of the board that shows one client."""

    def __init__(self, run: Run, grid: Grid, client: Client) -> None:
        self._run, self._grid, self._client = run, grid, client
        self._row_id = f"client {client.name}"
        self._notes: list[Text] = []
        self.lines: list[Line] = []
        self.markers: list[Marker] = []
        self.arrows: dict[str, Arrow] = {}
        self.bands: list[ColumnBand] = []
        if client.watch:
            self._draw_watch(client.watch)
        if client.exchanges and client.exchanges[-1] is not client.watch:
            self._draw_request(client.exchanges[-1])
        if not (self._notes or self.arrows or self.lines):
            self._draw_lease()
        notes = (Text(shorten(n.text, NOTE_WIDTH), n.tone, n.style) for n in self._notes[-3:])
        self.row = Row(
            self._row_id, client.name, build_client_card(run, client), notes=tuple(notes)
        )

    def _draw_arrows(
        self, versions: list[Version], label: str, tone: Tone = "active", *, is_outgoing: bool
    ) -> None:
        """Draw arrows between the client and some tiles: one for each revision, and one label."""
        found = {v.revision: tile for v in versions if (tile := self._grid.tile_id(v))}
        tiles = list(found.values())
        for tile in tiles[-MAX_ARROWS:]:
            source, target = (self._row_id, tile) if is_outgoing else (tile, self._row_id)
            arrow_id = f"{source} to {target}"
            text = label if tile == tiles[-1] else ""
            self.arrows[arrow_id] = Arrow(arrow_id, source, target, text, tone)

    def _draw_request(self, exchange: Exchange) -> None:
        run, outcome = self._run, exchange.record.outcome
        is_new = run.is_new(exchange)
        if exchange.kind == "read" and is_new:
            self._draw_read_outline(exchange)
        if outcome == "pending" and exchange.kind != "transaction":
            waiting = Text(f"waiting for S{exchange.record.member}", "muted")
            self._notes += [*_request_notes(exchange, "active"), waiting]
        elif outcome == "unknown" or (outcome == "refused" and not exchange.seen):
            failure = Text(failure_text(run, exchange), "bad")
            self._notes += [*_request_notes(exchange, "plain"), failure]
        elif isinstance(exchange.message, TxnRequest):
            if is_new or outcome == "pending" or not exchange.written:
                self._notes += transaction_notes(run, exchange, exchange.message)
        elif exchange.kind == "read":
            is_behind = not exchange.requested_revision and exchange.revision < run.store.revision
            label = f"read from S{exchange.record.member}" if is_new and is_behind else "read"
            if is_new:
                self._draw_arrows(list(exchange.seen), label, is_outgoing=False)
        elif update := beliefs.find_lost_update(run.store, self._client):
            self._draw_arrows([update.read], "", "muted", is_outgoing=False)
            self._draw_arrows([update.written], exchange.text, "bad", is_outgoing=True)
        elif exchange.kind == "write" and is_new:
            self._draw_write(exchange)
        elif lost := [
            version for version in exchange.written if beliefs.find_overwriting_client(run, version)
        ]:
            self._draw_arrows(lost, "wrote", "muted", is_outgoing=True)

    def _draw_write(self, write: Exchange) -> None:
        """Point at what a write changed, unless an arrow already takes that change to a watcher."""
        run = self._run
        watches = (client.watch for client in run.clients if client.watch)
        delivered = {event.revision for watch in watches for event in run.new_events(watch)}
        has_changed = bool(getattr(write.response, "deleted", 0)) or bool(write.written)
        if has_changed and write.revision not in delivered:
            lock = beliefs.last_acquired_lock(run.store, self._client)
            tone: Tone = "bad" if lock and not lock.is_held else "active"
            self._draw_arrows(
                run.store.changes_at(write.revision), write.text, tone, is_outgoing=True
            )

    def _draw_read_outline(self, read: Exchange) -> None:
        revision, grid = read.requested_revision, self._grid
        if grid.first <= revision <= self._run.store.revision:
            label = "your read" if self._client.name == YOU else f"read at {revision}"
            label = "" if revision < self._run.store.compacted else label
            column = grid.column(revision)
            self.bands.append(ColumnBand(f"read {revision}", column, column, "framed", label))

    def _draw_lease(self) -> None:
        """Tie a lease to its keys, unless that would distract from another client's request."""
        run = self._run
        if any(run.is_new(other) for other in run.exchanges if other not in self._client.exchanges):
            return
        if lease := beliefs.assumed_lease_id(self._client):
            keys = list(beliefs.knowledge(self._client.exchanges))[-MAX_ARROWS:]
            current = (latest_version(self._run.store, key) for key in keys)
            attached = [version for version in current if version and version.lease == lease]
            label = f"lease {shorten(lease_label(lease), 6)}"
            self._draw_arrows(attached, label, "muted", is_outgoing=True)

    def _draw_watch(self, watch: Exchange) -> None:
        run, grid, row = self._run, self._grid, self._row_id
        record, world = watch.record, run.situation.world
        if watch.error and not watch.is_compacted:
            self._notes.append(Text(failure_text(run, watch), "bad"))
            return
        position = beliefs.last_seen_revision(watch)
        tone: Tone = "good"
        if watch.is_compacted:
            tone = "bad"
            self._notes.append(Text(failure_text(run, watch), "bad"))
        elif record.outcome == "told":
            tone = "muted"
            self._notes.append(Text("watch ended", "muted"))
        elif not (record.watches and world.alive(record.member)):
            tone = "bad"
            self._notes.append(Text("✕ disconnected", "bad"))
        elif beliefs.find_rolled_back_revision(run, self._client):
            self._notes.append(Text(f"waits for {run.store.unit} {position + 1}", "bad"))
            return
        elif not (grid.is_v2 and watch.seen and watch.requested_revision):
            # A v2 stream that starts in the past gets one event, and then falls behind.
            position = revision_of(world.member(record.member), run.store)
            if position < run.store.revision:
                tone = "active"
        if not self._notes:
            is_behind = tone == "active"
            status = f"S{record.member} is behind" if is_behind else f"watching on S{record.member}"
            self._notes += [Text(status, tone)] if watch is self._client.exchanges[-1] else []
        self.lines.append(Line(f"{row} watch", row, -1, grid.column(position), tone, True))
        self._draw_events(watch, position, tone)

    def _draw_events(self, watch: Exchange, position: int, tone: Tone) -> None:
        """Mark what a client's watches have received and missed, and where one was resumed."""
        run, grid, row = self._run, self._grid, self._row_id
        received = {
            version.revision
            for exchange in self._client.exchanges
            for version in (exchange.seen if exchange.kind == "watch" else ())
        }
        for revision in sorted(received):
            if grid.first <= revision <= position:
                marker_id = f"{row} got {revision}"
                self.markers.append(Marker(marker_id, row, grid.column(revision), "dot", "", tone))
        missed = beliefs.missed_events(run.store, self._client, grid.first)
        for revision in sorted({version.revision for version in missed}):
            column = grid.column(revision)
            self.markers.append(
                Marker(f"{row} missed {revision}", row, column, "cross", "missed", "bad")
            )
        start = watch.first_watched_revision
        is_resumed = not missed and any(revision < start for revision in received)
        if is_resumed and grid.first < start <= position + 1 and not watch.is_compacted:
            column = grid.column(start - 1)
            self.markers.append(
                Marker(f"{row} resumed", row, column, "divider", "resumed", "muted")
            )
        self._draw_arrows(run.new_events(watch), "", is_outgoing=False)


def _request_notes(exchange: Exchange, tone: Tone) -> list[Text]:
    """A request, after its condition if it is a v2 compare-and-swap."""
    request, conditions = exchange.record.request, []
    if isinstance(request, KeyRequest):
        if request.prev_value:
            conditions.append(f"value={value_text(text_to_bytes(request.prev_value))}")
        if request.prev_index:
            conditions.append(f"index={request.prev_index}")
        if request.prev_exist is not None:
            conditions.append("it exists" if request.prev_exist else "it is new")
    lines = [f"if {' and '.join(conditions)}"] if conditions else []
    return [Text(line, tone, "code") for line in (*lines, exchange.text)]


def failure_text(run: Run, exchange: Exchange) -> str:
    """Why a request failed, in a few words."""
    if exchange.is_compacted and exchange.kind != "other":
        return f"✕ {run.store.unit} {exchange.requested_revision} is gone"
    if exchange.record.outcome == "unknown":
        return "? no response: outcome unknown"
    return f"✕ {exchange.error or 'rejected'}"


def transaction_notes(run: Run, exchange: Exchange, txn: TxnRequest) -> list[Text]:
    """The comparison and both branches. The branch that was not taken is struck out."""
    response = exchange.response
    succeeded = response.succeeded if isinstance(response, TxnResponse) else None
    notes = []
    if txn.compare:
        condition = "if " + " and ".join(map(describe_compare, txn.compare[:3]))
        if succeeded is None:
            notes.append(Text(condition, "active", "code"))
        else:
            actual = "" if succeeded else _describe_actual_value(run, exchange, txn.compare)
            verdict = "✓" if succeeded else f"✕ {actual}".strip()
            text = f"{shorten(condition, NOTE_WIDTH - len(verdict) - 1)} {verdict}"
            notes.append(Text(text, "good" if succeeded else "bad", "code"))
    for word, branch, when in (("then", txn.success, True), ("else", txn.failure, False)):
        if branch or when or succeeded is False:
            text = f"{word} {_operations_text(branch)}"
            is_skipped = succeeded is not None and succeeded != when
            notes.append(
                Text(text, "muted", "struck") if is_skipped else Text(text, "active", "code")
            )
    return notes


def _operations_text(branch: tuple[RequestOp, ...]) -> str:
    return ", ".join(request_text(op.request) for op in branch[:4]) or "nothing"


def _describe_actual_value(run: Run, exchange: Exchange, compares: tuple[Compare, ...]) -> str:
    """What a single failed comparison found: `it is 4`."""
    compare, keys = compares[0], run.store.member.v3.store.keys
    wrote = bool(exchange.written)
    revision = exchange.revision - wrote
    is_known = max(keys.compact_revision, keys.revision - 1000) <= revision <= keys.revision
    if compares[1:] or compare.range_end or compare.target not in TARGETS or not is_known:
        return ""
    found = keys.get(compare.key, revision)
    if found is None:
        return "no such key"
    actual = getattr(found, TARGETS[compare.target][1])
    return f"it is {value_text(actual) if isinstance(actual, bytes) else actual}"

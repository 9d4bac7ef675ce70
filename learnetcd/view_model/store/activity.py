"""A client's row: its requests as arrows, its watch as a cursor, and its transaction as notes.

One `StoreClient` and the grid's axis of revisions go in, and parts of the board come out:

    parts += ClientActivityDrawing(run, axis, tiles, client).parts

Only the client's latest request is drawn, besides its watch. The row itself comes last, because
drawing the rest collects its notes and the evidence that is highlighted with it.
"""

from collections.abc import Container, Iterable

from learnetcd.view_model.facts.boards import Axis
from learnetcd.view_model.labels import Label, join_labels
from learnetcd.view_model.model.board import (
    MAX_NOTES,
    BoardArrow,
    BoardRow,
    ColumnBand,
    Line,
    Marker,
    Part,
    Text,
    Tone,
)
from learnetcd.view_model.store import beliefs
from learnetcd.view_model.store.cards import build_client_card
from learnetcd.view_model.store.exchanges import Exchange, Transaction
from learnetcd.view_model.store.grid import GONE, RESTORE
from learnetcd.view_model.store.run import StoreClient, StoreRun
from learnetcd.view_model.store.transactions import failed_on, transaction_notes
from learnetcd.view_model.store.versions import (
    Version,
    latest_version,
)

MAX_ARROWS = 3

_ROW_HEAD = -1
"""The first column of a line that starts at the head of its row."""


class ClientActivityDrawing:
    """The part of the board that shows one client."""

    def __init__(
        self, run: StoreRun, axis: Axis, tiles: Container[str], client: StoreClient
    ) -> None:
        """Draw into `parts`. `tiles` has the IDs of the grid's tiles, at which arrows can end."""
        self._run = run
        self._axis = axis
        self._tiles = tiles
        self._client = client
        self._notes: list[Text] = []
        self._evidence: list[str] = []
        """The IDs of the parts that are highlighted along with this row."""
        self.parts: list[Part] = []
        if client.watch:
            self._draw_watch(client.watch)
        if client.exchanges and client.exchanges[-1] is not client.watch:
            self._draw_request(client.exchanges[-1])
        self._draw_surprises()
        self._draw_row()

    def _draw_surprises(self) -> None:
        row = self._client.row_id
        for revision, label in self._run.surprising_writes(self._client).items():
            if revision >= self._axis.first:
                id_ = f"{row} wrote {revision}"
                column = self._axis.column(revision)
                self.parts.append(Marker(id_, row, column, "cross", label, "bad"))
                self._evidence.append(id_)

    def _draw_row(self) -> None:
        """Draw the client's card, with the notes and the evidence collected so far."""
        client = self._client
        card = build_client_card(self._run, client)
        if card.tone == "bad":
            self._add_evidence_against_belief()
        faults = [Text(client.fault, "bad")] if client.fault else []
        # Make room at the end, so that a transaction keeps its `if` line.
        notes = (*self._notes[-MAX_NOTES:][: MAX_NOTES - len(faults)], *faults)
        evidence = tuple(self._evidence)
        self.parts.append(
            BoardRow(client.row_id, client.name, card, notes=notes, evidence=evidence)
        )

    def _add_evidence_against_belief(self) -> None:
        """Highlight the outdated versions that the client knows, and their replacements."""
        self._evidence.append(RESTORE)
        versions = list(beliefs.knowledge(self._client.exchanges).values())
        for known in versions[-MAX_ARROWS:]:
            current = latest_version(self._run.store, known.key)
            if current and current.id != known.id:
                self._evidence += [known.id, current.id]

    # -- requests ---------------------------------------------------------------------------------

    def _draw_request(self, exchange: Exchange) -> None:
        run = self._run
        outcome = exchange.outcome
        is_new = exchange.is_new
        if exchange.kind == "read" and is_new:
            self._draw_read_outline(exchange)
        if outcome == "pending" and exchange.kind != "transaction":
            waiting = Text(f"waiting for S{exchange.member}", "muted")
            self._notes += [*_request_notes(exchange, "active"), waiting]
        elif outcome == "unknown" or (outcome == "refused" and not exchange.seen):
            self._notes += _request_notes(exchange, "plain")
            self._draw_failure(exchange)
        elif exchange.transaction:
            self._draw_transaction(exchange, exchange.transaction)
        elif exchange.kind == "read" and is_new:
            self._draw_read(exchange)
        elif update := beliefs.find_lost_update(run.store, self._client):
            self._evidence.append(update.lost.id)
            self._draw_arrows([update.written], exchange.text, "bad", is_outgoing=True)
        elif exchange.kind == "write" and is_new:
            self._draw_write(exchange)

    def _draw_read(self, read: Exchange) -> None:
        """Point from what was read to the client, and name the member if it is behind."""
        store = self._run.store
        label = "local read" if read.is_local else "read"
        tone: Tone = "active"
        if not read.requested_revision and read.revision < store.revision:
            label = f"{label} from S{read.member}"
            self._evidence.append(f"member {read.member}")
            if any(beliefs.is_superseded(store, version) for version in read.seen):
                tone = "bad"
        self._draw_arrows(read.seen, label, tone, is_outgoing=False)
        if read.requested_revision and read.keys:  # a tombstone explains a missing key
            versions = store.history(read.keys.low)
            past = [old for old in versions if old.revision <= read.requested_revision]
            self._evidence += [old.id for old in past[:1] if old.value is None]

    def _draw_transaction(self, exchange: Exchange, txn: Transaction) -> None:
        """Spell out a transaction that is new, the latest to fail, or the cause of that failure."""
        run = self._run
        latest = run.exchanges[-1]
        reasons = {version.id for version in failed_on(run, latest)}
        has_won = any(version.id in reasons for version in exchange.written)
        has_lost = exchange == latest and not exchange.written
        is_current = latest.revision == run.store.revision  # nothing has expired since
        if exchange.is_new or exchange.is_open or (is_current and (has_won or has_lost)):
            self._evidence += [version.id for version in failed_on(run, exchange)]
            self._notes += transaction_notes(run, exchange, txn)

    def _draw_write(self, write: Exchange) -> None:
        """Point at what a write changed, unless an arrow already takes that change to a watcher."""
        run = self._run
        watches = (client.watch for client in run.clients if client.watch)
        delivered = {event.revision for watch in watches for event in watch.new_events}
        has_changed = write.deleted or write.written
        if has_changed and write.revision not in delivered:
            lock = beliefs.last_acquired_lock(run.store, self._client)
            tone: Tone = "bad" if lock and not lock.is_held else "active"
            changes = run.store.changes_at(write.revision)
            self._draw_arrows(changes, write.text, tone, is_outgoing=True)

    def _draw_read_outline(self, read: Exchange) -> None:
        """Frame the column of the revision that a read asks for."""
        revision = read.requested_revision
        axis = self._axis
        if axis.first <= revision <= self._run.store.revision:
            label = "" if revision < self._run.store.compacted else f"read at {revision}"
            column = axis.column(revision)
            self.parts.append(ColumnBand(f"read {revision}", column, column, "framed", label))

    # -- watches ----------------------------------------------------------------------------------

    def _draw_watch(self, watch: Exchange) -> None:
        """Draw a note on a watch's state, and a cursor at the revision that it has reached."""
        if watch.error and not watch.is_compacted:
            self._draw_failure(watch)
            return
        run = self._run
        is_member_up = watch.member in run.revisions
        is_closed = self._client.is_program and is_member_up and not watch.is_watching
        last_seen = beliefs.last_seen_revision(watch)
        if watch.is_compacted:
            self._draw_failure(watch)
            self._draw_cursor(watch, last_seen, "bad")
        elif watch.outcome == "told" or is_closed:  # "told": once, in v2
            self._notes.append(Text("watch ended", "muted"))
            self._draw_cursor(watch, last_seen, "muted")
        elif not (watch.is_watching and is_member_up):
            self._notes.append(Text("✕ disconnected", "bad"))
            self._draw_cursor(watch, last_seen, "bad")
        elif beliefs.find_rolled_back_revision(run, self._client):
            self._notes.append(Text(f"waits for {run.store.unit} {last_seen + 1}", "bad"))
        else:
            self._draw_open_watch(watch)

    def _draw_open_watch(self, watch: Exchange) -> None:
        """Draw a connected watch, which has normally come as far as its member's store."""
        run = self._run
        member = watch.member
        status = Text(f"watching on S{member}", "muted")
        if watch.is_v2 and watch.seen and watch.requested_revision:
            # A v2 stream that starts in the past gets one event, and then falls behind.
            reached = beliefs.last_seen_revision(watch)
        elif watch.is_blocked:
            reached = beliefs.last_seen_revision(watch)
        else:
            reached = run.revisions[member]
            if reached < run.store.revision:
                status = Text(f"S{member} is behind")
        if watch is self._client.exchanges[-1]:
            self._notes.append(status)
        self._draw_cursor(watch, reached, "active")

    def _draw_cursor(self, watch: Exchange, reached: int, tone: Tone) -> None:
        """Draw a watch as a line up to the revision `reached`, with arrows from its new events."""
        row = self._client.row_id
        column = self._axis.column(reached)
        self.parts.append(Line(f"{row} watch", row, _ROW_HEAD, column, tone, is_cursor=True))
        self._draw_markers(watch, reached, tone)
        self._draw_arrows(watch.new_events, label="", is_outgoing=False)

    def _draw_markers(self, watch: Exchange, reached: int, tone: Tone) -> None:
        """Mark what a client's watches have received and missed, and where one was resumed."""
        axis = self._axis
        row = self._client.row_id
        received = _received_revisions(self._client)
        for revision in received:
            if axis.first <= revision <= reached:
                column = axis.column(revision)
                self.parts.append(Marker(f"{row} got {revision}", row, column, "dot", tone=tone))

        missed = beliefs.missed_events(self._run.store, self._client, axis.first)
        for event in missed:
            id_ = f"{row} missed {event.revision}"
            column = axis.column(event.revision)
            self.parts.append(Marker(id_, row, column, "cross", "missed", "bad"))
            self._evidence.append(id_)

        start = watch.first_watched_revision
        watches = [other for other in self._client.exchanges if other.kind == "watch"]
        earlier = (event for other in watches if other.keys == watch.keys for event in other.seen)
        is_resumed = not missed and any(event.revision < start for event in earlier)
        if is_resumed and axis.first < start <= reached + 1 and not watch.is_compacted:
            column = axis.column(start - 1)
            self.parts.append(Marker(f"{row} resumed", row, column, "divider", "resumed", "muted"))

    # -- shared by requests and watches -----------------------------------------------------------

    def _draw_failure(self, exchange: Exchange) -> None:
        """Say why a request failed. That is a fault only if no member could decide it."""
        store = self._run.store
        if exchange.is_compacted and exchange.kind != "other":
            note = Text(f"✕ {store.unit} {exchange.requested_revision} is gone", style="refusal")
            self._evidence.append(GONE)
        elif exchange.outcome == "unknown":
            note = Text("? outcome unknown", "bad")
        else:
            note = Text(f"✕ {exchange.error or 'rejected'}", style="refusal")
            if exchange.keys:
                self._evidence += [version.id for version in store.current(exchange.keys)]
        self._notes.append(note)

    def _draw_arrows(
        self, versions: Iterable[Version], label: str, tone: Tone = "active", *, is_outgoing: bool
    ) -> None:
        """Draw arrows between the client and some tiles: one for each revision, and one label."""
        by_revision = {}
        for version in versions:
            for tile in (version.id, version.event_id):
                if tile in self._tiles:
                    by_revision[version.revision] = tile
        tiles = list(by_revision.values())
        row = self._client.row_id
        for tile in tiles[-MAX_ARROWS:]:
            source, target = (row, tile) if is_outgoing else (tile, row)
            text = label if tile == tiles[-1] else ""
            self.parts.append(BoardArrow(f"{source} to {target}", source, target, text, tone))


def _received_revisions(client: StoreClient) -> list[int]:
    """The revisions of the events that any of a client's watches has received, in order."""
    watches = [exchange for exchange in client.exchanges if exchange.kind == "watch"]
    return sorted({event.revision for watch in watches for event in watch.seen})


def _request_notes(exchange: Exchange, tone: Tone) -> list[Text]:
    """A request, after its conditions if it is a conditional v2 write."""
    note = Text(exchange.text, tone, "code")
    if not exchange.conditions:
        return [note]
    return [Text(Label("if ", join_labels(exchange.conditions, " and ")), tone, "code"), note]

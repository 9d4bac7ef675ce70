"""The picture of the store: keys by revision, and a card for what each client believes.

It also shows watches, leases, transactions and locks. Its parts are in the package `keys`.
"""

from __future__ import annotations

from collections.abc import Hashable

from learnetcd.simulator.world import World
from learnetcd.stage.board import Board, Row, Text
from learnetcd.stage.pictures.keys.activity import ClientActivityDrawing
from learnetcd.stage.pictures.keys.captions import build_caption
from learnetcd.stage.pictures.keys.clients import Client, Run, build_store_situation
from learnetcd.stage.pictures.keys.grid import MAX_ROWS, Grid
from learnetcd.stage.pictures.keys.timers import takeover_notes
from learnetcd.stage.pictures.picture import BeatContext, Picture
from learnetcd.text import count

MAX_CARDS = 3


def draw(situation: BeatContext) -> Board:
    """Draw the recent versions of the keys, and the most recently active clients."""
    run = build_store_situation(situation)
    if run is None:
        down = Row("empty", "", notes=(Text("all members are down", "bad"),))
        return Board("revision", ("",), (down,), description="All members are down.")
    grid = Grid(run)
    rows = list(grid.rows) or [Row("empty", "", notes=(Text("no keys yet", "muted"),))]
    clients = _visible_clients(run, MAX_CARDS + (len(rows) < MAX_ROWS))
    parts = [ClientActivityDrawing(run, grid, client) for client in clients]
    rows += [part.row for part in parts]
    if takeover := takeover_notes(run):
        rows.append(Row("cluster", "cluster", notes=takeover))
    frames = {band.id: band for part in parts for band in part.bands}
    axis, hidden = "v2 etcd index" if grid.is_v2 else "revision", len(run.clients) - len(clients)
    if hidden:
        note = Text(count(hidden, "more client"), "muted")
        rows.append(Row("more clients", "…", notes=(note,)))
    return Board(
        axis,
        grid.columns,
        tuple(rows),
        tuple(grid.tiles),
        (*grid.lines, *(line for part in parts for line in part.lines)),
        (*grid.bands, *frames.values()),
        tuple(marker for part in parts for marker in part.markers),
        tuple(arrow for part in parts for arrow in part.arrows.values()),
        _description(run, grid, rows),
    )


def _visible_clients(run: Run, room: int) -> list[Client]:
    """The clients that acted last, in their usual order."""
    if len(run.clients) <= room:
        return list(run.clients)

    def last_request(client: Client) -> int:
        return client.exchanges[-1].record.asked_in if client.exchanges else 0

    recent = {client.name for client in sorted(run.clients, key=last_request)[1 - room :]}
    return [client for client in run.clients if client.name in recent]


def _description(run: Run, grid: Grid, rows: list[Row]) -> str:
    store = run.store
    sentences = [f"The store is at {store.unit} {store.revision}."]
    if store.compacted > 1 and not grid.is_v2:
        sentences.append(f"The history before revision {store.compacted} is compacted.")
    for row in rows:
        texts = [
            f"{tile.text} at {grid.columns[tile.first]}"
            for tile in grid.tiles
            if tile.row == row.id
        ]
        for line in (*(row.card.lines if row.card else ()), *row.notes):
            texts.append(f"skipped: {line.text}" if line.style == "struck" else line.text)
        if row.card and row.card.ring:
            texts.append(f"{row.card.ring.text} left")
        if texts:
            sentences.append(f"{row.label or 'Store'}: {', '.join(texts)}.")
    return " ".join(sentences)


def describe(situation: BeatContext) -> str:
    """Say what the beat did to the store or to a client."""
    run = build_store_situation(situation)
    return build_caption(run) if run else ""


def progress(world: World, member: int) -> Hashable:
    """Summarize what clients have sent and received, and what has expired."""
    members = [world.member(alive) for alive in world.alive_ids]
    records = world.clients.latest(20)
    # A client's write is news when its response arrives, but an expiry has no response.
    is_idle = not any(record.answer is None for record in records)
    stores = [(m.v3.store.revision, m.store.etcd_index) for m in members] if is_idle else []
    outcomes = tuple((record.request_id, record.outcome, len(record.notices)) for record in records)
    return outcomes, max(stores, default=None)


STORE = Picture("store", "Show the store", draw, describe, progress)

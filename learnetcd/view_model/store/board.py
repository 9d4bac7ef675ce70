"""The whole board: the keys by revision, a card for each client, and one for a lease."""

from collections.abc import Callable
from dataclasses import replace

from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import Axis, build_board
from learnetcd.view_model.model.board import (
    REVISION_AXIS,
    Board,
    BoardRow,
    ColumnBand,
    Line,
    Part,
    Text,
)
from learnetcd.view_model.store.activity import ClientActivityDrawing
from learnetcd.view_model.store.cards import lease_row
from learnetcd.view_model.store.grid import draw_v3
from learnetcd.view_model.store.run import StoreClient, StoreRun

MAX_ROWS = 4
MAX_CARDS = 3

Grid = Callable[[int], tuple[Axis, list[Part]]]
"""Draws the keys in at most so many rows."""


def draw_run(run: StoreRun, draw_grid: Grid | None = None) -> Board:
    """Draw the recent versions of the keys, and the most recently active clients."""
    store = run.store
    key_rows = MAX_ROWS - 1 if run.cut_off else MAX_ROWS
    axis, parts = draw_grid(key_rows) if draw_grid else draw_v3(run, key_rows)
    if not parts:
        parts.append(BoardRow("empty", "", notes=(Text("no keys yet", "muted"),)))
    if run.cut_off:
        parts += _draw_cut_off_member(run, axis, run.cut_off)
    is_full = sum(isinstance(part, BoardRow) for part in parts) >= MAX_ROWS
    card_rows = MAX_CARDS if is_full else MAX_CARDS + 1
    clients = _visible_clients(run, card_rows)
    tiles = {part.id for part in parts}
    for client in clients:
        parts += ClientActivityDrawing(run, axis, tiles, client).parts
    has_room = len(run.clients) < card_rows
    if has_room and (lease := lease_row(run)):
        parts.append(lease)
    if hidden := len(run.clients) - len(clients):
        parts.append(
            BoardRow("more clients", "…", notes=(Text(count(hidden, "more client"), "muted"),))
        )
    now = axis.column(store.revision)
    state = f"The store is at {store.unit} {store.revision}."
    if store.axis == REVISION_AXIS and store.compacted > 1:
        state += f" The history before revision {store.compacted} is compacted."
    parts.insert(0, ColumnBand("now", now, now, "tinted"))
    active = (client.row_id for client in clients if any(one.is_new for one in client.exchanges))
    return replace(build_board(store.axis, axis.labels, parts, state), subjects=tuple(active))


def _draw_cut_off_member(run: StoreRun, axis: Axis, member: int) -> list[Part]:
    """Draw a row with a cursor that shows how far the member's store has come."""
    row = f"member {member}"
    return [
        BoardRow(row, f"S{member}", notes=(Text("cut off", "bad"),)),
        Line("behind", row, -1, axis.column(run.revisions[member]), "muted", is_cursor=True),
    ]


def _visible_clients(run: StoreRun, room: int) -> list[StoreClient]:
    """The clients that acted last, in their usual order."""
    if len(run.clients) <= room:
        return list(run.clients)

    def last_request(client: StoreClient) -> int:
        return client.exchanges[-1].id if client.exchanges else 0

    cards = room - 1  # the count of the other clients takes a row, too
    recent = {client.name for client in sorted(run.clients, key=last_request)[-cards:]}
    return [client for client in run.clients if client.name in recent]

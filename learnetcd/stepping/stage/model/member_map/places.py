"""The places of a map's frames and tiles, and the routes of its arrows.

Widths are in columns of one character, and heights are those of a `Format`.
"""

from __future__ import annotations

from typing import NamedTuple

from learnetcd.stepping.labels import width_in_cells
from learnetcd.stepping.stage.model.board import Board, BoardArrow, BoardRow, Tile
from learnetcd.stepping.stage.model.member_map.formats import Band, Format

MIN_COLUMNS = 56
NORMAL_COLUMNS = 76
ROOMY_COLUMNS = 100
MAX_COLUMNS = 116

UPWARD = ("commit", "catch up", "apply", "read", "respond")
"""The verbs on the right side of the member."""

Point = tuple[int, int]


class Area(NamedTuple):
    """A rectangle, including its edges."""

    left: int
    top: int
    right: int
    bottom: int

    @property
    def middle(self) -> int:
        """Its middle column."""
        return (self.left + self.right) // 2

    @property
    def width(self) -> int:
        """The number of its columns."""
        return self.right - self.left + 1

    def at(self, y: int) -> Area:
        """The same columns on one line."""
        return self._replace(top=y, bottom=y)


class Widths(NamedTuple):
    """The sizes that depend on the map's width."""

    peer: int
    gap: int
    """Between the peers and the member. The far peer's arrows run there."""
    tile: int
    snapshot: int
    margin: int
    """From the member's edge to a part's."""
    padding: int
    """From a part's edge to its tile."""


def verb_of(tile: Tile) -> str:
    """A tile's ID is its row and its verb. Its text may be something else, such as a lost entry."""
    return tile.id.removeprefix(f"{tile.row} ")


def _widths(columns: int, *, is_image: bool) -> Widths:
    if columns < NORMAL_COLUMNS:
        return Widths(peer=16, gap=2, tile=9, snapshot=16, margin=1, padding=1)
    if is_image and columns < ROOMY_COLUMNS:
        return Widths(peer=19, gap=3, tile=10, snapshot=18, margin=1, padding=1)
    if is_image:
        return Widths(peer=22, gap=5, tile=11, snapshot=25, margin=2, padding=2)
    if columns < ROOMY_COLUMNS:
        return Widths(peer=20, gap=2, tile=11, snapshot=16, margin=2, padding=1)
    return Widths(peer=26, gap=4, tile=13, snapshot=28, margin=2, padding=2)


def _detour(start: Area, y: int, x: int, end: Area) -> list[Point]:
    """Down from a tile to the line `y`, along that to the column `x`, and on to another tile."""
    return [(start.middle, start.top), (start.middle, y), (x, y), (x, end.top)]


class Places:
    """The geometry of one board."""

    def __init__(self, board: Board, form: Format, columns: int) -> None:
        self.board = board
        self.form = form
        self.client = board.rows[0]
        self.parts = [row for row in board.rows if row.holds]
        self.server, self.store, self.raft, self.wal, self.snapshot = self.parts
        self.peers = [row for row in board.rows if row.card and row.member]

        self._widths = widths = _widths(columns, is_image=form.is_image)
        left = widths.peer + widths.gap if self.peers else 0
        self.member = Area(left, form.member.top, columns - 1, form.member.bottom)
        self._inner = Area(left + widths.margin, 0, columns - 1 - widths.margin, 0)
        left = self._inner.left + widths.padding
        self.down = Area(left, 0, left + widths.tile - 1, 0)
        self.between_files = self._inner.right - widths.snapshot
        """The column between the WAL and the snapshot, in which the WAL's reply goes up."""
        width = max(widths.tile, len("4 catch up"))
        left = self._inner.right - 1 - widths.padding - width
        if form.disk.reply:
            left = self.between_files - (1 if columns < ROOMY_COLUMNS else width // 2)
        self.up = Area(left, 0, left + width - 1, 0)
        self.text_left = self.down.right + widths.padding + 1
        self.indent = 2 if form.is_image else 1
        """From the left edge of a frame to its text."""
        self.peer_indent = 1 if columns < NORMAL_COLUMNS else 2
        self.peer_lane = widths.padding
        """The column in which the far peer's ack goes down to a leading peer."""

        rows = (self.client, *self.parts, *self.peers)
        bands = (form.client, form.server, form.store, form.raft, form.disk, form.disk)
        bands_of_peers = (form.near_peer, form.far_peer)
        self.bands: dict[str, Band] = {
            row.id: band for row, band in zip(rows, (*bands, *bands_of_peers), strict=False)
        }
        self.frames = {row.id: self._frame(row) for row in rows}
        self.tiles = {tile.id: self._tile(tile) for tile in board.tiles}
        self.routes = {arrow: self._route(arrow) for arrow in board.arrows}
        """The corners of each arrow. The first and the last are inside its ends."""

    def _frame(self, row: BoardRow) -> Area:
        band = self.bands[row.id]
        frame = self._inner._replace(top=band.top, bottom=band.bottom)
        if row in self.peers:
            return frame._replace(left=0, right=self._widths.peer - 1)
        if row is self.store:  # a write passes it on the way down
            return frame._replace(left=self.text_left - self.indent)
        if row is self.raft:  # a snapshot passes it on the way to the disk
            return frame._replace(right=self.up.right + self._widths.padding)
        if row is self.wal:
            has_gap = self.form.disk.reply or not self.form.is_image
            return frame._replace(right=self.between_files - 1 if has_gap else self.between_files)
        if row is self.snapshot:
            return frame._replace(left=self.between_files + 1)
        return frame

    def _tile(self, tile: Tile) -> Area:
        band = self.bands[tile.row]
        verb = verb_of(tile)
        if tile.row == self.client.id:
            width = max(self.up.width, min(width_in_cells(tile.text) + 2, self._inner.width // 3))
            right = min(self.up.right + (width - self.up.width) // 2, self._inner.right - 1)
            return Area(right - width + 1, band.tile, right, band.tile)
        if tile.row == self.snapshot.id:  # beside its title, to leave room for its keys
            right = self._inner.right - (self.indent - 1)
            y = self.form.disk_label if band.texts else band.title  # a narrow frame has it on top
            return Area(right - len("save") - 1, y, right, y)
        if self._is_peer(tile.row):
            return self._peer_tile(verb, band)
        if verb == "ack":  # it has left for the leader
            right = self.member.left - 2
            return Area(right - self.down.width + 1, band.tile, right, band.tile)
        if verb in UPWARD:
            return self.up.at(band.reply or band.tile)
        return self.down.at(band.tile)

    def _peer_tile(self, verb: str, band: Band) -> Area:
        widths = self._widths
        left = widths.peer - self.peer_indent - widths.tile
        if verb == "ack":  # clear of the arrow that has brought the entry
            left -= 3
        y = band.reply if verb in ("commit", "ack") else band.tile
        return Area(left, y, left + widths.tile - 1, y)

    def _is_peer(self, row: str) -> bool:
        return any(peer.id == row for peer in self.peers)

    # -- routes ---------------------------------------------------------------------------------

    def _route(self, arrow: BoardArrow) -> list[Point]:
        tiles = {tile.id: tile for tile in self.board.tiles}
        target = tiles[arrow.target]
        end = self.tiles[target.id]
        if arrow.source == self.client.id:
            return [(end.middle, self.form.client.tile), (end.middle, end.top)]
        source = tiles[arrow.source]
        start = self.tiles[source.id]
        # The server itself responds to a request that has failed on its way to the store.
        is_failure = verb_of(target) == "respond" and source.row != self.store.id
        if is_failure or (source.row, target.row) == (self.server.id, self.store.id):
            return self._shortcut(end)
        if target.row == self.snapshot.id:
            x = end.middle if self.form.disk.reply else self._inner.right - 1
            return [(start.right, start.top), (x, start.top), (x, end.top)]
        if (source.row, target.row) == (self.wal.id, self.raft.id) and self.form.disk.reply:
            return _detour(start, self.form.disk.reply, self.between_files, end)
        if target.row == self.raft.id and verb_of(target) in UPWARD:
            return [*self._to_reply_line(source), (end.left, end.top)]
        if self._is_peer(source.row) and target.row == self.wal.id:  # through this member's Raft
            return _detour(start, (start.top + self.form.raft.reply) // 2, end.left + 1, end)
        if self._is_peer(target.row):
            return self._to_peer(source, end)
        return [(start.middle, start.top), (start.middle, end.top)]

    def _shortcut(self, end: Area) -> list[Point]:
        """From `receive` to the way up."""
        start = self.down.at(self.form.server.tile)
        return _detour(start, self.form.shortcut, end.left + 1, end)

    def _to_reply_line(self, source: Tile) -> list[Point]:
        """The start of an arrow that Raft waits for. They all join on one line."""
        start = self.tiles[source.id]
        y = self.form.raft.reply
        if start.top == y:
            return [(start.right, y)]
        if source.row == self.wal.id:  # beside the arrow that came down
            return [(start.right - 1, start.top), (start.right - 1, y)]
        own_y = self.bands[source.row].reply
        corners = [(start.middle, start.top), (start.middle, own_y)]
        if own_y != y:  # around the near peer
            x = self._widths.peer + self._widths.gap // 4
            corners += [(x, own_y), (x, y)]
        return corners

    def _to_peer(self, source: Tile, end: Area) -> list[Point]:
        start = self.tiles[source.id]
        if source.row == self.wal.id:  # the ack for the leader's commit
            return [(start.left, start.top), (end.middle, start.top), (end.middle, end.top)]
        if self._is_peer(source.row) and verb_of(source) == "append":
            return [(start.right - 1, start.top), (start.right - 1, end.top)]
        if self._is_peer(source.row):
            x = self.peer_lane
            return [(start.left, start.top), (x, start.top), (x, end.top), (end.left, end.top)]
        if start.top == end.top:
            return [(start.left, start.top), (end.right, end.top)]
        x = self._widths.peer + min(3, self._widths.gap - 1)
        return [(start.left, start.top), (x, start.top), (x, end.top), (end.right, end.top)]

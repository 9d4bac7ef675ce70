"""The places of a map's steps and of the labels on its wires, in a terminal's cells."""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.view_model.labels import fit_label, width_in_cells
from learnetcd.view_model.layout.member_map.wires import REQUESTS, Area, Link, Wiring, verb_of
from learnetcd.view_model.model.board import Board, Tile

INSIDE = ("commit", "catch up", "fetch", "ask")
"""These steps are drawn in their part, and the others on a wire."""

AT_A_PEER = {"fsync": "saves", "append": "appends", "commit": "commits", "confirm": "confirms"}


class Places(Wiring):
    """The geometry of one board."""

    def __init__(self, board: Board, columns: int, lines: int) -> None:
        super().__init__(board, columns, lines)
        self.texts: dict[str, str] = {}
        self.tiles: dict[str, Area] = {}
        """In the smallest maps, an earlier step may have no place left."""
        for tile in reversed(board.tiles):
            text = self._text(tile)
            free = (area for area in self._choices(tile, text) if self.is_free(area))
            if area := next(free, None):
                self.tiles[tile.id] = area
                self.texts[tile.id] = fit_label(text, area.width, board.labels)

    def is_free(self, area: Area) -> bool:
        """Whether no step covers any of an area."""
        return not any(area.touches(taken) for taken in self.tiles.values())

    def steps_in(self, frame: Area) -> list[Area]:
        """The steps within a frame, or on its lower border."""
        below_title = frame._replace(top=frame.top + 1)
        return [area for area in self.tiles.values() if area.touches(below_title)]

    def _text(self, tile: Tile) -> str:
        """Steps that run side by side share a number, and differ by a letter."""
        verb = verb_of(tile)
        is_step = tile.text.partition(" (")[0] == verb and verb not in ("ack", "save")
        if not is_step:
            return tile.text
        number = str(tile.first + 1)
        if self.peers and verb in ("fsync", "confirm"):
            own = [self.wal.id] if verb == "fsync" else []
            rows = [row for row in (*own, *self.peer_ids) if row != self.leader]
            # The tiny edition's leader finishes its fsync before those of its followers begin.
            alike = (other for other in self.board.tiles if verb_of(other) == verb)
            apart = [other.row for other in alike if other.first != tile.first]
            if len(rows := [row for row in rows if row not in apart]) > 1 or not apart:
                number += dict(zip(rows, "abc", strict=False)).get(tile.row, "")
        if tile.row in self.peer_ids:
            return f"{number} {tile.row} {AT_A_PEER[verb]}"
        return f"{number} {'learn' if verb == 'commit' and not self.leads else tile.text}"

    def _choices(self, tile: Tile, text: str) -> Iterator[Area]:
        """The places that would suit a step, best first."""
        width = width_in_cells(text) + 2
        frame = self.frames[tile.row]
        if verb_of(tile) == "ack":
            links = (link for link, arrow in self.arrows.items() if arrow.id == tile.id)
            for link in filter(self.is_network, links):
                yield from self.beside_peer(link, len(text))
            return
        if wire := self._wire_of(tile):
            yield self.on_wire(wire, min(width, frame.width))
        if frame.left == 0 and tile.row not in self.peer_ids and len(self.clients) > 1:
            return  # the list of clients has each response
        width = min(width, frame.width - 2)
        left = frame.left + 1 + (width < frame.width - 3)
        lines = list(reversed(frame.lines))
        if len(lines) == 1 and tile.row != self.server.id:  # the contents need that line
            lines.insert(0, frame.bottom)
        for y in lines:
            yield Area(left, y, left + width - 1, y)

    def _wire_of(self, tile: Tile) -> Link | None:
        """A step is on the wire by which it leaves the member, or else on that into its part."""
        verb = verb_of(tile)
        for link, arrow in reversed(self.arrows.items()):
            leaves = verb == "respond" or (verb in REQUESTS and link.is_request)
            if leaves and arrow.source == tile.id:
                return link
        if verb in INSIDE or self.frames[tile.row].left == 0:
            return None
        for link, arrow in reversed(self.arrows.items()):
            if (arrow.target, link.target) == (tile.id, tile.row) and not self.is_way_back(link):
                return link
        return None

    def on_wire(self, link: Link, width: int) -> Area:
        """The place for a label on a straight wire, or beside it if the wire is too short."""
        (x1, y1), (x2, y2) = self.wire(link)
        if y1 == y2:
            room = abs(x2 - x1) - 2  # one cell has the arrowhead
            width = min(width, room)
            left = min(x1, x2) + 1 + (x2 < x1) + (room - width) // 2
            return Area(left, y1, left + width - 1, y1)
        left = x1 - width // 2
        y = (y1 + y2) // 2
        if abs(y1 - y2) == 3:  # the other line has the arrowhead
            y = y1 + (y2 - y1) // 3
        elif abs(y1 - y2) < 3:
            left = x1 + 2 if x1 < self.member.middle else x1 - 1 - width
        return Area(left, y, left + width - 1, y)

    def beside_peer(self, link: Link, width: int) -> list[Area]:
        """The place for the name of a message, at a peer's end of its wire, if there is room."""
        corners = self.wire(link)
        x, y = min(corners)
        if self.raft.id not in link.ends:
            first = self.frames[self.leader].middle + 1 if self.is_way_back(link) else 0
            has_room = abs(corners[0][1] - corners[1][1]) > 1 and x - width >= first
            return [Area(x - width, y + 1, x - 1, y + 1)] if has_room else []
        has_fork = self.leads and link.source == self.raft.id
        room = self.widths.network - (5 if has_fork else 3)
        left = x + 2 + (room - width) // 2
        return [Area(left, y, left + width - 1, y)] if width <= room else []

"""Where a map's steps go, and the labels on its wires, in a terminal's cells.

    | put x=1 |-[1 receive]>|  HTTP server  |      on the wire that leads to its part
    |   Raft [4 commit]     |                      inside its part, because nothing travels
    '- [3 S1 saves] -'--ack-->                     below a peer's contents, with a message beside it

No two steps share a cell. Each has a list of places, best first, and takes the first that is free.
The latest step chooses first, so if a small map is full, only an early step is left out.
"""

from collections.abc import Iterator

from learnetcd.view_model.labels import fit_label, width_in_cells
from learnetcd.view_model.layout.member_map.wires import (
    FORK_DISTANCE,
    REQUESTS,
    TURN_DISTANCE,
    Area,
    Link,
    Wiring,
)
from learnetcd.view_model.model.board import Board, StepVerb, Tile

INSIDE: tuple[StepVerb, ...] = ("commit", "catch up", "fetch", "ask", "confirm")
"""These steps are drawn in their part, and the others on a wire."""

UNNUMBERED: tuple[StepVerb, ...] = ("ack", "save", "result")
"""These happen beside a request's way, or after it."""

AT_A_PEER: dict[StepVerb | None, str] = {
    "fsync": "saves",
    "append": "appends",
    "commit": "commits",
    "confirm": "confirms",
    "forward": "forwards",
    "ask": "asks",
}

PADDING = 2
"""A step has a space on each side of its text."""
BORDERS = 2
"""A frame has one on each side."""


class Places(Wiring):
    """The geometry of one board."""

    def __init__(self, board: Board, columns: int, lines: int) -> None:
        super().__init__(board, columns, lines)
        self.texts: dict[str, str] = {}
        self.tiles: dict[str, Area] = {}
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

    # -- a step's text --------------------------------------------------------------------------

    def _text(self, tile: Tile) -> str:
        """`2 append`, or `3 S1 saves`. Steps that run side by side share a number."""
        is_lost_entry = tile.style == "dashed"
        if tile.verb in UNNUMBERED or is_lost_entry:
            return tile.text
        number = tile.first + 1
        if tile.row in self.peer_ids:
            return f"{number} {tile.row} {AT_A_PEER[tile.verb]}"
        if tile.verb == "commit" and not self.leads:
            return f"{number} sees commit"
        if tile.verb == "start":
            return f"{number} start empty"
        return f"{number} {tile.text}"

    # -- a step's place -------------------------------------------------------------------------

    def _choices(self, tile: Tile, text: str) -> Iterator[Area]:
        """The places that would suit a step, best first."""
        if tile.verb == "ack":
            links = (link for link, arrow in self.arrows.items() if arrow.id == tile.id)
            for link in filter(self.is_network, links):
                yield from self.beside_peer(link, len(text))
            return
        width = width_in_cells(text) + PADDING
        if tile.row in self.peer_ids:  # a step covers none of its contents
            frame = self.frames[tile.row]
            below = Area.of_line(frame.left + 1, frame.bottom, min(width, frame.width - BORDERS))
            yield below
            # The leader has two steps, and without its first, the numbers would have a gap.
            above = below._replace(top=frame.top - 1, bottom=frame.top - 1)
            if tile.row == self.leader and not above.touches(self.frames[self.clients[0].id]):
                yield above
            return
        if wire := self._wire_of(tile):
            yield self.on_wire(wire, min(width, self.frames[tile.row].width))
        is_at_client = self._is_outside(tile.row)
        if not (is_at_client and len(self.clients) > 1):  # a list of clients has each response
            yield from self._in_frame(tile.row, width)

    def _is_outside(self, row: str) -> bool:
        """Whether a row is a client or a peer, which are to the left of the member."""
        return self.frames[row].right < self.member.left

    def _wire_of(self, tile: Tile) -> Link | None:
        """A step is on the wire by which it leaves the member, or else on that into its part."""
        for link, arrow in reversed(self.arrows.items()):
            leaves = tile.verb == "respond" or (tile.verb in REQUESTS and link.is_request)
            if leaves and arrow.source == tile.id:
                return link
        if tile.verb in INSIDE or self._is_outside(tile.row):
            return None
        for link, arrow in reversed(self.arrows.items()):
            is_usual = not (self.is_way_back(link) or self.is_network(link))
            if (arrow.target, link.target) == (tile.id, tile.row) and is_usual:
                return link
        return None

    def _in_frame(self, row: str, width: int) -> Iterator[Area]:
        """The lines of a frame, from the last one up, since its contents begin at the top."""
        frame = self.frames[row]
        room = frame.width - BORDERS
        left = frame.left + 1
        if width + 1 < room:  # line it up with the contents, which are indented
            left += 1
        lines = list(reversed(frame.lines))
        if len(lines) == 1 and row != self.server.id:  # the contents need that line
            lines.insert(0, frame.bottom)
        for y in lines:
            yield Area.of_line(left, y, min(width, room))

    # -- labels on wires ------------------------------------------------------------------------

    def on_wire(self, link: Link, width: int) -> Area:
        """The place for a label on a straight wire, or beside it if the wire is too short."""
        (x, y), (end_x, end_y) = self.wire(link)
        if y == end_y:
            return _on_horizontal_wire(x, end_x, y, width)
        # A wire's ends are on borders, and the cell before its last is the arrowhead.
        free_lines = abs(end_y - y) - 2
        middle = (y + end_y) // 2
        if free_lines > 1:
            return Area.of_line(x - width // 2, middle, width)
        if free_lines == 1:
            return Area.of_line(x - width // 2, y + 1 if y < end_y else y - 1, width)
        # Beside the wire, with a gap, on the side that faces the member's middle.
        left = x + 2 if x < self.member.middle else x - 1 - width
        return Area.of_line(left, middle, width)

    def beside_peer(self, link: Link, width: int) -> list[Area]:
        """The place for the name of a message, at a peer's end of its wire, if there is room."""
        if self.raft.id not in link.ends:
            return self._between_peers(link, width)
        border, y = min(self.wire(link))
        has_fork = self.leads and link.source == self.raft.id
        corner = self.member.left - (FORK_DISTANCE if has_fork else TURN_DISTANCE)
        left = border + 2  # the cell after the border may have the arrowhead
        room = corner - left
        if width > room:
            return []
        return [Area.of_line(left + (room - width) // 2, y, width)]

    def _between_peers(self, link: Link, width: int) -> list[Area]:
        """That wire is vertical, so the name is to its left, but never across the opposite one."""
        (x, top), (_, bottom) = sorted(self.wire(link))
        first = self.frames[self.leader].middle + 1 if self.is_way_back(link) else 0
        has_room = bottom - top > 1 and x - width >= first
        return [Area.of_line(x - width, top + 1, width)] if has_room else []


def _on_horizontal_wire(start: int, end: int, y: int, width: int) -> Area:
    """The middle of the cells between the first border and the arrowhead."""
    first, last = (start + 1, end - 2) if start < end else (end + 2, start - 1)
    room = last - first + 1
    width = min(width, room)
    return Area.of_line(first + (room - width) // 2, y, width)

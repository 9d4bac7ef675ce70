"""The frames of a map and the wires between them, in a terminal's cells."""

from itertools import pairwise
from typing import NamedTuple

from learnetcd.view_model.layout.member_map.formats import format_for
from learnetcd.view_model.model.board import Board, BoardArrow

QUEUE = "apply queue"
"""The ID of the row that is drawn on the wire from Raft to the store."""

REQUESTS = ("forward", "ask")
"""With these steps, a follower turns to its leader."""

FORK_DISTANCE = 4
"""The wire to the followers forks this many columns to the left of the member."""
TURN_DISTANCE = 2
"""Any other wire to a peer turns here, so that it crosses no fork."""

Point = tuple[int, int]


class Link(NamedTuple):
    """The IDs of the rows at which a wire starts and ends."""

    source: str
    target: str
    is_request: bool = False
    """A follower has two wires to its leader: one for its requests, and one for its acks."""

    @property
    def ends(self) -> set[str]:
        """Both rows."""
        return {self.source, self.target}

    @property
    def reverse(self) -> Link:
        """The wire in the other direction."""
        return Link(self.target, self.source)


class Area(NamedTuple):
    """A rectangle, including its edges."""

    left: int
    top: int
    right: int
    bottom: int

    @classmethod
    def of_line(cls, left: int, y: int, width: int) -> Area:
        """So many cells of one line."""
        return cls(left, y, left + width - 1, y)

    @property
    def middle(self) -> int:
        """Its middle column."""
        return (self.left + self.right) // 2

    @property
    def width(self) -> int:
        """The number of its columns."""
        return self.right - self.left + 1

    @property
    def lines(self) -> range:
        """The lines for its contents."""
        return range(self.top + 1, self.bottom)

    def lane(self, shift: int) -> int:
        """Its middle line, or a line above or below that. A flat frame has only its borders."""
        lines = self.lines
        if len(lines) == 1:
            return lines[0] + shift
        spacing = 2 if len(lines) >= 5 else 1
        return lines[min(max((len(lines) - 1) // 2 + shift * spacing, 0), len(lines) - 1)]

    def touches(self, other: Area) -> bool:
        """Whether two areas share a cell."""
        shares_column = self.left <= other.right and other.left <= self.right
        return shares_column and self.top <= other.bottom and other.top <= self.bottom


class Wiring:
    """Which row has which frame, and which arrow takes which wire."""

    def __init__(self, board: Board, columns: int, lines: int) -> None:
        self.board = board
        self.widths, self.heights = format_for(columns, lines)
        self.parts = [row for row in board.rows if row.holds and row.id != QUEUE]
        self.server, self.store, self.raft, self.wal, self.snapshot = self.parts
        self.clients = board.rows[: board.rows.index(self.server)]
        """They share one frame."""
        self.leads = self.server.role == "leader"
        peers = [row for row in board.rows if row.card and row.member]
        leaders = [row.id for row in peers if row.role == "leader" and not self.leads]
        self.leader = leaders[0] if leaders else self.raft.id
        # The leader is level with Raft, so that a follower's three wires to it are straight.
        self.peers = sorted(peers, key=lambda row: (row.id != self.leader, row.member))
        self.peer_ids = [row.id for row in self.peers]
        self.verbs = {tile.id: tile.verb for tile in board.tiles}
        self._place_frames(columns)

        self.arrows = {link: arrow for arrow in self._arrows() for link in self._links(arrow)}
        """The latest arrow on each wire."""
        taken = [link.ends for link in self.arrows if not link.is_request]
        self.roads = [link for link in self._roads() if link.ends not in taken]
        """The wires that are there without any request."""

    def _place_frames(self, columns: int) -> None:
        widths, heights = self.widths, self.heights
        self.member = Area(widths.side + widths.network, 0, columns - 1, heights.total - 1)
        left = self.member.left + 1 + widths.margin
        right = self.member.right - 1 - widths.margin
        width = (right - left + 1 - widths.channel) // 2
        server = Area(left, 1 + heights.margin, right, heights.margin + heights.server)
        top = server.bottom + heights.gap + 1
        raft = Area(left, top, left + width - 1, top + heights.memory - 1)
        top = raft.bottom + heights.gap + 1
        wal = raft._replace(top=top, bottom=top + heights.disk - 1)
        self.disk_line = raft.bottom + max(1, (heights.gap + 1) // 2)
        client = Area(0, server.top, widths.side - 1, server.bottom + (heights.gap > 1))
        if len(self.clients) > 1:
            client = client._replace(bottom=raft.top - 1 - (heights.gap > 2))
        self.frames = {row.id: client for row in self.clients} | {
            self.server.id: server,
            self.store.id: raft._replace(left=right - width + 1, right=right),
            self.raft.id: raft,
            self.wal.id: wal,
            self.snapshot.id: wal._replace(left=right - width + 1, right=right),
        }
        for peer, top in zip(self.peers, (raft.top, wal.top), strict=False):
            bottom = min(top + heights.memory - 1, self.member.bottom)
            self.frames[peer.id] = Area(0, top, widths.side - 1, bottom)

    def _roads(self) -> list[Link]:
        server, store, raft, wal, snapshot = (row.id for row in self.parts)
        pairs = [*pairwise((server, raft, store, server)), (raft, wal), (store, snapshot)]
        pairs += [(self.leader, row) for row in (raft, *self.peer_ids) if row != self.leader]
        card = self.clients[0].card
        is_elsewhere = card is not None and card.tone == "muted"
        if not (is_elsewhere or any(self.clients[0].id in link.ends for link in self.arrows)):
            pairs.append((self.clients[0].id, server))
        return [Link(*pair) for pair in pairs]

    def _arrows(self) -> list[BoardArrow]:
        """An ack is a tile without an arrow, because it has not arrived."""
        acks = (id_ for id_, verb in self.verbs.items() if verb == "ack")
        return [*self.board.arrows, *(BoardArrow(ack, ack, self.leader) for ack in acks)]

    def _links(self, arrow: BoardArrow) -> list[Link]:
        """The wires that an arrow takes. A peer talks only to Raft, or to another peer."""
        rows = {tile.id: tile.row for tile in self.board.tiles}
        source, target = (rows.get(end, end) for end in (arrow.source, arrow.target))
        stops = [source, target]
        if (source in self.peer_ids) != (target in self.peer_ids):
            stops.insert(1, self.raft.id)
        is_request = self.verbs.get(arrow.source) in REQUESTS and source == self.raft.id
        is_request &= target == self.leader
        links = [Link(start, end, is_request) for start, end in pairwise(stops) if start != end]
        if self.heights.gap > 1 or self.board.is_recovery:
            return links
        return [link for link in links if link.source != self.wal.id]  # the fsync needs that room

    def is_network(self, link: Link) -> bool:
        """Whether a wire joins two members."""
        return not link.ends.isdisjoint(self.peer_ids)

    def is_in_flight(self, link: Link) -> bool:
        """Whether the arrow on a wire is a message that has not arrived, and so ends at no tile."""
        return self.is_network(link) and self.arrows[link].target not in self.verbs

    def wire(self, link: Link) -> list[Point]:
        """The corners of a wire. The first and the last are on the borders of its boxes."""
        start, end = self.frames[link.source], self.frames[link.target]
        if self.raft.id in link.ends and self.is_network(link):
            return self._network_wire(link)
        if start.right < end.left or end.right < start.left:
            y = start.lane(0)
            if self.server.id in link.ends:
                server = self.frames[self.server.id]
                y = server.lines[0]
                if link.source == self.server.id:
                    y = max(y + 1, server.lines[-1])
            ends = (start.right, end.left) if start.left < end.left else (start.left, end.right)
            return [(x, y) for x in ends]
        box = min(start, end, key=lambda area: area.width)
        x = box.middle
        if self.heights.gap < 2 and not self.is_network(link):  # its label goes beside it
            x = box.right - 4
        if self.is_way_back(link):
            x = box.left + 1 if self.store.id in link.ends else box.right - 2
        ends = (start.bottom, end.top) if start.top < end.top else (start.top, end.bottom)
        return [(x, y) for y in ends]

    def is_way_back(self, link: Link) -> bool:
        """Whether a vertical wire runs beside the usual one."""
        if link in (Link(self.server.id, self.store.id), Link(self.raft.id, self.server.id)):
            return True
        is_reply = link.source == self.wal.id or link.target == self.leader != self.raft.id
        return is_reply and link.reverse in self.arrows

    def _network_wire(self, link: Link) -> list[Point]:
        """What the leader sends takes the middle lane and forks. Replies pass on either side."""
        is_sent = link.source == self.raft.id
        raft = self.frames[self.raft.id]
        peer = self.frames[link.target if is_sent else link.source]
        is_lower = peer.top > raft.top
        shift = 0
        if link.target == self.leader:
            is_above = link.is_request or not (is_sent or is_lower)
            shift = -1 if is_above else 1
        x = self.member.left - (TURN_DISTANCE if shift else FORK_DISTANCE)
        y, peer_y = raft.lane(shift), peer.lane(shift)
        bends = [(x, y), (x, peer_y)] if y != peer_y else []
        corners = [(raft.left, y), *bends, (peer.right, peer_y)]
        return corners if is_sent else corners[::-1]

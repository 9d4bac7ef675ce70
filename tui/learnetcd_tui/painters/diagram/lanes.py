"""Lanes: the column of each client and member, and the walls of a partition between them."""

from dataclasses import dataclass

from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.layout.diagram.order import walls
from learnetcd.view_model.model.occurrences import Party
from learnetcd.view_model.target import Target
from learnetcd_tui.painters.grid import Grid

MAX_PITCH = 40
FULL_PITCH = 22
"""From this distance between lifelines on, a card has room for everything."""

CLIENT_WIDTHS = range(8, 19)
USEFUL_CLIENT_WIDTH = len("put key=value")

WALL = "╏"
LIFELINES = {"running": "│", "paused": "╎", "down": " "}


@dataclass(frozen=True, slots=True)
class Lanes:
    """The clients on the left, and then the members, all centered in a width."""

    width: int
    clients: tuple[str, ...]
    members: tuple[int, ...]

    @property
    def client_width(self) -> int:
        """The columns of each client's card."""
        spare = (self.width - FULL_PITCH * len(self.members)) // len(self.clients)
        if spare >= len(self.members):  # narrower cards still have room for a role and a term
            spare = max(spare, USEFUL_CLIENT_WIDTH)
        equal_share = self.width // (len(self.clients) + len(self.members))
        widest = max(CLIENT_WIDTHS[-1], min(equal_share, MAX_PITCH))
        return max(CLIENT_WIDTHS.start, min(spare, widest))

    @property
    def pitch(self) -> int:
        """The distance between two members: the width of a card, and a gap for a wall."""
        room = self.width - self.client_width * len(self.clients)
        return min(MAX_PITCH, room // len(self.members))

    def left(self, party: Party) -> int:
        """The first column of a card."""
        clients_width = self.client_width * len(self.clients)
        margin = (self.width - clients_width - self.pitch * len(self.members)) // 2
        if party in self.members:
            return margin + clients_width + self.pitch * self.members.index(party) + 1
        return margin + self.client_width * self.clients.index(party)

    def x(self, party: Party) -> int:
        """The column of a lifeline. A party that has no card is at the edge."""
        if party in self.members:
            return self.left(party) + (self.pitch - 1) // 2
        if party in self.clients:
            return self.left(party) + self.client_width // 2
        return 0 if isinstance(party, str) else self.width - 1

    def walls(self, backdrop: Backdrop) -> dict[int, tuple[int, int]]:
        """The column of each wall, with the members on its two sides."""
        return {self.left(b) - 1: (a, b) for a, b in walls(self.members, backdrop)}


def draw_lifelines(grid: Grid, lanes: Lanes, backdrop: Backdrop, *, is_faint: bool = False) -> None:
    """Draw the lifelines and the walls in the first row of a grid."""
    leader_style = "faint-leader" if is_faint else "leader-line"
    for name in lanes.clients:
        grid.put(lanes.x(name), 0, "│", "rule")
    for line in backdrop.lifelines:
        if line.member not in lanes.members:
            continue
        if line.leads and line.process == "running":
            grid.put(lanes.x(line.member), 0, "┃", leader_style)
        else:
            grid.put(lanes.x(line.member), 0, LIFELINES[line.process], "rule")
    draw_walls(grid, 0, lanes, backdrop, "faint-wall" if is_faint else "wall")


def draw_walls(grid: Grid, y: int, lanes: Lanes, backdrop: Backdrop, style: str = "wall") -> None:
    """Draw one row of the walls. A click on one heals the link between its neighbors."""
    for x, link in lanes.walls(backdrop).items():
        grid.put(x, y, WALL, style, Target("link", link=link))


def tint_cut_off_members(grid: Grid, y: int, lanes: Lanes, backdrop: Backdrop) -> None:
    """Shade one row of the lanes on the smaller sides of a partition."""
    if not lanes.walls(backdrop):
        return
    for member in filter(backdrop.is_cut_off, lanes.members):
        left = lanes.left(member) - 1
        grid.tint(y, range(left, min(left + lanes.pitch + 1, lanes.width)), "cut-off")

"""The sizes of a map, in a terminal's cells. It takes the largest that fits."""

from typing import NamedTuple

MIN_COLUMNS = 56
MAX_COLUMNS = 130


class Heights(NamedTuple):
    """The lines of the boxes, including their borders, and between them."""

    margin: int
    """Between the member's border and its parts."""
    server: int
    gap: int
    memory: int
    disk: int

    @property
    def total(self) -> int:
        """The lines of the whole map."""
        return 2 * (1 + self.margin + self.gap) + self.server + self.memory + self.disk


class Widths(NamedTuple):
    """The columns of the client and the peers, and of the gaps. The parts share the rest."""

    side: int
    network: int
    margin: int
    channel: int
    """Between Raft and the store."""


HEIGHTS = (
    Heights(margin=1, server=5, gap=5, memory=9, disk=7),
    Heights(margin=1, server=4, gap=3, memory=8, disk=6),
    Heights(margin=0, server=4, gap=3, memory=6, disk=5),
    Heights(margin=0, server=4, gap=2, memory=5, disk=4),
    Heights(margin=0, server=3, gap=2, memory=5, disk=3),
    Heights(margin=0, server=3, gap=1, memory=5, disk=3),
    Heights(margin=0, server=3, gap=1, memory=3, disk=3),
    Heights(margin=0, server=3, gap=0, memory=3, disk=3),
)

WIDTHS = {
    112: Widths(side=26, network=15, margin=2, channel=15),
    92: Widths(side=22, network=12, margin=1, channel=13),
    76: Widths(side=18, network=10, margin=1, channel=10),
    64: Widths(side=15, network=10, margin=0, channel=9),
    MIN_COLUMNS: Widths(side=13, network=9, margin=0, channel=8),
}
"""By the least number of columns."""


def format_for(columns: int, lines: int) -> tuple[Widths, Heights]:
    """The sizes for a map in so much room."""
    widths = next(widths for least, widths in WIDTHS.items() if columns >= least)
    return widths, heights_for(lines)


def heights_for(lines: int) -> Heights:
    """The tallest format that fits, or else the shortest."""
    return next((heights for heights in HEIGHTS if heights.total <= lines), HEIGHTS[-1])

"""The layout of the stage in an image: where the members, messages, logs and meters are.

    wide:  | cluster | logs   |        narrow:  | cluster |
           |         | meters |                 | logs    |
                                                | meters  |

An image has a fixed size and runs no script, so this is a simpler form of `player/layout.js`.
Sizes are in pixels. Other figures also use `PixelBox`, and the estimates of a text's width.
"""

import math
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from itertools import product
from textwrap import wrap
from typing import NamedTuple

from learnetcd.util.graphemes import graphemes
from learnetcd.view_model.labels import width_in_cells
from learnetcd.view_model.model import CLIENT, Frame, badges

CHARACTER_WIDTH = 7.9
"""The width of one character at 13 px."""
LETTER_WIDTHS = {"ijl'|": 0.22, "ftI .,:;!/[]": 0.28, "r()-": 0.33, "cksvxyzJ": 0.5, "mwMW✕": 0.83}
"""The letters of Arial that are not of the usual width, in em."""

MIN_WIDE_WIDTH = 600
NARROW_CLUSTER_HEIGHT = 270
MIN_CLUSTER_WIDTH = 396
"""Logs with more entries than `LONG_LOG` leave three members only this much."""
MEMBER_PADDING = 7
"""Between a member's circle and the edge of its box."""
RING_MARGIN = 26
"""Above the highest circle of a ring, and below the lowest."""
MAX_RING_ASPECT = 1.5
"""A ring is at most this many times as wide as it is high."""
CLIENT_SIZE = (104, 56)

METER_HEIGHT = 62
METER_PITCH = 54
"""What each meter after the first adds to the height."""
MAX_NARROW_METERS = 3

INDEX_HEIGHT = 20
"""The room for the indexes above the logs."""
NAME_WIDTH = 34
"""The room for the members' names, to the left of the logs."""
LONG_ENTRY_CELLS = 24
LONG_LOG = 5
"""Longer entries, or more of them, get the logs a larger share of a wide image."""
STORE_WIDTH = 106
SHORT_LOG = 3
"""A narrow image has stores only beside this many short entries."""

NOTE_HEIGHT = 15
NOTE_PADDING = 5
"""On each side of a note's text."""
NOTE_GAP = 3
"""Between a note and its member's box."""
CROWN_HEIGHT = 14
"""A note above a member leaves this much room for a crown."""
NOTES_MARGIN = 20
"""What a wide image adds at its bottom if any member has notes."""
NOTE_COLUMNS = (30, 18, 12)
"""The lengths at which a note can be wrapped, best first."""
NOTE_SIDES = ((0, 1), (1, 0), (-1, 0), (0, -1))
"""Where a note can be, best first: below its member, to the right, to the left, or above."""


class PixelBox(NamedTuple):
    """A rectangle, by its center."""

    x: float
    y: float
    width: float = 0
    height: float = 0

    @property
    def center(self) -> tuple[float, float]:
        """The center as a point."""
        return self.x, self.y

    def toward(self, other: PixelBox, part: float) -> PixelBox:
        """This box, moved a part of the way to another."""
        x = self.x + (other.x - self.x) * part
        y = self.y + (other.y - self.y) * part
        return self._replace(x=x, y=y)

    def padded(self, margin: float) -> PixelBox:
        """This box, with a margin on each side."""
        return self._replace(width=self.width + 2 * margin, height=self.height + 2 * margin)

    def contains(self, other: PixelBox) -> bool:
        """Whether another box lies wholly within this one."""
        fits_across = abs(self.x - other.x) <= (self.width - other.width) / 2
        return fits_across and abs(self.y - other.y) <= (self.height - other.height) / 2

    def distance_to(self, other: PixelBox) -> float:
        """From this box's edge to another's center."""
        across = max(0, abs(self.x - other.x) - self.width / 2)
        return math.hypot(across, max(0, abs(self.y - other.y) - self.height / 2))

    def overlaps(self, other: PixelBox) -> bool:
        """Whether two boxes share any area."""
        is_beside = abs(self.x - other.x) >= (self.width + other.width) / 2
        return not is_beside and abs(self.y - other.y) < (self.height + other.height) / 2


@dataclass(frozen=True, slots=True)
class RingLayout:
    """The places of everything in a series of frames."""

    width: float
    height: float
    radius: float
    positions: dict[int, PixelBox]
    """The members in the order of their rows, then the client if there is one."""
    first_log: PixelBox | None
    """The room for the first member's entries; None if there are no logs."""
    meters: PixelBox
    labels: Collection[str]
    cluster: PixelBox
    """The area of the ring."""
    has_stores: bool = False
    """Whether each log leaves room for a store on its right."""

    def log_row(self, member: int) -> PixelBox:
        """The room for a member's entries."""
        assert self.first_log is not None
        row = list(self.positions).index(member)
        return self.first_log._replace(y=self.first_log.y + row * self.first_log.height)

    def notes(self, frame: Frame) -> dict[int, tuple[PixelBox, list[str]]]:
        """The place and the rows of each member's notes: next to it, where they cover nothing."""
        taken = list(self.positions.values())
        if self.width < MIN_WIDE_WIDTH:
            right, bottom = self.width, float(NARROW_CLUSTER_HEIGHT)
        else:
            right, bottom = self.meters.x - self.meters.width / 2, self.height
        wires = self._dots_along_links(frame)

        def cost(candidate: tuple[PixelBox, list[str]]) -> tuple[bool, int, int]:
            """Leaving the cluster's area is worst, then covering a shape, then covering a link."""
            box, _ = candidate
            is_inside = box.width / 2 <= box.x <= right - box.width / 2
            is_inside &= box.height / 2 <= box.y <= bottom - box.height / 2
            return not is_inside, sum(map(box.overlaps, taken)), sum(map(box.overlaps, wires))

        placed = {}
        for member in frame.members:
            if member.notes:
                at = self.positions[member.id]
                if badges.tag_of(frame, member):
                    at = at._replace(height=at.height + NOTE_HEIGHT)
                candidates = _note_candidates(member.notes, at, right)
                box, rows = min(candidates, key=cost)
                placed[member.id] = box, rows
                taken.append(box)
        return placed

    def _dots_along_links(self, frame: Frame) -> list[PixelBox]:
        """Approximate each link by a dozen small boxes, which can be tested for overlaps."""
        dots = []
        for link in frame.links:
            start = PixelBox(*self.positions[link.a].center, width=4, height=4)
            dots += [start.toward(self.positions[link.b], n / 12) for n in range(12)]
        return dots


def _note_candidates(
    notes: Sequence[str], member: PixelBox, right: float
) -> Iterator[tuple[PixelBox, list[str]]]:
    """Yield each way to place and wrap a member's notes, best first."""
    for columns, (dx, dy) in product(NOTE_COLUMNS, NOTE_SIDES):
        rows = [row for note in notes for row in wrap(note, columns)] or [""]
        width = max(map(prose_width, rows)) + 2 * NOTE_PADDING
        height = NOTE_HEIGHT * len(rows)
        x = member.x + dx * ((member.width + width) / 2 + NOTE_GAP)
        if dx == 0:
            x = max(width / 2, min(x, right - width / 2))
        y = member.y + dy * ((member.height + height) / 2 + NOTE_GAP)
        if dy < 0:
            y -= CROWN_HEIGHT
        yield PixelBox(x, y, width, height), rows


class _Panel(NamedTuple):
    """The area for the logs and the meters."""

    left: float
    top: float
    width: float
    bottom: float
    row_height: float


class _Contents(NamedTuple):
    """What a series of frames needs room for."""

    ids: list[int]
    log_length: int
    entry_width: int
    """Of the longest entry, in cells."""
    meter_count: int
    has_client: bool
    has_stores: bool
    has_notes: bool


def lay_out(frames: Sequence[Frame], width: float) -> RingLayout:
    """Return a layout that suits all the frames. Below `MIN_WIDE_WIDTH` it is narrow."""
    contents = _measure(frames)
    labels = {label for frame in frames for label in frame.labels}
    if width < MIN_WIDE_WIDTH:
        return _narrow_layout(contents, width, labels)
    return _wide_layout(contents, width, labels)


def _measure(frames: Sequence[Frame]) -> _Contents:
    members = [member for frame in frames for member in frame.members]
    widths = [width_in_cells(tile.text) for member in members for tile in member.log]
    log_length = max(frame.last_index for frame in frames)
    return _Contents(
        ids=sorted({member.id for member in members}),
        log_length=log_length,
        entry_width=max(widths, default=0),
        meter_count=max(len(frame.meters) for frame in frames),
        has_client=any(frame.client for frame in frames),
        has_stores=log_length > 0 and any(frame.stores for frame in frames),
        has_notes=any(member.notes for member in members),
    )


def _narrow_layout(contents: _Contents, width: float, labels: Collection[str]) -> RingLayout:
    """The image cannot grow, so it has stores only beside short logs of short entries."""
    radius = 36 if len(contents.ids) <= 3 else 25
    cluster, panel = _narrow_areas(width, contents)
    has_room = contents.log_length <= SHORT_LOG and contents.entry_width <= len("no-op")
    has_stores = contents.has_stores and has_room
    return RingLayout(
        width=width,
        height=panel.bottom,
        radius=radius,
        positions=_positions(contents, cluster, radius),
        first_log=_first_log(panel, contents, has_stores=has_stores),
        meters=_meters_area(panel, contents, top_without_logs=panel.top),
        labels=labels,
        cluster=cluster,
        has_stores=has_stores,
    )


def _wide_layout(contents: _Contents, width: float, labels: Collection[str]) -> RingLayout:
    """The image grows for stores and notes, so that the ring and the logs lose nothing."""
    radius = 44 if len(contents.ids) <= 5 else 36
    cluster, panel = _wide_areas(width, len(contents.ids), _panel_share(width, contents))
    store_width = STORE_WIDTH if contents.has_stores else 0
    panel = panel._replace(width=panel.width + store_width)
    notes_height = NOTES_MARGIN if contents.has_notes else 0
    return RingLayout(
        width=width + store_width,
        height=panel.bottom + notes_height,
        radius=radius,
        positions=_positions(contents, cluster, radius),
        first_log=_first_log(panel, contents, has_stores=contents.has_stores),
        meters=_meters_area(panel, contents, top_without_logs=0),
        labels=labels,
        cluster=cluster,
        has_stores=contents.has_stores,
    )


def _positions(contents: _Contents, cluster: PixelBox, radius: float) -> dict[int, PixelBox]:
    members = ring(len(contents.ids), cluster, radius)
    positions = dict(zip(contents.ids, members, strict=True))
    if contents.has_client:
        positions[CLIENT] = _client_position(cluster, members)
    return positions


def _panel_share(width: float, contents: _Contents) -> float:
    """How much of a wide image the logs get."""
    share = 0.43 if contents.entry_width > LONG_ENTRY_CELLS else 0.4
    if contents.log_length > LONG_LOG and len(contents.ids) <= 3:
        return max(share, 1 - MIN_CLUSTER_WIDTH / width)
    return share


def _meters_area(panel: _Panel, contents: _Contents, *, top_without_logs: float) -> PixelBox:
    """The part of the panel below the logs."""
    top = top_without_logs
    if contents.log_length:
        top = panel.top + INDEX_HEIGHT + panel.row_height * len(contents.ids)
    middle = panel.left + panel.width / 2
    return PixelBox(middle, (top + panel.bottom) / 2, panel.width, panel.bottom - top)


def _narrow_areas(width: float, contents: _Contents) -> tuple[PixelBox, _Panel]:
    """Return the area of the cluster, and the panel below it."""
    cluster = PixelBox(width / 2, NARROW_CLUSTER_HEIGHT / 2, width, NARROW_CLUSTER_HEIGHT)
    row_height = 28.0
    top = cluster.height + 4
    logs_height = row_height * len(contents.ids) + INDEX_HEIGHT if contents.log_length else 0
    meter_count = min(MAX_NARROW_METERS, max(1, contents.meter_count))
    bottom = top + logs_height + METER_HEIGHT + METER_PITCH * (meter_count - 1)
    return cluster, _Panel(left=6, top=top, width=width - 12, bottom=bottom, row_height=row_height)


def _wide_areas(width: float, member_count: int, panel_share: float) -> tuple[PixelBox, _Panel]:
    """Return the area of the cluster, and the panel to its right."""
    height = 350 if member_count <= 3 else 400
    panel_width = width * panel_share
    row_height = min(52, (height - 2 * METER_HEIGHT - 36) / member_count)
    divide = width - panel_width
    cluster = PixelBox(divide / 2, height / 2, divide - 16, height)
    panel = _Panel(divide - 12, top=14, width=panel_width, bottom=height, row_height=row_height)
    return cluster, panel


def _first_log(panel: _Panel, contents: _Contents, *, has_stores: bool) -> PixelBox | None:
    if not contents.log_length:
        return None
    room = panel.width - NAME_WIDTH
    if has_stores:
        room -= STORE_WIDTH
    x = panel.left + NAME_WIDTH + room / 2
    y = panel.top + INDEX_HEIGHT + panel.row_height / 2
    return PixelBox(x, y, room, panel.row_height)


def _client_position(cluster: PixelBox, members: Sequence[PixelBox]) -> PixelBox:
    """The top left corner, or the middle of a large ring that reaches into that corner."""
    corner = PixelBox(cluster.x - cluster.width / 2 + 58, 36, *CLIENT_SIZE)
    if len(members) > 3 and any(corner.overlaps(box) for box in members):
        return corner.toward(cluster, part=1)  # all the way
    return corner


def ring(count: int, area: PixelBox, radius: float) -> list[PixelBox]:
    """The corners of a polygon that fills an area, clockwise from the top."""
    size = 2 * (radius + MEMBER_PADDING)
    margin = radius + RING_MARGIN
    across = area.width - size - 12
    down = area.height - 2 * margin
    if count <= 2:
        offsets = [0.0] if count == 1 else [-0.5, 0.5]
        return [PixelBox(area.x + offset * across, area.y + 24, size, size) for offset in offsets]
    # Place the corners on a unit circle, and stretch it until the outermost reach the margins.
    angles = [2 * math.pi * index / count for index in range(count)]
    right = max(map(math.sin, angles))
    bottom = max(1 - math.cos(angle) for angle in angles)
    scale_x = min(across, down * MAX_RING_ASPECT) / 2 / right
    scale_y = down / bottom
    return [
        PixelBox(
            area.x + scale_x * math.sin(angle), margin + scale_y * (1 - math.cos(angle)), size, size
        )
        for angle in angles
    ]


def prose_width(text: str, size: float = 13, *, is_bold: bool = False) -> float:
    """An estimate of the width of a line in Arial, since an image cannot measure its fonts."""
    width = sum(map(_letter_width_em, graphemes(text))) * size
    return width * 1.07 if is_bold else width


def _letter_width_em(letter: str) -> float:
    for letters, width in LETTER_WIDTHS.items():
        if letter in letters:
            return width
    if letter == "…" or width_in_cells(letter) > 1:
        return 1
    return 0.68 if letter.isupper() else 0.56


def cells_in(width: float) -> int:
    """How many cells of monospaced text fit into a width."""
    return max(2, int(width / CHARACTER_WIDTH))

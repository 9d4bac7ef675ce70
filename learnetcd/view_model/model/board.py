"""A board: the model of every picture except the cluster's. It is rows along one axis.

                 revision    2       3       4
                      web  [ a ]---[a,b]---[a,c]        a row with tiles, joined by a line
    +---------------+        |               ^
    | Bob           |<-read--+               |          a row headed by a card, with two arrows
    | has web=a     |-------put web=a,c------+
    +---------------+

Positions on the axis are column numbers, from 0. A renderer knows nothing about revisions, leases
or Kubernetes, and chooses all sizes. Every part has an ID that is unique on its board and stays the
same from beat to beat, so that a renderer can animate the difference between two boards.

The renderers are `views/widgets/player/board.js`, `views/figures/images/board_sprites.py` and the
TUI's `painters/board.py`. Inside's board is not drawn as rows, but as `member_map` places it.

All text may come from a user, so renderers must escape it, and fit it with `fit_label`.
"""

from collections.abc import Collection
from dataclasses import replace
from typing import Literal

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.view_model.labels import Label

Tone = Literal["plain", "muted", "good", "active", "bad"]
"""The meaning of a color: `good` is committed, `active` is in progress, and `bad` is a fault or a
loss, but never a correct refusal. Color is never the only sign, because the text says the same."""

TileStyle = Literal["filled", "outline", "dashed"]

# fmt: off
StepVerb = Literal[
    # Any request. Its `result` is the response, at the client.
    "receive", "wait", "respond", "result",
    # A write. Its `ack` is on the way to the leader, and `save` takes a snapshot.
    "forward", "append", "fsync", "ack", "commit", "apply", "save",
    # A read.
    "ask", "confirm", "catch up", "read",
    # A recovery, which also reads, commits and applies.
    "start", "load", "fetch", "install",
]
"""What a tile on the map of a member stands for."""
# fmt: on

COMMITTED_MARK = " ✓"
"""Follows the text of an entry whose member knows that it is committed."""

TIME_AXIS = "time →"
REVISION_AXIS = "revision"
RESOURCE_VERSION_AXIS = "resourceVersion"
RECORD_AXIS = "record"

MAX_NOTES = 3
"""The lines of text that a row has room for."""


@fast_dataclass(frozen=True, slots=True)
class Text:
    """One line of text."""

    text: str
    tone: Tone = "plain"
    style: Literal["prose", "code", "struck", "refusal"] = "prose"
    """`code` is for keys and commands, `struck` was not executed, and `refusal` is on solid ink."""


class FaultText(Text):
    """A line that states a fault, and not its outcome. A lecture shows it even during a vote."""


@fast_dataclass(frozen=True, slots=True)
class CountdownRing:
    """A countdown, such as the time left on a lease."""

    fraction: float
    """The remaining part, from 0 to 1."""
    text: str
    was: float | None = None
    """The fraction before this beat refilled it."""
    measures: Literal["time", "stopped-time", "amount"] = "time"


@fast_dataclass(frozen=True, slots=True)
class Card:
    """What an actor last learned. The title of the card is the label of its row."""

    lines: tuple[Text, ...] = ()
    """At most two, of about 20 characters besides any key and value."""
    tone: Tone = "plain"
    ring: CountdownRing | None = None


@fast_dataclass(frozen=True, slots=True)
class Item:
    """Something that a part of a member holds, such as a key or an entry."""

    text: str
    tone: Tone = "plain"
    """`active` is not final yet: waiting, uncommitted or unsynced."""
    is_own: bool = False
    """Whether it belongs to the board's request."""
    term: int = 0
    """For an entry, its term."""


@fast_dataclass(frozen=True, slots=True)
class Holding:
    """What a part of a member holds now, oldest first."""

    items: tuple[Item, ...]
    if_empty: Text
    remark: Text | None = None
    """About the items. It takes the place of the purpose."""
    has_earlier: bool = False
    """Whether items before these are left out."""
    purposes: tuple[str, ...] = ()
    """What the part is for, in its longest form first."""
    states: tuple[str, ...] = ()
    """What it holds besides the items, in its longest form first: `term 1, vote S2`."""

    @property
    def texts(self) -> list[str]:
        """Its items, or what is said in their place."""
        return [item.text for item in self.items] or [self.if_empty.text]


@fast_dataclass(frozen=True, slots=True)
class Summary:
    """One part of a peer in a line: `log  1-2 ✓`."""

    name: str
    values: tuple[str, ...]
    """In its longest form first."""
    tone: Tone = "plain"


@fast_dataclass(frozen=True, slots=True)
class BoardRow:
    """A key, an actor, or a part of a member."""

    id: str
    label: str
    card: Card | None = None
    group: str = ""
    """Neighboring rows of one group share a box with this title: `S2's disk`."""
    notes: tuple[Text, ...] = ()
    """At most `MAX_NOTES` lines of text on the row, after its last tile or line."""
    is_code: bool = False
    """Whether the label is a key."""
    evidence: tuple[str, ...] = ()
    """The IDs of the parts that its text is about. They are subjects whenever the row is."""
    shows_image: bool = False
    """Whether its tiles are the replicas and the image of a Kubernetes workload."""
    holds: Holding | None = None
    """A board with such rows is drawn as a map."""
    member: int = 0
    """The member that its card or its group stands for, if any."""
    role: str = ""
    """On a map, the role of that member."""
    summary: tuple[Summary, ...] = ()
    """On a map, what a peer holds."""

    @property
    def texts(self) -> tuple[Text, ...]:
        """The lines of its summary and its card, and its notes."""
        if self.card is None:
            return self.notes
        summary = (Text(Label(line.name, " ", line.values[0]), line.tone) for line in self.summary)
        return (*summary, *self.card.lines, *self.notes)


@fast_dataclass(frozen=True, slots=True)
class Tile:
    """A value on a row, such as one version of a key."""

    id: str
    row: str
    first: int
    last: int
    """The columns that it covers."""
    text: str
    tone: Tone = "good"
    style: TileStyle = "outline"
    """`filled` is current or durable. `dashed` is no longer stored: compacted, erased or lost."""
    was: str = ""
    """The text that this beat replaced."""
    starts_midway: bool = False
    """Whether it starts in the middle of its first column, where a marker would be."""
    ends_midway: bool = False
    """Whether it continues to the middle of the column after its last."""
    verb: StepVerb | None = None
    """On a map, its step. Its text may be something else, such as a lost entry."""

    def column_shares(self, column_count: int) -> dict[int, float]:
        """The fraction of each column that counts as room for its text."""
        shares = dict.fromkeys(range(self.first, self.last + 1), 1.0)
        if self.starts_midway:
            shares[self.first] = 0.5
        # A whole first column stays wide, so that an arrow from the tile clears the next column.
        if self.starts_midway and self.ends_midway:
            shares[self.last + 1] = 0.5
        return {column: share for column, share in shares.items() if 0 <= column < column_count}


@fast_dataclass(frozen=True, slots=True)
class Line:
    """A horizontal line on a row, behind its tiles: the life of a key, or a watcher's progress."""

    id: str
    row: str
    first: int
    """-1 starts it at the head of the row."""
    last: int
    tone: Tone = "good"
    is_cursor: bool = False
    """A cursor is thick, and ends in a bar at the right edge of its last column."""


@fast_dataclass(frozen=True, slots=True)
class ColumnBand:
    """A range of columns across all rows. Its label is above the axis."""

    id: str
    first: int
    last: int
    style: Literal["tinted", "hatched", "framed"]
    """`tinted` is the present, `hatched` is gone, and `framed` is being read."""
    label: str = ""


@fast_dataclass(frozen=True, slots=True)
class Marker:
    """A point on a row, with a label below it."""

    id: str
    row: str
    column: int
    style: Literal["dot", "cross", "divider"]
    """A `divider`, such as the fsync line, is at the right edge of its column."""
    label: str = ""
    tone: Tone = "plain"


@fast_dataclass(frozen=True, slots=True)
class BoardArrow:
    """A request, response or event. Each end is the ID of a tile, or of a row for its head.

    It runs horizontally along the row of one end and vertically in the column of the other. An end
    that is a row takes the horizontal part, and between two tiles the source does.
    """

    id: str
    source: str
    target: str
    label: str = ""
    tone: Tone = "active"
    starts_vertically: bool = False
    """Between two tiles, whether the target takes the horizontal part instead."""


Part = BoardRow | Tile | Line | ColumnBand | Marker | BoardArrow


@fast_dataclass(frozen=True, slots=True)
class Board:
    """One picture at one step."""

    axis: str
    """What the columns count: `revision`, `log index`."""
    columns: tuple[str, ...]
    """The label of each column, which may be empty. A label identifies its column across beats."""
    rows: tuple[BoardRow, ...]
    tiles: tuple[Tile, ...] = ()
    lines: tuple[Line, ...] = ()
    bands: tuple[ColumnBand, ...] = ()
    markers: tuple[Marker, ...] = ()
    arrows: tuple[BoardArrow, ...] = ()
    description: str = ""
    """The picture in a few sentences, for screen readers."""
    subjects: tuple[str, ...] = ()
    """The IDs of parts that the beat is about even if they did not change (`pictures.focus`)."""
    request: int = 0
    """The ID of the request that it follows through a member, if it does."""
    is_recovery: bool = False
    """Whether it follows a member's recovery on the map instead."""
    is_replay: bool = False
    """Whether the view has gone back to a request that is over. All else is as it was then."""

    @property
    def parts(self) -> tuple[Part, ...]:
        """All parts with an ID. A row's ID covers its head and its notes."""
        return (*self.rows, *self.tiles, *self.lines, *self.bands, *self.markers, *self.arrows)

    @property
    def is_map(self) -> bool:
        """Whether its rows are a client, the five parts of a member, and that member's peers."""
        return any(row.holds for row in self.rows)

    @property
    def is_timeline(self) -> bool:
        """Whether its rows are the lanes of programs. A history's clients have cards instead."""
        return self.axis == TIME_AXIS and not any(row.card for row in self.rows)

    @property
    def member(self) -> int:
        """On a map, the member whose parts it shows."""
        return next((row.member for row in self.rows if row.holds), 0)

    @property
    def verbs(self) -> set[StepVerb]:
        """On a map, the steps that have been reached."""
        return {tile.verb for tile in self.tiles if tile.verb}

    @property
    def labels(self) -> set[str]:
        """Every text that may hold a key or a value. These must not look alike when cut."""
        texts = {row.label for row in self.rows} | {arrow.label for arrow in self.arrows}
        texts |= {line.text for row in self.rows for line in row.texts}
        texts |= {text for row in self.rows if row.holds for text in row.holds.texts}
        return texts.union(*((tile.text, tile.was) for tile in self.tiles))

    def tiles_in_focus(self, subjects: Collection[str]) -> list[Tile]:
        """The tiles, without green fills if those would outshine a fault or a refusal."""
        texts = [text for row in self.rows if row.id in subjects for text in row.texts]
        has_failure = any(text.tone == "bad" or text.style == "refusal" for text in texts)
        tiles = []
        for tile in self.tiles:
            if has_failure and tile.tone == "good" and tile.style == "filled":
                tiles.append(replace(tile, style="outline"))
            else:
                tiles.append(tile)
        return tiles

    def is_present(self, column: int) -> bool:
        """Whether a column is in a tinted band."""
        return any(
            band.style == "tinted" and band.first <= column <= band.last for band in self.bands
        )

    def ends_at_cursor(self, arrow: BoardArrow) -> bool:
        """Whether an arrow brings an event from a tile to the cursor of a row."""
        leaves_tile = any(tile.id == arrow.source for tile in self.tiles)
        has_cursor = any(line.is_cursor and line.row == arrow.target for line in self.lines)
        return leaves_tile and has_cursor

    def lane_arrows(self, row: BoardRow) -> list[BoardArrow]:
        """The arrows that start or end at the head of a row. Each needs a lane of its own."""
        arrows = (arrow for arrow in self.arrows if row.id in (arrow.source, arrow.target))
        return [arrow for arrow in arrows if not self.ends_at_cursor(arrow)]

    def tile_arrows(self, tile: str) -> list[BoardArrow]:
        """The arrows of a tile, from left to right. The longest is last, so that none cross."""
        order = {row.id: number for number, row in enumerate(self.rows)}

        def row_number(arrow: BoardArrow) -> int:
            """The row at whose head an arrow starts or ends; -1 if it joins two tiles."""
            return max(order.get(arrow.source, -1), order.get(arrow.target, -1))

        arrows = (arrow for arrow in self.arrows if tile in (arrow.source, arrow.target))
        own = next((order[other.row] for other in self.tiles if other.id == tile), 0)
        return sorted(
            arrows, key=lambda arrow: -1 if row_number(arrow) < 0 else abs(row_number(arrow) - own)
        )

    def end_columns(self, row: BoardRow) -> list[int]:
        """The last column of each part on a row, including the events that reach its cursor."""
        incoming = [arrow for arrow in self.arrows if arrow.target == row.id]
        events = {arrow.source for arrow in incoming if self.ends_at_cursor(arrow)}
        ends = [tile.last for tile in self.tiles if tile.row == row.id or tile.id in events]
        ends += [line.last for line in self.lines if line.row == row.id]
        return ends + [marker.column for marker in self.markers if marker.row == row.id]


def group_new_arrows(before: Board, after: Board) -> tuple[list[BoardArrow], list[BoardArrow]]:
    """The new arrows: those that leave the head of a row, and those that leave a tile.

    The first, the requests, travel before the tiles change. The others travel afterward.
    """
    old = {(arrow.id, arrow.source, arrow.target) for arrow in before.arrows}
    new = [arrow for arrow in after.arrows if (arrow.id, arrow.source, arrow.target) not in old]
    rows = {row.id for row in after.rows}
    requests = [arrow for arrow in new if arrow.source in rows]
    return requests, [arrow for arrow in new if arrow.source not in rows]


class AuthorNote(Text):
    """A row's note that the scene's author wrote."""

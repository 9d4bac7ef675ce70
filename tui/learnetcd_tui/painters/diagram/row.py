"""Draws one row of the diagram."""

from collections.abc import Sequence
from functools import lru_cache
from itertools import pairwise
from typing import Literal, NamedTuple

from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.delays import SENT_EARLIER
from learnetcd.view_model.layout.diagram.model import Arrow, DiagramRow, Divider, Note
from learnetcd.view_model.model.occurrences import Party
from learnetcd.view_model.model.sentence import Look
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, width_of
from learnetcd_tui.painters.diagram.arrows import COLORS, FILLS, PlacedArrow, Styles
from learnetcd_tui.painters.diagram.lanes import (
    Lanes,
    draw_lifelines,
    draw_walls,
    tint_cut_off_members,
)
from learnetcd_tui.painters.grid import Grid, clip_text

Age = Literal["now", "past", "faint"]

TONES = {"plain": "strong", "fault": "wall"}
"""The style of each tone that has none of its own name."""

TINTED = ("vote", "entry", "committed", "leader")

MIN_OBJECT_WIDTH = 5
"""With less room for its object, a note has only its short text."""


class Emphasis(NamedTuple):
    """How a row is drawn."""

    age: Age
    subjects: tuple[str, ...] = ()
    evidence: tuple[tuple[str, Look | None], ...] = ()
    selected: str = ""
    """The ID of the selected mark."""
    lit: frozenset[str] = frozenset()
    """The IDs of its causes."""
    progress: float = 1.0
    """How far its arrows have grown."""
    is_tinted: bool = False
    """Whether a row of the past keeps a trace of its color."""

    def aged(self, style: str) -> str:
        """What a style becomes in a row of the past."""
        return f"past-{style}" if self.is_tinted and style in TINTED else self.age

    def fill(self, element: str, style: str) -> str:
        """An element's style, filled if the caption is about it."""
        looks = dict(self.evidence)
        if element not in looks:
            return style
        if (look := looks[element]) in ("vote", "entry", "committed"):
            return FILLS[look]
        return FILLS[style]

    @property
    def quiet(self) -> str:
        """The style of whatever does not stand out."""
        return "faint" if self.age == "faint" else "past"


@lru_cache(maxsize=512)
def draw_row(
    row: DiagramRow, lanes: Lanes, emphasis: Emphasis, neighbors: frozenset[str] = frozenset()
) -> Line:
    """Draw a row. Where its labels are shortened, they stay distinct from `neighbors`."""
    grid = Grid(lanes.width, 1)
    draw_lifelines(grid, lanes, row.backdrop, is_faint=emphasis.age == "faint")
    if row.waited_ms:
        x = lanes.x(lanes.clients[0]) + 2
        grid.put(x, 0, f"+{row.waited_ms / 1000:.1f} s ", emphasis.quiet)
    for mark in row.marks:
        if isinstance(mark, Divider):
            _draw_divider(grid, mark, row, lanes, emphasis)
        elif isinstance(mark, Note):
            room = _room_for(mark, row, lanes)
            text = _note_text(mark, len(room), emphasis, neighbors)
            x = min(lanes.x(mark.party) - width_of(text) // 2, room.stop - width_of(text))
            grid.put(max(room.start, x), 0, text, _note_style(mark, emphasis), Target.of_mark(mark))
    _draw_arrows(grid, row, lanes, emphasis, neighbors)
    tint_cut_off_members(grid, 0, lanes, row.backdrop)
    return grid.lines()[0]


def _draw_divider(
    grid: Grid, divider: Divider, row: DiagramRow, lanes: Lanes, emphasis: Emphasis
) -> None:
    stands_out = emphasis.age == "now" or divider.id in emphasis.lit
    line_style = "rule"
    text_style = "strong" if stands_out else "past"
    if divider.is_fault:
        line_style = "cut" if stands_out else "faint-wall"
        text_style = "bad" if stands_out else "cut"
    target = Target.of_mark(divider) if divider.id else None
    grid.put(0, 0, "╌" * lanes.width, line_style, target)
    draw_walls(grid, 0, lanes, row.backdrop)
    if divider.id and divider.id == emphasis.selected:
        grid.put(2, 0, f"▸{divider.text}◂", "focus", target)
    else:
        grid.put(2, 0, f" {divider.text} ", "past", target)  # its remark stays quiet
        grid.put(2, 0, f" {divider.change} ", text_style, target)


def _room_for(note: Note, row: DiagramRow, lanes: Lanes) -> range:
    """The columns of a note: halfway to the next one, or else up to the neighboring lifelines."""
    own_x = lanes.x(note.party)
    noted = {mark.party for mark in row.marks if isinstance(mark, Note)}
    start = 0
    stop = lanes.width
    parties: list[Party] = [*lanes.clients, *lanes.members]
    for party in parties:
        x = lanes.x(party)
        if x < own_x:
            start = max(start, (x + own_x) // 2 + 1 if party in noted else x + 2)
        elif x > own_x:
            stop = min(stop, (x + own_x) // 2 if party in noted else x - 1)
    return range(start, stop)


def _note_text(note: Note, room: int, emphasis: Emphasis, neighbors: frozenset[str]) -> str:
    is_selected = note.id == emphasis.selected
    if is_selected:
        room -= 2
    text: str = note.text
    if width_of(text) > room:
        spare = room - width_of(note.words) - 1
        if spare >= min(MIN_OBJECT_WIDTH, width_of(Label(note.object).abbreviated)):
            text = Label(note.words, " ", clip_text(note.object, spare, neighbors))
        else:
            text = clip_text(note.short_text, room)
    if is_selected:
        return f"▸{text}◂"
    return f" {text} " if width_of(text) + 2 <= room else text


def _note_style(note: Note, emphasis: Emphasis) -> str:
    style = TONES.get(note.tone, note.tone)
    if note.id == emphasis.selected:
        return "focus"
    if note.id in emphasis.lit:
        return style
    if emphasis.age == "now":
        filled = emphasis.fill(note.element, style)
        # A discarded entry must not take the color of the one that replaces it.
        return FILLS[style] if note.tone == "fault" and filled != style else filled
    return "cut" if note.tone == "fault" else emphasis.aged(style)


def _draw_arrows(
    grid: Grid, row: DiagramRow, lanes: Lanes, emphasis: Emphasis, neighbors: frozenset[str]
) -> None:
    arrows = row.arrows
    arrows.sort(key=lambda arrow: arrow.id in emphasis.lit)  # where two overlap, a cause is on top
    styled = [
        (PlacedArrow(arrow, lanes, row.backdrop, emphasis.progress), _arrow_styles(arrow, emphasis))
        for arrow in arrows
    ]
    for placed, styles in styled:
        placed.draw_line(grid, styles.line)
    delay = ""
    if row.delay and emphasis.progress >= 1:
        delay = _place_delay(grid, row.delay, [placed for placed, _ in styled], emphasis.quiet)
    # The heartbeats of one round share a line, and so a label.
    labeled = {placed.course: (placed, styles) for placed, styles in styled}
    for placed, styles in labeled.values():
        by_tip = {pair[0].tip: pair for pair in styled if pair[0].course == placed.course}
        sharing = sorted(by_tip.values(), key=lambda pair: pair[0].room)
        placed.draw_label(grid, styles.label, neighbors, delay, sharing[0][0].room)
        # A line with several heads could be read as one follower relaying to the next.
        for (nearer, _), (farther, own_styles) in pairwise(sharing):
            farther.draw_route(grid, own_styles.label, nearer.tip)
    tips = [placed.tip for placed, _ in styled]
    for placed, styles in styled:
        placed.draw_head(grid, styles.head)
        placed.draw_beyond_wall(grid, styles.head, is_alone=tips.count(placed.tip) == 1)


def _place_delay(grid: Grid, reason: str, arrows: Sequence[PlacedArrow], style: str) -> str:
    """Return the reason for a delay if it fits on the arrows, or else draw it beside them."""
    ends = [x for arrow in arrows for x in arrow.ends]
    for form in (reason, reason.removeprefix("sent "), SENT_EARLIER, "late"):
        text = f"({form})"
        if all(arrow.has_room_for(text) for arrow in arrows):
            return text
        width = width_of(text)
        places = [min(ends) - 1 - width, max(ends) + 2]
        if ends[0] > ends[1]:
            places.reverse()  # the sender's side comes first
        for x in places:
            if 0 <= x <= grid.width - width:
                grid.put(x, 0, text, style)
                return ""
    return ""


def _arrow_styles(arrow: Arrow, emphasis: Emphasis) -> Styles:
    """Only a cause, a client's message, and one that the caption is about have a color."""
    is_lost = arrow.ending in ("lost", "doomed")
    color = "wall" if is_lost else COLORS.get(arrow.kind, "strong")
    if arrow.id == emphasis.selected:
        return Styles("title", "focus", "title")
    if arrow.id in emphasis.lit:
        return Styles(color, color, color)
    if emphasis.age != "now":
        aged = emphasis.aged(color)
        return Styles(aged, aged, "cut" if is_lost else aged)
    element = f"message-{arrow.id}"
    if element not in emphasis.subjects and arrow.kind not in ("request", "response"):
        color = "past"
    return Styles(color, emphasis.fill(element, color), "wall" if is_lost else color)

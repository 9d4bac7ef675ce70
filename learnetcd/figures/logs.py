"""Logs: one row per member, with entries aligned by index.

    index     1      2      3      4
    ◆ S1    [x=1█] [y=2█] [x=3▣] [z=4·]       the entry, and its state on this member
              t1     t1     t2     t2         the term in which a leader created it
            ────────────────────┘ committed 3

An entry's border repeats its mark: dashed when the entry is only stored, solid when durable, thick
when committed, and filled when applied. An entry that conflicts with a committed one is hatched.
For long logs only the tail is shown, and the window scrolls by half its width at a time so that the
entries don't shift on every step.
"""

from __future__ import annotations

from math import ceil

from learnetcd.figures.svg import (
    Markup,
    draw_text,
    element,
    group,
    line,
    outlined,
    shift_down,
    truncate_to_width,
    value_text,
    width_of,
)
from learnetcd.figures.symbols import MARKS, ROLES
from learnetcd.session.views import ClusterView, EntryView, Mark, MemberView

WIDTH = 560
LEFT = 66
"""The left edge of the first column."""

COLUMNS = 8
CELL = (WIDTH - LEFT - 6) / COLUMNS
ROW = 70
"""The height of a row, including the entry, its term and the commit line."""

HEAD = 30
"""The height of the index header."""

FOOT = 34
"""The height of the legend."""

MARK_COLORS = {
    Mark.STORED: "dim",
    Mark.DURABLE: "durable",
    Mark.COMMITTED: "commit",
    Mark.APPLIED: "commit",
}


def figure_height(view: ClusterView) -> float:
    """Return the total height, including the header and legend."""
    return HEAD + ROW * len(view.members) + FOOT


def draw_logs(view: ClusterView) -> Markup:
    """Draw the index header, a row for each member, and the legend."""
    longest = max((member.last_index for member in view.members), default=0)
    first = first_column(longest, COLUMNS)
    columns = range(first, first + COLUMNS)
    numbers = [
        draw_text(
            column_left_edge(index - first) + CELL / 2 - 3, HEAD / 2, str(index), "dim", at="middle"
        )
        for index in columns
    ]
    rows = [
        shift_down(group(*draw_row(member, columns)), HEAD + ROW * position)
        for position, member in enumerate(view.members)
    ]
    legend = shift_down(group(*draw_legend()), figure_height(view) - FOOT + 8)
    return Markup(draw_text(8, HEAD / 2, "index", "dim") + "".join(numbers + rows) + legend)


def first_column(last_index: int, columns: int) -> int:
    """Return the first visible index, which advances by half a window when the log overflows."""
    half = max(1, columns // 2)
    beyond = max(0, last_index - columns)
    return 1 + ceil(beyond / half) * half


def column_left_edge(column: int) -> float:
    """The left edge of a column."""
    return LEFT + column * CELL


# --- a row ----------------------------------------------------------------------------------------


def draw_row(member: MemberView, columns: range) -> list[Markup]:
    """Draw a member's name, entries and commit index."""
    _, shape = ROLES[member.role]
    color = member.role.removeprefix("pre-")
    name = element("g", draw_text(8, 16, f"{shape} {member.name}", color), font_weight="bold")
    entries = {entry.index: entry for entry in member.entries(columns[0], columns[-1])}
    labels = [entry.label for entry in entries.values()]
    cells = []
    for column, index in enumerate(columns):
        x = column_left_edge(column)
        if entry := entries.get(index):
            cells.append(draw_entry(member, entry, x, labels))
        elif index < member.first_index and index <= member.snapshot_index:
            cells.append(draw_text(x + CELL / 2 - 3, 16, "≡≡≡", "dim", at="middle"))
        else:
            cells.append(
                outlined("rect", "rule", x=x, width=CELL - 6, height=32, rx=5, opacity=0.4)
            )
    return [
        group(name, data_target=f"member {member.id}"),
        *cells,
        draw_commit_line(member, columns),
    ]


def draw_entry(member: MemberView, entry: EntryView, x: float, neighbors: list[str]) -> Markup:
    """Draw an entry and its mark in a box, with the term below it."""
    width = CELL - 6
    color = "fault" if entry.conflicts else MARK_COLORS[entry.mark]
    label = truncate_to_width(entry.label or entry.text, width - 15, 13, neighbors)
    parts = [
        *_draw_entry_box(entry, color, width),
        draw_text((width - 10) / 2, 16, label, at="middle", size=13),
        draw_text(width - 8, 16, MARKS[entry.mark], color, at="middle", size=11),
        draw_text(width / 2, 41, f"t{entry.term}", "dim", at="middle", size=12),
    ]
    if entry.changed:
        parts.append(draw_text(width - 2, 1, "*", "leader", at="middle", size=18))
    state = entry.mark.value
    if entry.conflicts:
        state += ", will be removed"
    return group(
        *parts,
        tip=f"entry {entry.index} at {member.name}: {entry.text}, term {entry.term}, {state}",
        transform=f"translate({value_text(x)},0)",
        data_id=f"entry-{member.id}-{entry.index}-{entry.term}",
        data_target=f"entry {member.id} {entry.index}",
        class_="entry",
    )


def _draw_entry_box(entry: EntryView, color: str, width: float) -> list[Markup]:
    """Draw a border in the style of the entry's mark, with hatching if the entry conflicts."""
    tint = 0.28 if entry.mark is Mark.APPLIED else 0.06
    edge = 1.4 if entry.mark in (Mark.STORED, Mark.DURABLE) else 3
    dash = "4 3" if entry.mark is Mark.STORED else None
    border = outlined(
        "rect", color, tint, width=width, height=32, rx=5, stroke_width=edge, stroke_dasharray=dash
    )
    if not entry.conflicts:
        return [border]
    hatching = [line((x, 32), (x + 16, 0), "fault", 1) for x in (4, 16, 28)]
    return [border, *hatching]


def draw_commit_line(member: MemberView, columns: range) -> Markup:
    """Underline the committed entries, and label the line with the commit index."""
    if not member.last_index:
        return Markup()
    star = "*" if "commit_index" in member.changed else ""
    label = f"{star}committed {member.commit_index or 'nothing'}"
    if member.applied_index != member.commit_index:
        label += f", applied {member.applied_index}"
    count = min(member.commit_index - columns[0] + 1, len(columns))
    color = "leader" if star else "dim"
    if count <= 0:
        return draw_text(LEFT, 57, label, color, size=11)
    end = column_left_edge(count) - 6
    width = width_of(label, 11)
    if end + width + 12 < WIDTH:  # the label fits next to the line
        x, y = end + 8, 54
    else:
        x, y = max(LEFT, end - width - 8), 64
    rule = line((LEFT, 54), (end, 54), "commit", 2)
    corner = line((end, 49), (end, 54), "commit", 2)
    return group(
        rule, corner, draw_text(x, y, label, color, size=11), data_id=f"commit-{member.id}"
    )


def draw_legend() -> list[Markup]:
    """Draw the legend for the four marks and the hatching."""
    parts = []
    x = LEFT
    for mark, color in MARK_COLORS.items():
        label = f"{MARKS[mark]} {mark.value}"
        parts.append(draw_text(x, 10, label, color, size=12))
        x += int(width_of(label, 12)) + 22
    return [*parts, draw_text(x, 10, "▨ will be removed", "fault", size=12)]

"""The logs beside the ring, as sprites, in the columns that `log_columns` chooses."""

from collections.abc import Collection, Iterator, Sequence
from math import ceil

from learnetcd.view_model.facts.log_columns import (
    Column,
    Widths,
    compacted_columns,
    fit_columns,
    fold_text,
    has_only_terms,
    named_indexes,
    tiles_by_index,
)
from learnetcd.view_model.labels import fit_label, width_in_cells, wrap_label
from learnetcd.view_model.model import Frame, Member, Tile
from learnetcd.views.figures.images import colors
from learnetcd.views.figures.images.colors import DIM, INK, RULE, WHITE, WIRE
from learnetcd.views.figures.images.stage_layout import (
    CHARACTER_WIDTH,
    METER_PITCH,
    PixelBox,
    RingLayout,
    cells_in,
    prose_width,
)
from learnetcd.views.figures.images.stage_sprites import (
    BOLD,
    CORNER_RADIUS,
    ROW_HEIGHT,
    SLOT_GAP,
    Layer,
    Sprite,
    cross,
    draw_rectangle,
    text,
    value,
)
from learnetcd.views.figures.images.store_sprites import store_sprites
from learnetcd.views.figures.svg import Markup, element

TERM_COLUMN = 28
FOLD_COLUMN = 38
MIN_TEXT_COLUMN = 54
PLAIN_COLUMN = 72
LEAST_COLUMN = 84
READABLE_COLUMN = 108
MAX_COLUMN = 260
MAX_EVEN_COLUMNS = 4
"""A short log has equal columns, and empty slots up to this number."""
NARROW_GAP = 4
ROW_GAP = 5
LEGEND_HEIGHT = 20
LEGEND = {"memory": "hollow: in memory", "disk": "blue: on disk", "committed": "green ✓: committed"}

CONFLICT_FILL = colors.LIGHT["tile-doomed"]
REMOVED_OPACITY = 0.35
SUBJECT_OUTLINE = 3
TILE_PADDING = 2
BADGE_CLEARANCE = 10
TERM_BAND = 16
"""The thickness of the band that shows an entry's term."""
TRACE_HEIGHT = 30
"""The least height of a tile that also shows the value that it replaced."""
TWO_LINE_HEIGHT = 38
"""The least height of a tile that holds two full lines."""


def entry_sprites(
    frame: Frame,
    layout: RingLayout,
    subjects: Collection[str],
    subject_index: int = 0,
    end: Frame | None = None,
) -> Iterator[Sprite]:
    """The logs and the stores. In an animation, the columns are those of the beat's `end`."""
    if layout.first_log is None:
        return
    end = end or frame
    named = named_indexes(end, subjects, subject_index)
    yield from column_sprites(frame, layout, choose_columns(end, named, layout.first_log), subjects)
    yield from store_sprites(frame.stores, layout)
    area = layout.meters
    if area.height - METER_PITCH * len(frame.meters) >= 2 * LEGEND_HEIGHT:  # they are centered
        row = layout.first_log
        at = PixelBox(row.x - row.width / 2, area.y - (area.height - LEGEND_HEIGHT) / 2)
        legend = text(0, 0, _legend(frame, row.width), DIM, text_anchor="start")
        yield Sprite(Layer.BACKDROP, legend, at)


def _legend(frame: Frame, width: float) -> str:
    """As much as fits of what the tiles mean."""
    states = {tile.state for member in frame.members for tile in member.log}
    parts = [words for state, words in LEGEND.items() if state in states]
    if any(tile.conflicts for member in frame.members for tile in member.log):
        parts.insert(0, "red ✗: conflicts")
    while prose_width(" · ".join(parts)) > width:
        parts.pop()
    return " · ".join(parts)


def choose_columns(frame: Frame, named: Sequence[int], row: PixelBox) -> list[Column]:
    """The columns that fit into a row."""
    room = round(row.width)
    widths = measure_columns(frame, row.height)
    count = min(MAX_EVEN_COLUMNS, room // max([PLAIN_COLUMN, *widths.whole.values()]))
    if frame.last_index <= count:
        return [Column(index, index, room // count) for index in range(1, count + 1)]
    return fit_columns(frame, named, widths, room)


def measure_columns(frame: Frame, row_height: float) -> Widths:
    """The widths that a frame's entries need."""
    last_term = max(member.term for member in frame.members)
    longest = max(prose_width(str(frame.last_index)), prose_width(f"t{last_term}"))
    term = max(TERM_COLUMN, ceil(longest) + SLOT_GAP)
    whole = {
        index: term if has_only_terms(tiles, frame) else _whole_width(tiles, row_height)
        for index, tiles in tiles_by_index(frame).items()
    }
    return Widths(
        whole,
        readable=READABLE_COLUMN,
        least=LEAST_COLUMN,
        even=PLAIN_COLUMN,
        term=term,
        snapshot=PLAIN_COLUMN,
        fold=FOLD_COLUMN,
        digit=ceil(prose_width("0")),
    )


def _whole_width(tiles: Sequence[Tile], row_height: float) -> int:
    longest = max(width_in_cells(words) for tile in tiles for words in (tile.text, tile.was))
    margins = 2 * SLOT_GAP
    if any(tile.was for tile in tiles):
        margins += TERM_BAND + SLOT_GAP
    elif row_height - ROW_GAP < TWO_LINE_HEIGHT:
        margins += TERM_BAND
    else:
        margins += BADGE_CLEARANCE
    return max(MIN_TEXT_COLUMN, min(ceil(longest * CHARACTER_WIDTH) + margins, MAX_COLUMN))


def column_sprites(
    frame: Frame, layout: RingLayout, columns: Sequence[Column], subjects: Collection[str]
) -> Iterator[Sprite]:
    """Some columns of the logs, below their headings."""
    assert layout.first_log is not None
    clearance = 12
    for column, slot in _slots(columns, layout.first_log).items():
        above = PixelBox(slot.x, slot.y - slot.height / 2 - clearance)
        yield Sprite(Layer.BACKDROP, text(0, 0, column.heading, DIM), above)
    for member in frame.members:
        row = layout.log_row(member.id)
        slots = _slots(columns, row)
        yield _empty_log_sprite(member, row, slots)
        if compacted := compacted_columns(member, frame, columns):
            yield _snapshot_sprite(member, slots[compacted[0]], slots[compacted[-1]], subjects)
        for column in columns[len(compacted) :]:
            box = slots[column]
            if column.kind == "fold":
                if words := fold_text(member, column):
                    yield Sprite(Layer.TILE, _draw_fold(words, box), box)
            elif entry := member.tile_at(column.first):
                is_subject = f"entry-{member.id}-{entry.index}" in subjects
                fill = CONFLICT_FILL if entry.conflicts else colors.ENTRY_FILLS[entry.state]
                markup = Markup(
                    _draw_face(box, fill, is_subject=is_subject)
                    + _draw_tile(entry, column, box, layout.labels, shows_term=frame.shows_terms)
                )
                if member.membership == "removed":
                    markup = element("g", markup, opacity=REMOVED_OPACITY)
                yield Sprite(Layer.TILE, markup, box, member.id, entry.index)


def _slots(columns: Sequence[Column], row: PixelBox) -> dict[Column, PixelBox]:
    slots = {}
    left = row.x - row.width / 2
    for column in columns:
        width = column.width
        gap = SLOT_GAP if column.kind == "text" else NARROW_GAP
        slots[column] = PixelBox(left + width / 2, row.y, width - gap, row.height - ROW_GAP)
        left += width
    return slots


def _empty_log_sprite(member: Member, row: PixelBox, slots: dict[Column, PixelBox]) -> Sprite:
    """A member's name, and the outlines of the slots after the end of its log."""
    name_width = 30
    left = row.x - row.width / 2
    name = fit_label(member.name, cells_in(name_width))
    parts = [text(left - name_width / 2, row.y, name, font_weight=BOLD)]
    empty = (slot for column, slot in slots.items() if column.first > member.last_index)
    parts += (draw_rectangle(slot, CORNER_RADIUS, "none", RULE, at=slot) for slot in empty)
    return Sprite(Layer.BACKDROP, Markup("".join(parts)))


def _across(first: PixelBox, last: PixelBox) -> PixelBox:
    left = first.x - first.width / 2
    width = last.x + last.width / 2 - left
    return PixelBox(left + width / 2, first.y, width, first.height)


def _draw_fold(words: str, box: PixelBox) -> Markup:
    return Markup(draw_rectangle(box, CORNER_RADIUS, colors.BAND) + text(0, 0, words, DIM))


def _snapshot_sprite(
    member: Member, first: PixelBox, last: PixelBox, subjects: Collection[str]
) -> Sprite:
    """One tile across the entries that a snapshot replaces."""
    box = _across(first, last)
    fitting = (word for word in ("snapshot", "snap") if prose_width(word, is_bold=True) < box.width)
    label = text(0, 0, next(fitting, "…"), font_weight=BOLD)
    face = _draw_face(box, colors.FOLLOWER, is_subject=f"snapshot-{member.id}" in subjects)
    return Sprite(Layer.TILE, Markup(face + label), box, member.id)


def _draw_face(box: PixelBox, fill: str, *, is_subject: bool) -> Markup:
    """A tile's background. A subject has a heavy outline, and never another color."""
    if is_subject:
        outlined = draw_rectangle(box, CORNER_RADIUS, fill, INK)
        return element("g", outlined, stroke_width=SUBJECT_OUTLINE)
    return draw_rectangle(box, CORNER_RADIUS, fill, WIRE)


def _draw_tile(
    entry: Tile, column: Column, box: PixelBox, neighbors: Collection[str], *, shows_term: bool
) -> Markup:
    """What is written on an entry's tile, with a check mark once it is committed."""
    parts = []
    if column.kind == "term":
        parts.append(element("title", entry.text))
        parts += _draw_narrow_face(entry, box, shows_term=shows_term)
        return Markup("".join(parts))
    room = PixelBox(0, 0, box.width - 2 * TILE_PADDING)
    if shows_term:
        term_band, room = _draw_term_band(entry, box)
        parts.append(term_band)
    parts.append(_draw_entry_text(entry, room, box.height, neighbors))
    if entry.conflicts or entry.state == "committed":
        parts.append(_draw_badge(entry, box))
    return Markup("".join(parts))


def _draw_narrow_face(entry: Tile, box: PixelBox, *, shows_term: bool) -> Iterator[Markup]:
    """Only the state, above the term."""
    offset = min(ROW_HEIGHT / 2, box.height / 4) if shows_term else 0
    if shows_term:
        height = min(TERM_BAND, box.height / 2 - TILE_PADDING)
        band = PixelBox(0, offset, box.width - 2 * TILE_PADDING, height)
        yield _draw_term_tag(entry, band, f"t{entry.term}")
    if entry.conflicts:
        yield text(0, -offset, "✗", colors.FAULT, font_weight=BOLD)
    elif entry.state == "committed":
        yield text(0, -offset, "✓", colors.COMMITTED, font_weight=BOLD)


def _draw_entry_text(
    entry: Tile, room: PixelBox, height: float, neighbors: Collection[str]
) -> Markup:
    """Draw an entry's text, on two lines if it needs them and the tile has them."""
    cells = cells_in(room.width)
    was = (
        fit_label(entry.was, cells_in(room.width - SLOT_GAP), neighbors)
        if height >= TRACE_HEIGHT
        else ""
    )
    max_lines = 2 if height >= TWO_LINE_HEIGHT and not was else 1
    rows = wrap_label(entry.text, cells, max_lines, neighbors)
    if len(rows) < 2:
        return value(room, "".join(rows), was, INK)
    upper = value(PixelBox(room.x, -ROW_HEIGHT / 2), rows[0], was="", ink=INK)
    lower = value(PixelBox(room.x, ROW_HEIGHT / 2), rows[1], was="", ink=INK)
    return Markup(upper + lower)


def _draw_term_band(entry: Tile, box: PixelBox) -> tuple[Markup, PixelBox]:
    """Draw the term at the bottom or the left of a tile, and also return the room that remains."""
    inner_width = box.width - 2 * TILE_PADDING
    inner_height = box.height - 2 * TILE_PADDING
    is_one_line = not entry.was and width_in_cells(entry.text) <= cells_in(inner_width)
    if box.height >= TWO_LINE_HEIGHT and is_one_line:
        band = PixelBox(0, (inner_height - TERM_BAND) / 2, inner_width, TERM_BAND)
        label = f"term {entry.term}"
        room = PixelBox(0, -TERM_BAND / 2, inner_width)
    else:
        band = PixelBox((TERM_BAND - inner_width) / 2, 0, TERM_BAND, inner_height)
        # A bare number could be an index, but the band has room for only two characters.
        label = f"t{entry.term}" if entry.term < 10 else str(entry.term)
        room = PixelBox(TERM_BAND / 2, 0, inner_width - TERM_BAND)
    return _draw_term_tag(entry, band, label), room


def _draw_term_tag(entry: Tile, band: PixelBox, label: str) -> Markup:
    face = draw_rectangle(band, 4, colors.term_fill(entry.term), at=band)
    return Markup(face + text(band.x, band.y, label))


def _draw_badge(entry: Tile, box: PixelBox) -> Markup:
    """Draw a check mark, or a cross for a conflict, on the top right corner of a tile."""
    color = colors.FAULT if entry.conflicts else colors.COMMITTED
    inset = 4 if box.height >= TRACE_HEIGHT else 0  # a low tile's text reaches into its corner
    radius = 7
    x = box.width / 2 - inset
    y = inset - box.height / 2
    disc = element(
        "circle", cx=x, cy=y, r=radius, fill=WHITE if entry.conflicts else color, stroke=color
    )
    if entry.conflicts:
        return Markup(disc + cross(PixelBox(x, y), size=2.5))
    left = x - radius / 2
    path = f"M{left:.1f},{y:.1f}l2.5,3l4.5,-6"
    return Markup(disc + element("path", d=path, fill="none", stroke=WHITE, stroke_width=2))

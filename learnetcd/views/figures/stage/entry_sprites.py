"""The logs beside the ring, as sprites, in the columns that `log_columns` chooses."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import pairwise
from math import ceil

from learnetcd.stepping.labels import fit_label, width_in_cells, wrap_label
from learnetcd.stepping.stage import Frame, Member, Tile
from learnetcd.stepping.stage.frames.log_columns import (
    committed_stretches,
    compacted_indexes,
    fit_columns,
    index_label,
    known_indexes,
    wide_index,
)
from learnetcd.views.figures.stage import colors
from learnetcd.views.figures.stage.colors import DIM, RULE, WHITE, in_focus
from learnetcd.views.figures.stage.stage_layout import (
    CHARACTER_WIDTH,
    PixelBox,
    RingLayout,
    cells_in,
    prose_width,
)
from learnetcd.views.figures.stage.stage_sprites import (
    BOLD,
    CORNER_RADIUS,
    ROW_HEIGHT,
    SLOT_GAP,
    Layer,
    Sprite,
    draw_rectangle,
    text,
    value,
)
from learnetcd.views.figures.svg import Markup, element

NARROW_COLUMN = 24
PLAIN_COLUMN = 72
READABLE_COLUMN = 116
MAX_COLUMN = 260
MAX_EVEN_COLUMNS = 4
"""A short log has equal columns, and empty slots up to this number."""
MIN_TEXT_WIDTH = 58
"""A narrower tile has only its term and its state."""
NARROW_GAP = 4
ROW_GAP = 5

TILE_PADDING = 2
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
    """The logs below their indexes. In an animation, the columns are those of the beat's `end`."""
    if layout.first_log is None:
        return
    end = end or frame
    subject = wide_index(end, subjects, subject_index)
    widths = _column_widths(end, subject, int(layout.first_log.width))
    yield from _index_sprites(frame, _slots(widths, layout.first_log))
    for member in frame.members:
        row = layout.log_row(member.id)
        slots = _slots(widths, row)
        yield _empty_log_sprite(member, row, slots)
        if compacted := compacted_indexes(member, slots):
            yield _snapshot_sprite(member, slots[compacted[0]], slots[compacted[-1]], subjects)
        narrow = [index for index, slot in slots.items() if slot.width < MIN_TEXT_WIDTH]
        quiet: list[Tile] = []
        for stretch in committed_stretches(member, narrow, subjects):
            yield _stretch_sprite(stretch, slots, shows_term=frame.shows_terms)
            quiet += stretch
        for entry in member.log:
            if entry not in quiet and (box := slots.get(entry.index)):
                markup = _draw_tile(entry, box, layout.labels, shows_term=frame.shows_terms)
                markup = in_focus(markup, f"entry-{member.id}-{entry.index}", subjects)
                yield Sprite(Layer.TILE, markup, box, member.id, entry.index)


def _column_widths(frame: Frame, subject: int, room: int) -> dict[int, int]:
    tiles = [tile for member in frame.members for tile in member.log]
    count = max(2, min(MAX_EVEN_COLUMNS, room // _whole_width(tiles)))
    if frame.last_index <= count:
        return dict.fromkeys(range(1, count + 1), room // count)
    narrow = max(NARROW_COLUMN, ceil(prose_width(str(frame.last_index))) + SLOT_GAP)
    wanted = {}
    for index in known_indexes(frame):
        column = [tile for tile in tiles if tile.index == index]
        wanted[index] = _whole_width(column) if column or index == subject else narrow
    return fit_columns(frame, wanted, subject, room, narrow, READABLE_COLUMN)


def _whole_width(tiles: Sequence[Tile]) -> int:
    texts = [words for tile in tiles for words in (tile.text, tile.was)]
    longest = max(map(width_in_cells, texts), default=0)
    margins = TERM_BAND + 2 * SLOT_GAP
    if any(tile.was for tile in tiles):
        margins += SLOT_GAP
    return max(PLAIN_COLUMN, min(ceil(longest * CHARACTER_WIDTH) + margins, MAX_COLUMN))


def _slots(widths: dict[int, int], row: PixelBox) -> dict[int, PixelBox]:
    slots = {}
    left = row.x - row.width / 2
    for index, width in widths.items():
        gap = NARROW_GAP if width < MIN_TEXT_WIDTH else SLOT_GAP
        slots[index] = PixelBox(left + width / 2, row.y, width - gap, row.height - ROW_GAP)
        left += width
    return slots


def _index_sprites(frame: Frame, slots: dict[int, PixelBox]) -> Iterator[Sprite]:
    """The heading of each column, with an ellipsis wherever indexes are skipped."""
    clearance = 12
    after_gaps = {index for previous, index in pairwise(slots) if index > previous + 1}
    for index, slot in slots.items():
        y = slot.y - slot.height / 2 - clearance
        if label := index_label(frame, index, slots):
            yield Sprite(Layer.BACKDROP, text(0, 0, label, DIM), PixelBox(slot.x, y))
        if index in after_gaps:
            gap_x = slot.x - (slot.width + NARROW_GAP) / 2
            yield Sprite(Layer.BACKDROP, text(0, 0, "…", font_weight=BOLD), PixelBox(gap_x, y))


def _empty_log_sprite(member: Member, row: PixelBox, slots: dict[int, PixelBox]) -> Sprite:
    """A member's name, and the outlines of the slots after the end of its log."""
    name_width = 30
    left = row.x - row.width / 2
    name = fit_label(member.name, cells_in(name_width))
    parts = [text(left - name_width / 2, row.y, name, font_weight=BOLD)]
    if 0 < member.last_index < min(slots):  # empty slots would mean an empty log
        words = f"◂ ends at {member.last_index}"
        parts.append(text(left + SLOT_GAP, row.y, words, DIM, text_anchor="start"))
    else:
        empty = (slot for index, slot in slots.items() if index > member.last_index)
        parts += (draw_rectangle(slot, CORNER_RADIUS, "none", RULE, at=slot) for slot in empty)
    return Sprite(Layer.BACKDROP, Markup("".join(parts)))


def _across(first: PixelBox, last: PixelBox) -> PixelBox:
    left = first.x - first.width / 2
    width = last.x + last.width / 2 - left
    return PixelBox(left + width / 2, first.y, width, first.height)


def _stretch_sprite(
    stretch: Sequence[Tile], slots: dict[int, PixelBox], *, shows_term: bool
) -> Sprite:
    """One pale tile across committed entries of one term. Their texts are a tooltip."""
    first = stretch[0]
    box = _across(slots[first.index], slots[stretch[-1].index])
    parts = [
        element("title", ", ".join(entry.text for entry in stretch)),
        draw_rectangle(box, CORNER_RADIUS, colors.LIGHT["commit-receded"]),
    ]
    forms = (f"term {first.term} ✓", f"t{first.term} ✓")
    fitting = [words for words in forms if prose_width(words) + NARROW_GAP < box.width]
    if shows_term and fitting:
        parts.append(text(0, 0, fitting[0], DIM))
    else:
        parts += _draw_narrow_face(first, box, DIM, shows_term=shows_term)
    return Sprite(Layer.TILE, Markup("".join(parts)), box)


def _snapshot_sprite(
    member: Member, first: PixelBox, last: PixelBox, subjects: Collection[str]
) -> Sprite:
    """One tile across the entries that a snapshot replaces."""
    box = _across(first, last)
    fitting = (word for word in ("snapshot", "snap") if prose_width(word, is_bold=True) < box.width)
    label = text(0, 0, next(fitting, "…"), font_weight=BOLD)
    markup = Markup(draw_rectangle(box, CORNER_RADIUS, colors.FOLLOWER, RULE) + label)
    return Sprite(Layer.TILE, in_focus(markup, f"snapshot-{member.id}", subjects), box, member.id)


def _draw_tile(
    entry: Tile, box: PixelBox, neighbors: Collection[str], *, shows_term: bool
) -> Markup:
    """An entry: outlined in memory, filled on disk, and with a check mark once committed."""
    color = colors.COMMITTED if entry.state == "committed" else colors.ENTRY
    fill, ink = (WHITE, color) if entry.state == "memory" else (color, WHITE)
    parts = [draw_rectangle(box, CORNER_RADIUS, fill, color)]
    if box.width < MIN_TEXT_WIDTH:
        parts.append(element("title", entry.text))
        parts += _draw_narrow_face(entry, box, ink, shows_term=shows_term)
        return Markup("".join(parts))
    room = PixelBox(0, 0, box.width - 2 * TILE_PADDING)
    if shows_term:
        term_band, room = _draw_term_band(entry, box)
        parts.append(term_band)
    parts.append(_draw_entry_text(entry, room, box.height, neighbors, ink))
    if entry.state == "committed":
        parts.append(_draw_check_mark(box, color))
    return Markup("".join(parts))


def _draw_narrow_face(
    entry: Tile, box: PixelBox, ink: str, *, shows_term: bool
) -> Iterator[Markup]:
    """Only the state, above the term."""
    offset = min(ROW_HEIGHT / 2, box.height / 4) if shows_term else 0
    if shows_term:
        yield text(0, offset, str(entry.term), ink)
    if entry.conflicts:
        yield text(0, -offset, "✗", ink)
    elif entry.state == "committed":
        yield text(0, -offset, "✓", ink)


def _draw_entry_text(
    entry: Tile, room: PixelBox, height: float, neighbors: Collection[str], ink: str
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
        return value(room, "".join(rows), was, ink)
    upper = value(PixelBox(room.x, -ROW_HEIGHT / 2), rows[0], was="", ink=ink)
    lower = value(PixelBox(room.x, ROW_HEIGHT / 2), rows[1], was="", ink=ink)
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
        label = str(entry.term)
        room = PixelBox(TERM_BAND / 2, 0, inner_width - TERM_BAND)
    fill = colors.TERMS[entry.term % len(colors.TERMS)]
    background = draw_rectangle(band, rx=4, fill=fill, at=band)
    return Markup(background + text(band.x, band.y, label, colors.ON_LEADER)), room


def _draw_check_mark(box: PixelBox, color: str) -> Markup:
    """Draw a check mark on the top right corner of a tile."""
    inset = 4
    radius = 7
    x = box.width / 2 - inset
    y = inset - box.height / 2
    disc = element("circle", cx=x, cy=y, r=radius, fill=WHITE, stroke=color)
    left = x - radius / 2
    path = f"M{left:.1f},{y:.1f}l2.5,3l4.5,-6"
    return Markup(disc + element("path", d=path, fill="none", stroke=color, stroke_width=2))

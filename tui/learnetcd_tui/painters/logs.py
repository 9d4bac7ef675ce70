"""The logs below the diagram: a row for each member, and a tile for each entry (see `tiles`).

╭ Logs ── 1 ──────── 2 ──────── 3 ──────────┬ Stores ──────╮
│ S1   t1 no-op ✓  ╌ missing ╌              │ empty        │
│ S2 ★ t1 no-op ✓ t1 x=1 ✓   t2 y=2         │ x=1          │
╰───────────────────────────────────────────┴──────────────╯

Where room is short, a range of entries is folded into `… ✓` (see
`learnetcd.view_model.facts.log_columns`).
"""

from collections.abc import Collection, Sequence
from dataclasses import replace

from learnetcd.view_model.facts.log_columns import (
    Column,
    Widths,
    compacted_columns,
    compared_indexes,
    count_gaps,
    fit_columns,
    fold_text,
    has_only_terms,
    named_indexes,
    tiles_by_index,
)
from learnetcd.view_model.focus.indexes import indexes_of, lagging_member, names_index
from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.order import lane_of
from learnetcd.view_model.model import Frame, Member, Tile
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.view_model.target import Target
from learnetcd_tui.canvas import Line, fit, width_of
from learnetcd_tui.painters import stores, tiles
from learnetcd_tui.painters.grid import Grid, center_text, clip_text
from learnetcd_tui.painters.panel import Section, draw_panel, with_note
from learnetcd_tui.painters.state import StageState

MIN_COMMAND_WIDTH = 11
READABLE_COMMAND_WIDTH = 16
MAX_COMMAND_WIDTH = 40
MIN_LOSS_WIDTH = len(" entry 1 was ") + READABLE_COMMAND_WIDTH
MAX_EVEN_LENGTH = 8
"""Commands up to this length get cells of one width."""
EVEN_PADDING = 2

MIN_MESSAGES_WIDTH = 16
MESSAGE_MARGINS = 3
MIN_WIDTH_WITH_STORES = 60
MAX_NAMED_ENTRIES = 2
"""A caption only counts its entries if it has more."""

INDEX_NAMES = ("commit", "match", "next")
INDEXES_WIDTH = len("│ commit match next ─")
WIDTH_WITH_INDEXES = 100


def draw_logs(state: StageState, width: int, *, has_feet: bool = False) -> list[Line]:
    """The panel of the logs, the indexes and the stores. Feet double its rows."""
    frame = _in_lane_order(state)
    room = width - len("││")
    sections = []
    if width >= WIDTH_WITH_INDEXES and _needs_indexes(state):
        sections.append(Section(_draw_indexes(frame), INDEXES_WIDTH))
        room -= INDEXES_WIDTH
    lines, side = _draw_beside_stores(state, room, has_feet=has_feet)
    if side and frame.stores:
        sections.append(Section(stores.draw_stores(frame, side), side))
        room -= side
    if has_feet:
        sections = list(map(_double_spaced, sections))
    return draw_panel([Section(lines, room), *sections])


def with_legend(logs: list[Line], frame: Frame) -> list[Line]:
    """The same panel, with a legend in its lower border."""
    copies = [tile for member in frame.members for tile in member.log]
    terms = {tile.term for tile in copies} if frame.shows_terms else ()
    legend = tiles.draw_legend({_state(tile) for tile in copies}, terms)
    return [*logs[:-1], with_note(logs[-1], legend, 1)]


def _double_spaced(section: Section) -> Section:
    title, *rows = section.lines
    spaced = (line for row in rows for line in (row, Line("│", "frame")))
    return section._replace(lines=[title, *spaced])


def _needs_indexes(state: StageState) -> bool:
    beat = state.view.beat
    is_named = names_index(beat.written_caption)
    return bool(state.selected_member or is_named or lagging_member(beat))


def _draw_indexes(frame: Frame) -> list[Line]:
    lines = [Line("┬", "frame").add(f" {' '.join(INDEX_NAMES)} ")]
    for member in frame.members:
        indexes = indexes_of(member, frame)
        cells = [str(indexes.get(name, "")).rjust(len(name)) for name in INDEX_NAMES]
        if member.progress and not member.outdated:  # the others' match and next lag behind
            cells[1:] = ["(its view)"]
        lines.append(Line("│ ", "frame").add(" ".join(cells)))
    return lines


def draw_logs_with_messages(state: StageState, width: int) -> list[Line]:
    """Each log, followed by its member's messages in this step, for a picture without a diagram."""
    frame = _in_lane_order(state)
    (_headings, *lines), side = _draw_beside_stores(state, width, stores.PREFIX)
    needed = [width_of(_traffic(member, state)[1]) for member in frame.members]
    spare = [width - side - line.trim().width - MESSAGE_MARGINS for line in lines]
    if any(need > max(0, room) for need, room in zip(needed, spare, strict=True)):
        # Nothing else shows the messages here, so the logs fold to make room for them.
        reserved = min(max(needed), width // 3) + MESSAGE_MARGINS
        (_headings, *lines), side = _draw_beside_stores(state, width - reserved, stores.PREFIX)
    ends = stores.draw_stores(frame, side, stores.PREFIX)[1:] if side else [Line()] * len(lines)
    for member, line, store in zip(frame.members, lines, ends, strict=True):
        edge = width - side
        room = edge - line.trim().width - MESSAGE_MARGINS
        line.right(_fit_traffic(member, state, room), edge - 1, "strong")
        if side:
            line.fit(edge).append(store)
    return lines


def _fit_traffic(member: Member, state: StageState, room: int) -> str:
    verb, messages = _traffic(member, state)
    if not messages:
        return ""
    # It has its member's name if possible, because it may be below another member's card.
    forms = (f"{member.name} {verb} {messages}", f"{verb} {messages}", messages)
    shortest = clip_text(messages, room) if room >= MIN_MESSAGES_WIDTH else ""
    return next((form for form in forms if width_of(form) <= room), shortest)


def _in_lane_order(state: StageState) -> Frame:
    members = sorted(
        state.frame.members, key=lambda member: lane_of(member.id, state.history.order)
    )
    return replace(state.frame, members=tuple(members))


def _draw_beside_stores(
    state: StageState, width: int, prefix: str = "", *, has_feet: bool = False
) -> tuple[list[Line], int]:
    """The entries below their indexes, and the width that they leave for the stores."""
    beat = state.view.beat
    named = named_indexes(beat.after, beat.subjects, beat.subject_index)
    selected = state.selected
    widths = _measure(beat.after)
    needs_whole_row = False
    if selected and selected.kind == "entry" and selected.index in tiles_by_index(beat.after):
        named.insert(0, selected.index)
        needs_whole_row = widths.whole[selected.index] > widths.readable
    # The columns are those of the beat's end, so that nothing moves during its animation.
    side = 0
    if needs_whole_row:
        whole = widths._replace(least=widths.whole[named[0]], readable=widths.whole[named[0]])
        columns = fit_columns(beat.after, named, whole, width - _name_width(beat.after))
    else:
        if side := _width_of_stores(beat.after, named, width - len(prefix)):
            side += len(prefix)
        columns = _lay_out(beat.after, named, width - side)
    subjects = beat.subjects if state.hops_played is None and not state.row_caption else ()
    frame = _in_lane_order(state)
    return _draw_rows(frame, subjects, columns, width - side, has_feet=has_feet), side


def _traffic(member: Member, state: StageState) -> tuple[str, str]:
    """`sends` and `x=1 to S2 S3`, or else `gets` and `ack 2 from S2`."""
    sent: dict[str, set[str]] = {}
    received: dict[str, set[str]] = {}
    for transit in state.view.beat.occurrences:
        match transit:
            case Transit(sender=int(sender), receiver=int(receiver), is_routine=False):
                if transit.phase == "sent" and sender == member.id:
                    sent.setdefault(transit.label, set()).add(state.frame.name(receiver))
                elif transit.phase == "arrived" and receiver == member.id:
                    received.setdefault(transit.label, set()).add(state.frame.name(sender))
    if received and state.view.beat.kind == "commit":
        sent.clear()  # the caption is about the message that has caused the commit
    verb, preposition = ("sends", "to") if sent else ("gets", "from")
    messages = sent or received
    parts = [
        f"{label} {preposition} {' '.join(sorted(names))}" for label, names in messages.items()
    ]
    return verb, ", ".join(parts)


def _width_of_stores(frame: Frame, named: Sequence[int], width: int) -> int:
    """The logs come first: the stores hide no entry that matters, and widen into spare room."""
    if frame.stores is None or width < MIN_WIDTH_WITH_STORES:
        return 0
    replaced = (tile.index for member in frame.members for tile in member.log if tile.was)
    essential = {*named[:MAX_NAMED_ENTRIES], *replaced}
    essential.update([frame.diverges_at], compared_indexes(frame))
    loss = max(width_of(_loss_text(member)) for member in frame.members)

    def try_width(side: int) -> tuple[set[int], int, int]:
        """The essential entries that keep their text, the empty columns, and the gaps."""
        columns = _lay_out(frame, named, width - side)
        spare = width - side - _name_width(frame) - sum(column.width for column in columns)
        shown = essential & {column.first for column in columns if column.kind == "text"}
        return shown, spare, count_gaps(columns)

    shown_alone, spare_alone, gaps_alone = try_width(0)
    reserved = loss if loss <= spare_alone else 0
    for side in stores.possible_widths(frame.stores, width):
        shown, spare, gaps = try_width(side)
        if gaps > gaps_alone and side > stores.BRIEF_WIDTH:
            continue
        if shown >= shown_alone and spare >= reserved:
            wanted = min(stores.wanted_width(frame.stores, width // 2), side + spare - loss)
            return max(side, wanted)
    return 0


def draw_entries(frame: Frame, subjects: Collection[str], width: int) -> list[Line]:
    """The log indexes, and below them each member's entries."""
    columns = _lay_out(frame, named_indexes(frame, subjects), width)
    return _draw_rows(frame, subjects, columns, width)


def _draw_rows(
    frame: Frame,
    subjects: Collection[str],
    columns: Sequence[Column],
    width: int,
    *,
    has_feet: bool = False,
) -> list[Line]:
    lines = [_draw_header(frame, columns, _name_width(frame), width)]
    for member in frame.members:
        line = _draw_log(member, frame, subjects, columns)
        loss = _loss_text(member)
        if loss and width - line.width >= min(MIN_LOSS_WIDTH, width_of(loss)):
            line.add(clip_text(loss, width - line.width, frame.labels), "cut")
        lines.append(line)
        if has_feet:
            lines.append(_draw_feet(member, frame, columns))
    return lines


def _draw_log(
    member: Member, frame: Frame, subjects: Collection[str], columns: Sequence[Column]
) -> Line:
    line = _draw_name(member, _name_width(frame))
    if not member.reports_log:
        return line.add("not reported", "dim")
    if not frame.last_index:
        return line.add("empty", "dim")
    if compacted := compacted_columns(member, frame, columns):
        span = sum(column.width for column in compacted) - 1
        is_subject = f"snapshot-{member.id}" in subjects
        line.add(_snapshot_text(span), "slot strong" if is_subject else "slot").add(" ")
    for column in columns[len(compacted) :]:
        if column.kind == "fold":
            line.append(_draw_fold(member, column))
        elif tile := member.tile_at(column.first):
            is_subject = f"entry-{member.id}-{tile.index}" in subjects
            line.append(_draw_cell(tile, member, column, frame, is_subject))
        else:
            line.append(_draw_gap(member, column, frame))
        line.add(" ")
    return line


def _draw_feet(member: Member, frame: Frame, columns: Sequence[Column]) -> Line:
    line = Line(" " * _name_width(frame))
    for column in columns:
        if column.kind != "fold" and (tile := member.tile_at(column.first)):
            target = Target("entry", member=member.id, index=tile.index)
            line.add(tiles.FOOT * (column.width - 1), tiles.FEET[_state(tile)], target)
        else:
            line.add(" " * (column.width - 1))
        line.add(" ")
    return line


def _draw_gap(member: Member, column: Column, frame: Frame) -> Line:
    """A member lags if it lacks an entry that is committed. Any other may just be on its way."""
    width = column.width - 1
    committed = max(other.marked_index for other in frame.members)
    if member.membership or not member.last_index < column.first <= committed:
        return Line(" " * width)
    return Line(tiles.missing_text(width), "warn")


def _draw_fold(member: Member, fold: Column) -> Line:
    """A click on a fold selects its last entry, which unfolds that."""
    text = fold_text(member, fold)
    target = Target("entry", member=member.id, index=min(fold.last, member.last_index))
    return Line(center_text(text, fold.width - 1), "dim", target if text else None)


def _tag(tile: Tile, frame: Frame) -> str:
    return f"t{tile.term}" if frame.shows_terms else ""


def _name_width(frame: Frame) -> int:
    return min(8, max(width_of(member.name) for member in frame.members)) + len("  ★ ")


def _snapshot_text(width: int) -> str:
    inner = width - len("[]")
    word = next(word for word in ("snapshot", "snap", "▒") if len(word) <= max(1, inner))
    return f"[{center_text(word, inner)}]"


def _loss_text(member: Member) -> str:
    for tile in member.log:
        if tile.was:
            return Label(f" entry {tile.index} was ", tile.was)
    return ""


def _lay_out(frame: Frame, named: Sequence[int], width: int) -> list[Column]:
    """The columns. Each width includes the space after the cell."""
    widths = _measure(frame)
    room = width - _name_width(frame)
    if loss := max(width_of(_loss_text(member)) for member in frame.members):
        # What was overwritten matters more than the entries that have not changed.
        for reserved in (loss, min(loss, MIN_LOSS_WIDTH)):
            columns = fit_columns(frame, named, widths, room - reserved)
            if _readable_indexes(columns, widths) >= {*named, frame.last_index}:
                return columns
    columns = fit_columns(frame, named, widths, room)
    if frame.stores and any(column.kind != "text" for column in columns):
        return max(columns, _tight_columns(frame, named, widths, room), key=_count_texts)
    return columns


def _tight_columns(frame: Frame, named: Sequence[int], widths: Widths, room: int) -> list[Column]:
    """Beside the stores, a cell has room for a tag only where a term begins, or after a fold."""
    tag_width = _tag_width(frame)
    untagged = _untagged_indexes(frame, widths)
    whole = dict(widths.whole) | {index: widths.whole[index] - tag_width for index in untagged}
    tight = widths._replace(whole=whole, even=0, fold=widths.fold + tag_width)
    columns: list[Column] = []
    for column in fit_columns(frame, named, tight, room):
        if column.kind == "fold":
            column = column._replace(width=column.width - tag_width)
        elif column.kind == "text" and column.first in untagged:
            if columns[-1].kind == "fold":
                column = column._replace(width=column.width + tag_width)
            else:
                column = column._replace(has_tag=False)
        columns.append(column)
    return columns


def _untagged_indexes(frame: Frame, widths: Widths) -> set[int]:
    """Those with a short command that continues the previous entry's term in every log."""
    indexes = {
        index for index, width in widths.whole.items() if widths.term < width <= widths.least
    }
    for member in frame.members:
        for tile in member.log:
            previous = member.tile_at(tile.index - 1)
            if previous is None or previous.term != tile.term:
                indexes.discard(tile.index)
    return indexes - {frame.diverges_at}


def _count_texts(columns: Sequence[Column]) -> int:
    return sum(column.kind == "text" for column in columns)


def _tag_width(frame: Frame) -> int:
    last_term = max((tile.term for member in frame.members for tile in member.log), default=0)
    return len(f"t{last_term}")


def _readable_indexes(columns: Sequence[Column], widths: Widths) -> set[int]:
    cells = [column for column in columns if column.kind != "fold"]
    return {
        cell.first for cell in cells if cell.width >= min(widths.readable, widths.whole[cell.first])
    }


def _measure(frame: Frame) -> Widths:
    """The widths of cells with a tag, a command and a mark."""
    by_index = tiles_by_index(frame)
    term = max(_tag_width(frame) + len("✓ "), len(f"{frame.last_index} "))
    margins = _tag_width(frame) + len("  ✓ ")
    lengths = {
        index: max(width_of(Label(tile.text).abbreviated) for tile in copies)
        for index, copies in by_index.items()
        if not has_only_terms(copies, frame)
    }
    whole = dict.fromkeys(by_index, term)
    whole |= {index: min(length, MAX_COMMAND_WIDTH) + margins for index, length in lengths.items()}
    even_length = max(
        (length for length in lengths.values() if length <= MAX_EVEN_LENGTH), default=0
    )
    has_snapshot = any(member.snapshot_index for member in frame.members)
    return Widths(
        whole,
        readable=READABLE_COMMAND_WIDTH + margins,
        least=MIN_COMMAND_WIDTH + margins,
        even=even_length + margins + EVEN_PADDING,
        term=term,
        snapshot=len("[snapshot] "),
        fold=len("[snap] " if has_snapshot else " 1–5 "),
        digit=1,
    )


def _draw_header(frame: Frame, columns: Sequence[Column], name_width: int, width: int) -> Line:
    grid = Grid(width, 1)
    grid.put(0, 0, "─" * width, "frame")
    grid.put(0, 0, " Logs ", "strong")
    x = name_width
    for column in columns:  # an index is above the first letter of its command
        indent = 0 if column.kind == "text" else -1
        if column.kind == "text" and column.has_tag and frame.shows_terms:
            indent = _tag_width(frame)
        if column.heading:
            grid.put(max(len(" Logs"), x + indent), 0, f" {column.heading} ")
        x += column.width
    return grid.lines()[0]


def _draw_name(member: Member, width: int) -> Line:
    target = Target("member", member=member.id) if member.has_started else None
    line = Line(f" {clip_text(member.name, width - 4)} ", "" if member.up else "dim", target)
    if member.status == "leader":
        line.add("★", "leader", target)
    return line.pad_to(width)


def _state(tile: Tile) -> tiles.TileState:
    return "doomed" if tile.conflicts else tile.state


def _draw_cell(tile: Tile, member: Member, column: Column, frame: Frame, is_subject: bool) -> Line:
    """The tag, and then as much of the command and its mark as fits."""
    target = Target("entry", member=member.id, index=tile.index)
    state = _state(tile)
    is_committed = state == "memory" and tile.index <= member.commit_index
    mark = tiles.MARKS["committed" if is_committed else state]
    tag = _tag(tile, frame) if column.has_tag else ""
    width = column.width - 1
    if column.kind == "term":
        text = center_text(tag + ("?" if state == "memory" else mark) or "·", width)
        if not tag:
            return tiles.draw_command(text, state, target, is_subject=is_subject)
        return tiles.draw_tag(text, tile.term, target, is_subject=is_subject)
    room = width - len(tag)
    text = tiles.command_text(Label(tile.text).abbreviated, state, mark, room, frame.labels)
    command = tiles.draw_command(fit(text, room), state, target, is_subject=is_subject)
    return tiles.draw_tag(tag, tile.term, target).append(command)

"""The logs below the diagram: a row for each member, and a cell for each entry.

 log      1          2          3          commit  match  next
 S1    t1 no-op ✓    x=1 ✓   t2 (y=2)           2      2     4
 S2 ★  t1 no-op ✓    x=1 ✓   t2 y=2             2

A tag shows where the term changes. In a narrow space, the indexes on the right go first. A cell
then gives up its command, and finally everything but the digits of its term.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from learnetcd.labels import Label
from learnetcd.stage import Frame, Member, Tile
from learnetcd_tui.canvas import Line, Target, fit, width_of
from learnetcd_tui.stage.grid import Grid, center_text, clip_text

MIN_CELLS = 3
READABLE_WIDTH = 20
MIN_COMMAND_WIDTH = 3
MIN_LOSS_WIDTH = len(" entry 1 was x")
MIN_SPACED_WIDTH = 12
MAX_EVEN_LENGTH = 8
"""Commands up to this length get cells of one width."""

INDEX_NAMES = ("commit", "match", "next")
INDEX_WIDTH = 7
WIDTH_WITH_INDEXES = 104
AMPLE_WIDTH = 130
WANTED_CELLS = 8
"""Below the ample width, these cells matter more than the indexes."""

STYLES = {"memory": "durable", "disk": "durable", "committed": "good", "doomed": "cut"}
FILLS = {"memory": "on-disk", "disk": "on-disk", "committed": "is-committed", "doomed": "conflict"}
"""The style of an entry that the caption is about."""

MARKS = {"committed": "✓", "doomed": "✗"}
LEGEND = {"doomed": "✗ will be overwritten", "memory": "( ) in memory", "committed": "✓ committed"}
EXPLAINED_ENTRIES = 2
"""The check mark is explained only at the start of a run."""


def draw_logs(frame: Frame, subjects: Collection[str], width: int) -> list[Line]:
    """The logs, and if there is room, each commit index and what the latest leader tracks."""
    room = width - len(INDEX_NAMES) * INDEX_WIDTH - 1
    shown = _lay_out(frame, room - _name_width(frame))
    is_crowded = width < AMPLE_WIDTH and len(shown) < min(frame.last_index, WANTED_CELLS)
    if width < WIDTH_WITH_INDEXES or is_crowded:
        return draw_entries(frame, subjects, width)
    leader = max(frame.members, key=lambda member: (bool(member.progress), member.term))
    tracked = {peer.member: (peer.match_index, peer.next_index) for peer in leader.progress}
    rows: list[Sequence[object]] = [INDEX_NAMES if tracked else INDEX_NAMES[:1]]
    for member in frame.members:
        rows.append((member.commit_index if member.up else "", *tracked.get(member.id, ())))
    lines = draw_entries(frame, subjects, room)
    for line, row in zip(lines, rows, strict=True):
        line.fit(room).add("".join(str(cell).rjust(INDEX_WIDTH) for cell in row), "dim")
    return lines


def draw_entries(frame: Frame, subjects: Collection[str], width: int) -> list[Line]:
    """The log indexes, and below them each member's entries."""
    name_width = _name_width(frame)
    room = width - name_width
    cell_widths = _lay_out(frame, room)
    indexes = list(cell_widths)
    lines = [_draw_header(frame, cell_widths, name_width, width)]
    for member in frame.members:
        line = _draw_name(member, name_width)
        if indexes and 0 < member.last_index < indexes[0]:  # a blank row would mean an empty log
            lines.append(line.add(clip_text(f"◂ ends at {member.last_index}", room), "dim"))
            continue
        tiles = {tile.index: tile for tile in member.log}
        term = 0
        for index, cell_width in cell_widths.items():
            if tile := tiles.get(index):
                is_subject = f"entry-{member.id}-{index}" in subjects
                is_new = tile.term != term or index == frame.diverges_at
                line.append(_draw_cell(tile, member, cell_width, frame, is_new, is_subject))
                term = tile.term
            elif index <= member.snapshot_index:
                forms = (text for text in ("snapshot", "snap", "▒") if len(text) <= cell_width)
                line.add(center_text(next(forms), cell_width), "dim")
            else:
                line.add(" " * cell_width)
            line.add("╎" if _is_before_gap(index, indexes) else " ", "dim")
        replaced = [tile for tile in member.log if tile.was]
        if replaced and width - line.width >= MIN_LOSS_WIDTH:
            loss = Label(f" entry {replaced[0].index} was ", replaced[0].was)
            line.add(clip_text(loss, width - line.width, frame.labels), "cut")
        lines.append(line)
    return lines


def _name_width(frame: Frame) -> int:
    return min(8, max(width_of(member.name) for member in frame.members)) + len("  ★ ")


def _lay_out(frame: Frame, room: int) -> dict[int, int]:
    """The width of each index to show. Logs that diverge are shown from there."""
    tiles = [tile for member in frame.members for tile in member.log]
    if not tiles:
        return {}
    digits = len(str(max(tile.term for tile in tiles)))
    full_widths = _full_widths(tiles, digits)
    widest = max(full_widths.values())
    # Long commands get fewer and wider cells.
    count = max(1, room // (widest + 1), min(MIN_CELLS, room // (READABLE_WIDTH + 1)))
    if frame.diverges_at:
        count = max(count, frame.last_index - frame.diverges_at + 2)
    narrowest = max(digits + 1, len(str(frame.last_index)))
    count = min(count, room // (narrowest + 1))
    indexes = [index for index in frame.columns(count) if index <= frame.last_index]
    plain_width = min(full_widths.values())
    return _share(room, {index: full_widths.get(index, plain_width) for index in indexes})


def _full_widths(tiles: Sequence[Tile], digits: int) -> dict[int, int]:
    """The width in which each index has its tag, its whole command and its mark."""
    lengths: dict[int, int] = {}
    for tile in tiles:
        length = width_of(Label(tile.text).abbreviated)
        lengths[tile.index] = max(length, lengths.get(tile.index, 0))
    even_length = min(max(lengths.values()), MAX_EVEN_LENGTH)
    extra = len("t ") + digits + len("  ✓ ")
    return {index: max(length, even_length) + extra for index, length in lengths.items()}


def _share(room: int, wanted: dict[int, int]) -> dict[int, int]:
    """Give each cell an equal share. What a short command leaves goes to the longer ones."""
    share = 0
    for served, width in enumerate(sorted(wanted.values())):
        share = room // (len(wanted) - served) - 1
        if width > share:
            break
        room -= width + 1
    return {index: min(width, share) for index, width in wanted.items()}


def _is_before_gap(index: int, indexes: Sequence[int]) -> bool:
    return index + 1 not in indexes and index != indexes[-1]


def _draw_header(frame: Frame, cell_widths: dict[int, int], name_width: int, width: int) -> Line:
    grid = Grid(width, 1)
    grid.put(0, 0, " log ", "dim")
    end = name_width
    for index, cell_width in cell_widths.items():
        grid.put(end, 0, center_text(str(index), cell_width), "dim")
        end += cell_width + 1
    states = {_state(tile) for member in frame.members for tile in member.log}
    meanings = [text for state, text in LEGEND.items() if state in states]
    if "committed" in states and frame.last_index > EXPLAINED_ENTRIES:
        meanings.pop()
    while meanings and end + len("  ".join(meanings)) + 4 > width:
        meanings.pop()
    if meanings:
        legend = f" {'  '.join(meanings)} "
        grid.put(width - len(legend), 0, legend, "dim")
    return grid.lines()[0]


def _draw_name(member: Member, width: int) -> Line:
    target = Target("member", member=member.id) if member.has_started else None
    line = Line(f" {clip_text(member.name, width - 4)} ", "" if member.up else "dim", target)
    if member.status == "leader":
        line.add("★", "leader", target)
    return line.pad_to(width)


def _state(tile: Tile) -> str:
    return "doomed" if tile.conflicts else tile.state


def _draw_cell(
    tile: Tile, member: Member, width: int, frame: Frame, is_new: bool, is_subject: bool
) -> Line:
    """A tag if the term is new, and then as much of the command and its mark as fits."""
    target = Target("entry", member=member.id, index=tile.index)
    state = _state(tile)
    mark = MARKS.get(state, "")
    tag = f"t{tile.term}" if frame.shows_terms else ""
    if len(tag) >= width:
        tag = str(tile.term)
    room = width - len(tag)
    text = mark or ("?" if state == "memory" else "")
    if room >= MIN_COMMAND_WIDTH + 2:
        text = _command_text(tile, mark, room, frame.labels)
        if not is_new:
            tag = " " * len(tag)
    style = f"{FILLS[state]} subject" if is_subject else STYLES[state]
    return Line(tag, "dim", target).add(fit(text, room), style, target)


def _command_text(tile: Tile, mark: str, room: int, neighbors: Collection[str]) -> str:
    """`(x=1)` in memory, and otherwise `x=1` with its mark."""
    command = Label(tile.text).abbreviated
    if tile.state == "memory" and not mark:
        return f"({clip_text(command, room - 2, neighbors)})"
    if width_of(command) + len("  ✓") > room:
        if room > MIN_SPACED_WIDTH:  # with room for a mark, so that all copies read the same
            return f" {clip_text(command, room - len('  ✓'), neighbors)} {mark}"
        width = room - len(mark)
        return fit(clip_text(command, width, neighbors), width) + mark
    return f" {command} {mark}"

"""The logs below the diagram: a row for each member, and a cell for each entry.

 log      1          2          3          commit  match  next
 S1    t1 no-op ✓    x=1 ✓   t2 (y=2)           2      2     4
 S2 ★  t1 no-op ✓    x=1 ✓   t2 y=2             2

A tag shows where the term changes. Where room is short, old entries have only their term and their
mark, and committed ones share both, as in `t1·  ·  ✓` (see
`learnetcd.stepping.stage.frames.log_columns`).
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace

from learnetcd.stepping.labels import Label
from learnetcd.stepping.stage import Frame, Member, Tile
from learnetcd.stepping.stage.diagram.order import lane_of
from learnetcd.stepping.stage.frames.log_columns import (
    committed_stretches,
    compacted_indexes,
    fit_columns,
    index_label,
    known_indexes,
    wide_index,
)
from learnetcd_tui.canvas import Line, Target, fit, width_of
from learnetcd_tui.stage.grid import Grid, center_text, clip_text
from learnetcd_tui.stage.state import StageState

READABLE_WIDTH = 30
MAX_COMMAND_WIDTH = 40
MIN_COMMAND_ROOM = len(" x=1 ✓")
MIN_LOSS_WIDTH = len(" entry 1 was x")
MAX_EVEN_LENGTH = 8
"""Commands up to this length get cells of one width."""

INDEX_NAMES = ("commit", "match", "next")
INDEX_WIDTH = 7
WIDTH_WITH_INDEXES = 104

STYLES = {"memory": "durable", "disk": "durable", "committed": "good", "doomed": "cut"}
FILLS = {"memory": "on-disk", "disk": "on-disk", "committed": "is-committed", "doomed": "conflict"}
"""The style of an entry that the caption is about."""

MARKS = {"committed": "✓", "doomed": "✗"}
LEGEND = {"doomed": "✗ will be overwritten", "memory": "( ) in memory", "committed": "✓ committed"}
EXPLAINED_ENTRIES = 2
"""The check mark is explained only at the start of a run."""


def draw_logs(state: StageState, width: int) -> list[Line]:
    """The logs, and if there is room, each commit index and what the latest leader tracks."""
    beat = state.view.beat
    members = sorted(state.frame.members, key=lambda one: lane_of(one.id, state.history.order))
    frame = replace(state.frame, members=tuple(members))
    everyone = (*beat.before.members, *beat.after.members)
    commit_width = max(INDEX_WIDTH, *(len(_commit_text(one)) + 1 for one in everyone))
    room = width
    if width >= WIDTH_WITH_INDEXES:
        room -= commit_width + len(INDEX_NAMES[1:]) * INDEX_WIDTH + 1
    subject = wide_index(beat.after, beat.subjects, beat.subject_index)
    selected = state.selected
    if selected and selected.kind == "entry" and selected.index in known_indexes(beat.after):
        subject = selected.index
    # The columns are those of the beat's end, so that nothing moves during its animation.
    cell_widths = _lay_out(beat.after, subject, room)
    subjects = beat.subjects if state.hops_played is None and not state.row_caption else ()
    lines = _draw_rows(frame, subjects, cell_widths, room)
    if room == width:
        return lines
    leader = max(frame.members, key=lambda member: (bool(member.progress), member.term))
    tracked = {peer.member: (peer.match_index, peer.next_index) for peer in leader.progress}
    rows: list[Sequence[object]] = [INDEX_NAMES if tracked else INDEX_NAMES[:1]]
    for member in frame.members:
        rows.append((_commit_text(member), *tracked.get(member.id, ())))
    for line, (commit, *progress) in zip(lines, rows, strict=True):
        line.fit(room).add(str(commit).rjust(commit_width), "dim")
        line.add("".join(str(cell).rjust(INDEX_WIDTH) for cell in progress), "dim")
    return lines


def _commit_text(member: Member) -> str:
    """A member's commit index, which a crash can put behind its check marks."""
    if not member.up:
        return ""
    if member.marked_index > member.commit_index:
        return f"({member.marked_index} before restart) {member.commit_index}"
    return str(member.commit_index)


def draw_entries(frame: Frame, subjects: Collection[str], width: int) -> list[Line]:
    """The log indexes, and below them each member's entries."""
    cell_widths = _lay_out(frame, wide_index(frame, subjects), width)
    return _draw_rows(frame, subjects, cell_widths, width)


def _draw_rows(
    frame: Frame, subjects: Collection[str], cell_widths: dict[int, int], width: int
) -> list[Line]:
    name_width = _name_width(frame)
    room = width - name_width
    indexes = list(cell_widths)
    lines = [_draw_header(frame, cell_widths, name_width, width)]
    for member in frame.members:
        line = _draw_name(member, name_width)
        if indexes and 0 < member.last_index < indexes[0]:  # a blank row would mean an empty log
            lines.append(line.add(clip_text(f"◂ ends at {member.last_index}", room), "dim"))
            continue
        tiles = {tile.index: tile for tile in member.log}
        compacted = compacted_indexes(member, indexes)
        quiet = _draw_stretches(member, frame, subjects, cell_widths)
        term = 0
        for index, cell_width in cell_widths.items():
            if index in quiet:
                line.append(quiet[index])
                term = tiles[index].term
            elif tile := tiles.get(index):
                is_subject = f"entry-{member.id}-{index}" in subjects
                is_new = tile.term != term or index == frame.diverges_at
                line.append(_draw_cell(tile, member, cell_width, frame, is_new, is_subject))
                term = tile.term
            elif index in compacted[:-1]:
                continue
            elif index in compacted:
                span = sum(cell_widths[covered] + 1 for covered in compacted) - 1
                is_subject = f"snapshot-{member.id}" in subjects
                line.add(_snapshot_text(span), "on-disk subject" if is_subject else "dim")
            else:
                line.add(" " * cell_width)
            line.add("╎" if _is_before_gap(index, indexes) else " ", "dim")
        if (loss := _loss_text(member)) and width - line.width >= MIN_LOSS_WIDTH:
            line.add(clip_text(loss, width - line.width, frame.labels), "cut")
        lines.append(line)
    return lines


def _draw_stretches(
    member: Member, frame: Frame, subjects: Collection[str], cell_widths: dict[int, int]
) -> dict[int, Line]:
    """The cells of the narrow committed entries: dots between one tag and one check mark."""
    narrow = [
        tile.index
        for tile in member.log
        if 0 < cell_widths.get(tile.index, 0) < len(_tag(tile, frame)) + MIN_COMMAND_ROOM
    ]
    cells = {}
    for stretch in committed_stretches(member, narrow, subjects):
        for tile in stretch:
            tag = _tag(tile, frame) if tile is stretch[0] else ""
            mark = MARKS["committed"] if tile is stretch[-1] else "·"
            text = center_text(tag + mark, cell_widths[tile.index])
            target = Target("entry", member=member.id, index=tile.index)
            cells[tile.index] = Line(text, "dim", target)
    return cells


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


def _lay_out(frame: Frame, subject: int, width: int) -> dict[int, int]:
    """The width of each index to show, without the space that follows it."""
    tiles = [tile for member in frame.members for tile in member.log]
    digits = len(str(max((tile.term for tile in tiles), default=0)))
    narrow = max(len("t✓") + digits, len(str(frame.last_index))) + 1
    wanted = dict.fromkeys(known_indexes(frame), narrow)
    if not wanted:
        return {}
    if all(tile.index != subject for tile in tiles):
        wanted[subject] = len("[snapshot] ")
    if frame.shows_terms:  # the text of an entry in a table of logs only repeats its term
        tiles = [tile for tile in tiles if tile.text != f"t{tile.term}"]
    wanted |= {index: full + 1 for index, full in _full_widths(tiles, digits).items()}
    room = width - _name_width(frame)
    # What was overwritten matters more than the commands of the other entries.
    spare = max(0, room - wanted[subject] - narrow * (len(wanted) - 1))
    room -= min(spare, max(width_of(_loss_text(member)) for member in frame.members))
    columns = fit_columns(frame, wanted, subject, room, narrow, READABLE_WIDTH)
    return {index: column - 1 for index, column in columns.items()}


def _full_widths(tiles: Sequence[Tile], digits: int) -> dict[int, int]:
    """The width in which each index has its tag, its whole command and its mark."""
    lengths: dict[int, int] = {}
    for tile in tiles:
        length = min(MAX_COMMAND_WIDTH, width_of(Label(tile.text).abbreviated))
        lengths[tile.index] = max(length, lengths.get(tile.index, 0))
    even_length = max((one for one in lengths.values() if one <= MAX_EVEN_LENGTH), default=0)
    extra = len("t ") + digits + len("  ✓ ")
    return {index: max(length, even_length) + extra for index, length in lengths.items()}


def _is_before_gap(index: int, indexes: Sequence[int]) -> bool:
    return index + 1 not in indexes and index != indexes[-1]


def _draw_header(frame: Frame, cell_widths: dict[int, int], name_width: int, width: int) -> Line:
    grid = Grid(width, 1)
    grid.put(0, 0, " log ", "dim")
    end = name_width
    for index, cell_width in cell_widths.items():
        label = index_label(frame, index, cell_widths)
        overhang = max(0, len(label) - cell_width)
        grid.put(end - overhang, 0, center_text(label, cell_width + overhang), "dim")
        end += cell_width + 1
    states = {_state(tile) for member in frame.members for tile in member.log}
    legends = LEGEND | {"doomed": "✗ conflicts"} if frame.is_at_risk else LEGEND
    meanings = [text for state, text in legends.items() if state in states]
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
    tag = _tag(tile, frame)
    style = f"{FILLS[state]} subject" if is_subject else STYLES[state]
    room = width - len(tag)
    if room < MIN_COMMAND_ROOM:
        if state == "memory":
            mark = "?"
        return Line(center_text(tag + mark or "·", width), style, target)
    text = _command_text(tile, mark, room, frame.labels)
    if not is_new:
        tag = " " * len(tag)
    return Line(tag, "dim", target).add(fit(text, room), style, target)


def _command_text(tile: Tile, mark: str, room: int, neighbors: Collection[str]) -> str:
    """`(x=1)` in memory, and otherwise `x=1` with its mark."""
    command = Label(tile.text).abbreviated
    if tile.state == "memory" and not mark:
        return f"({clip_text(command, room - 2, neighbors)})"
    # There is always room for a mark, so that all copies read the same.
    return f" {clip_text(command, room - len('  ✓'), neighbors)} {mark}"

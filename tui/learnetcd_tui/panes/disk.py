"""The selected member's disk: its most recent records, their bytes, and the last fsync.

    S1: a crash now would leave term 2, vote S1, x=1 y=2 z=3
     term 2 vote S1 commit 2      10 00 00 00 00 00 00 00 08 03 10 c3 b4 …
     entry 3@2 z=3                39 00 00 00 00 00 00 87 08 02 10 db 9e …
    ──────────── fsync: a crash loses what is below
     entry 4@2 w=4                39 00 00 00 00 00 00 87 08 02 10 93 d5 …
    wal/0000000000000000-0000000000000000.wal   records 1 to 12

Selecting a record, with the arrow keys or a click, expands it to show its fields.
"""

from __future__ import annotations

from learnetcd.figures.symbols import after_crash_text
from learnetcd.session.views import MemberView, RecordView
from learnetcd_tui.canvas import Line, Target, fit, paragraph, visible_lines
from learnetcd_tui.dump import hex_dump
from learnetcd_tui.picture import Picture

MAX_RECORDS = 100
"""The maximum number of records that can be scrolled through and selected."""
TEXT_WIDTH = 30
"""The width of a record's description when its bytes are shown next to it."""


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw what would survive a crash now, the records from oldest to newest, and the files."""
    member = picture.selected_member
    if member is None:
        return []
    head = paragraph(f"{member.name}: {after_crash_text(member)}", width, "strong")[:3]
    files = draw_files(member, width, max(0, (height - len(head)) // 4))
    lines, selected_line = draw_records(member, picture.selected, width)
    room = max(1, height - len(head) - len(files))
    if selected_line is None:
        visible = lines[-room:]
    else:
        visible = visible_lines(lines, selected_line + picture.scroll.get("disk", 0), room)
    return [*head, *visible, *files]


def draw_records(
    member: MemberView, selected: Target | None, width: int
) -> tuple[list[Line], int | None]:
    """Return the lines for the records and the fsync marker, and the selected line's index."""
    lines: list[Line] = []
    selected_line = None
    has_drawn_boundary = False
    for record in member.records(MAX_RECORDS):
        if not record.synced and not has_drawn_boundary:
            lines.append(draw_fsync_boundary(width))
            has_drawn_boundary = True
        target = click_target(member, record)
        if target == selected:
            selected_line = len(lines)
        lines.append(draw_record(record, target, target == selected, width))
        if target == selected:
            lines += hex_dump(record.pieces(), width, target)
    if not has_drawn_boundary:
        lines.append(draw_fsync_boundary(width))
    return lines, selected_line


def click_target(member: MemberView, record: RecordView) -> Target:
    """Return a record's click target."""
    return Target("record", member.id, record.number)


def targets(picture: Picture) -> list[Target]:
    """Return the records that the arrow keys can select."""
    member = picture.selected_member
    if member is None:
        return []
    return [click_target(member, record) for record in member.records(MAX_RECORDS)]


def draw_record(record: RecordView, target: Target, is_selected: bool, width: int) -> Line:
    """Draw a record's description and, if there is room, its first bytes."""
    style = "" if record.synced else "warn"
    if is_selected:
        style = "chosen"
    offset = "   " if record.offset is None else f" {record.offset:#06x} "
    line = Line(offset, "dim", target)
    if width < 60 or is_selected:
        return line.add(fit(record.text, width - line.width), style, target)
    line.cell(record.text, TEXT_WIDTH, style, target).add(" ", "", target)
    room = (width - line.width) // len("ff ")  # in bytes
    more = " …" if len(record.data) > room else ""
    return line.add(record.data[: room - 1].hex(" ") + more, "durable", target)


def draw_fsync_boundary(width: int) -> Line:
    """Draw the boundary between the records that survive a crash and those that don't."""
    text = " fsync: a crash may lose the rest "
    if width < len(text) + 6:
        text = " fsync "
    return Line("─" * max(0, width - len(text) - 2), "durable").add(text, "durable")


def draw_files(member: MemberView, width: int, room: int) -> list[Line]:
    """Draw the newest files, one per line."""
    files = member.files()[-room:] if room else ()
    return [Line(fit(f" {file.name}  {file.about}", width), "comment") for file in files]

"""Disks: each member's WAL as a row of records, with a line marking the last fsync.

    ◆ S1   [term 1 vote S1] [x=1] [y=2] ┃                  a crash now leaves x=1 y=2
      S2   [term 1 vote S1] [x=1] ┃ [y=2]                  a crash now leaves x=1

Records to the left of the line survive a power failure. Records to the right may be lost, so the
member hasn't acknowledged them yet. For long logs, only the last records are shown.
"""

from learnetcd.stepping.session.views import ClusterView, MemberView, RecordView
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.canvas.symbols import ROLES, after_crash_text
from learnetcd.views.figures.svg import (
    Markup,
    draw_text,
    group,
    line,
    outlined,
    picture,
    shift_down,
    truncate_to_width,
    width_of,
)

WIDTH = 620
LEFT = 66
ROW = 78
TOP = 46
VISIBLE_RECORDS = 6
"""How many records are shown per member."""

TITLE = "What is on each disk, and what would survive a crash"
FSYNC = "left of the line: synced · right of it, dashed: may be lost in a crash"


def disks(view: ClusterView) -> Figure:
    """Draw the disk of each member."""
    rows = [
        shift_down(group(*_draw_disk_row(member)), TOP + ROW * index)
        for index, member in enumerate(view.members)
    ]
    lines = [_describe_disk(member) for member in view.members]
    height = TOP + ROW * len(view.members)
    head = draw_text(16, 22, FSYNC, "dim", size=13)
    return Figure(
        svg=picture(WIDTH, height, TITLE, " ".join(lines), head, *rows),
        text="\n".join((f"{TITLE}:", *(f"  {text}" for text in lines))) + "\n",
    )


def _records(member: MemberView) -> tuple[list[RecordView], list[RecordView]]:
    """Return the last records, split into synced and unsynced."""
    records = member.records(VISIBLE_RECORDS)
    synced = [record for record in records if record.synced]
    unsynced = [record for record in records if not record.synced]
    return synced, unsynced


def _describe_disk(member: MemberView) -> str:
    synced, unsynced = _records(member)
    records = f"{_list_records(synced)} || fsync || {_list_records(unsynced)}"
    return f"{member.name}: {records}; {after_crash_text(member)}."


def _list_records(records: list[RecordView]) -> str:
    return " | ".join(record.text for record in records) or "nothing"


def _draw_disk_row(member: MemberView) -> list[Markup]:
    """Draw a member's name, its records and fsync line, and what would survive a crash."""
    _, symbol = ROLES[member.role]
    parts = [draw_text(8, 16, f"{symbol} {member.name}", member.role.removeprefix("pre-"))]
    synced, unsynced = _records(member)
    labels = [record.label for record in (*synced, *unsynced)]
    x: float = LEFT
    room = (WIDTH - LEFT - 30) / max(1, len(synced) + len(unsynced))
    for record in synced:
        shape, width = _draw_record(record, x, room, labels)
        parts.append(shape)
        x += width
    parts.append(line((x + 3, -7), (x + 3, 39), "durable", 4))
    x += 12
    for record in unsynced:
        shape, width = _draw_record(record, x, room, labels)
        parts.append(shape)
        x += width
    text = truncate_to_width(after_crash_text(member), WIDTH - LEFT - 10, 12)
    return [*parts, draw_text(LEFT, 51, text, "dim", size=12)]


def _draw_record(
    record: RecordView, x: float, room: float, neighbors: list[str]
) -> tuple[Markup, float]:
    """Draw a record at `x`, and also return the width that it occupies."""
    text = record.label or record.text
    width = min(width_of(text, 13) + 12, room)
    bounds = {"x": x, "width": width, "height": 32, "rx": 4}
    if record.synced:
        frame = outlined("rect", "durable", 0.12, **bounds)
    else:
        frame = outlined("rect", "dim", 0.03, **bounds, stroke_dasharray="4 3")
    label = draw_text(
        x + width / 2, 16, truncate_to_width(text, width - 6, 13, neighbors), at="middle", size=13
    )
    return group(frame, label, tip=record.text), width + 6

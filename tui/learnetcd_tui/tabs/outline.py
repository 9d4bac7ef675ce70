"""Draws the outline of tasks above the code. Brackets mark the selection, even without colors."""

from learnetcd.view_model.target import Target
from learnetcd.views.pages.page import Outline, OutlineRow
from learnetcd_tui.canvas import Line, fit, width_of

MIN_NAME_WIDTH = len("1 client handler")


def draw_outline(outline: Outline, width: int, max_rows: int) -> list[Line]:
    """The rows of all tasks, or else those around the selection. Waiting ones get spare rows."""
    longest = max(MIN_NAME_WIDTH, *(width_of(row.task) for row in outline.rows))
    margin = min(longest, width // 3) + 1
    lines = [line for row in outline.rows for line in _draw_row(row, outline, margin, width)]
    if len(lines) <= max_rows:
        waits = [
            Line(f"{fit(f'  {task}', margin)} {label}", "dim") for task, label in outline.waiting
        ]
        return [*lines, *waits][:max_rows]
    targets = [[span.target for span in line.spans] for line in lines]
    selected = next(y for y, row in enumerate(targets) if outline.selected in row)
    if max_rows == 1:
        return [lines[selected]]
    top = max(0, selected - (max_rows - 2))
    visible = lines[top : top + max_rows - 1]
    return [*visible, Line(f"… and {len(lines) - len(visible)} more lines", "dim")]


def _draw_row(row: OutlineRow, outline: Outline, margin: int, width: int) -> list[Line]:
    has_selection = any(target == outline.selected for _, target in row.calls)
    lines = [Line(fit(row.task, margin), "strong" if has_selection else "dim")]
    for call in row.calls:
        text = _draw_call(*call, outline.selected)
        if call != row.calls[-1]:
            text.add(",", "dim")
        if margin < lines[-1].width and lines[-1].width + 1 + text.width > width:
            lines.append(Line().pad_to(margin))
        lines[-1].add(" ").append(text)
    return lines


def _draw_call(label: str, target: Target, selected: Target) -> Line:
    if target == selected:
        return Line(f"[{label}]", "key", target)
    return Line(label, "", target)

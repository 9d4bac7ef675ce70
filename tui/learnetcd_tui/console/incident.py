"""An incident above the prompt: the alert, what clients see, the goals, and hints or the debrief.

 ! database space exceeded
 What clients see: writes fail
 ▁▁▁▁▁▁▁▁▁▁××××××××××××××××××     ○ Writes succeed again

Once the incident is solved, a *debrief* lists what helped and what did harm.
"""

from collections import defaultdict
from dataclasses import replace
from math import log10

from textual import events, on

from learnetcd.stepping.playground.graph import ClientGraph
from learnetcd.util.text import format_ms
from learnetcd.views.controller.on_call import OnCallView
from learnetcd_tui.canvas import Line, side_by_side
from learnetcd_tui.console.command_wrap import wrap_with_commands
from learnetcd_tui.drawing import TextView, turn_page

BARS = "▁▂▃▄▅▆▇"
SLOWEST_MS = 5000
SLOW_MS = 100
NOTE_STYLES = {
    "helped": "good",
    "harmed": "wall",
    "dangerous": "wall",
    "price": "wall",
    "needless": "warn",
    "early": "warn",
    "undone": "warn",
}
TALL_SCREEN_ROWS = 36
RESERVED_ROWS = 8
"""The title, the footer, and six rows of the console."""
FIXED_COLUMNS = 2
"""The margin and the scroll bar."""
MAX_GRAPH_COLUMNS = 40


class IncidentPanel(TextView, can_focus=False):
    """As tall as its text. If that would crowd out the console, it scrolls."""

    DEFAULT_CSS = "IncidentPanel { height: auto; }"

    def __init__(self) -> None:
        super().__init__()
        self._view: OnCallView | None = None
        self.has_more = False
        """Whether the text is taller than the panel."""

    def show(self, view: OnCallView) -> None:
        """Show an incident. A new hint or debrief is shown from the top."""
        if self._view and self._view.notes != view.notes:
            self.scroll_home(animate=False, immediate=True)
        self._view = view
        self._draw()

    def read_on(self) -> None:
        """Scroll down by a screenful, or from the end back to the top."""
        if not turn_page(self, +1):
            self.scroll_home(animate=False, immediate=True)

    @on(events.Resize)
    def _draw(self) -> None:
        if self._view is None:
            return
        width, height = self.app.size
        lines = draw_incident(self._view, width - FIXED_COLUMNS, height)
        rows = max(1, height - RESERVED_ROWS)
        if height < TALL_SCREEN_ROWS and not self._view.is_solved:  # earlier hints make room
            latest = replace(self._view, notes=self._view.notes[-1:])
            rows = min(rows, len(draw_incident(latest, width - FIXED_COLUMNS, height)))
        self.styles.max_height = rows
        self.has_more = len(lines) > rows
        self.set_lines(lines)


def draw_incident(view: OnCallView, width: int, screen_height: int) -> list[Line]:
    """All rows, with the latest hint first. On a short screen, the debrief replaces the goals."""
    alert_style = "commit-fill" if view.is_solved else "bad"
    lines = _paragraph(f" {view.title} ", view.text, alert_style, width)
    if screen_height >= 20:
        lines.append(Line())
    if screen_height >= TALL_SCREEN_ROWS or not view.is_solved:
        graph_rows = 2 if screen_height < 30 else 4
        lines += _draw_graph_beside_goals(view, width, graph_rows)
    for goal in view.goals:
        if goal.why:
            lines += _paragraph("Not yet:", goal.why, "warn", width)
    if view.notes and screen_height >= TALL_SCREEN_ROWS:
        lines.append(Line())
    for note in view.notes if view.is_solved else reversed(view.notes):
        lines += _paragraph(note.label, note.text, NOTE_STYLES.get(note.kind, "key"), width)
    return lines


def _draw_graph_beside_goals(view: OnCallView, width: int, graph_rows: int) -> list[Line]:
    goals = [
        Line(f"✓ {goal.text}", "good") if goal.is_reached else Line(f"○ {goal.text}")
        for goal in view.goals
    ]
    spare = width - max((line.width for line in goals), default=0) - 3
    graph_width = max(width // 3, min(spare, MAX_GRAPH_COLUMNS))
    graph = _draw_graph(view.graph, graph_width, graph_rows)
    return side_by_side((Line(" ").append(line) for line in graph), goals, graph_width + 4)


def _paragraph(label: str, text: str, style: str, width: int) -> list[Line]:
    """Wrap a text after its label. Dashes reserve the label's place, so that it stays whole."""
    first, *others = wrap_with_commands(f"{'-' * len(label)} {text}", width) or [""]
    first_line = Line(" ").add(label, style).add(first[len(label) :])
    return [first_line, *(Line(f" {row}") for row in others)]


def _draw_graph(graph: ClientGraph, width: int, rows: int) -> list[Line]:
    """A column for each slice of time, with its slowest write on a logarithmic scale."""
    lines = [Line() for _ in range(rows)]
    start = graph.now_ms - graph.span_ms
    columns = defaultdict(list)
    for write in graph.writes:
        columns[(write.sent_ms - start) * width // (graph.span_ms + 1)].append(write)
    for column in range(width):
        writes = columns[column]
        if any(write.outcome == "failed" for write in writes):
            glyphs = "×" * rows
            style = "wall"
        else:
            slowest_ms = max((write.latency_ms for write in writes), default=0)
            glyphs = _latency_bar(slowest_ms, rows) if writes else " " * rows
            style = "warn" if slowest_ms > SLOW_MS else "good"
        for line, glyph in zip(reversed(lines), glyphs, strict=True):
            line.add(glyph, style)
    return [Line("What clients see: ", "dim").add(_latest_outcome(graph)), *lines]


def _latency_bar(latency_ms: float, rows: int) -> str:
    """Return the glyphs of a vertical bar from the bottom up. It is never empty."""
    fraction = log10(min(latency_ms, SLOWEST_MS) + 1) / log10(SLOWEST_MS)
    level = max(1, round(fraction * rows * len(BARS)))
    glyphs = ""
    for row in range(rows):
        filled = min(len(BARS), level - row * len(BARS))
        glyphs += BARS[filled - 1] if filled > 0 else " "
    return glyphs


def _latest_outcome(graph: ClientGraph) -> str:
    if any(write.outcome == "failed" for write in graph.writes[-4:]):
        return "writes fail"
    done = [write.latency_ms for write in graph.writes[-8:] if write.outcome == "done"]
    return format_ms(done[-1]) if done else "no responses"

"""An incident in the terminal: the alert, what clients see, the goals and the prompt.

 On call: incident 2 of 10  00:40          F2 hint   F3 undo   F4 look inside
 ! database space exceeded
 ▁▁▁▁▁▁▁▁▁▁××××××××××××××××××     ○ Writes succeed again
── Tab completes ───────────────────────────────────────────────────────────
 $ etcdctl alarm list▏

F4 opens the *film*, a replay of what happened inside the cluster. Once the incident is solved, a
*debrief* lists what helped and what did harm.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import zip_longest
from math import log10

from learnetcd.controller.on_call import Note, OnCallView
from learnetcd.playground.graph import ClientGraph
from learnetcd.prompt import PromptLine
from learnetcd_tui.canvas import Line, format_ms, wrap
from learnetcd_tui.panes.footer import prompt_line
from learnetcd_tui.picture import Picture
from learnetcd_tui.stage.console import draw_console
from learnetcd_tui.stage.screen import MIN_PICTURE_ROWS, draw_key_hints, draw_picture
from learnetcd_tui.stage.state import StageState

BARS = "▁▂▃▄▅▆▇"
SLOWEST_MS = 5000
SLOW_MS = 100
NOTE_STYLES = {
    "helped": "good",
    "harmed": "wall",
    "price": "wall",
    "needless": "warn",
    "early": "warn",
    "undone": "warn",
}
LEAST_IMPORTANT = ("helped", "", "cause", "needless", "undone", "early", "harmed")
"""The order in which the notes of a debrief make room. The film has all of them."""
TALL_SCREEN_ROWS = 36
MIN_CONSOLE_ROWS = 5
MAX_GRAPH_COLUMNS = 40


def draw_on_call(picture: Picture, state: StageState, width: int, height: int) -> list[Line]:
    """All rows. The film takes the place of the symptoms and of the prompt."""
    view = state.on_call
    console = state.console
    room = width - 2
    assert view is not None
    assert console is not None
    top = [_draw_title(view, width)]
    footer = _draw_footer(picture, width)
    if view.is_revealed:
        return top + _draw_film(state, width, height - 1 - len(footer)) + footer
    if console.file_editor:
        return top + console.file_editor.draw(width, height - 1 - len(footer)) + footer
    alert_style = "commit-fill" if view.is_solved else "bad"
    top += _paragraph(f" {view.title} ", view.text, alert_style, room)
    top += _draw_symptoms(view, room, height)
    if view.is_solved:
        top += _draw_debrief(view.notes, room, height - MIN_CONSOLE_ROWS - len(top))
    elif height >= TALL_SCREEN_ROWS:
        top += _draw_notes(view.notes, room)
    else:
        top += _draw_notes(view.notes[-1:], room)
    if not (footer or state.has_prompt):
        keys = [("enter", "Enter", "type commands"), ("s", "s", "scenes"), ("q", "q", "quit")]
        footer = [Line(" ").append(draw_key_hints("", keys, room))]
    if not view.can_undo:
        console = replace(console, lines=(PromptLine("hint", view.welcome), *console.lines[1:]))
    top = top[: height - MIN_CONSOLE_ROWS]
    rows = height - len(top) - len(footer)
    return top + draw_console(console, width, rows, rows) + footer


def _draw_title(view: OnCallView, width: int) -> Line:
    keys = []
    if view.is_solved and view.following:
        keys.append(("f2", "F2", "next incident"))
    elif view.hint_label:
        keys.append(("f2", "F2", view.hint_label.lower()))
    if view.can_undo:
        keys.append(("f3", "F3", "undo"))
    if view.is_revealed:
        keys.append(("f4", "F4", "hide"))
    elif view.is_solved:
        keys.append(("f4", "F4", "watch your repair"))
    else:
        keys.append(("f4", "F4", "look inside"))
    title = Line(f" {view.heading}", "strong").add(f"  {view.clock}", "dim")
    corner = draw_key_hints("", keys, width - title.width - 3)
    return title.pad_to(width - corner.width - 1).append(corner)


def _draw_footer(picture: Picture, width: int) -> list[Line]:
    if picture.prompt:
        return [prompt_line(*picture.prompt, width)]
    if picture.notice:
        return [Line(f" {picture.notice}", "warn")]
    return []


def _draw_symptoms(view: OnCallView, width: int, screen_height: int) -> list[Line]:
    """What clients see, and the goals. On a short screen they give way to the debrief."""
    lines = []
    if screen_height >= 20:
        lines.append(Line())
    if screen_height >= TALL_SCREEN_ROWS or not view.is_solved:
        graph_rows = 2 if screen_height < 30 else 4
        lines += _draw_graph_beside_goals(view, width, graph_rows)
    for goal in view.goals:
        if goal.why:
            lines += _paragraph("Not yet:", goal.why, "warn", width)
    return lines


def _draw_graph_beside_goals(view: OnCallView, width: int, graph_rows: int) -> list[Line]:
    goals = []
    for goal in view.goals:
        if goal.is_reached:
            goals.append(Line(f"✓ {goal.text}", "good"))
        else:
            goals.append(Line(f"○ {goal.text}"))
    spare = width - max((line.width for line in goals), default=0) - 3
    graph_width = max(width // 3, min(spare, MAX_GRAPH_COLUMNS))
    graph = _draw_graph(view.graph, graph_width, graph_rows)
    return [
        Line(" ").append(left).pad_to(graph_width + 4).append(right)
        for left, right in zip_longest(graph, goals, fillvalue=Line())
    ]


def _draw_notes(notes: Sequence[Note], width: int) -> list[Line]:
    lines = []
    for note in notes:
        lines += _paragraph(note.label, note.text, NOTE_STYLES.get(note.kind, "key"), width)
    return lines


def _draw_debrief(notes: Sequence[Note], width: int, height: int) -> list[Line]:
    """Draw the notes, leaving out the least important ones until the rest fit."""
    kept = list(notes)
    more: list[Line] = []
    for kind in LEAST_IMPORTANT:
        for note in reversed(notes):
            if note.kind == kind and len(_draw_notes(kept, width)) + len(more) > height:
                kept.remove(note)
                more = [Line(f" F4 shows {len(notes) - len(kept)} more.", "dim")]
    return _draw_notes(kept, width) + more


def _draw_film(state: StageState, width: int, height: int) -> list[Line]:
    assert state.on_call is not None
    beat = state.view.beat
    room = width - 2
    cause = next(note for note in state.on_call.notes if note.kind == "cause")
    text = _paragraph("", beat.caption, "", room)
    if beat.why:
        text.insert(0, Line(f" {beat.why}", "key"))
    if beat.caption != cause.text and not state.on_call.is_solved:
        text += _paragraph(cause.label, cause.text, "key", room)
    text += [Line()] * (3 - len(text))
    keys = [("left", "←", "back"), ("right", "→", "next"), ("I", "I", "inspect")]
    position = f"{state.view.number + 1} of {len(state.view.stops)}: {beat.label}   "
    text.append(Line(" ").append(draw_key_hints(position, [*keys, ("f4", "Esc", "return")], room)))
    return draw_picture(state, width, max(MIN_PICTURE_ROWS, height - len(text))) + text


def _paragraph(label: str, text: str, style: str, width: int) -> list[Line]:
    """Wrap a text after its label. Dashes reserve the label's place, so that it stays whole."""
    parts = f"{'-' * len(label)} {text}".split("\n")
    first, *others = [row for part in parts for row in wrap(part, width)] or [""]
    first_line = Line(" ").add(label, style).add(first[len(label) :])
    return [first_line, *(Line(f" {row}") for row in others)]


def _draw_graph(graph: ClientGraph, width: int, rows: int) -> list[Line]:
    """A column for each slice of time, with its slowest write on a logarithmic scale."""
    lines = [Line() for _ in range(rows)]
    start = graph.now_ms - graph.span_ms
    for column in range(width):
        writes = [
            write
            for write in graph.writes
            if (write.sent_ms - start) * width // (graph.span_ms + 1) == column
        ]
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

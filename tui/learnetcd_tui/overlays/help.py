"""The key help: one screen of essential keys, and the whole key table in as many columns as fit."""

from __future__ import annotations

from collections.abc import Sequence
from math import ceil

from learnetcd.controller.keys import GROUPS, KEYS, Key
from learnetcd_tui.canvas import Line, wrap
from learnetcd_tui.guide import Lesson

STAGE_KEYS = (
    ("→ ←", "step forward or back: one cause and its effect"),
    (".", "deliver one message, or fire the next timer"),
    ("↑ ↓", "select a member or a message; Esc deselects"),
    ("Enter", "deliver the selected message; X drops it"),
    ("?", "explain what just happened; again, its code"),
    ("tab", "show another picture of the same step"),
)

INSPECT_KEYS = (
    (". ,", "deliver one message, or step back"),
    ("n", "run to the next change"),
    ("1 to 7", "select a member"),
    ("tab ↑ ↓", "focus a pane, and select something in it"),
    ("Enter", "deliver the selected message; X drops it"),
    ("?", "explain the selection"),
)

COMMON_KEYS = (
    ("space", "play or pause"),
    ("P G", "put or get a key, as a client"),
    ("$", "type etcdctl commands"),
    ("K U", "crash a member (Shift-K), or restart it"),
    ("C H", "partition the network, or heal it"),
    ("z", "undo"),
    ("s", "open a scene or a lesson"),
    ("I", "switch between the stage and Inspect"),
    ("q", "quit"),
)

STAGE_LEGEND = (
    "Entries: (x=1) in memory, [x=1] on disk, [x=1 ✓] committed, [x=1 ✗] will be overwritten."
    " ♥ is a heartbeat. The keys below work in both views; panes open in Inspect."
)

LEGEND = (
    (
        "Members: L ◆ leader, C ◈ candidate, P ◇ pre-candidate, F ● follower, - ✕ down. "
        "match→next: a follower's match index and next index; ‖ waiting for its response."
    ),
    (
        "Entries: x=1· stored, ▪ durable, ▣ committed, █ applied, ░ will be removed; * just "
        "changed; 3@2: entry 3 of term 2."
    ),
    (
        "Timeline: e election, L leader, c commit, f fault, ! violation, ? class question, ┬ "
        "branch, ▲ current step."
    ),
)


SHARED_LINES = {
    "menu": ("/ Ctrl-P", "search what is possible now"),
    "effect": ("e m", "step by one effect, or by one member's input"),
    "faster": ("+ -", "run faster or slower"),
    "first": ("home end", "go to the first or last step"),
    "landmark_before": ("[ ]", "go to the previous or next timeline mark"),
    "pane_after": ("tab", "focus the next pane (shift+tab: previous)"),
    "undo": ("z y", "undo or redo the last action"),
    "drop": ("X l", "drop the selected message, or the next ones"),
    "space_time": ("p ! g", "space-time diagram, invariants, glossary"),
    "slow_clock": ("< >", "slow down or speed up the member's clock"),
    "hold": ("L D", "hold or duplicate the selected message"),
    "align_timers": ("V W", "align or spread the election timers"),
    "choose_member": ("1 to 7", "select that member"),
    "outlook": ("Q Y", "who can win, what can be lost; show a loss"),
    "scenes": ("S s", "open any scene, or a first scene or lesson"),
    "logs": ("J 0", "new cluster: from logs, or of another size"),
    "show": ("d b h k i", "disk, bytes, HTTP, store, tasks"),
}
"""The keys that share a line, indexed by the first key's action."""

ACTIONS_ON_SHARED_LINES = (
    "turn",
    "slower",
    "redo",
    "last",
    "landmark_after",
    "pane_before",
    "next_lost",
    "duplicate",
    "fast_clock",
    "spread_timers",
    "safety",
    "glossary",
    "show_loss",
    "start",
    "sizes",
)
"""The actions of the remaining keys on those lines."""

LABEL_WIDTH = 11
"""The width of the key column; the longest name is `shift+tab`."""


def essential_keys(*, on_stage: bool) -> list[Line]:
    """The first screen of the help."""
    menu = SHARED_LINES["menu"]
    own_keys = STAGE_KEYS if on_stage else INSPECT_KEYS
    lines = []
    for section in ([menu], own_keys, COMMON_KEYS):
        lines.append(Line())
        for label, description in section:
            lines.append(Line(f" {label}", "key").pad_to(LABEL_WIDTH).add(description))
    return lines[1:]


def help_text(width: int, lessons: Sequence[Lesson] = (), *, on_stage: bool = False) -> list[Line]:
    """Draw each group of keys in one or two columns, followed by the legend and the lessons.

    On the stage, its symbols come first.
    """
    columns = 2 if width >= 100 else 1
    lines = []
    if on_stage:
        stage_legend = [Line(row) for row in wrap(STAGE_LEGEND, width)]
        lines += [*stage_legend, Line()]
    for group, title in GROUPS.items():
        lines.append(Line(title, "title"))
        keys = [key for key in KEYS if key.group == group]
        cells = [cell for key in keys for cell in key_lines(key, width // columns)]
        lines += _in_columns(cells, columns)
    if lessons:
        titles = "; ".join(f"{lesson.number} {lesson.title}" for lesson in lessons)
        lessons_line = f"Lessons (press s): {titles}."
    else:
        lessons_line = "Lessons: `learnetcd lesson` lists them."
    for text in (*LEGEND, lessons_line):
        lines += [Line(row) for row in wrap(text, width)]
    return lines


def _in_columns(cells: list[Line], columns: int) -> list[Line]:
    height = ceil(len(cells) / columns)
    while columns > 1 and cells[height].text.startswith(" " * LABEL_WIDTH):
        height += 1  # don't split a key's help across columns
    lines = [Line() for _ in range(height)]
    for index, cell in enumerate(cells):
        lines[index % height].append(cell)
    return lines


def key_lines(key: Key, width: int) -> list[Line]:
    """Draw a key and its help as fixed-width cells; related keys share one entry."""
    alike = [other_key for other_key in KEYS if other_key.action == key.action]
    if key is not alike[0] or key.action in ACTIONS_ON_SHARED_LINES:
        return []
    label, description = SHARED_LINES.get(key.action, (key.label, key.help))
    if ":" in key.prompt:
        _, _, examples = key.prompt.partition(": ")
        description += f" ({examples})"
    first, *others = wrap(description, width - LABEL_WIDTH - 2)
    lines = [Line(f" {label}", "key").pad_to(LABEL_WIDTH).add(first)]
    lines += [Line(" " * LABEL_WIDTH).add(other) for other in others]
    return [line.pad_to(width) for line in lines]

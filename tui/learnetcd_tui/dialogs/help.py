"""The help: the essential keys and symbols on one screen, and all keys on request."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from textual.app import App

from learnetcd.controller.keys import GROUPS, KEYS, Key
from learnetcd_tui.canvas import Line, fit, item, width_of
from learnetcd_tui.dialogs.text_dialog import TextDialog

KeyHelp = tuple[str, str]
"""A key's label, and what it does."""

ESSENTIAL_KEYS = (
    ("→ ←", "step forward or back: one cause and its effect"),
    ("/", "search everything that you can do or see"),
    ("?", "explain what just happened; again, show its code"),
    ("space", "play or pause"),
    (".", "deliver one message, or fire the next timer"),
    ("↑ ↓", "select a member or a message; Esc deselects"),
    ("Enter X", "deliver or drop the selected message"),
    ("P G", "put or get a key, as a client"),
    ("$", "type etcdctl commands"),
    ("K U", "crash a member (Shift-K), or restart it"),
    ("C H", "partition the network, or heal it"),
    ("z", "undo"),
    ("Tab", "show another picture of the same step"),
    ("I", "open the pane of details; k shows the store, d the disk"),
    ("s", "open a scene or a lesson"),
    ("q", "quit"),
)

MESSAGE_SYMBOLS = {"●──▶": "delivered", "●╌╌▷": "under way", "✕": "lost", "♥": "heartbeat"}
ENTRY_SYMBOLS = {"(x=1)": "in memory", "x=1": "on disk", "✓": "committed", "✗": "to be overwritten"}
SYMBOLS = (MESSAGE_SYMBOLS | {"t2": "term 2"}, ENTRY_SYMBOLS)

SCREEN_KEYS: dict[str, list[KeyHelp]] = {
    ".": [
        ("→ ←", "step forward or back by a cause and its effect"),
        (".", "deliver one message, or fire one timer"),
    ],
    "1": [("1 to 7", "select that member")],
    **{str(number): [] for number in range(2, 8)},
    "arrows": [("↑ ↓", "select a member or a message")],
    "?": [("?", "show why, then the code, then close the pane")],
}
"""What the TUI's help says instead of the key table, which other user interfaces share."""

HELP_WIDTH = 80
MIN_LABEL_WIDTH = 7


def show_help(
    app: App[Any], keys: Sequence[KeyHelp] | None = None, extra: Sequence[KeyHelp] = ()
) -> None:
    """Show the essential keys, or else `keys`. The `extra` ones come first."""

    def draw(width: int) -> list[Line]:
        lines = key_lines([*extra, *(ESSENTIAL_KEYS if keys is None else keys)], width)
        return [*lines, Line(), *map(_symbol_line, SYMBOLS)]

    def show_all_keys(is_wanted: bool | None) -> None:
        if is_wanted and keys is None:
            app.push_screen(TextDialog("All keys", partial(all_keys, extra), max_width=100))

    hint = "Enter all keys" if keys is None else ""
    app.push_screen(TextDialog("Keys", draw, hint, HELP_WIDTH), show_all_keys)


def all_keys(extra: Sequence[KeyHelp], width: int) -> list[Line]:
    """Draw each group of keys."""
    lines = [*key_lines(extra, width), Line()] if extra else []
    for group, title in GROUPS.items():
        keys = [row for key in KEYS if key.group == group for row in _describe(key)]
        lines += [Line(title, "title"), *key_lines(keys, width), Line()]
    return lines


def _describe(key: Key) -> list[KeyHelp]:
    _, _, examples = key.prompt.partition(": ")
    description = f"{key.help} ({examples})" if examples else key.help
    return SCREEN_KEYS.get(key.label, [(key.label, description)])


def key_lines(keys: Sequence[KeyHelp], width: int) -> list[Line]:
    """Draw each label, with its description in a column of its own."""
    indent = max([MIN_LABEL_WIDTH, *(width_of(label) for label, _ in keys)]) + 2
    lines = []
    for label, description in keys:
        lines += item(fit(label, indent), description, width, label_style="key")
    return lines


def _symbol_line(symbols: dict[str, str]) -> Line:
    line = Line()
    for symbol, meaning in symbols.items():
        line.add(symbol, "strong").add(f" {meaning}  ", "dim")
    return line

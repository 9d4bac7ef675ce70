"""Overlays: framed lists and texts that cover the panes and receive all keys while open.

    ┌─ Whose Raft? (2 of 3) ──────────────────────────────────────────────┐
    │  › etcd▏                                                            │
    │                                                                     │
    │  ▸ here etcd-3.3  an empty entry in each new term; ...              │
    │         etcd-3.5  the same, with pre-vote                           │
    └─ ↑↓ move   Enter select   Esc close ────────────────────────────────┘

Textual provides widgets for this (`ModalScreen`, `OptionList` and a command palette), but they are
too slow for our goal of drawing the response to a key within 50 ms. These are the CPU times in
milliseconds for the same rows, at 120x40 on a busy machine with Textual 8.2:

                                         Textual    here
    open the list of scenes                  100      17
    type a letter into it                     45      14
    open the command palette                 135      14
    open the text of all keys                 55      13

Those widgets also reorder keys that are typed ahead (see `prompt`). An overlay is therefore drawn
as lines, like a pane, and receives its keys from the application one at a time.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.text import count
from learnetcd_tui.canvas import Line, Target, fit, width_of


@fast_dataclass(frozen=True, slots=True)
class OverlayClosed:
    """Signals that an overlay has closed."""

    picked: str | None = None
    """The selection, or None if the overlay was dismissed."""


class Overlay(Protocol):
    """A list or a text over the panes."""

    def handle_key(self, pressed: str, character: str | None) -> OverlayClosed | None:
        """Handle a key or pasted text."""

    def handle_selection(self, picked: str) -> Overlay | None:
        """Act on the selection, and return the next overlay to show, if any."""

    def draw(self, width: int, height: int) -> list[Line]:
        """Draw the overlay at the full size of the terminal."""


def draw_frame(
    title: str, hint: str, lines: Sequence[Line], below: int, inner: int, size: tuple[int, int]
) -> list[Line]:
    """Frame lines of `inner` columns, and center them in a terminal of this size.

    `below` is the number of lines that are hidden below them.
    """
    width, height = size
    left = (width - inner - 4) // 2
    above = (height - len(lines) - 2) // 2
    frame = [draw_border("┌", title, "title", "┐", inner)]
    for line in lines:
        frame.append(Line("│ ", "rule").append(line.fit(inner)).add(" │", "rule"))
    more = f"   ↓ {count(below, 'more line')}" if below else ""
    frame.append(draw_border("└", hint + more, "key", "┘", inner))
    return [Line()] * above + [Line(" " * left).append(line) for line in frame]


def draw_border(left: str, label: str, style: str, right: str, inner: int) -> Line:
    """Draw the top or bottom border with a label; clicking the bottom label closes the overlay."""
    target = Target("key", name="escape") if left == "└" else None
    label = fit(label, min(width_of(label), inner - 2))
    line = Line(f"{left}─ ", "rule").add(label, style, target).add(" ")
    return line.add("─" * (inner + 3 - line.width) + right, "rule")

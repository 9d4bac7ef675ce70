"""The start pane, which is the first thing that a newcomer sees in `learnetcd tui`.

Press n to run the cluster above, or select with ↑↓ and Enter:
 ▸ first-leader  A timer runs out, and two of three votes make a leader.
   one-write     A client writes a key. It is done when two disks have it.
   ...
   lessons       Chapters with questions and exercises, next to a cluster.
   own cluster   Three members that do nothing until you press a key.
"""

from __future__ import annotations

from learnetcd.controller.start_here import START_HERE
from learnetcd_tui.canvas import Line, Target, fit, last_lines, paragraph
from learnetcd_tui.picture import Picture

LESSONS = "lessons"
OWN_CLUSTER = "own cluster"

ROWS = START_HERE | {
    LESSONS: "Chapters with questions and exercises, next to a cluster.",
    OWN_CLUSTER: "Three members that do nothing until you press a key.",
}
INTRODUCTION = "Press n to run the cluster above, or select with ↑↓ and Enter:"
NAME_WIDTH = max(map(len, ROWS))


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw one line per option, marking the selected one."""
    selected = picture.scroll.get("start", 0)  # scrolling this pane moves its selection
    head = paragraph(INTRODUCTION, width, "strong")
    lines = []
    for index, (name, sentence) in enumerate(ROWS.items()):
        target = Target("start", index=index)
        pointer = " ▸ " if index == selected else "   "
        style = "here strong" if index == selected else "strong"
        line = Line(pointer, "key", target).cell(name, NAME_WIDTH + 2, style, target)
        lines.append(line.add(fit(sentence, width - line.width), "", target))
    return head + last_lines(len(lines), lambda index: [lines[index]], height - len(head), selected)

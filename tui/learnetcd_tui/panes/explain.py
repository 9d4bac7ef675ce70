"""Why, and why not: the explanation of the selected target, clause by clause.

+ its term is that of the leader                      a clause that holds
- stored on 1 of 3, needed 2                          a clause that fails
~ all members are consistent, so read from any        a misconception, struck through
"""

from __future__ import annotations

from learnetcd_tui.canvas import Line, paragraph, visible_lines, wrap
from learnetcd_tui.picture import Picture

USAGE_HINT = (
    "Select a member, an entry, a message or an event with the arrow keys or the mouse, then "
    "press ? for an explanation."
)
STYLES = {"+": "good", "-": "warn", "~": "down", " ": ""}


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the title, and then each reason with its symbol."""
    if picture.explanation is None:
        return paragraph(USAGE_HINT, width, "dim")
    lines = paragraph(picture.explanation.title, width, "strong")
    cited = ""
    for symbol, sentence, citation in picture.explanation.lines:
        style = STYLES.get(symbol, "")
        for number, row in enumerate(wrap(sentence, width - 4)):
            margin = f" {symbol} " if number == 0 else "   "
            lines.append(Line(margin, style).add(row, style))
        if citation and citation != cited:  # clauses of one rule have one citation
            lines += [Line(f"   {row}", "comment") for row in wrap(citation, width - 4)]
            cited = citation
    return visible_lines(lines, picture.scroll.get("explain", 0), height)

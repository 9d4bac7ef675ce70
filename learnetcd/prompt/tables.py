"""etcdctl's tables on a narrow screen. This changes only what is shown, never what is piped."""

from __future__ import annotations

import re
from collections.abc import Sequence

from learnetcd.prompt.shell.streams import PromptLine

USUAL_WIDTH = 78
BORDER = re.compile(r"(\+-+)+\+")
KEPT_LONGEST = (
    *("ENDPOINT", "IS LEADER", "ID", "HEALTH", "ERRORS", "RAFT TERM", "RAFT INDEX", "DB SIZE"),
    *("NAME", "CLIENT ADDRS", "IS LEARNER", "STATUS", "IN USE"),
)
"""The columns that matter most, in that order."""
SIZES = ("DB SIZE", "IN USE", "QUOTA")


def fit_tables(lines: Sequence[PromptLine], width: int = USUAL_WIDTH) -> list[PromptLine]:
    """Redraw each table that is too wide without borders, and with the columns that fit."""
    fitted, at = list[PromptLine](), 0
    while at < len(lines):
        border, end = lines[at].text, at + 3
        if len(border) > width and BORDER.fullmatch(border):
            while end < len(lines) and lines[end].text.startswith("| "):
                end += 1
            if end < len(lines) and lines[at + 2].text == lines[end].text == border:
                fitted += _narrow(border, [lines[at + 1], *lines[at + 3 : end]], width)
                at = end + 1
                continue
        fitted.append(lines[at])
        at += 1
    return fitted


def _narrow(border: str, rows: list[PromptLine], width: int) -> list[PromptLine]:
    spans = [slice(*found.span()) for found in re.finditer("-+", border)]
    columns = [[row.text[span].strip() for row in rows] for span in spans]
    ranks = {title: rank for rank, title in enumerate(KEPT_LONGEST)}
    alarms = [one for one in columns if len({*one[1:]}) == 1 and "alarm:NOSPACE" in one[1]]
    if alarms:  # every row repeats the alarm, which would leave no room for its cause
        ranks |= dict.fromkeys(SIZES, ranks["ERRORS"])
        columns.remove(alarms[0])
    widths, room = dict[str, int](), width + 2
    for column in sorted(columns, key=lambda one: (not any(one[1:]), ranks.get(one[0], 99))):
        needed = max(map(len, column)) + 2
        if needed <= room or (column[0] in KEPT_LONGEST[:5] and any(column[1:])):
            widths[column[0]], room = needed, room - needed
    shown = [column for column in columns if column[0] in widths]
    lines = [
        row._replace(text="".join(one[number].ljust(widths[one[0]]) for one in shown).rstrip())
        for number, row in enumerate(rows)
    ]
    lines += [rows[0]._replace(text=f"{title} (every row): {text}") for title, text, *_ in alarms]
    if len(shown) < len(columns):
        note = f"{len(shown)} of {len(spans)} columns fit here. `-w json` shows everything."
        lines.append(PromptLine("hint", note))
    return lines

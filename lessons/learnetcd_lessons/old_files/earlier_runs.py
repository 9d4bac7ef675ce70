"""What the commands in an answer meant when it was written, so that it keeps its credit.

Since 0.18.0, each stub names its engine. An answer that names none was written for engine 1.
"""

import re
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.text import normalize_newlines, read_text
from learnetcd_lessons.checks.typed_commands import is_shell_line

MEMBERS = r"(?: +(?:etcd[@-])?[sSm]\d(?:\.service)?)+"
START = re.compile(rf"\bstart{MEMBERS}(?=\s*(?:[;&#>|]|$))")
"""A `start` without flags. Up to 0.4.0, it erased a crashed member's disk at the prompt, too."""


def earlier_readings(path: Path) -> list[list[str]]:
    """The lines that say today what a file may have meant. A current file has no such reading."""
    try:
        text = normalize_newlines(read_text(path, "run"))
    except UserError:
        return []  # grading it as it is reports the error
    if re.search(r"^setup:.*\bengine \d", text, re.MULTILINE):
        return []
    text, is_scene = re.subn(r"^(?=claim:)", "setup: engine 1\n", text, count=1, flags=re.MULTILINE)
    if not is_scene:
        return []  # a recording knows its engine
    lines = text.split("\n")
    erasing = _with_erasing_starts(lines)
    if erasing == lines or "corrections on" in text:  # as in every stub after 0.4.0
        return [lines]
    return [erasing, lines]


def _with_erasing_starts(lines: list[str]) -> list[str]:
    """Add `empty` to each `start` at the prompt, unless its member was shut down with `stop`."""
    stopped = set[str]()

    def add_empty(start: re.Match[str]) -> str:
        was_stopped = stopped.intersection(re.findall(r"\d", start[0]))
        return start[0] if was_stopped else f"{start[0]} empty"

    rewritten = []
    for line in lines:
        if is_shell_line(line):
            for members in re.findall(rf"\bstop{MEMBERS}", line):
                stopped.update(re.findall(r"\d", members))
            rewritten.append(START.sub(add_empty, line))
        else:
            rewritten.append(line)
    return rewritten

r"""Wrap prose so that each command in it can be copied from the screen and pasted.

Run `stop S1`, and then                 a command that fits stays on one row
etcdutl snapshot restore backup.db \    a longer one gets rows of its own, continued as in sh
--data-dir S1.new
"""

import re

from learnetcd_tui.canvas import split_to_width, wrap

CODE = re.compile(r"(`[^`]+`[.,:]?)")
SHELL_WORD = re.compile(r"(?:'[^']*'|\S)+")
"""Within single quotes, a backslash would not continue the line."""
CONTINUATION = " \\"
INDENT = "  "
GLUE = "\ue000"
"""A private character, one column wide, that stands for a space at which no row may end."""


def wrap_with_commands(text: str, width: int) -> list[str]:
    """Wrap a text whose commands are in backticks. A line that is only a command loses them."""
    rows: list[str] = []
    for line in text.split("\n"):
        prose = ""
        for part in CODE.split(line):
            if not CODE.fullmatch(part):
                prose += part
            elif len(part) <= width and part != line:
                prose += part.replace(" ", GLUE)
            else:
                _, command, _ = part.split("`")
                rows += wrap(prose, width) + _wrap_command(command, width)
                prose = ""
        rows += wrap(prose, width)
    return [row.replace(GLUE, " ") for row in rows]


def _wrap_command(command: str, width: int) -> list[str]:
    if len(command) <= width:
        return [command]
    first, *words = SHELL_WORD.findall(command) or [""]
    rows = [first]
    for word in words:
        if len(f"{rows[-1]} {word}{CONTINUATION}") <= width:
            rows[-1] += f" {word}"
        else:
            rows[-1] += CONTINUATION
            rows.append(INDENT + word)
    return [piece for row in rows for piece in split_to_width(row, width)]

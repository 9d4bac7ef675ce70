"""Code: the function that mattered, the lines that ran, and the values that decided it.

┃ 246   can_vote = self.voted_for in ("", candidate)  ← True      a line that ran
▶ 250   up_to_date = ...  ← (1, 1) >= (2, 2) is False             the line that decided
  253     self.save(HardState(self.term, voted_for=candidate))    a line that did not run
"""

from __future__ import annotations

from functools import lru_cache

from rich.syntax import Syntax

from learnetcd.stepping.code_view import CodeLine, CodeView
from learnetcd_tui.canvas import Line, item, width_of

TOKEN_STYLES = {
    "Token.Keyword": "vote",
    "Token.Operator.Word": "vote",
    "Token.Name.Function": "title",
    "Token.Name.Builtin": "durable",
    "Token.Literal.String": "good",
    "Token.Literal.Number": "timer",
    "Token.Comment": "comment",
}
"""The style of each kind of token, and of its subkinds."""
GUTTER = 7


def draw_code(code: CodeView, width: int) -> tuple[list[Line], int]:
    """Return the lines, and the position of the last one that decided, or else that ran."""
    important = [line for line in code.lines if line.is_decisive]
    important = important or [line for line in code.lines if line.ran]
    lines = []
    if code.callers:
        callers = " › ".join(caller.rpartition(" ")[2] for caller in code.callers)
        lines += item("Called from ", callers, width, "comment")
    position = 0
    for line in code.lines:
        is_dim = bool(important) and not (line.ran or line.is_decisive)
        lines += _draw_line(line, width, is_dim=is_dim)
        if line in important:
            position = len(lines) - 1
    return lines, position


def _draw_line(line: CodeLine, width: int, *, is_dim: bool) -> list[Line]:
    """A line of code with its value, which moves below it if it does not fit."""
    code = line.text.lstrip()
    indent = " " * (GUTTER + len(line.text) - len(code))
    if code.startswith("#"):  # the lines of a comment have been joined
        return item(f"{indent}# ", code.removeprefix("#"), width, "comment")
    row = Line("▶", "key") if line.is_decisive else Line("┃" if line.ran else " ", "durable")
    row.add(f"{line.number or '':>4}  ", "dim")
    for text, style in [(line.text, "dim")] if is_dim else _highlight(line.text):
        row.add(text, f"{style} subject" if line.is_decisive else style)
    if not line.value:
        return [row]
    style = "key" if line.is_decisive else "warn"
    if row.width + width_of(f"  ← {line.value}") <= width:
        return [row.add(f"  ← {line.value}", style)]
    return [row, *item(f"{indent}  ← ", line.value, width, style)]


@lru_cache(maxsize=1024)
def _highlight(text: str) -> list[tuple[str, str]]:
    """Split a line of Python into pieces, each with its style."""
    lexer = Syntax(text, "python").lexer
    assert lexer is not None
    pieces = []
    for _, token, piece in lexer.get_tokens_unprocessed(text):
        styles = (style for kind, style in TOKEN_STYLES.items() if str(token).startswith(kind))
        pieces.append((piece, next(styles, "")))
    return pieces

"""Code: the function that mattered, the lines that ran, and the values that decided it.

┃ 246   can_vote = self.voted_for in ("", candidate)  ← True      a line that ran
▶ 250   up_to_date = ...  ← (1, 1) >= (2, 2) is False             the line that decided
  253     self.save(HardState(self.term, voted_for=candidate))    a line that did not run
"""

from __future__ import annotations

from functools import lru_cache

from rich.syntax import Syntax

from learnetcd.code_view import CodeLine, CodeView
from learnetcd_tui.canvas import Line, width_of
from learnetcd_tui.tabs.page import Page
from learnetcd_tui.tabs.subject import Subject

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


def draw(subject: Subject, page: Page) -> None:
    """The code of the selected event, or else of the beat."""
    code = _code_of(subject)
    page.add(code.summary, "comment")
    if code.lines:
        page.heading = _heading(code, page.width)
        page.anchor = 0
    important = [line for line in code.lines if line.is_decisive]
    important = important or [line for line in code.lines if line.ran]
    for line in code.lines:
        _draw_line(line, page, is_dim=bool(important) and not (line.ran or line.is_decisive))
        if line in important:
            page.anchor_here()


def _code_of(subject: Subject) -> CodeView:
    """Attached servers have no beats to replay, but their events name the function."""
    controller = subject.controller
    if controller and (subject.selected_index("event") or subject.cluster.is_part):
        source = controller.view_state().source
        if source is not None:
            return source.code()
    return subject.code


def _heading(code: CodeView, width: int) -> str:
    """The member, the callers if there is room for them, the function and its file."""
    member = f"{code.member} ran " if code.member else ""
    callers = "".join(f"{caller.rpartition(' ')[2]} › " for caller in code.callers)
    place = f"{code.function} in {code.path}"
    if width_of(member + callers + place) > width:
        return member + place
    return member + callers + place


def _draw_line(line: CodeLine, page: Page, *, is_dim: bool) -> None:
    """A line of code with its value, which moves below it if it does not fit."""
    code = line.text.lstrip()
    indent = " " * (GUTTER + len(line.text) - len(code))
    if code.startswith("#"):  # the lines of a comment have been joined
        page.add(code.removeprefix("#"), "comment", label=f"{indent}# ")
        return
    row = Line("▶", "key") if line.is_decisive else Line("┃" if line.ran else " ", "durable")
    row.add(f"{line.number or '':>4}  ", "dim")
    for text, style in [(line.text, "dim")] if is_dim else _highlight(line.text):
        row.add(text, f"{style} subject" if line.is_decisive else style)
    page.lines.append(row)
    style = "key" if line.is_decisive else "warn"
    if line.value and row.width + width_of(f"  ← {line.value}") <= page.width:
        row.add(f"  ← {line.value}", style)
    elif line.value:
        page.add(line.value, style, label=f"{indent}  ← ")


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

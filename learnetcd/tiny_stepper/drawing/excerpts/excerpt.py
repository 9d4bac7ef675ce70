"""The lines of a tiny call that a pane shows: the path that it took, with a few notes.

    excerpt(call, "S1", Note("up_to_date =", reasons=((True, "both logs are empty"),)))

    up_to_date = (request.last_term, ...) >= (last.term, ...)      (0, 0) >= (0, 0) is True
                                                                   ✓ both logs are empty

A line is drawn as run if the tiny call has run it, because a gray line reads as a branch that was
not taken. Where the real run lacks its effect, `difference` says why.

Lines are left out, but never changed. A block that was not entered becomes `…`, and the branches
after the one that was taken are dropped. A comment stays only if it heads a paragraph, or a
decisive line that has no reason of its own.
"""

import ast
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import groupby, pairwise
from pathlib import Path
from typing import NamedTuple

from learnetcd.tiny.raft import Entry
from learnetcd.util.text import join_truncated, shorten
from learnetcd.view_model.code.abridging import FOLDED
from learnetcd.view_model.code.tracer import Call, own_lines
from learnetcd.view_model.code.view import CodeLine, CodeView

Excerpts = tuple[CodeView, ...]
Reasons = Sequence[tuple[bool, str]]
Block = ast.stmt | ast.match_case | ast.ExceptHandler

MAX_VALUE_LENGTH = 200
MAX_LISTED = 3
GAP = "    …"


class Note(NamedTuple):
    """What to say about a statement. It is ignored if the tiny call has not run the statement."""

    start: str
    """The text with which the statement begins. A test requires that there is one."""
    value: str | None = None
    """By default, the one that the tracer saw."""
    reasons: Reasons = ()
    is_decisive: bool = True


def difference(start: str, why: str) -> Note:
    """The note on a statement whose effect the real run lacks."""
    return Note(start, f"but {why}", is_decisive=False)


def excerpt(
    call: Call,
    member: str,
    *notes: Note,
    arguments: str = "",
    until: str = "",
    only_noted: bool = False,
) -> CodeView:
    """Show a call.

    With `until`, the rest of the call after the statement that starts with this text belongs to a
    later box of the picture. With `only_noted`, the other lines become `…`.
    """
    ran = _statements_until(call, until)
    noted = _notes_by_statement(call, notes, ran)
    whole = [_annotated(line, call, ran, noted) for line in _source_lines(call)]
    signature = replace(whole[0], ran=True, value=_brief(arguments))

    body = _without_untaken_blocks(whole[1:], call, ran)
    body = _without_minor_comments(body, call)
    if only_noted:
        body = _with_gaps(body, kept={_first_line(node) for node in noted})
    return CodeView(
        member,
        f"learnetcd/tiny/{Path(call.path).name}",
        callers=(),
        function=call.qualified_name,
        lines=(signature, *body),
        summary=ast.get_docstring(call.definition) or "",
        whole_lines=(signature, *whole[1:]),
    )


def listed(values: Iterable[object]) -> str:
    """Format some records or messages as a value."""
    return join_truncated([*values], MAX_LISTED, _describe)


def _describe(value: object) -> str:
    """An entry is named as on its tile. A real tiny member's command would be JSON."""
    if isinstance(value, Entry):
        return f"entry {value.index} ({value.command or 'no-op'}, term {value.term})"
    return repr(value)


# -- what ran -------------------------------------------------------------------------------------


def _statements_until(call: Call, start: str) -> list[ast.AST]:
    found = _find(call, start) if start else ()
    if not found:
        return list(call.ran)
    return [node for node in call.ran if _first_line(node) <= _first_line(found[0])]


def _notes_by_statement(
    call: Call, notes: Iterable[Note], reached: Collection[ast.AST]
) -> dict[ast.AST, Note]:
    noted = {}
    for note in notes:
        for node in filter(reached.__contains__, _find(call, note.start)):
            traced = call.ran[node]
            noted[node] = (
                note._replace(value=traced.text) if traced and note.value is None else note
            )
    return noted


def _find(call: Call, start: str) -> list[ast.AST]:
    lines = call.source.lines
    return [node for node in call.ran if lines[_first_line(node) - 1].lstrip().startswith(start)]


def _source_lines(call: Call) -> Iterator[CodeLine]:
    """The function without its docstring. A comment is one line, which views wrap."""
    definition = call.definition
    docstring = _span(definition.body[:1]) if ast.get_docstring(definition) else ()
    lines = [
        CodeLine(number, call.source.lines[number - 1][definition.col_offset :])
        for number in _span([definition])
        if number not in docstring
    ]
    for is_comment, group in groupby(lines, _is_comment):
        if is_comment:
            first, *rest = group
            continuation = "".join(line.text.lstrip().removeprefix("#") for line in rest)
            yield replace(first, text=first.text + continuation)
        else:
            yield from (line for line in group if line.text)


def _annotated(
    line: CodeLine, call: Call, ran: Collection[ast.AST], noted: Mapping[ast.AST, Note]
) -> CodeLine:
    statements = call.source.statements
    if line.text.strip() in ("else:", "finally:"):  # not statements, so the tracer misses them
        following = min(number for number in statements if number > line.number)
        return replace(line, ran=statements[following] in ran)
    node = statements.get(line.number)
    line = replace(line, ran=node in ran)
    if node is None or node not in noted or line.number != _first_line(node):
        return line
    note = noted[node]
    if note.reasons or (note.value and not note.is_decisive):
        line = _without_remark(line)
    value = _brief(note.value or "")
    return replace(line, value=value, is_decisive=note.is_decisive, clauses=tuple(note.reasons))


# -- what is left out -----------------------------------------------------------------------------


def _without_untaken_blocks(
    lines: list[CodeLine], call: Call, ran: Collection[ast.AST]
) -> list[CodeLine]:
    # If a failed condition has settled the call, its block shows what did not happen.
    settled_at = max((line.number for line in lines if line.is_decisive), default=0)
    hidden: set[int] = set()
    folded: dict[int, Block] = {}
    for node in ast.walk(call.definition):
        if not isinstance(node, Block) or node is call.definition:
            continue
        hidden.update(_untaken_ending(node, ran))
        if _is_untaken(node, ran) and _first_line(node) != settled_at:
            folded[own_lines(node)[-1]] = node
            hidden.update(_lines_within(node))
    kept = (line for line in lines if line.number not in hidden)
    return [_folded(line, folded[line.number]) if line.number in folded else line for line in kept]


def _is_untaken(node: Block, ran: Collection[ast.AST]) -> bool:
    if isinstance(node, ast.Match):
        return node not in ran
    body = getattr(node, "body", None)
    return body is not None and body[0] not in ran


def _lines_within(node: Block) -> range:
    """The lines of a statement's first block. A `case` disappears together with its block."""
    if isinstance(node, ast.Match):
        return range(0)
    end = _span(getattr(node, "body", ())).stop
    head = own_lines(node)
    return range(head.start if isinstance(node, ast.match_case) else head.stop, end)


def _untaken_ending(node: Block, ran: Collection[ast.AST]) -> range:
    """The lines of an `elif`, `else` or `finally` that was not reached."""
    ending = getattr(node, "orelse", None) or getattr(node, "finalbody", None)
    if not ending or ending[0] in ran:
        return range(0)
    previous = getattr(node, "handlers", None) or getattr(node, "body", ())
    return range(_span(previous).stop, _span(ending).stop)


def _folded(line: CodeLine, node: Block) -> CodeLine:
    line = _without_remark(line)
    if line.ran and isinstance(node, ast.If) and not line.value:
        line = replace(line, value="False")  # or else its `…` could be taken for a block that ran
    return replace(line, text=line.text + FOLDED)


def _without_minor_comments(lines: list[CodeLine], call: Call) -> list[CodeLine]:
    def is_needed(comment: CodeLine, following: CodeLine) -> bool:
        between = call.source.lines[comment.number : following.number - 1]
        if not all(text.lstrip().startswith("#") for text in between):
            return False  # its own statement is left out
        starts_paragraph = not call.source.lines[comment.number - 2]
        return starts_paragraph or (following.is_decisive and not following.clauses)

    needed = [line for line, following in pairwise(lines) if is_needed(line, following)]
    return [line for line in lines if not _is_comment(line) or line in needed]


def _with_gaps(lines: list[CodeLine], kept: Collection[int]) -> list[CodeLine]:
    """A gap is drawn as run if any of its lines is."""
    result: list[CodeLine] = []
    for is_kept, group in groupby(lines, lambda line: line.number in kept):
        stretch = list(group)
        result += stretch if is_kept else [CodeLine(0, GAP, any(line.ran for line in stretch))]
    return result


def _without_remark(line: CodeLine) -> CodeLine:
    """A comment at the end of a line would run into what follows."""
    text, _, _ = line.text.partition("  # ")
    return replace(line, text=text)


def _is_comment(line: CodeLine) -> bool:
    return line.text.lstrip().startswith("#")


def _brief(value: str) -> str:
    return shorten(value, MAX_VALUE_LENGTH)


def _first_line(statement: ast.AST) -> int:
    return own_lines(statement).start


def _span(block: Sequence[ast.stmt]) -> range:
    return range(block[0].lineno, (block[-1].end_lineno or block[-1].lineno) + 1)

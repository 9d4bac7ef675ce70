"""A function's text, abridged so that the few rows of a pane go to the statements that matter.

The docstring is left out, as are the branches for lessons that did not run, and the full edition's
assertions and calls of `trace`, which only repeat the caption. The gaps in the line numbers show
where they are. A branch that did not run becomes `…` if it would separate the marked statements,
and so does a `case` above them.
"""

import ast
import re
from collections.abc import Collection, Iterator

from learnetcd.view_model.code.tracer import Call, own_lines

TAB_WIDTH = 4
FOLDED = " …"

TEACHING_BRANCHES = ("exercise :=", "planted_bugs.")
"""The condition of a branch that exists only for an exercise or a lesson has one of these."""

TRACE_FUNCTIONS = ("raft.trace", "member.trace", "self.trace")


def abridge(call: Call, marked: Collection[ast.AST]) -> Iterator[tuple[range, str]]:
    """The lines to show, each with the numbers of the source lines that it stands for."""
    definition = call.definition
    hidden: set[int] = set()
    for statement in omitted_statements(call, marked):
        hidden.update(range(statement.lineno, _end_of(statement)))
    folded = set()
    for branch in _branches_in_the_way(call, marked):
        head = own_lines(branch)
        folded.add(head[-1])
        hidden.update(range(head.stop, _end_of(branch.body[-1])))
    indent = call.source.lines[definition.lineno - 1][: definition.col_offset]
    for number in range(definition.lineno, _end_of(definition)):
        if number in hidden:
            continue
        numbers = _lines_to_join(call, number)
        hidden.update(numbers)
        text = _join([call.source.lines[each - 1] for each in numbers])
        text = text.removeprefix(indent).expandtabs(TAB_WIDTH)
        yield numbers, text + FOLDED if numbers[-1] in folded else text


def omitted_statements(call: Call, marked: Collection[ast.AST] = ()) -> list[ast.stmt]:
    """The statements to leave out, with their blocks. A marked one always stays."""
    definition = call.definition
    omitted = definition.body[:1] if ast.get_docstring(definition) else []
    for node in ast.walk(definition):
        if isinstance(node, ast.If) and _is_unused_teaching_branch(call, node):
            omitted.append(node)
        if _is_full_edition(call):
            for block in (getattr(node, "body", None), getattr(node, "orelse", None)):
                if isinstance(block, list):
                    omitted += _traces_in(block, marked)
    return omitted


def _is_full_edition(call: Call) -> bool:
    return "/learnetcd/etcd/" in call.path.replace("\\", "/")


def _end_of(statement: ast.stmt) -> int:
    """The number of the line after a statement and its blocks."""
    return (statement.end_lineno or statement.lineno) + 1


def _branches_in_the_way(
    call: Call, marked: Collection[ast.AST]
) -> Iterator[ast.If | ast.ExceptHandler | ast.match_case]:
    """The branches that were not taken, between the marked statements or in an earlier `case`."""
    starts = [own_lines(statement).start for statement in marked]
    between = range(min(starts, default=0), max(starts, default=0))
    for node in ast.walk(call.definition):
        if isinstance(node, ast.If | ast.ExceptHandler | ast.match_case):
            first = node.body[0]
            is_earlier_case = isinstance(node, ast.match_case) and first.lineno < between.start
            if first not in call.ran and (first.lineno in between or is_earlier_case):
                yield node


def _lines_to_join(call: Call, number: int) -> range:
    """A pane wraps a statement in fewer rows than the formatter. A user's code keeps its lines."""
    statement = call.source.statements.get(number)
    if statement and _is_full_edition(call):
        numbers = own_lines(statement)
        has_comment = any("#" in call.source.lines[each - 1] for each in numbers)
        if numbers.start == number and not has_comment:
            return numbers
    return range(number, number + 1)


def _join(lines: list[str]) -> str:
    text = "\n".join(lines).rstrip()
    text = re.sub(r"(?<=[(\[{])\n *|,?\n *(?=[)\]}])", "", text)
    return re.sub(r"\n *", " ", text)


def _is_unused_teaching_branch(call: Call, branch: ast.If) -> bool:
    condition = call.source.lines[branch.lineno - 1]
    is_teaching = any(marker in condition for marker in TEACHING_BRANCHES)
    return is_teaching and not branch.orelse and branch.body[0] not in call.ran


def _traces_in(block: list[ast.stmt], marked: Collection[ast.AST]) -> list[ast.stmt]:
    """The statements that only trace or assert, unless the block would be empty without them."""
    traces = [statement for statement in block if _only_traces(statement, marked)]
    return traces if len(traces) < len(block) else []


def _only_traces(statement: ast.stmt, marked: Collection[ast.AST]) -> bool:
    if statement in marked:
        return False
    match statement:
        case ast.Assert():
            return True
        case ast.Expr(value=ast.Call(func=function)):
            return ast.unparse(function) in TRACE_FUNCTIONS
        case ast.If(body=body, orelse=orelse):
            return all(_only_traces(part, marked) for part in (*body, *orelse))
    return False

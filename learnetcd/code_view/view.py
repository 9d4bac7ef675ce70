"""A call as a pane shows it: its lines, which of them ran, and the one that decided."""

from __future__ import annotations

import ast
from collections.abc import Sequence
from dataclasses import dataclass, replace

from learnetcd.code_view.tracer import Call, comparison, own_lines
from learnetcd.code_view.values import Note

MAX_VALUES = 4
MAX_CALLERS = 2
MAX_ARGUMENTS_WIDTH = 72


@dataclass(frozen=True, slots=True)
class CodeLine:
    """One line of a function. Its texts may be the user's, so views must escape them."""

    number: int
    """0 for a rule's clause, which is written in another file."""
    text: str
    ran: bool = False
    value: str = ""
    """`(1, 1) >= (2, 2) is False`; empty for most lines."""
    is_decisive: bool = False
    clauses: tuple[tuple[bool, str], ...] = ()
    """If the line is a clause of a rule: whether it held, and why."""


@dataclass(frozen=True, slots=True)
class CodeView:
    """One call of a function on one member."""

    member: str
    path: str
    callers: tuple[str, ...]
    """The nearest callers, outermost first: `raft.py: step`."""
    function: str
    lines: tuple[CodeLine, ...]
    summary: str = ""
    """The first paragraph of the docstring, which `lines` omits."""


def most_relevant(calls: Sequence[Call], about: str = "") -> Call | None:
    """The call that did the most itself, preferably one that ran a line with the text `about`."""

    def rank(call: Call) -> tuple[bool, bool, float]:
        work = [node for node in call.ran if not isinstance(node, ast.Match | ast.match_case)]
        changes = [node for node in work if isinstance(node, ast.Assign | ast.AugAssign)]
        only_dispatches = len(work) < len(call.ran) or call.has_run("isinstance(")
        weight = (len(work) + len(changes)) / (4 if only_dispatches else 1)
        return call.has_run(about), call.function != "__init__", weight

    return max(calls, key=rank, default=None)


def view_of(
    call: Call, member: str, decisive: str = "", *, effect: ast.AST | None = None
) -> CodeView:
    """The view of a call. Below a line that evaluates a rule, it lists the rule's comparisons.

    A caller that knows more can pass text from the `decisive` line, or the statement whose `effect`
    is to be explained by the condition that led to it.
    """
    definition, texts = call.definition, call.source.lines
    deciding = _statements_with(call, decisive)[-1:] or _deciding_statements(call, effect)
    values = _chosen_values(call, deciding)
    ran = {number for node in call.ran if _was_taken(node, call) for number in own_lines(node)}
    ran.update(own_lines(definition))
    clauses = {
        own_lines(node)[-1]: _clause_lines(call, node, node in deciding[-1:])
        for node in call.verdicts
    }
    marked = own_lines(deciding[-1]) if deciding else ()
    emphasized = () if marked and clauses.get(marked[-1]) else marked
    docstring = ast.get_docstring(definition) or ""
    omitted = own_lines(definition.body[0]) if docstring else range(0)
    lines: list[CodeLine] = []
    for number in range(definition.lineno, (definition.end_lineno or 0) + 1):
        text = texts[number - 1].removeprefix(texts[definition.lineno - 1][: definition.col_offset])
        if lines and text.lstrip().startswith("# ") and lines[-1].text.lstrip().startswith("# "):
            comment = lines[-1].text + text.strip()[1:]  # a pane wraps it
            lines[-1] = replace(lines[-1], text=comment)
        elif number not in omitted:
            has_run = number in ran or (text.strip() == "else:" and number + 1 in ran)
            value, is_decisive = values.get(number, ""), number in emphasized
            lines.append(CodeLine(number, text.rstrip(), has_run, value, is_decisive))
            lines += clauses.get(number, ())
    _, package, inside = call.path.rpartition("learnetcd/")
    path = package + inside if package else call.path.rpartition("/")[2]
    summary = " ".join(docstring.partition("\n\n")[0].split())
    return CodeView(member, path, call.callers[-MAX_CALLERS:], call.function, tuple(lines), summary)


def _clause_lines(call: Call, statement: ast.AST, is_decisive: bool) -> list[CodeLine]:
    """A rejection is decided by the clauses that fail, and a permission by all of them."""
    indent = " " * (getattr(statement, "col_offset", 0) - call.definition.col_offset + 8)
    lines = []
    for verdict in call.verdicts[statement]:
        for clause, (holds, reason) in zip(verdict.rule.clauses, verdict.reasons(), strict=True):
            text, value = comparison(clause, verdict.facts)
            decides = is_decisive and holds == verdict.allowed
            reasons = ((holds, f"{clause.name}: {reason}" if holds else reason),)
            lines.append(CodeLine(0, indent + text, True, value, decides, reasons))
    return lines


def _was_taken(statement: ast.AST, call: Call) -> bool:
    """A `case` that did not match was only passed."""
    return not isinstance(statement, ast.match_case) or statement.body[0] in call.ran


def _statements_with(call: Call, text: str) -> list[ast.AST]:
    lines = call.source.lines
    return [
        node for node in call.ran if text and any(text in lines[n - 1] for n in own_lines(node))
    ]


def _notes(call: Call) -> dict[ast.AST, Note]:
    """The statements' values. A condition that has gone both ways in a loop has none."""
    return {
        node: note
        for node, note in call.ran.items()
        if note and note.text
        if not (
            isinstance(node, ast.If) and note.text.endswith("False") and node.body[0] in call.ran
        )
    }


def _deciding_statements(call: Call, effect: ast.AST | None) -> list[ast.AST]:
    """The condition that settled the call, then the assignments that its outcome came from."""
    ran, notes = list(call.ran), _notes(call)
    if effect:
        ran = ran[: ran.index(effect) + 1]
    if rules := [call.raised_at] if call.raised_at else [n for n in ran if n in call.verdicts]:
        return rules[-1:]
    if effect:
        guards = [node for node in ran if node in notes and effect in ast.walk(node)]
        return [
            node for node in guards if notes[node].is_comparison or isinstance(node, ast.Match)
        ][-1:]
    conditions = [n for n in ran if n in notes and notes[n].text.endswith(("True", "False"))]
    branches: list[ast.AST] = [node for node in conditions if isinstance(node, ast.If)]
    telling = [node for node in branches if notes[node].is_comparison or notes[node].depends_on]
    chain = (telling or conditions)[-1:]
    for node in reversed(ran[: ran.index(chain[0])] if chain else []):
        targets = [getattr(target, "id", None) for target in getattr(node, "targets", ())]
        if node in conditions and notes[chain[-1]].depends_on in targets:
            chain.append(node)
    return chain


def _chosen_values(call: Call, deciding: list[ast.AST]) -> dict[int, str]:
    """By line: the arguments, and the values that have the most to do with the decision."""
    used = {name for node in deciding for name in _names(getattr(node, "test", node))}
    notes, order = _notes(call), list(call.ran)
    for node in order[order.index(deciding[-1]) :] if deciding else ():
        if own_lines(node)[0] < own_lines(deciding[-1])[0]:
            notes.pop(node, None)  # its value is from a later pass through a loop

    def rank(node: ast.AST) -> tuple[bool, bool, bool]:
        is_used = any(used & _names(target) for target in getattr(node, "targets", []))
        return node in deciding[-1:], is_used, notes[node].is_comparison

    texts = {node: note.text for node, note in notes.items()}
    for node, note in notes.items():
        text = note.text
        is_evident = isinstance(node, ast.If | ast.While) and text in ("True", "False")
        is_clutter = is_evident or text == "()" or text.endswith(", …)")
        if (is_clutter and node not in deciding[-1:]) or node in call.verdicts:
            del texts[node]  # the marked lines or the clauses say more
        elif isinstance(node, ast.Assign) and node not in deciding[-1:] and note.is_comparison:
            texts[node] = text.rpartition(" ")[2]
    chosen = sorted(texts, key=rank)[-MAX_VALUES:]
    values = {own_lines(node)[-1]: texts[node] for node in chosen}
    arguments = [f"{name} = {text}" for name, text in call.argument_texts.items() if text]
    while len(", ".join(arguments)) > MAX_ARGUMENTS_WIDTH:
        arguments.remove(max(arguments, key=len))
    return {own_lines(call.definition)[-1]: ", ".join(arguments), **values}


def _names(node: ast.AST) -> set[str]:
    """The variables and attributes that an expression or a simple statement mentions."""
    parts = [part for part in ast.walk(node) if isinstance(part, ast.Name | ast.Attribute)]
    return {ast.unparse(part) for part in parts} - {"self", "raft", "member"}

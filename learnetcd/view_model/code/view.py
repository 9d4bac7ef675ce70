"""A call as a pane shows it: its lines, which of them ran, and the one that decided.

    is_newer = term > self.term      2 > 3 is False      the decisive statement
    if is_newer:

The *deciding* statements are the condition that settled the call, followed by the assignments from
which its outcome came. The last of them is the *decisive* one, which the pane emphasizes. If it is
known which statements did a call's *work*, those are decisive, with the condition that led to them.
"""

import ast
from collections.abc import Sequence
from dataclasses import field, replace
from typing import Any

from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.source_lookup import source_of
from learnetcd.view_model.code.abridging import FOLDED, abridge, omitted_statements
from learnetcd.view_model.code.tracer import Call, CallSite, Check, own_lines
from learnetcd.view_model.code.values import ValueNote

MAX_VALUES = 4
MAX_CALLERS = 2
MAX_ARGUMENTS_WIDTH = 72
CLAUSE_INDENT = 4
"""How far a rule's clauses are indented from the statement that evaluates it."""


@fast_dataclass(frozen=True, slots=True)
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
    """The conditions that the line checks: whether each held, and why."""
    edit: str = ""
    """`+` if the user has written the line, and `-` if it is one that they have deleted."""

    @property
    def is_comment(self) -> bool:
        """Whether it has no code."""
        return self.text.lstrip().startswith("#")


@fast_dataclass(frozen=True, slots=True)
class TracedStep:
    """Where the full edition's code ran, so that the tiny edition can repeat it."""

    step: int
    member: int
    symbol: str
    event: Any = None
    """The trace event of that code, if any. No view reads it."""
    box: str = ""
    """The lit box's name, if the picture shows only that part of the step."""


@fast_dataclass(frozen=True, slots=True)
class CodeView:
    """One call of a function on one member."""

    member: str
    path: str
    callers: tuple[CallSite, ...]
    """The nearest callers, outermost first."""
    function: str
    lines: tuple[CodeLine, ...]
    summary: str = ""
    """The first paragraph of the docstring, which `lines` omits."""
    traced_step: TracedStep | None = field(default=None, compare=False, repr=False)
    whole_lines: tuple[CodeLine, ...] = field(default=(), compare=False, repr=False)
    """If `lines` is an excerpt: the whole function, for a view that has room for it."""
    method: str = ""
    """Its qualified name, if it is the tiny edition's. A chapter may then fold it."""

    def at_box(self, name: str) -> CodeView:
        """The same code, as that of one box of a picture."""
        return replace(self, traced_step=self.traced_step and replace(self.traced_step, box=name))

    def without_decisive_line(self) -> CodeView:
        """Point at no line, for a run that shows only which function is wrong."""
        return replace(self, lines=tuple(replace(line, is_decisive=False) for line in self.lines))


NO_CODE = CodeView("", "", (), "", (), "No member runs any code in this step.")


def most_relevant(calls: Sequence[Call], about: str = "") -> Call | None:
    """The call that did the most itself, preferably one that ran a line with the text `about`."""

    def rank(call: Call) -> tuple[bool, bool, float]:
        work = [node for node in call.ran if not isinstance(node, ast.Match | ast.match_case)]
        changes = [node for node in work if isinstance(node, ast.Assign | ast.AugAssign)]
        only_dispatches = len(work) < len(call.ran) or call.has_run("isinstance(")
        weight: float = len(work) + len(changes)
        if only_dispatches:
            weight /= 4  # it runs many lines, but leaves the work to another function
        return call.has_run(about), call.function != "__init__", weight

    return max(calls, key=rank, default=None)


def view_of(call: Call, member: str, decisive: str = "", *, line: int = 0) -> CodeView:
    """The view of a call. Below a line that evaluates a rule, it lists the rule's conditions.

    A caller that knows more can pass text from the `decisive` line, or the number of that `line`.
    """
    if line and call.source.statement_at(line) in call.ran:
        deciding = [call.source.statement_at(line)]
    elif statements := _statements_with(call, decisive):
        deciding = [statements[-1]]
    else:
        deciding = _deciding_statements(call)
    return _build_view(call, member, deciding, marked=deciding[-1:])


def view_of_work(
    call: Call, member: str, work: list[ast.AST], check: Check | None = None
) -> CodeView:
    """Mark the statements that did the work, and their reason: a rule, or else a comparison."""
    reasons = [node for node, checks in call.checks.items() if check in checks]
    deciding = (reasons or _guards_of(call, work[0]))[-1:]
    return _build_view(call, member, deciding, marked=[*deciding, *work])


def _guards_of(call: Call, statement: ast.AST) -> list[ast.AST]:
    """The comparisons that led into the blocks around a statement, outermost first."""
    guards = []
    for node, note in _notes(call).items():
        is_branch = isinstance(node, ast.If | ast.While) and note.is_comparison
        if is_branch and any(statement in ast.walk(part) for part in getattr(node, "body", ())):
            guards.append(node)
    return guards


def _build_view(
    call: Call, member: str, deciding: list[ast.AST], marked: list[ast.AST]
) -> CodeView:
    docstring = ast.get_docstring(call.definition) or ""
    first_paragraph, _, _ = docstring.partition("\n\n")
    return CodeView(
        member=member,
        path=_short_path(call.path),
        callers=call.callers[-MAX_CALLERS:],
        function=call.function,
        lines=_code_lines(call, deciding, marked),
        summary=" ".join(first_paragraph.split()),
    )


def _short_path(path: str) -> str:
    """The path within this package, or the name of any other file."""
    _, package, inside = path.rpartition("learnetcd/")
    return package + inside if package else path.rpartition("/")[2]


def _code_lines(call: Call, deciding: list[ast.AST], marked: list[ast.AST]) -> tuple[CodeLine, ...]:
    """The function without the statements that a reader can skip. A comment is one line."""
    values = _chosen_values(call, deciding, marked)
    ran = _lines_taken(call)
    clauses = {_last_line(node): _clause_lines(call, node, node in marked) for node in call.checks}
    emphasized: set[int] = set()
    for node in marked:
        if not clauses.get(_last_line(node)):  # or else its clauses are emphasized
            emphasized.update(own_lines(node))
    lines: list[CodeLine] = []
    for numbers, text in abridge(call, marked):
        if lines and _is_comment(text) and _is_comment(lines[-1].text):
            comment = lines[-1].text + text.strip().removeprefix("#")  # a pane wraps it
            lines[-1] = replace(lines[-1], text=comment)
        else:
            number = numbers[0]
            # `else:` is not a statement, so the tracer never sees it run.
            has_run = number in ran or (text.strip() == "else:" and number + 1 in ran)
            value = values.get(numbers[-1], "")
            if text.endswith(FOLDED) and number not in emphasized:
                value = ""  # its condition is evidently false
            lines.append(CodeLine(number, text, has_run, value, number in emphasized))
            lines += clauses.get(numbers[-1], ())
    return tuple(lines)


def _last_line(statement: ast.AST) -> int:
    return own_lines(statement)[-1]


def _is_comment(text: str) -> bool:
    return text.lstrip().startswith("# ")


def _clause_lines(call: Call, statement: ast.AST, is_decisive: bool) -> list[CodeLine]:
    """Build a line for each clause of the rules that a statement evaluated.

    A rejection is decided by the clauses that fail, and a permission by all of them.
    """
    column = getattr(statement, "col_offset", 0) - call.definition.col_offset
    indent = " " * (column + CLAUSE_INDENT)
    lines = []
    for check in call.checks[statement]:
        for condition in check.conditions():
            line = CodeLine(
                number=0,
                text=indent + condition.text,
                ran=True,
                value=condition.value,
                is_decisive=is_decisive and condition.agrees,
                clauses=((condition.holds, condition.reason),),
            )
            lines.append(line)
    return lines


def _lines_taken(call: Call) -> set[int]:
    """The signature and the lines that ran, except for any `case` that did not match."""
    numbers = set(own_lines(call.definition))
    for statement in call.ran:
        if not isinstance(statement, ast.match_case) or statement.body[0] in call.ran:
            numbers.update(own_lines(statement))
    return numbers


def _statements_with(call: Call, text: str) -> list[ast.AST]:
    if not text:
        return []
    lines = call.source.lines
    return [node for node in call.ran if any(text in lines[n - 1] for n in own_lines(node))]


def _notes(call: Call) -> dict[ast.AST, ValueNote]:
    """The statements' values. A condition that has gone both ways in a loop has none."""
    notes = {}
    for node, note in call.ran.items():
        if note is None or not note.text:
            continue
        was_entered = isinstance(node, ast.If) and node.body[0] in call.ran
        if not (was_entered and note.text.endswith("False")):
            notes[node] = note
    return notes


def _deciding_statements(call: Call) -> list[ast.AST]:
    """The condition that settled the call, then the assignments that its outcome came from."""
    ran = list(call.ran)
    if call.raised_at:
        return [call.raised_at]
    if rules := [node for node in ran if node in call.checks]:
        return [rules[-1]]
    skipped = omitted_statements(call)
    notes = {node: note for node, note in _notes(call).items() if node not in skipped}
    return _last_condition_and_inputs(ran, notes)


def _last_condition_and_inputs(
    ran: list[ast.AST], notes: dict[ast.AST, ValueNote]
) -> list[ast.AST]:
    """Return the last condition that ran, followed by the assignments on which it depended.

    An `if` whose note says why it went the way that it did is preferred to a later condition.
    """
    annotated = [node for node in ran if node in notes]
    conditions = [node for node in annotated if notes[node].text.endswith(("True", "False"))]
    if not conditions:
        return []
    branches: list[ast.AST] = [node for node in conditions if isinstance(node, ast.If)]
    explained = [node for node in branches if notes[node].is_comparison or notes[node].depends_on]
    last = explained[-1] if explained else conditions[-1]
    if isinstance(conditions[-1], ast.Return) and notes[conditions[-1]].is_comparison:
        last = conditions[-1]  # the `if`s before it have only let it be reached
    chain = [last]
    for node in reversed(ran[: ran.index(last)]):
        targets = [target.id for target in _targets(node) if isinstance(target, ast.Name)]
        if node in conditions and notes[chain[-1]].depends_on in targets:
            chain.append(node)
    return chain


def _chosen_values(call: Call, deciding: list[ast.AST], marked: list[ast.AST]) -> dict[int, str]:
    """By line: the arguments, and the values that have the most to do with the decision."""
    used = {name for node in (*deciding, *marked) for name in _names(getattr(node, "test", node))}
    skipped = omitted_statements(call, marked)
    notes = {node: note for node, note in _notes(call).items() if node not in skipped}
    if marked:
        first = min(marked, key=lambda node: own_lines(node).start)
        order = list(call.ran)
        for node in order[order.index(first) :]:
            if own_lines(node).start < own_lines(first).start:
                notes.pop(node, None)  # its value is from a later pass through a loop

    def rank(node: ast.AST) -> tuple[bool, bool, bool]:
        is_used = any(used & _names(target) for target in _targets(node))
        return node in marked, is_used, notes[node].is_comparison

    texts = _informative_texts(call, notes, deciding[-1] if deciding else None)
    chosen = sorted(texts, key=rank)[-MAX_VALUES:]
    values = {_last_line(node): texts[node] for node in chosen}
    return {_last_line(call.definition): _format_arguments(call), **values}


def _informative_texts(
    call: Call, notes: dict[ast.AST, ValueNote], decisive: ast.AST | None
) -> dict[ast.AST, str]:
    """Return the notes that are worth showing, as text. The decisive one is never shortened."""
    texts = {}
    for node, note in notes.items():
        if node in call.checks:
            continue  # the rule's clauses say more
        if node is decisive:
            texts[node] = note.text
        elif isinstance(node, ast.Assign) and note.is_comparison:
            _, _, outcome = note.text.rpartition(" ")  # of `2 > 3 is False`
            texts[node] = outcome
        elif not _is_clutter(node, note.text):
            texts[node] = note.text
    return texts


def _is_clutter(statement: ast.AST, text: str) -> bool:
    """Whether a value is evident from the lines that ran, empty or cut short."""
    is_evident = isinstance(statement, ast.If | ast.While) and text in ("True", "False")
    return is_evident or text == "()" or text.endswith(", …)")


def _targets(statement: ast.AST) -> list[ast.expr]:
    return statement.targets if isinstance(statement, ast.Assign) else []


def _format_arguments(call: Call) -> str:
    """The call's arguments. If they do not fit, the longest are left out.

    `effects` is only the list in which a member collects its output.
    """
    texts = call.argument_texts.items()
    arguments = [f"{name} = {text}" for name, text in texts if text and name != "effects"]
    while len(", ".join(arguments)) > MAX_ARGUMENTS_WIDTH:
        arguments.remove(max(arguments, key=len))
    return ", ".join(arguments)


def _names(node: ast.AST) -> set[str]:
    """The variables and attributes that an expression or a simple statement mentions."""
    parts = [part for part in ast.walk(node) if isinstance(part, ast.Name | ast.Attribute)]
    # Nearly every statement mentions one of these three, so they connect nothing.
    return {ast.unparse(part) for part in parts} - {"self", "raft", "member"}


def listing(member: str, symbol: str, reason: str) -> CodeView:
    """A symbol's lines, with the reason why none of them is marked."""
    path, first, texts = source_of(symbol)
    lines = tuple(CodeLine(number, text) for number, text in enumerate(texts, first))
    _, _, function = symbol.partition(":")
    return CodeView(member, path, callers=(), function=function, lines=lines, summary=reason)

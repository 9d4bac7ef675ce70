"""A rule's condition as one line, to be shown below the statement that checks it.

    def up_to_date(facts):
        theirs = (facts.candidate_last_term, facts.candidate_last_index)
        return theirs >= (facts.last_term, facts.last_index)

becomes

    up_to_date: (candidate_last_term, candidate_last_index) >= (last_term, last_index)
"""

import ast
from collections.abc import Iterator
from copy import deepcopy
from dataclasses import dataclass
from inspect import isfunction
from pathlib import Path
from types import FrameType, FunctionType, SimpleNamespace
from typing import Any

from learnetcd.etcd.raft.rules import on_quorum
from learnetcd.etcd.tracing import Clause, Rule, Verdict
from learnetcd.view_model.code.tracer import Call, Condition, parse_source, record
from learnetcd.view_model.code.values import Reader


@dataclass(frozen=True)
class RuleCheck:
    """A verdict of the full edition, as the tracer's `Check`."""

    verdict: Verdict[Any]

    def conditions(self) -> Iterator[Condition]:
        """The clauses that were evaluated."""
        verdict = self.verdict
        for clause, (holds, reason) in zip(verdict.evaluated, verdict.reasons(), strict=False):
            text, value = _describe_clause(clause, verdict.facts)
            yield Condition(text, value, holds, reason, agrees=holds == verdict.allowed)


def find_check(callee: FrameType) -> RuleCheck | None:
    """The verdict of a function that returns, if it is a rule's."""
    if callee.f_code.co_qualname not in ("Rule.allows", "Rule.verdict"):
        return None
    rule = callee.f_locals["self"]
    return RuleCheck(rule.verdict(callee.f_locals["facts"])) if isinstance(rule, Rule) else None


def _describe_clause(clause: Clause[Any], facts: object) -> tuple[str, str]:
    """The expression that decides a clause, and its values. A user's clause has only a name."""
    holds = clause.holds
    if not isfunction(holds) or not holds.__module__.startswith("learnetcd.etcd."):
        return clause.name, ""
    if holds is on_quorum:  # its caller has done the counting, so it compares an index with itself
        return holds.__name__, ""
    with record([holds.__code__.co_filename], only=holds.__name__) as calls:
        outcome = holds(facts)
    if calls:
        name = holds.__name__.lstrip("_")
        expression = deepcopy(_returned_expression(calls[0], outcome))
        expression = _Inliner(_variables_of(calls[0])).visit(expression)
    else:
        name = clause.name
        expression = _body_of_lambda(holds)
    frame: Any = SimpleNamespace(f_locals={"facts": facts}, f_globals=holds.__globals__)
    reader = Reader(frame, {})
    part = reader.deciding_part(expression, outcome)
    text = ast.unparse(part).replace("facts.", "")
    # A bare fact adds nothing to the name, and a call would refer to code that is not shown.
    if text.isidentifier() or any(isinstance(node, ast.Call) for node in ast.walk(part)):
        return name, ""
    if part is not expression:
        text += " or …" if outcome else " and …"
    note = reader.condition(part, outcome)
    # The value of a constant such as NO_MEMBER says less than its name.
    has_constant = any(isinstance(node, ast.Name) and node.id.isupper() for node in ast.walk(part))
    return (f"{name}: {text}", note.text if note.is_comparison and not has_constant else "")


def _returned_expression(call: Call, outcome: bool) -> ast.expr:
    """What a call returned. If that is a constant, then the test that led to it."""
    *earlier, last = call.ran
    assert isinstance(last, ast.Return), "a condition ends by returning"
    assert last.value is not None, "a condition has a value"
    branches = [node for node in earlier if isinstance(node, ast.If)]
    if not isinstance(last.value, ast.Constant) or not branches:
        return last.value
    branch = branches[-1]
    if (last in branch.body) == outcome:
        return branch.test
    return ast.UnaryOp(ast.Not(), branch.test)


def _variables_of(call: Call) -> dict[str, ast.expr]:
    variables = {}
    for statement in call.ran:
        match statement:
            case ast.Assign(targets=[ast.Name(id=name)], value=value):
                variables[name] = value
    return variables


def _body_of_lambda(holds: FunctionType) -> ast.expr:
    line = holds.__code__.co_firstlineno
    source = parse_source(Path(holds.__code__.co_filename).read_text("utf-8"))
    nodes = ast.walk(source.statements[line])
    return next(node.body for node in nodes if isinstance(node, ast.Lambda) and node.lineno == line)


class _Inliner(ast.NodeTransformer):
    """Removes the variables of a condition, which are not defined where it is shown."""

    def __init__(self, variables: dict[str, ast.expr]) -> None:
        self.variables = variables

    def visit_Name(self, node: ast.Name) -> ast.AST:
        """Replace a variable by what was assigned to it."""
        if node.id not in self.variables:
            return node
        others = {name: value for name, value in self.variables.items() if name != node.id}
        inlined: ast.AST = _Inliner(others).visit(deepcopy(self.variables[node.id]))
        return inlined

"""Each statement of the tiny edition is deleted in turn. A run fails, or a reason is given."""

import ast
import re

import pytest

from learnetcd.checks.tiny.editions import FOLDER
from learnetcd.tiny_stepper.frontends.scenarios.catalog import SCENARIOS
from learnetcd.tiny_stepper.frontends.scenarios.reasons import read_reasons, statements
from tests.tiny_stepper.test_mechanical_changes import EXCUSED, MUTANTS, failing_run

FILES = ("raft.py", "member.py", "wal.py", "store.py")

LIKELY = {
    "snapshot|compact|restore|first_change": ("missed-delete", "missed-snapshot", "snapshot"),
    r"^Store|watch": ("store",),
}
"""The scenarios to try first, by a pattern in a deletion's name. This only saves time."""


def deletions(file):
    """Yield a name for each simple statement in a function, and the file's text without it."""
    lines = (FOLDER / file).read_text("utf-8").splitlines()
    for outer in ast.parse("\n".join(lines)).body:
        is_class = isinstance(outer, ast.ClassDef)
        for function in outer.body if is_class else [outer]:
            if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
                place = f"{outer.name}.{function.name}" if is_class else function.name
                for node in filter(has_effect, ast.walk(function)):
                    name = f"{place}: {ast.unparse(node)}  ->  pass (line {node.lineno})"
                    rest = [" " * node.col_offset + "pass", *lines[node.end_lineno :], ""]
                    yield name, "\n".join([*lines[: node.lineno - 1], *rest])


def has_effect(node):
    if isinstance(node, ast.Expr):
        return not isinstance(node.value, ast.Constant)  # a docstring
    if isinstance(node, ast.AnnAssign):
        return node.value is not None
    return isinstance(node, ast.stmt) and not {"body", "cases"} & set(node._fields)


DELETIONS = {name: (file, text) for file in FILES for name, text in deletions(file)}


def without_line(name):
    return name.rpartition(" (line")[0]


@pytest.mark.parametrize("name", [one for one in DELETIONS if without_line(one) not in EXCUSED])
def test_a_deletion_has_a_run_that_fails(name):
    likely = [one for pattern, names in LIKELY.items() if re.search(pattern, name) for one in names]
    scenarios = sorted(SCENARIOS, key=lambda scenario: scenario.name not in likely)
    scenario, _ = failing_run(name, *DELETIONS[name], scenarios)
    assert scenario


def test_each_excuse_names_a_statement():
    assert EXCUSED - {*map(without_line, DELETIONS), *MUTANTS} == set()
    known = {one for file in FILES for one in statements((FOLDER / file).read_text("utf-8"))}
    assert {reason.statement for reason in read_reasons()} - known == set()

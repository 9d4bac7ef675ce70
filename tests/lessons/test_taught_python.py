"""The text names each method of the Python API before a cell calls it, a few in each chapter."""

import ast
import re
from symtable import symtable

from learnetcd import Cluster
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.content.lesson import Cell, Prose, Suggestion
from learnetcd_lessons.jupyter.notebook import exercise_cells
from learnetcd_lessons.terminal.output import code_cells

MAX_NEW_METHODS = 6


def api_names():
    cluster = Cluster(3)
    request = cluster.wait_for_leader().put("x", "1", wait=False)
    objects = [cluster, cluster.leader, request, cluster.messages[0]]
    return {name for instance in objects for name in dir(instance)}


def called_methods(cell):
    calls = [node for node in ast.walk(ast.parse(cell.code)) if isinstance(node, ast.Call)]
    return {call.func.attr for call in calls if isinstance(call.func, ast.Attribute)}


def visible_parts(chapter):
    for part in chapter.body():
        match part:
            case Suggestion():
                yield Prose(part.question)
                yield part.cell
            case Prose() | Cell(is_collapsed=False):
                yield part


def test_each_method_is_introduced_before_its_first_use():
    unused = api_names()
    for chapter in chapters():
        introduced = set()
        new = set()
        for part in visible_parts(chapter):
            if isinstance(part, Prose):
                introduced.update(re.findall(r"(?<!\})`(\w+)`", part.text))
            else:
                new |= called_methods(part) & unused
                assert new <= introduced, f"chapter {chapter.number}: {new - introduced}"
        assert len(new) <= MAX_NEW_METHODS, f"chapter {chapter.number}: {new}"
        unused -= new


def assigned_names(code):
    symbols = symtable(code, "<cell>", "exec").get_symbols()
    return {symbol.get_name() for symbol in symbols if symbol.is_assigned()}


def test_no_exercise_overwrites_a_variable_of_the_text():
    for chapter in chapters():
        written = assigned_names("\n".join(cell.code for cell in code_cells(chapter)))
        for exercise in chapter.exercises:
            if written and not isinstance(exercise, Predict):
                for cell in exercise_cells(chapter, exercise):
                    assert not written & assigned_names("".join(cell["source"])), exercise.name

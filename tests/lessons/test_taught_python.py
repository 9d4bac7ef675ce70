"""The text names each method of the Python API before a cell calls it, a few in each chapter."""

import ast
import re
from symtable import symtable

from learnetcd import Cluster
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.lesson import Cell, Prose, Suggestion
from learnetcd_lessons.jupyter.notebook import exercise_cells
from learnetcd_lessons.terminal.output import code_cells

MAX_NEW_METHODS = 6


def api_names():
    cluster = Cluster(3)
    request = cluster.wait_for_leader().put("x", "1", wait=False)
    objects = [cluster, cluster.leader, request, cluster.messages[0]]
    return {name for instance in objects for name in dir(instance)}


def command_table():
    """Chapter 1's table of typed commands, which introduces their methods."""
    _, section = chapter_by_number(1).text("lesson.md").split("## Ask your own question")
    return section.split("```")[1].strip()


def test_each_typed_command_of_the_table_does_what_its_python_does():
    rows = [re.split(r"  +", row.strip())[:2] for row in command_table().splitlines()]
    whole_lines = {
        "--endpoints=S2": "etcdctl --endpoints=S2 put x 1",
        "any other line": "delay S1>S3 50",
    }
    for command, code in rows:
        typed = Cluster(3)
        typed.act("elect S3")
        called = typed.fork()
        typed.act(whole_lines.get(command, command))
        exec(code, {"cluster": called})
        outcomes = []
        for cluster in (typed, called):
            cluster.run(ms=2500 - cluster.now_ms)
            outcomes.append((str(cluster), cluster._runner.world.cuts))
        assert outcomes[0] == outcomes[1], command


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
    unused = api_names() - set(re.findall(r"\.(\w+)\(", command_table()))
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

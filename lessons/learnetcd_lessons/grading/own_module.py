"""One module of `my_etcd/`: put an answer into it, and tell whose code it has."""

import ast
import os
import sys
import tokenize
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.edits import released_texts
from learnetcd.util.input_limits import TEXT_FILE
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.content.answer import Answer, read_answer
from learnetcd_lessons.content.definitions import module_text, source_text
from learnetcd_lessons.content.source_file import Line, SourceFile
from learnetcd_lessons.content.splice import name_clash, replace_answer
from learnetcd_lessons.content.syntax import Import, attribute_names, code_of
from learnetcd_lessons.grading import folder

MARK = "# Yours, from exercise {label}."


def read(path: Path) -> str:
    """Read a module as Python does. Raise `UserError` if it is not valid Python."""
    TEXT_FILE.check(path.stat().st_size, path)
    try:
        with tokenize.open(path) as file:
            text = file.read()
    except SyntaxError, UnicodeError:
        raise UserError("The file is not valid UTF-8. Save it as UTF-8.") from None
    try:
        compile(text, path.name, "exec", dont_inherit=True)
    except SyntaxError as error:
        raise UserError(
            f"Line {error.lineno or 1} has a syntax error ({error.msg}). Fix it."
        ) from None
    except ValueError:
        raise UserError("The file contains a null byte. Save it as UTF-8.") from None
    return text


def write(path: Path, text: str) -> None:
    """Save a module with the encoding and the line endings that it has."""
    if not os.access(path, os.W_OK):
        raise UserError("The file is read-only. Make it writable.")
    with tokenize.open(path) as file:
        file.read()  # this sets `newlines`, to a tuple if they are mixed
        newline = file.newlines if isinstance(file.newlines, str) else "\n"
    try:
        folder.write(path, text.replace("\n", newline).encode(file.encoding))
    except UnicodeError:
        raise UserError(f"{file.encoding} cannot encode your answer. Save it as UTF-8.") from None


def answer_to(exercise: Method, text: str) -> Answer:
    """Read an answer. Raise `UserError` if it is unfit."""
    try:
        return read_answer(
            module_text(exercise.module), exercise.class_name, exercise.function, text
        )
    except SyntaxError as error:  # it has passed on another version of Python
        raise UserError(f"Your answer has a syntax error ({error.msg}). Fix it.") from None


def our_answer(exercise: Method) -> Answer:
    """Return the method that the tiny edition has."""
    return answer_to(exercise, source_text(exercise.module, exercise.qualified_name))


def has_answer(file: SourceFile, answer: Answer) -> bool:
    """Whether a module has an answer's code."""
    return all(each.matches(each.find(file)) for each in answer.definitions)


def local_imports(answer: Answer, directory: Path) -> list[str]:
    """Return the modules and packages that an answer imports from a directory."""
    modules = set[str]()
    for definition in answer.definitions:
        for node in ast.walk(definition.node):
            if isinstance(node, ast.Import):
                modules.update(alias.name for alias in node.names)
            elif isinstance(node, ast.ImportFrom) and not node.level:
                modules.add(str(node.module))
    names = {module.partition(".")[0] for module in modules} - sys.stdlib_module_names
    return sorted(
        name for name in names if (directory / f"{name}.py").exists() or (directory / name).is_dir()
    )


def check_shared_names(answer: Answer, neighbor: Answer) -> None:
    """Raise `UserError` if two answers in one module define a name differently."""
    taken = {(each.name, each.is_method): each for each in neighbor.helpers}
    for helper in answer.helpers:
        other = taken.get((helper.name, helper.is_method))
        if other and not helper.matches(other.node):
            raise name_clash(helper)


def install(file: SourceFile, new: Answer, known: Sequence[Answer], label: str, path: Path) -> None:
    """Put an answer into the module from `path`, and mark its method as the student's."""
    has_helpers = any(version.helpers for version in known)
    try:
        replace_answer(file, new, known, _used_by_siblings(path) if has_helpers else ())
    except SyntaxError as error:
        raise UserError(
            f"Your answer does not fit its layout ({error.msg}). Reformat it."
        ) from None
    mark = MARK.format(label=label)
    if mark not in file.text:
        method = file.members[new.method.name]
        file.insert(file.span_with_comments(method).start, [Line(file.margin_of(method) + mark)])


def _used_by_siblings(path: Path) -> set[str]:
    """Return the names that the other modules of its folder may take from a module."""
    names = set[str]()
    for sibling in set(path.parent.glob("*.py")) - {path}:
        with suppress(OSError, UserError):
            text = read(sibling)
            if text in released_texts().values():
                continue
            tree = ast.parse(text)
            names |= attribute_names(tree)
            for node in ast.walk(tree):
                if isinstance(node, ast.ImportFrom) and str(node.module).endswith(path.stem):
                    names.update(alias.name for alias in node.names)
    return names


def has_same_code(first: str, second: str) -> bool:
    """Whether two modules have the same definitions, in any order and layout."""
    return first == second or _definitions(first) == _definitions(second)


def _definitions(text: str) -> list[str]:
    body = ast.parse(text).body
    for statement in body:
        if isinstance(statement, ast.ClassDef):  # its fields have no `name`, and stay in order
            statement.body.sort(key=lambda member: getattr(member, "name", ""))
    return sorted(code_of(each) for each in body if not isinstance(each, Import))

"""Put a student's answer into the text of a module, in place of our method or an earlier answer.

    def newer(a, b): ...                        def newer(a, b): ...
    def advance_commit(self): ...        →      class Raft:
    print("trying it")                              def advance_commit(self): ...

A subclass would be simpler, but it could call `super()`, and a film would not show its lines.

The student may have edited the module. Only code that we put there is replaced, and any comments
that they have added to it move above it.
"""

import ast
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from learnetcd.errors import UserError
from learnetcd_lessons.content.answer import Answer, Definition, read_answer
from learnetcd_lessons.content.source_file import BLANK, Line, SourceFile, shares_a_line, span_of
from learnetcd_lessons.content.syntax import (
    Function,
    Import,
    attribute_names,
    bound_names,
    comment_text,
    import_of,
    notes_in,
    used_names,
)


@dataclass(frozen=True, slots=True)
class Spliced:
    """A module with a student's code in it."""

    text: str
    answer_lines: dict[int, int]
    """For each of the student's lines in `text`, its number in the student's own file."""


@dataclass(frozen=True, slots=True)
class _KnownNotes:
    """The comments and docstrings that came with an answer, and may therefore leave with it."""

    inner: str
    outer: set[str]


def splice(module: str, class_name: str, function: str, answer: str) -> Spliced:
    """Put an answer into one of our modules. Raise `UserError` or `SyntaxError` if it is unfit."""
    new = read_answer(module, class_name, function, answer)
    file = SourceFile(module, class_name)
    ours = file.members[function]
    file.replace(span_of(ours), new.method.indented(file.margin_of(ours)))
    _add_missing(file, new)
    origins = {number: line.origin for number, line in enumerate(file.lines, 1) if line.origin}
    return Spliced(file.text, origins)


def replace_answer(
    file: SourceFile, new: Answer, known: Sequence[Answer], exported: Collection[str] = ()
) -> None:
    """Replace whichever `known` version a student's file has, or raise `UserError`.

    Its helpers go too, unless the file still uses them, or they are `exported` to other files.
    """
    versions = [*known, new]
    old = _version_in(file, versions)
    definitions = [each for version in versions for each in version.definitions]
    notes = _KnownNotes(
        inner=" ".join(note for each in definitions for note in notes_in(each.text, each.node)),
        outer={comment for each in definitions for comment in each.outer_comments},
    )
    for previous in old.definitions:
        found = previous.find(file)
        successor = _successor(previous, new)
        if found is None or successor is None:
            continue
        if successor.text == previous.text and _is_current(file, found, successor, notes):
            continue  # it keeps the layout that the student has given it
        has_import = isinstance(found, Import) or isinstance(successor.node, Import)
        if not has_import and bound_names(found) == bound_names(successor.node):
            _rewrite(file, found, successor, notes)
        elif not successor.matches(found):
            _remove(file, previous, notes)
    _add_missing(file, new)
    obsolete = [each for each in old.helpers if _successor(each, new) is None]
    for helper in _unused(file, [each for each in obsolete if each.name not in exported]):
        _remove(file, helper, notes)


def _is_current(file: SourceFile, found: ast.stmt, new: Definition, known: _KnownNotes) -> bool:
    above, below = file.comments_around(found)
    comments = {comment_text(line) for line in (*above, *below)} & known.outer
    return comments == new.outer_comments and ast.dump(found) == ast.dump(new.node)


def _successor(previous: Definition, new: Answer) -> Definition | None:
    names = set(bound_names(previous.node))
    candidates = (each for each in new.definitions if each.is_method == previous.is_method)
    return next((each for each in candidates if names & set(bound_names(each.node))), None)


def _changed_definitions(file: SourceFile, answer: Answer) -> list[Definition]:
    """Return the definitions of an answer for which a file has other code."""
    found = {each: each.find(file) for each in answer.definitions}
    return [each for each, statement in found.items() if statement and not each.matches(statement)]


def _version_in(file: SourceFile, versions: Sequence[Answer]) -> Answer:
    """Return the version that a file has. The student may have deleted parts of it."""
    complete = [each for each in versions if all(helper.find(file) for helper in each.helpers)]
    changed = versions[0].method
    for version in (*complete, *versions):
        changes = _changed_definitions(file, version)
        if not changes:
            return version
        if version.method not in changes:
            changed = changes[0]
    name = changed.name
    raise UserError(
        f"You have edited `{name}` there, and no exercise has tested that edit. To test and "
        f"keep it, copy it into your answer. To drop it, delete `{name}` there."
    )


# --- adding ---------------------------------------------------------------------------------------


def _add_missing(file: SourceFile, answer: Answer) -> None:
    for needed in answer.provided:
        if needed.find(file):
            continue
        if not isinstance(needed.node, Import):
            raise UserError(f"Your answer uses `{needed.name}`, which is missing. Put it back.")
        _add(file, needed)  # a linter has removed it while it was unused
    for definition in answer.definitions:
        found = definition.find(file)
        if found is None:
            _add(file, definition)
        elif not definition.matches(found):
            raise name_clash(definition)
    for helper in answer.helpers:
        if not helper.is_method:
            _move_below_dependencies(file, file.globals[helper.name])
    for definition in answer.definitions:
        _check_order(file, definition)


def name_clash(definition: Definition) -> UserError:
    """Return the error for a helper whose name means something else in the file."""
    return UserError(
        f"It already uses the name `{definition.name}` for something else. "
        f"Rename `{definition.name}` in this answer."
    )


def _add(file: SourceFile, definition: Definition) -> None:
    body = file.tree.body
    above = body[: body.index(file.class_)]
    if definition.is_method:
        lines = definition.indented(file.margin_of(file.class_.body[0]))
        file.insert(file.span_with_comments(file.class_).stop, [BLANK, *lines])
    elif isinstance(definition.node, Import):
        ends = [span_of(each).stop for each in above if isinstance(each, Import)]
        file.insert(min(ends, default=0), definition.indented(""))
    else:
        ends = [file.span_with_comments(each).stop for each in above[-1:]]
        file.insert(max(ends, default=0), [BLANK, BLANK, *definition.indented("")])


def _move_below_dependencies(file: SourceFile, helper: ast.stmt) -> None:
    span = file.span_with_comments(helper)
    needed = [file.globals[name] for name in _needed_on_import(file, helper)]
    ends = [file.span_with_comments(each).stop for each in needed]
    if ends and max(ends) > span.stop:
        lines = [Line(line.text.rstrip("\r\n"), line.origin) for line in file.lines[span]]
        file.insert(max(ends), [BLANK, BLANK, *lines])
        file.replace(_with_blank_lines(file, span), [])


def _needed_on_import(file: SourceFile, statement: ast.stmt) -> set[str]:
    """Return the globals that must be defined above a statement."""
    defined = file.globals
    if isinstance(statement, Function | ast.ClassDef):
        nodes = [node for each in _evaluated_heading(statement) for node in ast.walk(each)]
        return {node.id for node in nodes if isinstance(node, ast.Name)} & defined.keys()
    names = list(used_names(statement) & defined.keys())
    for name in names:  # the list grows, because the statement may call what it uses
        names += (used_names(defined[name]) & defined.keys()) - set(names)
    return set(names)


def _evaluated_heading(statement: Function | ast.ClassDef) -> list[ast.AST]:
    """What Python evaluates to make a definition, which leaves out its annotations."""
    if isinstance(statement, ast.ClassDef):
        return [*statement.decorator_list, *statement.bases, *statement.keywords]
    arguments = statement.args
    return [*statement.decorator_list, *arguments.defaults, *filter(None, arguments.kw_defaults)]


def _check_order(file: SourceFile, definition: Definition) -> None:
    """A decorator or a default value cannot use what the file defines further down."""
    if definition.is_method and (
        late := _needed_on_import(file, definition.node) & file.late_names
    ):
        raise UserError(
            f"`{min(late)}` is defined after `{definition.name}`, so use it only in the body."
        )


# --- replacing and removing -----------------------------------------------------------------------


def _rewrite(file: SourceFile, found: ast.stmt, definition: Definition, known: _KnownNotes) -> None:
    if not shares_a_line(found, file.tree.body):
        lines = definition.indented(file.margin_of(found))
        file.replace(file.span_with_comments(found), [*_own_notes(file, found, known), *lines])


def _remove(file: SourceFile, definition: Definition, known: _KnownNotes) -> None:
    found = definition.find(file)
    if found is None or shares_a_line(found, file.tree.body):
        return
    kept = _own_notes(file, found, known)
    span = file.span_with_comments(found)
    if isinstance(found, Import):
        if others := [name for name in bound_names(found) if name != definition.name]:
            kept.append(Line(ast.unparse(import_of(found, others))))
    elif not kept:
        span = _with_blank_lines(file, span)
    file.replace(span, kept)


def _with_blank_lines(file: SourceFile, span: slice) -> slice:
    """Extend a definition's lines by the one or two blank ones that were added above it."""
    start = span.start
    while start > max(0, span.start - 2) and file.lines[start - 1].text.isspace():
        start -= 1
    return slice(start, span.stop)


def _own_notes(file: SourceFile, statement: ast.stmt, known: _KnownNotes) -> list[Line]:
    """Return, as comments, what the student has added to a statement's comments and docstrings."""
    above, below = file.comments_around(statement)
    inner = notes_in(file.text_at(span_of(statement)), statement)
    moved = [note for note in inner if f" {note} " not in f" {known.inner} "]
    moved += [note for note in map(comment_text, below) if note and note not in known.outer]
    kept = [Line(line) for line in above if comment_text(line) not in known.outer]
    return kept + [Line(f"{file.margin_of(statement)}# {note}") for note in moved]


def _unused(file: SourceFile, helpers: list[Definition]) -> list[Definition]:
    """Return the helpers that the rest of the file does not use, even through one another."""
    if not helpers:
        return []
    found = [helper.find(file) for helper in helpers]
    statements = [*file.tree.body, *file.class_.body, *file.class_.decorator_list]
    rest = [each for each in statements if each not in (file.class_, *found)]
    names = {name for each in rest for name in used_names(each)}
    attributes = {name for each in rest for name in attribute_names(each)}

    def is_used(helper: Definition) -> bool:
        if helper.is_method:
            return helper.name in attributes
        if isinstance(helper.node, Import):
            return helper.name.partition(".")[0] in names
        return not names.isdisjoint(bound_names(helper.node))

    unused = [helper for helper in helpers if not is_used(helper)]
    return unused if unused == helpers else _unused(file, unused)

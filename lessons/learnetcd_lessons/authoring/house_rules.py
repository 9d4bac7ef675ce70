"""Additional lint rules for the chapters that ship with learnetcd.

- **Explanations.** Every wrong answer gets a reason (`why`).
- **Closing sections.** The text ends with "Key terms" and "Further reading".
- **Self-contained text.** A chapter states each claim itself, and relies on no outside text.
- **Transcripts for a person.** Outside the v2 sections, a transcript is not a shell script.
- **Stable numbers.** Everything that the first edition had keeps its number, and newer exercises
  state theirs.
- **Fairness.** No generic cheat passes a scripted exercise (`cheats`), and the second solution of a
  code exercise is more than the first one with other names.
"""

import ast
import re
from collections.abc import Iterator

from learnetcd.view_model.transcript_format import parse_steps
from learnetcd_lessons.authoring.cheats import accepted_cheats
from learnetcd_lessons.checks.exercise import BreakIt, Code, MakeIt, Predict, Right
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.chapter.chapter import wrong_options
from learnetcd_lessons.content.lesson import TerminalPart
from learnetcd_lessons.old_files.retired_exercises import find_retired

CLOSING_SECTIONS = ["Key terms", "Further reading"]
ARTICLE = re.compile(r"\b(?:the|an|this) article\b", re.I)
QUOTED = re.compile(r"""'[^']*'|"[^"$]*\"""")
"""Quoted text in a shell command. Double quotes count only if they contain no `$`."""
DOCUMENTED = ast.Module | ast.ClassDef | ast.FunctionDef
SCRIPTING = {
    "a loop or a condition": r"(^|[;|] *)(until|while|for|if) ",
    "a function": r"\w\(\)",
    "a background job": r"(?<![&>])&(?!&)",
    "several commands": r";|&&|\|\|",
    "a signal or a process ID": r"\bkill\b|\$(!|m\d|leader|followers)",
    "a substitution": r"\$\(|`",
    "a redirection": r"[<>]",
}


def violations(chapter: Chapter) -> Iterator[str]:
    """Yield a message for each violation of these rules."""
    yield from style_violations(chapter)
    for exercise in chapter.exercises:
        if isinstance(exercise, MakeIt | BreakIt):
            yield from (f"{exercise.name}: {cheat}" for cheat in accepted_cheats(chapter, exercise))


def style_violations(chapter: Chapter) -> Iterator[str]:
    """Yield the violations that can be found without running anything."""
    sections = re.findall(r"^## (.+)$", chapter.text("lesson.md"), re.M)
    if sections[-2:] != CLOSING_SECTIONS:
        yield "lesson.md must end with the sections 'Key terms' and 'Further reading'"
    for path in ("lesson.md", "exercises.py"):
        unwrapped = " ".join(chapter.text(path).split())
        if ARTICLE.search(unwrapped):
            yield f"{path} mentions the article; state the claim in its own right"
    yield from _check_transcripts(chapter)
    yield from _check_explanations(chapter)
    yield from _check_numbering(chapter)
    yield from _check_copied_solutions(chapter)


def _check_transcripts(chapter: Chapter) -> Iterator[str]:
    for part in chapter.body():
        if isinstance(part, TerminalPart) and "v2" not in part.apis:
            commands = (step.text for step in parse_steps(part.text) if step.kind == "command")
            for command in commands:
                if feature := scripting_in(command):
                    yield f"lesson.md: `{command}` has {feature}; write what a person would type"


def scripting_in(command: str) -> str:
    """Name the first thing in a command that belongs in a script, or return ""."""
    code = QUOTED.sub("''", command)
    return next((name for name, pattern in SCRIPTING.items() if re.search(pattern, code)), "")


def _check_explanations(chapter: Chapter) -> Iterator[str]:
    for exercise in chapter.exercises:
        rounds = exercise.rounds if isinstance(exercise, Predict) else ()
        for number, round_ in enumerate(rounds, 1):
            if not (round_.why or all(option.why for option in round_.options)):
                yield f"{exercise.name}: question {number} needs a `why`"
    for quiz in chapter.quizzes:
        has_reason = any(option.why for option in quiz.options if isinstance(option, Right))
        if not (has_reason or all(option.why for option in wrong_options([quiz]))):
            yield f"{quiz.name}: the correct answer needs a `why`"


def _check_numbering(chapter: Chapter) -> Iterator[str]:
    first_edition = chapter.released
    quizzes = [quiz.name for quiz in chapter.quizzes]
    for released, current in (
        ([name for name in first_edition.exercises if not find_retired(name)], chapter.names()),
        (first_edition.quizzes, quizzes),
    ):
        if list(current[: len(released)]) != list(released):
            yield f"exercises.py: learners' files require {', '.join(released)}, in this order"
    for exercise in chapter.exercises:
        if not (exercise.number or exercise.name in first_edition.exercises):
            yield f"{exercise.name} needs a `number`, which keeps it stable if the text changes"
        if chapter.is_lettered and not exercise.letter:
            yield f"{exercise.name} needs a `letter`, which keeps it stable if the text changes"


def _check_copied_solutions(chapter: Chapter) -> Iterator[str]:
    names = ("solution.py", "second.py")
    for exercise in chapter.exercises:
        has_both = all(chapter.has_file(f"{exercise.name}/{name}") for name in names)
        if isinstance(exercise, Code) and has_both:
            first, second = (_code_structure(chapter.attempt(exercise, name)) for name in names)
            if first and first == second:
                yield f"{exercise.name}/second.py only renames solution.py; use another design"


def _code_structure(code: str) -> list[object]:
    """Return the syntax and the constants of some code, without its names and docstrings."""
    try:
        tree = ast.parse(code)
    except SyntaxError:  # running the file reports this
        return []
    for node in ast.walk(tree):
        if isinstance(node, DOCUMENTED) and ast.get_docstring(node):
            del node.body[0]
    return [node.value if isinstance(node, ast.Constant) else type(node) for node in ast.walk(tree)]

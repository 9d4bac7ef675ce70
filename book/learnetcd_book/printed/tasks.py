"""What a chapter asks of its reader on paper: quizzes, exercises and alerts.

An exercise is known by its title, here and in the appendix. Its name appears only in its command.
"""

import re
import shlex
from collections.abc import Sequence

from learnetcd_book.printed.answers import Answers, prediction_answer, quiz_answer
from learnetcd_book.printed.markup import block_list, blocks, call, inline, listing, raw
from learnetcd_book.printed.predictions import predictions
from learnetcd_book.printed.solutions import Solution
from learnetcd_lessons.checks.client_programs.scenarios import CHECK_LIMITS
from learnetcd_lessons.checks.exercise import Code, Commands, Exercise, OwnMember, Predict, Quiz
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.grading import answer_sheet, folder
from learnetcd_lessons.terminal.messages import title_with_note

MAX_UNBROKEN_LINES = 16
"""A longer listing at the end of an exercise may break across pages."""

MAX_STUB_LINES = 45
"""A longer file is better read in an editor."""

MAX_EXAMPLE_LINES = 2
"""A file of commands with no more lines than this only shows where to write."""

MAX_SHORT_OPTIONS = 75
"""Options with no more characters than this in all share a line."""

BOILERPLATE = re.compile(r'\A\s*"""[^\n]*"""\n|^ +raise NotImplementedError$\n?', re.M)
"""A stub's first line, which repeats its title, and the placeholder for each body."""

FIELD_COMMENTS = re.compile(r"^# \w+:\n(?:#  .*\n)+", re.M)
"""A stub's description of a class, with a line such as `#   term: int` for each field."""


def quiz_box(quiz: Quiz, title: str, answers: Answers) -> str:
    """Return a question with its options, and add its answer to the appendix."""
    options = [option.text for option in answer_sheet.shuffled_options(quiz)]
    layout = "choices" if len("".join(options)) <= MAX_SHORT_OPTIONS else "options"
    body = blocks(quiz.question) + call(layout, *map(inline, options))
    return call("quiz", inline(title), answers.add(title, inline(quiz_answer(quiz))), body)


def exercise_box(
    owner: Chapter, exercise: Exercise, solution: Solution, answers: Answers, known: dict[str, str]
) -> str:
    """Return an exercise, and add its answers, or its hints and solution, to the appendix.

    `known` maps the descriptions of classes that the chapter has printed to their exercise's title.
    """
    body = block_list(exercise.task.replace(CHECK_LIMITS, "").strip())
    if isinstance(exercise, Predict):
        body += predictions(exercise)
        kind = "Answers"
        entry = call("enum", *(inline(prediction_answer(round_)) for round_ in exercise.rounds))
    else:
        body += _given_file(owner, exercise, known)
        kind = "Hints"
        first, second, _ = owner.hints(exercise)  # the third nearly solves it
        # As a block, the first hint does not share a line with the title.
        entry = call("ragged", blocks(f"*Hint 1.* {first}")) + blocks(f"*Hint 2.* {second}")
    if solution.markup:
        kind += f" and {solution.kind}"
        entry += call("keep-with-next", inline(f"*Our {solution.kind}*")) + solution.markup
    note = answers.add(exercise.title, entry, kind)
    command = f"learnetcd lesson check {owner.name_of(exercise)}"
    return _box("Exercise", title_with_note(exercise), note, body, command)


def alert_box(chapter: Chapter, section: str, title: str, text: str) -> str:
    """Return an incident's alert, with the command that opens its section."""
    command = f"learnetcd lesson {chapter.number} --section {shlex.quote(section)}"
    return _box("Alert", title, "", block_list(text), command)


def _box(kind: str, title: str, note: str, body: Sequence[str], command: str) -> str:
    *others, last = body
    # The command should not begin a page. But a long listing would move whole, and leave a gap.
    is_long = last.count("\\n") > MAX_UNBROKEN_LINES
    text = "".join(others) + (last if is_long else call("keep-with-next", last))
    return call("exercise", inline(kind), inline(title), note, text, raw(command))


def _given_file(owner: Chapter, exercise: Exercise, known: dict[str, str]) -> list[str]:
    """Return a listing of the code or the commands that an exercise starts from, if it has one."""
    if not isinstance(exercise, Code | Commands) or isinstance(exercise, OwnMember):
        return []
    stub = folder.strip_task_comment(folder.stub(owner, exercise))
    if isinstance(exercise, Commands):
        return [listing(stub)] if len(stub.strip().splitlines()) > MAX_EXAMPLE_LINES else []
    if stub.count("\n") > MAX_STUB_LINES:
        return []
    for comment in FIELD_COMMENTS.findall(stub):
        if all(f".{field}" in exercise.task for field in re.findall(r"^#   (\w+)", comment, re.M)):
            stub = stub.replace(comment, "")  # the task describes these fields
        elif (title := known.setdefault(comment, exercise.title)) != exercise.title:
            stub = stub.replace(comment, f"{comment.splitlines()[0]} as in “{title}”\n")
    return [listing(BOILERPLATE.sub("", stub), "python")]

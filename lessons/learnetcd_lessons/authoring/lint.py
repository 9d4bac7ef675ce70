"""The linter, which reports the problems in a chapter that can be detected automatically.

    chapter 3, grant_vote/wrong/longer_log_wins.py: expected "its own ends with 2@1"; got ...

- **Text.** Every referenced symbol, scene, exercise, quiz, claim and term exists.
- **Order.** The numbers of the required exercises ascend through the text.
- **Solutions.** The stub fails, every correct solution passes, and every incorrect one gets its
  expected feedback.
- **Hints.** There are three, and the commands in the last one stop one command short of the goal.
- **Leaks.** No line of a solution appears in anything a learner reads before solving the exercise:
  the preceding text and code, the task, or a hint.

The chapters that ship with learnetcd must also follow `house_rules`.

Left out: whether the chapter is good. Read it aloud.
"""

import ast
import re
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.raft.rules import Rules
from learnetcd.etcd.tracing import Rule
from learnetcd.stepping.simulator.language import library, scene_runner
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd_lessons.authoring import house_rules
from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.checks.configurations import FORMS
from learnetcd_lessons.checks.exercise import (
    Code,
    Exercise,
    LabStage,
    Method,
    OwnMember,
    Predict,
    Quiz,
    Right,
    Wrong,
)
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import (
    WITHHELD_COMMAND,
    Chapter,
    chapters,
    is_scene_exercise,
    suffix,
)
from learnetcd_lessons.content.chapter.chapter import wrong_options
from learnetcd_lessons.content.claims import CLAIMS
from learnetcd_lessons.grading import answer_sheet, folder, grader_process
from learnetcd_lessons.grading.grader import grade_exercise
from learnetcd_lessons.old_files.first_edition import is_builtin_chapter

MIN_LEAK_CHARS = 24
"""A solution line with fewer characters than this is too short to count as a leak."""
MIN_LEAK_NODES = 9
"""An expression with fewer AST nodes than this is too small to count as a leak."""
MIN_WRONG_SOLUTIONS = 2
"""The minimum number of incorrect solutions that each exercise must provide."""
STATEMENT_COUNT = 3


def lint(chapter: Chapter) -> list[str]:
    """Return a message for each problem in a chapter, naming the file concerned."""
    problems = [
        *_check_text(chapter),
        *_check_scenes(chapter),
        *_check_statements(chapter),
        *(problem for quiz in chapter.quizzes for problem in _check_quiz(quiz)),
    ]
    for exercise in chapter.exercises:
        problems += _check_exercise(chapter, exercise)
    if is_builtin_chapter(chapter.package):
        problems += house_rules.violations(chapter)
    return [f"chapter {chapter.number}, {problem}" for problem in problems]


def rules_missing_from_chapters() -> list[str]:
    """Return the source symbols of the rules that no chapter shows yet."""
    included_symbols = {
        part.symbol
        for chapter in chapters()
        for part in lesson.parse(chapter.full_text())
        if isinstance(part, lesson.Source)
    }
    rules = (getattr(Rules(), field) for field in Rules.__slots__)
    sources = (rule.source for rule in rules if isinstance(rule, Rule))
    return [source for source in sources if source not in included_symbols]


# --- the text -------------------------------------------------------------------------------------


def _check_text(chapter: Chapter) -> Iterator[str]:
    """Check that the text's references exist, and that it includes every exercise and quiz."""
    try:
        parts = lesson.parse(chapter.full_text())
    except UserError as error:
        yield f"lesson.md: {error}"
        return
    for part in parts:
        if isinstance(part, lesson.Source):
            try:
                lesson.source_text(part.symbol)
            except UserError:
                yield f"lesson.md: there is no {part.symbol}"
    forms = {part.form for part in parts if isinstance(part, lesson.FormPart)}
    yield from (f"lesson.md: there is no form {name}" for name in sorted(forms - {*FORMS}))
    quizzes = {part.quiz for part in parts if isinstance(part, lesson.QuizPart)}
    exercises = {part.exercise for part in parts if isinstance(part, lesson.ExercisePart)}
    exercises = {name for name in exercises if chapter.owner_of(name) is chapter}
    own = [exercise for exercise in chapter.exercises if not exercise.shown_in]
    for included, items in ((quizzes, chapter.current_quizzes()), (exercises, own)):
        names = {item.name for item in items}
        yield from (f"lesson.md: there is no {name}" for name in sorted(included - names))
        yield from (f"lesson.md does not show {name}" for name in sorted(names - included))
    for claim in lesson.find_markup_roles(chapter.full_text(), "claim"):
        if claim not in CLAIMS:
            yield f"lesson.md: there is no claim {claim}"
    for term in lesson.find_markup_roles(chapter.full_text(), "term"):
        if term not in GLOSSARY:
            yield f"lesson.md: {term!r} is not in the glossary"


def _check_statements(chapter: Chapter) -> Iterator[str]:
    if (count := len(chapter.statements)) != STATEMENT_COUNT:
        yield f"exercises.py: expected {STATEMENT_COUNT} statements; found {count}"


def _check_scenes(chapter: Chapter) -> Iterator[str]:
    """Check that referenced scenes exist, and that the chapter's scenes prove their claims."""
    with suppress(UserError):  # `_check_text` reports a text that cannot be parsed
        if not chapter.referenced_scenes():
            yield "lesson.md needs a scene, because a chapter opens on its first one"
        # Retired quizzes are not shown, but their feedback still names scenes.
        refuting = (option.refuted_by for option in wrong_options(chapter.quizzes))
        for name in dict.fromkeys([*chapter.referenced_scenes(), *refuting]):
            try:
                chapter.shown_scene(name)
            except UserError:
                yield f"there is no scene {name}"
    for name in chapter.scene_names():
        if name in library.scene_names():
            yield f"scenes/{name}.txt: the library already has a scene with this name"
        result = scene_runner.play(chapter.scene(name))
        yield from (f"scenes/{name}.txt: {mismatch}" for mismatch in result.mismatches)


# --- quizzes --------------------------------------------------------------------------------------


def _check_quiz(quiz: Quiz) -> Iterator[str]:
    """Check for one correct answer and at least two wrong ones, and that their beliefs exist."""
    right = [option for option in quiz.options if isinstance(option, Right)]
    if len(right) != 1 or len(quiz.options) < 3:  # one right, two wrong
        yield f"{quiz.name}: expected one correct answer and at least two wrong ones"
    for option in quiz.options:
        if isinstance(option, Wrong) and option.belief and option.belief not in BELIEFS:
            yield f"{quiz.name}: there is no misconception {option.belief}"


# --- exercises ------------------------------------------------------------------------------------


def _check_exercise(chapter: Chapter, exercise: Exercise) -> Iterator[str]:
    """Check an exercise's stub, solutions and hints, and that nothing leaks the answer."""
    yield from (f"{exercise.name}: {problem}" for problem in _check_hints(exercise))
    position = chapter.number_of(exercise)
    if exercise.number not in (0, position):  # 0 means that it states no number
        yield f"{exercise.name}: its number must be {position}, to avoid a gap or a duplicate"
    if isinstance(exercise, OwnMember) and exercise.run_servers:
        return  # `make oracle` plays it with the real etcd
    if isinstance(exercise, LabStage):
        return  # the stages share their solutions and mistakes, which have tests of their own
    if isinstance(exercise, Predict) and (problems := [*_check_rounds(exercise)]):
        yield from (f"{exercise.name}: {problem}" for problem in problems)
        return
    stub = folder.stub(chapter, exercise)
    if _grade_attempt(chapter, exercise, stub).passed:
        yield f"{exercise.name}: the stub passes, so there is nothing to do"
    if isinstance(exercise, Predict):
        sheet = _with_correct_answers(exercise, stub)
        if not _grade_attempt(chapter, exercise, sheet).passed:
            yield f"{exercise.name}: the correct answers do not pass"
        return
    yield from _check_solutions(chapter, exercise)
    yield from _check_last_hint(chapter, exercise)


def _check_hints(exercise: Exercise) -> Iterator[str]:
    levels = [" ".join(level.split()) for level in exercise.hints.levels]
    if not all(levels) or len({*levels}) < len(levels):
        yield "expected three different hints"
    if not levels[0].endswith("?"):
        yield "the first hint must be a question"


def _check_rounds(exercise: Predict) -> Iterator[str]:
    """Each question must have exactly one right answer."""
    for number, round_ in enumerate(exercise.rounds, 1):
        try:
            answer_sheet.correct_index(round_)
        except UserError as error:
            yield f"question {number}: {error}"


def _with_correct_answers(exercise: Predict, sheet: str) -> str:
    for number, round_ in enumerate(exercise.rounds, 1):
        letter = "ABCDEFGH"[answer_sheet.correct_index(round_)]
        sheet = answer_sheet.with_answer(sheet, number, letter)
    return sheet


def _check_solutions(chapter: Chapter, exercise: Exercise) -> Iterator[str]:
    """Check that correct solutions pass and that incorrect ones get the expected feedback."""
    extension = suffix(exercise)
    for name in ("solution", "second"):
        if not chapter.has_attempt(exercise, f"{name}{extension}"):
            yield f"{exercise.name}/{name}{extension} is missing"
    wrong_count = 0
    for attempt in chapter.attempts(exercise):
        result = _grade_attempt(chapter, exercise, attempt.text)
        if "/wrong/" in attempt.path:
            wrong_count += 1
            expected = attempt.expected_feedback
            if not expected:
                yield f"{attempt.path}: a line '# gets: ...' must quote the expected feedback"
            elif result.passed or expected not in _collapse_whitespace(result.sentence):
                yield f"{attempt.path}: expected {expected!r}; got {result.sentence!r}"
            continue
        if not result.passed:
            yield f"{attempt.path} does not pass: {result.sentence}"
        yield from _find_solution_leaks(chapter, exercise, attempt.text)
    if wrong_count < MIN_WRONG_SOLUTIONS:
        path = f"{exercise.name}/wrong/"
        yield f"{path} needs at least {MIN_WRONG_SOLUTIONS} files; found {wrong_count}"


def _check_last_hint(chapter: Chapter, exercise: Exercise) -> Iterator[str]:
    """Check that the commands in the last hint stop exactly one step short of the goal."""
    if not is_scene_exercise(exercise):
        return
    path = f"{exercise.name}/near.txt"
    if not chapter.has_file(path):
        yield f"{path} is missing; it holds the commands of the last hint"
        return
    text = chapter.attempt(exercise, "near.txt")
    if _grade_attempt(chapter, exercise, text).passed:
        yield f"{path} reaches the goal; leave the last command to the learner"
    with_last_command = WITHHELD_COMMAND.sub(r"\1", text)
    result = _grade_attempt(chapter, exercise, with_last_command)
    if not WITHHELD_COMMAND.search(text) or not result.passed:
        yield f"{path} and its line '# then: COMMAND' do not reach the goal: {result.sentence}"


def _grade_attempt(chapter: Chapter, exercise: Exercise, text: str) -> ExerciseResult:
    """Grade an attempt. It is our own code, so it can run in this process, which is faster."""
    with tempfile.TemporaryDirectory(prefix="learnetcd-lint-") as name:
        path = Path(name) / chapter.file_of(exercise)
        path.write_text(text, encoding="utf-8")
        if isinstance(exercise, Code):
            return grader_process.grade_in_process(exercise, path)
        return grade_exercise(chapter, exercise, path)


# --- leaks ----------------------------------------------------------------------------------------


def _find_solution_leaks(chapter: Chapter, exercise: Exercise, solution: str) -> Iterator[str]:
    """Report the parts of a solution that appear in text the learner reads beforehand."""
    if exercise.shown_in:
        return
    stub = folder.stub(chapter, exercise)
    texts = {
        **_texts_before_exercise(chapter, exercise),
        "the task": exercise.task,
        "a hint": " ".join(exercise.hints.levels),
    }
    for line in _distinctive_lines(exercise, solution):
        if line in _collapse_whitespace(stub):
            continue
        for location, text in texts.items():
            if line in _collapse_whitespace(text):
                yield f"{exercise.name}: {location} gives away {line!r}"
    if isinstance(exercise, Code):
        expressions = _expressions_by_structure(solution)
        added = expressions.keys() - _expressions_by_structure(stub).keys()
        for location, text in texts.items():
            if common := added & _expressions_by_structure(text).keys():
                yield f"{exercise.name}: {location} gives away {expressions[min(common)]!r}"


def _texts_before_exercise(chapter: Chapter, exercise: Exercise) -> dict[str, str]:
    """Return the text before the exercise, and all source code that the chapter shows unfolded.

    Each key says where its text is, in words that fit into a message. Errors in the chapter are
    ignored here, because `_check_text` reports them.
    """
    with suppress(UserError):
        texts: dict[str, str] = {}
        is_before = True
        for part in lesson.parse(chapter.full_text()):
            if part == lesson.ExercisePart(exercise.name):
                is_before = False
            match part:
                case lesson.Source(symbol) if chapter.exercise_solved_by(symbol) is not exercise:
                    with suppress(UserError):
                        texts[f"lesson.md, by showing {symbol},"] = lesson.source_text(symbol)
                case lesson.Prose(text) | lesson.Cell(text) if is_before:
                    texts["lesson.md"] = texts.get("lesson.md", "") + f"\n{text}"
        return texts
    return {}


def _distinctive_lines(exercise: Exercise, solution: str) -> list[str]:
    """Return a solution's distinctive lines: its long statements, or its commands as one line."""
    if is_scene_exercise(exercise):
        _header, _, body = solution.partition("\n\n")
        # In a scene, these symbols begin a note or an expectation rather than a command.
        lines = [line for line in body.split("\n") if line and line[0] not in "#>|?=!"]
        return [_collapse_whitespace(" ".join(lines))]
    code = re.sub(r'""".*?"""', "", solution, flags=re.DOTALL)
    lines = [line.strip() for line in code.split("\n")]
    if isinstance(exercise, Method):  # the text has to teach the calls that the method makes
        lines = [line for line in lines if not re.match(r"self\.\w+\(", line)]
    return [
        line
        for line in map(_collapse_whitespace, lines)
        if len(line) >= MIN_LEAK_CHARS and not line.startswith(("def ", "from ", "import ", "#"))
    ]


def _expressions_by_structure(text: str) -> dict[str, str]:
    """Return the larger expressions in some code, keyed by their structure.

    Variable names are ignored, so `theirs >= (voter.last_term, voter.last_index)` also matches code
    that names its variables differently.
    """
    try:
        tree = ast.parse(text)
    except SyntaxError:  # prose
        return {}
    expressions = {}
    for node in ast.walk(tree):
        if isinstance(node, ast.expr) and sum(1 for _ in ast.walk(node)) >= MIN_LEAK_NODES:
            shape = re.sub(r"Name\(id='\w+'", "Name(", ast.dump(node))
            expressions[shape] = ast.unparse(node)
    return expressions


def _collapse_whitespace(text: str) -> str:
    return " ".join(text.split())

"""The messages that `learnetcd lesson` prints about exercises, results and chapters."""

from __future__ import annotations

import difflib
from itertools import zip_longest
from math import ceil
from pathlib import Path
from string import ascii_uppercase
from textwrap import fill, wrap

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import conditions, scene_commands
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.reader_text import reader_text
from learnetcd.util.text import count, read_text, shorten
from learnetcd_lessons.assignments.handout import read_handout
from learnetcd_lessons.checks import configurations
from learnetcd_lessons.checks.exercise import (
    Code,
    Exercise,
    LabStage,
    OwnMember,
    Predict,
    Quiz,
)
from learnetcd_lessons.checks.verdict import ExerciseResult
from learnetcd_lessons.content import claims, editor, lesson, unnumbered, walk, worked
from learnetcd_lessons.content.chapter import (
    Chapter,
    chapter_by_id,
    chapter_by_number,
    chapters,
    exercise_by_id,
    exercise_or_none,
    heading_of,
    ids_of,
    is_scene_exercise,
    label_of,
    name_of,
    suffix,
    title_of,
)
from learnetcd_lessons.content.course import INSIDE_ROUTE, PATHS, CoursePath, listed_routes
from learnetcd_lessons.content.offers import AS_COMMAND, offer_after
from learnetcd_lessons.grading.answer_sheet import shuffled_options
from learnetcd_lessons.grading.folder import (
    QUIZ_FILE,
    file_name,
    open_scene_command,
    path_of,
    strip_task_comment,
    subfolder_name,
)
from learnetcd_lessons.grading.progress import ExerciseProgress, Progress
from learnetcd_lessons.terminal.output import Output, answer_with_output, outputs
from learnetcd_lessons.terminal.wrap import WIDTH, wrap_feedback, wrap_prose

COLUMN = 28
"""The column at which the meaning of a command starts."""
TITLE_WIDTH = 47
"""What a row of the overview has left, after the longest name and label."""
READER_COMMANDS = {
    "Clients": [
        ("etcdctl put x 1", "any etcdctl command; --endpoints=S2 chooses the member"),
        ("sleep 2", "let two seconds pass"),
    ],
    "Faults": [
        (form.example, form.meaning.partition(" (")[0])
        for form in scene_commands.FORMS
        if reader_text(form.example) == form.example
    ],
}
OUTPUT_UNAVAILABLE = (
    "To see the output, use the notebook (learnetcd lab) or the book (learnetcd book)."
)
"""Shown in place of a cell's output if the cell needs the `lab` extra and it is missing."""


def format_overview(progress: Progress | None) -> str:
    """All parts and their chapters, with the learner's progress in each exercise."""
    lines = [line for page in unnumbered.OPENING_PAGES for line in format_entry(page.name, page)]
    lines.append("")
    for route in listed_routes():
        lines += [route.heading, "=" * len(route.heading), *wrap(route.advice, WIDTH), ""]
        for page in route.pages():
            if isinstance(page, Chapter):
                lines += format_entry(f"{page.number:>2}", page) + format_exercises(page, progress)
            else:
                lines += format_entry(page.name, page)
        lines.append("")
    for page in unnumbered.REFERENCES:
        lines += format_entry(page.name, page)
    return "\n".join(lines)


def format_entry(name: str, page: Chapter | unnumbered.UnnumberedPage) -> list[str]:
    """A page's lines in the overview. They begin with the number or the name that opens it."""
    return [f"{name}  {page.title}", format_aside(page.summary)]


def format_exercises(chapter: Chapter, progress: Progress | None) -> list[str]:
    """List a chapter's exercises and incidents: each title, then its name and its label."""
    lessons_dir = progress.folder if progress else None
    progress = progress or Progress(Path())  # without a folder, nothing is done yet
    lines = []
    for id_ in ids_of(chapter):
        state = progress.for_exercise(id_)
        notes = optional_note(id_, lessons_dir) + progress_note(state)
        name, label = name_of(id_), label_of(id_)
        names = label if name == label else f"{name:<21} {label}"
        lines += format_row(progress_symbol(state), title_of(id_), notes, names)
    for id_ in progress.solved_retired_ids():
        if chapter_by_id(id_) is chapter:
            lines += format_row("x", title_of(id_), " (no longer in the course)", label_of(id_))
    for incident in chapter.incidents():
        symbol = "x" if incident.name in progress.incidents else "."
        name = incident.name.removeprefix("on-call-")
        lines += format_row(symbol, f"On call: {incident.title}", " (optional)", name)
    return lines


def format_row(symbol: str, title: str, notes: str, names: str) -> list[str]:
    """Format an exercise's row. Notes that do not fit beside the title go below it."""
    if len(title + notes) <= TITLE_WIDTH:
        return [f"    {symbol} {title + notes:<{TITLE_WIDTH}} {names}"]
    return [f"    {symbol} {title:<{TITLE_WIDTH}} {names}", f"        {notes.strip()}"]


def format_compact_overview(progress: Progress | None) -> str:
    """The whole course on a small screen: progress in each chapter, and the paths."""
    cells = []
    for chapter in chapters():
        title = shorten(chapter.title, 27)
        cells.append(f"{chapter.number:>2} {title:<27} {progress_symbols(chapter, progress):<8}")
    half = ceil(len(cells) / 2)
    rows = zip_longest(cells[:half], cells[half:], fillvalue="")
    lines = [f"{left} {right}".rstrip() for left, right in rows]
    return "\n".join([*lines, format_totals_and_paths(progress)])


def format_totals_and_paths(progress: Progress | None) -> str:
    """What follows a list of the chapters: the meaning of its symbols, and the paths."""
    counted = (progress or Progress(Path())).chapters()
    symbols = "".join(progress_symbols(chapter, progress) for chapter in counted)
    lines = [f"x done ({symbols.count('x')} of {len(symbols)})   - skipped   . to do"]
    for path in PATHS.values():
        numbers = format_ranges([chapter.number for chapter in path.chapters()])
        lines.append(f"{path.name:<10} {numbers:<22} {path.time:<7} {path.audience}")
    return "\n".join(lines)


def format_ranges(numbers: list[int]) -> str:
    """Format ascending numbers compactly: `1 4 10-14`."""
    runs: list[list[int]] = []
    for number in numbers:
        if runs and number == runs[-1][-1] + 1:
            runs[-1].append(number)
        else:
            runs.append([number])
    return " ".join(map(format_consecutive, runs))


def format_consecutive(numbers: list[int]) -> str:
    """Format consecutive numbers, as a range if there are more than two."""
    if len(numbers) > 2:
        return f"{numbers[0]}-{numbers[-1]}"
    return " ".join(map(str, numbers))


def next_step_text(progress: Progress | None, first: int = 1) -> str:
    """The next thing to do, with the commands for it; without a folder, the first chapter."""
    if progress is None:
        return (
            f"For a one-hour tour:  learnetcd lesson {unnumbered.HOUR.name}\n"
            f"To start reading:     learnetcd lesson {first}\n"
            "To do the exercises:  learnetcd lesson start DIR"
        )
    next_id = progress.next_id()
    if next_id is None:
        return f"You have completed the course.{optional_route_note(progress)}"
    path = PATHS.get(progress.path)
    number = chapter_by_id(next_id).number
    is_over = path is not None and next_id not in path.ids()
    done = f"You have completed the {progress.path} path.\n" if is_over else ""
    if page := progress.tutorial_before(next_id):
        if page is unnumbered.FAULT_TEST:
            lead = f"Next: the notebook {page.file_name}, which ends the first part"
        else:
            relation = "with" if page.has_exercise else "and then"
            lead = f"Next: the notebook {page.file_name}, {relation} {heading_of(next_id)}"
        return (
            f"{done}{wrap_lead(lead)}\n"
            f"  learnetcd {'lab':<22} run it\n"
            f"  learnetcd lesson {page.name:<15} read it"
        )
    file = path_of(progress.folder, next_id).relative_to(progress.folder)
    lead = f"Next: {heading_of(next_id)}, in {file}"
    return (
        f"{done}{wrap_lead(lead)}\n"
        f"  learnetcd lesson {number:<15} read the chapter\n"
        "  learnetcd lesson check --watch   check it whenever you save the file"
    )


def wrap_lead(text: str) -> str:
    """Wrap a sentence that begins with `Next: `, with a hanging indent."""
    return fill(text, WIDTH, subsequent_indent=" " * len("Next: "), break_long_words=False)


def optional_route_note(progress: Progress) -> str:
    """Offer the optional part to a learner who has not begun it."""
    left = [chapter for chapter in chapters() if chapter not in progress.chapters()]
    if not left:
        return ""
    return f"\n  learnetcd lesson {left[0].number:<15} optional: {INSIDE_ROUTE.title}"


def format_course_path(path: CoursePath, progress: Progress | None) -> str:
    """The chapters of a path, with the progress in each."""
    lines = [f"The {path.name} path, {path.audience}, takes about {path.time}.", ""]
    if path.story_minutes:
        lines += [
            "It is one night on call, which you play in a browser: run `learnetcd site DIR`,",
            "and open evening.html. Here in the terminal, the path has a few exercises on",
            "the same topics, and these chapters go deeper:",
            "",
        ]
    for chapter in path.chapters():
        time = f"{path.minutes(chapter)} min"
        symbols = progress_symbols(chapter, progress)
        lines.append(f"{chapter.number:>2}  {chapter.title:<44} {symbols:<10} {time:>7}")
        if path.has_tutorials and (page := unnumbered.tutorial_after(chapter.number)):
            title = f"Build it: {page.title} ({page.name})"
            lines.append(f"    {title:<55} {path.minutes(page):>3} min")
    if path.recommended:
        lines += ["", "Recommended, but not required:"]
        for chapter in map(chapter_by_number, path.recommended):
            lines.append(f"{chapter.number:>2}  {chapter.title:<55} {path.minutes(chapter):>3} min")
    if 8 in path.numbers:
        lines += ["", "To write all of Raft yourself, go to chapter 18 directly after chapter 8."]
    return "\n".join(lines)


def progress_symbols(chapter: Chapter, progress: Progress | None) -> str:
    """Return a progress symbol for each exercise and quiz in a chapter: `xx.-.`."""
    progress = progress or Progress(Path())
    return "".join(
        progress_symbol(progress.for_exercise(id_)) for id_ in progress.required_ids(chapter)
    )


def progress_symbol(state: ExerciseProgress) -> str:
    """Return the symbol for an exercise that is done, skipped or open."""
    if state.done:
        return "x"
    return "-" if state.skipped else "."


def progress_note(state: ExerciseProgress) -> str:
    """Summarize the first score and the hints used."""
    notes = []
    if state.first_score:
        notes.append(f"first try: {state.first_score}")
    if state.hints:
        notes.append(count(state.hints, "hint"))
    return f" ({', '.join(notes)})" if notes else ""


def format_result(id_: str, verdict: ExerciseResult, lessons_dir: Path | None = None) -> str:
    """The result of a check."""
    heading = f"{verdict.status}: {heading_of(id_, optional_note(id_, lessons_dir))}"
    lines = [heading, wrap_feedback(verdict.sentence)]
    if verdict.printed.strip():
        lines += ["", "Output:", verdict.printed.rstrip()]
    if not verdict.passed and not id_.endswith("quiz"):
        lines.append(f"For a hint: learnetcd lesson hint {name_of(id_)}")
    return "\n".join(lines)


def solution_tip(id_: str) -> str:
    """Suggest what to do after solving an exercise."""
    if id_.endswith("quiz"):
        return ""
    chapter, exercise = exercise_by_id(id_)
    if isinstance(exercise, OwnMember):
        return ""
    if _shares_solution(exercise):
        following = chapter.exercises[chapter.exercises.index(exercise) + 1]
        return f"Next: {following.title}, with learnetcd lesson check {chapter.name_of(following)}"
    return f"To compare with the reference solution: learnetcd lesson solution {name_of(id_)}"


def _shares_solution(exercise: Exercise) -> bool:
    """Whether this is a stage of the Raft lab whose solution would give away the later stages."""
    return isinstance(exercise, LabStage) and not (exercise.starts_servers or exercise.has_own_file)


def commands_text() -> str:
    """List a reader's commands, and then those of the scene language."""
    sections = {
        "AT THE PROMPT, AND IN THE FILE OF AN EXERCISE": READER_COMMANDS,
        "SCENE COMMANDS, for writing your own scenes": {
            title: [(form.example, form.meaning) for form in forms]
            for title, forms in scene_commands.GROUPS.items()
        },
        "CONDITIONS, for `run until`": {
            title: [(form.example, form.meaning) for form in forms]
            for title, forms in conditions.GROUPS.items()
        },
    }
    lines = []
    for section, groups in sections.items():
        lines += ["", section]
        for title, forms in groups.items():
            lines += ["", title]
            for example, meaning in forms:
                lines += format_definition(example, meaning)
    return "\n".join(lines[1:])


def format_definition(example: str, meaning: str) -> list[str]:
    """Format an example with its meaning in a second column."""
    first = f"  {example}  ".ljust(COLUMN)
    margin = " " * COLUMN
    if len(first) > COLUMN:
        return [first.rstrip(), *format_definition("", meaning)]
    return wrap(meaning, WIDTH, initial_indent=first, subsequent_indent=margin)


# --- solutions ------------------------------------------------------------------------------------


def solution_text(folder: Path, id_: str) -> str:
    """Return the reference solution, a diff against the learner's, and an alternative."""
    chapter, exercise = exercise_by_id(id_)
    if isinstance(exercise, Predict):
        return "A prediction has no reference solution: the correct answers come from the runs."
    if isinstance(exercise, OwnMember):
        return "Each part has its own reference solution, such as `learnetcd lesson solution wal`."
    if _shares_solution(exercise):
        return "The stages of `raft.py` share one solution: `learnetcd lesson solution servers`."
    solution = chapter.attempt(exercise, f"solution{suffix(exercise)}")
    reference = strip_header(chapter, exercise, solution)
    path = path_of(folder, id_)
    submitted = strip_header(chapter, exercise, read_text(path, "answer"))
    lines = ["Reference solution:", "", reference.rstrip()]
    difference = difflib.unified_diff(
        submitted.splitlines(), reference.splitlines(), path.name, "reference", n=2, lineterm=""
    )
    lines += ["", "Differences from yours:", "", *difference]
    second = f"second{suffix(exercise)}"
    if chapter.has_file(f"{exercise.name}/{second}"):
        text = strip_header(chapter, exercise, chapter.attempt(exercise, second))
        lines += ["", "An alternative solution:", "", text.rstrip()]
    if isinstance(exercise, Code) and exercise.reference_symbols:
        lines += ["", "learnetcd's own implementation:"]
        lines += [
            f"\n{symbol}\n\n{lesson.source_text(symbol)}" for symbol in exercise.reference_symbols
        ]
    return "\n".join(lines)


def strip_header(chapter: Chapter, exercise: Exercise, text: str) -> str:
    """The learner's own lines: without the task, and without the head of a scene."""
    if not is_scene_exercise(exercise):
        return strip_task_comment(text)
    _, _, commands = text.partition("\n\n")
    return chapter.for_reader(exercise, strip_task_comment(commands))


# --- the text of a chapter ------------------------------------------------------------------------


def chapter_text(chapter: Chapter | unnumbered.UnnumberedPage, progress: Progress | None) -> str:
    """Return a chapter or an unnumbered page as text."""
    if isinstance(chapter, Chapter):
        parts = [(chapter, part) for part in chapter.parts()]
    else:
        parts = chapter.parts()
        if chapter is unnumbered.HOUR:
            closing = (
                f"**Next: {unnumbered.RUN.title}.** Run `learnetcd lesson {unnumbered.RUN.name}`."
            )
            parts.append((chapter.subfolder(), lesson.Prose(closing)))
        elif after := chapter.next_chapter:
            closing = (
                f"To run these cells, open {chapter.file_name} in `learnetcd lab`. "
                f"The course continues with `learnetcd lesson {after.number}`."
            )
            parts.append((after, lesson.Prose(closing)))
        elif offer := offer_after(chapter, AS_COMMAND):
            parts.append((chapter.subfolder(), lesson.Prose(offer)))
    texts = []
    answers: list[str] = []
    for owner, part in parts:
        label = f"Answer {len(answers) + 1}"
        if solution := owner.solution_in(part):
            texts.append(
                wrap_prose(f"({solution.fold}. See {label.lower()}, at the end of the chapter.)")
            )
            answers.append(format_markdown(f"{label}:\n\n{solution.text}"))
            continue
        texts.append(part_text(owner, part, progress))
        if isinstance(part, lesson.Suggestion):
            texts.append(f"({label} is at the end of the chapter.)")
            answers.append(format_markdown(f"{label}:\n\n{answer_with_output(owner, part)}"))
    if answers:
        texts.insert(-1, "\n\n".join(["## Answers", *answers]))  # before the next chapter's link
    return "\n\n".join(texts)


def part_text(chapter: Chapter, part: lesson.Part, progress: Progress | None) -> str:
    """Render one part."""
    lessons_dir = progress.folder if progress else None
    match part:
        case lesson.Prose(text):
            return format_markdown(text)
        case lesson.Cell() if part.is_interactive:
            return "    (The notebook has a slider here: learnetcd lab)"
        case lesson.Cell() if part.imports("matplotlib") and part in outputs(chapter):
            return format_aside(f"({outputs(chapter)[part].text} To see it: learnetcd lab)")
        case lesson.Cell() if part.is_plot:
            return "    (The notebook draws these results here: learnetcd lab)"
        case lesson.Cell() if part.is_collapsed:
            return format_cell_output(outputs(chapter).get(part))
        case lesson.Suggestion():
            return f"{format_markdown(part.prompt)}\n\n{indent(part.cell.code)}"
        case lesson.Cell(code):
            output = format_cell_output(outputs(chapter).get(part))
            return f"{indent(code)}\n\n{output}".rstrip()
        case lesson.TerminalPart(_, text) if part.label:
            return indent(f"[{part.label}]\n{text}")
        case lesson.TerminalPart(_, text):
            return indent(text)
        case lesson.EditorPart():
            return format_markdown(editor.edits_list())
        case lesson.FormPart(name):
            return format_markdown(configurations.examples_table(name))
        case lesson.Source(symbol):
            return f"{symbol}\n\n{indent(lesson.source_text(symbol))}"
        case lesson.ScenePart(scene):
            command = open_scene_command(chapter, scene, lessons_dir)
            if scene in lesson.scenes_that_answer_a_quiz(chapter.body()):
                return scene_text("Answer the question above before you open this run.", command)
            return scene_text(chapter.scene(scene).summary, command)
        case lesson.StatementPart(text, scene):
            item = wrap_prose(f"- {text}")
            return f"{item}\n    {open_scene_command(chapter, scene, lessons_dir)}"
        case lesson.QuizPart(name):
            return quiz_text(chapter, chapter.quiz(name))
        case lesson.WalkPart():
            return f"    Watch it: {walk.COMMAND}\n\n{walk_text()}"
        case lesson.WorkedPart(name):
            warning = wrap_prose(f"{worked.warning(chapter, name)} To read it anyway, run:")
            return f"{warning}\n\n    {worked.command(chapter, name)}"
        case lesson.ExercisePart(name):
            owner = chapter.owner_of(name)
            return exercise_text(owner, owner.exercise(name), lessons_dir)


def quiz_text(chapter: Chapter, quiz: Quiz) -> str:
    """Render a quiz's question and options, and how to answer it."""
    lettered = zip(ascii_uppercase, shuffled_options(quiz), strict=False)
    options = "\n".join(f"- {letter}: {option.text}" for letter, option in lettered)
    number = chapter.quizzes.index(quiz) + 1
    instructions = f"Write the letter after `answer {number}:` in {QUIZ_FILE}."
    return format_aside(f"{quiz.heading}: {quiz.question}\n\n{options}\n\n{instructions}")


def exercise_text(chapter: Chapter, exercise: Exercise, lessons_dir: Path | None) -> str:
    """Render an exercise's task, and how to check it."""
    name = chapter.name_of(exercise)
    file = relative_path(lessons_dir, chapter, exercise)
    title = exercise.title + optional_note(chapter.id_of(exercise), lessons_dir)
    task = lesson.format_for_terminal(exercise.task.strip(), WIDTH - 4)
    instructions = f"Edit {file}, then run:\n    learnetcd lesson check {name}"
    return format_aside(f"{title} · Exercise {name}\n\n{task}\n\n{instructions}")


def relative_path(lessons_dir: Path | None, chapter: Chapter, exercise: Exercise) -> str:
    """Return the path of an exercise's file within a lessons folder."""
    name = file_name(lessons_dir, chapter, exercise)
    subfolder = subfolder_name(lessons_dir, chapter)
    return name if isinstance(exercise, OwnMember) else f"{subfolder}/{name}"


def walk_text() -> str:
    """Render the guided walk, without headings that would end the chapter's section."""
    return format_markdown(walk.markdown().replace("### ", ""))


def worked_text(chapter: Chapter, stage: str) -> str:
    """Render the worked version of a lab stage."""
    text = f"{worked.warning(chapter, stage)}\n\n{worked.markdown(chapter, stage)}"
    return format_markdown(text)


def title_with_note(exercise: Exercise) -> str:
    """Return an exercise's title, noting if it is optional."""
    return exercise.title + _optional_note(exercise)


def optional_note(id_: str, lessons_dir: Path | None) -> str:
    """Return a note if an exercise is optional, unless the folder's assignment requires it."""
    handout = read_handout(lessons_dir) if lessons_dir else None
    exercise = exercise_or_none(id_)
    if exercise is None or (handout and id_ in handout.points):
        return ""
    if exercise.optional_on and exercise.optional_on == _selected_path(lessons_dir):
        return f" (optional for {exercise.optional_on}s)"
    return _optional_note(exercise)


def _selected_path(lessons_dir: Path | None) -> str:
    try:
        return Progress.read(lessons_dir).path if lessons_dir else ""
    except UserError:  # saving the progress reports that
        return ""


def _optional_note(exercise: Exercise) -> str:
    if exercise.required_on:
        return f" (optional, except for {exercise.required_on}s)"
    return " (optional)" if exercise.optional else ""


def scene_text(claim: str, command: str) -> str:
    """Render a scene as its claim and the command that opens it."""
    aside = format_aside(f"Scene: {claim}")
    return f"{aside}\n    Watch it: {command}"


def appendix_text() -> str:
    """Render the appendix of common claims as plain text."""
    texts = []
    for part in claims.parts():
        if isinstance(part, lesson.ScenePart):
            command = f"learnetcd tui --scene {part.scene}"
            texts.append(scene_text(load_scene(part.scene).claim, command))
        else:
            texts.append(part_text(chapters()[0], part, None))
    return "\n\n".join(texts)


def format_cell_output(output: Output | None) -> str:
    """Render a code cell's output as text."""
    if output is None:
        return OUTPUT_UNAVAILABLE
    return f"Output:\n\n{indent(output.text)}" if output.text else ""


def format_markdown(text: str) -> str:
    """Render Markdown as wrapped plain text."""
    return wrap_prose(lesson.format_for_terminal(text, WIDTH))


def format_aside(text: str) -> str:
    """Wrap prose and indent it relative to the surrounding text."""
    return indent(wrap_prose(text, WIDTH - 4))


def indent(text: str) -> str:
    """Indent text like a code block."""
    return "\n".join(f"    {line}".rstrip() for line in text.split("\n"))

"""The messages that `learnetcd lesson` prints about exercises, results and chapters."""

import difflib
from pathlib import Path
from string import ascii_uppercase
from textwrap import fill, wrap

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import conditions, scene_commands
from learnetcd.stepping.simulator.language.library import load_scene
from learnetcd.stepping.simulator.language.reader_text import reader_text
from learnetcd.util import platforms
from learnetcd.util.text import count, read_text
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
    chapters,
    exercise_by_id,
    exercise_or_none,
    heading_of,
    is_scene_exercise,
    name_of,
    suffix,
    title_of,
)
from learnetcd_lessons.content.course import INSIDE_ROUTE
from learnetcd_lessons.content.endings import FINISH, KUBECTL, STEP_COMMAND, Ending, has_kubernetes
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
from learnetcd_lessons.grading.late_files import CLIENT_FILE
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal.cell_runner import Output
from learnetcd_lessons.terminal.output import answer_with_output, outputs
from learnetcd_lessons.terminal.wrap import WIDTH, wrap_feedback, wrap_prose

COLUMN = 28
"""The column at which the meaning of a command starts."""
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


def next_step_text(progress: Progress | None, first: int = 1, after: str = "") -> str:
    """The next thing to do, with the commands for it; without a folder, the first chapter."""
    if progress is None:
        return (
            f"For a one-hour tour:  learnetcd lesson {unnumbered.HOUR.name}\n"
            f"To start reading:     learnetcd lesson {first}\n"
            "To do the exercises:  learnetcd lesson start DIR"
        )
    if ending := progress.next_ending():
        return _ending_step(ending)
    next_id = progress.next_id(after)
    if next_id is None:
        finish = f"  {FINISH.run_command:<32} see what you have built"
        return f"You have completed the course.\n{finish}{optional_route_note(progress)}"
    done = _path_status(progress, next_id)
    page = progress.tutorial_before(next_id)
    if page and not page.has_exercise:
        commands = {"learnetcd lab": "run it", f"learnetcd lesson {page.name}": "read it"}
        return done + _format_step(f"the notebook {page.file_name}", commands)
    commands = {f"learnetcd lesson {chapter_by_id(next_id).number}": "read the chapter"}
    if page:
        commands = {
            "learnetcd lab": f"run {page.file_name}",
            f"learnetcd lesson {page.name}": "or read it here",
        }
    commands[f"learnetcd lesson check {name_of(next_id)} --watch"] = "check it on every save"
    file = path_of(progress.folder, next_id).relative_to(progress.folder)
    return done + _format_step(f"{heading_of(next_id)}, in {file}", commands)


def _path_status(progress: Progress, next_id: str) -> str:
    """At the end of a path, a line that says whether it is complete."""
    if next_id in (left := progress.left_behind()):
        offer = "" if progress.has_reached(FINISH) else f" To sum up now: {FINISH.run_command}"
        return f"The main path has {count(len(left), 'required step')} left.{offer}\n"
    return (
        f"You have completed the {progress.path} path.\n" if progress.has_completed_path() else ""
    )


def next_step_in_notebook(progress: Progress, after: str) -> str:
    """The next thing to do, with the notebook that has it."""
    if ending := progress.next_ending():
        return f"Next: {ending.title}, in {ending.page.slug}.ipynb."
    next_id = progress.next_id(after)
    if next_id is None:
        return "You have completed the course."
    page = progress.tutorial_before(next_id)
    if page and not page.has_exercise:
        return f"Next: the notebook {page.file_name}."
    return f"Next: {title_of(next_id)}, in {(page or chapter_by_id(next_id)).slug}.ipynb."


def _ending_step(ending: Ending) -> str:
    can_run = platforms.IS_UNIX or not ending.needs_unix
    commands = {}
    if ending.read_command:
        commands[ending.read_command] = "read about it"
    if ending is KUBECTL and not has_kubernetes():
        commands[STEP_COMMAND] = "replay a recorded kubectl"
        commands[FINISH.run_command] = "see what you have built"
        return _format_step(ending.title, commands)
    if can_run:
        commands[ending.run_command] = ending.purpose
    commands["learnetcd lesson skip"] = "go on with the course"
    return _format_step(ending.title, commands)


def _format_step(lead: str, commands: dict[str, str]) -> str:
    """Format the next step, and below it each command with its purpose."""
    width = max(map(len, commands))
    rows = [f"  {command:<{width}}   {purpose}" for command, purpose in commands.items()]
    lead = fill(
        f"Next: {lead}", WIDTH, subsequent_indent=" " * len("Next: "), break_long_words=False
    )
    return "\n".join([lead, *rows])


def optional_route_note(progress: Progress) -> str:
    """Offer the optional part to a learner who has not begun it."""
    left = [chapter for chapter in chapters() if chapter not in progress.chapters()]
    if not left:
        return ""
    return f"\n  learnetcd lesson {left[0].number:<15} optional: {INSIDE_ROUTE.title}"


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
    _, exercise = exercise_by_id(id_)
    if isinstance(exercise, OwnMember) or _shares_solution(exercise):
        return ""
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
    latest: Exercise | None = None
    predicted = lesson.predicted_cells(part for _, part in parts)
    for owner, part in parts:
        label = f"Answer {len(answers) + 1}"
        match part:
            case lesson.ExercisePart(name):
                latest = owner.owner_of(name).exercise(name)
            case lesson.Cell(code) if part in predicted.values():
                texts.append(indent(code))
                continue
            case lesson.Prose(text, fold) if part.is_answer:
                texts.append(_refer_to_answer(fold, label))
                cell = predicted.get(part)
                output = format_cell_output(outputs(owner).get(cell)) if cell else ""
                answer = format_markdown(f"{label}:\n\n{lesson.outside_notebook(text)}")
                answers.append(f"{answer}\n\n{output}".rstrip())
                continue
        if solution := owner.solution_in(part):
            solved = latest
            if isinstance(part, lesson.Source):
                solved = owner.exercise_solved_by(part.symbol)
            id_ = owner.owner_of(solved.name).id_of(solved) if solved else ""
            if id_ and not (progress and progress.is_done_or_skipped(id_)):
                advice = f"To see it, solve or skip {name_of(id_)}."
                texts.append(wrap_prose(f"({solution.fold}. {advice})"))
                continue
            texts.append(_refer_to_answer(solution.fold, label))
            answers.append(format_markdown(f"{label}:\n\n{solution.text}"))
            continue
        texts.append(part_text(owner, part, progress))
        if isinstance(part, lesson.Suggestion):
            texts.append(_refer_to_answer("Answer", label))
            answers.append(format_markdown(f"{label}:\n\n{answer_with_output(owner, part)}"))
    if answers:
        texts.insert(-1, "\n\n".join(["## Answers", *answers]))  # before the next chapter's link
    return "\n\n".join(texts)


def _refer_to_answer(fold: str, label: str) -> str:
    if fold.startswith("Answer"):
        return f"({label} is at the end of the chapter.)"
    return wrap_prose(f"({_as_sentence(fold)} See {label.lower()}, at the end of the chapter.)")


def _as_sentence(label: str) -> str:
    return label if label.endswith("?") else f"{label}."


def part_text(chapter: Chapter, part: lesson.Part, progress: Progress | None) -> str:
    """Render one part."""
    lessons_dir = progress.folder if progress else None
    match part:
        case lesson.Prose(text, fold):
            lead = f"{_as_sentence(fold)}\n\n" if fold else ""
            return format_markdown(lead + lesson.outside_notebook(text))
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
            if part.client_program:
                output += f"\n\n{_client_file_text(chapter, lessons_dir)}"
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
            return scene_text(chapter.shown_scene(scene).summary, command)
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


def _client_file_text(chapter: Chapter, lessons_dir: Path | None) -> str:
    """A terminal has no cell to edit, so the program is also in a file."""
    file = f"{subfolder_name(lessons_dir, chapter)}/{CLIENT_FILE}"
    lead = "Your lessons folder has this program in a file. Edit it there, and check it with:"
    return f"{wrap_prose(lead)}\n\n    learnetcd check client {file}"


def quiz_text(chapter: Chapter, quiz: Quiz) -> str:
    """Render a quiz's question and options, and how to answer it."""
    lettered = zip(ascii_uppercase, shuffled_options(quiz), strict=False)
    options = "\n".join(f"- {letter}: {option.text}" for letter, option in lettered)
    number = chapter.quizzes.index(quiz) + 1
    instructions = f"Write the letter after `answer {number}:` in {QUIZ_FILE}."
    if chapter.is_page:  # it has no sheet
        instructions = "Choose one before you read on."
    elif not chapter.is_on_sheet(quiz):
        instructions = f"Add a line to {QUIZ_FILE}, with the letter after `answer {number}:`."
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

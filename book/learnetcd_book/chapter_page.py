"""Render a chapter as a book page by converting `lesson.md` to a MyST-NB notebook.

    ```{scene} split            the stage, which shows the point of the run
    ```{quiz} who_is_needed     the question; each answer expands to an explanation
    ```{exercise} next_leader   the task, and the command that checks it

Paragraphs are copied unchanged, and code cells include their output
(`learnetcd_lessons.terminal.output`).
"""

import html
import json
import re
from collections.abc import Sequence
from dataclasses import replace
from math import ceil
from string import ascii_uppercase
from typing import Any

from learnetcd.util.source_lookup import source_of
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_book import frames, listing_runs
from learnetcd_lessons.checks import configurations
from learnetcd_lessons.checks.exercise import (
    BreakIt,
    Code,
    Exercise,
    Extension,
    LabStage,
    MakeIt,
    Method,
    OwnMember,
    Predict,
    Quiz,
    Wrong,
)
from learnetcd_lessons.content import editor, lesson, unnumbered, v2_appendix, worked
from learnetcd_lessons.content.chapter import (
    QUIZ,
    Chapter,
    name_of,
)
from learnetcd_lessons.content.endings import ENDINGS
from learnetcd_lessons.content.markup import heading_html, hints_html, inline_html
from learnetcd_lessons.content.transcripts import transcript_number, transcripts
from learnetcd_lessons.grading import answer_sheet, edited_raft, explanations
from learnetcd_lessons.grading.folder import open_scene_command
from learnetcd_lessons.jupyter import layout, notebook, prediction
from learnetcd_lessons.jupyter.pictures import picture_of_scene
from learnetcd_lessons.terminal.cell_runner import Output
from learnetcd_lessons.terminal.messages import title_with_note
from learnetcd_lessons.terminal.output import answer_with_output, outputs

EXAMPLE = re.compile(r"`examples/\w+\.py`")
"""The name of an example, which becomes a link to the manual."""
NOT_FOR_THE_SITE = re.compile(r"In a notebook,.*?\.(?: |$)", re.M)
"""A sentence, which an opening page must keep on one line."""
MIN_LETTER_PX = 9
PLOT_FONT_SIZE = 10
"""A plot's letters are shapes, which have no such attribute."""
HANDOVER = """\
**A browser cannot run this.** To continue with the code that you have written here,
[install learnetcd](manual/installing.md), export your work, and run:

```console
$ learnetcd lesson start raft --import raft.zip && cd raft
$ {}
```"""


def chapter_page(chapter: Chapter, *, has_lab: bool = False) -> str:
    """Return a chapter's page, as the JSON of a notebook."""
    page_cells = _cells_with_handover([(chapter, part) for part in chapter.body()], has_lab=has_lab)
    if has_lab:
        _link_to_notebook(page_cells, layout.file_name(chapter))
    if chapter.appendix_text():
        page_cells.append(notebook.markdown_cell(v2_appendix.link()))
    return notebook.serialize_notebook(page_cells + notebook.next_step_cells(chapter))


def unnumbered_page(page: unnumbered.UnnumberedPage, *, has_lab: bool = False) -> str:
    """Return an opening page, a tutorial or a reference, as the JSON of a notebook."""
    parts = page.parts()
    if page in unnumbered.OPENING_PAGES:
        parts = [(chapter, _for_newcomers(part)) for chapter, part in parts]
    page_cells = _cells_with_handover(parts, has_lab=has_lab)
    if has_lab and page is unnumbered.HOUR:
        _link_to_notebook(page_cells, page.file_name)
    if page.after:
        how = "*This page shows stored output. To run and change its cells, use `learnetcd lab`.*"
        page_cells.insert(1, notebook.markdown_cell(how))
    return notebook.serialize_notebook(page_cells + notebook.next_step_cells(page))


def _cells_with_handover(
    parts: Sequence[tuple[Chapter, lesson.Part]], *, has_lab: bool
) -> list[dict[str, Any]]:
    """Convert the parts. Where a page first names an ending's command, say how to get there."""
    page_cells = []
    pending = [ending.run_command for ending in ENDINGS if has_lab]
    for chapter, part in parts:
        page_cells.append(part_cell(chapter, part))
        text = part.text if isinstance(part, lesson.Prose) else ""
        if command := next((each for each in pending if each in text), None):
            pending.remove(command)
            export = raw_html('<div class="own-files"></div>')
            page_cells.append(notebook.markdown_cell(f"{HANDOVER.format(command)}\n\n{export}"))
    return page_cells


def _for_newcomers(part: lesson.Part) -> lesson.Part:
    """Drop the instructions that a reader of the site cannot follow."""
    if not isinstance(part, lesson.Prose):
        return part
    return replace(part, text=NOT_FOR_THE_SITE.sub("", part.text))


def _link_to_notebook(page_cells: list[dict[str, Any]], file_name: str) -> None:
    """Put the link below the title, which is the first line of the first cell."""
    title, _, text = "".join(page_cells[0]["source"]).partition("\n")
    link = f'<a href="lab/lab/index.html?path={file_name}">Open this chapter as a notebook</a>'
    paragraph = raw_html(f"<p><small>{link}</small></p>")
    page_cells[0] = notebook.markdown_cell(f"{title}\n\n{paragraph}\n{text}")


def part_cell(chapter: Chapter, part: lesson.Part) -> dict[str, Any]:
    """Convert a part of a lesson to a notebook cell."""
    if isinstance(part, lesson.Cell):
        page_cell = notebook.code_cell(part.code, *output_bundles(outputs(chapter)[part]))
        if part.is_collapsed:
            page_cell["metadata"]["tags"] = ["remove-input"]
        return page_cell
    return notebook.markdown_cell(part_text(chapter, part))


def output_bundles(output: Output) -> list[notebook.Bundle]:
    """Return what a cell prints, followed by its player (`theme/book.js`) or its picture."""
    figure = output.value
    if not (isinstance(figure, Figure) and figure.svg):
        return list(notebook.cell_outputs(output))
    if output.script:
        script = frames.pack_run(json.loads(output.script))
        markup = f'<div class="cell-film" data-script="{script}">{figure.html}</div>'
    else:
        style = f"--legible-width: {legible_width(figure.svg)}px"
        markup = f'<div class="run" style="{style}">{figure.html}</div>'
    return [*notebook.cell_outputs(Output(output.printed)), {"text/html": markup}]


def legible_width(svg: str) -> int:
    """The width below which a picture's letters would be too small, so a phone scrolls it."""
    width = float(re.findall(r'viewBox="\S+ \S+ (\S+)', svg)[0])
    sizes = map(float, re.findall(r'font-size="([\d.]+)', svg))
    return ceil(width * MIN_LETTER_PX / min(sizes, default=PLOT_FONT_SIZE))


def part_text(chapter: Chapter, part: lesson.Part) -> str:
    """Return the Markdown for any part of a lesson other than a code cell."""
    match part:
        case lesson.Prose(text, label):
            text = EXAMPLE.sub(r"[\g<0>](manual/examples.md)", lesson.without_claims(text))
            text = text.replace(f"({unnumbered.CLAIMS.file_name})", "(claims.md)")
            return spoiler(label, text) if label else text
        case lesson.Cell():
            raise AssertionError("a cell is more than text")
        case lesson.Suggestion():
            answer = spoiler("Answer", answer_with_output(chapter, part))
            return f"{part.prompt}\n\n```python\n{part.cell.code}\n```\n\n{answer}"
        case lesson.TerminalPart():
            return terminal_block(chapter, part)
        case lesson.EditorPart():
            return editor.edits_list()
        case lesson.FormPart(name):
            return configurations.examples_table(name)
        case lesson.Source(symbol):
            return _listing_block(chapter, symbol)
        case lesson.ScenePart(name, in_strip=True) if not chapter.tiny_scene(name):
            figure = picture_of_scene(chapter, part)
            claim = chapter.scene(name).claim
            picture = figure_block(figure, claim, open_scene_command(chapter, name))
            return f"{picture}\n\n{raw_html(frames.stage_element(name, has_poster=True))}"
        case lesson.ScenePart(name):
            answers_a_quiz = name in lesson.scenes_that_answer_a_quiz(chapter.body())
            has_poster = not (answers_a_quiz or chapter.is_introductory)
            return raw_html(
                frames.stage_element(frames.run_name(chapter, name), has_poster=has_poster)
            )
        case lesson.StatementPart(text, name):
            stepper = frames.collapsible_stepper(frames.run_name(chapter, name))
            return f"**{text}**\n\n{raw_html(stepper)}"
        case lesson.QuizPart(name):
            return quiz_block(chapter, chapter.quiz(name))
        case lesson.WalkPart():
            return walk_block()
        case lesson.WorkedPart(name):
            return spoiler(worked.warning(chapter, name), worked.markdown(chapter, name))
        case lesson.ExercisePart(name):
            owner = chapter.owner_of(name)
            return exercise_block(owner, owner.exercise(name))


def _listing_block(chapter: Chapter, symbol: str) -> str:
    """Return a listing and a run of its code, folded if the code solves an exercise."""
    listing = source_block(symbol)
    if run := listing_runs.run_element(chapter, symbol):
        listing += f"\n\n{raw_html(run)}"
    exercise = chapter.exercise_solved_by(symbol)
    if exercise is None:
        return listing
    advice = f"Solve “{html.escape(exercise.title)}” first."
    return spoiler(f"How learnetcd does it. {advice}", listing)


def spoiler(summary: str, markdown: str) -> str:
    """Return text that stays folded until the reader asks for it."""
    opening = raw_html(f'<details class="later"><summary>{summary}</summary>')
    return f"{opening}\n\n{markdown}\n\n{raw_html('</details>')}"


def walk_block() -> str:
    """Return the stage that plays the guided walk, with no need for Python (`theme/book.js`)."""
    script = frames.pack_run(edited_raft.editable_walk())
    return raw_html(f'<div class="walk" data-script="{script}"></div>')


def terminal_block(chapter: Chapter, part: lesson.TerminalPart) -> str:
    """Return a printed transcript. A page with Python runs it in place (`theme/python.js`)."""
    caption = f":caption: {part.label}\n" if part.label else ""
    printed = f"```{{code-block}} transcript\n{caption}\n{part.text}\n```"
    if part not in transcripts(chapter):
        return printed
    opening = raw_html(f'<div class="transcript" data-name="{transcript_name(chapter, part)}">')
    return f"{opening}\n\n{printed}\n\n{raw_html('</div>')}"


def transcript_name(chapter: Chapter, part: lesson.TerminalPart) -> str:
    """The name of a transcript's run."""
    return f"transcript-{chapter.number}-{transcript_number(chapter, part)}"


def source_block(symbol: str) -> str:
    """Return a listing of our source code, with its path and line numbers."""
    path, first_line, lines = source_of(symbol)
    options = f":lineno-start: {first_line}\n:caption: {path}"
    return f"```{{code-block}} python\n{options}\n\n" + "\n".join(lines) + "\n```"


def figure_block(figure: Figure, claim: str, command: str) -> str:
    """Return a figure with a collapsible text description."""
    text = html.escape(figure.text)
    description = f"<details><summary>Text description</summary><pre>{text}</pre></details>"
    picture = f'<div class="run">{figure.svg}</div>' if figure.svg else ""
    caption = f"<figcaption>{html.escape(claim)} <code>{html.escape(command)}</code></figcaption>"
    return raw_html(f'<figure class="run">{picture}{caption}{description}</figure>')


def raw_html(markup: str) -> str:
    """Wrap raw HTML in a MyST directive."""
    return f"```{{raw}} html\n{markup}\n```"


def quiz_block(chapter: Chapter, quiz: Quiz) -> str:
    """Return a question whose answers each expand to an explanation."""
    rows = [f"<p><strong>{quiz.heading}.</strong> {inline_html(quiz.question)}</p>"]
    for index, option in enumerate(answer_sheet.shuffled_options(quiz)):
        letter = ascii_uppercase[index]
        feedback = explanations.quiz_feedback(quiz, option)
        run = ""
        if isinstance(option, Wrong):
            if lesson.is_shown_after_quiz(chapter.body(), quiz.name, option.refuted_by):
                feedback += " The player below shows this run."
            else:
                run = frames.collapsible_stepper(frames.run_name(chapter, option.refuted_by))
        is_right = not isinstance(option, Wrong)
        rows.append(answer_html(f"{letter}. {option.text}", feedback, run, is_right=is_right))
    if chapter.is_page:  # its answers would overwrite its owner's
        id_ = f"quiz-{chapter.folder}-{quiz.name}"
        return raw_html(f'<div class="quiz" id="{id_}">{"".join(rows)}</div>')
    quiz_number = chapter.quizzes.index(quiz) + 1
    name = f"{chapter.number}.{QUIZ} {quiz_number}"
    return raw_html(f'<div class="quiz" data-answers="{name}">{"".join(rows)}</div>')


def answer_html(text: str, feedback: str, run: str = "", *, is_right: bool) -> str:
    """Return one answer of a quiz. Its color appears when it is opened."""
    css_class = "right" if is_right else "wrong"
    summary = f"<summary>{inline_html(text)}</summary>"
    explanation = inline_html(feedback).replace("\n", "<br>")
    return f'<details class="{css_class}">{summary}<p>{explanation}</p>{run}</details>'


def exercise_block(chapter: Chapter, exercise: Exercise) -> str:
    """Return an exercise's task, the command that checks it, its work area and its hints."""
    id_ = chapter.id_of(exercise)
    work = work_area_block(id_, exercise)
    heading = heading_html(title_with_note(exercise), exercise.public_name)
    css_class = "in-terminal" if work else ""
    instructions = f"To check your answer, run <code>learnetcd lesson check {name_of(id_)}</code>."
    blocks = [
        raw_html(f'<div data-exercise-id="{id_}">'),
        f"````{{admonition}} {heading}\n:class: exercise",
        exercise.task.strip(),
        raw_html(f'<p class="{css_class}">{instructions}</p>') + "\n````",
        raw_html(work + hints_html(chapter.hints(exercise)) + "</div>"),
    ]
    return "\n\n".join(blocks)


def work_area_block(id_: str, exercise: Exercise) -> str:
    """Return the reader's work area. Only predictions work in pages without Python."""
    summary = "<summary>Solve this exercise here</summary>"
    match exercise:
        case Predict():
            return predictions_block(id_, exercise)
        case MakeIt() | BreakIt():
            attributes = 'class="frames work"'
            if not exercise.optional:
                attributes = 'class="frames work stage" open'
            return f'<details {attributes} data-tries="{id_}">{summary}</details>'
        case OwnMember(run_simulation=None):
            return ""  # it needs real processes
        case Extension() | LabStage() | Method(class_name="Wal" | "Member"):
            return ""  # their checks need threads or processes
        case Code():
            attributes = f'class="work" data-label="{name_of(id_)}" data-writes="{id_}"'
            return f"<details {attributes}>{summary}</details>"
        case _:
            return ""


def predictions_block(id_: str, exercise: Predict) -> str:
    """Return the stage on which the reader answers the questions (`theme/book.js`)."""
    numbers = range(1, len(exercise.rounds) + 1)
    data = frames.pack_run([prediction.question_data(exercise, number) for number in numbers])
    items = "".join(f"<li>{inline_html(round_.question)}</li>" for round_ in exercise.rounds)
    attributes = f'class="predictions" data-exercise="{id_}" data-questions="{data}"'
    return f"<div {attributes}><ol>{items}</ol></div>"

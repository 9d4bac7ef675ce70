"""The course's contents and a chapter's checklist, as Markdown with the learner's ticks."""

from __future__ import annotations

import re
from pathlib import Path

from learnetcd.text import count
from learnetcd_lessons.checks.exercise import Predict, can_run_here
from learnetcd_lessons.content import course, lesson, v2_appendix
from learnetcd_lessons.content.chapter import (
    Chapter,
    chapter_by_id,
    chapter_by_number,
    chapters,
    exercise_or_none,
    label_of,
    title_of,
)
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import prose, workspace
from learnetcd_lessons.terminal import pages

CONTENTS_FILE = "00_contents.ipynb"
APPENDIX_FILE = f"{v2_appendix.SLUG}.ipynb"
LINE_BREAK = "  \n"


def file_name(chapter: Chapter) -> str:
    """Return the name of a chapter's notebook: `03_leader_election.ipynb`."""
    words = re.findall(r"\w+", chapter.title.lower().replace("'", ""))
    return f"{chapter.number:02}_{'_'.join(words)}.ipynb"


# --- the course -----------------------------------------------------------------------------------


def introduction() -> str:
    """Return the title of the contents, and how long the course takes."""
    hours = round(sum(map(course.estimate_minutes, chapters())) / 60)
    return (
        f"# The etcd course\n\nAllow about {hours} hours for all {len(chapters())} chapters. "
        "The times are estimates, and include the required exercises and time to think."
    )


def index_page() -> str:
    """Return the README that a code host shows beside the notebooks."""
    how = "You can read the notebooks here. To run them, see [Notebooks](../docs/notebooks.md)."
    return f"{introduction()}\n\n{how}\n\n{course_contents(None)}\n"


def course_contents(progress: Progress | None) -> str:
    """List the chapters by part, below the next step."""
    paragraphs = [_next_step(progress)] if progress else []
    line_break = LINE_BREAK if progress else "\n"  # without ticks, the rows are a list
    for part in course.PARTS:
        rows = [_chapter_row(chapter_by_number(number), progress) for number in part.numbers]
        paragraphs += [f"## {part.title}", part.advice, line_break.join(rows)]
    paragraphs.append(f"Optional: [{v2_appendix.TITLE}]({APPENDIX_FILE}).")
    return "\n\n".join(filter(None, paragraphs))


def _next_step(progress: Progress) -> str:
    id_ = progress.next_id()
    if id_ is None:
        return "**You have completed the course.**"
    return f"**Next: chapter {_chapter_link(chapter_by_id(id_), progress)}.** {_name_of(id_)}."


def _chapter_row(chapter: Chapter, progress: Progress | None) -> str:
    link = _chapter_link(chapter, progress)
    time = course.format_minutes(course.estimate_minutes(chapter))
    if progress is None:
        return f"- {link} ({time}). {chapter.summary}"
    required = progress.required_ids(chapter)
    done = sum(progress.for_exercise(id_).done for id_ in required)
    if required and done == len(required):
        return f"✓ {link} · complete"
    status = f"**{done} of {len(required)} done**" if done else time
    return f"○ {link} · {status}"


def _chapter_link(chapter: Chapter, progress: Progress | None) -> str:
    target = file_name(chapter)
    if progress and not progress.folder.is_relative_to(workspace.BROWSER_DRIVE):
        target = f"{folder.subfolder_name(progress.folder, chapter)}/{target}"
    return f"[{chapter.number} {chapter.title}]({target})"


# --- a chapter ------------------------------------------------------------------------------------


def checklist(chapter: Chapter, progress: Progress | None) -> str:
    """Say what is done in a chapter, and what is left."""
    lessons_dir = progress.folder if progress else None
    progress = progress or Progress(Path())
    required = progress.required_ids(chapter)
    left = [id_ for id_ in required if not progress.is_done_or_skipped(id_)]
    if lessons_dir is None:
        headline = "To complete this chapter:"
    elif left:
        headline = f"{len(required) - len(left)} of {len(required)} done."
    elif not required:
        headline = "No exercise of this chapter is required."
    else:
        headline = f"Chapter {chapter.number} is complete."
    headings = prose.headings(chapter)
    rows = []
    for id_ in progress.visible_ids(chapter):
        exercise = exercise_or_none(id_)
        if exercise and lesson.ExercisePart(exercise.name) not in headings:
            continue  # it is retired, or in the appendix
        name = _name_of(id_)
        if exercise:
            name = prose.section_link(name, prose.exercise_heading(chapter, exercise))
        if progress.for_exercise(id_).done:
            rows.append(f"✓ {name}" if id_ in required else f"✓ {name} (optional)")
        elif not can_run_here(exercise):
            rows.append(f"○ {name} (not required, because it cannot run on this platform)")
        elif id_ not in required:
            rows.append(f"○ {name} (optional)")
        elif id_ not in left:
            rows.append(f"○ {name} (skipped)")
        else:
            rows.append(f"○ {name}{_open_questions(id_, lessons_dir)}")
    return f"**{headline}**\n\n{LINE_BREAK.join(rows)}"


def _name_of(id_: str) -> str:
    if exercise_or_none(id_) is None:
        return "The quiz"
    return f"Exercise {label_of(id_)}: {title_of(id_)}"


def _open_questions(id_: str, lessons_dir: Path | None) -> str:
    """Name the questions of a sheet that still need a correct answer."""
    exercise = exercise_or_none(id_)
    if exercise is not None and not isinstance(exercise, Predict):
        return ""
    answers = workspace.saved_answers(lessons_dir, id_)

    def is_open(number: int) -> bool:
        return number not in answers or answers[number] != pages.correct_letter(id_, number)

    if exercise is not None:
        numbers = [str(number) for number in range(1, len(exercise.rounds) + 1) if is_open(number)]
        return f" (questions left: {', '.join(numbers)})" if answers and numbers else ""
    chapter = chapter_by_id(id_)
    headings = prose.headings(chapter)
    places = []
    for number, quiz in enumerate(chapter.quizzes, 1):
        is_graded = number in answers or not quiz.optional
        if is_graded and is_open(number):
            heading = headings.get(lesson.QuizPart(quiz.name))
            places.append(prose.section_link(heading, heading) if heading else "the appendix")
    if not places:
        return ""
    return f" ({count(len(places), 'question')} left, in {'; '.join(dict.fromkeys(places))})"

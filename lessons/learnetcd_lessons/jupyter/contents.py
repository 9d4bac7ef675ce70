"""The course's contents and a chapter's checklist, as Markdown with the learner's ticks."""

from pathlib import Path

from learnetcd.util.text import count, join_with_and
from learnetcd_lessons.checks.exercise import LabStage, Predict, can_run_here
from learnetcd_lessons.content import course, lesson, unnumbered
from learnetcd_lessons.content.chapter import (
    Chapter,
    chapter_by_id,
    chapter_by_number,
    exercise_or_none,
    ids_of,
    title_of,
)
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import prose, workspace
from learnetcd_lessons.jupyter.layout import file_name, resolve_links
from learnetcd_lessons.terminal import pages
from learnetcd_lessons.terminal.etcd_map import draw_map
from learnetcd_lessons.terminal.overview import describe_my_etcd

LINE_BREAK = "  \n"


# --- the course -----------------------------------------------------------------------------------


def introduction() -> str:
    """Return the title of the contents, and how long the course takes."""
    return (
        f"# The etcd course\n\nThe course has five parts, and the first takes about "
        f"{course.MAIN_ROUTE.time}. "
        "The times are estimates, and include the required exercises and time to think."
    )


def index_page() -> str:
    """Return the README that a code host shows beside the notebooks."""
    how = "You can read the notebooks here. To run them, see [Notebooks](../docs/notebooks.md)."
    return f"{introduction()}\n\n{how}\n\n{course_contents(None)}\n"


def course_contents(progress: Progress | None) -> str:
    """List the chapters and tutorials by part, below the next step."""
    paragraphs = [f"{_next_step(progress)} {describe_my_etcd(progress)}"] if progress else []
    if progress and progress.builds_etcd():
        paragraphs.append(f"```text\n{draw_map(progress)}\n```")
    hour, run = unnumbered.OPENING_PAGES
    tour = f"New to etcd? Start with **{hour.link()}**. {hour.summary}"
    tour += f" After that, {run.link()} has the commands for real members."
    has_begun = progress is not None and bool(progress.by_id)
    paragraphs.insert(len(paragraphs) if has_begun else 0, tour)
    line_break = LINE_BREAK if progress else "\n"  # without ticks, the rows are a list
    for route in course.listed_routes():
        rows = [
            _chapter_row(page, progress)
            if isinstance(page, Chapter)
            else _tutorial_row(page, progress)
            for page in route.pages()
        ]
        if course.LAB_CHAPTER in route.numbers:
            rows.append(_lab_row(progress))
        paragraphs += [f"## {route.heading}", route.advice, line_break.join(rows)]
    references = ", ".join(page.link() for page in (*unnumbered.REFERENCES, unnumbered.CLAIMS))
    paragraphs.append(f"For reference: {references}.")
    text = "\n\n".join(paragraphs)
    if progress is None or progress.folder.is_relative_to(workspace.BROWSER_DRIVE):
        return text
    return resolve_links(text, progress.folder, start=progress.folder)


def _next_step(progress: Progress) -> str:
    if ending := progress.next_ending():
        link = f"[{ending.page.title}]({ending.page.slug}.ipynb)"
        return f"**Next: {ending.title}.** See {link}. After that, choose a chapter below."
    id_ = progress.next_id()
    if id_ is None:
        return "**You have completed the course.**"
    link = _chapter_link(chapter_by_id(id_))
    if page := progress.tutorial_before(id_):
        detail = _name_of(id_) if page.has_exercise else f"Then chapter {link}"
        return f"**Next, build it: {page.link()}.** {detail}."
    return f"**Next: chapter {link}.** {_name_of(id_)}."


def _chapter_row(chapter: Chapter, progress: Progress | None) -> str:
    link = _chapter_link(chapter)
    path = progress.path if progress else ""
    time = course.format_minutes(course.estimate_minutes(chapter, route=path))
    if progress is None:
        return f"- {link} ({time}). {chapter.summary}"
    required = progress.required_ids(chapter)
    done = sum(progress.for_exercise(id_).done for id_ in required)
    if required and done == len(required):
        return f"✓ {link} · complete"
    status = f"**{done} of {len(required)} done**" if done else time
    return f"○ {link} · {status}"


def _tutorial_row(page: unnumbered.UnnumberedPage, progress: Progress | None) -> str:
    """A tutorial gets no tick, because its exercise counts toward a chapter's."""
    time = course.format_minutes(course.estimate_minutes(page))
    if progress is None:
        return f"- **Build it: {page.link()}** ({time}). {page.summary}"
    return f"▸ Build it: {page.link()} · {time}"


def _lab_row(progress: Progress | None) -> str:
    """The lab's stages are optional, so its chapter's row does not count them."""
    chapter = chapter_by_number(course.LAB_CHAPTER)
    stages = [chapter.id_of(each) for each in chapter.exercises if isinstance(each, LabStage)]
    link = f"[The Raft lab]({file_name(chapter)})"
    if progress is None:
        return f"- {link} ({course.LAB_TIME}). Write all of Raft, in {len(stages)} tested stages."
    done = sum(progress.for_exercise(id_).done for id_ in stages)
    if done == len(stages):
        return f"✓ {link} · complete"
    status = f"**{done} of {len(stages)} stages done**" if done else course.LAB_TIME
    return f"○ {link} · {status}"


def _chapter_link(chapter: Chapter) -> str:
    return f"[{chapter.number} {chapter.title}]({file_name(chapter)})"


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
    for id_ in ids_of(chapter):
        exercise = exercise_or_none(id_)
        name = _name_of(id_)
        if exercise and exercise.shown_in in unnumbered.PAGES and not exercise.optional:
            name += ", in the next notebook"
        elif exercise and lesson.ExercisePart(exercise.name) not in headings:
            continue  # it is in the appendix, or in another chapter
        elif exercise:
            name = prose.section_link(name, prose.exercise_heading(exercise))
        if progress.for_exercise(id_).done:
            row = f"✓ {name}" if id_ in required else f"✓ {name} (optional)"
        elif not can_run_here(exercise):
            row = f"○ {name} (not required, because it cannot run on this platform)"
        elif id_ not in required:
            row = f"○ {name} (optional)"
        elif id_ not in left:
            row = f"○ {name} (skipped)"
        else:
            row = f"○ {name}{_open_questions(id_, lessons_dir)}"
        rows.append(row)
    for incident in chapter.incidents():
        tick = "✓" if incident.name in progress.incidents else "○"
        rows.append(f"{tick} On call: {incident.title} (optional)")
    text = f"**{headline}**\n\n{LINE_BREAK.join(rows)}"
    ending = progress.next_ending() if lessons_dir else None
    if ending and chapter.number <= ending.chapter and chapter in course.MAIN_ROUTE.chapters():
        text += f"{LINE_BREAK}○ **{ending.title},** in “{ending.page.title}”"
    return text


def _name_of(id_: str) -> str:
    if exercise_or_none(id_) is None:
        return "The quiz"
    return title_of(id_)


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
        if not (answers and numbers):
            return ""
        verb = "retry" if all(int(number) in answers for number in numbers) else "answer"
        noun = "question" if len(numbers) == 1 else "questions"
        return f" ({verb} {noun} {join_with_and(numbers)})"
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

"""The lists that `learnetcd lesson` prints: of chapters, of exercises and of paths."""

from itertools import zip_longest
from math import ceil
from pathlib import Path
from textwrap import wrap

from learnetcd.util.edits import passed_projects
from learnetcd.util.text import count, join_with_and, shorten
from learnetcd_lessons.checks.exercise import NOT_SHOWN
from learnetcd_lessons.content import unnumbered
from learnetcd_lessons.content.chapter import (
    Chapter,
    all_ids,
    chapter_by_id,
    chapter_by_number,
    exercise_by_id,
    ids_of,
    name_of,
    title_of,
)
from learnetcd_lessons.content.chapter.ids import place_of
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER
from learnetcd_lessons.content.course import (
    MAIN_ROUTE,
    SUGGESTED_PATHS,
    CoursePath,
    consecutive_runs,
    exercise_minutes,
    listed_routes,
)
from learnetcd_lessons.content.endings import FINISH, KUBECTL
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.grading.progress import ExerciseProgress, Progress
from learnetcd_lessons.terminal.etcd_map import NEXT, OWN, draw_map
from learnetcd_lessons.terminal.messages import format_aside, optional_note
from learnetcd_lessons.terminal.wrap import WIDTH

COLUMN_WIDTH = 40
TITLE_WIDTH = 51
"""What a row of exercises has left, after the longest name."""


# --- one screen -----------------------------------------------------------------------------------


def format_overview(progress: Progress | None) -> str:
    """The map of the learner's etcd while they build it, and otherwise all chapters."""
    if progress is None or not progress.builds_etcd():
        return _format_chapters(progress)
    next_id = progress.next_id()
    current = chapter_by_id(next_id) if next_id and not progress.next_ending() else None
    if current and current.number not in MAIN_ROUTE.numbers:
        return _format_chapters(progress)
    path = " ".join(_path_mark(each, current, progress) for each in MAIN_ROUTE.chapters())
    finale = OWN if progress.has_reached(KUBECTL) or progress.has_reached(FINISH) else ""
    place = _chapter_cell(current, progress).strip() if current else ""
    return "\n".join(
        [
            describe_my_etcd(progress),
            draw_map(progress),
            "",
            f"Main path: {path} {finale}kubectl",
            f"{place:<{COLUMN_WIDTH}}All chapters: learnetcd lesson list",
        ]
    )


def _path_mark(chapter: Chapter, current: Chapter | None, progress: Progress) -> str:
    if chapter is current:
        return f"{NEXT}{chapter.number}"
    mark = "" if "." in progress_symbols(chapter, progress) else OWN
    return f"{mark}{chapter.number}"


def _format_chapters(progress: Progress | None) -> str:
    """The chapters in two columns, the paths, and the state of the learner's etcd."""
    cells = []
    for route in listed_routes():
        cells += [route.heading, *(_chapter_cell(each, progress) for each in route.chapters())]
    half = ceil(len(cells) / 2)
    rows = zip_longest(cells[:half], cells[half:], fillvalue="")
    lines = [f"{left:<{COLUMN_WIDTH}}{right}".rstrip() for left, right in rows]
    paths = ", ".join(f"{path.name} ({path.time})" for path in SUGGESTED_PATHS)
    suggestion = f"Paths: {paths}: learnetcd lesson path"
    return "\n".join([*lines, suggestion, "", describe_my_etcd(progress)])


def _chapter_cell(chapter: Chapter, progress: Progress | None) -> str:
    """A complete chapter has a tick, and one that is begun has a count."""
    symbols = progress_symbols(chapter, progress)
    left = symbols.count(".")
    tick = "✓" if symbols and not left else " "
    note = f" {len(symbols) - left}/{len(symbols)}" if 0 < left < len(symbols) else ""
    cell = f"{tick}{chapter.number:>3} {chapter.title}"
    return shorten(cell, COLUMN_WIDTH - 1 - len(note)) + note


def describe_my_etcd(progress: Progress | None) -> str:
    """Say in one line how many methods are the learner's, or else which one to check."""
    methods = my_etcd.methods()
    if progress is None:
        return f"You build an etcd, in {len(methods)} methods, and end by running kubectl on it."
    statuses = my_etcd.statuses(progress.folder / OWN_FOLDER)
    own = sum(status in my_etcd.OWN_STATUSES for status in statuses.values())
    text = f"{OWN_FOLDER}: {own} of {len(methods)} methods are yours."
    changed = [id_ for id_ in methods if statuses[id_] not in ("answered", "unsolved", "broken")]
    if changed:
        return f"{OWN_FOLDER} has unchecked changes: learnetcd lesson check {name_of(changed[0])}"
    if projects := passed_projects(progress.folder / OWN_FOLDER):
        return shorten(f"{text} You have added {join_with_and(projects)}.", WIDTH)
    return f"{text} Kubernetes has run on it." if progress.has_reached(KUBECTL) else text


# --- every exercise -------------------------------------------------------------------------------


def format_contents(progress: Progress | None) -> str:
    """All pages by part, with the learner's progress in each exercise."""
    lines = [line for page in unnumbered.OPENING_PAGES for line in format_entry(page, progress)]
    lines.append("")
    for route in listed_routes():
        lines += [route.heading, "=" * len(route.heading), *wrap(route.advice, WIDTH), ""]
        lines += [line for page in route.pages() for line in format_entry(page, progress)]
        lines.append("")
    lines += [line for page in unnumbered.REFERENCES for line in format_entry(page, progress)]
    return "\n".join(lines)


def format_entry(page: Chapter | unnumbered.UnnumberedPage, progress: Progress | None) -> list[str]:
    """A page and its exercises. It begins with the number or the name that opens the page."""
    name = str(page.number) if isinstance(page, Chapter) else page.name
    lines = [f"{name:>2}  {page.title}", format_aside(page.summary)]
    lessons_dir = progress.folder if progress else None
    progress = progress or Progress(Path())  # without a folder, nothing is done yet
    for id_ in (id_ for id_ in all_ids() if place_of(id_) == name):
        state = progress.for_exercise(id_)
        notes = optional_note(id_, lessons_dir) + _progress_note(state)
        lines += _row(progress_symbol(state), title_of(id_), notes, name_of(id_))
    if not isinstance(page, Chapter):
        return lines
    solved = [id_ for id_ in ids_of(page) if progress.for_exercise(id_).done]
    not_shown = [id_ for id_ in solved if place_of(id_) == NOT_SHOWN]
    for id_ in (*not_shown, *progress.solved_retired_ids()):
        if chapter_by_id(id_) is page:
            lines += _row("x", title_of(id_), " (no longer in the course)", "")
    for incident in page.incidents():
        symbol = "x" if incident.name in progress.incidents else "."
        name = incident.name.removeprefix("on-call-")
        lines += _row(symbol, f"On call: {incident.title}", " (optional)", name)
    return lines


def _row(symbol: str, title: str, notes: str, name: str) -> list[str]:
    """Format an exercise's row. Notes that do not fit beside the title go below it."""
    if len(title + notes) <= TITLE_WIDTH:
        return [f"    {symbol} {title + notes:<{TITLE_WIDTH}} {name}".rstrip()]
    return [f"    {symbol} {title:<{TITLE_WIDTH}} {name}".rstrip(), f"        {notes.strip()}"]


def _progress_note(state: ExerciseProgress) -> str:
    """Summarize the first score and the hints used."""
    notes = []
    if state.first_score:
        notes.append(f"first try: {state.first_score}")
    if state.hints:
        notes.append(count(state.hints, "hint"))
    return f" ({', '.join(notes)})" if notes else ""


# --- paths ----------------------------------------------------------------------------------------


def format_paths() -> str:
    """The suggested paths, and how to select one."""
    lines = []
    for path in SUGGESTED_PATHS:
        contents = f"chapters {_format_ranges(path.numbers)}"
        if path.story_minutes:
            contents = "one night on call, in a browser"
        lines += [f"{path.name:<10} about {path.time}, {path.audience}", f"{'':<10} {contents}"]
    return "\n".join([*lines, "", "To follow one: learnetcd lesson path NAME"])


def _format_ranges(numbers: tuple[int, ...]) -> str:
    """Format ascending numbers compactly: `1, 4, 10-14`."""
    runs = consecutive_runs(numbers)
    return ", ".join(f"{run[0]}-{run[-1]}" if len(run) > 1 else str(run[0]) for run in runs)


def format_course_path(path: CoursePath, progress: Progress | None) -> str:
    """What a path consists of, with the time for each item and the progress in it."""
    lines = [f"The {path.name} path, {path.audience}, takes about {path.time}.", ""]
    lines += _story_rows(path, progress) if path.story_minutes else _chapter_rows(path, progress)
    if path.recommended:
        lines += ["", "Recommended, but not required:"]
        for chapter in map(chapter_by_number, path.recommended):
            lines.append(f"{chapter.number:>2}  {chapter.title:<55} {path.minutes(chapter):>3} min")
    if path.shortcuts:
        lines += ["", *path.shortcuts]
    return "\n".join(lines)


def _story_rows(path: CoursePath, progress: Progress | None) -> list[str]:
    progress = progress or Progress(Path())
    lines = [
        "It is one night on call, which you play in a browser: run `learnetcd site DIR`,",
        "and open evening.html. Or stay in the terminal, and solve these instead:",
        "",
    ]
    for id_ in path.ids():
        chapter, exercise = exercise_by_id(id_)
        title = f"{exercise.title} [{name_of(id_)}]"
        symbol = progress_symbol(progress.for_exercise(id_))
        lines.append(
            f"{chapter.number:>2}  {title:<53} {symbol} {exercise_minutes(exercise):>3} min"
        )
    return lines


def _chapter_rows(path: CoursePath, progress: Progress | None) -> list[str]:
    # The ticks are those of this path, even before the learner has a folder.
    progress = progress or Progress(Path(), path=path.name)
    lines = []
    for page in path.pages():
        if isinstance(page, Chapter):
            row = f"{page.number:>2}  {page.title:<44} {progress_symbols(page, progress)}"
        else:
            row = f"    Build it: {page.title} ({page.name})"
        lines.append(f"{row:<59} {path.minutes(page):>3} min")
    return lines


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

"""The commands for reading the course: the overview, a chapter, the paths and the appendices."""

import argparse
import sys

from learnetcd.stepping.session.session import Session
from learnetcd.util.debuggers import refusing_breakpoints
from learnetcd_lessons.assignments.student_check import describe_assignment
from learnetcd_lessons.content import unnumbered
from learnetcd_lessons.content.chapter import Chapter, all_ids, chapter_by_number
from learnetcd_lessons.content.chapter.ids import place_of
from learnetcd_lessons.content.course import PATHS
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.grading.late_files import add_client_file, add_late_files
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal import menu, messages, overview, placement, sections


def show_overview() -> int:
    """Show the chapters and the next step, on one screen."""
    progress = _current_progress()
    print(overview.format_overview(progress))
    print(describe_assignment(folder.find_current()) or messages.next_step_text(progress))
    return 0


def run_list(args: argparse.Namespace) -> int:
    """List the exercises of one chapter, or of the whole course."""
    progress = _current_progress()
    if args.number is None:
        print(overview.format_contents(progress))
    else:
        print("\n".join(overview.format_entry(chapter_by_number(args.number), progress)))
    return 0


def _current_progress() -> Progress | None:
    lessons_dir = folder.find_current()
    if lessons_dir is None:
        return None
    progress = Progress.read(lessons_dir)
    add_late_files(lessons_dir, my_etcd.methods())
    return progress


def show_chapter(name: str, args: argparse.Namespace) -> int:
    """Show a chapter or another page in the TUI, or as text if there is no terminal."""
    chapter = unnumbered.PAGES.get(name) or chapter_by_number(int(name))
    chapter, heading = sections.find_section(chapter, args.section)
    lessons_dir = folder.find_current()
    if lessons_dir:
        add_late_files(lessons_dir, _ids_on(chapter))
        if isinstance(chapter, Chapter):
            add_client_file(lessons_dir, chapter)
    streams = (sys.stdin, sys.stdout, sys.stderr)
    has_no_scenes = isinstance(chapter, unnumbered.UnnumberedPage) and chapter not in (
        unnumbered.HOUR,
        unnumbered.V2,
    )
    if args.text or has_no_scenes or not all(stream.isatty() for stream in streams):
        text = messages.chapter_text(chapter, _current_progress())
        if heading:
            text = sections.section_text(text, heading)
        print(text)
        return 0
    from learnetcd_tui.main import run_on_screen  # the TUI takes a while to import

    run, guide = sections.open_section(chapter, heading, lessons_dir)
    session, scene = (run, None) if isinstance(run, Session) else (Session.open(), run)
    with refusing_breakpoints("lesson check"):  # scenes run the learner's code
        return run_on_screen(
            session, light=args.light, guide=guide, scene=scene, search=menu.search
        )


def _ids_on(page: Chapter | unnumbered.UnnumberedPage) -> list[str]:
    name = str(page.number) if isinstance(page, Chapter) else page.name
    return [id_ for id_ in all_ids() if place_of(id_) == name]


def run_path(args: argparse.Namespace) -> int:
    """Show the paths, or choose one of them."""
    if args.path is None:
        print(overview.format_paths())
        return 0
    path = PATHS[args.path]
    progress = _current_progress()
    if progress:
        with progress.updating():
            progress.path = path.name
    print(overview.format_course_path(path, progress))
    first_chapter = path.chapters()[0]
    print(f"\n{messages.next_step_text(progress, first_chapter.number)}")
    return 0


def run_placement_quiz(args: argparse.Namespace) -> int:
    """Ask a few questions, and name the chapter with which to begin."""
    placement.run(args.answers, sys.stdin, sys.stdout)
    return 0


def run_list_commands(args: argparse.Namespace) -> int:
    """List all scene commands and conditions."""
    print(messages.commands_text())
    return 0


def run_print_claims(args: argparse.Namespace) -> int:
    """Print the appendix of common claims about etcd."""
    print(messages.appendix_text())
    return 0

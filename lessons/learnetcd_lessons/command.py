"""`learnetcd lesson`: chapters with exercises, in the learner's own folder and editor.

$ learnetcd lesson start raft && cd raft
$ learnetcd lesson 1                        read chapter 1
$ learnetcd lesson check --watch            check the next exercise whenever its file is saved
"""

from __future__ import annotations

import argparse
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

from learnetcd.cli import HintingParser, help_options
from learnetcd.errors import UserError, did_you_mean
from learnetcd.progress import with_progress
from learnetcd.text import count
from learnetcd_lessons.assignments.command import (
    add_assign_arguments,
    add_results_arguments,
    run_assign,
    run_results,
)
from learnetcd_lessons.assignments.predictions import TOPICS
from learnetcd_lessons.assignments.student_check import (
    assigned_ids,
    check_assignment,
    describe_assignment,
    watch_assignment,
)
from learnetcd_lessons.authoring.lint import lint, rules_missing_from_chapters
from learnetcd_lessons.authoring.skeleton import create_chapter
from learnetcd_lessons.belief_test.command import run_belief_report, run_test
from learnetcd_lessons.belief_test.paper import FORMS
from learnetcd_lessons.certificate_command import run_certificate, run_verify
from learnetcd_lessons.content.chapter import (
    MEMBER_FILE,
    QUIZ,
    chapter_by_id,
    chapter_by_number,
    chapters,
    exercise_by_id,
    ids_by_label,
    label_of,
)
from learnetcd_lessons.content.course import PATHS
from learnetcd_lessons.film_command import run_film
from learnetcd_lessons.grading import folder, member_file
from learnetcd_lessons.grading.folder import RECORDING_SUFFIX
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.search.command import run_search, with_literal_words
from learnetcd_lessons.terminal import file_watch, menu, messages, placement, sections
from learnetcd_lessons.terminal.wrap import wrap_feedback

DESCRIPTION = """\
A course on how etcd works. In its exercises, you predict what a cluster will do, make something
happen, implement part of a member, or disable a rule and violate an invariant. You work in your
own folder, with your own editor.
"""

EXAMPLES = """\
  learnetcd lesson                        list the chapters and your progress
  learnetcd lesson start raft             create the folder `raft`, with a file per exercise
  learnetcd lesson 3                      read chapter 3 next to a cluster in the TUI
  learnetcd lesson search quorum loss     find a section, a scene or a term
  learnetcd lesson check                  check the next exercise
  learnetcd lesson check 3.2 --watch      check exercise 3.2 whenever you save its file
  learnetcd lesson hint 3.2               show the next of three hints
  learnetcd lesson path operator          follow the learning path for operators
  learnetcd lesson assign --new hw1.toml  for teachers: start an assignment
  learnetcd lesson results raft-*         for teachers: grade several folders, as CSV
"""


def run(argv: Sequence[str]) -> int:
    """Run the words after `learnetcd lesson`; returns the exit code."""
    if not argv:
        return show_overview()
    if argv[0].isdigit():
        return show_chapter(int(argv[0]), argv[1:])
    if argv[0] == "search":
        argv = ["search", *with_literal_words(argv[1:])]
    args = build_parser().parse_args(argv)
    work: Callable[[argparse.Namespace], int] = args.work
    return work(args)


def build_parser() -> argparse.ArgumentParser:
    """The subcommands and their arguments."""
    parser = HintingParser(
        prog="learnetcd lesson", **help_options(DESCRIPTION, f"examples:\n{EXAMPLES}")
    )
    commands = parser.add_subparsers(title="commands", metavar="COMMAND", required=True)

    def add_subcommand(
        name: str, summary: str, work: Callable[[argparse.Namespace], int]
    ) -> argparse.ArgumentParser:
        subparser = commands.add_parser(name, help=summary, **help_options(summary, ""))
        subparser.set_defaults(work=work)
        return subparser

    start = add_subcommand("start", "create a folder with a file for each exercise", run_start)
    start.add_argument("folder", metavar="DIR", type=Path)
    search = add_subcommand("search", "find a section, a scene or a glossary term", run_search)
    search.add_argument(
        "words", nargs="+", metavar="WORDS", help="everyday words, or an error message from etcd"
    )
    search.add_argument("--all", action="store_true", help="list all results, not only the best")
    path = add_subcommand("path", "list the learning paths, or select one", run_path)
    path.add_argument("path", nargs="?", choices=PATHS, help="the path to follow")
    placement_parser = add_subcommand(
        "placement", "take a placement quiz to find your first chapter", run_placement_quiz
    )
    placement_parser.add_argument(
        "answers", nargs="?", metavar="ABC", help="your answers (default: ask)"
    )
    test = add_subcommand("test", "take the pre- or post-test", run_test)
    test.add_argument("form", nargs="?", choices=FORMS, help="(default: the next one)")
    test.add_argument("number", nargs="?", type=int, metavar="N", help="show the run of question N")
    beliefs = add_subcommand(
        "report", "show the test report for a learner or a class", run_belief_report
    )
    beliefs.add_argument("folders", nargs="*", metavar="DIR", type=Path, help="(default: this one)")
    beliefs.add_argument("--csv", action="store_true", help="print every answer as CSV")
    check = add_subcommand("check", "check an exercise, a chapter, or the next exercise", run_check)
    check.add_argument("id", nargs="?", metavar="N", help="3 or 3.2 (default: the next exercise)")
    check.add_argument("--all", action="store_true", help="check everything")
    check.add_argument("--watch", action="store_true", help="check again whenever a file is saved")
    for name, summary, work in (
        ("hint", "show the next of three hints", run_hint),
        ("skip", "postpone an exercise", run_skip),
        ("solution", "show the reference solution of a completed exercise", run_solution),
    ):
        subparser = add_subcommand(name, summary, work)
        subparser.add_argument(
            "id", nargs="?", metavar="N", help="such as 3.2 (default: the next one)"
        )
    film = add_subcommand("film", "step through a failing test of the Raft lab", run_film)
    film.add_argument(
        "id", nargs="?", metavar="N", help="such as 18.a (default: the first to fail)"
    )
    film.add_argument("--light", action="store_true", help="use a light color scheme")
    add_subcommand(
        "assemble", "combine your solutions into one member, raft.py", run_assemble_member
    )
    reset = add_subcommand("reset", "restore an exercise's original file", run_reset)
    reset.add_argument("id", nargs="?", metavar="N", help="such as 3.2")
    reset.add_argument("--all", action="store_true", help="reset all files and all progress")
    add_assign_arguments(
        add_subcommand("assign", "for teachers: write a folder for each student", run_assign)
    )
    add_results_arguments(
        add_subcommand("results", "for teachers: grade folders and print CSV", run_results)
    )
    certificate_parser = add_subcommand(
        "certificate", "write a certificate of your completed exercises", run_certificate
    )
    certificate_parser.add_argument(
        "file", nargs="?", metavar="FILE", type=Path, help="(default: certificate.html)"
    )
    certificate_parser.add_argument("--name", default="", help="the name to print on it")
    verify = add_subcommand(
        "verify", "verify a certificate by rechecking its solutions", run_verify
    )
    verify.add_argument("file", metavar="FILE", type=Path)
    verify.add_argument(
        "--run-programs", action="store_true", help="also check solutions that are programs"
    )
    add_subcommand(
        "commands", "list the commands and conditions for scripted exercises", run_list_commands
    )
    add_subcommand("claims", "read the appendix of common claims about etcd", run_print_claims)
    new = add_subcommand("new", "for authors: create a chapter from a template", run_new_chapter)
    new.add_argument("number", metavar="N", type=int)
    new.add_argument("name", metavar="NAME", help="such as leader_election")
    lint = add_subcommand("lint", "for authors: check chapters for problems", run_lint)
    lint.add_argument("number", nargs="?", metavar="N", type=int, help="(default: all chapters)")
    return parser


# --- the commands ---------------------------------------------------------------------------------


def show_overview() -> int:
    """List all chapters and exercises."""
    progress = Progress.read(lessons_dir) if (lessons_dir := folder.find_current()) else None
    print(messages.format_overview(progress))
    print(
        f"\n{messages.format_compact_overview(progress)}\n"
    )  # what a small terminal still shows of it
    print(describe_assignment(lessons_dir) or messages.next_step_text(progress))
    return 0


def build_chapter_parser(number: str) -> argparse.ArgumentParser:
    """The arguments that may follow a chapter's number."""
    parser = HintingParser(
        prog=f"learnetcd lesson {number}", description="Read a chapter next to a cluster."
    )
    parser.add_argument(
        "--text", action="store_true", help="print the chapter instead of opening the TUI"
    )
    parser.add_argument(
        "--section", metavar="TITLE", help="start at the section whose title contains these words"
    )
    parser.add_argument("--light", action="store_true", help="use a light color scheme")
    return parser


def show_chapter(number: int, argv: Sequence[str]) -> int:
    """Show a chapter in the TUI next to a cluster, or as text if there is no terminal."""
    args, chapter = build_chapter_parser(str(number)).parse_args(argv), chapter_by_number(number)
    heading = sections.find_heading(chapter, args.section) if args.section else ""
    lessons_dir = folder.find_current()
    if args.text or not all(s.isatty() for s in (sys.stdin, sys.stdout, sys.stderr)):
        progress = None if lessons_dir is None else Progress.read(lessons_dir)
        text = messages.chapter_text(chapter, progress)
        print(sections.section_text(text, heading) if heading else text)
        return 0
    from learnetcd_tui.main import run_on_screen

    session, guide = sections.open_section(chapter, heading, lessons_dir)
    return run_on_screen(session, light=args.light, guide=guide, search=menu.search)


def run_start(args: argparse.Namespace) -> int:
    """Make a folder, and say where to begin."""
    written = folder.start(args.folder)
    files = count(len(written), "file")
    print(f"Created {files} in {args.folder}." if written else f"{args.folder} is up to date.")
    number = int((Progress.read(args.folder).next_id() or "1").partition(".")[0])
    print(f"\n  cd {args.folder}")
    print(f"  learnetcd lesson {number:<15} read chapter {number} next to a cluster")
    print("  learnetcd lesson check --watch   check its exercises whenever you save a file")
    return 0


def run_path(args: argparse.Namespace) -> int:
    """Show the paths, or choose one of them."""
    progress = Progress.read(lessons_dir) if (lessons_dir := folder.find_current()) else None
    if args.path is None:
        print(
            f"{messages.format_compact_overview(progress)}\n\n{messages.next_step_text(progress)}"
        )
        return 0
    path = PATHS[args.path]
    if progress:
        with progress.locked():
            progress.path = path.name
            progress.save()
    print(messages.format_course_path(path, progress))
    print(f"\n{messages.next_step_text(progress, path.chapters()[0].number)}")
    return 0


def run_placement_quiz(args: argparse.Namespace) -> int:
    """Ask a few questions, and name the chapter with which to begin."""
    placement.run(args.answers, sys.stdin, sys.stdout)
    return 0


def run_check(args: argparse.Namespace) -> int:
    """Check one exercise, a chapter, or everything."""
    lessons_dir = folder.find(Path())
    progress = Progress.read(lessons_dir)
    if assigned := assigned_ids(lessons_dir, args.id):
        run_checks = watch_assignment if args.watch else check_assignment
        return run_checks(lessons_dir, progress, assigned)
    if args.watch:
        return watch(lessons_dir, progress, args.id)
    if args.all:
        ids = [id_ for chapter in chapters() for id_ in progress.gradable_ids(chapter)]
    elif args.id is not None and args.id.isdigit():
        ids = progress.gradable_ids(chapter_by_number(int(args.id)))
    else:
        ids = [resolve_id(args.id, progress)]
    failed = [id_ for id_ in ids if not check(lessons_dir, progress, id_)]
    required = [id_ for id_ in failed if id_ in progress.required_ids(chapter_by_id(id_))]
    return 1 if (required if len(ids) > 1 else failed) else 0


def check(lessons_dir: Path, progress: Progress, id_: str) -> bool:
    """Check one exercise or quiz, print the result and save the progress."""
    if assigned_ids(lessons_dir, id_):
        return check_assignment(lessons_dir, progress, [id_]) == 0
    verdict = grade(lessons_dir, id_)
    is_best = progress.record(id_, verdict)
    print(f"\n{messages.format_result(id_, verdict)}")
    if is_best and (more := messages.solution_tip(id_)):
        print(more)
    return verdict.passed


def watch(lessons_dir: Path, progress: Progress, requested_id: str | None) -> int:
    """Check whenever a file is saved, moving to the next exercise after a success."""
    id_: str | None = resolve_id(requested_id, progress)
    while id_ is not None:
        done = check(lessons_dir, progress, id_)
        path = folder.path_of(lessons_dir, id_)
        keys = "[Enter] next" if done else "[Enter] check again   [h] hint   [n] next"
        print(f"\nWatching {path.relative_to(lessons_dir)}.   {keys}   [q] quit", flush=True)
        match file_watch.wait(path):
            case "q":
                return 0
            case "h":
                print_hint(progress, id_)
            case "n":
                id_ = next_exercise_id(progress, id_)
            case "" if done:  # a success remains visible until a key is pressed
                id_ = progress.next_id(after=id_)
    print("\nThere are no more exercises.")
    return 0


def next_exercise_id(progress: Progress, id_: str) -> str | None:
    """The next exercise or quiz, in the learner's order."""
    ids = progress.ids()
    return next(iter(ids[ids.index(id_) + 1 :]), None)


def run_hint(args: argparse.Namespace) -> int:
    """Print the next hint."""
    progress = Progress.read(folder.find(Path()))
    print_hint(progress, resolve_id(args.id, progress))
    return 0


def print_hint(progress: Progress, id_: str) -> None:
    """Print one more hint, or the last one again."""
    if id_.endswith(QUIZ):
        raise UserError("Quizzes have no hints, but the check explains each wrong answer.")
    chapter, exercise = exercise_by_id(id_)
    print(wrap_feedback(progress.next_hint(id_, chapter.hints(exercise))))


def run_skip(args: argparse.Namespace) -> int:
    """Leave an exercise for later."""
    progress = Progress.read(folder.find(Path()))
    id_ = resolve_id(args.id, progress)
    with progress.locked():
        progress.for_exercise(id_).skipped = True
        progress.save()
    then = progress.next_id(after=id_)
    following = f"Next: {label_of(then)}." if then else "There are no more exercises."
    print(f"Skipped: {label_of(id_)}. {following}")
    return 0


def run_solution(args: argparse.Namespace) -> int:
    """Show our solution of an exercise that the learner has solved."""
    lessons_dir = folder.find(Path())
    progress = Progress.read(lessons_dir)
    id_ = resolve_id(args.id, progress)
    if not progress.for_exercise(id_).done:
        label = label_of(id_)
        raise UserError(
            f"The reference solution is shown once yours passes `learnetcd lesson check {label}`. "
            f"For help, run `learnetcd lesson hint {label}`."
        )
    if id_.endswith(QUIZ):
        raise UserError("Quizzes have no reference solution, and your answers are correct.")
    print(messages.solution_text(lessons_dir, id_))
    return 0


def run_assemble_member(args: argparse.Namespace) -> int:
    """Assemble the solved parts into one member."""
    lessons_dir = folder.find(Path())
    for line in member_file.gather(lessons_dir, Progress.read(lessons_dir)):
        print(line, flush=True)
    return 0


def run_reset(args: argparse.Namespace) -> int:
    """Reset one exercise, or all of them."""
    lessons_dir = folder.find(Path())
    if args.all == (args.id is not None):
        raise UserError("Specify either an exercise, as in `learnetcd lesson reset 3.2`, or --all.")
    progress = Progress.read(lessons_dir)
    ids = [id_ for chapter in chapters() for id_ in progress.gradable_ids(chapter)]
    for id_ in ids if args.all else [resolve_id(args.id, progress)]:
        print(reset_files(lessons_dir, id_))
        with progress.locked():
            progress.by_id.pop(id_, None)
            progress.save()
    return 0


def reset_files(lessons_dir: Path, id_: str) -> str:
    """Restore an exercise's file and set its recording aside. Return a report."""
    path = folder.path_of(lessons_dir, id_)
    if path == lessons_dir / MEMBER_FILE:
        return f"Reset the progress of {label_of(id_)}. {MEMBER_FILE} is unchanged."
    copies = [folder.reset(lessons_dir, id_)]
    if (recording := path.with_suffix(RECORDING_SUFFIX)).is_file():
        copies.append(folder.back_up(recording))
        recording.unlink()
    names = " and ".join(copy.name for copy in copies if copy)
    return f"Reset {path.relative_to(lessons_dir)}." + (
        f" Your version is now {names}." if names else ""
    )


def run_list_commands(args: argparse.Namespace) -> int:
    """List all scene commands and conditions."""
    print(messages.commands_text())
    return 0


def run_print_claims(args: argparse.Namespace) -> int:
    """Print the appendix."""
    print(messages.appendix_text())
    return 0


def run_lint(args: argparse.Namespace) -> int:
    """Print the problems in one chapter, or in all of them."""
    checked = chapters() if args.number is None else (chapter_by_number(args.number),)
    problems = [
        problem for chapter in with_progress("Linting", checked) for problem in lint(chapter)
    ]
    for problem in problems:
        print(problem)
    if args.number is None:
        print(f"Rules whose code no chapter shows: {', '.join(rules_missing_from_chapters())}.")
    print(f"{count(len(checked), 'chapter')}, {count(len(problems), 'problem')}.")
    return 1 if problems else 0


def run_new_chapter(args: argparse.Namespace) -> int:
    """Write a chapter to fill in."""
    for path in create_chapter(args.number, args.name):
        print(f"  {path}")
    print(f"Replace each TODO in these files, then run: learnetcd lesson lint {args.number}")
    return 0


def resolve_id(requested_id: str | None, progress: Progress) -> str:
    """The ID of the exercise whose label or ID was typed, or of the next exercise."""
    if requested_id is None:
        next_id = progress.next_id()
        if next_id is None:
            raise UserError("You have completed the course. To recheck an exercise, give its ID.")
        return next_id
    if requested_id in TOPICS:
        raise UserError(
            f"{requested_id} is a sheet of personal questions. It has no hints and no solution, "
            "and only an assignment's folder can check it."
        )
    ids = ids_by_label()
    if requested_id not in (*ids, *ids.values()):
        raise UserError(
            f"There is no exercise {requested_id!r}. {did_you_mean(requested_id, [*ids])} "
            "`learnetcd lesson` lists them all."
        )
    return ids.get(requested_id, requested_id)

"""The commands of `learnetcd lesson`, their arguments and their help."""

import argparse
from collections.abc import Callable, Sequence
from pathlib import Path

from learnetcd.cli.parser import HintingParser, OverviewParser, help_options
from learnetcd.util.edits import use_original
from learnetcd.util.platforms import require_unix
from learnetcd_lessons.belief_test.paper import FORMS
from learnetcd_lessons.cli import (
    authoring,
    belief_test,
    certificate,
    exercises,
    reading,
)
from learnetcd_lessons.cli.attack import MUTANTS, run_attack
from learnetcd_lessons.cli.film import run_film
from learnetcd_lessons.cli.finish import run_finish
from learnetcd_lessons.cli.plant import run_plant
from learnetcd_lessons.cli.search import run_search, with_literal_words
from learnetcd_lessons.cli.store_lab import run_store_lab
from learnetcd_lessons.content import unnumbered
from learnetcd_lessons.content.course import SUGGESTED_PATHS
from learnetcd_lessons.content.planted_bugs import PLANTED_BUGS

Handler = Callable[[argparse.Namespace], int]
_AddCommand = Callable[[str, str, Handler], Callable[..., object]]
"""Takes a command's name, summary and handler, and returns its parser's `add_argument`."""

DESCRIPTION = """\
start here:
  learnetcd lesson             show your progress and your next step
  learnetcd lesson start raft  create the folder `raft` for your work
  learnetcd lesson hour        tour etcd in an hour; a number opens a chapter"""

SECTIONS = {
    "exercises": ("check", "hint", "solution"),
    "find your way": ("list", "search", "path"),
    "for teachers": ("assign", "results"),
    "your folder": (
        "attack",
        "finish",
        "film",
        "plant",
        "store",
        "skip",
        "reset",
        "assemble",
        "start",
    ),
    "tests and certificates": ("placement", "test", "report", "certificate", "verify"),
    "appendices": ("commands", "claims"),
    "for authors": ("new", "lint"),
}
"""The commands under each heading of the help."""

EXAMPLES = """\
examples:
  learnetcd lesson search quorum loss     find a section, a scene or a term
  learnetcd lesson check vote --watch     check an exercise on every save
  learnetcd lesson rules                  review Raft on one page
  learnetcd lesson errors                 look up etcd's error messages
  learnetcd lesson v2                     read the appendix on the v2 API
  learnetcd lesson path operator          follow the path for operators
  learnetcd lesson assign --new hw1.toml  start an assignment
  learnetcd lesson results raft-*         grade several folders, as CSV"""


def run(argv: Sequence[str]) -> int:
    """Run the words after `learnetcd lesson`, and return the exit code."""
    if not {"-h", "--help"}.intersection(argv):
        use_original()
    if not argv:
        return reading.show_overview()
    if tutorial := unnumbered.BY_LABEL.get(argv[0].lstrip("0")):
        argv = [tutorial.name, *argv[1:]]
    if argv[0].isdigit() or argv[0] in unnumbered.PAGES:
        args = build_chapter_parser(argv[0]).parse_args(argv[1:])
        return reading.show_chapter(argv[0], args)
    if argv[0] == "search":
        argv = ["search", *with_literal_words(argv[1:])]
    args = build_parser().parse_args(argv)
    handler: Handler = args.work
    return handler(args)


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


def build_parser() -> argparse.ArgumentParser:
    """Build the parser for everything but a chapter's number."""
    parser = OverviewParser("learnetcd lesson", "[CHAPTER | COMMAND ...]", DESCRIPTION, SECTIONS)
    parser.epilog = EXAMPLES
    parser.commands.required = True

    def command(name: str, summary: str, handler: Handler) -> Callable[..., object]:
        """Add a command, and return the function that adds an argument to it."""
        subparser = parser.commands.add_parser(name, help=summary, **help_options(summary, ""))
        subparser.set_defaults(work=handler)
        return subparser.add_argument

    _add_exercise_commands(command)
    _add_reading_commands(command)
    _add_assessment_commands(command)
    _add_teacher_commands(command)
    _add_author_commands(command)
    return parser


def _add_exercise_commands(command: _AddCommand) -> None:
    add = command("start", "create a folder with a file for each exercise", exercises.run_start)
    add("folder", metavar="DIR", type=Path)
    add(
        "--import",
        dest="export",
        metavar="FILE",
        type=Path,
        help="merge the work that you exported from the site",
    )

    add = command(
        "check", "check an exercise, a chapter, or the next exercise", exercises.run_check
    )
    add(
        "id",
        nargs="?",
        metavar="NAME",
        help="vote, 3.vote, or 3 for a chapter (default: the next exercise)",
    )
    add("--all", action="store_true", help="check everything")
    add("--watch", action="store_true", help="check again whenever a file is saved")

    for name, summary, handler in (
        ("hint", "show the next of three hints", exercises.run_hint),
        ("skip", "postpone an exercise", exercises.run_skip),
        ("solution", "show the reference solution of a completed exercise", exercises.run_solution),
    ):
        add = command(name, summary, handler)
        add("id", nargs="?", metavar="NAME", help="such as vote (default: the next one)")
        if name == "solution":
            add("--worked", action="store_true", help="spoiler: work through a Raft lab stage")
            add("--worked-file", action="store_true", help="spoiler: print the resulting raft.py")

    add = command("attack", "run etcdctl and the fault test on your etcd", run_attack)
    add("mutant", nargs="?", choices=MUTANTS, help="attack a copy with this bug instead")

    command("finish", "see what you have built, and write its README", run_finish)

    add = command("reset", "restore an exercise's original file", exercises.run_reset)
    add("id", nargs="?", metavar="NAME", help="such as vote")
    add("--all", action="store_true", help="start the course again; your work is kept in copies")

    add = command("plant", "copy your etcd with a bug in it", run_plant)
    add("bug", choices=PLANTED_BUGS, help="the bug to plant")

    command(
        "assemble", "combine your parts of the full edition into raft.py", exercises.run_assemble
    )

    command("store", "write the whole v3 store, in stages (optional)", run_store_lab)

    add = command("film", "step through the run that breaks your code", run_film)
    add(
        "id",
        nargs="?",
        metavar="NAME",
        help="such as vote (default: the first lab stage to fail), or walk for the finished code",
    )
    add("--light", action="store_true", help="use a light color scheme")


def _add_reading_commands(command: _AddCommand) -> None:
    add = command("search", "find a section, a scene or a glossary term", run_search)
    add("words", nargs="+", metavar="WORDS", help="everyday words, or an error message from etcd")
    add("--all", action="store_true", help="list all results, not only the best")

    add = command("list", "list the exercises by name, with your progress", reading.run_list)
    add("number", nargs="?", metavar="N", type=int, help="a chapter (default: all)")

    add = command("path", "list the paths through the course, or select one", reading.run_path)
    names = [path.name for path in SUGGESTED_PATHS]
    add("path", nargs="?", choices=names, metavar="NAME", help="evening, main or operator")

    add = command("placement", "take a quiz to find your first chapter", reading.run_placement_quiz)
    add("answers", nargs="?", metavar="ABC", help="your answers (default: ask)")

    command("commands", "list what a scripted exercise can do and check", reading.run_list_commands)
    command("claims", "read the appendix of common claims about etcd", reading.run_print_claims)


def _add_assessment_commands(command: _AddCommand) -> None:
    add = command("test", "take the pre- or post-test", belief_test.run_test)
    add("form", nargs="?", choices=FORMS, help="(default: the next one)")
    add("number", nargs="?", type=int, metavar="N", help="show the run of question N")

    add = command("report", "show the test report for a learner or a class", belief_test.run_report)
    add("folders", nargs="*", metavar="DIR", type=Path, help="(default: this one)")
    add("--csv", action="store_true", help="print every answer as CSV")

    add = command("certificate", "write a certificate of your work", certificate.run_certificate)
    add("file", nargs="?", metavar="FILE", type=Path, help="(default: certificate.html)")
    add("--name", default="", help="the name to print on it")

    add = command("verify", "recheck the solutions in a certificate", certificate.run_verify)
    add("file", metavar="FILE", type=Path)
    add("--run-programs", action="store_true", help="also check solutions that are programs")
    add("--allow-no-sandbox", action="store_true", help="run them even without bubblewrap")


def _add_teacher_commands(command: _AddCommand) -> None:
    add = command("assign", "write an assignment's folder for each student", _run_assign)
    add("file", metavar="FILE", type=Path, help="the assignment, such as hw1.toml")
    add("--new", action="store_true", help="write an example with a new seed")
    add("-o", "--output", metavar="DIR", type=Path, help="(default: FILE without its extension)")

    add = command("results", "grade the students' folders and print CSV", _run_results)
    add("folders", nargs="+", metavar="DIR", type=Path, help="the students' folders or archives")
    add(
        "--assignment",
        metavar="FILE",
        type=Path,
        help="the exercises and their points (default: one point for every exercise)",
    )
    add("--totals", action="store_true", help="print one row for each student")
    add("--gradescope", metavar="FILE", type=Path, help="also write Gradescope's results.json")
    add("--student", metavar="NAME", default="", help="who sent it (default: the folder's name)")
    add("--jobs", metavar="N", type=int, help="folders to grade at once (default: one per core)")
    add(
        "--allow-no-sandbox",
        action="store_true",
        help="grade even without bubblewrap",
    )
    add(
        "--fallback-user",
        metavar="USER",
        default="",
        help="for root: without bubblewrap, run submissions as this user",
    )


def _run_assign(args: argparse.Namespace) -> int:
    require_unix("Creating assignments")
    from learnetcd_lessons.cli.assignments import run_assign

    return run_assign(args)


def _run_results(args: argparse.Namespace) -> int:
    require_unix("Grading submissions")
    from learnetcd_lessons.cli.assignments import run_results

    return run_results(args)


def _add_author_commands(command: _AddCommand) -> None:
    add = command("new", "create a chapter from a template", authoring.run_new_chapter)
    add("number", metavar="N", type=int)
    add("name", metavar="NAME", help="such as leader_election")

    add = command("lint", "check chapters for problems", authoring.run_lint)
    add("number", nargs="?", metavar="N", type=int, help="(default: all chapters)")

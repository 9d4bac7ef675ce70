"""The commands for teachers: `learnetcd lesson assign` and `learnetcd lesson results`."""

import argparse
import json
import os
import pwd
import sys
import threading
import time
from dataclasses import replace
from multiprocessing.pool import ThreadPool
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.platforms import shell_command
from learnetcd.util.private_files import make_private
from learnetcd.util.progress import draw, with_progress
from learnetcd.util.text import count, printable
from learnetcd_lessons.assignments import handout, results, scoring, services
from learnetcd_lessons.assignments.assignment import (
    Assignment,
    exercise_label,
    read_assignment,
    template,
)
from learnetcd_lessons.assignments.predictions import TOPICS
from learnetcd_lessons.assignments.sandbox import Sandbox, require_sandbox
from learnetcd_lessons.assignments.sender import named_students
from learnetcd_lessons.assignments.submission import group_submissions
from learnetcd_lessons.grading import folder

BAR_WIDTH = 30


def run_assign(args: argparse.Namespace) -> int:
    """Write a new assignment's file, or the students' folders and the autograder."""
    if args.new:
        write_template(args.file)
        return 0
    assignment = read_assignment(args.file)
    if not assignment.students:
        raise UserError(f'{args.file} lists no students. Add a line: students = ["ann", "bob"]')
    out = args.output or args.file.with_suffix("")
    if out.is_file():
        raise UserError(f"{out} is a file. Name a folder with --output.")
    assignment = handout.with_existing_names(assignment, out / "students")
    handouts = handout.write_handouts(assignment, out / "students")
    # `handouts` is lazy: iterating over it writes the folders.
    written = len(list(with_progress("Writing", handouts, len(assignment.students))))
    services.write_autograder(assignment, args.file, out / "autograder.zip")
    print(describe_students(assignment, out / "students"), end="")
    total = sum(assignment.points.values())
    print(f"{assignment.title}: {count(len(assignment.points), 'exercise')}, {total:g} points.")
    print(f"  {out}/students/        {count(written, 'folder')}: give each student their own")
    print(f"  {out}/autograder.zip   for Gradescope; it contains the seed")
    public = [id_ for id_ in assignment.points if id_ not in TOPICS and handout.is_sheet(id_)]
    if public:
        print(
            f"Warning: any other lessons folder reveals the answers to "
            f"{', '.join(map(exercise_label, public))}. "
            f"These predictions vary by student: {', '.join(TOPICS)}."
        )
    print(
        f"\nTo grade:\n  learnetcd lesson results --assignment {shell_command(args.file)} "
        "--totals DIR..."
    )
    return 0


def write_template(path: Path) -> None:
    """Write a new assignment's file. It contains the seed, so only its owner may read it."""
    if path.exists():
        raise UserError(f"{path} already exists. Choose another name.")
    path.parent.mkdir(parents=True, exist_ok=True)
    make_private(path)
    path.write_text(template(), encoding="utf-8")
    print(f"Wrote {path}. Fill in your students and exercises, then run:\n")
    print(f"  learnetcd lesson assign {shell_command(path)}")


def describe_students(assignment: Assignment, parent: Path) -> str:
    """Say who was found in the roster and what was skipped, for the teacher to compare."""
    roster = assignment.roster
    students = assignment.students
    lines = []
    if roster.source:
        sample = students if len(students) < 4 else (*students[:2], "...", students[-1])
        names = ", ".join(sample)
        lines.append(f"Found {count(len(students), 'student')} in {roster.source}: {names}")
        lines += [f"  {note}" for note in roster.notes]
        if kept := set(students) - set(roster.students):
            lines.append(f"  Kept the earlier names of {count(len(kept), 'existing folder')}.")
    lines += [f"Warning: {doubt}" for _, doubt in roster.doubts]
    owners = (path.parent.name for path in sorted(parent.glob(f"*/{handout.FILE}")))
    if unlisted := [name for name in owners if name not in students]:
        lines.append(f"Warning: these have a folder, but are not listed: {', '.join(unlisted)}.")
    return "".join(f"{printable(line)}\n" for line in lines)


def run_results(args: argparse.Namespace) -> int:
    """Grade the folders, and print a table."""
    deadline = time.time() + services.GRADESCOPE_TIME_S
    assignment = read_assignment(args.assignment) if args.assignment else None
    submissions = group_submissions(args.folders) or [args.folders[:1]]
    validate_options(args, len(submissions))
    sandbox = select_sandbox(args)
    if args.gradescope:
        sandbox = replace(sandbox, deadline=deadline, memory_bytes=services.GRADESCOPE_MEMORY_BYTES)
    reports = grade_class(args, submissions, sandbox, assignment)
    absent = []
    if assignment:
        reports = scoring.compare_submissions(reports)
        absent = absent_students(args, assignment, reports)
    if args.gradescope:
        text = json.dumps(results.gradescope_results(reports[0]), indent=1)
        folder.write(args.gradescope, f"{text}\n")
    _print_table(reports, assignment, absent, totals_only=args.totals)
    _print_remarks(reports, assignment, absent)
    has_errors = any(report.error for report in reports)
    return 2 if has_errors and not args.gradescope else 0


def _print_table(
    reports: list[scoring.Report],
    assignment: Assignment | None,
    absent: list[str],
    *,
    totals_only: bool,
) -> None:
    """Print the grades as CSV, including the students who handed in nothing."""
    no_grades = scoring.ungraded(assignment, "no submission.")
    absent_reports = [scoring.Report("", name, no_grades, ("no submission",)) for name in absent]
    if totals_only:
        results.write_totals(reports + absent_reports, sys.stdout)
    else:
        results.write_details(reports + absent_reports, sys.stdout)


def _print_remarks(
    reports: list[scoring.Report], assignment: Assignment | None, absent: list[str]
) -> None:
    """Print the errors, the warnings and a summary to stderr, which keeps them out of the CSV."""
    errors = [f"{report.folder}: {report.error}" for report in reports if report.error]
    for error in errors:
        print(f"Not graded: {printable(error)}", file=sys.stderr)
    if assignment:
        doubts = [doubt for _, doubt in assignment.roster.doubts]
        for warning in [*assignment.roster.notes, *doubts]:
            print(f"Warning about the roster: {printable(warning)}", file=sys.stderr)
        print(summarize_class(reports, assignment, absent), file=sys.stderr)


def validate_options(args: argparse.Namespace, submission_count: int) -> None:
    """Reject invalid options before any time is spent on grading."""
    if submission_count > 1 and (args.gradescope or args.student):
        raise UserError(f"--gradescope and --student take one folder, not {submission_count}.")
    if args.jobs is not None and args.jobs < 1:
        raise UserError(f"Expected 1 or more for --jobs, found {args.jobs}.")
    if args.gradescope and not args.gradescope.resolve().parent.is_dir():
        raise UserError(f"Cannot write {args.gradescope}: its folder does not exist.")


def select_sandbox(args: argparse.Namespace) -> Sandbox:
    """Find the sandbox. If there is none, say so before anything runs."""
    if user := args.fallback_user:
        if os.geteuid() != 0:
            raise UserError("--fallback-user needs root, because it switches to another user.")
        try:
            pwd.getpwnam(user)
        except KeyError:
            raise UserError(f"There is no user {user!r}. Try --fallback-user nobody.") from None
    return require_sandbox(allow_none=args.allow_no_sandbox, fallback_user=user)


def grade_class(
    args: argparse.Namespace,
    submissions: list[list[Path]],
    sandbox: Sandbox,
    assignment: Assignment | None,
) -> list[scoring.Report]:
    """Grade several submissions at a time, and return their reports in the given order.

    Only the sandboxed processes run in parallel. The threads take turns for everything else,
    so the rest of grading need not be thread-safe.
    """
    lock = threading.Lock()
    sandbox = replace(sandbox, caller_lock=lock)

    def grade(paths: list[Path]) -> scoring.Report:
        with lock:
            return scoring.grade_submission(paths, sandbox, assignment, args.student)

    reports = []
    try:
        draw_bar(0, len(submissions))
        with ThreadPool(args.jobs or os.cpu_count()) as pool:
            for report in pool.imap(grade, submissions):
                reports.append(report)
                draw_bar(len(reports), len(submissions))
    finally:
        draw("")
    return reports


def absent_students(
    args: argparse.Namespace, assignment: Assignment, reports: list[scoring.Report]
) -> list[str]:
    """Return the students who handed in nothing, as opposed to those who were not selected."""
    selected = {path.resolve() for path in args.folders}
    unselected = set[Path]()
    for parent in {path.parent for path in selected}:
        unselected |= set(parent.glob("[!.]*")) - selected  # hidden files don't count
    is_one_of_many = len(selected) == 1 and any(map(os.path.isdir, unselected))
    if args.student or args.gradescope or is_one_of_many:
        return []
    present = {report.student for report in reports}
    for path in unselected:
        certain, _ = named_students(assignment, path.name)
        present |= certain
    return [name for name in assignment.students if name not in present]


def draw_bar(done: int, total: int) -> None:
    """Show how many submissions are graded."""
    bar = "#" * (BAR_WIDTH * done // total)
    draw(f"Grading [{bar:<{BAR_WIDTH}}] {done} of {total}")


def summarize_class(
    reports: list[scoring.Report], assignment: Assignment, absent: list[str]
) -> str:
    """Return the mean, the number of flagged submissions and the students who sent nothing."""
    totals = [report.total for report in reports if report.total is not None]
    mean = sum(totals) / len(totals) if totals else 0
    flagged = [report for report in reports if report.all_flags]
    lines = [
        f"Graded {count(len(totals), 'submission')}: a mean of {mean:.1f} out of "
        f"{sum(assignment.points.values()):g} points, {len(flagged)} flagged."
    ]
    incomplete = [
        report.student for report in reports if any(grade.points is None for grade in report.grades)
    ]
    if incomplete:
        lines.append(f"Not completely graded (see the flags): {printable(', '.join(incomplete))}.")
    if absent:
        lines.append(f"No submission from: {', '.join(absent)}.")
    return "\n".join(lines)

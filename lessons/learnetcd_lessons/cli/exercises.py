"""The commands for working on exercises in the learner's folder."""

import argparse
import sys
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.input_limits import SAVED_WORK, TEXT_FILE, Limit
from learnetcd.util.platforms import shell_command
from learnetcd.util.text import count, join_with_and
from learnetcd_lessons.assignments.handout import file_of, is_sheet
from learnetcd_lessons.assignments.predictions import TOPICS
from learnetcd_lessons.assignments.student_check import (
    assigned_ids,
    check_assignment,
    watch_assignment,
)
from learnetcd_lessons.checks.exercise import Method, OwnMember, is_full_edition_part
from learnetcd_lessons.cli.handover import describe_drafts, import_work
from learnetcd_lessons.content import worked
from learnetcd_lessons.content.chapter import (
    MEMBER_FILE,
    QUIZ,
    all_ids,
    chapter_by_id,
    chapter_by_number,
    chapters,
    exercise_by_id,
    exercise_or_none,
    find_id,
    heading_of,
    ids_of,
    name_of,
    parse_id,
)
from learnetcd_lessons.content.chapter.ids import place_of
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER
from learnetcd_lessons.grading import fixes, folder, member_file, my_etcd
from learnetcd_lessons.grading.debugging import debug
from learnetcd_lessons.grading.folder import RECORDING_SUFFIX
from learnetcd_lessons.grading.grader import grade
from learnetcd_lessons.grading.grader_process import without_breakpoint_note
from learnetcd_lessons.grading.late_files import add_late_files
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.terminal import file_watch, messages, overview
from learnetcd_lessons.terminal.wrap import wrap_feedback


def run_start(args: argparse.Namespace) -> int:
    """Make a folder, and say where to begin."""
    is_here = args.folder.resolve() == Path.cwd().resolve()
    place = "this folder" if is_here else args.folder
    had_program = (args.folder / OWN_FOLDER).exists()
    if args.export:
        import_work(args.export, args.folder)
    if written := folder.start(args.folder, with_full_edition=False):
        print(f"Created {count(len(written), 'file')} in {place}.")
    elif not had_program:
        print(f"Created {OWN_FOLDER} in {place}.")
    if upgraded := fixes.upgrade_copies(args.folder):
        print(f"Upgraded {join_with_and(upgraded)}.")
    my_etcd.update(args.folder)
    if missing := [*fixes.describe_missing(args.folder), *describe_drafts(args.folder)]:
        print(wrap_feedback("\n".join(missing)))
    elif not written and not upgraded and had_program and not args.export:
        print(f"Everything in {place} is up to date.")
    next_id = Progress.read(args.folder).next_id()
    number = chapter_by_id(next_id).number if next_id else 1
    print("" if is_here else f"\n  cd {shell_command(args.folder)}")
    print(f"  learnetcd lesson {number:<15} read chapter {number} next to a cluster")
    print("  learnetcd lesson check --watch   check its exercises whenever you save a file")
    return 0


def run_check(args: argparse.Namespace) -> int:
    """Check one exercise, a chapter, or everything."""
    lessons_dir = folder.find(Path())
    progress = Progress.read(lessons_dir)
    if assigned := assigned_ids(lessons_dir, args.id):
        for id_ in assigned:
            _check_size(file_of(lessons_dir, id_), TEXT_FILE if is_sheet(id_) else SAVED_WORK)
        if len(assigned) == 1:
            debug_in_terminal(lessons_dir, assigned[0])
        run_checks = watch_assignment if args.watch else check_assignment
        return run_checks(lessons_dir, progress, assigned)
    if args.id is None and not args.all and progress.next_ending():
        print(messages.next_step_text(progress))
        return 0
    if args.watch:
        return watch(lessons_dir, progress, args.id)
    if args.all:
        ids = [id_ for chapter in progress.chapters() for id_ in ids_of(chapter)]
    elif args.id is not None and args.id.isdigit():
        ids = ids_of(chapter_by_number(int(args.id)))
    else:
        ids = [resolve_id(args.id, progress)]
    if len(ids) > 1:
        ids = [id_ for id_ in ids if _is_in_chapter_or_begun(lessons_dir, id_)]
    for id_ in ids:
        _check_size(folder.path_of(lessons_dir, id_), SAVED_WORK)
    failed = [id_ for id_ in ids if not check(lessons_dir, progress, id_, is_alone=len(ids) == 1)]
    if len(ids) > 1:  # an optional exercise affects the exit code only when it is checked alone
        failed = [id_ for id_ in failed if _affects_exit_code(progress, id_)]
        print(f"\n{wrap_feedback(summarize_checks(failed))}")
    if not failed and not my_etcd.is_left_out(lessons_dir, ids[-1]):  # that has its own advice
        print(f"\n{messages.next_step_text(progress, after=ids[-1])}")
    return 1 if failed else 0


def _is_in_chapter_or_begun(lessons_dir: Path, id_: str) -> bool:
    """A chapter's check leaves out the exercises of appendices, until the learner begins them."""
    is_in_chapter = place_of(id_) == str(chapter_by_id(id_).number)
    return is_in_chapter or not folder.is_untouched(lessons_dir, id_)


def _affects_exit_code(progress: Progress, id_: str) -> bool:
    """A learner who has assembled `raft.py` checks their chapter in order to test that file."""
    is_required = id_ in progress.required_ids(chapter_by_id(id_))
    return is_required or isinstance(exercise_or_none(id_), OwnMember)


def _check_size(path: Path, limit: Limit) -> None:
    """An oversized file is bad input rather than a wrong answer, and has that exit code."""
    if path.is_file():
        limit.check(path.stat().st_size, path)


def summarize_checks(failed: list[str]) -> str:
    """Name the required exercises that failed, whose results may have scrolled off the screen."""
    if not failed:
        return "All required exercises pass."
    rows = "".join(f"  {heading_of(id_)}\n" for id_ in failed)
    return (
        f"Required, and not passed yet:\n{rows}"
        f"To see one result: learnetcd lesson check {name_of(failed[0])}"
    )


def check(lessons_dir: Path, progress: Progress, id_: str, *, is_alone: bool = True) -> bool:
    """Check one exercise or quiz, print the result and save the progress."""
    has_debugged = is_alone and debug_in_terminal(lessons_dir, id_)
    if assigned_ids(lessons_dir, id_):
        return check_assignment(lessons_dir, progress, [id_]) == 0
    add_late_files(lessons_dir, [id_, *my_etcd.methods()])  # the next step may name a new method
    verdict = grade(lessons_dir, id_)
    if has_debugged:
        verdict = without_breakpoint_note(verdict)
    is_best = progress.record(id_, verdict)
    is_method = verdict.passed and id_ in my_etcd.methods()
    addition = my_etcd.add_file(lessons_dir, id_) if is_method else ""
    if is_method and my_etcd.is_edited(lessons_dir, id_):
        return check_edited_method(lessons_dir, id_, addition)
    print(f"\n{messages.format_result(id_, verdict)}")
    if is_method:
        print(wrap_feedback(addition))
        print(overview.describe_my_etcd(progress))
        if not my_etcd.methods()[id_].is_v3:  # the TUI does not run those
            print(f"To step through your etcd: learnetcd tui --tiny {OWN_FOLDER}")
    elif verdict.passed and isinstance(exercise := exercise_or_none(id_), Method):
        print(wrap_feedback(my_etcd.explain_draft(exercise)))
    elif kept := my_etcd.describe_kept_answer(lessons_dir, id_):
        print(kept)
    if is_best and (tip := messages.solution_tip(id_)):
        print(tip)
    return verdict.passed


def check_edited_method(lessons_dir: Path, id_: str, advice: str) -> bool:
    """An answer passes, but other code runs in its place. Return whether that may be correct."""
    from learnetcd.cli.check_tiny_v3 import check_store  # most checks start without it

    exercise = my_etcd.methods()[id_]
    print(f"\nNot in your etcd: {heading_of(id_)}")
    print(wrap_feedback(f"The `{exercise.function}` in your answer passes. {advice}"), end="\n\n")
    if exercise.is_store:
        print(f"Testing the code in {OWN_FOLDER} instead.")
        return check_store(lessons_dir / OWN_FOLDER) == 0
    print(f"To test the code in {OWN_FOLDER}: learnetcd check tiny {OWN_FOLDER}")
    return True


def debug_in_terminal(lessons_dir: Path, id_: str) -> bool:
    """Stop at an answer's breakpoints, if it has any and there is a keyboard."""
    has_keyboard = sys.stdin is not None and sys.stdin.isatty() and sys.stdout.isatty()
    return has_keyboard and debug(exercise_or_none(id_), folder.path_of(lessons_dir, id_))


def watch(lessons_dir: Path, progress: Progress, requested_id: str | None) -> int:
    """Check whenever a file is saved, moving to the next exercise after a success."""
    id_: str | None = resolve_id(requested_id, progress)
    while id_ is not None:
        path = folder.path_of(lessons_dir, id_)
        before = file_watch.file_signature(path)
        done = check(lessons_dir, progress, id_)
        keys = "[Enter] next" if done else "[Enter] check again   [h] hint   [n] next"
        print(f"\nWatching {path.relative_to(lessons_dir)}.\n{keys}   [q] quit", flush=True)
        match file_watch.wait(path, before):
            case "q":
                return 0
            case "h":
                print_hint(progress, id_)
            case "n":
                id_ = next_exercise_id(progress, id_)
            case "" if done and progress.next_ending():
                print(f"\n{messages.next_step_text(progress, after=id_)}")
                return 0
            case "" if done:  # a success remains visible until a key is pressed
                id_ = progress.next_id(after=id_)
    print("\nThere are no more exercises.")
    return 0


def next_exercise_id(progress: Progress, id_: str) -> str | None:
    """The next exercise or quiz, in the learner's order."""
    ids = progress.ids()
    later = ids[ids.index(id_) + 1 :]
    return later[0] if later else None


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
    """Leave an exercise or an ending for later."""
    progress = Progress.read(folder.find(Path()))
    id_ = ""
    with progress.updating():
        if args.id is None and (ending := progress.next_ending()):
            progress.skipped_endings.add(ending.name)
            title = ending.title
        else:
            id_ = resolve_id(args.id, progress)
            progress.skip(id_)
            title = heading_of(id_)
    print(f"Skipped: {title}.\n{messages.next_step_text(progress, after=id_)}")
    return 0


def run_solution(args: argparse.Namespace) -> int:
    """Show our solution of an exercise that the learner has solved."""
    if args.worked or args.worked_file:
        return show_worked_version(args.id, as_file=args.worked_file)
    lessons_dir = folder.find(Path())
    progress = Progress.read(lessons_dir)
    id_ = resolve_id(args.id, progress)
    if not progress.for_exercise(id_).done:
        name = name_of(id_)
        raise UserError(
            f"The reference solution is shown once yours passes `learnetcd lesson check {name}`. "
            f"For help, run `learnetcd lesson hint {name}`."
        )
    if id_.endswith(QUIZ):
        raise UserError("Quizzes have no reference solution, and your answers are correct.")
    print(messages.solution_text(lessons_dir, id_))
    return 0


def show_worked_version(typed: str | None, *, as_file: bool) -> int:
    """Print the steps of a lab stage, or the file that they add up to. Neither needs a folder."""
    stages = [(chapter, name) for chapter in chapters() for name in worked.stages(chapter)]
    for chapter, name in stages:
        exercise = chapter.exercise(name)
        if typed and find_id(typed) == chapter.id_of(exercise):
            render = worked.program_after if as_file else messages.worked_text
            print(render(chapter, name).rstrip())
            return 0
    names = ", ".join(chapter.name_of(chapter.exercise(name)) for chapter, name in stages)
    raise UserError(f"Name a stage of the Raft lab that has a worked version: {names}.")


def run_assemble(args: argparse.Namespace) -> int:
    """Assemble the solved parts into one member."""
    lessons_dir = folder.find(Path())
    for line in member_file.gather(lessons_dir, Progress.read(lessons_dir)):
        print(line, flush=True)
    return 0


def run_reset(args: argparse.Namespace) -> int:
    """Reset one exercise, or all of them."""
    lessons_dir = folder.find(Path())
    if args.all == (args.id is not None):  # both, or neither
        raise UserError(
            "Specify either an exercise, as in `learnetcd lesson reset vote`, or --all."
        )
    progress = Progress.read(lessons_dir)
    if args.all:
        reset_course(progress)
        print(f"\n{messages.next_step_text(progress)}")
        return 0
    id_ = resolve_id(args.id, progress)
    path = folder.path_of(lessons_dir, id_)
    if path == lessons_dir / MEMBER_FILE:
        print(f"Reset the progress of {name_of(id_)}. {MEMBER_FILE} is unchanged.")
    else:
        names = " and ".join(copy.name for copy in reset_files(lessons_dir, id_))
        kept = f" Your version is now {names}." if names else ""
        print(f"Reset {path.relative_to(lessons_dir)}.{kept}")
    if kept := my_etcd.describe_kept_answer(lessons_dir, id_):
        print(kept)
    with progress.updating():
        progress.by_id.pop(id_, None)
    return 0


def reset_course(progress: Progress) -> None:
    """Reset every exercise, the learner's etcd and the progress, and say where the work is kept."""
    from learnetcd_lessons.jupyter.notebook_file import notebook_files  # checks start without it

    lessons_dir = progress.folder
    member = lessons_dir / MEMBER_FILE
    copies = set[Path]()
    for id_ in all_ids():
        path = folder.path_of(lessons_dir, id_)
        if path != member and (path.exists() or not is_full_edition_part(exercise_or_none(id_))):
            copies.update(reset_files(lessons_dir, id_))
    if member.is_file():
        copies.add(folder.back_up(member))
        member.unlink()
    notebooks = [file for file in notebook_files(lessons_dir) if file.path.exists()]
    copies.update(filter(None, [file.remove() for file in notebooks]))
    program = my_etcd.reset(lessons_dir)
    with progress.updating():
        if progress.by_id or progress.incidents:
            copies.add(folder.back_up(lessons_dir / folder.PROGRESS_FILE))
        for id_ in all_ids():
            progress.by_id.pop(id_, None)
        progress.skipped_endings.clear()
        progress.incidents.clear()
        progress.finished_earlier.clear()
    print(f"Reset all exercises, {OWN_FOLDER} and your progress.")
    if copies:
        print(f"Your work is kept in {count(len(copies), 'file')}, each with .before in its name.")
    if program:
        print(f"Your earlier etcd is now in {program.name}.")
    if notebooks:
        print("For new notebooks, stop JupyterLab if it is running, and run: learnetcd lab")


def reset_files(lessons_dir: Path, id_: str) -> list[Path]:
    """Restore an exercise's file and set its recording aside. Return the copies of them."""
    copies = [folder.reset(lessons_dir, id_)]
    recording = folder.path_of(lessons_dir, id_).with_suffix(RECORDING_SUFFIX)
    if recording.is_file():
        copies.append(folder.back_up(recording))
        recording.unlink()
    return [copy for copy in copies if copy]


def resolve_id(requested_id: str | None, progress: Progress) -> str:
    """The ID of the exercise that was typed, or of the next exercise."""
    if requested_id is None:
        next_id = progress.next_id()
        if next_id is None:
            raise UserError("You have completed the course. To recheck an exercise, name it.")
        return next_id
    if requested_id in TOPICS:
        raise UserError(
            f"{requested_id} is a set of personal questions. It has no hints and no solution, "
            "and only an assignment's folder can check it."
        )
    return parse_id(requested_id)

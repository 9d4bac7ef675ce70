"""`learnetcd lesson plant`: copy the learner's etcd, with one of the course's bugs in it."""

import argparse
import shutil
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.platforms import require_unix, shell_command
from learnetcd.util.text import read_text
from learnetcd_lessons.content.chapter.programs import BUGGY_FOLDER, OWN_FOLDER
from learnetcd_lessons.content.planted_bugs import PLANTED_BUGS, SEED
from learnetcd_lessons.fault_test import PASSED_FILE
from learnetcd_lessons.grading import folder, my_etcd

MAX_SEEDS = 100
MARKER = ".planted"
"""An empty file that tells our copy from a folder of the learner's with the same name."""


def run_plant(args: argparse.Namespace) -> int:
    """Replace the copy, and say how to test it."""
    require_unix("Testing your etcd")
    lessons_dir = folder.find(Path())
    bug = PLANTED_BUGS[args.bug]
    copy = lessons_dir / BUGGY_FOLDER
    if copy.exists() and not (copy / MARKER).exists():
        raise UserError(f"{copy} exists, but is not a copy with a planted bug. Rename it first.")
    my_etcd.update(lessons_dir)
    text = bug.planted_in(read_text(lessons_dir / OWN_FOLDER / bug.file, "Python file"))
    if copy.exists():
        shutil.rmtree(copy)
    folder.write(copy / MARKER, "")
    left_out = shutil.ignore_patterns("__pycache__", ".git", PASSED_FILE, "README.md", "*.html")
    shutil.copytree(lessons_dir / OWN_FOLDER, copy, ignore=left_out, dirs_exist_ok=True)
    folder.write(copy / bug.file, text)
    command = bug.command
    if SEED in command:
        command = command.replace(SEED, str(_first_failing_seed(copy)))
    print(
        f"{BUGGY_FOLDER}/ is now a copy of {OWN_FOLDER}/, with a bug in {bug.file}. To find it:\n"
    )
    if Path.cwd().resolve() != lessons_dir:
        print(f"  cd {shell_command(lessons_dir)}")
    print(f"  {command}")
    return 0


def _first_failing_seed(copy: Path) -> int:
    # These take a while to import.
    from learnetcd.tiny_stepper.frontends.scenarios.catalog import RANDOM
    from learnetcd.tiny_stepper.frontends.scenarios.trial import STOPPED, try_scenario

    advice = f"To test it without the bug: learnetcd check tiny {OWN_FOLDER}"
    for seed in range(1, MAX_SEEDS + 1):
        outcome, reason, has_run = try_scenario(RANDOM, copy, seed)
        if outcome == "skipped" or STOPPED in reason or not has_run:
            raise UserError(f"Your etcd cannot finish a run. {reason}\n{advice}")
        if outcome == "failed":
            return seed
    raise UserError(f"None of {MAX_SEEDS} seeds finds this bug in your etcd. {advice}")

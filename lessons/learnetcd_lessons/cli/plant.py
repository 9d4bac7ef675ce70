"""`learnetcd lesson plant`: copy the learner's etcd, with one of chapter 17's bugs in it."""

from __future__ import annotations

import argparse
import shutil
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.platforms import require_unix, shell_command
from learnetcd.util.text import read_text
from learnetcd_lessons.content.chapter.programs import BUGGY_FOLDER, OWN_FOLDER
from learnetcd_lessons.content.planted_bugs import PLANTED_BUGS
from learnetcd_lessons.fault_test import PASSED_FILE
from learnetcd_lessons.grading import folder, my_etcd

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
    left_out = shutil.ignore_patterns("__pycache__", ".git", PASSED_FILE)
    shutil.copytree(lessons_dir / OWN_FOLDER, copy, ignore=left_out, dirs_exist_ok=True)
    folder.write(copy / bug.file, text)
    print(
        f"{BUGGY_FOLDER}/ is now a copy of {OWN_FOLDER}/, with a bug in {bug.file}. To find it:\n"
    )
    if Path.cwd().resolve() != lessons_dir:
        print(f"  cd {shell_command(lessons_dir)}")
    print(f"  {bug.command}")
    return 0

"""A grader's process that is forked from one that has already imported the course.

The imports take longer than most checks. `test_grading_process.py` starts graders cold.
"""

import os
from collections.abc import Mapping, Sequence
from multiprocessing import get_context
from pathlib import Path
from tempfile import TemporaryFile

from learnetcd.student_code.subprocess_run import ProcessResult
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.grading import grader_process


def fork_grader(
    command: Sequence[str], seconds: float, folder: Path, environment: Mapping[str, str]
) -> ProcessResult:
    """Do what `run_isolated` does with a grader's command. This runs in the warm process."""
    chapters()  # imports their exercises
    args = command[command.index(grader_process.__name__) + 1 :]
    with TemporaryFile() as printed:

        def grade() -> None:
            os.dup2(printed.fileno(), 1)
            os.dup2(printed.fileno(), 2)
            os.environ.clear()
            os.environ.update(environment)
            os.chdir(folder)
            grader_process.main(list(args))

        grader = get_context("fork").Process(target=grade)
        grader.start()
        grader.join(seconds)
        code = grader.exitcode
        grader.kill()
        grader.join()
        printed.seek(0)
        return ProcessResult(code, printed.read().decode(errors="replace"))

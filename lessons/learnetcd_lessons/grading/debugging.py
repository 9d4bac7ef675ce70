"""Stop at the breakpoints of an answer, whether or not it passes.

The process that grades an answer has time limits and no keyboard. The same tests therefore run
once before that, in the learner's terminal or notebook. Their result is not used.
"""

import shutil
import sys
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.errors import UserError
from learnetcd.util.text import read_text
from learnetcd.util.trace_function import set_trace
from learnetcd_lessons.checks.breakpoints import Breakpoints, handling, has_breakpoint
from learnetcd_lessons.checks.exercise import Code, Exercise, LabStage, OwnMember
from learnetcd_lessons.grading.grader_process import run_tests

INSTRUCTIONS = "Testing your code in pdb. Type `c` to continue, or `q` to skip to the result."
NOT_REACHED = "The tests never reached your breakpoint."


def debug(exercise: Exercise | None, path: Path) -> bool:
    """Run an exercise's tests in pdb if its file has a breakpoint. Return whether it has."""
    if not isinstance(exercise, Code) or _starts_servers(exercise) or not _wants_to_stop(path):
        return False
    print(INSTRUCTIONS, flush=True)
    first = _run(exercise, path, Breakpoints(stops=True))
    if not first.reached:
        print(NOT_REACHED)
    elif first.console is None:  # no run fails, or the one that does takes another branch
        _run(exercise, path, Breakpoints(stops=True, mutes=False))
    return True


def _starts_servers(exercise: Code) -> bool:
    if isinstance(exercise, OwnMember):
        return exercise.run_servers is not None
    return isinstance(exercise, LabStage) and exercise.starts_servers


def _wants_to_stop(path: Path) -> bool:
    with suppress(UserError):  # the check reports it
        return sys.platform != "emscripten" and has_breakpoint(read_text(path, "answer"))
    return False


def _run(exercise: Code, path: Path, breakpoints: Breakpoints) -> Breakpoints:
    """Test a copy, because the tests write their films and recordings next to the file."""
    tracer = sys.gettrace()
    sys.path.append(str(path.parent))  # as for the grader
    try:
        with TemporaryDirectory(prefix="learnetcd-debug-") as directory, handling(breakpoints):
            run_tests(exercise, Path(shutil.copy(path, directory)).resolve())
    finally:
        if breakpoints.console:
            breakpoints.console.clear_all_breaks()
            breakpoints.console.set_continue()
        set_trace(tracer)
        sys.path.remove(str(path.parent))
    return breakpoints

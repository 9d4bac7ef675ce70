"""The child process that runs a learner's code with time and memory limits.

    python -m learnetcd_lessons.grading.grader_process 3.3 3_grant_vote.py OUT 5

A learner may write an infinite loop or a list that grows without bound. The code therefore runs in
a separate process, in the learner's folder, and is stopped after a few seconds. Its output is
captured and shown. The result is written to the file OUT to keep it apart from printed text.

Left out: protection against malicious code, since it is the learner's code on the learner's
machine. `assignments.sandbox` runs other people's code.
"""

import json
import os
import re
import sys
import tempfile
from contextlib import redirect_stdout
from dataclasses import replace
from importlib.util import module_from_spec, spec_from_file_location
from io import StringIO
from pathlib import Path
from types import ModuleType

from learnetcd import student_code
from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.student_code.divergence import first_divergence
from learnetcd.student_code.subprocess_run import (
    exit_immediately,
    run_isolated,
    set_resource_limits,
)
from learnetcd.util.blame import error_text, last_line
from learnetcd.util.platforms import CPU_LIMIT_EXIT_CODE, shell_command
from learnetcd_lessons.checks.breakpoints import Breakpoints, handling
from learnetcd_lessons.checks.client_programs.check import (
    describe_success,
    first_mistake,
    sleep_note,
)
from learnetcd_lessons.checks.exercise import (
    ClientProgram,
    Code,
    Extension,
    LabStage,
    Method,
    OwnMember,
    can_run_here,
)
from learnetcd_lessons.checks.fault_seeds import personal_seeds
from learnetcd_lessons.checks.own_member import MemberFailure, describe_share
from learnetcd_lessons.checks.verdict import ExerciseResult, result_from_timeout
from learnetcd_lessons.content.chapter import MEMBER_FILE, Chapter, chapters, exercise_by_id
from learnetcd_lessons.grading.failed_calls import with_noted_inputs
from learnetcd_lessons.grading.folder import open_in_tui_command

CPU_LIMIT_S = 5
"""The CPU time limit, not counting the start of the process."""
TIMEOUT_S = 20
"""The wall-clock limit, for code that blocks. It is generous to allow for a busy machine."""
MEMBER_TIME_FACTOR = 12
"""The multiplier for both limits when checking a whole member, which runs thousands of steps."""
CLIENT_TIME_FACTOR = 6
"""The multiplier for a client program, which waits through many seconds in dozens of runs."""
MEMORY_LIMIT_BYTES = 1 << 30
"""The memory limit in bytes. Python with all of learnetcd needs a tenth of it."""
MAX_OUTPUT_CHARS = 2_000
"""The number of output characters to show."""
SKIPPED_BREAKPOINT = (
    "\nThis check skipped your breakpoint. To stop there, run `learnetcd lesson check {name}` in a "
    "terminal, or check your answer in a notebook of `learnetcd lab`."
)
REMOVE_BREAKPOINT = (
    "Your code passes its tests, but it still has a breakpoint. Remove that, and check again."
)


def grade_code(chapter: Chapter, exercise: Code, path: Path) -> ExerciseResult:
    """Grade a learner's file in a separate process."""
    if sys.platform == "emscripten":  # no processes: the web page lets the reader stop their code
        if isinstance(exercise, Extension | Method) and not can_run_here(exercise):
            return result_from_mistake("This exercise needs threads, which a browser lacks.")
        with redirect_stdout(StringIO()) as printed:
            result = grade_in_process(exercise, path)
        return replace(result, printed=printed.getvalue()[:MAX_OUTPUT_CHARS])
    path = path.resolve()
    cpu_limit_s = time_factor(exercise) * CPU_LIMIT_S
    timeout_s = time_factor(exercise) * TIMEOUT_S
    with tempfile.TemporaryDirectory(prefix="learnetcd-lesson-") as folder:
        out = Path(folder) / "verdict.json"
        args = [chapter.id_of(exercise), str(path), str(out), str(cpu_limit_s)]
        process = run_isolated(
            [sys.executable, "-P", "-Xutf8", "-m", __name__, *args],
            timeout_s,
            folder=path.parent,
        )
        if process.code == CPU_LIMIT_EXIT_CODE:
            stopped = f"{path.name} was stopped after {cpu_limit_s} s. Is there an infinite loop?"
            return result_from_timeout(stopped, process.printed[:MAX_OUTPUT_CHARS])
        if process.code is None:  # it timed out
            waited = f"{path.name} was stopped after {timeout_s} s. Is it waiting for something?"
            return result_from_timeout(waited, process.printed[:MAX_OUTPUT_CHARS])
        if not out.is_file():
            # The reason, such as a traceback, is at the end of the output.
            ended_early = f"{path.name} exited before the check finished."
            return ExerciseResult(False, ended_early, printed=process.printed[-MAX_OUTPUT_CHARS:])
        result = ExerciseResult(**json.loads(out.read_text(encoding="utf-8")))
    return replace(result, printed=process.printed[:MAX_OUTPUT_CHARS])


def time_factor(exercise: Code) -> int:
    """Return the multiplier for an exercise's time limits."""
    if isinstance(exercise, ClientProgram):
        return CLIENT_TIME_FACTOR
    return (
        MEMBER_TIME_FACTOR if isinstance(exercise, OwnMember | Extension | LabStage | Method) else 1
    )


# --- in the child ---------------------------------------------------------------------------------


def main(args: list[str]) -> None:
    """Limit this process, load the learner's file, check it, and write the result."""
    id_, path, out, cpu_limit_s = args
    chapter, exercise = exercise_by_id(id_)
    set_resource_limits(MEMORY_LIMIT_BYTES, int(cpu_limit_s))
    assert isinstance(exercise, Code), f"{id_} of {chapter.title} is not a Code exercise"
    recording_path(exercise, Path(path)).unlink(missing_ok=True)  # left by the previous check
    verdict = grade_in_process(exercise, Path(path))
    Path(out).write_text(json.dumps(verdict.to_dict()), encoding="utf-8")
    exit_immediately()


def grade_in_process(exercise: Code, path: Path) -> ExerciseResult:
    """Grade a learner's code. A failure comes with a run that demonstrates it, if there is one."""
    with handling(Breakpoints()) as breakpoints:
        result = run_tests(exercise, path)
    if not breakpoints.reached:
        return result
    if result.passed:  # it would stop every program that the answer becomes a part of
        return ExerciseResult(False, REMOVE_BREAKPOINT)
    note = SKIPPED_BREAKPOINT.format(name=_name_of(exercise))
    explanation, label, command = result.sentence.partition("\nWatch it:")
    return replace(result, sentence=f"{explanation}{note}{label}{command}")


def without_breakpoint_note(result: ExerciseResult) -> ExerciseResult:
    """Remove the advice on how to reach a breakpoint, for a learner who has just been there."""
    start, _, _ = SKIPPED_BREAKPOINT.partition("{name}")
    return replace(result, sentence=re.sub(f"{re.escape(start)}.*", "", result.sentence))


def run_tests(exercise: Code, path: Path) -> ExerciseResult:
    """Run the tests for an exercise's kind."""
    try:
        if isinstance(exercise, ClientProgram):
            return grade_client(exercise, path)
        if isinstance(exercise, OwnMember):
            return grade_member(exercise, path)
        if isinstance(exercise, LabStage):
            return grade_lab_stage(exercise, path)
        if isinstance(exercise, Method):
            return _grade_method(exercise, path)
        if exercise.check is not None:
            return result_from_mistake(exercise.check(with_noted_inputs(load_module(path))))
        return _grade_part(exercise, path)
    except UserError as error:
        return result_from_mistake(str(error))
    except MemoryError:
        return result_from_mistake("Your code ran out of memory. Does a list grow without bound?")
    except (Exception, SystemExit) as error:  # a learner's code may raise anything
        return result_from_mistake(describe_exception(error, path))


def _grade_part(exercise: Code, path: Path) -> ExerciseResult:
    """Report the first result in which a part of a member differs from the reference."""
    divergence = first_divergence(
        student_code.load(path, exercise.part),
        without=exercise.deferred_cases,
        extra_seeds=personal_seeds(),
    )
    if divergence is None:
        return result_from_mistake("")
    failure = MemberFailure(divergence.sentence, divergence.recording())
    return replace(result_from_failure(exercise, failure, path), contrast=divergence.contrast)


def result_from_mistake(mistake: str) -> ExerciseResult:
    """Return a failure that reports the mistake, or a success if it is ""."""
    return ExerciseResult(not mistake, mistake or "Your code passes all checks.")


def grade_client(exercise: ClientProgram, path: Path) -> ExerciseResult:
    """Report the first scenario in which a client fails, and a command that opens its run."""
    program = getattr(load_module(path), exercise.name)
    mistake, run = first_mistake(exercise, program)
    note = sleep_note(exercise, program, path.read_bytes())
    if run is None:
        return ExerciseResult(True, describe_success(exercise) + note)
    file = recording_path(exercise, path)
    run.save(file, exercise.title)
    watch = f"{open_in_tui_command(file)} --step {run.program_end_step}"
    return ExerciseResult(False, f"{mistake}{note}\n{watch}")


def grade_lab_stage(exercise: LabStage, path: Path) -> ExerciseResult:
    """Report the first test of a stage that fails, and a command that opens its film."""
    from learnetcd_lessons.checks.lab import check_stage  # other checks start faster without it

    return check_stage(exercise, path, _name_of(exercise))


def _grade_method(exercise: Method, path: Path) -> ExerciseResult:
    from learnetcd_lessons.grading.methods.check import grade_method  # as for a lab stage

    return grade_method(exercise, path, _name_of(exercise))


def _name_of(exercise: Code) -> str:
    return next(each.name_of(exercise) for each in chapters() if exercise in each.exercises)


def grade_member(exercise: OwnMember, path: Path) -> ExerciseResult:
    """Report a whole member's first failure."""
    assert exercise.run_simulation is not None, "it is judged here"
    code = student_code.load(path)
    failure = exercise.run_simulation(code)
    if failure is None:
        return ExerciseResult(True, f"{exercise.success_message} {describe_share(code.functions)}")
    return result_from_failure(exercise, failure, path)


def recording_path(exercise: Code, path: Path) -> Path:
    """Return the path for a failing run: `3_grant_vote.recording`, `raft-storms.recording`."""
    name = f"{path.stem}-{exercise.name}" if isinstance(exercise, OwnMember) else path.stem
    return path.with_name(f"{name}.recording")


def failing_run(exercise: Code, path: Path, result: ExerciseResult) -> Session | None:
    """The run that a result offers to watch, at the step before the first wrong decision."""
    file = recording_path(exercise, path)
    # The feedback ends with the command that opens the recording, if there is one.
    offer = re.search(rf"{re.escape(file.name)}(?: --step (\d+))?$", result.sentence)
    if offer is None or not file.is_file():
        return None
    session = Session.load(file)
    step = int(offer[1] or 0)
    session.seek(min(step, session.view().length))
    return session


def result_from_failure(exercise: Code, failure: MemberFailure, path: Path) -> ExerciseResult:
    """Report a failure, with a command that opens its run one step earlier."""
    if failure.recording is None:
        return result_from_mistake(failure.sentence)
    file = recording_path(exercise, path)
    file.write_text(failure.recording.text(), encoding="utf-8")
    folder = "" if path.name == MEMBER_FILE else f"{path.parent.name}/"
    watch = shell_command(
        "learnetcd", "tui", "--impl", folder + path.name, "--recording", folder + file.name
    )
    return ExerciseResult(False, f"{failure.sentence}\nWatch it: {watch} --step {failure.step}")


def load_module(path: Path) -> ModuleType:
    """Import a file under its own name."""
    spec = spec_from_file_location(path.stem, path)
    assert spec, f"{path} is a Python file"
    assert spec.loader, f"{path} is a Python file"
    module = module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def describe_exception(error: BaseException, path: Path) -> str:
    """Describe an exception in the learner's code, including its line number."""
    if isinstance(error, SyntaxError) and error.lineno:
        return f"Syntax error on line {error.lineno}: {error.msg}."
    line = last_line(error, str(path))
    sentence = f"Line {line}: {error_text(error)}." if line else f"{error_text(error)}."
    return "\n".join([sentence, *getattr(error, "__notes__", ())])


if __name__ == "__main__":
    sys.path.append(os.getcwd())  # last, so that a learner's file replaces no installed module
    main(sys.argv[1:])

"""The process that grades one submission, inside the sandbox.

    standard input      a `Job`
    standard output     a line for each exercise: the job's token, then the result as JSON

It loads the course once, and forks a child with its own limits and its own copy of the files for
each exercise. Only the children run the student's code.

A child reports its verdict, or each test that passes, by writing a random token, so a program
cannot pass by printing a result, writing one to a file or exiting early. It does share the
checker's memory, and could search that for the token. `originality` flags the obvious ways.
"""

import ctypes
import json
import os
import pwd
import resource
import secrets
import shutil
import signal
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Never

from learnetcd.checks.raft_lab.report import test_names
from learnetcd.student_code.subprocess_run import MAX_FILE_BYTES
from learnetcd_lessons.assignments.originality import Review, review_program
from learnetcd_lessons.checks import fault_seeds
from learnetcd_lessons.checks.exercise import Code, Commands, LabStage, OwnMember
from learnetcd_lessons.checks.lab import run_each_test
from learnetcd_lessons.checks.verdict import ExerciseResult, unchecked_result
from learnetcd_lessons.content.chapter import exercise_or_none
from learnetcd_lessons.grading import grader_process
from learnetcd_lessons.grading.folder import path_of
from learnetcd_lessons.grading.grader import grade

# These multiply the time limits of `grader_process`.
SCENE_TIME_FACTOR = 6
SERVER_TIME_FACTOR = 18
GRACE_S = 60
"""Added to each wall-clock limit, so that a busy machine costs no student any points."""
SERVER_FILE_BYTES = 256 << 20
MAX_PROCESSES = 512
"""The limit on processes and threads in a sandbox. The kernel does not apply it to root."""
MAX_FEEDBACK_CHARS = 4_000
POLL_S = 0.01
PR_SET_CHILD_SUBREAPER = 36  # from <linux/prctl.h>
OUT_OF_TIME = "the time for grading ran out"

Task = Callable[[Path], Iterator[bytes]]
"""What a child does in its copy of the files. It yields the parts of its report."""


@dataclass(frozen=True, slots=True)
class Job:
    """What to grade."""

    folder: str
    ids: list[str]
    token: str
    fault_seed: str = ""
    reviews_programs: bool = True
    is_sandboxed: bool = False
    user: str = ""
    """The user that the children become, if any."""
    partial_credit: bool = False
    deadline: float | None = None
    memory_bytes: int = grader_process.MEMORY_LIMIT_BYTES


def main() -> None:
    """Grade each exercise of the job."""
    job = Job(**json.load(sys.stdin))
    os.environ[fault_seeds.VARIABLE] = job.fault_seed  # where the checks look for it
    if sys.platform == "linux":  # detached processes become our children, so that we can end them
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    for position, id_ in enumerate(job.ids):
        try:
            review = review_exercise(job, id_)
        except RecursionError, MemoryError:
            review = Review()
            result = unchecked_result("The program is nested too deeply.")
        else:
            if review.rejection:
                result = ExerciseResult(False, review.rejection)
            else:
                result = grade_exercise(job, id_, position)
        result = replace(result, film=None)  # it is large, and nobody would watch it
        report = {"id": id_, "result": result.to_dict(), "flags": review.flags}
        print(f"\n{job.token}{json.dumps(report)}", flush=True)


def review_exercise(job: Job, id_: str) -> Review:
    """Review an exercise's file, if it is a program."""
    if job.reviews_programs and runs_code(id_):
        return review_program(id_, path_of(Path(job.folder), id_))
    return Review()


def starts_servers(id_: str) -> bool:
    """Whether an exercise's check starts real servers."""
    exercise = exercise_or_none(id_)
    if isinstance(exercise, OwnMember):
        return exercise.run_servers is not None
    if isinstance(exercise, LabStage):
        return exercise.starts_servers
    return isinstance(exercise, Commands)


def time_limits_s(id_: str) -> tuple[int, int]:
    """Return an exercise's limits on CPU time and on wall-clock time."""
    exercise = exercise_or_none(id_)
    if starts_servers(id_):
        factor = SERVER_TIME_FACTOR
    elif isinstance(exercise, Code):
        factor = grader_process.time_factor(exercise)
    else:
        factor = SCENE_TIME_FACTOR
    return factor * grader_process.CPU_LIMIT_S, factor * grader_process.TIMEOUT_S + GRACE_S


def grade_exercise(job: Job, id_: str, position: int) -> ExerciseResult:
    """Grade an exercise within its share of the remaining time, which no other one can use up."""
    share_s = float("inf")
    if job.deadline is not None:
        share_s = (job.deadline - time.time()) / (len(job.ids) - position)
    exercise = exercise_or_none(id_)
    if job.partial_credit and isinstance(exercise, LabStage) and not exercise.starts_servers:
        return _grade_for_partial_credit(job, id_, exercise, share_s)
    return grade_in_child(job, id_, share_s)


def _grade_for_partial_credit(
    job: Job, id_: str, stage: LabStage, share_s: float
) -> ExerciseResult:
    """Check a stage of the lab. If it fails, add the number of passing tests as its score."""
    deadline = time.monotonic() + share_s
    result = grade_in_child(job, id_, share_s * 2 / 3)  # the rest is reserved for counting
    if result.passed:
        return result
    passed_count = count_passing_tests(job, id_, stage, deadline - time.monotonic())
    if time.monotonic() >= deadline:
        result = unchecked_result(OUT_OF_TIME)
    if passed_count == 0:
        return result
    return replace(result, score=f"{passed_count} of {len(test_names(stage.name))}")


def grade_in_child(job: Job, id_: str, share_s: float) -> ExerciseResult:
    """Run an exercise's check, and read its verdict."""
    cpu_s, timeout_s = time_limits_s(id_)
    # One token means that the check passed, and the other that it failed.
    tokens = {True: secrets.token_hex(16).encode(), False: secrets.token_hex(16).encode()}

    def check(folder: Path) -> Iterator[bytes]:
        try:
            # This child is already isolated, so the student's code needs no further process.
            result = grade(
                folder, id_, lambda _, code, path: grader_process.grade_in_process(code, path)
            )
        except Exception as error:  # a submission may contain anything
            result = unchecked_result(f"The check failed: {type(error).__name__}: {error}")
        sentence = result.sentence.replace(f"{folder}/", "")
        details = json.dumps([sentence, result.acts, result.score, result.is_inconclusive])
        yield tokens[result.passed] + details.encode()

    exit_code, written = run_in_child(job, id_, check, min(timeout_s, share_s))
    for passed, token in tokens.items():
        if token in written:
            _, _, details = written.partition(token)
            return parse_result(passed, details, is_program=runs_code(id_))
    if exit_code is None and share_s < timeout_s:
        return unchecked_result(OUT_OF_TIME)
    if exit_code is None:
        return unchecked_result(f"Stopped after {timeout_s} s. Is it waiting for something?")
    if exit_code == -signal.SIGKILL:  # as the kernel does when the whole machine runs short
        return unchecked_result("The check was killed. Did it run out of memory?")
    if not runs_code(id_):  # only our own code was running
        return unchecked_result(f"The check ended early, with exit code {exit_code}.")
    if exit_code == -signal.SIGXCPU:
        return ExerciseResult(False, f"Stopped after {cpu_s} s. Is there an infinite loop?")
    return ExerciseResult(False, "The program exited before the check finished.")


def count_passing_tests(job: Job, id_: str, stage: LabStage, share_s: float) -> int:
    """Run all tests of a stage of the lab, including those after the first failure."""
    tokens = [secrets.token_hex(16).encode() for _ in test_names(stage.name)]

    def run_tests(folder: Path) -> Iterator[bytes]:
        results = run_each_test(stage, path_of(folder, id_))
        return (token for passes, token in zip(results, tokens, strict=True) if passes)

    _, timeout_s = time_limits_s(id_)
    _, written = run_in_child(job, id_, run_tests, min(timeout_s, share_s))
    return sum(token in written for token in tokens)


def run_in_child(job: Job, id_: str, task: Task, timeout_s: float) -> tuple[int | None, bytes]:
    """Fork, and return the child's exit code, or None after the timeout, and its report."""
    with (
        tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as scratch,
        tempfile.TemporaryFile() as report,
    ):
        copy_files(Path(job.folder), Path(scratch), id_, job.user)
        if (pid := os.fork()) == 0:
            run_child(job, id_, Path(scratch), report.fileno(), task)
        exit_code = wait_for_exit(pid, timeout_s)
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(pid, signal.SIGKILL)
        unreaped = [pid] if exit_code is None else []
        end_children(unreaped)
        report.seek(0)
        return exit_code, report.read(MAX_FILE_BYTES)


def wait_for_exit(pid: int, timeout_s: float) -> int | None:
    """Return a child's exit code, or None if it is still running after the timeout."""
    deadline = time.monotonic() + timeout_s
    while True:
        exited_pid, status = os.waitpid(pid, os.WNOHANG)
        if exited_pid:
            return os.waitstatus_to_exitcode(status)
        if time.monotonic() >= deadline:
            return None
        time.sleep(POLL_S)


def end_children(known: list[int]) -> None:
    """End this process's children, and then the processes that they leave behind."""
    pids = {*known, *child_pids()}
    while pids:
        for pid in pids:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, 0)
        pids = set(child_pids())  # their orphans are now our children


def child_pids() -> Iterator[int]:
    """Yield the IDs of this process's children. Only Linux lists them."""
    if Path("/proc/self").resolve().name != str(os.getpid()):
        return  # /proc is missing, or belongs to another PID namespace
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(OSError, IndexError):  # the process has ended
            if parent_pid(path) == os.getpid():
                yield int(path.name)


def parent_pid(process_dir: Path) -> int:
    """Read the parent's ID from `/proc/PID/stat`, which begins `PID (NAME) STATE PARENT`."""
    _, _, after_name = (process_dir / "stat").read_bytes().rpartition(b")")
    return int(after_name.split()[1])


def runs_code(id_: str) -> bool:
    """Whether the student's own program runs during an exercise's check."""
    return isinstance(exercise_or_none(id_), Code)


def copy_files(submission: Path, scratch: Path, id_: str, user: str) -> None:
    """Copy the folder of an exercise's file, and the files at the top of the submission."""
    wanted = path_of(submission, id_).relative_to(submission).parts[0]
    for path in submission.iterdir():
        if path.is_file():
            shutil.copyfile(path, scratch / path.name)
        elif path.name == wanted:
            shutil.copytree(path, scratch / path.name)
    if user:
        for path in (scratch, *scratch.rglob("*")):
            shutil.chown(path, user)


def parse_result(passed: bool, details: bytes, is_program: bool) -> ExerciseResult:
    """Read what follows the token. A program may have changed it, so it cannot carry points."""
    try:
        sentence, acts, score, is_inconclusive = json.loads(details)
    except ValueError, TypeError, RecursionError:
        return ExerciseResult(False, "The program interfered with its check.")
    result = ExerciseResult(
        passed, str(sentence)[:MAX_FEEDBACK_CHARS], unchecked=bool(is_inconclusive)
    )
    return result if is_program else replace(result, acts=acts, score=score)


# --- in the child ---------------------------------------------------------------------------------


def run_child(job: Job, id_: str, folder: Path, report: int, task: Task) -> Never:
    """Run a task within the exercise's limits, and write what it yields to the file `report`."""
    # Look these up before the student's code can replace them.
    write = os.write
    exit_process = os._exit
    try:
        restrict_process(job, id_)
        directory = path_of(folder, id_).parent
        working_dir = directory if directory.is_dir() else folder
        os.chdir(working_dir)
        if runs_code(id_) and not starts_servers(id_):  # servers would inherit it
            sys.path.append(str(directory))  # last, so that no file replaces one of our modules
        for part in task(folder):
            write(report, part)
    finally:
        exit_process(0)


def restrict_process(job: Job, id_: str) -> None:
    """Discard this process's output, and set limits that it cannot raise again."""
    os.setsid()
    discarded = os.open(os.devnull, os.O_RDWR)
    for descriptor in (0, 1, 2):  # standard input, output and error
        os.dup2(discarded, descriptor)
    with suppress(OSError):  # if the machine runs out of memory, Linux ends this process first
        Path("/proc/self/oom_score_adj").write_text("1000", encoding="ascii")
    for kind, limit in resource_limits(job, id_).items():
        grace = 1 if kind == resource.RLIMIT_CPU else 0  # SIGXCPU first, then SIGKILL
        with suppress(ValueError, OSError):  # it is lower already, or the platform lacks it
            resource.setrlimit(kind, (limit, limit + grace))
    if job.user:
        account = pwd.getpwnam(job.user)
        os.setgroups([])
        os.setgid(account.pw_gid)
        os.setuid(account.pw_uid)


def resource_limits(job: Job, id_: str) -> dict[int, int]:
    """Return an exercise's limits, by `setrlimit` resource."""
    cpu_s, _ = time_limits_s(id_)
    memory = job.memory_bytes
    if starts_servers(id_):  # etcd reserves far more address space than it uses
        limits = {resource.RLIMIT_DATA: 2 * memory, resource.RLIMIT_FSIZE: SERVER_FILE_BYTES}
    else:
        limits = {resource.RLIMIT_AS: memory, resource.RLIMIT_FSIZE: MAX_FILE_BYTES}
    if job.is_sandboxed or job.user:  # otherwise, the teacher's own processes would count
        limits[resource.RLIMIT_NPROC] = MAX_PROCESSES
    return limits | {resource.RLIMIT_CPU: cpu_s, resource.RLIMIT_CORE: 0}


if __name__ == "__main__":
    main()

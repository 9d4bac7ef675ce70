"""Jobs and time: `sleep`, `jobs`, `kill` and `wait`.

kill %1            like Ctrl+C: a lock is released
kill -KILL %1      the client dies, so its lock lasts until its lease expires
kill -STOP $!      the client freezes, but a command that it runs continues
"""

import re

from learnetcd.stepping.prompt.cluster import endpoints, processes
from learnetcd.stepping.prompt.shell.arguments import UsageError, parse_options
from learnetcd.stepping.prompt.shell.context import Builtin, Context
from learnetcd.stepping.prompt.shell.scheduler import Job, Scheduler, Steps, Wait
from learnetcd.util.shell.syntax import ShellError, UnsupportedError

FOREGROUND_MS = 20_000
"""A command that takes longer moves to the background, unless it is a long `sleep`."""
MAX_SLEEP_S = 600
MAX_JOBS = 20
START_MS = 300
"""The longest that the shell waits for a job to start, or to end after a signal."""
LONG_SLEEP_S = 5
EXIT_KILLED = 128 + 9
FIRST_PID = 1000
SIGNALS = {"2": "INT", "9": "KILL", "15": "TERM", "18": "CONT", "19": "STOP"}


def new_job(scheduler: Scheduler, text: str, *, replaces_current: bool = False) -> Job:
    """Create a job. `replaces_current` is for one that the running line starts with `&`."""
    jobs = scheduler.jobs()
    number = max((job.number for job in jobs), default=0) + 1
    terminal = ""
    if replaces_current:
        if len(jobs) > MAX_JOBS:
            raise ShellError(f"the prompt runs at most {MAX_JOBS} jobs; stop one with `kill %1`")
        current = scheduler.current.job
        terminal = current.terminal
        # The line is a job too. Swap numbers with it, so that the first `&` job is %1.
        if current.number == number - 1:
            number, current.number = current.number, number
    scheduler.job_count += 1
    now = scheduler.world.now
    return Job(number, FIRST_PID + scheduler.job_count, text, now, now + FOREGROUND_MS, terminal)


def wait_until_started(scheduler: Scheduler, job: Job) -> Steps[None]:
    """Give a new job a head start, so that a watch sees the effect of the next command."""

    def has_started() -> bool:
        tasks = scheduler.tasks_of(job)
        is_sleeping = any(task.wait.deadline and not task.request for task in tasks)
        return is_sleeping or scheduler.is_idle(job)

    yield Wait(has_started, scheduler.world.now + START_MS)


def interrupt(scheduler: Scheduler, job: Job) -> None:
    """Ask a job to clean up and end."""
    for task in scheduler.tasks_of(job):
        task.is_stopped = False
        task.is_interrupted = not task.is_daemon


def sleep(context: Context, arguments: list[str]) -> Steps[int]:
    """Let simulated time pass."""
    duration = re.fullmatch(r"([0-9]+\.?[0-9]*|\.[0-9]+)([sm]?)", " ".join(arguments))
    if duration is None:
        raise UsageError("expected a number of seconds, as in `sleep 10`")
    seconds = float(duration[1])
    if duration[2] == "m":
        seconds *= 60
    if seconds > MAX_SLEEP_S:
        raise UsageError(f"the prompt simulates at most {MAX_SLEEP_S} seconds at a time")
    scheduler = context.scheduler
    job = context.scheduler.current.job
    if seconds >= LONG_SLEEP_S:
        latest = job.started_at + MAX_SLEEP_S * 1000 + FOREGROUND_MS
        job.foreground_until = min(job.foreground_until + round(seconds * 1000), latest)
    yield from scheduler.sleep(seconds)
    return 0


def list_jobs(context: Context, arguments: list[str]) -> int:
    """List the background jobs."""
    if arguments:
        raise UnsupportedError(f"`jobs {arguments[0]}`")
    for job in _other_jobs(context):
        is_stopped = any(task.is_stopped for task in context.scheduler.tasks_of(job))
        text = f"{job.terminal}$ {job.text}" if job.terminal else job.text
        state = "Stopped" if is_stopped else "Running"
        context.stdout.write(f"[{job.number}]  {state}  {text}\n")
    return 0


def kill(context: Context, arguments: list[str]) -> Steps[int]:
    """Send a signal to jobs."""
    scheduler = context.scheduler
    signal = "TERM"
    if arguments and arguments[0].startswith("-"):
        signal = arguments.pop(0)[1:].upper().removeprefix("SIG")
        signal = SIGNALS.get(signal, signal)
    if signal not in SIGNALS.values() or not arguments:
        raise UsageError("expected `kill [-INT | -TERM | -KILL | -STOP | -CONT] %JOB`")
    for name in arguments:
        if command := processes.signal_command(scheduler.world, name, signal):
            yield from context.run(command)
            continue
        job = _find_job(context, name)
        if job is None:
            if endpoints.member_named(name):
                context.hint(f"`stop {name}` shuts a member down, and `crash {name}` kills it.")
            raise UsageError(f"{name}: no such job")
        yield from _send_signal(scheduler, job, signal, includes_children=name.startswith("%"))
    return 0


def _send_signal(
    scheduler: Scheduler, job: Job, signal: str, *, includes_children: bool
) -> Steps[None]:
    if signal in ("INT", "TERM"):
        interrupt(scheduler, job)
        yield _until_ended(scheduler, [job], scheduler.world.now + START_MS)
        return
    for task in scheduler.tasks_of(job):
        if task.is_child and not includes_children:
            continue
        if signal == "KILL":
            scheduler.end(task, EXIT_KILLED)
        else:
            task.is_stopped = signal == "STOP"


def wait(context: Context, arguments: list[str]) -> Steps[int]:
    """Wait until some jobs, or all, have ended."""
    scheduler = context.scheduler
    _, names = parse_options("wait", arguments)
    if not names:
        yield _until_ended(scheduler, _other_jobs(context))
    exit_code = 0
    for name in names:
        pid = name
        if job := _find_job(context, name):
            pid = str(job.pid)
            yield _until_ended(scheduler, [job])
        elif pid not in scheduler.background:
            raise UsageError(f"{name}: no such job", exit_code=127)
        exit_code = 0
        if task := scheduler.background.get(pid):
            exit_code = task.exit_code or 0
    return exit_code


def _until_ended(scheduler: Scheduler, jobs: list[Job], deadline: int | None = None) -> Wait:
    return Wait(lambda: not any(task.job in jobs for task in scheduler.tasks), deadline)


def _other_jobs(context: Context) -> list[Job]:
    return [job for job in context.scheduler.jobs() if job is not context.scheduler.current.job]


def _find_job(context: Context, name: str) -> Job | None:
    """Look a job up by its number or process ID. `%`, `%%` and `%+` mean the latest one."""
    for job in reversed(_other_jobs(context)):
        if name in (f"%{job.number}", str(job.pid), "%", "%%", "%+"):
            return job
    return None


COMMANDS: dict[str, Builtin] = {
    "sleep": sleep,
    "jobs": list_jobs,
    "kill": kill,
    "wait": wait,
}

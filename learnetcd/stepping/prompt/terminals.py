"""Named terminals: `Ann$ etcdctl watch x` runs in Ann's, and its requests belong to Ann's card.

All terminals share the prompt's input line, its transcript and its files. Each has its own
variables, and runs one command at a time. The name of the user's own terminal is "".
"""

import re

from learnetcd.stepping.prompt.shell.scheduler import Job, Scheduler
from learnetcd.view_model.transcript_format import NAME, OWN_TERMINAL

INTERRUPT = "^C"
SUSPEND = "^Z"
RESUME = "fg"
END_OF_INPUT = "^D"
PREFIX = re.compile(rf"\s*({NAME})?\$(?: +|$)")
MEMBER_NAME = re.compile(r"[Sm](\d+)")


def split_terminal(line: str) -> tuple[str | None, str]:
    """Split a line into the terminal that it names, if it names one, and the rest."""
    found = PREFIX.match(line)
    if found is None:
        return None, line
    rest = line[found.end() :]
    if found[1] in (None, OWN_TERMINAL):
        return "", rest
    return found[1], rest


def latest_job(scheduler: Scheduler, terminal: str | None, *, is_frozen: bool) -> Job | None:
    """The latest running or frozen job of a terminal, or of any."""
    for job in reversed(scheduler.jobs()):
        tasks = [task for task in scheduler.tasks_of(job) if not task.is_daemon]
        is_stopped = any(task.is_stopped for task in tasks)
        if tasks and is_stopped == is_frozen and terminal in (None, job.terminal):
            return job
    return None


def key_for(job: Job, key: str) -> str:
    """What to type to press a key in a job's terminal, quoted for a hint."""
    if job.terminal:
        return f"`{job.terminal}$ {key}`"
    return f"`{key}`"


def without_member(terminal: str | None, text: str) -> tuple[str | None, str]:
    """Turn `S2$ ^C` and `S2$ etcd ...` into commands for the user's own terminal."""
    if MEMBER_NAME.fullmatch(terminal or ""):
        if text == INTERRUPT:
            return "", f"stop {terminal}"
        if text.split()[:1] == ["etcd"]:
            return "", text.replace("etcd", f"start {terminal}", 1)
    return terminal, text


def member_error(terminal: str) -> str:
    """Why a name cannot be a terminal's, or "" if it can."""
    found = MEMBER_NAME.fullmatch(terminal)
    if found is None:
        return ""
    member = f"S{found[1]}"
    return (
        f"{member}'s terminal takes only `^C` and `etcd`. Type `crash {member}`, "
        f"`restart {member}`, `pause {member}` or `resume {member}`."
    )

"""Supervision: the command of `ctl lock` runs only while its session is valid.

    10 s left    the session is renewed at least once in 3.3 s
     1 s left    no member has renewed it since: SIGTERM
     0 s left    the lease may expire now, and the next client may get the lock: SIGKILL

Differs: `ctl lock` stops its command before the lock can pass to another client. etcdctl lets the
command keep running alongside the new holder's.
"""

import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path

from learnetcd.etcd.etcdctl.v3.session import Session
from learnetcd.util.platforms import KILL_SIGNAL
from learnetcd.util.text import text_to_bytes

GRACE = 0.1
"""The fraction of the TTL that a command is given between SIGTERM and SIGKILL."""
CHECK_S = 0.05


def has_lease_time_left(session: Session) -> bool:
    """Whether a command may start or continue."""
    return session.seconds_left > GRACE * session.ttl_s


def run_command(
    command: Sequence[str], variables: Mapping[str, str], session: Session | None
) -> int | None:
    """Run a command and return its exit code, or None if it was stopped with its session."""
    words = [text_to_bytes(word) for word in command]
    environment = {**os.environ, **variables}
    if session is None:
        return subprocess.run(words, env=environment, check=False).returncode
    process = subprocess.Popen(words, env=environment)
    return process.returncode if supervise(process, session) else None


def supervise(process: subprocess.Popen[bytes], session: Session) -> bool:
    """Wait for a command to exit; return False if it had to be stopped."""
    # The command decides what Ctrl+C means. The lock must outlive it in any case.
    previous_handlers = {}
    for number in (signal.SIGINT, signal.SIGTERM):
        previous_handlers[number] = signal.signal(number, signal.SIG_IGN)
    try:
        while process.poll() is None:
            if not has_lease_time_left(session):
                stop(process, max(session.seconds_left, 0))
                return False
            with suppress(subprocess.TimeoutExpired):
                process.wait(CHECK_S)
        return True
    finally:
        for number, handler in previous_handlers.items():
            signal.signal(number, handler)


def stop(process: subprocess.Popen[bytes], grace_s: float) -> None:
    """Terminate a command, and kill any processes that remain after `grace_s` seconds."""
    # List the descendants now, because they cannot be found once the command has exited.
    parent, *descendants = list_process_tree(process.pid)
    send([parent, *descendants], signal.SIGTERM)
    try:
        process.wait(grace_s)
    except subprocess.TimeoutExpired:
        send(list_process_tree(process.pid), KILL_SIGNAL)
    send(descendants, KILL_SIGNAL)
    process.wait()


def list_process_tree(pid: int) -> list[int]:
    """Return a process and, on Linux, its descendants, which do a shell script's actual work."""
    pids = [pid]
    with suppress(OSError):  # it has just ended
        for children in Path(f"/proc/{pid}/task").glob("*/children"):
            for child in children.read_text().split():
                pids += list_process_tree(int(child))
    return pids


def send(pids: list[int], number: signal.Signals) -> None:
    """Signal those processes that still exist."""
    for pid in pids:
        with suppress(OSError):
            os.kill(pid, number)

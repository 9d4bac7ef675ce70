r"""Runs your file in a subprocess, and cleans up everything that it starts.

    ended = run_isolated([sys.executable, "-c", "print('hi')"], seconds=5)
    ended.code          0, or None if it timed out
    ended.printed       "hi\n": stdout and stderr, combined

Your file might start processes or threads, print endlessly, or exit partway through. The subprocess
therefore gets its own session, and its whole process group is killed when it ends. Its output goes
to a file rather than a pipe, because a pipe stays open as long as any leftover process holds it.
Its result goes to a second file, where printed output can't corrupt it.

Left out: protection against malicious code, since this is your own file on your own machine.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Never

from learnetcd.fast_dataclass import fast_dataclass

MAX_FILE_BYTES = 16 << 20
"""The maximum number of bytes that the subprocess may write to one file."""


@fast_dataclass(frozen=True, slots=True)
class ProcessResult:
    """The outcome of a process."""

    code: int | None
    """The exit code, or None if the process was killed at its time limit."""
    printed: str


def run_isolated(
    args: Sequence[str],
    seconds: float,
    folder: Path | None = None,
    environment: Mapping[str, str] | None = None,
    stdin: bytes = b"",
) -> ProcessResult:
    """Run a program in `folder`, with a time limit of `seconds`. `stdin` must fit into a pipe."""
    with tempfile.TemporaryFile() as printed:
        process = subprocess.Popen(
            args,
            cwd=folder,
            env=environment,
            stdin=subprocess.PIPE,
            stdout=printed,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        try:
            process.communicate(stdin, seconds)
            code: int | None = process.returncode
        except subprocess.TimeoutExpired:
            code = None
        finally:  # also on Ctrl+C, which doesn't reach another session
            with suppress(ProcessLookupError, PermissionError):  # no processes remain
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        printed.seek(0)
        return ProcessResult(code, printed.read().decode(errors="replace"))


def set_resource_limits(memory: int, cpu_seconds: int | None = None) -> None:
    """Limit this process's memory (in bytes), file size, and CPU time (in seconds)."""
    import resource  # it does not exist on every platform

    limits = [(resource.RLIMIT_AS, memory), (resource.RLIMIT_FSIZE, MAX_FILE_BYTES)]
    if cpu_seconds is not None:
        limits.append((resource.RLIMIT_CPU, cpu_seconds))
    for kind, maximum in limits:
        _, hard = resource.getrlimit(kind)
        maximum = maximum if hard == resource.RLIM_INFINITY else min(maximum, hard)
        with suppress(ValueError, OSError):  # the platform doesn't support this limit
            resource.setrlimit(kind, (maximum, hard))


def leftover_thread_or_process() -> str:
    """Return what this process would leave running: "a thread", "a process" or ""."""
    if len(sys._current_frames()) > 1:  # one frame for each thread, however it was started
        return "a thread"
    try:
        os.waitpid(-1, os.WNOHANG)
    except ChildProcessError:  # this process has no children
        return ""
    return "a process"


def exit_immediately() -> Never:
    """Flush stdout and exit immediately, even if threads are still running."""
    with suppress(OSError, ValueError):  # output limit exceeded, or stdout closed
        sys.stdout.flush()
    os._exit(0)

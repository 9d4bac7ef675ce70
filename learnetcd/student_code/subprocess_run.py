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

import os
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Never

from learnetcd.util import platforms
from learnetcd.util.fast_dataclass import fast_dataclass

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
            platforms.kill_process_tree(process)
            process.wait()
        printed.seek(0)
        output = printed.read().decode(errors="replace")
        return ProcessResult(code, output.replace(os.linesep, "\n"))


def set_resource_limits(memory: int, cpu_seconds: int | None = None) -> None:
    """Limit this process's memory (in bytes), file size, and CPU time (in seconds)."""
    platforms.limit_resources(memory, MAX_FILE_BYTES, cpu_seconds)


def leftover_thread_or_process() -> str:
    """Return what this process would leave running: "a thread", "a process" or ""."""
    if platforms.has_other_thread():
        return "a thread"
    return "a process" if platforms.has_child_process() else ""


def exit_immediately() -> Never:
    """Flush stdout and exit immediately, even if threads are still running."""
    with suppress(OSError, ValueError):  # output limit exceeded, or stdout closed
        sys.stdout.flush()
    platforms.kill_descendants(os.getpid())
    os._exit(0)

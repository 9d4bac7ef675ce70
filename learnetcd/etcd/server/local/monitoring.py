"""Follow member processes from trio tasks: their output, their exit, and who leads."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable
from contextlib import closing

import trio
from trio.lowlevel import FdStream

POLL_S = 0.02


async def follow_output(process: subprocess.Popen[bytes], on_line: Callable[[str], None]) -> int:
    """Pass on each line that a process prints to its pipe, and return its exit status."""
    assert process.stdout is not None, "it was started with a pipe"
    rest = b""
    with process.stdout, closing(FdStream(os.dup(process.stdout.fileno()))) as stream:
        async for chunk in stream:
            *lines, rest = (rest + chunk).split(b"\n")
            for line in lines:
                on_line(line.decode(errors="backslashreplace"))
    if rest:
        on_line(rest.decode(errors="backslashreplace"))
    return await wait_for_exit(process)


async def wait_for_exit(process: subprocess.Popen[bytes]) -> int:
    """Return a process's exit status."""
    while process.poll() is None:  # noqa: ASYNC110 (there is no event to wait for)
        await trio.sleep(POLL_S)
    return process.returncode

"""Handle standard streams that are closed or full.

    learnetcd simulate split > /dev/full         one sentence, no traceback
    learnetcd tui --narrate <&-                  no input: it ends at once

Left out: colors and widths, which the TUI handles in its own modules.
"""

import errno
import io
import os
import sys
from typing import TextIO

DISK_FULL_ERRNOS = (errno.ENOSPC, errno.EDQUOT, errno.EIO)
"""Errors of a full stream. They carry no file name."""


def prepare_streams() -> None:
    """Replace closed streams, and use UTF-8, as in all of our files."""
    if sys.stdin is None:
        sys.stdin = open(os.devnull, encoding="utf-8")  # noqa: SIM115  # open to the end
    if sys.stdout is None:
        sys.stdout = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115  # the same
    if sys.stderr is None:
        sys.stderr = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115  # the same
    if isinstance(sys.stdin, io.TextIOWrapper):
        sys.stdin.reconfigure(encoding="utf-8", errors=sys.stdin.errors)
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding="utf-8", errors="replace")  # a key may be any bytes


def discard_stderr_if_closed() -> None:
    """Drop output that a closed terminal did not take.

    Textual draws on stderr. A flush that failed at exit would change the exit code.
    """
    try:
        sys.stderr.flush()
    except OSError:
        redirect_to_devnull(sys.stderr)


def redirect_to_devnull(stream: TextIO) -> None:
    """Discard the rest of a stream's output, so that Python's flush at exit can't fail."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())

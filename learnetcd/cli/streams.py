"""Handle standard streams that are closed, full or limited to ASCII.

    learnetcd simulate split > /dev/full         one sentence, no traceback
    LC_ALL=C learnetcd simulate split            "Raft sec. 5.2", for an ASCII terminal
    learnetcd tui --narrate <&-                  no input: it ends at once

Left out: colors and widths, which the TUI handles in its own modules.
"""

import codecs
import errno
import io
import os
import sys
from typing import TextIO

from learnetcd.util.platforms import IS_WINDOWS

ASCII_REPLACEMENTS = {
    "§": "sec. ",
    "→": "->",
    "×": "x",
    "–": "-",
    "…": "...",
    "·": ".",
    "│": "|",
    "┃": "|",
    "╎": ":",
    "‖": ":",
    "─": "-",
    "◀": "<",
    "▶": ">",
    "✕": "x",
}
"""ASCII replacements for our symbols. Any other character becomes a question mark."""

DISK_FULL_ERRNOS = (errno.ENOSPC, errno.EDQUOT, errno.EIO)
"""Errors of a full stream. They carry no file name."""


def prepare_streams() -> None:
    """Replace closed streams, and substitute characters that a stream cannot encode."""
    codecs.register_error("in-ascii", replace_with_ascii)
    if sys.stdin is None:
        sys.stdin = open(os.devnull, encoding="utf-8")  # noqa: SIM115  # open to the end
    if sys.stdout is None:
        sys.stdout = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115  # the same
    if sys.stderr is None:
        sys.stderr = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115  # the same
    if IS_WINDOWS and "PYTHONIOENCODING" not in os.environ:
        _use_utf_8()
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="in-ascii")


def _use_utf_8() -> None:
    """Replace the code page, such as cp1252, that Windows uses for files and pipes."""
    for stream in (sys.stdin, sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper) and stream.encoding != "utf-8":
            stream.reconfigure(encoding="utf-8", errors=stream.errors)


def replace_with_ascii(error: UnicodeError) -> tuple[str, int]:
    """Replace characters that the encoding of the stream lacks."""
    assert isinstance(error, UnicodeEncodeError), "only writing asks this"
    letters = error.object[error.start : error.end]
    return "".join(ASCII_REPLACEMENTS.get(letter, "?") for letter in letters), error.end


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

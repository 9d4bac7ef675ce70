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

IN_ASCII = {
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

FULL = (errno.ENOSPC, errno.EDQUOT, errno.EIO)
"""Errors of a full stream. They carry no file name."""


def make_usable() -> None:
    """Replace closed streams, and substitute characters that a stream cannot encode."""
    codecs.register_error("in-ascii", in_ascii)
    if sys.stdin is None:
        sys.stdin = open(os.devnull, encoding="utf-8")  # noqa: SIM115  # open to the end
    if sys.stdout is None:
        sys.stdout = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115  # the same
    if sys.stderr is None:
        sys.stderr = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115  # the same
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(errors="in-ascii")


def in_ascii(error: UnicodeError) -> tuple[str, int]:
    """Replace characters that the encoding of the stream lacks."""
    assert isinstance(error, UnicodeEncodeError), "only writing asks this"
    letters = error.object[error.start : error.end]
    return "".join(IN_ASCII.get(letter, "?") for letter in letters), error.end


def leave_broken_output() -> None:
    """Send the rest of the output to /dev/null, so that Python's flush at exit can't fail."""
    leave(sys.stdout)


def leave_lost_screen() -> None:
    """Drop output that a closed terminal did not take.

    Textual draws on stderr. A flush that failed at exit would change the exit code.
    """
    try:
        sys.stderr.flush()
    except OSError:
        leave(sys.stderr)


def leave(stream: TextIO) -> None:
    """Redirect a stream to /dev/null."""
    os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())

"""Notices that the user has edited `learnetcd/tiny/`, without importing it.

    edited_files()        ("raft.py",)

Each file is compared with a checksum of this release's text. Git would not do, because a wheel
has no repository and an edit may be committed. Nor would a syntax tree, which differs between
versions of Python.
"""

from __future__ import annotations

import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from zlib import crc32

import learnetcd
from learnetcd.errors import UserError
from learnetcd.util.text import join_with_and

FOLDER = Path(learnetcd.__file__).with_name("tiny")

RELEASED = {
    "codec.py": 0x522D4F45,
    "member.py": 0x6C8E71AE,
    "raft.py": 0x3CC76E60,
    "server.py": 0xD465259C,
    "store.py": 0x32D8B356,
    "wal.py": 0x133206A2,
}
"""The fingerprint of each file that the simulator runs. A test fails if one is out of date."""

UNDO = "Fix it, or undo your edit. In a clone, `git restore learnetcd/tiny` undoes all edits."


def edited_files() -> tuple[str, ...]:
    """The names of the files that differ from the release's. A missing one does not count."""
    files = (FOLDER / name for name in RELEASED if (FOLDER / name).is_file())
    return tuple(file.name for file in files if fingerprint(file) != RELEASED[file.name])


def fingerprint(file: Path) -> int:
    """A checksum that ignores comments, blank lines, line endings and a byte order mark."""
    text = file.read_text(encoding="utf-8-sig", errors="replace")
    lines = (line.partition("  # ")[0].rstrip() for line in text.splitlines())
    code = (line for line in lines if line and not line.lstrip().startswith("#"))
    return crc32("\n".join(code).encode())


@contextmanager
def blaming_edits() -> Iterator[None]:
    """Report an import that fails, or that hangs until Ctrl+C, as a mistake in the user's edit."""
    try:
        yield
    except (Exception, KeyboardInterrupt) as error:
        edited = edited_files()
        line = _line_to_blame(error)
        if not edited or (isinstance(error, KeyboardInterrupt) and line is None):
            raise
        problem = _describe(error)
        if line is None:  # our own code uses some of the tiny edition's names
            problem = f"Your edit of {join_with_and(edited)} cannot be loaded. {problem}"
        else:
            place = f"{line.filename}, line {line.lineno}"
            problem = f"Your edit fails at {place}. {problem}\n    {line.line}"
        raise UserError(f"{problem}\n{UNDO}") from None


def _line_to_blame(error: BaseException) -> traceback.FrameSummary | None:
    """The innermost line of the tiny edition that an error has passed."""
    frames = list(traceback.extract_tb(error.__traceback__))
    if isinstance(error, SyntaxError) and error.filename:
        frames.append(traceback.FrameSummary(error.filename, error.lineno, "<module>"))
    return next((frame for frame in frames[::-1] if Path(frame.filename).parent == FOLDER), None)


def _describe(error: BaseException) -> str:
    if isinstance(error, KeyboardInterrupt):
        return "It was still running there."
    return f"{type(error).__name__}: {error.msg if isinstance(error, SyntaxError) else error}"

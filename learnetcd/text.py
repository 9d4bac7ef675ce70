r"""Text: read files that people wrote, and show text without letting it control a terminal.

    read_text(Path("scene.txt"), "scene")      the same from Notepad, from vim and from `cat`
    printable("\x1b[2Jgone")                   r'\x1b[2Jgone', which wipes no screen
    text_to_bytes(bytes_to_text(b"\xff"))      the same bytes, though they are no UTF-8

Some editors put a byte-order mark before a text, and Windows ends lines with two characters.
Reading removes both. And a key, a value or a title may hold any character, also those that a
terminal obeys. Showing spells these out.

Left out: guessing another encoding. A file that is not in UTF-8 is refused, with what to do about
it.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from pathlib import Path
from typing import ParamSpec

from learnetcd.errors import UserError

Given = ParamSpec("Given")


# --- from a file ----------------------------------------------------------------------------------


def user_path(typed: str | Path) -> Path:
    """A path that a user typed where no shell expands it: `~/` is the home folder."""
    with suppress(RuntimeError):  # `~notes.txt` names no user, so it is an ordinary file name
        return Path(typed).expanduser()
    return Path(typed)


def read_text(path: Path, kind: str) -> str:
    r"""Read a text file, with lines that end in "\n"; a `UserError` if it is no text.

    `kind` is what the file should be: "recording".
    """
    if path.is_dir():
        raise UserError(f"{path} is a folder, not a text file. Name the {kind} itself.")
    data = path.read_bytes()
    if is_utf_16(data):
        raise UserError(f"{path} is written in UTF-16. Save it as UTF-8.")
    try:
        return plain(data.decode("utf-8"))
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise UserError(
            f"{path} is not UTF-8 text (line {line}). Save the {kind} with the encoding UTF-8."
        ) from None


def plain(text: str) -> str:
    """Remove a byte-order mark, and the carriage returns at the ends of lines."""
    return text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")


def is_utf_16(data: bytes) -> bool:
    """Whether it is UTF-16: by its byte-order mark, or by the empty half of the first letter."""
    return data[:2] in (b"\xff\xfe", b"\xfe\xff") or data[:2].count(0) == 1


# --- what clients send ----------------------------------------------------------------------------


def bytes_to_text(data: bytes) -> str:
    """A key or a value as text. It may hold any bytes: those that are no UTF-8 become surrogates.

    So does Python with the names of files (PEP 383).
    """
    return data.decode("utf-8", "surrogateescape")


def text_to_bytes(text: str) -> bytes:
    """The bytes that `bytes_to_text` read, or the UTF-8 of any other text."""
    return text.encode("utf-8", "surrogateescape")


# --- to a terminal, a log or a file ---------------------------------------------------------------


def id_text(number: int) -> str:
    """The id of a lease: a long one, which a member chose, as etcdctl prints it.

    >>> id_text(7), id_text(0x694DA2A880F33704)
    ('7', '694da2a880f33704')
    """
    return f"{number:x}" if number >= 1 << 32 else str(number)


def count(number: int, thing: str) -> str:
    """1 seed, 2 seeds."""
    return f"{number:,} {thing}{'' if number == 1 else 's'}"


def printable(text: str) -> str:
    r"""A text on one line, with all control characters spelled out: `\x1b`."""
    if text.isprintable():
        return text
    return "".join(one if one.isprintable() else ascii(one)[1:-1] for one in text)


def printable_lines(text: str) -> str:
    """The same for a text of several lines, which stay."""
    return "\n".join(map(printable, text.split("\n")))


PASSED_OVER = "\n\t\x00\x01\x02\x03\x04\x06"
"""Characters that begin a line or a column, and those that a terminal ignores."""


def harmless(text: str) -> str:
    """Spell out only the characters that a terminal obeys. Lines of `replay` have this form."""
    return "".join(one if one in PASSED_OVER else printable(one) for one in text)


def printed(write: Callable[Given, str]) -> Callable[Given, str]:
    """Make the text that a function returns printable."""

    @wraps(write)
    def in_print(*given: Given.args, **named: Given.kwargs) -> str:
        return printable(write(*given, **named))

    return in_print

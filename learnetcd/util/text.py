r"""Reading user-written files, and displaying text without letting it control the terminal.

    read_text(Path("scene.txt"), "scene")      the same from Notepad, from vim and from `cat`
    printable("\x1b[2Jgone")                   r'\x1b[2Jgone', which does not clear the terminal
    text_to_bytes(bytes_to_text(b"\xff"))      the same bytes, even if they are not UTF-8

Some editors start a file with a byte-order mark, and Windows uses CRLF line endings. The input
functions normalize both. Keys, values and titles can contain any character, including terminal
control codes, so the output functions escape those.

Left out: encoding detection. A file that is not UTF-8 is rejected. The error gives no
advice to convert it, which would ruin a backup that was given by mistake.
"""

import codecs
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import wraps
from pathlib import Path
from unicodedata import category

from learnetcd.errors import UserError
from learnetcd.util.graphemes import EMOJI, NON_JOINER, graphemes, head
from learnetcd.util.input_limits import FILE_LIMITS, MIB, TEXT_FILE

# --- from a file ----------------------------------------------------------------------------------


def user_path(path: str | Path) -> Path:
    """Expand `~/` in a path that was typed somewhere other than a shell."""
    with suppress(RuntimeError):  # `~notes.txt` names no user, so it is an ordinary file name
        return Path(path).expanduser()
    return Path(path)


def read_text(path: Path, kind: str, *, save_as: str = "UTF-8") -> str:
    r"""Read a text file and normalize line endings to "\n". Raise `UserError` if not UTF-8.

    `kind` describes the expected file in error messages, for example "recording", and selects its
    limit in `input_limits`. `save_as` is the format's name in the program that saves such files.
    """
    pieces: list[str] = []
    try:
        pieces.extend(codecs.iterdecode(_read_chunks(path, kind), "utf-8"))
        return normalize_newlines("".join(pieces))
    except UnicodeDecodeError as error:
        line = "".join(pieces).count("\n") + error.object.count(b"\n", 0, error.start) + 1
        raise UserError(
            f"{path} is not valid UTF-8 (line {line}). "
            f"Expected the {kind}, which is text that was saved as {save_as}."
        ) from None
    except MemoryError:
        raise UserError(f"{path} does not fit into this computer's memory.") from None


def numbered_lines(text: str) -> list[tuple[int, str]]:
    """Number the lines of a file, and leave out the blank ones, which editors tend to add."""
    return [(number, line) for number, line in enumerate(text.split("\n"), 1) if line.strip()]


def read_bytes(path: Path, kind: str) -> bytes:
    """Read a file, or raise `UserError` if it is over the limit for its `kind`."""
    return b"".join(_read_chunks(path, kind))


def _read_chunks(path: Path, kind: str) -> Iterator[bytes]:
    if path.is_dir():
        raise UserError(f"{path} is a folder. Give the path of the {kind} itself.")
    limit = FILE_LIMITS.get(kind, TEXT_FILE)
    limit.check(path.stat().st_size, path)
    size = 0
    with path.open("rb") as file:
        while chunk := file.read(MIB):  # a pipe has no size, and may never end
            size += len(chunk)
            limit.check(size, path)
            yield chunk


def normalize_newlines(text: str) -> str:
    """Remove a byte-order mark, and the carriage returns at the ends of lines."""
    return text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")


# --- what clients send ----------------------------------------------------------------------------


def bytes_to_text(data: bytes) -> str:
    """Decode a key or value, representing any bytes that are not valid UTF-8 as surrogates.

    Python handles file names in the same way (PEP 383).
    """
    return data.decode("utf-8", "surrogateescape")


def text_to_bytes(text: str) -> bytes:
    """Encode text as UTF-8, restoring any bytes that `bytes_to_text` escaped."""
    return text.encode("utf-8", "surrogateescape")


# --- to a terminal, a log or a file ---------------------------------------------------------------


def format_lease_id(number: int) -> str:
    """Format a lease ID. Large IDs, which members generate, are in hex as in etcdctl.

    >>> format_lease_id(7), format_lease_id(0x694DA2A880F33704)
    ('7', '694da2a880f33704')
    """
    return f"{number:x}" if number >= 1 << 32 else str(number)


def count(number: int, noun: str, plural: str = "") -> str:
    """Format a count with its noun: "1 seed", "2 seeds". An irregular noun needs its `plural`."""
    if number != 1:
        noun = plural or f"{noun}s"
    return f"{number:,} {noun}"


def join_with_and(items: Iterable[str]) -> str:
    """Join items as in a sentence: "S1, S2 and S3"."""
    words = list(items)
    if not words:
        return ""
    leading = ", ".join(words[:-1])
    last = words[-1]
    if leading and last:
        return f"{leading} and {last}"
    return leading or last


def join_truncated[Item](
    items: Sequence[Item], limit: int, describe: Callable[[Item], str] = str
) -> str:
    """Join the first few items, and count the rest: "a, b and 3 more"."""
    more = f" and {len(items) - limit} more" if len(items) > limit else ""
    return ", ".join(map(describe, items[:limit])) + more


def shorten(text: str, length: int) -> str:
    """Limit text to a number of characters, the last of which is then an ellipsis."""
    return text if len(text) <= length else head(text, max(0, length - 1)) + "…"


def shorten_message(message: str) -> str:
    """Leave out the middle of an error message that quotes a very long line."""
    if len(message) <= 2_000:
        return message
    return f"{message[:200]}…{message[-1_000:]}"


def split_at_spaces(text: str) -> list[str]:
    """Like `str.split`, except that a no-break or full-width space stays within its word."""
    return re.findall(r"\S+", text, re.ASCII)


def printable(text: str) -> str:
    r"""Return text as a single line, with control and invisible characters escaped (`\x1b`).

    Every kind of space stays, as do the joiners within an emoji or a Persian word.
    """
    if text.isprintable() or text.isascii():
        return strictly_printable(text)
    return "".join(map(_escape_grapheme, graphemes(text)))


def is_displayable(grapheme: str) -> bool:
    """Whether a grapheme can be shown as itself."""
    if grapheme.isprintable() or EMOJI.fullmatch(grapheme):
        return True
    first = grapheme[0]
    if first.isalpha() and not first.isascii():
        return grapheme.removesuffix(NON_JOINER).isprintable()
    return grapheme == first and category(first) == "Zs"


def _escape_grapheme(grapheme: str) -> str:
    return grapheme if is_displayable(grapheme) else strictly_printable(grapheme)


def strictly_printable(text: str) -> str:
    """Also escape unusual spaces and all joiners, for text that scenes and programs compare."""
    if text.isprintable():
        return text
    return "".join(map(_escape_as_in_python, text))


def _escape_as_in_python(character: str) -> str:
    return character if character.isprintable() else ascii(character).strip("'")


def printable_lines(text: str) -> str:
    """Like `printable`, but preserve line breaks."""
    return "\n".join(map(printable, text.split("\n")))


GO_ESCAPES = {
    '"': '"',
    "\\": "\\",
    "\a": "a",
    "\b": "b",
    "\f": "f",
    "\n": "n",
    "\r": "r",
    "\t": "t",
    "\v": "v",
}


def go_quote(text: str) -> str:
    """Quote a string as Go does, escaping unprintable characters."""
    return f'"{"".join(map(_escape_as_in_go, text))}"'


def _escape_as_in_go(character: str) -> str:
    code = ord(character)
    if character in GO_ESCAPES:
        return f"\\{GO_ESCAPES[character]}"
    if 0xDC80 <= code <= 0xDCFF:  # a byte that is not UTF-8, as `bytes_to_text` represents it
        (byte,) = text_to_bytes(character)
        return f"\\x{byte:02x}"
    if character.isprintable():
        return character
    if code < 0x80:
        return f"\\x{code:02x}"
    return f"\\u{code:04x}" if code < 0x10000 else f"\\U{code:08x}"


SAFE_CONTROL_CHARACTERS = "\n\t\x00\x01\x02\x03\x04\x06"
"""Characters that need no escaping: newline, tab, and control codes that terminals ignore."""


def escape_terminal_codes(text: str) -> str:
    """Escape only the characters that a terminal interprets. `replay` uses this for its output."""

    def escape(grapheme: str) -> str:
        return grapheme if grapheme in SAFE_CONTROL_CHARACTERS else printable(grapheme)

    return "".join(map(escape, graphemes(text)))


def returns_printable[**Params](function: Callable[Params, str]) -> Callable[Params, str]:
    """Decorate a function so that its result is passed through `printable`."""

    @wraps(function)
    def wrapper(*args: Params.args, **kwargs: Params.kwargs) -> str:
        return printable(function(*args, **kwargs))

    return wrapper


def member_name(member: int) -> str:
    """Name a member as the simulator and the lessons do: S1, S2, ...

    Real members have 64-bit IDs, which are abbreviated to their first four hexadecimal digits:
    8e9e05c52164694d becomes S8e9e.
    """
    if member < 1 << 32:
        return f"S{member}"
    digits = f"{member:016x}"
    return f"S{digits[:4]}"


def describe_entries(first: int, last: int) -> str:
    """Describe a range of entries: "entry 4", "entries 4 to 7", or "no entries"."""
    if last < first:
        return "no entries"
    return f"entry {first}" if first == last else f"entries {first} to {last}"


def format_ms(amount: int) -> str:
    """Format a duration: `1,240 ms`."""
    return f"{amount:,} ms"

"""Stale quotes: `|` lines that no longer match a trace sentence, and how to refresh them.

    | S2 leads term 1: it has the votes of S1, S2.                   quoted by an older scene
    | S2 becomes leader of term 1 with votes from S1, S2.            what the trace says today

The wording of the trace may change between versions, while the run stays the same. A stale quote
in a user's scene or lecture is therefore a warning, not an error, and `--refresh` replaces it with
the most similar sentence. State lines, conditions and results are always checked.
"""

import re
from collections.abc import Sequence
from difflib import SequenceMatcher
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.old_files.wording import TRACE_WORDS
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.text import count, printable

MAX_LISTED = 3
"""The maximum number of stale quotes that a warning lists."""


@fast_dataclass(frozen=True, slots=True)
class StaleQuote:
    """A `|` line that matches none of the sentences of its command."""

    number: int
    """The line number in the file, starting at 1."""
    quoted: str
    current: str
    """The most similar sentence in the trace."""

    def __str__(self) -> str:
        """The old and the new line, as in a diff."""
        lines = (f"line {self.number}:", f"  - {self.quoted}", f"  + {self.current}")
        return "\n".join(map(printable, lines))


def closest_sentence(quoted: str, sentences: Sequence[str]) -> str:
    """The sentence that most probably describes the same event as `quoted`."""
    start = quoted.rstrip("…. ")
    for sentence in sentences:
        if sentence.startswith(start):
            return sentence
    return max(sentences, key=lambda sentence: _similarity(quoted, sentence))


def _similarity(quoted: str, sentence: str) -> float:
    """Score a sentence. Rewording keeps the subject, and the members and numbers mentioned."""
    reworded = re.sub(r"\w+", lambda word: TRACE_WORDS.get(word[0], word[0]), quoted)
    old = _word_stems(reworded)
    new = _word_stems(sentence)
    subject_score = 1 if old[:1] == new[:1] else 0
    number_score = SequenceMatcher(None, _with_digits(old), _with_digits(new)).ratio() / 2
    shared = len(set(old) & set(new))
    word_score = shared / (len(set(old)) + 1) + shared / (len(set(new)) + 1)
    return subject_score + number_score + word_score


def _with_digits(words: list[str]) -> list[str]:
    return [word for word in words if re.search(r"\d", word)]


def _word_stems(sentence: str) -> list[str]:
    """The words of a sentence, shortened so that `commits` equals `committed`."""
    return [_stem(word) for word in re.findall(r"\w+", sentence.lower())]


def _stem(word: str) -> str:
    return word if word.isdigit() else word[:4]


def format_warning(stale: Sequence[StaleQuote], command: str) -> str:
    """Describe the stale quotes. `command` is what the user ran, without `--refresh`."""
    verb = "does" if len(stale) == 1 else "do"
    lines = [f"Warning: {count(len(stale), 'quoted sentence')} {verb} not appear in the trace."]
    lines += map(str, stale[:MAX_LISTED])
    unlisted = len(stale) - MAX_LISTED
    if unlisted > 0:
        lines.append(f"... and {unlisted:,} more.")
    advice = f"If only the wording changed, update the file with `{command} --refresh`."
    return "\n".join([*lines, printable(advice)])


def refresh(path: Path, stale: Sequence[StaleQuote]) -> str:
    """Replace the stale quotes in a file, leave all else as it is, and describe the changes."""
    if not stale:
        return "All quoted sentences are up to date."
    try:
        # Editing the bytes preserves the file's line endings.
        lines = path.read_bytes().splitlines(keepends=True)
        for quote in stale:
            start, _, rest = lines[quote.number - 1].partition(b"|")
            ending = rest[len(rest.rstrip(b"\r\n")) :]
            lines[quote.number - 1] = start + f"| {quote.current}".encode() + ending
        path.write_bytes(b"".join(lines))
    except OSError as error:
        raise UserError(f"Cannot update {path}: {error.strerror}.") from None
    summary = f"Updated {count(len(stale), 'quoted sentence')} in {path}."
    return "\n".join([*map(str, stale), printable(summary)])

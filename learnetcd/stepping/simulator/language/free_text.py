r"""Free text in a command: a comment at its end, and the value of a `put`.

    put S1 x=1 # the first write      the value is `1`
    put S1 msg=hello world            the value is `hello world`
    put S1 x=1 ttl=5                  rejected: `ttl:5` was probably meant
    put S1 msg=issue \#5              the value is `issue #5`

A value may have several words, so a mistyped option would silently become part of it. A word that
resembles an option, a comment or another command is therefore rejected, unless a backslash
precedes it.
"""

import re
from collections.abc import Sequence
from difflib import get_close_matches
from typing import NamedTuple

from learnetcd.errors import UserError

SWITCHES = ("is_dir", "recursive", "prev_exist", "refresh")
OPTION_VALUES = {
    "ttl": r"\d+",
    "prev_index": r"\d+",
    "prev_value": r"\S+",
    **dict.fromkeys(SWITCHES, "on|off"),
}
"""The options of a v2 request, and the syntax of their values."""

OPTION = "|".join(f"{name}:(?:{value})" for name, value in OPTION_VALUES.items())

SPELLINGS = {name.replace("_", ""): name for name in OPTION_VALUES} | {
    "dir": "is_dir", "prev": "prev_value", "swapwithvalue": "prev_value",
    "swapwithindex": "prev_index", "expire": "ttl", "lease": "lease", "as": "as",
}  # fmt: skip
"""Names of options without punctuation, also those of etcdctl and of the v3 commands."""

_COMMAND = re.compile(r"(settle|heal|step|next|run \d.*|run until .*|[a-z3 ]+ S\d\b.*)$")
"""Roughly what a command looks like: it lets time pass, heals the network, or names a member."""

_ORDINARY_WORDS = ("refresh", "recursive", "dir", "prev", "expire", "lease", "as")
"""The spellings of options that may also occur in prose."""


class _TypedOption(NamedTuple):
    """A word, read as an attempt to write an option."""

    spelling: str
    """Its name in lowercase, without punctuation."""
    value: str
    is_marked: bool
    """Whether it has the punctuation of an option: `--ttl`, `ttl=` or `ttl:`."""


def without_comment(line: str) -> str:
    """The line up to a `#` that has white space on both sides."""
    return re.split(r"\s#+(?:\s|$)", line, maxsplit=1)[0].rstrip()


def without_markup(line: str) -> str:
    """A command without the backticks or the shell prompt that were copied along with it."""
    if match := re.fullmatch(r"`([^`]+)`", line):
        line = match[1].strip()
    return line.removeprefix("$ ").lstrip()


def is_decoration(line: str) -> bool:
    """Whether a line is a Markdown rule or code fence, which files may contain to no effect."""
    return re.fullmatch(r"([-*_=~])( ?\1){2,}|[\u2013—]+-*|```\w*", line.strip()) is not None


def is_blank(line: str) -> bool:
    """Whether a line of a file is empty, or only a decoration."""
    return not line.strip() or is_decoration(line)


def parse_value(text: str) -> str:
    """The value that these words stand for; a `UserError` if one of them is ambiguous."""
    words = text.strip().split(" ")
    value = words[:1]
    for position, word in enumerate(words[1:], 1):
        literal = word.removeprefix("\\")
        warning = describe_ambiguity(words[:position], literal, words[position + 1 :])
        if not warning:
            value.append(word)
        elif word.startswith("\\"):
            value.append(literal)
        else:
            raise UserError(f"{warning} If it is part of the value, write \\{word}.")
    return " ".join(value)


def describe_ambiguity(before: Sequence[str], word: str, after: Sequence[str]) -> str:
    """What else a word in a value could be; empty if it is plain text."""
    if word.startswith("#") or word == "//":
        return f"{word!r} looks like a comment, which starts with '#' and a space."
    if warning := describe_misspelled_option(before, word, after):
        return warning
    if before[-1].endswith((";", ",")) and _COMMAND.match(" ".join([word, *after])):
        return f"{word!r} looks like another command, which needs a line of its own."
    if len(before) == 1 and "=" not in before[0] and re.fullmatch(r"[\w/.-]+=[^=]+", word):
        return f"{word!r} looks like a second key, but a request writes only one."
    return ""


def describe_misspelled_option(before: Sequence[str], word: str, after: Sequence[str]) -> str:
    """The message for `ttl=5`, `--ttl 5`, `tll:5`, `prevValue:1` and the like; otherwise empty."""
    if word in ("prev", "is") and after and re.match("(value|index|exist|dir):", after[0]):
        word = f"{word}-{after[0]}"  # a name typed as two words, as in `prev value:1`
        after = after[1:]
    option = _read_as_option(word, after)
    if option is None:
        return ""
    name = SPELLINGS.get(option.spelling, "")
    if not name and option.is_marked:
        name = _find_similar_option(option.spelling, option.value)
    # Unmarked, `please refresh` and `as good` are prose, while `1 refresh` and `ttl 5` are not.
    follows_number = len(before) == 1 and before[0].isdecimal() and len(after) <= 1
    is_prose = option.spelling in _ORDINARY_WORDS and not option.is_marked and not follows_number
    if not name or is_prose:
        return ""
    if name not in OPTION_VALUES:
        return f"{word!r} looks like the option {name}:, which only a v3 put takes."
    if re.fullmatch(OPTION, word):
        return f"The option {word!r} must come after the value, followed only by other options."
    return _suggest_option(word, name, option.value)


def _read_as_option(word: str, after: Sequence[str]) -> _TypedOption | None:
    """Find the name and the value in `ttl=5`, `ttl5`, `--ttl 5` or `ttl = 5`."""
    match = re.fullmatch(r"(-*)([A-Za-z_-]+?)(?:([:=])(.*)|(\d+))?", word)
    if match is None:
        return None
    dashes, name, separator, attached, digits = match.groups("")
    next_word, _, _ = " ".join(after).lstrip(":= ").partition(" ")
    separator_follows = "".join(after).startswith((":", "="))
    return _TypedOption(
        spelling=re.sub("[_-]", "", name.lower()),
        value=attached or digits or next_word,
        is_marked=bool(dashes or separator or separator_follows),
    )


def _find_similar_option(spelling: str, value: str) -> str:
    """The option with the closest spelling, or "". A numeric value makes a typo more likely."""
    candidates = [known for known in SPELLINGS if abs(len(known) - len(spelling)) <= 1]
    cutoff = 0.65 if value.isdecimal() else 0.8
    matches = get_close_matches(spelling, candidates, n=1, cutoff=cutoff)
    return SPELLINGS[matches[0]] if matches else ""


def _suggest_option(word: str, name: str, value: str) -> str:
    """Show how to write an option or, if its value is invalid, say what it takes."""
    if name in SWITCHES:
        value = {"": "on", "true": "on", "false": "off"}.get(value.lower(), value.lower())
    if name == "ttl":
        value = value.removesuffix("s")
    if re.fullmatch(OPTION_VALUES[name], value):
        return f"{word!r} looks like an option. Did you mean '{name}:{value}'?"
    if name in SWITCHES:
        expected = "on or off"
    elif name == "prev_value":
        expected = "a word"
    else:
        expected = "digits"
    return f"{word!r} looks like the option {name}:, which takes {expected} after the colon."

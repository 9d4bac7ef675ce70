r"""Graphemes: what a reader sees as one character, such as a letter with its accent, or a flag.

>>> [len(grapheme) for grapheme in graphemes("e\u0301🇯🇵x")]
[2, 2, 1]

Source: Unicode Standard Annex #29. No library does this here, because the core and the site's
Python have only the standard library.

Left out: prepended signs, and Indic conjuncts, which are still legible after a cut.
"""

import re
from functools import lru_cache
from itertools import accumulate
from unicodedata import category, east_asian_width

NON_JOINER = "\N{ZERO WIDTH NON-JOINER}"

_PICTOGRAPH = r"[\u2194-\u21aa\u231a-\u23fa\u2600-\u27bf\u2b05-\u2b55\U0001f300-\U0001faff]"
_STYLE_OR_SKIN_TONE = r"[\ufe0f\U0001f3fb-\U0001f3ff]"
EMOJI = re.compile(
    rf"""[\U0001f1e6-\U0001f1ff]{{2}}                        # a country's flag
       | \U0001f3f4 [\U000e0061-\U000e007a]{{5}} \U000e007f  # a region's flag
       | {_PICTOGRAPH} {_STYLE_OR_SKIN_TONE}? (?: \u200d {_PICTOGRAPH} {_STYLE_OR_SKIN_TONE}? )*
    """,
    re.VERBOSE,
)
_BASE = re.compile(f"{EMOJI.pattern} | .", re.VERBOSE | re.DOTALL)


def graphemes(text: str) -> list[str]:
    """Split text at each place where it may be cut."""
    if text.isascii():
        return list(text)
    groups: list[list[str]] = []
    for piece in _BASE.findall(text):
        if groups and _is_attached(piece[0]):
            groups[-1].append(piece)
        else:
            groups.append([piece])
    return ["".join(group) for group in groups]


def boundaries(text: str) -> list[int]:
    """The positions at which text may be cut, including its start and its end."""
    return list(accumulate(map(len, graphemes(text)), initial=0))


def head(text: str, length: int) -> str:
    """The graphemes that are wholly within the first `length` code points."""
    enough = text[: length + 8]  # to recognize an emoji that the cut would divide
    return text[: max(end for end in boundaries(enough) if end <= length)]


def tail(text: str, length: int) -> str:
    """The graphemes that are wholly within the last `length` code points."""
    return text[min(start for start in boundaries(text) if start >= len(text) - length) :]


@lru_cache(maxsize=1024)
def grapheme_width(grapheme: str) -> int:
    """The number of cells that a grapheme takes in a monospaced font."""
    if len(grapheme) > 1 and (EMOJI.fullmatch(grapheme) or "\ufe0f" in grapheme):
        return 2
    spacing = [character for character in grapheme if not _has_no_width(character)]
    return len(spacing) + sum(east_asian_width(character) in ("W", "F") for character in spacing)


def _is_attached(character: str) -> bool:
    return _has_no_width(character) or category(character) == "Mc"


def _has_no_width(character: str) -> bool:
    continues_hangul_syllable = "\u1160" <= character <= "\u11ff"
    is_accent = category(character) in ("Mn", "Me")
    return is_accent or continues_hangul_syllable or character == NON_JOINER

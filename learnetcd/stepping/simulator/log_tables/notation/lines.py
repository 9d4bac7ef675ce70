"""From text to a grid: one line for each row, with bars between its cells if it has any.

Spaces stay as they are, because they may align columns.
"""

import re
import unicodedata
from itertools import zip_longest

from learnetcd.stepping.simulator.log_tables.notation.entries import is_entry, unclear_error
from learnetcd.stepping.simulator.log_tables.notation.groups import replace_groups
from learnetcd.stepping.simulator.log_tables.notation.names import VARIABLE, member_number
from learnetcd.util.text import printable

RULE = re.compile(r"[|+:= ─-╿-]*(?:[-=─═]{3}|[─═]|-:?\||:-|-\+)[|+:= ─-╿-]*")
"""A horizontal line of a table."""

MARKUP = (
    (r"\r\n?", "\n"),
    (r"[\ufeff\u200b\x1a]|\A\ufeff?sep=.\n", ""),  # what editors and spreadsheets add
    (r"[│┃║]| & ", "|"),
    (r"、", ","),
    (r"\\(?:begin|end)\{.*|\\hline|\\\\", ""),  # LaTeX
    (r"(?m)^[ \t]*(?:>|//)+", ""),  # a quotation, or a comment in code
    (r" // ?(?=[a-z]{2})", " # "),
    (r"(?m)^ *(?:[*•] |- (?=[*`(\[]|(?![tT][0-9]|\S*@)[A-Za-z]))", ""),  # a bullet
    (r"(?<![\w*])(\*+)([^*\n]+)\1", r"\2"),  # emphasis
    (r"```\w*|[`\"“”]", ""),
    (r"(?<=[0-9\]])[.。]\s*\Z", ""),  # the end of a sentence
    (r"\A\s*\w+ *= *(?=\[\s*\[|\{)", ""),  # logs = [[1], [1]]
    (r"\b[nN]/[aA]\b", "-"),
    (r"(?<=\d)(?: ?(?:[-\u2013]|\.\.+|to) ?(?=[A-Za-z]?\d ?:)|\u2013(?=\w))", "-"),  # S3 to S5:
    (r"\b(S[0-9])/(?=S[0-9][/:])", r"\1 "),  # S3/S4:
)
"""Patterns and their replacements, in order."""

STATE = re.compile(
    r"""(?: (?<=[0-9\])⟧:]) [ \t,|(]* (?:term[ ]?= | VARIABLE) | (?:^|(?<=[/;])) [ ]* VARIABLE )
        [ ]*\w+\b (?![ ,|\t]*[0-9@]) \)? (?:,?[ ]*log[ ]?[=:])?
    """.replace("VARIABLE", rf"(?:{VARIABLE.pattern})[ ]?[=:]"),
    re.IGNORECASE | re.MULTILINE | re.VERBOSE,
)
"""Raft's other state, such as `commitIndex=2`, on which the answers do not depend."""


def read_lines(text: str) -> tuple[list[str], int | None]:
    """Split text into the lines of a table that has one member in each row.

    Also return the number of the only line with a rule below it, which may be a heading.
    """
    text = _insert_row_breaks(_normalize(text))
    texts = _mark_cells([line for line in text.split("\n") if line.strip(" ")])
    pieces = [printable(piece) for line in texts for piece in _split_rows(line, len(texts))]
    lines, underlined = _without_rules([piece for piece in pieces if piece.strip()])
    transposed = _transpose(lines)
    return (transposed, None) if transposed else (lines, underlined)


def split_cells(text: str) -> list[str]:
    """The cells between the bars of a line."""
    return [cell.strip() for cell in text.strip().removeprefix("|").removesuffix("|").split("|")]


def _normalize(text: str) -> str:
    if raised := re.search("[0-9][⁰¹²³⁴-⁹₀-₉]", text):  # NFKC would make one number of it
        raise unclear_error(f"which part of {raised[0]!r} is the term")
    text = unicodedata.normalize("NFKC", re.sub("[①-⑳]", r" \g<0>", text))
    for pattern, replacement in MARKUP:
        text = re.sub(pattern, replacement, text)
    text = STATE.sub("", replace_groups(text))
    lines = re.sub(r"\n\s*\Z", "", text).lstrip("\n").split("\n")
    if len(lines) > 1 and all(re.match(" *- +[0-9]", line) for line in lines):  # bullets, not holes
        lines = [line.replace("-", " ", 1) for line in lines]
    return "\n".join(lines)


def _insert_row_breaks(text: str) -> str:
    if re.fullmatch(r"\[\s*\[.*\]|\{[^{]*:.*\}", text.strip(), re.DOTALL):  # [[1], [1]], {a: [1]}
        text = re.sub(r"\]\s*,?", "]\n", " ".join(text.split())[1:-1])
    # A name starts a new row: `S1: 1 2 S2: 1`.
    name = r"(?:[A-Za-z][0-9]?|\([a-z]\)) ?(?::|= ?\[)"
    lines = []
    for line in text.split("\n"):
        first, *rest = re.split("(?=[:=])", line, maxsplit=1)
        lines.append(first + re.sub(rf"(?<=[0-9\])⟧]),? +(?={name})", "/ ", "".join(rest)))
    text = "\n".join(lines)
    if re.search(r"[\n/;]", text):
        return text
    # On a single line, other marks can separate the rows.
    if re.search(r"[0-9][ ,]+[0-9]", text):
        text = re.sub(r"\||(?<=\])[ ,]*(?=\[)", "/", text)  # 1 2 | 1, or [1 2] [1]
    if re.search(r"[0-9] +[0-9]", text):
        text = text.replace(",", "/")  # 1 2, 1
    return re.sub(r"(?<=\]), *(?=\[)", "/", text)  # [1], [1]


def _mark_cells(lines: list[str]) -> list[str]:
    """Put bars in place of the tabs or semicolons between a spreadsheet's cells."""
    text = "\n".join(lines)
    has_several_rows = re.search(r"[0-9][ ,]+[0-9].*;|;.*(:|\d[ ,]+\d)", text)
    if len(lines) > 1 and ";" in text and not has_several_rows:
        return _with_bars(lines, ";")
    tabbed = [line for line in lines if "\t" in line.strip()]
    if not tabbed or re.search(r"[|;]|\s/\s", text):
        return [line.expandtabs() for line in lines]
    for size in (8, 4):
        if _is_padded(tabbed, size):
            return [line.expandtabs(size) for line in lines]
    while all(line.startswith("\t") for line in lines):
        lines = [line[1:] for line in lines]
    return _with_bars(lines, "\t")


def _with_bars(lines: list[str], separator: str) -> list[str]:
    return [f"|{line.replace(separator, '|')}|" if separator in line else line for line in lines]


def _is_padded(lines: list[str], tab_size: int) -> bool:
    """Whether repeated tabs only move each row's first entry to the same column."""
    starts = [match[0] for line in lines if (match := re.match(r"(?![0-9])[^\t]*\t+", line))]
    columns = {len(start.expandtabs(tab_size)) for start in starts}
    return len(columns) == 1 and any(start.endswith("\t\t") for start in starts)


def _split_rows(line: str, line_count: int) -> list[str]:
    """Split a line at slashes and semicolons, except for a slash in a command, as in `/a=1@2`."""
    if not re.search("[/;]", line):
        return [line]
    if line_count > 1 and re.search(r"[0-9]/[0-9]", line):
        raise unclear_error(f"whether / starts a row in {line.strip()[:40]!r}")
    if line_count > 1 and re.match(r"[^0-9/;]*[^\W\d] ?/[^0-9/;:]*1\b[^/;]*$", line):
        return [line]  # the corner of a heading: `Server/Index 1 2 3`
    pieces = re.findall(r"(?:(?<![^\s,|\[])(?!t[0-9]+/|empty/)/?[^\W\d][\w/=.-]*@|[^/;])+", line)
    return [" ".join(piece.split()) for piece in pieces]


def _without_rules(texts: list[str]) -> tuple[list[str], int | None]:
    lines: list[str] = []
    ruled = set()
    for text in texts:
        if RULE.fullmatch(text):
            ruled.add(len(lines) - 1)
        else:
            lines.append(text)
    inner = [number for number in ruled if 0 <= number < len(lines) - 1]
    inner = [number for number in inner if "|" in lines[number]] or inner
    is_boxed = len(lines) == 2 and len(ruled) > 1
    return lines, inner[0] if len(inner) == 1 and not is_boxed else None


def _transpose(lines: list[str]) -> list[str] | None:
    """Turn a table whose columns are the members, and leave any title above it as it is."""
    grid = [_cells_or_words(line) for line in lines]
    top = next((number for number, cells in enumerate(grid[:-1]) if _lists_members(cells)), None)
    if top is None:
        return None
    heading, *body = grid[top:]
    for line, cells in zip(lines[top + 1 :], body, strict=True):
        is_short = len(cells) < len(heading) and not re.search("[|,]", line)
        if is_short or len(cells) > len(heading):
            raise unclear_error(f"the column of each entry in {line.strip()[:40]!r}")
    if not _is_member(heading[0]) and heading[0].lower() != "leader":
        heading[0] = "index"
    columns = zip_longest(heading, *body, fillvalue="")
    return lines[:top] + [f"|{'|'.join(column)}|" for column in columns]


def _cells_or_words(text: str) -> list[str]:
    if "|" in text:
        return split_cells(text)
    return [cell.strip() for cell in text.split("," if "," in text else None)]


def _lists_members(cells: list[str]) -> bool:
    return sum(map(_is_member, cells)) > 1 and all(map(_is_member, cells[1:]))


def _is_member(cell: str) -> bool:
    is_name = member_number(cell) or re.fullmatch(r"S0|[A-G]|\([a-g]\)", cell)
    return bool(is_name) and not is_entry(cell) and not re.search(r"[(\[][0-9]", cell)

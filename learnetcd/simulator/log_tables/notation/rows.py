"""One line of a table, split into a name, the words after it, and any remark that it is down."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from learnetcd.errors import UserError
from learnetcd.simulator.log_tables.notation.entries import EXPECTED, is_entry
from learnetcd.simulator.log_tables.notation.lines import Line, split_cells
from learnetcd.simulator.log_tables.notation.names import clean_name

WORD = re.compile(r"[^\s,()\[\]{}]+")
DOWN = re.compile(r"(?<![\w=])(?:is )?(?:down|crashed|dead|offline|failed)\b(?![^\s,|]*@)", re.I)
DOUBT = re.compile(r"\b(?:not|never|was|if|back|stepped|steps|restart\w*|recover\w*)\b", re.I)
"""Beside a word such as `down`, these may mean that the member is running."""
REMARK = re.compile(
    r"""(?<=[ |])(?:<-+|←|\#)[ ]*[a-z][^@|]*$             # 10 11 12  <- log entry
      | \([a-z, ]*(?:leader|follower|candidate)[, ]*\)(?=[ |]*$)   # 1 4 4 (leader)
    """,
    re.IGNORECASE | re.VERBOSE,
)
NAME = re.compile(
    r"""[ ]*(?:
        (?P<closed>
            [^:=\[@]+ (?=:(?!=\S*@)|=(?![^\s\[]*@)|->[ ]|→[ ])   # anything before a colon
          | [^0-9\[]*[ ]\(?term[ ][0-9]+ \)?      # leader for term 8
          | [0-9][.)](?=[ ]|$)                    # 1. or 1), as in a numbered list
          | [^\W\d]+[ ][0-9] (?=[ ]*\[|[ ]\([a-z]) (?:[ ]\([a-z ]+\))?   # Server 1 (leader)
        ) (?:=>|->|[:=→])?
        # Any words, such as `(a)` or `old leader`, except `t3`, `empty` and `none`:
      | (?:(?!t[0-9]|\(?(?:empty|none)) (?:\(?[^\W\d_]|\#)[\w'/\\-]*[.)]? (?:[ ]+|$|(?=[\[,])))+
    )""",
    re.IGNORECASE | re.VERBOSE,
)


@dataclass(slots=True, eq=False)
class Row:
    """A line that may be a log, a heading or a title."""

    name: str
    words: list[str]
    text: str = ""
    """The line as it was written."""
    cells: list[str] = field(default_factory=list)
    """Its cells, if it has more than one."""
    words_in_first_cell: int = 0
    spans: list[range] = field(default_factory=list)
    """The columns of text that each word occupies, if only spaces separate them."""
    is_name_closed: bool = False
    """Whether a colon or the edge of a cell shows where the name ends."""
    is_list: bool = False
    """Whether its entries are in square brackets, so that it is certainly no title."""
    is_underlined: bool = False
    is_down: bool = False

    @property
    def quoted(self) -> str:
        """The line, for an error message."""
        return repr(" ".join(self.text.split())[:50])

    @property
    def as_list(self) -> str:
        """A spelling that can only be a member."""
        return f"{self.name}: [{' '.join(self.words)}]"

    @property
    def has_entries(self) -> bool:
        """Whether it has words, and all of them look like entries."""
        return bool(self.words) and all(map(is_entry, self.words))

    def extend_name(self) -> None:
        """Move the first word into the name, as for `Server 2`."""
        self.name = f"{self.name} {self.words.pop(0)}".strip()
        self.spans = self.spans[1:]


def read_row(line: Line) -> Row:
    """Split a line. An empty cell before an entry is a hole."""
    text = _without_remarks(line.text)
    cells = split_cells(text)
    row = _read_cells(cells) if "|" in text else _read_words(text)
    row.text = line.text
    row.is_list = "[" in text and all(map(is_entry, row.words))
    row.is_underlined = line.is_underlined
    row.is_down = bool(DOWN.search(line.text))
    if row.is_down and DOUBT.search(line.text):
        raise unclear_down_error(row)
    return row


def unclear_down_error(row: Row) -> UserError:
    """The error for a line that mentions a failure, but does not clearly mark a row."""
    return UserError(
        f"Cannot tell from {row.quoted} which member is down now, if any. "
        "Leave out that remark, and mark a row like this: S1: 1 2 (down)"
    )


def _without_remarks(text: str) -> str:
    """Blank out the remarks, so that the entries stay in their columns."""

    def blank(match: re.Match[str]) -> str:
        return " " * len(match[0])

    if re.search(r"[0-9\]]", text):  # otherwise, `(leader)` is the whole name
        text = REMARK.sub(blank, text)
    if DOWN.search(text):
        text = re.sub(r"\( +\)|\[ {4,}\]", blank, DOWN.sub(blank, text))
        return _without_remarks(text)
    return text


def _read_words(text: str) -> Row:
    named = NAME.match(text)
    start = named.end() if named else 0
    rest = text[start:].rstrip(", ")
    row = Row(clean_name(text[:start]), split_words(rest))
    row.is_name_closed = bool(named and named["closed"]) or text.startswith(",", start)
    spans = [range(*word.span()) for word in WORD.finditer(text, start)]
    if "," not in rest and len(spans) == len(row.words):
        row.spans = spans
    return row


def _read_cells(cells: list[str]) -> Row:
    first, *others = cells
    while others and not others[-1]:
        others.pop()
    row = _read_words(first)
    row.spans = []
    if row.name and not row.words and len(cells) > 1:
        row.is_name_closed = True
    row.words_in_first_cell = len(row.words)
    if others:
        row.cells = [first, *others]
    for cell in others:
        row.words += split_words(re.sub(r"(?i)^term (?=[0-9])", "t", cell)) or ["-"]
    return row


def split_words(text: str) -> list[str]:
    """Split at spaces, commas and brackets. Reject what may be pairs, as in `(1, 2) (1, 3)`."""
    if text.lstrip().startswith("[("):
        text = re.sub(r"\(([0-9]+), ?([0-9]+)\)", r"\1.\2", text)
    text = re.sub(r"\b([0-9]+) ?\(([^\W\d]\w*(?:=|←|<-)\w+)\)", r"\2@\1", text)  # 3(x=1)
    groups = re.findall(r"[(\[{<][^()\[\]{}<>]*[)\]}>]", text)
    unclear = re.findall(r"[0-9]+[(\[][0-9]+[)\]]", text)
    if len(groups) > 1:
        unclear += [group for group in groups if re.search(r"\w[ ,]+\w", group)]
    outside = re.sub(r"[(\[{].*[)\]}]", "", text)
    if re.fullmatch(r"[ ,]*[0-9][0-9 ,]*", outside):  # `3 [1 2]`: the brackets mean something
        unclear += [group for group in groups if re.search("[0-9]", group)]
    if unclear:
        raise UserError(f"Found {unclear[0]!r} where a single term should be. {EXPECTED}")
    return WORD.findall(re.sub(r"\[ *\]|, *(?=,)", " - ", text))

"""One line of a table, split into a name, the words after it, and any remark that it is down."""

import re
from dataclasses import dataclass, field

from learnetcd.stepping.simulator.log_tables.notation.entries import is_entry, unclear_error
from learnetcd.stepping.simulator.log_tables.notation.lines import read_lines, split_cells
from learnetcd.stepping.simulator.log_tables.notation.names import MEMBER_NOUN, clean_name

WORD = re.compile(r"[^\s,()\[\]{}⟦⟧]+")
DOWN = re.compile(r"(?<![\w=])(?:is )?(?:down|crashed|dead|offline|failed)\b(?![^\s,|]*@)", re.I)
DOUBT = re.compile(r"\b(?:not|never|was|if|back|stepped|steps|restart\w*|recover\w*)\b", re.I)
"""Beside a word such as `down`, these may mean that the member is running."""
WAS_DOWN = re.compile(r"\(was (?:down|dead|offline)\)", re.I)
SECTION_TITLE = re.compile(
    r"""(?: \w{3,}(?:tion|sion|sis)   # explanation, discussion, analysis
      | answer|caveat|claim|context|detail|explain|given|goal|hint|history|justify|key|legend|note
      | outcome|output|proof|rationale|reason|remark|result|scenario|source|step|summary|task
      | timeline|tip|verdict|where|why|choice|option|reasoning|warning|comment|argument|statement
    )s?""",
    re.IGNORECASE | re.VERBOSE,
)
"""Only the word itself tells `Proof:` from `Dave:`, a member with an empty log."""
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
    is_detached: bool = False
    """Whether it is the last line, and follows a blank one."""

    @property
    def quoted(self) -> str:
        """The line, for an error message."""
        return repr(" ".join(self.text.split())[:50])

    @property
    def is_bare_name(self) -> bool:
        """Whether it is only a name and a colon, and so an empty log if it follows other logs."""
        if self.is_detached or SECTION_TITLE.fullmatch(self.name):
            return False
        return bool(re.fullmatch(r"\w+:", self.text.strip()))

    @property
    def has_entries(self) -> bool:
        """Whether it has words, and all of them look like entries."""
        return bool(self.words) and all(map(is_entry, self.words))

    @property
    def may_have_number(self) -> bool:
        """Whether its first word could be the end of its name."""
        is_open = not self.is_name_closed and not self.is_list
        return is_open and bool(self.words and re.fullmatch("[0-9]", self.words[0]))

    @property
    def numbered_name(self) -> str:
        """Its name, with the number that follows a noun such as `Server`."""
        is_numbered = MEMBER_NOUN.fullmatch(self.name) and self.may_have_number
        return f"{self.name} {self.words[0]}" if is_numbered else self.name

    def extend_name(self) -> None:
        """Move the first word into the name, as for `Server 2`."""
        self.name = f"{self.name} {self.words.pop(0)}".strip()
        self.spans = self.spans[1:]


def read_rows(text: str) -> list[Row]:
    """Split the text of a table."""
    lines, underlined = read_lines(text)
    rows = [read_row(line, number == underlined) for number, line in enumerate(lines)]
    typed_lines = text.strip().splitlines()
    if rows and len(typed_lines) > 1:
        rows[-1].is_detached = not typed_lines[-2].strip()
    return rows


def read_row(line: str, is_underlined: bool = False) -> Row:
    """Split a line. An empty cell before an entry is a hole."""
    line = WAS_DOWN.sub(_blank, line)
    text = _without_remarks(line)
    row = _read_cells(split_cells(text)) if "|" in text else _read_words(text)
    row.text = line
    row.is_list = "[" in text and all(map(is_entry, row.words))
    row.is_underlined = is_underlined
    row.is_down = bool(DOWN.search(line))
    if row.is_down and DOUBT.search(line):
        raise unclear_error(f"from {row.quoted} which member is down now")
    return row


def _without_remarks(text: str) -> str:
    """Blank out the remarks, so that the entries stay in their columns."""
    if re.search(r"[0-9\]]", text):  # otherwise, `(leader)` is the whole name
        text = REMARK.sub(_blank, text)
    if DOWN.search(text):
        return _without_remarks(re.sub(r"\( +\)|\[ {4,}\]", _blank, DOWN.sub(_blank, text)))
    return text


def _blank(match: re.Match[str]) -> str:
    return " " * len(match[0])


def _read_words(text: str) -> Row:
    named = NAME.match(text)
    start = named.end() if named else 0
    rest = text[start:].rstrip(", ")
    row = Row(clean_name(text[:start]), split_words(rest))
    row.is_name_closed = bool(named and named["closed"]) or text.startswith(",", start)
    spans = [range(*word.span()) for word in WORD.finditer(text, start)]
    if not re.search("[,⟦]", rest) and len(spans) == len(row.words):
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
    """Split at spaces, commas and brackets, unless the brackets may mean something."""
    groups = re.findall(r"[(\[{<][^()\[\]{}<>]*[)\]}>]", text)
    has_lists = len(groups) > 1 and any(re.search(r"\w[ ,]+\w", group) for group in groups)
    outside = re.sub(r"[(\[{].*[)\]}]", "", text)
    is_mixed = re.fullmatch(r"[ ,]*[0-9][0-9 ,]*", outside) and re.search("[0-9]", "".join(groups))
    if has_lists or is_mixed or re.search(r"[0-9][(\[][0-9]+[)\]]", text):  # `3 [1 2]`, `1(2)`
        return [text.strip()]  # no entry, but perhaps a part of a title
    return WORD.findall(re.sub(r"\[ *\]|, *(?=,)", " - ", text))

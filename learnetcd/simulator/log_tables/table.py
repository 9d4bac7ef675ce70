"""A table of logs, read as people write it.

    1 1 2 / 1 1 / 1 3          S1: 1, 1, 2          | index | 1 | 2 | 3 |
                               S2: 1, 1             |-------|---|---|---|
    [[1, 1, 2], [1, 1], []]    S3: empty            | (a)   | 1 | 1 | 2 |

Each number is the term of one entry. Anything ambiguous, such as `(1, 2) (1, 3)`, is
rejected, because a guess would answer a question that the user did not ask.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import pairwise, zip_longest
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.simulator.log_tables.model import Log, Logs, format_log
from learnetcd.text import printable

MAX_MEMBERS = 7
MAX_ENTRIES = 30
MAX_TERM = 40
MAX_CHARACTERS = 5_000

EXAMPLE = "1 1 2 / 1 1 / 1 3"
EXPECTED = f"Write one row for each member, with the term of each entry: {EXAMPLE}"

HOLE = 0
"""In a row, an index without an entry."""

BLANK = re.compile(r"[-_.\N{EN DASH}—·∅]|--+|__+|empty|none", re.IGNORECASE)
TERM = re.compile(r"(?:\S*@|[tT])?([0-9]{1,40})")
"""An entry's term, written as `3`, `t3` or `x=1@3`."""
PAIR = re.compile(r"\(([0-9]+), ?([0-9]+)\)")
"""An index and a term, in either order."""
RULE = re.compile(r"[|+:= ─-╿-]*(?:[-=─═]{3}|-:?\||:-)[|+:= ─-╿-]*")
"""A horizontal line of a table."""
REMARK = re.compile(
    r"""[ \t](?:<-+|←)[ ]*[a-z][^\n\r/;]*         # 10 11 12  <- log entry
      | (?<=[0-9\]])[ ]*\([a-z ]*(?:leader|follower|candidate|down|crashed)\)   # 1 4 4 (leader)
      | (?<=[0-9\]])\.\Z                          # the end of a sentence
    """,
    re.IGNORECASE | re.VERBOSE,
)
INDEX_HEADING = re.compile(r"(log |entry )?(index(es)?|indices|idx|slots?|position)|#", re.I)
NUMBERED_MEMBER = r"(?:server|node|peer|member|replica|follower|[snpr]) ?([0-9])\b"
NAME = re.compile(
    r"""(?P<name>
        [^:=\[]+ (?=:|=(?!\S*@))                  # anything before a colon or an equals sign
      | [^0-9\[]*[ ]term[ ][0-9]+ \)?             # leader for term 8
      | (?:server|node|peer|member|replica)[ ][0-9]\b   # server 1
      | [0-9][.)](?=[ ])                          # 1. or 1), as in a numbered list
      # Any words, such as `(a)` or `old leader`, except `t3`, `empty` and `none`:
      | (?:(?!t[0-9]|\(?(?:empty|none)) \(?[^\W\d_][\w']*[.)]? (?:[ ]|$|(?=[\[,])))+
    ) [:=]?""",
    re.IGNORECASE | re.VERBOSE,
)


@dataclass(frozen=True, slots=True)
class Table:
    """The logs of the members S1, S2 and so on."""

    rows: tuple[Log, ...]
    names: tuple[str, ...] = ()
    """What the user called each row, unless those are the members' own names."""
    assumed: int = 0
    """How many entries of term 1 were put before a table that starts at a later index."""

    @property
    def logs(self) -> Logs:
        """The log of each member."""
        return dict(enumerate(self.rows, 1))

    def text(self) -> str:
        """The table as one line that `parse_table` reads."""
        lines = [f"index: {self.assumed + 1}"] if self.assumed else []
        for row, name in zip_longest(self.rows, self.names):
            terms = format_log(row[self.assumed :])
            label = f"{name}: " if name else ""
            lines.append(label + terms)
        return " / ".join(lines)


class _Row(NamedTuple):
    name: str
    words: list[str]


def parse_table(source: str | Iterable[Iterable[int]]) -> Table:
    """Read a table from text or from lists of terms, or raise `UserError`."""
    rows = _read_text(source) if isinstance(source, str) else _read_lists(source)
    assumed = 0
    if rows and _is_index_row(rows[0], rows[1:]):
        assumed = _count_omitted_entries(rows.pop(0))
    if not rows:
        raise UserError(f"Found no logs. {EXPECTED}")
    if len(rows) > MAX_MEMBERS:
        raise UserError(f"Found {len(rows)} rows, but a cluster has at most {MAX_MEMBERS} members.")
    names = tuple(row.name for row in rows)
    if sorted(map(_member_number, rows)) == list(range(1, len(rows) + 1)):
        # The names only number the members, perhaps out of order.
        rows.sort(key=_member_number)
        names = ()
    if any(map(_has_dotted_pairs, rows)):
        rows = [_Row(row.name, _without_indexes(row.words)) for row in rows]
    logs = [_read_terms(row, number) for number, row in enumerate(rows, 1)]
    if not any(row.words for row in rows) and any(names):
        raise UserError(f"Found no terms in {names[0]!r}. {EXPECTED}")
    _check_length(assumed + max(map(len, logs)))
    if not any(names):
        names = ()
    omitted = (1,) * assumed
    return Table(tuple(omitted + log for log in logs), names, assumed)


def is_table(text: str) -> bool:
    """Whether some text is a table with more than one row."""
    try:
        return len(parse_table(text).rows) > 1
    except UserError:
        return False


def _check_length(longest: int) -> None:
    if longest > MAX_ENTRIES:
        raise UserError(
            f"Found a log of {longest} entries, but the limit is {MAX_ENTRIES}. "
            "Leave out some of the entries that all members share."
        )


def _read_lists(source: Iterable[Iterable[int]]) -> list[_Row]:
    try:
        if isinstance(source, dict):
            return [_Row(_clean_name(str(name)), _words_of(row)) for name, row in source.items()]
        return [_Row("", _words_of(row)) for row in source]
    except TypeError:
        raise UserError(
            f"Expected a list of terms for each member, such as [[1, 2], [1]], found {source!r}."
        ) from None


def _words_of(row: Iterable[object]) -> list[str]:
    return _split_words(row) if isinstance(row, str) else [str(term) for term in row]


# -- rows -----------------------------------------------------------------------------------------


def _read_text(text: str) -> list[_Row]:
    if len(text) > MAX_CHARACTERS:
        raise UserError(
            f"A table must be from 1 to {MAX_CHARACTERS:,} characters long, found {len(text):,}."
        )
    lines = _split_lines(text)
    has_heading = len(lines) > 2 and "|" in lines[0] and RULE.fullmatch(lines[1])
    lines = [line for line in lines if not RULE.fullmatch(line)]
    if has_heading:
        return _read_markdown([_split_cells(line) for line in lines])
    rows = [_read_cells(_split_cells(line)) for line in lines]
    if rows and not rows[0].words and re.search(r"\blogs\b", rows[0].name, re.IGNORECASE):
        del rows[0]  # a title
    return rows


def _split_lines(text: str) -> list[str]:
    text = _insert_row_breaks(_without_markup(text))
    lines = [printable(" ".join(line.split())) for line in re.split(r"[\n\r/;]", text)]
    bullet = r"^[->•] (?=\(?[A-Za-z])"
    return [re.sub(bullet, "", line) for line in lines if line]


def _without_markup(text: str) -> str:
    text = re.sub("[│┃║]", "|", text)
    text = re.sub(r"```\w*|[`*\"]", "", text).strip()  # code fences, emphasis and quotation marks
    text = re.sub(r"(?m)^[ \t]*(?:>|//)+", "", text)  # a quotation, or a comment in code
    text = REMARK.sub("", text).strip()
    return re.sub(r"^\w+ *= *(?=\[\s*\[|\{)", "", text)  # logs = [[1], [1]]


def _insert_row_breaks(text: str) -> str:
    if re.fullmatch(r"\[\s*\[.*\]|\{[^{]*:.*\}", text, re.DOTALL):  # [[1], [1]] or {a: [1]}
        text = re.sub(r"\]\s*,?", "]\n", text[1:-1])
    # A name starts a new row: `S1: 1 2 S2: 1`.
    text = re.sub(r"(?<=[0-9\]]),? +(?=(?:[A-Za-z][0-9]?|\([a-z]\)) ?(?::|= ?\[))", "\n", text)
    if re.search(r"[\n\r/;]", text):
        return text
    # On a single line, other marks can separate the rows.
    if re.search(r"[0-9][ ,]+[0-9]", text):
        text = re.sub(r"\||(?<=\])[ ,]*(?=\[)", "\n", text)  # 1 2 | 1, or [1 2] [1]
    if re.search(r"[0-9] +[0-9]", text):
        text = text.replace(",", "\n")  # 1 2, 1
    return re.sub(r"(?<=\]), *(?=\[)", "\n", text)  # [1], [1]


def _split_cells(line: str) -> list[str]:
    return [cell.strip() for cell in line.removeprefix("|").removesuffix("|").split("|")]


def _read_markdown(lines: list[list[str]]) -> list[_Row]:
    """Read a table whose first line has a rule below it."""
    heading, *body = lines
    if len(heading) > 1 and all(re.fullmatch(NUMBERED_MEMBER, cell, re.I) for cell in heading[1:]):
        # The members are the columns, so transpose the table.
        return [_read_cells(list(column)) for column in zip_longest(*lines, fillvalue="")]
    if re.fullmatch(rf"{NUMBERED_MEMBER}|\(?a\)?|leader.*", heading[0], re.IGNORECASE):
        return [_read_cells(cells) for cells in lines]  # the first line is already a log
    if not heading[0].isdecimal():  # the first column has the names
        body = [[f"{name.rstrip(':')}:", *cells] for name, *cells in body]
        heading = heading[1:]
    if all(re.search("[0-9]", cell) for cell in heading):
        indexes = _Row("index", re.findall("[0-9]+", " ".join(heading)))
        return [indexes, *map(_read_cells, body)]
    if len(heading) > 1 and any(heading[1:]):
        raise UserError(
            f"Found the columns {', '.join(heading)}. Keep only the names and the logs."
        )
    return [_read_cells(cells) for cells in body]


def _read_cells(cells: list[str]) -> _Row:
    """Read a row, whose first cell may start with a name. Any other empty cell is a hole."""
    first, *others = cells
    name = ""
    if named := NAME.match(first):
        name = _clean_name(named["name"])
        first = first[named.end() :]
        if first.lstrip().startswith("[("):
            first = PAIR.sub(r"\1.\2", first)
    words = _split_words(first)
    for cell in others:
        words += _split_words(cell) or ["-"]
    return _Row(name, words)


def _clean_name(name: str) -> str:
    return " ".join(re.sub(r"[^\w()#]", " ", name).split())[:30]


def _split_words(text: str) -> list[str]:
    """Split at spaces, commas and brackets. Reject several bracketed lists, as in `(1, 2) (3)`."""
    groups = re.findall(r"[(\[{<][^()\[\]{}<>]*[)\]}>]", text)
    if len(groups) > 1 and any(re.search(r"\w[ ,]+\w", group) for group in groups):
        raise UserError(f"Found {groups[0]!r} where a single term should be. {EXPECTED}")
    return re.findall(r"[^\s,()\[\]{}]+", re.sub(r"\[ ?\]", " - ", text))


def _is_index_row(row: _Row, others: list[_Row]) -> bool:
    """Whether the first row numbers the columns: it says so, or it alone has no name."""
    if row.name:
        return bool(INDEX_HEADING.fullmatch(row.name))
    return bool(others) and all(other.name for other in others)


def _count_omitted_entries(row: _Row) -> int:
    indexes = [int(word) for word in row.words if re.fullmatch("[0-9]{1,9}", word)]
    if not indexes or indexes != list(range(indexes[0], indexes[0] + len(row.words))):
        raise UserError(
            f"The first row looks like a heading, but {' '.join(row.words)!r} are not consecutive "
            "indexes. If it is a log, give it a name, such as 'S1:'."
        )
    if indexes[0] == 0:
        raise UserError("Found index 0, but Raft counts from 1. Leave out the row of indexes.")
    return indexes[0] - 1


def _member_number(row: _Row) -> int:
    """The number in a name such as `S2`, `node 2` or `2)`; 0 if it has none."""
    numbered = re.match(rf"{NUMBERED_MEMBER}|([0-9])\)?$", row.name, re.IGNORECASE)
    return int(numbered[1] or numbered[2]) if numbered else 0


# -- terms ----------------------------------------------------------------------------------------


def _read_terms(row: _Row, number: int) -> Log:
    terms = [_read_term(word, f"row {row.name or number}") for word in row.words]
    while terms and terms[-1] == HOLE:
        terms.pop()
    return tuple(terms)


def _has_dotted_pairs(row: _Row) -> bool:
    """Whether a row has entries such as `2.1`. A single one may be a typo."""
    return sum("." in word for word in row.words) > 1


def _without_indexes(words: list[str]) -> list[str]:
    """Reduce `index.term` or `term.index` to the terms. The indexes are the part that counts up."""
    if not words or not all(re.fullmatch(r"[0-9]{1,9}\.[0-9]{1,9}", word) for word in words):
        return words
    pairs = [word.split(".") for word in words]
    firsts = [first for first, _ in pairs]
    seconds = [second for _, second in pairs]
    indexes = [str(index) for index in range(1, len(words) + 1)]
    if firsts == indexes:
        return seconds
    if seconds == indexes:
        return firsts
    if _could_be_indexes(firsts) == _could_be_indexes(seconds):
        raise UserError(f"Cannot tell the indexes from the terms in {' '.join(words)}. {EXPECTED}")
    if _could_be_indexes(firsts):
        return _with_holes(firsts, seconds)
    return _with_holes(seconds, firsts)


def _could_be_indexes(words: list[str]) -> bool:
    numbers = [int(word) for word in words]
    increases = all(earlier < later for earlier, later in pairwise(numbers))
    return increases and numbers[0] == 1 and numbers[-1] <= MAX_ENTRIES


def _with_holes(indexes: list[str], terms: list[str]) -> list[str]:
    by_index = dict(zip(map(int, indexes), terms, strict=True))
    return [by_index.get(index, "-") for index in range(1, max(by_index) + 1)]


def _read_term(word: str, place: str) -> int:
    if BLANK.fullmatch(word):
        return HOLE
    matched = TERM.fullmatch(word)
    if matched is None:
        raise UserError(f"Found {word[:20]!r} in {place}, which is not a term. {EXPECTED}")
    term = int(matched[1])
    if term == 0:
        raise UserError(f"Found term 0 in {place}, but terms start at 1. Write - for an empty log.")
    if term > MAX_TERM:
        raise UserError(
            f"Found term {term} in {place}, but terms must be from 1 to {MAX_TERM}. "
            "Put spaces between the entries, or use smaller terms."
        )
    return term

"""A table of logs, read as people write it (see `notation`).

    1 1 2 / 1 1 / 1 3          S1: 1, 1, 2          | index | 1 | 2 | 3 |
                               S2: 1, 1 (down)      |-------|---|---|---|
    [[1, 1, 2], [1, 1], []]    S3: empty            | (a)   | 1 | 1 | 2 |

Each number is the term of one entry.
"""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.log_tables.model import Log, Logs
from learnetcd.stepping.simulator.log_tables.notation.entries import (
    EXPECTED,
    read_entries,
    without_indexes,
)
from learnetcd.stepping.simulator.log_tables.notation.groups import replace_groups
from learnetcd.stepping.simulator.log_tables.notation.names import labels_for, member_number
from learnetcd.stepping.simulator.log_tables.notation.rows import (
    Row,
    read_row,
    read_rows,
    split_words,
)
from learnetcd.stepping.simulator.log_tables.notation.structure import (
    INDEX_HEADING,
    find_members,
    first_index,
    split_shared_rows,
)
from learnetcd.util.input_limits import TABLE, TABLE_LOG

MAX_MEMBERS = 7

IDENTIFIER = re.compile(r"(?<![\w=/])S[1-7](?![\w=/])")
"""A member in a sentence, but not in a key or a value."""


@dataclass(frozen=True, slots=True)
class Table:
    """The logs of the members S1, S2 and so on."""

    rows: tuple[Log, ...]
    names: tuple[str, ...] = ()
    """What the user called each row, unless those are the members' own names."""
    assumed: int = 0
    """How many entries of term 1 were put before a table that starts at a later index."""
    commands: Mapping[tuple[int, int], str] = field(default_factory=dict)
    """The commands that were written, by member and index."""
    down: tuple[int, ...] = ()
    """The members that are marked as down."""

    @property
    def logs(self) -> Logs:
        """The log of each member."""
        return dict(enumerate(self.rows, 1))

    def with_names(self, sentence: str) -> str:
        """Call the members in a sentence what the user calls them."""
        labels = {f"S{member}": label for member, label in enumerate(labels_for(self.names), 1)}
        return IDENTIFIER.sub(lambda match: labels.get(match[0], match[0]), sentence)

    def text(self) -> str:
        """The table as one line that `parse_table` reads."""
        lines = [f"index: {self.assumed + 1}"] if self.assumed else []
        for member in self.logs:
            line = " ".join(self._words(member)[self.assumed :]) or "empty"
            if self.names:  # in brackets, no row can be taken for a heading or a title
                line = f"{self.names[member - 1]}: [{line}]".removeprefix(": ")
            lines.append(line + self._remark(member))
        return " / ".join(lines)

    def describe(self, marked: Collection[tuple[int, int]] = ()) -> list[str]:
        """One line for each row as it was read, with brackets around the `marked` entries."""
        lines = []
        for member in self.logs:
            words = [
                f"[{word}]" if (member, index) in marked else word
                for index, word in enumerate(self._words(member), 1)
            ]
            log = " ".join(words) or "empty"
            lines.append(self.with_names(f"S{member}: ") + log + self._remark(member))
        return lines

    def _words(self, member: int) -> list[str]:
        words = []
        for index, term in enumerate(self.logs[member], 1):
            if command := self.commands.get((member, index)):
                words.append(f"{command}@{term}")
            else:
                words.append(str(term or "_"))
        return words

    def _remark(self, member: int) -> str:
        return " (down)" if member in self.down else ""


def parse_table(source: str | Iterable[Iterable[int]]) -> Table:
    """Read a table from text or from lists of terms, or raise `UserError`."""
    if not isinstance(source, str):
        return _build_exact_table(split_shared_rows(_read_lists(source)))
    TABLE.check(len(source), "This text")
    rows, heading = find_members(read_rows(source))
    has_log = any(row.words or row.is_name_closed or member_number(row.name) for row in rows)
    if rows and rows[0].name and not has_log:
        raise UserError(f"Found no terms in {rows[0].name!r}. {EXPECTED}")
    return _build_table(rows, heading)


@lru_cache(maxsize=8)
def parse_stored_table(text: str) -> Table:
    """Read the `Table.text` of any release. It has no titles, whatever its rows are called."""
    return _build_exact_table([read_row(line) for line in text.split(" / ")])


def is_table(text: str) -> bool:
    """Whether some text is a table with more than one row."""
    try:
        return len(parse_table(text).rows) > 1
    except UserError:
        return False


def _read_lists(source: Iterable[Iterable[int]]) -> list[Row]:
    try:
        named = source.items() if isinstance(source, dict) else [("", terms) for terms in source]
        return [_read_list(str(name), terms) for name, terms in named]
    except TypeError:
        raise UserError(
            f"Expected a list of terms for each member, such as [[1, 2], [1]], found {source!r}."
        ) from None


def _read_list(name: str, terms: Iterable[object]) -> Row:
    words = split_words(replace_groups(terms)) if isinstance(terms, str) else map(str, terms)
    return replace(read_row(f"{name}:"), words=list(words))


def _build_exact_table(rows: list[Row]) -> Table:
    heading = rows.pop(0) if rows and INDEX_HEADING.fullmatch(rows[0].name) else None
    return _build_table(rows, heading)


def _build_table(rows: list[Row], heading: Row | None) -> Table:
    assumed = first_index(heading) - 1 if heading else 0
    if not rows:
        raise UserError(f"Found no logs. {EXPECTED}")
    if len(rows) > MAX_MEMBERS:
        raise UserError(f"Found {len(rows)} rows, but a cluster has at most {MAX_MEMBERS} members.")
    if sorted(member_number(row.name) for row in rows) == list(range(1, len(rows) + 1)):
        rows.sort(key=lambda row: member_number(row.name))
    logs = []
    commands = {}
    for member, words in enumerate(without_indexes([row.words for row in rows]), 1):
        entries = read_entries(words, f"row {rows[member - 1].name or member}")
        TABLE_LOG.check(assumed + len(entries), f"Row {member}")
        logs.append((1,) * assumed + tuple(entry.term for entry in entries))
        for index, entry in enumerate(entries, assumed + 1):
            if entry.command:
                commands[member, index] = entry.command
    down = tuple(member for member, row in enumerate(rows, 1) if row.is_down)
    return Table(tuple(logs), _own_names(rows), assumed, commands, down)


def _own_names(rows: list[Row]) -> tuple[str, ...]:
    """The names of the rows, unless they only repeat the identifiers, as `S2` and `2)` do."""
    for member, row in enumerate(rows, 1):
        if row.name and not re.match(rf"S?{member}\b", row.name, re.IGNORECASE):
            return tuple(row.name for row in rows)
    return ()

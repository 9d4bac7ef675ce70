"""The tables of the manual that are generated from the code.

A file in `docs/` has each table between the lines `<!-- table: keys -->` and `<!-- end table -->`.
`make stored` rewrites them, and a test checks that they are current.
"""

import re
import sys
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.stepping.simulator.invariants.checker import catalogue
from learnetcd.stepping.simulator.language import conditions, scene_commands
from learnetcd.stepping.simulator.language.form import CommandForm
from learnetcd.views.controller import keys
from learnetcd_book.manual import contents
from learnetcd_book.manual.source_links import update_links

MEMBER_KEYS = tuple("1234567")
MARKED_TABLE = re.compile(r"^<!-- table: ([\w ]+) -->$.*?^<!-- end table -->$", re.M | re.S)


def update_tables(text: str) -> str:
    """Replace each marked table with its current version."""

    def current(marked: re.Match[str]) -> str:
        name = marked[1]
        return f"<!-- table: {name} -->\n\n{TABLES[name]().strip()}\n\n<!-- end table -->"

    return MARKED_TABLE.sub(current, text)


def table(header: tuple[str, ...], rows: Iterable[tuple[str, ...]]) -> str:
    """Return a Markdown table."""
    separator = ("---",) * len(header)
    lines = []
    for row in (header, separator, *rows):
        cells = " | ".join(cell.replace("|", "\\|") for cell in row)
        lines.append(f"| {cells} |\n")
    return "".join(lines)


def form_tables(groups: Mapping[str, Iterable[CommandForm | conditions.ConditionForm]]) -> str:
    """Return a table for each group of scene commands or conditions."""
    tables = []
    for title, forms in groups.items():
        rows = [(f"`{form.example}`", form.meaning) for form in forms]
        tables.append(table((title, ""), rows))
    return "\n".join(tables)


def key_tables() -> str:
    """Return a table for each group of the TUI's keys."""
    tables = []
    for group, title in keys.GROUPS.items():
        rows = [_key_row(key) for key in keys.KEYS if key.group == group and _has_row(key)]
        if any(examples for _, _, examples in rows):
            tables.append(table((title, "", "then type"), rows))
        else:
            tables.append(table((title, ""), [(label, effect) for label, effect, _ in rows]))
    return "\n".join(tables)


def _has_row(key: keys.Key) -> bool:
    """The digits share the first member's row."""
    return key.label not in MEMBER_KEYS[1:]


def _key_row(key: keys.Key) -> tuple[str, str, str]:
    if key.label in MEMBER_KEYS:
        return f"`{MEMBER_KEYS[0]}` to `{MEMBER_KEYS[-1]}`", "select that member", ""
    _, _, examples = key.prompt.partition(": ")
    return f"`{key.label}`", key.help, examples


def _invariant_table() -> str:
    """Return the table of the invariants that the simulator checks."""
    rows = [
        (invariant.id, invariant.title, invariant.sentence, invariant.citation)
        for invariant in catalogue()
    ]
    return table(("", "name", "statement", "source"), rows)


def broken_rule_table() -> str:
    """Return the table of the safety rules that can be disabled."""
    titles = {invariant.name: invariant.title for invariant in catalogue()}
    return table(
        ("name", "what goes wrong without it", "invariant"),
        ((f"`{name}`", rule.sentence, titles[rule.breaks]) for name, rule in BROKEN_RULES.items()),
    )


TABLES: dict[str, Callable[[], str]] = {
    "commands": lambda: form_tables(scene_commands.GROUPS),
    "conditions": lambda: form_tables(conditions.GROUPS),
    "keys": key_tables,
    "pages": lambda: contents.index(contents.find_root()),
    "invariants": _invariant_table,
    "broken rules": broken_rule_table,
}


if __name__ == "__main__":
    for path in map(Path, sys.argv[1:]):
        path.write_text(update_links(update_tables(path.read_text("utf-8"))), "utf-8")

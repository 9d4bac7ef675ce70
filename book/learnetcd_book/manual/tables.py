"""The tables of the manual that are generated from the code.

A file in `docs/` names the command that prints such a table, and has a line such as
`<!-- table: keys -->`. The page on the site shows the table in place of that line.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping

from learnetcd.cli import differences
from learnetcd.controller import keys
from learnetcd.core.raft.broken_rules import BROKEN_RULES
from learnetcd.simulator.invariants.checker import catalogue
from learnetcd.simulator.language import conditions, scene_commands
from learnetcd.simulator.language.form import CommandForm

MARKER = re.compile(r"^<!-- table: (.+) -->$", re.M)


def insert_tables(text: str) -> str:
    """Replace each marker with its table."""
    return MARKER.sub(lambda marker: TABLES[marker[1]](), text)


def table(header: tuple[str, ...], rows: Iterable[tuple[str, ...]]) -> str:
    """Return a Markdown table."""
    return "".join(
        "| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |\n"
        for row in (header, ("---",) * len(header), *rows)
    )


def form_tables(groups: Mapping[str, Iterable[CommandForm | conditions.ConditionForm]]) -> str:
    """Return a table for each group of scene commands or conditions."""
    return "\n".join(
        table((title, ""), ((f"`{form.example}`", form.meaning) for form in forms))
        for title, forms in groups.items()
    )


def key_tables() -> str:
    """Return a table for each group of the TUI's keys."""
    return "\n".join(
        table(
            (title, "", "then type"),
            (
                (f"`{key.label}`", key.help, key.prompt.partition(": ")[2])
                for key in keys.KEYS
                if key.group == group
            ),
        )
        for group, title in keys.GROUPS.items()
    )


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
    "differences": differences.markdown,
    "keys": key_tables,
    "invariants": lambda: table(
        ("", "name", "statement", "source"),
        ((each.id, each.title, each.sentence, each.citation) for each in catalogue()),
    ),
    "broken rules": broken_rule_table,
}

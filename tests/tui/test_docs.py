"""docs/using-the-screen.md has the keys, acts and panes of today.

LEARNETCD_UPDATE_SNAPSHOTS=1 python -m pytest tests/tui/test_docs.py     writes its tables anew
"""

import os
import re
from collections.abc import Iterator

import pytest

from learnetcd.controller.arguments import EXTRA_ACTION_EXAMPLES
from learnetcd.controller.keys import GROUPS, KEYS
from learnetcd_tui.contents import CONTENTS
from tests.paths import ROOT

PAGE = ROOT / "docs" / "using-the-screen.md"


def key_table() -> Iterator[str]:
    """A row for each key, by group."""
    yield from ("| key | does | then type |", "|---|---|---|")
    for group, title in GROUPS.items():
        yield f"| **{title}** | | |"
        for key in (candidate for candidate in KEYS if candidate.group == group):
            if key.action == "choose_member":
                if key.label == "1":
                    yield "| `1` to `7` | choose that member | |"
                continue
            examples = escaped(key.prompt.partition(": ")[2])
            yield f"| `{key.label}` | {key.help} |{f' {examples}' if examples else ''} |"


def action_table() -> Iterator[str]:
    """A row for each act that Z offers."""
    yield from ("| after `Z` | does |", "|---|---|")
    for example, meaning, _ in EXTRA_ACTION_EXAMPLES:
        yield f"| `{example}` | {meaning} |"


def escaped(text: str) -> str:
    """A bar would begin another column."""
    return text.replace("|", "\\|")


@pytest.mark.parametrize(("name", "rows"), [("keys", key_table), ("acts", action_table)])
def test_the_documented_key_and_action_tables_are_current(name, rows):
    text = PAGE.read_text(encoding="utf-8")
    found = re.search(rf"(<!-- {name}: .*? -->\n)(.*?)(<!-- end of {name} -->)", text, re.DOTALL)
    assert found is not None
    table = "\n" + "\n".join(rows()) + "\n\n"
    if os.environ.get("LEARNETCD_UPDATE_SNAPSHOTS"):
        PAGE.write_text(text[: found.end(1)] + table + text[found.start(3) :], encoding="utf-8")
        return
    assert found[2] == table


def test_each_pane_is_described():
    text = PAGE.read_text(encoding="utf-8")
    for content in CONTENTS.values():
        if content.letter and content.name != "guide":
            assert f"| {content.title or content.name} | `{content.letter}` |" in text

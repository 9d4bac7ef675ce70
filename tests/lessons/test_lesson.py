"""The text of a chapter, cut into its parts."""

import pytest

from learnetcd.errors import UserError
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.lesson import (
    Cell,
    ExercisePart,
    Prose,
    QuizPart,
    ScenePart,
    Source,
    TerminalPart,
)

TEXT = """\
---
kernelspec:
  name: python3
---

# Votes

A {term}`quorum` decides. {claim}`A4`

```{code-cell} python
x = 1

print(x)
```
```{source} learnetcd.etcd.raft.rules:GRANT_VOTE
```

```{scene} vote-once
```
```{quiz} who
```
```{exercise} grant_vote
```

```{terminal} alone
$ echo hello
hello
```

```python
an = "ordinary fence"
```
"""


def test_a_lesson_is_split_at_its_fences():
    assert lesson.parse(TEXT) == (
        Prose("# Votes\n\nA {term}`quorum` decides. {claim}`A4`"),
        Cell("x = 1\n\nprint(x)"),
        Source("learnetcd.etcd.raft.rules:GRANT_VOTE"),
        ScenePart("vote-once"),
        QuizPart("who"),
        ExercisePart("grant_vote"),
        TerminalPart("alone", "$ echo hello\nhello"),
        Prose('```python\nan = "ordinary fence"\n```'),
    )


@pytest.mark.parametrize("fence", ["nobody\n$ ls", "alone\nls", "alone"])
def test_a_terminal_block_needs_a_prompt_and_a_known_cluster(fence: str):
    with pytest.raises(UserError, match="takes alone, three or misconfigured"):
        lesson.parse(f"```{{terminal}} {fence}\n```\n")


def test_roles_are_found_and_stripped_from_plain_text():
    assert lesson.find_markup_roles(TEXT, "claim") == ("A4",)
    assert lesson.find_markup_roles(TEXT, "term") == ("quorum",)
    assert (
        lesson.strip_markup_roles("A {term}`quorum` {term}`decides <decide>`.")
        == "A quorum decides."
    )


def test_source_text_finds_functions_and_values_by_symbol():
    assert lesson.source_text("learnetcd.etcd.raft.rules:GRANT_VOTE").startswith(
        "GRANT_VOTE: Rule["
    )
    assert lesson.source_text("learnetcd.etcd.raft.election:start_election").startswith(
        "def start_election(raft: Raft"
    )


def test_terminal_rendering_keeps_code_and_tables_and_strips_markup():
    text = "Run **this now**:\n\n```\nlearnetcd serve\ncurl x\n```\n\n> one\n> two"
    assert lesson.format_for_terminal(text) == (
        "Run this now:\n\n    learnetcd serve\n    curl x\n\n> one\ntwo"
    )
    assert (
        lesson.format_for_terminal("> 1. **one**\n> 2. two\n>    more") == "1. one\n2. two\n   more"
    )
    assert lesson.format_for_terminal("It goes *in*: `*/wal/*.wal`, 2 * 3 * 4") == (
        "It goes in: `*/wal/*.wal`, 2 * 3 * 4"
    )
    table = "| | default | flag |\n|---|---|---|\n| name | `default` | `--name` |"
    assert lesson.format_for_terminal(table) == "- name; default: `default`; flag: `--name`"


def test_a_table_keeps_its_headings_and_wraps_to_fit():
    table = "| command | effect |\n|---|---|\n| `cut 1\\|23` | isolates the first member |"
    assert lesson.format_for_terminal(table, 34).split("\n") == [
        "    command     effect",
        "    ----------  ------------------",
        "    `cut 1|23`  isolates the first",
        "                member",
    ]
    assert lesson.format_for_terminal(table, 10).startswith("- command: ")


@pytest.mark.parametrize(
    "text", ["So. {claim}`A4`\nNext.", "So.\n{claim}`A4` Next.", "So ({claim}`A4`).\nNext."]
)
def test_a_claim_marker_is_invisible(text: str):
    assert lesson.strip_markup_roles(text) == "So.\nNext."


@pytest.mark.parametrize(
    ("arguments", "command", "label"),
    [
        ("alone", "etcdctl put x 1", "v3 API"),
        ("alone", "ETCDCTL_API=2 etcdctl set x 1", "v2 API"),
        ("alone", "curl localhost:2379/v2/keys", "v2 API"),
        ("alone", "ls", ""),
        ("misconfigured v2 v3", "ls", "v2 and v3 APIs"),
    ],
)
def test_a_terminal_block_names_its_api(arguments: str, command: str, label: str):
    (block,) = lesson.parse(f"```{{terminal}} {arguments}\n$ {command}\n```")
    assert block.label == label

"""A table of logs is read as people write it, or else rejected."""

from itertools import permutations

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.log_tables.notation.entries import HOLE
from learnetcd.stepping.simulator.log_tables.table import parse_stored_table, parse_table


@pytest.mark.parametrize(
    "source",
    [
        "1 1 2 / 1 1 / 1 3",
        "1,1,2; 1,1; 1,3",
        "1 1 2 | 1 1 | 1 3",
        "1 1 2, 1 1, 1 3",
        "1\t1\t2\r\n1\t1\r\n\r\n1\t3\r\n",
        "[1, 1, 2] [1, 1] [1, 3]",
        "[[1, 1, 2], [1, 1], [1, 3]]",
        "logs = [\n  [1, 1, 2],\n  [1, 1],\n  [1, 3],\n]",
        '{"S1": [1, 1, 2], "S2": [1, 1], "S3": [1, 3]}',
        "S3: 1 3\nS1: 1 1 2\nS2: 1 1",
        "S1: 1 1 2 S2: 1 1 S3: 1 3",
        "S1=[1,1,2], S2=[1,1], S3=[1,3]",
        "S1 [1][1][2]\nS2 [1][1][ ]\nS3 [1][3]",
        "Server 1 1 1 2\nServer 2 1 1 -\nServer 3 1 3 _",
        "1. 1 1 2\n2. 1 1\n3. 1 3",
        "1: 1 1 2\n2: 1 1\n3: 1 3",
        "leader for term 8 1 1 2\n(a) 1 1\nb) 1 3",
        "- **S1 (leader, term 4)**: t1 t1 t2\n- S2: T1 T1\n- S3: t1 t3",
        "S1 [x=1@1 y=1@1 x=2@2]\nS2 [x=1@1 y=1@1]\nS3 [x=1@1 z=1@3]",
        "```text\nlog index 1 2 3\nA 1 1 2\nB 1 1\nC 1 3\n```",
        "The logs are:\n    1 2 3\nS1: 1 1 2\nS2: 1 1\nS3: 1 3",
        "| | 1 | 2 | 3 |\n|-|-|-|-|\n| S1 | 1 | 1 | 2 |\n| S2 | 1 | 1 | |\n| S3 | 1 | 3 | |",
        "| Server | Log |\n|:--|:--|\n| 1 | 1, 1, 2 |\n| 2 | 1, 1 |\n| 3 | 1, 3 |",
        "Node | i1 | i2 | i3\n--- | --- | --- | ---\nA | 1 | 1 | 2\nB | 1 | 1\nC | 1 | 3",
        "| S1 | 1 | 1 | 2 |\n|---|---|---|---|\n| S2 | 1 | 1 |\n| S3 | 1 | 3 |",
        "| index | S1 | S2 | S3 |\n|---|---|---|---|\n|1|1|1|1|\n|2|1|1|3|\n|3|2| | |",
        "+---+---+\nS1 | 1 | 1 | 2 |\n+---+---+\nS2 | 1 | 1 |\n+---+---+\nS3 │ 1 │ 3 │",
        "index: 2 3\nS1: 1 2\nS2: 1\nS3: 3",
        "    1 2 3  <- log entry #\nS1: 1 1 2\nS2: 1 1\nS3: 1 3",
        "S1 : 1 1 2 S2:1 1(leader) S3: 1 3.",
        "> S1: 1 1 2\n>\n> S2: 1 1\n>\n> S3: 1 3",
        "S1: 1.1 2.1 3.2\nS2: 1.1 2.1\nS3: 1.1 2.3",
        "1.1 1.2 2.3 / 1.1 1.2 / 1.1 3.2",
        "Server 1 2 3 / S1 1 1 2 / S2 1 1 / S3 1 3",
        "Server/Index 1 2 3\nS1 1 1 2\nS2 1 1\nS3 1 3",
        "Rechner 1 2 3\nS1: 1 1 2\nS2: 1 1\nS3: 1 3",
        "Aufgabe 3\nS1: 1 1 2\nS2: 1 1\nS3: 1 3",
        "S1 1 1 2\nS2 1 1\nS3 1 3\n(c)",
        "Server Log\nS1 1 1 2\nS2 1 1\nS3 1 3",
        "Host 1 1 1 2\nHost 2 1 1\nHost 3 1 3",
        "Leader      1 1 2\nFollower 1  1 1\nFollower 2  1 3",
        "old leader\t1\t1\t2\na\t\t1\t1\nb\t\t1\t3",
        "\t1\t2\t3\n1\t1\t1\t2\n2\t1\t1\n3\t1\t3",
        "index,S1,S2,S3\n1,1,1,1\n2,1,1,3\n3,2,,",
        "(c)\nA 1 1 2\nB 1 1\nC 1 3",
        "S1: 1 1 2 / S2: 1 1 / 1 3",
        "Week two,,,\n,,,\nServer,1,2,3\nS1,1,1,2\nS2,1,1,\nS3,1,3,",
        "Leader|1|1|2\nFollower 1|1|1\nFollower 2|1|3",
        "index: 1|2|3\n1|1|2\n1|1\n1|3",
        "S1 - 1 1 2\nS2 - 1 1\nS3 - 1 3",
        "S1 -> 1 1 2\nS2 -> 1 1\nS3 -> 1 3",
        "- 1 1 2\n- 1 1\n- 1 3",
        "1 1 2\n    1 1\n    1  3",
        "1 2 3\n-----\n1 1 2\n1 1\n1 3",
        "/a/b=1@1 1(y=2) 2 / 1 1 / 1 3",
        [[1, 1, 2], (1, 1), "1 3"],
        {"a": [1, 1, 2], "b": [1, 1], "c": [1, 3]},
    ],
)
def test_every_notation_gives_the_same_logs(source):
    table = parse_table(source)
    assert table.rows == ((1, 1, 2), (1, 1), (1, 3))
    assert parse_table(table.text()) == table


@pytest.mark.parametrize("empty", ["-", "[]", "empty", "(empty)", "S2:", "S2: none", "| S2 | - |"])
def test_a_log_can_be_empty(empty):
    assert parse_table(f"S1: 1\n{empty}\nS3: 1").rows == ((1,), (), (1,))


@pytest.mark.parametrize("text", ["| a | 1 | | 2 |", "1\t\t2", "1,,2", "a 1   2\nb 1 1"])
def test_a_blank_cell_before_an_entry_is_a_hole(text):
    assert parse_table(text).rows[0] == (1, HOLE, 2)


@pytest.mark.parametrize(
    "text",
    [
        "1 2 (down) / 1 / 1",
        "S1: 1 2 crashed\nS2: 1\nS3: 1",
        "S1 (leader, dead): 1 2\nS2: 1\nS3: 1",
        "S1: 1 2  <- offline\nS2: 1\nS3: 1",
        "S1: 1 2\nS2: 1\nS3: 1\nS1 is down",
        "leader 1 2\n(a) 1\n(b) 1\nThe leader is dead.",
        {"a (down)": [1, 2], "b": [1], "c": [1]},
    ],
)
def test_a_row_can_be_down(text):
    table = parse_table(text)
    assert (table.rows, table.down) == (((1, 2), (1,), (1,)), (1,))


def test_a_stored_table_keeps_a_row_that_would_now_be_a_title():
    assert parse_stored_table("Figure: 8 / S1: 1 / S2: 1").rows == ((8,), (1,), (1,))


def test_all_logs_can_be_empty():
    assert parse_table("S1:\nS2:").rows == ((), ())


def test_row_names_are_kept_unless_they_name_the_members():
    assert parse_table("leader: 1\n(a) 1").names == ("leader", "(a)")
    assert parse_table("S0: 1\nS1: 1").names == ("S0", "S1")
    assert parse_table("node 2: 1\nnode 1: 1").names == ("node 1", "node 2")
    assert parse_table("S1: 1\nS2: 1").names == ()


@pytest.mark.parametrize(
    ("source", "message"),
    [
        ("", "no logs"),
        ("hello there", "no terms"),
        ("1 x 2", "'x' in row 1"),
        ("S1: 2.2 3.3", "indexes from the terms"),
        ("1 -2", "not a term"),
        ("0 1", "from 1 to 40"),
        ("1114455", "Put spaces"),
        ("1/" * 8, "at most 7"),
        ("1 " * 31, "limit of 30"),
        ("index 999999999\nS1: 1", "limit of 30"),
        ("1 1\nS2: 1", "one line with a name"),
        ("| id | term | log |\n|---|---|---|\n| S1 | 1 | 1 1 |", "which column"),
        ("Leader 1 1 2 / Follower 1 1 1 2 / Follower 2 1", "part of the name"),
        ("Primary 1 2 / B1 1 2 / B2 1", "heading or a member"),
        ("Aufgabe 3 / 1 2 / 1", "member or a title"),
        ("S1: 1\nS2: 1\ncommit index: 1 1", "is a log"),
        ("S1: 1 2\nS2: 1\n1 2", "no name"),
        ("S1: 1\nS2: 1\nS1: 1 2", "two rows"),
        ("S1: 1/1 2/1\nS2: 1/1", "starts a row"),
        ("S1: 1 (if down)\nS2: 1", "down now"),
        ("S1: 1\nS2: 1\nS3: 1\nS4: 1\nS5: 1\n\n7\n", "no name"),
        ("S1: 1\nS2: 1\nAnswer:", "member or a title"),
        ("S1: 1\nS2: 1\nthe leader is dead", "down now"),
        ("S1 3 [1 2]\nS2 2 [1]", "not a term"),
        ("S1 | 3 | 1 1 2\nS2 | 2 | 1 1", "which cell"),
        ("Leader: 1 2\nFollowers:\n(a) 1\n(b) 1", "how many members"),
        ("S1 1\nS2 1\nS3 has the same log", "member or a title"),
        ("S1: 1 2\nS2: 1\nThe cluster has 5 members", "other members"),
        ("index,,2,3\nS1,1,1,2", "consecutive"),
        ("1(1) 2(1)", "not a term"),
        ("1* 2* / 1", "not a term"),
        ("1₁ 1₂", "which part"),
        ([1, 2], "list of terms"),
        ([[1.5]], "not a term"),
    ],
)
def test_anything_else_is_rejected_with_advice(source, message):
    with pytest.raises(UserError, match=message):
        parse_table(source)


@pytest.mark.parametrize(
    ("text", "rows"),
    [
        ("1.1 2.1 3.2 5.2", ((1, 1, 2, 0, 2),)),
        ("1.1 1.2 2.4", ((1, 1, 0, 2),)),
        ("S1: [(1,1), (2,3)]\nS2: [(1, 1)]", ((1, 3), (1,))),
    ],
)
def test_entries_can_be_pairs_of_index_and_term(text, rows):
    assert parse_table(text).rows == rows


def test_pairs_are_rejected_if_either_part_could_be_the_index():
    with pytest.raises(UserError, match="indexes from the terms"):
        parse_table("1.1 3.4")


@pytest.mark.parametrize("separator", [" ", ": ", ":  ", ":   ", "\t"])
@pytest.mark.parametrize("gap", [" ", "  "])
@pytest.mark.parametrize("logs", [((1, 1), (1, 1), (1, 1)), ((1,), (1, 1, 2), (1, 2))])
def test_renaming_the_rows_does_not_change_the_logs(separator, gap, logs):
    for names in permutations(["Al", "Bob", "Eve", "Dave", "Alice"], 3):
        rows = zip(names, logs, strict=True)
        text = "\n".join(name + separator + gap.join(map(str, log)) for name, log in rows)
        table = parse_table(text)
        assert table.rows == parse_table(table.text()).rows == logs, text


@pytest.mark.parametrize("name", ["S3", "new", "Dave"])
def test_a_name_below_the_logs_has_an_empty_log(name):
    assert parse_table(f"S1: 1 2\nS2: 1 2\n{name}:").rows == ((1, 2), (1, 2), ())


@pytest.mark.parametrize("row", ["S1 (was down): 1", "S1: 1 (was down)"])
def test_a_member_that_was_down_is_running(row):
    assert parse_table(f"{row}\nS2: 1 2") == parse_table("S1: 1\nS2: 1 2")


def test_logs_that_start_in_the_same_column_start_at_the_same_index():
    assert parse_table("Alice: 1 1 2\nBob:   1 1\nEve: 1 1").rows == ((1, 1, 2), (1, 1), (1, 1))


@pytest.mark.parametrize("title", ["Explanation", "Proof", "DISCUSSION", "Assumptions", "why"])
@pytest.mark.parametrize("logs", ["S1: 1 1 2\nS2: 1 1\nS3: 1", "(a) 1 2\n(b) 1", "1 2\n1\n1"])
def test_the_title_of_the_next_section_does_not_become_a_member(logs, title):
    with pytest.raises(UserError, match="member or a title"):
        parse_table(f"{logs}\n{title}:")


@pytest.mark.parametrize(
    ("text", "log"),
    [
        ("Leader: 1 1 2 2\nS2: 1   1\nS3: 1", (1, 1)),
        ("Ann: 1 1 2\nBo: 1   2\nEve: 1", (1, 2)),
        ("Leader: 1 1 2 2\nS2:     1   1\nS3:     1", (1, 0, 1)),
        ("Alice: 1 1 2\nBob: 1   2\nEve: 1", (1, 0, 2)),
    ],
)
def test_a_gap_is_a_hole_only_in_aligned_rows(text, log):
    assert parse_table(text).rows[1] == log

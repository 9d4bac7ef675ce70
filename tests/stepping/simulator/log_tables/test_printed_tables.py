"""Tables in the styles of exams, papers, slides, blog posts and debug output."""

import re

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.log_tables.table import parse_stored_table, parse_table
from tests.support.paths import ROOT

THREE_MEMBERS = [
    "S1: <1,1,add> <2,1,cmp> <3,2,ret>\nS2: <1,1,add> <2,1,cmp>\nS3: <1,1,add> <2,3,mov>",
    "S1: <1,1,add> <1,2,cmp> <2,3,ret>\nS2: <1,1,add> <1,2,cmp>\nS3: <1,1,add> <3,2,mov>",
    "S1: ⟨1, a⟩, ⟨1, b⟩, ⟨2, c⟩\nS2: ⟨1, a⟩, ⟨1, b⟩\nS3: ⟨1, a⟩, ⟨3, d⟩",
    "S1: t1:a t1:b t2:c\nS2: t1:a t1:b\nS3: t1:a t3:d",
    "A  T1:x=1  T1:y=2  T2:x=3\nB  T1:x=1  T1:y=2\nC  T1:x=1  T3:z=9",
    "S1: 1:1 2:1 3:2\nS2: 1:1 2:1\nS3: 1:1 2:3",
    "n1: 1:1:add, 2:1:cmp, 3:2:ret\nn2: 1:1:add, 2:1:cmp\nn3: 1:1:add, 2:3:mov",
    "S1: (1,1) (2,1) (3,2)\nS2: (1,1) (2,1)\nS3: (1,1) (2,3)",
    "(1,1)(1,2)(2,3) / (1,1)(1,2) / (1,1)(3,2)",
    "S1 = [(1, 'x=1'), (1, 'y=2'), (2, 'x=3')]\nS2 = [(1, 'x=1'), (1, 'y=2')]\n"
    "S3 = [(1, 'x=1'), (3, 'z=4')]",
    "Ann (a, 1) (b, 1) (c, 2)\nBob (a, 1) (b, 1)\nCy (a, 1) (d, 3)",
    "Leader: (1, SET x = 100) (1, no-op) (2, DEL x)\nFollower 1: (1, SET x = 100) (1, no-op)\n"
    "Follower 2: (1, SET x = 100) (3, GET y)",
    "S1: (term 1, index 1), (term 1, index 2), (term 2, index 3)\n"
    "S2: (term 1, index 1), (term 1, index 2)\nS3: (term 1, index 1), (term 3, index 2)",
    "S1: (i=1,t=1) (i=2,t=1) (i=3,t=2)\nS2: (i=1,t=1) (i=2,t=1)\nS3: (i=1,t=1) (i=2,t=3)",
    '{"a": [{"term": 1, "cmd": "x"}, {"term": 1, "cmd": "y"}, {"term": 2, "cmd": "z"}],\n'
    ' "b": [{"term": 1, "cmd": "x"}, {"term": 1, "cmd": "y"}],\n'
    ' "c": [{"term": 1, "cmd": "x"}, {"term": 3, "cmd": "w"}]}',
    "[[(1, 'a'), (1, 'b'), (2, 'c')], [(1, 'a'), (1, 'b')], [(1, 'a'), (3, 'd')]]",
    "S1 [1, a] [1, b] [2, c]\nS2 [1, a] [1, b]\nS3 [1, a] [3, d]",
    "S1: [1:a, 1:b, 2:c]\nS2: [1:a, 1:b]\nS3: [1:a, 3:d]",
    "S1: 1(add) 1(cmp) 2(ret)\nS2: 1(add) 1(cmp)\nS3: 1(add) 3(mov)",
    "log index   1       2       3\nleader      1 x←3   1 y←1   2 x←2\n"
    "(a)         1 x←3   1 y←1\n(b)         1 x←3   3 y←7",
    "| | 1 | 2 | 3 |\n|---|---|---|---|\n| S1 | 1: x←3 | 1: y←1 | 2: x←2 |\n"
    "| S2 | 1: x←3 | 1: y←1 | |\n| S3 | 1: x←3 | 3: y←7 | |",
    "| index | A | B | C |\n|---|---|---|---|\n| 1 | (1, a) | (1, a) | (1, a) |\n"
    "| 2 | (1, b) | (1, b) | (3, d) |\n| 3 | (2, c) | | |",
    "| Server | Log |\n|---|---|\n| S1 | (1,a), (1,b), (2,c) |\n| S2 | (1,a), (1,b) |\n"
    "| S3 | (1,a), (3,d) |",
    "S1 & (1,a) & (1,b) & (2,c) \\\\\nS2 & (1,a) & (1,b) & \\\\\nS3 & (1,a) & (3,d) & \\\\",
    "Server 1\t(1, a)\t(1, b)\t(2, c)\nServer 2\t(1, a)\t(1, b)\nServer 3\t(1, a)\t(3, d)",
    "Question 2 (10 points)\nS1 (leader, term 2): (1,a) (1,b) (2,c)\nS2: (1,a) (1,b)\n"
    "S3: (1,a) (3,d)\nWhich entries are committed?",
    "S1: 1 1 2 commitIndex=2\nS2: 1 1 commitIndex=1\nS3: 1 3 commitIndex=0",
    "S1: [1, 1, 2], commitIndex = 2\nS2: [1, 1], commitIndex = 2\nS3: [1, 3]",
    "S1: 1 1 2 (commit=2)\nS2: 1 1 (commit=1)\nS3: 1 3",
    "S1: 1 1 2\nS2: 1 1\nS3: 1 3\ncommit index: 1",
    "1 1 2 / 1 1 / 1 3; commitIndex=1",
    "S1: 1 1 2 (currentTerm=2, votedFor=S1)\nS2: 1 1 (currentTerm=3, votedFor=S3)\nS3: 1 3",
    "S1: term=2 commit=2 log=[1 1 2]\nS2: term=3 commit=1 log=[1 1]\nS3: term=3 log=[1 3]",
    "S1: t1:a t1:b t2:c  commitIndex=2\nS2: t1:a t1:b  commitIndex=2\nS3: t1:a t3:d",
]


@pytest.mark.parametrize("text", THREE_MEMBERS)
def test_a_printed_table_is_read(text):
    table = parse_table(text)
    assert table.rows == ((1, 1, 2), (1, 1), (1, 3))
    assert parse_table(table.text()) == parse_stored_table(table.text()) == table


def test_a_group_keeps_its_command():
    table = parse_table("S1: (1, 'x = 1') <1, set y> t2:a\nS2: (1, x=1)")
    assert table.text() == "x=1@1 set_y@1 a@2 / x=1@1"


def test_a_label_says_which_number_is_the_term():
    assert parse_table("S1: (t1, 1) (t2, 3)\nS2: (t1, 1)").rows == ((1, 0, 2), (1,))


def test_members_called_t1_and_t2_are_not_groups():
    assert parse_table("T1:1 T2:2").rows == ((1,), (2,))


def test_one_pair_in_each_row_is_a_log():
    assert parse_table("S1: (1, 2)\nS2: (1, 3)").rows == ((1, 2), (1, 3))


@pytest.mark.parametrize(
    "rows",
    [
        "S3-5: 1",
        "S3-S5: 1",
        "S3\N{EN DASH}S5: 1",
        "S3..S5: [1]",
        "S3 to S5: 1",
        "S3, S4, S5: 1",
        "S3, S4 and S5: 1",
        "S3/S4/S5: 1",
        "S3-4: 1\nS5: 1",
        "S3-5 1",
        "| S3-5 | 1 |",
        "Servers 3-5: 1",
        "Servers 3 to 5: 1",
        "| S3\N{EN DASH}5 | 1 |",
    ],
)
def test_a_row_can_stand_for_several_members(rows):
    assert parse_table(f"S1: 1 2\nS2: 1 2\n{rows}").rows == ((1, 2), (1, 2), (1,), (1,), (1,))


def test_all_members_of_a_row_are_down():
    assert parse_table("S1-3: 1 2\nS4-5 (down): 1").down == (4, 5)


def test_names_with_two_numbers_are_not_always_ranges():
    assert parse_table("n1-1: 1\nn1-2: 1\nn2-1: 1").names == ("n1-1", "n1-2", "n2-1")
    assert parse_stored_table("S1: [1] / S3-5: [1]").names == ("S1", "S3-5")


@pytest.mark.parametrize("name", ["primary", "last", "next", "current", "Figure", "the old one"])
@pytest.mark.parametrize("log", ["1", "1 2"])
@pytest.mark.parametrize("layout", ["S1: 1 2\nS2: 1\n{}", "{}\nS1: 1 2\nS2: 1", "S1: 1 2\n{}"])
def test_a_name_with_a_colon_and_entries_is_a_member(name, log, layout):
    text = layout.format(f"{name}: {log}")
    assert parse_table(text).names == tuple(line.split(":")[0] for line in text.split("\n"))


@pytest.mark.parametrize(
    "text",
    [
        "(1, 1), (1, 2)",
        "S1: 1 2\nfollowers: 1",
        "S1: 1 2\nS2: 1\nthe others: 1",
        "S1: 1 2\nS2: 1\nS2-4: 1",
        "S1: 1 2\nS2: 1\ncommitIndex: 1 1",
        "S1: 1 2\nS2: 1\nleader commitIndex = 1",
        "S1: 1 2\nS2: 1\nterm: 3",
        "S1: 1 2\nS2: 1\nS5-3: 1",
        "S1: 1 2\nS2: 1\nS3-12: 1",
        "S1: 1 2\nS2: 1\nS3, 4, 5: 1",
        "Servers: 3\nS1: 1 2\nS2: 1\nS3: 1",
        "S1: 1 2\nS2: 1\nS3: 1\nquorum: 2",
        "old primary node 3 [1 2]\nS2: 1\nS3: 1",
        "(a): 1 2\n(b)-(d): 1",
    ],
)
def test_the_number_of_members_is_never_guessed(text):
    with pytest.raises(UserError, match=r"Cannot tell|not a term"):
        parse_table(text)


def test_each_entry_in_the_manual_is_read():
    text = (ROOT / "docs/log-tables.md").read_text(encoding="utf-8")
    section = text.partition("### Entries")[2].partition("If a group")[0]
    examples = re.findall("`(.+?)`", section)
    assert len(examples) > 10
    for second in examples:
        first = second.replace("2", "1")  # the index, if it has one
        assert parse_table(f"S1: {first} {second}\nS2: {first}").rows == ((3, 3), (3,)), second

"""The fault test gives a check mark only for what it has seen, and explains a stall."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.tiny.codec import decode, encode
from learnetcd.tiny.raft import Entry, HardState, Snapshot
from learnetcd.tiny.wal import is_intact, with_checksum
from learnetcd_lessons.content.unnumbered import FAULT_TEST
from learnetcd_lessons.fault_test.corruption import corrupt
from learnetcd_lessons.fault_test.coverage import NO_CRASH
from learnetcd_lessons.fault_test.history import MEMBERS, Change, History, Operation
from learnetcd_lessons.fault_test.report import Report
from learnetcd_lessons.fault_test.stalls import explain_stall

PROMISES = re.findall(r'^    "(.+)": \w+,$', FAULT_TEST.subfolder().text("lesson.md"), re.M)
LOST, STALE, SWAP, WATCH, WAL = PROMISES

WINNER = Operation("write", "m1", 2, 3, 200, ["a", "b"], {"prevValue": "a"})
LOSER = replace(WINNER, status=412, names=[])
EVENT = Operation("watch", "m1", 1, 3, 200, ["a", "b"])
READ = Operation("read", "m1", 4, 5, 200, ["a", "b"])
REJECTION = [Change(1, "m2", kind) for kind in ("corrupted", "rejected", "exited")]
COMPLETE = History([WINNER, LOSER, EVENT, READ], REJECTION, [(0, "a fault")])


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, []),
        ({"operations": []}, [LOST, STALE, SWAP, WATCH]),
        ({"operations": [WINNER, LOSER, EVENT]}, [LOST, STALE]),
        ({"operations": [WINNER, LOSER, EVENT, replace(READ, member="m3")]}, [LOST]),
        ({"operations": [WINNER, EVENT, READ]}, [SWAP]),
        ({"operations": [WINNER, LOSER, replace(EVENT, status=400), READ]}, [WATCH]),
        ({"operations": [WINNER, LOSER, READ, replace(EVENT, start=6, end=7)]}, [WATCH]),
        ({"faults": [(9, "silence follows")]}, [LOST, STALE, WATCH]),
        ({"changes": REJECTION[:1]}, [WAL]),
        ({"changes": [*REJECTION, Change(9, "m3", "exited")]}, [NO_CRASH]),
    ],
)
def test_silence_earns_no_check_mark(changes, expected):
    violations = dict.fromkeys([*PROMISES, NO_CRASH, "A student's own promise"], ())
    report = Report(replace(COMPLETE, **changes), violations, 10, is_complete=True)
    assert [promise for promise in violations if f"✓ {promise}" not in repr(report)] == expected
    assert report.verdict == ("Inconclusive" if expected else "Passed")


@pytest.mark.parametrize(
    "record",
    [HardState(1, ""), HardState(10, "m1"), Entry(1, 1, ""), Entry(2, 1, "é"), Snapshot(9, 1, "1")],
)
def test_only_a_checksum_notices_the_flipped_bit(record, tmp_path):
    wal = tmp_path / "tiny.wal"
    wal.write_bytes((with_checksum(encode(record)) + b"\n") * 3)
    assert corrupt(wal).is_on_disk()
    lines = wal.read_bytes().splitlines()
    assert [is_intact(line) for line in lines] == [True, False, True]
    assert decode(lines[1].partition(b" ")[2]) != record


LATE_WRITE = replace(WINNER, start=60, end=61)
TIMEOUT = Operation("read", "m3", 60, 62, None, [])


@pytest.mark.parametrize(
    ("operations", "changes", "expected"),
    [
        ([replace(READ, member="m3"), LATE_WRITE, TIMEOUT], [], "^m3 is stuck.*\n.*check tiny"),
        ([replace(TIMEOUT, status=400, error="Invalid field")], [], "400.*Invalid field"),
        ([LATE_WRITE, TIMEOUT], ["isolated"], "^m3 is isolated.\n.*nemesis"),
        ([LATE_WRITE, TIMEOUT], ["killed"], "^m3 was killed"),
        ([TIMEOUT], ["isolated", "healed"], "no response.\n.*busy"),
    ],
)
def test_a_stall_names_its_likely_cause(operations, changes, expected):
    starts = [Change(0, member, "started") for member in MEMBERS]
    history = History(operations, starts + [Change(1, "m3", kind) for kind in changes])
    text = explain_stall(history, 65, Path("my_etcd"))
    assert re.search(expected, text)
    assert ("busy" in text) == ("busy" in expected)


def test_a_stall_after_two_leaders_of_one_term_names_them_and_not_the_computer():
    leaders = [
        Change(1, "m3", "leader", 2),
        *(Change(2, name, "leader", 3) for name in MEMBERS[:2]),
    ]
    text = explain_stall(History([TIMEOUT], leaders), 65, Path("my_etcd"))
    assert "Term 3 had more than one leader: m1 and m2." in text
    assert "busy" not in text

"""The last notebook's checks, mutants and stored runs. `tests/fault_test/` runs its clusters."""

import json
import re
from dataclasses import replace
from textwrap import indent
from types import SimpleNamespace

import pytest

from learnetcd import TinyCluster
from learnetcd.errors import UserError
from learnetcd.util import platforms
from learnetcd_lessons.cli import attack
from learnetcd_lessons.content.course import MAIN_ROUTE, estimate_minutes
from learnetcd_lessons.content.definitions import source_text
from learnetcd_lessons.content.unnumbered import FAULT_TEST, FINALE
from learnetcd_lessons.fault_test.history import Change, History, Operation
from learnetcd_lessons.fault_test.mutants import mutant
from learnetcd_lessons.jupyter.notebook_file import NotebookFile
from learnetcd_lessons.terminal.cell_runner import run_cells
from learnetcd_lessons.terminal.output import code_cells, stored_outputs
from tests.fault_test.programs import MUTANTS, run_without_clusters
from tests.tiny_stepper.projects import PRE_VOTE_WITH_ROLE, copy_of


@pytest.fixture(scope="module")
def run():
    return run_without_clusters()


def operation(kind, start, names, member="m1", status=200, **options):
    return Operation(kind, member, start, start + 1, status, list(names), options)


WRITE = operation("write", 0, "a")
LOSER = operation("write", 0, "", status=412, value="b")
READS = [operation("read", start, "a") for start in (2, 4, 6)]
SILENT_WATCH = Operation("watch", "m1", 0, 9, None, [], {"start_revision": 2})
FLIP = Change(1, "m2", "corrupted")


@pytest.mark.parametrize(
    ("history", "expected"),
    [
        (History([WRITE, operation("read", 2, "a")]), []),
        (History([WRITE, operation("read", 0.5, "")]), []),
        (History([operation("write", 0, "", status=None), operation("read", 2, "")]), []),
        (History([WRITE, operation("read", 2, "", status=404)]), ["lost_writes"]),
        (
            History([WRITE, operation("read", 2, "a"), operation("read", 4, "", "m2")]),
            ["stale_reads"],
        ),
        (History([WRITE, operation("write", 0, "b", "m2")]), ["conflicting_swaps"]),
        (History([operation("watch", 0, "ab", start_revision=2)]), ["watch_gaps"]),
        (History([LOSER, operation("read", 2, "b")]), ["conflicting_swaps"]),
        (History([LOSER, operation("read", 2, "a")]), []),
        (History([*READS, SILENT_WATCH]), ["watch_gaps"]),
        (History([*READS, replace(SILENT_WATCH, member="m2")]), []),
        (History([*READS, replace(SILENT_WATCH, end=4)]), []),
        (History([*READS, replace(SILENT_WATCH, options={"start_revision": 3})]), []),
        (History(changes=[Change(0, "m2", "started"), FLIP]), []),
        (History(changes=[FLIP, Change(2, "m2", "started")]), ["corrupt_starts"]),
    ],
)
def test_each_check_finds_its_own_anomaly_and_no_other(history, expected, run):
    names, _ = run
    assert [check.__name__ for check in names["CHECKS"].values() if check(history)] == expected


def test_the_stored_runs_show_what_the_text_describes(run):
    stored = stored_outputs(FAULT_TEST.subfolder())
    assert stored, "run `make picture`"
    _, outputs = run
    assert outputs == {cell: stored[cell].text for cell in outputs}
    own, naive_voter, no_fsync = (each.value.text for each in stored.values() if each.value)
    assert own.count("✓") == no_fsync.count("✓") == 6
    blind_txn = next(each.text for cell, each in stored.items() if "(blind_txn)" in cell.code)
    assert "Failed after 0 faults" in blind_txn
    assert "✗ Compare-and-swap is atomic" in blind_txn
    assert re.match("Failed after [24] faults", naive_voter), "when an isolated member returns"
    assert "✗ No acknowledged write is lost" in naive_voter


@pytest.mark.parametrize(("is_unix", "pictures"), [(True, 0), (False, 3)])
def test_only_a_learner_without_unix_gets_our_pictures(is_unix, pictures, tmp_path, monkeypatch):
    monkeypatch.setattr(platforms, "IS_UNIX", is_unix)
    contents = NotebookFile(tmp_path, FAULT_TEST)._generate()
    assert json.dumps(contents).count("image/svg+xml") == pictures


@pytest.mark.parametrize("name", MUTANTS)
def test_a_mutant_differs_from_its_original_in_one_file(name, run):
    names, _ = run
    copy = mutant(names["my_etcd"], *MUTANTS[name])
    files = names["my_etcd"].rglob("*.py")
    pairs = [(file, copy / file.relative_to(names["my_etcd"])) for file in files]
    assert sum(old.read_bytes() != new.read_bytes() for old, new in pairs) == 1


@pytest.mark.parametrize(
    ("method", "code", "expected"),
    [
        ("Raft.tik", "def tik(self): pass", "Raft.tick"),
        ("Raft.tick", "def tock(self): pass", "tick"),
        ("Raft.tick", "def tick(self) pass", "Expected Python"),
        ("Wal.recover", '    def recover(self):\n        b"\n"', "raw string"),
        ("Raft.tick", print, "in a string"),
    ],
)
def test_a_mistaken_mutant_is_explained(method, code, expected, run):
    names, _ = run
    with pytest.raises(UserError, match=expected):
        mutant(names["my_etcd"], method, code)


def test_a_method_can_be_pasted_between_the_quotes_of_each_example(run):
    names, _ = run
    pasted = indent(source_text("wal", "Wal.recover"), "    ")
    text = FAULT_TEST.subfolder().text("lesson.md")
    (first,) = set(re.findall(r"= mutant\(.*, (\S+)$", text, re.M))
    copy = mutant(names["my_etcd"], "Wal.recover", eval(f"{first}\n{pasted}\n{first[-3:]}"))
    assert pasted in (copy / "wal.py").read_text("utf-8")


def test_the_cell_of_the_project_pre_vote_shows_its_reward(tmp_path):
    copy = copy_of(tmp_path, PRE_VOTE_WITH_ROLE)
    lesson = SimpleNamespace(my_cluster=lambda: TinyCluster(copy))
    (output,) = run_cells(code_cells(FINALE.subfolder())[-1:], lesson=lesson).values()
    assert output.text.count("becomes the leader") == 1


def test_the_command_offers_each_of_the_pages_mutants(run):
    names, _ = run
    copies = {name for name, value in names.items() if getattr(value, "name", "") == "mutant"}
    assert copies == set(attack.MUTANTS)


def test_the_finale_ends_a_part_of_at_most_twenty_hours():
    assert MAIN_ROUTE.pages()[-1] is FINALE
    assert sum(map(estimate_minutes, MAIN_ROUTE.pages())) <= 20 * 60

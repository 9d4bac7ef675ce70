"""The last notebook, on real processes. These tests need the machine to themselves."""

import signal
from contextlib import chdir

import psutil
import pytest
import trio

from learnetcd_lessons.content.chapter import chapter_by_id
from learnetcd_lessons.content.unnumbered import FAULT_TEST
from learnetcd_lessons.fault_test import cluster
from learnetcd_lessons.fault_test.mutants import mutant
from learnetcd_lessons.fault_test.runner import NO_CRASH, run_test
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.terminal.cell_runner import run
from learnetcd_lessons.terminal.output import code_cells


@pytest.fixture
def program(tmp_path):
    """A student's etcd, with answers that differ from ours. No process of it may be left."""
    folder.start(tmp_path, only=[])
    for id_, exercise in my_etcd.methods().items():
        my_etcd.add(tmp_path, id_, chapter_by_id(id_).attempt(exercise, "second.py"))
    before = psutil.Process().children()
    yield tmp_path / "my_etcd"
    assert psutil.Process().children() == before


def test_the_three_runs_end_as_the_text_says(program):
    names = {}
    with chdir(program.parent):
        outputs = [run(cell.code, names) for cell in code_cells(FAULT_TEST.subfolder())]
    print(*(output.text for output in outputs), sep="\n")
    assert outputs[0].text.count("yours") == len(my_etcd.methods())
    own, naive_voter, no_fsync = (output.value for output in outputs if output.value)
    assert [own.verdict, naive_voter.verdict, no_fsync.verdict] == ["Passed", "Failed", "Passed"]
    assert own.history.ok("watch")
    assert own.history.changes_of("snapshot")
    assert "acknowledged write" in own.draw().svg
    assert outputs[-1].text == "your etcd: red\nno fsync:  None"


def test_an_interrupt_stops_the_members(program):
    async def interrupt(_cluster):
        signal.raise_signal(signal.SIGINT)
        await trio.sleep_forever()

    with pytest.raises(KeyboardInterrupt):
        run_test(program, [], interrupt, {})


def test_a_stall_is_no_verdict(program, monkeypatch):
    async def wait_in_vain(_cluster):
        monkeypatch.setattr(cluster, "STALL_TIMEOUT_S", 0)
        await cluster.until(lambda: False)

    report = run_test(program, [], wait_in_vain, {})
    assert report.verdict == "Stalled"
    assert "✓" not in report.draw().text


def test_a_member_that_raises_fails_the_test_and_shows_its_error(program, capsys):
    async def wait(_cluster):
        await cluster.until(lambda: False)

    report = run_test(mutant(program, "Raft.tick", "def tick(self): 1 / 0"), [], wait, {})
    assert report.violations[NO_CRASH]
    assert "ZeroDivisionError" in capsys.readouterr().out

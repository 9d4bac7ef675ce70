"""The last notebook, on real processes. These tests need the machine to themselves."""

import os
import signal
from contextlib import chdir

import psutil
import pytest
import trio

from learnetcd.errors import UserError
from learnetcd_lessons.cli import parser
from learnetcd_lessons.content.chapter import chapter_by_id
from learnetcd_lessons.content.unnumbered import FAULT_TEST
from learnetcd_lessons.fault_test import PASSED_FILE, cluster, commands
from learnetcd_lessons.fault_test.commands import run_commands
from learnetcd_lessons.fault_test.mutants import mutant
from learnetcd_lessons.fault_test.runner import NO_CRASH, run_test
from learnetcd_lessons.grading import folder, my_etcd
from learnetcd_lessons.terminal.cell_runner import run
from learnetcd_lessons.terminal.output import code_cells, stored_outputs
from tests.fault_test.programs import is_simulation


@pytest.fixture
def program(tmp_path):
    """A student's etcd, with answers that differ from ours. No process of it may be left."""
    folder.start(tmp_path, only=[])
    for id_, exercise in my_etcd.methods().items():
        my_etcd.add(tmp_path, id_, chapter_by_id(id_).attempt(exercise, "second.py"))
    before = psutil.Process().children()
    yield tmp_path / "my_etcd"
    assert psutil.Process().children() == before


def test_the_runs_end_as_the_text_says(program):
    names = {}
    cells = code_cells(FAULT_TEST.subfolder())
    with chdir(program.parent):
        outputs = [run(cell.code, names) for cell in cells]
    print(*(output.text for output in outputs), sep="\n")
    assert outputs[0].text.count("yours") == len(my_etcd.methods())
    own, naive_voter, no_fsync = (output.value for output in outputs if output.value)
    assert own.verdict == no_fsync.verdict == "Passed"
    # Two leaders of one term can damage a log so that no client gets a response, right or wrong.
    may_stall = naive_voter.history.shared_terms()
    assert naive_voter.verdict in (("Failed", "Stalled") if may_stall else ("Failed",))
    assert sum("✗ Compare-and-swap is atomic" in output.printed for output in outputs) == 1
    assert (program / PASSED_FILE).exists()
    assert own.history.ok("watch")
    assert own.history.changes_of("snapshot")
    assert "acknowledged write" in own.draw().svg
    assert "your etcd: red\nno fsync:  None" in [output.text for output in outputs]
    stored = stored_outputs(FAULT_TEST.subfolder())
    for cell, output in zip(cells, outputs, strict=True):
        if is_simulation(cell):
            assert output.text == stored[cell].text, "run `make picture`"


def test_the_command_fails_a_transaction_that_ignores_its_condition(program, capsys):
    with chdir(program.parent):
        assert parser.run(["attack", "blind_txn"]) == 1
    printed = capsys.readouterr().out
    assert "✗ Compare-and-swap is atomic" in printed
    assert "acknowledged the append of" in printed
    assert not (program / PASSED_FILE).exists()


def test_etcdctl_is_served_after_the_leader_is_killed(program, capsys):
    run_commands(program, "etcdctl put color red\nkill -9 $LEADER\netcdctl get color")
    printed = capsys.readouterr().out
    assert printed.count("is the leader") == 2
    assert printed.endswith("color\nred\n")


def test_a_command_that_never_ends_prints_at_once_and_can_be_stopped(monkeypatch, tmp_path):
    def interrupt(line, **_):
        raise KeyboardInterrupt(line)

    monkeypatch.setattr(commands, "STALL_TIMEOUT_S", 600)
    monkeypatch.setattr(commands, "print", interrupt, raising=False)
    with pytest.raises(KeyboardInterrupt, match="event"):
        commands._run("echo event; sleep 600", dict(os.environ), tmp_path)


def test_a_command_that_crashes_the_store_shows_the_line(program):
    broken = mutant(program, "v3.Store.txn", "def txn(self, request): 1 / 0")
    with pytest.raises(UserError, match=r"(?s)v3/store.py, line.*ZeroDivisionError"):
        run_commands(broken, "etcdctl put color red\netcdctl get color")


def test_an_interrupt_stops_the_members(program):
    async def interrupt(_cluster):
        signal.raise_signal(signal.SIGINT)
        await trio.sleep_forever()

    with pytest.raises(KeyboardInterrupt):
        run_test(program, [], interrupt, {})


def test_a_stall_is_no_verdict(program, monkeypatch, capsys):
    async def wait_in_vain(_cluster):
        monkeypatch.setattr(cluster, "STALL_TIMEOUT_S", 0)
        await cluster.until(lambda: False)

    report = run_test(program, [], wait_in_vain, {})
    assert report.verdict == "Stalled"
    assert "✓" not in report.draw().text
    assert "until(lambda: False)" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("body", "expected"), [("1 / 0", "ZeroDivisionError"), ("import os; os._exit(0)", "status 0")]
)
def test_a_member_that_ends_by_itself_fails_the_test(body, expected, program, capsys):
    async def wait(_cluster):
        await cluster.until(lambda: False)

    report = run_test(mutant(program, "Raft.tick", f"def tick(self): {body}"), [], wait, {})
    assert report.violations[NO_CRASH]
    assert expected in capsys.readouterr().out


def test_only_a_corruption_that_is_still_on_disk_must_be_rejected(program, monkeypatch):
    (program.parent / "random.py").write_text("raise SystemExit('not the standard library')")
    monkeypatch.setattr(cluster, "SNAPSHOT_COUNT", 3)

    async def story(members):
        await members.start("m1", "m2")
        await members.retry(members.write, "m1", value="a")
        assert "quorum" in (await members.read("m1", quorum="maybe")).response
        members.flip_bit("m1")
        for value in "bcdef":
            await members.retry(members.write, "m1", value=value)
        await members.kill("m1", "m2")
        members.flip_bit("m2")
        members.flip_bit("m2")
        await members.start("m1", "m2")
        return members.history

    history = cluster.run_cluster(program, story)
    for kind in "corrupted", "rejected":
        assert [change.member for change in history.changes_of(kind)] == ["m2"]
    assert not history.changes_of("crashed")

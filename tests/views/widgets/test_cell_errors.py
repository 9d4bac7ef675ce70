"""In a notebook, a cluster's expected failure shows its reason and its picture."""

import sys

import pytest
from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from learnetcd.hooks import notebook
from learnetcd.views.widgets import cell_errors

LOSE_QUORUM = """\
from learnetcd import Cluster
cluster = Cluster(3)
cluster.wait_for_leader().crash()
cluster.followers[0].crash()
"""


@pytest.fixture
def run_failing(tmp_path, monkeypatch, capsys):
    """Runs a cell, and returns what it printed, and whether it displayed the cluster."""
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # IPython replaces it
    monkeypatch.setattr(sys, "path", [*sys.path])
    shell = InteractiveShell(config=Config(HistoryManager={"enabled": False}))
    shell.kernel = object()
    monkeypatch.setattr(notebook, "running_shell", lambda: shell)
    displayed = []
    monkeypatch.setattr(cell_errors, "display_cluster", lambda runner, _: displayed.append(runner))

    def run(code):
        shell.run_cell(LOSE_QUORUM)  # a cell with a syntax error runs none of its lines
        assert not shell.run_cell(LOSE_QUORUM + code).success
        return capsys.readouterr().out, displayed == [shell.user_ns["cluster"]._runner]

    yield run
    shell.cleanup()


@pytest.mark.parametrize(
    "code", ['cluster.get("x")', "cluster.wait_for_leader()", "cluster.leader.crash()"]
)
def test_a_lost_quorum_has_no_traceback(run_failing, code):
    printed, has_picture = run_failing(code)
    assert has_picture
    assert "majority" in printed
    assert f"Line 5: {code}" in printed
    assert "Traceback" not in printed


@pytest.mark.parametrize("code", ["None.crash()", "no_such_name", "len(1)", "1 / 0"])
def test_a_mistake_in_the_program_keeps_its_traceback(run_failing, code):
    printed, has_picture = run_failing(code)
    assert not has_picture
    assert "Traceback" in printed


@pytest.mark.parametrize(
    ("code", "line"),
    [
        ("cluster.sleep(2)", "cluster.run(seconds=2)"),
        ("cluster.cut('1-3')", 'cluster.cut("S1", "S3")'),
        ("mine = Cluster(3)\nmine.crash(2)", 'mine["S2"].crash()'),
        ("mine = Cluster(3)\nmine.wipe('S3')", 'mine.act("lose disk S3")'),
        ("mine = Cluster(3)\nmine['S1'].timeout(2)", 'mine["S1"].campaign()'),
        ("cluster.heal(1)", "cluster.heal()"),
        ("cluster[2].role", 'cluster["S2"].role'),
        ("partition 1|23", 'cluster.act("partition 1|23")'),
        ("cluster.isolate(S1)", 'cluster.isolate("S1")'),
        ("cluster.trace(events.WalSynced)", "from learnetcd import events"),
        ("print(cluster.leader())", "print(cluster.leader)"),
        ("cluster.members['S1']", "cluster['S1']"),
        ("cluster.get('x')", "print(cluster.get('x', wait=False).wait())"),
        ("one = Cluster(1)\none.get('x').error", "one.get('x', wait=False).wait().error"),
    ],
)
def test_a_guess_shows_only_what_to_write(run_failing, code, line):
    printed, _ = run_failing(code)
    assert f"    {line}" in printed.splitlines()
    assert "Traceback" not in printed
    assert notebook.running_shell().run_cell(line).success


def test_a_change_lists_its_fields(run_failing):
    printed, _ = run_failing("from learnetcd import Change\nChange('x', '1', 2).old_value")
    assert "key, value, revision" in printed


def test_an_ordinary_syntax_error_stays_one(run_failing):
    printed, _ = run_failing("print(1 1)")
    assert "SyntaxError" in printed
    assert "Traceback" not in printed


def test_a_syntax_error_at_run_time_shows_the_calls(run_failing):
    printed, _ = run_failing("import ast\ndef parse_it():\n    ast.literal_eval('1 +')\nparse_it()")
    assert "parse_it" in printed


@pytest.mark.usefixtures("run_failing")
def test_a_duration_without_a_unit_gets_one_note(capsys):
    loop = "for _ in 'ab':\n    cluster.run(5)\n    cluster.run(ms=5)\n    cluster.run(500)"
    notebook.running_shell().run_cell(LOSE_QUORUM + loop + "\n# cluster.run(7)")
    (note,) = capsys.readouterr().err.splitlines()
    assert "cluster.run(seconds=5)" in note

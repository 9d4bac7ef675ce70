"""In a notebook, a cluster's expected failure shows its reason and its picture."""

import sys

import pytest
from IPython.core.interactiveshell import InteractiveShell
from traitlets.config import Config

from learnetcd.stepping.cluster import notebook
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


@pytest.mark.parametrize("code", ["None.crash()", "cluster.no_such_name", "1 / 0"])
def test_a_mistake_in_the_program_keeps_its_traceback(run_failing, code):
    printed, has_picture = run_failing(code)
    assert not has_picture
    assert "Traceback" in printed

"""The examples that use `learnetcd.Cluster`."""

import runpy
import subprocess
import sys

import pytest

from tests.support.paths import ROOT

EXAMPLES = ROOT / "examples"


def test_the_role_chart_is_the_one_in_the_readme(capsys):
    runpy.run_path(str(EXAMPLES / "role_chart.py"), run_name="__main__")
    assert f"```\n{capsys.readouterr().out}```" in (EXAMPLES / "README.md").read_text("utf-8")


@pytest.mark.parametrize("name", ["test_durability.py", "test_fenced_lock.py"])
def test_the_property_test_passes_outside_the_repository(tmp_path, name):
    (tmp_path / "test_it.py").write_bytes((EXAMPLES / name).read_bytes())
    command = [sys.executable, "-m", "pytest", "-q", "--basetemp=temporary"]
    result = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout

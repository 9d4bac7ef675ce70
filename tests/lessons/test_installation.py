"""Installation instructions work without any package that they omit."""

import os
import re
import subprocess
import sys
from importlib import metadata

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from learnetcd.util.extras import OPTIONAL_MODULES
from tests.support.paths import ROOT

DISTRIBUTIONS = metadata.packages_distributions()
RECIPE = re.compile(r"^pip install SOURCE (.+)\nlearnetcd (lab .+)$", re.MULTILINE)

PROGRAM = """
import sys
sys.modules.update(dict.fromkeys(sys.stdin.read().split()))  # None blocks an import

from learnetcd.cli import main
from learnetcd_lessons.jupyter import lab

first_chapter = lab.chapters()[:1]  # the others take a minute
lab.chapters = lambda: first_chapter
lab.notebook_files = lambda folder: [lab.NotebookFile(folder, *first_chapter)]
sys.exit(main(sys.argv[1:]))
"""


def installed_by(*requirements):
    """The names of the distributions that pip would install."""
    found = set()
    pending = [Requirement(text) for text in requirements]
    while pending:
        requirement = pending.pop()
        name = canonicalize_name(requirement.name)
        for extra in {"", *requirement.extras}:
            if (name, extra) not in found:
                found.add((name, extra))
                for needed in map(Requirement, metadata.requires(name) or []):
                    if needed.marker is None or needed.marker.evaluate({"extra": extra}):
                        pending.append(needed)
    return {name for name, _ in found}


def test_the_recipe_for_vs_code_writes_a_notebook(tmp_path):
    packages, command = RECIPE.search((ROOT / "docs/installing.md").read_text("utf-8")).groups()
    installed = installed_by("learnetcd[widgets]", *packages.split())
    absent = [
        module
        for module, distributions in DISTRIBUTIONS.items()
        if installed.isdisjoint(map(canonicalize_name, distributions))
    ]
    assert "jupyterlab" in absent
    result = subprocess.run(
        [sys.executable, "-c", PROGRAM, *command.split()],
        input=" ".join(absent),
        cwd=tmp_path,
        env=os.environ | {"JUPYTER_DATA_DIR": str(tmp_path / "jupyter")},
        capture_output=True,
        text=True,
    )
    assert (result.returncode, result.stderr) == (0, "")
    assert (tmp_path / "raft/00_contents.ipynb").is_file()
    [chapter] = tmp_path.glob("raft/01_*/*.ipynb")
    assert f"Writing {chapter.name}\n" in result.stdout
    assert "image/svg+xml" in chapter.read_text("utf-8")


@pytest.mark.parametrize("extra", OPTIONAL_MODULES)
def test_the_extra_that_an_error_advises_installs_the_missing_module(extra):
    installed = installed_by(f"learnetcd[{extra}]")
    for module in OPTIONAL_MODULES[extra]:
        assert installed & set(map(canonicalize_name, DISTRIBUTIONS[module])), module

"""Files for grading services: Gradescope's autograder, and a workflow for GitHub Actions.

The autograder follows Gradescope's "Autograder Specifications". It contains this very copy of
learnetcd, so that it draws the same questions that were handed out.
"""

import json
import re
import stat
from importlib.metadata import requires
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

from learnetcd.util.edits import is_replaced, read_original
from learnetcd.util.private_files import make_private
from learnetcd.util.text import read_text
from learnetcd_lessons.assignments.assignment import Assignment
from learnetcd_lessons.assignments.packages import package_folders

GRADESCOPE_TIME_S = 8 * 60
GRADESCOPE_MEMORY_BYTES = 512 << 20
"""By default, Gradescope allows ten minutes and 768 MB, which the grader's own processes share."""
SETUP = """\
#!/usr/bin/env bash
set -euo pipefail
cd "$(dirname "$0")"
[ -f assignment.toml ] || cd /autograder/source

# learnetcd needs Python 3.14, and Ubuntu 22.04 comes with 3.10.
apt-get update
apt-get install -y bubblewrap python3-venv
python=/usr/bin/python3
if ! "$python" -c 'import sys; sys.exit(sys.version_info < (3, 14))'; then
    apt-get install -y software-properties-common
    add-apt-repository -y ppa:deadsnakes/ppa
    apt-get install -y python3.15-venv
    python=/usr/bin/python3.15
fi
"$python" -m venv venv
venv/bin/pip install -r requirements.txt
venv/bin/python -m compileall -q packages

# Only root may read the seed.
chmod -R a+rX .
chmod 600 assignment.toml
"""
RUN_AUTOGRADER = """\
#!/usr/bin/env bash
# Gradescope runs this as root, in /autograder. Its containers may not allow bubblewrap.
set -euo pipefail
chmod 700 results
# This result remains if the grader cannot finish.
echo '{"score": 0, "output": "Not graded: the autograder failed. Tell your teacher."}' \\
    > results/results.json
trap 'exit 0' EXIT
chmod 600 source/assignment.toml submission_metadata.json
python="$PWD/source/venv/bin/python"
student=$("$python" -c '
import json
print(" ".join(user["email"] for user in json.load(open("submission_metadata.json"))["users"]))')
PYTHONPATH="$PWD/source/packages" timeout 560 "$python" -m learnetcd lesson results \\
    submission --totals --assignment source/assignment.toml --student="$student" \\
    --fallback-user nobody --gradescope results/results.json
"""
WORKFLOW_FILE = ".github/workflows/check.yml"
WORKFLOW = """\
# Checks your work after each push. Your grade comes from your teacher's own run.
name: Check the assignment
on: [push, workflow_dispatch]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: "3.15"
      - name: Install learnetcd
        env:
          SOURCE: {source}
        run: pip install "$SOURCE"
      - name: Check the exercises
        run: learnetcd lesson check
"""


def workflow(install: str) -> str:
    """Return the workflow for a student's repository."""
    return WORKFLOW.format(source=json.dumps(install))


def write_autograder(assignment: Assignment, assignment_file: Path, out: Path) -> None:
    """Write the archive that a teacher uploads to Gradescope. It omits a roster's details."""
    settings = _settings_without_roster(assignment, assignment_file)
    requirements = _requirements_text()
    make_private(out)  # it contains the assignment's seed
    with ZipFile(out, "w", ZIP_DEFLATED, strict_timestamps=False) as archive:
        _add_text(archive, "setup.sh", SETUP, mode=0o755)
        _add_text(archive, "run_autograder", RUN_AUTOGRADER, mode=0o755)
        _add_text(archive, "requirements.txt", requirements, mode=0o644)
        _add_text(archive, "assignment.toml", settings, mode=0o600)
        for package in package_folders():
            for path in sorted(package.rglob("*")):
                name = f"packages/{path.relative_to(package.parent).as_posix()}"
                if is_replaced(path):
                    _add_text(archive, name, read_original(path), mode=0o644)
                elif path.is_file() and "__pycache__" not in path.parts:
                    archive.write(path, name)


def _settings_without_roster(assignment: Assignment, assignment_file: Path) -> str:
    """Return the assignment's text, with the students' names in place of a roster's path."""
    settings = read_text(assignment_file, "assignment")
    if not assignment.roster.students:
        return settings
    old_line = re.compile(r"""^[ \t"']*students[ \t"']*=.*""", re.MULTILINE)
    new_line = f"students = {json.dumps(assignment.students, ensure_ascii=False)}"
    return old_line.sub(lambda _: new_line, settings)  # a function's result is taken literally


def _requirements_text() -> str:
    """Return a `requirements.txt` with learnetcd's dependencies, except for the optional ones."""
    dependencies = requires("learnetcd") or []
    return "".join(f"{line}\n" for line in dependencies if "extra ==" not in line)


def _add_text(archive: ZipFile, name: str, text: str, mode: int) -> None:
    entry = ZipInfo(name)
    entry.external_attr = (stat.S_IFREG | mode) << 16  # ZIP keeps a Unix mode in the high 16 bits
    archive.writestr(entry, text)

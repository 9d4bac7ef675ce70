"""Print the test folders that a change can affect, for `make affected`.

    python -m tests.suite.affected HEAD~3

The rule goes by folder: a change affects its own tests, and those of whatever is built on it.
"""

import subprocess
import sys
import tomllib
from pathlib import PurePosixPath

from tests.support.paths import ROOT

TESTS = ROOT / "tests"
SETTINGS = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["pytest"]
SEPARATE = {TESTS / name for name in SETTINGS["ini_options"]["norecursedirs"]}
"""These need a browser or the real etcd, and have targets of their own."""

BOOK = {"book"}
LECTURES = BOOK | {"lectures", "cli", "platforms", "stepping/scenarios", "test_*.py"}
LESSONS = LECTURES | {"lessons", "checks/raft_lab"}
TUI = LESSONS | {"tui", "truth"}
VIEWS = TUI | {"views", "examples", "stepping/cluster", "stepping/stage", "tiny_stepper"}
STEPPING = VIEWS | {"stepping", "checks", "recipes", "student_code"}
USERS_OF_COMMANDS = {
    *(f"etcd/{name}" for name in ("conformance", "etcdctl", "history", "server")),
    "client",
    "tiny",
    "util",
}
EVERYTHING = {""}

RULES = {
    "book/": BOOK,
    "lectures/": LECTURES,
    "lessons/": LESSONS,
    "notebooks/": {"lessons"},
    "examples/": {"examples"},
    "tui/": TUI,
    "learnetcd/views/": VIEWS,
    "learnetcd/view_model/": STEPPING,
    "learnetcd/stepping/stage/": VIEWS,
    "learnetcd/stepping/": STEPPING,
    "learnetcd/tiny_stepper/": STEPPING,
    "learnetcd/hooks/": STEPPING,
    "learnetcd/checks/": STEPPING,
    "learnetcd/cli/": STEPPING | USERS_OF_COMMANDS,
    "learnetcd/tiny/": STEPPING | {"tiny"},
}
"""The first prefix that matches decides."""


def affected_by(path):
    file = PurePosixPath(path)
    if file.is_relative_to("tests") and file.match("test_*.py"):
        return {str(file.relative_to("tests"))}
    if file.is_relative_to("tests") and file.suffix == ".txt" and len(file.parts) > 2:
        return tests_that_read(file) or EVERYTHING
    for prefix, tests in RULES.items():
        if path.startswith(prefix):
            return tests
    if file.suffix == ".md" or file.is_relative_to("docs"):
        return BOOK | tests_that_name(file.name)
    return EVERYTHING


def tests_that_read(stored):
    """Stored output lies beside its tests, or in a folder of its own there."""
    for folder in stored.parents[:2]:
        if any((ROOT / folder).glob("test_*.py")) and folder.name != "tests":
            return {folder.relative_to("tests").as_posix()}
    return set()


def tests_that_name(page):
    files = (file for file in TESTS.rglob("test_*.py") if page in file.read_text("utf-8"))
    return {file.relative_to(TESTS).as_posix() for file in files}


def select(changed):
    patterns = {"test_architecture.py"}.union(*map(affected_by, changed))
    found = {file for pattern in patterns for file in ROOT.glob(f"tests/{pattern}")}
    outermost = [file for file in found if (found | SEPARATE).isdisjoint(file.parents)]
    return sorted(file.relative_to(ROOT).as_posix() for file in outermost)


def git(*arguments):
    done = subprocess.run(["git", *arguments], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode:
        sys.exit("Cannot list the changes. SINCE must name a commit, as in SINCE=HEAD~3.")
    return done.stdout.splitlines()


if __name__ == "__main__":
    edited = git("diff", "--name-only", "--no-renames", sys.argv[1], "--")
    print(*select(edited + git("ls-files", "--others", "--exclude-standard")))

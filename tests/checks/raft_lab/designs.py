"""The correct designs: three that were written apart, and the usual variations of the first."""

from itertools import product
from pathlib import Path

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.runner import Failure, run_test
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.checks.raft_lab.stages.lab_test import EVERY_MAJORITY, LabTest
from learnetcd.checks.tiny.editions import FOLDER
from tests.checks.raft_lab.mistakes import EMPTY_HEARTBEATS, NO_NO_OP

SOLUTIONS = Path(__file__).parent / "solutions"
DESIGNS = {
    "tiny": (FOLDER / "raft.py").read_text("utf-8"),
    "literal": (SOLUTIONS / "literal.py").read_text("utf-8"),
    "pipelined": (SOLUTIONS / "pipelined.py").read_text("utf-8"),
}

HINT = "min(index - 1, self.log.last.index)"
BEFORE_THE_TERM = (
    "max([self.commit_index] + [e.index for e in self.log.entries"
    " if e.index < index and e.term != self.log.term_at(index)])"
)
CHOICES = (
    {"no-op": {}, "no no-op": NO_NO_OP},
    {
        "back to the end": {},
        "back by one": {HINT: "index - 1"},
        "back by a term": {HINT: BEFORE_THE_TERM},
    },
    {"full heartbeats": {}, "empty heartbeats": EMPTY_HEARTBEATS},
)
VARIATIONS = {
    ", ".join(name for name, _ in choice): {k: v for _, edits in choice for k, v in edits.items()}
    for choice in product(*(options.items() for options in CHOICES))
}
"""Edits to the tiny edition, for each combination of the choices."""

TESTS = [test for tests in STAGES.values() for test in tests]
SCRIPTED = [test for test in TESTS if test.seeds <= EVERY_MAJORITY]
RANDOM = [test for test in TESTS if test not in SCRIPTED]


def edit(source: str, edits: dict[str, str]) -> str:
    for old, new in edits.items():
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    return source


def load(folder: Path, source: str) -> Program:
    (folder / "raft.py").write_text(source, "utf-8")
    return Program.load(folder / "raft.py")


def find_failure(program: Program, tests: list[LabTest]) -> Failure | None:
    """The first failure, without the time that shrinking takes."""
    with program.watchdog():
        runs = (run_test(program, test, seed) for test in tests for seed in range(test.seeds))
        return next(filter(None, runs), None)

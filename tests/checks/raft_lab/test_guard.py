"""The timer that finds endless loops counts only the student's own work."""

import gc

from learnetcd.checks.raft_lab.guard import Program
from tests.support.paths import ROOT


def test_garbage_is_collected_only_between_calls():
    """In a large process, one collection can take as long as the timer allows a call."""
    program = Program.load(ROOT / "learnetcd/tiny/raft.py")
    assert program.call(gc.isenabled) is False
    assert gc.isenabled()

"""A leader's card counts down to its next heartbeat, unless an edit may have removed that."""

import pytest

from learnetcd.tiny_stepper.runs.run import open_run
from tests.tiny_stepper.copies import copy_with, play_until

TICK = "            self.broadcast_append()\n            return\n"
VOTE = "self.save(HardState(self.term, voted_for=candidate))"


@pytest.mark.parametrize(
    ("change", "counts_down"),
    [
        ({}, True),
        ({VOTE: f"assert candidate; {VOTE}"}, True),
        ({TICK: "            return\n"}, False),
    ],
)
def test_only_an_edit_of_the_heartbeats_hides_their_timer(change, counts_down, tmp_path):
    beat = play_until(open_run(copy_with(tmp_path, "raft.py", change)), "elected")
    (leader,) = (member for member in beat.after.members if member.role == "leader")
    assert (leader.heartbeat_ms is not None) == counts_down

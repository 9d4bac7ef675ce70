"""The sequence diagram of the tiny edition, whose fsyncs may hold no entry."""

from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.layout.diagram.history import History
from tests.tiny_stepper.copies import act, play_until


def test_a_member_can_sync_a_snapshot_while_its_acknowledgment_is_in_flight():
    run = open_run(snapshot_count=1)
    play_until(run, "idle")
    act(run, "Write to S1")
    for _ in range(11):
        run.perform(Command("step"))
    run.perform(Command("time_out", "S3"))
    assert History(run, run.view()).diagram(20).rows

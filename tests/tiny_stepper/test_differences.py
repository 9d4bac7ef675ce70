"""Why shows the `Differs:` paragraph of each function that has acted in a step."""

from learnetcd import TinyCluster
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from tests.tiny_stepper.copies import copy_with


def test_the_shown_function_s_difference_comes_first_and_after_the_reason():
    cluster = TinyCluster()
    while not (candidates := [one for one in cluster.members if one.role == "candidate"]):
        cluster.step()
    reason, first, *others = str(cluster.why(candidates[0])).split("Differs:")
    assert "election timeout" in reason
    assert "pre-vote" in first
    assert not any("snapshot" in text for text in others)


def test_a_snapshot_s_difference_waits_for_a_snapshot():
    run = open_run(size=1)
    while not run.moment.has_caught_up:
        run.next()
    run.perform(Command("snapshot", "S1"))
    told = [any("snapshot" in text for text in one.beat.differences) for one in run.moments]
    assert told == [*[False] * run.number, True]


def test_a_whole_member_s_routine_work_adds_no_difference():
    def told(**options):
        run = open_run(**options)
        while not run.moment.has_caught_up:
            run.next()
        return {text for moment in run.moments[1:] for text in moment.beat.differences}

    (added,) = told(v3=True) - told()
    assert "each lease" in added


def test_a_difference_is_read_from_the_source(tmp_path):
    run = open_run(copy_with(tmp_path, "raft.py", {"(pre-vote)": "(a poll)"}))
    run.perform(Command("time_out", "S1"))
    assert "(a poll), so a member that was cut off" in run.moment.beat.differences[0]

"""The pictures and captions of code that the simulator has not seen."""

import pytest

from learnetcd import TinyCluster
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model import wording
from learnetcd.view_model.model.occurrences import Transit
from tests.tiny_stepper import projects
from tests.tiny_stepper.claims import assert_truthful
from tests.tiny_stepper.copies import act, play_until
from tests.tiny_stepper.occurrences import assert_consistent


def idle_run(parent, design):
    run = open_run(projects.copy_of(parent, design))
    play_until(run, "idle")
    return run


def captions_after(run, action):
    start = run.number + 1
    act(run, action)
    play_until(run, "idle")
    assert_consistent(run.beats())
    assert_truthful(run)
    return [beat.caption for beat in run.beats(start)]


def test_the_raft_that_the_member_imports_runs_with_its_new_role(tmp_path):
    subclass = "\nclass Own(Raft):\n    def start_election(self): self.role = 'polling'"
    last_case = "case Commit():\n                self.saved_commit = record.index"
    design = [
        ("raft", last_case, f"...{subclass}"),
        ("member", "Message, Raft,", "Message, Own as Raft,"),
    ]
    cluster = TinyCluster(projects.copy_of(tmp_path, design))
    assert 'takes the role "polling"' in cluster.step()
    assert cluster["S1"].role == "polling"


@pytest.mark.parametrize("design", [projects.PRE_VOTE_AS_FOLLOWER, projects.PRE_VOTE_WITH_ROLE])
def test_a_denied_pre_vote_has_its_own_name(design, tmp_path):
    run = idle_run(tmp_path, design)
    start = run.number + 1
    captions_after(run, "Time out S2")
    timeout, *_ = run.beats(start)
    assert (timeout.topic, timeout.focus) == ("timeout", (2,))

    def arrival(message):
        words = wording.ARRIVES.format(message=message)
        return next(beat for beat in run.beats(start) if beat.caption.startswith(words))

    def sent(beat):
        transits = (item for item in beat.occurrences if isinstance(item, Transit))
        return [(item.sender, item.receiver) for item in transits if item.phase == "sent"]

    request, denial = arrival("S2's PreVote"), arrival("S1's ✗ PreVoteReply")
    assert "✗ PreVoteReply" in request.caption
    assert (sent(request), sent(denial)) == ([(1, 2)], [])


def test_each_confirmation_of_a_read_is_a_step(tmp_path):
    captions = captions_after(idle_run(tmp_path, projects.READ_INDEX_BY_MESSAGES), "Read from S1")
    assert sum("'s Confirm" in caption for caption in captions) == 4


def test_the_heartbeat_reply_that_confirms_a_read_is_a_step(tmp_path):
    captions = captions_after(idle_run(tmp_path, projects.READ_INDEX_BY_HEARTBEATS), "Read from S1")
    assert any("can now respond to get x" in caption for caption in captions)


@pytest.mark.parametrize(
    ("design", "words"),
    [
        (projects.TTL_BY_TASK, "applies the delete of a"),
        (projects.TTL_BY_SYNC, 'applies "sync", and deletes a'),
    ],
)
def test_an_expiry_is_a_delete(design, words, tmp_path):
    run = idle_run(tmp_path, design)
    run.perform(Command("put", "S1", key="a", value="1", options={"ttl": "1"}))
    beats = (run.next().beat for _ in range(100))
    assert any(words in beat.caption and beat.focus == (2,) for beat in beats)
    act(run, "Read from S1", "a")
    assert "not found" in play_until(run, "response", "get a").caption
    assert not run.moment.beat.after.violation


def test_a_task_that_wakes_up_often_does_not_shorten_the_timers(tmp_path):
    design = [("member", "start_soon(self.run_timer)", "...; nursery.start_soon(trio.sleep, 0.01)")]
    run = open_run(projects.copy_of(tmp_path, design))
    assert run.moment.beat.after.members == open_run().moment.beat.after.members

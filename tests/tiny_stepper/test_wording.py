"""Both editions tell an event in the same words, and the tiny one only if it has happened."""

import re

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model import wording
from learnetcd.view_model.layout.diagram.history import History
from learnetcd_tui.players.tiny_controller import TinyController
from tests.tiny_stepper.copies import act, copy_with, play_until

SEND_FIRST = {"self.step(item)\n                #": "self.step(item); self.send_messages()\n#"}


def rounds(count, folder=None, **options):
    controller = TinyController(open_run(folder, **options))
    for _ in range(count):
        controller.next()
        yield controller.view(), History(controller.run, controller.view()).diagram(20)


def notes(diagram):
    marks = (mark for row in diagram.rows for mark in row.marks)
    return {(mark.kind, mark.object) for mark in marks if hasattr(mark, "words")}


def test_both_editions_tell_an_election_and_a_commit_alike(monkeypatch):
    monkeypatch.setattr(wording, "VOTE", "{who} {who:back} {candidate}.")
    stage = Stage(Session(new_cluster()))
    full = [stage.next().beat.caption for _ in range(6)]
    tiny = [view.beat.caption for view, _ in rounds(6)]
    assert [re.sub(r"S\d", "S", one) for one in tiny] == [re.sub(r"S\d", "S", one) for one in full]
    assert tiny[1] == "S2 and S3 back S1."


@pytest.mark.parametrize("size", [3, 5])
def test_a_round_highlights_each_copy_of_its_broadcast_and_folds_its_saves(size):
    _, (view, vote), (_, elected), (_, stored) = rounds(4, size=size)
    for diagram in vote, stored:
        arrows = (arrow for row in diagram.rows for arrow in row.arrows)
        requests = {f"message-{arrow.id}" for arrow in arrows if arrow.kind == "vote-request"}
        assert len(requests) == size - 1
        assert requests < set(view.beat.subjects)
    assert ("saved", "its vote") not in notes(stored)
    assert ("queued", "") not in notes(elected)


def test_a_single_step_shows_the_fsync_of_a_vote_and_a_queued_message():
    run = open_run()
    play_until(run, "own-vote")
    assert ("saved", "its vote") in notes(History(run, run.view()).diagram(20))
    play_until(run, "waiting")
    assert ("queued", "") in notes(History(run, run.view()).diagram(20))


def test_a_leader_that_does_not_step_down_is_not_elected_again(tmp_path):
    edit = {'self.role, self.leader = "follower", ""': "pass"}
    run = open_run(copy_with(tmp_path, "raft.py", edit))
    play_until(run, "idle")
    act(run, "Time out S2")
    beats = (run.next().beat for _ in range(10))
    beat = next(one for one in beats if one.focus == (1,))
    assert (run.moment.states["S1"].role, run.moment.states["S1"].term) == ("leader", 2)
    assert "without stepping down" in beat.caption
    assert not {"elected", "stepped-down"} & {item.kind for item in beat.occurrences}
    assert not any(meter.reached for meter in beat.after.meters if meter.kind == "votes")


def test_a_save_after_its_message_keeps_its_row(tmp_path):
    _, (_, diagram) = rounds(2, copy_with(tmp_path, "member.py", SEND_FIRST))
    assert ("saved", "its vote") in notes(diagram)


@pytest.mark.parametrize(
    ("file", "edit", "claim"),
    [
        (
            "wal.py",
            {"os.fsync(file.fileno())": "pass"},
            "disk|saves|fsync|makes a majority, so S. commits",
        ),
        ("raft.py", {"len(self.votes) >= self.quorum": "True"}, "votes, a majority"),
        ("raft.py", {"stored[self.quorum - 1]": "stored[0]"}, "majority has"),
        (
            "raft.py",
            {"self.send(peer, RequestVote(self.log.last.index, self.log.last.term))": "pass"},
            "request",
        ),
        (
            "raft.py",
            {"self.send(self.leader, AppendEntriesReply(True, index))": "pass"},
            "acknowledge",
        ),
        (
            "raft.py",
            {'"follower", leader\n        self.reset_election_timer()': '"follower", leader'},
            "reset the",
        ),
    ],
)
def test_no_caption_claims_what_an_edit_has_removed(file, edit, claim, tmp_path):
    def claims(folder):
        controller = TinyController(open_run(folder))
        captions = []
        for _ in range(7):
            controller.next()
            captions.append(controller.view().beat.caption)
        return [caption for caption in captions if re.search(claim, caption)]

    assert claims(None)
    assert not claims(copy_with(tmp_path, file, edit))

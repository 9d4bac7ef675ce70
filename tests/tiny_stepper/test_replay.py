"""Saving a file plays the same run on the new code."""

from random import Random

import pytest

from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.replay import Part, Replay, changed_part
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model import wording
from tests.checks.raft_lab.designs import edit
from tests.tiny_stepper.copies import act, copy_with, play_until
from tests.tiny_stepper.test_mistakes import FSYNC, HASTE

NO_FSYNC = "pass  # no fsync"


def save(folder, file, edits):
    """Replace the file in one step, so that a TUI that is polling never reads half of it."""
    draft = folder / "draft"
    draft.write_text(edit((folder / file).read_text("utf-8"), edits), "utf-8")
    draft.replace(folder / file)


def replay(watcher):
    assert watcher.poll() == ""
    notices = [watcher.poll()]
    while watcher.is_replaying:
        notices.append(watcher.poll())
    assert watcher.poll() == ""
    assert all(notice.startswith("Replaying") for notice in notices[:-1])
    return notices[-1]


def captions(watcher):
    return [beat.caption for beat in watcher.run.beats()]


def write_crash_and_read(run):
    play_until(run, "idle")
    act(run, "Write to S1")
    play_until(run, "response", "put x=1")
    for text in ("Crash S1", "Crash S2", "Crash S3", "Restart S2", "Restart S3", "Read from S2"):
        act(run, text)
    play_until(run, "response", "get x")


@pytest.mark.parametrize(
    ("file", "right", "wrong"), [("wal.py", FSYNC, NO_FSYNC), (HASTE.file, HASTE.old, HASTE.new)]
)
@pytest.mark.parametrize("is_fix", [True, False])
def test_an_edit_decides_whether_the_write_survives(file, right, wrong, is_fix, tmp_path):
    folder = copy_with(tmp_path, file, {right: wrong} if is_fix else {})
    watcher = Watcher(folder)
    write_crash_and_read(watcher.run)
    old, old_timeout = captions(watcher), watcher.run.moments[1]
    save(folder, file, {wrong: right} if is_fix else {right: wrong})
    notice = replay(watcher)
    assert watcher.run.moment.responses[-1].value == ("1" if is_fix else None)
    assert ("violation is gone" in notice) == is_fix
    assert old[: watcher.difference] == captions(watcher)[: watcher.difference]
    # The requests for votes are the first messages that leave before their fsync.
    timeout = watcher.run.moments[1]
    assert (watcher.difference, changed_part(old_timeout, timeout)) == (1, Part("sent", "S1"))
    # The caption says so, and the notice therefore names no part.
    hasty = old_timeout if is_fix else timeout
    assert hasty.statement.template == wording.TIMEOUT
    assert old_timeout.beat.caption != timeout.beat.caption
    assert watcher.changed_part is None


def test_a_harmless_edit_repeats_any_run_and_keeps_the_place(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {})
    watcher = Watcher(folder)
    random = Random(1)
    for _ in range(25):
        action = random.choice(watcher.run.actions())
        action.perform(action.default)
        for _ in range(random.randrange(4)):
            watcher.run.next()
    watcher.run.seek(7)
    old = captions(watcher)
    save(folder, "raft.py", {"# Inputs": "# The inputs"})
    assert replay(watcher) == "Replayed with the new raft.py: the run is the same."
    assert (captions(watcher), watcher.run.number) == (old, 7)


@pytest.mark.parametrize(
    ("file", "change", "part"),
    [
        ("wal.py", {'"ab", data)': '"ab", data + data)'}, "S1's disk"),
        ("raft.py", {"ELECTION_TICKS = 10": "ELECTION_TICKS = 20"}, "S1's timer"),
    ],
)
def test_a_difference_that_no_caption_shows_is_named(file, change, part, tmp_path):
    folder = copy_with(tmp_path, file, {})
    watcher = Watcher(folder)
    play_until(watcher.run, "elected")
    save(folder, file, change)
    assert f"{part} first differs at" in replay(watcher)
    assert part in watcher.run.beats()[watcher.difference].why


def test_an_edit_and_its_undo_differ_where_a_message_is_no_longer_sent(tmp_path):
    silent = "self.commit_index = index  # and tell nobody"
    telling = "self.commit_index = index\n            self.broadcast_append()"
    folder = copy_with(tmp_path, "raft.py", {})
    watcher = Watcher(folder)
    play_until(watcher.run, "idle")
    for change in ({telling: silent}, {silent: telling}):
        save(folder, "raft.py", change)
        assert "what S1 sends first differs at 1.70 s" in replay(watcher)
        beat = watcher.run.beats()[watcher.difference]
        assert (beat.topic, beat.focus) == ("commit", (1,))
        assert ("the edit of" in beat.why) == (telling in change)


def test_the_fsync_before_a_rename_names_the_snapshot(tmp_path):
    watcher = Watcher(copy_with(tmp_path, "wal.py", {}), snapshot_count=1)
    play_until(watcher.run, "compact")
    assert any("a new WAL with the snapshot" in caption for caption in captions(watcher))


def test_a_replay_stops_looking_for_a_split_vote_once_the_cluster_is_at_rest(tmp_path):
    timeout = "self.random.randrange(ELECTION_TICKS, 2 * ELECTION_TICKS)"
    folder = copy_with(tmp_path, "raft.py", {timeout: "int(ELECTION_TICKS)"})
    watcher = Watcher(folder)
    for _ in range(45):
        watcher.run.next()
    save(folder, "raft.py", {"int(ELECTION_TICKS)": timeout})
    run = open_run(folder)
    steps = sum(1 for _ in Replay(watcher.run.moments, run).play())
    assert run.moment.leader
    assert steps < 25


def test_a_deleted_module_is_not_called_new(tmp_path):
    folder = copy_with(tmp_path, "wal.py", {})
    watcher = Watcher(folder)
    (folder / "wal.py").unlink()
    assert "our wal.py in place of the deleted one" in replay(watcher)


def test_broken_edits_lose_no_action(tmp_path):
    folder = copy_with(tmp_path, "wal.py", {})
    watcher = Watcher(folder)
    write_crash_and_read(watcher.run)
    old = captions(watcher)
    line = (folder / "wal.py").read_text("utf-8").partition(FSYNC)[0].count("\n") + 1
    save(folder, "wal.py", {FSYNC: "oops)"})
    assert replay(watcher).startswith(f"wal.py, line {line}: ")
    assert captions(watcher) == old
    save(folder, "wal.py", {"oops)": "oops()"})
    assert f"line {line}: NameError" in replay(watcher)
    save(folder, "wal.py", {"oops()": FSYNC})
    replay(watcher)
    assert (captions(watcher), watcher.problem) == (old, "")


def test_a_drop_waits_for_its_message_or_no_longer_applies(tmp_path):
    folder = copy_with(tmp_path, "wal.py", {FSYNC: NO_FSYNC})
    watcher = Watcher(folder)
    watcher.run.next()
    act(watcher.run, "Drop RequestVote from S1 to S3")
    drop = captions(watcher)[-1]
    save(folder, "wal.py", {NO_FSYNC: FSYNC})
    replay(watcher)
    assert captions(watcher)[3:] == [drop]
    save(folder, "raft.py", {"self.send(peer, RequestVote(": "self.send('S2', RequestVote("})
    assert "Your drop after step 1 no longer applies" in replay(watcher)


def test_an_action_during_a_replay_is_kept_and_a_replay_can_be_cancelled(tmp_path):
    folder = copy_with(tmp_path, "wal.py", {})
    watcher = Watcher(folder)
    old = watcher.run
    play_until(old, "elected")
    save(folder, "wal.py", {FSYNC: "pass"})
    assert watcher.poll() or watcher.poll()
    watcher.cancel()
    assert (watcher.poll(), watcher.run) == ("", old)
    save(folder, "wal.py", {"pass": NO_FSYNC})
    assert watcher.poll() or watcher.poll()
    act(old, "Crash S1")
    while watcher.is_replaying:
        watcher.poll()
    assert watcher.run is not old
    assert watcher.run.moment.states["S1"].role == "down"

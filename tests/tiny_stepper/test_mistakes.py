"""A student's mistake stops one member and names its line, or the stage shows what it costs."""

import pytest

from learnetcd import TinyCluster, UserError
from learnetcd.checks.tiny.editions import BUGS
from learnetcd.tiny_stepper.runs.run import open_run
from tests.tiny_stepper.copies import act, copy_with, decisive_line, play_until

CAMPAIGN = "self.save(HardState(self.term + 1, voted_for=self.name))"
FSYNC = "os.fsync(file.fileno())"
HASTE = BUGS["respond-before-fsync"]


def with_mistake_in_s1(tmp_path, statement):
    text = f'if self.name == "S1":\n            {statement}\n        {CAMPAIGN}'
    imports = "import sys, threading, time\nfrom random import Random"
    return copy_with(tmp_path, "raft.py", {CAMPAIGN: text, "from random import Random": imports})


@pytest.mark.parametrize(
    ("statement", "problem"),
    [
        ("self.votes[0]", "TypeError: 'set' object is not subscriptable"),
        ("sys.exit(1)", "SystemExit: 1"),
        ("return self.start_election()", "RecursionError"),
        ("while self.log.term_at(0) == 0: pass", "this loop never ends"),
        ("while True: pass", "this loop never ends"),
        ("exec('while True: pass')", "this line blocks"),
        ("time.sleep(1000)", "this line blocks"),
        ("answer = input()", "this line blocks"),
        ("threading.Event().wait(10)", "this line blocks"),
    ],
)
def test_a_mistake_stops_one_member_at_its_line(statement, problem, tmp_path):
    folder = with_mistake_in_s1(tmp_path, statement)
    lines = [line.strip() for line in (folder / "raft.py").read_text("utf-8").split("\n")]
    run = open_run(folder)
    beat = run.next().beat
    assert f"raft.py, line {lines.index(statement) + 1}, in start_election: {problem}" in beat.why
    assert decisive_line(run) == statement
    assert [member.up for member in beat.after.members] == [False, True, True]
    play_until(run, "elected")
    run.back()
    act(run, "Restart S1")  # this replays the mistake
    assert not run.view().beat.after.marks


def test_the_caption_has_the_message_of_an_exception(tmp_path):
    beat = open_run(with_mistake_in_s1(tmp_path, "self.naem")).next().beat
    assert "AttributeError: 'Raft' object has no attribute 'naem'" in beat.caption


def test_the_reason_has_what_the_code_printed(tmp_path):
    beat = open_run(with_mistake_in_s1(tmp_path, "print('here', self.term)")).next().beat
    assert beat.why.endswith("The code printed:\nhere 0")


def test_a_committed_entry_that_was_never_synced_is_drawn_in_memory(tmp_path):
    run = open_run(copy_with(tmp_path, "wal.py", {FSYNC: "pass"}))
    play_until(run, "commit")
    members = run.view().beat.after.members
    assert {tile.state for member in members for tile in member.log} == {"memory"}


def test_a_task_that_never_waits_stops_its_member(tmp_path):
    edits = {"await trio.sleep(TICK_SECONDS)\n            await self.inbox.send(Tick())": "pass"}
    run = open_run(copy_with(tmp_path, "member.py", edits))
    assert "in run_timer: this loop never ends" in run.view().beat.why


@pytest.mark.parametrize(
    ("statement", "problem"),
    [
        ("self.outbox.append(RequestVote(0, 0))", "Wrap it in a Message"),
        ("self.send('S2', RequestVote(None, 0))", "RequestVote.last_index has the wrong type"),
        ("self.send('S1', RequestVote(0, 0))", "not from S1 to a peer"),
        ("self.role = 'Leader'; return", "`role` is 'Leader'"),
    ],
)
def test_a_misuse_of_the_interface_is_reported(statement, problem, tmp_path, capsys):
    cluster = TinyCluster(with_mistake_in_s1(tmp_path, statement))
    cluster.put("x", "1")
    assert problem in capsys.readouterr().err
    assert problem in str(cluster)
    assert cluster["S1"].role == "down"


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("def f(:", "raft.py, line 1"),
        ("import no_such_module", "raft.py, line 1, in <module>: ModuleNotFoundError"),
        ("while True:\n    pass", "line 1, in <module>: this loop never ends"),
        ("", "no attribute 'Raft'"),
    ],
)
def test_a_file_that_cannot_be_imported_is_an_error(text, problem, tmp_path):
    with pytest.raises(UserError, match=problem):
        open_run(copy_with(tmp_path, "raft.py", text))


def test_a_run_that_does_not_repeat_cannot_be_changed_in_the_past(tmp_path):
    edits = {
        "self.random.randrange(ELECTION_TICKS, 2 * ELECTION_TICKS)": "Random().getrandbits(40)"
    }
    run = open_run(copy_with(tmp_path, "raft.py", edits))
    act(run, "Crash S1")
    run.back()
    with pytest.raises(UserError, match=r"self\.random"):
        act(run, "Crash S2")
    run.next()
    act(run, "Crash S2")


@pytest.mark.parametrize(
    ("file", "edits", "value"),
    [
        ("wal.py", {}, "1"),
        ("wal.py", {FSYNC: "pass"}, None),
        ("wal.py", {"file.flush()": "pass"}, None),
        ("wal.py", {"os.fsync(self.directory)": "pass"}, None),
        (HASTE.file, {HASTE.old: HASTE.new}, None),
    ],
)
def test_a_write_survives_a_power_failure_only_if_it_was_synced(file, edits, value, tmp_path):
    cluster = TinyCluster(copy_with(tmp_path, file, edits))
    cluster.put("x", "1")
    followers = cluster.followers
    for member in cluster.members:
        member.crash()
    for member in followers:
        member.restart()
    assert cluster.get("x") == value
    assert ("The committed write x=1 is lost" in str(cluster)) == (value is None)


def test_a_second_vote_elects_two_leaders(tmp_path):
    bug = BUGS["second-vote"]
    run = open_run(copy_with(tmp_path, bug.file, {bug.old: bug.new}))
    act(run, "Time out S1")
    act(run, "Time out S2")
    play_until(run, "elected")
    assert not run.view().beat.after.violation
    play_until(run, "elected")
    assert run.view().beat.after.violation == "Two leaders were elected in term 1: S1 and S2."

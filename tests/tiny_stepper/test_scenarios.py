"""The scenarios of `check tiny` pass correct copies, and each finds its kind of mistake."""

import shlex

import pytest

from learnetcd import TinyCluster
from learnetcd.checks.tiny.editions import BUGS, FOLDER
from learnetcd.cli import build_parser, main
from learnetcd.tiny_stepper.frontends.scenarios.catalog import SCENARIOS, find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.trial import Verdict, try_scenario
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd_tui.tiny import open_tiny
from tests.checks.raft_lab.designs import DESIGNS
from tests.tiny_stepper.copies import (
    act,
    copy_with,
    counted_ids,
    decisive_line,
    play_until,
)
from tests.tiny_stepper.test_verdicts import (
    APPEND,
    CORRECT,
    FSYNC,
    REPAIR,
    THREAD,
    WRITE_NEW,
    lines,
    with_snapshots,
)

HASTE = BUGS["respond-before-fsync"]
COMPACTED_VOTE = "HardState(self.term, self.voted_for), "
FOLLOW = '"follower", leader'
KEPT_TAIL = {REPAIR: "self.replace(data)"}
KEPT_DESCRIPTOR = {
    REPAIR: lines(REPAIR, 'self.file = self.path.open("ab", 0)'),
    APPEND: "self.file.write(data); os.fsync(self.file.fileno())",
}
UNSYNCED_VOTE = lines('if b"index" not in data: return self.path.open("ab", 0).write(data)', THREAD)
UNSYNCED_SNAPSHOT = f'temporary.write_bytes(data) if b"Snapshot" in data else {WRITE_NEW}'
LOCAL_READ = lines(
    'if request.method == "GET": return self.store.apply(request)', 'request_id = f"'
)
TIMEOUT = "self.random.randrange(ELECTION_TICKS, 2 * ELECTION_TICKS)"
PREVIOUS = "self.log.term_at(index) != request.previous_term"


MISTAKES = {
    "no flush": ("power-failure", "wal.py", {"file.flush()": "pass"}),
    "no fsync of the directory": ("power-failure", "wal.py", {"os.fsync(self.directory)": "pass"}),
    "an unsynced new file": ("power-failure", "wal.py", {WRITE_NEW: "temporary.write_bytes(data)"}),
    "sending before saving": ("power-failure", HASTE.file, {HASTE.old: HASTE.new}),
    "a torn tail is kept": ("torn-write", "wal.py", KEPT_TAIL),
    "a descriptor is kept": ("snapshot", "wal.py", KEPT_DESCRIPTOR),
    "a compaction drops the term": ("snapshot", "raft.py", {COMPACTED_VOTE: ""}),
    "overwriting": ("snapshot-crash", "wal.py", {'self.path.with_suffix(".tmp")': "self.path"}),
    "an unsynced snapshot": ("snapshot-crash", "wal.py", {WRITE_NEW: UNSYNCED_SNAPSHOT}),
    "an unsynced vote": ("vote", "wal.py", {THREAD: UNSYNCED_VOTE}),
    "an unsaved term": ("term", "raft.py", {"save(HardState(message": "load(HardState(message"}),
    "a reversed comparison of logs": ("outdated-log", "raft.py", {") >= (last": ") <= (last"}),
    "no comparison of logs": ("outdated-log", "raft.py", {" and up_to_date": ""}),
    "no check of the term": (
        "old-term",
        "raft.py",
        {" and self.log.term_at(index) ==": " and 0 <"},
    ),
    "a local read": ("deposed-leader", "member.py", {'request_id = f"': LOCAL_READ}),
    "every key is rejected": ("power-failure", "server.py", {'key == "/"': 'key != "/"'}),
    "ignored conditions": ("store", "store.py", {"if mismatches:": "if False:"}),
    "a skipped event": ("store", "store.py", {"event.index >= since": "event.index > since"}),
    "a constant timeout": ("split-vote", "raft.py", {TIMEOUT: "ELECTION_TICKS"}),
    "no wait for a leader": ("first-write", "member.py", {"not self.raft.leader:": "False:"}),
    "a counter as the ID": ("forward", "member.py", counted_ids('f"{self.count}"')),
    "IDs that repeat": ("forward", "member.py", counted_ids('f"{self.raft.name} {self.count}"')),
    "no check of the previous term": (
        "conflict",
        "raft.py",
        {PREVIOUS: "index > self.log.last.index"},
    ),
    "a snapshot is merged": (
        "missed-delete",
        "store.py",
        {"self.nodes = {row": "self.nodes |= {row"},
    ),
    "a timer that is not reset": ("store", "raft.py", {FOLLOW: f"{FOLLOW}; return"}),
}

SAVE_VOTE = "save(HardState(self.term, voted_for=candidate))"
LOST = "write x=1 is lost"
RULES = {
    "a quorum of one": ("raft.py", {"(len(peers) + 1) // 2 + 1": "1"}, LOST),
    "no comparison of logs": ("raft.py", {" and up_to_date": ""}, LOST),
    "a vote that is not kept": ("raft.py", {f"self.{SAVE_VOTE}": "pass"}, LOST),
    "a vote in memory": ("raft.py", {SAVE_VOTE: SAVE_VOTE.replace("save", "load")}, "Two leaders"),
    "no fsync": ("wal.py", {FSYNC: "pass"}, LOST),
    "sending before saving": (HASTE.file, {HASTE.old: HASTE.new}, "Two leaders"),
    "no check of the term": ("raft.py", {" and self.log.term_at(index) == self.term": ""}, LOST),
}


def assert_passes(folder):
    for scenario in SCENARIOS:
        assert try_scenario(scenario, folder) == Verdict("passed"), scenario.name


def test_the_tiny_edition_passes():
    assert_passes(FOLDER)


@pytest.mark.parametrize("name", CORRECT)
def test_another_correct_wal_passes(name, tmp_path):
    assert_passes(with_snapshots(tmp_path, CORRECT[name]))


@pytest.mark.parametrize("name", DESIGNS)
def test_another_correct_raft_passes(name, tmp_path):
    assert_passes(copy_with(tmp_path, "raft.py", DESIGNS[name]))


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_fails_its_scenario(name, tmp_path):
    scenario, file, edits = MISTAKES[name]
    verdict = try_scenario(*find_scenarios(scenario), copy_with(tmp_path, file, edits))
    assert verdict.outcome == "failed"
    assert ("stopped" in verdict.reason) == (edits is KEPT_TAIL)


@pytest.mark.parametrize("name", RULES)
def test_the_harm_of_a_broken_rule_is_within_ten_presses_of_its_cause(name, tmp_path):
    file, edits, harm = RULES[name]
    folder = copy_with(tmp_path, file, edits)
    first = next(one for one in SCENARIOS if try_scenario(one, folder).outcome == "failed")
    watcher = ScenarioWatcher(folder, [first])
    *between, last = watcher.run.moments[watcher.difference + 1 :]
    assert harm in last.beat.after.violation
    assert sum(moment.ends_round for moment in between) + 1 <= 10


def test_a_copy_that_skips_terms_is_not_stuck(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {"self.term + 1": "self.term + 77"})
    assert try_scenario(*find_scenarios("split-vote"), folder).outcome == "passed"


def test_a_copy_that_takes_no_snapshot_does_not_pass_that_scenario(tmp_path):
    folder = copy_with(tmp_path, "member.py", {"self.take_snapshot()": "pass"})
    assert try_scenario(*find_scenarios("snapshot"), folder).outcome == "skipped"


def test_the_printed_command_opens_the_failing_line(tmp_path, capsys):
    folder = copy_with(tmp_path / "my work", "wal.py", KEPT_TAIL)
    assert main(["check", "tiny", str(folder)]) == 1
    _, *arguments = shlex.split(capsys.readouterr().out.splitlines()[-1])
    run, _ = open_tiny(build_parser().parse_args(arguments))
    assert "fails its checksum" in decisive_line(run)


def test_a_check_that_skips_every_scenario_fails_and_says_why(tmp_path, capsys):
    folder = copy_with(tmp_path, "wal.py", {FSYNC: "os.sync()"})
    assert main(["check", "tiny", str(folder), "--seeds", "1"]) == 1
    output = capsys.readouterr().out
    assert "Every scenario was skipped" in output
    assert (output.count("skipped  "), output.count("lacks `os.sync`")) == (len(SCENARIOS), 1)


@pytest.mark.parametrize("text", ["def f(:", "undefined"])
def test_a_server_that_cannot_be_imported_fails(text, tmp_path, capsys):
    assert main(["check", "tiny", str(copy_with(tmp_path, "server.py", text))]) == 1
    output = capsys.readouterr().out
    assert "server.py" in output
    assert "--scenario" not in output


def restore(watcher, file):
    file.write_bytes((FOLDER / file.name).read_bytes())
    watcher.poll()
    notice = watcher.poll()
    while watcher.is_replaying:
        notice = watcher.poll()
    return notice


def test_a_fix_plays_the_whole_scenario_with_its_snapshot_count(tmp_path):
    folder = copy_with(tmp_path, "wal.py", KEPT_DESCRIPTOR)
    watcher = ScenarioWatcher(folder, find_scenarios("snapshot"))
    assert "fails here" in watcher.notice
    watcher.run.back()
    assert restore(watcher, folder / "wal.py").endswith("cut the power” passes.")
    assert all(state.log.snapshot.index for state in watcher.run.moment.states.values())


def test_a_fix_keeps_the_actions_that_the_user_has_added(tmp_path):
    folder = copy_with(tmp_path, "wal.py", {FSYNC: "pass"})
    watcher = ScenarioWatcher(folder, find_scenarios("power-failure"))
    act(watcher.run, "Restart S3")
    assert "The violation is gone" in restore(watcher, folder / "wal.py")
    assert (watcher.run.moment.command.verb, watcher.notice) == ("restart", "")


@pytest.mark.parametrize("kept", ["", 'HardState(self.term, ""), '])
def test_losing_a_synced_term_or_vote_is_a_violation(kept, tmp_path):
    cluster = TinyCluster(copy_with(tmp_path, "raft.py", {COMPACTED_VOTE: kept}), snapshot_count=1)
    leader = cluster.wait_for_leader()
    cluster.run(200)
    assert (leader.snapshot_index, cluster.violations) == (1, [])
    leader.crash()
    assert [violation.invariant for violation in cluster.violations] == ["votes are durable"]


def test_a_snapshot_on_demand_reaches_a_follower_that_was_down():
    run = open_run()
    act(run, "Crash S3")
    play_until(run, "commit")
    act(run, "Take a snapshot on S1")
    assert "raft.compact(" in decisive_line(run)
    assert [state.log.snapshot.index for state in run.moment.states.values()] == [1, 0, 0]
    act(run, "Restart S3")
    play_until(run, "snapshot", by="S3")
    assert [state.log.snapshot.index for state in run.moment.states.values()] == [1, 0, 1]

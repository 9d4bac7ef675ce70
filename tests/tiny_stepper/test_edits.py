"""An edit is marked, and explained by the run that it breaks. It gives no answer away."""

import pytest

from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.narration.captions.arrivals import VOTE_RULE
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator.loading.folds import FOLDS_FILE
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.view_model import wording
from tests.tiny_stepper.copies import act, copy_with, decisive_line, is_worded, play_until
from tests.tiny_stepper.test_mistakes import FSYNC
from tests.tiny_stepper.test_replay import replay, save

ANY_LOG = {" and up_to_date": ""}


def marked(beat):
    return [(line.edit, line.text.strip()) for line in beat.code.lines if line.edit]


def test_a_failing_scenario_leads_to_the_edit_also_after_another_save(tmp_path):
    folder = copy_with(tmp_path, "raft.py", ANY_LOG)
    watcher = ScenarioWatcher(folder, find_scenarios("outdated-log"))
    assert "Press F" in watcher.notice
    assert marked(watcher.run.beats()[watcher.difference]) == [
        ("-", "granted = can_vote and up_to_date"),
        ("+", "granted = can_vote"),
    ]
    save(folder, "raft.py", {"granted = can_vote": "granted = bool(can_vote)"})
    while not watcher.poll() or watcher.is_replaying:
        pass
    assert "original code" in watcher.instead
    assert wording.LOG_IS_BEHIND.format(log="log") in watcher.instead
    assert marked(watcher.run.beats()[watcher.difference])[1] == ("+", "granted = bool(can_vote)")


@pytest.mark.parametrize(
    ("file", "change", "scenario"),
    [
        ("raft.py", {"self.start_election()": "pass"}, "first-write"),
        ("wal.py", {"os.fsync(file.fileno())": "pass"}, "first-write"),
    ],
)
def test_a_failure_at_which_no_code_runs_shows_the_edit(file, change, scenario, tmp_path):
    watcher = ScenarioWatcher(copy_with(tmp_path, file, change), find_scenarios(scenario))
    assert "Press F" in watcher.notice
    assert [edit for edit, _ in marked(watcher.run.beats()[-1])] == ["-", "+"]


def test_a_leader_that_does_not_step_down_is_the_cause_and_is_not_called_elected(tmp_path):
    change = {'self.role, self.leader = "follower", ""': "pass"}
    watcher = ScenarioWatcher(copy_with(tmp_path, "raft.py", change), find_scenarios("conflict"))
    assert "S2 was elected, and S1 did not step down" in watcher.failure
    assert watcher.difference == watcher.run.number
    assert is_worded(watcher.instead, wording.STEPS_DOWN)


@pytest.mark.parametrize(
    ("file", "change", "scenario", "contrast"),
    [
        (
            "raft.py",
            {"min(request.commit_index, index)": "request.commit_index"},
            "missed-delete",
            "S3's commit_index is 3, not 5: its log ends at entry 3.",
        ),
        (
            "member.py",
            {"entry.index > self.raft.commit_index": "False"},
            "conflict",
            "S1's applied_index is 0, not 1.",
        ),
    ],
)
def test_the_cause_names_an_index_that_is_too_high(file, change, scenario, contrast, tmp_path):
    watcher = ScenarioWatcher(copy_with(tmp_path, file, change), find_scenarios(scenario))
    assert watcher.instead == f"With the original code, {contrast}"


def test_a_step_that_runs_an_edit_points_at_it_and_recites_no_rule(tmp_path):
    run = open_run(copy_with(tmp_path, "raft.py", ANY_LOG))
    play_until(run, "vote")
    why = run.moment.beat.why
    assert VOTE_RULE not in why
    assert "`handle_vote_request`" in why
    assert "waits for the fsync" in why
    assert decisive_line(run) == "granted = can_vote"


def test_without_an_fsync_nobody_is_saving_and_the_leader_counts_itself(tmp_path):
    run = open_run(copy_with(tmp_path, "wal.py", {FSYNC: "pass"}))
    play_until(run, "commit")
    meters = [meter for beat in run.beats() for meter in beat.after.meters]
    assert not any(meter.saving for meter in meters)
    assert meters[-1].text == "2 of 3: committed"


def test_a_replay_gives_the_old_value_and_the_line(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {})
    watcher = Watcher(folder)
    save(folder, "raft.py", {"randrange(ELECTION_TICKS, 2 * ELECTION_TICKS)": "choice([40])"})
    replay(watcher)
    assert watcher.instead.endswith("S1's timer has 1.7 s left, not 4.0 s.")
    (_, old), (_, new) = marked(watcher.run.beats()[watcher.difference])
    assert "randrange" in old
    assert "choice" in new


def test_a_students_program_is_not_compared_with_the_original(tmp_path):
    folder = copy_with(tmp_path, "raft.py", ANY_LOG)
    assert open_run(folder).sources.changes
    assert not read_sources(folder).changes  # as the graders read an answer
    (folder / FOLDS_FILE).write_text("{}")
    assert not open_run(folder).sources.changes
    (folder / FOLDS_FILE).unlink()
    save(folder, "raft.py", {"MAX_ENTRIES = 64": "MAX_ENTRIES = 64\n" * 14})
    assert not open_run(folder).sources.changes


@pytest.mark.parametrize(
    ("file", "statement"),
    [
        ("_config.py", "from ._config import TICKS"),
        ("__init__.py", "from . import TICKS"),
        ("util/config.py", "from .util.config import TICKS"),
        ("util/config.py", "from .util import config; TICKS = config.TICKS"),
        ("util/__init__.py", "from .util import TICKS"),
        ("config.py", "import mine.config; TICKS = mine.config.TICKS"),
        ("util/config.py", "import mine.util.config as config; TICKS = config.TICKS"),
    ],
)
def test_a_module_is_imported_and_watched_wherever_python_finds_it(file, statement, tmp_path):
    change = {"ELECTION_TICKS = 10": f"{statement}; ELECTION_TICKS = TICKS"}
    folder = copy_with(tmp_path, "raft.py", change)
    (folder / "util").mkdir()
    (folder / file).write_text("TICKS = 10")
    watcher = Watcher(folder)
    (folder / file).write_text("TICKS = 30")
    assert f"the new {file}: S1's timer first differs" in replay(watcher)


def test_files_that_nothing_imports_do_not_matter(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {})
    (folder / "notes.py").symlink_to("nowhere")
    (folder / "raft (conflicted copy).py").write_text("<<<<<<<")
    watcher = Watcher(folder)
    save(folder, "wal.py", {FSYNC: f"{FSYNC}; pass"})
    assert replay(watcher) == "Replayed with the new wal.py: the run is the same."


def test_a_long_wait_in_parts_ends_like_a_whole_one():
    whole, in_parts = open_run(), open_run()
    for run in whole, in_parts:
        play_until(run, "idle")
        act(run, "Crash S1")
    whole.perform(Command("next"))
    assert list(in_parts.perform_in_parts(Command("next")))
    assert in_parts.moment.states == whole.moment.states
    assert in_parts.moment.beat.after == whole.moment.beat.after


def test_a_stall_is_explained_only_if_the_follower_acknowledges_what_it_lacks(tmp_path):
    change = {"min(request.commit_index, index)": "request.commit_index"}
    folder = copy_with(tmp_path, "raft.py", change)
    watcher = ScenarioWatcher(folder, find_scenarios("missed-delete"))
    assert watcher.failure.endswith("acknowledges entries that it lacks.")
    assert watcher.notice.startswith("This run fails here.")
    save(folder, "raft.py", {"max(self.commit_index, request.commit_index)": "0"})
    failure = ScenarioWatcher(folder, find_scenarios("missed-delete")).failure
    assert failure.endswith("S3 does not catch up with the committed entry 2.")


def test_a_disk_that_has_lost_every_file_says_so(tmp_path):
    folder = copy_with(tmp_path, "wal.py", {"os.fsync(self.directory)": "pass"})
    watcher = ScenarioWatcher(folder, find_scenarios("first-write"))
    assert watcher.run.details("disk", 1) == ["No files."]

"""A changed line gets a run from the lab, the blame for a failure, or a written reason."""

import shlex
from pathlib import Path

import pytest

from learnetcd.cli import check_tiny, main
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios import search as search_module
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.reasons import REORDERED, find_reason
from learnetcd.tiny_stepper.frontends.scenarios.trial import FLOOD, try_scenario
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from tests.tiny_stepper.claims import assert_predicts_nothing
from tests.tiny_stepper.copies import copy_with
from tests.tiny_stepper.test_replay import replay, save

CONFLICT = "if self.log.term_at(entry.index) != entry.term:"
NO_OP = {'self.propose("")': "pass"}
SLOW_TIMER = {"ELECTION_TICKS = 10": "ELECTION_TICKS = 30"}
OLD_TERM = {" and self.log.term_at(index) == self.term": ""}
APPEND = "self.entries[entry.index - self.snapshot.index - 1 :] = [entry]"
COMMON_BUGS = {
    "saves every entry": {CONFLICT: "if True:"},
    "keeps the tail": {
        APPEND: "at = entry.index - self.snapshot.index; self.entries[at - 1 : at] = [entry]"
    },
    "lets a late reply lower the term": {
        "if message.term < self.term:": (
            "if message.term < self.term and 'Reply' not in repr(message.body):"
        ),
        "if message.term > self.term:": "if message.term != self.term:",
    },
    "counts a vote twice": {
        "self.votes.add(voter)": "self.votes.add((voter, len(self.votes)))",
    },
    "keeps the votes of the last term": {
        'self.leader, self.votes = "candidate", "", set()': 'self.leader = "candidate", ""'
    },
}
VOTE = "self.save(HardState(self.term, voted_for=candidate))"


@pytest.fixture
def ask_lab(monkeypatch):
    monkeypatch.setattr(search_module, "SCENARIOS", ())

    def ask(folder):
        search = search_module.Search(Watcher(folder))
        while not search.poll():
            pass
        return search

    return ask


def test_a_run_from_the_lab_is_short_and_passes_after_the_fix(tmp_path, ask_lab):
    folder = copy_with(tmp_path, "raft.py", {CONFLICT: "if entry:"})
    watcher = ask_lab(folder).found
    assert "x=1 is lost" in watcher.failure
    assert len(watcher.run.moments) < 30
    assert "discards x=1" in watcher.run.moments[watcher.difference].beat.caption

    save(folder, "raft.py", {"if entry:": CONFLICT})
    notices = [watcher.poll() for _ in range(200)]
    assert "The test “random commands on a faulty network” passes." in notices


def test_the_cause_is_the_edit_without_which_the_scenario_passes(tmp_path):
    folder = copy_with(tmp_path, "raft.py", SLOW_TIMER | {VOTE: "pass"})
    watcher = ScenarioWatcher(folder, find_scenarios("two-candidates"))
    lines = watcher.run.moments[watcher.difference].beat.code.lines
    assert [line.text.strip() for line in lines if line.edit == "-"] == [VOTE]
    assert "votes for" in watcher.instead
    assert watcher.purpose.startswith("A voter records its vote")


def test_of_two_edits_that_each_fail_a_scenario_neither_is_called_the_cause(tmp_path):
    edits = {VOTE: "pass", "len(self.votes) >= self.quorum": "True"}
    watcher = ScenarioWatcher(
        copy_with(tmp_path, "raft.py", edits), find_scenarios("two-candidates")
    )
    assert watcher.notice.endswith("Press F for the first difference.")
    assert "may not be the cause" in watcher.run.moments[watcher.difference].beat.why


@pytest.mark.parametrize("bug", COMMON_BUGS)
def test_a_common_bug_has_a_short_run_whose_words_predict_nothing(bug, tmp_path, ask_lab):
    watcher = ask_lab(copy_with(tmp_path, "raft.py", COMMON_BUGS[bug])).found
    assert watcher.failure
    assert watcher.instead
    assert len(watcher.run.moments) < 80
    assert_predicts_nothing(watcher.run)


def test_a_failure_that_only_the_lab_can_cause_is_explained(tmp_path, ask_lab):
    edits = {"min(request.commit_index, index)": "min(request.commit_index, self.log.last.index)"}
    search = ask_lab(copy_with(tmp_path, "raft.py", edits))
    assert not search.found
    assert "breaks a rule of Raft, but no run shows it" in search.verdict
    assert "commits only up to the last entry that this message has checked" in search.verdict


def test_check_tiny_names_the_mistake_and_the_command_for_its_run(tmp_path, capsys, monkeypatch):
    monkeypatch.setattr(check_tiny, "SCENARIOS", ())
    folder = copy_with(tmp_path, "raft.py", COMMON_BUGS["counts a vote twice"])
    assert main(["check", "tiny", str(folder)]) == 1
    output = capsys.readouterr().out
    assert "Election Safety is violated" in output
    *_, option, name = shlex.split(output.splitlines()[-1])
    assert option == "--scenario"
    assert ScenarioWatcher(folder, search_module.scenarios_for(name, folder)).failure


def test_the_cause_contrasts_the_messages_that_leave_after_the_same_fsync(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {"index < snapshot.index": "index <= snapshot.index"})
    instead = ScenarioWatcher(folder, find_scenarios("first-write")).instead
    assert instead == "With the original code, S1 sends AppendEntries, not InstallSnapshot."


def test_a_flood_of_messages_fails_as_soon_as_it_stops_the_clock(tmp_path):
    edits = {"if index > self.commit_index": "if index >= self.commit_index"}
    (scenario,) = find_scenarios("two-candidates")
    assert try_scenario(scenario, copy_with(tmp_path, "raft.py", edits)).reason == FLOOD


def test_the_labs_scenario_needs_a_failure(tmp_path):
    with pytest.raises(UserError, match="needs a failing run"):
        search_module.scenarios_for("lab", copy_with(tmp_path, "raft.py", {}))


@pytest.mark.parametrize(
    ("file", "edits", "kind", "words"),
    [
        ("raft.py", NO_OP, "harmless", "appends this no-op"),
        ("raft.py", {'self.propose("")': "self.broadcast_append()"}, "unknown", "this no-op"),
        ("raft.py", NO_OP | SLOW_TIMER, "unknown", "several heartbeats long"),
        ("member.py", {"self.take_snapshot()": "pass"}, "out of reach", "grow forever"),
    ],
)
def test_only_a_listed_edit_that_is_made_alone_gets_a_judgment(file, edits, kind, words, tmp_path):
    reason = find_reason(Watcher(copy_with(tmp_path, file, edits)).run.sources)
    assert reason.kind == kind
    assert words in reason.text


def test_the_reason_is_that_of_the_latest_edit(tmp_path):
    folder = copy_with(tmp_path, "raft.py", SLOW_TIMER)
    earlier = Watcher(folder).run.sources.changes
    save(folder, "raft.py", NO_OP)
    assert "no-op" in find_reason(Watcher(folder).run.sources, earlier).text


def test_a_send_that_moves_above_its_save_gets_the_loops_order(tmp_path):
    save_entry = "            self.save(Entry(self.log.last.index + 1, self.term, command))\n"
    broadcast = "            self.broadcast_append()\n"
    folder = copy_with(tmp_path, "raft.py", {save_entry + broadcast: broadcast + save_entry})
    assert find_reason(Watcher(folder).run.sources).text == REORDERED


@pytest.mark.parametrize(
    ("edits", "scenario"),
    [(OLD_TERM, "old-term"), (NO_OP, "conflict"), (NO_OP, "outdated-log"), (NO_OP, "vote")],
)
def test_a_run_of_edited_code_predicts_nothing(edits, scenario, tmp_path):
    folder = copy_with(tmp_path, "raft.py", edits)
    assert_predicts_nothing(ScenarioWatcher(folder, find_scenarios(scenario)).run)


def test_a_file_that_cannot_be_read_is_named_until_it_can(tmp_path, monkeypatch):
    folder = copy_with(tmp_path, "raft.py", {})
    watcher = Watcher(folder)
    real_open = Path.open

    def locked_open(path, *arguments, **options):  # root could read a file of mode 0
        if path == folder / "wal.py":
            raise PermissionError(13, "Permission denied", str(path))
        return real_open(path, *arguments, **options)

    with monkeypatch.context() as patch:
        patch.setattr(Path, "open", locked_open)
        assert replay(watcher).startswith("Cannot read wal.py: Permission denied. This run")
    assert replay(watcher).endswith("the run is the same.")
    assert not watcher.problem

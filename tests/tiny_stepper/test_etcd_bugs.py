"""Each of etcd's own bugs is an edit that has its symptom, and whose line tells its history."""

import pytest

from learnetcd.checks.tiny.editions import FOLDER, planted_copy
from learnetcd.cli import main
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.v3.etcd_bugs import ETCD_BUGS
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.narration.beats.data import with_data
from tests.tiny_stepper.copies import copy_with

SYMPTOMS = {
    "etcd-14370": "x=1 is lost",
    "etcd-15220": "up to revision 3, but the last that it had received was 2",
    "etcd-15271": "revisions 3, 4, 3 and 4",
    "etcd-17529": "should be canceled",
    "etcd-18089": "no change, but should have received revision 3",
    "etcd-20221": "progress up to revision 2",
    "etcd-20221-events": "revisions 2 and 3, but should have received no change",
}


@pytest.mark.parametrize("name", ETCD_BUGS)
def test_a_bug_has_its_symptom_and_its_cause_names_the_issue(name):
    bug = ETCD_BUGS[name]
    with planted_copy(bug, FOLDER) as copy:
        watcher = ScenarioWatcher(copy, find_scenarios(bug.scenario))
    assert SYMPTOMS[name] in watcher.failure
    assert watcher.knows_cause
    assert watcher.purpose.endswith(" ".join(bug.history))


def test_another_edit_of_the_line_names_the_issue_too(tmp_path):
    edits = {"event.kv.mod_revision >= revision": "event.kv.mod_revision > revision"}
    copy = copy_with(tmp_path, "v3/store.py", edits)
    assert "18089" in ScenarioWatcher(copy, find_scenarios("compacted-delete")).purpose


def test_the_cause_of_an_early_progress_notification_says_who_has_asked():
    bug = ETCD_BUGS["etcd-15220"]
    with planted_copy(bug, FOLDER) as copy:
        watcher = ScenarioWatcher(copy, find_scenarios(bug.scenario))
    moments = watcher.run.moments[: watcher.difference + 1]
    assert "Bob asks for a progress" in with_data(moments[-1].beat, moments).caption


def test_without_a_terminal_the_command_prints_the_edit_its_failure_and_its_history(capsys):
    assert main(["check", "tiny", "--bug", "etcd-14370"]) == 1
    output = " ".join(capsys.readouterr().out.split())
    for words in "+ self.apply_committed()", "x=1 is lost", "Fixed in 3.4.21 and 3.5.5":
        assert words in output


@pytest.mark.parametrize(
    ("options", "message"),
    [(["etcd-18088"], "etcd-18089"), (["etcd-18089", "--seed", "1"], "Omit --seed")],
)
def test_a_mistake_on_the_command_line_says_what_to_do(options, message, capsys):
    assert main(["check", "tiny", "--bug", *options]) == 2
    assert message in capsys.readouterr().err

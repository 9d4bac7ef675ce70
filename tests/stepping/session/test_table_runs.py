"""A table of logs opens from the controller, a scene and Python, and behaves like any run."""

import re

import pytest

from learnetcd import Cluster, ImpossibleLogsError, UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.log_tables.outlook import current_logs
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.target import Target
from learnetcd.views.controller.controller import Controller
from tests.support.paths import ROOT

FIGURE_8 = [(1, 2, 4), (1, 2), (1, 2), (1,), (1, 3)]


@pytest.fixture
def controller():
    controller = Controller(Session.open())
    controller.do("logs", "1 2 4 / 1 2 / 1 2 / 1 / 1 3")
    return controller


def rows(controller):
    return list(current_logs(controller.session.history.timeline.world).values())


def test_the_history_has_one_beat_for_each_term_and_is_the_papers(controller):
    assert rows(controller) == FIGURE_8
    assert controller.stage.view().number == 5
    controller.stage.seek(2)
    assert rows(controller) == [(1, 2), (1, 2), (1,), (1,), (1,)]


def test_a_share_code_keeps_the_captions_and_the_answers(controller):
    shared = Stage(Session.load(controller.session.share_code()))
    assert shared.beats() == controller.stage.beats()
    assert "entry 2 if S5 wins" in shared.view().beat.why


def test_the_answers_use_the_rows_names_and_tell_doomed_entries_apart(controller):
    controller.do("logs", "A: 5 6 7 / B: 5 8 8 / C: 5 8")
    controller.do("outlook")
    why = [sentence for _, sentence, _ in controller.explanation.lines]
    assert "Can be lost if C wins: entry 3 on B." in why
    assert "Never committed, whoever wins: entries 2-3 on A." in why


def test_commands_count_for_log_matching_and_the_error_shows_what_was_read():
    assert Cluster.from_logs("x=1@1 / x=1@1 / 1")["S1"].entry(1).key == "t1"
    with pytest.raises(ImpossibleLogsError, match=r"S0 has x=1 and S2 has x=2") as caught:
        Cluster.from_logs("S0: x=1@1 / S1: 1 / S2: x=2@1")
    assert (caught.value.rule, caught.value.entries) == ("log matching", ((1, 1), (3, 1)))
    assert caught.value.__notes__ == ["Read as: S0: [x=1@1] / S1: 1 / S2: [x=2@1]"]


def test_a_member_that_is_down_neither_votes_nor_wins_until_it_restarts():
    cluster = Cluster.from_logs("1 2 2 / 1 2 / 1 (down)")
    assert list(cluster.possible_leaders()) == ["S1", "S2"]
    assert list(cluster.possible_leaders(running_only=True)) == ["S1"]
    cluster.put("x", "1")
    assert cluster.leader == "S1"


def test_another_profile_keeps_the_table(controller):
    controller.do("profile", "etcd-3.5")
    assert (controller.session.view().profile, rows(controller)) == ("etcd-3.5", FIGURE_8)


def test_a_loss_is_recorded_ahead(controller):
    controller.do("show_loss")
    assert rows(controller) == FIGURE_8
    controller.do("last")
    assert rows(controller) == [(1, 3, 5)] * 5


def test_why_includes_the_answer_for_a_member_or_an_entry(controller):
    controller.explain(Target("member", member=4))
    assert "cannot win" in controller.explanation.lines[-1][1]
    controller.explain(Target("entry", member=2, index=2))
    assert "lost if S5 wins" in controller.explanation.lines[-1][1]


@pytest.mark.parametrize(("action", "text"), [("logs", "2 1"), ("logs", "?"), ("new_cluster", "8")])
def test_rejected_input_leaves_the_run_alone(controller, action, text):
    controller.do(action, text)
    assert controller.was_rejected
    assert rows(controller) == FIGURE_8


@pytest.mark.parametrize(
    "table",
    [
        "logs: 1 2 / 1 / 1 3 / 1",
        "logs:\n  a: 1 2  # the first leader\n  b: 1\n  c: 1 3\n  d: 1",
        "logs:\n| | 1 | 2 |\n|---|---|---|\n| a | 1 | 2 |\n| b | 1 |\n| c | 1 | 3 |\n| d | 1 |",
    ],
)
def test_a_scene_starts_from_its_table(table):
    text = f"claim: Lost.\n{table}\nsetup: api v3\nlose entry S1 2\n> S4 … [t1@1 t3@3 t4@4]"
    result = play(parse("mine", text))
    assert (result.mismatches, result.checked) == ([], 1)


def test_the_manuals_python_example_runs(capsys):
    (code,) = re.findall(r"```python\n(.*?)```", (ROOT / "docs/log-tables.md").read_text(), re.S)
    exec(code, {})
    assert f"# {capsys.readouterr().out}" == code[code.rindex("#") :]


def test_a_cluster_from_logs_takes_settings_and_serves_requests():
    cluster = Cluster.from_logs(FIGURE_8, election_timeout_ms=(150, 300), latency_ms=(1, 30))
    with pytest.raises(UserError, match="cannot be lost"):
        cluster.lose_entry("S1", 1)
    cluster.put("x", "1")
    assert cluster.get("x") == "1"
    assert not cluster.violations
    with pytest.raises(ImpossibleLogsError, match="hole"):
        Cluster.from_logs("1 _ 2")

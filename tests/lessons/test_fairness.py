"""Checks accept right answers and reject loopholes, whatever the wording of the chapters."""

from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd import OutcomeUnknownError
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd_lessons.checks import goals
from learnetcd_lessons.checks.client_programs.scenarios import late_commit_scenarios
from learnetcd_lessons.checks.clients import (
    Client,
)
from learnetcd_lessons.checks.etcd_client import Etcd
from learnetcd_lessons.checks.exercise import ClientScenario
from learnetcd_lessons.checks.run import Run
from learnetcd_lessons.content.chapter import exercise_by_id
from learnetcd_lessons.grading.run_grader import grade_run, grade_run_file

ETCD, READY = "profile etcd-3.5", "elect S1; settle"


def solution_text(id_: str, commands: str) -> str:
    chapter, exercise = exercise_by_id(id_)
    return chapter.stub_header(exercise) + commands.replace("; ", "\n")


def run_of(commands: str) -> Run:
    return Run.from_scene(
        parse("run", f"claim: x.\nsetup: {ETCD}\n\n" + commands.replace("; ", "\n"))
    )


def grade(id_: str, commands: str, folder: Path):
    (folder / "mine.txt").write_text(solution_text(id_, commands))
    return grade_run_file(*exercise_by_id(id_), folder / "mine.txt")


def test_faults_that_break_a_correct_build_do_not_count(tmp_path: Path):
    assert "correct build" in grade("16.3", "crash S2; start S2", tmp_path).sentence
    chapter, exercise = exercise_by_id("16.3")
    run = Run.from_scene(
        parse("mine", solution_text("16.3", "crash S2; start S2")), exercise.hidden_rule
    )
    recorded = Run(run.setup, run.decisions)
    assert "correct build" in grade_run(chapter, exercise, recorded).sentence


def test_a_run_passes_at_its_goal_even_if_its_last_command_never_ends(tmp_path: Path):
    commands = "put S1 x=1; run 25 ms; crash S2; crash S3; restart S2; restart S3; elect S2"
    assert grade("6.2", commands, tmp_path).passed
    assert not grade("6.2", "crash S2; crash S3; elect S2", tmp_path).passed


def test_a_run_passes_at_its_goal_even_if_later_commands_undo_it(tmp_path: Path):
    chapter, exercise = exercise_by_id("6.4")
    solution = chapter.text(f"{exercise.name}/solution.txt")
    assert grade("6.4", f"{solution}; crash S2; crash S3", tmp_path).passed


def test_run_with_another_seed_still_needs_the_start_commands():
    chapter, exercise = exercise_by_id("6.4")
    setup = replace(parse("stub", solution_text("6.4", "")).setup, seed=99)
    assert "'start'" in grade_run(chapter, exercise, Run(setup, ())).sentence


@pytest.mark.parametrize(
    ("api", "write", "read"),
    [
        ("v2", "put S1 x=1", "get S2 x quorum"),
        ("v3", "v3 put S1 x=1", "v3 get S2 x"),
        ("v3", "v3 txn S1 if version(x)=0 then put x=1 else put x=2", "v3 txn S2 then get x"),
    ],
)
def test_goals_see_both_apis(api: str, write: str, read: str):
    run = run_of(f"{READY}; {write}; settle; {read}; settle; put S1 y=5; settle")
    for found in (goals.writes(run, "x"), goals.reads(run, "/x")):
        assert [(access.key, access.value, access.api) for access in found] == [("x", "1", api)]
    assert goals.value_at(run, 3, "x") == "1"
    assert goals.forbid_write("x")(run)
    assert not goals.forbid_write("z")(run)


def test_guards_check_only_the_learners_commands():
    run = run_of(f"{READY}; put S1 x=1; settle; crash S2; start S2")
    guards = goals.forbid_write("x"), goals.forbid_wipe(), goals.forbid_wipe(2), goals.forbid_crash
    assert all(goals.with_guards(lambda run: "", guard)(run) for guard in guards)
    assert not goals.forbid_wipe(3)(run)
    run.start_step = run.world.step
    assert not goals.with_guards(lambda run: "", *guards)(run)


@pytest.mark.parametrize(
    "faults", late_commit_scenarios(READY, ETCD), ids=lambda faults: faults.late_after
)
def test_a_write_that_timed_out_commits_between_later_requests(faults: ClientScenario):
    etcd = Etcd(Client(faults))
    with pytest.raises(OutcomeUnknownError):
        etcd.put("x", "1")
    seen = [etcd.get("x") is not None for _ in range(4)]
    assert seen.index(True) == faults.late_after

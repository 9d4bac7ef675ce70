"""The swarm: no false alarm on sound code, and a planted bug is found, told and told again."""

from dataclasses import replace
from functools import cache

import pytest

from learnetcd.checks.model.start_states import StartState, parse_commands
from learnetcd.checks.random_runs.swarm import SwarmRun, run
from learnetcd.checks.random_runs.swarm_plans import FEATURES, HINTS, KEYS, draw_plan
from learnetcd.checks.random_runs.verdict import is_unrecoverable
from learnetcd.stepping.simulator.decisions import Crash
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import FILES


@cache
def sound_run(seed: int) -> SwarmRun:
    """A run of the correct code: it takes half a second, so tests share it, unchanged."""
    return run(draw_plan(seed))


# In run 736 a member's disk has the one snapshot for sure when the next one has come already; in
# run 1061 a client deletes /t/a where /t is a file.
@pytest.mark.parametrize("seed", [*range(1, 9), 736, 1061])
def test_correct_code_raises_no_alarm(seed: int):
    result = sound_run(seed)
    assert result.finding is None
    assert result.steps > 1_000


def test_a_healthy_cluster_needs_few_leaders_and_gets_work_done():
    result = run(draw_plan(2, "healthy"))
    assert result.finding is None
    assert result.committed > 50


def test_the_same_seed_gives_the_same_run():
    first, second = sound_run(6), run(draw_plan(6))
    assert first.decisions == second.decisions
    assert first.world.digest() == second.world.digest()


def test_a_planted_bug_is_found_and_its_recording_shows_it_again():
    result = run(replace(draw_plan(1), broken_rules=("one-vote",)))
    assert result.finding is not None
    assert result.finding.check == "L5 vote stability"
    recording = Recording.parse(result.recording().text())
    judge = InvariantChecker()
    timeline = recording.play(judge)
    assert timeline.step == result.finding.step
    assert timeline.world.judge is not None
    assert timeline.world.judge.violations == result.checker.violations != ()


def test_seeds_vary_the_faults_sizes_and_profiles():
    plans = [draw_plan(seed) for seed in range(1, 200)]
    assert {name for plan in plans for name in plan.features} == {"healthy", KEYS, *FEATURES}
    assert {plan.members for plan in plans} == {1, 2, 3, 4, 5, 7}
    assert {plan.profile for plan in plans} == {"paper", "etcd-3.3", "etcd-3.5"}


@pytest.mark.parametrize("hint", HINTS)
def test_hint_selects_the_disk_kind_or_a_feature_of_the_plan(hint: str):
    plan = draw_plan(3, hint)
    assert hint in ("any", "shipped", plan.disks) or hint in plan.features


def test_some_runs_use_file_disks_and_torn_writes():
    plans = [draw_plan(seed) for seed in range(1, 200)]
    assert 30 <= sum(plan.disks == FILES for plan in plans) <= 70
    crashing = [p for p in plans if p.disks == FILES and "crashes" in p.features]
    decisions = run(replace(crashing[0], steps=2_000)).decisions
    torn = [decision for decision in decisions if isinstance(decision, Crash) and decision.torn]
    assert torn


@pytest.mark.parametrize(("removed", "is_excused"), [("S1", True), ("S2", False)])
def test_a_cluster_of_two_may_get_stuck_only_if_its_leader_removes_itself(removed, is_excused):
    commands = ["elect S1", f"change S1 -{removed}", "run until S1 committed 2", "cut 1|2"]
    start = StartState("two", default_setup(2), parse_commands([*commands, "run 50 ms"]))
    world, _ = start.reach()
    assert world.member(2).raft.configuration.voters == (1, 2), "S2 has missed the commit"
    assert is_unrecoverable(world, world.judge) == is_excused


def test_a_later_leader_may_get_stuck_by_committing_its_own_removal():
    commands = ["elect S1", "change S1 -S2", "run until S1 committed 2", "crash S1", "restart S1"]
    commands += ["time out S2", "run until S2 committed 3", "cut 1|2", "run 50 ms"]
    world, _ = StartState("two", default_setup(2), parse_commands(commands)).reach()
    assert world.member(1).raft.configuration.voters == (1, 2), "S1 has forgotten its commit"
    assert is_unrecoverable(world, world.judge)

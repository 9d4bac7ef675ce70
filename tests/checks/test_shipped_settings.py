"""The checks run the settings that servers and new clusters have."""

from dataclasses import replace

import pytest

from learnetcd.checks.jobs import seeds
from learnetcd.checks.model.model_checker import Search
from learnetcd.checks.model.moves import Bounds
from learnetcd.checks.model.start_states import server_start_states
from learnetcd.checks.random_runs.swarm import SwarmRun, run
from learnetcd.checks.random_runs.swarm_plans import SHIPPED, add_shipped_settings, draw_plan
from learnetcd.checks.random_runs.verdict import TIMEOUT_ELECTIONS
from learnetcd.etcd.member.request import MembershipRequest
from learnetcd.etcd.raft.config import SERVER_SETTINGS
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.etcd.server.options.raft_config import build_raft_config
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.stepping.simulator.decisions import Submit
from learnetcd.stepping.simulator.live_recorder import changed_settings
from learnetcd.stepping.simulator.setup import FILES, VALUES, Setup
from learnetcd.stepping.simulator.world import World


def first_plan_with(settings):
    for seed in range(1, 100):
        plan = draw_plan(seed)
        add_shipped_settings(plan)
        if settings.items() <= plan.settings.items() and plan.members > 2:
            return plan
    raise AssertionError(f"no plan has {settings}")


def test_a_server_changes_no_setting_that_the_checks_leave_out():
    changed = dict(changed_settings(build_raft_config(Settings()), "etcd-3.3"))
    del changed["snapshot_entries"], changed["request_timeout_ms"]  # each plan has its own
    assert changed == SERVER_SETTINGS


@pytest.mark.parametrize("settings", [SERVER_SETTINGS, {"step_work": 2}, {"paper_timer": True}])
def test_the_swarm_passes_with_shipped_settings(settings):
    assert run(replace(first_plan_with(settings), steps=1500)).finding is None


def test_the_swarms_command_adds_the_shipped_settings():
    plan = first_plan_with(SERVER_SETTINGS)
    result = run(plan)
    report = seeds.run_swarm_seed(plan.seed)
    assert (report["steps"], report["entries"]) == (result.steps, result.committed)


def test_a_member_that_joins_after_the_faults_gets_time_to_catch_up():
    """S2 starts late, and copies the whole log with one entry in each round trip."""
    plan = replace(draw_plan(1, "healthy"), members=1, election_ms=100, network_ms=(20, 20))
    plan.settings.update(max_append_bytes=0, max_inflight_appends=1)
    plan.intervals_ms = {"put": 10}
    plan.steps = 800
    late = SwarmRun(plan)
    late._run_with_faults()
    add = MembershipRequest(ConfigChange((Change(ChangeKind.ADD_LEARNER, 2),)))
    late.world.decide(Submit(1, late.world.clients.last_id + 1, add))
    repaired_at = late.world.now
    late._settle()
    assert late.world.now - repaired_at > TIMEOUT_ELECTIONS * plan.election_ms
    assert late.world.member(2).applied_index == late.committed


@pytest.mark.parametrize("broken", [(), ("one-vote",)])
def test_the_model_checker_tells_a_sound_server_from_a_broken_one(broken):
    start = server_start_states(Setup(broken_rules=broken))[0]
    assert start.reach()[0].config(1).hold_proposals
    search = Search(depth=5)
    list(search.rounds([start], Bounds(writes=1, crashes=0), seed=1))
    assert bool(search.counterexample) == bool(broken)


@pytest.mark.parametrize("seed", [31, 50])
def test_correct_code_survives_reboots(seed):
    """With `crash_mutants` C03 and C04, in this order, these runs fail."""
    plan = draw_plan(seed, SHIPPED)
    assert "reboots" in plan.features
    assert run(plan).finding is None


@pytest.mark.parametrize("seed", [8, 17, 22])
def test_correct_code_survives_interrupted_installations(seed):
    """With `crash_mutants` C09, C07 and C08, in this order, these runs fail."""
    plan = draw_plan(seed, SHIPPED)
    assert "installations" in plan.features
    assert run(plan).finding is None


def test_both_kinds_of_disk_agree_on_interrupted_installations():
    on_values = run(replace(draw_plan(17, SHIPPED), disks=VALUES, steps=1500))
    on_files = World(replace(on_values.setup, disks=FILES))
    for decision in on_values.decisions:
        on_files.decide(decision)
    assert on_files.checkpoint_digest() == on_values.world.checkpoint_digest()

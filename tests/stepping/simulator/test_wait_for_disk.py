"""With `wait_for_disk`, slow disks and networks have the effects that they have on etcd.

`make long` repeats the measurements on the real etcd (tests/oracle/timing.py).
"""

from dataclasses import replace

import pytest

from learnetcd.checks.random_runs import swarm
from learnetcd.checks.random_runs.swarm_plans import SwarmPlan, draw_plan
from tests.stepping.simulator.timing import CASES, FAST_MS, simulate


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_the_simulator_agrees_with_etcd(case):
    outcome = simulate(case)
    assert outcome.agrees_with(case.etcd), outcome


@pytest.mark.parametrize("case", [case for case in CASES if case.slow_disks == (1,)])
def test_without_the_setting_a_slow_leader_is_harmless(case):
    outcome = simulate(case, wait_for_disk=False)
    assert (outcome.failed, outcome.new_terms) == (0, 0)
    assert outcome.median_ms < FAST_MS


@pytest.mark.parametrize("seed", range(4))
def test_random_faults_break_no_invariant(seed, monkeypatch):
    usual = SwarmPlan.setup

    def waiting(plan):
        return replace(usual(plan), knobs=(*usual(plan).knobs, ("wait_for_disk", True)))

    monkeypatch.setattr(SwarmPlan, "setup", waiting)
    assert swarm.run(draw_plan(seed)).finding is None

"""The swarm's monitor: its runs reach what it checks, and it tells good histories from bad ones."""

from dataclasses import replace
from functools import cache

import pytest

from learnetcd.checks.random_runs import watchers
from learnetcd.checks.random_runs.swarm import SwarmRun, run
from learnetcd.checks.random_runs.swarm_plans import SHIPPED, draw_plan
from learnetcd.checks.random_runs.verdict import find_unexpired
from learnetcd.etcd.wire.rpcpb.lease import LeaseKeepAliveResponse
from learnetcd.etcd.wire.rpcpb.watch import WatchResponse
from learnetcd.old_files import engine_1
from learnetcd.stepping.simulator.decisions import CommitBackend

SEED = 13


@cache
def sound_run() -> SwarmRun:
    plan = draw_plan(SEED, SHIPPED)
    assert "long terms" in plan.features
    return run(plan)


def test_a_run_renews_leases_in_time_and_too_late_and_all_of_them_end():
    result = sound_run()
    assert result.finding is None
    responses = [getattr(one.answer, "response", None) for one in result.world.clients.values()]
    ttls = [one.TTL for one in responses if isinstance(one, LeaseKeepAliveResponse)]
    assert sum(ttl > 0 for ttl in ttls) >= 10
    assert 0 in ttls
    assert find_unexpired(result.world) == ""


def test_leases_end_after_a_late_election_of_a_leader_that_appends_no_no_op():
    result = run(draw_plan(1313, SHIPPED))
    assert not result.world.config(1).empty_entry
    assert result.finding is None
    assert find_unexpired(result.world) == ""


def test_a_run_commits_backends_and_cancels_compacted_watchers():
    result = sound_run()
    assert any(isinstance(decision, CommitBackend) for decision in result.decisions)
    notices = [notice for record in result.world.clients.values() for notice in record.notices]
    assert any(isinstance(notice, WatchResponse) and notice.canceled for notice in notices)


def test_a_server_of_engine_1_calls_a_live_lease_expired(monkeypatch):
    plan = draw_plan(SEED, SHIPPED)
    old = engine_1.with_corrections(replace(plan.setup(), engine=1))
    monkeypatch.setattr(type(plan), "setup", lambda _: old)
    assert run(plan).finding.check == "renewal"


@pytest.mark.parametrize(
    "tamper",
    [lambda changes: changes[::2], lambda changes: changes * 2, lambda changes: changes[::-1]],
    ids=["invented", "skipped", "reordered"],
)
def test_events_that_differ_from_the_history_are_reported(tamper, monkeypatch):
    result = sound_run()
    monkeypatch.setattr(result.monitor, "v3_changes", tamper(result.monitor.v3_changes))
    assert "where the history has" in watchers.check_events(result.world, result.monitor)


def test_the_monitor_does_not_change_a_run():
    unmonitored = run(replace(draw_plan(SEED, SHIPPED), is_monitored=False))
    assert sound_run().decisions[: unmonitored.steps] == unmonitored.decisions


def test_the_runs_of_exercises_are_not_monitored():
    assert SwarmRun(draw_plan(SEED, "any")).monitor is None

"""The tests of the third stage, persistence: members crash and restart from their disks."""

from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.stages.elections import (
    candidates_in_step,
    first_leader,
    rival_asks_again,
)
from learnetcd.checks.raft_lab.stages.lab_test import FAULTS, Stage
from learnetcd.checks.raft_lab.stages.replication import diverge, lagging_follower

STAGE = Stage(has_log=True)


@STAGE.test("all members restart")
def _power_failure(run: Driver) -> None:
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=2)
    run.restart("m1", "m2", "m3")


@STAGE.test("a voter restarts during an election")
def _voter_restarts(run: Driver) -> None:
    run.time_out("m1", "m2")
    run.deliver_link("m1", "m3")
    run.deliver_link("m3", "m1")
    run.restart("m3")
    run.exchange("m2", "m3")


@STAGE.test("a candidate restarts after winning")
def _candidate_restarts(run: Driver) -> None:
    run.time_out("m1", "m2")
    run.exchange("m1", "m3")
    run.restart("m1")
    run.deliver_link("m2", "m1")
    run.deliver_latest("m1", "m2")


@STAGE.test("a member restarts after its entries were replaced")
def _restart_after_conflict(run: Driver) -> None:
    diverge(run)
    run.replicate("m2", "m1")
    run.restart("m1")


@STAGE.test("a voter restarts between two requests")
def _restart_between_requests(run: Driver) -> None:
    candidates_in_step(run, restarts=True)


@STAGE.test("a voter restarts after hearing from the winner")
def _restart_before_rival(run: Driver) -> None:
    rival_asks_again(run, restarts=True)


@STAGE.test("replies reach a leader that has restarted")
def _replies_after_restart(run: Driver) -> None:
    lagging_follower(run)
    run.elect("m2", "m3")
    run.replicate("m2", "m1", "m3")
    run.restart("m2")
    run.repeat_link("m3", "m2")
    run.repeat_link("m1", "m2")


@STAGE.test("the power fails in the middle of a write")
def _torn_write(run: Driver) -> None:
    first_leader(run)
    for saved_records in range(3):
        run.replicate("m1", "m2", commands=2)
        run.propose("m1", 2)
        run.time_out("m1")
        for packet in run.in_flight("m1", "m2"):
            run.deliver(packet, torn_at=saved_records)


@STAGE.test("random restarts", sizes=(3, 3, 3, 5), seeds=64)
def _random_restarts(run: Driver) -> None:
    run.inject_faults(35, **FAULTS, timeout=1, restart=3)


@STAGE.test("random power failures in the middle of a write", seeds=32)
def _random_torn_writes(run: Driver) -> None:
    run.inject_faults(35, **FAULTS, torn_write=4)

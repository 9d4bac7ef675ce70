"""The tests of the first stage, elections. They never look at the log."""

from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.progress import Goal
from learnetcd.checks.raft_lab.stages.lab_test import CATCH_UP_MESSAGES, Stage, variant_of

QUIET_TICKS = 45
OLD_HEARTBEATS = Goal(absent="m1 m2", deposed="m1")

STAGE = Stage(has_log=False)


@STAGE.test("three members elect a leader and keep it", Goal(quiet_ticks=QUIET_TICKS))
def no_faults(run: Driver) -> None:
    """Leave the cluster as it has started."""


STAGE.test("a single member elects itself", sizes=(1,))(no_faults)


@STAGE.test("a failed leader is replaced", Goal(absent="m1", quiet_ticks=QUIET_TICKS))
def first_leader(run: Driver) -> None:
    """Elect m1 with all votes."""
    run.elect("m1", "m2", "m3")
    run.exchange("m1", "m2", "m3")


@STAGE.test("two candidates ask for the same vote")
def _two_candidates(run: Driver) -> None:
    run.time_out("m1", "m2")
    run.exchange("m1", "m3")
    run.replicate("m1", "m3")
    run.exchange("m2", "m3")
    run.exchange("m1", "m2")


def candidates_in_step(run: Driver, restarts: bool = False) -> None:
    """m1 and m2 ask m3 for its vote at the same time."""
    run.time_out("m1", "m2")
    for _ in range(2):  # a design may ask for support before it asks for votes
        run.deliver_link("m1", "m3")
        if restarts:
            run.restart("m3")
        run.deliver_link("m2", "m3")
        run.deliver_link("m3", "m1")
        run.deliver_link("m3", "m2")


STAGE.test("two candidates advance in step")(candidates_in_step)


@STAGE.test("a split vote is resolved", Goal(quiet_ticks=QUIET_TICKS))
def _split_vote(run: Driver) -> None:
    run.time_out("m1", "m2", "m3")
    run.exchange("m1", "m2", "m3")


@STAGE.test("a deposed leader returns")
def _deposed_leader(run: Driver) -> None:
    first_leader(run)
    run.elect("m2", "m3")
    run.exchange("m2", "m3")
    run.time_out("m1")
    run.exchange("m1", "m3")


@STAGE.test("half of a cluster elects no leader", sizes=(4,))
def _two_halves(run: Driver) -> None:
    run.time_out("m1", "m3")
    run.exchange("m1", "m2")
    run.exchange("m3", "m4")


@STAGE.test("a vote arrives twice", sizes=(5,))
def _repeated_vote(run: Driver) -> None:
    run.time_out("m1")
    run.exchange("m1", "m2")
    run.repeat_link("m2", "m1")
    run.elect("m3", "m4", "m5")


@STAGE.test("a vote arrives one term late")
def _late_vote(run: Driver) -> None:
    run.time_out("m1")
    run.deliver_link("m1", "m2")
    run.time_out("m1", "m3")
    run.elect("m3", "m2")
    run.deliver_link("m2", "m1")


@STAGE.test("a vote request arrives one term late")
def _late_request(run: Driver) -> None:
    run.time_out("m1", "m1", "m2")
    run.elect("m2", "m3")
    run.deliver_link("m1", "m3")
    run.deliver_link("m3", "m1")


@STAGE.test("a candidate tries again with other voters", sizes=(5,))
def _second_campaign(run: Driver) -> None:
    run.time_out("m1")
    run.exchange("m1", "m2")
    run.time_out("m1")
    run.exchange("m1", "m3")
    run.time_out("m4")
    run.elect("m4", "m2", "m5")


def rival_asks_again(run: Driver, compacts: bool = False, restarts: bool = False) -> None:
    """m3 elects m1, and m2 asks for the same vote after each message between the two.

    m3 lags, because once it has an entry of m1's term, its log hides a forgotten vote.
    """
    run.elect("m1", "m2")
    commands = 2 if run.cluster.setup.has_log else 0
    run.replicate("m1", "m2", commands=commands)
    if compacts:
        run.compact("m1")
    run.campaign("m2", "m3")
    run.deliver_link("m2", "m1")
    if run.members["m1"].role == "leader":  # it ignores candidates, but not a rejection
        run.converse("m1", "m2", 2, since=run.cluster.next_id)
    run.campaign("m2", "m3")
    requests = run.in_flight("m2", "m3")[-1:]
    since = run.cluster.next_id
    run.campaign("m1", "m3")
    for _ in range(CATCH_UP_MESSAGES):
        run.converse("m1", "m3", 1, since)
        if run.members["m1"].role == "leader":
            if restarts:
                run.restart("m3")
            elif variant_of(run, 2) == 1:  # some designs ignore candidates until they time out
                run.time_out("m3")
            for packet in requests:
                run.deliver(packet)
            run.deliver_link("m3", "m2")


STAGE.test("a rival asks a voter that knows the winner", seeds=4)(rival_asks_again)


@STAGE.test("random timeouts on a faulty network", sizes=(3, 3, 4, 5), seeds=120)
def _random_elections(run: Driver) -> None:
    run.inject_faults(30, timeout=3, delivery=5, late_delivery=2, election=1)


@STAGE.test("a deposed leader's heartbeats keep arriving", OLD_HEARTBEATS, sizes=(5,))
def second_leader(run: Driver) -> None:
    """m1 sends a round of heartbeats, and m2 replaces it before they arrive."""
    run.elect("m1", "m2", "m3")
    run.time_out("m1")
    run.elect("m2", "m3", "m4", "m5")


@STAGE.test("a deposed leader no longer names itself", Goal(checks_self_naming=True), seeds=4)
def _deposed_without_a_successor(run: Driver) -> None:
    """m1 learns of a later term, from a request or a reply, before it hears of any leader."""
    first_leader(run)
    run.campaign("m2", "m3")
    if variant_of(run, 2) == 0:
        run.deliver_link("m2", "m1")
    else:
        run.deliver_link("m2", "m3")
        run.time_out("m1")
        run.exchange("m1", "m3")

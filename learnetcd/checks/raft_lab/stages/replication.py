"""The tests of the second stage, log replication. They never restart a member."""

from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.progress import Goal
from learnetcd.checks.raft_lab.stages import late_replies
from learnetcd.checks.raft_lab.stages.elections import (
    OLD_HEARTBEATS,
    first_leader,
    no_faults,
    second_leader,
)
from learnetcd.checks.raft_lab.stages.lab_test import (
    CATCH_UP_MESSAGES,
    EVERY_MAJORITY,
    FAULTS,
    Stage,
    variant_of,
)

STAGE = Stage(has_log=True)

STAGE.test("a command is committed on every member")(no_faults)
STAGE.test("a single member commits by itself", sizes=(1,))(no_faults)
STAGE.test("a follower forwards a command", Goal(through_follower=True))(no_faults)
STAGE.test("a majority commits without the rest", Goal(absent="m3"))(first_leader)


@STAGE.test("a new leader catches up a lagging follower", Goal(absent="m1"))
def lagging_follower(run: Driver) -> None:
    """m1 commits three commands that m3 lacks."""
    first_leader(run)
    run.replicate("m1", "m2", commands=3)


@STAGE.test("a lagging follower starts an election")
def _lagging_candidate(run: Driver) -> None:
    lagging_follower(run)
    run.elect("m3", "m2")


def diverge(run: Driver) -> None:
    """Give m1 a long uncommitted log, and let m2 commit a shorter one with m3."""
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.propose("m1", 4)
    run.elect("m2", "m3")
    run.replicate("m2", "m3", commands=1)


@STAGE.test("a deposed leader's entries are replaced")
def _conflicting_entries(run: Driver) -> None:
    diverge(run)
    run.elect("m3", "m2")
    run.replicate("m3", "m2", commands=1)
    run.replicate("m3", "m1")


@STAGE.test("a heartbeat reaches a follower with extra entries")
def _extra_entries(run: Driver) -> None:
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.propose("m1", 2)
    run.elect("m2", "m3")
    run.time_out("m2")
    run.exchange("m1", "m2")
    run.propose("m2")


@STAGE.test("a long but outdated log starts an election")
def _outdated_candidate(run: Driver) -> None:
    diverge(run)
    run.elect("m1", "m3")


@STAGE.test("old requests and replies arrive again")
def _repeated_messages(run: Driver) -> None:
    first_leader(run)
    for _ in range(3):
        run.replicate("m1", "m2", commands=1)
    run.repeat_link("m1", "m2")
    run.repeat_link("m2", "m1")


@STAGE.test("an entry of an earlier term reaches a majority (Figure 8)")
def _figure_8(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1")
    run.elect("m3", "m2")
    run.propose("m3")
    run.elect("m1", "m2")
    run.replicate("m1", "m2")


@STAGE.test("a follower has conflicting entries of two terms")
def _two_conflicting_terms(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1", 8)
    run.elect("m2", "m3")
    run.propose("m2")
    run.elect("m1", "m3")
    run.propose("m1")
    run.elect("m2", "m3")
    run.replicate("m2", "m3", commands=1)
    run.elect("m3", "m2")


@STAGE.test("a leader is elected for a second time", sizes=(5,))
def _second_leadership(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=5)
    run.elect("m3", "m4", "m5")
    run.replicate("m3", "m1", commands=1)
    run.elect("m1", "m4", "m5")
    run.replicate("m1", "m4", commands=1)
    run.repeat_link("m2", "m1")


@STAGE.test("a late rejection makes the leader resend old entries")
def _late_rejection(run: Driver) -> None:
    first_leader(run)
    run.propose("m1")
    run.time_out("m1")
    run.deliver_link("m1", "m2")
    run.deliver_link("m1", "m3")
    old_requests = [packet for packet in run.cluster.messages if packet.link == ("m1", "m3")]
    run.elect("m3", "m2")
    run.propose("m3")
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=1)
    run.replicate("m3", "m2")
    since = run.cluster.next_id
    for packet in old_requests:
        run.deliver(packet)
    run.exchange("m1", "m3", since=since)


@STAGE.test("a request from the leader's earlier term arrives")
def _request_of_earlier_term(run: Driver) -> None:
    run.elect("m1", "m2")
    run.time_out("m1")
    old_requests = run.in_flight("m1", "m3")
    run.elect("m3", "m2")
    run.propose("m3", 5)
    run.elect("m1", "m2")
    for packet in run.in_flight("m1", "m3"):  # m3 learns the term, but gets no entries
        if run.members["m3"].term < run.members["m1"].term:
            run.deliver(packet)
    for packet in old_requests:
        run.deliver(packet)
    run.propose("m1")
    run.deliver_link("m3", "m1")
    run.replicate("m1", "m3")
    run.repeat_link("m1", "m3")
    run.deliver_link("m3", "m1")
    run.propose("m1")


@STAGE.test("a rejection reaches a deposed leader")
def _rejection_after_deposal(run: Driver) -> None:
    lagging_follower(run)
    run.elect("m2", "m1")
    run.time_out("m3", "m3", "m2")
    run.deliver_latest("m2", "m3")
    run.deliver_latest("m3", "m2")
    run.time_out("m2")
    run.exchange("m2", "m3")


@STAGE.test("a follower learns of a commit, but its replies are lost")
def lost_replies(run: Driver) -> None:
    """m3 lags, and its replies to the next heartbeat stay in flight."""
    lagging_follower(run)
    run.time_out("m1")
    run.deliver_link("m1", "m3")


def lose_one_message(run: Driver, leader: str, follower: str) -> None:
    """Let a follower catch up partway. What is in flight when the script ends is lost."""
    count = 1 + variant_of(run, CATCH_UP_MESSAGES)
    run.converse(leader, follower, count, since=run.cluster.next_id)


@STAGE.test(
    "any one message is lost while a log is repaired",
    Goal(absent="m3"),
    seeds=2 * CATCH_UP_MESSAGES,
)
def _loss_during_repair(run: Driver) -> None:
    diverge(run)
    lose_one_message(run, "m2", "m1")


@STAGE.test("a member that knows no leader gets a command")
def _command_without_leader(run: Driver) -> None:
    run.propose("m2")
    first_leader(run)
    run.time_out("m2")
    run.propose("m2")
    run.deliver_link("m2", "m1")
    run.propose("m1")


@STAGE.test("a forwarded command reaches a deposed leader")
def _late_command(run: Driver) -> None:
    first_leader(run)
    run.replicate("m1", "m2", "m3")
    run.propose("m3")
    run.elect("m2", "m1")
    run.replicate("m2", "m1", commands=1)
    run.deliver_link("m3", "m1")


@STAGE.test("three of four members commit", Goal(absent="m4"), sizes=(4,))
def _four_members(run: Driver) -> None:
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=1)


STAGE.test("any majority recovers from conflicting logs", seeds=EVERY_MAJORITY)(diverge)


def _diverge_within_a_term(run: Driver) -> None:
    """m3 leads. The start of m1's log matches, but m1 does not know that it is committed."""
    run.elect("m1", "m2", "m3")
    run.replicate("m1", "m2", commands=2)
    run.propose("m1", 6)
    run.elect("m2", "m3", "m4")
    run.replicate("m2", "m3", "m4", commands=1)
    run.elect("m3", "m2", "m4")


@STAGE.test("the leader backs up further than the conflict", sizes=(5,))
def _overshoot(run: Driver) -> None:
    _diverge_within_a_term(run)
    run.replicate("m3", "m2", commands=1)
    for _ in range(4):
        run.replicate("m3", "m1")


late_replies.add_test(
    STAGE,
    "a reply arrives after the leader has moved on",
    [late_replies.Case(change=change, has_snapshot=False) for change in late_replies.CHANGES],
)


@STAGE.test("a series of leaders leaves different logs", sizes=(3, 5), seeds=44)
def _many_leaders(run: Driver) -> None:
    run.inject_faults(6, term=1)


@STAGE.test("random commands on a faulty network", sizes=(3, 3, 3, 5), seeds=120)
def _random_replication(run: Driver) -> None:
    run.inject_faults(35, **FAULTS)


STAGE.test("a command commits despite old heartbeats", OLD_HEARTBEATS, sizes=(5,))(second_leader)


@STAGE.test("a heartbeat also arrives without its entries", seeds=6, adds_empty_heartbeats=True)
def _empty_heartbeat(run: Driver) -> None:
    """m1 has extra entries. It must not acknowledge them, commit them, or take them for a match."""
    first_leader(run)
    run.replicate("m1", "m2", "m3", commands=1)
    run.time_out("m1")
    run.propose("m1", 2)
    run.elect("m2", "m3")
    leader = "m2"
    variant = variant_of(run, 3)
    if variant >= 1:  # the leader has committed another entry in their place
        run.replicate("m2", "m3", commands=1)
    if variant == 2:  # and the heartbeat follows that entry
        leader = "m3"
        run.elect("m3", "m2")
    run.time_out(leader)
    run.deliver_latest(leader, "m1")
    run.deliver_latest("m1", leader)


@STAGE.test("an old request is rejected after the leader's log has shrunk")
def _rejection_beyond_the_log(run: Driver) -> None:
    run.elect("m1", "m2")
    run.propose("m1", 8)
    run.campaign("m2", "m3")
    run.elect("m1", "m2")
    run.time_out("m1")
    old_requests = run.in_flight("m1", "m3")
    run.elect("m2", "m3")
    run.replicate("m2", "m1", "m3", commands=1)
    run.elect("m1", "m3")
    for packet in reversed(old_requests):
        run.deliver(packet)
        run.deliver_latest("m3", "m1")
        run.time_out("m1")

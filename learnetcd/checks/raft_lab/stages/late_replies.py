"""Tests that delay a follower's reply until the leader's state has changed.

A leader that reads a reply with its present state, instead of the request's, credits the follower
with what it never got. The leader is m1, and the follower is m3. Afterward, m2 stays down, so
nothing is committed unless m3 catches up.
"""

from collections.abc import Sequence
from itertools import product
from typing import NamedTuple

from learnetcd.checks.raft_lab.driver import Driver
from learnetcd.checks.raft_lab.progress import Goal
from learnetcd.checks.raft_lab.stages.lab_test import Stage

ROUND_TRIPS = 3
"""How many of the follower's successive replies are delayed, each in a run of its own."""
FOLLOWERS = ("lags", "lags behind a new leader", "conflicts")
CHANGES = ("append", "commit", "election", "later replies")


class Case(NamedTuple):
    """How the leader begins, and what happens to it while the reply is delayed."""

    has_snapshot: bool
    change: str
    """One of `CHANGES`, or "snapshot"."""


def add_test(stage: Stage, name: str, cases: Sequence[Case]) -> None:
    """Add a test with a seed for each combination of a case, a follower and a delayed reply."""
    runs = list(product(cases, FOLLOWERS, range(ROUND_TRIPS)))

    @stage.test(name, Goal(absent="m2"), seeds=len(runs))
    def script(run: Driver) -> None:
        (has_snapshot, change), follower, round_trips = runs[run.cluster.setup.seed % len(runs)]
        _leave_behind(run, follower)
        if has_snapshot:
            run.compact("m1")
        since = run.cluster.next_id
        run.converse("m1", "m3", 2 * round_trips, since)
        run.time_out("m1")
        for packet in run.in_flight("m1", "m3"):
            if packet.cause >= since:
                run.deliver(packet)
        replies = [packet for packet in run.in_flight("m3", "m1") if packet.cause >= since]
        _change(run, change)
        for packet in replies:
            run.deliver(packet)


def _leave_behind(run: Driver, follower: str) -> None:
    if follower == "conflicts":
        run.elect("m3", "m2")
        run.propose("m3", 2)
    run.elect("m1", "m2")
    run.replicate("m1", "m2", commands=2)
    if follower != "lags":
        _change(run, "election")
        run.replicate("m1", "m2", commands=1)


def _change(run: Driver, change: str) -> None:
    if change == "append":
        run.propose("m1", 2)
    elif change == "election":
        run.elect("m2", "m1")
        run.elect("m1", "m2")
    elif change == "later replies":
        run.replicate("m1", "m3", commands=1)
    else:  # "commit", with which "snapshot" also begins
        run.replicate("m1", "m2", commands=2)
    if change == "snapshot":
        run.compact("m1")

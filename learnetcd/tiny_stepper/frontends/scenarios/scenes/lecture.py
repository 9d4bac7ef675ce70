"""The scene of the lecture `election`. Users' copies of that count its captions, so add none."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    have_one_log,
    is_acknowledged,
    leads,
    start_write,
    terms,
    wait_for_candidates,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command

ISOLATED_MS = 8000
"""Longer than three election timeouts."""

HEARTBEATS = "Nothing else keeps a follower from starting an election."
ONE_VOTE = "A member has one vote per term, and a candidate spends it on itself."
COMMITTED = "An entry is committed once a majority has it on disk, and two of three are a majority."
NO_ROLE = "A member stores its term, its vote and its log. It always restarts as a follower."
RESTRICTION = "S2's last entry is from term 1, and the voters' from term 3. The later term wins."
MAJORITY = (
    "Every majority includes S1 or S3. Both have x=1, and reject a candidate whose log is behind "
    "their own."
)
NOTHING_LOST = (
    "x=1 was on a majority, so only a member that had it could win. A leader brings every "
    "follower's log up to date."
)


@scene("Leader election", hides=("stores",))
def leader_election(driver: Driver) -> Script:
    """A leader is elected, a vote is split, and a member with an outdated log cannot win."""
    yield from _first_election(driver)
    yield from _split_vote(driver)
    yield from _isolate_old_leader(driver)
    yield from _outdated_candidate(driver)


def _first_election(driver: Driver) -> Script:
    yield from driver.set_timers(S1=1400, S2=1100, S3=1800)
    driver.say("Three followers, and no leader. Each waits for its election timer.")
    yield from wait_for_candidates(driver, S2)
    driver.say(
        "S2 times out first. It starts term 1, and asks the others for their votes.",
        _current_terms(driver) == [0, 1, 0],
    )
    yield from driver.deliver(S2, S1)
    driver.say(
        "S1 votes for S2. The request to S3 is still on its way.",
        driver[S1].voted_for == S2,
        driver[S3].term == 0,
    )
    yield from driver.deliver(S1, S2)
    driver.say(
        "Two of three votes are enough. S3 has not even heard of the election.",
        leads(driver, S2, term=1),
        driver[S3].term == 0,
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S1].commit_index == driver[S3].commit_index == 1)
    yield from driver.run(0)
    yield Command("step")  # to the next heartbeats
    driver.say(
        "S2 commits its no-op, and sends heartbeats. Each one resets a follower's timer.",
        driver[S1].commit_index == driver[S3].commit_index == 1,
        why=HEARTBEATS,
    )


def _split_vote(driver: Driver) -> Script:
    yield from driver.run(0)
    yield from driver.set_timers(S1=1200, S3=1200)
    yield from driver.crash(S2)
    driver.say("S2 crashes. Nobody is notified, but the heartbeats stop.")
    yield from wait_for_candidates(driver, S1, S3)
    driver.say(
        "S1 and S3 time out together, and both start term 2.",
        driver[S1].term == driver[S3].term == 2,
    )
    yield from driver.run(0)
    yield from driver.set_timers(S1=1800, S3=1300)
    driver.say(
        "Each has voted for itself, and rejects the other. This is a split vote.",
        (driver[S1].voted_for, driver[S3].voted_for) == (S1, S3),
        not driver.moment.leader,
        why=ONE_VOTE,
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S3].term == 3, NO_LEADER)
    yield from driver.sync()
    driver.say(
        "The new timeouts are random, so one runs out first. Term 3 begins.", driver[S1].term == 2
    )
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    yield from driver.sync()
    driver.say(
        "S1 moves to term 3, and votes for S3. The split vote cost only time.",
        driver[S1].voted_for == S3,
        leads(driver, S3, term=3),
    )


def _isolate_old_leader(driver: Driver) -> Script:
    yield from driver.run(0)
    write = yield from start_write(driver, S3, "x=1")
    yield from driver.serve(write)
    yield from driver.wait(lambda: driver[S1].commit_index == 3)
    yield from driver.run(0)
    driver.say(
        "S3 commits a client's x=1 with S1's help. S2 misses it.",
        is_acknowledged(driver, write),
        terms(driver, S1) == terms(driver, S3) == [1, 3, 3],
        why=COMMITTED,
        about="advance_commit",
    )
    yield from driver.isolate(S2)
    driver.say("A network partition isolates S2, which is still down.", not driver[S2].is_up)
    yield from driver.restart(S2)
    driver.say(
        "S2 restarts as a follower. It remembers term 1, but not its role.",
        (driver[S2].role, driver[S2].term) == ("follower", 1),
        why=NO_ROLE,
    )
    yield from driver.run(ISOLATED_MS, lambda: driver[S2].term >= 4)
    yield from driver.run(0)
    driver.say(
        "No heartbeat reaches S2, so it times out three times, and reaches term 4.",
        _current_terms(driver) == [3, 4, 3],
        about="start_election",
    )


def _outdated_candidate(driver: Driver) -> Script:
    yield from driver.run(900)  # less than any election timeout
    yield Command("heal")
    yield from driver.time_out(S2)
    yield from driver.sync()
    driver.say(
        "The partition heals just as S2 asks for votes in term 5.",
        driver[S2].term == 5,
        leads(driver, S3, term=3),
    )
    yield from driver.deliver(S2, S1)
    yield from driver.deliver(S2, S3)
    driver.say(
        "S1 and S3 adopt term 5, so S3 steps down. Both say no.",
        _is_rejected(driver, term=5),
    )
    yield from driver.run(0)
    yield from driver.set_timers(S1=1400, S2=1000, S3=1800)
    driver.say(
        "S2's log is less up to date, so it gets no vote. It waits for its timer.",
        _is_rejected(driver, term=5),
        why=RESTRICTION,
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S2].term == 6, NO_LEADER)
    yield from driver.sync()
    driver.say(
        "S2 times out first again, and asks for votes in term 6.",
        _current_terms(driver) == [5, 6, 5],
    )
    yield from driver.deliver(S2, S1)
    yield from driver.deliver(S2, S3)
    driver.say(
        "S2 still lacks x=1, so both reject it again.",
        _is_rejected(driver, term=6),
        about="handle_vote_request",
    )
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    yield from driver.sync()
    driver.say(
        "Only a member that has x=1 can win. S1 does, in term 7.",
        leads(driver, S1, term=7),
        why=MAJORITY,
    )
    yield from driver.wait(lambda: have_one_log(driver))
    yield from driver.sync()
    driver.say(
        "S1 sends x=1 to S2. No committed write was lost.",
        have_one_log(driver),
        terms(driver, S2) == [1, 3, 3, 7],
        why=NOTHING_LOST,
        about="handle_append",
        is_key=True,
    )


def _current_terms(driver: Driver) -> list[int]:
    return [state.term for state in driver.moment.states.values()]


def _is_rejected(driver: Driver, *, term: int) -> bool:
    """Whether S2 is the candidate of a term, and the others have refused it their votes."""
    voters = [(driver[name].role, driver[name].term, driver[name].voted_for) for name in (S1, S3)]
    return driver[S2].role == "candidate" and voters == [("follower", term, "")] * 2

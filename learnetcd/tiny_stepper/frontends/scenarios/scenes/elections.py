"""The scenes of chapter 3."""

from itertools import permutations

from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    elect,
    have_one_log,
    leads,
    wait_for_candidates,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command, cutting
from learnetcd.tiny_stepper.simulator.faults import both_ways
from learnetcd.tiny_stepper.simulator.machine import NAMES

ALWAYS_GRANT = "granted = can_vote and up_to_date", "granted = True"

ANY_CANDIDATE = "This voter grants every request, whether or not it has already voted."
HEARTBEATS = "A leader's heartbeats reset the others' election timers, so that none runs out."
HIGHER_TERM = "A member that sees a higher term than its own adopts it, and becomes a follower."
RANDOM_TIMEOUTS = "The voting rules provide safety. Random timeouts only make an election end soon."
SAVED_STATE = "A member saves its term, its vote and its log, but not its role."
TIMER_RUNS_ON = "Otherwise, a candidate that cannot win could hold back one that can, forever."


@scene("Voting for every candidate", edit=ALWAYS_GRANT, hides=("logs",))
def yes_to_everybody(driver: Driver) -> Script:
    """If members vote for every candidate, one term can have two leaders."""
    yield from driver.set_timers(S1=1200, S2=1800, S3=1200)
    driver.say("Suppose that members vote for every candidate that asks. What could go wrong?")
    yield from wait_for_candidates(driver, S1, S3)
    driver.say("S1 and S3 time out together, and both ask for votes.", driver[S2].term == 0)
    yield from driver.deliver(S1, S2)
    driver.say(
        "S2 votes for S1, whose request arrives first.",
        driver[S2].voted_for == S1,
        why=ANY_CANDIDATE,
    )
    yield from driver.deliver(S3, S2)
    driver.say("S2 votes for S3, as it did for S1.", driver[S2].voted_for == S3, why=ANY_CANDIDATE)
    yield from driver.deliver(S2, S1)
    driver.say("S1 counts two of three votes, and becomes the leader.", leads(driver, S1, term=1))
    yield from driver.deliver(S2, S3)
    driver.say(
        "S3 counts two votes too, so term 1 has two leaders.",
        leads(driver, S1, term=1),
        leads(driver, S3, term=1),
        is_key=True,
    )


@scene("Who becomes leader?", hides=("logs",))
def first_leader(driver: Driver) -> Script:
    """A candidate needs the votes of a majority, not of every member."""
    yield from driver.set_timers(S1=1400, S2=1100, S3=1800)
    driver.say("Three members, no leader. Whose election timer will run out first?")
    yield from wait_for_candidates(driver, S2)
    driver.say(
        "S2 times out, votes for itself in term 1, and asks the others for their votes.",
        (driver[S2].term, driver[S2].voted_for) == (1, S2),
    )
    yield from driver.deliver(S2, S1)
    driver.say("S1 has not voted in term 1 yet, so it votes for S2.", driver[S1].voted_for == S2)
    yield from driver.deliver(S1, S2)
    driver.say(
        "Two of three votes are a majority, so S2 leads before S3 has heard of the election.",
        leads(driver, S2, term=1),
        driver[S3].term == 0,
        is_key=True,
    )
    yield from driver.run(0)
    driver.say(
        "S3's vote no longer matters. S1 and S3 hear from S2, and follow it.",
        driver[S1].leader == driver[S3].leader == S2,
        why=HEARTBEATS,
    )
    yield from driver.set_timers(S1=1200, S3=1700)
    yield from driver.crash(S2)
    driver.say("S2 crashes. The others are not notified, but their timers are no longer reset.")
    yield from wait_for_candidates(driver, S1)
    driver.say("S1 times out, and asks for votes in term 2.", driver[S1].term == 2)
    yield from driver.deliver(S1, S3)
    driver.say("S3 votes for S1.", (driver[S3].term, driver[S3].voted_for) == (2, S1))
    yield from driver.deliver(S3, S1)
    driver.say(
        "Two of three is still a majority, so S1 leads without S2.", leads(driver, S1, term=2)
    )
    yield from driver.run(0)
    yield from driver.restart(S2)
    driver.say(
        "S2 restarts as a follower, with the term and the vote from its disk.",
        (driver[S2].role, driver[S2].term, driver[S2].voted_for) == ("follower", 1, S2),
        why=SAVED_STATE,
    )
    yield from driver.wait(lambda: have_one_log(driver))
    yield from driver.sync()
    driver.say(
        "S2 hears from S1 and follows it. The cluster has one leader again.",
        driver[S2].leader == S1,
        why=HIGHER_TERM,
    )


@scene("Votes survive a restart", hides=("logs",))
def vote_memory(driver: Driver) -> Script:
    """A vote is stored on disk, so a restarted member cannot vote twice in the same term."""
    yield cutting(both_ways(S1, S3))
    driver.say("S1 and S3 cannot reach each other. Can a restart make S2 vote for both?")
    yield from driver.time_out(S1)
    yield from driver.sync()
    driver.say("S1 times out and asks for votes in term 1.", driver[S1].term == 1)
    yield from driver.deliver(S1, S2)
    driver.say("S2 writes its vote for S1 to disk, and then sends it.", driver[S2].voted_for == S1)
    yield from driver.deliver(S2, S1)
    driver.say(
        "S1 becomes the leader. S3 has heard nothing about it.",
        leads(driver, S1, term=1),
        driver[S3].term == 0,
    )
    yield from driver.crash(S2)  # before the no-op, which would be another reason to reject S3
    driver.say("S2 crashes, and loses everything in its memory.")
    yield from driver.restart(S2)
    driver.say(
        "S2 restarts, and reads from its disk that it voted for S1.",
        driver[S2].voted_for == S1,
        why=SAVED_STATE,
    )
    yield from driver.time_out(S3)
    yield from driver.sync()
    driver.say("S3 times out and asks for votes, also in term 1.", driver[S3].term == 1)
    yield from driver.deliver(S3, S2)
    yield from driver.deliver(S2, S3)
    driver.say(
        "S2 remembers its vote and rejects S3, so term 1 keeps its one leader.",
        driver[S2].voted_for == S1,
        driver[S3].role != "leader",
        about="handle_vote_request",
        labels={S2: "its vote for S1 is on disk"},
        is_key=True,
    )


@scene("What if the vote is split?", hides=("logs",))
def split(driver: Driver) -> Script:
    """A split vote leaves a term without a leader. It costs time, but never safety."""
    yield from driver.set_timers(S1=1200, S2=1200, S3=1200)
    driver.say("By bad luck, all three members have the same election timeout.")
    yield from wait_for_candidates(driver, *NAMES)
    driver.say(
        "S1, S2 and S3 time out together, and each votes for itself.", _vote_for_self(driver)
    )
    for candidate, voter in permutations(NAMES, 2):
        yield from driver.deliver(candidate, voter)
    driver.say(
        "Each candidate has already voted for itself, so it rejects the other two.",
        _vote_for_self(driver),
    )
    yield from driver.run(0)
    driver.say("The vote is split, so term 1 has no leader.", not driver.moment.leader, is_key=True)
    yield from driver.set_timers(S1=1700, S2=1500, S3=1100)
    yield from driver.wait(lambda: driver[S3].term == 2, NO_LEADER)
    yield from driver.sync()
    driver.say(
        "The new timeouts are random, and this time S3 is first.",
        driver[S1].term == driver[S2].term == 1,
    )
    yield from driver.deliver(S3, S1)
    yield from driver.deliver(S3, S2)
    driver.say(
        "In term 2, S1 and S2 have new votes, and give them to S3.",
        driver[S1].voted_for == driver[S2].voted_for == S3,
    )
    yield from driver.deliver(S1, S3)
    driver.say("S3 counts two of three votes, and leads term 2.", leads(driver, S3, term=2))
    yield from driver.run(0)
    driver.say(
        "S1 and S2 accept S3 as leader. The split vote cost only time.",
        driver[S1].leader == driver[S2].leader == S3,
        why=RANDOM_TIMEOUTS,
    )


@scene("The timer after a rejected vote request", hides=("logs",))
def refused_timer(driver: Driver) -> Script:
    """Rejecting a vote request does not reset the voter's election timer."""
    yield from driver.time_out(S1)
    yield from driver.time_out(S3)
    yield from driver.deliver(S1, S2)
    yield from driver.crash(S1)
    yield Command("hold", S3, subject=S2)
    yield from driver.set_timers(S2=1200, S3=1900)
    driver.say(
        "S2 has voted for S1, which has crashed. S3's request is slow.", driver[S2].voted_for == S1
    )
    yield from driver.run(600)
    yield from driver.deliver(S3, S2)
    driver.say(
        "After 600 ms, S2 rejects S3, having already voted in term 1.", driver[S2].voted_for == S1
    )
    yield from wait_for_candidates(driver, S2)
    driver.say(
        "S2 times out on schedule: rejecting a vote request did not reset its timer.",
        driver.now_ms == 1200,
        why=TIMER_RUNS_ON,
        is_key=True,
    )


@scene("A higher term deposes the leader", hides=("logs",))
def higher_term_deposes(driver: Driver) -> Script:
    """A leader that sees a higher term steps down immediately."""
    yield from elect(driver, S1)
    driver.say("S1 leads term 1. What if a follower times out too early?")
    yield from driver.time_out(S3)
    yield from driver.sync()
    driver.say("S3 times out although S1 is healthy, and starts term 2.", driver[S3].term == 2)
    yield from driver.deliver(S3, S1)
    driver.say(
        "S1 sees the higher term in a vote request, and steps down at once.",
        (driver[S1].role, driver[S1].term) == ("follower", 2),
        why=HIGHER_TERM,
        is_key=True,
    )
    yield from driver.deliver(S1, S3)
    driver.say(
        "S3 wins term 2. The leader has changed, and nothing else.", leads(driver, S3, term=2)
    )


def _vote_for_self(driver: Driver) -> bool:
    return all(driver[name].voted_for == name for name in NAMES)

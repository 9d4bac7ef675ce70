"""The scenes of chapter 8.

In those of Figure 8, a message has room for one entry. Otherwise, a new leader's no-op would
travel with the old entry, and protect it.
"""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.repair import LEADER_PREVAILS
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    S5,
    acknowledge,
    elect,
    have_one_log,
    is_acknowledged,
    leads,
    start_write,
    terms,
    win_election,
)
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import Steps
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.given_logs import GivenLogs
from learnetcd.view_model.pictures import LOGS

COUNT_ANY_ENTRY = " and self.log.term_at(index) == self.term:", ":"
FIGURE_8C = GivenLogs(((1, 2, 4), (1, 2), (1, 2), (1,), (1, 3)), 4)

FIRST_ATTEMPT = "In our first attempt, an entry is committed once a majority has it on disk."
LAST_TERM = "A voter compares the terms of the last entries. Copying an entry does not renew it."
OWN_TERM = "A leader counts replicas only for entries from its own term."
UNCOMMITTED = "Raft may overwrite any entry that is not committed."
SHUT_OUT = "A majority has x=1 in a log that ends in term 3, and rejects any candidate without it."
WITH_EARLIER = "A log that has an entry also has all that precede it, so they commit together."


@scene("Figure 8: counting replicas", picture=LOGS, max_entries=1, edit=COUNT_ANY_ENTRY)
def fig8(driver: Driver) -> Script:
    """An old term's entry can be overwritten even on a majority, so counting copies is unsafe."""
    yield from elect(driver, S1)
    driver.say("Suppose that a leader commits whatever a majority has. Can it still be lost?")
    write = yield from _append_alone(driver)
    driver.say(
        "S1 is cut off and appends x=1, which reaches no other member.",
        terms(driver, S1) == [1, 1],
    )
    yield from win_election(driver, S3)
    driver.say(
        "S3 wins term 2 with S2's vote, and appends its no-op at the same index.",
        terms(driver, S3) == [1, 2],
    )
    yield from _let_rejoin(driver, S1, instead_of=S3)
    driver.say(
        "S3 is cut off before its no-op arrives. S1 reaches S2, and steps down.",
        terms(driver, S2) == [1],
    )
    yield from win_election(driver, S1)
    driver.say("S1 wins term 3 with S2's vote.", leads(driver, S1, term=3))
    yield from _copy_old_entry(driver)
    driver.say(
        "S1 copies x=1 to S2. Its own no-op must wait for the next message.",
        terms(driver, S2) == [1, 1],
    )
    yield from driver.deliver(S2, S1)
    yield from acknowledge(driver, write)
    driver.say(
        "A majority has x=1, so S1 commits it, and responds to its client.",
        driver[S1].commit_index == 2,
        why=FIRST_ATTEMPT,
        about="advance_commit",
        is_key=True,
    )
    yield from _let_rival_win(driver)
    yield from driver.run(0)
    driver.say(
        "S2 replaces x=1 with S3's entry. An acknowledged write is lost.",
        terms(driver, S2) == [1, 2, 4],
        why=LEADER_PREVAILS,
        is_key=True,
    )


@scene("Figure 8 with the commit rule", picture=LOGS, max_entries=1)
def fig8_on(driver: Driver) -> Script:
    """An old term's entry may still be overwritten, so a leader does not count its copies."""
    write = yield from _begin_term_3(driver, "May it commit x=1?")
    yield from _let_rival_win(driver)
    yield from driver.run(0)
    driver.say(
        "S2 replaces x=1 with S3's entry. No promise is broken, because S1 never responded.",
        terms(driver, S2) == [1, 2, 4],
        not is_acknowledged(driver, write),
        why=UNCOMMITTED,
    )


@scene("Figure 8: committing an old entry indirectly", picture=LOGS, max_entries=1)
def fig8_own_entry(driver: Driver) -> Script:
    """Committing an entry from the current term also commits all entries before it."""
    write = yield from _begin_term_3(driver, "How can x=1 ever be committed?")
    yield from driver.deliver(S1, S2)
    driver.say("S2 also gets S1's no-op, which is from term 3.", terms(driver, S2) == [1, 1, 3])
    yield from driver.deliver(S2, S1)
    yield from acknowledge(driver, write)
    driver.say(
        "A majority has the no-op, so S1 commits it, and x=1 with it.",
        driver[S1].commit_index == 3,
        why=WITH_EARLIER,
        about="advance_commit",
        is_key=True,
    )
    yield from _let_rejoin(driver, S3, instead_of=S1)
    driver.say("S1 is cut off. S3 reaches S2, and steps down.")
    yield from elect(driver, S3)
    driver.say(
        "S2 rejects S3, whose log ends in term 2, because its own ends in term 3.",
        driver[S2].term == 4,
        not driver[S2].voted_for,
        why=LAST_TERM,
        about="handle_vote_request",
    )
    yield Command("heal")
    yield from elect(driver, S2)
    driver.say(
        "The network heals, and S2 wins. Like every future leader, it has x=1.",
        have_one_log(driver),
        terms(driver, S3) == [1, 1, 3, 5],
        why=SHUT_OUT,
    )


@scene("Figure 8 (c) as a table of logs", picture=LOGS, size=5, logs=FIGURE_8C)
def figure_8c(driver: Driver) -> Script:
    """In the paper's Figure 8 (c), S5 can win, and overwrite an entry that a majority has."""
    driver.say("Three of five members have the entry from term 2. Can it still be lost?")
    yield from win_election(driver, S5)
    driver.say(
        "S5 wins term 5, because only S1's log is more up to date.",
        leads(driver, S5, term=5),
        not driver[S1].voted_for,
        why=LAST_TERM,
        about="handle_vote_request",
    )
    yield from driver.run(0)
    driver.say(
        "S5 overwrites the entries from terms 2 and 4, which were never committed.",
        have_one_log(driver),
        why=LEADER_PREVAILS,
        is_key=True,
    )


def _append_alone(driver: Driver) -> Steps[Request]:
    yield from driver.isolate(S1)
    return (yield from start_write(driver, S1, "x=1"))


def _let_rejoin(driver: Driver, name: str, *, instead_of: str) -> Script:
    """Move the partition, and wait until a deposed leader has heard of the later term."""
    yield from driver.isolate(instead_of)
    yield from driver.wait(lambda: driver[name].role != "leader", f"{name} never steps down")
    yield from driver.sync()


def _copy_old_entry(driver: Driver) -> Script:
    yield from driver.wait(lambda: driver[S2].log.last_index > 1, "S2 never gets x=1")
    yield from driver.sync()


def _begin_term_3(driver: Driver, question: str) -> Steps[Request]:
    """Open in the middle of `fig8`, and go on to the commit that the rule prevents."""
    yield from elect(driver, S1)
    write = yield from _append_alone(driver)
    yield from win_election(driver, S3)
    yield from _let_rejoin(driver, S1, instead_of=S3)
    yield from win_election(driver, S1)
    driver.say(f"S1 leads term 3, and has x=1 from term 1. {question}", leads(driver, S1, term=3))
    yield from _copy_old_entry(driver)
    driver.say("S1 copies x=1 to S2.", terms(driver, S2) == [1, 1])
    yield from driver.deliver(S2, S1)
    driver.say(
        "A majority has x=1, but S1 does not commit it: it is from term 1.",
        driver[S1].commit_index == 1,
        why=OWN_TERM,
        about="advance_commit",
        is_key=True,
    )
    return write


def _let_rival_win(driver: Driver) -> Script:
    yield from _let_rejoin(driver, S3, instead_of=S1)
    driver.say(
        "S1 is cut off before its no-op arrives. S3 reaches S2, and steps down.",
        terms(driver, S2) == [1, 1],
    )
    yield from win_election(driver, S3)
    driver.say(
        "S3 wins term 4, because its log ends in term 2, and S2's in term 1.",
        leads(driver, S3, term=4),
        why=LAST_TERM,
        about="handle_vote_request",
    )

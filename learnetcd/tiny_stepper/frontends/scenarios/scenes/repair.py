"""The scenes of chapter 7."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    acknowledge,
    elect,
    have_one_log,
    is_acknowledged,
    leads,
    start_with_x,
    start_write,
    terms,
    win_election,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.loading.given_logs import GivenLogs
from learnetcd.view_model.pictures import LOGS

ALWAYS_SAVE = "if self.log.term_at(entry.index) != entry.term:", "if True:"

ONE_MAJORITY = "Two leaders have each appended an entry there, but only one has a majority."
LEADER_PREVAILS = "A leader never changes its own entries. It makes each follower's log match."
KEEP_PROMISES = "A commit is safe only if each follower keeps the entries that it has acknowledged."
SAVE_TRUNCATES = "Saving an entry removes all later ones, even if the log already had that entry."
ONLY_CONFIRMED = "The next index is a guess. Only the match index counts toward a commit."
LOG_MATCHING = "Two logs that have the same term at an index are identical up to that index."


@scene("Two entries at the same index", picture=LOGS)
def two_truths(driver: Driver) -> Script:
    """A partition can leave two leaders, of different terms, with different entries at an index."""
    yield from start_with_x(driver)
    driver.say(
        "The three logs start out the same. How could they come to disagree?", have_one_log(driver)
    )
    yield from driver.isolate(S1)
    driver.say("A partition cuts the leader, S1, off from the others.")
    lost = yield from start_write(driver, S1, "x=2")
    driver.say(
        "S1 still believes that it leads, and appends a client's x=2.",
        terms(driver, S1) == [1, 1, 1],
        is_key=True,
    )
    yield from win_election(driver, S2)
    driver.say(
        "S2 times out, wins term 2 with S3's vote, and appends its no-op.",
        terms(driver, S2) == [1, 1, 2],
        leads(driver, S1, term=1),
        is_key=True,
    )
    yield from driver.run(0)
    kept = yield from start_write(driver, S2, "x=3")
    driver.say("Another client writes x=3, and S2 appends it.", terms(driver, S2) == [1, 1, 2, 2])
    yield from driver.run(0)
    driver.say(
        "The logs conflict at index 3: S1 has x=2, and the others have committed a no-op.",
        is_acknowledged(driver, kept),
        not is_acknowledged(driver, lost),
        why=ONE_MAJORITY,
        about="advance_commit",
        is_key=True,
    )


@scene("A conflicting entry", picture=LOGS)
def old_entry_goes(driver: Driver) -> Script:
    """A follower replaces a conflicting entry with the leader's."""
    yield from start_with_x(driver)
    yield from driver.isolate(S1)
    lost = yield from start_write(driver, S1, "x=2")
    yield from elect(driver, S2)
    yield from start_write(driver, S2, "x=3")
    yield from driver.run(0)
    driver.say(
        "At index 3, S1 has x=2 and the new leader has its no-op. Which one stays?",
        terms(driver, S1) == [1, 1, 1],
        terms(driver, S2) == [1, 1, 2, 2],
    )
    yield Command("heal")
    driver.say("The partition heals.")
    yield from driver.wait(lambda: driver.moment.oldest_message(S2, S1), "S2 sends S1 nothing")
    heartbeat, _ = driver.moment.wire[driver.moment.oldest_message(S2, S1)]
    driver.say(
        "S2's next heartbeat carries all that S1 has not confirmed: entries 3 and 4.",
        [entry.index for entry in heartbeat.body.entries] == [3, 4],
        labels={S1: "← entries 3 and 4"},
        is_key=True,
    )
    yield from driver.deliver(S2, S1)
    yield from driver.run(0)
    driver.say(
        "S1 sees term 2, and steps down. Entry 2 matches, so it replaces only x=2.",
        have_one_log(driver),
        not is_acknowledged(driver, lost),
        why=LEADER_PREVAILS,
        about="handle_append",
        is_key=True,
    )


@scene("A late duplicate of AppendEntries", picture=LOGS, edit=ALWAYS_SAVE)
def late_copy(driver: Driver) -> Script:
    """If every AppendEntries replaces the log's tail, a late duplicate can lose a write."""
    yield from _deliver_a_duplicate_late(driver, "Suppose that followers replace the tail.")
    driver.say(
        "The duplicate arrives. S2 stores a=1 again, and discards b=2, which follows it.",
        driver[S2].log.last_index == 2,
        why=SAVE_TRUNCATES,
        is_key=True,
        labels={S2: "← the duplicate of a=1"},
    )
    yield from driver.crash(S1)
    driver.say("S1 crashes with the only copy of b=2.")
    yield Command("heal")
    yield from elect(driver, S2)
    driver.say(
        "S2 wins term 2, and commits its no-op in b=2's place. An acknowledged write is lost.",
        terms(driver, S2) == terms(driver, S3) == [1, 1, 2],
        why=KEEP_PROMISES,
        about="advance_commit",
        is_key=True,
    )


@scene("A delayed AppendEntries", picture=LOGS)
def late_append(driver: Driver) -> Script:
    """An AppendEntries that arrives late is not a conflict, so it does not truncate the log."""
    yield from _deliver_a_duplicate_late(driver, "S1 leads, and reaches only S2.")
    driver.say(
        "The duplicate arrives, but conflicts with nothing, so S2 keeps b=2.",
        driver[S2].log.last_index == 3,
        why=KEEP_PROMISES,
        is_key=True,
        labels={S2: "← the duplicate of a=1"},
    )


@scene("Log backtracking", picture=LOGS, logs=GivenLogs(((1, 3, 3), (1, 2, 2, 2), (1, 3, 3)), 3))
def log_backtracking(driver: Driver) -> Script:
    """A new leader assumes that followers have its whole log, and backs up when they reject it."""
    yield from driver.crash(S3)
    driver.say("S1 and S2 share only entry 1. How does S1 find that out?")
    yield from win_election(driver, S1)
    driver.say(
        "S1 wins term 4. It guesses that S2 lacks only its no-op, entry 4.",
        _next_index(driver) == 4,
        labels={S2: "← previous entry: 3, term 3"},
    )
    yield from driver.deliver(S1, S2)
    driver.say(
        "S2's entry 3 is from term 2, not 3. It rejects the request, and changes nothing.",
        terms(driver, S2) == [1, 2, 2, 2],
    )
    yield from driver.deliver(S2, S1)
    driver.say(
        "S1 backs up, and sends the entries after entry 2.",
        _next_index(driver) == 3,
        about="handle_append_reply",
        labels={S2: "← previous entry: 2, term 3"},
    )
    yield from driver.deliver(S1, S2)
    yield from driver.deliver(S2, S1)
    driver.say(
        "Entry 2 differs too, so S1 backs up again, and sends the entries after entry 1.",
        _next_index(driver) == 2,
        about="handle_append_reply",
        labels={S2: "← previous entry: 1, term 1"},
        is_key=True,
    )
    yield from driver.deliver(S1, S2)
    driver.say(
        "Entry 1 matches, so S2 replaces all that follows it.",
        terms(driver, S2) == [1, 3, 3, 4],
        why=LOG_MATCHING,
    )
    yield from driver.deliver(S2, S1)
    driver.say(
        "Only this confirmation raises S2's match index, and lets S1 commit.",
        driver[S1].commit_index == 4,
        why=ONLY_CONFIRMED,
    )


def _deliver_a_duplicate_late(driver: Driver, opening: str) -> Script:
    yield from elect(driver, S1)
    yield from driver.isolate(S3)
    driver.say(f"{opening} Can a duplicate message do any harm?")
    first = yield from start_write(driver, S1, "a=1")
    yield Command("duplicate", message=driver.moment.oldest_message(S1, S2))
    *_, duplicate = driver.moment.wire
    yield Command("hold", message=duplicate)
    yield from driver.deliver(S1, S2)
    driver.say(
        "S2 stores a=1. The network has duplicated that message, and delays the copy.",
        driver[S2].log.last_index == 2,
    )
    second = yield from start_write(driver, S1, "b=2")
    *_, latest = driver.moment.wire
    yield Command("deliver", message=latest)
    yield from driver.sync()
    driver.say("A client writes b=2, and S2 stores it too.", driver[S2].log.last_index == 3)
    for write in first, second:
        yield from driver.deliver(S2, S1)
        yield from acknowledge(driver, write)
    # A follower that knows of the commit would ignore the duplicate.
    for message in [each for each in driver.moment.wire if each != duplicate]:
        yield Command("drop", message=message)
    driver.say(
        "S1 commits both writes, and responds to their clients. Its next messages are lost.",
        driver[S1].commit_index == 3,
        about="advance_commit",
    )
    yield from driver.deliver(S1, S2)


def _next_index(driver: Driver) -> int:
    """S1's guess about S2."""
    return (driver[S1].next_index or {}).get(S2, 0)

"""The scenes of chapter 6."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    S3,
    elect,
    leads,
    start_write,
    win_election,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.view_model.pictures import MEMORY

SAVE_FIRST = "The loop saves before it sends, so an acknowledgment waits for the fsync."
NO_COMMIT_INDEX = "The WAL does not say which entries are committed, so S2 can apply none yet."
NOT_COUNTED = "A leader counts only acknowledged copies, so nothing depended on the lost one."
TRUST = "Raft has to trust the disk, so S2 will acknowledge entries that a crash can erase."


@scene("What survives a crash", picture=MEMORY, member=S2)
def crash_durability(driver: Driver) -> Script:
    """A crash loses only what has not been synced to disk."""
    yield from elect(driver, S1)
    driver.say("S2 keeps its log in memory and on disk. What survives a power failure?")
    yield from start_write(driver, S1, "x=1")
    yield from driver.wait(lambda: driver[S2].log.last_index == 2)
    driver.say(
        "S2 receives x=1, writes it to its WAL, and waits for the fsync.",
        driver[S2].durable.last_index == 1,
        why=SAVE_FIRST,
        about="run",
    )
    yield from driver.run(0)
    yield from start_write(driver, S1, "y=2")
    yield from driver.wait(lambda: driver[S2].log.last_index == 3)
    driver.say(
        "Now x=1 is synced. The next entry, y=2, is written but not synced yet.",
        driver[S2].durable.last_index == 2,
        why=SAVE_FIRST,
        about="run",
        is_key=True,
    )
    yield from driver.crash(S2)
    driver.say(
        "The power fails. S2 loses its memory, and only half of y=2 reaches the disk.",
        driver[S2].log.last_index == 2,
        is_key=True,
    )
    yield from driver.restart(S2)
    driver.say(
        "S2 restarts, drops the torn record, and reads back the rest. Its store is empty.",
        driver[S2].log.last_index == 2,
        not driver[S2].store,
        why=NO_COMMIT_INDEX,
    )
    yield from driver.wait(lambda: driver[S2].log.last_index == 3)
    driver.say(
        "The leader sends y=2 again, and says which entries are committed.",
        driver[S2].commit_index >= 2,
        why=NOT_COUNTED,
    )
    yield from driver.wait(lambda: driver[S2].applied_index == 3)
    driver.say(
        "S2 applies them, which rebuilds its store. It lost only what it had never acknowledged.",
        driver[S2].store == {"x": "1", "y": "2"},
        why="The store is only the result of applying the committed entries in order.",
        about="put",
    )


@scene("Recovery from a total power failure")
def all_crash(driver: Driver) -> Script:
    """Committed entries survive even if every member crashes at once."""
    yield from elect(driver, S1)
    driver.say("Does a committed write survive if every member loses power?")
    response = yield from Client(driver, "Ann").put("x", "1")
    driver.say(
        "Ann writes x=1, and gets her OK.",
        response.state == "ok",
        why="A write is acknowledged only after a majority has synced it to disk.",
        about="advance_commit",
    )
    yield from driver.crash(*NAMES)
    driver.say("All three members crash. Only their disks keep any data.", is_key=True)
    yield from driver.restart(*NAMES)
    driver.say(
        "They restart, and each reads x=1 from its disk.",
        all(driver[name].log.last_index == 2 for name in NAMES),
        why="The WAL has the entries, but does not say which of them are committed.",
        is_key=True,
    )
    yield from win_election(driver, S3)
    driver.say("S3 wins term 2, with x=1 still in its log.", leads(driver, S3, term=2))
    yield from driver.run(0)
    driver.say(
        "S3 commits its no-op, and each member applies x=1 again. Nothing was lost.",
        all(driver[name].store == {"x": "1"} for name in NAMES),
        why="Once the no-op is committed, so are all the entries before it.",
        about="put",
    )


@scene("A disk that ignores fsync", picture=MEMORY, member=S2, is_unsafe=True)
def lying_disk(driver: Driver) -> Script:
    """A single disk that ignores fsync can lose a committed write."""
    yield from elect(driver, S1)
    driver.say("Only one disk in three lies about fsync. Can that lose a write?")
    yield from driver.isolate(S3)
    yield Command("fail_disk", S2, subject="lying")
    driver.say(
        "S2's disk starts to report fsyncs without saving anything, and S3 is cut off.",
        why=TRUST,
        labels={"WAL": "ignores fsync from now on"},
    )
    response = yield from Client(driver, "Ann").put("x", "1")
    driver.say(
        "S2 acknowledges x=1 in good faith, so S1 commits it and tells Ann OK.",
        response.state == "ok",
        why="S1 counts two copies, its own and S2's, which are a majority.",
        about="advance_commit",
        is_key=True,
    )
    yield from driver.crash(S2)
    driver.say(
        "S2 loses power. The entry was never really on its disk.",
        driver[S2].log.last_index == 1,
        is_key=True,
    )
    yield from driver.crash(S1)
    driver.say(
        "S1 crashes too. Its disk, not drawn here, has the only copy of x=1.",
        [driver[name].log.last_index for name in NAMES] == [2, 1, 1],
        why="S1 crashes before it can send the entry again.",
    )
    yield Command("heal")
    yield from driver.restart(S2)
    driver.say(
        "The partition heals. S2 restarts without x=1, and has no idea that it is missing.",
        driver[S2].log.last_index == 1,
        why="What is left of its WAL is intact, so recovery finds nothing wrong.",
    )
    yield from driver.time_out(S2)
    yield from driver.wait(lambda: driver.moment.leader)
    driver.say(
        "S2 wins with S3's vote, and reuses index 2. Ann's acknowledged write is gone.",
        leads(driver, S2, term=2),
        driver[S2].log.entries[1:] != driver[S1].log.entries[1:],
        why="S2 and S3 are a majority, so they can elect a leader that has never seen x=1.",
        is_key=True,
        labels={"WAL": "ignored fsync, and lost x=1"},
    )


@scene("Restarting with an empty disk", is_unsafe=True)
def lost_disk(driver: Driver) -> Script:
    """A member that rejoins with an empty disk has forgotten its vote, and can vote twice."""
    yield Command("fail_disk", S2, subject="lying")  # so that the crash leaves an empty disk
    yield from driver.isolate(S3)
    yield from driver.time_out(S1)
    yield from driver.deliver(S1, S2)
    yield from driver.deliver(S2, S1)
    yield from driver.crash(S2)
    driver.say(
        "S1 leads term 1 with S2's vote. Then S2's disk fails, and is replaced.",
        leads(driver, S1, term=1),
    )
    yield Command("partition", groups=((S1,),))
    yield from driver.restart(S2)
    driver.say(
        "S2 starts on the empty disk, and can reach only S3. It remembers no vote.",
        (driver[S2].term, driver[S2].voted_for) == (0, ""),
        why="Raft relies on a member's disk for its term and its vote. S2 looks like a new member.",
    )
    yield from driver.time_out(S3)
    yield from driver.deliver(S3, S2)
    driver.say(
        "S3 asks for votes, also in term 1, and gets S2's.",
        driver[S2].voted_for == S3,
        why="As far as S2 knows, it has not voted in this term.",
    )
    yield from driver.deliver(S2, S3)
    driver.say(
        "S2 has voted twice in term 1, so S1 and S3 both lead.",
        leads(driver, S1, term=1),
        leads(driver, S3, term=1),
        why="The two majorities share only S2, so everything depended on its record of its vote.",
        is_key=True,
        labels={S2: "lost its vote with its disk"},
    )

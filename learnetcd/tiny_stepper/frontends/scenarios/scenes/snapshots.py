"""The scenes of chapter 12."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import S1, S2, S3, elect, start_write
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import CLIENT
from learnetcd.view_model.pictures import MEMORY

STILL_ON_DISK = "Until the snapshot is on disk, the old WAL still has these entries."
WHOLE_STORE = "A snapshot holds the whole store, so the entries that it covers need no replay."
ON_ITS_OWN = "Each member compacts its log on its own, without waiting for the others."
LIKE_ANY_WRITE = "To the cluster, a mistaken delete is a write like any other."
NO_BACKUP = "Replication protects against the loss of a member, but not against a wrong request."
INSTEAD = "A leader that has discarded the entry that a follower needs next sends its snapshot."
SAME_PREFIX = "If a log has the snapshot's last entry, it also has everything before it."


@scene("A snapshot replaces the start of the log", picture=MEMORY, member=S2, snapshot_count=4)
def snapshot_and_replay(driver: Driver) -> Script:
    """A member recovers old keys from its snapshot, and newer ones from its WAL."""
    client = Client(driver, CLIENT)
    yield from elect(driver, S1)
    yield from client.put("x", "1")
    yield from client.put("y", "1")
    driver.say("Only entry 3 mentions y. Can S2 discard that entry and still survive a crash?")
    yield from start_write(driver, S1, "x=2")
    yield from driver.wait(lambda: driver[S2].applied_index == 4)
    driver.say(
        "After a fourth entry, S2 takes a snapshot of its store, and compacts its log.",
        driver[S2].log.snapshot.index == 4,
        driver[S2].durable.snapshot.index == 0,
        why=STILL_ON_DISK,
        about="compact",
    )
    yield from _save_snapshot(driver, S2)
    driver.say(
        "S2 saves the snapshot in a new file, which replaces the four entries on disk.",
        driver[S2].durable.snapshot.index == 4,
        not driver[S2].durable.entries,
        why="One rename replaces the file, so a crash leaves either the entries or the snapshot.",
        about="replace",
        is_key=True,
    )
    yield from client.put("z", "1")
    driver.say(
        "The log continues after the snapshot, with z=1.",
        len(driver[S2].durable.entries) == 1,
        why="A snapshot covers the entries up to one index. Later ones are appended as usual.",
    )
    yield from driver.crash(S2)
    driver.say("A crash erases the log and the store in memory.")
    yield from driver.restart(S2)
    driver.say(
        "S2 restarts. The snapshot brings back x and y, and the WAL only z=1.",
        driver[S2].store == {"x": "2", "y": "1"},
        len(driver[S2].log.entries) == 1,
        why=WHOLE_STORE,
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S2].applied_index == 5)
    driver.say(
        "The leader says that z=1 is committed. S2 replays that one entry, and has lost nothing.",
        driver[S2].store == {"x": "2", "y": "1", "z": "1"},
        why="The WAL has z=1, but does not say that it is committed.",
    )


@scene("A follower falls behind a compacted log", picture=MEMORY, member=S1, snapshot_count=5)
def shrinking_log(driver: Driver) -> Script:
    """A follower that needs discarded entries receives a snapshot instead."""
    client = Client(driver, CLIENT)
    yield from elect(driver, S1)
    yield from driver.isolate(S3)
    for key, value in ("x", "1"), ("y", "1"), ("x", "2"):
        yield from client.put(key, value)
    driver.say("S3 is cut off and has missed three entries. Will S1 keep them for it?")
    yield from start_write(driver, S1, "x=3")
    driver.say("Another write arrives, and becomes entry 5.", driver[S1].log.last_index == 5)
    yield from _save_snapshot(driver, S1)
    driver.say(
        "S1 applies it, saves a snapshot and discards five entries, although S3 needs four.",
        driver[S1].durable.snapshot.index == 5,
        driver[S3].log.last_index == 1,
        why=ON_ITS_OWN,
        about="take_snapshot",
        is_key=True,
    )
    yield from driver.run(0)
    yield Command("heal")
    driver.say("The partition heals. S3 needs entry 2, which is no longer in S1's log.")
    yield from driver.wait(lambda: _is_sending_snapshot(driver))
    driver.say(
        "So S1 sends its snapshot instead.",
        _is_sending_snapshot(driver),
        why=INSTEAD,
        about="send_append",
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S3].applied_index == 5)
    driver.say(
        "S3 installs the snapshot. It has y=1 without ever having seen that entry.",
        driver[S3].store == {"x": "3", "y": "1"},
        driver[S3].log.snapshot.index == 5,
    )


@scene("A snapshot of a log prefix", picture=MEMORY, member=S3)
def snapshot_keeps_tail(driver: Driver) -> Script:
    """A snapshot that matches a follower's log does not remove the entries after it."""
    yield from elect(driver, S1)
    yield Command("hold", S1, subject=S2)
    for key in "xyz":
        yield from start_write(driver, S1, f"{key}=1")
        yield from driver.deliver(S1, S3)
    yield from driver.isolate(S3)  # which loses its acknowledgments
    for _ in "xy":
        yield from driver.deliver(S1, S2)
        yield from driver.deliver(S2, S1)
    yield Command("snapshot", S1)
    yield from _save_snapshot(driver, S1)
    yield Command("heal")
    driver.say(
        "S3 has four entries, but its last acknowledgments were lost. What will S1 send?",
        driver[S3].durable.last_index == 4,
    )
    yield from driver.wait(lambda: _is_sending_snapshot(driver))
    driver.say(
        "S1 thinks that S3 is far behind, and sends its snapshot of entries 1 to 3.",
        _is_sending_snapshot(driver),
        driver[S1].log.snapshot.index == 3,
        why=INSTEAD,
        about="send_append",
    )
    yield from driver.deliver(S1, S3)
    driver.say(
        "S3 already has entry 3, so it skips the snapshot and keeps z=1.",
        driver[S3].commit_index == 3,
        len(driver[S3].log.entries) == 4,
        why=SAME_PREFIX,
        about="handle_snapshot",
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S3].commit_index == 4)
    driver.say(
        "S1 counts S3's copy of z=1, and commits it without S2.",
        driver[S3].commit_index == 4,
        driver[S2].log.last_index == 3,
        about="advance_commit",
    )


@scene("Replicas are not backups", picture=MEMORY, member=S3, snapshot_count=3)
def deleted_everywhere(driver: Driver) -> Script:
    """A member that was down during a deletion applies it too when it rejoins."""
    client = Client(driver, CLIENT)
    yield from elect(driver, S1)
    yield from client.put("x", "1")
    yield from client.put("y", "1")
    yield from _save_snapshot(driver, S3)
    yield from driver.run(0)
    driver.say("Every member has x in a snapshot. Does that protect x from a mistaken delete?")
    yield from driver.crash(S3)
    driver.say(
        "S3 goes down, with x=1 safe in the snapshot on its disk.",
        driver[S3].log.snapshot.index == 3,
    )
    yield from Client(driver, "Script").call(Command("delete", key="x"))
    driver.say(
        "A script deletes x by mistake. The leader commits the deletion without S3.",
        driver[S1].store == driver[S2].store == {"y": "1"},
        why=LIKE_ANY_WRITE,
        about="delete",
    )
    yield from driver.restart(S3)
    driver.say(
        "S3 restarts from its snapshot, and for a moment x is back in its store.",
        "x" in driver[S3].store,
        why=WHOLE_STORE,
        is_key=True,
    )
    yield from driver.wait(lambda: driver[S3].log.last_index == 4)
    driver.say(
        "Then the leader sends S3 the entry that it missed: the deletion of x.",
        driver[S3].log.entries == driver[S1].log.entries,
        why="The leader makes every log match its own, whatever the entries say.",
        is_key=True,
    )
    yield from driver.sync()
    driver.say(
        "S3 applies the deletion too.",
        "x" not in driver[S3].store,
        why=LIKE_ANY_WRITE,
        about="delete",
    )
    yield from client.put("y", "2")
    yield from client.put("y", "3")
    yield from _save_snapshot(driver, S3)
    driver.say(
        "Two writes later, S3's next snapshot replaces the one that held x.",
        driver[S3].durable.snapshot.index == 6,
        why=NO_BACKUP,
        about="take_snapshot",
        is_key=True,
        labels={"snapshot": "x is gone"},
    )


def _save_snapshot(driver: Driver, name: str) -> Script:
    """Wait until a member has a snapshot, and its latest one is on disk."""
    yield from driver.wait(
        lambda: 0 < driver[name].log.snapshot.index == driver[name].durable.snapshot.index,
        f"{name} saves no snapshot",
    )


def _is_sending_snapshot(driver: Driver) -> bool:
    return any(message.kind == "snapshot" for message in driver.moment.beat.after.messages)

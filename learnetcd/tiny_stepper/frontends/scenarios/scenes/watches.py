"""The scenes of chapter 11."""

from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.api import Keys, Put, Range, only
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import (
    Client,
    stored,
    values,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import S1, S2, S3, start_store
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.view_model.pictures import DATA

COLOR = only("color")
SERVERS = Keys("web/", "web0")

IN_MEMORY = "A watch exists only in the memory of one member."
FROM_NOW = "Without a start revision, a watch reports only later changes."
ANYWHERE = "Revisions mean the same on every member, so she can resume anywhere."
NO_CHECK = "The other two members are a majority. A watch never checks that its member keeps up."


@scene("Reconnecting without a start revision", v3=True, picture=DATA)
def reconnect_gap(driver: Driver) -> Script:
    """A client that reconnects without a start revision misses the changes in between."""
    ann, bob = Client(driver, "Ann", S3), Client(driver, "Bob")
    yield from start_store(driver)
    driver.say("Ann's watch breaks, and she opens a new one. Does she miss anything?")
    watch = yield from ann.watch(COLOR)
    driver.say("Ann watches the key color, through member S3.")
    yield from bob.put("color", "red")
    driver.say(
        "Bob writes red, and Ann receives the event.", ann.events(watch) == [2], about="poll"
    )
    yield from driver.crash(S3)
    driver.say("S3 crashes, and Ann's watch ends with it.", why=IN_MEMORY, is_key=True)
    yield from bob.put("color", "blue")
    driver.say(
        "Before Ann has reconnected, Bob writes blue.",
        stored(driver).get("color") == "blue",
        about="put",
        is_key=True,
    )
    ann.at = S2
    watch = yield from ann.watch(COLOR)
    driver.say(
        "Ann's new watch starts from now. She never hears of blue, and gets no error.",
        stored(driver, S2) == {"color": "blue"},
        not ann.events(watch),
        why=FROM_NOW,
        is_key=True,
        labels={"Ann": "reconnected with no start revision"},
    )


@scene("Resuming a watch on another member", v3=True, picture=DATA)
def v3_watch_resumes(driver: Driver) -> Script:
    """A client whose member crashes can resume its watch on another without missing events."""
    ann, bob = Client(driver, "Ann", S3), Client(driver, "Bob")
    yield from start_store(driver, Put("color", "red"))
    driver.say(
        "Ann's member crashes while she is watching. Can she get the events that she misses?"
    )
    watch = yield from ann.watch(COLOR)
    driver.say("Ann watches the key color, through member S3.")
    yield from bob.put("color", "blue")
    driver.say(
        "Bob writes blue. Ann receives the event, and remembers its revision, 3.",
        ann.events(watch) == [3],
        why="Every event carries its revision, which is Ann's bookmark.",
        about="poll",
    )
    yield from driver.crash(S3)
    driver.say("S3 crashes, and Ann's watch ends with it.", why=IN_MEMORY, is_key=True)
    yield from bob.put("color", "green")
    driver.say(
        "Before Ann has reconnected, Bob writes green.",
        stored(driver).get("color") == "green",
        about="put",
    )
    ann.at = S2
    watch = yield from ann.watch(COLOR, revision=4)
    driver.say(
        "Ann asks S2 for everything from revision 4, and receives the event that she missed.",
        ann.events(watch) == [4],
        why=ANYWHERE,
        about="poll",
        is_key=True,
        labels={"Ann": "S3 crashed: resumed on S2"},
    )
    yield from bob.put("color", "pink")
    driver.say(
        "New events follow as usual. Ann has received every change exactly once.",
        ann.events(watch) == [4, 5],
        about="poll",
    )


@scene("List, then watch", v3=True, size=1, picture=DATA)
def list_then_watch(driver: Driver) -> Script:
    """A watch that starts just after the revision of a read misses no change."""
    ann, bob, admin = Client(driver, "Ann"), Client(driver, "Bob"), Client(driver, "Admin")
    yield from start_store(driver, Put("web/a", "up"), Put("web/b", "up"))
    driver.say("A key changes between Ann's read and her watch. Does she lose that change?")
    listing = yield from ann.call(Range(SERVERS))
    yield from bob.call(Range(SERVERS))
    driver.say(
        "Ann and Bob both list the servers, at revision 3.",
        (values(listing), listing.index) == (["up", "up"], 3),
        why="Each response has the store's revision at the time of the read.",
        about="range",
    )
    yield from admin.put("web/a", "down")
    driver.say(
        "Before they start watching, server a goes down.",
        stored(driver).get("web/a") == "down",
        why="A list shows one moment, so any later change has to come from the watch.",
        about="put",
    )
    bobs = yield from bob.watch(SERVERS)
    driver.say(
        "Bob watches from now, so that change falls between his list and his watch.",
        not bob.events(bobs),
        why=FROM_NOW,
    )
    anns = yield from ann.watch(SERVERS, revision=4)
    driver.say(
        "Ann watches from her list's revision plus one, so she gets the change that Bob missed.",
        ann.events(anns) == [4],
        why="Every change is either in her list or in her watch, and never in both.",
        about="poll",
        is_key=True,
        labels={"Ann": "listed at 3, watches from 4", "Bob": "listed at 3, watches from now"},
    )
    yield from admin.put("web/b", "busy")
    driver.say(
        "Both receive later events, but Bob still believes that server a is up.",
        (ann.events(anns), bob.events(bobs)) == ([4, 5], [5]),
        about="poll",
    )


@scene("Watching a compacted revision", v3=True, size=1, picture=DATA)
def v3_watch_compacted(driver: Driver) -> Script:
    """A watch that starts at a compacted revision is canceled, and the client must read again."""
    ann, bob = Client(driver, "Ann"), Client(driver, "Bob")
    yield from start_store(driver, Put("color", "red"))
    driver.say("Can a watcher that has been away always catch up?")
    read = yield from ann.get("color")
    driver.say(
        "Ann reads red at revision 2, and then goes offline.", read.value == "red", about="range"
    )
    yield from bob.put("color", "blue")
    yield from bob.put("color", "green")
    driver.say(
        "While she is away, Bob writes blue and then green.",
        stored(driver).get("color") == "green",
        about="put",
    )
    compaction = yield from bob.call(api.Compact(4))
    driver.say(
        "Bob compacts the store, which discards the history before revision 4.",
        compaction.state == "ok",
        why="Compaction keeps the store from growing without limit.",
        about="compact",
        is_key=True,
    )
    watch = yield from ann.watch(COLOR, revision=3)
    driver.say(
        "Ann needs the events from revision 3, but compaction has discarded it.",
        driver.response(watch).text == api.COMPACTED,
        why="The member cancels the watch instead of silently skipping an event.",
        about="poll",
        is_key=True,
    )
    read = yield from ann.get("color")
    driver.say(
        "She starts over, and reads the current value at revision 4.",
        read.value == "green",
        why="She will never learn that the color was blue.",
        about="range",
    )
    watch = yield from ann.watch(COLOR, revision=5)
    yield from bob.put("color", "pink")
    driver.say(
        "Ann watches from revision 5, and receives events again, although she never saw blue.",
        ann.events(watch) == [5],
        about="poll",
    )


@scene("A watcher on a partitioned member", v3=True, picture=DATA)
def silence(driver: Driver) -> Script:
    """A watcher on a partitioned member gets neither events nor an error."""
    ann, bob = Client(driver, "Ann", S3), Client(driver, "Bob", S2)
    yield from start_store(driver)
    driver.say("Ann's watch is open and quiet. Does that mean that nothing has changed?")
    anns = yield from ann.watch(only("x"))
    driver.say("Ann watches x, through member S3.")
    yield from driver.isolate(S3)
    driver.say("S3 is cut off from the other members, but Ann stays connected to it.")
    put = yield from Client(driver, "Admin", S1).put("x", "new")
    driver.say(
        "The others commit a write. Ann receives neither an event nor an error.",
        put.state == "ok",
        driver.response(anns).state == "waiting",
        not ann.events(anns),
        why=NO_CHECK,
        about="put",
        is_key=True,
    )
    bobs = yield from bob.watch(only("x"), revision=2)
    driver.say(
        "Bob watches from revision 2 on S2, and receives the event at once.",
        bob.events(bobs) == [2],
        about="poll",
        is_key=True,
    )
    yield Command("heal")
    yield from driver.wait(lambda: ann.events(anns))
    driver.say(
        "Only when the partition heals does S3 catch up, and Ann with it.",
        ann.events(anns) == [2],
        about="poll",
    )

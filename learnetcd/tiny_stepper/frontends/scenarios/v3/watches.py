"""Stories of v3's watches. Alice writes, and Bob watches."""

from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script, require
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import (
    call,
    notices_of,
    receive,
    require_events,
    send,
    spread,
    watch,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.v3_client import PROGRESS_AFTER_MS

PODS = api.Keys("pods/", "pods0")
PENDING = api.Put("pods/a", "Pending")
RUNNING = api.Put("pods/a", "Running")
DELETE = api.Delete(api.only("pods/a"))


def silent_watcher(driver: Driver) -> Script:
    """A watcher gets neither events nor an error from a cut member, and resumes elsewhere."""
    yield from driver.elect()
    follower = driver.followers[0]
    bob = yield from watch(driver, api.Watch(PODS), follower)
    yield from call(driver, "Alice", PENDING)
    require_events(driver, bob, [2])
    yield from driver.isolate(follower)
    yield from call(driver, "Alice", RUNNING)
    yield from call(driver, "Alice", api.Put("pods/b", "Pending"))
    require_events(driver, bob, [2])
    bob = yield from watch(driver, api.Watch(PODS, start_revision=3))
    require_events(driver, bob, [3, 4])
    yield from call(driver, "Alice", api.Put("pods/b", "Running"))
    require_events(driver, bob, [3, 4, 5])


def moving_watcher(driver: Driver) -> Script:
    """A watcher resumes at a member that lags, which must not send it the same changes again."""
    yield from driver.elect()
    follower = driver.followers[0]
    yield from driver.isolate(follower)
    first = yield from watch(driver, api.Watch(PODS))
    yield from call(driver, "Alice", PENDING)
    yield from call(driver, "Alice", RUNNING)
    require_events(driver, first, [2, 3])
    yield Command("cancel", request=first.id)
    bob = yield from watch(driver, api.Watch(PODS, start_revision=4), follower)
    yield Command("heal")
    yield from spread(driver)
    why = f"He has had revisions 2 and 3 from {first.name}, and has asked {follower} to start at 4."
    require_events(driver, bob, [], why)
    yield from call(driver, "Alice", DELETE)
    require_events(driver, bob, [4], why)


def compacted_watcher(driver: Driver) -> Script:
    """A compaction drops what a disconnected watcher has yet to see, so it must list again."""
    yield from driver.elect()
    yield from call(driver, "Alice", RUNNING)
    follower = driver.followers[0]
    bob = yield from watch(driver, api.Watch(PODS, start_revision=2), follower)
    require_events(driver, bob, [2])
    yield from driver.crash(follower)
    yield from call(driver, "Alice", DELETE)
    yield from call(driver, "Alice", api.Put("pods/b", "Pending"))
    yield from call(driver, "Alice", api.Put("pods/b", "Running"))
    yield from call(driver, "Alice", api.Compact(5))
    bob = yield from watch(driver, api.Watch(PODS, start_revision=3))
    require(
        driver.response(bob).text == api.COMPACTED,
        "Bob's watch from revision 3 goes on, but should be canceled. "
        "Alice has compacted the history before revision 5.",
    )
    listed = yield from call(driver, "Bob", api.Range(PODS), keys="pods/b=Running")
    bob = yield from watch(driver, api.Watch(PODS, start_revision=listed.revision + 1))
    yield from call(driver, "Alice", api.Put("pods/c", "Pending"))
    require_events(driver, bob, [6])


def compacted_deletion(driver: Driver) -> Script:
    """A watch may start at a compaction's own revision, and must then see its deletion."""
    yield from driver.elect()
    yield from call(driver, "Alice", RUNNING)
    yield from call(driver, "Alice", DELETE)
    yield from call(driver, "Alice", api.Compact(3))
    bob = yield from watch(driver, api.Watch(PODS, start_revision=3))
    why = "Alice deleted pods/a at 3, and a compaction at 3 must keep that revision."
    require_events(driver, bob, [3], why)


def future_watcher(driver: Driver) -> Script:
    """A watcher gets nothing until the store reaches its start, not even a progress report."""
    yield from driver.elect()
    yield from call(driver, "Alice", PENDING)
    request = api.Watch(PODS, start_revision=4, wants_progress=True)
    bob = yield from watch(driver, request, progress="true")
    yield from driver.run(6000, lambda: len(notices_of(driver, bob)) > 1)
    for notice in notices_of(driver, bob)[1:]:
        require(
            notice.events or notice.kind != "events",
            f"Bob's watcher is told of progress up to revision {notice.revision}, but should get "
            "nothing yet. It starts at 4, and a client resumes right after the reported revision.",
        )
    yield from call(driver, "Alice", RUNNING)
    yield from call(driver, "Alice", DELETE)
    require_events(driver, bob, [4], "He has asked it to start at revision 4.")


def watch_progress(driver: Driver) -> Script:
    """A progress report says that no change is missing, so it must not overtake one."""
    yield from driver.elect()
    bob = yield from watch(driver, api.Watch(PODS), progress="true")
    yield from _write_while_slow(driver, PENDING, RUNNING, then_ms=PROGRESS_AFTER_MS)
    received = 0
    for notice in notices_of(driver, bob)[1:]:
        if notice.events:
            received = notice.events[-1].kv.mod_revision
            continue
        require(
            notice.revision == received,
            f"Bob's watcher was told that it had every change up to revision {notice.revision}, "
            f"but the last that it had received was {received or 'none'}.",
        )
    require_events(driver, bob, [2, 3])
    has_report = not notices_of(driver, bob)[-1].events
    require(has_report, "Bob has asked for progress, but has got no report of revision 3.")


def slow_watcher(driver: Driver) -> Script:
    """A slow watcher delays no write, and misses no change, even if a compaction drops it."""
    yield from driver.elect()
    bob = yield from watch(driver, api.Watch(PODS))
    why = "His connection was slow while Alice wrote, but is free again."
    yield from _write_while_slow(driver, PENDING, RUNNING)
    require_events(driver, bob, [2, 3], why)
    yield from _write_while_slow(driver, DELETE, PENDING, RUNNING, api.Compact(6))
    yield from call(driver, "Alice", DELETE)
    require_events(driver, bob, [2, 3, 4, 5, 6, 7], why)


def watched_keys(driver: Driver) -> Script:
    """A watcher gets only the new changes to its own keys, each with the version before it."""
    yield from driver.elect()
    yield from call(driver, "Alice", PENDING)
    bob = yield from watch(driver, api.Watch(PODS, wants_previous=True))
    for request in api.Put("image", "v1"), RUNNING, DELETE:
        yield from call(driver, "Alice", request)
    require_events(driver, bob, [4, 5], "He has watched only pods/, and only after revision 2.")
    events = [event for notice in notices_of(driver, bob) for event in notice.events]
    for event, expected in zip(events, ["Pending", "Running"], strict=True):
        found = event.previous.value if event.previous else "missing"
        require(
            found == expected,
            f"In Bob's event of revision {event.kv.mod_revision}, the previous value is {found}, "
            f"but should be {expected}. He has asked for previous values.",
        )
    bob = yield from watch(driver, api.Watch(PODS, start_revision=5))
    require(
        not any(event.previous for notice in notices_of(driver, bob) for event in notice.events),
        "Bob's second watcher gets a previous value, although it has not asked for any.",
    )


def _write_while_slow(driver: Driver, *requests: api.Request, then_ms: int = 0) -> Script:
    """Hold back what the leader sends to Bob, until Alice is done and some time has passed."""
    driver.delayed_links = frozenset({(driver.moment.leader, "Bob")})
    for message in requests:
        request = yield from send(driver, "Alice", message)
        yield from driver.wait_for(request)
        yield from receive(driver, request)
    if then_ms:
        yield from driver.run(then_ms)
    driver.delayed_links = frozenset()
    yield from spread(driver)

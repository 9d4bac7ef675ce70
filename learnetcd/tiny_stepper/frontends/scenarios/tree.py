"""The scenarios of `v2/tree.py` and `keys.py`, and of the modules that they use."""

from http import HTTPStatus

from learnetcd.tiny_stepper.frontends.scenarios.driver import NO_LEADER, Driver, Script, require
from learnetcd.tiny_stepper.narration.beats.moment import Command, etcdctl_command

TTL_S = 4
EXPIRY_MS = 1500
"""How late a key may expire while there is a leader."""

DIRECTORIES = (
    ("set /app/db/host alpha", "alpha"),
    ("ls -o extended /app/db", "Key: /app/db\nCreated-Index: 1\n…"),
    ("mk /app/db/host beta", "Error:  105…"),
    ("set /app/db beta", "Error:  102…"),
    ("set /app/db/host/port 80", "Error:  104…"),
    ("mkdir /app/cache", ""),
    ("set /app/_secret 1", "1"),
    ("ls -r -p /app", "/app/cache/\n/app/db/\n/app/db/host"),
    ("rm /app/cache", "Error:  102…"),
    ("rmdir /app/db", "Error:  108…"),
    ("rmdir /", "Error:  107…"),
    ("rm /app/db/host", "PrevNode.Value: alpha"),
    ("rmdir /app/db", ""),
    ("rm -r /app", ""),
    ("get /app/_secret", "Error:  100…"),
    ("mk --in-order /jobs wash", "wash"),
    ("mk --in-order /jobs dry", "dry"),
    ("ls -r --quorum", "/jobs\n/jobs/00000000000000000007\n/jobs/00000000000000000008"),
    ("watch -r --after-index 7 /jobs", "[create] /jobs/00000000000000000008\ndry"),
)
"""Commands with their output, or with its start."""


def expiring_key(driver: Driver) -> Script:
    """A deadline outlives its leader, and a watcher learns of the expiry."""
    yield from driver.elect()
    watched = driver.followers[0]
    write = yield from driver.send("put", "lock", "ann", ttl=str(TTL_S))
    end_ms = driver.now_ms + 1000 * TTL_S
    yield from driver.expect(write, HTTPStatus.CREATED, "lock did not exist")
    yield from driver.wait(lambda: driver.moment.has_caught_up)
    watch = yield from driver.send("watch", "lock", at=watched)
    yield from driver.crash(driver.moment.leader)
    yield from driver.elect()
    limit_ms = max(0, end_ms - driver.now_ms) + EXPIRY_MS
    yield from driver.run(limit_ms, lambda: "lock" not in driver.moment.states[watched].store)
    require("lock" not in driver.moment.states[watched].store, "lock has outlived its TTL.")
    require(driver.now_ms >= end_ms, "lock is gone before its TTL has run out.")
    yield from driver.expect(watch, HTTPStatus.OK, "lock has expired")
    event = driver.response(watch)
    require(event.action == "expire", f"lock has expired, but its watcher got `{event.text}`.")


def directories(driver: Driver) -> Script:
    """The tree keeps its shape, and numbers the keys of a queue."""
    for line, expected in DIRECTORIES:
        yield from _expect(driver, line, expected)


def changed_deadlines(driver: Driver) -> Script:
    """A write replaces a deadline, a snapshot keeps it, and a directory takes its keys along."""
    for line in (
        "set /kept 1 --ttl 2", "set /kept 2", "set /gone 1 --ttl 2", "rm /gone",
        "set /a/b 1 --ttl 2", "rm -r /a", "set /short 1 --ttl 2",
    ):  # fmt: skip
        yield from _type(driver, line)
    yield from driver.run(2000 + EXPIRY_MS)  # before the restart, which rebuilds the queue
    yield from _expect(driver, "ls -r", "/kept")
    for line in "set /late 1 --ttl 60", "mkdir /tmp --ttl 3", "set /tmp/x 1":
        yield from _type(driver, line)
    yield Command("snapshot", "S1")
    yield from driver.run(300)
    yield Command("crash", "S1")
    yield Command("restart", "S1")
    yield from _expect(driver, "get --quorum /kept", "2")
    yield from driver.run(3000 + EXPIRY_MS)
    yield from _expect(driver, "ls -r", "/kept\n/late")


def _expect(driver: Driver, line: str, expected: str) -> Script:
    yield from _type(driver, line)
    output = driver.moment.jobs[-1].output.rstrip()
    is_start = expected.endswith("…") and output.startswith(expected.removesuffix("…"))
    found, wanted = (text.replace("\n", ", ") for text in (output, expected))
    require(is_start or output == expected, f"`{line}` printed “{found}”, not “{wanted}”.")


def _type(driver: Driver, line: str) -> Script:
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    yield etcdctl_command(*line.split(), name=driver.moment.leader)
    yield from driver.serve(driver.moment.requests[-1])

"""Random runs: clients write, delete and read, while messages are lost and members crash.

    learnetcd tui --scenario random --seed 7

A run of the whole program costs milliseconds a step, so it does not wait for a rare state. Timers
run out early, and the faults aim at the moments that matter to any design.
"""

from collections.abc import Callable
from dataclasses import replace
from random import Random

from learnetcd.checks.tiny.conflicts import (
    SHARED_ID,
    Call,
    HistoryRow,
    describe_conflict,
    find_conflict,
)
from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    Driver,
    Promise,
    ScenarioFailedError,
    Script,
    require,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import KEY_NOT_FOUND, Request
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.tiny_stepper.simulator.safety import describe_risk
from learnetcd.tiny_stepper.simulator.world import TICK_MS

STEPS = 180
ELECTION_STEPS = 30
RECOVERY_MS = 10_000
MAX_IN_FLIGHT = 6
"""Beyond this, a slow link would only collect heartbeats, each of which takes a step later."""
KEYS = ("x", "y")


def use_keys(driver: Driver) -> Script:
    """Writes and quorum reads are linearizable, and the cluster recovers once the faults end."""
    random = Random(driver.seed)
    history = History()

    def request(name: str) -> Command:
        moment = driver.moment
        written = [one.key for one in moment.requests if one.verb != "get" and one.response.action]
        if written and moment.states[name].leader != moment.leader:  # it may have missed that
            return Command("get", name, key=written[-1])
        key = random.choice(KEYS)
        match random.choice(["put", "put", "put", "delete", "delete", "get"]):
            case "put":
                return Command("put", name, key=key, value=str(len(moment.requests) + 1))
            case "get":
                return Command("get", name, key=key)
            case _:
                return Command("delete", name, key=key)

    def script() -> Script:
        faults = RandomFaults(driver, random, request)
        yield from faults.cause(STEPS)
        yield from faults.end()
        yield from driver.request(Command("get", key=random.choice(KEYS)))
        # The simulator compares the stores of members that have applied the same entries.
        yield from driver.wait(lambda: driver.moment.has_caught_up, "a member does not catch up")

    for command in script():
        yield command
        check_logs(driver)
        history.check(driver.moment.requests, driver.number)


def check_logs(driver: Driver) -> None:
    """Check what a later fault could do. A run that waited for it would be much longer."""
    risk = describe_risk(driver.moment.states)
    require(not risk, risk)
    for message, _ in driver.moment.wire.values():
        # If it forgot this term, a deposed leader could overwrite what it has acknowledged.
        if type(message.body).__name__ == "AppendEntriesReply":
            promise = Promise(term=message.term)
            driver.promises[message.sender] = max(driver.promises[message.sender], promise)


class RandomFaults:
    """Chooses what happens next. `request` makes a client's request for a member."""

    def __init__(self, driver: Driver, random: Random, request: Callable[[str], Command]) -> None:
        self._driver = driver
        self._random = random
        self._request = request
        self._loss = random.choice([0, 0.05, 0.15])
        """The share of the messages that are lost, and also of those that overtake others."""
        self._strand_rate = random.choice([0.1, 0.65, 0.65])
        """The share of the leaders that are cut off at once, and so leave conflicting entries."""

    def cause(self, steps: int) -> Script:
        """Elect a leader, let it serve for a while, cause a fault, and begin again."""
        driver, random = self._driver, self._random
        end = driver.number + steps
        while driver.number < end:
            is_new = not driver.moment.lasting_leader
            yield from self._elect()
            leader = driver.moment.leader
            if leader and is_new and random.random() < self._strand_rate:
                yield from driver.isolate(leader)
                yield from self._restart()
                for _ in range(random.choice([0, 1, 2, 3])):
                    yield self._request(leader)
            else:
                yield from self._serve(random.randint(10, 50))
                yield from self._strike()

    def end(self) -> Script:
        """Repair everything, and let a leader repair the logs, which may take a tick an entry."""
        driver = self._driver

        def have_equal_logs() -> bool:
            states = driver.moment.states.values()
            positions = {(state.term, state.log.last_index) for state in states}
            return bool(driver.moment.leader) and driver.moment.is_quiet and len(positions) == 1

        yield from self._repair()
        yield from driver.run(RECOVERY_MS, have_equal_logs)

    def _repair(self) -> Script:
        if self._driver.moment.faults.cuts:
            yield Command("heal")
        yield from self._restart()

    def _elect(self) -> Script:
        """Let an election timer run out, and sometimes a second one."""
        driver, random = self._driver, self._random
        heals = random.random() < self._strand_rate
        for _ in range(ELECTION_STEPS):
            moment = driver.moment
            if moment.lasting_leader:
                return
            followers = [
                name
                for name, state in moment.states.items()
                if state.role not in ("down", "leader") and moment.reaches_majority(name)
            ]
            newest = max(moment.states.values(), key=lambda state: state.term)
            is_deposing = moment.leader and newest.term > moment.states[moment.leader].term
            if heals and is_deposing and moment.faults.cuts:
                yield Command("heal")  # the winner's first messages then meet conflicting entries
            elif not moment.is_quiet:
                yield self._advance()
            elif not followers:
                yield from self._repair()
            else:
                rivals = min(len(followers), 2 if random.random() < 0.15 else 1)
                for name in random.sample(followers, rivals):
                    yield from driver.time_out(name)

    def _serve(self, steps: int) -> Script:
        """Send requests to the members that know a leader. Often, one link is slow meanwhile."""
        random = self._random
        sender, receiver = random.sample(NAMES, 2)
        slow_links = frozenset([(sender, receiver)] if random.random() < 0.4 else [])
        for _ in range(steps):
            moment = self._driver.moment
            served = [name for name, state in moment.states.items() if state.leader]
            is_idle = moment.is_quiet or moment.beat.kind == "wait"
            if is_idle and not served:
                return
            if served and random.random() < (0.7 if is_idle else 0.05):
                yield self._request(random.choice(served))
            elif len(moment.wire) > MAX_IN_FLIGHT:
                yield self._advance()
            else:
                yield replace(self._advance(), delayed_links=slow_links)

    def _advance(self) -> Command:
        messages = self._driver.moment.beat.after.messages
        if messages and self._random.random() < 2 * self._loss:
            message = self._random.choice(messages).id
            if self._random.random() < 0.5:
                return Command("drop", message=message)
            return Command("deliver", message=message)
        return Command("next", until_ms=self._driver.now_ms + TICK_MS)

    def _strike(self) -> Script:
        driver, random = self._driver, self._random
        leader = driver.moment.leader or NAMES[0]
        applied = [state.applied_index for state in driver.moment.states.values()]
        snapshot_rate = 0.8 if max(applied) - min(applied) > 1 else 0.2  # someone will need it
        if driver.moment.can_take_snapshot(leader) and random.random() < snapshot_rate:
            yield Command("snapshot", leader)
        victim = random.choice([leader, leader, *NAMES])
        match random.choice(["crash", "reboot", "power failure", "isolate", "isolate", "repair"]):
            case "crash":
                yield from self._repair()
                yield from driver.crash(victim)
            case "reboot":
                yield from driver.crash(victim)
                yield from self._restart()
            case "power failure":
                yield from driver.power_cycle()
            case "isolate":
                yield from self._restart()
                yield from driver.isolate(victim)
            case "repair":
                yield from self._repair()

    def _restart(self) -> Script:
        states = self._driver.moment.states
        yield from self._driver.restart(*(name for name in NAMES if not states[name].is_up))


class History:
    """The clients' requests, with the steps at which they began and ended."""

    def __init__(self) -> None:
        self._rows: list[HistoryRow] = []
        self._calls: dict[object, Call] = {}

    def check(self, requests: tuple[Request, ...], step: int) -> None:
        """Add what is new, and fail unless the requests are still linearizable."""
        for request in requests:
            action = "read" if request.verb == "get" else "write"
            if request.id not in self._calls:
                self._calls[request.id] = Call(request.name, step)
                self._rows.append((request.id, "invoke", action, (request.key, request.value)))
            call, response = self._calls[request.id], request.response
            if response.error_code == KEY_NOT_FOUND and request.verb == "put":
                raise ScenarioFailedError(
                    f"`{request.label}` got “Key not found”, as a read would.\n{SHARED_ID}"
                )
            if response.state == "ok" and call.answered is None:
                call.answered = step
                value = response.value if action == "read" else request.value
                self._rows.append((request.id, "ok", action, (request.key, value)))
                if conflict := find_conflict(self._rows):
                    raise ScenarioFailedError(describe_conflict(conflict, self._rows, self._calls))

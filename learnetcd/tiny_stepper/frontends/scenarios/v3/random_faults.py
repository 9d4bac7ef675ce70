"""Random runs of the v3 API: clients write, read, watch and renew a lease under faults.

    learnetcd tui --scenario v3-random --seed 7

A run fails unless requests are linearizable, a watcher that moves between members receives every
change in order, and the lease ends, but not before its time.
"""

from dataclasses import replace
from functools import partial
from math import inf
from random import Random

from learnetcd.checks.tiny import v3_history
from learnetcd.checks.tiny.conflicts import ViolationError
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    Driver,
    ScenarioFailedError,
    Script,
    require,
)
from learnetcd.tiny_stepper.frontends.scenarios.random_faults import KEYS, RandomFaults, check_logs
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import call, spread
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.simulator.client import Request

ROUNDS = 3
STEPS = 50
"""Those of one round, after which the watcher moves, and time passes."""
TTL_S = 2


def use_v3(driver: Driver) -> Script:
    """Run the clients, and check after each step what they have seen."""
    clients = Clients(driver)
    for command in clients.run():
        yield command
        check_logs(driver)
        clients.check_lease()
    try:
        clients.check_history()
    except ViolationError as violation:
        raise ScenarioFailedError(str(violation)) from None


class Clients:
    """Alice holds a lease, Bob watches all keys, and others use two of them."""

    def __init__(self, driver: Driver) -> None:
        self._driver = driver
        self._random = Random(driver.seed)
        self._lease = 0
        self._ended_ms = inf
        """When the first member deleted Alice's key."""
        self._sent: dict[int, int] = {}
        self._answered: dict[int, int] = {}
        """The step of each request and of each response, by the request's ID."""

    def run(self) -> Script:
        """Cause faults, and then let the cluster settle."""
        for command in self._script():
            yield command
            for request in self._driver.moment.requests:
                self._sent.setdefault(request.id, self._driver.number)
                if request.response.v3:
                    self._answered.setdefault(request.id, self._driver.number)

    def _script(self) -> Script:
        driver, random = self._driver, self._random
        faults = RandomFaults(driver, random, self._request)
        lease = (yield from call(driver, "Alice", api.Grant(TTL_S))).lease
        self._lease = lease.id if lease else 0
        yield from call(driver, "Alice", api.Put("lock", "Alice", self._lease))
        for _ in range(ROUNDS):
            yield from self._move_watcher()
            yield from faults.cause(STEPS)
            yield from driver.run(random.choice([0, 500 * TTL_S]))
        yield from faults.end()
        yield from self._move_watcher()
        yield from driver.request(v3_command(api.Put("z", "0")))
        yield from driver.run(3000 * TTL_S, lambda: not self._store.leases)
        require(not self._store.leases, "Leases: a lease that nobody renews never ends.")
        yield from spread(driver)

    def _request(self, name: str) -> Command:
        key = self._random.choice(KEYS)
        for state in self._driver.moment.states.values():
            is_behind = state.keyspace and state.keyspace.revision < self._store.revision
            if is_behind and state.is_up and self._random.random() < 0.4:
                return v3_command(api.Range(api.only(key)), state.name)  # it must catch up first
        put = api.Put(key, str(len(self._driver.moment.requests) + 1))
        match self._random.choice(["put", "put", "txn", "txn", "get", "renew"]):
            case "put":
                return v3_command(put, name)
            case "txn":
                # The revision of the latest version, or of one that has been replaced.
                revisions = [0, *(one.revision for one in self._store.history if one.key == key)]
                seen = self._random.choice(revisions[-2:])
                return v3_command(
                    api.Txn([api.Compare(key, "mod_revision", "=", seen)], [put]), name
                )
            case "get":
                return v3_command(api.Range(api.only(key)), name)
            case _:
                return v3_command(api.Renew(self._lease), name, "Alice")

    def _move_watcher(self) -> Script:
        """Resume at any member. As in Kubernetes, a progress notice proves completeness."""
        moment = self._driver.moment
        revision = 0
        for watch in self._watches:
            revisions = (one.revision for one in watch.notices if one.kind == "events")
            revision = max([revision, *revisions])
            if watch.response.state == "waiting":
                yield Command("cancel", watch.name, request=watch.id)
        if running := [name for name, state in moment.states.items() if state.is_up]:
            resumed = v3_command(
                api.Watch(api.Keys(), revision + 1), self._random.choice(running), "Bob"
            )
            yield replace(resumed, options={"progress": "true"})

    @property
    def _watches(self) -> list[Request]:
        return [request for request in self._driver.moment.requests if request.verb == "watch"]

    @property
    def _store(self) -> Keyspace:
        """That of the running member that has applied the most."""
        states = self._driver.moment.states.values()
        furthest = max(states, key=lambda state: (state.is_up, state.applied_index))
        return furthest.keyspace or Keyspace(0, 0, (), {})

    def check_lease(self) -> None:
        """Alice's key stays for a TTL after she has sent a grant or a renewal that succeeded."""
        if any(one.key == "lock" and one.value is None for one in self._store.history):
            self._ended_ms = min(self._ended_ms, self._driver.now_ms)
        for request in self._driver.moment.requests:
            if request.response.v3 and request.response.v3.lease:
                promised_ms = request.sent_ms + 1000 * TTL_S
                require(
                    self._ended_ms >= promised_ms,
                    f"Leases: Alice's key was deleted at {self._ended_ms / 1000:.1f} s, "
                    f"but her lease had been promised until {promised_ms / 1000:.1f} s.",
                )

    def check_history(self) -> None:
        """Raise `ViolationError` unless the responses and the events agree with the store."""
        history = [
            api.KeyValue(
                one.key, one.value or "", one.number, one.create_revision, one.revision, one.lease
            )
            for one in self._store.history
        ]
        requests = self._driver.moment.requests
        calls = [self._as_call(one) for one in requests if one.id in self._answered]
        v3_history.check_calls([*filter(None, calls)], [kv for kv in history if kv.key in KEYS])
        notices = [notice for watch in self._watches for notice in watch.notices]
        v3_history.check_watch([event.kv for one in notices for event in one.events], history)

    def _as_call(self, request: Request) -> v3_history.Call | None:
        new_call = partial(
            v3_history.Call,
            request.name,
            sent=self._sent[request.id],
            answered=self._answered[request.id],
            response=request.response.v3,
        )
        match request.message:
            case api.Range(api.Keys(key)):
                return new_call(key, None, None)
            case api.Put(key, value) if key in KEYS:
                return new_call(key, value, None)
            case api.Txn([api.Compare(operand=int(condition))], [api.Put(key, value)]):
                return new_call(key, value, condition)
        return None

"""Test `Clocks.expire`: in a cluster, which makes a film, and then with chosen times."""

from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from typing import Any

from learnetcd.checks.tiny.endless_loops import reporting_endless_loops
from learnetcd.tiny.v3.api import Grant, Put, Renew
from learnetcd.tiny.v3.leases import MAX_REVOCATIONS
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, ScenarioFailedError, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client, stored
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import S2, start_store
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import spread
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd.util.edits import register
from learnetcd.util.text import count
from learnetcd.view_model.pictures import DATA
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.checks.exercise import Method
from learnetcd_lessons.grading.methods.mistake import Mistake
from learnetcd_lessons.grading.methods.scenes import fail, film_mistake

METHOD = "expire"
TTL_MS = 2000
LATENESS_MS = 500
"""Several ticks."""
A_WHOLE_TTL = "A lease must last for a whole TTL after its last renewal."
ONLY_THE_LOG = (
    "Only the log may change a store, or the members diverge. Return the lease's ID, and the "
    "leader will propose its revocation."
)


def find_mistake(_exercise: Method, path: Path) -> Mistake | None:
    """Test the `v3/leases.py` at this path. Only the filmed run may print."""
    return (
        _test_calls(path, _returns_ids)  # anything else would fail in our code, far from its cause
        or film_mistake(_lease_ends, read_sources(path.parent.parent, v3=True))
        or _test_calls(path, _two_leases, _revoked_by_its_client, _many_at_once)
    )


def _test_calls(path: Path, *tests: Callable[[_Leader], None]) -> Mistake | None:
    package = register(path.parent.parent)
    try:
        with muted(), reporting_endless_loops(path):
            for test in tests:
                test(_Leader(package))
    except ScenarioFailedError as error:
        return Mistake(str(error))
    return None


@scene("A lease ends", v3=True, picture=DATA)
def _lease_ends(driver: Driver) -> Script:
    """A lease ends one TTL after its renewal, at every member. Its captions hold for any code."""
    driver.awaits_lost_write = True  # if the stores diverge, go on until a client notices
    ann = Client(driver, "Ann")
    yield from start_store(driver)
    yield from ann.call(Grant(TTL_MS // 1000, id=7))
    yield from ann.call(Put("owner", "ann", lease=7))
    driver.say("Ann's key has a lease of two seconds.")
    yield from _wait(driver, TTL_MS // 4, "grant")
    yield from ann.call(Renew(7))
    driver.say("Half a second later, Ann renews the lease, and then she crashes.")
    yield from _wait(driver, TTL_MS - 1, "renewal")
    yield from driver.run(LATENESS_MS, lambda: not stored(driver))
    if stored(driver):
        why = "Return the ID of each lease that has had no renewal for its TTL."
        fail(driver, "2.5 s after the renewal, the lease of 2 s still has not ended.", why, METHOD)
    driver.say("The time is up, and S1, the leader, deletes the key.", about=METHOD)
    yield from spread(driver)
    read = yield from Client(driver, "Bob", S2).get("owner")
    if read.value:
        caption = "S1 has deleted the key, but Bob's linearizable read at S2 still finds it."
        fail(driver, caption, ONLY_THE_LOG, about="range")


def _wait(driver: Driver, ms: int, event: str) -> Script:
    """Let time pass in which the lease must not end."""
    start_ms = driver.now_ms
    yield from driver.run(ms, lambda: not stored(driver))
    if not stored(driver):
        seconds = (driver.now_ms - start_ms) / 1000
        caption = f"The lease of 2 s ends only {seconds:.1f} s after its {event}."
        fail(driver, caption, A_WHOLE_TTL, METHOD)


class _Leader:
    """A store and the student's clocks. It uses them as `Leases` does, without the log's delay."""

    def __init__(self, package: str) -> None:
        self._api = import_module(f"{package}.v3.api")
        module = import_module(f"{package}.v3.leases")
        self.store = module.Store()
        self.clocks = module.Clocks(self.store, 0.0)

    def grant(self, lease: int, *, ttl: int, now: float) -> None:
        self.store.apply(self._api.Grant(ttl, lease))
        self.clocks.renewed_at[lease] = now

    def revoke(self, lease: int) -> None:
        self.store.apply(self._api.Revoke(lease))

    def tick(self, now: float, situation: str, overdue: set[int]) -> None:
        """Call `expire`, which must return as many of these leases as it may, and revoke them."""

        def require(condition: object, problem: str) -> None:
            if not condition:
                raise ScenarioFailedError(f"{situation} `expire({now})` {problem}")

        before = self.store.snapshot()
        running = {id_: self.clocks.renewed_at[id_] for id_ in self.store.leases}
        try:
            result: Any = self.clocks.expire(now)
        except KeyError as error:
            require(condition=False, problem=f"raises {error!r}.")
        require(self.store.snapshot() == before, f"changes the store. {ONLY_THE_LOG}")
        expired = [*(result or ())]
        require(
            len(expired) <= MAX_REVOCATIONS,
            f"returns {count(len(expired), 'lease')}. Each revocation replays the history, so more "
            f"than MAX_REVOCATIONS ({MAX_REVOCATIONS}) at once would stall the member.",
        )
        is_right = len(expired) == len(overdue.intersection(expired))
        is_right = is_right and len(expired) == min(len(overdue), MAX_REVOCATIONS)
        expected = sorted(overdue) if len(overdue) <= MAX_REVOCATIONS else "the most that it may"
        require(is_right, f"returns {expired}, but should return {expected}.")
        for lease in expired:
            self.revoke(lease)
        for lease in self.store.leases:
            is_kept = self.clocks.renewed_at.get(lease) == running[lease]
            require(is_kept, f"drops or changes the clock of lease {lease}, which still exists.")


def _returns_ids(leader: _Leader) -> None:
    leader.grant(1, ttl=5, now=100.0)
    result = leader.clocks.expire(106.0) or []
    if not isinstance(result, list | tuple | set) or not all(type(id_) is int for id_ in result):
        raise ScenarioFailedError(
            f"Lease 1 is overdue. `expire` should return a list of IDs, [1], and not {result!r}."
        )


def _two_leases(leader: _Leader) -> None:
    leader.grant(1, ttl=10, now=100.5)
    leader.grant(2, ttl=5, now=100.5)
    situation = "Lease 1 has a TTL of 10 s, and lease 2 one of 5 s. Both were renewed at 100.5."
    for now, overdue in (105.4, set()), (105.6, {2}), (110.4, set()), (110.6, {1}):
        leader.tick(now, situation, overdue)


def _revoked_by_its_client(leader: _Leader) -> None:
    leader.grant(1, ttl=5, now=100.0)
    leader.revoke(1)
    situation = "A client has revoked lease 1, so the store lacks it. Its clock is still there."
    for now in 101.0, 200.0:
        leader.tick(now, situation, set())
    if 1 in leader.clocks.renewed_at:
        raise ScenarioFailedError(
            f"{situation} `expire` never drops that clock, so `renewed_at` grows with every lease."
        )


def _many_at_once(leader: _Leader) -> None:
    total = MAX_REVOCATIONS + 4
    for lease in range(1, total + 1):
        leader.grant(lease, ttl=5, now=100.0)
    for now in 106.0, 106.1:
        overdue = set(leader.store.leases)
        leader.tick(now, f"{len(overdue)} leases are overdue.", overdue)

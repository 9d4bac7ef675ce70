"""The steps and the facts that several scenes have."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client
from learnetcd.tiny_stepper.frontends.scenarios.v3.clients import Steps, spread
from learnetcd.tiny_stepper.narration.beats.moment import Command, finishing
from learnetcd.tiny_stepper.simulator.client import CLIENT, Request
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.util.text import join_with_and

S1, S2, S3 = NAMES
S4, S5 = "S4", "S5"


def wait_for_candidates(driver: Driver, *names: str) -> Script:
    """Stop when their requests are in flight."""
    problem = f"no election was started by {join_with_and(names)}"
    yield from driver.wait(lambda: all(driver[name].role == "candidate" for name in names), problem)
    yield from driver.sync()


def elect(driver: Driver, name: str) -> Script:
    """Let a member win an election, and commit its no-op."""
    yield from driver.time_out(name)
    yield from driver.run(0)


def leads(driver: Driver, name: str, *, term: int) -> bool:
    """Whether a member is the leader of a term."""
    return driver[name].role == "leader" and driver[name].term == term


def have_one_log(driver: Driver) -> bool:
    """Whether all members have the same entries."""
    first, *others = driver.moment.states.values()
    return all(other.log.entries == first.log.entries for other in others)


def win_election(driver: Driver, name: str) -> Script:
    """Let a member win an election, and stop while its first AppendEntries is in flight."""
    yield from driver.time_out(name)
    yield from driver.wait(lambda: driver[name].role == "leader", f"{name} was not elected")
    yield from driver.sync()


def start_write(driver: Driver, name: str, pair: str, client: str = CLIENT) -> Steps[Request]:
    """Send a member a write such as `x=1`, and stop when it has passed that on."""
    key, _, value = pair.partition("=")
    request = yield from Client(driver, client, at=name).send(Command("put", key=key, value=value))
    yield from driver.sync()
    return request


def start_with_x(driver: Driver, leader: str = S1) -> Script:
    """Let a member lead, and commit x=1 everywhere."""
    yield from elect(driver, leader)
    yield from start_write(driver, leader, "x=1")
    yield from driver.run(0)


def is_acknowledged(driver: Driver, write: Request) -> bool:
    """Whether a write's client has its OK."""
    return driver.response(write).state == "ok"


def acknowledge(driver: Driver, write: Request) -> Script:
    """Let a member send its client the OK, while all other messages stay in flight."""
    problem = f"{write.name} has not acknowledged `{write.label}`"
    yield from driver.wait(
        lambda: is_acknowledged(driver, write), problem, finishing(driver.moment)
    )


def terms(driver: Driver, name: str) -> list[int]:
    """The terms of a member's entries."""
    return [entry.term for entry in driver[name].log.entries]


def start_store(driver: Driver, *requests: object) -> Script:
    """Let S1 lead, and fill the v3 store. The picture shows no client for these requests."""
    yield from elect(driver, S1)
    yield from spread(driver)
    for request in requests:
        yield from Client(driver, CLIENT).call(request)

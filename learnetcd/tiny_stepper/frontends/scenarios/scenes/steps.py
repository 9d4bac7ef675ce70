"""The steps and the facts that several scenes have."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.util.text import join_with_and

S1, S2, S3 = NAMES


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

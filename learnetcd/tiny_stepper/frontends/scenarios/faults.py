"""The scenarios that crash members or cut them off."""

from learnetcd.tiny_stepper.frontends.scenarios.driver import (
    NO_LEADER,
    Driver,
    Promise,
    Script,
    require,
)
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.machine import NAMES
from learnetcd.tiny_stepper.simulator.world import TICK_MS


def power_failure(driver: Driver) -> Script:
    """An acknowledged write survives repeated power failures."""
    yield from driver.put("x", "1")
    followers = driver.followers
    yield from driver.crash(*NAMES)
    yield from driver.restart(*followers)  # one of them must have the write
    yield from driver.elect()
    yield from driver.power_cycle()
    yield from driver.power_cycle()  # what a recovery writes must be durable too
    yield from driver.get("x", "1")


def torn_write(driver: Driver) -> Script:
    """A write that follows a torn one survives."""
    yield from driver.put("x", "1")
    yield from driver.elect()
    leader = driver.moment.leader
    log = driver.moment.states[leader].log
    yield Command("put", leader, key="y", value="2")
    yield from driver.wait(lambda: driver.moment.states[leader].log != log)
    yield from driver.power_cycle()
    yield from driver.put("z", "3")  # this follows the torn record, unless recovery has removed it
    yield from driver.settle()
    yield from driver.power_cycle()
    yield from driver.get("z", "3")


def snapshot(driver: Driver) -> Script:
    """A snapshot survives, with the writes that follow it."""
    yield from driver.elect()
    lagging = driver.followers[-1]
    yield from driver.crash(lagging)
    yield from driver.put("x", "1")
    yield from driver.put("y", "2")
    yield from driver.put("y", "3")
    yield from driver.restart(lagging)  # it gets the leader's snapshot
    yield from driver.put("z", "4")
    yield from driver.settle()
    yield from driver.power_cycle()
    yield from driver.get("x", "1")


def snapshot_crash(driver: Driver) -> Script:
    """A crash in the middle of saving a snapshot loses nothing."""

    def saving() -> list[str]:
        states = [driver.moment.states[name] for name in sorted(driver.moment.busy)]
        return [state.name for state in states if state.log.snapshot != state.durable.snapshot]

    def have_all_saved() -> bool:
        states = driver.moment.states.values()
        return all(state.durable.snapshot.index for state in states if state.is_up)

    yield from driver.put("x", "1")
    yield from driver.settle()
    yield from driver.elect()
    yield Command("put", driver.moment.leader, key="y", value="2")
    for is_last in False, False, True:
        # A tick may start the save, and Next would skip that.
        yield from driver.wait(lambda: saving() or have_all_saved(), move=Command("step"))
        victims = saving()[:1]
        if is_last:
            yield Command("next")  # this one finishes an fsync, and gets as far as its rename
        yield from driver.crash(*victims)
    yield from driver.power_cycle()
    yield from driver.get("x", "1")


def vote(driver: Driver) -> Script:
    """A vote is durable before it counts."""
    yield from driver.wait(lambda: driver.moment.leader, NO_LEADER)
    leader = driver.moment.states[driver.moment.leader]
    for name, state in driver.moment.states.items():
        has_voted = (state.term, state.voted_for) == (leader.term, leader.name)
        if has_voted and name in (leader.name, *driver.voters()):
            driver.promises[name] = Promise(0, state.term, state.voted_for)
    yield from driver.power_cycle()


def learned_term(driver: Driver) -> Script:
    """A term is durable even without a vote, or a deposed leader could overwrite later entries."""
    absent = NAMES[-1]
    yield from driver.crash(absent)
    yield from driver.elect()
    yield from driver.restart(absent)  # it learns the term from an AppendEntries
    yield from driver.put("x", "1")
    yield from driver.settle()
    yield from driver.crash(absent)
    yield from driver.restart(absent)


def outdated_log(driver: Driver) -> Script:
    """A candidate that lacks a committed write gets no vote from a member that has it."""
    yield from driver.elect()
    lagging = driver.followers[-1]
    yield from driver.crash(lagging)
    yield from driver.put("x", "1")
    yield from driver.elect()
    (voter,) = (name for name in driver.followers if name != lagging)
    term = driver.moment.states[voter].term

    def has_voted() -> bool:
        state = driver.moment.states[voter]
        return state.term > term and state.voted_for == lagging

    yield from driver.crash(driver.moment.leader)
    yield from driver.restart(lagging)
    yield from driver.time_out(lagging)
    yield from driver.wait(lambda: has_voted() or driver.moment.leader, NO_LEADER)
    is_illegal = has_voted()
    if is_illegal:  # the write is lost once the candidate wins
        yield from driver.wait(lambda: driver.moment.leader)
    require(
        not is_illegal,
        f"{voter} voted for {lagging}, whose log lacks the committed write x=1. A member may vote "
        "only for a candidate whose log is at least as new as its own.",
    )


def deposed_leader(driver: Driver) -> Script:
    """A leader that has been replaced serves no stale read."""
    yield from driver.put("x", "1")
    yield from driver.elect()
    old = driver.moment.leader
    yield from driver.isolate(old)
    yield from driver.put("x", "2")
    yield Command("get", old, key="x")
    yield from driver.wait(lambda: driver.moment.responses[-1].state != "waiting")


def old_term(driver: Driver) -> Script:
    """Figure 8. A message has room for one entry, or the new leader's no-op would travel along."""

    def elect_instead(name: str) -> Script:
        """Let a deposed leader, or a follower, win the next election."""
        yield from driver.wait(lambda: driver.moment.states[name].role != "leader")
        yield from driver.time_out(name)
        yield from driver.wait(lambda: driver.moment.leader == name)

    yield from driver.elect()
    first = driver.moment.leader
    second, third = driver.followers
    index = driver.moment.states[first].log.last_index + 1

    def is_on_majority() -> bool:
        return (driver.moment.states[first].match_index or {}).get(third, index) >= index

    yield from driver.isolate(first)
    write = yield from driver.send("put", "x", "1", at=first)
    yield from elect_instead(second)
    yield from driver.isolate(second)  # its no-op has the write's index, and a later term
    yield from elect_instead(first)
    yield from driver.wait(is_on_majority)
    yield from driver.isolate(first)
    yield from driver.run(TICK_MS, lambda: driver.response(write).state != "waiting")
    yield from elect_instead(second)

"""The film of `check tiny --stage`: an election, a write and a failover."""

from collections.abc import Callable

from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd.view_model.facts.meters import majority

MAX_BEATS = 200


def record(sources: Sources, seed: int) -> TinyRun:
    """Play the scenario. It ends early at a violation, or when a member stops."""
    run = TinyRun(sources, seed)
    if not _play_until(run, lambda: bool(run.moment.leader) and run.moment.is_quiet):
        return run
    leader = run.moment.leader
    run.perform(Command("put", leader, key="x", value="1"))
    if not _play_until(run, lambda: run.moment.responses[-1].state != "waiting"):
        return run
    states = run.moment.states
    entries = states[leader].log.entries[-1:]
    lacking = [name for name in states if not all(map(states[name].durable.holds, entries))]
    if len(lacking) >= majority(
        len(run.names)
    ):  # the response came too early, so show what that can cost
        for name in states:
            run.perform(Command("crash", name))
        for name in lacking:
            run.perform(Command("restart", name))
    elif _play_until(run, lambda: run.moment.is_quiet):
        run.perform(Command("crash", leader))
    _play_until(run, lambda: bool(run.moment.leader))
    return run


def _play_until(run: TinyRun, condition: Callable[[], bool]) -> bool:
    """Return whether the condition came to hold before anything went wrong."""
    while not (run.moment.beat.after.violation or run.moment.failures):
        if condition():
            return True
        if run.number >= MAX_BEATS or run.moment.beat.kind == "idle":
            break
        run.next()
    return False

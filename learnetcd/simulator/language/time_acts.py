"""Commands that let time pass: `step`, `run 500 ms`, `run until S2 leads`, `elect S2`."""

from __future__ import annotations

import re

from learnetcd.core.tracing import member_name
from learnetcd.errors import UserError
from learnetcd.simulator import world_queries
from learnetcd.simulator.decisions import Campaign, Decision, PassTime
from learnetcd.simulator.grains import Grain, Scout, plan
from learnetcd.simulator.language import conditions, limits
from learnetcd.simulator.language.form import MEMBER, Form, Plan, Reader, member_in
from learnetcd.simulator.words import message_text
from learnetcd.simulator.world import World

LONGEST_RUN_MS = 120_000
"""`run until` gives up after two minutes of the cluster's clock ..."""
LONGEST_RUN_STEPS = 5_000
"""... or after this many decisions."""
LONGEST_ELECTION_STEPS = 300
"""`elect` gives up sooner: a member that can win needs few steps."""
MOST_DECISIONS = 100_000
"""`run` and repeated steps give up here, which fast clocks or short ticks can reach early."""

TIMES = r"(?: (?P<times>\d+))?"


def _grain(grain: Grain) -> Reader:
    """Advance by one or more steps of the given size."""
    limit = limits.CHANGES if grain is Grain.CHANGE else limits.STEPS

    def read(found: re.Match[str]) -> Plan:
        times = limit.read(found["times"] or 1)

        def make(world: World) -> list[Decision]:
            scout = Scout(world)
            for _ in range(times):
                for decision in plan(scout.world, grain):
                    _decide_within_limit(scout, decision)
            return scout.decisions

        return make

    return read


def _run(found: re.Match[str]) -> Plan:
    """Execute everything that is due within the given duration."""
    ms = limits.milliseconds(found["amount"], found["unit"], limits.RUN)

    def make(world: World) -> list[Decision]:
        scout, end = Scout(world), world.now + ms
        while (first := next(iter(scout.world.choices()), None)) is not None and first.at <= end:
            _decide_within_limit(scout, first.decision)
        if scout.world.now < end:
            scout.decide(PassTime(end))
        return scout.decisions

    return make


def _decide_within_limit(scout: Scout, decision: Decision) -> None:
    if len(scout.decisions) >= MOST_DECISIONS:
        raise UserError(
            f"A command may take {MOST_DECISIONS:,} steps, and this one reached that limit at "
            f"{scout.world.now:,} ms. Run for a shorter time."
        )
    scout.decide(decision)


def _run_until(found: re.Match[str]) -> Plan:
    condition = conditions.parse(found["condition"])
    return lambda world: run_until(Scout(world), condition)


def run_until(
    scout: Scout, condition: conditions.Condition, longest: int = LONGEST_RUN_STEPS
) -> list[Decision]:
    """Execute due decisions until a condition holds. Raise `UserError` if it is not reached."""
    end = scout.world.now + LONGEST_RUN_MS
    while not condition.holds(scout.world):
        decision = scout.world.next_decision()
        too_long = scout.world.now > end or len(scout.decisions) > longest
        if decision is None or too_long:
            never = f"{condition.text!r} never became true"
            if condition.text == "quiet":
                never = f"The cluster never settled ({unrest(scout.world)})"
            raise UserError(
                f"{never}: gave up at {scout.world.now:,} ms, after {len(scout.decisions):,} steps."
            )
        scout.decide(decision)
    return scout.decisions


def unrest(world: World) -> str:
    """Describe the work that keeps a cluster from being quiet."""
    for packet in world.packets():
        if world_queries.will_arrive(world, packet) and not world_queries.is_heartbeat(packet):
            sender, receiver = map(member_name, packet.link)
            return f"{sender} is still sending to {receiver}: {message_text(packet.message)}"
    return "a member still has work to do"


def _settle(found: re.Match[str]) -> Plan:
    return lambda world: run_until(Scout(world), conditions.parse("quiet"))


def _elect(found: re.Match[str]) -> Plan:
    """Have a member start an election and win it, then let the cluster settle."""
    member = member_in(found)

    def make(world: World) -> list[Decision]:
        scout = Scout(world)
        scout.decide(Campaign(member))
        run_until(scout, conditions.parse(f"S{member} leads"), LONGEST_ELECTION_STEPS)
        return run_until(scout, conditions.parse("quiet"), LONGEST_ELECTION_STEPS)

    return make


FORMS: tuple[Form, ...] = (
    Form("settle", "run until only heartbeats are left", "settle", _settle, goes_on=True),
    Form("run 500 ms", "run for 500 ms of simulated time (or: run 5 s)",
         r"run (?P<amount>\d+(\.\d+)?) ?(?P<unit>ms|s)", _run, goes_on=True),
    Form("run until S2 leads", "run until a condition holds", "run until (?P<condition>.+)",
         _run_until, goes_on=True),
    Form("elect S2", "make S2 start an election, and run until it has won",
         f"elect {MEMBER}", _elect, goes_on=True),
    Form("next", "run to the next change, such as an election or a commit",
         f"next{TIMES}", _grain(Grain.CHANGE), goes_on=True),
    Form("step", "run until a message arrives or an election timer expires", f"step{TIMES}",
         _grain(Grain.MESSAGE), goes_on=True),
    Form("turn", "run everything that is due now on one member", f"turn{TIMES}", _grain(Grain.TURN),
         goes_on=True),
    Form("effect", "run the smallest step: one delivery, timer, fsync or apply", f"effect{TIMES}",
         _grain(Grain.EFFECT), goes_on=True),
)  # fmt: skip

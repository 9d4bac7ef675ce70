"""Commands that let time pass: `step`, `run 500 ms`, `run until S2 leads`, `elect S2`."""

import re
from contextlib import suppress

from learnetcd.errors import UserError
from learnetcd.etcd.raft.quorum import majority
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Campaign, Decision, PassTime
from learnetcd.stepping.simulator.formatting import message_text
from learnetcd.stepping.simulator.language import conditions, limits
from learnetcd.stepping.simulator.language.form import (
    MEMBER,
    CommandForm,
    Plan,
    Reader,
    matched_member,
)
from learnetcd.stepping.simulator.step_sizes import Lookahead, StepSize
from learnetcd.stepping.simulator.step_sizes import plan as plan_step
from learnetcd.stepping.simulator.world import World
from learnetcd.util.progress import checkpoint

MAX_RUN_MS = 120_000
"""`run until` gives up after two minutes of the cluster's clock."""
MAX_RUN_STEPS = 5_000
"""`run until` also gives up after this many decisions."""
MAX_ELECTION_STEPS = 300
"""`elect` gives up sooner: a member that can win needs few steps."""
MAX_DECISIONS = 100_000
"""`run` and repeated steps give up here, which fast clocks or short ticks can reach early."""

RECENT_REQUESTS = 5
"""How many requests `settle` reports on."""

TIMES = r"(?: (?P<times>\d+))?"


def _step_command_parser(step_size: StepSize) -> Reader:
    """Make the parser of a command that advances by one or more steps of the given size."""
    limit = limits.CHANGES if step_size is StepSize.CHANGE else limits.STEPS

    def read(match: re.Match[str]) -> Plan:
        times = limit.parse(match["times"] or 1)

        def plan(world: World) -> list[Decision]:
            lookahead = Lookahead(world)
            for _ in range(times):
                for decision in plan_step(lookahead.world, step_size):
                    _decide_within_limit(lookahead, decision)
            return lookahead.decisions

        return plan

    return read


def _parse_run(match: re.Match[str]) -> Plan:
    """Execute everything that is due within the given duration."""
    ms = limits.milliseconds(match["amount"], match["unit"], limits.RUN)

    def plan(world: World) -> list[Decision]:
        lookahead = Lookahead(world)
        end = world.now + ms
        while choices := lookahead.world.choices():
            first = choices[0]
            if first.at > end:
                break
            _decide_within_limit(lookahead, first.decision)
        if lookahead.world.now < end:
            lookahead.decide(PassTime(end))
        return lookahead.decisions

    return plan


def _decide_within_limit(lookahead: Lookahead, decision: Decision) -> None:
    checkpoint("Looking ahead", lookahead.world.step)
    if len(lookahead.decisions) >= MAX_DECISIONS:
        raise UserError(
            f"A command may take {MAX_DECISIONS:,} steps, and this one reached that limit at "
            f"{lookahead.world.now:,} ms. Run for a shorter time."
        )
    lookahead.decide(decision)


def _parse_run_until(match: re.Match[str]) -> Plan:
    condition = conditions.parse(match["condition"])
    return lambda world: run_until(Lookahead(world), condition)


def run_until(
    lookahead: Lookahead, condition: conditions.Condition, max_steps: int = MAX_RUN_STEPS
) -> list[Decision]:
    """Execute due decisions until a condition holds. Raise `UserError` if it is not reached."""
    end = lookahead.world.now + MAX_RUN_MS
    while not condition.holds(lookahead.world):
        checkpoint("Looking ahead", lookahead.world.step)
        decision = lookahead.world.next_decision()
        too_long = lookahead.world.now > end or len(lookahead.decisions) > max_steps
        if decision is None or too_long:
            message = f"{condition.text!r} never became true"
            if condition.text == "quiet":
                message = f"The cluster never settled ({describe_pending_work(lookahead.world)})"
            raise UserError(
                f"{message}: gave up at {lookahead.world.now:,} ms, after "
                f"{len(lookahead.decisions):,} steps."
            )
        lookahead.decide(decision)
    return lookahead.decisions


def describe_pending_work(world: World) -> str:
    """Describe the work that keeps a cluster from being quiet."""
    for packet in world.packets():
        if world_queries.will_arrive(world, packet) and not world_queries.is_heartbeat(packet):
            sender, receiver = map(member_name, packet.link)
            return f"{sender} is still sending to {receiver}: {message_text(packet.message)}"
    return "a member still has work to do"


def _parse_settle(match: re.Match[str]) -> Plan:
    return lambda world: run_until(Lookahead(world), conditions.parse("quiet"))


def _parse_elect(match: re.Match[str]) -> Plan:
    """Have a member start an election and win it, then let the cluster settle."""
    member = matched_member(match)

    def plan(world: World) -> list[Decision]:
        lookahead = Lookahead(world)
        lookahead.decide(Campaign(member))
        try:
            run_until(lookahead, conditions.parse(f"S{member} leads"), MAX_ELECTION_STEPS)
        except UserError as error:
            reason = _why_not_elected(world, member, lookahead.world)
            raise UserError(f"S{member} was not elected: {reason or error}") from None
        return run_until(lookahead, conditions.parse("quiet"), MAX_ELECTION_STEPS)

    return plan


def _why_not_elected(world: World, member: int, end: World) -> str:
    """Why an election that starts in `world` has not been won by `end`, if there is one reason."""
    raft = world.member(member).raft
    if not raft.configuration.is_voter(member):
        return "it is not a voter."
    size = len(raft.configuration.voters)
    needs = f"it needs {majority(size)} of {size} votes"
    reachable = [
        world.member(voter).raft for voter in world_queries.reachable_voters(world, member)
    ]
    if len(reachable) < majority(size):
        return f"{needs}, but can reach only {len(reachable)}, counting its own."
    own_log = (raft.log.last_term, raft.log.last_index)
    ahead = [peer.id for peer in reachable if (peer.log.last_term, peer.log.last_index) > own_log]
    if len(reachable) - len(ahead) < majority(size):
        return f"{needs}, but its log is behind that of {_names(ahead)} (Raft §5.4.1)."
    leader = world_queries.leader_of_latest_term(end)
    is_same_leader = leader == world_queries.leader_of_latest_term(world)
    if leader and is_same_leader and raft.config.check_quorum:
        return (
            f"with CheckQuorum, members that hear from S{leader} ignore candidates. "
            f"Crash S{leader} and wait, or transfer the leadership."
        )
    return f"S{leader} won instead." if leader else ""


def settle_remark(line: str, world: World) -> str:
    """Say what a `settle` line leaves unfinished, given the world before or after it."""
    if line.strip() != "settle":
        return ""
    lookahead = Lookahead(world)
    with suppress(UserError):  # the command itself reports that
        run_until(lookahead, conditions.parse("quiet"))
    remaining = _unfinished(lookahead.world)
    if not remaining:
        return ""
    return (
        f"`settle` does not wait for timers or heartbeats: {'; '.join(remaining)}. Try `run 2 s`."
    )


def _unfinished(world: World) -> list[str]:
    remaining = []
    leaders = [
        member for member in world.alive_ids if world_queries.role_name(world, member) == "leader"
    ]
    if not leaders:
        remaining.append("there is no leader")
    elif len(leaders) > 1:
        remaining.append(f"{_names(leaders)} each believe that they lead")
    else:
        committed = world_queries.commit_index(world, leaders[0])
        for follower in world_queries.reachable_voters(world, leaders[0]):
            if world_queries.commit_index(world, follower) < committed:
                remaining.append(f"{member_name(follower)} has not caught up")
    for record in world.clients.latest(RECENT_REQUESTS):
        if record.outcome == "pending":
            remaining.append(f"c{record.request_id} has no response")
    return remaining


def _names(members: list[int]) -> str:
    return " and ".join(map(member_name, members))


FORMS: tuple[CommandForm, ...] = (
    CommandForm("settle", "run until only heartbeats are left", "settle", _parse_settle,
         advances_time=True),
    CommandForm("run 500 ms", "run for 500 ms of simulated time (or: run 5 s)",
         r"run (?P<amount>\d+(\.\d+)?) ?(?P<unit>ms|s)", _parse_run, advances_time=True),
    CommandForm("run until S2 leads", "run until a condition holds", "run until (?P<condition>.+)",
         _parse_run_until, advances_time=True),
    CommandForm("elect S2", "make S2 start an election, and run until it has won",
         f"elect {MEMBER}", _parse_elect, advances_time=True),
    CommandForm("next", "run to the next change, such as an election or a commit",
         f"next{TIMES}", _step_command_parser(StepSize.CHANGE), advances_time=True),
    CommandForm("step", "run until a message arrives or an election timer expires", f"step{TIMES}",
         _step_command_parser(StepSize.MESSAGE), advances_time=True),
    CommandForm("turn", "run everything that is due now on one member", f"turn{TIMES}",
         _step_command_parser(StepSize.TURN),
         advances_time=True),
    CommandForm("effect", "run the smallest step: one delivery, timer, fsync or apply",
         f"effect{TIMES}",
         _step_command_parser(StepSize.EFFECT), advances_time=True),
)  # fmt: skip

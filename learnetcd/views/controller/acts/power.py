"""The commands that crash and restart in one action: `reboot S1`, `power off` and `power on`."""

from collections.abc import Iterable
from contextlib import suppress

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import discard, member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.interventions import require_restartable
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.world import World


def plan_reboot(world: World, member: int) -> list[Decision]:
    """Crash a member unless it is down, and restart it at once."""
    verbs = ["crash", "restart"] if world.alive(member) else ["restart"]
    return _plan(world, (f"{verb} {member_name(member)}" for verb in verbs))


def plan_power(world: World, state: str) -> list[Decision]:
    """Crash all members at the same instant, or restart them all."""
    match state:
        case "off" if not world.alive_ids:
            raise UserError("All members are down. To restart them, choose 'power on'.")
        case "off":
            return _plan(world, (f"crash {member_name(member)}" for member in world.alive_ids))
        case "on" if not restartable_ids(world):
            raise UserError("No member is waiting to restart. Choose 'power off' first.")
        case "on":
            return _plan(world, (f"restart {member_name(one)}" for one in restartable_ids(world)))
        case _:
            raise UserError(f"Expected 'power off' or 'power on', found {state!r} after 'power'.")


def restartable_ids(world: World) -> list[int]:
    """The members of the cluster that are down, and can restart."""
    members = []
    for member in world_queries.remaining_ids(world):
        if member not in world.removed_ids:
            with suppress(UserError):
                require_restartable(world, member)
                members.append(member)
    return members


def _plan(world: World, commands: Iterable[str]) -> list[Decision]:
    """The decisions of some commands in a row, so that one undo takes them all back."""
    trial = world.fork(tracer=discard)
    decisions = []
    for command in commands:
        for decision in scene_commands.parse(command).plan(trial):
            trial.decide(decision)
            decisions.append(decision)
    return decisions

"""The commands that crash and restart in one action: `reboot S1`, `power off` and `power on`."""

from __future__ import annotations

from collections.abc import Iterable

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import discard, member_name
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks.disk_faults import STARTUP_FAULTS
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.world import World


def reboot(session: Session, member: int) -> None:
    """Crash a member unless it is down, and restart it at once."""
    verbs = ["crash", "restart"] if session.history.timeline.world.alive(member) else ["restart"]
    _execute(session, (f"{verb} {member_name(member)}" for verb in verbs))


def switch_power(session: Session, state: str) -> None:
    """Crash all members at the same instant, or restart them all."""
    world = session.history.timeline.world
    match state:
        case "off" if not world.alive_ids:
            raise UserError("All members are down. To restart them, choose 'power on'.")
        case "off":
            _execute(session, (f"crash {member_name(member)}" for member in world.alive_ids))
        case "on" if not restartable_ids(world):
            raise UserError("No member is waiting to restart. Choose 'power off' first.")
        case "on":
            _execute(session, (f"restart {member_name(one)}" for one in restartable_ids(world)))
        case _:
            raise UserError(f"Expected 'power off' or 'power on', found {state!r} after 'power'.")


def can_restart(world: World, member: int) -> bool:
    """Whether a member's disk would let it start again."""
    machine = world.machine(member)
    is_gone = machine.is_lost or member in world.removed_ids
    return machine.has_data and machine.disk_fault not in STARTUP_FAULTS and not is_gone


def restartable_ids(world: World) -> list[int]:
    """The members that are down, and can restart."""
    members = world_queries.remaining_ids(world)
    return [member for member in members if not world.alive(member) and can_restart(world, member)]


def _execute(session: Session, commands: Iterable[str]) -> None:
    """Run all of some commands or none, so that one undo takes them back."""
    world = session.history.timeline.world.fork(tracer=discard)
    decisions = []
    for command in commands:
        for decision in scene_commands.parse(command).plan(world):
            world.decide(decision)
            decisions.append(decision)
    session.execute(decisions)

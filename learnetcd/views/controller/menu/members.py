"""The menu's items for one member: its process, its disk and its clock."""

from collections.abc import Collection, Iterator
from functools import partial

from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks import disk_faults
from learnetcd.stepping.simulator.machine import GATES, NORMAL_RATE
from learnetcd.stepping.simulator.setup import FILES
from learnetcd.stepping.simulator.world import World
from learnetcd.views.controller.acts.power import restartable_ids
from learnetcd.views.controller.menu.common import POWER_ITEMS
from learnetcd.views.controller.menu.item import Group, MenuItem

DISK_ACTIONS = {
    disk_faults.SOUND: ("repair the disk of {who}", "fix heal free space"),
    disk_faults.FULL: ("fill the disk of {who}", "full space fail fault break"),
    disk_faults.TORN: ("tear the next disk write of {who}", "torn power fail fault"),
    disk_faults.LYING: ("make the disk of {who} lie about fsync", "lying lie fail fault"),
    disk_faults.FLIPPED: ("corrupt the disk of {who}", "corruption flip bit wal fail fault"),
}
"""The text and the keywords for each state of a disk."""

SLOW_DISK_MS = 400
SLOW_APPLY_MS = 3000
SLOW_BACKEND_MS = 2000


def member_items(world: World, member: int) -> Iterator[MenuItem]:
    """The actions that suit a member's current state."""
    machine = world.machine(member)
    if machine.is_lost or (member in world.removed_ids and not world.alive(member)):
        return
    if world.alive(member):
        yield from _running_items(world, member)
        yield from _clock_items(world, member)
        yield from gate_items(member, machine.held)
    else:
        yield from _stopped_items(world, member)
    if machine.has_data:
        yield from _disk_items(world, member)
    if world.alive(member):
        yield from _store_items(world, member)


def _running_items(world: World, member: int) -> Iterator[MenuItem]:
    name = member_name(member)
    who = member_phrase(world, member)
    item = partial(MenuItem, Group.MEMBER, member=member)
    yield item(
        f"crash {name}", f"crash {who}", "kill stop fail failover shut shutdown down turn off"
    )
    yield item(f"reboot {name}", f"reboot {who}", "restart bounce cycle", is_listed=False)
    if world.paused(member):
        yield MenuItem(Group.MEMBER, f"resume {name}", f"resume {who}", "unpause unfreeze wake up")
    else:
        yield item(f"pause {name}", f"pause {who}", "freeze suspend sleep hang stall process")
    if _has_election_timer(world, member):
        keywords = "timeout elect election campaign candidate trigger new term"
        yield item(f"time out {name}", f"time out {who}, to start an election", keywords)
    if world.machine(member).sync:
        yield item(f"crash {name} keep 1", f"crash {who}, keeping one unsynced record")
        if world.setup.disks == FILES:
            yield item(f"crash {name} torn 3", f"crash {who} in the middle of its write")


def _stopped_items(world: World, member: int) -> Iterator[MenuItem]:
    """These are listed whichever member is selected."""
    name = member_name(member)
    item = partial(MenuItem, Group.MEMBER)
    keywords = "start recover revive reboot bring up crashed dead old leader follower"
    yield item(f"restart {name}", f"restart {name}: bring it back from its disk", keywords)
    text = f"start {name} with an empty disk"
    yield item(f"start {name}", text, "restart replace amnesia")


def power_items(world: World) -> Iterator[MenuItem]:
    """Crash or restart several members at once."""
    if len(world.alive_ids) > 1:
        yield POWER_ITEMS["crash"]
    if len(restartable_ids(world)) > 1:
        yield POWER_ITEMS["restart"]


def _disk_items(world: World, member: int) -> Iterator[MenuItem]:
    name = member_name(member)
    who = member_phrase(world, member)
    machine = world.machine(member)
    item = partial(MenuItem, Group.DISK, member=member)
    for fault, (text, keywords) in DISK_ACTIONS.items():
        if machine.disk_fault not in (fault, disk_faults.FLIPPED):  # corruption is permanent
            detail = disk_faults.describe_fault(member, fault)
            yield item(f"disk {name} {fault}", text.format(who=who), keywords, detail=detail)
    if machine.disk_ms == world.setup.disk_ms:
        command = f"disk {name} slow {SLOW_DISK_MS}"
        yield item(command, f"slow down the disk of {who}", "fsync latency")
    else:
        command = f"disk {name} slow {max(world.setup.disk_ms)}"
        yield item(command, f"restore the disk speed of {who}", "repair fix fast")
    yield item(f"lose disk {name}", f"wipe the disk of {who}", "erase destroy data")


def _store_items(world: World, member: int) -> Iterator[MenuItem]:
    name = member_name(member)
    who = member_phrase(world, member)
    machine = world.machine(member)
    item = partial(MenuItem, Group.DISK, member=member)
    detail = f"Then send {name} a few requests. The picture Inside shows what each waits for."
    if machine.has_slow_applier:
        text = f"restore the applier speed of {who}"
        yield item(f"applier {name} slow 1", text, "apply fast")
    else:
        text = f"slow down the applier of {who}"
        yield item(f"applier {name} slow {SLOW_APPLY_MS}", text, "apply", detail=detail)
    if not (machine.paused or machine.backend):
        command = f"backend commit {name}"
        yield item(command, f"run a backend commit on {who}", "database bbolt")
        text = f"run a slow backend commit on {who}"
        yield item(f"{command} slow {SLOW_BACKEND_MS}", text, "database bbolt", detail=detail)


def _clock_items(world: World, member: int) -> Iterator[MenuItem]:
    name = member_name(member)
    who = member_phrase(world, member)
    item = partial(MenuItem, Group.TIMING, member=member)
    if world.machine(member).rate != NORMAL_RATE:
        text = f"restore the clock of {who}"
        yield MenuItem(Group.TIMING, f"skew {name} {NORMAL_RATE}", text, "fix repair normal speed")
    yield item(f"skew {name} 500", f"run the clock of {who} at half speed", "skew drift slow down")
    yield item(f"skew {name} 1500", f"run the clock of {who} 50% faster", "skew drift speed up")
    if _has_election_timer(world, member):
        yield item(f"timer {name} 12", f"set the election timer of {who}, in ticks")


def _has_election_timer(world: World, member: int) -> bool:
    if world.paused(member) or world_queries.role_name(world, member) == "leader":
        return False
    return world_queries.raft_of(world, member).configuration.is_voter(member)


def gate_items(member: int, held: Collection[str], name: str = "") -> Iterator[MenuItem]:
    """Close each open gate, and open each held one."""
    name = name or member_name(member)
    item = partial(MenuItem, Group.TIMING, member=member)
    for gate, effect in GATES.items():
        if gate not in held:
            yield item(f"hold {gate} {name}", f"hold up {name}: {effect}", "gate")
        else:
            yield item(
                f"open {gate} {name}", f"stop holding up {name}'s '{gate}' inputs", "release"
            )


def member_phrase(world: World, member: int) -> str:
    """Name a running member with its role, so that a search finds both: `the leader S2`."""
    name = member_name(member)
    if not world.alive(member):
        return name
    if member not in world_queries.current_members(world):
        return name
    return f"the {world_queries.displayed_role(world, member)} {name}"

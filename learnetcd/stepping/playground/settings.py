"""The playground's settings: everything that the reader can change, and the cluster that has it.

The settings have no state of their own. They are read from the world, so a typed command changes
them just as a click does.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import (
    Crash,
    Cut,
    Decision,
    Delay,
    Link,
    SetLoad,
    SetWeather,
    SlowDisk,
)
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count

LATENCY_MS = 5
"""The one-way latency between two nearby members."""
SLOW_MS = 100
"""A disk, a distance or a write counts as slow if it takes at least this long."""
LOAD = SetLoad(per_second=4, key="counter")

VALUES = {
    "disk": (2, 500, 3000),
    "distance": (0, 25, 100, 400),
    "loss": (0, 1, 5, 10, 20, 30, 40, 50, 60, 70),
    "election": (500, 1000, 2000, 3000, 5000),
    "members": (1, 2, 3, 4, 5, 6, 7),
}
"""The values that each control offers. The first two controls belong to a member.

etcd does not start with an election timeout of less than five heartbeat intervals.
"""


@dataclass(frozen=True, slots=True)
class MemberSettings:
    """One member's machine."""

    id: int
    disk_ms: int = 2
    distance_ms: int = 0
    """What each message to or from it takes in addition to `LATENCY_MS`."""
    is_up: bool = True


@dataclass(frozen=True, slots=True)
class Settings:
    """A cluster's machines, network and timeout, and its leader."""

    members: tuple[MemberSettings, ...] = (MemberSettings(1), MemberSettings(2), MemberSettings(3))
    leader: int = 1
    cuts: tuple[Link, ...] = ()
    loss_percent: int = 0
    election_ms: int = 1000

    @staticmethod
    def of(world: World) -> Settings:
        """Read the settings that are in effect."""
        config = world.config(world.member_ids[0])
        members = []
        for id_ in world.member_ids:
            _, disk_ms = world.machine(id_).disk_ms
            members.append(MemberSettings(id_, disk_ms, _distance_ms(world, id_), world.alive(id_)))
        lost_per_thousand, *_ = world.network.fault_rates
        return Settings(
            members=tuple(members),
            leader=world_queries.leader_of_latest_term(world),
            cuts=tuple(sorted(world.cuts)),
            loss_percent=lost_per_thousand // 10,
            election_ms=config.election_ticks * config.tick_ms,
        )

    def start(self) -> Timeline:
        """A short run that elects the leader, and then gets the other settings and the load."""
        ids = tuple(member.id for member in self.members)
        setup = default_setup(profile="etcd-3.5").with_knobs(
            election_ticks=max(5, self.election_ms // 100), snapshot_entries=200, keep_entries=100
        )
        timeline = Timeline(replace(setup, members=ids, network_ms=(5, 5)))
        leader = self.leader if self.leader in ids else ids[0]
        for line in (f"elect S{leader}", "settle"):
            for decision in scene_commands.parse(line).plan(timeline.world):
                timeline.decide(decision)
        for decision in self.decisions():
            timeline.decide(decision)
        for member in self.members:
            if not member.is_up:
                timeline.decide(Crash(member.id))
        if cuts := tuple(link for link in self.cuts if set(link) <= set(ids)):
            timeline.decide(Cut(cuts))
        timeline.decide(LOAD)
        return timeline

    def decisions(self) -> Iterator[Decision]:
        """The decisions that give a running cluster these disks, distances and losses."""
        distances = dict.fromkeys((1, 2, 3), 0)  # `_distance_ms` needs three, even if fewer exist
        for member in self.members:
            distances[member.id] = member.distance_ms
            yield SlowDisk(member.id, member.disk_ms, member.disk_ms)
        for sender in distances:
            for receiver in sorted(distances.keys() - {sender}):
                ms = LATENCY_MS + distances[sender] + distances[receiver]
                yield Delay(sender, receiver, ms, ms)
        yield SetWeather(loss=10 * self.loss_percent, duplicates=0, overtaking=0)  # per thousand

    def changes_since(self, old: Settings) -> Iterator[str]:
        """A few words for each difference from earlier settings."""
        # Members that exist on only one side have nothing to be compared with.
        for was, member in zip(old.members, self.members, strict=False):
            if member.disk_ms != was.disk_ms:
                yield f"S{member.id} disk {duration(member.disk_ms)}"
            if member.distance_ms != was.distance_ms:
                yield f"S{member.id} moves"
            if member.is_up != was.is_up:
                verb = "restarts" if member.is_up else "crashes"
                yield f"S{member.id} {verb}"
        if self.cuts != old.cuts:
            yield "cut" if len(self.cuts) > len(old.cuts) else "healed"
        if self.loss_percent != old.loss_percent:
            yield f"{self.loss_percent}% loss"
        if self.leader not in (0, old.leader):
            yield f"S{self.leader} leads"


def duration(ms: int) -> str:
    """Format a duration: `300 ms`, `3 s`."""
    return f"{ms} ms" if ms < 1000 else f"{round(ms / 1000, 1):g} s"


def title(world: World) -> str:
    """Describe the cluster and its load: `3 members, 4 writes a second`."""
    rate = round(1000 / world.load.interval_ms) if world.load.interval_ms else 0
    return f"{count(len(world.member_ids), 'member')}, {count(rate, 'write')} a second"


def _distance_ms(world: World, member: int) -> int:
    """Recover a member's distance from the delays of the links, which are all that the world has.

    A message between two other members that made a detour through this one would travel that
    distance twice.
    """

    def delay_ms(sender: int, receiver: int) -> int:
        _, longest = world.network.delay((sender, receiver))
        return longest

    a, b, *_ = (other for other in (1, 2, 3) if other != member)
    detour_ms = delay_ms(member, a) + delay_ms(member, b) - delay_ms(a, b)
    return max(0, (detour_ms - LATENCY_MS) // 2)

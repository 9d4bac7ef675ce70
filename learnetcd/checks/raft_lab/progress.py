"""Progress: once the faults end, a connected majority must elect a leader and commit a command.

A correct Raft reaches every `Goal` after any events at all. Shrinking relies on that.
"""

from collections.abc import Callable
from dataclasses import dataclass

from learnetcd.checks.raft_lab.cluster import Cluster, Event, Packet
from learnetcd.checks.raft_lab.member import Member
from learnetcd.checks.raft_lab.rules import PropertyError
from learnetcd.tiny.raft import ELECTION_TICKS
from learnetcd.util.text import join_with_and

PROGRESS = "Progress"
PATIENCE_TICKS = 500
SETTLING_TICKS = 2 * ELECTION_TICKS
"""For this long, timers that ran during the faults may still depose a leader."""
MAX_MESSAGES_PER_TICK = 3_000
ELECTION_MESSAGES_PER_TICK = 200
COMMAND = "z=1"


@dataclass(frozen=True)
class Goal:
    """What a cluster must achieve on a healthy network."""

    absent: str = ""
    """The names of the members that stay down, separated by spaces."""
    quiet_ticks: int = 0
    """How long the leader must then keep its leadership."""
    through_follower: bool = False
    """Whether the command is proposed to a follower."""
    deposed: str = ""
    """An absent member whose last heartbeats keep reaching the members that have a later term."""
    checks_self_naming: bool = False
    """Whether to check first that only leaders name themselves. A heartbeat would hide that."""


class HealthyNetwork:
    """Ticks the members together, and delivers all their messages between ticks."""

    def __init__(self, cluster: Cluster, goal: Goal) -> None:
        self.cluster = cluster
        self.goal = goal
        self.ticks = 0
        self.names = [name for name in cluster.names if name not in goal.absent.split()]
        self.members = [cluster.members[name] for name in self.names]
        # In a bare majority of five, only one of three candidates may be able to win.
        self.election_patience = PATIENCE_TICKS * max(1, len(goal.absent.split()))
        self.old_heartbeats: dict[str, Packet] = {}
        for step in cluster.steps:
            is_timeout = step.event.member == goal.deposed and step.event.kind == "timeout"
            if is_timeout and step.before.role == "leader":
                self.old_heartbeats |= {packet.receiver: packet for packet in step.sent}

    def reach_goal(self) -> None:
        """Run until the cluster reaches its goal, or raise `PropertyError`."""
        if self.goal.checks_self_naming:
            self._check_self_naming()
        self.cluster.in_flight.clear()
        while True:
            if not self._wait_until(self._agreed_leader, self.election_patience):
                raise self._no_leader()
            leader = self._agreed_leader()
            assert leader
            term = leader.term
            if self._try_to_serve(leader):
                return
            if self.ticks > SETTLING_TICKS:
                detail = f"{leader.name} lost its leadership of term {term} on a healthy network."
                raise PropertyError(PROGRESS, detail)

    def _check_self_naming(self) -> None:
        for member in self.members:
            if member.leader == member.name and member.role != "leader":
                raise PropertyError(
                    PROGRESS,
                    f"{member.name} is a {member.role} in term {member.term}, but still has "
                    f"leader={member.leader!r}, so it would forward commands to itself. "
                    "A new term begins with no known leader.",
                )

    def _try_to_serve(self, leader: Member) -> bool:
        """Commit a command and stay idle. Return False if the leader is deposed meanwhile."""
        term = leader.term

        def is_deposed() -> bool:
            return self._agreed_leader() is not leader or leader.term != term

        def lagging() -> list[str]:
            return [member.name for member in self.members if COMMAND not in member.state]

        if self.cluster.setup.has_log:
            followers = [member for member in self.members if member is not leader]
            target = followers[0] if self.goal.through_follower else leader
            self.cluster.run(Event(self.cluster.next_id, "propose", target.name, command=COMMAND))
            self._deliver_all()
            if not self._wait_until(lambda: is_deposed() or not lagging()):
                raise PropertyError(
                    PROGRESS,
                    f"{target.name} was given {COMMAND}, but after {PATIENCE_TICKS} ticks on a "
                    f"healthy network, it is still not committed on {join_with_and(lagging())}.",
                )
        return not self._wait_until(is_deposed, self.goal.quiet_ticks)

    def _agreed_leader(self) -> Member | None:
        """Return the leader, if all other members follow it in its term."""
        leader = next((member for member in self.members if member.role == "leader"), None)
        if leader is None:
            return None
        for member in self.members:
            if member.term != leader.term or member.leader != leader.name:
                return None
            if member is not leader and member.role != "follower":
                return None
        return leader

    def _no_leader(self) -> PropertyError:
        waited = f"after {self.election_patience} ticks on a healthy network"
        if not any(member.role == "leader" for member in self.members):
            detail = f"{waited}, there is no leader among {join_with_and(self.names)}."
            return PropertyError(PROGRESS, detail)
        views = "; ".join(
            f"{member.name} is a {member.role} in term {member.term} with leader={member.leader!r}"
            for member in self.members
        )
        detail = f"{waited}, the members do not agree on a leader: {views}."
        return PropertyError(PROGRESS, detail)

    def _wait_until(self, condition: Callable[[], object], ticks: int = PATIENCE_TICKS) -> bool:
        """Run the cluster until a condition holds. Return False if the ticks run out first."""
        for _ in range(ticks):
            if condition():
                return True
            self.ticks += 1
            for name in self.names:
                self.cluster.run(Event(self.cluster.next_id, "tick", name))
                self._repeat_old_heartbeat(name)
            self._deliver_all()
        return bool(condition())

    def _repeat_old_heartbeat(self, name: str) -> None:
        cluster = self.cluster
        packet = self.old_heartbeats.get(name)
        if packet and cluster.messages[packet].term < cluster.members[name].term:
            cluster.run(Event(cluster.next_id, "deliver", name, packet))

    def _deliver_all(self) -> None:
        cluster = self.cluster
        for count in range(MAX_MESSAGES_PER_TICK):
            if count == ELECTION_MESSAGES_PER_TICK and not cluster.setup.has_log:
                cluster.in_flight.clear()  # log replication is not tested until the next stage
            if not cluster.in_flight:
                return
            packet = cluster.in_flight.pop(0)
            if packet.receiver in self.names:
                cluster.run(Event(cluster.next_id, "deliver", packet.receiver, packet))
        detail = f"the members exchanged {MAX_MESSAGES_PER_TICK} messages in one tick, without end."
        raise PropertyError(PROGRESS, detail)

"""The vocabulary of the tests: elect this member, let those two talk, inject random faults.

No method insists on its outcome. If a student's design elects differently, the test explores
another run, and still fails only if a property is violated.
"""

from collections.abc import Callable
from random import Random

from learnetcd.checks.raft_lab.cluster import Cluster, Event, Packet
from learnetcd.checks.raft_lab.member import Member
from learnetcd.tiny.raft import ELECTION_TICKS, Entry

MAX_DELIVERIES = 200
ELECTION_ATTEMPTS = 4


class Driver:
    """Chooses the events of a run."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.members = cluster.members
        self.names = cluster.names
        self.random = Random(cluster.setup.seed)
        self._commands = 0
        self._challenged_commits = 0

    def time_out(self, *names: str) -> None:
        """Tick each member until it starts an election or, as the leader, sends a heartbeat."""
        for name in names:
            self._run(Event(self.cluster.next_id, "timeout", name))

    def propose(self, name: str, count: int = 1) -> None:
        """Give a member new commands."""
        for _ in range(count):
            self._commands += 1
            self._run(Event(self.cluster.next_id, "propose", name, command=f"x={self._commands}"))

    def restart(self, *names: str) -> None:
        """Crash members, and start them from their disks."""
        for name in names:
            self._run(Event(self.cluster.next_id, "restart", name))

    def compact(self, *names: str) -> None:
        """Let members take a snapshot of what they have applied."""
        for name in names:
            self._run(Event(self.cluster.next_id, "compact", name))

    def deliver(self, packet: Packet, torn_at: int | None = None) -> None:
        """Deliver a message, even if it has arrived before."""
        self._run(Event(self.cluster.next_id, "deliver", packet.receiver, packet, torn_at=torn_at))

    def deliver_link(self, sender: str, receiver: str) -> None:
        """Deliver what is in flight from one member to another."""
        for packet in self.in_flight(sender, receiver):
            self.deliver(packet)

    def deliver_latest(self, sender: str, receiver: str) -> None:
        """Let the newest message from one member to another overtake the rest."""
        if packets := self.in_flight(sender, receiver):
            self.deliver(packets[-1])

    def repeat_link(self, sender: str, receiver: str) -> None:
        """Deliver everything that one member has ever sent to another, newest first."""
        packets = [packet for packet in self.cluster.messages if packet.link == (sender, receiver)]
        for packet in reversed(packets):
            self.deliver(packet)

    def in_flight(self, sender: str, receiver: str) -> list[Packet]:
        """The messages from one member to another that have not arrived, oldest first."""
        return [packet for packet in self.cluster.in_flight if packet.link == (sender, receiver)]

    def exchange(
        self,
        *group: str,
        since: int = 0,
        limit: int = MAX_DELIVERIES,
        until: Callable[[], bool] = lambda: False,
    ) -> None:
        """Deliver messages within a group in order, skipping those sent before event `since`."""
        for _ in range(limit):
            packet = self._oldest_in_flight(group, since)
            if packet is None or until():
                return
            self.deliver(packet)

    def _oldest_in_flight(self, group: tuple[str, ...], since: int) -> Packet | None:
        for packet in self.cluster.in_flight:
            if packet.cause >= since and packet.sender in group and packet.receiver in group:
                return packet
        return None

    def campaign(self, name: str, *voters: str) -> None:
        """Let a member start a new term. Only a design with a pre-vote needs the voters for it."""
        member = self.members[name]
        since = self.cluster.next_id
        term = member.term
        self.time_out(name)
        self.exchange(name, *voters, since=since, until=lambda: member.term > term)

    def converse(self, leader: str, follower: str, count: int, since: int) -> None:
        """Deliver `count` messages between two members, with a heartbeat whenever they pause."""
        for _ in range(count):
            packets = self.in_flight(leader, follower) + self.in_flight(follower, leader)
            is_quiet = all(packet.cause < since for packet in packets)
            if is_quiet and self.members[leader].role == "leader":
                self.time_out(leader)
            self.exchange(leader, follower, since=since, limit=1)

    def elect(self, name: str, *voters: str) -> None:
        """Let a member campaign among some voters, and stop at the moment that it wins."""
        member = self.members[name]

        def has_won() -> bool:
            terms = (self.members[voter].term for voter in voters)
            return member.role == "leader" and member.term >= max(terms, default=0)

        for _ in range(ELECTION_ATTEMPTS):
            if has_won():
                return
            since = self.cluster.next_id
            term = member.term
            was_leader = member.role == "leader"
            self.time_out(name)
            self.exchange(name, *voters, since=since, until=has_won)
            if member.role == "leader" and not has_won():
                self._deliver_later_term(member)
            elif member.role != "leader" and not was_leader:
                for voter in voters:
                    was_ignored = member.term == term or member.term > self.members[voter].term
                    if was_ignored:
                        self._outwait_leader(self.members[voter])

    def _outwait_leader(self, voter: Member) -> None:
        """Let a voter time out until it knows no leader. Some ignore candidates until then."""
        for _ in range(2 * ELECTION_TICKS):
            if voter.leader:
                self.time_out(voter.name)

    def _deliver_later_term(self, member: Member) -> None:
        """Tell an old leader of a later term, since some designs never answer its requests."""
        for packet, message in self.cluster.messages.items():
            if packet.receiver == member.name and message.term > member.term:
                self.deliver(packet)
                return

    def replicate(
        self,
        leader: str,
        *followers: str,
        commands: int = 0,
        until: Callable[[], bool] = lambda: False,
    ) -> None:
        """Propose commands, and give them two heartbeats to reach some followers."""
        since = self.cluster.next_id
        self.propose(leader, commands)
        for _ in range(2):
            self.exchange(leader, *followers, since=since, until=until)
            if self.members[leader].role == "leader":
                self.time_out(leader)
        self.exchange(leader, *followers, since=since, until=until)

    def inject_faults(self, count: int, **weights: int) -> None:
        """Take random actions. Each keyword names a `_random_` method and gives its weight."""
        actions = [getattr(self, f"_random_{name}") for name in weights]
        for action in self.random.choices(actions, list(weights.values()), k=count):
            action()

    def _random_timeout(self) -> None:
        self.time_out(self.random.choice(self.names))

    def _random_election(self) -> None:
        self.elect(*self.random.sample(self.names, self.cluster.properties.quorum))

    def _random_term(self) -> None:
        """A new leader appends some commands, and a few of them reach a few followers."""
        leader, *voters = self.random.sample(self.names, self.cluster.properties.quorum)
        self.elect(leader, *voters)
        if self.members[leader].role == "leader":
            followers = self.random.sample(voters, self.random.randint(0, len(voters)))
            self.replicate(leader, *followers, commands=self.random.randrange(3))
            self.propose(leader, self.random.choice([0, 1, 4]))

    def _random_delivery(self) -> None:
        """Deliver a few of the newest messages, in any order."""
        for _ in range(3):
            if self.cluster.in_flight:
                self.deliver(self.random.choice(self.cluster.in_flight[-8:]))

    def _random_late_delivery(self) -> None:
        """Deliver an older message, which may have arrived before."""
        if packets := self.random.choice([self.cluster.in_flight, list(self.cluster.messages)]):
            window = self.random.choice([10, 40, 400])
            self.deliver(self.random.choice(packets[-window:]))

    def _random_proposal(self) -> None:
        if leader := self._any_leader():
            self.propose(leader, self.random.choice([1, 1, 2]))

    def _random_replication(self) -> None:
        if leader := self._any_leader():
            since = self.cluster.next_id
            peers = self.members[leader].peers
            followers = self.random.sample(peers, self.random.randint(1, len(peers) // 2 + 1))
            self.time_out(leader)
            self.exchange(leader, *followers, since=since, limit=self.random.choice([2, 4, 8, 20]))

    def _random_restart(self) -> None:
        """Restart a member, favoring those that have just acted and so have most to forget."""
        latest = [step.event.member for step in self.cluster.steps[-2:]]
        self.restart(self.random.choice(latest + self.names))

    def _random_torn_write(self) -> None:
        if leader := self._any_leader():
            self.time_out(leader)
        if self.cluster.in_flight:
            packet = self.random.choice(self.cluster.in_flight[-3:])
            self.deliver(packet, torn_at=self.random.randrange(3))

    def _random_compaction(self) -> None:
        favored = self._any_leader() or self.names[0]
        self.compact(self.random.choice([favored, *self.names]))

    def _any_leader(self) -> str:
        leaders = [name for name in self.names if self.members[name].role == "leader"]
        return self.random.choice(leaders) if leaders else ""

    def _run(self, event: Event) -> None:
        """Run an event. If it removes or commits an entry unsafely, try to expose the damage."""
        member = self.members[event.member]
        entries = member.entries
        self.cluster.run(event)
        if entries and not member.holds(entries[-1]) and not event.is_crash:
            self._challenge_removal(member, entries)
        if len(self.cluster.properties.commits) > self._challenged_commits:
            self._challenged_commits = len(self.cluster.properties.commits)
            self._challenge_commit()

    def _challenge_removal(self, member: Member, entries: list[Entry]) -> None:
        """If a follower removed an entry that its leader has, let the leader count its replies."""
        leader = self.members.get(member.leader)
        if leader and any(entry in leader.entries and not member.holds(entry) for entry in entries):
            self.deliver_link(member.name, leader.name)

    def _challenge_commit(self) -> None:
        """If a member that lacks the newest committed entry could win an election, let it try.

        After a premature commit, random faults would need many runs to find that election.
        """
        entry = self.cluster.properties.commits[-1].entry
        ends = {
            name: (member.last.term, member.last.index) for name, member in self.members.items()
        }
        for name, member in self.members.items():
            voters = [peer for peer in member.peers if ends[peer] <= ends[name]]
            if not member.holds(entry) and len(voters) + 1 >= self.cluster.properties.quorum:
                self.elect(name, *voters)
                return

"""Where a write's time went, measured on the messages that carried it.

    request    entry sent    stored by S2    ack back     response
       |  leader's disk  | network | S2's disk | network | leader's disk |

A write needs acknowledgments from only the fastest followers. The trip that counts is the one that
completed the majority, so a slower follower does not appear at all.
"""

from dataclasses import dataclass, field

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.member.effects import Effect, Reply, SendMessage
from learnetcd.etcd.member.inputs import Input, MessageReceived
from learnetcd.etcd.raft.messages import AppendEntries, AppendEntriesReply, Message
from learnetcd.etcd.raft.quorum import majority
from learnetcd.stepping.simulator import load
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.world import World

SENT, RECEIVED, ACKNOWLEDGED, RETURNED = range(4)
"""The stages of an entry's trip to a follower and back.

A trip is the list of their times, so its length is the stage that comes next.
"""


@dataclass(frozen=True, slots=True)
class LatencyPart:
    """A share of a write's latency."""

    text: str
    ms: int
    disk: int = 0
    """The member whose disk took this time, or 0."""


@dataclass(frozen=True, slots=True)
class Timing:
    """A successful write."""

    sent_ms: int
    latency_ms: int
    leader: int
    followers: tuple[int, ...]
    """The followers whose acknowledgments made the majority."""
    parts: tuple[LatencyPart, ...]


@dataclass(slots=True)
class Replication:
    """A pending write's entry, and the time of each stage that it has reached, by follower."""

    leader: int
    index: int
    trips: dict[int, list[int]] = field(default_factory=dict)


class Timings:
    """An observer of a world (`World.observer`) that times each write."""

    def __init__(self) -> None:
        self.latest: Timing | None = None
        self.acks: list[Message] = []
        """The latest step's acknowledgments of new entries. Others only confirm a commit index."""
        self._pending: dict[int, Replication] = {}

    def __call__(self, world: World, member: int, input: Input, effects: list[Effect]) -> None:
        """Note what a member has received and sent."""
        self.acks = []
        if isinstance(input, MessageReceived):
            self._note(world, input.message, entry_stage=RECEIVED, ack_stage=RETURNED)
        for effect in effects:
            if isinstance(effect, SendMessage):
                self._note(world, effect.message, entry_stage=SENT, ack_stage=ACKNOWLEDGED)
            elif isinstance(effect, Reply):
                record = world.clients.get(effect.request_id)
                if record and record.client == load.CLIENT and record.outcome == "done":
                    alone = Replication(member, index=0)  # a single member sends no entries
                    replication = self._pending.get(record.request_id, alone)
                    self.latest = _timing(world, record, replication)

    def forget(self, world: World, count: int = 50) -> None:
        """Keep only the latest writes, whose acknowledgments may still be on their way."""
        oldest = min(world.clients.pending, default=world.clients.last_id) - count
        self._pending = {id_: write for id_, write in self._pending.items() if id_ > oldest}

    def _note(self, world: World, message: Message, entry_stage: int, ack_stage: int) -> None:
        if isinstance(message, AppendEntries):
            self._note_entries(message, entry_stage, world.now)
        elif isinstance(message, AppendEntriesReply) and not message.rejected:
            self._note_ack(message, ack_stage, world.now)

    def _note_entries(self, message: AppendEntries, stage: int, now: int) -> None:
        for entry in message.entries:
            if not entry.payload or not isinstance(entry.payload, bytes):
                continue
            command = decode_command(entry.payload)
            if not isinstance(command, V3Command):
                continue
            replication = self._pending.get(command.request_id)
            if replication is None or replication.leader != message.sender:
                replication = Replication(message.sender, entry.index)
                self._pending[command.request_id] = replication
            trip = replication.trips.setdefault(message.receiver, [])
            if len(trip) == stage:
                trip.append(now)

    def _note_ack(self, message: AppendEntriesReply, stage: int, now: int) -> None:
        for replication in self._pending.values():
            trip = replication.trips.get(message.sender, [])
            if len(trip) == stage and replication.index <= message.index:
                trip.append(now)
                self.acks.append(message)


def _timing(world: World, record: ClientRecord, replication: Replication) -> Timing:
    """Divide a write's latency among the stages of the trip that completed its majority."""
    leader = replication.leader
    start = record.asked_at
    end = record.answered_at
    # The leader itself is one of the majority.
    needed = majority(len(world.member(record.member).raft.configuration.voters)) - 1
    complete = {id_: trip for id_, trip in replication.trips.items() if len(trip) > RETURNED}
    followers = sorted(complete, key=lambda id_: complete[id_][RETURNED])[:needed]
    last = followers[-1] if followers else leader
    # Without a follower, the trip takes no time.
    sent, received, acknowledged, returned = complete.get(last, [start] * 4)
    _, fsync_ms = world.machine(leader).disk_ms
    _, apply_ms = world.machine(leader).apply_ms

    def at_leader(text: str, ms: int) -> LatencyPart:
        """The leader's disk can explain a wait of a few fsyncs, but not a longer one."""
        is_disk = apply_ms < ms <= 3 * fsync_ms
        return LatencyPart(text, ms, leader) if is_disk else LatencyPart("other", ms)

    parts = (
        at_leader(f"queue at S{leader}'s disk", sent - start),
        LatencyPart("network", received - sent + returned - acknowledged),
        LatencyPart(f"S{last}'s disk", acknowledged - received, last),
        at_leader(f"S{leader}'s disk", end - returned),
    )
    nonzero_parts = tuple(part for part in parts if part.ms)
    return Timing(start, end - start, leader, tuple(followers), nonzero_parts)

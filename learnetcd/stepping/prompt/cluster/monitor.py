"""What a server measures and logs, for simulated members.

The simulator keeps neither. When a command asks, a `Monitor` replays the run and watches it, and
the next command continues from there. The messages, and the limits that cause them, are etcd's.

Source: etcd 3.4 etcdserver/raft.go, wal/wal.go, etcdserver/api/rafthttp/probing_status.go.
"""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field

from learnetcd.etcd.api_v2.meters import Meters, PeerCounts
from learnetcd.etcd.member.effects import Effect, SendMessage
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.messages import Heartbeat
from learnetcd.etcd.store_v2.timestamp import format_ns
from learnetcd.etcd.tracing import TraceEvent, clients, elections, replication, storage, v3
from learnetcd.etcd.tracing.log_lines import describe_leader_change, format_line
from learnetcd.etcd.wire.rpcpb.maintenance import AlarmMember
from learnetcd.stepping.prompt.cluster import endpoints, roster
from learnetcd.stepping.simulator.decisions import (
    Crash,
    Decision,
    ForceNewCluster,
    LoseData,
    MeasureDatabase,
    Sync,
)
from learnetcd.stepping.simulator.disks.disk_faults import MemberStopped
from learnetcd.stepping.simulator.gateway import CLUSTER_ID
from learnetcd.stepping.simulator.world import World

INFO = "I"
WARNING = "W"
CRITICAL = "C"

SLOW_FSYNC_MS = 1_000
PROBE_MS = 5_000
PEER_CHECK_MS = 100
REMOVED = "the member has been permanently removed from the cluster"
LATE_HEARTBEAT = (
    "leader failed to send out heartbeat on time; took too long, "
    "leader is overloaded likely from slow disk"
)


@dataclass(slots=True)
class Process:
    """What is known about a member since it last started."""

    meters: Meters = field(default_factory=Meters)
    replays_to: int = 0
    """The entries up to here were applied before it started, so they are not news."""
    applied: int = 0
    leader: int = 0
    alarms: tuple[AlarmMember, ...] = ()
    members: set[int] = field(default_factory=set)
    active_peers: set[int] = field(default_factory=set)
    sync_began: int | None = None
    probe_at: int = 0


class Monitor:
    """The meters and the log of each member, up to some step of one branch."""

    def __init__(self, decisions_between: Callable[[int, int], list[Decision]]) -> None:
        self._decisions_between = decisions_between
        self._world: World | None = None
        self._events: list[tuple[int, TraceEvent]] = []
        self._peer_check_at = 0
        self.processes: defaultdict[int, Process] = defaultdict(Process)
        self.logs: defaultdict[int, list[tuple[int, str]]] = defaultdict(list)
        """Each member's lines, with their times on the cluster's clock."""

    def catch_up(self, present: World) -> None:
        """Watch the run up to the present."""
        if self._world is None:
            self._world = World(present.setup, tracer=self._collect_event)
            self._world.observer = self._after_input
            self._read_events(self._world)
        world = self._world
        for decision in self._decisions_between(world.step, present.step):
            world.decide(decision)
            self._read_events(world)
            self._after_decision(world, decision)
            if world.now >= self._peer_check_at or world.step == present.step:
                self._peer_check_at = world.now + PEER_CHECK_MS
                for member in world.alive_ids:
                    self._check_peers(world, member)

    def log_failed_start(self, present: World, member: int, error: str) -> None:
        """Log why a process has exited before it had a member, which leaves no trace in the run."""
        self.catch_up(present)
        self._log(member, CRITICAL, error)

    def last_words(self, present: World, member: int) -> str:
        """The message of the last line in a member's log."""
        self.catch_up(present)
        _, line = self.logs[member][-1]
        return line.partition(" | ")[2]

    def _log(self, member_id: int, level: str, message: str, **fields: object) -> None:
        assert self._world is not None
        now = self._world.now
        seconds, ms = divmod(self._world.setup.wall_ms + now, 1000)
        date, clock = format_ns(seconds * 10**9).removesuffix("Z").split("T")
        when = f"{date} {clock}.{ms:03}"
        self.logs[member_id].append((now, format_line(when, level, message, fields)))

    def _after_decision(self, world: World, decision: Decision) -> None:
        match decision:
            case Sync(member):
                self._after_sync(world, member)
            case MeasureDatabase(member, size) if world.load.has_started:
                self._log(member, INFO, "defragmented", current_db_size_bytes=size)
            case Crash(member, is_clean=True):
                # A leader applies its own removal before any peer knows of it.
                knows = world.setup.follows_etcd and member in world.machine(member).removed_ids
                if decision.is_removed or knows or roster.is_removed(world, member):
                    self._log(member, WARNING, "server error", error=REMOVED)
                else:
                    self._log(member, INFO, "received signal; shutting down", signal="terminated")
            case LoseData(member):
                error = "input/output error"
                self._log(
                    member, CRITICAL, "failed to save Raft hard state and entries", error=error
                )
            case ForceNewCluster(member):
                self._log(member, INFO, "forcing restart member")

    def _collect_event(self, member: int, event: TraceEvent) -> None:
        self._events.append((member, event))

    def _read_events(self, world: World) -> None:
        """Log and count the trace events that have been collected since the last call."""
        for member, event in self._events:
            process = self.processes[member]
            match event:
                case storage.EntryApplied() if event.index > process.replays_to:
                    process.applied = event.index
                    process.meters.store.record_applied(event.result)
                case storage.MemberStarted():
                    applied = min(process.applied, event.last_index)
                    self.processes[member] = Process(replays_to=applied, applied=applied)
                    self._log_start(world, member)
                case clients.RequestTimedOut():
                    process.meters.failed_proposals += 1
                case v3.KeysCompacted() if process.applied > process.replays_to:
                    text = "finished scheduled compaction"
                    self._log(member, INFO, text, compact_revision=event.revision)
                case _ if line := _describe(member, event):
                    self._log(member, *line)
        self._events.clear()

    def _log_start(self, world: World, member: int) -> None:
        config = world.config(member)
        machine = world.machine(member)
        self._log(
            member,
            INFO,
            "starting an etcd server",
            data_dir=machine.data_dir,
            cluster_id=f"{machine.origin.cluster_id or CLUSTER_ID:x}",
            heartbeat_interval=f"{config.heartbeat_ticks * config.tick_ms}ms",
            election_timeout=f"{config.election_ticks * config.tick_ms}ms",
            quota_size_bytes=config.quota_bytes,
        )

    def _after_input(self, world: World, me: int, input: Input, effects: list[Effect]) -> None:
        self._read_events(world)
        process = self.processes[me]
        member = world.member(me)
        if process.sync_began is None and world.machine(me).sync:
            process.sync_began = world.now
        if member.raft.leader != process.leader:
            message, leader = describe_leader_change(process.leader, member.raft.leader)
            self._log(me, INFO, message, leader=leader, term=member.raft.term)
            process.leader = member.raft.leader
            if process.leader:
                process.meters.leader_changes += 1
        if member.v3.store.alarms != process.alarms:
            self._log_alarms(process, member)
        interval = member.config.heartbeat_ticks * member.config.tick_ms
        for effect in effects:
            if isinstance(effect, SendMessage) and isinstance(effect.message, Heartbeat):
                to = effect.message.receiver
                if late := process.meters.record_heartbeat(effect.message, world.now, interval):
                    self._log(me, WARNING, LATE_HEARTBEAT, to=to, exceeded_duration=f"{late}ms")

    def _log_alarms(self, process: Process, member: Member) -> None:
        before = process.alarms
        process.alarms = member.v3.store.alarms
        if member.applied_index <= process.replays_to:
            return
        for alarm in before:
            if alarm not in process.alarms:
                self._log_alarm(member.id, "alarm disarmed", alarm)
        for alarm in process.alarms:
            if alarm not in before:
                self._log_alarm(member.id, "alarm raised", alarm)

    def _log_alarm(self, member: int, message: str, alarm: AlarmMember) -> None:
        fields = {"alarm": getattr(alarm.alarm, "name", alarm.alarm), "from": alarm.memberID}
        self._log(member, WARNING, message, **fields)

    def _after_sync(self, world: World, member: int) -> None:
        process = self.processes[member]
        took = 0 if process.sync_began is None else world.now - process.sync_began
        process.sync_began = world.now if world.machine(member).sync else None
        process.meters.fsync.observe(took / 1000)
        if took > SLOW_FSYNC_MS:
            self._log(member, WARNING, "slow fdatasync", took=f"{took}ms", expected_duration="1s")

    def _check_peers(self, world: World, me: int) -> None:
        """Note changes of the membership and of the connections, and probe the peers when due."""
        process = self.processes[me]
        member = world.member(me)
        if world.paused(me) or member.applied_index < process.replays_to:
            return
        members = {*member.raft.configuration.voters, *member.raft.configuration.learners}
        if process.members:
            for peer in sorted(members ^ process.members):
                message = "added member" if peer in members else "removed member"
                self._log(me, INFO, message, id=peer)
        process.members = members
        is_probe_due = world.now >= process.probe_at
        if is_probe_due:
            process.probe_at = world.now + PROBE_MS
        peers = sorted(members - {me})
        counts = process.meters.peers
        process.meters.peers = {peer: counts.get(peer) or PeerCounts() for peer in peers}
        for peer in peers:
            self._check_peer(world, me, peer, is_probe_due=is_probe_due)

    def _check_peer(self, world: World, me: int, peer: int, *, is_probe_due: bool) -> None:
        process = self.processes[me]
        counts = process.meters.peers[peer]
        error = _connection_error(world, me, peer)
        if not error and peer not in process.active_peers:
            process.active_peers.add(peer)
            self._log(me, INFO, "peer became active", peer_id=peer)
        elif error and peer in process.active_peers:
            process.active_peers.remove(peer)
            counts.disconnections += 1
            self._log(me, WARNING, "peer became inactive", peer_id=peer, error=error)
        elif error and is_probe_due:
            self._log(me, WARNING, "prober detected unhealthy status", peer_id=peer, error=error)
        if is_probe_due and not error:
            there_ms = sum(world.network.delay((me, peer))) / 2  # the middle of the range
            back_ms = sum(world.network.delay((peer, me))) / 2
            counts.round_trip.observe((there_ms + back_ms) / 1000)


def _connection_error(world: World, member: int, peer: int) -> str:
    if world.alive(peer) and (member, peer) in world.network.mismatches:
        return "cluster ID mismatch"
    is_cut = (member, peer) in world.cuts or (peer, member) in world.cuts
    if world.alive(peer) and not is_cut and not world.paused(peer):
        return ""
    reason = "connect: connection refused"
    if is_cut or world.alive(peer):
        reason = "i/o timeout"
    if peer in world.member_ids and world.machine(peer).is_lost:
        reason = "connect: no route to host"
    return f"dial tcp {endpoints.peer_url(peer).removeprefix('http://')}: {reason}"


def _describe(me: int, event: TraceEvent) -> tuple[str, str] | None:
    """The level and the message that etcd logs for an event, if any."""
    match event:
        case elections.ElectionStarted(pre_vote=True):
            return INFO, f"{me} became pre-candidate"
        case elections.ElectionStarted():
            return INFO, f"{me} became candidate at term {event.term}"
        case elections.VoteGranted(pre_vote=False):
            return INFO, f"{me} cast MsgVote for {event.candidate} at term {event.term}"
        case elections.BecameLeader():
            return INFO, f"{me} became leader at term {event.term}"
        case elections.LeaderSteppedDown() if event.term == event.old_term:
            return WARNING, f"{me} stepped down to follower since quorum is not active"
        case elections.LeaderSteppedDown():
            return INFO, f"{me} became follower at term {event.term}"
        case elections.TransferStarted():
            return INFO, f"{me} starts to transfer leadership to {event.target}"
        case replication.SnapshotAccepted():
            return INFO, f"{me} restored snapshot [index: {event.index}]"
        case storage.MemberPanicked(found=reason) | MemberStopped(reason=reason):
            return CRITICAL, reason
    return None

"""Lockstep: applies a decision to real members, so that their simulated copy can follow.

    decision   Deliver(1, 2, 5)
    members    set the clocks; admit the message at S2; record S2's inputs
    copy       apply the same decision; the real S2 and the simulated S2 must be equal

The simulated copy determines the next step and drives the members' clocks, but the members are
authoritative: a message whose sender has crashed may never arrive, and the real disk determines
what survives a crash. The outcome can therefore differ from the decision, and it is the outcome
that is recorded.
"""

from collections.abc import Iterable

from learnetcd.errors import UserError
from learnetcd.etcd.member.inputs import (
    DatabaseMeasured,
    Input,
    MessageReceived,
    PeerUnreachable,
    WallClockRead,
)
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.server.stepped.cluster_thread import ClusterThread
from learnetcd.etcd.server.stepped.held_cluster import HeldCluster
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.decisions import (
    AppendNoOp,
    ApplyCommitted,
    Campaign,
    Cancel,
    Crash,
    Decision,
    Deliver,
    Drop,
    Duplicate,
    FireTimer,
    ForgetLeader,
    KeepSnapshot,
    Report,
    Restart,
    SetTimer,
    Submit,
    Sync,
    TellUnreachable,
    Transfer,
)
from learnetcd.stepping.simulator.disks.disk import CorruptDiskError, Disk
from learnetcd.stepping.simulator.live_recorder import input_to_decision
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World

MemberInputs = list[tuple[int, Input]]
"""The members' inputs, as (member, input) pairs."""


class Lockstep:
    """Makes real members do what their simulated copy is about to do."""

    def __init__(self, cluster: HeldCluster, thread: ClusterThread) -> None:
        """Start recording the members' inputs."""
        self._cluster = cluster
        self._thread = thread
        self._inputs: MemberInputs = []
        self._started_in: dict[int, int] = {}
        """For each member, the last step before its most recent restart."""
        cluster.observer = lambda member, input: self._inputs.append((member, input))

    def take_inputs(self) -> MemberInputs:
        """Return the members' inputs since the last call."""
        inputs, self._inputs = self._inputs, []
        return inputs

    def apply(
        self, decision: Decision, world: World, trial: World, expected_inputs: MemberInputs
    ) -> Decision:
        """Apply a decision to the members and return the outcome; `trial` is `world` afterward."""
        done: Decision = self._thread.call(
            self._apply_in_thread, decision, world, trial, expected_inputs
        )
        return done

    async def _apply_in_thread(
        self, decision: Decision, world: World, trial: World, expected_inputs: MemberInputs
    ) -> Decision:
        """The implementation of `apply`, which runs in the members' thread."""
        cluster = self._cluster
        for member, slot in cluster.slots.items():
            slot.clock.set(trial.clock(member))
        match decision:
            case Deliver(receiver=receiver):
                packet = world.packet(decision.key)
                if self._receiver_restarted(packet):
                    return Drop(*decision.key)
                may_be_unsent = self._sender_crashed_since(packet, world)
                if not await cluster.deliver_message(receiver, packet.message, may_be_unsent):
                    return Drop(*decision.key)
            case Drop(receiver=receiver):
                packet = world.packet(decision.key)
                if world.alive(receiver) and not self._receiver_restarted(packet):
                    await cluster.lose_message(receiver, packet.message)
            case Duplicate(receiver=receiver):
                packet = world.packet(decision.key)
                if not self._receiver_restarted(packet):
                    await cluster.duplicate_message(receiver, packet.message)
            case Sync(member) | KeepSnapshot(member):
                await cluster.deliver_sync(member, lambda: bool(self._inputs))
            case ApplyCommitted(member):
                await cluster.deliver_apply(member)
            case FireTimer(member):
                await cluster.deliver_timer(member)
            case Submit(member, request_id, request):
                if not cluster.deliver_request(member, request_id):
                    cluster.submit(member, request_id, request)
            case Cancel(member, request_id):
                await cluster.cancel(member, request_id)
            case TellUnreachable(member, peer):
                await cluster.deliver_input(member, PeerUnreachable, peer)
            case Report(member, peer):
                await cluster.deliver_snapshot_report(member, peer)
            case Campaign() | SetTimer() | Transfer() | ForgetLeader() | AppendNoOp():
                for member, input in expected_inputs:
                    cluster.feed(member, input)
            case Crash(member):
                left = await cluster.crash(member)
                self._mirror_faults(trial)
                return Crash(member, kept=count_surviving_records(world.disk(member), left))
            case Restart(member):
                await cluster.start(member)
                self._started_in[member] = world.step
            case _:
                pass  # network conditions exist only in the simulated copy
        self._mirror_faults(trial)
        return decision

    def _mirror_faults(self, world: World) -> None:
        """Tell each server whether it is paused, and to which peers it cannot forward requests."""
        for member, slot in self._cluster.slots.items():
            is_paused = world.paused(member)
            cut_off = frozenset(
                peer for peer in world.member_ids if is_paused or not world.can_reach(member, peer)
            )
            slot.set_faults(is_paused=is_paused, cut_off=cut_off)

    def _receiver_restarted(self, packet: Packet) -> bool:
        """Whether the receiver has restarted since the packet was sent, closing the connection.

        Such a packet is still in flight in the simulated copy, but will never arrive on the real
        socket.
        """
        return self._restarted_since(packet.receiver, packet.sent_in)

    def _sender_crashed_since(self, packet: Packet, world: World) -> bool:
        """Whether the sender has since crashed, so the packet may never have been sent."""
        is_gone = not world.alive(packet.sender)
        return is_gone or self._restarted_since(packet.sender, packet.sent_in)

    def _restarted_since(self, member: int, step: int) -> bool:
        return member in self._started_in and step <= self._started_in[member]

    def compare(self, members: Iterable[int], world: World) -> None:
        """Raise an error unless these members and their simulated copies are in the same state."""
        for member in members:
            server = self._cluster.slots[member].server
            if server is None or not world.alive(member):
                continue
            simulated = comparable_state(world.member(member))
            real = comparable_state(server.driver.member)
            if simulated != real:
                raise UserError(
                    f"The view of {member_name(member)} is wrong from here on because of a bug in "
                    f"learnetcd: it shows {simulated}, but the member is at {real}."
                )


def as_decisions(decision: Decision, inputs: MemberInputs, *, has_inputs: bool) -> list[Decision]:
    """Convert the members' inputs to decisions, or return `decision` if there were none.

    `has_inputs` is false for a decision that reaches no member, such as a partition. A database
    reports its size at any time, and that report must not take the place of such a decision.
    """
    only_sizes = all(isinstance(input, DatabaseMeasured) for _, input in inputs)
    is_coincidence = only_sizes and not has_inputs
    if is_coincidence or isinstance(decision, Deliver | Crash | Restart | Drop):
        return [decision, *follow_up_decisions(inputs)]
    return follow_up_decisions(inputs) or [decision]


def follow_up_decisions(inputs: MemberInputs) -> list[Decision]:
    """Return the inputs that followed a delivery or start; the copy reads its own clock."""
    return [
        input_to_decision(member, input)
        for member, input in inputs
        if not isinstance(input, WallClockRead | MessageReceived)
    ]


def count_surviving_records(disk: Disk, left: StoredState) -> int:
    """Count the simulated disk's unsynced records that survived a crash on the real disk."""
    for kept in range(disk.written - disk.synced + 1):
        try:
            recovered = disk.after_crash(kept)
        except CorruptDiskError:
            continue
        if (recovered.hard_state, recovered.entries) == (left.hard_state, left.entries):
            return kept
    raise UserError(f"The disk holds {left.hard_state}, but the view of it does not.")


def comparable_state(member: Member) -> tuple[object, ...]:
    """Return the member state that is compared."""
    raft = member.raft
    log = member.raft.log
    election = (type(raft.role).__name__, raft.term, raft.vote, raft.leader)
    indexes = (log.last_index, log.durable_index, log.commit_index, log.applied_index)
    return (*election, log.last_term, *indexes, member.store.etcd_index)

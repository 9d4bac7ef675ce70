"""Routine messages: those that an idle cluster sends, and that Next therefore skips.

Each design has its own messages, so they are recognized by who sends them and why.
"""

from learnetcd.tiny_stepper.drawing.frames.drawing import message_kind_and_label
from learnetcd.tiny_stepper.drawing.frames.v3_labels import question_name
from learnetcd.tiny_stepper.narration.captions.words import CLUSTER_NOUNS
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.world import Packet, World


def classify(packet: Packet, step: Step, world: World) -> None:
    """Fill in why a packet was sent in a step."""
    message = packet.message
    kind, _ = message_kind_and_label(message)
    is_outside_raft = type(message.body).__name__ in CLUSTER_NOUNS
    if step.cause == "tick" and _repeats_waiting_message(packet, world):
        packet.is_routine = packet.is_periodic = True
        return
    if packet.is_planned or question_name(message.body) or is_outside_raft:
        return
    if kind == "other" and _is_confirming_a_read(world):
        return
    sender = step.after[message.sender]
    is_unchanged = step.before[message.sender] == sender
    cause = step.packet
    if sender.role == "leader":
        is_idle = step.cause == "tick" or (cause is not None and cause.is_periodic)
        is_empty = not any(name in repr(message.body) for name in ("Entry(", "Snapshot("))
        packet.is_heartbeat = kind == "heartbeat"
        packet.is_periodic = is_idle and is_empty and is_unchanged
        packet.is_probe = is_unchanged and not is_idle and _is_confirming_a_read(world)
        packet.is_routine = packet.is_periodic
    elif cause:
        packet.answers_heartbeat = cause.is_heartbeat
        is_informative = cause.message.term != message.term or (
            kind == "reject" and not is_unchanged
        )
        if not (is_informative or cause.is_probe):
            packet.is_routine = packet.is_periodic = cause.is_periodic or cause.is_heartbeat


def _repeats_waiting_message(packet: Packet, world: World) -> bool:
    """A leader sends its entries again on every tick, and the copies pile up at a stalled peer."""
    faults = world.faults
    receiver = packet.message.receiver
    waiting: list[Packet] = []
    if packet.is_held or faults.delays_messages_to(receiver):
        waiting = world.packets
    elif faults.delays_fsyncs_of(receiver) and world.gates(receiver, "fsync"):
        waiting = world.machines[receiver].inbox
    return any(other is not packet and other.data == packet.data for other in waiting)


def _is_confirming_a_read(world: World) -> bool:
    """Whether a quorum read waits without an entry, as it does with ReadIndex."""
    for request in world.requests:
        if (
            request.response.state == "waiting"
            and request.is_quorum_read
            and not (request.v3 or request.operation)
        ):
            entries = world.machines[request.name].state.log.entries
            if not any(entry.command and entry.command == request.command for entry in entries):
                return True
    return False

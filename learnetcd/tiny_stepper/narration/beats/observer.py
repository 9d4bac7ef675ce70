"""The tiny edition's stores, and what its requests wait for."""

import re
from collections.abc import Collection, Iterable
from dataclasses import replace
from functools import partial
from math import ceil
from posixpath import dirname

from learnetcd.tiny_stepper.drawing.frames.v3_labels import is_read, skips_log
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.state import State
from learnetcd.tiny_stepper.simulator.world import Packet, World
from learnetcd.view_model.facts.meters import with_commit_meters
from learnetcd.view_model.labels import Label, key_label, pair_label
from learnetcd.view_model.model import Frame, needs
from learnetcd.view_model.model.needs import Need
from learnetcd.view_model.model.stores import Contents, Stores, compare_stores

IN_ORDER_ZEROS = re.compile(r"(?<=/)0{10,}(?=\d)")
"""They would crowd out the directory and the value of an in-order key."""


def with_observations(frame: Frame, before: Frame, world: World) -> Frame:
    """Add the stores and the needs to a frame that has its clients."""
    if not world.requests:
        return frame
    frame = with_commit_meters(replace(frame, stores=_stores(world)))
    if not world.sources.is_ours:  # a student's code may hold or retry a request in any way
        return frame
    lost = {need.client: need for need in before.needs if need.is_lost}
    outdated = {member.name for member in frame.members if member.outdated}
    waiting = {client.id for client in frame.clients if client.state == "waiting"}
    found = (
        lost.get(request.id) or _need(request, world, outdated)
        for request in world.requests
        if request.id in waiting
    )
    return replace(frame, needs=tuple(filter(None, found)))


def _queued_packets(name: str, world: World) -> list[Packet]:
    machine = world.machines[name]
    if not machine.state.is_up:
        return []
    return [*(gate.packet for gate in world.gates(name, "message") if gate.packet), *machine.inbox]


def _is_queued(request: Request, world: World) -> bool:
    """Whether a request for the log waits in the inbox of a busy member."""
    if request.command or request.response.state != "waiting":
        return False
    if any(gate.request is request for gate in world.gates(request.name, "response")):
        return False
    needs_log = request.method != "GET" or request.is_quorum_read
    # A loop that waits to take a proposal is idle, and that proposal may be this request's.
    is_busy = bool(world.gates(request.name, "message", "fsync"))
    return needs_log and is_busy and bool(world.states[request.name].leader)


def _stores(world: World) -> Stores | None:
    newest = world.furthest
    if newest.applied_index and newest.store_index is None and not newest.store:
        return None  # a student's store may keep its keys where we cannot find them
    v3 = world.uses_v3
    contents = _v3_contents if v3 else partial(_contents, now_ms=world.now_ms)
    members = {
        IDS[state.name]: contents(state) if state.is_up or state.is_new else None
        for state in world.states.values()
    }
    versions = newest.keys_of(v3=v3).versions
    revisions = {_encode(key): index for key, index in versions.items() if isinstance(index, int)}
    stores = compare_stores(members, contents(newest), revisions)
    if newest.keyspace and newest.keys_of(v3=not v3).versions:
        return replace(stores, api="v3" if v3 else "v2")
    return stores


def _v3_contents(state: State) -> Contents:
    values = {_encode(key): _encode(value) for key, value in state.keys_of(v3=True).values.items()}
    return Contents(values, len(values), state.applied_index)


def _contents(state: State, now_ms: int) -> Contents:
    """A directory has a cell only if it is empty or has a TTL. Otherwise, its keys show it."""
    directories = state.directories or frozenset()
    parents = {dirname(path) for path in (*state.store, *directories)} - state.deadlines_ms.keys()
    labels = {path: key_label(f"{path}/") for path in directories - parents}
    pairs = dict.fromkeys(labels, "/") | state.store
    for path, value in state.store.items():
        if (brief := IN_ORDER_ZEROS.sub("…", path)) != path:
            labels[path] = pair_label(brief, value)
    for path in state.deadlines_ms.keys() & pairs.keys():
        left_s = max(0, ceil((state.deadlines_ms[path] - now_ms) / 1000))
        labels[path] = Label(labels.get(path) or pair_label(path, pairs[path]), f" ({left_s} s)")
    values = {_encode(key): _encode(value) for key, value in pairs.items()}
    cells = {_encode(path): label for path, label in labels.items()}
    return Contents(values, len(values), state.applied_index, cells)


def _encode(text: str) -> bytes:
    return text.encode(errors="replace")


def _need(request: Request, world: World, outdated: Collection[str]) -> Need | None:
    if request.name in world.faults.paused:
        return needs.RESUME.of(request.id, request.name)
    if any(gate.request is request for gate in world.gates(request.name, "response")):
        return None
    if request.operation:  # it has several stages, and no single entry
        return None
    if skips_log(request.message) and world.states[request.name].leader:
        return _need_without_log(request, world.states[request.name], outdated)
    if not skips_log(request.message) and _is_queued(request, world):
        return needs.INBOX.of(request.id, request.name)
    if not request.command:
        has_leader = bool(world.states[request.name].leader)
        if has_leader or world.gates(request.name, "proposal", "fsync"):
            return None  # it may be in the inbox
        return _given_a_leader(needs.UNKNOWN_LEADER, world, outdated).of(request.id, request.name)
    if index := world.safety.committed_index(request.command):
        # A member does not respond to a request whose entry it has received in a snapshot.
        is_applied = index <= world.states[request.name].applied_index
        return None if is_applied else needs.APPLY.of(request.id, request.name)
    template, peer = _locate(request.command, world, outdated)
    return template.of(request.id, request.name, peer)


def _need_without_log(request: Request, state: State, outdated: Collection[str]) -> Need | None:
    """What a v3 read or renewal waits for, at a member that knows a leader."""
    own = state.round_of(request.id)
    if own is None:
        need = needs.NEXT_ROUND
    elif own.question and state.role == "leader":
        need = needs.OUTDATED_READ if state.name in outdated else needs.CONFIRMATION
    elif own.question:
        need = needs.READ_INDEX if is_read(request.message) else needs.RENEWAL
    elif own.index is not None:
        need = replace(needs.CATCH_UP, read_index=own.index)
    elif own is state.read_round and state.role == "leader":
        need = needs.FIRST_COMMIT if is_read(request.message) else needs.FIRST_RENEWAL
    else:
        return None
    return need.of(request.id, state.name, state.leader)


def _locate(command: str, world: World, outdated: Collection[str]) -> tuple[Need, str]:
    """The template for a command that is not committed, and the peer that it names."""
    packets = _undelivered(world)
    if receiver := _forwarded_to(packets, command):
        return needs.forward_to(world.states[receiver].role), receiver
    states = world.states.values()
    entries = [entry for state in states for entry in (*state.log.entries, *state.durable.entries)]
    entries += (
        entry for packet in packets for entry in getattr(packet.message.body, "entries", ())
    )
    entry = next((entry for entry in entries if entry.command == command), None)
    if entry is None:
        if receiver := _forwarded_to(world.lost, command):
            is_up = world.states[receiver].is_up
            return (needs.LOST_IN_TRANSIT if is_up else needs.SENT_TO_CRASHED), receiver
        return needs.DROPPED, ""
    if world.safety.is_ruled_out(entry):
        return needs.RULED_OUT, ""
    for state in states:
        if (state.role, state.term) == ("leader", entry.term):
            if state.name in outdated:
                return needs.OUTDATED_LEADER, state.name
            voters = [world.states[name] for name in state.roster or world.states]
            is_stored = 2 * sum(voter.durable.holds(entry) for voter in voters) > len(voters)
            return (needs.ACKS if is_stored else needs.MAJORITY), state.name
    return _given_a_leader(needs.COMMIT, world, outdated), ""


def _given_a_leader(template: Need, world: World, outdated: Collection[str]) -> Need:
    """The template, unless the cluster first needs a leader."""
    if any(one.role == "leader" and one.name not in outdated for one in world.states.values()):
        return template
    return needs.NEW_LEADER if outdated else needs.LEADER


def _undelivered(world: World) -> list[Packet]:
    """The messages that no member's Raft has seen yet."""
    return [
        *world.packets,
        *(packet for name in world.machines for packet in _queued_packets(name, world)),
    ]


def _forwarded_to(packets: Iterable[Packet], command: str) -> str:
    messages = (packet.message for packet in packets)
    return next(
        (
            message.receiver
            for message in messages
            if getattr(message.body, "command", "") == command
        ),
        "",
    )

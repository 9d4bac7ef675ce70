"""State digests: two worlds have the same digest if and only if they are equal.

    world.digest()             everything, down to the last counter: is this fork the same world?
    world.checkpoint_digest()  only externally visible state: is this the recorded run?

A replay must end in the same state as the original run, on any machine and any Python version. To
verify this, the state is serialized canonically and hashed: fields appear in declaration order,
dictionaries and sets are sorted, and there are no floats. `hash()` and `repr()` are unsuitable
because they can differ between processes.

A digest covers everything except tracers, derived attributes (`NOT_STATE`), and the internals of
stores and rules, which have their own digests. New member attributes are included automatically, so
digests change between learnetcd versions and must not be stored in files. A checkpoint digest can
be stored, because it covers only terms, logs, stores, messages and responses.
"""

from collections import deque
from collections.abc import Iterable, Iterator
from dataclasses import fields, is_dataclass
from enum import Enum
from functools import cache
from hashlib import blake2b
from typing import TYPE_CHECKING

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import V3MemberResponse
from learnetcd.etcd.raft.chunks import Chunks
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.raft.overrides import Overrides
from learnetcd.etcd.raft.rules import Rules
from learnetcd.etcd.store_v2 import Store
from learnetcd.etcd.store_v2.errors import EtcdError
from learnetcd.etcd.store_v2.event import Event
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.etcd.store_v3.sorted_map import SortedMap
from learnetcd.etcd.wire.proto3 import Message
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.disks.disk import BaseDisk, CorruptDiskError, Disk

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World

RECENT_ENTRIES = 32
"""The number of entries at the end of each log that an intermediate checkpoint covers."""

DIGEST_BYTES = 8
"""The digest size in bytes. It only has to distinguish states and provides no security."""


def digest(*values: object) -> str:
    """The digest of some values."""
    hasher = blake2b(digest_size=DIGEST_BYTES)
    for value in values:
        for token in serialize(value):
            hasher.update(token.encode())
            hasher.update(b"\n")
    return hasher.hexdigest()


def checkpoint_digest(world: World, recent: int | None) -> str:
    """Hash a world's visible state. With `recent`, only the last entries of each log count."""
    if world.setup.is_live:
        return members_digest([world.member(member) for member in world.alive_ids], recent)
    state: list[object] = [world.now, world.step, sorted(world.cuts)]
    for member in world.member_ids:
        disk = world.disk(member)
        paused = world.paused(member)
        state += [member, paused, world.clock(member), disk.written, disk.synced]
        if world.alive(member):
            state += visible_state(world.member(member), recent)
    for packet in world.packets():
        state += [*packet.key, packet.arrives_at, packet.held, type(packet.message).__name__]
    for record in _latest_requests(world, recent):
        outcome = record.answer.outcome if record.answer else None
        state += [record.request_id, record.answered_at, outcome]
    return digest([*state, *responses(world, recent)])


def members_digest(members: Iterable[Member], recent: int | None) -> str:
    """A checkpoint digest that covers only the members, which is all that a live run exposes."""
    return digest([[member.id, *visible_state(member, recent)] for member in members])


def visible_state(member: Member, recent: int | None) -> list[object]:
    """The visible state of a member: its Raft state, its log, and the digests of its stores."""
    raft = member.raft
    log = member.raft.log
    first = log.first_index if recent is None else max(log.first_index, log.last_index - recent)
    return [
        raft.term,
        raft.vote,
        raft.leader,
        type(raft.role).__name__,
        log.first_index,
        log.last_index,
        log.durable_index,
        log.commit_index,
        log.applied_index,
        str(raft.configuration),
        member.store.digest(),
        log.entries(first, log.last_index),
        *v3_state(member, recent),
    ]


def v3_state(member: Member, recent: int | None) -> list[object]:
    """A member's v3 store. With `recent`, only its counters, which cost a server nothing."""
    store = member.v3.store
    state: list[object] = [
        store.revision,
        store.keys.compact_revision,
        len(store.leases.by_id),
        store.accounts.revision,
        [alarm.encode() for alarm in store.alarms],
    ]
    if recent is None:
        state += [store.keys.digest(), [lease.encode() for lease in store.leases.all()]]
    return state


def responses(world: World, recent: int | None) -> list[object]:
    """What the clients have received. With `recent`, only the latest responses and events."""
    received: list[object] = []
    for record in _latest_requests(world, recent):
        answer = record.answer
        if isinstance(answer, V3MemberResponse):
            error = answer.refused.status.message if answer.refused else ""
            received += [_contents(answer.response), error]
        elif answer is not None:
            received += [_contents(answer.event), answer.error.code if answer.error else 0]
        notices = record.notices if recent is None else record.notices[-recent:]
        received.append([_contents(notice) for notice in notices])
    return received


def _latest_requests(world: World, recent: int | None) -> Iterable[ClientRecord]:
    return world.clients.latest(len(world.clients) if recent is None else recent)


def _contents(value: Message | Event | Node | None) -> object:
    """A response in etcd's terms, so that a change to our classes does not change its digest."""
    match value:
        case Message():
            return value.encode()
        case Event():
            return [value.action, _contents(value.node), _contents(value.prev_node)]
        case Node():
            children = [_contents(child) for child in value.nodes]
            return [value.key, value.value, value.modified_index, value.ttl, children]
    return None


def serialize(value: object) -> Iterator[str]:
    """Serialize a value canonically."""
    if value is None or isinstance(value, bool | int | str | bytes):
        yield ascii(value)  # not repr, whose escaping depends on the Unicode version
    elif isinstance(value, Entry):  # tested early because entries are numerous
        yield f"{value.index}@{value.term}"
        yield from serialize(value.payload)
    elif isinstance(value, Enum):
        yield f"{type(value).__name__}.{value.name}"
    elif isinstance(value, tuple | list | deque | Chunks | SortedMap):
        yield "["
        for item in value:
            yield from serialize(item)
        yield "]"
    elif isinstance(value, dict | set | frozenset):
        yield "{"
        items = value.items() if isinstance(value, dict) else value
        yield from sorted("\n".join(serialize(item)) for item in items)
        yield "}"
    elif isinstance(value, Store | Mvcc):
        yield value.digest()
    elif isinstance(value, BaseDisk):
        yield from serialize(disk_contents(value))  # type: ignore[arg-type]  # each subclass is a Disk
    elif isinstance(value, EtcdError | RpcError):
        yield type(value).__name__
        yield from serialize(value.args)
    elif isinstance(value, Rules):
        yield from value.broken
    elif callable(value) or isinstance(value, Overrides):
        pass  # tracers are only observers, and student code counts only through its results
    else:
        kind: type = type(value)
        yield kind.__name__
        for name in state_attributes(kind):
            yield from serialize(getattr(value, name))


def disk_contents(disk: Disk) -> tuple[object, ...]:
    """The contents of a disk, in a form that is the same for both implementations."""
    try:
        durable: object = disk.recovered()
    except CorruptDiskError:
        durable = "refused"  # the error message differs between implementations
    return disk.synced, durable, disk.last_records(disk.written - disk.synced)


@cache
def state_attributes(kind: type) -> list[str]:
    """The names of a class's state attributes, in declaration order."""
    if is_dataclass(kind):
        return [field.name for field in fields(kind)]
    excluded = getattr(kind, "NOT_STATE", ())
    parents = reversed(kind.__mro__)
    slots = [name for parent in parents for name in getattr(parent, "__slots__", ())]
    assert slots, f"{kind.__name__} declares no slots: its attributes can't be listed"
    return [name for name in slots if name not in excluded]

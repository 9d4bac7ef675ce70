"""Log entries and changes of keys, decoded into plain values."""

from __future__ import annotations

from dataclasses import dataclass, field

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.raft import entry as raft
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.stepping.simulator.formatting import change_text, command_text
from learnetcd.util.text import bytes_to_text, strictly_printable


@dataclass(frozen=True, slots=True)
class Entry:
    """One entry of a Raft log."""

    index: int
    """Its position in the log, starting at 1."""
    term: int
    """The term in which a leader created it."""
    command: str
    """What it does, such as `put x=1` or `no-op`."""
    key: str | None = field(default=None, repr=False)
    """The key of a put or a delete."""
    value: str | None = field(default=None, repr=False)
    """The value of a put."""


@dataclass(frozen=True, slots=True)
class Change:
    """A change to one key, as a watch reports it."""

    key: str
    value: str | None
    """None if the key was deleted."""
    revision: int


def decode_entry(entry: raft.Entry) -> Entry:
    """Decode the payload of one of Raft's entries."""
    if isinstance(entry.payload, ConfigChange):
        return Entry(entry.index, entry.term, f"change {change_text(entry.payload)}")
    if not entry.payload:
        return Entry(entry.index, entry.term, "no-op")
    command = decode_command(entry.payload)
    if not isinstance(command, V3Command):
        return Entry(entry.index, entry.term, f"v2 {command_text(command)}")
    key = value = None
    request = command.request.message
    if isinstance(request, PutRequest | DeleteRangeRequest):
        key = bytes_to_text(request.key)
    if isinstance(request, PutRequest):
        value = bytes_to_text(request.value)
    return Entry(entry.index, entry.term, strictly_printable(str(command)), key, value)


def decode_change(pair: KeyValue) -> Change:
    """Decode the new state of a key. A deleted key has version 0."""
    value = bytes_to_text(pair.value) if pair.version else None
    return Change(bytes_to_text(pair.key), value, pair.mod_revision)

"""Decodes the full edition's log entries and changes of keys."""

from learnetcd.etcd.member.api_v3.v3_request import V3Command
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.raft import entry as raft
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.wire.rpcpb.kv import DeleteRangeRequest, PutRequest
from learnetcd.etcd.wire.rpcpb.values import KeyValue
from learnetcd.hooks.entry import Change, Entry
from learnetcd.stepping.simulator.formatting import change_text, command_text
from learnetcd.util.text import bytes_to_text, strictly_printable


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

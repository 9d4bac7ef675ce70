"""A log entry of the tiny edition, as a program receives it."""

import json

from learnetcd.hooks.entry import Entry
from learnetcd.tiny import raft
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.drawing.frames.v3_labels import entry_label, requests_in, text_of
from learnetcd.util.text import strictly_printable


def decode_entry(entry: raft.Entry) -> Entry:
    """Describe an entry as `Cluster` does. A command in another format stays as it is."""
    match requests_in(entry.command):
        case [api.Put(key, value)]:
            key, value = text_of(key), text_of(value)
            command = strictly_printable(f"put {key}={value}")
            return Entry(entry.index, entry.term, command, key, value)
        case [api.Delete(keys)]:
            command = str(entry_label(entry.command))
            return Entry(entry.index, entry.term, command, text_of(keys.start))
        case [_, *_]:
            return Entry(entry.index, entry.term, str(entry_label(entry.command)))
    try:
        request = json.loads(entry.command.removeprefix(raft.CHANGE))
    except ValueError:
        request = None
    match request:
        case [_, "tree", *_, [["PUT" | "DELETE" | "GET" as method, *fields], [is_directory, *_]]]:
            if method != "PUT" or not is_directory:
                request = [None, method, *fields]  # as the core would have it
    match request:
        case [_, "tree" | "sync", *_]:
            return Entry(entry.index, entry.term, str(command_text(entry.command)))
        case [_, "PUT", str(key), str(value), *_]:
            key = key.removeprefix("/")
            return Entry(entry.index, entry.term, f"put {key}={value}", key, value)
        case [_, "DELETE", str(key), *_]:
            key = key.removeprefix("/")
            return Entry(entry.index, entry.term, f"delete {key}", key)
        case [_, "add" | "remove" | "publish", *_]:
            return Entry(entry.index, entry.term, strictly_printable(command_text(entry.command)))
        case [_, "GET", str(key), *_]:
            return Entry(entry.index, entry.term, f"get {key.removeprefix('/')}")
    return Entry(entry.index, entry.term, entry.command or "no-op")

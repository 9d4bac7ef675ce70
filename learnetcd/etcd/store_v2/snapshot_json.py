"""Snapshot JSON: encoding and decoding the whole store in etcd's snapshot format.

    {"Root":{"Path":"/", ... "Children":{"1":{"Path":"/1", ... "Children":{ ... }}}},
     "WatcherHub":{"EventHistory":{"Queue":{"Events":[ ... 1000 ... ], "Size":25, "Front":0,
                   "Back":25,"Capacity":1000},"StartIndex":1,"LastIndex":25}},
     "CurrentIndex":25,"Stats":{ ... },"CurrentVersion":2}

The output matches etcd's byte for byte. As a result, etcd can start from one of our snapshots, and
a test can verify our decoder by checking that an etcd snapshot survives a round trip unchanged.
Children are sorted by name. `Children` is `null` for a file and an object for a directory. A node
without a deadline has Go's zero time.

Events are stored in a ring buffer of 1,000 slots. Because every write produces one event, the
events with indexes 1, 1001 and so on occupy slot 0, and the front and back positions can be
computed from the indexes alone.

A store can be large, so it is encoded and decoded in a thread while the member keeps running.
However, no other thread can run during a single call into C code. We therefore encode one node or
event at a time, and decode long values individually, which lets other threads run in between.

Data from a disk or from another machine cannot be trusted to be well formed. If it is not a valid
store, decoding raises `InvalidStoreSnapshotError` with an explanation.

Source: etcd 2.3 store/store.go, Save and Recovery; the bytes are those of etcd 3.4.

Differs: in a snapshot's JSON, etcd writes a key's expiration in the member's time zone, whereas we
write UTC. Both can read any time zone.
"""

import json
import re
from collections.abc import Iterator
from typing import Any, cast  # JSON: a document's types are only known at run time

from learnetcd.etcd.store_v2 import event_json, timestamp
from learnetcd.etcd.store_v2.event import ACTIONS, Action, Event
from learnetcd.etcd.store_v2.history import CAPACITY, History
from learnetcd.etcd.store_v2.node import Node
from learnetcd.etcd.store_v2.path import MAX_DEPTH, ROOT, child, clean, split_key
from learnetcd.etcd.store_v2.statistics import COUNTER_NAMES
from learnetcd.etcd.store_v2.store import Store
from learnetcd.etcd.store_v2.tree import Directory, Item, node_of, walk_nodes
from learnetcd.etcd.store_v2.trie import HashTrie

VERSION = 2
"""The format version. Any other version is rejected."""

STRING = re.compile(rb'"(?:[^"\\]++|\\.)*+"?', re.DOTALL)
"""Matches a JSON string. An unterminated one also matches, and is rejected when it is decoded."""
LONG_STRING_BYTES = 1 << 16
"""Strings longer than this many bytes are decoded individually."""


class InvalidStoreSnapshotError(Exception):
    """The data is not a valid saved store. The message says what was found."""


# -- writing ----------------------------------------------------------------------------------


def snapshot_json(store: Store) -> bytes:
    """Encode a store."""
    return b"".join([chunk.encode() for chunk in encode_chunks(store)])


def encode_chunks(store: Store) -> Iterator[str]:
    """Encode a store in pieces, each no larger than one node or event."""
    counters = store.statistics.counters
    yield '{"Root":'
    yield from _encode_item(store.root)
    yield ',"WatcherHub":{"EventHistory":'
    yield from _encode_history(store.history)
    stats = event_json.encode_value({name: counters[name] for name in COUNTER_NAMES})
    yield f'}},"CurrentIndex":{store.etcd_index},"Stats":{stats},"CurrentVersion":{VERSION}}}'


def _encode_item(item: Item) -> Iterator[str]:
    node = node_of(item)
    expires = timestamp.NEVER if node.expires_ns is None else timestamp.format_ns(node.expires_ns)
    pairs = [
        ("Path", event_json.encode_string(node.key)),
        ("CreatedIndex", str(node.created_index)),
        ("ModifiedIndex", str(node.modified_index)),
        ("ExpireTime", f'"{expires}"'),
        ("Value", event_json.encode_string(node.value or "")),
    ]
    yield event_json.encode_object(pairs).removesuffix("}")  # left open for the children
    if isinstance(item, Directory):
        yield ',"Children":{'
        comma = ""
        for name, child_item in item.children.items():
            yield f"{comma}{event_json.encode_string(name)}:"
            yield from _encode_item(child_item)
            comma = ","
        yield "}}"
    else:
        yield ',"Children":null}'


def _encode_history(history: History) -> Iterator[str]:
    slots: list[Event | None] = [None] * CAPACITY
    for event in history:
        slots[_ring_buffer_slot(event.node.modified_index)] = event
    yield '{"Queue":{"Events":['
    for position, slot in enumerate(slots):
        yield "," if position else ""
        yield "null" if slot is None else _encode_event(slot)
    front = _ring_buffer_slot(history.start_index) if len(history) else 0
    back = _ring_buffer_slot(history.last_index + 1) if len(history) else 0
    yield f'],"Size":{len(history)},"Front":{front},"Back":{back},"Capacity":{CAPACITY}}},'
    yield f'"StartIndex":{history.start_index},"LastIndex":{history.last_index}}}'


def _encode_event(event: Event) -> str:
    encoded = event_json.encode_event(event)
    if event.is_refresh:
        return encoded.removesuffix("}") + ',"refresh":true}'
    return encoded


def _ring_buffer_slot(etcd_index: int) -> int:
    """The ring buffer slot for the event with this index."""
    return (etcd_index - 1) % CAPACITY


# -- reading ----------------------------------------------------------------------------------


def decode_store(data: bytes) -> Store:
    """Decode a store. Raises `InvalidStoreSnapshotError` if the data is invalid."""
    try:
        document = _read_json(data)
        if document["CurrentVersion"] != VERSION:
            raise ValueError(f"found version {document['CurrentVersion']!r}, expected {VERSION}")
        root = _read_item(document["Root"], ROOT)
        if not isinstance(root, Directory):
            raise ValueError("the root is not a directory")
        etcd_index = _read_number(document, "CurrentIndex")
        for node in walk_nodes(root):
            if not node.created_index <= node.modified_index <= etcd_index:
                raise ValueError(f"{node.key} was modified at {node.modified_index}")
        events = _read_events(document["WatcherHub"]["EventHistory"], etcd_index)
        counters = {name: _read_number(document["Stats"], name) for name in COUNTER_NAMES}
    except RecursionError:
        raise InvalidStoreSnapshotError(
            "Invalid store snapshot: it is nested too deeply."
        ) from None
    except KeyError as error:
        raise InvalidStoreSnapshotError(f"Invalid store snapshot: {error} is missing.") from None
    except (ValueError, TypeError, AttributeError) as error:
        raise InvalidStoreSnapshotError(f"Invalid store snapshot: {error}.") from None
    return Store.from_parts(etcd_index, root, events, counters)


def _read_json(data: bytes) -> Any:  # noqa: ANN401
    """Decode JSON in many short calls, so that other threads can run in between.

    Each long string is decoded on its own, and replaced in the data by a numbered placeholder such
    as `{"":7}`. Decoding the rest of the data then puts the strings back.
    """
    rest: list[bytes] = []
    long_strings: dict[int, str] = {}
    at = 0
    for string in STRING.finditer(data):
        begin, end = string.span()
        # A string before a colon is an object's key, where a placeholder would be invalid.
        if end - begin > LONG_STRING_BYTES and data[end : end + 1] != b":":
            number = len(long_strings)
            long_strings[number] = json.loads(str(string[0], "utf-8"))
            rest += [data[at:begin], b'{"":%d}' % number]
            at = end
    rest.append(data[at:])

    def restore_long_string(document: dict[str, Any]) -> Any:  # noqa: ANN401
        # The C decoder calls this hook after each object, which lets Python switch threads.
        return long_strings[document[""]] if "" in document else document

    text = b"".join(rest).decode("utf-8")
    return json.loads(text, object_hook=restore_long_string)


def _read_item(document: dict[str, Any], key: str) -> Item:
    if document["Path"] != key or clean(key) != key:
        raise ValueError(f"found the path {document['Path']!r}, expected {key!r}")
    if len(split_key(key)) > MAX_DEPTH:
        raise ValueError(f"{key[:40]!r}... has more than {MAX_DEPTH} parts")
    created = _read_number(document, "CreatedIndex")
    modified = _read_number(document, "ModifiedIndex")
    expires = _parse_time(document["ExpireTime"])
    child_documents = document["Children"]
    if child_documents is None:
        return Node(key, _read_string(document, "Value"), created, modified, expires_ns=expires)
    children: HashTrie[Item] = HashTrie()
    for name, child_document in child_documents.items():
        if "/" in name:
            raise ValueError(f"{name!r} in {key} is not a valid name")
        children = children.with_item(name, _read_item(child_document, child(key, name)))
    node = Node(key, None, created, modified, is_dir=True, expires_ns=expires)
    return Directory(node, children)


def _read_events(document: dict[str, Any], etcd_index: int) -> list[Event]:
    """Decode the events in index order, wherever they start in the ring buffer."""
    slots = document["Queue"]["Events"]
    events = [_read_event(slot) for slot in slots if slot is not None]
    events.sort(key=lambda event: event.node.modified_index)
    indexes = [event.node.modified_index for event in events]
    first = etcd_index + 1 - len(events)
    if len(events) > CAPACITY or indexes != list(range(first, etcd_index + 1)):
        raise ValueError(f"its events are not the last {len(events)} up to index {etcd_index}")
    return events


def _read_event(document: dict[str, Any]) -> Event:
    action = document["action"]
    if action not in ACTIONS:
        raise ValueError(f"unknown event action {action!r}")
    node = _read_node(document["node"])
    previous = None
    if document.get("prevNode") is not None:
        previous = _read_node(document["prevNode"])
    is_refresh = document.get("refresh") is True
    return Event(cast(Action, action), node, previous, is_refresh)


def _read_node(document: dict[str, Any]) -> Node:
    key = _read_string(document, "key")
    expires = document.get("expiration")
    ttl = document.get("ttl", 0)
    if clean(key) != key or type(ttl) is not int:
        raise ValueError(f"an event at {key!r} with {ttl!r} seconds left")
    value = _read_string(document, "value") if "value" in document else None
    created = _read_number(document, "createdIndex")
    modified = _read_number(document, "modifiedIndex")
    is_dir = document.get("dir") is True
    expires_ns = None if expires is None else _parse_time(expires)
    return Node(key, value, created, modified, is_dir, expires_ns, ttl)


def _read_string(document: dict[str, Any], name: str) -> str:
    if not isinstance(document[name], str):
        raise ValueError(f"{name} is not a string: {document[name]!r}")
    return cast(str, document[name])


def _read_number(document: dict[str, Any], name: str) -> int:
    value = document[name]
    if type(value) is not int or value < 0:  # `isinstance` would accept true and false
        raise ValueError(f"{name} is not a valid index or count: {value!r}")
    return value


def _parse_time(text: str) -> int | None:
    return None if text == timestamp.NEVER else timestamp.parse_ns(text)

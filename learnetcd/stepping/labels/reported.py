"""The labels of an attached server's entries and requests.

A server reports each entry's label as JSON. Earlier releases report only text, as does the trace
of a request. That text is parsed here, once. Since a value may contain anything, whatever follows
a key's `=` is kept.
"""

import re
from collections.abc import Sequence
from typing import Any

from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.stepping.labels.requests import change_label, object_label
from learnetcd.util.text import printable
from learnetcd.view_model.labels.entries import NO_OP, message_label
from learnetcd.view_model.labels.label import Label, Part, key_label, pair_label, value_label

INTERNAL = {
    "expire by ": "TTL check",
    "0/members/": "member",
    "0/listings/": "member",
    "0/version=": "version",
}
"""Short names for the entries that etcd writes by itself, by the start of their text."""

CHANGE = r"([+-])S(\d)( learner)?"
OBJECT_WRITE = r"(create|update|delete) ([A-Z]\w* [\w./:-]+)( \(.*)?"


def label_to_json(label: Label) -> list[Any]:
    """A label's verb, and then its parts."""
    return [label.verb, *map(list, label.parts)]


def label_from_json(value: Sequence[Any]) -> Label:
    """The inverse of `label_to_json`."""
    verb, *parts = value
    return Label(*(Part(printable(text), *rest) for text, *rest in parts), verb=verb)


def parse_request(text: str) -> Label:
    """The label of a request that is known only as text."""
    text = printable(text.removeprefix("v3 "))
    verb, _, operand = text.partition(" ")
    if match := re.fullmatch(OBJECT_WRITE, text):
        return object_label(match[1], match[2])
    if verb == "put":
        return Label("put ", _parse_pair(operand), verb=verb)
    if text.startswith(("if ", "at once ", "atomically ")):
        return Label(value_label(text), verb="txn")
    return value_label(text)


def parse_entry(text: str) -> Label:
    """The label of an entry that is known only as text."""
    if text in ("no-op", "(empty)"):
        return NO_OP
    if re.fullmatch(f"({CHANGE} ?)+", text):
        changes = (_parse_change(*step) for step in re.findall(CHANGE, text))
        return change_label(ConfigChange(tuple(changes)))
    for start, name in INTERNAL.items():
        if text.startswith(start):
            return Label(name)
    request = parse_request(text)
    if request.verb or "=" not in request:
        return message_label(request)
    return Label(_parse_pair(request), verb="put")


def _parse_pair(text: str) -> Label:
    key, _, value = text.partition("=")
    return pair_label(key, value) if value else key_label(key)


def _parse_change(sign: str, member: str, learner: str) -> Change:
    if sign == "-":
        return Change(ChangeKind.REMOVE, int(member))
    return Change(ChangeKind.ADD_LEARNER if learner else ChangeKind.ADD_VOTER, int(member))

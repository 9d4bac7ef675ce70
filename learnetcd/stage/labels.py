"""Labels: the few words that fit on a tile, a member or a row, or into a caption."""

from __future__ import annotations

import re
from dataclasses import replace
from itertools import groupby
from typing import NamedTuple

from learnetcd.core.raft.entry import Entry
from learnetcd.simulator.formatting import payload_text
from learnetcd.simulator.language.storyboard import Labels
from learnetcd.stage.board import Board, Card, Row, Text, Tone
from learnetcd.stage.model import Frame

INTERNAL = {
    "expire by ": "TTL check",
    "0/members/": "member",
    "0/listings/": "member",
    "0/version=": "version",
}
"""Short names for the entries that etcd writes by itself, by the start of their text."""

CHANGE = re.compile(r"([+-]S\d(?: [+-]S\d)*)( learner)?")
CHANGE_VERBS = {"+": "add", "-": "remove"}
"""A membership change such as `+S4 +S5` is written as `add S4, S5`."""


class Label(Text):
    """A row's note that the scene's author wrote."""


class ObjectVerb(NamedTuple):
    """How the stage writes what a request does to a Kubernetes object."""

    symbol: str
    """For a narrow space: `+Pod web`."""
    noun: str
    """For a caption: `the new Pod web`."""


OBJECT_VERBS = {
    "get": ObjectVerb("?", "the read of"),
    "create": ObjectVerb("+", "the new"),
    "update": ObjectVerb("~", "the update of"),
    "delete": ObjectVerb("-", "the deletion of"),
}

OBJECT_WRITE = re.compile(rf"({'|'.join(OBJECT_VERBS)}) [A-Z]\w{{0,31}} [\w./:-]{{1,64}}(?= \(|$)")
"""A read or write of a Kubernetes object, with its whole name: `create Pod default/web-x7`."""


def entry_text(entry: Entry) -> str:
    """The text on an entry's tile."""
    return short_text(payload_text(entry.payload))


def short_text(text: str) -> str:
    """The text of an entry without the details that only Inspect shows."""
    if text == "(empty)":  # from an attached server of an earlier release
        return "no-op"
    if changes := CHANGE.fullmatch(text):
        steps, learner = changes.groups(default="")
        return _describe_changes(steps.split()) + learner
    text = short_request(text).removeprefix("put ")
    if OBJECT_WRITE.fullmatch(text):
        return re.sub(r"\S+/", "", text)  # without the namespace
    for start, name in INTERNAL.items():
        if text.startswith(start):
            return name
    return text


def _describe_changes(changes: list[str]) -> str:
    phrases = []
    for sign, group in groupby(changes, key=lambda change: change[0]):
        members = ", ".join(change.removeprefix(sign) for change in group)
        phrases.append(f"{CHANGE_VERBS[sign]} {members}")
    return "; ".join(phrases)


def lease_label(lease: int) -> str:
    """A lease ID as etcdctl prints it, without most of its leading zeros.

    >>> lease_label(7), lease_label(10), lease_label(0x694DA2A880F33704)
    ('7', '…000a', '694da2a880f33704')
    """
    if 10 <= lease <= 0xFFFF:  # a short ID that differs from its decimal form
        return f"…{lease:04x}"
    return f"{lease:x}"


def with_lease_labels(text: str) -> str:
    """Respell the lease ID in a request or a response, which has it in decimal."""
    pattern = r"^((?:grant |revoke |keep |get the TTL of )?lease )(\d{2,9})\b"
    return re.sub(pattern, lambda match: match[1] + lease_label(int(match[2])), text)


def short_request(text: str) -> str:
    """A request without its options: `put x=1`, `grant lease 7`, `txn`."""
    text = with_lease_labels(text.removeprefix("v3 "))
    if text.startswith(("if ", "at once ")):
        return "txn"
    return re.split(r" \(| (?:as|at|for|from|to|until) ", text, maxsplit=1)[0]


def clip(text: str, max_words: int = 3, length: int = 20) -> str:
    """Shorten user text so that it fits on a tile or into a caption."""
    if match := OBJECT_WRITE.match(text):
        return match[0]
    clipped = " ".join(text.split()[:max_words])[:length]
    return text if clipped == text else clipped.rstrip() + "…"


def abbreviate(text: str) -> str:
    """A Kubernetes write in a narrow space: `+Pod web-x7`. Any other text is unchanged."""
    if match := OBJECT_WRITE.match(text.removeprefix("v3 ")):
        _, _, kind_and_name = short_text(match[0]).partition(" ")
        return OBJECT_VERBS[match[1]].symbol + kind_and_name
    return text


def label_members(frame: Frame, labels: Labels) -> Frame:
    """Give the members the notes that the scene's author wrote."""
    members = (replace(member, notes=_texts(labels, member.name)) for member in frame.members)
    return replace(frame, members=tuple(members))


def label_rows(board: Board, labels: Labels) -> Board:
    """Replace the notes of the labeled rows. A name that the board lacks gets a row of its own."""

    def labeled(row: Row) -> Row:
        if row.label not in dict(labels):
            return row
        is_bad = not row.card and any(note.tone == "bad" for note in row.notes)
        tone: Tone = "bad" if is_bad else "plain"
        return replace(row, notes=tuple(Label(text, tone) for text in _texts(labels, row.label)))

    known = {row.label for row in board.rows}
    added = (Row(f"label {name}", name, Card()) for name in dict(labels) if name not in known)
    sentences = [f"{name}: {text}." for name, text in labels if text]
    description = " ".join([board.description, *sentences])
    return replace(board, rows=tuple(map(labeled, (*board.rows, *added))), description=description)


def _texts(labels: Labels, name: str) -> tuple[str, ...]:
    return tuple(text for owner, text in labels if owner == name and text)

"""The menu for attached servers, which can be observed and sometimes held, but not controlled."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace

from learnetcd.stepping.session.real.read_only import ReadableSession, ReadOnlySession
from learnetcd.views.controller.keys import Key
from learnetcd.views.controller.menu.item import MenuItem
from learnetcd.views.controller.menu.members import gate_items

VIEWING_KEYS = {"?", "v", "g", "t", "F1", "q"}
REPLAY_KEYS = {".", ",", "space", "+", "-", "home", "end", "[", "]"}
TEXTS = {
    "v": "replay the recent events, or return to the present",
    ".": "take one step",
}
NEED_CONTROL = frozenset("PGCulfMcREOFBw")
"""The keys that would ask a question, only to reject every answer."""


def why_impossible(session: ReadableSession, key: Key) -> str:
    """Why a key's question is not worth asking; empty if it is."""
    if isinstance(session, ReadOnlySession) and key.label in NEED_CONTROL:
        return session.read_only_reason
    return ""


def possible_items(session: ReadableSession, key_items: Iterable[MenuItem]) -> list[MenuItem]:
    """Those of the keys that work here, and the gates of each member that may be held."""
    assert isinstance(session, ReadOnlySession), "any other session can be controlled"
    held = session.held_gates()
    labels = set(VIEWING_KEYS)
    if not session.is_live:
        labels |= REPLAY_KEYS
    if any(held.values()):
        labels.add(".")
    items = [
        replace(item, text=TEXTS.get(item.command, item.text))
        for item in key_items
        if item.command in labels
    ]
    for member in session.view().members:
        if member.id in held:
            items += gate_items(member.id, held[member.id], member.name)
    return items

"""The menu's items for keys, other than those that another item offers for each member."""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.keys import KEYS_BY_NAME, key_of_label
from learnetcd.views.controller.menu.item import Group, MenuItem
from learnetcd.views.controller.menu.key_groups import KEYWORDS, LABELS
from learnetcd.views.controller.menu.members import member_phrase

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller


MESSAGE_ACTIONS = {"enter": "deliver", "X": "drop", "L": "delay", "D": "duplicate"}

ATTACHED_TEXTS = {"v": "replay the recent events, or return to the present", ".": "take one step"}


def key_items(controller: Controller) -> Iterator[MenuItem]:
    """The keys that suit the session."""
    yield from _selected_message_items(controller)
    session = controller.session
    if isinstance(session, Session):
        yield from _request_items(session)
    texts = {} if isinstance(session, Session) else ATTACHED_TEXTS
    for group, labels in LABELS.items():
        for label in labels.split():
            key = key_of_label(label)
            assert key is not None, label
            if _is_relevant(label, controller):
                text = texts.get(label, key.help)
                yield MenuItem(group, label, text, KEYWORDS.get(label, ""), key=key)


def _is_relevant(label: str, controller: Controller) -> bool:
    """Whether a user of this run may look for a key, if only to learn why it is impossible now."""
    session = controller.session
    match label:
        case "r":
            return bool(session.script())
        case "v":
            return session.is_live or controller.live_session is not None
        case "s" | "S" | "J" | "0" | "o":  # these would leave the attached servers
            return isinstance(session, Session)
        case "*":  # their code is not traced
            return isinstance(session, Session)
        case _:
            return True


def _selected_message_items(controller: Controller) -> Iterator[MenuItem]:
    packet = controller.selected_packet
    if packet is None:
        return
    verbs = MESSAGE_ACTIONS | {"L": "release"} if packet.held else MESSAGE_ACTIONS
    for label, verb in verbs.items():
        key = KEYS_BY_NAME[label]
        if label == "enter":  # without a selected message, it steps
            key = replace(key, action="deliver")
        text = f"{verb} the selected message"
        yield MenuItem(Group.SELECTION, label, text, "message", detail=packet.text, key=key)


def _request_items(session: Session) -> Iterator[MenuItem]:
    """`P` and `G` for each running member. They go on to ask for the key."""
    world = session.history.timeline.world
    for member in world.alive_ids:
        who = member_phrase(world, member)
        for label, text, keywords in (
            ("P", f"write a key at {who}", "put x set update value send client request"),
            ("G", f"read a key at {who}", "get x value linearizable ReadIndex client request"),
        ):
            key = KEYS_BY_NAME[label]
            yield MenuItem(Group.REQUESTS, label, text, keywords, key=key, member=member)

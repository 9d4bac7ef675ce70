"""Why a key, a menu item or a typed search would be refused now, according to `preconditions`."""

import re

from learnetcd.view_model.model import Frame
from learnetcd.views.controller import key_defaults, preconditions
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.keys import Key
from learnetcd.views.controller.lists import LISTS
from learnetcd.views.controller.menu.item import MenuItem
from learnetcd.views.controller.menu.search import find_unknown_member

REQUEST_TO_MEMBER = re.compile(r"(?:read|write|kill|stop|wake|freeze)\b.*\bS([1-7])", re.I)
"""A search for something that only a running member can do."""


def action_of(controller: Controller, key: Key) -> str:
    """The action that a key performs in the end, after any list."""
    if key.action == "enter":
        return "deliver" if controller.selected_packet else "next_beat"
    if key.action == "start":  # it names a scene, whereas `play` alone needs an open one
        return "scene"
    return LISTS[key.action].action if key.action in LISTS else key.action


def require_key(controller: Controller, key: Key) -> None:
    """Raise `UserError` if a key would ask a question, only to reject every answer."""
    preconditions.require(controller, action_of(controller, key))


def key_obstacle(controller: Controller, key: Key, frame: Frame | None = None) -> str:
    """Why a key is not offered, or "". The frame, or else the current beat, decides its aim."""
    action = action_of(controller, key)
    members = key_defaults.started_members(frame or controller.stage.view().beat.after)
    member = key_defaults.aimed_member(controller, action, members)
    return controller.obstacle(action, member=member)


def is_supported(controller: Controller, item: MenuItem) -> bool:
    """Whether an item's key ever works in this kind of session."""
    if item.key is None:
        return True
    return not preconditions.why_unsupported(controller, action_of(controller, item.key))


def item_obstacle(controller: Controller, item: MenuItem) -> str:
    """Why an item would be refused, or ""."""
    if item.key:
        return controller.obstacle(action_of(controller, item.key), member=item.member)
    return controller.obstacle("more", item.command)  # a place has no command, and no obstacle


def typed_obstacle(controller: Controller, typed: str) -> str:
    """Why a command, or a search that names a member, would be refused, or ""."""
    if named := REQUEST_TO_MEMBER.fullmatch(typed):
        return controller.obstacle("put", member=int(named[1]))
    return controller.obstacle("more", typed)


def describe_unknown_member(controller: Controller, typed: str) -> str:
    """Say that a search names a member that the cluster lacks, or return ""."""
    names = [member.name for member in controller.session.view().members]
    return find_unknown_member(typed, names)

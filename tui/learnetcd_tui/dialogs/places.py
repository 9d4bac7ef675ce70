"""The menu's items that lead somewhere: tabs, pictures, scenes, exports and profiles."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from learnetcd.controller.controller import Controller
from learnetcd.controller.lists import export_rows, profile_rows, scene_rows
from learnetcd.controller.menu.item import Group, MenuItem

Kind = Literal["tab", "picture", "scene", "export", "profile"]


@dataclass(frozen=True, slots=True, kw_only=True)
class Place(MenuItem):
    """An item that the application opens by name. Its `command` is only a key's label, if any."""

    kind: Kind
    name: str


TABS = (
    ("why", "?", "explain what just happened, or the selection", "reason"),
    ("code", "", "show the code that just ran", "source python line"),
    (
        "store",
        "k",
        "show the store: keys, leases and watchers",
        "key value data revision mvcc list",
    ),
    ("disk", "d", "show the disk: WAL records, bytes and files", "wal record fsync sync durable"),
    ("events", "", "show the events so far", "history story narration trace timeline"),
    ("next", "", "show what can happen next", "choice"),
    (
        "members",
        "",
        "show the members' votes, timers and indexes",
        "timer clock term role match next index",
    ),
    ("messages", "", "show the messages in flight", "network flight"),
    ("clients", "", "show the clients", "request response"),
    ("http", "h", "show a client's HTTP request and response", "curl grpc"),
    ("wire", "b", "show the selected message's bytes", "byte protobuf hex"),
    ("safety", "!", "show which invariants hold", "invariant violation check"),
    ("tasks", "i", "show a real member's tasks", "trio nursery"),
    ("watched", "", "show the watched value", "expression"),
    ("branches", "", "show the branches", "fork"),
    ("proxy", "", "show the proxy", ""),
    ("run", "", "show this run's seed and profile", "seed setting"),
    ("log", "", "show a member's Raft log, entry by entry", ""),
)
"""The name, key, description and keywords of each tab, and of each subject under More."""

PICTURES = (
    ("logs", "", "show the logs side by side", "entry entries matchIndex nextIndex"),
    ("raft", "", "show the messages as a sequence diagram", "sequence diagram"),
)


AMBIGUOUS_NAMES = ("run", "log")
"""A user who types one of these more likely wants to play, or to see all logs."""


def view_places(controller: Controller) -> list[Place]:
    """The tabs that have something to show in this kind of run, and the pictures."""
    is_real = controller.session.is_live or controller.live_session is not None
    tabs = [_view("tab", *tab) for tab in TABS]
    pictures = [_view("picture", *picture) for picture in PICTURES]
    return [view for view in pictures + tabs if is_real or view.name not in ("tasks", "proxy")]


def _view(kind: Kind, name: str, key: str, text: str, keywords: str) -> Place:
    if name not in AMBIGUOUS_NAMES:
        keywords += f" {name}"
    keywords += f" show see view {kind}"
    return Place(Group.VIEWS, key, text, keywords, kind=kind, name=name, only_shows=True)


def library_places(controller: Controller) -> list[Place]:
    """What other keys list, so that a search finds it too."""
    places = []
    for row in export_rows(controller):
        text = f"export {row.name}: {row.text}"
        places.append(_unlisted("export", row.name, text, row.name))
    for row in profile_rows(controller):
        if row.group == "profiles" and not (row.status or controller.session.is_live):
            text = f"switch to the profile {row.name}: {row.text}"
            places.append(_unlisted("profile", row.name, text, row.name))
    for row in scene_rows(controller):
        text = f"open the scene {row.name}: {row.text}"
        keywords = " ".join([row.name, *row.keywords])
        places.append(_unlisted("scene", row.name, text, keywords))
    return places


def _unlisted(kind: Kind, name: str, text: str, keywords: str) -> Place:
    return Place(Group.VIEWS, "", text, keywords, kind=kind, name=name, is_listed=False)

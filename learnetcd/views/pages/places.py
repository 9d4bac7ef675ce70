"""The menu's items that lead somewhere: tabs, pictures, scenes, exports and profiles."""

from learnetcd.stepping.session.session import Session
from learnetcd.view_model.pictures import TITLES
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.lists import export_rows, profile_rows, scene_rows
from learnetcd.views.controller.menu.item import Group, Kind, ListRow, Place
from learnetcd.views.pages.attached import is_offered
from learnetcd.views.pages.catalog import SECTIONS

TAB_KEYWORDS = {
    "why": "reason",
    "code": "source python line",
    "store": "key value data revision mvcc list",
    "disk": "wal record fsync sync durable",
    "events": "history story narration trace timeline",
    "next": "choice",
    "state": "member timer clock term role match next index",
    "messages": "network flight wire byte protobuf hex",
    "clients": "request response http curl grpc",
    "safety": "invariant violation check",
    "tasks": "trio nursery",
    "run": "seed setting watched expression",
}
LOG_KEYWORDS = "entry entries matchIndex nextIndex"

PICTURES = {
    "disk": ("draw the memory and the disk", "replay"),
    "store": ("draw the keys' revisions and their watchers", ""),
    "member": ("draw a request's way inside a member", "path parts stages http server wal"),
    "history": ("draw the clients' requests over time", "linearizability"),
    "database": ("draw the size of the database", "space"),
}
"""The pictures that scenes open with, each with its description and keywords."""

TINY_EDITION = Place(
    Group.EDITIONS,
    "",
    "open the tiny edition, and step through its trio code",
    "tiny trio async await task handler loop inbox http server wal fsync code source",
    detail="A small etcd whose HTTP handlers, loop and WAL all run. q returns to this run.",
    kind="edition",
    name="tiny",
    only_shows=True,
)
"""Only a terminal can open it."""

AMBIGUOUS_NAMES = ("run",)
"""A user who types one of these more likely wants to play."""


def view_places(controller: Controller) -> list[Place]:
    """The tabs that have something to show in this kind of run, and the pictures."""
    is_real = controller.session.is_live or controller.live_session is not None
    places = [
        _view("picture", "logs", "", "show the logs side by side", LOG_KEYWORDS),
        _view("picture", "raft", "", "show the messages as a sequence diagram", "sequence diagram"),
    ]
    for name, section in SECTIONS.items():
        if section.about and (is_real or name not in ("tasks", "proxy")):
            text = f"show {section.title}: {section.about}"
            places.append(_view("tab", name, section.key, text, TAB_KEYWORDS.get(name, "")))
    if isinstance(controller.session, Session):
        places += [_view("picture", name, "", *about) for name, about in PICTURES.items()]
    return [place for place in places if is_offered(place.name, controller.session)]


def _view(kind: Kind, name: str, key: str, text: str, keywords: str) -> Place:
    if kind == "picture":
        keywords += f" {TITLES[name].lower()}"
    if name not in AMBIGUOUS_NAMES:
        keywords += f" {name}"
    keywords += f" show see view {kind}"
    return Place(Group.VIEWS, key, text, keywords, kind=kind, name=name, only_shows=True)


def library_places(controller: Controller) -> list[Place]:
    """What other keys list, so that a search finds it too."""
    if not isinstance(controller.session, Session):
        return []
    places = [_unlisted("export", "export", row) for row in export_rows(controller)]
    for row in profile_rows(controller):
        if row.group == "profiles" and not (row.status or controller.session.is_live):
            places.append(_unlisted("profile", "switch to the profile", row))
    return places + [_unlisted("scene", "open the scene", row) for row in scene_rows(controller)]


def _unlisted(kind: Kind, verb: str, row: ListRow) -> Place:
    text = f"{verb} {row.name}: {row.text}"
    keywords = " ".join([row.name, *row.keywords])
    return Place(Group.VIEWS, "", text, keywords, kind=kind, name=row.name, is_listed=False)

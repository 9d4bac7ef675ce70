"""The common actions, with which a menu opens. A search finds the others, and so does `all`."""

from collections.abc import Iterable

from learnetcd.views.controller.glossary import entries_of
from learnetcd.views.controller.menu.item import Group, MenuItem, Place

COMMON = (
    # The selected message
    "enter",
    "X",
    "L",
    "D",
    # Repairs, each of which is possible only after its fault
    "restart",
    "U",
    "resume",
    "H",
    "release",
    "promote",
    # Requests and faults
    "P",
    "G",
    "$",
    "crash",
    "K",
    "isolate",
    "C",
    "time out",
    "T",
    # Looking closer
    "edition tiny",
    "tab why",
    "?",
    "tab store",
    "k",
    "values",
    "tab disk",
    "d",
    "A",
    "v",
    # Other changes, runs and files
    "add",
    "take snapshot",
    "z",
    "s",
    "0",
    "x",
    "F1",
)
"""How the identifiers of those items begin, in the order in which they are listed."""

ALL = "all"
"""The search that lists everything that is possible, by group."""

LIST_ALL = MenuItem(Group.VIEWS, ALL, "list all actions")
"""The last row, which types that search."""

EVERYONE = "power all every everyone everything whole"
POWER_ITEMS = {
    "crash": MenuItem(
        Group.MEMBER,
        "power off",
        "cause a power outage, to crash all members",
        f"{EVERYONE} outage failure blackout kill",
    ),
    "restart": MenuItem(
        Group.MEMBER, "power on", "restore the power, to restart all members", EVERYONE
    ),
}
"""The items of both editions that act on all members, by what they do to each."""


def common_items(items: Iterable[MenuItem]) -> list[MenuItem]:
    """Those of the items that are common, in their order."""
    items = list(items)
    return [item for start in COMMON for item in items if _begins_with(item, start)]


def term_places(term: str) -> list[Place]:
    """The glossary's definitions of a term, which may be a plural or a synonym."""
    return [
        Place(Group.VIEWS, "", f"define {one.name}: {one.meaning}", kind="glossary", name=one.name)
        for one in entries_of(term)
    ]


def _begins_with(item: MenuItem, start: str) -> bool:
    return f"{item.identifier} ".startswith(f"{start} ")

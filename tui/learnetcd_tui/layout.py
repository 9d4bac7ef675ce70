"""Layout: the position of each pane for each terminal size.

    120 columns                                80 columns
    header                                     header
    members and logs      | next               members and logs
    flight                | clients            tabs: next+story flight clients why ...
    tabs: story disk ...  | tabs: why keys     (one of them)
    timeline, status, keys                     timeline, status, keys

An open lesson is shown on the left if there are at least 110 columns, and as another tab otherwise.
With at least 170 columns, the source and disk panes get their own column.
"""

from __future__ import annotations

from dataclasses import dataclass

Heights = tuple[int, int, int]
"""The members pane's ideal height, its height without gaps, and its minimum height."""

SMALLEST = (60, 16)
BELOW = (
    (
        *("next", "flight", "clients", "explain", "source"),
        *("disk", "wire", "http", "keys", "v3", "safety", "tasks", "quiz", "space", "start"),
    ),
)
BESIDE = (
    ("story", "source", "disk", "wire", "http", "tasks", "quiz", "space", "start"),
    ("explain", "keys", "v3", "safety"),
)
WIDE = (("story", "wire", "http", "tasks", "quiz", "space", "start"), BESIDE[1])
"""For each layout, the groups of panes that share one position as tabs."""


LEAST_BELOW = {"guide": 12, "quiz": 9, "start": 9, "space": 12}
"""The minimum height below the members for tabs that need more than a few lines."""


@dataclass(frozen=True, slots=True)
class Place:
    """A rectangle in the terminal."""

    x: int
    y: int
    width: int
    height: int


@dataclass(frozen=True, slots=True)
class Plan:
    """The positions of the visible panes, and the groups of panes that are shown as tabs."""

    places: dict[str, Place]
    groups: tuple[tuple[str, ...], ...]


def plan(
    width: int, height: int, members: Heights, recent: tuple[str, ...], guided: bool = False
) -> Plan:
    """Lay out all panes; in each group of tabs, the most recently viewed pane is visible."""
    if is_too_small(width, height):
        return Plan({"over": Place(0, 0, width, height)}, ((),))
    if guided and width >= 110:
        return beside_guide(min(64, width * 2 // 5), width, height, members, recent)
    bottom = {
        "header": Place(0, 0, width, 1),
        "timeline": Place(0, height - 3, width, 1),
        "status": Place(0, height - 2, width, 1),
        "footer": Place(0, height - 1, width, 1),
    }
    body = Place(0, 1, width, height - 4)
    if width < 110:
        groups = ((*BELOW[0], "guide"),) if guided else BELOW
        places = narrow(body, members, front(groups[0], recent))
        return Plan(bottom | places, groups)
    if width < 170:
        places = columns(body, members, 34 if width < 140 else 44)
        swap(places, BESIDE, recent)
        return Plan(bottom | places, BESIDE)
    third = min(76, width // 3)
    places = columns(Place(0, 1, width - third, body.height), members, 34)
    swap(places, WIDE, recent)
    source = body.height * 3 // 5
    places["source"] = Place(width - third, 1, third, source)
    places["disk"] = Place(width - third, 1 + source, third, body.height - source)
    return Plan(bottom | places, WIDE)


def stage_plan(width: int, height: int, side: str = "") -> Plan:
    """Lay out the stage and its side pane, which goes on the left if it fits, or else below."""
    if is_too_small(width, height):
        return Plan({"over": Place(0, 0, width, height)}, ((),))
    if not side:
        return Plan({"stage": Place(0, 0, width, height)}, ((),))
    if width >= 110:
        left = min(64, width - 76)
        places = {side: Place(0, 0, left, height), "stage": Place(left, 0, width - left, height)}
    else:
        top = max(12, height * 3 // 5)
        places = {"stage": Place(0, 0, width, top), side: Place(0, top, width, height - top)}
    return Plan(places, ((side,),))


def beside_guide(
    left: int, width: int, height: int, members: Heights, recent: tuple[str, ...]
) -> Plan:
    """Put the guide on the left, and lay out everything else in the remaining space."""
    rest = plan(width - left, height, members, recent)
    places = {
        name: Place(place.x + left, place.y, place.width, place.height)
        for name, place in rest.places.items()
    }
    return Plan({"guide": Place(0, 0, left, height)} | places, rest.groups)


def is_too_small(width: int, height: int) -> bool:
    """Whether the terminal is too small for the panes."""
    return width < SMALLEST[0] or height < SMALLEST[1]


def front(group: tuple[str, ...], recent: tuple[str, ...]) -> str:
    """Return the group's most recently viewed pane, or its first pane by default."""
    return next((name for name in recent if name in group), group[0])


def swap(
    places: dict[str, Place], groups: tuple[tuple[str, ...], ...], recent: tuple[str, ...]
) -> None:
    """Reassign the position of each group's first pane to the pane that is in front."""
    for group in groups:
        places[front(group, recent)] = places.pop(group[0])


def narrow(body: Place, members: Heights, tab: str) -> dict[str, Place]:
    """Put the members above a single tab; the first tab holds two panes side by side."""
    above = members_height(body, members, least_below=LEAST_BELOW.get(tab, 6))
    y, rest = body.y + above, body.height - above
    places = {"members": Place(0, body.y, body.width, above)}
    if tab == "next":
        side = 26 if body.width < 76 else 34 if body.width < 90 else 40
        places["next"] = Place(body.width - side, y, side, rest)
        places["story"] = Place(0, y, body.width - side, rest)
    else:
        places[tab] = Place(0, y, body.width, rest)
    return places


def columns(body: Place, members: Heights, side: int) -> dict[str, Place]:
    """Members, flight and story on the left; next, clients and a tab on the right."""
    left = body.width - side
    above = members_height(body, members, least_below=10)
    flight = min(8, max(5, (body.height - above) // 2))
    story = body.height - above - flight
    next_height = min(12, max(6, body.height // 3))
    clients = max(5, body.height // 4)
    places = {
        "members": Place(0, body.y, left, above),
        "flight": Place(0, body.y + above, left, flight),
        "story": Place(0, body.y + above + flight, left, story),
        "next": Place(left, body.y, side, next_height),
        "clients": Place(left, body.y + next_height, side, clients),
    }
    used = next_height + clients
    places["explain"] = Place(left, body.y + used, side, body.height - used)
    return places


def members_height(body: Place, members: Heights, least_below: int) -> int:
    """Return the members pane's largest height that leaves enough room for the panes below."""
    for wanted in members:
        if body.height - wanted >= least_below:
            return wanted
    return min(max(members[-1], body.height - least_below), body.height - 4)

"""Layout: the position of each pane for each terminal size.

    120 columns                                80 columns
    header                                     header
    members and logs      | next               members and logs
    flight                | clients            tabs: next+story flight clients why ...
    tabs: story disk ...  | tabs: why v3     (one of them)
    timeline, status, keys                     timeline, status, keys

An open lesson is shown on the left if there are at least 110 columns, and as another tab otherwise.
With at least 170 columns, the source and disk panes get their own column.
"""

from __future__ import annotations

from learnetcd.fast_dataclass import fast_dataclass

Heights = tuple[int, int, int]
"""The members pane's ideal height, its height without gaps, and its minimum height."""

MIN_SIZE = (60, 16)
TWO_COLUMN_WIDTH = 110
THREE_COLUMN_WIDTH = 170
MAX_GUIDE_WIDTH = 64
MIN_STAGE_WIDTH = 76
"""The columns that a side pane leaves for the stage."""

NARROW_TABS = (
    (
        "next",
        "flight",
        "clients",
        "explain",
        "source",
        "disk",
        "wire",
        "http",
        "v3",
        "keys",
        "safety",
        "tasks",
        "quiz",
        "space",
        "start",
    ),
)
MEDIUM_TABS = (
    ("story", "source", "disk", "wire", "http", "tasks", "quiz", "space", "start"),
    ("explain", "v3", "keys", "safety"),
)
WIDE_TABS = (("story", "wire", "http", "tasks", "quiz", "space", "start"), MEDIUM_TABS[1])
"""For each layout, the groups of panes that share one position as tabs."""


MIN_TAB_HEIGHTS = {"guide": 12, "quiz": 9, "start": 9, "space": 12}
"""The minimum height below the members for tabs that need more than a few lines."""


@fast_dataclass(frozen=True, slots=True)
class Rect:
    """A rectangle in the terminal."""

    x: int
    y: int
    width: int
    height: int


@fast_dataclass(frozen=True, slots=True)
class PaneLayout:
    """The positions of the visible panes, and the groups of panes that are shown as tabs."""

    rects: dict[str, Rect]
    groups: tuple[tuple[str, ...], ...]

    def for_api(self, api: str) -> PaneLayout:
        """Leave out the tab of the v2 store, unless that API is in use or the pane is open."""
        if api == "v2" or "keys" in self.rects:
            return self
        groups = (tuple(name for name in group if name != "keys") for group in self.groups)
        return PaneLayout(self.rects, tuple(groups))


def lay_out(
    width: int, height: int, members: Heights, recent: tuple[str, ...], guided: bool = False
) -> PaneLayout:
    """Lay out all panes; in each group of tabs, the most recently viewed pane is visible."""
    if is_too_small(width, height):
        return PaneLayout({"over": Rect(0, 0, width, height)}, ((),))
    if guided and width >= TWO_COLUMN_WIDTH:
        left = min(MAX_GUIDE_WIDTH, width * 2 // 5)
        return lay_out_with_guide(left, width, height, members, recent)
    bars = {
        "header": Rect(0, 0, width, 1),
        "timeline": Rect(0, height - 3, width, 1),
        "status": Rect(0, height - 2, width, 1),
        "footer": Rect(0, height - 1, width, 1),
    }
    body = Rect(0, 1, width, height - 4)
    if width < TWO_COLUMN_WIDTH:
        groups = ((*NARROW_TABS[0], "guide"),) if guided else NARROW_TABS
        rects = narrow_layout(body, members, front_tab(groups[0], recent))
        return PaneLayout(bars | rects, groups)
    if width < THREE_COLUMN_WIDTH:
        side = 34 if width < 140 else 44
        rects = two_column_layout(body, members, side)
        bring_tabs_to_front(rects, MEDIUM_TABS, recent)
        return PaneLayout(bars | rects, MEDIUM_TABS)
    rects = _three_column_layout(body, members, recent)
    return PaneLayout(bars | rects, WIDE_TABS)


def lay_out_stage(width: int, height: int, side: str = "") -> PaneLayout:
    """Lay out the stage and its side pane, which goes on the left if it fits, or else below."""
    if is_too_small(width, height):
        return PaneLayout({"over": Rect(0, 0, width, height)}, ((),))
    if not side:
        return PaneLayout({"stage": Rect(0, 0, width, height)}, ((),))
    if width >= TWO_COLUMN_WIDTH:
        left = min(MAX_GUIDE_WIDTH, width - MIN_STAGE_WIDTH)
        rects = {side: Rect(0, 0, left, height), "stage": Rect(left, 0, width - left, height)}
    else:
        top = max(12, height * 3 // 5)
        rects = {"stage": Rect(0, 0, width, top), side: Rect(0, top, width, height - top)}
    return PaneLayout(rects, ((side,),))


def lay_out_with_guide(
    left: int, width: int, height: int, members: Heights, recent: tuple[str, ...]
) -> PaneLayout:
    """Put the guide on the left, and lay out everything else in the remaining space."""
    rest = lay_out(width - left, height, members, recent)
    rects = {
        name: Rect(rect.x + left, rect.y, rect.width, rect.height)
        for name, rect in rest.rects.items()
    }
    return PaneLayout({"guide": Rect(0, 0, left, height)} | rects, rest.groups)


def is_too_small(width: int, height: int) -> bool:
    """Whether the terminal is too small for the panes."""
    min_width, min_height = MIN_SIZE
    return width < min_width or height < min_height


def front_tab(group: tuple[str, ...], recent: tuple[str, ...]) -> str:
    """Return the group's most recently viewed pane, or its first pane by default."""
    return next((name for name in recent if name in group), group[0])


def bring_tabs_to_front(
    rects: dict[str, Rect], groups: tuple[tuple[str, ...], ...], recent: tuple[str, ...]
) -> None:
    """Reassign the position of each group's first pane to the pane that is in front."""
    for group in groups:
        rects[front_tab(group, recent)] = rects.pop(group[0])


def narrow_layout(body: Rect, members: Heights, tab: str) -> dict[str, Rect]:
    """Put the members above a single tab; the first tab holds two panes side by side."""
    above = members_height(body, members, min_below=MIN_TAB_HEIGHTS.get(tab, 6))
    y = body.y + above
    rest = body.height - above
    rects = {"members": Rect(0, body.y, body.width, above)}
    if tab == "next":
        side = _next_pane_width(body.width)
        rects["next"] = Rect(body.width - side, y, side, rest)
        rects["story"] = Rect(0, y, body.width - side, rest)
    else:
        rects[tab] = Rect(0, y, body.width, rest)
    return rects


def _next_pane_width(width: int) -> int:
    if width < 76:
        return 26
    return 34 if width < 90 else 40


def two_column_layout(body: Rect, members: Heights, side: int) -> dict[str, Rect]:
    """Members, flight and story on the left; next, clients and a tab on the right."""
    left = body.width - side
    above = members_height(body, members, min_below=10)
    flight_height = min(8, max(5, (body.height - above) // 2))
    story_height = body.height - above - flight_height
    next_height = min(12, max(6, body.height // 3))
    clients_height = max(5, body.height // 4)
    rects = {
        "members": Rect(0, body.y, left, above),
        "flight": Rect(0, body.y + above, left, flight_height),
        "story": Rect(0, body.y + above + flight_height, left, story_height),
        "next": Rect(left, body.y, side, next_height),
        "clients": Rect(left, body.y + next_height, side, clients_height),
    }
    used = next_height + clients_height
    rects["explain"] = Rect(left, body.y + used, side, body.height - used)
    return rects


def _three_column_layout(body: Rect, members: Heights, recent: tuple[str, ...]) -> dict[str, Rect]:
    """Add a column for the source and the disk to the right of the two-column layout."""
    width = min(76, body.width // 3)
    x = body.width - width
    rects = two_column_layout(Rect(0, body.y, x, body.height), members, side=34)
    bring_tabs_to_front(rects, WIDE_TABS, recent)
    source_height = body.height * 3 // 5
    rects["source"] = Rect(x, body.y, width, source_height)
    rects["disk"] = Rect(x, body.y + source_height, width, body.height - source_height)
    return rects


def members_height(body: Rect, members: Heights, min_below: int) -> int:
    """Return the members pane's largest height that leaves enough room for the panes below."""
    for wanted in members:
        if body.height - wanted >= min_below:
            return wanted
    return min(max(members[-1], body.height - min_below), body.height - 4)

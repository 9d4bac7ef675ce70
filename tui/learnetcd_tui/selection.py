"""Arrow keys: what they select within each pane.

members    up, down: another member, or the same entry on it; left, right: another entry
flight, next, clients, story    up, down: another line
timeline   left, right: a step
disk       up, down: another record
v3         up, down: another revision
the others up, down: scroll
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd_tui.canvas import Target
from learnetcd_tui.panes import disk, flight, narration, proxy, v3_store
from learnetcd_tui.picture import Picture


def next_target(picture: Picture, direction: str) -> Target | None:
    """Return the target that an arrow key moves to, or None if there is nothing to select."""
    by = 1 if direction in ("down", "right") else -1
    view = picture.view
    if picture.focus == "timeline":
        return Target("step", index=max(0, min(view.length, view.step + by)))
    if picture.focus == "members" and direction in ("left", "right"):
        return adjacent_entry(picture, by)
    if direction in ("left", "right"):
        return None
    match picture.focus:
        case "next":
            index = max(0, min(len(picture.choices) - 1, picture.cursor + by))
            return Target("choice", index=index)
        case "members":
            return adjacent_member(picture, by)
        case "flight":
            targets = [flight.click_target(packet) for packet in view.packets]
        case "clients":
            targets = [Target("client", index=client.id) for client in view.clients]
        case "story":
            targets = [narration.click_target(sentence) for sentence in picture.narration]
        case "disk":
            targets = disk.targets(picture)
        case "v3":
            targets = v3_store.targets(picture)
        case _:
            return None
    return adjacent_target(targets, picture, by)


def adjacent_target(targets: Sequence[Target], picture: Picture, by: int) -> Target | None:
    """Return the adjacent target; with no selection, up picks the last and down the first."""
    if not targets:
        return None
    if picture.selected not in targets:
        return targets[-1] if by < 0 else targets[0]
    index = targets.index(picture.selected) + by
    return targets[max(0, min(len(targets) - 1, index))]


def adjacent_member(picture: Picture, by: int) -> Target:
    """Return the adjacent member or the proxy; a selected entry keeps its index."""
    ids = [member.id for member in picture.view.members]
    index = ids.index(picture.member) if picture.member in ids else 0
    if picture.selected == proxy.TARGET:
        return Target("member", member=picture.member) if by < 0 else proxy.TARGET
    if picture.view.proxy is not None and index + by == len(ids):
        return proxy.TARGET
    member = ids[max(0, min(len(ids) - 1, index + by))]
    if picture.selected and picture.selected.kind == "entry":
        return Target("entry", member=member, index=picture.selected.index)
    return Target("member", member=member)


def adjacent_entry(picture: Picture, by: int) -> Target | None:
    """Return the entry next to the selected one, or the last entry if none is selected."""
    member = picture.selected_member
    if member is None or not member.last_index:
        return None
    index = member.last_index
    if picture.selected and picture.selected.kind == "entry":
        index = max(1, min(member.last_index, picture.selected.index + by))
    return Target("entry", member=member.id, index=index)

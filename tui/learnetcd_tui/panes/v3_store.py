"""The selected member's v3 store: key history, leases, watchers and the last transaction.

    S1: revision 5, kept from 3
     here = ann (lease 7)       version 1 at 5      lease 7 ━━━╌╌╌ 1 of 2 s left: here
     x = 3                      version 3 at 4      c5 watches x, has seen 5
       = 2                      version 2 at 3      last transaction: else branch
       older versions: compacted               - there is no lock, so its version ...

History is expanded for the key changed in the selected revision or, by default, in the latest one.
The arrow keys move through the keys, and back through the history of each.

A narrow or tall pane uses a single column.
"""

from __future__ import annotations

from itertools import zip_longest

from learnetcd.figures.symbols import no_keys_text
from learnetcd.session.views.v3_store import LeaseView, V3KeyView, V3StoreView
from learnetcd.simulator.setup import V3
from learnetcd.text import count, format_lease_id
from learnetcd_tui.canvas import Line, Target, fit, visible_lines, wrap
from learnetcd_tui.panes.keyspace import gauge
from learnetcd_tui.picture import Picture

MAX_KEYS = 200
"""The maximum number of keys that can be scrolled through."""
MAX_WATCHERS = 5
"""The watchers that were just notified come first, marked with a star."""
TWO_COLUMNS = (70, 30)
"""Two columns are used from this width upward, and below this height."""


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the store; in a single column, the keys get the leftover space, at least two lines."""
    member = picture.selected_member
    if member is None:
        return []
    member_target = Target("member", member.id)
    if not member.alive:
        return [Line(f" {member.name} is down, so it serves no reads", "dim", member_target)]
    store = member.v3_store(MAX_KEYS)
    head = Line(f" {member.name}: {store.title}", "strong", member_target)
    if not store.revision:
        return [head]
    min_width, height_limit = TWO_COLUMNS
    has_two_columns = width >= min_width and height < height_limit
    room = height - 1
    keys_width = width // 2 if has_two_columns else width
    others_width = width - keys_width if has_two_columns else width
    keys, expanded_line = draw_keys(store, picture, keys_width)
    others = draw_non_key_sections(store, picture, others_width)
    skip = expanded_line + picture.scroll.get("v3", 0)
    if not has_two_columns:
        max_rows = max(2, room - len(others))
        visible = visible_keys(keys, skip, max_rows)
        return [head, *visible, *visible_lines(others, 0, room - len(visible))]
    visible = visible_keys(keys, skip, room)
    rows = zip_longest(visible, visible_lines(others, 0, room), fillvalue=Line())
    return [head, *(Line().append(key).pad_to(keys_width).append(other) for key, other in rows)]


def visible_keys(lines: list[Line], skip: int, height: int) -> list[Line]:
    """Return the visible keys; since the pane scrolls itself, a first line counts those above."""
    if height < 3:
        return visible_lines(lines, skip, height)
    above = min(skip, len(lines) - height + 1)
    if above <= 1:
        return visible_lines(lines, 0, height)
    return [Line(f" ↑ {above} more lines", "key"), *visible_lines(lines, above, height - 1)]


def draw_keys(store: V3StoreView, picture: Picture, width: int) -> tuple[list[Line], int]:
    """Return the lines for all keys, and the line at which the first expanded key begins."""
    expanded = expanded_keys(store, picture)
    lines: list[Line] = []
    first = 0
    for key in store.keys:
        if expanded and key is expanded[0]:
            first = len(lines)
        lines += draw_key(key, picture, key in expanded, width)
    if not lines:
        lines.append(Line(f"   {no_keys_text(picture.view, V3)}", "dim"))
    return lines, first


def expanded_keys(store: V3StoreView, picture: Picture) -> tuple[V3KeyView, ...]:
    """Return the keys whose history is expanded."""
    selected = picture.selected
    revision = selected.index if selected and selected.kind == "revision" else 0
    return store.keys_changed_in(revision)


def draw_key(key: V3KeyView, picture: Picture, is_open: bool, width: int) -> list[Line]:
    """Draw a key's current version, followed by its earlier versions if it is expanded."""
    if key.object_name:
        return draw_kubernetes_object(key, picture, is_open, width)
    lines = []
    versions = key.versions if is_open else key.versions[:1]
    for index, version in enumerate(versions):
        is_newest = index == 0
        target = Target("revision", picture.member, version.revision)
        name = key.key if is_newest else " " * len(key.key)
        is_deletion = not version.version
        text = f" {name}" if is_deletion else f" {name} = {version.value}"
        if key.lease and is_newest:
            text += f" (lease {format_lease_id(key.lease)})"
        style = _version_style(target, picture, is_newest=is_newest)
        line = Line(fit(f" {text}", width - len(version.when) - 2), style, target)
        lines.append(line.right(f"{version.when} ", width, "dim", target))
    if is_open and key.is_cut:
        lines.append(Line("    older versions: compacted", "comment"))
    return lines


def draw_kubernetes_object(
    key: V3KeyView, picture: Picture, is_open: bool, width: int
) -> list[Line]:
    """Draw a Kubernetes object's name and, if it is expanded, its key and each version."""
    newest = key.versions[0]
    target = Target("revision", picture.member, newest.revision)
    style = _version_style(target, picture, is_newest=True)
    has_room = len(key.object_name + newest.when) + 3 <= width
    when = newest.when if has_room else str(newest.revision)
    line = Line(fit(f" {key.object_name}", width - len(when) - 2), style, target)
    lines = [line.right(f"{when} ", width, "dim", target)]
    if not is_open:
        return lines
    lines.append(Line(fit(f"   {key.key}", width), "comment", target))
    for version in key.versions:
        target = Target("revision", picture.member, version.revision)
        style = _version_style(target, picture, is_newest=version is newest)
        value = version.value if version.version else "deleted"
        text = f"{version.revision}: {value}"
        lines += [Line(fit(f"   {row}", width), style, target) for row in wrap(text, width - 4)]
    return lines


def _version_style(target: Target, picture: Picture, *, is_newest: bool) -> str:
    if target == picture.selected:
        return "chosen"
    return "" if is_newest else "dim"


def draw_non_key_sections(store: V3StoreView, picture: Picture, width: int) -> list[Line]:
    """Draw the leases, watchers, users and roles, and the last transaction's comparisons."""
    member_target = Target("member", picture.member)
    lines = [line for lease in store.leases for line in draw_lease(lease, picture, width)]
    for watcher in store.watchers[:MAX_WATCHERS]:
        star = "*" if watcher.is_woken else " "
        target = Target("client", index=watcher.id)
        lines.append(Line(fit(f"{star}{watcher}", width), "candidate", target))
    if hidden := store.watchers[MAX_WATCHERS:]:
        lines.append(Line(f" and {count(len(hidden), 'other watcher')}", "dim", member_target))
    lines += [Line(fit(f" {account}", width), "dim", member_target) for account in store.accounts]
    if store.branch:
        lines.append(Line(f" last transaction: {store.branch} branch", "strong", member_target))
    for held, sentence in store.comparisons:
        symbol, style = ("+", "good") if held else ("-", "warn")
        first, *others = wrap(sentence, width - 4)
        lines.append(Line(f" {symbol} {first}", style, member_target))
        lines += [Line(f"   {row}", style, member_target) for row in others]
    return lines


def draw_lease(lease: LeaseView, picture: Picture, width: int) -> list[Line]:
    """Draw `lease 7 ━━━╌╌╌ 1 of 2 s left: here`, with a bar only if the member tracks the TTL."""
    target = Target("lease", picture.member, lease.id)
    style = "chosen" if target == picture.selected else ""
    line = Line(" ").add(f"lease {format_lease_id(lease.id)}", style, target)
    line.add(" ", "", target)
    if lease.left is not None:
        line.append(gauge(lease.left, lease.ttl, "━", target)).add(" ", "", target)
    keys = ", ".join(lease.keys)
    room = width - line.width
    text = f"{lease.clock}: {keys}" if keys else lease.clock
    if not keys or len(text) <= room:
        return [line.add(fit(text, room), "dim", target)]
    line.add(fit(f"{lease.clock}:", room), "dim", target)
    return [line, Line(fit(f"   {keys}", width), "dim", target)]


def targets(picture: Picture) -> list[Target]:
    """Return the revisions and leases that the arrow keys can select, in display order."""
    member = picture.selected_member
    if member is None:
        return []
    store = member.v3_store(MAX_KEYS)
    expanded = expanded_keys(store, picture)
    revisions = []
    for key in store.keys:
        versions = key.versions if key in expanded else key.versions[:1]
        revisions += [Target("revision", member.id, version.revision) for version in versions]
    leases = [Target("lease", member.id, lease.id) for lease in store.leases]
    return [*dict.fromkeys(revisions), *leases]

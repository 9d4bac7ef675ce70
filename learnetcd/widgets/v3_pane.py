"""The page's v3 store pane: key history, leases, watchers and the last transaction.

Clicking a revision expands the history of the keys that it changed, and explains which reads see
it.
"""

from __future__ import annotations

from collections.abc import Iterator

from learnetcd.controller.target import Target
from learnetcd.figures.svg import Markup
from learnetcd.session.views import MemberView
from learnetcd.session.views.v3_store import V3KeyView, V3StoreView
from learnetcd.text import format_lease_id
from learnetcd.widgets.elements import button, html_list, join_markup, paragraph, span

MAX_VISIBLE = 12
"""The maximum number of keys, leases and watchers shown."""


def v3_store(member: MemberView, selected: Target | None) -> Markup:
    """The whole pane."""
    if not member.alive:
        return paragraph(f"{member.name} is down, so it serves no reads", "dim")
    store = member.v3_store(MAX_VISIBLE)
    if not store.revision:
        return paragraph(f"{member.name}: {store.title}", "strong")
    opened = store.keys_changed_in(
        selected.index if selected and selected.kind == "revision" else 0
    )
    rows = [row for key in store.keys for row in versions(key, member.id, key in opened)]
    return Markup(
        paragraph(f"{member.name}: {store.title}", "strong")
        + (html_list(rows) if rows else paragraph("no v3 keys", "dim"))
        + html_list([*leases(store, member.id), *watchers(store)])
        + (
            html_list([span(account, "dim") for account in store.accounts])
            if store.accounts
            else Markup()
        )
        + render_last_transaction(store)
    )


def versions(key: V3KeyView, member: int, is_open: bool) -> Iterator[Markup]:
    """Render a key's current version, followed by its earlier versions if it is expanded."""
    for version in key.versions if is_open else key.versions[:1]:
        name = key.object_name or key.key
        what = (
            f"{name}{':' if key.object_name else ' ='} {version.value}" if version.version else name
        )
        if key.lease and version is key.versions[0]:
            what += f" (lease {format_lease_id(key.lease)})"
        target = f"revision {member} {version.revision}"
        yield choice(join_markup(what, span(version.when, "when")), target)
    if is_open and key.is_cut:
        yield paragraph("older versions: compacted", "dim")


def leases(store: V3StoreView, member: int) -> Iterator[Markup]:
    """Render each lease with its remaining TTL and its keys."""
    for lease in store.leases:
        keys = f": {', '.join(lease.keys)}" if lease.keys else ""
        label = join_markup(f"lease {format_lease_id(lease.id)}{keys}", span(lease.clock, "when"))
        yield choice(label, f"lease {member} {lease.id}")


def watchers(store: V3StoreView) -> Iterator[Markup]:
    """Render each watcher with the last revision that it has seen."""
    for watcher in store.watchers:
        yield choice(span(str(watcher), "candidate"), f"client {watcher.id}")


def render_last_transaction(store: V3StoreView) -> Markup:
    """Render the branch taken and the comparisons, marked + if true and - if false."""
    if not store.branch:
        return Markup()
    found = [
        join_markup(span("+", "commit") if held else span("-", "fault"), text)
        for held, text in store.comparisons
    ]
    title = paragraph(f"last transaction: {store.branch} branch", "strong")
    return Markup(title + html_list(found))


def choice(label: Markup, target: str) -> Markup:
    """A line that can be clicked."""
    return button(label, class_="choice", data_target=target)

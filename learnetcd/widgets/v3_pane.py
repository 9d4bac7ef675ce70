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
    title = paragraph(f"{member.name}: {store.title}", "strong")
    if not store.revision:
        return title
    parts = [
        title,
        _render_keys(store, member.id, selected),
        html_list([*leases(store, member.id), *watchers(store)]),
    ]
    if store.accounts:
        parts.append(html_list([span(account, "dim") for account in store.accounts]))
    parts.append(render_last_transaction(store))
    return Markup("".join(parts))


def _render_keys(store: V3StoreView, member: int, selected: Target | None) -> Markup:
    """Render the keys, expanding those that the selected revision changed."""
    revision = selected.index if selected and selected.kind == "revision" else 0
    expanded = store.keys_changed_in(revision)
    rows: list[Markup] = []
    for key in store.keys:
        rows += versions(key, member, is_open=key in expanded)
    if not rows:
        return paragraph("no v3 keys", "dim")
    return html_list(rows)


def versions(key: V3KeyView, member: int, is_open: bool) -> Iterator[Markup]:
    """Render a key's current version, followed by its earlier versions if it is expanded."""
    visible = key.versions if is_open else key.versions[:1]
    separator = ": " if key.object_name else " = "
    for version in visible:
        label = key.object_name or key.key
        if version.version:  # a deletion has no value
            label += f"{separator}{version.value}"
        if key.lease and version is key.versions[0]:
            label += f" (lease {format_lease_id(key.lease)})"
        target = f"revision {member} {version.revision}"
        yield choice(join_markup(label, span(version.when, "when")), target)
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
    rows = []
    for is_true, text in store.comparisons:
        marker = span("+", "commit") if is_true else span("-", "fault")
        rows.append(join_markup(marker, text))
    title = paragraph(f"last transaction: {store.branch} branch", "strong")
    return Markup(title + html_list(rows))


def choice(label: Markup, target: str) -> Markup:
    """A line that can be clicked."""
    return button(label, class_="choice", data_target=target)

"""Store: a member's keys with their history, its leases, its watchers and the last transaction.

    S1's store: revision 5, compacted at 3
    here = ann (lease 7)         version 1 at 5
    x = 3                        version 3 at 4
      was 2                      version 2 at 3
      older versions are compacted

The history is expanded for the keys that the selected revision changed, or else the latest one.
The v2 store is shown if the run uses it.
"""

from __future__ import annotations

from learnetcd.figures.symbols import no_keys_text
from learnetcd.session.views import KeyspaceView, KeyView
from learnetcd.session.views.v3_store import V3KeyView, V3StoreView
from learnetcd.simulator.setup import V2, V3
from learnetcd.text import count, format_lease_id
from learnetcd_tui.canvas import Line, Target, fit
from learnetcd_tui.tabs.page import Page, clause, item, prose, shortened, subheading, with_note
from learnetcd_tui.tabs.subject import Subject

MAX_KEYS = 200
MAX_EVENTS = 10
SUMMARY_KEYS = 3
SUMMARY_VALUE_WIDTH = 24
MAX_VALUE_LINES = 3
"""A longer value is cut off, unless it is selected."""


def draw(subject: Subject, width: int) -> Page:
    """The store of the API in use, followed by the other one if it has any content."""
    member = subject.member_view
    if not member.alive:
        return Page("", prose(f"{member.name} is down, so it serves no reads.", width, "dim"))
    v3 = member.v3_store(MAX_KEYS)
    v2 = member.keyspace(MAX_KEYS)
    v2_title = f"v2 store: etcd index {v2.etcd_index}"
    if subject.cluster.api == V2:
        lines = _v2_lines(subject, v2, width)
        if v3.keys or v3.leases or v3.watchers or v3.accounts:
            lines += subheading(f"v3 store: {v3.title}")
            lines += _v3_page(subject, v3, width).lines
        return Page(f"{member.name}'s {v2_title}", lines)
    page = _v3_page(subject, v3, width)
    if not (v2.keys or v2.watchers):
        return page
    lines = [*page.lines, *subheading(v2_title), *_v2_lines(subject, v2, width)]
    return Page(page.heading, lines, page.anchor)


def summary(subject: Subject) -> str:
    """The first few keys of both stores: `x=1 y=2`."""
    member = subject.member_view
    v3 = member.v3_store(MAX_KEYS)
    present = [key for key in v3.keys if key.versions[0].version]
    keys = [key.object_name or f"{key.key}={key.versions[0].value}" for key in present]
    v2_keys = member.keyspace(MAX_KEYS).keys
    keys += [f"{key.path.removeprefix('/')}={key.value}" for key in v2_keys if not key.is_dir]
    if not keys:
        return "no keys" if v3.revision else "not visible from here"
    shown = ", ".join(fit(key, SUMMARY_VALUE_WIDTH).rstrip() for key in keys[:SUMMARY_KEYS])
    return f"{shown}, …" if len(keys) > SUMMARY_KEYS else shown


# --- v3 -------------------------------------------------------------------------------------------


def _v3_page(subject: Subject, store: V3StoreView, width: int) -> Page:
    member = subject.member_view
    if not store.revision:
        return Page("", prose(f"{member.name}: {store.title}", width, "dim"))
    selected = subject.selected
    revision = selected.index if selected and selected.kind == "revision" else 0
    expanded = store.keys_changed_in(revision)
    lines: list[Line] = []
    anchor = None
    for key in store.keys:
        if key in expanded and anchor is None:
            anchor = len(lines)
        lines += _key_lines(subject, key, width, is_expanded=key in expanded)
    if not store.keys:
        lines.append(Line(no_keys_text(subject.cluster, V3), "dim"))
    if len(store.keys) == MAX_KEYS:
        lines.append(Line(f"Only {MAX_KEYS} keys are listed.", "dim"))
    lines += _leases(store, member.id, width)
    lines += _watchers(store, width)
    if store.branch:
        lines += subheading(f"Last transaction: {store.branch} branch")
    for holds, comparison in store.comparisons:
        lines += clause(holds, comparison, width)
    if store.accounts:
        lines += subheading("Users and roles")
    for account in store.accounts:
        lines += prose(account, width)
    return Page(f"{member.name}'s store: {store.title}", lines, anchor)


def _key_lines(subject: Subject, key: V3KeyView, width: int, *, is_expanded: bool) -> list[Line]:
    """The key's current version and, if it is expanded, the earlier ones."""
    newest, *older = key.versions
    target = Target("revision", subject.member_view.id, newest.revision)
    text = key.object_name or key.key
    if newest.version and not key.object_name:
        text += f" = {newest.value}"
    if key.lease:
        text += f" (lease {format_lease_id(key.lease)})"
    lines = prose(text, width, "" if newest.version else "down", target)
    lines = with_note(shortened(lines, MAX_VALUE_LINES, subject.selected), newest.when, width)
    if not is_expanded:
        return lines
    if key.object_name:
        lines += item("  ", key.key, width, "comment", target)
        lines += item("  ", newest.value if newest.version else "deleted", width, "", target)
    for version in older:
        target = Target("revision", subject.member_view.id, version.revision)
        value = version.value if version.version else "deleted"
        lines += with_note(item("  was ", value, width, "dim", target), version.when, width)
    if key.is_cut:
        lines.append(Line("  older versions are compacted", "comment"))
    return lines


def _leases(store: V3StoreView, member: int, width: int) -> list[Line]:
    lines = subheading("Leases") if store.leases else []
    for lease in store.leases:
        text = f"lease {format_lease_id(lease.id)}: {', '.join(lease.keys) or 'no keys'}"
        row = prose(text, width, "", Target("lease", member, lease.id))
        lines += with_note(row, lease.clock, width, "timer")
    return lines


def _watchers(store: V3StoreView, width: int) -> list[Line]:
    lines = subheading("Watchers") if store.watchers else []
    for watcher in store.watchers:
        style = "changed" if watcher.is_woken else ""
        lines += prose(str(watcher), width, style, Target("client", index=watcher.id))
    return lines


# --- v2 -------------------------------------------------------------------------------------------


def _v2_lines(subject: Subject, keyspace: KeyspaceView, width: int) -> list[Line]:
    """The tree of keys, the watchers, and the history from which a watch can start."""
    lines = [line for key in keyspace.keys for line in _v2_key_lines(key, width)]
    if not keyspace.keys:
        lines.append(Line(no_keys_text(subject.cluster, V2), "dim"))
    if keyspace.watchers:
        lines += subheading("Watchers")
    for watcher in keyspace.watchers:
        lines += prose(watcher, width)
    oldest, length = keyspace.ring
    if length and keyspace.ring_size:
        lines += subheading("History")
        text = f"{length} of at most {count(keyspace.ring_size, 'event')}, from index {oldest}"
        lines += prose(text, width, "dim")
        for event in keyspace.events[:MAX_EVENTS]:
            lines += prose(event, width)
    return lines


def _v2_key_lines(key: KeyView, width: int) -> list[Line]:
    _, _, name = key.path.rpartition("/")
    indent = "  " * (key.path.count("/") - 1)
    note = f"index {key.modified_index}"
    if key.created_index != key.modified_index:
        note = f"created at {key.created_index}, {note}"
    if key.seconds_left is not None:
        note += f", TTL {key.seconds_left} s"
    text = f"{name}/" if key.is_dir else f"{name} = {key.value}"
    return with_note(item(indent, text, width), note, width)

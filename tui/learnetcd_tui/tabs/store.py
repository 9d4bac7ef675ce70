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
from learnetcd_tui.canvas import Target, fit
from learnetcd_tui.tabs.page import Page
from learnetcd_tui.tabs.subject import Subject

MAX_KEYS = 200
MAX_EVENTS = 10
SUMMARY_KEYS = 3
SUMMARY_VALUE_WIDTH = 24
MAX_VALUE_LINES = 3
"""A longer value is cut off, unless it is selected."""


def draw(subject: Subject, page: Page) -> None:
    """The store of the API in use, followed by the other one if it has any content."""
    member = subject.member_view
    if not member.alive:
        page.add(f"{member.name} is down, so it serves no reads.", "dim")
        return
    v3 = member.v3_store(MAX_KEYS)
    v2 = member.keyspace(MAX_KEYS)
    v2_title = f"v2 store: etcd index {v2.etcd_index}"
    if subject.cluster.api == V2:
        page.heading = f"{member.name}'s {v2_title}"
        _draw_v2(subject, v2, page)
        if v3.keys or v3.leases or v3.watchers or v3.accounts:
            page.begin_part(f"v3 store: {v3.title}")
            _draw_v3(subject, v3, page)
        return
    if v3.revision:
        page.heading = f"{member.name}'s store: {v3.title}"
        _draw_v3(subject, v3, page)
    else:
        page.add(f"{member.name}: {v3.title}", "dim")
    if v2.keys or v2.watchers:
        page.begin_part(v2_title)
        _draw_v2(subject, v2, page)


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


def _draw_v3(subject: Subject, store: V3StoreView, page: Page) -> None:
    expanded = store.keys_changed_in(subject.selected_index("revision"))
    for key in store.keys:
        if key in expanded and page.anchor is None:
            page.anchor = len(page.lines)
        _draw_v3_key(subject, key, page, is_expanded=key in expanded)
    if not store.keys:
        page.add(no_keys_text(subject.cluster, V3), "dim")
    if len(store.keys) == MAX_KEYS:
        page.add(f"Only {MAX_KEYS} keys are listed.", "dim")
    if store.leases:
        page.begin_part("Leases")
    for lease in store.leases:
        text = f"lease {format_lease_id(lease.id)}: {', '.join(lease.keys) or 'no keys'}"
        page.add(text, "", Target("lease", subject.member_view.id, lease.id))
        page.note(lease.clock, "timer")
    if store.watchers:
        page.begin_part("Watchers")
    for watcher in store.watchers:
        style = "changed" if watcher.is_woken else ""
        page.add(str(watcher), style, Target("client", index=watcher.id))
    if store.branch:
        page.begin_part(f"Last transaction: {store.branch} branch")
    for holds, comparison in store.comparisons:
        page.clause(holds, comparison)
    if store.accounts:
        page.begin_part("Users and roles")
    for account in store.accounts:
        page.add(account)


def _draw_v3_key(subject: Subject, key: V3KeyView, page: Page, *, is_expanded: bool) -> None:
    """The key's current version and, if it is expanded, the earlier ones."""
    newest, *older = key.versions
    target = Target("revision", subject.member_view.id, newest.revision)
    text = key.object_name or key.key
    if newest.version and not key.object_name:
        text += f" = {newest.value}"
    if key.lease:
        text += f" (lease {format_lease_id(key.lease)})"
    max_lines = None if target == subject.selected else MAX_VALUE_LINES
    page.add(text, "" if newest.version else "down", target, max_lines=max_lines)
    page.note(newest.when)
    if not is_expanded:
        return
    if key.object_name:
        page.add(key.key, "comment", target, label="  ")
        page.add(newest.value if newest.version else "deleted", "", target, label="  ")
    for version in older:
        target = Target("revision", subject.member_view.id, version.revision)
        page.add(version.value if version.version else "deleted", "dim", target, label="  was ")
        page.note(version.when)
    if key.is_cut:
        page.add("older versions are compacted", "comment", label="  ")


def _draw_v2(subject: Subject, keyspace: KeyspaceView, page: Page) -> None:
    """The tree of keys, the watchers, and the history from which a watch can start."""
    for key in keyspace.keys:
        _draw_v2_key(key, page)
    if not keyspace.keys:
        page.add(no_keys_text(subject.cluster, V2), "dim")
    if keyspace.watchers:
        page.begin_part("Watchers")
    for watcher in keyspace.watchers:
        page.add(watcher)
    oldest, length = keyspace.ring
    if length and keyspace.ring_size:
        page.begin_part("History")
        capacity = count(keyspace.ring_size, "event")
        page.add(f"{length} of at most {capacity}, from index {oldest}", "dim")
        for event in keyspace.events[:MAX_EVENTS]:
            page.add(event)


def _draw_v2_key(key: KeyView, page: Page) -> None:
    _, _, name = key.path.rpartition("/")
    indent = "  " * (key.path.count("/") - 1)
    note = f"index {key.modified_index}"
    if key.created_index != key.modified_index:
        note = f"created at {key.created_index}, {note}"
    if key.seconds_left is not None:
        note += f", TTL {key.seconds_left} s"
    page.add(f"{name}/" if key.is_dir else f"{name} = {key.value}", label=indent)
    page.note(note)

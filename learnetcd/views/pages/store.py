"""Store: a member's keys with their history, its leases, its watchers and the last transaction.

    S1's store: revision 5, compacted at 3
    here = ann (lease 7)         version 1 at 5
    x = 3                        version 3 at 4
      was 2                      version 2 at 3
      older versions are compacted

The history is expanded for the keys that the selected revision changed, or else the latest one.
The v2 store is shown if the run uses it.
"""

from learnetcd.stepping.session.views import KeyspaceView, KeyView
from learnetcd.stepping.session.views.v3_store import V3KeyView, V3StoreView
from learnetcd.stepping.simulator.setup import V2, V3
from learnetcd.util.text import count, describe_entries, format_lease_id
from learnetcd.view_model.target import Target
from learnetcd.views.figures.canvas.symbols import no_keys_text
from learnetcd.views.pages.attached import store_limits
from learnetcd.views.pages.page import Clause, Heading, Page, Style, TableRow
from learnetcd.views.pages.subject import Subject

MAX_KEYS = 200
MAX_EVENTS = 10
MAX_VALUE_LINES = 3
"""A longer value is cut off, unless it is selected."""


def build(subject: Subject, page: Page) -> None:
    """The store of the API in use, followed by the other one if it has any content."""
    member = subject.member_view
    if not member.alive:
        page.say(f"{member.name} is down, so it serves no reads.", "dim")
        return
    _add_stores(subject, page)
    page.say(store_limits(subject), "dim")
    if member.reports_applied_index and member.applied_index < member.last_index:
        page.add(Heading())
        page.say(_describe_unapplied(subject))


def _add_stores(subject: Subject, page: Page) -> None:
    member = subject.member_view
    v3 = member.v3_store(MAX_KEYS)
    v2 = member.keyspace(MAX_KEYS)
    v2_title = f"v2 store: etcd index {v2.etcd_index}"
    if subject.cluster.api == V2:
        page.heading = f"{member.name}'s {v2_title}"
        _add_v2(subject, v2, page)
        if v3.keys or v3.leases or v3.watchers or v3.accounts:
            page.add(Heading(f"v3 store: {v3.title}"))
            _add_v3(subject, v3, page)
        return
    if v3.revision:
        page.heading = f"{member.name}'s store: {v3.title}"
        _add_v3(subject, v3, page)
    else:
        page.say(f"{member.name}: {v3.title}", "dim")
    if v2.keys or v2.watchers:
        page.add(Heading(v2_title))
        _add_v2(subject, v2, page)


def _describe_unapplied(subject: Subject) -> str:
    """Why the store lags behind the log, which after a restart would look like data loss."""
    member = subject.member_view
    first = member.applied_index + 1
    entries = describe_entries(first, member.last_index)
    waiting = f"{member.name} has {entries} in its log, waiting to be applied."
    if first <= member.commit_index:
        return waiting
    tiles = (one.tile_at(first) for one in subject.beat.after.members if one.id == member.id)
    if any(tile and tile.is_forgotten for tile in tiles):
        return f"{waiting} The restart has set its commit index back, until a leader advances it."
    return f"{waiting} It applies only what it knows to be committed."


def _no_keys(subject: Subject, api: str) -> str:
    member = subject.member_view
    if member.store_note:
        return "no keys are listed"
    if member.reports_applied_index and member.applied_index < member.last_index:
        return "no keys yet"
    return no_keys_text(subject.cluster, api) if subject.has_keys else "no keys"


def _add_v3(subject: Subject, store: V3StoreView, page: Page) -> None:
    expanded = store.keys_changed_in(subject.selected_index("revision"))
    for key in store.keys:
        _add_v3_key(subject, key, page, is_expanded=key in expanded)
    if not store.keys:
        page.say(_no_keys(subject, V3), "dim")
    if len(store.keys) == MAX_KEYS:
        page.say(f"Only {MAX_KEYS} keys are listed.", "dim")
    if store.leases:
        page.add(Heading("Leases"))
    for lease in store.leases:
        text = f"lease {format_lease_id(lease.id)}: {', '.join(lease.keys) or 'no keys'}"
        target = Target("lease", subject.member_view.id, lease.id)
        page.add(TableRow(text, "", target, note=lease.clock, note_style="timer"))
    if store.watchers:
        page.add(Heading("Watchers"))
    for watcher in store.watchers:
        style: Style = "key" if watcher.is_woken else ""
        page.add(TableRow(str(watcher), style, Target("client", index=watcher.id)))
    if store.branch:
        page.add(Heading(f"Last transaction: {store.branch} branch"))
    for holds, comparison in store.comparisons:
        page.add(Clause(holds, comparison))
    if store.accounts:
        page.add(Heading("Users and roles"))
    for account in store.accounts:
        page.say(account)


def _add_v3_key(subject: Subject, key: V3KeyView, page: Page, *, is_expanded: bool) -> None:
    """The key's current version and, if it is expanded, the earlier ones."""
    newest, *older = key.versions
    target = Target("revision", subject.member_view.id, newest.revision)
    text = key.object_name or key.key
    if newest.version and not key.object_name:
        text += f" = {newest.value}"
    if key.lease:
        text += f" (lease {format_lease_id(key.lease)})"
    max_lines = None if target == subject.selected else MAX_VALUE_LINES
    style: Style = "" if newest.version else "down"
    page.add(TableRow(text, style, target, note=newest.when, max_lines=max_lines))
    if not is_expanded:
        return
    page.anchor_last_row()
    if key.object_name:
        page.add(TableRow(key.key, "comment", target, depth=1))
        page.add(TableRow(newest.value if newest.version else "deleted", "", target, depth=1))
    for version in older:
        target = Target("revision", subject.member_view.id, version.revision)
        value = version.value if version.version else "deleted"
        page.add(TableRow(f"was {value}", "dim", target, note=version.when, depth=1))
    if key.is_cut:
        page.add(TableRow("older versions are compacted", "comment", depth=1))


def _add_v2(subject: Subject, keyspace: KeyspaceView, page: Page) -> None:
    """The tree of keys, the watchers, and the history from which a watch can start."""
    for key in keyspace.keys:
        _add_v2_key(key, page)
    if not keyspace.keys:
        page.say(_no_keys(subject, V2), "dim")
    if keyspace.watchers:
        page.add(Heading("Watchers"))
    for watcher in keyspace.watchers:
        page.say(watcher)
    oldest, length = keyspace.ring
    if length and keyspace.ring_size:
        page.add(Heading("History"))
        capacity = count(keyspace.ring_size, "event")
        page.say(f"{length} of at most {capacity}, from index {oldest}", "dim")
        for event in keyspace.events[:MAX_EVENTS]:
            page.say(event)


def _add_v2_key(key: KeyView, page: Page) -> None:
    _, _, name = key.path.rpartition("/")
    note = f"index {key.modified_index}"
    if key.created_index != key.modified_index:
        note = f"created at {key.created_index}, {note}"
    if key.seconds_left is not None:
        note += f", TTL {key.seconds_left} s"
    text = f"{name}/" if key.is_dir else f"{name} = {key.value}"
    page.add(TableRow(text, note=note, depth=key.path.count("/") - 1))

"""The grid: a row for each key, and a tile for each of its versions.

    revision    …       8       9        10
       color  [red]----------[blue]--------      the column `…` holds everything older
        size          [big]-----------[deleted]

The first functions draw any versions along any axis. `draw_v3` chooses them.
"""

from collections.abc import Iterator, Sequence

from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import Axis
from learnetcd.view_model.labels import abbreviation
from learnetcd.view_model.model.board import (
    BoardRow,
    ColumnBand,
    Line,
    Part,
    Text,
    Tile,
    TileStyle,
    Tone,
)
from learnetcd.view_model.store import beliefs
from learnetcd.view_model.store.run import StoreRun
from learnetcd.view_model.store.versions import (
    Keys,
    Version,
    changes_since,
    is_discarded,
    key_text,
    latest_version,
)

MAX_COLUMNS = 7
GONE = "gone"
"""The ID of the band over the discarded revisions."""
EXPIRED = abbreviation("key expired", "expired")
DELETED = abbreviation("key deleted", "deleted")
"""Tombstones. One word alone would look like the key's value."""
RESTORE = "restore"
"""The ID of the row of the revisions that were lost in a restore."""


def recent_axis(run: StoreRun, first_write: int, columns: int = MAX_COLUMNS) -> Axis:
    """Return an axis with as many of the latest revisions as fit.

    It starts before the revision `first_write` only if the store or a watch is still there.
    """
    now = run.store.revision
    watches = [client.watch for client in run.clients if client.watch]
    cursors = [watch.revision for watch in watches if watch.revision]
    oldest = min(first_write, now, *cursors)
    if now - oldest < columns:
        return Axis(oldest, now)
    revisions = columns - 1  # the column `…` holds the older ones
    return Axis(now - revisions + 1, now, is_cut=True)


def choose_keys(run: StoreRun, changes: Sequence[Version], room: int) -> tuple[list[bytes], int]:
    """The keys that get a row, and how many do not."""
    store = run.store
    seen = run.exchanges[-1].seen if run.exchanges else ()
    read = [version for version in seen if latest_version(store, version.key)]
    important = (*read[:2], *changes[-1:], *_missed_or_held(run, changes))
    candidates = (*important, *reversed(changes), *store.current(Keys()))
    keys = list(dict.fromkeys(version.key for version in candidates))
    if len(keys) <= room:
        return keys, 0
    shown = keys[: room - 1]  # the count takes a row, too
    latest = (latest_version(store, key) for key in shown)
    existing = sum(version.value is not None for version in latest if version)
    return shown, max(store.key_count - existing, len(keys) - len(shown))


def _missed_or_held(run: StoreRun, changes: Sequence[Version]) -> Iterator[Version]:
    """The changes that a client has missed, and the locks that are held, which cards refer to."""
    for client in run.clients:
        if changes:
            yield from beliefs.missed_events(run.store, client, changes[0].revision)
        lock = beliefs.last_acquired_lock(run.store, client)
        if lock and lock.is_held and not lock.is_waiting:
            yield lock.version


def draw_key(
    run: StoreRun,
    axis: Axis,
    versions: Sequence[Version],
    was: str = "",
    notes: tuple[Text, ...] = (),
) -> Iterator[Part]:
    """Draw the row of a key, given its versions from the oldest to the current one.

    `was` is the text of the value that this beat has replaced, if that has no tile of its own.
    """
    current = versions[-1]
    row = current.row_id
    evidence = (current.id,) if len(versions) == 1 else ()
    yield BoardRow(row, key_text(current.key), notes=notes, is_code=True, evidence=evidence)
    ends = [*(version.revision for version in versions[1:]), axis.last]
    predecessors = [None, *versions[:-1]]
    for previous, version, end in zip(predecessors, versions, ends, strict=True):
        if version.value is None:
            text = EXPIRED if run.has_expired(version, previous) else DELETED
        else:
            text = version.value_text
        first = axis.column(version.revision)
        last = axis.column(end)
        place = version.id, row, first, first, text
        if is_discarded(run.store, version):
            yield Tile(*place, "muted", "dashed")
        elif version.value is None:
            yield Tile(*place, "muted", "dashed", was)
        else:
            tone: Tone = "bad" if beliefs.find_overwriting_client(run, version) else "good"
            style: TileStyle = "filled" if version is current else "outline"
            yield Tile(*place, tone, style, was)
            if last > first:
                yield Line(f"life of {version.id}", row, first, last)


def draw_discarded(run: StoreRun, axis: Axis, label: str) -> Iterator[Part]:
    """Hatch the columns before the oldest revision that the store still has."""
    oldest = run.store.compacted
    if oldest > 1 and axis.column(oldest) > 0:
        yield ColumnBand(GONE, 0, axis.column(oldest - 1), "hatched", label)


# --- v3: the history of each key, until it is compacted -------------------------------------------


def draw_v3(run: StoreRun, room: int) -> tuple[Axis, list[Part]]:
    """Draw the recent versions of the keys, in at most `room` rows."""
    axis = recent_axis(run, first_write=2)  # an empty v3 store is at revision 1
    parts: list[Part] = []
    changes = changes_since(run.store, axis.first)
    keys, hidden = choose_keys(run, changes, room)
    histories = [_history(run, axis, key, changes) for key in sorted(keys)]
    histories = [versions for versions in histories if versions]
    if not axis.is_cut:  # once the columns scroll, rows in order of creation would swap
        histories.sort(key=lambda versions: versions[0].revision)
    if any(beliefs.find_rolled_back_revision(run, client) for client in run.clients):
        axis, parts = _draw_restore(run, axis)
    for versions in histories:
        parts += draw_key(run, axis, versions)
    if hidden:
        parts.append(BoardRow("more", "…", notes=(Text(count(hidden, "more key"), "muted"),)))
    return axis, [*parts, *draw_discarded(run, axis, "compacted")]


def _history(run: StoreRun, axis: Axis, key: bytes, changes: Sequence[Version]) -> list[Version]:
    """The value with which a key enters the grid, if it has one, and then its changes."""
    older = next((old for old in run.store.history(key) if old.revision < axis.first), None)
    recent = {change.revision: change for change in changes if change.key == key}
    if older and older.value is not None:
        return [older, *recent.values()]
    return list(recent.values())


def _draw_restore(run: StoreRun, axis: Axis) -> tuple[Axis, list[Part]]:
    """Draw the versions that a restore from a backup has undone, and extend the axis to them."""
    old = run.before_restore() or run.store
    end = min(old.revision, axis.first + MAX_COLUMNS - 2)
    axis = axis._replace(future=max(0, end - axis.last))
    tiles = []
    for revision in range(axis.first, end + 1):
        if (lost := old.changes_at(revision)) and lost != run.store.changes_at(revision):
            column = revision - axis.first + axis.first_column
            text = lost[0].label
            tiles.append(Tile(f"lost {revision}", RESTORE, column, column, text, "bad", "dashed"))
    notes = (Text("lost in the restore", "bad"),)
    evidence = tuple(tile.id for tile in tiles)
    return axis, [BoardRow(RESTORE, "before", notes=notes, evidence=evidence), *tiles]

"""The grid: a row for each key, and a tile for each of its versions.

                  …      8       9      10
        x       [ 1 ]--------- [ 2 ]---------        the column `…` holds what is older
        y              [on]----------[deleted]

The v2 store keeps no old versions, so it has one column. Once a client watches, the buffer of
recent events gets a row and a column for each index, because that is what watchers follow.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.core.mvcc.key_range import KeyRange
from learnetcd.simulator.world_queries import leader_of_latest_term, running_members
from learnetcd.stage.board import ColumnBand, Line, Row, Text, Tile, Tone
from learnetcd.stage.pictures.keys.beliefs import (
    find_lost_update,
    find_rolled_back_revision,
    has_expired,
)
from learnetcd.stage.pictures.keys.clients import Run
from learnetcd.stage.pictures.keys.timers import ttl_notes
from learnetcd.stage.pictures.keys.versions import (
    SCAN_LIMIT,
    VALUE_WIDTH,
    V2Versions,
    V3Versions,
    Version,
    key_text,
    latest_version,
    revision_of,
    value_text,
)
from learnetcd.text import count, shorten

MAX_COLUMNS = 7
MAX_ROWS = 4
EVENTS = "events"


class Grid:
    """The part of the board that shows the store."""

    def __init__(self, run: Run) -> None:
        """Select the most recent revisions and keys, and draw them."""
        self.run, store = run, run.store
        self.is_v2 = isinstance(store, V2Versions)
        watches = [client.watch for client in run.clients if client.watch]
        has_tiny_buffer = store.member.store.history.capacity < MAX_COLUMNS
        is_watched = any(exchange.kind == "watch" for exchange in run.exchanges)
        self.has_events = self.is_v2 and (is_watched or has_tiny_buffer)
        oldest = 1 if self.is_v2 else 2
        if store.revision < oldest or any(0 < w.revision < oldest for w in watches):
            oldest -= 1
        if self.is_v2 and not self.has_events:
            oldest = store.revision
        is_cut = store.revision - oldest >= MAX_COLUMNS
        self.first = store.revision - MAX_COLUMNS + 2 if is_cut else oldest
        """The first revision that has a column of its own."""
        self.columns = ("…",) * is_cut + tuple(map(str, range(self.first, store.revision + 1)))
        self.now = len(self.columns) - 1
        self.rows: list[Row] = []
        self.tiles: list[Tile] = []
        self.lines: list[Line] = []
        self.bands = [ColumnBand("now", self.now, self.now, "tinted")]
        self._tile_ids: dict[tuple[bytes, int], str] = {}
        self._event_ids: dict[int, str] = {}
        self._draw()

    def column(self, revision: int) -> int:
        """The column of a revision, or the nearest one."""
        return max(0, min(self.now, self.now - (self.run.store.revision - revision)))

    def tile_id(self, version: Version) -> str | None:
        """The tile that shows a version, if there is one."""
        tile_id = self._tile_ids.get((version.key, version.revision))
        return self._event_ids.get(version.revision, tile_id)

    def _draw(self) -> None:
        store = self.run.store
        first = max(1, store.revision - MAX_COLUMNS) if self.is_v2 else self.first
        changes = [c for at in range(first, store.revision + 1) for c in store.changes_at(at)]
        existing = [version.key for version in store.current(KeyRange(b"", None))]
        asked = [
            v.key for e in self.run.exchanges[-1:] for v in e.seen if latest_version(store, v.key)
        ]
        keys = list(dict.fromkeys([*asked[:2], *(c.key for c in reversed(changes)), *existing]))
        behind = self._partitioned_member()
        room = MAX_ROWS - self.has_events - bool(behind)
        shown = keys if len(keys) <= room else keys[: room - 1]
        histories = [self._versions(key, changes) for key in shown]
        for versions in sorted(filter(None, histories), key=self._row_order):
            self._draw_key(versions)
        if len(shown) < len(keys):
            alive = sum(1 for versions in histories if versions and versions[-1].value is not None)
            more = count(max(store.key_count - alive, len(keys) - len(shown)), "more key")
            is_estimate = self.is_v2 and len(existing) >= SCAN_LIMIT // 2
            note = Text("many more keys" if is_estimate else more, "muted")
            self.rows.append(Row("more", "…", notes=(note,)))
        if self.has_events:
            self._draw_events([change for change in changes if change.revision >= self.first])
        if not self.is_v2 and any(find_rolled_back_revision(self.run, c) for c in self.run.clients):
            self._draw_restore()
        if behind:
            last = self.column(revision_of(self.run.situation.world.member(behind), store))
            note = Text("cut off", "bad")
            self.rows.append(Row(f"member {behind}", f"S{behind}", notes=(note,)))
            self.lines.append(Line("behind", f"member {behind}", -1, last, "muted", is_cursor=True))
        if self.now and store.compacted > max(1, self.first - (self.columns[0] == "…")):
            label = "events dropped" if self.is_v2 else "compacted"
            self.bands.append(
                ColumnBand("gone", 0, self.column(store.compacted - 1), "hatched", label)
            )

    def _row_order(self, versions: list[Version]) -> tuple[int, bytes]:
        """New keys appear at the bottom, unless the window moves and the rows would swap."""
        is_stable = not self.is_v2 and self.columns[0] != "…"
        return versions[0].revision if is_stable else 0, versions[0].key

    def _versions(self, key: bytes, changes: list[Version]) -> list[Version]:
        """The versions to draw, oldest first."""
        history = self.run.store.history(key)
        if self.is_v2:
            return list(history)[:1]
        older = next((version for version in history if version.revision < self.first), None)
        recent = {change.revision: change for change in changes if change.key == key}
        return [*([older] if older and older.value is not None else []), *recent.values()]

    def _draw_key(self, versions: list[Version]) -> None:
        store, key = self.run.store, versions[0].key
        row = f"key {key[-200:].hex()} {len(key)}"
        self.rows.append(
            Row(row, key_text(key), notes=ttl_notes(self.run, versions[-1]), is_code=True)
        )
        updates = (find_lost_update(store, client) for client in self.run.clients)
        lost = {update.lost for update in updates if update}
        neighbors = zip([None, *versions], versions, [*versions[1:], None], strict=False)
        for previous, version, following in neighbors:
            tile_id = f"{row} at {version.revision}"
            column = self.column(version.revision)
            self._tile_ids[key, version.revision] = tile_id
            is_discarded = store.is_discarded(version)
            if version.value is None:
                text = "expired" if has_expired(self.run, version, previous) else "deleted"
            else:
                text = value_text(version.value)
            is_gone = version.value is None or is_discarded
            tone: Tone = "muted" if is_gone else "bad" if version in lost else "good"
            tile = Tile(tile_id, row, column, column, text, tone)
            if is_discarded or not (is_gone or following):
                tile = replace(tile, style="dashed" if is_discarded else "filled")
            self.tiles.append(tile)
            last = self.column(following.revision) if following else self.now
            if not is_gone and last > column:
                self.lines.append(Line(f"life of {tile_id}", row, column, last))

    def _draw_events(self, events: list[Version]) -> None:
        self.rows.append(Row(EVENTS, "events"))
        for event in events:
            tile_id, column = f"event {event.revision}", self.column(event.revision)
            name = key_text(event.key.rpartition(b"/")[2])
            text = f"no {name}" if event.value is None else f"{name}={value_text(event.value)}"
            self._event_ids[event.revision] = tile_id
            text = shorten(text, VALUE_WIDTH)
            self.tiles.append(Tile(tile_id, EVENTS, column, column, text, "plain"))

    def _draw_restore(self) -> None:
        """Draw the versions that a restore from a backup has undone."""
        store, worlds = self.run.store, self.run.situation.earlier
        stores = (V3Versions(member) for world in worlds for member in running_members(world))
        old = max(stores, key=lambda versions: versions.revision, default=store)
        revisions = range(self.first, min(old.revision, self.first + MAX_COLUMNS - 2) + 1)
        self.columns += tuple(str(at) for at in revisions if at > store.revision)
        note = Text("lost in the restore", "bad")
        self.rows.insert(0, Row("restore", "before", notes=(note,)))
        for at in revisions:
            if (lost := old.changes_at(at)) and lost != store.changes_at(at):
                column, text = self.now + at - store.revision, shorten(str(lost[0]), VALUE_WIDTH)
                tile = Tile(f"lost {at}", "restore", column, column, text, "bad", "dashed")
                self.tiles.append(tile)

    def _partitioned_member(self) -> int:
        """A running member that cannot hear the leader, or 0."""
        world = self.run.situation.world
        leader = leader_of_latest_term(world)
        if self.is_v2 and not self.has_events:
            return 0
        return next((member for member in world.alive_ids if (leader, member) in world.cuts), 0)

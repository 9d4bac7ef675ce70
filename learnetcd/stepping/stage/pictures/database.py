"""The picture of a member's database file: its records, its free space and its quota.

    file    [ x=1 ] [ x=2 ] [ x=3 ] :free:|        the divider is the quota

Each column is the room for one record. Without the corrections, a file has a size only after the
scene command `track database size`.
"""

from collections.abc import Hashable
from itertools import islice

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.store_v3.alarms import PUT_OVERHEAD
from learnetcd.etcd.store_v3.key_space import Record
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator.disks.database_file import EMPTY_BYTES
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.phrases import Caption
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.picture import BeatContext, Picture
from learnetcd.stepping.stage.reasons.disks import FILE_SIZE
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import LINE_LENGTH, build_board, format_contents
from learnetcd.view_model.model.board import (
    RECORD_AXIS,
    Board,
    BoardRow,
    Marker,
    Part,
    Text,
    Tile,
    TileStyle,
)
from learnetcd.view_model.pictures import SIZE

MIN_COLUMNS = 5
MAX_COLUMNS = 7


def draw(context: BeatContext) -> Board:
    """Draw the file, the alarm and the latest request."""
    id_ = contents.shown_member(context)
    member = context.world.machine(id_).member
    group = f"{member_name(id_)}'s database"
    if member is None:
        row = BoardRow("file", "file", group=group, notes=(Text("the member is down", "bad"),))
        return build_board(RECORD_AXIS, (), [row])
    tiles = _record_tiles(member, _place_records(context, id_))
    columns = max(MIN_COLUMNS, len(tiles))
    parts: list[Part] = [*_database_rows(member, group)]
    request = contents.current_request(context, contents.recent_requests(context.world))
    # Beside a defragmentation, an earlier request would look like its cause.
    if request and not (_has_shrunk(context, id_) and request.asked_in <= context.before.step):
        parts.append(contents.client_row(context, request, contents.response_label(request)))
    quota = member.config.quota_bytes
    capacity = _record_capacity(quota)
    if member.v3.database_bytes and 0 < capacity <= columns:
        parts.append(Marker("quota", "file", capacity - 1, "divider", f"quota: {quota:,} bytes"))
    return build_board(RECORD_AXIS, map(str, range(1, columns + 1)), [*parts, *tiles])


def _has_shrunk(context: BeatContext, id_: int) -> bool:
    if id_ not in context.before.alive_ids:
        return False
    old_size = context.before.member(id_).v3.database_bytes
    return context.world.member(id_).v3.database_bytes < old_size


def _database_rows(member: Member, group: str) -> list[BoardRow]:
    keys = member.v3.store.keys
    size = member.v3.database_bytes
    quota = member.config.quota_bytes
    hidden = len(keys.records) - MAX_COLUMNS
    notes = (Text(f"{hidden:,} more not shown", "muted"),) if hidden > 0 else ()
    size_note = Text(f"{size:,} bytes") if size else Text("not measured", "muted")
    if 0 < quota < size:
        size_note = Text(f"{size:,} bytes: over the quota", "bad")
    alarm = Text("NOSPACE: no writes", "bad") if member.v3.store.alarms else Text("none")
    current = format_contents(contents.v3_contents(member.v3.store), LINE_LENGTH)
    return [
        BoardRow("file", "file", group=group, notes=notes),
        BoardRow("size", "file size", group=group, notes=(size_note,)),
        BoardRow("keys", "current keys", group=group, notes=(Text(current, style="code"),)),
        BoardRow("alarm", "alarm", group=group, notes=(alarm,), evidence=("size", "quota")),
    ]


def _record_capacity(size: int) -> int:
    """How many small records fit into a file of this size."""
    return max(0, size - EMPTY_BYTES) // PUT_OVERHEAD


def _place_records(context: BeatContext, id_: int) -> dict[int, Record]:
    """Give each record a column, which it keeps until a defragmentation, as in bbolt."""
    placed: dict[int, Record] = {}
    size = 0
    for world in (*context.earlier, context.before, context.world):
        member = world.machine(id_).member if id_ in world.member_ids else None
        if member is None:
            continue
        if member.v3.database_bytes < size:  # it is a new file
            placed = {}
        size = member.v3.database_bytes
        records = list(islice(member.v3.store.keys.changes(0), MAX_COLUMNS))
        stored = {record.revision for record in records}
        placed = {column: old for column, old in placed.items() if old.revision in stored}
        kept = {record.revision for record in placed.values()}
        free = [column for column in range(MAX_COLUMNS) if column not in placed]
        added = [record for record in records if record.revision not in kept]
        placed.update(zip(free, added, strict=False))
    return placed


def _record_tiles(member: Member, placed: dict[int, Record]) -> list[Tile]:
    keys = member.v3.store.keys
    capacity = min(MAX_COLUMNS, _record_capacity(member.v3.database_bytes))
    tiles: list[Tile] = []
    for column in range(max([capacity - 1, *placed]) + 1):
        record = placed.get(column)
        if record is None:
            tiles.append(Tile(f"free {column}", "file", column, column, "free", "muted", "dashed"))
            continue
        is_current = not record.is_tombstone and keys.get(record.kv.key) == record.kv
        id_ = f"record {record.revision.main} {record.kv.key!r}"
        text = contents.record_text(record)
        style: TileStyle = "filled" if is_current else "outline"
        tiles.append(Tile(id_, "file", column, column, text, style=style))
    return tiles


def describe(context: BeatContext) -> Caption | None:
    """Say how much the file holds, if that has changed."""
    id_ = contents.shown_member(context)
    member = context.world.machine(id_).member
    has_changed = progress(context.world, id_) != progress(context.before, id_)
    if member is None or not member.v3.database_bytes or not has_changed:
        return None
    records = count(len(member.v3.store.keys.records), "record")
    size = member.v3.database_bytes
    # Not "all writes": under NOSPACE, deletes and compactions still work.
    alarm = " The alarm blocks new data." if member.v3.store.alarms else ""
    sentence = f"{member_name(id_)}'s file has {size:,} bytes, and holds {records}.{alarm}"
    return Caption(sentence, FILE_SIZE)


def progress(world: World, member: int) -> Hashable:
    """Summarize the file and the alarms."""
    if member not in world.member_ids:
        member = world.member_ids[0]
    running = world.machine(member).member
    if running is None:
        return None
    return running.v3.database_bytes, len(running.v3.store.keys.records), running.v3.store.alarms


DATABASE = Picture(SIZE, draw, describe, progress)

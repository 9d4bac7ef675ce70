"""The picture of one member's memory and disk, along the log index.

                           1     2     3     4
    S1, the leader       =================|            what it has counted for this member
    memory   log                     [x=2] [y=2]
             store       [ x=2 y=1       ]
    disk     WAL         :x=1: :y=1: [x=2]|[y=2]       not synced
             snapshot    [ x=1 y=1 ]

`drawing` chooses the columns, and `memory_rows`, `disk_rows` and `outside_rows` fill them. Once
the member has made a backend commit, `database_rows` adds its database.

An entry is green only if its member knows that it is committed. A crashed member keeps its colors.
After a restart, such an entry also has a ✓, and the leader's row has the entries to come.

A class takes the picture literally. So in a lecture, an unsynced record is in a write cache instead
of on the disk, and no record has a color, which would suggest that it says whether it is committed.

Left out: the term and the vote, which the WAL also holds.
"""

from collections.abc import Hashable

from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.memory import (
    database_rows,
    disk_rows,
    memory_rows,
    outside_rows,
)
from learnetcd.stepping.stage.pictures.memory.captions import describe
from learnetcd.stepping.stage.pictures.memory.drawing import DiskDrawing
from learnetcd.stepping.stage.pictures.memory.recovery_arrows import with_arrows
from learnetcd.stepping.stage.pictures.picture import BeatContext, Picture
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.model.board import (
    Board,
)
from learnetcd.view_model.pictures import AXIS, MEMORY


def draw(context: BeatContext) -> Board:
    """Draw all rows. Entries move down: from the leader, to the member, to a follower."""
    drawing = DiskDrawing(context)
    is_leader = world_queries.leader_of_latest_term(context.world) == drawing.id
    is_peer_below = is_leader and not drawing.recovery  # an election must not move the rows
    if not is_peer_below:
        outside_rows.draw_peer(drawing)
    _draw_memory(drawing)
    _draw_disk(drawing)
    if is_peer_below:
        outside_rows.draw_peer(drawing)
    outside_rows.draw_client(drawing)
    board = build_board(AXIS, map(str, range(drawing.first, drawing.last + 1)), drawing.parts)
    return with_arrows(board, drawing.boxes, context)


def _draw_memory(drawing: DiskDrawing) -> None:
    memory_rows.draw_log(drawing)
    if drawing.has_database and drawing.memory and not contents.uses_both_apis(drawing.world):
        database_rows.draw_store(drawing, drawing.memory)
    else:
        memory_rows.draw_stores(drawing)
    if drawing.context.is_lecture:
        memory_rows.draw_cache(drawing)


def _draw_disk(drawing: DiskDrawing) -> None:
    """A database is next to the store, so that no arrow between them crosses the WAL."""
    if drawing.has_database:
        database_rows.draw_database(drawing)
        disk_rows.draw_wal(drawing)
    else:
        disk_rows.draw_wal(drawing)
        disk_rows.draw_snapshot(drawing)


def progress(world: World, member: int) -> Hashable:
    """Summarize a member's log, store and disk."""
    if member not in world.member_ids:
        member = world.member_ids[0]
    machine = world.machine(member)
    if machine.member is None:
        return None
    log = machine.member.raft.log
    indexes = log.first_index, log.last_index, log.durable_index, log.snapshot.index
    return indexes, machine.member.applied_index


DISK = Picture(MEMORY, draw, describe, progress)

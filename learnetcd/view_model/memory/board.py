"""The picture of one member's memory and disk, along the log index.

                           1     2     3     4
    S1, the leader       =================|            what it has counted for this member
    memory   log                     [x=2] [y=2]
             store       [ x=2 y=1       ]
    disk     WAL         :x=1: :y=1: [x=2]|[y=2]       not synced
             snapshot    [ x=1 y=1 ]

An entry is green only if its member knows that it is committed. A crashed member keeps its colors.
After a restart, such an entry also has a ✓, and the leader's row has the entries to come.

A class takes the picture literally. So in a lecture, an unsynced record is in a write cache instead
of on the disk, and no record has a color, which would suggest that it says whether it is committed.

Left out: the term and the vote, which the WAL also holds.
"""

from collections.abc import Callable

from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.memory import disk_rows, memory_rows, peer_row
from learnetcd.view_model.memory.arrows import with_arrows
from learnetcd.view_model.memory.drawing import MemoryDrawing
from learnetcd.view_model.memory.facts import MemoryFacts
from learnetcd.view_model.model.board import Board, Text
from learnetcd.view_model.pictures import AXIS

LOST_WRITE = Text("OK, but it is lost", "bad")
"""What a client's card says if its write was committed, but the current leader lacks it."""


def draw_memory(
    facts: MemoryFacts,
    draw_stores: Callable[[MemoryDrawing], None] = memory_rows.draw_stores,
    draw_files: Callable[[MemoryDrawing], None] = disk_rows.draw_files,
) -> Board:
    """Draw all rows. Entries move down: from the leader, to the member, to a follower.

    A member with a database has other rows for its stores and its files.
    """
    drawing = MemoryDrawing(facts)
    is_peer_below = facts.is_leader and not facts.has_restarted  # an election must not move rows
    if not is_peer_below:
        peer_row.draw_peer(drawing)
    memory_rows.draw_log(drawing)
    draw_stores(drawing)
    if facts.is_lecture:
        memory_rows.draw_cache(drawing)
    draw_files(drawing)
    if is_peer_below:
        peer_row.draw_peer(drawing)
    if facts.client:
        drawing.parts.append(facts.client)
    return with_arrows(build_board(AXIS, map(str, facts.columns), drawing.parts), facts.moves)

"""Boards of real clusters, where a client really waits while the user steps through its commit.

A board usually hides Raft inside one beat. With real members, each part of a commit stays a beat of
its own, and one more row shows what the client is waiting for.
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.view_model.model import Beat, Client, Frame
from learnetcd.view_model.model.board import Board, BoardRow, Card, CountdownRing, Text

ROW_ID = "waiting"


def with_progress(beat: Beat, queued: Sequence[Client]) -> Beat:
    """Add the row to both boards of a beat. The `queued` requests have not reached a member yet."""
    return replace(
        beat,
        board=_with_row(beat.board, _progress_row(beat.after, queued)),
        board_before=_with_row(beat.board_before, _progress_row(beat.before, ())),
    )


def _with_row(board: Board | None, row: BoardRow | None) -> Board | None:
    if board is None or row is None or row.card is None:
        return board
    text = ", ".join(line.text for line in (*row.card.lines, *row.notes))
    description = f"{board.description} {row.label}: {text}."
    return replace(board, rows=(*board.rows, row), description=description)


def _progress_row(frame: Frame, queued: Sequence[Client]) -> BoardRow | None:
    """The progress of an admitted request, or else the first queued one."""
    if any(client.state == "waiting" and client not in queued for client in frame.clients):
        return _commit_row(frame)
    if not queued:
        return None
    notes = [Text(queued[0].request, "active", "code")]
    if len(queued) > 1:
        notes.append(Text(f"and {len(queued) - 1} more", "muted"))
    card = Card((Text("waiting…", "active"),), "active")
    return BoardRow(ROW_ID, "New request", card, notes=tuple(notes))


def _commit_row(frame: Frame) -> BoardRow:
    """How many members have the leader's last entry on disk, unless it is committed."""
    leaders = [member for member in frame.members if member.up and member.role == "leader"]
    if not leaders:
        return BoardRow(ROW_ID, "Raft", Card((Text("no leader", "bad"),), "bad"))
    leader = max(leaders, key=lambda member: member.term)
    if leader.commit_index >= leader.last_index or not leader.log:
        lines = Text(f"{leader.name} is the leader"), Text("its log is committed", "good")
        return BoardRow(ROW_ID, "Raft", Card(lines, "active"))
    last = leader.log[-1]
    holders = [
        member.name
        for member in frame.members
        for entry in member.log
        if (entry.index, entry.term) == (last.index, last.term) and entry.state != "memory"
    ]
    size = len(frame.members)
    ring = CountdownRing(len(holders) / size, f"{len(holders)}/{size}", measures="amount")
    lines = Text(f"on {len(holders)} of {size} disks"), Text("not committed yet", "active")
    return BoardRow(ROW_ID, "Raft", Card(lines, "active", ring))

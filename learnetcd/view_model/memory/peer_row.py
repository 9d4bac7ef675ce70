"""The row of one peer: the leader's view of this member, or the slowest follower of this leader.

    S1, the leader       =================|           believes S2 has 3

It shows what the peer has been told, and is red if the member's disk no longer bears that out.
"""

from dataclasses import replace

from learnetcd.util.text import member_name
from learnetcd.view_model.facts.boards import build_card, store_line
from learnetcd.view_model.memory.drawing import MemoryDrawing
from learnetcd.view_model.memory.facts import Peer
from learnetcd.view_model.model.board import BoardArrow, BoardRow, Card, Line, Text, Tone


def draw_peer(drawing: MemoryDrawing) -> None:
    """Draw the peer's card, and its log or a snapshot that is on its way."""
    facts = drawing.facts
    if (peer := facts.peer) is None:
        if not facts.has_leader:
            lines = (Text("nobody announces", "muted"), Text("what is committed", "muted"))
            drawing.parts.append(BoardRow("peer", "no leader", Card(lines, "muted")))
        return
    label = member_name(peer.id)
    if peer.match_index is not None:
        label += ", the leader"
        index = peer.match_index
        note = _leader_note(drawing, index)
    else:
        if facts.has_restarted:  # it is in the leader's usual place
            label += ", a peer"
        index = peer.last_index
        note = _follower_note(drawing, index)
    if peer.is_separated:
        label += " (link cut)" if peer.reaches_majority else " (cut off)"
    notes: tuple[Text, ...] = ()
    if (transfer := peer.transfer) and not facts.moves:
        tone: Tone = "active" if transfer.status in ("on its way", "received") else "plain"
        notes = (Text(transfer.status, tone),)
        tile = drawing.prefix_tile("peer", transfer.last_index, "snapshot")
        drawing.parts.append(replace(tile, tone=tone))
        if transfer.is_outgoing:
            drawing.parts.append(BoardArrow("send", "snapshot prefix", tile.id))
    elif _shows_entries(drawing):
        _draw_entries(drawing, peer)
    elif index >= drawing.first:
        column = min(index, drawing.last) - drawing.first
        drawing.parts.append(Line("peer log", "peer", -1, column, note.tone, is_cursor=True))
    card = build_card(store_line(peer.keys), note)
    drawing.parts.append(BoardRow("peer", label, card, notes=notes, member=peer.id))


def _shows_entries(drawing: MemoryDrawing) -> bool:
    """Beside a database, the entries show that the logs agree even if the stores do not."""
    facts = drawing.facts
    is_behind = drawing.shows_recovery or facts.is_missing_entries
    return is_behind or facts.disk.has_database or facts.is_lecture


def _draw_entries(drawing: MemoryDrawing, peer: Peer) -> None:
    moves = drawing.facts.moves
    received = [move.indexes[-1] for move in moves if move.name in ("transfer", "install")]
    covered = max([peer.first_index - 1, *received])
    if covered >= drawing.first:
        # A leader keeps a few entries for slow followers, so its snapshot may reach further.
        is_own = peer.match_index is not None and not received
        tile = drawing.prefix_tile("peer", covered, "compacted" if is_own else "snapshot")
        drawing.parts.append(replace(tile, style="filled"))
    for entry in peer.entries:
        if entry.number > covered:
            tile = replace(drawing.with_mark(drawing.entry_tile("peer", entry)), was="")
            if entry.number > peer.synced_index:
                tile = replace(tile, style="outline")
            drawing.parts.append(tile)


def _leader_note(drawing: MemoryDrawing, match_index: int) -> Text:
    if match_index > drawing.facts.disk.synced_index:
        return Text(f"believes {drawing.name} has {match_index}", "bad")
    if match_index:
        return Text(f"{drawing.name} acknowledged {match_index}")
    return Text(f"no ack from {drawing.name} yet")


def _follower_note(drawing: MemoryDrawing, last_index: int) -> Text:
    if drawing.running and last_index + 1 < drawing.running.first_index:
        return Text(f"needs entry {last_index + 1}: gone", "bad")
    if last_index:
        return Text(f"has up to {last_index}")
    return Text("has no entries")

"""The order in which one board turns into the next, for the renderers in Python.

Requests travel first. Then the tiles change, responses and events travel, and the cards change.
"""

from __future__ import annotations

from learnetcd.stage.board import Arrow, Board


def group_new_arrows(before: Board, after: Board) -> tuple[list[Arrow], list[Arrow]]:
    """The new arrows: those that leave the head of a row, and those that leave a tile."""
    old = {(arrow.id, arrow.source, arrow.target) for arrow in before.arrows}
    new = [arrow for arrow in after.arrows if (arrow.id, arrow.source, arrow.target) not in old]
    rows = {row.id for row in after.rows}
    requests = [arrow for arrow in new if arrow.source in rows]
    return requests, [arrow for arrow in new if arrow.source not in rows]

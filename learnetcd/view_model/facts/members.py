"""What is true of a member, although it may not know it."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import NamedTuple

from learnetcd.view_model.model import Frame, Member

OWN_CODE = "your code"
"""The note of a member that runs a student's functions."""


def with_outdated_leaders(members: Sequence[Member]) -> tuple[Member, ...]:
    """Mark each leader whose term is below that of another leader, or of any entry."""
    leaders = [member for member in members if member.role == "leader"]
    terms = [leader.term for leader in leaders]
    terms += (member.log[-1].term for member in members if member.log)
    latest = max(terms, default=0)
    outdated = {leader.id for leader in leaders if leader.term < latest}
    return tuple(
        replace(member, outdated=True) if member.id in outdated else member for member in members
    )


class _EntryCopy(NamedTuple):
    """An entry in one member's log."""

    member: int
    log_index: int
    term: int


def with_earlier_commits(frame: Frame, earlier: Frame) -> Frame:
    """Remember the commits of the previous frame, in a run that has no `Memory`."""
    tiles = {
        _EntryCopy(member.id, tile.index, tile.term): tile
        for member in earlier.members
        for tile in member.log
        if tile.is_committed
    }
    marked = {copy for copy, tile in tiles.items() if not tile.is_forgotten}
    return replace(
        frame, members=tuple(_with_commits(member, marked, tiles) for member in frame.members)
    )


def _with_commits(
    member: Member, marked: Collection[_EntryCopy], known: Collection[_EntryCopy]
) -> Member:
    """Keep the check marks of a member that is down, and note what else it has once `known`.

    On a running member, a check mark means that it knows of the commit now.
    """
    if not (marked or known):
        return member
    last_marked = 0 if member.up else _last_index_among(member, marked)
    last_known = _last_index_among(member, known)
    log = []
    for tile in member.log:
        if tile.state == "disk" and tile.index <= last_marked:
            log.append(replace(tile, state="committed"))
        elif tile.state == "disk" and tile.index <= last_known:
            log.append(replace(tile, is_forgotten=True))
        else:
            log.append(tile)
    return replace(member, log=tuple(log))


def _last_index_among(member: Member, copies: Collection[_EntryCopy]) -> int:
    """All entries before a committed one are committed too, and a disk may have more of them."""
    own = (tile for tile in member.log if _EntryCopy(member.id, tile.index, tile.term) in copies)
    return max((tile.index for tile in own), default=0)

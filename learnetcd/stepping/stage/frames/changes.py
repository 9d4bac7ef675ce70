"""What a member was before a beat: its role, its term and the entries that it has replaced."""

from dataclasses import replace

from learnetcd.view_model.model import Frame, Member


def mark_changes(frame: Frame, before: Frame) -> Frame:
    """Mark what differs from the frame with which the beat began."""
    if frame.step == before.step:
        return frame
    return replace(frame, members=tuple(_with_changes(member, before) for member in frame.members))


def _with_changes(member: Member, before: Frame) -> Member:
    """The member with the role, term and entries that it had before the beat, where they differ."""
    old = next((other for other in before.members if other.id == member.id), member)
    terms = {tile.index: tile.term for tile in member.log}
    replaced = {tile.index: tile.text for tile in old.log if terms.get(tile.index) != tile.term}
    tiles = member.log
    if replaced:
        tiles = tuple(replace(tile, was=replaced.get(tile.index, tile.was)) for tile in tiles)
    was_term = old.term if old.term != member.term else 0
    was_leader = old.role == "leader" and member.role != "leader"
    return replace(member, log=tiles, was_term=was_term, was_leader=was_leader)

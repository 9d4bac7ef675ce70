"""Notes: the differences between two frames, in a few words on a member's lifeline."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from learnetcd.stage import Frame, Member, Tile
from learnetcd.stage.labels import abbreviate
from learnetcd_tui.stage.diagram.model import Note


def note_rows(before: Frame, after: Frame) -> Iterator[tuple[Note, ...]]:
    """A row for each kind of change that any member has made, in the order of cause and effect."""
    old_members = {member.id: member for member in before.members}
    pairs = [(old_members.get(new.id, Member(new.id, new.name)), new) for new in after.members]
    mentioned: set[str] = set()
    vote_note = partial(_vote_note, after)
    for describe in (_process_note, _role_note, vote_note, _discard_note, _log_note, _commit_note):
        row = []
        for note in filter(None, (describe(old, new) for old, new in pairs if old != new)):
            row.append(note._replace(is_first=note.element not in mentioned))
            mentioned.add(note.element)
        if row:
            yield tuple(row)


def _member_note(member: Member, text: str, style: str) -> Note:
    return Note(member.id, text, text.lstrip("★✕‖ "), style, f"member-{member.id}")


def _entry_note(member: Member, verb: str, tiles: list[Tile], style: str) -> Note:
    last = tiles[-1]
    text = abbreviate(last.text)
    if len(tiles) > 1:
        text = f"up to {text}"
    return Note(member.id, f"{verb} {text}", verb, style, f"entry-{member.id}-{last.index}")


def _process_note(old: Member, new: Member) -> Note | None:
    if old.up and not new.up:
        return _member_note(new, f"✕ {new.status}", "wall")
    if new.up and not old.up:
        return _member_note(new, "starts", "strong")
    if new.paused and not old.paused:
        return _member_note(new, "‖ paused", "wall")
    if old.paused and not new.paused:
        return _member_note(new, "resumes", "strong")
    return None


def _role_note(old: Member, new: Member) -> Note | None:
    if not (old.up and new.up) or (old.role, old.term) == (new.role, new.term):
        return None
    if new.role == "leader":
        return _member_note(new, "★ elected", "leader")
    if old.role == "leader":
        return _member_note(new, "steps down", "strong")
    if new.role in ("candidate", "pre-candidate"):
        # A pre-vote or a transfer of leadership starts an election without a timeout.
        return _member_note(new, "times out" if old.timer == 0 else "campaigns", "vote")
    return None


def _vote_note(frame: Frame, old: Member, new: Member) -> Note | None:
    is_new = (old.term, old.voted_for) != (new.term, new.voted_for)
    if not (old.up and new.up and is_new) or new.voted_for in (0, new.id):
        return None
    candidate = frame.name(new.voted_for)
    return Note(new.id, f"votes for {candidate}", "votes", "vote", f"member-{new.id}")


def _discard_note(old: Member, new: Member) -> Note | None:
    terms = {tile.index: tile.term for tile in new.log}
    gone = [
        tile
        for tile in old.log
        if tile.index > new.last_index or terms.get(tile.index, tile.term) != tile.term
    ]
    if not gone:
        return None
    verb = "discards" if old.up and new.up else "loses"
    what = abbreviate(gone[0].text) if len(gone) == 1 else f"from entry {gone[0].index}"
    return Note(new.id, f"{verb} {what}", verb, "wall", f"entry-{new.id}-{gone[0].index}")


def _log_note(old: Member, new: Member) -> Note | None:
    if not (old.up and new.up):
        return None
    if new.snapshot_index > old.snapshot_index:
        return _member_note(new, f"snapshot at {new.snapshot_index}", "entry")
    old_tiles = {tile.index: tile for tile in old.log}
    appended = []
    saved = []
    for tile in new.log:
        previous = old_tiles.get(tile.index)
        is_new = tile.index > old.last_index or (previous and previous.term != tile.term)
        if is_new and tile.state == "memory":
            appended.append(tile)
        elif is_new or (previous and previous.state == "memory" and tile.state == "disk"):
            saved.append(tile)
    if appended:
        return _entry_note(new, "appends", appended, "entry")
    if saved:
        return _entry_note(new, "saves", saved, "entry")
    return None


def _commit_note(old: Member, new: Member) -> Note | None:
    tiles = [tile for tile in new.log if old.commit_index < tile.index <= new.commit_index]
    if not (tiles and old.up and new.up):
        return None
    verb = "✓ commits" if new.role == "leader" else "✓"
    return _entry_note(new, verb, tiles, "committed")

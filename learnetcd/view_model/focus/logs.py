"""The picture of the logs: Raft's beats, with each frame laid out as a log grid."""

from dataclasses import replace

from learnetcd.view_model.facts.members import OWN_CODE
from learnetcd.view_model.labels import Label, join_labels, width_in_cells
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.view_model.model import Frame, Member, Message, Progress
from learnetcd.view_model.model.log_grid import (
    UNDERLINE,
    LogCell,
    LogGrid,
    LogRow,
    legend_for,
    rank_indexes,
)

MATCH = "●"
NEXT = "▲"
CONFLICT = "✗"
MEANINGS = {
    UNDERLINE: "committed",
    MATCH: "matchIndex",
    NEXT: "nextIndex",
    CONFLICT: "conflicts",
}
TERM_LEGEND = ("", "number: term")

REPLIES = {"ballot": "vote", "crossed-ballot": "no vote", "ack": "ack", "reject": "rejection"}
"""A reply is noted beside its sender, and any other message beside its receiver."""

MIN_COLUMNS = 5
SHORT_COMMAND_WIDTH = 16
"""A longer command needs the room of the empty columns."""


def with_log_grid(frame: Frame) -> Frame:
    """Lay out a frame as a log grid."""
    progress = _leader_progress(frame)
    indexes = _indexes(frame)
    rows = []
    for member in frame.members:
        cells = tuple(_build_cell(member, index, progress.get(member.id)) for index in indexes)
        row = LogRow(member.id, member.name, member.role, cells, note=_note(member, frame))
        if member.up:
            rows.append(replace(row, status=f"{member.status}, term {member.term}"))
        else:
            rows.append(replace(row, status=member.status, tone="bad"))
    legend = (TERM_LEGEND, *legend_for(rows, MEANINGS))
    grid = LogGrid(tuple(rows), rank_indexes(rows), legend, _summary(frame))
    return replace(frame, log_grid=grid)


def _leader_progress(frame: Frame) -> dict[int, Progress]:
    """What the leader of the latest term knows about each other log."""
    leaders = [member for member in frame.members if member.role == "leader"]
    if not leaders:
        return {}
    leader = max(leaders, key=lambda member: member.term)
    return {peer.member: peer for peer in leader.progress if peer.member != leader.id}


def _indexes(frame: Frame) -> list[int]:
    """The indexes of the frame's entries, and the one after them, where nextIndex usually is."""
    last = frame.last_index + 1
    commands = {tile.text for member in frame.members for tile in member.log}
    if all(width_in_cells(command) <= SHORT_COMMAND_WIDTH for command in commands):
        last = max(last, MIN_COLUMNS)
    earlier = {tile.index for member in frame.members for tile in member.log}
    return sorted(earlier.union(range(max(1, frame.first_index), last + 1)))


def _build_cell(member: Member, index: int, progress: Progress | None) -> LogCell:
    marks = ""
    if progress and index == progress.match_index:
        marks += MATCH
    if progress and index == progress.next_index:
        marks += NEXT
    tile = next((tile for tile in member.log if tile.index == index), None)
    if tile is None and index <= member.snapshot_index:
        return LogCell(index, state="snapshot", is_underlined=True, marks=marks)
    if tile is None:
        return LogCell(index, marks=marks)
    if tile.conflicts:
        marks += CONFLICT
    only_repeats_term = tile.text in (str(tile.term), f"t{tile.term}")
    return LogCell(
        index,
        tile.term,
        text="" if only_repeats_term else Label(tile.text).abbreviated,
        state="memory" if tile.state == "memory" else "disk",
        is_underlined=tile.state == "committed" or index <= member.commit_index,
        marks=marks,
    )


def _note(member: Member, frame: Frame) -> str:
    """The one thing that matters most about a member, apart from its log and its status."""
    if _has_authors_note(member):
        return " ".join(member.notes)
    is_cut_off = (member.id,) in frame.groups
    if member.outdated:
        return "outdated, cut off" if is_cut_off else "outdated"
    if is_cut_off:
        return "cut off"
    if message := noted_message(member, frame):
        if message.kind in REPLIES:
            return f"{REPLIES[message.kind]} → {frame.name(message.receiver)}"
        return Label("← ", incoming_label(message, frame))
    progress = _leader_progress(frame).get(member.id)
    if progress and progress.next_index <= frame.first_index and frame.first_index > 1:
        return f"{MATCH} {progress.match_index}  {NEXT} {progress.next_index}"  # left of the grid
    return _describe_cuts(member, frame)


def _has_authors_note(member: Member) -> bool:
    return bool(member.notes) and OWN_CODE not in member.notes


def noted_message(member: Member, frame: Frame) -> Message | None:
    """The message in flight that a member's note is about, if nothing matters more."""
    if _has_authors_note(member) or member.outdated or (member.id,) in frame.groups:
        return None
    for message in frame.messages:
        if frame.is_blocked(message):  # a note would suggest that it arrives
            continue
        if message.kind in REPLIES:
            if message.sender == member.id:
                return message
        elif message.label and message.receiver == member.id:
            return message
    return None


def incoming_label(message: Message, frame: Frame) -> str:
    """A message's label, and its sender unless that is the only leader."""
    leaders = [other.id for other in frame.members if other.role == "leader"]
    if leaders == [message.sender]:
        return message.label
    return Label(message.label, f" from {frame.name(message.sender)}")


def _describe_cuts(member: Member, frame: Frame) -> str:
    """Name the members that one cannot reach, except for those that are cut off from all."""
    others = [link.b for link in frame.links if link.a == member.id and not link.a_to_b]
    others += [link.a for link in frame.links if link.b == member.id and not link.b_to_a]
    names = [frame.name(other) for other in sorted(others) if (other,) not in frame.groups]
    return f"no link to {' '.join(names)}" if names else ""


def _summary(frame: Frame) -> str:
    """The count and the request that the caption is about."""
    parts = [Label(meter.heading, f" ({meter.text})") for meter in frame.tally]
    if client := frame.client:
        parts.append(Label(f"{client.name}: ", brief_label(client.request), ", ", client.status))
    return join_labels(parts, "  |  ")

"""Notes: a few words on a member about what it wrongly believes, cannot do, or has just lost."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from learnetcd.core.tracing import elections, membership, replication
from learnetcd.simulator import world_queries
from learnetcd.simulator.language.storyboard import Labels
from learnetcd.simulator.machine import NORMAL_RATE
from learnetcd.simulator.world import World
from learnetcd.stage.board import Board, Row, Text
from learnetcd.stage.frames import client_from_record, client_records
from learnetcd.stage.labels import short_text
from learnetcd.stage.model import Frame, Member, Meter
from learnetcd.stage.spans import Span

MAX_NOTES = 2
REPEATED = {"deposed": "deposed {} times", "campaign": "election attempt {}"}


Setbacks = Mapping[tuple[int, str], tuple[str, int]]
"""What has happened to a member that its state does not show: (member, kind) to (text, times)."""


def setbacks_after(span: Span, earlier: Setbacks) -> Setbacks:
    """Add those of a span. An earlier one lasts while it explains the picture."""
    found = {key: setback for key, setback in earlier.items() if _lasts(span.after, *key)}
    for member, kind, text in _setbacks(span):
        times = found.get((member, kind), ("", 0))[1] + 1
        is_counted = times > 1 and kind in REPEATED
        found[member, kind] = REPEATED[kind].format(times) if is_counted else text, times
    return found


def _lasts(world: World, member: int, kind: str) -> bool:
    if kind == "rejected":
        return any(record.answer is None for record in client_records(world))
    if kind == "crashed":
        return not world.alive(member)
    is_cut = kind == "deposed" and any(member in link for link in world.cuts)
    return is_cut or not world_queries.has_leader(world)


def _setbacks(span: Span) -> Iterator[tuple[int, str, str]]:
    """Each as its member, its kind and its text."""
    for member in span.before.member_ids:
        if world_queries.role_name(span.before, member) == "leader" and not span.after.alive(
            member
        ):
            yield member, "crashed", "was the leader"
    for step in span.steps:
        for member, event in step.events:
            match event:
                case elections.LeaderSteppedDown() if step.packet and event.term > event.old_term:
                    yield member, "deposed", f"deposed by S{step.packet.sender}'s term"
                case elections.LeaderSteppedDown():
                    yield member, "deposed", "stepped down as leader"
                case elections.BecameCandidate():
                    yield member, "campaign", ""
                case replication.EntriesRemoved():
                    yield member, "overwritten", f"lost its log from entry {event.first}"
                case replication.NextIndexMovedBack(_, old, new) if new < old - 1:
                    yield member, "mismatch", f"skips back from {old} to {new}"
                case membership.ChangeRefused(_, verdict) if not verdict.facts.leaves_joint:
                    yield member, "rejected", "rejected a second change"


def with_notes(frame: Frame, world: World, setbacks: Setbacks, wins: Sequence[Meter]) -> Frame:
    """The frame of a world with its notes. `wins` has the votes that elected its leaders."""

    def notes(member: Member) -> tuple[str, ...]:
        recent = [
            text
            for (owner, kind), (text, times) in setbacks.items()
            if owner == member.id and text
            if member.role != "leader" or kind not in REPEATED or times > 2
        ]
        present = _troubles(member, frame, world, wins) if member.up else ()
        unanswered = [
            f"never answered {_brief(short_text(client.request), 'a request')}"
            for client in map(client_from_record, client_records(world)[-2:-1])
            if client.member == member.id and client.state == "unknown"
        ]
        return (*recent, *present, *unanswered)[:MAX_NOTES]

    return replace(frame, members=tuple(replace(one, notes=notes(one)) for one in frame.members))


class Label(Text):
    """A row's note that the scene's author wrote."""


def label_members(frame: Frame, labels: Labels) -> Frame:
    """Replace the notes of the members that the scene's author has labeled."""
    members = (
        replace(one, notes=_texts(labels, one.name)) if one.name in dict(labels) else one
        for one in frame.members
    )
    return replace(frame, members=tuple(members))


def label_rows(board: Board, labels: Labels) -> Board:
    """Replace the notes of the labeled rows. A name that the board lacks gets a row of its own."""

    def labeled(row: Row) -> Row:
        is_bad = any(part and part.tone == "bad" for part in (row.card, *row.notes))
        notes = (Label(text, "bad" if is_bad else "plain") for text in _texts(labels, row.label))
        return replace(row, notes=tuple(notes)) if row.label in dict(labels) else row

    known = {row.label for row in board.rows}
    added = (Row(f"label {name}", name) for name in dict(labels) if name not in known)
    description = " ".join([board.description, *(f"{n}: {text}." for n, text in labels if text)])
    return replace(board, rows=tuple(map(labeled, (*board.rows, *added))), description=description)


def _texts(labels: Labels, name: str) -> tuple[str, ...]:
    return tuple(text for owner, text in labels if owner == name and text)


def _brief(text: str, otherwise: str) -> str:
    return text if len(text) <= 10 and text.isascii() else otherwise


def _troubles(member: Member, frame: Frame, world: World, wins: Sequence[Meter]) -> Iterator[str]:
    """What is wrong with a running member now, the most telling first."""
    raft = world.member(member.id).raft
    others = [other for other in frame.members if other.up and other is not member]
    rivals = [other for other in others if other.role == "leader"]
    elected = {meter.owner for meter in wins if member.id in meter.yes}
    if len(elected) > len({world_queries.term(world, leader) for leader in elected}):
        yield f"voted twice in term {member.term}"
    if member.membership == "removed" and member.id in raft.configuration.members:
        yield "unaware of its removal"
    if (rate := world.clock_rate(member.id)) != NORMAL_RATE:
        yield f"clock runs at {rate / NORMAL_RATE:g}x speed"
    hears = any((other.id, member.id) not in world.cuts for other in others)
    if not hears and any((member.id, other.id) not in world.cuts for other in others):
        yield "sends, but cannot receive"
    if member.role == "leader":
        most = max((len(world.member(r.id).raft.configuration.voters) for r in rivals), default=0)
        if fewer := [m for m in wins if m.owner == member.id and not m.group and m.slots < most]:
            yield f"counted {fewer[0].slots} of {most} members"
        elif any(rival.term > member.term for rival in rivals):
            yield "thinks it still leads"
        elif not member.paused and not world_queries.reaches_a_quorum(world, member.id):
            yield "cannot reach a majority"
        elif raft.log.commit_index < raft.log.last_index and raft.log.last_term < raft.term:
            yield "cannot commit an old entry"
            if any(one.state == "waiting" and one.request[:3] == "get" for one in frame.clients):
                yield "so reads must wait"
    if not frame.violation and (tile := next((t for t in member.log if t.conflicts), None)):
        more = member.last_index - tile.index
        entries = f"{more + 1} entries" if more else _brief(tile.text, "an entry")
        yield f"must drop {entries}" if member.role == "follower" else "has a conflicting log"

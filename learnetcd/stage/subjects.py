"""Subjects: the evidence for a caption in the Raft picture, and what is left out beside it.

The subjects of a beat are what its nouns name, and what its cause shows: the messages that it sent,
the link that it cut, or the meter that it filled. A scene can list others in a `*` line.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from learnetcd.core.tracing import TraceEvent, clients, membership
from learnetcd.core.tracing import replication as log
from learnetcd.core.tracing.elections import BecameLeader, ElectionLost, VoteCounted
from learnetcd.simulator.decisions import Drop, Duplicate, Hold, Release
from learnetcd.stage.frames import MAX_ENTRIES, message_from_packet, message_id
from learnetcd.stage.model import Beat, Frame, Member, Meter
from learnetcd.stage.nouns import colored, element_looks, link_words, names_in_frame
from learnetcd.stage.sentence import Sentence
from learnetcd.stage.spans import Span
from learnetcd.stage.steps import KINDS

SENDING_KINDS = {"timeout", "vote", "vote-denied", "request", "append", "stored", "mismatch"}
SENDING_KINDS |= {"retry", "snapshot-sent", "late-vote"}
"""The kinds of beats whose evidence is the messages that they send."""

METERS: dict[type[TraceEvent], str] = {
    **dict.fromkeys((BecameLeader, VoteCounted, ElectionLost), "votes"),
    **dict.fromkeys((log.EntryCommitted, log.CommitHeldBack, clients.RequestTimedOut), "commit"),
    log.MatchAdvanced: "commit",
    membership.ReadIndexGiven: "read",
}
"""The kind of meter that shows a trace event."""

UNNAMED_ENTRY = "·"
"""The text of a no-op that no caption has mentioned. Its tile stays, so the indexes add up."""


def evidence(span: Span) -> Iterator[str]:
    """The elements that show the cause of a span."""
    before, after = set(span.before.cuts), set(span.after.cuts)
    links = after - before or before - after
    for step in span.causes or span.steps:
        kind, member = (step.cause.kind, step.cause.member) if step.cause else ("", 0)
        if step.packet and (kind or isinstance(step.decision, Drop)):
            yield f"message-{message_id(*step.packet.key)}"
            if isinstance(step.decision, Drop) and span.after.alive(step.packet.receiver):
                links.add(step.packet.link)
            elif kind == "step-down":
                yield f"member-{step.packet.sender}"
        if isinstance(step.decision, Hold | Release | Duplicate):
            yield f"message-{message_id(*step.decision.key)}"
        for _, event in step.events if kind else ():
            if type(event) in METERS and kind in ("violation", KINDS[type(event)]):
                yield f"meter-{METERS[type(event)]}-{member}"
            elif kind == "request" and isinstance(event, log.LeaderAppended):
                yield from entry_ids([member], event.first, event.last)
    yield from (f"link-{min(link)}-{max(link)}" for link in sorted(links))
    senders = {s.cause.member for s in span.causes if s.cause and s.cause.kind in SENDING_KINDS}
    for packet in (packet for step in span.steps for packet in step.sent):
        if packet.sender in senders and (message := message_from_packet(packet, 0)).label:
            yield f"message-{message.id}"


def entry_ids(members: Collection[int], first: int, last: int) -> tuple[str, ...]:
    """The tiles of a range of entries in the logs of some members."""
    indexes = range(max(first, last - MAX_ENTRIES), last + 1)
    return tuple(f"entry-{member}-{index}" for member in members for index in indexes)


def jargon_in(caption: str) -> set[str]:
    """The things that a caption introduces, and that the picture leaves out until then."""
    return {word.lower().rstrip(".,:;?!'s") for word in caption.split()} & {"term", "no-op"}


def focus_beat(beat: Beat, listed: Sequence[str], jargon: Collection[str]) -> Beat:
    """Link a beat's caption to its picture, and leave out what the text has not earned.

    `listed` has the names in the author's `*` line, and `jargon` is that of all captions so far.
    """
    members = (_with_changes(member, beat.before) for member in beat.after.members)
    after = replace(beat.after, members=tuple(members))
    names = names_in_frame(after, beat.subjects)
    caption = Sentence(beat.caption)
    caption = colored(caption if caption.elements else link_words(caption, names), after)
    subjects = [element for name in listed if name in names for element in names[name].elements]
    if not subjects and beat.first <= beat.last:  # the opening shows the whole setting
        subjects = [*caption.elements, *beat.subjects]
    lost = tuple(message for message in after.lost if f"message-{message.id}" in subjects)
    subjects += [f"link-{min(m.sender, m.receiver)}-{max(m.sender, m.receiver)}" for m in lost]
    drawn = {*element_looks(after), *(f"message-{one.message.id}" for one in beat.flights)}
    has_rivals = sum(member.role == "leader" for member in after.members) > 1
    shows_terms = has_rivals or after.diverges_at > 0 or "term" in jargon

    def reduced(frame: Frame) -> Frame:
        meters = tuple(meter for meter in frame.meters if _is_relevant(meter, frame, subjects))
        members = frame.members if "no-op" in jargon else map(_without_no_ops, frame.members)
        return replace(frame, members=(*members,), meters=meters, shows_terms=shows_terms, lost=())

    return replace(
        beat,
        caption=caption,
        subjects=tuple(subject for subject in dict.fromkeys(subjects) if subject in drawn),
        before=reduced(beat.before),
        ready=reduced(beat.ready),
        after=replace(reduced(after), lost=lost),
    )


def _with_changes(member: Member, before: Frame) -> Member:
    """The member with the term and the entries that it had before the beat, where they differ."""
    old = next((other for other in before.members if other.id == member.id), member)
    terms = {tile.index: tile.term for tile in member.log}
    replaced = {tile.index: tile.text for tile in old.log if terms.get(tile.index) != tile.term}
    tiles = (replace(tile, was=replaced.get(tile.index, "")) for tile in member.log)
    return replace(member, log=tuple(tiles), was_term=old.term if old.term != member.term else 0)


def _without_no_ops(member: Member) -> Member:
    tiles = (replace(t, text=UNNAMED_ENTRY) if t.text == "no-op" else t for t in member.log)
    return replace(member, log=tuple(tiles))


def _is_relevant(meter: Meter, frame: Frame, subjects: Collection[str]) -> bool:
    """Whether a meter is still counting, or else the caption is about what it has counted."""
    if not meter.reached or meter.kind == "votes":
        return True
    owner = next(member for member in frame.members if member.id == meter.owner)
    texts = tuple(tile.text for tile in owner.log if tile.index == meter.index)
    senders = [c for c in frame.clients if meter.kind == "read" or c.request.endswith(texts)]
    about = {f"meter-{meter.kind}-{meter.owner}", *(f"client-{client.id}" for client in senders)}
    about.update(entry_ids([member.id for member in frame.members], meter.index, meter.index))
    return not about.isdisjoint(subjects)

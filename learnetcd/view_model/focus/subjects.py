"""Subjects: the evidence for a caption in the Raft picture.

The subjects of a beat are what its nouns name, and what its cause shows: the messages that it sent,
the link that it cut, or the meter that it filled. A scene can list others in a `*` line.
At most one subject is an entry.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import pairwise

from learnetcd.view_model.facts.meters import counted_index, with_commit_meters
from learnetcd.view_model.focus.key_messages import (
    arrivals,
    deciding_arrivals,
    with_labeled_subjects,
)
from learnetcd.view_model.focus.nouns import colored, element_looks, link_words, names_in_frame
from learnetcd.view_model.model import Beat, Client, Frame, Message, Tile, map_frames
from learnetcd.view_model.model.ids import link_id
from learnetcd.view_model.model.sentence import Sentence


@dataclass(slots=True, kw_only=True)
class Focus:
    """What a caption is about, and what else the rules in `order` need to know."""

    entries: Sequence[Tile]
    subjects: Collection[str] = ()
    """Unlike a beat's own, these include elements that only an earlier frame draws."""
    messages: Collection[Message] = ()
    is_written: bool = False
    """Whether an author wrote the caption."""
    listed: Sequence[str] = ()
    """The names in the author's `*` line."""
    recent_requests: Callable[[], Sequence[Client]] = tuple
    keeps_response: bool = False
    """Whether an OK stays next to its entry."""
    shows_terms: bool = True


def with_subjects(beat: Beat, focus: Focus) -> Beat:
    """Link a caption to its picture, and fill in the `subjects` and `messages` of the focus."""
    listed = focus.listed
    after = replace(beat.after, arrived=arrivals(beat, preferred=() if listed else beat.subjects))
    names = names_in_frame(after, beat.subjects)
    looks = element_looks(after)
    caption = Sentence(beat.caption)
    if not caption.elements:
        caption = link_words(caption, names)
    subjects = [element for name in listed if name in names for element in names[name].elements]
    named = subjects or caption.elements
    arrived = tuple(message for message in after.arrived if f"message-{message.id}" in named)
    if subjects:
        looks = {element: looks[element] for element in subjects}
    elif beat.first <= beat.last:  # the opening shows the whole setting
        subjects = _computed_subjects(beat, caption, after)
        arrived = arrived or deciding_arrivals(beat, after.arrived, subjects)
        subjects += [f"message-{message.id}" for message in arrived]
    lost = tuple(message for message in after.lost if f"message-{message.id}" in subjects)
    subjects += [link_id(message.sender, message.receiver) for message in lost]
    drawn = {*element_looks(after), *(f"message-{flight.message.id}" for flight in beat.flights)}
    focus.subjects = subjects
    focus.messages = [
        message
        for message in moved_messages(beat)
        if focus.is_written or f"message-{message.id}" in subjects
    ]
    beat = map_frames(beat, lambda frame: replace(frame, lost=()))
    beat = replace(
        beat,
        caption=colored(caption, looks),
        subjects=tuple(subject for subject in dict.fromkeys(subjects) if subject in drawn),
        after=replace(beat.after, lost=lost, arrived=arrived),
    )
    return with_labeled_subjects(beat)


def moved_messages(beat: Beat) -> list[Message]:
    """The messages that leave, arrive or are lost in a beat."""
    return [
        flight.message for flight in beat.flights if flight.start == 0 or flight.fate != "travels"
    ]


def with_subject_entry(beat: Beat, focus: Focus) -> Beat:
    """Make the last entry in focus the beat's subject, which a leader that has it then counts."""
    tiles = focus.entries
    if not tiles:
        return beat
    entries = {(tile.index, tile.term) for tile in tiles}
    indexes = []
    counted = {}
    for leader in beat.after.members:
        own = [tile.index for tile in leader.log if (tile.index, tile.term) in entries]
        if leader.copies and own:
            indexes.append(own[-1])
            counted[leader.id] = counted_index(leader, own[-1])
    index = max(indexes, default=max(tile.index for tile in tiles))
    add_meters = partial(with_commit_meters, subjects=counted, committers=set(_committers(beat)))
    return replace(map_frames(beat, add_meters), subject_index=index)


def _committers(beat: Beat) -> Iterator[int]:
    """The members whose commit index advances while they lead."""
    for before, after in pairwise([beat.before, *(hop.after for hop in beat.hops)]):
        earlier = {member.id: member.commit_index for member in before.members}
        for member in after.members:
            if member.role == "leader" and member.commit_index > earlier.get(member.id, 0):
                yield member.id


def named_entries(beat: Beat, listed: Sequence[str]) -> list[Tile]:
    """The entries in the author's list, or else in the caption, or else in its evidence."""
    members = beat.after.members
    tiles = {f"entry-{member.id}-{tile.index}": tile for member in members for tile in member.log}
    names = names_in_frame(beat.after, beat.subjects)
    in_list = [element for name in listed if name in names for element in names[name].elements]
    in_caption = Sentence(beat.caption).elements or link_words(beat.caption, names).elements
    for elements in (in_list, in_caption, beat.subjects):
        if named := [tiles[element] for element in elements if element in tiles]:
            return named
    if beat.after.follows_requests and (carried := _carried_entries(beat)):
        return carried
    if beat.kind not in ("response", "notify"):
        return []
    earlier = _applied_entries(beat.before, beat.focus)
    return [tile for tile in _applied_entries(beat.after, beat.focus) if tile not in earlier]


def _carried_entries(beat: Beat) -> list[Tile]:
    """The last entry of each message that the caption is about, as its sender has it."""
    subjects = {*beat.subjects, *Sentence(beat.caption).elements}
    messages = (flight.message for flight in beat.flights)
    carried = {
        (message.sender, message.entry_indexes[-1], message.term)
        for message in messages
        if message.entry_indexes and f"message-{message.id}" in subjects
    }
    members = beat.after.members
    return [
        tile
        for member in members
        for tile in member.log
        if (member.id, tile.index, tile.term) in carried
    ]


def _applied_entries(frame: Frame, members: Collection[int]) -> list[Tile]:
    logs = (member.log for member in frame.members if member.id in members)
    return [tile for tiles in logs for tile in tiles if tile.applied]


def _computed_subjects(beat: Beat, caption: Sentence, after: Frame) -> list[str]:
    """The subjects of a beat for which the author has listed none."""
    subjects = [*caption.elements, *beat.subjects]
    if beat.written_caption:
        unmeant = set(_unmeant_entries(beat, caption))
        subjects = [subject for subject in subjects if subject not in unmeant]
    if beat.kind == "violation":
        subjects += _conflict(after)
    if beat.kind == "commit":  # the entry may be too far back for the frame, and so for its meter
        counting = {meter.id for meter in after.meters if not meter.reached}
        subjects = [subject for subject in subjects if subject not in counting]
    return subjects


def _unmeant_entries(beat: Beat, caption: Sentence) -> Iterator[str]:
    """The copies that an author's caption is not about, although its step may have changed them.

    A caption that names no entry may still describe one, but seldom a new leader's no-op.
    """
    names_entry = any(element.startswith("entry-") for element in caption.elements)
    describes_no_op = "empty entry" in beat.written_caption
    for member in beat.after.members:
        for tile in member.log:
            element = f"entry-{member.id}-{tile.index}"
            is_meant = describes_no_op if tile.is_no_op else not names_entry
            if not is_meant and element not in caption.elements:
                yield element


def _conflict(frame: Frame) -> Iterator[str]:
    """The evidence for a violation of safety: entries that differ, and rival leaders."""
    yield from (f"entry-{member.id}-{frame.diverges_at}" for member in frame.members)
    for member in frame.members:  # the committed entries after a conflict are lost with it
        later = (tile for tile in member.log if 0 < frame.diverges_at < tile.index)
        yield from (f"entry-{member.id}-{tile.index}" for tile in later if tile.is_committed)
    leaders = [member.id for member in frame.members if member.role == "leader"]
    if len(leaders) > 1:
        for leader in leaders:
            yield f"member-{leader}"
            yield f"meter-votes-{leader}"

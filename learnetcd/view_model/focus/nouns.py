"""Nouns: the words of a caption that name something in its picture.

A computed caption is composed from nouns. A written caption is plain text, in which a word is a
noun if it is exactly the name of an object: `S2`, `x=2`, `Ann`, or a key on a board.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from learnetcd.view_model.facts.log_columns import compacted_indexes, known_indexes
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model import Frame, Meter, Tile
from learnetcd.view_model.model.board import COMMITTED_MARK, Board
from learnetcd.view_model.model.sentence import (
    Look,
    Noun,
    Sentence,
    Suggestion,
    without_suggestion,
)

Names = Mapping[str, Noun]

STATUS_LOOKS: dict[str, Look] = {"leader": "leader", "candidate": "vote", "crashed": "fault"}
TONE_LOOKS: dict[str, Look] = {"good": "committed", "active": "entry", "bad": "fault"}


class Element(NamedTuple):
    """One object in the Raft picture."""

    id: str
    look: Look
    names: list[str]
    """What an author can call it."""


def link_words(text: str, names: Names, *, links_numbers: bool = False) -> Sentence:
    """Split plain text into words, and make nouns of those that are names."""
    parts: list[str | Noun] = []
    statement = without_suggestion(text)
    tokens = statement.split(" ")
    for token, following in zip(tokens, [*tokens[1:], ""], strict=True):
        word = token.rstrip(".,:;?!").removesuffix("'s")
        # A key may be named `a`. The next word tells it from the article.
        is_article = token in ("a", "A") and following not in ("and", "is", "to", "with")
        is_count = word.isdigit() and not links_numbers
        noun = word if is_article or is_count else names.get(word, word)
        if parts:
            parts.append(" ")
        parts += [noun, token.removeprefix(word)]
    return Sentence(*parts, Suggestion(text.removeprefix(statement)))


def names_in_frame(frame: Frame, subjects: Collection[str]) -> Names:
    """What an author can name in the Raft picture. `majority` is a meter of the `subjects`."""
    names: dict[str, list[str]] = {}
    for element in _elements(frame, subjects):
        for name in element.names:
            if name:
                names.setdefault(name, []).append(element.id)
    return {name: Noun(name, "plain", tuple(ids)) for name, ids in names.items()}


def names_on_board(board: Board) -> Names:
    """What an author can name on a board: its rows, and its tiles as `key=value` or `log's x`."""
    rows = {row.id: row for row in board.rows}
    names = {row.label: Noun(row.label, "plain", (row.id,)) for row in rows.values()}
    for tile in board.tiles:
        row = rows[tile.row]
        name = tile.text.removeprefix(f"{row.label}=").removesuffix(COMMITTED_MARK)
        if row.is_code:
            name = f"{row.label}={name}"
        owner, _, _ = row.label.partition(",")
        words = {f"{owner}'s {name}"}
        if "=" in name:
            words.add(name)
        if row.is_code and tile.style == "dashed":  # scenes call "key deleted" just `x=deleted`
            brief = f"{row.label}={Label(tile.text).abbreviated}"
            words |= {brief, f"{owner}'s {brief}"}
        if row.id == "events":  # a v2 event also goes by the last part of its key
            key, equals, value = name.partition("=")
            brief = key.rpartition("/")[2] + equals + value
            words.add(f"{owner}'s {brief}")
            if equals:
                words.add(brief)
        if (label := Label(tile.text)).verb == "got":  # a read has a value
            words.add(Label(*label.parts[1:]))
        for word in words:
            others = names[word].elements if word in names else ()
            names[word] = Noun(word, TONE_LOOKS.get(tile.tone, "plain"), (*others, tile.id))
    return names


def colored(sentence: Sentence, looks: Mapping[str, Look]) -> Sentence:
    """Give each noun the look of its objects. One whose objects have none is plain text."""

    def color(part: str | Noun) -> str | Noun:
        if not isinstance(part, Noun):
            return part
        elements = tuple(element for element in part.elements if element in looks)
        if not elements:
            return part.text
        # An entry is committed as soon as one member knows it to be.
        is_committed = any(looks[element] == "committed" for element in elements)
        return replace(
            part, look="committed" if is_committed else looks[elements[0]], elements=elements
        )

    return Sentence(*map(color, sentence.parts))


def element_looks(frame: Frame) -> dict[str, Look]:
    """The look of each element of a frame."""
    return {element.id: element.look for element in _elements(frame, subjects=())}


def _elements(frame: Frame, subjects: Collection[str]) -> Iterator[Element]:
    yield from _member_elements(frame)
    yield from _message_elements(frame)
    for meter in frame.meters:
        yield _meter_element(meter, subjects)
    for link in frame.links:
        yield Element(f"link-{link.a}-{link.b}", "plain", [f"S{link.a}-S{link.b}"])
    latest = {client.name: client for client in frame.clients}
    for client in frame.clients:
        names = [client.name] if client == latest[client.name] else []
        yield Element(f"client-{client.id}", "plain", names)


def _member_elements(frame: Frame) -> Iterator[Element]:
    for member in frame.members:
        member_look = STATUS_LOOKS.get(member.status, "member")
        yield Element(f"member-{member.id}", member_look, [member.name])
        if member.snapshot_index and compacted_indexes(member, known_indexes(frame)):
            yield Element(f"snapshot-{member.id}", "plain", [])
        for tile in member.log:
            names = [tile.text, tile.was, f"{member.name}'s {tile.text}", f"{member.name}'s log"]
            yield Element(f"entry-{member.id}-{tile.index}", _look_of(tile), names)


def _look_of(tile: Tile) -> Look:
    if tile.was:  # a caption may name the new entry, or the one that it has replaced
        return "plain"
    if tile.conflicts:
        return "fault"
    return "committed" if tile.state == "committed" else "entry"


def _message_elements(frame: Frame) -> Iterator[Element]:
    texts = [tile.text for member in frame.members for tile in member.log]
    for message in (*frame.messages, *frame.lost):
        if not message.label:
            yield Element(f"message-{message.id}", "plain", [])
            continue
        low, high = sorted((message.sender, message.receiver))
        names = [f"S{low}-S{high}"]
        # A lost write is evidence only if it explains why at most one log has that write.
        is_evidence = message not in frame.lost or texts.count(message.label) < 2
        if is_evidence and message.kind in ("entry", "request"):
            names.append(message.label)
        yield Element(f"message-{message.id}", "entry", names)
    for message in frame.arrived:
        yield Element(f"message-{message.id}", "plain", [f"S{message.sender}>S{message.receiver}"])


def _meter_element(meter: Meter, subjects: Collection[str]) -> Element:
    names = [f"S{meter.owner}'s {meter.kind}"]
    is_counting = not meter.reached and f"member-{meter.owner}" in subjects
    if meter.id in subjects or is_counting:
        names.append("majority")
    if meter.kind == "votes":
        return Element(meter.id, "vote", names)
    if meter.reached:
        return Element(meter.id, "committed", names)
    return Element(meter.id, "entry", names)

"""Nouns: the words of a caption that name something in its picture.

A computed caption is composed from nouns. A written caption is plain text, in which a word is a
noun if it is exactly the name of an object: `S2`, `x=2`, `Ann`, or a key on a board.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from learnetcd.core.tracing import member_name
from learnetcd.stage.board import Board
from learnetcd.stage.model import Frame
from learnetcd.stage.sentence import Actor, Look, Noun, Sentence

Names = Mapping[str, Noun]

STATUS_LOOKS: dict[str, Look] = {"leader": "leader", "candidate": "vote", "crashed": "fault"}
TONE_LOOKS: dict[str, Look] = {"good": "committed", "active": "entry", "bad": "fault"}


class CaptionSubject(Actor):
    """Members in a sentence: `S1`, `S1 and S3`, `S1, S2 and S3`, or `4 members`."""

    def __init__(self, *members: int) -> None:
        """The members may come in any order, and more than once."""
        self.members = tuple(sorted(set(members)))
        ids = tuple(f"member-{member}" for member in self.members)
        parts: list[str | Noun] = []
        for member, id_ in zip(self.members, ids, strict=True):
            separator = "" if id_ == ids[0] else " and " if id_ == ids[-1] else ", "
            parts += [separator, Noun(member_name(member), "member", (id_,))]
        if len(ids) > 3:
            parts = [Noun(f"{len(ids)} members", "member", ids)]
        super().__init__(Sentence(*parts), is_plural=len(ids) > 1)


def link_words(text: str, names: Names, *, links_numbers: bool = False) -> Sentence:
    """Split plain text into words, and make nouns of those that are names."""
    parts: list[str | Noun] = []
    tokens = text.split(" ")
    for token, following in zip(tokens, [*tokens[1:], ""], strict=True):
        word = token.rstrip(".,:;?!").removesuffix("'s")
        is_article = token in ("a", "A") and following not in ("and", "is", "to", "with")
        is_count = word.isdigit() and not links_numbers
        noun = word if is_article or is_count else names.get(word, word)
        parts += [" " if parts else "", noun, token.removeprefix(word)]
    return Sentence(*parts)


def names_in_frame(frame: Frame, subjects: Collection[str]) -> Names:
    """What an author can name in the Raft picture. `majority` is a meter of the `subjects`."""
    names: dict[str, list[str]] = {}
    for element, _, words in _elements(frame, subjects):
        for word in filter(None, words):
            names.setdefault(word, []).append(element)
    return {name: Noun(name, "plain", tuple(ids)) for name, ids in names.items()}


def names_on_board(board: Board) -> Names:
    """What an author can name on a board: its rows, and its tiles as `key=value` or `log's x`."""
    names = {row.label: Noun(row.label, "plain", (row.id,)) for row in board.rows}
    rows = {row.id: row for row in board.rows}
    for tile in board.tiles:
        row = rows[tile.row]
        name = f"{row.label}=" * row.is_code + tile.text.removeprefix(f"{row.label}=")
        values = {name, name.removeprefix("got ")} if "=" in name else set()  # a read has a value
        for word in {f"{row.label.partition(',')[0]}'s {name}", *values}:
            others = names[word].elements if word in names else ()
            names[word] = Noun(word, TONE_LOOKS.get(tile.tone, "plain"), (*others, tile.id))
    return names


def colored(sentence: Sentence, looks: Mapping[str, Look]) -> Sentence:
    """Give each noun the look of its objects. One whose objects have none is plain text."""

    def part(noun: Noun) -> str | Noun:
        elements = tuple(element for element in noun.elements if element in looks)
        # An entry is green as soon as one member knows that it is committed.
        found = sorted((looks[id_] for id_ in elements), key=lambda look: look != "committed")
        return replace(noun, look=found[0], elements=elements) if elements else noun.text

    return Sentence(*(part(one) if isinstance(one, Noun) else one for one in sentence.parts))


def element_looks(frame: Frame) -> dict[str, Look]:
    """The look of each element of a frame."""
    return {element: look for element, look, _ in _elements(frame, ())}


def _elements(frame: Frame, subjects: Collection[str]) -> Iterator[tuple[str, Look, list[str]]]:
    """Each element of a frame, with its look and its names."""
    for one in frame.members:
        yield f"member-{one.id}", STATUS_LOOKS.get(one.status, "member"), [one.name]
        for tile in one.log:
            look: Look = "committed" if tile.state == "committed" and not tile.was else "entry"
            words = [tile.text, tile.was, f"{one.name}'s {tile.text}", f"{one.name}'s log"]
            yield f"entry-{one.id}-{tile.index}", look, words
    texts = [tile.text for one in frame.members for tile in one.log]
    for message in (*frame.messages, *frame.lost):
        # A lost write is evidence only if it explains why at most one log has that write.
        is_news = message not in frame.lost or texts.count(message.label) < 2
        write = message.label if is_news and message.kind in ("entry", "request") else ""
        link = "S{}-S{}".format(*sorted((message.sender, message.receiver))) * bool(message.label)
        yield f"message-{message.id}", "entry" if message.label else "plain", [write, link]
    for message in frame.arrived:
        yield f"message-{message.id}", "plain", [f"S{message.sender}>S{message.receiver}"]
    for meter in frame.meters:
        look = "committed" if meter.reached else "entry"
        is_meant = meter.id in subjects or (
            not meter.reached and f"member-{meter.owner}" in subjects
        )
        words = [f"S{meter.owner}'s {meter.kind}", "majority" * is_meant]
        yield meter.id, "vote" if meter.kind == "votes" else look, words
    yield from ((f"link-{k.a}-{k.b}", "plain", [f"S{k.a}-S{k.b}"]) for k in frame.links)
    latest = {client.name: client for client in frame.clients}.values()
    yield from ((f"client-{c.id}", "plain", [c.name] * (c in latest)) for c in frame.clients)

"""The phrases of which captions are made."""

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple, cast

from learnetcd.tiny.raft import Entry
from learnetcd.tiny_stepper.drawing.frames.drawing import (
    MEMBER_VERBS,
    NOUNS,
    command_text,
    message_kind_and_label,
)
from learnetcd.tiny_stepper.drawing.frames.tree_labels import CATCH_UP
from learnetcd.tiny_stepper.drawing.frames.v3_labels import question_name
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.loading.sources import IDS
from learnetcd.tiny_stepper.simulator.world import Packet
from learnetcd.view_model import wording
from learnetcd.view_model.labels import Label, fit_label, key_label
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd.view_model.model.ids import message_id
from learnetcd.view_model.model.kinds import Topic
from learnetcd.view_model.model.occurrences import MessageKind
from learnetcd.view_model.model.reason import join_sentences
from learnetcd.view_model.model.sentence import MAX_LABEL_WIDTH, Noun, Sentence, Value, compose
from learnetcd.view_model.wording import CaptionSubject

KNOWN_VERBS = (
    "get", "delete", "txn", "compact", "grant", "renew", "revoke", "mkdir", "setdir", "updatedir",
)  # fmt: skip
MAX_PAIR_LENGTH = 20
"""Two entries whose names are longer than this are only counted."""

QUESTION_NOUNS = {
    "ConfirmLeader": "a question",
    "ConfirmLeaderReply": "a confirmation",
    "ForwardRead": "a read request",
    "ForwardReadReply": "a read index",
    "ForwardLeases": "a renewal",
    "ForwardLeasesReply": "a reply",
}
"""The messages of `tiny/v3/messages.py`."""
CLUSTER_NOUNS = {"Ping": "a ping", "Pong": "a reply", "Removed": "a notice of removal"}
"""Those of `tiny/cluster/`."""
ASKS = {
    "ConfirmLeader": "asks {} whether it still leads",
    "ForwardRead": "asks {} for a read index",
    "ForwardLeases": "forwards the renewal to {}",
}


class Statement(NamedTuple):
    """A sentence without its subject, so that a round can say it of several members."""

    topic: Topic
    template: str
    values: Mapping[str, object]
    tells: tuple[str, ...] = ()
    """The kinds of change that it covers (see `changes`)."""
    entries: Sequence[Entry] = ()

    def about(self, *names: str) -> Sentence:
        """The sentence, with these members as `who`."""
        who = members(*names)
        values: dict[str, object] = {"who": who, "they": "they" if who.is_plural else "it"}
        if self.entries:
            named = entries_noun(self.entries, names)
            values |= {
                "entry": named,
                "entries": named,
                "them": "them" if self.entries[1:] else "it",
            }
        return compose(self.template, **cast(dict[str, Value], values | dict(self.values)))


class Words(NamedTuple):
    """What a beat says."""

    caption: str
    rule: str = ""
    """How our code works in general. An edit may have made it false."""
    label: str = ""
    topic: Topic = ""
    statement: Statement | None = None
    """What a round says in place of the caption."""
    facts: tuple[str, ...] = ()
    """Sentences about this step, which are true of whatever code has run."""

    @property
    def why(self) -> str:
        """The beat's reason."""
        return join_sentences(self.rule, *self.facts)

    def given(self, *facts: str) -> Words:
        """The same words, with more facts. An empty one is left out."""
        return self._replace(facts=(*self.facts, *filter(None, facts)))


def members(*names: str) -> CaptionSubject:
    """Some members in a sentence."""
    return CaptionSubject(*(IDS[name] for name in names))


def entries_noun(entries: Sequence[Entry], holders: Iterable[str]) -> Noun:
    """Some entries in the logs of some members."""
    tiles = (f"entry-{IDS[name]}-{entry.index}" for name in holders for entry in entries)
    return Noun(entries_text(entries), "entry", tuple(tiles))


def message_noun(packet: Packet, text: str = "") -> Noun:
    """Words that name a message, by default `vote request`."""
    text = text or noun(packet).removeprefix("a ").removeprefix("an ")
    return Noun(text, "entry", (element_of(packet),))


def element_of(packet: Packet) -> str:
    """A message's ID as a subject of a beat."""
    link = IDS[packet.message.sender], IDS[packet.message.receiver]
    return f"message-{message_id(*link, packet.number, 0)}"


def name_message(packet: Packet) -> Sentence:
    """`S1's vote`."""
    return compose("{0:'s} {1}", members(packet.message.sender), message_noun(packet))


def arrival_template(step: Step) -> str:
    """The start of a caption. A message from the inbox has arrived in an earlier step."""
    return "{message} leaves the inbox" if step.gate else wording.ARRIVES


def receivers_of(step: Step, kind: MessageKind) -> list[str]:
    """The members to which a step sends a kind of message."""
    return [packet.message.receiver for packet in step.shown if kind_of(packet) == kind]


def sends_text(step: Step) -> str:
    """Name one kind of message, preferably not a heartbeat, and to a running member."""
    packets = [packet for packet in step.shown if not packet.is_heartbeat] or step.shown
    what = noun(max(packets, key=lambda packet: step.after[packet.message.receiver].is_up))
    receivers = {packet.message.receiver for packet in packets if noun(packet) == what}
    return f"sends {what} to {listed(sorted(receivers))}"


def asks_text(step: Step) -> str:
    """`asks S1 for a read index`, or "" if a v3 member has sent no question."""
    messages = [packet.message for packet in step.shown]
    for name, template in ASKS.items():
        if asked := {one.receiver for one in messages if question_name(one.body) == name}:
            return template.format(listed(sorted(asked)) if len(asked) < 3 else "the others")
    return ""


def kind_of(packet: Packet) -> str:
    """How a message is drawn."""
    kind, _ = message_kind_and_label(packet.message)
    return kind


def is_added(packet: Packet) -> bool:
    """Whether a message is one that the tiny edition does not have."""
    return kind_of(packet) == "other" and type(packet.message.body).__name__ != "ForwardProposal"


def noun(packet: Packet) -> str:
    """`a vote request`, or the name of an added message."""
    kind, label = message_kind_and_label(packet.message)
    if kind == "ack" and packet.answers_heartbeat:
        return "a heartbeat reply"
    if question := QUESTION_NOUNS.get(question_name(packet.message.body)):
        return question
    if known := CLUSTER_NOUNS.get(type(packet.message.body).__name__):
        return known
    return label if is_added(packet) else NOUNS.get(kind, "a forwarded request")


def message_text(step: Step, packet: Packet) -> str:
    """A message's fields, and its term if that is not its receiver's."""
    message = packet.message
    text = f"The message is {message.body}."
    if message.term != step.old.term:
        text += f" It carries term {message.term}, and found {step.name} in term {step.old.term}."
    return text


def command_noun(command: str) -> str:
    """`x=1`, `the read` or `the delete of x`."""
    if not command:
        return "the no-op"
    label = Label(command_text(command))
    if label.verb == "delete":
        return f"the delete of {short(key_label(label.key))}"
    if label.verb == "get":
        return "the catch-up read" if label == CATCH_UP else "the read"
    if label.verb == "sync" and not label.key:  # a copy's own `sync` may name a key
        return "the sync"
    return f'"{short(label)}"' if is_added_command(command) else short(label)


def is_added_command(command: str) -> bool:
    """Whether a command is something other than a put, a get, a delete or the no-op."""
    label = Label(command_text(command))
    return bool(command) and not label.pairs and label.verb not in KNOWN_VERBS


def entries_text(entries: Sequence[Entry]) -> str:
    """`x=1`, `x=1 and y=2`, or `3 entries`."""
    nouns = [command_noun(entry.command) for entry in entries[:3]]
    if len(nouns) == 1:
        return nouns[0]
    is_pair = len(nouns) == len(set(nouns)) == 2 and len(listed(nouns)) <= MAX_PAIR_LENGTH
    return listed(nouns) if is_pair else f"{len(entries)} entries"


def is_read(entry: Entry) -> bool:
    """Whether an entry is a quorum read."""
    return Label(command_text(entry.command)).verb == "get"


def writes_among(entries: Sequence[Entry]) -> list[Entry]:
    """The entries that are neither no-ops nor reads, nor about the members."""
    commands = (entry for entry in entries if entry.command and not is_read(entry))
    return [one for one in commands if Label(command_text(one.command)).verb not in MEMBER_VERBS]


def writes_text(entries: Sequence[Entry]) -> str:
    """Name only the writes among some entries, if there are any."""
    return entries_text(writes_among(entries) or entries)


def first_that_fits(*captions: str) -> str:
    """The first of some wordings that is short enough for a caption, or else the last."""
    return next(
        (caption for caption in captions if len(caption.split()) <= MAX_CAPTION_WORDS), captions[-1]
    )


def short(text: str) -> str:
    """A label at the length that it has in a caption."""
    return fit_label(text, MAX_LABEL_WIDTH)


def listed(names: Iterable[str]) -> str:
    """`S1, S2 and S3`."""
    *others, last = names
    return f"{', '.join(others)} and {last}" if others else last

"""The parts from which captions are built."""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from learnetcd.etcd.member.api_v3.v3_request import V3Command, V3Request
from learnetcd.etcd.member.command import decode_command
from learnetcd.etcd.raft.entry import Entry
from learnetcd.etcd.wire.rpcpb.kv import TxnRequest
from learnetcd.stepping.labels.entries import entry_label
from learnetcd.stepping.labels.requests import short_request_label
from learnetcd.stepping.session.build_views.request_outcomes import entry_request_id
from learnetcd.stepping.simulator.network import Packet
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.captions.evidence import entry_ids
from learnetcd.stepping.stage.frames.meters import voters_in
from learnetcd.view_model.labels import Label, width_in_cells
from learnetcd.view_model.model.ids import message_id
from learnetcd.view_model.model.reason import Reason
from learnetcd.view_model.model.sentence import Actor, Noun, Sentence, compose

BOTH_MAJORITIES = "it needs both the old and the new majority."

RECENT_REQUESTS = 100

OPERATION_NOUNS = {
    "txn": "the transaction",
    "grant": "the lease grant",
    "revoke": "the revocation",
    "keep alive": "the renewal",
    "get TTL": "the TTL query",
    "compact": "the compaction",
    "joint change": "the membership change",
}
"""Nouns for the requests and entries whose own label does not fit into a sentence, by verb."""

DELETION = "the deletion"

OBJECT_NOUNS = {
    "create object": "the new ",
    "update object": "the update of ",
    "delete object": "the deletion of ",
}
"""What replaces the verb in the write of a Kubernetes object: `the new Pod web`."""

MAX_PAIR_WIDTH = 44
"""Two entries that are wider together are only counted."""


class Caption(NamedTuple):
    """What to say about a beat."""

    sentence: str
    reason: Reason
    label: str = ""
    """A few words for the scrubber."""
    evidence: tuple[str, ...] = ()
    """The elements to emphasize, besides those that the sentence names."""


def say(
    template: str, reason: Reason, *, label: str = "", **values: Actor | Noun | str | int
) -> Caption:
    """Fill in a template, as `compose` does.

    >>> say("{who} {who:vote} for {whom}.", Reason("vote"), who=Actor("S1"), whom="S2").sentence
    'S1 votes for S2.'
    """
    return Caption(compose(template, **values), reason, label)


def is_joint(world: World, member: int) -> bool:
    """Whether a member needs the majorities of two configurations."""
    return len(voters_in(world, member)) > 1


def messages_noun(words: str, packets: Iterable[Packet]) -> Noun:
    """Words that name some messages."""
    return Noun(words, "entry", tuple(f"message-{message_id(*packet.key)}" for packet in packets))


def entries_noun(world: World, members: Sequence[int], first: int, last: int) -> Noun:
    """A range of entries in the logs of some members: `x=1`, `x=1 and x=2`, or `3 entries`."""
    tiles = entry_ids(members, first, last)
    oldest = _describe_index(world, members[0], first)
    if first == last:
        return Noun(oldest, "entry", tiles)
    newest = _describe_index(world, members[0], last)
    both = Label(oldest, " and ", newest)
    is_short = Sentence(both).word_count <= 4 and width_in_cells(both) <= MAX_PAIR_WIDTH
    if last == first + 1 and oldest != newest and is_short:
        return Noun(both, "entry", tiles)
    return Noun(f"{last - first + 1} entries", "entry", tiles)


def pronoun(first: int, last: int) -> str:
    """The pronoun for a range of entries."""
    return "it" if first == last else "them"


def _describe_index(world: World, member: int, index: int) -> str:
    """`x=1`, `the no-op`, or `entry 3`."""
    if not world.alive(member):
        return f"entry {index}"
    log = world.member(member).raft.log
    if not log.first_index <= index <= log.last_index:
        return f"entry {index}"
    noun = describe_entry(log.entry(index), world)
    is_generic = noun in (DELETION, *OPERATION_NOUNS.values())
    if (
        is_generic
        and index > log.first_index
        and describe_entry(log.entry(index - 1), world) == noun
    ):
        return f"entry {index}"  # "the deletion" would be taken for the one before it
    return noun


def describe_entry(entry: Entry, world: World) -> str:
    """An entry in a sentence: `x=1`, `the no-op`, `the transaction`."""
    if not isinstance(entry.payload, bytes):
        return "the membership change"
    if not entry.payload:
        return "the no-op"
    label = entry_label(entry)
    if label.verb == "publish":
        return f"the {label} entry"
    if label.verb == "delete":
        return DELETION
    if label.verb in OBJECT_NOUNS:
        return _describe_object_write(entry.payload)
    return describe_operation(label, entry_request_id(entry), world)


def _describe_object_write(payload: bytes) -> Label:
    """An entry's label is too short for a sentence: that of a Deployment lacks its kind."""
    command = decode_command(payload)
    assert isinstance(command, V3Command), "Kubernetes uses only the v3 API"
    label = short_request_label(command.request)
    _, *parts = label.parts
    without_namespace = (part for part in parts if not (part.short == "" and "/" in part.text))
    return Label(OBJECT_NOUNS[label.verb], *without_namespace)


def describe_operation(label: Label, request_id: int, world: World) -> str:
    """Fit the label of a request or an entry into a sentence."""
    if label.verb == "txn":
        return name_transaction(request_id, world)
    return OPERATION_NOUNS.get(label.verb, label.without_options)


def name_transaction(request_id: int, world: World) -> str:
    """`the transaction`, or once a run has several, the label of its entry: `txn x=1`."""
    record = world.clients.get(request_id)
    for other in world.clients.latest(RECENT_REQUESTS):
        match other.request:
            case V3Request(TxnRequest()) if record and other.request_id != request_id:
                label = short_request_label(record.request)
                return label if label.key else OPERATION_NOUNS["txn"]
    return OPERATION_NOUNS["txn"]

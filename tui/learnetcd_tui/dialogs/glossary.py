"""The glossary, with an example of each term that the current run has.

in this run
  next index     The index of the next entry that the leader will send ...
                 Here: S2, for S1: match 3, next 4.
other terms
  snapshot       A copy of the whole store at one log index. ...
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from typing import NamedTuple

from learnetcd.controller.glossary import ALIASES, ENTRIES
from learnetcd.controller.lists import Row
from learnetcd.controller.target import Target
from learnetcd.controller.view_state import ViewState
from learnetcd.session.views import MemberView


class Example(NamedTuple):
    """Where the run shows a term."""

    tab: str
    target: Target | None
    """What to select."""
    description: str


def glossary_rows(examples: Mapping[str, Example]) -> list[Row]:
    """List all terms, starting with those that have an example."""
    here = []
    others = []
    for entry in ENTRIES:
        if example := examples.get(entry.name):
            text = f"{entry.meaning} Here: {example.description}."
            here.append(Row(entry.name, "", text, "in this run", entry.keywords))
        else:
            others.append(Row(entry.name, "", entry.meaning, "other terms", entry.keywords))
    return here + others


def find_examples(state: ViewState) -> dict[str, Example]:
    """Find an example of each term that has one, by its headword."""
    return {ALIASES.get(term, term): example for term, example in _terms(state)}


def _terms(state: ViewState) -> Iterator[tuple[str, Example]]:
    view = state.view
    for member in view.members:
        yield from _member_terms(state, member)
    for packet in view.packets:
        sender, receiver = map(state.name_of, packet.link)
        description = f"the message {sender}→{receiver} in flight"
        example = Example("messages", Target.of_packet(packet), description)
        yield packet.kind, example
        if packet.kind == "vote request":
            yield "leader election", example
            yield "RequestVote", example
        if packet.kind == "append reply":
            yield "acknowledge", example
    for client in view.clients:
        example = Example(
            "clients", Target("client", index=client.id), f"c{client.id} {client.text}"
        )
        yield "client", example
        if client.outcome == "watching":
            yield "watch", example
    if state.invariants:
        description = f"{len(state.invariants)} are checked after each step"
        yield "invariant", Example("safety", None, description)
    yield "cluster", Example("members", None, ", ".join(member.name for member in view.members))


def _member_terms(state: ViewState, member: MemberView) -> Iterator[tuple[str, Example]]:
    yield from _role_terms(state, member)
    yield from _log_terms(state, member)
    yield from _store_terms(member)


def _locate(
    member: MemberView,
    description: str,
    kind: str = "member",
    tab: str = "members",
    index: int = 0,
) -> Example:
    target = Target(kind, member=member.id, index=index)
    return Example(tab, target, f"{member.name}, {description}")


def _role_terms(state: ViewState, member: MemberView) -> Iterator[tuple[str, Example]]:
    example = partial(_locate, member)
    yield "member", example("with its own log, disk and store")
    yield "term", example(f"term {member.term}", "term", index=member.term)
    yield member.role, example(f"{member.role} of term {member.term}")
    if member.vote:
        yield "vote", example(f"voted for {state.name_of(member.vote)}", "vote")
    if member.timer is not None:
        fires = example(
            f"its {member.timer.kind} timer fires in {member.timer.fires_in_ms} ms", "timer"
        )
        yield "timer", fires
        if member.timer.kind == "election":
            yield "election timeout", fires
        else:
            yield "heartbeat", fires
    if member.votes:
        yield "majority", example(f"needs {member.votes_needed} votes", "vote")
        yield "quorum", example(f"needs {member.votes_needed} votes", "vote")
    for peer in member.peers:
        progress = (
            f"for {state.name_of(peer.member)}: match {peer.match_index}, next {peer.next_index}"
        )
        for term in ("match index", "next index", "peer"):
            yield term, example(progress)


def _log_terms(state: ViewState, member: MemberView) -> Iterator[tuple[str, Example]]:
    example = partial(_locate, member)

    def at_entry(description: str, index: int) -> Example:
        return example(description, "entry", "log", index)

    if last := member.last_index:
        yield "log", at_entry(f"entries {member.first_index} to {last}", last)
        yield "entry", at_entry(f"entry {last}", last)
        yield "index", at_entry(f"its last entry has the index {last}", last)
        yield "WAL", example("the records on its disk", tab="disk")
        yield "hard state", example("the records on its disk", tab="disk")
    if index := member.durable_index:
        yield "durable", at_entry(f"on disk up to entry {index}", index)
    if index := member.commit_index:
        yield "commit index", at_entry(f"committed {index}", index)
        yield "commit", at_entry(f"committed {index}", index)
    if index := member.applied_index:
        yield "apply", at_entry(f"applied up to entry {index}", index)
        yield "store", example("its keys", tab="store")
        if state.view.api == "v2":
            yield "etcd index", example("the first line of its v2 keys", tab="store")


def _store_terms(member: MemberView) -> Iterator[tuple[str, Example]]:
    example = partial(_locate, member)
    v3_store = member.v3_store(1)  # limited to one key, since no term needs the keys
    if (revision := v3_store.revision) > 1:
        yield "revision", example(f"revision {revision}", "revision", "store", revision)
    for term, is_visible in (
        ("lease", v3_store.leases),
        ("compaction", v3_store.compacted),
        ("transaction", v3_store.branch),
    ):
        if is_visible:
            yield term, example("its v3 store", tab="store")
    if member.snapshot_index:
        yield "snapshot", example(f"a snapshot up to entry {member.snapshot_index}")

"""The glossary overlay: each term, and where an example of it is currently visible.

    visible now
      next index     The index of the next entry that the leader will send ...
                     Here: S2, match→next S1:3→4
    other terms
      snapshot       A copy of the whole store at one log index. ...

Enter jumps to that example, so users learn each term in the context of their own run.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from typing import NamedTuple

from learnetcd.controller.glossary import ALIASES, ENTRIES, Entry
from learnetcd.controller.lists import Row
from learnetcd.session.views import MemberView
from learnetcd_tui.canvas import Target
from learnetcd_tui.overlays.list_overlay import ListOverlay
from learnetcd_tui.panes import flight
from learnetcd_tui.picture import Picture

HERE = "visible now"
ELSEWHERE = "other terms"


class TermLocation(NamedTuple):
    """Where an example of a term is visible."""

    pane: str
    target: Target | None
    """The target to select there."""
    description: str


def glossary(picture: Picture, go: Callable[[TermLocation], None]) -> ListOverlay:
    """List all terms, starting with those that are currently visible."""
    locations = {ALIASES.get(term, term): location for term, location in term_locations(picture)}

    def go_to_term(term: str) -> None:
        if term in locations:
            go(locations[term])

    def make_row(entry: Entry) -> Row:
        location = locations.get(entry.name)
        if location is None:
            return Row(entry.name, "", entry.meaning, ELSEWHERE, entry.keywords)
        text = f"{entry.meaning} Here: {location.description}."
        return Row(entry.name, "", text, HERE, entry.keywords)

    rows = sorted(map(make_row, ENTRIES), key=lambda row: row.group != HERE)
    return ListOverlay("Glossary", rows, go_to_term)


def term_locations(picture: Picture) -> Iterator[tuple[str, TermLocation]]:
    """Yield each visible term with its location; for repeated terms, the last one wins."""
    view = picture.view
    for member in view.members:
        yield from member_terms(picture, member)
    for packet in view.packets:
        sender, receiver = map(picture.name_of, packet.link)
        description = f"the message {sender}→{receiver} in flight"
        location = TermLocation("flight", flight.click_target(packet), description)
        yield packet.kind, location
        if packet.kind == "vote request":
            yield "leader election", location
            yield "RequestVote", location
        if packet.kind == "append reply":
            yield "acknowledge", location
    for client in view.clients:
        target = Target("client", index=client.id)
        yield "client", TermLocation("clients", target, f"c{client.id} {client.text}")
        if client.outcome == "watching":
            yield "watch", TermLocation("clients", target, f"c{client.id} {client.text}")
    if picture.invariants:
        count = len(picture.invariants)
        yield "invariant", TermLocation("safety", None, f"{count} are checked after each step")
    everyone = ", ".join(member.name for member in view.members)
    yield "cluster", TermLocation("members", None, everyone)


def member_terms(picture: Picture, member: MemberView) -> Iterator[tuple[str, TermLocation]]:
    """Yield the terms that a member's rows illustrate."""
    yield from _role_terms(picture, member)
    yield from _log_terms(picture, member)
    yield from _store_terms(member)


def _locate(
    member: MemberView,
    description: str,
    kind: str = "member",
    pane: str = "members",
    index: int = 0,
) -> TermLocation:
    target = Target(kind, member=member.id, index=index)
    return TermLocation(pane, target, f"{member.name}, {description}")


def _role_terms(picture: Picture, member: MemberView) -> Iterator[tuple[str, TermLocation]]:
    make_location = partial(_locate, member)
    yield "member", make_location("with its own row, disk and store")
    yield "term", make_location(f"term {member.term}", "term", index=member.term)
    yield member.role, make_location(f"{member.role} of term {member.term}")
    if member.vote:
        yield "vote", make_location(f"voted for {picture.name_of(member.vote)}", "vote")
    if member.timer is not None:
        fires = make_location(
            f"its {member.timer.kind} timer fires in {member.timer.fires_in_ms} ms", "timer"
        )
        yield "timer", fires
        if member.timer.kind == "election":
            yield "election timeout", fires
        else:
            yield "heartbeat", fires
    if member.votes:
        yield "majority", make_location(f"needs {member.votes_needed} votes", "vote")
        yield "quorum", make_location(f"needs {member.votes_needed} votes", "vote")
    for peer in member.peers:
        progress = f"match→next {picture.name_of(peer.member)}:{peer.match_index}→{peer.next_index}"
        for term in ("match index", "next index", "peer"):
            yield term, make_location(progress)


def _log_terms(picture: Picture, member: MemberView) -> Iterator[tuple[str, TermLocation]]:
    make_location = partial(_locate, member)

    def at_entry(description: str, index: int) -> TermLocation:
        return make_location(description, "entry", index=index)

    if last := member.last_index:
        yield "log", at_entry(f"entries {member.first_index} to {last}", last)
        yield "entry", at_entry(f"entry {last}", last)
        yield "index", at_entry(f"the number {last} above its last entry", last)
        yield "WAL", make_location("the records on its disk", pane="disk")
        yield "hard state", make_location("the records on its disk", pane="disk")
    if index := member.durable_index:
        yield "durable", at_entry(f"▪ at entry {index}", index)
    if index := member.commit_index:
        yield "commit index", at_entry(f"committed {index}", index)
        yield "commit", at_entry(f"committed {index}", index)
    if index := member.applied_index:
        yield "apply", at_entry(f"█ at entry {index}", index)
        if picture.view.api == "v2":
            yield "store", make_location("its keys", pane="keys")
            yield "etcd index", make_location("the first line of its v2 keys", pane="keys")
        else:
            yield "store", make_location("its keys", pane="v3")


def _store_terms(member: MemberView) -> Iterator[tuple[str, TermLocation]]:
    make_location = partial(_locate, member)
    v3_store = member.v3_store(1)  # limited to one key, since no term needs the keys
    if (revision := v3_store.revision) > 1:
        yield "revision", make_location(f"revision {revision}", "revision", "v3", revision)
    for term, is_visible in (
        ("lease", v3_store.leases),
        ("compaction", v3_store.compacted),
        ("transaction", v3_store.branch),
    ):
        if is_visible:
            yield term, make_location("its v3 store", pane="v3")
    if member.snapshot_index:
        yield "snapshot", make_location(f"≡ up to entry {member.snapshot_index}")

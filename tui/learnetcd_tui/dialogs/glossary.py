"""The glossary, with an example of each term that the current run has.

in this run
  next index     The index of the next entry that the leader will send ...
                 Here: S2, for S1: match 3, next 4.
other terms
  snapshot       A copy of the whole store at one log index. ...
"""

from collections.abc import Iterator, Mapping
from functools import partial
from typing import NamedTuple

from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.views import ClusterView, MemberView
from learnetcd.stepping.stage.frames.messages import packet_target
from learnetcd.util.text import member_name
from learnetcd.view_model.target import Target
from learnetcd.views.controller.glossary import ALIASES, ENTRIES
from learnetcd.views.controller.menu.item import ListRow


class Example(NamedTuple):
    """Where the run shows a term."""

    tab: str
    target: Target | None
    """What to select."""
    description: str


Terms = Iterator[tuple[*tuple[str, ...], Example]]
"""Terms, followed by the example that they share. A later example replaces an earlier one."""


def glossary_rows(examples: Mapping[str, Example]) -> list[ListRow]:
    """List all terms, starting with those that have an example."""
    here = []
    others = []
    for entry in ENTRIES:
        if example := examples.get(entry.name):
            text = f"{entry.meaning} Here: {example.description}."
            here.append(ListRow(entry.name, "", text, "in this run", entry.keywords))
        else:
            others.append(ListRow(entry.name, "", entry.meaning, "other terms", entry.keywords))
    return here + others


def find_examples(session: ReadableSession) -> dict[str, Example]:
    """Find an example of each term that has one, by its headword."""
    found = _terms(session)
    return {ALIASES.get(term, term): example for *terms, example in found for term in terms}


def _terms(session: ReadableSession) -> Terms:
    view = session.view()
    for member in view.members:
        yield from _role_terms(view, member)
        yield from _storage_terms(view, member)
    for packet in view.packets:
        link = "→".join(_name(view, end) for end in packet.link)
        example = Example("messages", packet_target(packet), f"the message {link} in flight")
        yield packet.kind, example
        if packet.kind == "vote request":
            yield "leader election", "RequestVote", example
        if packet.kind == "append reply":
            yield "acknowledge", example
    for client in view.clients:
        target = Target("client", index=client.id)
        example = Example("clients", target, f"c{client.id} {client.text}")
        yield "client", example
        if client.outcome == "watching":
            yield "watch", example
    if invariants := session.invariants():
        description = f"{len(invariants)} are checked after each step"
        yield "invariant", Example("safety", None, description)
    yield "cluster", Example("state", None, ", ".join(member.name for member in view.members))


def _name(view: ClusterView, member: int) -> str:
    return next((one.name for one in view.members if one.id == member), member_name(member))


def _locate(member: MemberView, tab: str, kind: str, description: str, index: int = 0) -> Example:
    return Example(tab, Target(kind, member.id, index), f"{member.name}, {description}")


def _role_terms(view: ClusterView, member: MemberView) -> Terms:
    example = partial(_locate, member, "state")
    yield "member", example("member", "with its own log, disk and store")
    yield "term", example("term", f"term {member.term}", member.term)
    yield member.role, example("member", f"{member.role} of term {member.term}")
    if member.vote:
        yield "vote", example("vote", f"voted for {_name(view, member.vote)}")
    if timer := member.timer:
        term = "election timeout" if timer.kind == "election" else "heartbeat"
        text = f"its {timer.kind} timer fires in {timer.fires_in_ms} ms"
        yield "timer", term, example("timer", text)
    if member.votes:
        yield "majority", "quorum", example("vote", f"needs {member.votes_needed} votes")
    for peer in member.peers:
        text = f"for {_name(view, peer.member)}: match {peer.match_index}, next {peer.next_index}"
        yield "match index", "next index", "peer", example("member", text)


def _storage_terms(view: ClusterView, member: MemberView) -> Terms:
    entry = partial(_locate, member, "state", "entry")
    store = partial(_locate, member, "store", "member")
    if last := member.last_index:
        yield "log", "entry", "index", entry(f"entries {member.first_index} to {last}", last)
        yield "WAL", "hard state", _locate(member, "disk", "member", "the records on its disk")
    if index := member.durable_index:
        yield "durable", entry(f"on disk up to entry {index}", index)
    if index := member.commit_index:
        yield "commit index", "commit", entry(f"committed {index}", index)
    if index := member.applied_index:
        yield "apply", entry(f"applied up to entry {index}", index)
        yield "store", store("its keys")
        if view.api == "v2":
            yield "etcd index", store("the first line of its v2 keys")
    if index := member.snapshot_index:
        yield "snapshot", _locate(member, "state", "member", f"a snapshot up to entry {index}")
    v3 = member.v3_store(1)  # limited to one key, since no term needs the keys
    if v3.revision > 1:
        text = f"revision {v3.revision}"
        yield "revision", _locate(member, "store", "revision", text, v3.revision)
    parts = {"lease": v3.leases, "compaction": v3.compacted, "transaction": v3.branch}
    yield *(term for term in parts if parts[term]), store("its v3 store")

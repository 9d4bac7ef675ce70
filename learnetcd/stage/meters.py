"""Meters: what a candidate or a leader has counted toward a majority.

A joint configuration needs a majority of the old members and one of the new members, so it gets a
meter for each.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from learnetcd.core.raft.feature_rules import ReadFacts
from learnetcd.core.raft.quorum import majority
from learnetcd.labels import Label
from learnetcd.session.views import EntryView, MemberView
from learnetcd.simulator.world import World
from learnetcd.stage.model import Meter

Voters = Mapping[str, Collection[int]]
"""The members whose majority is needed, by group: "" normally, or "old" and "new" if joint."""

OUTCOMES = {"votes": "elected", "commit": "committed", "read": "confirmed"}

LOOKAHEAD = 12
"""How many uncommitted entries are searched for one from the leader's own term."""


def voters_in(world: World, member: int) -> Voters:
    """The voters in the configuration of a member; all members if it is down."""
    if not world.alive(member):
        return {"": world.member_ids}
    configuration = world.member(member).raft.configuration
    if configuration.outgoing:
        return {"old": configuration.outgoing, "new": configuration.voters}
    return {"": configuration.voters}


def reported_voters(member: MemberView, members: Sequence[MemberView]) -> Voters:
    """The voters of a server that reports only its own status."""
    learners = {other.id for other in members if other.learner}
    peers = {peer.member for peer in member.peers} - learners
    return {"": {member.id, *peers, *(voter for voter, _ in member.votes)}}


def quorum_meters(member: MemberView, voters: Voters) -> Iterator[Meter]:
    """The meters of a candidate or a leader; none for any other member."""
    if member.votes:
        yes = [voter for voter, vote in member.votes if vote]
        no = [voter for voter, vote in member.votes if vote is False]
        yield from vote_meters(member.id, member.name, voters, yes, no)
    if member.role == "leader":
        yield from _commit_meters(member, voters)


def vote_meters(
    owner: int, name: str, voters: Voters, yes: Collection[int], no: Collection[int] = ()
) -> Iterator[Meter]:
    """The votes that a candidate has counted."""
    reached = _has_majorities(voters, yes)
    for group, members in voters.items():
        granted = _voters_among(members, yes, owner)
        denied = _voters_among(members, no, owner)
        slots = len(members)
        needed = majority(len(members))
        if reached:
            result = "elected"
        elif len(granted) >= needed:
            result = "a majority"
        elif slots - len(denied) < needed:
            result = "lost"
        else:
            result = shortfall(len(granted), needed)
        count = f"{len(granted)} of {slots} {group}".rstrip()
        text = f"{count} votes: {result}"
        meter = Meter("votes", owner, slots, needed, granted, denied, reached, text, group=group)
        yield _with_words(meter, name, "votes", f"{name} has {text}", text)


def empty_meter(slots: int) -> Meter:
    """A meter without an owner, which shows how many votes a candidate will need."""
    text = f"A leader needs {majority(slots)} of {slots} votes"
    wordings = text, text.removeprefix("A leader ")
    return Meter(
        "votes",
        owner=0,
        slots=slots,
        needed=majority(slots),
        yes=(),
        no=(),
        reached=False,
        text=text,
        wordings=wordings,
    )


def _entry_to_count(leader: MemberView) -> EntryView | None:
    """The leader's first uncommitted entry of its own term, or else its last entry."""
    for entry in leader.entries(leader.commit_index + 1, leader.commit_index + LOOKAHEAD):
        if entry.term == leader.term:  # entries of earlier terms commit only with a later one
            return entry
    last = leader.entries(leader.last_index, leader.last_index)
    return last[0] if last else None


def _commit_meters(leader: MemberView, voters: Voters) -> Iterator[Meter]:
    """The copies of an entry that a leader has counted."""
    entry = _entry_to_count(leader)
    if entry is None:
        return
    yes = [peer.member for peer in leader.peers if peer.match_index >= entry.index]
    if leader.durable_index >= entry.index:
        yes.append(leader.id)
    reached = entry.index <= leader.commit_index
    has_majorities = _has_majorities(voters, yes)
    if reached and not has_majorities:
        return  # an earlier leader or an earlier configuration committed it
    name = "the change" if Label(entry.label).verb in ("change", "joint change") else entry.label
    for group, members in voters.items():
        counted = _voters_among(members, yes, leader.id)
        slots = len(members)
        needed = majority(slots)
        count = f"{len(counted)} of {slots}"
        if group:
            count += f" {group} members"
        if reached or (has_majorities and entry.term < leader.term):
            outcome = "committed" if reached else "earlier term"
            result = f"{count}: {outcome}"
            text = Label(f"{count} confirm ", name, f": {outcome}")
        else:
            result = f"{count} confirmed"
            if len(counted) < needed:
                result += f", {shortfall(len(counted), needed)}"
            text = Label(name, f": {result}")
        meter = Meter(
            "commit",
            leader.id,
            slots,
            needed,
            yes=counted,
            no=(),
            reached=reached,
            text=text,
            index=entry.index,
            group=group,
        )
        wordings = [text, result]
        if len(counted) < needed:  # with two leaders, the entry is what tells their meters apart
            wordings = [text, Label(name, f": {shortfall(len(counted), needed)}")]
        yield _with_words(meter, leader.name, "copies", *wordings)


def read_meter(leader: int, name: str, facts: ReadFacts) -> Meter:
    """The members that have confirmed the leader for a linearizable read."""
    yes = _voters_among(facts.voters, {leader, *facts.answered}, leader)
    slots = len(facts.voters)
    needed = majority(slots)
    result = f"{len(yes)} of {slots} confirm the leader"
    if len(yes) < needed:
        result += f", {shortfall(len(yes), needed)}"
    text = f"read: {result}"
    meter = Meter("read", leader, slots, needed, yes, no=(), reached=facts.confirmed, text=text)
    return _with_words(meter, name, "confirmations", text, result)


def shortfall(counted: int, needed: int) -> str:
    """How far a count is from a majority: `needs 1 more`."""
    return f"needs {needed - counted} more"


def _with_words(meter: Meter, owner: str, counted: str, *wordings: str) -> Meter:
    """Give a meter its heading and these wordings, followed by shorter ones for narrow views."""
    if meter.group:
        counted = f"{meter.group} members"
    count = f"{len(meter.yes)} of {meter.slots}"
    if meter.reached:
        wordings += (f"{count}: {OUTCOMES[meter.kind]}",)
    elif meter.slots - len(meter.no) < meter.needed:
        wordings += (f"{count}: lost",)
    elif len(meter.yes) < meter.needed:
        missing = shortfall(len(meter.yes), meter.needed)
        wordings += (f"{count}: {missing}", missing)
    distinct = dict.fromkeys(wordings)
    return replace(meter, heading=f"{owner} counts {counted}", wordings=(*distinct, count))


def _has_majorities(voters: Voters, yes: Collection[int]) -> bool:
    return all(
        len(set(members) & set(yes)) >= majority(len(members)) for members in voters.values()
    )


def _voters_among(voters: Collection[int], members: Collection[int], owner: int) -> tuple[int, ...]:
    """The members that are voters, the owner first."""
    return tuple(sorted(set(members) & set(voters), key=lambda member: (member != owner, member)))

"""Elections, counted from trace events: who voted for whom, and which terms had no leader."""

from collections.abc import Iterable, Iterator
from dataclasses import field
from itertools import pairwise
from typing import NamedTuple

from learnetcd.etcd.tracing.elections import BecameLeader, ElectionStarted, VoteGranted
from learnetcd.stepping.session.views import LandmarkView
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(slots=True)
class Election:
    """The election of one term."""

    needed: int = 0
    """The number of votes needed to win."""
    leader: int = 0
    votes: dict[int, set[int]] = field(default_factory=dict)
    """By candidate: the members that voted for it."""


BALLOTS = (ElectionStarted, VoteGranted, BecameLeader)
"""The events from which `Election` is counted."""


class ElectionEvent(NamedTuple):
    """A *ballot*: one of the `BALLOTS` events, with when and where it happened."""

    step: int
    at_ms: int
    member: int
    event: ElectionStarted | VoteGranted | BecameLeader


def tally(ballots: Iterable[ElectionEvent], term: int, last_step: int) -> Election:
    """The election of a term, as it stands after a step."""
    election = Election()
    for step, _, member, event in ballots:
        if step > last_step or event.term != term:
            continue
        match event:
            case ElectionStarted(pre_vote=False, needed=needed):
                election.needed = needed
                election.votes.setdefault(member, set()).add(member)
            case VoteGranted(pre_vote=False, candidate=candidate):
                election.votes.setdefault(candidate, set()).add(member)
            case BecameLeader():
                election.leader = member
    return election


def terms_without_leader(ballots: Iterable[ElectionEvent]) -> Iterator[LandmarkView]:
    """A mark for each leaderless term, placed where the first election of a later term starts."""
    first_by_term: dict[int, ElectionEvent] = {}
    terms_with_leader = set()
    for ballot in ballots:
        match ballot.event:
            case ElectionStarted(pre_vote=False, term=term):
                first_by_term.setdefault(term, ballot)
            case BecameLeader(term=term):
                terms_with_leader.add(term)
    for term, later in pairwise(sorted(first_by_term)):
        if term not in terms_with_leader:
            next_election = first_by_term[later]
            text = f"Term {term} had no leader, because no candidate won a majority."
            yield LandmarkView(next_election.step, next_election.at_ms, "leaderless", text)

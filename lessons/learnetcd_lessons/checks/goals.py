"""Queries about a whole run that are shared by several exercises.

    votes(run)[1]           {1: 1, 2: 2, 3: 3}: each voter in term 1, and its candidate
    leaders(run)[1]         [1, 3]: the members that were elected in term 1
    carried_out(run)        the acknowledged key requests, with their events

An exercise's goal is a function that takes a run and returns a description of what is missing, or
"". Build goals from these functions, and add a query here once a second exercise needs it.
"""

from __future__ import annotations

from collections import defaultdict

from learnetcd.core.member.request import KeyRequest, Outcome
from learnetcd.core.store.event import Event
from learnetcd.core.tracing.elections import BecameLeader, ElectionStarted, VoteGranted
from learnetcd.simulator.clients import ClientRecord
from learnetcd.simulator.decisions import Crash, Pause
from learnetcd_lessons.checks.run import Run


def votes(run: Run) -> dict[int, dict[int, int]]:
    """By term: each member that voted, with its candidate. A candidate votes for itself."""
    given: dict[int, dict[int, int]] = defaultdict(dict)
    for started in run.events(ElectionStarted):
        if not started.event.pre_vote:
            given[started.event.term][started.member] = started.member
    for granted in run.events(VoteGranted):
        if not granted.event.pre_vote:
            given[granted.event.term][granted.member] = granted.event.candidate
    return dict(given)


def leaders(run: Run) -> dict[int, list[int]]:
    """By term: the members that were elected in it, in order."""
    elected: dict[int, list[int]] = defaultdict(list)
    for won in run.events(BecameLeader):
        elected[won.event.term].append(won.member)
    return dict(elected)


def carried_out(run: Run) -> list[tuple[ClientRecord, Event]]:
    """Return the key requests that were acknowledged as successful, each with its event."""
    return [
        (record, record.answer.event)
        for record in run.world.clients.values()
        if isinstance(record.request, KeyRequest)
        and record.answer is not None
        and record.answer.outcome is Outcome.DONE
        and isinstance(record.answer.event, Event)
    ]


def disturbed(run: Run) -> bool:
    """Whether the learner crashed or paused a member."""
    return bool(run.decided(Crash) or run.decided(Pause))

"""Causal order: merges the events of several servers so that no effect precedes its cause.

    m1's stream    accepts 9, saves 9                    m2 sends 9, m1 accepts 9, m1 saves 9,
    m2's stream    sends 9, gets m1's ack, commits 9     m2 gets m1's ack, m2 commits 9

Each server's events keep their order. An event waits while its cause is queued for another server,
and otherwise the earliest arrival goes first. The caller releases events only up to a time for
which all streams are complete, so a cause that is not queued by then was never reported.

A cause is either a *message*, which is received once, or a *level*, such as a commit index, on
which any number of events may depend.
"""

from collections import Counter, deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from learnetcd.stepping.session.real.member_tracker import MemberEvent

Key = tuple[object, ...]

MAX_KEYS = 2_000
"""How many levels, and messages that have not arrived, are remembered."""


@dataclass(slots=True)
class Dependencies:
    """How an event is tied to those of other members."""

    sends: list[Key] = field(default_factory=list)
    receives: Key = ()
    reaches: dict[Key, int] = field(default_factory=dict)
    needs: dict[Key, int] = field(default_factory=dict)


class CausalOrder:
    """The events that have arrived, but are not yet shown."""

    def __init__(self) -> None:
        self._queues: dict[str, deque[tuple[MemberEvent, Dependencies]]] = {}
        self._unsent: Counter[Key] = Counter()
        """The messages that queued events send."""
        self._in_flight: dict[Key, deque[int]] = {}
        """The senders of the messages that released events have sent."""
        self._queued_levels: dict[Key, int] = {}
        self._levels: dict[Key, int] = {}
        self._requests: dict[str, int] = {}
        """Each server's latest request, which is the one for which it forwards a read."""

    def add(self, event: MemberEvent, members: Sequence[int]) -> None:
        """Queue an event of one of these members."""
        if event.line.get("kind") == "RequestReceived":
            self._requests[event.url] = int(event.line["fields"]["request_id"])
        others = [member for member in members if member != event.view.id]
        ties = dependencies(event, others, self._requests.get(event.url, 0))
        self._unsent.update(ties.sends)
        self._queued_levels |= ties.reaches
        self._queues.setdefault(event.url, deque()).append((event, ties))

    def release(self, until_ms: int) -> Iterator[tuple[MemberEvent, int]]:
        """Yield the events up to a time, each with the sender of its message if that is known."""
        while queues := [queue for queue in self._queues.values() if queue]:
            ready = [queue for queue in queues if not self._must_wait(*queue[0])]
            # An event whose message went unreported can mistake a later one for it, so that none
            # is ready. Levels are more reliable.
            ready = ready or [queue for queue in queues if not self._awaits_level(queue[0][1])]
            queue = min(ready or queues, key=lambda queue: queue[0][0].at_ms)
            event, ties = queue[0]
            if event.at_ms > until_ms:
                break
            queue.popleft()
            yield event, self._record(event, ties)
        self._unsent = +self._unsent  # without the zeros
        for table in (self._in_flight, self._levels, self._queued_levels):
            _forget_oldest(table)

    def _must_wait(self, event: MemberEvent, ties: Dependencies) -> bool:
        if self._unsent[ties.receives] and ties.receives not in self._in_flight:
            return True
        return self._awaits_read_index(event) or self._awaits_level(ties)

    def _awaits_level(self, ties: Dependencies) -> bool:
        return any(
            self._levels.get(key, 0) < level <= self._queued_levels.get(key, 0)
            for key, level in ties.needs.items()
        )

    def _awaits_read_index(self, event: MemberEvent) -> bool:
        """A follower does not trace the arrival of a read index, but its response implies it."""
        view = event.view
        if event.line.get("kind") != "RequestAnswered":
            return False
        is_read = event.line["fields"].get("request_id") == self._levels.get(("read", view.id))
        is_open = ("read", view.id, view.term) in self._in_flight
        return is_read and is_open and self._unsent["read index", view.id] > 0

    def _record(self, event: MemberEvent, ties: Dependencies) -> int:
        if event.line.get("kind") == "LeaderAppended" and not ties.receives:
            # A busy leader holds forwarded proposals, and then appends them all at once.
            self._in_flight.pop(("proposal", event.view.id, event.view.term), None)
        if event.line.get("kind") in ("Skipped", "Reachable"):
            self._in_flight.clear()  # they may have arrived unseen
        self._levels |= ties.reaches
        self._unsent.subtract(ties.sends)
        for key in ties.sends:
            self._in_flight.setdefault(key, deque(maxlen=MAX_KEYS)).append(event.view.id)
        senders = self._in_flight.get(ties.receives)
        if not senders:
            return 0
        if len(senders) == 1:
            del self._in_flight[ties.receives]
        return senders.popleft()


def _forget_oldest(table: dict[Key, Any]) -> None:
    for key in list(table)[:-MAX_KEYS]:
        del table[key]


def dependencies(event: MemberEvent, others: Sequence[int], request: int) -> Dependencies:
    """The messages and the levels of an event."""
    ties = _messages(event, others)
    view = event.view
    term = view.term
    kind = event.line.get("kind")
    ties.reaches["saved", view.id] = view.durable_index
    if kind == "ReadForwarded":
        ties.reaches["read", view.id] = request
    if view.vote != view.id:
        ties.needs["campaign", term, view.vote] = 1
    elif kind != "BecameCandidate":  # the next event sends its requests
        ties.reaches["campaign", term, view.id] = 1
        ties.reaches["campaign", term, 0] = 1  # for members that have not voted yet
    if view.role == "leader":
        ties.reaches["leader", term] = 1
        ties.reaches["commit", term] = view.commit_index
    elif view.alive and view.leader:
        ties.needs["leader", term] = 1
        if kind in ("CommitLearned", "Reachable"):  # otherwise, an earlier leader may have told it
            ties.needs["commit", term] = view.commit_index
    return ties


def _messages(event: MemberEvent, others: Sequence[int]) -> Dependencies:
    me = event.view.id
    term = event.view.term
    fields = event.line.get("fields", {})
    is_message = event.line.get("cause") == "MessageReceived"
    match event.line.get("kind"):
        case "ElectionStarted":
            election = (me, fields["term"], fields["pre_vote"])
            return Dependencies([("vote?", voter, *election) for voter in others])
        case "VoteGranted" | "VoteRefused":
            election = (fields["candidate"], fields["term"], fields["pre_vote"])
            return Dependencies([("vote", me, *election)], ("vote?", me, *election))
        case "VoteCounted":
            is_pre_vote = event.view.role == "pre-candidate"
            election = (me, term + 1 if is_pre_vote else term, is_pre_vote)
            return Dependencies(receives=("vote", fields["voter"], *election))
        case "VoteSeen":
            return Dependencies(reaches={("voted", me, fields["candidate"], term): 1})
        case "BecameLeader":
            return Dependencies(needs={("voted", voter, me, term): 1 for voter in others})
        case "ProposalForwarded":
            return Dependencies([("proposal", fields["leader"], term)])
        case "LeaderAppended" | "ProposalDropped" if is_message and not fields.get("empty"):
            return Dependencies(receives=("proposal", me, term))
        case "AppendSent":
            append = ("append", fields["member"], term, fields["first"], fields["last"])
            return Dependencies([append])
        case "EntriesAccepted":
            append = ("append", me, term, fields["first"], fields["last"])
            return Dependencies(receives=append, reaches={("accepted", me, term): int(append[-1])})
        case "MatchAdvanced" if fields["member"] != me:
            keys = [("accepted", fields["member"], term), ("saved", fields["member"])]
            return Dependencies(needs=dict.fromkeys(keys, int(fields["match_index"])))
        case "AppendRefused":
            return Dependencies([("reject", me, term)])
        case "NextIndexMovedBack":
            return Dependencies(receives=("reject", fields["member"], term))
        case "SnapshotSent":
            return Dependencies([("snapshot", fields["member"], term)])
        case "SnapshotAccepted":
            level: Key = ("accepted", me, term)
            index = int(fields["index"])
            return Dependencies(receives=("snapshot", me, term), reaches={level: index})
        case "ReadForwarded":
            return Dependencies([("read", me, term)])
        case "ReadIndexGiven":
            reader = fields["member"]
            return Dependencies([("read index", reader)], ("read", reader, term))
        case _:
            return Dependencies()

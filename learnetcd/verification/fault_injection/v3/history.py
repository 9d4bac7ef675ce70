"""The v3 history: what clients and watchers of the v3 API saw in a run."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field

import trio

from learnetcd.client.v3.answer import Change
from learnetcd.verification.fault_injection.placed import Placed
from learnetcd.verification.fault_injection.v3.one_machine import Request, Response


@dataclass(frozen=True, slots=True)
class V3Answer(Placed):
    """The answer to one request about keys."""

    asked: Request
    told: Response


@dataclass(frozen=True, slots=True)
class Renewal:
    """A lease got its whole time again, at some moment between call and answer."""

    called: float
    returned: float
    term: int
    """The Raft term of the member that answered."""


@dataclass(slots=True)
class LeaseLife:
    """What a client knows of one lease with one key."""

    ttl_s: int
    renewals: list[Renewal]
    """The first one is the grant."""
    is_uncertain: bool = False
    """Whether a request for more time got no answer: it may still be done."""
    denied: list[float] = field(default_factory=list)
    """When the client was told that the lease has ended."""
    was_to_end: bool = False
    """Whether the client asked for its end."""
    ended_at: int | None = None
    """The revision at which the lease had ended, as the answer to that says."""


@dataclass(slots=True)
class Hold:
    """A period in which a client was sure that it held the lock."""

    client: str
    began: float
    until: float


@dataclass(slots=True)
class V3History:
    """All that clients and watchers saw."""

    has_etcds: bool = False
    """Whether some members are real etcds, which have a known fault (`lease_times`)."""
    heard: list[V3Answer] = field(default_factory=list)
    """All answers about keys."""
    writes: int = 0
    """The number of acknowledged writes."""
    open_ends: int = 0
    """The number of writes with an unknown result."""
    open_deletes: Counter[bytes] = field(default_factory=Counter)
    """By key: how many of them were to delete it."""
    leases: dict[str, LeaseLife] = field(default_factory=dict)
    """By key."""
    watched: dict[str, list[Change]] = field(default_factory=dict)
    """The events of each watcher, in its order, by the prefix that it watches."""
    first_seen: dict[int, float] = field(default_factory=dict)
    """By revision: when the first watcher saw it."""
    holds: list[Hold] = field(default_factory=list)
    """Who held the lock, and when."""

    def answered(self, answer: V3Answer) -> None:
        """Note an answer."""
        self.heard.append(answer)
        self.writes += answer.done is not None

    def saw(self, change: Change) -> None:
        """Note the time of an event."""
        self.first_seen.setdefault(change.pair.mod_revision, trio.current_time())

"""The v3 history: what clients and watchers of the v3 API saw in a run."""

from collections import Counter
from dataclasses import dataclass, field

import trio

from learnetcd.checks.fault_injection.ordered_response import OrderedResponse
from learnetcd.checks.fault_injection.v3.reference_model import Request, Response
from learnetcd.client.v3.results import Change


@dataclass(frozen=True, slots=True)
class V3Exchange(OrderedResponse):
    """The response to a key-value request."""

    request: Request
    response: Response


@dataclass(frozen=True, slots=True)
class Renewal:
    """A reset of a lease's TTL, at some moment between call and response."""

    called: float
    returned: float
    term: int
    """The Raft term of the member that responded."""


@dataclass(slots=True)
class LeaseRecord:
    """What a client knows about a lease and its single key."""

    ttl_s: int
    renewals: list[Renewal]
    """The first one is the grant."""
    is_uncertain: bool = False
    """Whether a renewal got no response, and so may still take effect."""
    reported_missing_at: list[float] = field(default_factory=list)
    """The times at which the client learned that the lease was gone."""
    revoke_attempted: bool = False
    """Whether the client tried to revoke the lease."""
    revoked_at: int | None = None
    """The revision in the response to that revocation."""


@dataclass(slots=True)
class LockHold:
    """A period in which a client was sure that it held the lock."""

    client: str
    began: float
    until: float


@dataclass(slots=True)
class V3History:
    """Everything that clients and watchers observed."""

    has_etcds: bool = False
    """Whether some members are real etcds, which have a known bug (`lease_times`)."""
    responses: list[V3Exchange] = field(default_factory=list)
    """All key-value responses."""
    writes: int = 0
    """The number of acknowledged writes."""
    unknown_outcomes: int = 0
    """The number of writes with an unknown result."""
    unknown_deletes: Counter[bytes] = field(default_factory=Counter)
    """The number of those writes that were deletes, by key."""
    leases: dict[str, LeaseRecord] = field(default_factory=dict)
    """The leases, by key."""
    watched: dict[str, list[Change]] = field(default_factory=dict)
    """Each watcher's events in the order received, by watched prefix."""
    first_seen: dict[int, float] = field(default_factory=dict)
    """By revision: when the first watcher saw it."""
    holds: list[LockHold] = field(default_factory=list)
    """Who held the lock, and when."""

    def record_response(self, response: V3Exchange) -> None:
        """Record a response."""
        self.responses.append(response)
        if response.done is not None:
            self.writes += 1

    def record_event(self, change: Change) -> None:
        """Record the time of an event."""
        self.first_seen.setdefault(change.pair.mod_revision, trio.current_time())

"""Lease times: no key disappears before its lease ends, and none remains long afterward.

    grant 2 s    called 10.0   answered 10.1          the key lives until 12.0 at least
    keep alive   called 11.2   answered 11.3, term 7  until 13.2, if the leader of term 7 answered

A deposed leader that has not yet noticed still renews leases, without its successor's knowledge. A
renewal therefore counts only if the leader of its term committed a write that was sent later. That
proves that it was still the leader at the time of the renewal, and every later leader resets the
lease to its full TTL.

For the same reason, a lease may last up to one full TTL longer after an election.

etcd 3.4.23 has a bug here. A leader that was frozen still proposes lease revocations when it
resumes, and the new leader accepts them even though it has renewed those leases. If the cluster
includes real etcds, a lease therefore counts as ending early only if the leader never changed
during its lifetime.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from learnetcd.client.v3.answer import Change
from learnetcd.verification.fault_injection.client_history import Expired
from learnetcd.verification.fault_injection.deadlines import (
    ALLOWANCE_S,
    CLOCK_S,
    done_by_leaders,
    early,
    late,
)
from learnetcd.verification.fault_injection.placed import Placed
from learnetcd.verification.fault_injection.v3.history import LeaseLife, Renewal, V3History
from learnetcd.verification.fault_injection.v3.lease_clients import TTL_S


def broken_leases(history: V3History, changes: Sequence[Change]) -> Iterator[str]:
    """Report all keys that disappeared too early or too late."""
    gone = {one.pair.key: one.pair.mod_revision for one in changes if one.is_removal}
    led = last_writes(history.heard)
    least, most = [], []
    for key, life in history.leases.items():
        end = sure_end(life, led)
        is_safe = not history.has_etcds or had_one_leader(history.heard, life.renewals[0], end)
        if is_safe:
            yield from denied_too_early(key, life, end)
        yield from left_by_its_client(key, life, gone)
        if key in gone and not life.was_to_end:
            revision, seen = gone[key], history.first_seen[gone[key]]
            if is_safe:
                least.append(Expired(key, revision, 0, end, seen))
            if not life.is_uncertain:
                last = life.renewals[-1].returned + life.ttl_s
                most.append(Expired(key, revision, 0, last, seen))
    yield from early(history.heard, sorted(least, key=lambda one: one.index))
    yield from late(history.heard, most, ALLOWANCE_S + TTL_S)


def last_writes(heard: Sequence[Placed]) -> dict[int, float]:
    """For each term, the call time of the last write that its leader is known to have committed."""
    return {one.term: one.called for one in done_by_leaders(heard)}


def sure_end(life: LeaseLife, led: Mapping[int, float]) -> float:
    """The earliest time at which the lease may expire."""
    grant, *renewals = life.renewals
    sure = [one.called for one in renewals if led.get(one.term, 0.0) >= one.returned]
    return max([grant.called, *sure]) + life.ttl_s


def had_one_leader(heard: Sequence[Placed], grant: Renewal, end: float) -> bool:
    """Whether all responses during a lease's lifetime have the same term."""
    return len({one.term for one in heard if grant.called <= one.returned <= end}) <= 1


def denied_too_early(key: str, life: LeaseLife, end: float) -> Iterator[str]:
    """A lease must not be reported as gone before its TTL has elapsed."""
    for moment in life.denied:
        if moment < end - CLOCK_S and not life.was_to_end:
            yield (
                f"the lease of {key} was valid until {end:.2f}, but was reported missing at "
                f"{moment:.2f}"
            )


def left_by_its_client(key: str, life: LeaseLife, gone: Mapping[str, int]) -> Iterator[str]:
    """A key must be gone once the revocation of its lease is acknowledged."""
    if life.ended_at is not None and gone.get(key, life.ended_at) > life.ended_at:
        yield f"{key} still existed after revision {life.ended_at}, at which its lease was revoked"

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

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from learnetcd.checks.fault_injection.client_history import Expiration
from learnetcd.checks.fault_injection.deadlines import (
    ALLOWANCE_S,
    CLOCK_TOLERANCE_S,
    check_early_expiry,
    check_late_expiry,
    leader_writes,
)
from learnetcd.checks.fault_injection.ordered_response import OrderedResponse
from learnetcd.checks.fault_injection.v3.history import LeaseRecord, Renewal, V3History
from learnetcd.checks.fault_injection.v3.lease_clients import TTL_S
from learnetcd.client.v3.results import Change


def check_leases(history: V3History, changes: Sequence[Change]) -> Iterator[str]:
    """Report all keys that disappeared too early or too late."""
    gone = {change.pair.key: change.pair.mod_revision for change in changes if change.is_removal}
    last_write_times = {write.term: write.called for write in leader_writes(history.responses)}
    earliest_expiries = []
    latest_expiries = []
    for key, lease in history.leases.items():
        end = earliest_expiry(lease, last_write_times)
        grant = lease.renewals[0]
        must_last = not history.has_etcds or had_one_leader(history.responses, grant, end)
        if must_last:
            yield from check_not_expired_early(key, lease, end)
        yield from check_revoked_key(key, lease, gone)
        if key in gone and not lease.revoke_attempted:
            revision = gone[key]
            seen = history.first_seen[revision]
            expiry = Expiration(key, revision, modified_index=0, deadline=end, seen_at=seen)
            if must_last:
                earliest_expiries.append(expiry)
            if not lease.is_uncertain:
                last = lease.renewals[-1].returned + lease.ttl_s
                latest_expiries.append(replace(expiry, deadline=last))
    earliest_expiries.sort(key=lambda expiry: expiry.index)
    yield from check_early_expiry(history.responses, earliest_expiries)
    yield from check_late_expiry(history.responses, latest_expiries, ALLOWANCE_S + TTL_S)


def earliest_expiry(lease: LeaseRecord, last_write_times: Mapping[int, float]) -> float:
    """The earliest time at which the lease may expire."""
    grant, *renewals = lease.renewals
    confirmed = [
        renewal.called
        for renewal in renewals
        if last_write_times.get(renewal.term, 0.0) >= renewal.returned
    ]
    return max([grant.called, *confirmed]) + lease.ttl_s


def had_one_leader(responses: Sequence[OrderedResponse], grant: Renewal, end: float) -> bool:
    """Whether all responses during a lease's lifetime have the same term."""
    terms = {response.term for response in responses if grant.called <= response.returned <= end}
    return len(terms) <= 1


def check_not_expired_early(key: str, lease: LeaseRecord, end: float) -> Iterator[str]:
    """A lease must not be reported as gone before its TTL has elapsed."""
    for moment in lease.reported_missing_at:
        if moment < end - CLOCK_TOLERANCE_S and not lease.revoke_attempted:
            yield (
                f"the lease of {key} was valid until {end:.2f}, but was reported missing at "
                f"{moment:.2f}"
            )


def check_revoked_key(key: str, lease: LeaseRecord, gone: Mapping[str, int]) -> Iterator[str]:
    """A key must be gone once the revocation of its lease is acknowledged."""
    if lease.revoked_at is not None and gone.get(key, lease.revoked_at) > lease.revoked_at:
        yield (
            f"{key} still existed after revision {lease.revoked_at}, at which its lease was revoked"
        )

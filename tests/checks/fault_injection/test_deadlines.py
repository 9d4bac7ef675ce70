"""A key that expires too early or too late is noticed, and no correct member is blamed."""

from learnetcd.checks.fault_injection.client_history import (
    ClientHistory,
    Expiration,
    ObservedEvent,
    V2Response,
)
from learnetcd.checks.fault_injection.deadlines import check_deadlines
from learnetcd.etcd.member.request import KeyRequest, Method

KEY = "/trial/holds/h1-1"
SET = KeyRequest(Method.PUT, KEY, "h1-1", ttl=2)
OTHER = KeyRequest(Method.PUT, "/trial/0/a", "c1-1")


def ttl_write(index, called, deadline):
    """The key got a deadline."""
    event = ObservedEvent(index, "set", KEY, "h1-1")
    returned = called + 0.1
    return V2Response("h1", "http://m1", called, returned, SET, index, 7, event, None, deadline)


def other_write(index, called, term=7, server="http://m1"):
    """Something else was done."""
    event = ObservedEvent(index, "set", "/trial/0/a", "c1-1")
    return V2Response("c1", server, called, called + 0.1, OTHER, index, term, event, None)


def expiration(index, observed_at, modified_index=10, deadline=12.0):
    return Expiration(KEY, index, modified_index, deadline, observed_at)


def find_violations(responses, *expirations, stores=None):
    history = ClientHistory(
        responses=list(responses),
        expired={expiration.index: expiration for expiration in expirations},
    )
    return list(check_deadlines(history, stores or {}))


def test_key_that_expires_on_time_is_accepted():
    assert (
        find_violations([ttl_write(10, 10.0, 12.0), other_write(12, 12.4)], expiration(11, 12.3))
        == []
    )


def test_early_expiration_is_detected():
    (finding,) = find_violations([ttl_write(10, 10.0, 12.0)], expiration(11, 11.5))
    assert "gone at index 11 by 11.50" in finding
    (finding,) = find_violations(
        [ttl_write(10, 10.0, 12.0), other_write(12, 11.0)], expiration(11, 12.5)
    )
    assert "gone at index 11 by 11.10" in finding


def test_miscalculated_deadline_is_detected():
    for deadline in (11.9, 12.3):
        (finding,) = find_violations([ttl_write(10, 10.0, deadline)])
        assert f"got the deadline {deadline:.2f}" in finding


def test_lost_refresh_is_detected():
    refreshed = ttl_write(11, 11.0, 13.0)
    (finding,) = find_violations([ttl_write(10, 10.0, 12.0), refreshed], expiration(12, 13.5))
    assert "index 11 had replaced that deadline" in finding
    expired_after_refresh = expiration(12, 13.5, modified_index=11, deadline=13.0)
    assert find_violations([ttl_write(10, 10.0, 12.0), refreshed], expired_after_refresh) == []


def other_writes(calls, terms):
    """Other writes, before the key expires at index 90."""
    pairs = zip(calls, terms, strict=True)
    return [other_write(index, called, term) for index, (called, term) in enumerate(pairs, 20)]


def test_late_expiration_under_a_working_leader_is_detected():
    calls = [9.0, 12.5, 13.5, 14.5, 15.5]
    (finding,) = find_violations(other_writes(calls, [7] * 5), expiration(90, 16.0))
    assert "expired late, at index 90" in finding
    assert "the leader of term 7 kept serving other requests" in finding


def test_late_expiration_is_allowed_after_an_election_or_outage():
    calls = [9.0, 12.5, 13.5, 14.5, 15.5]
    assert find_violations(other_writes(calls, [7, 7, 7, 8, 8]), expiration(90, 16.0)) == []
    for calls in ([9.0, 12.5, 15.2, 15.5], [12.5, 14.5, 15.5, 16.5, 17.5]):
        assert find_violations(other_writes(calls, [7] * len(calls)), expiration(90, 18.0)) == []


def test_term_observed_once_does_not_prove_a_leader():
    """A candidate is in a new term before that term has a leader."""
    calls = [12.5, 13.5, 14.5, 15.5]
    writes = [
        other_write(20 + offset, called, server=f"http://{offset}")
        for offset, called in enumerate(calls)
    ]
    assert find_violations(writes, expiration(90, 16.0)) == []


def test_ttl_key_left_in_the_final_store_is_detected():
    leaf = {"key": KEY, "value": "h1-1", "expiration": "2026-01-01T00:00:00Z"}
    (finding,) = find_violations([], stores={"m1": {"tree": {"dir": True, "nodes": [leaf]}}})
    assert f"m1 still has {KEY}" in finding

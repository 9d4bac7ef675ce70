"""The leader's clock: leases may live too long, never too short."""

from learnetcd.etcd.store_v3.lease_clock import SECOND_NS, LeaseClock
from learnetcd.etcd.wire.rpcpb.lease import Lease

SHORT, LONG = Lease(1, 10), Lease(2, 1000)


def to_ns(seconds):
    return int(seconds * SECOND_NS)


def test_lease_expires_exactly_at_its_ttl():
    clock = LeaseClock()
    assert clock.renew(SHORT, to_ns(0)) == 10
    assert clock.expired(to_ns(9.999)) == []
    assert clock.expired(to_ns(10)) == [1]
    assert clock.remaining_seconds(1, to_ns(3.5)) == 6


def test_renewal_restores_the_full_ttl_unless_the_lease_has_expired():
    clock = LeaseClock()
    clock.renew(SHORT, to_ns(0))
    clock.renew(SHORT, to_ns(8))
    assert clock.expired(to_ns(17)) == []
    assert clock.renew(SHORT, to_ns(18)) == 0
    assert clock.expired(to_ns(18)) == [1]
    clock.forget(1)
    assert (len(clock), clock.remaining_seconds(1, to_ns(18))) == (0, -1)


def test_new_leader_restarts_each_ttl_plus_an_election_timeout():
    clock = LeaseClock([LONG, SHORT], to_ns(100), extra_ns=to_ns(1))
    assert clock.ids_by_expiry() == [1, 2]
    assert clock.remaining_seconds(1, to_ns(100)) == 11
    assert clock.expired(to_ns(1101)) == [1, 2]


def test_checkpoint_shortens_the_ttl_under_the_next_leader():
    after = LeaseClock([Lease(2, 1000, 700)], to_ns(0))
    assert after.remaining_seconds(2, to_ns(0)) == 700


def test_lease_clock_fork_is_independent():
    clock = LeaseClock([SHORT])
    fork = clock.fork()
    clock.forget(1)
    assert (clock.expired(to_ns(10)), fork.expired(to_ns(10))) == ([], [1])

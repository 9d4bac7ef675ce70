"""Which pings are too many, and what the flags say about it."""

import pytest

from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.server.v3.keepalive import IDLE_S, Keepalive, PingCount, keepalive_from_settings


def too_many_after(pauses, *, has_calls=True):
    """Ping after each of these pauses: whether that was one too many."""
    count, now = PingCount(Keepalive(min_interval_s=5)), 0.0
    results = []
    for pause in pauses:
        now += pause
        results.append(count.exceeds_limit(now, has_calls=has_calls))
    return results


def test_third_early_ping_exceeds_the_strike_limit():
    assert too_many_after([0, 1, 1, 1]) == [False, False, False, True]


def test_client_that_respects_the_minimum_interval_may_ping_forever():
    assert not any(too_many_after([5] * 20))
    assert too_many_after([5] * 4, has_calls=False) == [False, False, False, True]
    assert not any(too_many_after([IDLE_S] * 20, has_calls=False))


def test_response_resets_the_ping_strikes():
    count = PingCount(Keepalive())
    early = [count.exceeds_limit(0, has_calls=True) for _ in range(3)]
    count.reset_strikes()
    early += [count.exceeds_limit(0, has_calls=True) for _ in range(4)]
    assert early == [False] * 6 + [True]


@pytest.mark.parametrize(
    ("flags", "rules"),
    [
        ({}, Keepalive()),
        ({"grpc_keepalive_min_time": "1m"}, Keepalive(min_interval_s=60)),
        ({"grpc_keepalive_min_time": "0"}, Keepalive(min_interval_s=300)),
        (
            {"grpc_keepalive_interval": "10s", "grpc_keepalive_timeout": "1s"},
            Keepalive(interval_s=10, timeout_s=1),
        ),
        ({"grpc_keepalive_interval": "1ms"}, Keepalive(interval_s=1)),
        ({"grpc_keepalive_interval": "10s", "grpc_keepalive_timeout": "0"}, Keepalive()),
    ],
)
def test_keepalive_flags_are_interpreted_as_in_etcd(flags, rules):
    assert keepalive_from_settings(Settings(**flags)) == rules

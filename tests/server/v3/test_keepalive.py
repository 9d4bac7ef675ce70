"""Which pings are too many, and what the flags say about it."""

import pytest

from learnetcd.server.options.settings import Settings
from learnetcd.server.v3.keepalive import IDLE_S, Keepalive, PingCount, rules_of


def answers(pauses, *, has_calls=True):
    """Ping after each of these pauses: whether that was one too many."""
    count, now = PingCount(Keepalive(pause_s=5)), 0.0
    said = []
    for pause in pauses:
        now += pause
        said.append(count.is_one_too_many(now, has_calls=has_calls))
    return said


def test_the_third_ping_that_comes_too_early_is_one_too_many():
    assert answers([0, 1, 1, 1]) == [False, False, False, True]


def test_a_client_that_takes_its_time_may_ping_for_ever():
    assert not any(answers([5] * 20))
    assert answers([5] * 4, has_calls=False) == [False, False, False, True]
    assert not any(answers([IDLE_S] * 20, has_calls=False))


def test_an_answer_forgives_all_strikes():
    count = PingCount(Keepalive())
    early = [count.is_one_too_many(0, has_calls=True) for _ in range(3)]
    count.forgive()
    early += [count.is_one_too_many(0, has_calls=True) for _ in range(4)]
    assert early == [False] * 6 + [True]


@pytest.mark.parametrize(
    ("flags", "rules"),
    [
        ({}, Keepalive()),
        ({"grpc_keepalive_min_time": "1m"}, Keepalive(pause_s=60)),
        ({"grpc_keepalive_min_time": "0"}, Keepalive(pause_s=300)),
        (
            {"grpc_keepalive_interval": "10s", "grpc_keepalive_timeout": "1s"},
            Keepalive(silence_s=10, answer_s=1),
        ),
        ({"grpc_keepalive_interval": "1ms"}, Keepalive(silence_s=1)),
        ({"grpc_keepalive_interval": "10s", "grpc_keepalive_timeout": "0"}, Keepalive()),
    ],
)
def test_the_flags_mean_what_they_mean_to_etcd(flags, rules):
    assert rules_of(Settings(**flags)) == rules

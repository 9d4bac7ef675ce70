"""Keepalive: detecting a dead peer without flooding it with pings.

    client   ping       ping       ping       ping        each a second after the other
    server        pong       pong       pong       pong, and then: ENHANCE_YOUR_CALM, too_many_pings
                  fine       strike 1   strike 2   strike 3

A healthy connection can be silent for hours, just like a dead one. To tell them apart, either side
can send a *ping*, which the other must acknowledge immediately. Clients are rate-limited,
especially when they have no active calls. Each early ping is a strike, and the third strike closes
the connection. Any response that the server sends resets the count.

Source: grpc-go internal/transport/http2_server.go, handlePing; etcd 3.4 embed/etcd.go.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.duration import duration
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.server.options.settings import Settings

MOST_STRIKES = 2
IDLE_S = 2 * 60 * 60
"""The minimum ping interval for a client with no active calls."""


@fast_dataclass(frozen=True, slots=True)
class Keepalive:
    """The rules for all connections of a server."""

    pause_s: float = 5
    """The minimum ping interval for a client with an active call."""
    silence_s: float = 2 * 60 * 60
    """How long a client may be silent before the server pings it."""
    answer_s: float = 20
    """How long the client then has to respond."""


def rules_of(settings: Settings) -> Keepalive:
    """Read the flags. A value of 0 selects grpc-go's default, not etcd's."""
    pause_s = duration(settings.grpc_keepalive_min_time) or 0
    silence_s = duration(settings.grpc_keepalive_interval) or 0
    answer_s = duration(settings.grpc_keepalive_timeout) or 0
    rules = Keepalive(pause_s if pause_s > 0 else 5 * 60)
    if silence_s > 0 and answer_s > 0:
        rules = replace(rules, silence_s=max(silence_s, 1), answer_s=answer_s)
    return rules


class PingCount:
    """Counts the strikes of one client."""

    __slots__ = ("_is_forgiven", "_last_at", "_pause_s", "_strikes")

    def __init__(self, rules: Keepalive) -> None:
        """Start with no strikes. The first ping is always allowed."""
        self._pause_s = rules.pause_s
        self._last_at = float("-inf")
        self._strikes = 0
        self._is_forgiven = False

    def forgive(self) -> None:
        """Reset the count at the next ping, because the server has sent response data."""
        self._is_forgiven = True

    def is_one_too_many(self, now: float, *, has_calls: bool) -> bool:
        """Count a ping, and return whether the connection must be closed."""
        pause_s = self._pause_s if has_calls else IDLE_S
        is_early = now < self._last_at + pause_s
        self._last_at = now
        if self._is_forgiven:
            self._is_forgiven, self._strikes = False, 0
        else:
            self._strikes += is_early
        return self._strikes > MOST_STRIKES

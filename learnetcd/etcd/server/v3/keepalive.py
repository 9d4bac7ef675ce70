"""Keepalive: detecting a dead peer without flooding it with pings.

    client   ping       ping       ping       ping        one second apart
    server        pong       pong       pong       pong, and then: ENHANCE_YOUR_CALM, too_many_pings
                  fine       strike 1   strike 2   strike 3

A healthy connection can be silent for hours, just like a dead one. To tell them apart, either side
can send a *ping*, which the other must acknowledge immediately. Clients are rate-limited,
especially when they have no active calls. Each early ping is a strike, and the third strike closes
the connection. Any response that the server sends resets the count.

Source: grpc-go internal/transport/http2_server.go, handlePing; etcd 3.4 embed/etcd.go.
"""

from dataclasses import replace

from learnetcd.etcd.duration import parse_duration
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.util.fast_dataclass import fast_dataclass

MAX_STRIKES = 2
GRPC_GO_MIN_INTERVAL_S = 5 * 60
IDLE_S = 2 * 60 * 60
"""The minimum ping interval for a client with no active calls."""


@fast_dataclass(frozen=True, slots=True)
class Keepalive:
    """The rules for all connections of a server."""

    min_interval_s: float = 5
    """The minimum ping interval for a client with an active call."""
    interval_s: float = 2 * 60 * 60
    """How long a client may be silent before the server pings it."""
    timeout_s: float = 20
    """How long the client then has to respond."""


def keepalive_from_settings(settings: Settings) -> Keepalive:
    """Read the flags. A value of 0 selects grpc-go's default, not etcd's."""
    min_interval_s = parse_duration(settings.grpc_keepalive_min_time) or 0
    interval_s = parse_duration(settings.grpc_keepalive_interval) or 0
    timeout_s = parse_duration(settings.grpc_keepalive_timeout) or 0
    if min_interval_s <= 0:
        min_interval_s = GRPC_GO_MIN_INTERVAL_S
    rules = Keepalive(min_interval_s)
    if interval_s > 0 and timeout_s > 0:
        rules = replace(rules, interval_s=max(interval_s, 1), timeout_s=timeout_s)
    return rules


class PingCount:
    """Counts the strikes of one client."""

    def __init__(self, rules: Keepalive) -> None:
        """Start with no strikes. The first ping is always allowed."""
        self._min_interval_s = rules.min_interval_s
        self._last_at = float("-inf")
        self._strikes = 0
        self._reset_pending = False

    def reset_strikes(self) -> None:
        """Reset the count at the next ping, because the server has sent response data."""
        self._reset_pending = True

    def exceeds_limit(self, now: float, *, has_calls: bool) -> bool:
        """Count a ping, and return whether the connection must be closed."""
        min_interval_s = self._min_interval_s if has_calls else IDLE_S
        is_early = now < self._last_at + min_interval_s
        self._last_at = now
        if self._reset_pending:
            self._reset_pending = False
            self._strikes = 0
        elif is_early:
            self._strikes += 1
        return self._strikes > MAX_STRIKES

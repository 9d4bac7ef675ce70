"""Keepalive: how client and server find out that the other side is gone, without a burden.

    client   ping       ping       ping       ping        each a second after the other
    server        pong       pong       pong       pong, and then: ENHANCE_YOUR_CALM, too_many_pings
                  fine       strike 1   strike 2   strike 3

A connection may be silent for hours, and so may be a dead one. A *ping* is a question that each
side must answer at once. Clients may ask rarely, and while they wait for no call, hardly ever. Each
ping that comes too early is a strike; after two strikes, the next one ends the connection. Whatever
else the server sends forgives all strikes.

Source: grpc-go internal/transport/http2_server.go, handlePing; etcd 3.4 embed/etcd.go.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.duration import duration
from learnetcd.fast_dataclass import fast_dataclass
from learnetcd.server.options.settings import Settings

MOST_STRIKES = 2
IDLE_S = 2 * 60 * 60
"""A client without a call may ping again after so long."""


@fast_dataclass(frozen=True, slots=True)
class Keepalive:
    """The rules for all connections of a server."""

    pause_s: float = 5
    """How long a client with a call must wait before it pings again."""
    silence_s: float = 2 * 60 * 60
    """When nothing was heard for so long, the server asks whether the client is there ..."""
    answer_s: float = 20
    """... and the client has this time to say so."""


def rules_of(settings: Settings) -> Keepalive:
    """Read the flags. A time of 0 stands for the default of grpc-go, not for that of etcd."""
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
        """Begin before the first ping, which is always allowed."""
        self._pause_s = rules.pause_s
        self._last_at = float("-inf")
        self._strikes = 0
        self._is_forgiven = False

    def forgive(self) -> None:
        """Begin anew with the next ping: the server has sent a part of an answer."""
        self._is_forgiven = True

    def is_one_too_many(self, now: float, *, has_calls: bool) -> bool:
        """Count a ping; whether it must end the connection."""
        pause_s = self._pause_s if has_calls else IDLE_S
        is_early = now < self._last_at + pause_s
        self._last_at = now
        if self._is_forgiven:
            self._is_forgiven, self._strikes = False, 0
        else:
            self._strikes += is_early
        return self._strikes > MOST_STRIKES

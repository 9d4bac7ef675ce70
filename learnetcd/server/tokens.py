"""Tokens: what clients of the v3 API show in place of their password.

    log     41  give alice a token        all members learn it: kQbpYrGwMzHdLsTx.41
    clients     token: kQbpYrGwMzHdLsTx.41         ... and let the client in, as alice

A token is good for five minutes after its last use. Each server measures that for itself, so a
client may have to log in again when it changes to another member. After a restart it has to, too.

Source: etcd 3.4 auth/simple_token.go.
"""

from __future__ import annotations

from typing import NamedTuple

TTL_S = 300
"""`--auth-token-ttl`."""


class Known(NamedTuple):
    """What a server knows of a token."""

    user: str
    until_ms: int
    """By the member's clock."""


class Tokens:
    """The tokens that a server accepts."""

    def __init__(self, ttl_s: int = TTL_S) -> None:
        """Begin without any."""
        self._ttl_ms = 1000 * ttl_s
        self._known: dict[str, Known] = {}
        """By token; those that were not used for the longest time come first."""

    def learn(self, token: str, user: str, now_ms: int) -> None:
        """Accept a token for a user, from now on."""
        self._forget_old(now_ms)
        self._known[token] = Known(user, now_ms + self._ttl_ms)

    def forget(self, user: str | None) -> None:
        """Accept no token of a user any more; None for all users."""
        self._known = {
            token: known for token, known in self._known.items() if user not in (None, known.user)
        }

    def use(self, token: str, now_ms: int) -> str | None:
        """The user of a token, which is good for another while; None if it is not accepted."""
        self._forget_old(now_ms)
        known = self._known.pop(token, None)
        if known is None:
            return None
        self.learn(token, known.user, now_ms)
        return known.user

    def _forget_old(self, now_ms: int) -> None:
        while self._known:
            oldest = next(iter(self._known))
            if self._known[oldest].until_ms > now_ms:
                return
            del self._known[oldest]

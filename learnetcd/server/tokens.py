"""Auth tokens, which v3 clients present instead of a password.

    log     41  give alice a token        all members learn it: kQbpYrGwMzHdLsTx.41
    clients     token: kQbpYrGwMzHdLsTx.41         ... and let the client in, as alice

A token expires five minutes after its last use. Each server tracks this separately, so a client may
need to authenticate again when it switches to another member, or after a restart.

Source: etcd 3.4 auth/simple_token.go.
"""

from __future__ import annotations

from typing import NamedTuple

TTL_S = 300
"""`--auth-token-ttl`."""


class Known(NamedTuple):
    """A token's user and expiration time."""

    user: str
    until_ms: int
    """By the member's clock."""


class Tokens:
    """The tokens that a server accepts."""

    def __init__(self, ttl_s: int = TTL_S) -> None:
        """Start with no tokens."""
        self._ttl_ms = 1000 * ttl_s
        self._known: dict[str, Known] = {}
        """Keyed by token, least recently used first."""

    def learn(self, token: str, user: str, now_ms: int) -> None:
        """Accept a token for a user, from now on."""
        self._forget_old(now_ms)
        self._known[token] = Known(user, now_ms + self._ttl_ms)

    def forget(self, user: str | None) -> None:
        """Invalidate a user's tokens, or all tokens if `user` is None."""
        self._known = {
            token: known for token, known in self._known.items() if user not in (None, known.user)
        }

    def use(self, token: str, now_ms: int) -> str | None:
        """Return a token's user and extend its lifetime, or return None if it is invalid."""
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

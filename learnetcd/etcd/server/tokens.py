"""Auth tokens, which v3 clients present instead of a password.

    log     41  give alice a token        all members learn it: kQbpYrGwMzHdLsTx.41
    clients     token: kQbpYrGwMzHdLsTx.41         ... and let the client in, as alice

A token expires five minutes after its last use. Each server tracks this separately, so a client may
need to authenticate again when it switches to another member, or after a restart.

Source: etcd 3.4 auth/simple_token.go.
"""

from typing import NamedTuple

TTL_S = 300
"""The default of `--auth-token-ttl`."""


class TokenInfo(NamedTuple):
    """A token's user and expiration time."""

    user: str
    until_ms: int
    """By the member's clock."""


class Tokens:
    """The tokens that a server accepts."""

    def __init__(self, ttl_s: int = TTL_S) -> None:
        self._ttl_ms = 1000 * ttl_s
        self._tokens: dict[str, TokenInfo] = {}
        """Keyed by token, least recently used first."""
        self._invalidations: dict[str | None, int] = {}
        """How often `invalidate` has been called with each argument."""

    def add(self, token: str, user: str, now_ms: int) -> None:
        """Accept a token for a user, from now on."""
        self._remove_expired(now_ms)
        self._tokens[token] = TokenInfo(user, now_ms + self._ttl_ms)

    def invalidate(self, user: str | None) -> None:
        """Invalidate a user's tokens, or all tokens if `user` is None."""
        self._invalidations[user] = self._invalidations.get(user, 0) + 1
        if user is None:
            self._tokens = {}
            return
        self._tokens = {token: info for token, info in self._tokens.items() if info.user != user}

    def generation(self, user: str) -> int:
        """A number that changes when a user's tokens are invalidated, but not when they expire."""
        return self._invalidations.get(user, 0) + self._invalidations.get(None, 0)

    def use(self, token: str, now_ms: int) -> str | None:
        """Return a token's user and extend its lifetime, or return None if it is invalid."""
        self._remove_expired(now_ms)
        info = self._tokens.pop(token, None)  # so that `add` puts it last
        if info is None:
            return None
        self.add(token, info.user, now_ms)
        return info.user

    def _remove_expired(self, now_ms: int) -> None:
        while self._tokens:
            oldest = next(iter(self._tokens))
            if self._tokens[oldest].until_ms > now_ms:
                return
            del self._tokens[oldest]

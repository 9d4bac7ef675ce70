"""Tokens: how long they are good, and when they are not any more."""

from learnetcd.etcd.server.tokens import Tokens

MINUTE_MS = 60_000


def test_a_token_is_good_for_five_minutes_after_its_last_use():
    tokens = Tokens()
    tokens.add("a.1", "alice", now_ms=0)
    tokens.add("b.2", "bob", now_ms=0)
    assert tokens.use("a.1", now_ms=4 * MINUTE_MS) == "alice"
    assert tokens.use("a.1", now_ms=8 * MINUTE_MS) == "alice"
    assert tokens.use("b.2", now_ms=8 * MINUTE_MS) is None
    assert tokens.use("a.1", now_ms=13 * MINUTE_MS) is None


def test_changing_a_user_invalidates_only_their_tokens():
    tokens = Tokens()
    for number, user in enumerate(("alice", "alice", "bob")):
        tokens.add(f"t.{number}", user, now_ms=0)
    tokens.invalidate("alice")
    assert [tokens.use(f"t.{number}", now_ms=1) for number in range(3)] == [None, None, "bob"]
    tokens.invalidate(None)
    assert tokens.use("t.2", now_ms=1) is None
